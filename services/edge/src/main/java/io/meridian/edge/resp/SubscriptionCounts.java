// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.resp;

/** How many subscriptions a client has, according to its confirmations. Confined to the event loop. */
final class SubscriptionCounts {
    private long channels;
    private long patterns;
    private long shards;

    /**
     * Records a confirmation.
     *
     * @param command the name of the command that it belongs to
     * @param count its last element, which counts either shard channels, or channels and patterns together
     * @return how many subscriptions of the command's type remain
     */
    long confirmed(String command, long count) {
        return switch (command) {
            case "SSUBSCRIBE", "SUNSUBSCRIBE" -> {
                shards = count;
                yield shards;
            }
            case "PSUBSCRIBE", "PUNSUBSCRIBE" -> {
                patterns = count - channels;
                yield patterns;
            }
            default -> {
                channels = count - patterns;
                yield channels;
            }
        };
    }

    boolean isAny() {
        return channels + patterns + shards > 0;
    }

    void clear() {
        channels = 0;
        patterns = 0;
        shards = 0;
    }
}
