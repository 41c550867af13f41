// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.family.search.Attribute;
import io.meridian.index.document.DocumentFields;
import io.meridian.index.redis.document.Fields;
import io.meridian.index.redis.document.IndexField;
import io.meridian.index.search.Snapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.MultiTerms;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.MatchAllDocsQuery;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.FixedBitSet;

/** The reply of FT.TAGVALS: the tags that at least one present document has, in order. */
final class TagValues {
    private static final int TAG_BYTES = 64;

    private TagValues() {}

    static Reply of(Fields fields, Bytes name, Snapshot snapshot) throws IOException {
        IndexField field = fields.named(name).orElseThrow(() -> new CommandException("No such field"));
        if (field.type() != Attribute.Type.TAG) {
            throw new CommandException("Not a tag field");
        }
        IndexReader reader = snapshot.searcher().getIndexReader();
        snapshot.budget().charge(reader.maxDoc() / Byte.SIZE);
        FixedBitSet present = new FixedBitSet(reader.maxDoc());
        snapshot.forEach(MatchAllDocsQuery.INSTANCE, false, hit -> {
            present.set(hit.number());
            return true;
        });
        Terms dictionary = MultiTerms.getTerms(reader, field.key());
        TermsEnum terms = dictionary == null ? TermsEnum.EMPTY : dictionary.iterator();

        List<Reply> tags = new ArrayList<>();
        PostingsEnum documents = null;
        for (BytesRef term = terms.next(); term != null; term = terms.next()) {
            snapshot.checkDeadline();
            documents = terms.postings(documents, PostingsEnum.NONE);
            int document = documents.nextDoc();
            while (document != DocIdSetIterator.NO_MORE_DOCS && !present.get(document)) {
                document = documents.nextDoc();
            }
            if (document != DocIdSetIterator.NO_MORE_DOCS) {
                snapshot.budget().chargeResults((long) TAG_BYTES + term.length);
                tags.add(new Reply.Bulk(DocumentFields.copyOf(term)));
            }
        }
        return new Reply.Members(tags);
    }
}
