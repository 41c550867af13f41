// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import io.meridian.index.document.DocumentFields;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.function.IntPredicate;
import org.apache.lucene.analysis.standard.StandardTokenizer;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.MergeTrigger;
import org.apache.lucene.index.NoMergePolicy;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.index.TieredMergePolicy;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.junit.jupiter.api.Test;

class IndexingMemoryTest {
    private final NodeBudget budget = NodeBudget.ofHeap(NodeBudget.HEAP_BYTES_MIN);
    private final Semaphore largeDocuments = new Semaphore(1);
    private final IndexingMemory memory = new IndexingMemory(budget, largeDocuments, 1);

    @Test
    void aMergeLinksOnlyAsManyVectorsAsTheBudgetHasRoomFor() throws IOException {
        assertThat(firstMergeOf(_ -> true)).isEqualTo(40_000);
        assertThat(firstMergeOf(documents -> memory.hasRoomForGraph(documents, 16)))
                .isEqualTo(40_000);
        assertThat(firstMergeOf(documents -> memory.hasRoomForGraph(documents, 100)))
                .isBetween(10_000, 18_000);
        assertThat(firstMergeOf(_ -> false)).isBetween(LinkingMergePolicy.LINKED_DOCUMENTS_MIN, 8_192);
    }

    private static int firstMergeOf(IntPredicate hasMemoryFor) throws IOException {
        try (IndexWriter writer = new IndexWriter(
                new ByteBuffersDirectory(),
                new IndexWriterConfig().setMergePolicy(NoMergePolicy.INSTANCE).setMaxBufferedDocs(2_000))) {
            for (int i = 0; i < 40_000; i++) {
                writer.addDocument(new Document());
            }
            writer.commit();
            return new LinkingMergePolicy(new TieredMergePolicy(), hasMemoryFor, () -> 0)
                    .findMerges(MergeTrigger.EXPLICIT, SegmentInfos.readLatestCommit(writer.getDirectory()), writer)
                    .merges
                    .getFirst()
                    .totalNumDocs();
        }
    }

    @Test
    void onlyOneLargeDocumentIsIndexedAtATime() {
        try (var hold = memory.holdDocument()) {
            assertThat(hold.tryIndex(textOf(10_000))).isTrue();
            assertThat(largeDocuments.availablePermits()).isOne();
        }
        try (var hold = memory.holdDocument()) {
            assertThat(hold.tryRead(8 << 20)).isTrue();
            assertThat(hold.tryIndex(textOf(8 << 20))).isTrue();
            assertThat(largeDocuments.availablePermits()).isZero();
            assertThat(budget.used(Use.INDEXING)).isGreaterThan(8 << 20);
            assertThat(budget.hasRoom(Use.QUERIES, 2, 8 << 20)).isTrue();
        }
        assertThat(largeDocuments.availablePermits()).isOne();
        assertThat(budget.used()).isZero();
    }

    private static Document textOf(int bytes) {
        Document document = new Document();
        document.add(new TextField("text", new StandardTokenizer()));
        DocumentFields.addColumn(document, DocumentFields.CONTENT, Bytes.of(new byte[bytes]));
        return document;
    }
}
