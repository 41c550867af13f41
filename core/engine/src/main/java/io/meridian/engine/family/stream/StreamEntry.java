// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import java.util.ArrayList;
import java.util.List;

/**
 * A stream entry. Its alternating fields and values are slices of its block's immutable array.
 *
 * @param pairs at least one field and value
 */
record StreamEntry(StreamId id, List<Bytes> pairs) {
    Reply reply() {
        return new Reply.Array(List.of(id.reply(), content()));
    }

    /** The entry as a reply, with its idle time in milliseconds and its previous delivery count. */
    Reply reply(long idleMillis, long deliveryCount) {
        return new Reply.Array(List.of(id.reply(), content(), Reply.Int.of(idleMillis), Reply.Int.of(deliveryCount)));
    }

    private Reply content() {
        List<Reply> all = new ArrayList<>(pairs.size());
        for (Bytes word : pairs) {
            all.add(new Reply.Bulk(word));
        }
        return new Reply.Array(all);
    }
}
