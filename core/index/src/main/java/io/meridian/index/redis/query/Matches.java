// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis.query;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.search.expression.Datum;
import io.meridian.index.document.Content;
import io.meridian.index.redis.document.Found;
import io.meridian.index.redis.document.IndexField;
import io.meridian.index.redis.document.Stemmer;
import io.meridian.index.search.Hit;
import io.meridian.index.search.Snapshot;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.lucene.search.Explanation;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.Scorer;
import org.apache.lucene.search.Weight;
import org.jspecify.annotations.Nullable;

/** The documents that a query finds in a snapshot, with their scores and distances. */
public final class Matches {
    /** An entry in the map of the neighbours' scores. */
    private static final int SCORE_BYTES = 80;

    private final QueryOptions options;
    private final Snapshot snapshot;
    private final QueryParser.Parsed parsed;
    private final List<Node.Word> words;
    private final Query query;
    private final Optional<List<Hit>> nearest;
    private final double defaultPrior;
    // NaN until it is needed.
    private double highest = Double.NaN;

    /** Throws CommandException for an invalid query. */
    public Matches(Bytes text, QueryOptions options, Snapshot snapshot) throws IOException {
        this.options = options;
        this.snapshot = snapshot;
        this.parsed = QueryParser.parse(text, options, snapshot);
        this.words = parsed.root().soughtWords().toList();
        this.query = QueryCompiler.compile(parsed.root(), options, snapshot);
        this.defaultPrior = Double.parseDouble(options.fields.schema().score());
        QueryParser.Knn knn = parsed.knn().orElse(null);
        this.nearest =
                knn == null ? Optional.empty() : Optional.of(knn.vector().nearest(knn.count(), knn.beam(), query));
        snapshot.searcher().setSimilarity(options.scoring.similarity());
    }

    /** Whether the query asks for the nearest neighbours, which are then visited nearest first. */
    public boolean isKnn() {
        return nearest.isPresent();
    }

    /** What it matches, without regard to a KNN clause. */
    public Query filter() {
        return query;
    }

    public int count() throws IOException {
        return nearest.isPresent() ? nearest.get().size() : snapshot.count(query);
    }

    /** Visits each match. Without {@code needsScores} its score is undefined. */
    public void forEach(boolean needsScores, Snapshot.Visitor visitor) throws IOException {
        if (needsScores && options.scoring == Scoring.BM25STD_NORM && Double.isNaN(highest)) {
            highest = Double.MIN_NORMAL;
            forEachUnscaled(true, hit -> {
                highest = Math.max(highest, hit.score() * priorOf(hit));
                return true;
            });
        }
        forEachUnscaled(needsScores, needsScores ? hit -> visitor.visit(hit.withScore(scoreOf(hit))) : visitor);
    }

    private void forEachUnscaled(boolean needsScores, Snapshot.Visitor visitor) throws IOException {
        if (nearest.isEmpty()) {
            snapshot.forEach(query, needsScores, visitor);
            return;
        }
        Map<Integer, Float> relevance = needsScores ? relevanceOf(nearest.get()) : Map.of();
        for (Hit hit : nearest.get()) {
            snapshot.checkDeadline();
            if (!visitor.visit(hit.withScore(relevance.getOrDefault(hit.number(), 0f)))) {
                return;
            }
        }
    }

    /** The scores of some matches, by their numbers. */
    private Map<Integer, Float> relevanceOf(List<Hit> hits) throws IOException {
        Weight weight = snapshot.searcher().createWeight(query, ScoreMode.COMPLETE, 1);
        snapshot.budget().charge((long) SCORE_BYTES * hits.size());
        Map<Integer, Float> scores = new HashMap<>();
        Scorer scorer = null;
        int segment = -1;
        for (Hit hit :
                hits.stream().sorted(Comparator.comparingInt(Hit::number)).toList()) {
            snapshot.checkDeadline();
            if (hit.leaf().ord != segment) {
                segment = hit.leaf().ord;
                scorer = weight.scorer(hit.leaf());
            }
            if (scorer != null
                    && scorer.docID() < hit.doc()
                    && scorer.iterator().advance(hit.doc()) == hit.doc()) {
                scores.put(hit.number(), scorer.score());
            }
        }
        return scores;
    }

    private double priorOf(Hit hit) {
        return options.fields.schema().scoreField().isEmpty() ? defaultPrior : Found.priorOf(hit, defaultPrior);
    }

    private double scoreOf(Hit hit) {
        return switch (options.scoring) {
            case BM25, BM25STD, TFIDF, TFIDF_DOCNORM -> hit.score() * priorOf(hit);
            case BM25STD_NORM -> hit.score() * priorOf(hit) / highest;
            case BM25STD_TANH -> Math.tanh(hit.score() * priorOf(hit) / options.tanhFactor);
            case DISMAX -> hit.score();
            case DOCSCORE -> priorOf(hit);
            case HAMMING -> closeness(options.fields.payloadOf(hit.content()), options.payload);
        };
    }

    private static double closeness(@Nullable Bytes one, Bytes other) {
        if (one == null || one.isEmpty() || one.length() != other.length()) {
            return 0;
        }
        long differences = 0;
        for (int i = 0; i < one.length(); i++) {
            differences += Integer.bitCount((one.at(i) ^ other.at(i)) & 0xff);
        }
        return 1.0 / (1 + differences);
    }

    /** How Lucene has computed the relevance of a match. */
    public Explanation explain(Hit hit) throws IOException {
        return snapshot.searcher().explain(query, hit.number());
    }

    /** The names of the distances that the query yields. */
    public Set<Bytes> distanceNames() {
        return parsed.distances().keySet();
    }

    /** One of these distances, with the precision of the stored vectors; null for a document without a vector. */
    public Datum distance(Bytes name, Hit hit) throws IOException {
        double distance = Objects.requireNonNull(parsed.distances().get(name)).distanceOf(hit);
        return Double.isNaN(distance) ? Datum.Null.VALUE : new Datum.Real((float) distance);
    }

    /** A test for the words of a document's field that the query looks for. */
    public Predicate<String> soughtIn(IndexField field, Content content) {
        Stemmer stemmer = new Stemmer(options.fields.languageOf(content));
        return word -> {
            snapshot.checkDeadline();
            return !options.fields.stopWords().contains(word)
                    && words.stream().anyMatch(sought -> sought.matches(field, word, stemmer));
        };
    }

    /** The first distinct words of a document that the query looks for. */
    public List<Datum> matchedWords(Hit hit, int count) {
        Set<Datum> found = new LinkedHashSet<>();
        var _ = DocumentWords.any(
                options.fields,
                hit,
                (word, _, isMatchedBy) ->
                        words.stream().anyMatch(isMatchedBy) && found.add(Datum.of(word)) && found.size() == count);
        return List.copyOf(found);
    }
}
