// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.files;

import io.meridian.index.document.VectorField;
import java.io.IOException;
import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.KnnVectorsReader;
import org.apache.lucene.codecs.KnnVectorsWriter;
import org.apache.lucene.codecs.hnsw.FlatVectorScorerUtil;
import org.apache.lucene.codecs.hnsw.FlatVectorsFormat;
import org.apache.lucene.codecs.lucene99.Lucene99FlatVectorsFormat;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsFormat;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsWriter;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.store.IOContext;

/**
 * Writes Lucene's standard vector format, but links a graph only in a merge. A flushed segment is scanned, so new
 * vectors are searchable some fifteen times sooner than they could be linked.
 */
final class GraphsInMerges extends KnnVectorsFormat {
    /**
     * Lucene builds no graph where a search with a given beam would visit every vector. A beam of
     * {@link LinkingMergePolicy#LINKED_DOCUMENTS_MIN} divided by this puts that size just below the policy's.
     */
    private static final int DOCUMENTS_PER_BEAM = 8;

    /** A beam with which no flushed segment gets a graph. */
    private static final int NO_GRAPH = 1 << 26;

    static final KnnVectorsFormat FLAT =
            new Lucene99HnswVectorsFormat(VectorField.DEFAULT_LINKS, VectorField.DEFAULT_BUILD_BEAM, NO_GRAPH);

    private static final FlatVectorsFormat LINKED_VECTORS =
            new Lucene99FlatVectorsFormat(new TieBreakingScorer(FlatVectorScorerUtil.getLucene99FlatVectorsScorer()));

    private final VectorField field;

    GraphsInMerges(VectorField field) {
        super(FLAT.getName());
        this.field = field;
    }

    @Override
    public KnnVectorsWriter fieldsWriter(SegmentWriteState state) throws IOException {
        if (field.links() == 0 || state.context.context() != IOContext.Context.MERGE) {
            return FLAT.fieldsWriter(state);
        }
        return new Lucene99HnswVectorsWriter(
                state,
                field.links(),
                field.buildBeam(),
                LINKED_VECTORS,
                LINKED_VECTORS.fieldsWriter(state),
                1,
                null,
                LinkingMergePolicy.LINKED_DOCUMENTS_MIN.get() / DOCUMENTS_PER_BEAM);
    }

    @Override
    public KnnVectorsReader fieldsReader(SegmentReadState state) throws IOException {
        return FLAT.fieldsReader(state);
    }

    @Override
    public int getMaxDimensions(String fieldName) {
        return VectorField.DIMENSIONS_MAX;
    }
}
