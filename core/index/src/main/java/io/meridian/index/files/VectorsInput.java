// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.files;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.apache.lucene.store.MemorySegmentAccessInput;
import org.jspecify.annotations.Nullable;

/**
 * The vectors of one field, which Lucene scores unchecked, straight from the mapping. Checking each would make a graph
 * search five times slower with the Vector API, and twice without. Not thread-safe.
 *
 * <p>Those scores only select candidates and links. A distance that a query returns or tests is computed from {@link
 * io.meridian.index.document.StoredVectors}, which are checked, and a merge verifies its sources before it copies them.
 * So a damaged vector can at most be missed by an approximate search, until
 * {@link VerifyingDirectory.OpenFile#spotCheck} finds it.
 */
final class VectorsInput extends VerifyingInput implements MemorySegmentAccessInput {
    /** Lucene's name for the slice. Under any other, vectors are checked like all else. */
    static final String DESCRIPTION = "vector-data";

    private final VerifyingDirectory.OpenFile file;
    private final long offset;

    VectorsInput(VerifyingDirectory.OpenFile file, long offset, long length) {
        super(DESCRIPTION, file, false, offset, length);
        this.file = file;
        this.offset = offset;
    }

    @Override
    public void readFloats(float[] into, int from, int count) throws IOException {
        long start = getFilePointer();
        seek(start + (long) count * Float.BYTES);
        source().seek(offset + start);
        source().readFloats(into, from, count);
    }

    @Override
    public @Nullable MemorySegment segmentSliceOrNull(long from, long bytes) throws IOException {
        return from + bytes <= length() && source() instanceof MemorySegmentAccessInput mapped
                ? mapped.segmentSliceOrNull(offset + from, bytes)
                : null;
    }

    @Override
    public VectorsInput clone() {
        VectorsInput clone = new VectorsInput(file, offset, length());
        clone.moveTo(this);
        return clone;
    }
}
