// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.ordered;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A key of a {@link Table}: a sequence of numbers and texts, which sorts part by part. Immutable.
 *
 * <p>A number is its length and its significant bytes. A text ends with 0 1, and its own zeros are written as 0 254. No
 * part starts with 255.
 */
public final class Key {
    /** The key without parts, which is a prefix of all others. */
    public static final Key ROOT = new Key(new byte[0]);

    private static final int AFTER_ALL = 255;

    private final byte[] bytes;

    private Key(byte[] bytes) {
        this.bytes = bytes;
    }

    public static Key of(long number) {
        return ROOT.then(number);
    }

    public static Key of(String text) {
        return ROOT.then(text);
    }

    /** The inverse of {@link #bytes}, for cursors and references. */
    public static Key ofBytes(Bytes encoded) {
        return new Key(encoded.toArray());
    }

    /** Appends a number; a negative one sorts after all others. */
    public Key then(long number) {
        int length = Long.BYTES - Long.numberOfLeadingZeros(number) / Byte.SIZE;
        byte[] longer = Arrays.copyOf(bytes, bytes.length + 1 + length);
        longer[bytes.length] = (byte) length;
        for (int i = 0; i < length; i++) {
            longer[longer.length - 1 - i] = (byte) (number >>> (Byte.SIZE * i));
        }
        return new Key(longer);
    }

    public Key then(String text) {
        ByteWriter out = new ByteWriter(bytes.length + text.length() + 2);
        out.raw(bytes, 0, bytes.length);
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            out.u8(each);
            if (each == 0) {
                out.u8(AFTER_ALL - 1);
            }
        }
        out.u8(0);
        out.u8(1);
        return new Key(out.toArray());
    }

    /** Appends all parts of another key. */
    public Key then(Key suffix) {
        byte[] longer = Arrays.copyOf(bytes, bytes.length + suffix.bytes.length);
        System.arraycopy(suffix.bytes, 0, longer, bytes.length, suffix.bytes.length);
        return new Key(longer);
    }

    /** A bound that sorts after this key and after all keys that start with it. */
    public Key end() {
        byte[] longer = Arrays.copyOf(bytes, bytes.length + 1);
        longer[bytes.length] = (byte) AFTER_ALL;
        return new Key(longer);
    }

    /** The lowest bound that sorts after this key. */
    public Key next() {
        return new Key(Arrays.copyOf(bytes, bytes.length + 1));
    }

    public Bytes bytes() {
        return Bytes.of(bytes);
    }

    /** The first part, which must be a number; 0 if the key is too short for it. */
    public long firstNumber() {
        long number = 0;
        for (int i = 1; bytes.length > 0 && bytes[0] < bytes.length && i <= bytes[0]; i++) {
            number = (number << Byte.SIZE) | (bytes[i] & 0xFF);
        }
        return number;
    }

    /** The key without its first part, which must be a number. */
    public Key afterNumber() {
        return new Key(Arrays.copyOfRange(bytes, 1 + bytes[0], bytes.length));
    }

    /** The first part, which must be a text; empty if the key has no parts. */
    public String firstText() {
        ByteWriter text = new ByteWriter(bytes.length + 1);
        int at = 0;
        while (at < bytes.length && (bytes[at] != 0 || bytes[at + 1] != 1)) {
            text.u8(bytes[at]);
            at += bytes[at] == 0 ? 2 : 1;
        }
        return text.toBytes().toString();
    }

    /** The hidden key: a table's tag, and then this key. */
    Bytes in(int tag) {
        byte[] tagged = new byte[1 + bytes.length];
        tagged[0] = (byte) tag;
        System.arraycopy(bytes, 0, tagged, 1, bytes.length);
        return Bytes.of(tagged);
    }
}
