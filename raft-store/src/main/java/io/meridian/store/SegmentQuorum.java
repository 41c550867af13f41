// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import com.alipay.sofa.jraft.entity.PeerId;
import io.meridian.store.common.StoreContext;
import io.meridian.store.raft.RaftConfiguration;
import io.meridian.store.segment.repair.ReplicaRepair;
import io.meridian.store.segment.repair.SegmentCopies;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Tells a voter that is short of space whether a majority has an entry's records without it. Only then may it skip
 * them, because its next snapshot discards the entry. {@link #othersHave} is for the applier thread only.
 */
final class SegmentQuorum implements ReplicaRepair.Voters {
    /** How long answers are used, and the least pause after the others turned out to be no majority. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The longest wait for voters that have space, but have not applied the entry yet. */
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final StoreContext context;
    private final Supplier<RaftConfiguration> configuration;
    private final LongSupplier epoch;
    private final BooleanSupplier isLeading;
    private SegmentCopies answers = SegmentCopies.NONE;
    private long answeredNanos;
    private long nextAttemptNanos;

    SegmentQuorum(
            StoreContext context,
            Supplier<RaftConfiguration> configuration,
            LongSupplier epoch,
            BooleanSupplier isLeading) {
        this.context = context;
        this.configuration = configuration;
        this.epoch = epoch;
        this.isLeading = isLeading;
        this.nextAttemptNanos = context.clock().nanos();
    }

    @Override
    public boolean includesSelf() {
        RaftConfiguration members = configuration.get();
        return members.shouldVote() || members.voterOn(context.node()).isPresent();
    }

    /** Blocks for a few seconds at most. A leader does not ask: it applies first, and admits writes by its own disk. */
    boolean othersHave(long index) {
        long startedNanos = context.clock().nanos();
        if (startedNanos - answeredNanos < VALID_NANOS && isMajority(answers.completeAt(index))) {
            return true;
        }
        if (isLeading.getAsBoolean() || startedNanos - nextAttemptNanos < 0 || !isMajority(others())) {
            return false;
        }
        while (true) {
            answers = context.repair()
                    .copiesOfWriters(configuration.get().desired().group(), epoch.getAsLong(), others())
                    .join();
            answeredNanos = context.clock().nanos();
            if (isMajority(answers.completeAt(index))) {
                return true;
            }
            long waitedNanos = answeredNanos - startedNanos;
            if (!isMajority(answers.completeAt(0)) || waitedNanos > WAIT_NANOS) {
                // Silent or stuck voters must not take most of the applier's time.
                nextAttemptNanos = answeredNanos + Math.max(VALID_NANOS, 2 * waitedNanos);
                return false;
            }
            context.clock().park(POLL_NANOS);
        }
    }

    /** The current voters and the desired ones, which differ during a membership change. */
    private List<List<String>> voterSets() {
        RaftConfiguration members = configuration.get();
        return List.of(
                members.voters().stream().map(PeerId::getIp).toList(),
                members.desired().voters());
    }

    @Override
    public Set<String> others() {
        return voterSets().stream()
                .flatMap(List::stream)
                .filter(node -> !node.equals(context.node()))
                .collect(Collectors.toSet());
    }

    @Override
    public boolean isMajority(Set<String> nodes) {
        return voterSets().stream()
                .allMatch(voters -> voters.stream().filter(nodes::contains).count() > voters.size() / 2);
    }
}
