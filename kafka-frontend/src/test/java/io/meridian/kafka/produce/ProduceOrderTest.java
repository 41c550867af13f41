// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.topic.Append;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ProduceOrderTest {
    private final List<Runnable> expiries = new ArrayList<>();
    private final ProduceOrder order = new ProduceOrder(expiries::add);

    private static Append.Batch plain(int partition, long timestamp) {
        Bytes bytes = new BatchBuilder(timestamp).add(null, null, List.of()).build();
        return new Append.Batch("t", partition, bytes, true, timestamp);
    }

    private static Append.Batch idempotent(int epoch, int sequence) {
        Bytes bytes = new BatchBuilder(1)
                .from(7, epoch, sequence)
                .add(null, null, List.of())
                .build();
        return new Append.Batch("t", 0, bytes, true, 1);
    }

    @Test
    void afterATemporaryFailureLaterBatchesAreRefusedUntilItIsResent() {
        order.failedTemporarily(order.admit("a", plain(0, 10)).orElseThrow());

        assertThat(order.admit("a", plain(0, 11))).isEmpty();
        assertThat(order.admit("a", plain(1, 11))).isPresent();
        assertThat(order.admit("b", plain(0, 11))).isPresent();
        assertThat(order.admit("a", plain(0, 10))).isPresent();
        assertThat(order.admit("a", plain(0, 11))).isPresent();
    }

    @Test
    void aHoldEndsWithItsOwnExpiry() {
        order.failedTemporarily(order.admit("a", plain(0, 10)).orElseThrow());
        order.failedTemporarily(order.admit("a", plain(0, 10)).orElseThrow());

        expiries.getFirst().run();
        assertThat(order.admit("a", plain(0, 11))).isEmpty();
        expiries.getLast().run();
        assertThat(order.admit("a", plain(0, 11))).isPresent();
    }

    @Test
    void aBatchWaitsForItsProducersFirstOneAndFailsWithIt() {
        ProduceOrder.AdmittedBatch first = order.admit("a", idempotent(0, 0)).orElseThrow();
        CompletableFuture<Void> reported = new CompletableFuture<>();
        order.submitted(first, reported);
        CompletableFuture<Optional<ProduceOrder.AdmittedBatch>> second = new CompletableFuture<>();
        Thread waiting = Thread.startVirtualThread(() -> second.complete(order.admit("a", idempotent(0, 1))));
        while (waiting.getState() != Thread.State.WAITING && !second.isDone()) {
            Thread.onSpinWait();
        }

        order.refused(first);
        reported.complete(null);

        assertThat(second.join()).isEmpty();
        assertThat(order.admit("a", idempotent(1, 0))).isPresent();
    }

    @Test
    void theBatchesInFlightBehindAFailedFirstOneAreRefusedHoweverLateTheyArrive() {
        order.refused(order.admit("a", idempotent(0, 0)).orElseThrow());
        order.failedTemporarily(order.admit("b", idempotent(0, 0)).orElseThrow());
        expiries.forEach(Runnable::run);

        for (String connection : List.of("a", "b")) {
            for (int sequence = 1; sequence < 5; sequence++) {
                assertThat(order.admit(connection, idempotent(0, sequence))).isEmpty();
            }
            // The producer knew of the failure when it sent this.
            assertThat(order.admit(connection, idempotent(0, 1))).isPresent();
        }
    }

    @Test
    void aResentFirstBatchEndsItsHold() {
        order.refused(order.admit("a", idempotent(0, 0)).orElseThrow());

        assertThat(order.admit("a", idempotent(0, 0))).isPresent();
        assertThat(order.admit("a", idempotent(0, 1))).isPresent();
    }

    @Test
    void laterBatchesOfAKnownProducerAreInFlightTogether() {
        order.submitted(order.admit("a", idempotent(0, 1)).orElseThrow(), new CompletableFuture<>());
        assertThat(order.admit("a", idempotent(0, 2))).isPresent();
    }
}
