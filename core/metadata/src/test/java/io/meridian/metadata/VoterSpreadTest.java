// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The voters of a group that survives a region, whose home is region a. */
final class VoterSpreadTest {
    private static final RegionId A = new RegionId("a");
    private static final RegionId B = new RegionId("b");
    private static final RegionId C = new RegionId("c");
    private static final GroupId ID = GroupId.parse("a/1");

    private final Set<String> down = new HashSet<>();
    private final VoterSpread spread = new VoterSpread(node -> !down.contains(node.name()), new RoundTrips());

    private interface Edit {
        void make(TopologyEdit edit) throws TopologyEdit.RefusedException;
    }

    private static NodeAddress node(RegionId region, int number) {
        return new NodeAddress(new NodeId(region.name() + number), region, new HostPort(region.name(), number));
    }

    /** The regions a, b, c and so on, with this many nodes each. */
    private Topology cluster(int... nodes) throws TopologyEdit.RefusedException {
        List<Region> regions = new ArrayList<>();
        for (int count : nodes) {
            RegionId id = new RegionId(Character.toString('a' + regions.size()));
            regions.add(new Region(
                    id,
                    IntStream.rangeClosed(1, count).mapToObj(n -> node(id, n)).toList()));
        }
        Topology seed = new Topology("test", regions);
        GroupSpec spec = GroupSpec.like(seed.metadataGroup(), A, true, seed);
        return OnDemandEdits.begun(OnDemandEdits.added(seed, spec, 4, 0, Set.of(), spread, _ -> Optional.empty()), ID);
    }

    private Topology after(Topology before, Edit change) throws TopologyEdit.RefusedException {
        TopologyEdit edit = new TopologyEdit(before, spread);
        change.make(edit);
        return ChangeCompletion.completed(edit.build("change", "", _ -> true));
    }

    private static String voters(Topology topology) {
        return topology.group(ID).voters().stream().map(NodeId::name).sorted().collect(Collectors.joining(" "));
    }

    @Test
    void anyRegionCanBeLostWhateverTheRegionsSizes() throws Exception {
        for (int sizes = 0; sizes < 64; sizes++) {
            Topology topology = cluster(1 + sizes % 4, 1 + sizes / 4 % 4, 1 + sizes / 16);
            List<NodeId> voters = topology.group(ID).voters();
            for (Region lost : topology.regions()) {
                assertThat(voters)
                        .filteredOn(voter -> !topology.node(voter).region().equals(lost.id()))
                        .hasSizeGreaterThan(voters.size() / 2);
            }
            assertThat(spread.improve(topology.group(ID), topology)).isEmpty();
        }
    }

    @Test
    void theNearestRegionsThatRespondGetTheVotes() throws Exception {
        spread.roundTrips().record(A, Map.of("b", 200_000L, "c", 80_000L));
        spread.roundTrips().record(new RegionId("d"), Map.of("a", 20_000L));

        assertThat(voters(cluster(3, 3, 3, 3))).isEqualTo("a1 a2 c1 d1 d2");
        down.add("c1");
        assertThat(voters(cluster(1, 1, 1, 1))).isEqualTo("a1 b1 d1");
        assertThatThrownBy(() -> cluster(1, 1, 1)).hasMessageContaining("too few regions");
    }

    @Test
    void whatAGroupSurvivesFallsWithItsHealthyVoters() throws Exception {
        Topology topology = cluster(3, 3, 3);
        List<Survival> levels = new ArrayList<>();
        for (String next : List.of("a3", "c1", "b1")) {
            down.add(next);
            levels.add(Survival.of(topology.group(ID).voters(), spread.isReachable(), topology));
        }

        assertThat(levels).containsExactly(Survival.REGION, Survival.NODE, Survival.NOTHING);
    }

    @Test
    void aRemovedVoterIsReplacedWithoutOtherChanges() throws Exception {
        Edit removal = edit -> edit.removeNode(new NodeId("b1"));

        assertThat(voters(after(cluster(3, 3, 3), removal))).isEqualTo("a1 a2 b2 b3 c1");
        assertThat(voters(after(cluster(2, 2, 2), removal))).isEqualTo("a1 a2 b2 c1 c2");
        assertThat(after(cluster(2, 2, 1), removal).group(ID).voters())
                .hasSize(3)
                .contains(new NodeId("b2"), new NodeId("c1"));
        assertThatThrownBy(() -> after(cluster(2, 2, 1), edit -> edit.removeVotes(new NodeId("b1"), _ -> true)))
                .hasMessageContaining("no other node can take the vote of b1");
    }

    @Test
    void withTwoRegionsLeftTheVotersReturnHomeUntilThereIsAThird() throws Exception {
        Edit removal = edit -> edit.removeRegion(C, _ -> Optional.empty());
        Topology two = after(cluster(3, 3, 3), removal);
        Topology three = after(two, edit -> edit.addNode(node(C, 9)));

        assertThat(voters(after(cluster(3, 3, 3, 1), removal))).isEqualTo("a1 a2 b1 b2 d1");
        assertThat(voters(two)).isEqualTo("a1 a2 a3");
        assertThat(spread.improve(two.group(ID), two)).isEmpty();
        assertThat(spread.improve(three.group(ID), three).orElseThrow())
                .hasSize(5)
                .contains(new NodeId("c9"));
    }

    @Test
    void aSwitchoverKeepsTheSpreadEvenIfTheOldHomeIsDown() throws Exception {
        Topology before = cluster(3, 3, 3);
        down.addAll(List.of("a1", "a2", "a3"));
        Topology switched = after(before, edit -> edit.spread(ID, C));

        assertThat(switched.group(ID).home()).isEqualTo(C);
        assertThat(voters(switched)).matches("a. b1 b2 c1 c2");
        assertThatThrownBy(() -> after(switched, edit -> edit.spread(ID, A)))
                .hasMessageContaining("too few of their nodes respond");
    }

    @Test
    void aFailoverGathersTheVotersAndKeepsTheGoal() throws Exception {
        Topology failedOver = after(cluster(3, 5, 3), edit -> edit.moveHome(ID, B, _ -> true));

        assertThat(voters(failedOver)).isEqualTo("b1 b2 b3");
        assertThat(spread.improve(failedOver.group(ID), failedOver)).isPresent();
    }
}
