// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplyItems;
import io.meridian.engine.ReplySize;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes a reply safe to retain while the keyspace keeps changing.
 *
 * <p>A reply may hold small slices that pin a value's whole old array. Many such replies would use far more memory than
 * {@link ReplySize} estimates.
 */
public final class RetainedReply {
    /** The approximate overhead per item, which all reply limits also assume. */
    private static final int ITEM_BYTES = 64;

    // Allows for spare capacity in growing arrays, and for a range that starts and ends in partly used arrays.
    private static final int PINNED_RATIO_MAX = 2;

    private byte @Nullable [] last;
    private long arrayBytes;
    private long countedBytes;

    private RetainedReply() {}

    /** Returns the reply, or a compact copy if it would pin much more memory than its own size. */
    public static Reply of(Reply reply) {
        return switch (reply) {
            case Reply.Bulk bulk ->
                fillsMostOfArray(bulk.bytes())
                        ? bulk
                        : new Reply.Bulk(bulk.bytes().copy());
            case Reply.Status _,
                    Reply.Int _,
                    Reply.Nil _,
                    Reply.NilArray _,
                    Reply.Failure _,
                    Reply.Real _,
                    Reply.Truth _ -> reply;
            case Reply.Text _, Reply.Aggregate _, Reply.ByProtocol _ -> {
                RetainedReply kept = new RetainedReply();
                kept.measure(reply);
                yield kept.arrayBytes <= PINNED_RATIO_MAX * kept.countedBytes ? reply : copy(reply);
            }
        };
    }

    private static boolean fillsMostOfArray(Bytes bytes) {
        return bytes.array().length <= PINNED_RATIO_MAX * ((long) bytes.length() + ITEM_BYTES);
    }

    private void measure(Reply reply) {
        countedBytes += ITEM_BYTES;
        switch (reply) {
            case Reply.Text text -> measure(text.bytes());
            case Reply.Aggregate many -> measure(many.items());
            case Reply.ByProtocol either -> {
                measure(either.resp2());
                measure(either.resp3());
            }
            case Reply.Status _,
                    Reply.Int _,
                    Reply.Nil _,
                    Reply.NilArray _,
                    Reply.Failure _,
                    Reply.Real _,
                    Reply.Truth _ -> {}
        }
    }

    private void measure(List<Reply> items) {
        ReplyItems.Tail tail = ReplyItems.tailOf(items);
        for (int i = 0; i < items.size() - tail.count(); i++) {
            measure(items.get(i));
        }
        countedBytes += (long) ITEM_BYTES * tail.count() + tail.bytes();
        arrayBytes += tail.arrayBytes();
    }

    // Compares references, because adjacent items are often slices of the same array.
    @SuppressWarnings("ReferenceEquality")
    private void measure(Bytes bytes) {
        countedBytes += bytes.length();
        if (bytes.array() != last) {
            last = bytes.array();
            arrayBytes += last.length;
        }
    }

    /** Copies a reply into one new array. */
    private static Reply copy(Reply reply) {
        ByteWriter out = new ByteWriter(Math.toIntExact(ReplyCodec.length(reply)));
        ReplyCodec.write(out, reply);
        return ReplyCodec.read(new ByteReader(out.toBytes()));
    }
}
