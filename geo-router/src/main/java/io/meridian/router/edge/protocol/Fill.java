// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.edge.protocol;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.ReplyCodec;
import java.util.List;

/**
 * The reply to {@code MERIDIAN EDGE READ}: a command's reply, and what an edge needs to cache it. Both times count from
 * when the edge sent the request.
 *
 * <p>The state that was read lies between two session tokens. One is not enough, because a log entry's index is visible
 * before all of its writes are.
 *
 * @param reply never an error
 * @param ttlMillis the time until the first of its keys or hash fields expires; {@link Long#MAX_VALUE} if none does
 * @param lowerBound the read saw every write up to this token
 * @param upperBound the read saw nothing beyond this token, which covers {@code lowerBound}
 * @param stalenessMillis an upper bound on the age of the state; {@link Long#MAX_VALUE} if unknown
 * @param node the node whose replica was read
 */
public record Fill(
        Reply reply,
        long ttlMillis,
        String lowerBound,
        String upperBound,
        long stalenessMillis,
        String region,
        String node) {
    /** A larger reply would delay the link's other replies and its pushes. */
    public static final int REPLY_BYTES_MAX = 1 << 20;

    /** The error in place of a fill that would be too large. Asking again would only read the value again. */
    public static final Reply.Failure TOO_LARGE = new Reply.Failure("ERR not cacheable: the reply is too large");

    /** Throws CorruptBytesException for any other reply. The strings of the result are slices of the argument's. */
    public static Fill of(Reply message) {
        Fields fields = new Fields(message);
        return new Fill(
                ReplyCodec.read(new ByteReader(fields.bytes())),
                fields.number(),
                fields.text(),
                fields.text(),
                fields.number(),
                fields.text(),
                fields.text());
    }

    public Reply toReply() {
        ByteWriter encoded = new ByteWriter(Math.toIntExact(ReplyCodec.length(reply)));
        ReplyCodec.write(encoded, reply);
        return new Reply.Array(List.of(
                new Reply.Bulk(encoded.toBytes()),
                Reply.Int.of(ttlMillis),
                Reply.Bulk.of(lowerBound),
                Reply.Bulk.of(upperBound),
                Reply.Int.of(stalenessMillis),
                Reply.Bulk.of(region),
                Reply.Bulk.of(node)));
    }
}
