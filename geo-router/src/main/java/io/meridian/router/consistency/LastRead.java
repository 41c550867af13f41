// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.consistency;

import io.meridian.engine.Reply;
import io.meridian.metadata.Consistency;
import io.meridian.router.route.GroupRoute;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The source and staleness of a session's last read, for MERIDIAN LAST and the REST response headers. Confined to the
 * event loop.
 *
 * <p>Errors, and the nil of an aborted EXEC, contain no data and leave it unchanged.
 */
public final class LastRead {
    public static final long UNKNOWN = Long.MAX_VALUE;

    private String region = "";
    private String node = "";
    private @Nullable Consistency level;
    private String group = "";
    private long index;
    private long stalenessMillis = UNKNOWN;

    LastRead() {}

    // Identity suffices to skip a store, which is costly here: under G1, storing a reference takes a memory fence.
    @SuppressWarnings("ReferenceEquality")
    public void served(
            Reply reply,
            String byRegion,
            String byNode,
            Consistency by,
            GroupRoute from,
            long atIndex,
            long staleMillis) {
        if (reply instanceof Reply.Failure) {
            return;
        }
        String inGroup = from.name();
        if (region != byRegion || node != byNode || level != by || group != inGroup) {
            region = byRegion;
            node = byNode;
            level = by;
            group = inGroup;
        }
        index = atIndex;
        stalenessMillis = staleMillis;
    }

    /** Resets to the state before the first read. */
    void reset() {
        region = "";
        node = "";
        level = null;
        group = "";
        index = 0;
        stalenessMillis = UNKNOWN;
    }

    public String region() {
        return region;
    }

    public String node() {
        return node;
    }

    /** The read's consistency level; empty before the first read. */
    public String level() {
        return level == null ? "" : level.text();
    }

    public String group() {
        return group;
    }

    public long index() {
        return index;
    }

    /** An upper bound on the staleness of the read; {@link Long#MAX_VALUE} if unknown, and before the first read. */
    public long stalenessMillis() {
        return stalenessMillis;
    }

    Reply toReply() {
        return reply(region, node, level(), index, stalenessMillis, group);
    }

    /** The reply to MERIDIAN LAST. An unknown staleness is -1. */
    public static Reply reply(
            String region, String node, String level, long index, long stalenessMillis, String group) {
        return new Reply.Pairs(List.of(
                Reply.Bulk.of("region"),
                Reply.Bulk.of(region),
                Reply.Bulk.of("node"),
                Reply.Bulk.of(node),
                Reply.Bulk.of("level"),
                Reply.Bulk.of(level),
                Reply.Bulk.of("index"),
                new Reply.Int(index),
                Reply.Bulk.of("staleness-ms"),
                new Reply.Int(stalenessMillis == UNKNOWN ? -1 : stalenessMillis),
                Reply.Bulk.of("group"),
                Reply.Bulk.of(group)));
    }
}
