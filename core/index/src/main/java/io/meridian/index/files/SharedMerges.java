// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.files;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.index.MergeScheduler;
import org.apache.lucene.index.MergeTrigger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the merges of one index on the node's threads. Small merges have their own, so no large one delays them. */
final class SharedMerges extends MergeScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(SharedMerges.class);

    private final IndexFiles.MergeThreads threads;
    private final IntFunction<IndexingMemory.Hold> memory;
    // The merges that are queued or running; the value is set by whoever starts one.
    private final Map<MergePolicy.OneMerge, AtomicBoolean> merges = new ConcurrentHashMap<>();
    private @Nullable MergeSource writer;
    private boolean isAborted;

    /** @param memory counts the heap for merging a number of documents */
    SharedMerges(IndexFiles.MergeThreads threads, IntFunction<IndexingMemory.Hold> memory) {
        this.memory = memory;
        this.threads = threads;
    }

    @Override
    public synchronized void merge(MergeSource source, MergeTrigger trigger) {
        writer = source;
        while (!isAborted) {
            MergePolicy.OneMerge merge = source.getNextMerge();
            if (merge == null) {
                return;
            }
            merges.put(merge, new AtomicBoolean());
            boolean isSmall = merge.totalNumDocs() < LinkingMergePolicy.LINKED_DOCUMENTS_MIN.get();
            (isSmall ? threads.small() : threads.large()).execute(() -> run(source, merge));
        }
    }

    private void run(MergeSource source, MergePolicy.OneMerge merge) {
        AtomicBoolean isStarted = merges.get(merge);
        if (isStarted == null || isStarted.getAndSet(true)) {
            return;
        }
        try {
            try (var _ = memory.apply(merge.totalNumDocs())) {
                source.merge(merge);
            }
            merge(source, MergeTrigger.MERGE_FINISHED);
        } catch (IOException | RuntimeException failed) {
            // The writer has closed itself, and the index notices that at its next turn.
            if (!merge.isAborted()) {
                LOG.warn("a merge of an index failed", failed);
            }
        } finally {
            merges.remove(merge);
        }
    }

    boolean isMerging() {
        return !merges.isEmpty();
    }

    /** Aborts all merges. The queued ones end here, because the writer would wait for their turn. */
    void abort() {
        MergeSource source;
        synchronized (this) {
            isAborted = true;
            source = writer;
        }
        for (MergePolicy.OneMerge merge : merges.keySet()) {
            merge.setAborted();
            run(Objects.requireNonNull(source), merge);
        }
    }

    @Override
    public void close() {}
}
