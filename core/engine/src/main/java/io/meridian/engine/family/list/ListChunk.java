// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.list;

import io.meridian.engine.Bytes;
import io.meridian.engine.Threshold;
import io.meridian.engine.value.Packed;

/**
 * A run of list elements in an immutable range of an array.
 *
 * <pre>
 * element = length:varint bytes entryLength:varint-backward      entryLength covers the first two fields
 * </pre>
 *
 * Element offsets are array indexes, and can be traversed in both directions.
 */
final class ListChunk {
    /** The size limit of a chunk with several elements, in bytes. */
    static final Threshold BYTES_MAX = new Threshold("list chunk bytes", 4096, 128);

    final byte[] array;
    final int from;
    final int to;
    final int count;

    ListChunk(byte[] array, int from, int to, int count) {
        this.array = array;
        this.from = from;
        this.to = to;
        this.count = count;
    }

    /** A chunk with one element and no spare capacity. */
    static ListChunk of(Bytes element) {
        byte[] array = new byte[bytesFor(element)];
        write(array, 0, element);
        return new ListChunk(array, 0, array.length, 1);
    }

    /** The encoded size of an element. */
    static int bytesFor(Bytes element) {
        int inner = Math.addExact(Packed.varintBytes(element.length()), element.length());
        return Math.addExact(inner, Packed.varintBytes(inner));
    }

    static void write(byte[] array, int at, Bytes element) {
        int bytesAt = Packed.writeVarint(array, at, element.length());
        element.copyTo(array, bytesAt);
        int end = bytesAt + element.length();
        Packed.writeVarintBackward(array, end, end - at);
    }

    int bytes() {
        return to - from;
    }

    /** The offset of the element at an index in this chunk; the end offset if the index equals the count. */
    int offsetOf(int index) {
        if (index <= count / 2) {
            int at = from;
            for (int i = 0; i < index; i++) {
                at = next(at);
            }
            return at;
        }
        int at = to;
        for (int i = count; i > index; i--) {
            at = previous(at);
        }
        return at;
    }

    /** The element at an offset, as an immutable slice. */
    Bytes elementAt(int offset) {
        int length = Packed.readVarint(array, offset);
        return Bytes.of(array, offset + Packed.varintBytes(length), length);
    }

    int next(int offset) {
        int length = Packed.readVarint(array, offset);
        int inner = Packed.varintBytes(length) + length;
        return offset + inner + Packed.varintBytes(inner);
    }

    int previous(int offset) {
        int inner = Packed.readVarintBackward(array, offset);
        return offset - Packed.varintBytes(inner) - inner;
    }

    boolean hasElementAt(int offset, Bytes element) {
        int length = Packed.readVarint(array, offset);
        int start = offset + Packed.varintBytes(length);
        return length == element.length() && element.contentEquals(array, start, start + length);
    }

    /** A chunk with the elements between two offsets. It shares the array unless most of the array would be wasted. */
    ListChunk slice(int start, int end, int elements) {
        ListChunk part = new ListChunk(array, start, end, elements);
        return part.isSparse() ? part.withSpare(0, 0) : part;
    }

    /** Whether too much of the array is unused. */
    boolean isSparse() {
        return array.length > 256 && bytes() < array.length >> 2;
    }

    /** A copy in a new array, with spare capacity before and after the elements. */
    ListChunk withSpare(int before, int after) {
        byte[] copy = new byte[before + bytes() + after];
        System.arraycopy(array, from, copy, before, bytes());
        return new ListChunk(copy, before, before + bytes(), count);
    }

    /** A copy in which one element replaces the {@code removed} elements between two offsets. */
    ListChunk spliced(int start, int end, int removed, Bytes element) {
        int length = bytesFor(element);
        byte[] changed = new byte[bytes() - (end - start) + length];
        System.arraycopy(array, from, changed, 0, start - from);
        write(changed, start - from, element);
        System.arraycopy(array, end, changed, start - from + length, to - end);
        return new ListChunk(changed, 0, changed.length, count - removed + 1);
    }

    /** The concatenation of this chunk and another. */
    ListChunk joined(ListChunk other) {
        byte[] both = new byte[bytes() + other.bytes()];
        System.arraycopy(array, from, both, 0, bytes());
        System.arraycopy(other.array, other.from, both, bytes(), other.bytes());
        return new ListChunk(both, 0, both.length, count + other.count);
    }

    int countOf(Bytes element) {
        int found = 0;
        for (int at = from; at < to; at = next(at)) {
            if (hasElementAt(at, element)) {
                found++;
            }
        }
        return found;
    }

    /** A copy without {@code removed} occurrences of an element, after skipping the first {@code skipped}. */
    ListChunk without(Bytes element, int skipped, int removed) {
        byte[] rest = new byte[bytes() - removed * bytesFor(element)];
        int written = 0;
        int seen = 0;
        for (int at = from; at < to; ) {
            int end = next(at);
            boolean isRemoved = hasElementAt(at, element) && seen++ >= skipped && seen <= skipped + removed;
            if (!isRemoved) {
                System.arraycopy(array, at, rest, written, end - at);
                written += end - at;
            }
            at = end;
        }
        return new ListChunk(rest, 0, written, count - removed);
    }
}
