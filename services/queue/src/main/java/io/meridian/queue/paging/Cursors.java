// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.paging;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.queue.inspect.Cursor;
import io.meridian.engine.queue.model.QueueError;
import java.util.Base64;
import java.util.Optional;

/** Turns a position in a list into opaque text, and back. A forged cursor can only name another position. */
public final class Cursors {
    /** Tells a cursor from the time that old clients of the log send in its place. */
    private static final String PREFIX = "c";

    private Cursors() {}

    /** Adds the cursor to a response, unless the list has ended. */
    public static ObjectNode addTo(ObjectNode json, Optional<Cursor> rest) {
        rest.ifPresent(cursor -> json.put("cursor", encode(cursor)));
        return json;
    }

    /** Encodes a record that {@link Codec} supports. */
    public static String encode(Record position) {
        byte[] encoded = Codec.ofType(position.getClass()).encode(position).toArray();
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(encoded);
    }

    static <T> T decode(String cursor, Class<T> type) {
        if (!cursor.startsWith(PREFIX)) {
            throw invalid();
        }
        try {
            return Codec.of(type).decode(Bytes.of(Base64.getUrlDecoder().decode(cursor.substring(PREFIX.length()))));
        } catch (IllegalArgumentException | CorruptBytesException _) {
            throw invalid();
        }
    }

    public static CommandException invalid() {
        return QueueError.INVALID.because("invalid cursor: pass the one from the previous page of the same list");
    }
}
