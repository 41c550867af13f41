// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.read;

import io.meridian.proto.GroupFreshness;
import io.meridian.store.common.StoreTuning;
import io.meridian.store.expiry.ActiveExpiry;
import io.meridian.store.propose.Batcher;
import io.meridian.store.raft.ApplyProgress;
import io.meridian.store.raft.EntryGuard;
import io.meridian.store.raft.Freshness;
import io.meridian.store.raft.RaftConfiguration;
import io.meridian.store.time.GroupClock;
import io.meridian.time.NodeClock;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Both ends of a group's staleness probe: the leader reports its freshness and the group time, and other replicas
 * process its answers.
 *
 * <p>{@code StalenessProbe} sends a probe on every tick, and {@code StoreService} returns the answer. Thread-safe.
 */
public final class FreshnessAnswers {
    /** How long an answer waits for this replica to catch up; later answers supersede it anyway. */
    private static final long CATCH_UP_MILLIS_MAX = 60_000;

    /** How often the local applied index is sampled while the leader reports at least the previous sample. */
    private static final long REACHED_NANOS = 1_000_000_000;

    /** How long a leader may report a lower index than is applied here. */
    private static final long BEHIND_NANOS_MAX = 3_000_000_000L;

    private final RaftConfiguration configuration;
    private final NodeClock nodeClock;
    private final StoreTuning tuning;
    private final GroupClock clock;
    private final Batcher batcher;
    private final ReadIndexes readIndexes;
    private final Freshness freshness;
    private final ApplyProgress progress;
    private final EntryGuard guard;
    private final ApplyWatchdog watchdog;
    // A sample of the local applied index, and when it was taken.
    private long reachedIndex;
    private long reachedNanos;
    // Since when the leader has reported less than that sample; null if it has not.
    private @Nullable Long behindSinceNanos;
    private volatile long leaderIndex;

    public FreshnessAnswers(
            RaftConfiguration configuration,
            StoreTuning tuning,
            GroupClock clock,
            Batcher batcher,
            ReadIndexes readIndexes,
            Freshness freshness,
            ApplyProgress progress,
            EntryGuard guard,
            NodeClock nodeClock) {
        this.configuration = configuration;
        this.tuning = tuning;
        this.clock = clock;
        this.batcher = batcher;
        this.readIndexes = readIndexes;
        this.freshness = freshness;
        this.progress = progress;
        this.guard = guard;
        this.watchdog = new ApplyWatchdog(nodeClock);
        this.nodeClock = nodeClock;
        this.reachedNanos = nodeClock.nanos();
    }

    /**
     * The leader's answer; empty on other replicas, before the group's first entry, and until a quorum has confirmed
     * the leader.
     */
    public Optional<GroupFreshness> answer() {
        long incarnation = guard.incarnation();
        if (!batcher.isLeading() || incarnation == 0) {
            return Optional.empty();
        }
        // Starts a new confirmation for the next answer to report.
        if (freshness.confirmationAgeNanos() > tuning.tickMillis() * 500_000L) {
            readIndexes.confirm();
        }
        // The index is read after the age, so it covers everything committed before the confirmation.
        long age = freshness.confirmationAgeNanos();
        return age == Long.MAX_VALUE
                ? Optional.empty()
                : Optional.of(GroupFreshness.newBuilder()
                        .setGroup(configuration.desired().group())
                        .setAppliedIndex(progress.appliedIndex())
                        .setConfirmedNanosAgo(age)
                        .setTimeMicros(clock.micros())
                        .setAheadMillis(clock.aheadMillis())
                        .setIncarnation(incarnation)
                        .build());
    }

    /**
     * Processes the leader's answer to a probe sent at the given time.
     *
     * @param timeMicros a lower bound on the current group time
     * @param lateMicros how much later the group time may be
     */
    public void onAnswer(GroupFreshness answer, long askedNanos, long timeMicros, long lateMicros) {
        if (batcher.isLeading() || !guard.isContinuedBy(answer.getIncarnation())) {
            return;
        }
        // When it was confirmed, the leader had applied everything committed.
        long freshNanos = askedNanos - answer.getConfirmedNanosAgo();
        if (!hasReached(answer.getAppliedIndex(), freshNanos)) {
            guard.stop();
            return;
        }
        leaderIndex = answer.getAppliedIndex();
        clock.aheadMillis(answer.getAheadMillis());
        clock.follow(timeMicros, lateMicros);
        watchdog.seen(answer.getAppliedIndex(), progress.appliedIndex());
        freshness.heardAt(freshNanos);
        var _ = progress.whenApplied(answer.getAppliedIndex(), CATCH_UP_MILLIS_MAX, isApplied -> {
            if (isApplied) {
                freshness.freshAt(freshNanos);
            }
        });
    }

    /**
     * Whether the leader has everything that was applied here earlier. If not, it was given an older copy of its
     * directory; this replica's log may be compacted past the point of divergence and so reveal nothing.
     *
     * <p>The shortfall must persist for a while: a snapshot's index counts Raft's internal entries, and a leader that
     * has just started counts them slightly later.
     */
    private synchronized boolean hasReached(long reportedIndex, long atNanos) {
        // Read in this order, so that entries applied in between do not count as applied by that time.
        long index = guard.reachedIndex();
        long now = nodeClock.nanos();
        if (reportedIndex >= reachedIndex) {
            behindSinceNanos = null;
            // The sample is renewed only here: for a round trip afterwards, answers describe times before it.
            if (now - reachedNanos > REACHED_NANOS) {
                reachedNanos = now;
                reachedIndex = index;
            }
        } else if (behindSinceNanos == null && reachedNanos - atNanos < 0) {
            behindSinceNanos = now;
        }
        return behindSinceNanos == null || now - behindSinceNanos < BEHIND_NANOS_MAX;
    }

    /** The leader's applied index in its last answer; 0 if there was none. */
    public long leaderIndex() {
        return leaderIndex;
    }

    /** The group time; empty unless this replica knows it accurately. */
    public OptionalLong timeMicros() {
        return clock.isExact() ? OptionalLong.of(clock.micros()) : OptionalLong.empty();
    }

    /** Whether this replica applies entries more than an election timeout after its leader has. */
    public boolean isLagging() {
        return freshness.stalenessNanos() - freshness.silenceNanos() > tuning.electionTimeoutMillis() * 1_000_000L;
    }

    /** Whether this replica needs a new entry before it will apply the ones that it has. */
    public boolean isStalled() {
        return !batcher.isLeading() && configuration.voters().size() == 1 && watchdog.isStalled();
    }

    /**
     * Proposes an entry to unblock a stalled replica on another node, no more often than that replica can report back.
     */
    public void unstall() {
        if (batcher.isLeading() && watchdog.mayUnblock()) {
            batcher.add(ActiveExpiry.EXPIRE, null);
        }
    }
}
