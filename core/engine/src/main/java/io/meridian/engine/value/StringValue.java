// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.value;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Numbers;
import java.util.Arrays;

/** A string value. It is copy-on-write: bytes that a reply or snapshot holds are never changed in place. */
public final class StringValue implements Value {
    /**
     * Limit (commands): String value | One command writes at most {limits.request-bytes}, and reads at most
     * {limits.reply-bytes}. {@code APPEND} and {@code SETRANGE} can grow a value to {BYTES_MAX} | The command is
     * refused. Read a longer value in parts, with {@code GETRANGE}
     *
     * <p>Like Redis' proto-max-bulk-len. It equals the largest request, because no node could forward a longer string.
     * Applying entries depends on it, so it is a constant.
     */
    public static final long BYTES_MAX = 64L << 20;

    public static final ValueType TYPE = new ValueType(0, "string", StringValue::readFrom);

    /** Redis embeds a string of up to this many bytes in its object (object.c, OBJ_ENCODING_EMBSTR_SIZE_LIMIT). */
    private static final int EMBEDDED_BYTES_MAX = 44;

    // This object and its Bytes.
    private static final int OBJECT_BYTES = 16 + 24;

    // A string that outgrows its array gets an eighth more capacity. That spare capacity is not accounted, and each
    // byte is copied about eight times as the string grows.
    private static final int SPARE_DIVISOR = 8;

    private final Bytes bytes;
    // Whether the bytes may be shared. Readers set it under the group's shared lock; it is read under the exclusive
    // lock.
    private boolean isShared;

    /** @param bytes the content; may be a slice of a packed entry */
    public StringValue(Bytes bytes) {
        this.bytes = bytes;
    }

    /** The content, safe to keep: the next change to the string copies it. */
    public Bytes bytes() {
        if (!isShared) {
            isShared = true;
        }
        return bytes;
    }

    /** The content, valid only while the caller holds the group's lock and has not changed the string. */
    public Bytes peek() {
        return bytes;
    }

    /**
     * A range of the content that is safe to keep: from inclusive, to exclusive.
     *
     * <p>A range of at most half the string is copied, so that the string can still change in place and is not pinned
     * by a small slice.
     */
    public Bytes part(int from, int to) {
        return to - from > bytes.length() / 2
                ? bytes().slice(from, to)
                : bytes.slice(from, to).copy();
    }

    /**
     * Returns this string overwritten from an offset, zero-padded if needed; do not use this object afterwards.
     *
     * <p>Bytes that were handed out do not change. The cost is proportional to the written bytes, plus a full copy if
     * the bytes are shared or the array is too small.
     */
    public StringValue written(int offset, Bytes more) {
        int length = Math.max(bytes.length(), Math.addExact(offset, more.length()));
        byte[] array = bytes.array();
        boolean isCopied = false;
        if (array.length < length) {
            array = Arrays.copyOf(array, length + length / SPARE_DIVISOR);
            isCopied = true;
        } else if (isShared && offset < bytes.length()) {
            array = array.clone();
            isCopied = true;
        }
        // No slice extends past the end, and the unwritten bytes there are zero.
        more.copyTo(array, offset);
        StringValue changed = new StringValue(Bytes.of(array, 0, length));
        changed.isShared = isShared && !isCopied;
        return changed;
    }

    /** Rejects a command that would create too long a string, before anything is allocated. */
    public static void checkLength(long bytes) {
        if (bytes > BYTES_MAX) {
            throw new CommandException(Errors.TOO_LONG);
        }
    }

    @Override
    public ValueType type() {
        return TYPE;
    }

    @Override
    public String encodingName() {
        if (Numbers.asLong(bytes).isPresent()) {
            return "int";
        }
        return bytes.length() <= EMBEDDED_BYTES_MAX ? "embstr" : "raw";
    }

    @Override
    public boolean isEmpty() {
        return false;
    }

    @Override
    public Value frozen() {
        var _ = bytes();
        return this;
    }

    /** Records nothing: this object is replaced, and the keyspace saves the bytes that {@link #written} overwrites. */
    @Override
    public void checkpoint(UndoLog log) {}

    @Override
    public long memoryBytes() {
        return OBJECT_BYTES + HeapBytes.array(bytes.length());
    }

    @Override
    public void writeTo(ByteWriter out) {
        out.bytes(bytes);
    }

    private static StringValue readFrom(ByteReader in) {
        return new StringValue(in.bytes().copy());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof StringValue that && that.bytes.equals(bytes);
    }

    @Override
    public int hashCode() {
        return bytes.hashCode();
    }

    @Override
    public String toString() {
        return bytes.toString();
    }
}
