// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.message;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.JsonEscape;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * Encodes replies as JSON like Upstash does: in their RESP2 shape, using only strings, integers, null and arrays.
 *
 * <p>Reuses one array. If a reply cannot be encoded, the method throws and leaves the array empty. Not thread-safe.
 */
public final class JsonReplies {
    private static final int INITIAL_BYTES = 1024;
    private static final int RETAINED_BYTES_MAX = 256 * 1024;
    private static final byte[] RESULT = ascii("{\"result\":");
    private static final byte[] ERROR = ascii("{\"error\":");
    private static final byte[] NULL = ascii("null");
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final long ONES = 0x0101_0101_0101_0101L;
    private static final long HIGHEST_BITS = 0x8080_8080_8080_8080L;

    private ByteWriter out = new ByteWriter(INITIAL_BYTES);

    /** Encodes the response body for a single command. */
    public byte[] single(Reply reply, boolean base64) {
        try {
            entry(reply, base64);
            return out.toArray();
        } finally {
            clear();
        }
    }

    /** Encodes only the reply's value, without the enclosing object. */
    public byte[] bare(Reply reply, boolean base64) {
        try {
            value(reply, base64);
            return out.toArray();
        } finally {
            clear();
        }
    }

    /** Encodes the response body for a pipeline, with one element per reply. */
    public byte[] many(List<Reply> replies, boolean base64) {
        try {
            out.u8('[');
            for (int i = 0; i < replies.size(); i++) {
                if (i > 0) {
                    out.u8(',');
                }
                entry(replies.get(i), base64);
            }
            out.u8(']');
            return out.toArray();
        } finally {
            clear();
        }
    }

    public static byte[] error(String line) {
        return new JsonReplies().single(new Reply.Failure(line), false);
    }

    /**
     * Clears the array, even after a failure. The next response may go to another client, which must see nothing of
     * this one.
     */
    private void clear() {
        out.clear();
        if (out.array().length > RETAINED_BYTES_MAX) {
            out = new ByteWriter(INITIAL_BYTES);
        }
    }

    private void entry(Reply reply, boolean base64) {
        if (reply instanceof Reply.Failure failure) {
            failure(failure);
            return;
        }
        raw(RESULT);
        // A top-level OK is not base64-encoded, because the SDKs check for it before they decode.
        boolean isOk = reply instanceof Reply.Status status && status.text().equals("OK");
        value(reply, base64 && !isOk);
        out.u8('}');
    }

    private void failure(Reply.Failure failure) {
        raw(ERROR);
        string(failure.bytes(), false);
        out.u8('}');
    }

    private void value(Reply reply, boolean base64) {
        switch (reply) {
            case Reply.Bulk bulk -> string(bulk.bytes(), base64);
            case Reply.Status status -> string(Bytes.of(status.text()), base64);
            case Reply.Verbatim verbatim -> string(verbatim.bytes(), base64);
            case Reply.Real real -> string(Bytes.of(Numbers.format(real.value())), base64);
            case Reply.Decimal decimal -> string(decimal.digits(), base64);
            case Reply.Int number -> raw(ascii(Long.toString(number.value())));
            case Reply.Truth truth -> out.u8(truth.value() ? '1' : '0');
            case Reply.Nil _, Reply.NilArray _ -> raw(NULL);
            case Reply.Array items -> all(items.items(), base64);
            case Reply.Pairs pairs -> all(pairs.keysAndValues(), base64);
            case Reply.Tuples tuples -> all(tuples.keysAndValues(), base64);
            case Reply.Streams streams -> {
                List<Reply> all = streams.keysAndValues();
                List<Reply> pairs = new ArrayList<>(all.size() / 2);
                for (int i = 0; i < all.size(); i += 2) {
                    pairs.add(new Reply.Array(all.subList(i, i + 2)));
                }
                all(pairs, base64);
            }
            case Reply.Members members -> all(members.items(), base64);
            case Reply.Push push -> all(push.items(), base64);
            case Reply.ByProtocol either -> value(either.resp2(), base64);
            case Reply.Failure failure -> failure(failure);
        }
    }

    private void all(List<Reply> items, boolean base64) {
        out.u8('[');
        for (int i = 0; i < items.size(); i++) {
            if (i > 0) {
                out.u8(',');
            }
            value(items.get(i), base64);
        }
        out.u8(']');
    }

    private void string(Bytes text, boolean base64) {
        out.u8('"');
        if (base64) {
            ByteBuffer plain = ByteBuffer.wrap(text.array(), text.offset(), text.length());
            ByteBuffer encoded = Base64.getEncoder().encode(plain);
            out.raw(encoded.array(), encoded.arrayOffset(), encoded.remaining());
        } else if (isPlain(text)) {
            out.raw(text.array(), text.offset(), text.length());
        } else if (isAscii(text)) {
            escaped(text.array(), text.offset(), text.length());
        } else {
            // Decode first, so that invalid UTF-8 becomes U+FFFD.
            byte[] valid = text.toString().getBytes(StandardCharsets.UTF_8);
            escaped(valid, 0, valid.length);
        }
        out.u8('"');
    }

    /** Whether the text is ASCII and needs no escaping. Checks eight bytes at a time. */
    private static boolean isPlain(Bytes text) {
        byte[] bytes = text.array();
        int end = text.offset() + text.length();
        int at = text.offset();
        for (; at <= end - Long.BYTES; at += Long.BYTES) {
            long eight = (long) LONGS.get(bytes, at);
            // One of these terms has a byte's top bit set if that byte is above 127, below 32, a quote or a backslash.
            long marks =
                    eight | (eight - ' ' * ONES) | ((eight ^ ('"' * ONES)) - ONES) | ((eight ^ ('\\' * ONES)) - ONES);
            if ((marks & HIGHEST_BITS) != 0) {
                return false;
            }
        }
        while (at < end && bytes[at] >= 0 && !JsonEscape.isNeeded(bytes[at])) {
            at++;
        }
        return at == end;
    }

    private static boolean isAscii(Bytes text) {
        byte[] bytes = text.array();
        int end = text.offset() + text.length();
        for (int i = text.offset(); i < end; i++) {
            if (bytes[i] < 0) {
                return false;
            }
        }
        return true;
    }

    private void escaped(byte[] bytes, int offset, int count) {
        int end = offset + count;
        int plain = offset;
        for (int i = offset; i < end; i++) {
            byte b = bytes[i];
            if (JsonEscape.isNeeded(b)) {
                out.raw(bytes, plain, i - plain);
                JsonEscape.write(out, b);
                plain = i + 1;
            }
        }
        out.raw(bytes, plain, end - plain);
    }

    private void raw(byte[] bytes) {
        out.raw(bytes, 0, bytes.length);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
