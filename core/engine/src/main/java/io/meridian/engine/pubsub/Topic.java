// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.pubsub;

import io.meridian.engine.Bytes;
import java.util.Comparator;

/** A channel, pattern or shard channel that clients subscribe to. */
public record Topic(Kind kind, Bytes name) implements Comparable<Topic> {
    private static final Comparator<Topic> ORDER =
            Comparator.comparing(Topic::kind).thenComparing(Topic::name);

    /** The names of these constants are in log entries, and their ordinals in snapshots. */
    public enum Kind {
        CHANNEL,
        PATTERN,
        SHARD
    }

    /** How many clients of one node subscribe to a topic. */
    public record Count(Topic topic, int subscribers) {}

    @Override
    public int compareTo(Topic other) {
        return ORDER.compare(this, other);
    }
}
