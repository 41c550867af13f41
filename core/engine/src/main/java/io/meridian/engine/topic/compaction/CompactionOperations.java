// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.compaction;

import io.meridian.engine.Bytes;
import io.meridian.engine.command.Replay;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.PartitionLog;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.TopicError;
import java.util.List;
import java.util.Optional;

/**
 * The steps of a run of compaction. The leader begins a run, stages and swaps any number of segments, and ends the run.
 * The steps of a run that is over fail with PRODUCER_FENCED.
 *
 * <p>No step is refused for the database's memory or disk quota, since compaction frees space.
 */
public final class CompactionOperations {
    /** The most segments that one swap replaces. */
    public static final int SOURCES_MAX = PartitionLog.DELETIONS_MAX;

    /** The pause after a failed run. Changing it needs a feature level. */
    private static final long RETRY_MILLIS = 30_000;

    private CompactionOperations() {}

    /** Whether any partition is due. */
    public record IsCompactionDue() implements TopicOperation.Read<Boolean> {
        @Override
        public Boolean run(TopicState state) {
            return new CompactionRuns(state).isAnyDue();
        }
    }

    /** Starts a run on the next due partition. It ends the run of an earlier leader, and discards what that staged. */
    @Replay.As(Replay.IGNORED)
    public record BeginCompaction() implements TopicOperation.Removal<Optional<CompactionJob>> {
        @Override
        public Optional<CompactionJob> run(TopicState state) {
            return new CompactionRuns(state).begin();
        }
    }

    /** Appends batches, which keep their offsets, to the staged segment. Returns its length. */
    @Replay.As(Replay.IGNORED)
    public record StageBatches(long token, List<Bytes> batches) implements TopicOperation.Write<Long> {
        @Override
        public Long run(TopicState state) {
            CompactionRuns runs = new CompactionRuns(state);
            var _ = runs.require(token);
            long baseOffset = BatchHeader.of(batches.getFirst()).baseOffset();
            Segment staged = runs.staged()
                    .orElseGet(() -> Segment.empty(state.nonceOf(state.nextNumber()), baseOffset, state.nowMillis()));
            for (Bytes batch : batches) {
                BatchHeader header = BatchHeader.of(batch);
                if (header.totalBytes() != batch.length() || header.baseOffset() < staged.endOffset()) {
                    throw TopicError.INVALID_RECORD.because("staged batches must be complete and in order");
                }
                staged = state.write(staged, header, batch.slice(BatchHeader.BYTES, batch.length()));
            }
            state.tables().put(Segment.TABLE, TopicState.STAGED_SEGMENT, staged);
            return staged.length();
        }
    }

    /**
     * Replaces the segments from an offset up to the pass's next one with the staged segment. It must end where they
     * do, so that a consumer at any offset finds a batch. Returns the bytes that this frees.
     */
    @Replay.As(Replay.IGNORED)
    public record SwapSegments(long token, long baseOffset, CompactionPass pass)
            implements TopicOperation.Removal<Long> {
        @Override
        public Long run(TopicState state) {
            CompactionRuns runs = new CompactionRuns(state);
            PartitionLog log = runs.require(token);
            runs.save(log, pass);
            long endOffset = pass.nextOffset();
            if (endOffset <= log.partition().startOffset()) {
                runs.discardStaged();
                return 0L;
            }
            // Retention may have deleted the first ones. Their records then lie before the start offset.
            List<Segment> sources = log.segmentsFrom(baseOffset)
                    .takeWhile(segment -> segment.baseOffset() < endOffset)
                    .limit(SOURCES_MAX)
                    .toList();
            Segment staged = runs.staged()
                    .filter(segment -> !sources.isEmpty() && fits(segment, sources))
                    .orElseThrow(() -> TopicError.INVALID_REQUEST.because(
                            "the staged segment does not match the segments that it would replace"));
            sources.forEach(log::remove);
            state.tables().remove(Segment.TABLE, TopicState.STAGED_SEGMENT);
            log.insert(new Segment(
                    staged.id(),
                    baseOffset,
                    endOffset,
                    staged.length(),
                    staged.hash(),
                    staged.maxTimestamp(),
                    sources.getFirst().createdMillis(),
                    true));
            return sources.stream().mapToLong(Segment::length).sum() - staged.length();
        }

        private boolean fits(Segment staged, List<Segment> sources) {
            return staged.baseOffset() >= baseOffset
                    && staged.endOffset() == pass.nextOffset()
                    && sources.getFirst().baseOffset() >= baseOffset
                    && sources.getLast().endOffset() == pass.nextOffset()
                    && sources.getLast().isSealed();
        }
    }

    /** Ends a run, and with it the pass if that has reached its end. Returns whether any partition is due. */
    @Replay.As(Replay.IGNORED)
    public record EndCompaction(long token, CompactionPass pass) implements TopicOperation.Removal<Boolean> {
        @Override
        public Boolean run(TopicState state) {
            CompactionRuns runs = new CompactionRuns(state);
            PartitionLog log = runs.require(token);
            runs.save(log, pass);
            if (pass.nextOffset() >= pass.untilOffset()) {
                runs.finish(log, pass);
            }
            runs.end();
            return runs.isAnyDue();
        }
    }

    /** Ends a failed run, unless another has begun, and postpones its partition. Returns whether any other is due. */
    @Replay.As(Replay.IGNORED)
    public record AbandonCompaction(long token) implements TopicOperation.Removal<Boolean> {
        @Override
        public Boolean run(TopicState state) {
            CompactionRuns runs = new CompactionRuns(state);
            runs.find(token).ifPresent(run -> {
                runs.end();
                state.tables().remove(CompactionTables.DUE, run.key());
                state.topics()
                        .find(run.topic())
                        .ifPresent(
                                topic -> state.log(topic, run.partition()).checkBy(state.nowMillis() + RETRY_MILLIS));
            });
            return runs.isAnyDue();
        }
    }
}
