// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.jvm;

/** Decides from periodic samples of the heap whether a trim would free enough memory. Not thread-safe. */
final class TrimPolicy {
    private static final long SLACK_BYTES_MIN = 16L << 20;
    private static final int SLACK_DIVISOR = 25;
    // The pauses of a trim are longer under load, and delay more clients.
    private static final int BUSY_SLACK_FACTOR = 4;

    // After a marking cycle, G1 itself keeps up to 1.8 times the used heap, which includes the young generation.
    private static final int COMMITTED_FACTOR = 2;
    private static final long COMMITTED_MARGIN_BYTES = 64L << 20;

    // G1 expands the heap when pauses take a larger share of the time than the heap takes of its maximum size, but
    // never below this share.
    private static final double CALM_PAUSE_SHARE_MIN = 0.01;
    // Steady writes stay below this, and a bulk load does not.
    private static final double CALM_PAUSE_SHARE_MAX = 0.03;

    // Since the last trim.
    private long leastOverheadBytes;
    private long peakOldBytes;
    private long trimmedCommittedBytes;

    /**
     * The state of the heap.
     *
     * @param oldBytes the used part of the old generation, with its garbage
     * @param dataBytes the keys and values, by the memory accounting
     * @param isCalm whether collections are so rare that G1 would not expand the heap again
     */
    record Sample(long oldBytes, long committedBytes, long dataBytes, boolean isCalm) {
        long overheadBytes() {
            return oldBytes - dataBytes;
        }
    }

    TrimPolicy(Sample first) {
        trimmed(first);
    }

    /**
     * Whether G1 would leave a trimmed heap at its size.
     *
     * @param pauseShare the share of recent time in collection pauses
     * @param usedShare the used heap as a share of the maximum heap
     */
    static boolean isCalm(double pauseShare, double usedShare) {
        return pauseShare < Math.clamp(usedShare, CALM_PAUSE_SHARE_MIN, CALM_PAUSE_SHARE_MAX);
    }

    boolean isDue(Sample now) {
        leastOverheadBytes = Math.min(leastOverheadBytes, now.overheadBytes());
        peakOldBytes = Math.max(peakOldBytes, now.oldBytes());
        boolean hasFreedRegions = peakOldBytes - now.oldBytes() > slackBytes(now);
        boolean hasExpanded = now.committedBytes()
                > Math.max(trimmedCommittedBytes, COMMITTED_FACTOR * now.oldBytes() + COMMITTED_MARGIN_BYTES);
        return hasGarbage(now) || (now.isCalm() && (hasFreedRegions || hasExpanded));
    }

    /** Whether the heap holds more garbage than is tolerated under its current load. */
    boolean hasGarbage(Sample now) {
        return now.overheadBytes() - leastOverheadBytes > (now.isCalm() ? 1 : BUSY_SLACK_FACTOR) * slackBytes(now);
    }

    private static long slackBytes(Sample now) {
        return Math.max(SLACK_BYTES_MIN, now.oldBytes() / SLACK_DIVISOR);
    }

    /** Takes the heap after a trim as the new baseline. */
    void trimmed(Sample after) {
        leastOverheadBytes = after.overheadBytes();
        peakOldBytes = after.oldBytes();
        trimmedCommittedBytes = after.committedBytes();
    }
}
