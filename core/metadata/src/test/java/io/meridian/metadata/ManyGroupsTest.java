// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.metadata.TopologyEdit.RefusedException;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Votes and leaders of a region with several groups. */
final class ManyGroupsTest {
    private static final RegionId US = new RegionId("us");
    private static final RegionId EU = new RegionId("eu");

    private static NodeAddress node(RegionId region, int number) {
        return new NodeAddress(new NodeId(region + "-" + number), region, new HostPort(region.name(), number));
    }

    private static NodeId us(int number) {
        return node(US, number).id();
    }

    private static Region region(RegionId id, int nodes) {
        return new Region(
                id, IntStream.rangeClosed(1, nodes).mapToObj(i -> node(id, i)).toList());
    }

    private static Seeding groups(int count) {
        return new Seeding(Map.of(US, count), Map.of());
    }

    private static Topology seed(int nodes, int groups) {
        return new Topology("test", List.of(region(US, nodes)), groups(groups));
    }

    private static Topology done(TopologyEdit edit) {
        return ChangeCompletion.completed(edit.build("it", "", _ -> true));
    }

    private static List<NodeId> leaders(Topology topology) {
        return topology.groups().stream()
                .flatMap(group -> topology.leaderOf(group.id()).stream())
                .toList();
    }

    private static int spread(Topology topology, RegionId region, ToIntFunction<NodeId> count) {
        IntSummaryStatistics all = topology.nodesOf(region).stream()
                .map(NodeAddress::id)
                .mapToInt(count)
                .summaryStatistics();
        return all.getMax() - all.getMin();
    }

    private static void assertBalanced(Topology topology, RegionId region) {
        List<NodeId> leaders = leaders(topology);
        assertThat(spread(topology, region, new VoteBalancer(topology)::of)).isLessThanOrEqualTo(1);
        assertThat(spread(topology, region, node -> Collections.frequency(leaders, node)))
                .isLessThanOrEqualTo(1);
    }

    @Test
    void initialTopologyIsBalancedAtEverySize() {
        for (int nodes = 1; nodes <= 9; nodes++) {
            for (int groups = 2; groups <= 9; groups++) {
                Topology seed = seed(nodes, groups);
                int voters = Math.min(3, nodes);

                assertThat(seed.groups())
                        .hasSize(groups)
                        .allMatch(group -> group.voters().size() == voters);
                assertThat(leaders(seed)).hasSize(groups);
                assertBalanced(seed, US);
            }
        }
    }

    @Test
    void regionWithoutTheSettingHasOneGroupOfAllNodesAndNoPreferredLeader() {
        Topology seed = new Topology("test", List.of(region(US, 5), region(EU, 5)), groups(2));

        assertThat(seed.group(new GroupId(EU, 0)).voters()).hasSize(5);
        assertThat(seed.leaderOf(new GroupId(EU, 0))).isEmpty();
    }

    @Test
    void digestIgnoresNodeOrderButNotInitialPlacement() {
        Topology seed = seed(5, 3);
        Topology reversed = new Topology(
                "test", List.of(new Region(US, region(US, 5).nodes().reversed())), groups(3));
        Seeding named = new Seeding(Map.of(US, 3), Map.of(4, new GroupId(US, 2)));
        Topology other = new Topology("test", List.of(region(US, 5)), named);

        assertThat(reversed.record().getGroupsList()).isEqualTo(seed.record().getGroupsList());
        assertThat(reversed.digest()).isEqualTo(seed.digest());
        assertThat(List.of(seed.digest(), seed(5, 4).digest(), other.digest())).doesNotHaveDuplicates();
        assertThat(seed.seeding().firstGroup(US, 4)).hasToString("us/1");
        assertThat(other.seeding().firstGroup(US, 4)).hasToString("us/2");
        assertThat(new Seeding(Map.of(US, 3), Map.of(4, new GroupId(US, 1)))).isEqualTo(groups(3));
    }

    @Test
    void newGroupGetsTheReachableNodesWithFewestVotesAndMovesNoDatabase() throws Exception {
        TopologyEdit edit = new TopologyEdit(seed(9, 2));
        GroupId id = edit.addGroup(US, List.of(), node -> !node.equals(us(8)));
        Topology added = done(edit);

        assertThat(id).hasToString("us/2");
        assertThat(edit.now().record().getChange().getAwaitedList()).containsExactly("us-1", "us-7", "us-9");
        assertThat(added.group(id).voters()).containsExactly(us(7), us(9), us(1));
        assertThat(added.seeding().firstGroup(US, 2)).hasToString("us/0");
        assertThatThrownBy(() -> edit.addGroup(US, List.of(us(8)), _ -> false)).hasMessageContaining("not answer");
        assertThatThrownBy(() -> new TopologyEdit(seed(3, 2)).addGroup(US, List.of(), node -> !node.equals(us(1))))
                .hasMessageContaining("only 2 voters");
        assertThatThrownBy(() -> new TopologyEdit(seed(3, Seeding.GROUPS_MAX)).addGroup(US, List.of(), _ -> true))
                .hasMessageContaining("at most");
    }

    @Test
    void groupWithDataAndTheMetadataGroupCannotBeRemoved() throws Exception {
        TopologyEdit edit = new TopologyEdit(seed(3, 2));

        assertThatThrownBy(() -> edit.removeGroup(new GroupId(US, 0), _ -> Optional.empty()))
                .hasMessageContaining("is the metadata group");
        assertThatThrownBy(() -> edit.removeGroup(new GroupId(US, 1), _ -> Optional.of("databases (shop)")))
                .hasMessageContaining("has databases (shop):");
        edit.removeGroup(new GroupId(US, 1), _ -> Optional.empty());

        assertThat(done(edit).groups()).hasSize(1);
        assertThat(leaders(edit.now())).isEmpty();
    }

    @Test
    void promotedNodeGetsItsShareAndNoGroupGrows() throws Exception {
        TopologyEdit edit = new TopologyEdit(seed(3, 4));
        edit.addNode(node(US, 4));
        edit.assignVoteShare(us(4));
        Topology shared = done(edit);
        TopologyEdit again = new TopologyEdit(shared);
        again.assignVoteShare(us(4));

        assertBalanced(shared, US);
        assertThat(shared.groups()).allMatch(group -> group.voters().size() == 3);
        assertThat(again.hasChanges()).isFalse();
    }

    @Test
    void groupsThatChangeTheirHomeAreBalancedInTheNewOne() throws Exception {
        Topology seed = new Topology(
                "test", List.of(region(US, 3), region(EU, 6)), new Seeding(Map.of(US, 4, EU, 2), Map.of()));
        TopologyEdit edit = new TopologyEdit(seed);
        for (int number = 0; number < 4; number++) {
            edit.moveHome(new GroupId(US, number), EU, _ -> true);
        }

        assertBalanced(done(edit), EU);
    }

    @Test
    @Tag("long")
    void hundredNodesStayBalancedAndKeepMajoritiesThroughJoinsAndLeaves() throws Exception {
        long seed = Long.getLong("seed", System.nanoTime());
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        Topology now = seed(100, 33);
        int last = 100;
        for (int wave = 0; wave < 6; wave++) {
            // Shrink until each node has several votes, then grow again.
            int size = wave % 2 == 0 ? random.nextInt(10, 60) : 100;
            while (now.nodes().size() != size) {
                TopologyEdit edit = new TopologyEdit(now);
                if ((now.nodes().size() < size) == (random.nextInt(10) > 0)) {
                    edit.addNode(node(US, ++last));
                } else {
                    edit.removeNode(
                            now.nodes().get(random.nextInt(now.nodes().size())).id(), _ -> true);
                }
                now = safely(now, edit);
            }
            now = balanced(now);
            assertBalanced(now, US);
            assertThat(leaders(done(new TopologyEdit(now)))).isEqualTo(leaders(now));
        }
    }

    private static Topology balanced(Topology uneven) throws RefusedException {
        Topology now = uneven;
        for (TopologyEdit edit = new TopologyEdit(now);
                edit.balanceOnce(List.of(US), _ -> true);
                edit = new TopologyEdit(now)) {
            now = safely(now, edit);
        }
        return now;
    }

    /** Checks that each group keeps three voters, two of them unchanged, and has a preferred leader. */
    private static Topology safely(Topology before, TopologyEdit edit) {
        Topology after = done(edit);
        assertThat(after.groups())
                .allMatch(group -> group.voters().size() == 3
                        && group.voters().stream()
                                        .filter(before.group(group.id())::isVoter)
                                        .count()
                                >= 2
                        && after.leaderOf(group.id()).isPresent());
        return after;
    }
}
