// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import static io.meridian.control.controller.ChangeKind.MOVE_DATABASE;
import static io.meridian.control.controller.ChangeKind.MOVE_PREFIX;
import static io.meridian.control.controller.ChangeKind.PLACE_GROUP;
import static io.meridian.control.controller.FailoverCompletionTest.region;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.meridian.engine.Bytes;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.OnDemandEdits;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.proto.LayoutRecord;
import io.meridian.proto.MoveRecord;
import io.meridian.proto.ReplicaReport;
import io.meridian.proto.RestoredGroup;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AdmissionTest {
    private static final AffectedKeys KEYS = new AffectedKeys(5, "ap/0", false);

    private final Topology topology = new Topology("test", List.of(region("ap", "a", "b"), region("eu", "c")));

    @Test
    void aMoveExcludesOnlyOtherMoves() {
        Layout from = Layout.first("ap/0");
        TopologyEdit edit = new TopologyEdit(topology);
        edit.move(MoveRecord.newBuilder()
                .setDatabase(6)
                .setSource("ap/0")
                .setTarget("eu/0")
                .setFrom(ByteString.copyFrom(from.encoded()))
                .setTo(ByteString.copyFrom(from.moved(Bytes.EMPTY, "eu/0").encoded()))
                .setDescription("move database blog to eu")
                .build());

        assertRefused(
                KEYS,
                new ReplicaReports(edit.now(), Map.of()),
                "in progress: move database blog to eu",
                MOVE_DATABASE,
                MOVE_PREFIX);
    }

    @Test
    void aDatabaseIsNotRelocatedWhileARestoredGroupHasIt() {
        assertRefused(KEYS, restored("eu/7"), "restored group eu/7", MOVE_DATABASE, MOVE_PREFIX, PLACE_GROUP);
        assertThat(refusals(new AffectedKeys(6, "ap/0", false), restored("eu/7")))
                .isEmpty();
        assertThat(refusals(KEYS, restored("eu/0")))
                .as("the cluster has added it")
                .isEmpty();
    }

    @Test
    void aDatabaseIsNotRelocatedWhileTheClusterLacksItsFirstGroup() {
        assertRefused(
                new AffectedKeys(6, "eu/7", false),
                restored("eu/7"),
                "group eu/7, which the cluster lacks",
                MOVE_DATABASE,
                MOVE_PREFIX,
                PLACE_GROUP);
    }

    @Test
    void aRestoredGroupKeepsItsRespondingVotersUntilItHasStarted() throws RefusedException {
        GroupId id = GroupId.parse("eu/7");
        RestoredGroup state =
                RestoredGroup.newBuilder().setId("eu/7").setDigest("digest").build();
        Topology starting = OnDemandEdits.restored(topology, state, _ -> true, _ -> 0, _ -> Optional.empty());
        TopologyEdit edit = new TopologyEdit(starting);
        edit.moveHome(id, new RegionId("ap"), _ -> true);
        Group moved = edit.now().group(id);
        Map<NodeId, List<ReplicaReport>> responding = Map.of(new NodeId("c"), List.of());

        assertThatThrownBy(() -> TopologyChanges.requireRestoredVoters(moved, new ReplicaReports(starting, responding)))
                .hasMessageContaining("the restored group eu/7 needs its voters");
        TopologyChanges.requireRestoredVoters(moved, new ReplicaReports(starting, Map.of()));
        TopologyChanges.requireRestoredVoters(moved, new ReplicaReports(OnDemandEdits.begun(starting, id), responding));
    }

    @Test
    void contestedKeysAreNotMoved() {
        assertRefused(
                new AffectedKeys(5, "ap/0", true),
                new ReplicaReports(topology, Map.of()),
                "may have a later copy",
                MOVE_DATABASE,
                MOVE_PREFIX);
    }

    @Test
    void aChangeThatAnEarlierVersionWouldMakeInUnsafeStepsIsRecognized() throws RefusedException {
        Topology regions =
                new Topology("test", List.of(region("ap", "a1", "a2"), region("eu", "b1", "b2"), region("us", "c")));
        Topology spread = withVoters(regions, "a1", "b1", "c");
        Topology replaced = withVoters(spread, "a2", "b1", "c");

        assertThat(risk(spread, replaced, 4, "a1", "b1")).contains("ap/0 is below feature level 5");
        assertThat(risk(spread, withVoters(spread, "a1", "a2", "b1", "b2", "c"), 4, "a1"))
                .isNotEmpty();
        assertThat(risk(spread, replaced, 5, "a1", "b1")).isEmpty();
        assertThat(risk(spread, replaced, 4, "b1")).as("the voter is down").isEmpty();
        assertThat(risk(regions, spread, 4, "a1"))
                .as("it survives no region yet")
                .isEmpty();
    }

    private static Topology withVoters(Topology before, String... voters) throws RefusedException {
        TopologyEdit edit = new TopologyEdit(before);
        edit.setVoters(GroupId.parse("ap/0"), Stream.of(voters).map(NodeId::new).toList());
        return edit.now();
    }

    private static String risk(Topology now, Topology next, int level, String... responding) {
        List<ReplicaReport> report = List.of(ReplicaReport.newBuilder()
                .setGroup("ap/0")
                .setFeatureLevel(level)
                .build());
        Map<NodeId, List<ReplicaReport>> reports =
                Stream.of(responding).collect(Collectors.toMap(NodeId::new, _ -> report));
        return TopologyChanges.riskOfSingleSteps(next, new ReplicaReports(now, reports))
                .orElse("");
    }

    private ReplicaReports restored(String group) {
        RestoredGroup withDatabase = RestoredGroup.newBuilder()
                .setId(group)
                .addLayouts(LayoutRecord.newBuilder().setDatabase(5))
                .build();
        return new ReplicaReports(topology, Map.of(), Map.of(new NodeId("c"), List.of(withDatabase)));
    }

    private static void assertRefused(AffectedKeys keys, ReplicaReports reports, String reason, ChangeKind... kinds) {
        Map<ChangeKind, String> refusals = refusals(keys, reports);
        assertThat(refusals).containsOnlyKeys(kinds);
        assertThat(refusals.values()).allSatisfy(refusal -> assertThat(refusal).contains(reason));
    }

    private static Map<ChangeKind, String> refusals(AffectedKeys keys, ReplicaReports reports) {
        Map<ChangeKind, String> refusals = new EnumMap<>(ChangeKind.class);
        for (ChangeKind kind : ChangeKind.values()) {
            try {
                TopologyChanges.requireAdmitted(kind, _ -> keys, reports);
            } catch (RefusedException refused) {
                refusals.put(kind, String.valueOf(refused.getMessage()));
            }
        }
        return refusals;
    }
}
