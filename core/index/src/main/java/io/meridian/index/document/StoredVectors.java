// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.document;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.lucene.codecs.lucene95.HasIndexSlice;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.store.IndexInput;

/** Reads a field's vectors as bytes, which are checked for damage. Lucene's own reads of vectors are not. */
public final class StoredVectors {
    private final ByteBuffer bytes;
    private final float[] vector;

    public StoredVectors(VectorField field) {
        this.vector = new float[field.dimensions()];
        this.bytes = ByteBuffer.allocate(Float.BYTES * vector.length).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** The next call overwrites the array that this one returns. */
    public float[] read(FloatVectorValues values, int ordinal) throws IOException {
        IndexInput input = ((HasIndexSlice) values).getSlice();
        input.seek((long) ordinal * bytes.capacity());
        input.readBytes(bytes.array(), 0, bytes.capacity());
        bytes.asFloatBuffer().get(vector);
        return vector;
    }
}
