// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.rdb;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Streams through an RDB file of any length, computes its checksum, and captures selected bytes for an
 * {@link RdbReader}.
 *
 * <p>It throws CorruptBytesException for malformed input, and never allocates based on a length from the file.
 */
public final class RdbInput {
    private static final int BUFFER_BYTES = 64 << 10;

    /** A larger array for captured bytes is dropped, so that one large value does not keep it alive. */
    private static final int REUSED_BYTES_MAX = 4 << 20;

    // The special string encodings, whose first byte is not a length.
    private static final int INT8 = 0xC0;
    private static final int INT16 = 0xC1;
    private static final int INT32 = 0xC2;
    private static final int LZF = 0xC3;

    private final InputStream in;
    private final int capturedBytesMax;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int at;
    private int end;
    // The length and checksum of everything before the buffer.
    private long before;
    private long checksum;

    private ByteWriter captured = new ByteWriter(BUFFER_BYTES);
    private long consumedBytes;
    private long expandedBytes;
    private @Nullable Consumer<Bytes> overflow;
    private long overflowsAfterBytes;
    private LongConsumer guard = _ -> {};

    /** @param capturedBytesMax the capture limit; further bytes are only counted */
    public RdbInput(InputStream in, int capturedBytesMax) {
        this.in = in;
        this.capturedBytesMax = capturedBytesMax;
    }

    /** Sets a check that receives the size of the captured bytes before they grow, and may abort by throwing. */
    public void guardCapture(LongConsumer check) {
        guard = check;
    }

    /** The number of bytes read. */
    public long position() {
        return before + at;
    }

    /** The checksum of all bytes read. */
    public long checksum() {
        return Crc64.of(checksum, Bytes.of(buffer, 0, at));
    }

    public boolean isAtEnd() throws IOException {
        if (at == end) {
            checksum = checksum();
            before += at;
            at = 0;
            end = in.readNBytes(buffer, 0, buffer.length);
        }
        return at == end;
    }

    /** Discards the captured bytes, and starts capturing from here. */
    public void startCapture() {
        if (captured.array().length > REUSED_BYTES_MAX) {
            captured = new ByteWriter(BUFFER_BYTES);
        }
        captured.clear();
        consumedBytes = 0;
        expandedBytes = 0;
        overflow = null;
    }

    /**
     * Lets the current capture have any length: once more than {@code afterBytes} were read, the captured bytes are
     * handed over from time to time, and {@link #captured} has only the rest.
     *
     * @param to its argument is valid only during the call; null ends the overflow
     */
    public void overflowTo(@Nullable Consumer<Bytes> to, long afterBytes) {
        overflow = to;
        overflowsAfterBytes = afterBytes;
    }

    /** The bytes read since {@link #startCapture}, complete only if {@link #fits}; the caller may append to them. */
    public ByteWriter captured() {
        return captured;
    }

    /** Whether all bytes since {@link #startCapture} were captured. */
    public boolean fits() {
        return consumedBytes <= capturedBytesMax;
    }

    /** The number of bytes read since {@link #startCapture}. */
    public long consumedBytes() {
        return consumedBytes;
    }

    /** The same, counting compressed strings at their decompressed length. */
    public long decompressedBytes() {
        return consumedBytes + expandedBytes;
    }

    public int u8() throws IOException {
        skip(1);
        return buffer[at - 1] & 0xFF;
    }

    /** Reads an unsigned little-endian integer of this many bytes. */
    public long littleEndian(int bytes) throws IOException {
        long number = 0;
        for (int i = 0; i < bytes; i++) {
            number |= (long) u8() << (Byte.SIZE * i);
        }
        return number;
    }

    /** See {@link RdbReader#number}. */
    public long number() throws IOException {
        return number(u8());
    }

    private long number(int first) throws IOException {
        if (first < 0x40) {
            return first;
        }
        if (first < 0x80) {
            return ((first & 0x3FL) << Byte.SIZE) | u8();
        }
        return switch (first) {
            case 0x80 -> Long.reverseBytes(littleEndian(Integer.BYTES)) >>> Integer.SIZE;
            case 0x81 -> Long.reverseBytes(littleEndian(Long.BYTES));
            default -> throw new CorruptBytesException("unknown RDB length encoding " + first);
        };
    }

    /** Reads a non-negative element count. */
    public long count() throws IOException {
        return checked(number());
    }

    private static long checked(long count) {
        if (count < 0) {
            throw new CorruptBytesException("invalid count " + Long.toUnsignedString(count));
        }
        return count;
    }

    /** Skips {@code count} numbers. */
    public void skipNumbers(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            var _ = number();
        }
    }

    /** Skips a string in any encoding. */
    public void skipString() throws IOException {
        int first = u8();
        switch (first) {
            case INT8 -> skip(Byte.BYTES);
            case INT16 -> skip(Short.BYTES);
            case INT32 -> skip(Integer.BYTES);
            case LZF -> {
                long compressed = count();
                long length = count();
                skip(compressed);
                if (length > compressed * Lzf.RATIO_MAX) {
                    throw new CorruptBytesException(compressed + " compressed bytes cannot expand to " + length);
                }
                expandedBytes += Math.max(0, length - compressed);
            }
            default -> skip(number(first));
        }
    }

    /** Reads a string into its own array; empty if it exceeds the capture limit. Discards the captured bytes. */
    public Optional<Bytes> string() throws IOException {
        startCapture();
        skipString();
        return decompressedBytes() > capturedBytesMax
                ? Optional.empty()
                : Optional.of(new RdbReader(new ByteReader(captured.toBytes()), _ -> {})
                        .string()
                        .copy());
    }

    /** Skips this many bytes, capturing them if they fit. */
    public void skip(long bytes) throws IOException {
        long left = checked(bytes);
        while (left > 0) {
            if (isAtEnd()) {
                throw new CorruptBytesException("unexpected end of file");
            }
            int some = (int) Math.min(left, end - at);
            consumedBytes += some;
            if (overflow != null && consumedBytes > overflowsAfterBytes && captured.length() >= BUFFER_BYTES) {
                overflow.accept(captured.toBytes());
                captured.clear();
            }
            if (overflow != null || fits()) {
                guard.accept((long) captured.length() + some);
                captured.raw(buffer, at, some);
            }
            at += some;
            left -= some;
        }
    }
}
