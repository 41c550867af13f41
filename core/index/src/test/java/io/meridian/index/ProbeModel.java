// SPDX-License-Identifier: Apache-2.0
package io.meridian.index;

import io.meridian.engine.Bytes;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.index.IndexDefinition;
import io.meridian.engine.index.IndexRequest;
import io.meridian.index.document.Content;
import io.meridian.index.document.VectorField;
import io.meridian.index.search.IndexModel;
import io.meridian.index.search.Neighbours;
import io.meridian.index.search.Snapshot;
import io.meridian.index.source.DocumentSource;
import io.meridian.index.source.KeySource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.StringField;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.MatchAllDocsQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.TermQuery;

/** Indexes hashes, and answers with all documents or with the neighbours of a vector. */
final class ProbeModel implements IndexModel {
    static final IndexDefinition DEFINITION = new IndexDefinition(
            IndexDefinition.Api.REDIS,
            Bytes.of("probe"),
            IndexDefinition.Source.HASH,
            List.of(Bytes.of("doc:")),
            Bytes.EMPTY);
    static final VectorField VECTORS = new VectorField("v", 16, VectorField.Metric.L2, 8, 40);

    /** How many documents have been indexed. */
    int mapped;

    private final Consumer<Document> onMap;

    ProbeModel() {
        this(_ -> {});
    }

    ProbeModel(Consumer<Document> onMap) {
        this.onMap = onMap;
    }

    /** @param tag empty for no filter */
    record Near(long seed, String tag) {}

    /** The vector that a document's field {@code v} stands for. */
    static float[] vectorOf(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        float[] vector = new float[VECTORS.dimensions()];
        for (int i = 0; i < vector.length; i++) {
            vector[i] = (float) random.nextGaussian();
        }
        return vector;
    }

    @Override
    public DocumentSource source(DocumentSource.Context context) {
        return new KeySource(DEFINITION, this::map, context);
    }

    private void map(Content content, Document fields) {
        mapped++;
        onMap.accept(fields);
        Bytes seed = content.field(Bytes.of("v"));
        if (seed != null) {
            VECTORS.add(fields, vectorOf(Numbers.parseLong(seed)));
        }
        Bytes tag = content.field(Bytes.of("tag"));
        if (tag != null) {
            fields.add(new StringField("tag", tag.toString(), Field.Store.NO));
        }
    }

    @Override
    public List<VectorField> vectorFields() {
        return List.of(VECTORS);
    }

    @Override
    public Reply answer(IndexRequest request, Snapshot snapshot) throws IOException {
        List<Reply> found = new ArrayList<>();
        if (request.context() instanceof Near(long seed, String tag)) {
            Query filter = tag.isEmpty() ? MatchAllDocsQuery.INSTANCE : new TermQuery(new Term("tag", tag));
            new Neighbours(snapshot, VECTORS, vectorOf(seed))
                    .nearest(10, Neighbours.DEFAULT_BEAM, filter)
                    .forEach(hit -> found.add(new Reply.Bulk(hit.id())));
        } else {
            snapshot.forEach(MatchAllDocsQuery.INSTANCE, false, hit -> {
                Map<Bytes, Bytes> fields = new TreeMap<>();
                hit.content().forEachField(fields::put);
                return found.add(Reply.Bulk.of(hit.id() + " " + fields));
            });
        }
        return new Reply.Array(found);
    }
}
