// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.edge.protocol;

import io.meridian.engine.Reply;
import io.meridian.metadata.Consistency;
import java.util.List;

/**
 * The reply to {@code MERIDIAN EDGE SESSION}: a pass-through connection's session after all earlier commands.
 *
 * @param token the session token
 * @param databaseId -1 if the client is not authenticated
 * @param selected the numbered database
 * @param protocol the RESP version
 */
public record SessionState(String token, int databaseId, int selected, Consistency level, int protocol) {
    /** Throws CorruptBytesException for any other reply. */
    public static SessionState of(Reply reply) {
        Fields fields = new Fields(reply);
        return new SessionState(
                fields.text(), (int) fields.number(), (int) fields.number(), fields.level(), (int) fields.number());
    }

    public Reply toReply() {
        return new Reply.Array(List.of(
                Reply.Bulk.of(token),
                Reply.Int.of(databaseId),
                Reply.Int.of(selected),
                Reply.Bulk.of(level.text()),
                Reply.Int.of(protocol)));
    }
}
