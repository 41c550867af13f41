// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.kafka.produce.FirstBatches.Position;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FirstBatchesTest {
    private final FirstBatches batches = new FirstBatches();

    private static Position at(int epoch, int sequence) {
        return new Position(new FirstBatches.Key(0, "t", 0, 7), epoch, sequence);
    }

    @Test
    void aBatchWaitsForItsProducersFirstOneAndFailsWithIt() {
        CompletableFuture<Void> reported = new CompletableFuture<>();
        batches.submitted(at(0, 0), reported);
        CompletableFuture<Boolean> second = new CompletableFuture<>();
        Thread waiting = Thread.startVirtualThread(() -> second.complete(batches.admit(at(0, 1))));
        while (waiting.getState() != Thread.State.WAITING && !second.isDone()) {
            Thread.onSpinWait();
        }

        batches.failed(at(0, 0));
        reported.complete(null);

        assertThat(second.join()).isFalse();
        assertThat(batches.admit(at(1, 0))).isTrue();
        assertThat(batches.admit(at(1, 1))).isTrue();
    }

    @Test
    void inEachEpochAsManyBatchesAreRefusedAsCanBeInFlight() {
        batches.failed(at(0, 0));

        for (int epoch = 0; epoch < 2; epoch++) {
            for (int sequence = 1; sequence < 5; sequence++) {
                assertThat(batches.admit(at(epoch, sequence))).isFalse();
            }
            assertThat(batches.admit(at(epoch, 1))).isTrue();
        }
    }

    @Test
    void batchesOfAnOlderEpochNeitherEndNorUseUpAHold() {
        batches.failed(at(1, 0));
        batches.failed(at(0, 0));

        for (int sequence = 0; sequence < 5; sequence++) {
            assertThat(batches.admit(at(0, sequence))).isFalse();
        }
        assertThat(batches.admit(at(0, 0))).as("the partition may fence it").isTrue();
        assertThat(batches.admit(at(1, 1))).isFalse();
    }

    @Test
    void aHoldConcernsOneDatabase() {
        batches.failed(at(0, 0));

        assertThat(batches.admit(new Position(new FirstBatches.Key(1, "t", 0, 7), 0, 1)))
                .isTrue();
    }

    @Test
    void laterBatchesOfAKnownProducerAreInFlightTogether() {
        batches.submitted(at(0, 1), new CompletableFuture<>());

        assertThat(batches.admit(at(0, 2))).isTrue();
    }
}
