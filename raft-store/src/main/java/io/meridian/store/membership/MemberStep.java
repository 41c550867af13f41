// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.membership;

import com.alipay.sofa.jraft.entity.PeerId;
import io.meridian.store.common.Membership;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One change of a group's Raft configuration: the next step towards its desired members. */
sealed interface MemberStep {
    record AddLearners(List<PeerId> replicas) implements MemberStep {}

    record RemoveLearners(List<PeerId> replicas) implements MemberStep {}

    /** Raft counts the voter only once it has caught up. */
    record AddVoter(PeerId replica) implements MemberStep {}

    record RemoveVoter(PeerId replica) implements MemberStep {}

    /** The leader should no longer vote: one of these nodes must take over and then remove it. */
    record TransferLeadership(List<String> nodes) implements MemberStep {}

    /** No step is possible now; the reason is for the operator. */
    record Wait(String reason) implements MemberStep {}

    /** The group has its desired voters, and all learners that are running. */
    record None() implements MemberStep {}

    /**
     * A group as its leader sees it.
     *
     * @param requesters the replicas that have recently sent join requests, by node
     * @param alive the voters that respond to the leader, and the leader itself
     * @param awaitedSegments why the remaining voters do not yet have enough copies of the segments; empty if they do
     */
    record LeaderView(
            PeerId leader,
            List<PeerId> voters,
            List<PeerId> learners,
            Map<String, PeerId> requesters,
            Collection<PeerId> alive,
            Supplier<Optional<String>> awaitedSegments) {
        private boolean hasVoterOn(String node) {
            return voters.stream().anyMatch(voter -> voter.getIp().equals(node));
        }

        private boolean hasMajorityWithout(PeerId leaving) {
            long left = voters.stream()
                    .filter(voter -> !voter.equals(leaving) && alive.contains(voter))
                    .count();
            return left > (voters.size() - 1) / 2;
        }
    }

    /** The next step. Voters change one at a time, and new ones are added before responsive ones are removed. */
    static MemberStep next(Membership wanted, LeaderView group) {
        return learnerStep(wanted, group).orElseGet(() -> voterStep(wanted, group));
    }

    private static Optional<MemberStep> learnerStep(Membership wanted, LeaderView group) {
        List<PeerId> gone = group.learners().stream()
                .filter(learner -> !wanted.includes(learner.getIp())
                        || !group.requesters()
                                .getOrDefault(learner.getIp(), learner)
                                .equals(learner))
                .toList();
        if (!gone.isEmpty()) {
            return Optional.of(new RemoveLearners(gone));
        }
        List<PeerId> coming = wanted.learners().stream()
                .filter(node -> !group.hasVoterOn(node))
                .flatMap(node -> Stream.ofNullable(group.requesters().get(node)))
                .filter(replica -> !group.learners().contains(replica))
                .toList();
        return coming.isEmpty() ? Optional.empty() : Optional.of(new AddLearners(coming));
    }

    private static MemberStep voterStep(Membership wanted, LeaderView group) {
        List<PeerId> leaving = group.voters().stream()
                .filter(voter -> !wanted.voters().contains(voter.getIp()))
                .toList();
        List<String> missing =
                wanted.voters().stream().filter(node -> !group.hasVoterOn(node)).toList();
        // Writes acknowledged by a sole voter exist on only one disk.
        boolean wouldLeaveOne = group.voters().size() == 2 && wanted.voters().size() > 1;
        for (PeerId voter : leaving) {
            if (!group.alive().contains(voter) && group.hasMajorityWithout(voter) && !wouldLeaveOne) {
                return new RemoveVoter(voter);
            }
        }
        for (String node : missing) {
            PeerId replica = group.requesters().get(node);
            if (replica != null && replica.getIdx() != 0) {
                // Raft cannot turn a learner into a voter in one step.
                return group.learners().contains(replica)
                        ? new RemoveLearners(List.of(replica))
                        : new AddVoter(replica);
            }
        }
        if (!missing.isEmpty()) {
            return new Wait("waiting for " + String.join(", ", missing) + " to ask to become a voter");
        }
        return leaving.isEmpty() ? new None() : removalStep(leaving, group);
    }

    private static MemberStep removalStep(List<PeerId> leaving, LeaderView group) {
        List<String> staying = group.alive().stream()
                .filter(voter -> !leaving.contains(voter))
                .map(PeerId::getIp)
                .toList();
        if (staying.size() <= (group.voters().size() - leaving.size()) / 2) {
            return new Wait("waiting until a majority of the remaining voters answer");
        }
        Optional<String> awaited = group.awaitedSegments().get();
        if (awaited.isPresent()) {
            return new Wait(awaited.get());
        }
        return leaving.contains(group.leader()) ? new TransferLeadership(staying) : new RemoveVoter(leaving.getFirst());
    }
}
