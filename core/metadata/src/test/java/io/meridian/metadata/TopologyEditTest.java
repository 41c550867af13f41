// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.metadata.TopologyEdit.RefusedException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class TopologyEditTest {
    private static final RegionId US = new RegionId("us");
    private static final RegionId EU = new RegionId("eu");
    private static final GroupId US_0 = new GroupId(US, 0);

    private final Topology seed = new Topology("test", List.of(region(US, "a", "b", "c"), region(EU, "x")));
    private final TopologyEdit edit = new TopologyEdit(seed);

    private static Region region(RegionId id, String... nodes) {
        return new Region(id, Stream.of(nodes).map(node -> at(node, id, node)).toList());
    }

    private static NodeAddress at(String node, RegionId region, String host) {
        return new NodeAddress(new NodeId(node), region, new HostPort(host, 7400));
    }

    private Topology built() {
        return edit.build("it", "", _ -> true);
    }

    @Test
    void requestingTheCurrentStateChangesNothing() throws Exception {
        edit.addNode(at("a", US, "a"));
        edit.vote(US_0, new NodeId("a"), true);
        edit.setVoters(US_0, List.of(new NodeId("c"), new NodeId("b"), new NodeId("a")));
        edit.removeNode(new NodeId("nobody"));
        edit.addGroupOf(US);

        assertThat(edit.hasChanges()).isFalse();
    }

    @Test
    void voteOmittedForAnAbsentNodeIsRestoredUnlessAnOperatorOverrides() throws Exception {
        GroupId moved = new GroupId(EU, 0);
        NodeId away = new NodeId("c");
        edit.moveHome(moved, US, node -> !node.equals(away));
        Topology two = ChangeCompletion.completed(built());

        TopologyEdit stillAway = new TopologyEdit(two);
        stillAway.restoreVoters((node, _) -> !node.equals(away));
        assertThat(stillAway.hasChanges()).isFalse();

        TopologyEdit back = new TopologyEdit(two);
        back.restoreVoters((_, _) -> true);
        assertThat(back.now().group(moved).voters()).hasSize(3);
        back.vote(moved, away, false);
        back.restoreVoters((_, _) -> true);
        assertThat(back.now().group(moved).voters()).hasSize(2);

        TopologyEdit decided = new TopologyEdit(two);
        decided.setVoters(moved, two.group(moved).voters());
        decided.restoreVoters((_, _) -> true);
        assertThat(decided.now().group(moved).voters()).hasSize(2);
    }

    @Test
    void removedNodeStaysALearnerUntilTheChangeCompletes() throws Exception {
        edit.removeNode(new NodeId("c"));
        Topology leaving = built();
        Topology done = ChangeCompletion.completed(leaving);

        assertThat(leaving.group(US_0).learners()).contains(new NodeId("c"));
        assertThat(done.findNode(new NodeId("c"))).isEmpty();
        assertThat(done.version()).isEqualTo(2);
        assertThat(done.digest()).isEqualTo(seed.digest());
    }

    @Test
    void lastHomeVoterAndTheMetadataGroupCannotBeRemoved() {
        assertThatThrownBy(() -> edit.removeNode(new NodeId("x")))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("no voter in its home");
        assertThatThrownBy(() -> edit.removeRegion(EU, _ -> Optional.empty()))
                .hasMessageContaining("and has the cluster metadata:");
        assertThatThrownBy(() -> edit.removeRegion(US, _ -> Optional.of("databases (shop)")))
                .hasMessageContainingAll("and has databases (shop):", "admin switchover");
        assertThatThrownBy(() -> edit.removeRegion(EU, _ -> Optional.of("keys")))
                .hasMessageContaining("and has keys and the cluster metadata:");
    }

    @Test
    void errorForAnUnknownNameListsTheKnownOnes() {
        assertThatThrownBy(() -> edit.vote(US_0, new NodeId("aa"), true))
                .hasMessageContaining("no node aa; it has: a, b, c");
        assertThatThrownBy(() -> edit.vote(new GroupId(US, 7), new NodeId("a"), true))
                .hasMessageEndingWith("no group us/7; it has: eu/0, us/0");
        assertThatThrownBy(() -> edit.moveHome(US_0, new RegionId("ue"), _ -> true))
                .hasMessageEndingWith("no region ue; it has: eu, us");
    }

    @Test
    void groupRecreatedUnderTheSameNameIsADifferentGroup() throws Exception {
        edit.removeRegion(US, _ -> Optional.empty());
        TopologyEdit again = new TopologyEdit(ChangeCompletion.completed(built()));
        again.addNode(at("a", US, "a"));
        again.addGroupOf(US);

        Group group = again.build("it", "", _ -> true).group(US_0);

        assertThat(group.lineage().getSince()).isEqualTo(3);
        assertThat(group.lineage().getHasBegun()).isFalse();
    }

    @Test
    void configurationUpdatesOnlyAddressesThatNoOperatorHasSet() throws Exception {
        edit.addNode(at("b", US, "ordered"));
        Topology configured =
                new Topology("test", List.of(new Region(US, List.of(at("a", US, "moved"), at("b", US, "stale")))));

        assertThat(built().withAddressesOf(configured).nodesOf(US))
                .extracting(node -> node.peer().host())
                .containsExactly("moved", "ordered", "c");
    }

    @Test
    void groupDoesNotMoveToARegionWhoseNodesAreUnreachable() {
        assertThatThrownBy(() -> edit.moveHome(new GroupId(EU, 0), US, new NodeId("a")::equals))
                .hasMessageContaining("only 1 of the 3 nodes");
    }
}
