// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.compaction;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.AbortedRanges;
import io.meridian.engine.topic.PartitionLog;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.admin.Maintain;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicConfig;
import io.meridian.engine.topic.model.TopicError;
import java.util.List;
import java.util.Optional;

/** A database's current run of compaction, and its staged segment. There is at most one of each. */
final class CompactionRuns {
    /** The due partitions that one start may find deleted or reconfigured. Changing it needs a feature level. */
    private static final int SKIPS_MAX = 256;

    private final TopicState state;
    private final Tables tables;

    /**
     * A run. It is over when its token, the leader epoch or the topic's settings for compaction change.
     *
     * @param epoch a restore or a failover raises it, and may bring back the token of a run that has gone on since
     */
    record Run(long token, int epoch, long topic, int partition, TopicConfig.Compaction config) {
        Key key() {
            return Key.of(topic).then(partition);
        }
    }

    CompactionRuns(TopicState state) {
        this.state = state;
        this.tables = state.tables();
    }

    boolean isAnyDue() {
        return tables.first(CompactionTables.DUE, Key.ROOT).isPresent();
    }

    /** Ends any earlier run, and starts one on the next due partition. */
    Optional<CompactionJob> begin() {
        end();
        for (int skipped = 0; skipped < SKIPS_MAX && isAnyDue(); skipped++) {
            Key key = takeTurn();
            Optional<Topic> topic = state.topics()
                    .find(key.firstNumber())
                    .filter(found -> found.config().compaction().isPresent());
            if (topic.isPresent()) {
                return Optional.of(
                        begin(state.log(topic.get(), (int) key.afterNumber().firstNumber())));
            }
            tables.remove(CompactionTables.DUE, key);
        }
        return Optional.empty();
    }

    private Key takeTurn() {
        Key last =
                tables.find(CompactionTables.TURN, Key.ROOT).map(Key::ofBytes).orElse(Key.ROOT);
        Key next = tables.ascending(CompactionTables.DUE, last.next(), Key.ROOT.end())
                .findFirst()
                .or(() -> tables.first(CompactionTables.DUE, Key.ROOT))
                .orElseThrow()
                .key();
        tables.put(CompactionTables.TURN, Key.ROOT, next.bytes());
        return next;
    }

    private CompactionJob begin(PartitionLog log) {
        TopicConfig.Compaction config = log.topic().config().compaction().orElseThrow();
        CompactionProgress progress = progressOf(log);
        // An unfinished pass would miss the tombstones in the segments that it has done.
        if (progress.pass().isEmpty() && state.nowMillis() >= Maintain.graceEndMillis(state)) {
            progress = progress.expiring(state.nowMillis() - config.tombstoneMillis());
        }
        long startOffset = log.partition().startOffset();
        long cleanOffset = Math.max(progress.cleanOffset(), startOffset);
        long untilOffset =
                DirtyRange.of(state, log, cleanOffset, config.lagMillisMin()).untilOffset();
        CompactionPass earlier = progress.pass().orElse(new CompactionPass(untilOffset, 0, false, List.of()));
        CompactionPass pass = new CompactionPass(
                Math.clamp(earlier.untilOffset(), cleanOffset, untilOffset),
                Math.max(earlier.nextOffset(), startOffset),
                earlier.hasTombstones(),
                earlier.openProducers());
        tables.put(CompactionTables.PROGRESS, log.key(), progress.with(pass));

        long token = state.nonceOf(state.nextNumber());
        tables.put(
                CompactionTables.RUN,
                Key.ROOT,
                new Run(token, state.totals().epoch(), log.topic().number(), log.index(), config));
        return new CompactionJob(token, log.topic(), log.index(), cleanOffset, progress.expiredOffset(), pass);
    }

    /** Records how far a pass has got. */
    void save(PartitionLog log, CompactionPass pass) {
        tables.put(CompactionTables.PROGRESS, log.key(), progressOf(log).with(pass));
        // Their records are gone. They must go before their markers do, or consumers would skip later commits.
        new AbortedRanges(state).forgetBefore(log, Math.min(pass.nextOffset(), pass.untilOffset()));
    }

    /** Records that a pass has reached its end. A check then decides whether the partition needs another. */
    void finish(PartitionLog log, CompactionPass pass) {
        long tombstoneMillis = log.topic().config().compaction().orElseThrow().tombstoneMillis();
        tables.put(
                CompactionTables.PROGRESS, log.key(), progressOf(log).after(pass, state.nowMillis(), tombstoneMillis));
        tables.remove(CompactionTables.DUE, log.key());
        log.checkBy(state.nowMillis());
    }

    private CompactionProgress progressOf(PartitionLog log) {
        return tables.get(CompactionTables.PROGRESS, log.key());
    }

    Optional<Run> find(long token) {
        return tables.find(CompactionTables.RUN, Key.ROOT).filter(run -> run.token == token);
    }

    /** The partition of a run; throws if the run is over. */
    PartitionLog require(long token) {
        return find(token)
                .filter(run -> run.epoch == state.totals().epoch())
                .flatMap(run -> state.topics()
                        .find(run.topic)
                        .filter(topic -> topic.config().compaction().equals(Optional.of(run.config)))
                        .map(topic -> state.log(topic, run.partition)))
                .orElseThrow(() -> TopicError.PRODUCER_FENCED.because("this run of the compaction is over"));
    }

    Optional<Segment> staged() {
        return tables.find(Segment.TABLE, TopicState.STAGED_SEGMENT);
    }

    void discardStaged() {
        staged().ifPresent(segment -> state.delete(TopicState.STAGED_SEGMENT, segment));
    }

    /** Ends the run, if it is on this partition. */
    void cancelIn(Key partition) {
        tables.find(CompactionTables.RUN, Key.ROOT)
                .filter(run -> run.key().bytes().equals(partition.bytes()))
                .ifPresent(_ -> end());
    }

    void end() {
        discardStaged();
        tables.remove(CompactionTables.RUN, Key.ROOT);
    }
}
