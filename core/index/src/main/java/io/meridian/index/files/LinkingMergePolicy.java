// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.files;

import io.meridian.engine.Threshold;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import org.apache.lucene.index.FilterMergePolicy;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.index.MergeTrigger;
import org.apache.lucene.index.SegmentCommitInfo;
import org.apache.lucene.index.SegmentInfos;

/**
 * Merges an index with graphs. Linking a vector costs far more than copying it, so a merge that links takes all
 * unlinked segments at once, and only one runs at a time. Small segments are merged as usual meanwhile.
 */
final class LinkingMergePolicy extends FilterMergePolicy {
    /** A segment with fewer documents is scanned about as fast as its graph would be searched. */
    static final Threshold LINKED_DOCUMENTS_MIN = new Threshold("least vectors in a graph", 2_048, 24);

    /** A linked segment joins a merge unless it is this many times as large as the rest, so that few remain. */
    private static final int SIZE_RATIO = 3;

    /** A segment is rewritten once this share of it is deleted. */
    private static final double DELETED_SHARE_MAX = 0.3;

    /**
     * Limit (search): Vectors in one graph | {MERGED_DOCUMENTS_MAX}, or as many as fit in half of the database's share
     * of the node's memory budget | The index has several graphs
     */
    private static final int MERGED_DOCUMENTS_MAX = 1_000_000;

    private static final int SMALL_SEGMENTS_MAX = 6;

    /**
     * Limit (search): Time that a deleted document stays in the files of an open vector index | {PURGE_MILLIS} | Its
     * segment is rewritten
     */
    private static final long PURGE_MILLIS = 86_400_000;

    private final IntPredicate hasMemoryFor;
    private final LongSupplier wallMillis;

    /** @param hasMemoryFor whether the heap has room for the graph of a number of documents */
    LinkingMergePolicy(MergePolicy defaults, IntPredicate hasMemoryFor, LongSupplier wallMillis) {
        super(defaults);
        this.hasMemoryFor = hasMemoryFor;
        this.wallMillis = wallMillis;
    }

    @Override
    public MergeSpecification findMerges(MergeTrigger trigger, SegmentInfos segments, MergeContext context)
            throws IOException {
        List<SegmentCommitInfo> idle = new ArrayList<>(segments.asList());
        idle.removeAll(context.getMergingSegments());
        idle.sort(Comparator.comparingInt(segment -> segment.info.maxDoc()));
        boolean isLinking = documents(context.getMergingSegments()) >= LINKED_DOCUMENTS_MIN.get();
        List<SegmentCommitInfo> chosen = isLinking ? List.of() : toLink(idle, context);
        if (chosen.isEmpty()) {
            chosen = small(idle);
        }
        if (chosen.isEmpty() && !isLinking) {
            chosen = toPurge(idle, context);
        }
        MergeSpecification merges = new MergeSpecification();
        if (!chosen.isEmpty()) {
            merges.add(new OneMerge(chosen));
        }
        return merges;
    }

    private int documentsMax(List<SegmentCommitInfo> idle) {
        int documents = (int) Math.min(MERGED_DOCUMENTS_MAX, documents(idle));
        while (documents > 4 * LINKED_DOCUMENTS_MIN.get() && !hasMemoryFor.test(documents)) {
            documents = documents / 4 * 3;
        }
        return documents;
    }

    private List<SegmentCommitInfo> toLink(List<SegmentCommitInfo> idle, MergeContext context) throws IOException {
        int documentsMax = documentsMax(idle);
        List<SegmentCommitInfo> chosen = new ArrayList<>();
        long documents = 0;
        for (SegmentCommitInfo segment : idle) {
            int size = segment.info.maxDoc();
            boolean isDue = !isLinked(segment) || context.numDeletesToMerge(segment) > size * DELETED_SHARE_MAX;
            if (isDue && (chosen.isEmpty() || documents + size <= documentsMax)) {
                chosen.add(segment);
                documents += size;
            }
        }
        if (documents < LINKED_DOCUMENTS_MIN.get()) {
            return List.of();
        }
        for (SegmentCommitInfo segment : idle) {
            int size = segment.info.maxDoc();
            if (size <= SIZE_RATIO * documents && documents + size <= documentsMax && !chosen.contains(segment)) {
                chosen.add(segment);
                documents += size;
            }
        }
        return chosen;
    }

    private List<SegmentCommitInfo> toPurge(List<SegmentCommitInfo> idle, MergeContext context) throws IOException {
        for (SegmentCommitInfo segment : idle) {
            if (wallMillis.getAsLong() - writtenMillis(segment) > PURGE_MILLIS
                    && context.numDeletesToMerge(segment) > 0) {
                return List.of(segment);
            }
        }
        return List.of();
    }

    /** All documents of a segment existed at about this time. */
    static long writtenMillis(SegmentCommitInfo segment) {
        return Long.parseLong(segment.info.getDiagnostics().getOrDefault("timestamp", "0"));
    }

    static boolean isLinked(SegmentCommitInfo segment) {
        return segment.info.maxDoc() >= LINKED_DOCUMENTS_MIN.get()
                && IndexWriter.SOURCE_MERGE.equals(segment.info.getDiagnostics().get(IndexWriter.SOURCE));
    }

    /** The smallest segments, if there are many, and together they are too small to be linked. */
    private static List<SegmentCommitInfo> small(List<SegmentCommitInfo> idle) {
        List<SegmentCommitInfo> smallest = idle.subList(0, Math.min(idle.size(), SMALL_SEGMENTS_MAX));
        return smallest.size() == SMALL_SEGMENTS_MAX && documents(smallest) < LINKED_DOCUMENTS_MIN.get()
                ? smallest
                : List.of();
    }

    private static long documents(Collection<SegmentCommitInfo> segments) {
        return segments.stream().mapToLong(segment -> segment.info.maxDoc()).sum();
    }
}
