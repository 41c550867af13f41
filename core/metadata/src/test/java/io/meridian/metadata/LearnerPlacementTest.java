// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.proto.Epoch;
import io.meridian.proto.MoveRecord;
import io.meridian.proto.TermEnd;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LearnerPlacementTest {
    private static final RegionId US = new RegionId("us");
    private static final RegionId EU = new RegionId("eu");
    private static final GroupId FIRST = new GroupId(US, 0);

    private static NodeAddress node(RegionId region, int number) {
        return new NodeAddress(new NodeId(region + "-" + number), region, new HostPort(region.name(), number));
    }

    private static Region region(RegionId id, int nodes) {
        return new Region(
                id, IntStream.rangeClosed(1, nodes).mapToObj(i -> node(id, i)).toList());
    }

    /** Six nodes with four groups in us, and four nodes with one group in eu. */
    private static Topology seed() {
        return new Topology("test", List.of(region(US, 6), region(EU, 4)), new Seeding(Map.of(US, 4), Map.of()));
    }

    private static Topology limited() throws RefusedException {
        TopologyEdit edit = new TopologyEdit(seed());
        edit.limitReplicas(US, OptionalInt.of(3));
        edit.limitReplicas(EU, OptionalInt.of(2));
        return done(edit);
    }

    private static Topology built(TopologyEdit edit) {
        return edit.build("it", "", _ -> true);
    }

    private static Topology done(TopologyEdit edit) {
        return ChangeCompletion.completed(built(edit));
    }

    private static List<NodeId> in(Topology topology, GroupId group, RegionId region) {
        return topology.group(group).nodes().stream()
                .filter(node -> topology.node(node).region().equals(region))
                .toList();
    }

    private static List<Integer> counts(Topology topology, RegionId region) {
        return topology.nodesOf(region).stream()
                .map(node -> topology.groupsOn(node.id()).size())
                .toList();
    }

    @Test
    void replicaLimitAppliesPerRegionUnlessMoreNodesVote() throws RefusedException {
        Topology topology = limited();

        for (Group group : topology.groups()) {
            assertThat(in(topology, group.id(), US)).hasSize(3);
            assertThat(in(topology, group.id(), EU)).hasSize(group.home().equals(EU) ? 4 : 2);
        }
        assertThat(counts(topology, EU)).containsOnly(3);
    }

    @Test
    void noReplicaIsRemovedBeforeTheChangeCompletes() throws RefusedException {
        Topology before = limited();
        NodeId leaving = before.group(FIRST).voters().getFirst();
        NodeId coming = region(US, 6).nodes().stream()
                .map(NodeAddress::id)
                .filter(node -> !before.group(FIRST).isOn(node))
                .findFirst()
                .orElseThrow();
        TopologyEdit edit = new TopologyEdit(before);
        edit.vote(FIRST, coming, true);
        edit.vote(FIRST, leaving, false);
        Topology inProgress = built(edit);
        Topology superseded = built(new TopologyEdit(inProgress));

        assertThat(inProgress.group(FIRST).learners()).contains(leaving);
        assertThat(superseded.group(FIRST).learners()).contains(leaving);
        assertThat(ChangeCompletion.completed(superseded, group -> !group.id().equals(FIRST))
                        .group(FIRST)
                        .learners())
                .as("its log may still name that voter")
                .contains(leaving);
        assertThat(ChangeCompletion.completed(superseded).group(FIRST).isOn(leaving))
                .isFalse();
    }

    @Test
    void learnersOfALeavingNodeMoveToReachableNodesThatAreAwaited() throws RefusedException {
        Topology before = limited();
        NodeId leaving = in(before, FIRST, EU).getFirst();
        List<NodeId> others = before.nodesOf(EU).stream()
                .map(NodeAddress::id)
                .filter(node -> !before.group(FIRST).isOn(node))
                .toList();
        TopologyEdit edit = new TopologyEdit(before);
        edit.removeNode(leaving);
        Topology inProgress = edit.build("it", "", _ -> true, node -> !node.equals(others.getFirst()));

        assertThat(inProgress.record().getChange().getAwaitedList())
                .contains(others.getLast().name())
                .doesNotContain(others.getFirst().name());
        assertThat(in(ChangeCompletion.completed(inProgress), FIRST, EU))
                .containsExactlyInAnyOrder(in(before, FIRST, EU).getLast(), others.getLast());
    }

    @Test
    void regionKeepsItsOldReplicaWhileTheNewOneIsEmpty() throws RefusedException {
        TopologyEdit adding = new TopologyEdit(limited());
        adding.addNode(node(EU, 5));
        TopologyEdit edit = new TopologyEdit(done(adding));
        edit.balanceLearners(List.of(EU), _ -> true);
        Topology superseded = built(new TopologyEdit(built(edit)));

        Topology ended = ChangeCompletion.completed(
                superseded, _ -> true, (node, _) -> !node.equals(node(EU, 5).id()));

        assertThat(counts(ended, EU)).containsExactly(3, 3, 3, 3, 2);
        assertThat(ChangeCompletion.released(ended, _ -> true, (_, _) -> false)).isEmpty();
        assertThat(counts(
                        ChangeCompletion.released(ended, _ -> true, (_, _) -> true)
                                .orElseThrow(),
                        EU))
                .containsExactlyInAnyOrder(3, 3, 2, 2, 2);
    }

    @Test
    void newHomePrefersVotersThatHaveAReplica() throws RefusedException {
        Topology before = limited();
        for (Group group : before.groups().subList(0, 4)) {
            TopologyEdit edit = new TopologyEdit(before);
            edit.moveHome(group.id(), EU, _ -> true);
            assertThat(edit.now().group(group.id()).voters()).containsAll(in(before, group.id(), EU));
        }
    }

    @Test
    void newNodeGetsReplicasOnlyThroughBalancing() throws RefusedException {
        TopologyEdit adding = new TopologyEdit(limited());
        adding.addNode(node(EU, 5));
        Topology added = done(adding);
        assertThat(counts(added, EU)).containsExactly(3, 3, 3, 3, 0);

        TopologyEdit edit = new TopologyEdit(added);
        edit.balanceLearners(List.of(EU), _ -> true);
        Topology balanced = done(edit);
        assertThat(counts(balanced, EU)).containsExactlyInAnyOrder(3, 3, 2, 2, 2);

        TopologyEdit again = new TopologyEdit(balanced);
        again.balanceLearners(List.of(US, EU), _ -> true);
        Topology even = done(again);
        TopologyEdit last = new TopologyEdit(even);
        last.balanceLearners(List.of(US, EU), _ -> true);
        assertThat(last.hasChanges()).isFalse();
    }

    @Test
    void moveTargetsVotersLearnTheSourceAndAFailoverSourceStays() throws RefusedException {
        Topology before = limited();
        TopologyEdit moving = new TopologyEdit(before);
        moving.move(MoveRecord.newBuilder().setSource("us/0").setTarget("eu/0").build());
        assertThat(in(built(moving), FIRST, EU)).hasSize(4);

        NodeId source = before.group(FIRST).voters().getFirst();
        TopologyEdit failing = new TopologyEdit(before);
        failing.limitReplicas(US, OptionalInt.of(1));
        failing.moveHome(FIRST, EU, _ -> true);
        failing.startEpoch(FIRST, Epoch.newBuilder().setSource(source.name()).build());
        assertThat(built(failing).group(FIRST).isOn(source)).isTrue();
    }

    @Test
    void aSecondFailoverKeepsTheTermsOfTheFirst() throws RefusedException {
        Topology topology = limited();
        for (long term : List.of(3L, 9L)) {
            TopologyEdit edit = new TopologyEdit(topology);
            edit.startEpoch(
                    FIRST,
                    Epoch.newBuilder()
                            .addTerms(TermEnd.newBuilder().setTerm(term).setIndex(10 * term))
                            .build());
            topology = done(edit);
        }

        assertThat(topology.group(FIRST).lineage().getEpoch().getEarlier(0).getTermsList())
                .extracting(TermEnd::getTerm)
                .containsExactly(3L);
    }

    @Test
    void removingTheLimitMakesAllNodesLearnersAgain() throws RefusedException {
        TopologyEdit edit = new TopologyEdit(limited());
        edit.limitReplicas(EU, OptionalInt.empty());
        Topology topology = done(edit);

        assertThat(counts(topology, EU)).containsOnly(5);
        assertThat(in(topology, FIRST, US)).hasSize(3);
    }
}
