// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.apache.lucene.document.Document;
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
    private final LargeDocuments largeDocuments = new LargeDocuments();
    private final IndexingMemory memory = new IndexingMemory(budget, largeDocuments, 1, () -> {});

    @Test
    void aMergeLinksOnlyAsManyVectorsAsTheBudgetHasRoomFor() throws IOException {
        assertThat(firstMergeOf(_ -> true)).isEqualTo(40_000);
        assertThat(firstMergeOf(documents -> memory.hasRoomForGraph(documents, 16)))
                .isEqualTo(40_000);
        assertThat(firstMergeOf(documents -> memory.hasRoomForGraph(documents, 100)))
                .isBetween(10_000, 18_000);
        assertThat(firstMergeOf(_ -> false)).isBetween(LinkingMergePolicy.LINKED_DOCUMENTS_MIN.standard(), 8_192);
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
    void indexesTakeTurnsWithLargeDocumentsWithoutBlockingAThread() {
        AtomicInteger wakeUps = new AtomicInteger();
        IndexingMemory other = new IndexingMemory(budget, largeDocuments, 2, wakeUps::incrementAndGet);
        memory.beginDocument(16 << 20);
        assertThat(budget.used(Use.INDEXING)).isGreaterThan(16 << 20);
        assertThat(budget.hasRoom(Use.QUERIES, 2, 8 << 20)).isTrue();

        other.beginDocument(10_000);
        assertMustWait(other);
        memory.endDocument();
        memory.yieldToOthers();

        assertThat(wakeUps).hasValue(1);
        assertMustWait(memory);
        other.beginDocument(16 << 20);
        other.endDocument();
        assertThat(budget.used()).isZero();
    }

    private static void assertMustWait(IndexingMemory index) {
        assertThatThrownBy(() -> index.beginDocument(16 << 20))
                .isInstanceOfSatisfying(
                        IndexingMemory.NoRoomException.class,
                        noRoom -> assertThat(noRoom.isTemporary).isTrue());
    }
}
