// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.search;

import java.util.function.Supplier;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.BooleanClause;
import org.apache.lucene.search.MultiTermQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.QueryVisitor;
import org.apache.lucene.util.automaton.ByteRunAutomaton;

/** Estimates the heap that Lucene needs to run a query. It searches one segment at a time, with all clauses open. */
final class QueryFootprint extends QueryVisitor {
    /** The decoded blocks of one term's documents, frequencies and positions. */
    private static final int POSTINGS_BYTES = 4 << 10;

    /** A term's place in one segment. */
    private static final int TERM_STATE_BYTES = 128;

    /** A clause with many terms keeps the postings of up to 16 of them open, besides its set of documents. */
    private static final int OPEN_POSTINGS_BYTES = 32 << 10;

    private final int segments;
    private final long setBytes;
    private long bytes;

    private QueryFootprint(IndexReader reader) {
        this.segments = reader.leaves().size();
        this.setBytes = setBytes(reader.leaves().stream()
                .mapToInt(leaf -> leaf.reader().maxDoc())
                .max()
                .orElse(0));
    }

    static long of(Query query, IndexReader reader) {
        QueryFootprint footprint = new QueryFootprint(reader);
        query.visit(footprint);
        return footprint.bytes;
    }

    /** A bit for each document, and the list in which the first ones are collected. */
    static long setBytes(int documents) {
        return documents / 6;
    }

    @Override
    public QueryVisitor getSubVisitor(BooleanClause.Occur occur, Query parent) {
        return this;
    }

    @Override
    public void consumeTerms(Query query, Term... terms) {
        bytes += terms.length * (POSTINGS_BYTES + (long) segments * TERM_STATE_BYTES);
    }

    @Override
    public void consumeTermsMatching(Query query, String field, Supplier<ByteRunAutomaton> automaton) {
        visitLeaf(query);
    }

    @Override
    public void visitLeaf(Query query) {
        bytes += setBytes + (query instanceof MultiTermQuery ? OPEN_POSTINGS_BYTES : POSTINGS_BYTES);
    }
}
