// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis.query;

import java.io.IOException;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.QueryVisitor;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.Weight;
import org.jspecify.annotations.Nullable;

/** Hides a query that is already rewritten from the rewrites of the queries around it. It equals only itself. */
final class RewrittenQuery extends Query {
    private final Query inner;

    RewrittenQuery(Query inner) {
        this.inner = inner;
    }

    @Override
    public Weight createWeight(IndexSearcher searcher, ScoreMode mode, float boost) throws IOException {
        return searcher.createWeight(inner, mode, boost);
    }

    @Override
    public void visit(QueryVisitor visitor) {
        inner.visit(visitor);
    }

    @Override
    public String toString(@Nullable String field) {
        return "(" + inner.toString(field) + ")";
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public int hashCode() {
        return inner.hashCode();
    }
}
