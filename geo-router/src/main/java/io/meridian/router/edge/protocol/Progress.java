// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.edge.protocol;

import io.meridian.engine.Reply;
import java.util.List;

/**
 * The push by which an origin says how far a link's invalidations are complete, and that its credential is still valid.
 *
 * @param token every invalidation up to this session token has been sent. It lacks a group whose changes the origin
 *     does not receive now
 * @param stalenessMillis an upper bound on the age of that state; {@link Long#MAX_VALUE} if unknown
 * @param ping the id of the edge's last ping; 0 stands for the LINK request
 * @param sincePingMillis the time from that ping's arrival until the staleness was measured. With it, the edge bounds
 *     the staleness by its own clock, however long this push was under way
 * @param hitsAllowed how many hits the database's quotas allow beyond those reported so far; {@link Long#MAX_VALUE}
 *     without a quota
 */
public record Progress(String token, long stalenessMillis, long ping, long sincePingMillis, long hitsAllowed) {
    private static final Reply KIND = Reply.Bulk.of("edge-progress");
    private static final Reply RESET_KIND = Reply.Bulk.of("edge-reset");

    /** The last push of a link whose credential, rights or database have changed. Its entries must be dropped. */
    public static final Reply.Push RESET = new Reply.Push(List.of(RESET_KIND));

    public static boolean isProgress(Reply.Push push) {
        return isOfKind(push, KIND);
    }

    public static boolean isReset(Reply.Push push) {
        return isOfKind(push, RESET_KIND);
    }

    private static boolean isOfKind(Reply.Push push, Reply kind) {
        return !push.items().isEmpty() && push.items().getFirst().equals(kind);
    }

    /** Parses a push that {@link #isProgress}; throws CorruptBytesException if it is malformed. */
    public static Progress of(Reply.Push push) {
        Fields fields = new Fields(push);
        var _ = fields.bytes();
        return new Progress(fields.text(), fields.number(), fields.number(), fields.number(), fields.number());
    }

    public Reply.Push toPush() {
        return new Reply.Push(List.of(
                KIND,
                Reply.Bulk.of(token),
                Reply.Int.of(stalenessMillis),
                Reply.Int.of(ping),
                Reply.Int.of(sincePingMillis),
                Reply.Int.of(hitsAllowed)));
    }
}
