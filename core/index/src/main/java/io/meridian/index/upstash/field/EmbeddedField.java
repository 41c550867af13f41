// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.upstash.field;

import io.meridian.engine.Bytes;
import io.meridian.engine.Xxh3;
import io.meridian.index.document.DocumentFields;
import io.meridian.index.document.EmbeddingModel;
import io.meridian.index.document.StoredVectors;
import io.meridian.index.document.VectorField;
import io.meridian.index.search.Hit;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.lucene.document.Document;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.KnnVectorValues;

/** The vector of a {@code HYBRID} field. Its name has the model's id, so that no other model's vector is ever used. */
public record EmbeddedField(IndexedField text, VectorField vector) {
    /**
     * Limit (search): Text of a {@code HYBRID} field or of a {@code $ann} | {CHARACTERS_MAX} characters | The rest is
     * not embedded
     */
    private static final int CHARACTERS_MAX = 8_000;

    /** What the model made of a text. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Embedding(long textHash, float[] vector) {}

    EmbeddedField(IndexedField text, EmbeddingModel model) {
        this(
                text,
                new VectorField(
                        text.lucene() + "v " + model.id(),
                        model.dimensions(),
                        VectorField.Metric.COSINE,
                        VectorField.DEFAULT_LINKS,
                        VectorField.DEFAULT_BUILD_BEAM));
    }

    /** The text to embed for a field's values; empty if there is none. */
    public static String textOf(List<Bytes> values) {
        return values.stream()
                .map(Bytes::toString)
                .collect(Collectors.joining("\n"))
                .strip()
                .codePoints()
                .limit(CHARACTERS_MAX)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    public static long hashOf(String text) {
        return Xxh3.hash(Bytes.of(text));
    }

    public void add(Document document, Embedding embedding) {
        DocumentFields.addColumn(document, hashColumn(), Sortable.toBytes(embedding.textHash));
        vector.add(document, embedding.vector);
    }

    /** What {@link #add} stored. */
    public Optional<Embedding> read(Hit hit) throws IOException {
        Bytes hash = hit.column(hashColumn());
        if (hash == null) {
            return Optional.empty();
        }
        FloatVectorValues values = hit.leaf().reader().getFloatVectorValues(vector.name());
        KnnVectorValues.DocIndexIterator position = values.iterator();
        var _ = position.advance(hit.doc());
        return Optional.of(
                new Embedding(Sortable.fromBytes(hash), new StoredVectors(vector).read(values, position.index())));
    }

    private String hashColumn() {
        return "h" + vector.name();
    }
}
