// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.Suite;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Model-checks a group's bootstrap: voters start and stop in any order, lose disks, and acknowledge writes. Any
 * electable voter must have every write, as long as fewer than a majority of the disks are lost.
 */
final class BootstrapStateTest {
    private static final Rule OURS = new Rule(BootstrapState::hasMetAll, BootstrapState::mayParticipate);
    /** A known-bad rule: the replica counts itself among those that remember it. */
    private static final Rule MAJORITY_WITH_ITSELF = new Rule(
            _ -> true,
            bootstrapState -> 2 * (bootstrapState.remembering().size() + 1)
                    > bootstrapState.others().size() + 1);

    private record Rule(Predicate<BootstrapState> toRemember, Predicate<BootstrapState> mayParticipate) {}

    /** Explores message by message; any message may be lost. */
    @Test
    @Tag("scaled")
    void noOrderOfEventsLosesAWriteOfTwoOrThreeVoters() {
        for (int voters = 2; voters <= Suite.scaled(2, 3); voters++) {
            assertThat(search(voters, 1, group -> group.steps(OURS)))
                    .as("%d voters", voters)
                    .isFalse();
        }
    }

    /** Coarser: all stop at once, and running voters exchange all their messages before anything else happens. */
    @Test
    void noOrderOfStartsLosesAWriteOfFiveVoters() {
        assertThat(search(5, 2, group -> group.settledSteps(OURS))).isFalse();
    }

    @Test
    void theSearchFindsTheLossWhereAReplicaCountsItself() {
        assertThat(search(3, 1, group -> group.steps(MAJORITY_WITH_ITSELF))).isTrue();
        assertThat(search(3, 1, group -> group.settledSteps(MAJORITY_WITH_ITSELF)))
                .isTrue();
    }

    /**
     * Whether any path leads to a group that can lose a write. Voters are symmetric, so the first ones lose their
     * disks.
     */
    private static boolean search(int voters, int losses, Function<Group, List<Group>> steps) {
        Group first = Group.of(voters, losses);
        Set<Group> seen = new HashSet<>(Set.of(first));
        Deque<Group> next = new ArrayDeque<>(seen);
        while (!next.isEmpty()) {
            Group group = next.remove();
            if (group.canLose()) {
                return true;
            }
            for (Group step : steps.apply(group)) {
                if (seen.add(step)) {
                    next.add(step);
                }
            }
        }
        return false;
    }

    /**
     * One voter. Sets of voters are bit masks, because there are many states.
     *
     * @param disk which of its directories it has; the replica id is derived from it
     * @param mayParticipate as persisted
     * @param hasAll whether its log has every acknowledged write
     * @param knowsFirst the voters whose first directory it has persisted
     * @param knowsSecond the voters whose second directory it has persisted
     * @param met as in its {@link BootstrapState}; lost when it stops, like the next component
     */
    private record Voter(
            boolean runs,
            int disk,
            boolean mayParticipate,
            boolean hasAll,
            int knowsFirst,
            int knowsSecond,
            int met,
            int remembering) {
        static Voter empty(int disk, boolean hasAll) {
            return new Voter(false, disk, false, hasAll, 0, 0, 0, 0);
        }

        boolean takesPart() {
            return runs && mayParticipate;
        }

        /** The directory that it remembers for another voter; 0 for none. */
        int remembered(int voter) {
            return (knowsFirst >> voter & 1) + 2 * (knowsSecond >> voter & 1);
        }

        Voter running(boolean now) {
            return new Voter(now, disk, mayParticipate, hasAll, knowsFirst, knowsSecond, 0, 0);
        }

        Voter writing(boolean now) {
            return new Voter(runs, disk, mayParticipate, now, knowsFirst, knowsSecond, met, remembering);
        }

        Voter remembering(int voter, int directory) {
            int first = directory == 1 ? 1 << voter : 0;
            int second = directory == 2 ? 1 << voter : 0;
            return new Voter(
                    runs, disk, mayParticipate, hasAll, knowsFirst | first, knowsSecond | second, met, remembering);
        }

        Voter bootstrapState(BootstrapState now, boolean takesPart) {
            return new Voter(
                    runs,
                    disk,
                    takesPart,
                    hasAll,
                    knowsFirst,
                    knowsSecond,
                    places(now.met()),
                    places(now.remembering()));
        }

        private static int places(Set<String> names) {
            return names.stream().mapToInt(name -> 1 << Integer.parseInt(name)).sum();
        }
    }

    /** The state of all voters, and what led to it. */
    private record Group(List<Voter> voters, boolean isWritten, int losses) {
        static Group of(int voters, int losses) {
            return new Group(Collections.nCopies(voters, Voter.empty(1, true)), false, losses);
        }

        int majority() {
            return voters.size() / 2 + 1;
        }

        /** Whether some voters could elect a leader that lacks an acknowledged write. */
        boolean canLose() {
            return voters.stream()
                            .filter(voter -> voter.takesPart() && !voter.hasAll())
                            .count()
                    >= majority();
        }

        /** The possible next states. */
        List<Group> steps(Rule rule) {
            List<Group> next = events();
            for (int i = 0; i < voters.size(); i++) {
                for (int other = 0; other < voters.size(); other++) {
                    if (canIntroduce(i, other)) {
                        Group told = told(rule, i, other);
                        // The answer may be lost.
                        next.add(told);
                        next.add(told.answered(rule, i, other));
                    }
                }
            }
            return next;
        }

        /** Fewer next states: all stop at once, and all messages are delivered before anything else happens. */
        List<Group> settledSteps(Rule rule) {
            List<Group> next = new ArrayList<>();
            next.add(
                    new Group(voters.stream().map(voter -> voter.running(false)).toList(), isWritten, losses));
            for (Group event : events()) {
                if (event.running() >= running()) {
                    next.add(event.settled(rule));
                }
            }
            return next;
        }

        private long running() {
            return voters.stream().filter(Voter::runs).count();
        }

        private Group settled(Rule rule) {
            Group now = this;
            Group before;
            do {
                before = now;
                for (int i = 0; i < voters.size(); i++) {
                    for (int other = 0; other < voters.size(); other++) {
                        if (now.canIntroduce(i, other)) {
                            now = now.told(rule, i, other).answered(rule, i, other);
                        }
                    }
                }
            } while (!now.equals(before));
            return now;
        }

        private List<Group> events() {
            List<Group> next = new ArrayList<>();
            for (int i = 0; i < voters.size(); i++) {
                Voter voter = voters.get(i);
                next.add(with(i, voter.running(!voter.runs())));
                if (!voter.runs() && i < losses && voter.disk() == 1) {
                    next.add(with(i, Voter.empty(2, !isWritten)));
                }
            }
            write(next);
            return next;
        }

        private boolean canIntroduce(int from, int to) {
            return from != to
                    && voters.get(from).runs()
                    && !voters.get(from).mayParticipate()
                    && voters.get(to).runs();
        }

        /** One voter has sent another its replica id. */
        private Group told(Rule rule, int from, int to) {
            BootstrapState bootstrapState = bootstrapState(from);
            String remembered = BootstrapState.remembers(
                    remembered(from, to),
                    bootstrapState.replica(),
                    rule.toRemember().test(bootstrapState));
            return remembered.equals(remembered(from, to))
                    ? this
                    : with(to, voters.get(to).remembering(from, voters.get(from).disk()));
        }

        private Group answered(Rule rule, int from, int to) {
            BootstrapState bootstrapState = bootstrapState(from);
            String answer = remembered(from, to);
            if (bootstrapState.isRefusedBy(answer)) {
                return this;
            }
            BootstrapState after = bootstrapState.answered(Integer.toString(to), answer);
            return with(
                    from,
                    voters.get(from).bootstrapState(after, rule.mayParticipate().test(after)));
        }

        /** The replica id that a voter remembers for another. */
        private String remembered(int of, int by) {
            int directory = voters.get(by).remembered(of);
            return directory == 0 ? "" : name(of, directory);
        }

        private BootstrapState bootstrapState(int place) {
            Voter voter = voters.get(place);
            return new BootstrapState(
                    name(place, voter.disk()),
                    names((1 << voters.size()) - 1 - (1 << place)),
                    names(voter.met()),
                    names(voter.remembering()));
        }

        private static String name(int voter, int directory) {
            return voter + "." + directory;
        }

        private static Set<String> names(int places) {
            return IntStream.range(0, 5)
                    .filter(place -> (places >> place & 1) == 1)
                    .mapToObj(Integer::toString)
                    .collect(Collectors.toUnmodifiableSet());
        }

        /** A leader with all writes adds one more, which then reaches some majority and possibly no one else. */
        private void write(List<Group> next) {
            for (int some = 0; some < 1 << voters.size(); some++) {
                List<Voter> after = new ArrayList<>();
                boolean isPossible = Integer.bitCount(some) == majority();
                boolean hasLeader = false;
                for (int i = 0; i < voters.size(); i++) {
                    boolean acknowledges = (some >> i & 1) == 1;
                    isPossible &= !acknowledges || voters.get(i).takesPart();
                    hasLeader |= acknowledges && voters.get(i).hasAll();
                    after.add(voters.get(i).writing(acknowledges));
                }
                if (isPossible && hasLeader) {
                    next.add(new Group(List.copyOf(after), true, losses));
                }
            }
        }

        private Group with(int place, Voter voter) {
            List<Voter> changed = new ArrayList<>(voters);
            changed.set(place, voter);
            return new Group(List.copyOf(changed), isWritten, losses);
        }
    }
}
