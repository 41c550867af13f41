// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.collection;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.family.vector.IndexedRecords;
import io.meridian.engine.index.FrozenSearch;
import io.meridian.engine.index.IndexDefinition;
import io.meridian.engine.index.IndexRequest;
import io.meridian.index.document.VectorField;
import io.meridian.index.search.Hit;
import io.meridian.index.search.IndexModel;
import io.meridian.index.search.Neighbours;
import io.meridian.index.search.Snapshot;
import io.meridian.index.source.DocumentSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.lucene.search.MatchAllDocsQuery;

/** The graph of one namespace. It has only ids and vectors; the engine filters and scores the records. */
public final class CollectionModel implements IndexModel {
    private static final int DEFAULT_BEAM = 128;

    private final IndexDefinition definition;
    private final VectorField field;

    public CollectionModel(IndexDefinition definition) {
        IndexedRecords.Shape shape = IndexedRecords.Shape.of(definition);
        this.definition = definition;
        this.field = new VectorField(
                "vector",
                shape.dimensions(),
                shape.isEuclidean() ? VectorField.Metric.L2 : VectorField.Metric.COSINE,
                VectorField.DEFAULT_LINKS,
                VectorField.DEFAULT_BUILD_BEAM);
    }

    @Override
    public DocumentSource source(DocumentSource.Context context) {
        return new RecordSource(definition, field);
    }

    @Override
    public List<VectorField> vectorFields() {
        return List.of(field);
    }

    @Override
    public Reply answer(IndexRequest request, Snapshot snapshot) throws IOException {
        // A vector that Lucene cannot hold may be the nearest one.
        boolean isWhole = snapshot.status().isCurrent() && snapshot.failures() == 0;
        return ((FrozenSearch) request.context())
                .run(
                        isWhole
                                ? (vector, count, beam) -> near(snapshot, vector, count, beam)
                                : FrozenSearch.Graph.NONE,
                        snapshot::checkDeadline,
                        snapshot.budget()::charge);
    }

    private List<Bytes> near(Snapshot snapshot, float[] vector, int count, int beam) {
        try {
            return new Neighbours(snapshot, field, vector)
                            .nearest(
                                    count,
                                    beam == 0 ? Math.max(DEFAULT_BEAM, 2 * count) : beam,
                                    MatchAllDocsQuery.INSTANCE)
                            .stream()
                            .map(Hit::id)
                            .toList();
        } catch (CommandException _) {
            // The vector is too large for the graph, or the candidates for the budget, so the search is exact.
            return List.of();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
