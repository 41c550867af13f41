// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.membership;

import com.alipay.sofa.jraft.entity.PeerId;
import io.meridian.store.common.Membership;
import io.meridian.store.raft.RaftConfiguration;
import io.meridian.store.segment.repair.NodeRepair;
import io.meridian.store.segment.repair.ReplicaRepair;
import io.meridian.store.segment.repair.SegmentCopies;
import io.meridian.time.NodeClock;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a leader from giving up a replica whose segments the group may still need. A voter that has installed a
 * snapshot counts for Raft at once, but has the older records of topics only after its repair.
 *
 * <p>Each method returns what to wait for, if anything. It uses the last answers of the replicas, and asks them again
 * in the background. Thread-safe; never blocks.
 */
final class SegmentGuard {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Longer than a poll that waits for a silent node. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final RaftConfiguration configuration;
    private final NodeRepair node;
    private final ReplicaRepair own;
    private final LongSupplier appliedIndex;
    private final NodeClock clock;
    // Guarded by the monitor.
    private @Nullable Poll latest;
    private boolean isPolling;

    /** The members that a poll is about. A replaced voter has another id, so no answer of its old disk counts. */
    private record Subject(Membership wanted, List<PeerId> voters) {}

    /**
     * The answers to one round of requests.
     *
     * @param index the leader's applied index at its start
     * @param complete the nodes that lack no segment
     */
    private record Poll(Subject subject, long index, long endedNanos, SegmentCopies copies, Set<String> complete) {}

    SegmentGuard(
            RaftConfiguration configuration,
            NodeRepair node,
            ReplicaRepair own,
            LongSupplier appliedIndex,
            NodeClock clock) {
        this.configuration = configuration;
        this.node = node;
        this.own = own;
        this.appliedIndex = appliedIndex;
        this.clock = clock;
    }

    /** Before a responsive voter is removed. */
    Optional<String> awaitedForRemoval() {
        return awaited(SegmentGuard::awaitedForMajority);
    }

    /** Before the topology drops the {@link Membership#departing} replicas, which deletes their files. */
    Optional<String> awaitedForDeparture() {
        if (configuration.desired().departing().isEmpty()) {
            return Optional.empty();
        }
        return awaited(poll -> {
            Membership wanted = poll.subject.wanted;
            if (wanted.departing().stream().anyMatch(poll.copies.byNode()::containsKey)) {
                return awaitedForMajority(poll);
            }
            // A silent replica may return with the only copy. A failover has already accepted that loss.
            boolean isFailover = !wanted.epoch().getSource().isEmpty();
            return isFailover ? Optional.empty() : awaitedForVoters(poll, 1, "one of the remaining voters");
        });
    }

    /** Before a readmitted voter is reported as complete. */
    Optional<String> awaitedForVoter(String name) {
        return awaited(
                poll -> poll.complete.contains(name) ? Optional.empty() : Optional.of(poll.copies.shortfallOf(name)));
    }

    private static Optional<String> awaitedForMajority(Poll poll) {
        return awaitedForVoters(
                poll, poll.subject.wanted.voters().size() / 2 + 1, "a majority of the remaining voters");
    }

    private static Optional<String> awaitedForVoters(Poll poll, int needed, String who) {
        List<String> voters = poll.subject.wanted.voters();
        List<String> incomplete =
                voters.stream().filter(voter -> !poll.complete.contains(voter)).toList();
        return voters.size() - incomplete.size() >= needed
                ? Optional.empty()
                : Optional.of("waiting until " + who + " has all segments of topics: "
                        + incomplete.stream().map(poll.copies::shortfallOf).collect(Collectors.joining("; ")));
    }

    private synchronized Optional<String> awaited(Function<Poll, Optional<String>> rule) {
        if (own.hasNoSegments()) {
            return Optional.empty();
        }
        Subject subject = new Subject(configuration.desired(), configuration.voters());
        Poll last = latest;
        boolean isValid = last != null && last.subject.equals(subject) && clock.nanos() - last.endedNanos < VALID_NANOS;
        Optional<Poll> valid = Optional.ofNullable(last).filter(_ -> isValid);
        if (!isPolling
                && valid.map(poll -> clock.nanos() - poll.endedNanos >= POLL_NANOS)
                        .orElse(true)) {
            startPoll(subject, valid);
        }
        return valid.map(rule).orElse(Optional.of("checking which voters have all segments of topics"));
    }

    private void startPoll(Subject subject, Optional<Poll> previous) {
        Membership wanted = subject.wanted;
        long index = appliedIndex.getAsLong();
        // Under steady writes, followers never have the leader's latest index.
        long required = previous.map(Poll::index).orElse(index);
        List<String> nodes = Stream.concat(wanted.voters().stream(), wanted.departing().stream())
                .distinct()
                .toList();
        var answers = node.copies(wanted.group(), wanted.epoch().getNumber(), OptionalInt.empty(), nodes);
        isPolling = true;
        var _ = answers.thenAccept(
                copies -> endPoll(new Poll(subject, index, clock.nanos(), copies, copies.completeAt(required))));
    }

    private synchronized void endPoll(Poll poll) {
        latest = poll;
        isPolling = false;
    }
}
