// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis.document;

import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.CommandException;
import io.meridian.engine.Numbers;
import io.meridian.engine.family.search.Attribute;
import io.meridian.engine.family.search.Attribute.Option;
import io.meridian.engine.family.search.expression.Datum;
import io.meridian.index.document.DocumentFields;
import io.meridian.index.document.VectorField;
import io.meridian.index.search.Neighbours;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.OptionalDouble;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/**
 * An attribute of a schema, ready for use.
 *
 * @param key its name in Lucene
 */
public record IndexField(Attribute attribute, String key, Selector selector) {
    /** The Lucene field whose terms are the keys of the INDEXMISSING fields that a document lacks. */
    public static final String MISSING = "missing";

    /** Lucene's terms have at most 32,766 bytes. */
    private static final int TERM_BYTES_MAX = 32_000;

    // Larger values slow the build without a gain in recall.
    private static final int LINKS_MAX = 128;
    private static final int BUILD_BEAM_MAX = 1_000;

    /** The term of a word or a tag. */
    public static BytesRef termOf(String text) {
        Bytes bytes = Bytes.of(text);
        return bytes.length() <= TERM_BYTES_MAX ? DocumentFields.refOf(bytes) : DocumentFields.termOf(bytes);
    }

    public Bytes name() {
        return attribute.name();
    }

    public Attribute.Type type() {
        return attribute.type();
    }

    public boolean has(Option option) {
        return attribute.has(option);
    }

    public float weight() {
        return Float.parseFloat(attribute.weight());
    }

    /** Whether its text is also stored on its own. */
    public boolean hasColumn() {
        return type() == Attribute.Type.TEXT ? has(Option.SORTABLE) : type() != Attribute.Type.VECTOR;
    }

    /** A tag as it is indexed. */
    public String folded(String tag) {
        return has(Option.CASESENSITIVE) ? tag : Casing.lower(tag);
    }

    /** A text of this field as a value. */
    public Datum typed(@Nullable Bytes text) {
        if (text == null) {
            return Datum.Null.VALUE;
        }
        OptionalDouble number = type() == Attribute.Type.NUMERIC ? Numbers.asDouble(text) : OptionalDouble.empty();
        return number.isPresent() ? new Datum.Real(number.getAsDouble()) : new Datum.Text(text);
    }

    /** Only for the type VECTOR. */
    public VectorField vectors() {
        Attribute.Vector options = attribute.vector().orElseThrow();
        return new VectorField(
                key,
                options.dimensions(),
                VectorField.Metric.valueOf(options.metric().name()),
                options.links() == 0 ? 0 : Math.clamp(options.links(), 2, LINKS_MAX),
                Math.min(options.buildBeam(), BUILD_BEAM_MAX));
    }

    /** The candidates of a graph search, unless a query asks for a number. Only for the type VECTOR. */
    public int beam() {
        return Math.max(
                Neighbours.DEFAULT_BEAM, attribute.vector().orElseThrow().beam());
    }

    /** Decodes a little-endian vector; throws for a wrong size. */
    public float[] vectorOf(Bytes blob) {
        Attribute.Vector options = attribute.vector().orElseThrow();
        int expected = options.dimensions()
                * switch (options.element()) {
                    case FLOAT64 -> Double.BYTES;
                    case FLOAT32 -> Float.BYTES;
                    case FLOAT16, BFLOAT16 -> Short.BYTES;
                    case INT8, UINT8 -> Byte.BYTES;
                };
        if (blob.length() != expected) {
            throw new CommandException("Error parsing vector similarity query: query vector blob size (" + blob.length()
                    + ") does not match index's expected size (" + expected + ").");
        }
        ByteBuffer in = ByteBuffer.wrap(blob.array(), blob.offset(), expected).order(ByteOrder.LITTLE_ENDIAN);
        float[] vector = new float[options.dimensions()];
        for (int i = 0; i < vector.length; i++) {
            vector[i] = switch (options.element()) {
                case FLOAT64 -> (float) in.getDouble();
                case FLOAT32 -> in.getFloat();
                case FLOAT16 -> Float.float16ToFloat(in.getShort());
                case BFLOAT16 -> Float.intBitsToFloat(in.getShort() << Short.SIZE);
                case INT8 -> in.get();
                case UINT8 -> in.get() & 0xff;
            };
        }
        return vector;
    }
}
