// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.value.HeapBytes;
import io.meridian.engine.value.Packed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A run of consecutive entries in one array. A block is immutable. Its array may have spare capacity after the last
 * entry, to which only the stream that created the array writes.
 *
 * <pre>
 * array = names entry*
 * names = count:varint name*                                           the field names of the block's original first
 * entry
 * entry = length:varint fields:varint millis:varint number:varint (name value)*
 * name  = length:varint u8*                                            likewise for a value
 * </pre>
 *
 * <p>An entry with the same field names stores 0 as its field count, and only values. Its time is relative to the
 * block's first ID.
 */
final class StreamBlock {
    /** Redis' stream-node-max-entries; deleted entries count. */
    static final int ENTRIES_MAX = 100;
    /** Redis' stream-node-max-bytes. */
    private static final int BYTES_MAX = 4096;
    // This object and its first ID.
    private static final int OBJECT_BYTES = 40 + 24;

    /** The ID of the block's original first entry, which may have been deleted. */
    final StreamId first;
    /** The number of live entries. */
    final int count;
    /** The number of deleted entries. */
    final int removed;

    private final byte[] array;
    // The end offset of the field names.
    private final int names;
    private final int from;
    private final int to;

    private StreamBlock(StreamId first, int count, int removed, byte[] array, int names, int from, int to) {
        this.first = first;
        this.count = count;
        this.removed = removed;
        this.array = array;
        this.names = names;
        this.from = from;
        this.to = to;
    }

    /** A block of one entry. */
    static StreamBlock of(StreamEntry entry) {
        int fields = entry.pairs().size() / 2;
        int names = Packed.varintBytes(fields);
        for (int i = 0; i < entry.pairs().size(); i += 2) {
            names += sizeOf(entry.pairs().get(i));
        }
        int body = bodyBytes(entry, 0, true);
        int to = names + Packed.varintBytes(body) + body;
        byte[] array = new byte[to + Math.min(to, BYTES_MAX / 8)];
        int at = Packed.writeVarint(array, 0, fields);
        for (int i = 0; i < entry.pairs().size(); i += 2) {
            at = write(array, at, entry.pairs().get(i));
        }
        write(array, names, entry, 0, true, body);
        return new StreamBlock(entry.id(), 1, 0, array, names, names, to);
    }

    /** Whether an entry with this many bytes of fields and values must start a new block. */
    boolean isFullFor(long bytes) {
        return count + removed >= ENTRIES_MAX || names + to - from + bytes >= BYTES_MAX;
    }

    /**
     * The block with an entry appended.
     *
     * @param ownsSpare whether the caller owns the spare capacity after the last entry
     */
    StreamBlock with(StreamEntry entry, boolean ownsSpare) {
        boolean sameNames = hasNames(entry.pairs());
        long millisDelta = entry.id().millis() - first.millis();
        int body = bodyBytes(entry, millisDelta, sameNames);
        int need = Packed.varintBytes(body) + body;
        if (ownsSpare && array.length - to >= need) {
            write(array, to, entry, millisDelta, sameNames, body);
            return new StreamBlock(first, count + 1, removed, array, names, from, to + need);
        }
        int used = names + to - from + need;
        byte[] larger = new byte[used + Math.min(used / 2, Math.max(0, BYTES_MAX - used))];
        System.arraycopy(array, 0, larger, 0, names);
        System.arraycopy(array, from, larger, names, to - from);
        write(larger, used - need, entry, millisDelta, sameNames, body);
        return new StreamBlock(first, count + 1, removed, larger, names, names, used);
    }

    private static int bodyBytes(StreamEntry entry, long millisDelta, boolean sameNames) {
        List<Bytes> pairs = entry.pairs();
        int bytes = Packed.varintBytes(sameNames ? 0 : pairs.size() / 2)
                + longBytes(millisDelta)
                + longBytes(entry.id().number());
        for (int i = sameNames ? 1 : 0; i < pairs.size(); i += sameNames ? 2 : 1) {
            bytes = Math.addExact(bytes, sizeOf(pairs.get(i)));
        }
        return bytes;
    }

    private static void write(
            byte[] array, int start, StreamEntry entry, long millisDelta, boolean sameNames, int body) {
        List<Bytes> pairs = entry.pairs();
        int at = Packed.writeVarint(array, start, body);
        at = Packed.writeVarint(array, at, sameNames ? 0 : pairs.size() / 2);
        at = writeLong(array, at, millisDelta);
        at = writeLong(array, at, entry.id().number());
        for (int i = sameNames ? 1 : 0; i < pairs.size(); i += sameNames ? 2 : 1) {
            at = write(array, at, pairs.get(i));
        }
    }

    private static int write(byte[] array, int at, Bytes word) {
        int start = Packed.writeVarint(array, at, word.length());
        word.copyTo(array, start);
        return start + word.length();
    }

    private static int sizeOf(Bytes word) {
        return Packed.varintBytes(word.length()) + word.length();
    }

    private boolean hasNames(List<Bytes> pairs) {
        if (Packed.readVarint(array, 0) != pairs.size() / 2) {
            return false;
        }
        int at = Packed.varintBytes(pairs.size() / 2);
        for (int i = 0; i < pairs.size(); i += 2) {
            int length = Packed.readVarint(array, at);
            int start = at + Packed.varintBytes(length);
            if (!pairs.get(i).contentEquals(array, start, start + length)) {
                return false;
            }
            at = start + length;
        }
        return true;
    }

    /** The offset of each entry, for {@link #id} and {@link #entry}. */
    int[] offsets() {
        int[] offsets = new int[count];
        int at = from;
        for (int i = 0; i < count; i++) {
            offsets[i] = at;
            at = next(at);
        }
        return offsets;
    }

    /** The offset of the entry with this ID; -1 if there is none. */
    int offsetOf(StreamId id) {
        long millisDelta = id.millis() - first.millis();
        int at = from;
        for (int i = 0; i < count; i++) {
            int idAt = idAt(at);
            long entryDelta = readLong(array, idAt);
            if (entryDelta == millisDelta && readLong(array, idAt + longBytes(entryDelta)) == id.number()) {
                return at;
            }
            at = next(at);
        }
        return -1;
    }

    private int next(int offset) {
        int body = Packed.readVarint(array, offset);
        return offset + Packed.varintBytes(body) + body;
    }

    private int idAt(int offset) {
        int at = offset + Packed.varintBytes(Packed.readVarint(array, offset));
        return at + Packed.varintBytes(Packed.readVarint(array, at));
    }

    StreamId id(int offset) {
        int at = idAt(offset);
        long millisDelta = readLong(array, at);
        return new StreamId(first.millis() + millisDelta, readLong(array, at + longBytes(millisDelta)));
    }

    /** The ID of the first live entry. */
    StreamId lowest() {
        return id(from);
    }

    /** The ID of the last entry. */
    StreamId highest() {
        int at = from;
        for (int i = 1; i < count; i++) {
            at = next(at);
        }
        return id(at);
    }

    /** The number of entries after an ID. */
    int countAfter(StreamId id) {
        int remaining = count;
        for (int at = from; remaining > 0 && !id(at).isAfter(id); at = next(at)) {
            remaining--;
        }
        return remaining;
    }

    StreamEntry entry(int offset) {
        int at = offset + Packed.varintBytes(Packed.readVarint(array, offset));
        int fields = Packed.readVarint(array, at);
        at += Packed.varintBytes(fields);
        long millisDelta = readLong(array, at);
        at += longBytes(millisDelta);
        long number = readLong(array, at);
        at += longBytes(number);
        boolean sameNames = fields == 0;
        int nameAt = sameNames ? Packed.varintBytes(Packed.readVarint(array, 0)) : at;
        int all = sameNames ? Packed.readVarint(array, 0) : fields;
        List<Bytes> pairs = new ArrayList<>(Math.clamp(2L * all, 0, 64));
        for (int i = 0; i < all; i++) {
            Bytes name = readBytes(sameNames ? nameAt : at);
            nameAt += sizeOf(name);
            at += sameNames ? 0 : sizeOf(name);
            Bytes value = readBytes(at);
            at += sizeOf(value);
            pairs.add(name);
            pairs.add(value);
        }
        return new StreamEntry(new StreamId(first.millis() + millisDelta, number), pairs);
    }

    private Bytes readBytes(int at) {
        int length = Packed.readVarint(array, at);
        return Bytes.of(array, at + Packed.varintBytes(length), length);
    }

    /** The block without one entry, which must not be its only one. */
    StreamBlock without(int offset) {
        int end = next(offset);
        byte[] rest = new byte[names + to - from - (end - offset)];
        System.arraycopy(array, 0, rest, 0, names);
        System.arraycopy(array, from, rest, names, offset - from);
        System.arraycopy(array, end, rest, names + offset - from, to - end);
        return new StreamBlock(first, count - 1, removed + 1, rest, names, names, rest.length);
    }

    /**
     * The block with a non-empty subset of its entries.
     *
     * @param offsets the offsets of its entries
     * @param keep which entries to keep
     */
    StreamBlock only(int[] offsets, boolean[] keep) {
        byte[] rest = new byte[names + to - from];
        System.arraycopy(array, 0, rest, 0, names);
        int end = names;
        int left = 0;
        for (int i = 0; i < count; i++) {
            if (keep[i]) {
                int bytes = next(offsets[i]) - offsets[i];
                System.arraycopy(array, offsets[i], rest, end, bytes);
                end += bytes;
                left++;
            }
        }
        return new StreamBlock(first, left, removed + count - left, Arrays.copyOf(rest, end), names, names, end);
    }

    /** The block without its first entries; at least one must remain. */
    StreamBlock withoutFirst(int entries) {
        int start = from;
        for (int i = 0; i < entries; i++) {
            start = next(start);
        }
        if (start - names < to - start) {
            return new StreamBlock(first, count - entries, removed + entries, array, names, start, to);
        }
        // The removed entries take more space than the remaining ones, so compact the block.
        byte[] rest = new byte[names + to - start];
        System.arraycopy(array, 0, rest, 0, names);
        System.arraycopy(array, start, rest, names, to - start);
        return new StreamBlock(first, count - entries, removed + entries, rest, names, names, rest.length);
    }

    /** Whether both blocks use the same array, and therefore the same spare capacity. */
    // The arrays are compared by identity on purpose.
    @SuppressWarnings("ReferenceEquality")
    boolean sharesArrayWith(StreamBlock other) {
        return array == other.array;
    }

    /** The heap size of this block, computed from its content only. */
    long memoryBytes() {
        return OBJECT_BYTES + HeapBytes.array(names + to - from);
    }

    /**
     * <pre>
     * block = firstMillis:i64 firstNumber:i64 entries:varint removed:varint names:bytes entries:bytes
     * </pre>
     */
    void writeTo(ByteWriter out) {
        out.i64(first.millis());
        out.i64(first.number());
        out.varint(count);
        out.varint(removed);
        out.bytes(array, 0, names);
        out.bytes(array, from, to - from);
    }

    /** @param after an ID that all IDs in the block must exceed */
    static StreamBlock readFrom(ByteReader in, StreamId after) {
        StreamId first = new StreamId(in.i64(), in.i64());
        long count = in.varint();
        long removed = in.varint();
        // Copy the names, because the entries may be in another chunk of the input.
        byte[] names = in.bytes().toArray();
        Bytes entries = in.bytes();
        if (count < 1 || count > ENTRIES_MAX || removed < 0 || removed > ENTRIES_MAX) {
            throw corrupt();
        }
        byte[] array = new byte[names.length + entries.length()];
        System.arraycopy(names, 0, array, 0, names.length);
        entries.copyTo(array, names.length);
        StreamBlock block =
                new StreamBlock(first, (int) count, (int) removed, array, names.length, names.length, array.length);
        try {
            block.check(after);
        } catch (IndexOutOfBoundsException | IllegalArgumentException malformed) {
            throw corrupt();
        }
        return block;
    }

    private void check(StreamId after) {
        StreamId before = after;
        int at = from;
        for (int i = 0; i < count; i++) {
            StreamEntry entry = entry(at);
            int end = next(at);
            boolean sameNames = hasNames(entry.pairs());
            int body = bodyBytes(entry, entry.id().millis() - first.millis(), sameNames);
            if (!entry.id().isAfter(before)
                    || first.isAfter(entry.id())
                    || entry.pairs().isEmpty()
                    || end != at + Packed.varintBytes(body) + body) {
                throw corrupt();
            }
            before = entry.id();
            at = end;
        }
        if (at != to) {
            throw corrupt();
        }
    }

    private static CorruptBytesException corrupt() {
        return new CorruptBytesException("invalid stream block");
    }

    private static int longBytes(long value) {
        return Math.max(1, (Long.SIZE - Long.numberOfLeadingZeros(value) + 6) / 7);
    }

    private static int writeLong(byte[] array, int at, long value) {
        int to = at;
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            array[to++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        array[to++] = (byte) rest;
        return to;
    }

    private static long readLong(byte[] array, int at) {
        long value = 0;
        int from = at;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte b = array[from++];
            value |= (long) (b & 0x7F) << shift;
            if (b >= 0) {
                return value;
            }
        }
        throw corrupt();
    }
}
