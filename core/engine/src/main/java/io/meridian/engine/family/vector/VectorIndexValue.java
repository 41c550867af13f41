// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.vector;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.value.ValueType;
import java.util.Optional;
import java.util.stream.Stream;

/** A vector index of Upstash: unchanged 32-bit vectors and a metric. It exists even without records. */
public final class VectorIndexValue extends VectorCollection {
    public static final ValueType TYPE = new ValueType(13, "vector", in -> readFrom(in, VectorIndexValue::ofSettings));

    /** Limit (commands): Dimensions in a vector index | {DIMENSION_MAX} | The command is refused */
    static final int DIMENSION_MAX = 32_768;

    final int dimension;
    final Metric metric;

    /** The names are stored. */
    enum Metric {
        COSINE,
        EUCLIDEAN,
        DOT;

        static Optional<Metric> named(Bytes name) {
            return Stream.of(values())
                    .filter(metric -> name.isWord(metric.name()))
                    .findFirst();
        }
    }

    /** Throws CorruptBytesException for settings that no command can give. */
    VectorIndexValue(long dimension, Bytes metric) {
        check(dimension >= 1 && dimension <= DIMENSION_MAX);
        this.dimension = (int) dimension;
        this.metric = Metric.named(metric).orElseThrow(() -> new CorruptBytesException("unknown metric"));
    }

    private VectorIndexValue(VectorIndexValue other) {
        super(other);
        this.dimension = other.dimension;
        this.metric = other.metric;
    }

    @Override
    int vectorBytes() {
        return dimension * Float.BYTES;
    }

    @Override
    double score(Bytes one, Bytes other) {
        double product = 0;
        double first = 0;
        double second = 0;
        double distance = 0;
        for (int i = 0; i < dimension; i++) {
            double x = Floats.at(one, i);
            double y = Floats.at(other, i);
            product += x * y;
            first += x * x;
            second += y * y;
            distance += (x - y) * (x - y);
        }
        double score =
                switch (metric) {
                    case COSINE -> product == 0 ? 0.5 : (1 + product / Math.sqrt(first * second)) / 2;
                    case DOT -> (1 + product) / 2;
                    case EUCLIDEAN -> 1 / (1 + distance);
                };
        return Math.clamp(score, 0, 1);
    }

    @Override
    boolean isValid(Bytes vector) {
        return Floats.isFinite(Floats.decode(vector, dimension));
    }

    @Override
    void writeSettings(ByteWriter out) {
        out.varint(dimension);
        out.bytes(Bytes.of(metric.name()));
    }

    private static VectorIndexValue ofSettings(ByteReader in) {
        return new VectorIndexValue(in.varint(), in.bytes());
    }

    @Override
    public ValueType type() {
        return TYPE;
    }

    @Override
    public boolean isEmpty() {
        return false;
    }

    @Override
    public VectorIndexValue frozen() {
        return new VectorIndexValue(this);
    }
}
