// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.control.operation.Table;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.ChangeCompletion;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.HostPort;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Region;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.proto.Epoch;
import io.meridian.proto.EpochEnd;
import io.meridian.proto.LoggedBatch;
import io.meridian.proto.MoveRecord;
import io.meridian.proto.ReplicaReport;
import io.meridian.proto.TermEnd;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Regions eu and us are lost, and only eu is failed over, to ap. */
final class FailoverCompletionTest {
    private static final NodeId SURVIVOR = new NodeId("ap-1");
    private static final GroupId FAILED_OVER = GroupId.parse("eu/0");
    private static final GroupId LOST = GroupId.parse("us/0");
    private static final Topology SEED =
            new Topology("test", List.of(region("ap", "ap-1"), region("eu", "eu-1"), region("us", "us-1", "us-2")));

    static Region region(String name, String... nodes) {
        RegionId id = new RegionId(name);
        return new Region(
                id,
                Stream.of(nodes)
                        .map(node -> new NodeAddress(new NodeId(node), id, new HostPort(node, 7400)))
                        .toList());
    }

    private static Topology failedOver(Topology before, GroupId group) throws RefusedException {
        TopologyEdit edit = new TopologyEdit(before);
        edit.moveHome(group, new RegionId("ap"), _ -> true);
        edit.startEpoch(group, Epoch.newBuilder().setSource(SURVIVOR.name()).build());
        return edit.build("fail over", "", _ -> false);
    }

    private static ReplicaReports survivorLeading(Topology topology, String... groups) {
        List<ReplicaReport> reports = Stream.of(groups)
                .map(group -> ReplicaReport.newBuilder()
                        .setGroup(group)
                        .setVersion(topology.version())
                        .setEpoch(topology.group(GroupId.parse(group))
                                .lineage()
                                .getEpoch()
                                .getNumber())
                        .setIsLeader(true)
                        .setIsServing(true)
                        .build())
                .toList();
        return new ReplicaReports(topology, Map.of(SURVIVOR, reports));
    }

    private static Topology completed(Topology topology) {
        return ChangeCompletion.completed(topology, survivorLeading(topology, "ap/0", "eu/0")::isSettled);
    }

    @Test
    void aFailoverWaitsOnlyForItsOwnGroups() throws Exception {
        Topology inProgress = failedOver(SEED, FAILED_OVER);

        assertThat(survivorLeading(inProgress, "ap/0", "eu/0").awaited()).isEmpty();
        assertThat(survivorLeading(inProgress, "ap/0").awaited()).contains("group eu/0: waiting for a leader");
    }

    @Test
    void aFailoverStillWaitsOnlyForItsOwnGroupsAfterAMoveEnds() throws Exception {
        TopologyEdit moving = new TopologyEdit(SEED);
        moving.move(MoveRecord.newBuilder().setDescription("move").build());
        Topology inProgress = ChangeCompletion.moved(
                failedOver(moving.build("move", "", _ -> true), FAILED_OVER), Layout.first("eu/0"), "");

        assertThat(survivorLeading(inProgress, "ap/0", "eu/0").awaited()).isEmpty();
    }

    @Test
    void aGroupWhoseDatabasesSleepStillHasKeys() {
        ReplicaReport asleep =
                ReplicaReport.newBuilder().setGroup("us/0").setSleepingBytes(1).build();
        ReplicaReports replicaReports = new ReplicaReports(SEED, Map.of(SURVIVOR, List.of(asleep)));

        assertThat(replicaReports.hasKeys(SEED.group(LOST))).isTrue();
        assertThat(replicaReports.hasKeys(SEED.group(FAILED_OVER))).isFalse();
    }

    @Test
    void aNodeWithAStoppedReplicaCannotBecomeAVoter() {
        ReplicaReports replicaReports = new ReplicaReports(
                SEED,
                Map.of(
                        SURVIVOR,
                        List.of(ReplicaReport.newBuilder().setIsStopped(true).build())));

        assertThat(replicaReports.responds(SURVIVOR)).isTrue();
        assertThat(replicaReports.mayVote(SURVIVOR)).isFalse();
    }

    @Test
    void aFailedReplicaGetsNoVoteAndDoesNotAffectTheLossEstimate() throws Exception {
        Topology seed = new Topology("test", List.of(region("ap", "a", "b", "c"), region("us", "us-1")));
        ReplicaReport lagging = ReplicaReport.newBuilder()
                .setGroup("us/0")
                .setStalenessMillis(3_600_000)
                .addTerms(TermEnd.newBuilder().setTerm(1).setIndex(5))
                .build();
        ReplicaReport failed = lagging.toBuilder()
                .setStalenessMillis(40_000)
                .setIsStopped(true)
                .setHasFailed(true)
                .build();
        // An empty voter that is waiting for this failover.
        ReplicaReport empty =
                ReplicaReport.newBuilder().setGroup("us/0").setIsStopped(true).build();
        ReplicaReports replicaReports = new ReplicaReports(
                seed,
                Map.of(
                        new NodeId("a"),
                        List.of(failed),
                        new NodeId("b"),
                        List.of(lagging),
                        new NodeId("c"),
                        List.of(empty)));
        TopologyEdit edit = new TopologyEdit(seed);
        Table losses = new Table("group", "source", "entry", "missing", "whole", "heard");

        Failover.plan(seed.group(LOST), new RegionId("ap"), 0, replicaReports, edit, losses);

        assertThat(edit.now().group(LOST).voters()).containsExactlyInAnyOrder(new NodeId("b"), new NodeId("c"));
        assertThat(losses.text()).contains("3600");
    }

    @Test
    void aNodeThatIsShortOfSpaceBecomesTheSourceOrAVoterOnlyIfItMust() throws Exception {
        Topology seed = new Topology("test", List.of(region("ap", "a", "b", "c"), region("us", "x")));
        NodeId a = new NodeId("a");
        NodeId b = new NodeId("b");
        NodeId c = new NodeId("c");
        List<ReplicaReport> roomy = List.of(sourceAt(5, 5).build());
        List<ReplicaReport> full =
                List.of(sourceAt(5, 5).setIsShortOfSpace(true).build());
        List<ReplicaReport> fullAndAhead =
                List.of(sourceAt(6, 5).setIsShortOfSpace(true).build());

        Group spared = failedOver(seed, Map.of(a, full, b, roomy, c, roomy));
        Group needed = failedOver(seed, Map.of(a, roomy, b, full, c, fullAndAhead));

        assertThat(spared.voters()).containsExactlyInAnyOrder(b, c);
        assertThat(spared.lineage().getEpoch().getSource()).isNotEqualTo("a");
        assertThat(needed.voters()).hasSize(3);
        assertThat(needed.lineage().getEpoch().getSource()).isEqualTo("c");
    }

    private static Group failedOver(Topology before, Map<NodeId, List<ReplicaReport>> reports) throws RefusedException {
        TopologyEdit edit = new TopologyEdit(before);
        Table losses = new Table("group", "source", "entry", "missing", "whole", "heard");
        Failover.plan(before.group(LOST), new RegionId("ap"), 0, new ReplicaReports(before, reports), edit, losses);
        return edit.now().group(LOST);
    }

    private static ReplicaReport.Builder sourceAt(long index, int level) {
        return ReplicaReport.newBuilder()
                .setGroup("us/0")
                .setFeatureLevel(level)
                .addTerms(TermEnd.newBuilder().setTerm(1).setIndex(index))
                .addUncommitted(
                        LoggedBatch.newBuilder().setIndex(index).setOrigin(7).setSequence(index));
    }

    private static Topology planned(Topology before, ReplicaReport.Builder source) throws RefusedException {
        TopologyEdit edit = new TopologyEdit(before);
        Failover.plan(
                before.group(LOST),
                new RegionId("ap"),
                0,
                new ReplicaReports(before, Map.of(SURVIVOR, List.of(source.build()))),
                edit,
                new Table("group", "source", "entry", "missing", "whole", "heard"));
        return edit.build("fail over", "", _ -> false);
    }

    private static Epoch epochIn(Topology topology) {
        return topology.group(LOST).lineage().getEpoch();
    }

    @Test
    void anEpochListsItsSourcesUncommittedBatchesFromLevel4() throws Exception {
        assertThat(epochIn(planned(SEED, sourceAt(5, 4))).getEarlier(0).getUncommittedList())
                .isEqualTo(sourceAt(5, 4).getUncommittedList());
        assertThat(epochIn(planned(SEED, sourceAt(5, 3))).getEarlier(0).getUncommittedList())
                .isEmpty();
    }

    @Test
    void anEpochThatItsSourceHasOutgrownIsReplacedByOneWithTheTrueEnd() throws Exception {
        Topology first = planned(SEED, sourceAt(5, 4));

        Topology corrected = planned(first, sourceAt(9, 4).setOutgrownEpoch(first.version()));

        assertThat(epochIn(corrected).getNumber()).isEqualTo(corrected.version());
        assertThat(epochIn(corrected).getEarlierList())
                .containsExactly(EpochEnd.newBuilder()
                        .setIndex(9)
                        .addAllUncommitted(sourceAt(9, 4).getUncommittedList())
                        .build());
        assertThat(corrected.mayHaveLost(new Layout.Fence("us/0", 1, 9, 0))).isFalse();
    }

    @Test
    void aFenceThatOneFailoverHasLostDoesNotSurviveTheNext() throws Exception {
        Topology first = planned(SEED, sourceAt(5, 4));
        Topology second = planned(first, sourceAt(20, 4).setEpoch(first.version()));

        assertThat(second.surviving(new Layout.Fence("us/0", 1, 9, 0)).index()).isEqualTo(5);
    }

    @Test
    void aDryRunWarnsOfAMoveThatInvolvesALostGroup() throws Exception {
        TopologyEdit edit = new TopologyEdit(SEED);
        edit.move(MoveRecord.newBuilder()
                .setDescription("move shop")
                .setSource("eu/0")
                .setTarget("ap/0")
                .build());
        Topology moving = edit.build("move shop", "", _ -> true);
        ReplicaReports replicaReports = survivorLeading(moving, "ap/0");

        assertThat(Failover.warnings(moving, List.of(moving.group(FAILED_OVER)), replicaReports, 1))
                .contains("move shop");
        assertThat(Failover.warnings(moving, List.of(moving.group(LOST)), replicaReports, 1))
                .isEmpty();
    }

    @Test
    void anEpochRecordsItsAncestors() throws Exception {
        Topology now = SEED;
        // The third source lacks some of the entries that the second started with.
        for (long index : List.of(40, 100, 90)) {
            TopologyEdit edit = new TopologyEdit(now);
            edit.startEpoch(
                    FAILED_OVER,
                    Epoch.newBuilder()
                            .addTerms(TermEnd.newBuilder().setIndex(index))
                            .build());
            now = edit.build("fail over", "", _ -> false);
        }

        assertThat(now.group(FAILED_OVER).lineage().getEpoch().getEarlierList())
                .map((EpochEnd end) -> end.getNumber() + ":" + end.getIndex())
                .containsExactly("0:40", "1:90", "2:90");
    }

    @Test
    void aFencesEpochIsAbandonedOnlyInALaterTopologyThatLacksIt() throws Exception {
        Topology ofEu = completed(failedOver(SEED, FAILED_OVER));
        Topology ofUs = completed(failedOver(SEED, LOST));
        Layout.Fence fence = new Layout.Fence("eu/0", 1, 9, 1);

        assertThat(SEED.isOfAbandonedEpoch(fence)).isFalse();
        assertThat(ofEu.isOfAbandonedEpoch(fence)).isFalse();
        assertThat(ofUs.isOfAbandonedEpoch(fence)).isTrue();
    }

    @Test
    void anyOtherChangeWaitsForAllGroups() throws Exception {
        Topology later = new TopologyEdit(completed(failedOver(SEED, FAILED_OVER))).build("it", "", _ -> false);

        assertThat(survivorLeading(later, "ap/0", "eu/0").awaited())
                .containsExactly("group us/0: waiting for a leader");
    }

    @Test
    void completionSkipsGroupsThatHaveYetToBootstrapOrFailOver() throws Exception {
        Topology notBegun = completed(failedOver(SEED, FAILED_OVER));
        Topology twice = completed(failedOver(failedOver(SEED, LOST), FAILED_OVER));

        assertThat(notBegun.group(LOST).lineage().getHasBegun()).isFalse();
        assertThat(twice.group(LOST).lineage().getEpoch().getSource()).isEqualTo("ap-1");
        assertThat(twice.group(FAILED_OVER).lineage().getEpoch().getSource()).isEmpty();
    }

    @Test
    void aLeavingNodeWhoseVoteMayBeNeededStaysUntilItIsRemovedAgain() throws Exception {
        NodeId leaving = new NodeId("us-2");
        TopologyEdit removal = new TopologyEdit(SEED);
        removal.removeNode(leaving);
        Topology after = completed(failedOver(removal.build("remove", "", _ -> true), FAILED_OVER));
        TopologyEdit again = new TopologyEdit(after);
        again.removeNode(leaving);

        assertThat(after.isLeaving(leaving)).isTrue();
        assertThat(again.hasChanges()).isTrue();
    }
}
