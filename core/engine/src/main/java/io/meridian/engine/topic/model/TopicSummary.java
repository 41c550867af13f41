// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.model;

import io.meridian.engine.Bytes;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.segment.Segment;
import java.util.List;

/**
 * What a replica must know about a database's topics, even while the database sleeps.
 *
 * @param memoryBytes the heap that the topics' rows take when awake
 * @param maintenanceMillis the value of {@link #MAINTENANCE}, or {@link Alarms#NEVER}
 */
public record TopicSummary(TopicTotals totals, long memoryBytes, long maintenanceMillis, List<Segment> segments) {
    public static final TopicSummary NONE = new TopicSummary(TopicTotals.NONE, 0, Alarms.NEVER, List.of());

    /** Has one row. */
    public static final Table<TopicTotals> TOTALS = Table.of(129, TopicTotals.class);

    /** Has one row, while there is work for {@code Maintain}: when that is due. */
    public static final Table<Long> MAINTENANCE = Table.of(135, Long.class);

    private static final Codec<TopicSummary> CODEC = Codec.of(TopicSummary.class);

    public Bytes encoded() {
        return CODEC.encode(this);
    }

    public static TopicSummary decode(Bytes encoded) {
        return CODEC.decode(encoded);
    }

    /** A stub as a request to a peer has it: without its list of segments, which is all that can be large. */
    public static SleepingKeys withoutSegments(SleepingKeys stub) {
        return stub.withSummary(Segment.FIRST_TOPIC_TAG, encoded -> {
            TopicSummary all = decode(encoded);
            return new TopicSummary(all.totals, all.memoryBytes, all.maintenanceMillis, List.of()).encoded();
        });
    }
}
