// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.membership;

import com.alipay.sofa.jraft.entity.PeerId;
import io.meridian.engine.FeatureLevels;
import io.meridian.store.common.Membership;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One change of a group's Raft configuration: the next step towards its desired members. */
sealed interface MemberStep {
    record AddLearners(List<PeerId> replicas) implements MemberStep {}

    record RemoveLearners(List<PeerId> replicas) implements MemberStep {}

    /** Takes effect once all newcomers have caught up. Joint consensus (Raft §6) allows several at once. */
    record ChangeVoters(List<PeerId> newcomers, List<PeerId> leaving) implements MemberStep {
        static ChangeVoters add(PeerId replica) {
            return new ChangeVoters(List.of(replica), List.of());
        }

        static ChangeVoters remove(PeerId replica) {
            return new ChangeVoters(List.of(), List.of(replica));
        }

        /** For the log. */
        String describe() {
            return Stream.concat(
                            newcomers.stream().map(voter -> "adds voter " + voter),
                            leaving.stream().map(voter -> "removes voter " + voter))
                    .collect(Collectors.joining(" and "));
        }
    }

    /** The leader should no longer vote: one of these nodes must take over and then remove it. */
    record TransferLeadership(List<String> nodes) implements MemberStep {}

    /** No step is possible now; the reason is for the operator. */
    record Wait(String reason) implements MemberStep {
        private static final Wait FOR_MAJORITY = new Wait("waiting until a majority of the remaining voters answer");

        private static Wait forCandidates(List<String> nodes) {
            return new Wait("waiting for " + String.join(", ", nodes) + " to ask to become a voter");
        }
    }

    /** The group has its desired voters, and all learners that are running. */
    record None() implements MemberStep {}

    /**
     * A group as its leader sees it.
     *
     * @param requesters the replicas that have recently sent join requests, by node
     * @param alive the voters that respond to the leader, and the leader itself
     * @param awaitedSegments why the remaining voters do not yet have enough copies of the segments; empty if they do
     * @param areTogether whether two nodes are in the same region
     */
    record LeaderView(
            PeerId leader,
            List<PeerId> voters,
            List<PeerId> learners,
            Map<String, PeerId> requesters,
            Collection<PeerId> alive,
            Supplier<Optional<String>> awaitedSegments,
            BiPredicate<String, String> areTogether,
            int featureLevel) {
        private boolean hasVoterOn(String node) {
            return voters.stream().anyMatch(voter -> voter.getIp().equals(node));
        }

        private boolean hasMajorityWithout(PeerId leaving) {
            long left = voters.stream()
                    .filter(voter -> !voter.equals(leaving) && alive.contains(voter))
                    .count();
            return left > (voters.size() - 1) / 2;
        }

        /** The replica on a node that may become a voter. An empty disk has the initial directory id too. */
        private Optional<PeerId> candidateOn(String node) {
            return Optional.ofNullable(requesters.get(node)).filter(replica -> replica.getIdx() != 0);
        }

        /** The nodes of the responding voters other than these. */
        private List<String> aliveExcept(List<PeerId> leaving) {
            return alive.stream()
                    .filter(voter -> !leaving.contains(voter))
                    .map(PeerId::getIp)
                    .toList();
        }

        /** Whether voters on these nodes keep a majority without any one region. */
        private boolean survivesRegion(List<String> nodes) {
            return nodes.stream()
                    .allMatch(lost -> nodes.stream()
                                    .filter(node -> !areTogether.test(node, lost))
                                    .count()
                            > nodes.size() / 2);
        }
    }

    /**
     * The next step. Voters change one at a time, and new ones are added before responsive ones are removed.
     *
     * <p>If the current or the desired voters survive a region, they all change in one step instead, because one region
     * could hold half of the voters in between. That needs feature level 5: an earlier version could become the leader
     * of the joint configuration, and then serve stale reads or leave the group unable to elect a successor.
     */
    static MemberStep next(Membership wanted, LeaderView group) {
        MemberStep step = learnerStep(wanted, group).orElseGet(() -> voterStep(wanted, group));
        if (step instanceof ChangeVoters(List<PeerId> newcomers, List<PeerId> leaving)) {
            assert newcomers.stream().map(PeerId::getIp).noneMatch(group::hasVoterOn) : "two voters on one node";
            assert newcomers.stream().noneMatch(group.learners()::contains) : "a learner would also vote";
            assert leaving.stream().map(PeerId::getIp).noneMatch(wanted.voters()::contains) : "a wanted voter leaves";
            assert group.voters().size() + newcomers.size() > leaving.size() : "no voter would remain";
            assert newcomers.size() + leaving.size() == 1 || group.featureLevel() >= FeatureLevels.LEVEL_5
                    : "a joint change below level 5";
        }
        return step;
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
        if (leaving.size() + missing.size() > 1
                && group.featureLevel() >= FeatureLevels.LEVEL_5
                && (group.survivesRegion(wanted.voters())
                        || group.survivesRegion(
                                group.voters().stream().map(PeerId::getIp).toList()))) {
            return jointStep(missing, leaving, group);
        }
        // Writes acknowledged by a sole voter exist on only one disk.
        boolean wouldLeaveOne = group.voters().size() == 2 && wanted.voters().size() > 1;
        for (PeerId voter : leaving) {
            if (!group.alive().contains(voter) && group.hasMajorityWithout(voter) && !wouldLeaveOne) {
                return ChangeVoters.remove(voter);
            }
        }
        for (String node : missing) {
            PeerId replica = group.candidateOn(node).orElse(null);
            if (replica != null) {
                // Raft cannot turn a learner into a voter in one step.
                return group.learners().contains(replica)
                        ? new RemoveLearners(List.of(replica))
                        : ChangeVoters.add(replica);
            }
        }
        if (!missing.isEmpty()) {
            return Wait.forCandidates(missing);
        }
        return leaving.isEmpty() ? new None() : removalStep(leaving, group);
    }

    private static MemberStep jointStep(List<String> missing, List<PeerId> leaving, LeaderView group) {
        List<String> silent = missing.stream()
                .filter(node -> group.candidateOn(node).isEmpty())
                .toList();
        if (!silent.isEmpty()) {
            return Wait.forCandidates(silent);
        }
        List<String> staying = group.aliveExcept(leaving);
        int wantedCount = group.voters().size() - leaving.size() + missing.size();
        if (staying.size() + missing.size() <= wantedCount / 2) {
            return Wait.FOR_MAJORITY;
        }
        if (leaving.contains(group.leader()) && !staying.isEmpty()) {
            return new TransferLeadership(staying);
        }
        List<PeerId> newcomers = missing.stream()
                .flatMap(node -> group.candidateOn(node).stream())
                .toList();
        Map<Boolean, List<PeerId>> byIsLearner =
                newcomers.stream().collect(Collectors.partitioningBy(group.learners()::contains));
        Optional<String> awaited = leaving.stream().anyMatch(group.alive()::contains)
                ? group.awaitedSegments().get()
                : Optional.empty();
        if (awaited.isPresent()) {
            // Newcomers fetch segments only while they follow the log.
            List<PeerId> outside = byIsLearner.getOrDefault(false, List.of());
            return outside.isEmpty() ? new Wait(awaited.get()) : new AddLearners(outside);
        }
        List<PeerId> learners = byIsLearner.getOrDefault(true, List.of());
        return learners.isEmpty() ? new ChangeVoters(newcomers, leaving) : new RemoveLearners(learners);
    }

    private static MemberStep removalStep(List<PeerId> leaving, LeaderView group) {
        List<String> staying = group.aliveExcept(leaving);
        if (staying.size() <= (group.voters().size() - leaving.size()) / 2) {
            return Wait.FOR_MAJORITY;
        }
        Optional<String> awaited = group.awaitedSegments().get();
        if (awaited.isPresent()) {
            return new Wait(awaited.get());
        }
        return leaving.contains(group.leader())
                ? new TransferLeadership(staying)
                : ChangeVoters.remove(leaving.getFirst());
    }
}
