// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.topic.Append;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProduceOrderTest {
    private final List<Runnable> expiries = new ArrayList<>();
    private final ProduceOrder order = new ProduceOrder(expiries::add);

    private static Append.Batch plain(int partition, long timestamp) {
        Bytes bytes = new BatchBuilder(timestamp).add(null, null, List.of()).build();
        return new Append.Batch("t", partition, bytes, true, timestamp);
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
}
