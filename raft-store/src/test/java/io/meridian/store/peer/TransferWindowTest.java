// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;

/** Models a link that carries one chunk at a time; requests beyond its capacity wait in a queue. */
final class TransferWindowTest {
    private static final double MILLIS = 1_000_000;

    private final TransferWindow window = new TransferWindow();

    @Test
    void aFastHighLatencyLinkIsFilledWithinAFewRoundTrips() {
        Link link = new Link(150 * MILLIS, MILLIS);

        link.carry(64);

        assertThat(window.chunks()).isEqualTo(TransferWindow.CHUNKS_MAX);
        assertThat(link.now).isLessThan(12 * 150 * MILLIS);
    }

    /** 10 MiB/s: the link itself holds two and a half chunks. */
    @Test
    void aNarrowLinkIsFullyUsedButItsQueueStaysShort() {
        Link link = new Link(150 * MILLIS, 100 * MILLIS);

        link.carry(200);

        assertThat(link.now).as("whole time").isLessThan(1.1 * 200 * 100 * MILLIS);
        assertThat(link.longestQueue).as("queue").isLessThan(300 * MILLIS);
    }

    @Test
    void aLossHalvesTheWindow() {
        new Link(150 * MILLIS, MILLIS).carry(64);

        window.lost();
        assertThat(window.chunks()).isEqualTo(TransferWindow.CHUNKS_MAX / 2);
        for (int i = 0; i < 10; i++) {
            window.lost();
        }
        assertThat(window.chunks()).isEqualTo(1);
    }

    private final class Link {
        private final double roundTrip;
        private final double pieceNanos;
        private double now;
        private double isFreeAt;
        private double longestQueue;

        Link(double roundTrip, double pieceNanos) {
            this.roundTrip = roundTrip;
            this.pieceNanos = pieceNanos;
        }

        void carry(int pieces) {
            Deque<double[]> inFlight = new ArrayDeque<>();
            int asked = 0;
            for (int arrived = 0; arrived < pieces; arrived++) {
                for (; asked < pieces && inFlight.size() < window.chunks(); asked++) {
                    double begins = Math.max(now, isFreeAt);
                    longestQueue = Math.max(longestQueue, begins - now);
                    isFreeAt = begins + pieceNanos;
                    inFlight.add(new double[] {now, isFreeAt + roundTrip});
                }
                double[] next = inFlight.remove();
                now = next[1];
                window.arrived((long) (now - next[0]));
            }
        }
    }
}
