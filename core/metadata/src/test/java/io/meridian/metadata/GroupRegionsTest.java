// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.placement.Layout;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.metadata.pin.Pins;
import io.meridian.proto.GroupRecord;
import io.meridian.proto.MoveRecord;
import io.meridian.proto.TopologyRecord;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups that have replicas in only some regions. */
final class GroupRegionsTest {
    private static final RegionId US = new RegionId("us");
    private static final RegionId EU = new RegionId("eu");
    private static final RegionId AP = new RegionId("ap");
    private static final GroupId ADDED = GroupId.parse("us/1");
    private static final Topology SEED = new Topology("test", List.of(region(US), region(EU), region(AP)));

    private interface Edit {
        void make(TopologyEdit edit) throws RefusedException;
    }

    private static Region region(RegionId id) {
        return new Region(
                id, IntStream.rangeClosed(1, 3).mapToObj(n -> node(id, n)).toList());
    }

    private static NodeAddress node(RegionId region, int number) {
        return new NodeAddress(new NodeId(region + "-" + number), region, new HostPort(region.name(), number));
    }

    private static Topology starting(Topology before, Predicate<NodeId> mayVote, RegionId... others)
            throws RefusedException {
        return OnDemandEdits.added(
                before,
                new GroupSpec(US, Set.of(others), ""),
                3,
                2,
                Set.of(),
                new VoterSpread(mayVote, new RoundTrips()),
                _ -> Optional.of("us-2"));
    }

    private static Topology withGroup(Topology before, RegionId... others) throws RefusedException {
        return OnDemandEdits.begun(starting(before, _ -> true, others), ADDED);
    }

    private static Topology during(Topology before, Edit change) throws RefusedException {
        TopologyEdit edit = new TopologyEdit(before);
        change.make(edit);
        return edit.build("change", "", _ -> true);
    }

    private static Topology after(Topology before, Edit change) throws RefusedException {
        return ChangeCompletion.completed(during(before, change));
    }

    private static List<String> learners(Topology topology) {
        return topology.group(ADDED).learners().stream().map(NodeId::name).toList();
    }

    @Test
    void learnersJoinOnlyInTheGroupsRegionsAndOnlyAfterItHasBootstrapped() throws Exception {
        Topology starting = starting(SEED, _ -> true, EU);

        assertThat(learners(starting)).isEmpty();
        assertThat(starting.isChanging()).isFalse();
        assertThat(learners(OnDemandEdits.begun(starting, ADDED))).containsExactly("eu-1", "eu-2", "eu-3");
    }

    @Test
    void anotherChangeDoesNotMarkAStartingGroupAsBootstrapped() throws Exception {
        Topology later = after(starting(SEED, _ -> true, EU), edit -> edit.addNode(node(EU, 4)));

        assertThat(later.group(ADDED).isStarting()).isTrue();
    }

    @Test
    void theRegionsFirstGroupKeepsItsLeader() throws Exception {
        assertThat(withGroup(SEED).leaderOf(GroupId.parse("us/0"))).contains(new NodeId("us-2"));
    }

    @Test
    void aGroupStartsWithAMajorityOfItsVotersAndWantsTheRest() throws Exception {
        Topology two = starting(SEED, node -> !node.name().equals("us-1"));

        assertThat(two.group(ADDED).voters()).hasSize(2);
        assertThat(new VoteBalancer(two).missingIn(two.group(ADDED))).containsExactly(new NodeId("us-1"));
        assertThatThrownBy(() -> starting(SEED, node -> node.name().equals("us-1")))
                .hasMessageContaining("only 1 of the 3 nodes of us");
    }

    @Test
    void theNumberOfGroupsAddedOnDemandIsLimited() throws Exception {
        Topology full = starting(withGroup(SEED), _ -> true, EU);

        assertThatThrownBy(() -> starting(full, _ -> true, AP)).hasMessageContaining("limit of 2 groups");
    }

    @Test
    void aReplicaLimitAppliesOnlyWithinTheGroupsRegions() throws Exception {
        Topology limited = after(SEED, edit -> {
            edit.limitReplicas(EU, OptionalInt.of(1));
            edit.limitReplicas(AP, OptionalInt.of(1));
        });
        Topology added = withGroup(limited, EU);
        Topology balanced = after(added, edit -> edit.balanceLearners(List.of(EU, AP), _ -> true));

        assertThat(learners(added)).singleElement().asString().startsWith("eu-");
        assertThat(learners(balanced)).singleElement().asString().startsWith("eu-");
    }

    @Test
    void aRegionThatIsDroppedKeepsItsReplicasUntilTheChangeIsComplete() throws Exception {
        Topology changing = during(withGroup(SEED, EU), edit -> edit.setRegions(ADDED, Set.of(AP)));

        assertThat(learners(changing)).hasSize(6);
        assertThat(changing.record().getChange().getAwaitedList()).containsExactly("ap-1", "ap-2", "ap-3");
        assertThat(learners(ChangeCompletion.completed(changing))).containsExactly("ap-1", "ap-2", "ap-3");
    }

    @Test
    void aNewHomeJoinsTheRegionsAndTheOldOneStays() throws Exception {
        Topology switched = after(withGroup(SEED), edit -> edit.moveHome(ADDED, AP, _ -> true));

        assertThat(switched.regionsOf(switched.group(ADDED))).containsExactly(AP, US);
        assertThat(learners(switched)).containsExactly("us-1", "us-2", "us-3");
    }

    @Test
    void aRegionThatIsRemovedAndAddedAgainGetsNoReplicas() throws Exception {
        Topology removed = after(withGroup(SEED, EU), edit -> edit.removeRegion(EU, _ -> Optional.empty()));
        Topology back = after(removed, edit -> edit.addNode(node(EU, 1)));

        assertThat(learners(back)).isEmpty();
        assertThat(back.group(GroupId.parse("us/0")).isOn(new NodeId("eu-1"))).isTrue();
    }

    @Test
    void theVotersOfAMovesTargetLearnTheSourceOnlyDuringTheMove() throws Exception {
        Topology moving = during(
                withGroup(SEED),
                edit -> edit.move(MoveRecord.newBuilder()
                        .setSource("us/1")
                        .setTarget("eu/0")
                        .build()));

        assertThat(learners(moving)).containsExactly("eu-1", "eu-2", "eu-3");
        assertThat(learners(ChangeCompletion.moved(moving, Layout.first("us/1"), "")))
                .isEmpty();
    }

    @Test
    void theMetadataGroupStaysInAllRegions() {
        assertThatThrownBy(() -> new TopologyEdit(SEED).setRegions(GroupId.parse("ap/0"), Set.of(AP)))
                .hasMessageContaining("metadata group");
    }

    @Test
    void aGroupInAllRegionsMatchesOnlyASharedSpecOfAllRegions() {
        Group all = SEED.group(GroupId.parse("us/0"));

        assertThat(new GroupSpec(US, Set.of(EU, AP), "").matches(all, SEED)).isTrue();
        assertThat(new GroupSpec(US, Set.of(EU), "").matches(all, SEED)).isFalse();
        assertThat(new GroupSpec(US, Set.of(EU, AP), "uuid").matches(all, SEED)).isFalse();
    }

    @Test
    void aGroupThatIsOpenedAgainIsStoredAsBefore() {
        List<GroupId> ids = List.of(GroupId.parse("us/0"));
        Topology closed = OnDemandEdits.closed(SEED, ids, true);

        assertThat(closed.group(ids.getFirst()).admits("")).isFalse();
        assertThat(OnDemandEdits.closed(closed, ids, false).record().getGroupsList())
                .isEqualTo(SEED.record().getGroupsList());
    }

    /** The field numbers are stored. */
    @Test
    void aStoredGroupKeepsItsRegionsAndTenancy() throws Exception {
        byte[] stored = HexFormat.of()
                .parseHex("0a0475732f31" + "12027573" + "1a0475732d31" + "22041801" + "2803" + "8a01026575"
                        + "8a01027573" + "92010708011201781801");
        TopologyRecord record = SEED.record().toBuilder()
                .addGroups(GroupRecord.parseFrom(stored))
                .build();
        Group group = new Topology(record).group(ADDED);

        assertThat(group.regions()).containsExactlyInAnyOrder(US, EU);
        assertThat(group.lineage().getInitialLevel()).isEqualTo(3);
        assertThat(group.tenancy().getDedicatedTo()).isEqualTo("x");
        assertThat(group.tenancy().getIsOnDemand() && group.tenancy().getIsClosed())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPinnedNodeGetsNoReplicaOfAnAddedGroup(boolean survivesRegion) throws RefusedException {
        Pins pins = new Pins(new Topology(
                "test",
                Stream.of(US, EU, AP)
                        .map(id -> new Region(
                                id,
                                IntStream.rangeClosed(1, 4)
                                        .mapToObj(n -> node(id, n))
                                        .toList()))
                        .toList()));
        pins.turn(true);
        // These nodes would win a tie.
        List<NodeId> pinned = List.of(new NodeId("us-1"), new NodeId("eu-1"), new NodeId("ap-1"));
        pinned.forEach(node -> pins.pin(node, true));

        Topology added = OnDemandEdits.added(
                pins.topology(),
                new GroupSpec(US, Set.of(EU, AP), "", survivesRegion, false),
                4,
                2,
                Set.of(),
                new VoterSpread(_ -> true, new RoundTrips()),
                _ -> Optional.empty());

        assertThat(OnDemandEdits.begun(added, ADDED).group(ADDED).nodes())
                .hasSize(9)
                .doesNotContainAnyElementsOf(pinned);
        Topology begun = OnDemandEdits.begun(added, ADDED);
        NodeId lost = begun.group(ADDED).voters().getFirst();
        assertThat(VoterSpread.ofAnyNodes()
                        .choose(begun, begun.group(ADDED), lost::equals)
                        .orElseThrow())
                .as("nor the vote of a node that leaves")
                .doesNotContainAnyElementsOf(pinned);
    }

    @ParameterizedTest
    @CsvSource({"us-2, 3", "eu-2, 5", "ap-2, 5"})
    void aPinnedNodeDoesNotBecomeItsRegionsSecondVoter(String name, int voters) {
        Pins pins = new Pins(new Topology(
                "test",
                Stream.of(US, EU, AP)
                        .map(id -> new Region(id, List.of(node(id, 1), node(id, 2))))
                        .toList()));
        pins.turn(true);
        pins.pin(new NodeId(name), true);

        assertThat(VoterSpread.ofAnyNodes()
                        .choose(pins.topology(), new GroupSpec(US, Set.of(EU, AP), "", true, false))
                        .orElseThrow())
                .hasSize(voters)
                .doesNotContain(new NodeId(name));
    }
}
