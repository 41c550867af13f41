// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads what ByteWriter wrote. It throws CorruptBytesException for malformed input, and never reads past the end. */
public final class ByteReader {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    // Replaced by take when the input has several chunks.
    private byte[] array;
    private int end;
    private int at;
    // The rest of the chunk in which a multi-chunk element ended, and the supplier of the later chunks.
    private @Nullable Bytes next;
    private @Nullable Supplier<@Nullable Bytes> following;

    private long chunkedCountMax = Integer.MAX_VALUE;

    public ByteReader(Bytes bytes) {
        begin(bytes);
    }

    /**
     * Reads a sequence of chunks as one input, holding one chunk at a time.
     *
     * <p>Lengths and counts are trusted up to the int range, so use it only for checksummed data.
     *
     * @param following supplies the next chunk, or null at the end
     */
    public ByteReader(Bytes first, Supplier<@Nullable Bytes> following) {
        begin(first);
        this.following = following;
    }

    /** Reads chunks as one input. They need not be trusted: no length or count may exceed their total size. */
    public static ByteReader ofChunks(List<Bytes> chunks) {
        Iterator<Bytes> left = chunks.iterator();
        ByteReader reader = new ByteReader(Bytes.EMPTY, () -> left.hasNext() ? left.next() : null);
        long total = chunks.stream().mapToLong(Bytes::length).sum();
        reader.chunkedCountMax = Math.min(total, Integer.MAX_VALUE - Long.BYTES);
        return reader;
    }

    private void begin(Bytes chunk) {
        array = chunk.array();
        at = chunk.offset();
        end = chunk.offset() + chunk.length();
    }

    /** The array that the last {@link #take} result refers to. */
    public byte[] array() {
        return array;
    }

    /** The offset of the next byte in {@link #array()}. */
    public int at() {
        return at;
    }

    /** The number of bytes left in the current chunk. */
    public int remaining() {
        return end - at;
    }

    public int u8() {
        int start = take(1);
        return array[start] & 0xFF;
    }

    public int i32() {
        int start = take(4);
        return (int) INT.get(array, start);
    }

    public long i64() {
        int start = take(8);
        return (long) LONG.get(array, start);
    }

    public long varint() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int start = take(1);
            byte b = array[start];
            value |= (long) (b & 0x7F) << shift;
            if (b >= 0) {
                return value;
            }
        }
        throw new CorruptBytesException("varint longer than ten bytes at offset " + at);
    }

    /**
     * Reads a count or length, and rejects one that exceeds the input, so that corrupt data cannot cause a huge
     * allocation.
     */
    public int count() {
        return count(varint());
    }

    /** Validates a count that the caller has read in another format. */
    public int count(long value) {
        if (value < 0 || value > (following == null ? remaining() : chunkedCountMax)) {
            throw new CorruptBytesException("invalid count " + value + " with " + remaining() + " bytes left");
        }
        return (int) value;
    }

    /** Reads a length-prefixed byte string, as a slice of the array. */
    public Bytes bytes() {
        int length = count();
        int start = take(length);
        return Bytes.of(array, start, length);
    }

    /** Consumes {@code count} bytes, and returns their offset in {@link #array()}. */
    public int take(int count) {
        if (count > end - at) {
            refill(count);
        }
        int start = at;
        at += count;
        return start;
    }

    /** Whether all chunks are consumed. */
    public boolean isAtEnd() {
        Bytes chunk = Bytes.EMPTY;
        while (at == end && chunk != null) {
            chunk = nextChunk();
            if (chunk != null) {
                begin(chunk);
            }
        }
        return at == end;
    }

    /** Makes {@code count} bytes contiguous, by moving to the next chunk or by joining several into a new array. */
    private void refill(int count) {
        int joined = end - at;
        Bytes chunk = nextChunk(count - joined);
        if (joined == 0 && chunk.length() >= count) {
            begin(chunk);
            return;
        }
        byte[] contiguous = new byte[count];
        System.arraycopy(array, at, contiguous, 0, joined);
        next = chunk;
        while (joined < count) {
            Bytes from = nextChunk(count - joined);
            int part = Math.min(from.length(), count - joined);
            from.slice(0, part).copyTo(contiguous, joined);
            next = part < from.length() ? from.slice(part, from.length()) : null;
            joined += part;
        }
        begin(Bytes.of(contiguous));
    }

    private Bytes nextChunk(int missing) {
        Bytes chunk = nextChunk();
        if (chunk == null) {
            throw new CorruptBytesException("input ends " + missing + " bytes early");
        }
        return chunk;
    }

    private @Nullable Bytes nextChunk() {
        Bytes chunk = next;
        next = null;
        return chunk != null || following == null ? chunk : following.get();
    }
}
