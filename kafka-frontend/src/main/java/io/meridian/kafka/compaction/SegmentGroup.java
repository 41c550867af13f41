// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.compaction;

import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.compaction.CompactionOperations;
import io.meridian.engine.topic.compaction.CompactionPass;
import io.meridian.engine.topic.model.TopicConfig;
import java.util.ArrayList;
import java.util.List;

/** Consecutive segments whose survivors become one segment. */
final class SegmentGroup {
    /** An unchanged segment is merged only if it is below this fraction of {@code segment.bytes}. */
    private static final int SMALL_DIVISOR = 4;

    private final TopicConfig config;
    private final CompactionPass start;
    private final List<Source> sources = new ArrayList<>();

    /** A segment, whether compaction changes it, and about how long it is afterwards. */
    record Source(Segment segment, boolean isChanged, long bytes) {}

    /** @param start the state of the pass before the first segment */
    SegmentGroup(TopicConfig config, CompactionPass start) {
        this.config = config;
        this.start = start;
    }

    CompactionPass start() {
        return start;
    }

    List<Segment> segments() {
        return sources.stream().map(Source::segment).toList();
    }

    boolean isEmpty() {
        return sources.isEmpty();
    }

    void add(Source source) {
        sources.add(source);
    }

    /** Whether the next segment can join a group that is not empty. */
    boolean accepts(Source next) {
        return isMergeable(sources.getFirst())
                && isMergeable(next)
                && sources.size() < CompactionOperations.SOURCES_MAX
                && sources.stream().mapToLong(Source::bytes).sum() + next.bytes <= config.segmentBytes()
                && next.segment.createdMillis() - sources.getFirst().segment.createdMillis() < spanMillisMax();
    }

    /** Rewritten bytes go through the log to every replica, so large segments stay as they are if they can. */
    private boolean isMergeable(Source source) {
        return source.isChanged || source.bytes < config.segmentBytes() / SMALL_DIVISOR;
    }

    /** A segment expires with its newest record, so old records would never expire if newer ones kept joining them. */
    private long spanMillisMax() {
        return config.deletes() && config.retentionMillis() != TopicConfig.UNLIMITED
                ? Math.min(config.segmentMillis(), config.retentionMillis())
                : Long.MAX_VALUE;
    }

    boolean needsRewrite() {
        return sources.size() > 1 || sources.stream().anyMatch(Source::isChanged);
    }
}
