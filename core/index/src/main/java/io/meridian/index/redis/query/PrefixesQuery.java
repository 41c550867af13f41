// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis.query;

import io.meridian.engine.Bytes;
import io.meridian.index.document.DocumentFields;
import java.io.IOException;
import java.util.List;
import org.apache.lucene.index.FilteredTermsEnum;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.MultiTermQuery;
import org.apache.lucene.search.QueryVisitor;
import org.apache.lucene.util.AttributeSource;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.StringHelper;
import org.jspecify.annotations.Nullable;

/** Matches the terms with any of some prefixes. It seeks to each, where Lucene's query compiles an automaton for it. */
final class PrefixesQuery extends MultiTermQuery {
    private final List<BytesRef> prefixes;

    PrefixesQuery(String field, List<String> prefixes) {
        super(field, CONSTANT_SCORE_BLENDED_REWRITE);
        this.prefixes = prefixes.stream()
                .map(prefix -> DocumentFields.refOf(Bytes.of(prefix)))
                .sorted()
                .toList();
    }

    @Override
    protected TermsEnum getTermsEnum(Terms terms, AttributeSource attributes) throws IOException {
        return new FilteredTermsEnum(terms.iterator()) {
            // The first prefix that a later term may have.
            private int next;

            @Override
            protected AcceptStatus accept(BytesRef term) {
                for (; next < prefixes.size(); next++) {
                    if (StringHelper.startsWith(term, prefixes.get(next))) {
                        return AcceptStatus.YES;
                    } else if (term.compareTo(prefixes.get(next)) < 0) {
                        return AcceptStatus.NO_AND_SEEK;
                    }
                }
                return AcceptStatus.END;
            }

            @Override
            protected BytesRef nextSeekTerm(@Nullable BytesRef current) {
                return prefixes.get(next);
            }
        };
    }

    @Override
    public void visit(QueryVisitor visitor) {
        if (visitor.acceptField(field)) {
            visitor.visitLeaf(this);
        }
    }

    @Override
    public String toString(@Nullable String defaultField) {
        return field + ":" + prefixes.getFirst().utf8ToString() + (prefixes.size() == 1 ? "*" : "* and others");
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PrefixesQuery that && field.equals(that.field) && prefixes.equals(that.prefixes);
    }

    @Override
    public int hashCode() {
        return 31 * field.hashCode() + prefixes.getFirst().hashCode() + prefixes.size();
    }
}
