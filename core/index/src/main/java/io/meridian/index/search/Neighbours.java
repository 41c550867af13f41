// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.search;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.index.document.DocumentFields;
import io.meridian.index.document.StoredVectors;
import io.meridian.index.document.VectorField;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.LongConsumer;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.KnnVectorValues;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.BooleanClause;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.FieldExistsQuery;
import org.apache.lucene.search.KnnFloatVectorQuery;
import org.apache.lucene.search.MatchAllDocsQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.TermInSetQuery;

/** Searches one vector field for one vector. Each hit's score is its distance, computed from the stored vector. */
public final class Neighbours {
    /** Limit (search): Neighbours that one query returns | {COUNT_MAX} | Refused if there are more */
    public static final int COUNT_MAX = 100_000;

    /** The candidates of a graph search unless the query asks for more. */
    public static final int DEFAULT_BEAM = 64;

    private static final int BEAM_MAX = 10_000;

    /** A candidate in the queue of a segment, or a hit in the lists that sort it. */
    private static final int CANDIDATE_BYTES = 96;

    private final Snapshot snapshot;
    private final VectorField field;
    private final float[] target;
    private final StoredVectors stored;
    private final Map<Integer, Vectors> bySegment = new HashMap<>();

    private final LongConsumer candidates;
    private Map<Bytes, float[]> unindexed = Map.of();

    private record Vectors(FloatVectorValues values, KnnVectorValues.DocIndexIterator position) {}

    /** Throws CommandException for a vector that does not suit the field. */
    public Neighbours(Snapshot snapshot, VectorField field, float[] vector) {
        this.snapshot = snapshot;
        this.field = field;
        this.candidates = snapshot.budget().newPeak();
        snapshot.budget().charge(4L * Float.BYTES * vector.length);
        this.target = field.prepared(vector);
        this.stored = new StoredVectors(field);
    }

    /** Lets {@link #nearest} also find a few documents, by id, whose vectors the snapshot lacks. */
    public Neighbours including(Map<Bytes, float[]> vectors) {
        unindexed = vectors;
        return this;
    }

    /**
     * The nearest documents that match a filter, nearest first and then by id. There are {@code count} of them if that
     * many match and have a vector.
     *
     * @param beam the candidates of a graph search; more raise its recall
     */
    public List<Hit> nearest(int count, int beam, Query filter) throws IOException {
        List<Hit> indexed = nearestIndexed(count, beam, filter);
        if (unindexed.isEmpty()) {
            return indexed;
        }
        List<Hit> all = new ArrayList<>(indexed);
        Query named = new TermInSetQuery(
                DocumentFields.ID,
                unindexed.keySet().stream().map(DocumentFields::termOf).toList());
        snapshot.forEach(both(filter, named), false, hit -> {
            float[] vector = field.prepared(Objects.requireNonNull(unindexed.get(hit.id())));
            return all.add(hit.withScore(field.distance(target, vector)));
        });
        return all.stream().sorted(nearestFirst()).limit(count).toList();
    }

    private static Query both(Query one, Query other) {
        return new BooleanQuery.Builder()
                .add(one, BooleanClause.Occur.FILTER)
                .add(other, BooleanClause.Occur.FILTER)
                .build();
    }

    private List<Hit> nearestIndexed(int count, int beam, Query filter) throws IOException {
        Query withVector = both(filter, new FieldExistsQuery(field.name()));
        int wanted = count <= COUNT_MAX ? count : Math.min(count, snapshot.count(withVector));
        if (wanted > COUNT_MAX) {
            throw new CommandException(Reply.Failure.limit("ERR a query returns at most " + COUNT_MAX + " neighbours"));
        }
        if (wanted > 0 && wanted <= BEAM_MAX && field.links() > 0) {
            List<Hit> found = fromGraphs(wanted, Math.clamp(beam, wanted, BEAM_MAX), filter);
            // A graph need not be connected.
            if (found.size() == wanted || found.size() == snapshot.count(withVector)) {
                return found;
            }
        }
        return wanted == 0 ? List.of() : exactly(wanted, withVector);
    }

    /** Lucene scans a segment that has no graph, or few matches. */
    private List<Hit> fromGraphs(int count, int beam, Query filter) throws IOException {
        Query visible = snapshot.visible(filter);
        // Each segment has its candidates, and one at a time its sets of the matching and the visited documents.
        long bytes =
                2 * QueryFootprint.setBytes(snapshot.searcher().getIndexReader().maxDoc());
        for (LeafReaderContext leaf : snapshot.searcher().getLeafContexts()) {
            bytes += (long) CANDIDATE_BYTES * Math.min(beam, leaf.reader().maxDoc());
        }
        candidates.accept(bytes);
        Query graphs = new KnnFloatVectorQuery(
                field.name(), target, beam, visible instanceof MatchAllDocsQuery ? null : visible);
        ScoreDoc[] found;
        try {
            found = snapshot.searcher().search(graphs, beam).scoreDocs;
        } catch (InternalError fault) {
            // The JVM's form of SIGBUS.
            throw new IOException("a mapped file of vectors cannot be read", fault);
        }
        int ties = Math.min(count, found.length);
        while (ties < found.length && found[ties].score == found[count - 1].score) {
            ties++;
        }
        Arrays.sort(found, 0, ties, Comparator.comparingInt(one -> one.doc));
        List<Hit> hits = new ArrayList<>();
        for (int i = 0; i < ties; i++) {
            Hit hit = snapshot.hit(found[i].doc, 0);
            hits.add(hit.withScore(distanceOf(hit)));
        }
        hits.sort(nearestFirst());
        return hits.subList(0, Math.min(count, ties));
    }

    private List<Hit> exactly(int count, Query withVector) throws IOException {
        candidates.accept((long) CANDIDATE_BYTES
                * Math.min(count, snapshot.searcher().getIndexReader().maxDoc()));
        PriorityQueue<Hit> nearest = new PriorityQueue<>(nearestFirst().reversed());
        snapshot.forEach(withVector, false, hit -> {
            double distance = distanceOf(hit);
            if (nearest.size() < count || distance <= nearest.element().score()) {
                nearest.add(hit.withScore(distance));
                if (nearest.size() > count) {
                    nearest.remove();
                }
            }
            return true;
        });
        return nearest.stream().sorted(nearestFirst()).toList();
    }

    private static Comparator<Hit> nearestFirst() {
        return Comparator.comparingDouble(Hit::score).thenComparing(Hit::id);
    }

    /** A document's distance; NaN if it has no vector. */
    public double distanceOf(Hit hit) throws IOException {
        Vectors vectors = bySegment.get(hit.leaf().ord);
        if (vectors == null || vectors.position.docID() > hit.doc()) {
            FloatVectorValues values = hit.leaf().reader().getFloatVectorValues(field.name());
            if (values == null) {
                return Double.NaN;
            }
            vectors = new Vectors(values, values.iterator());
            bySegment.put(hit.leaf().ord, vectors);
        }
        int doc = vectors.position.docID() < hit.doc() ? vectors.position.advance(hit.doc()) : hit.doc();
        return doc == hit.doc()
                ? field.distance(target, stored.read(vectors.values, vectors.position.index()))
                : Double.NaN;
    }

    /** A query for exactly the documents within a distance. */
    public Query within(double radius) {
        return new TestedQuery(new FieldExistsQuery(field.name()), snapshot, hit -> distanceOf(hit) <= radius);
    }
}
