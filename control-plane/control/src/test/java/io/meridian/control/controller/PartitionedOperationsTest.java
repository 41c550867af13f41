// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.control.operation.Outcome;
import io.meridian.metadata.HostPort;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Region;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit;
import io.meridian.proto.ReplicaReport;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The outcome of an operation on a node that cannot reach the metadata group's leader. */
class PartitionedOperationsTest {
    private static final NodeId NODE = new NodeId("us-1");
    private static final RegionId REGION = new RegionId("us");
    private static final Topology SEED = new Topology(
            "test", List.of(new Region(REGION, List.of(new NodeAddress(NODE, REGION, HostPort.parse("a:7400"))))));
    private static final TopologyChanges.ChangeRequest CHANGE =
            new TopologyChanges.ChangeRequest(ChangeKind.PROMOTE.of(NODE), "1", false, false);

    /** A leader that a majority has not just confirmed reports a staleness above 0. */
    private static ReplicaReports withLeader(long stalenessMillis) {
        ReplicaReport report = ReplicaReport.newBuilder()
                .setGroup("us/0")
                .setIsLeader(true)
                .setStalenessMillis(stalenessMillis)
                .build();
        return new ReplicaReports(SEED, Map.of(NODE, List.of(report)));
    }

    @Test
    void onlyANodeThatReachesTheLeaderConfirmsANoOp() {
        assertThat(TopologyChanges.nothingToDo(CHANGE, withLeader(0)).state()).isEqualTo(Outcome.State.DONE);
        assertThat(TopologyChanges.nothingToDo(CHANGE, withLeader(3_000)).state())
                .isEqualTo(Outcome.State.REFUSED);
    }

    @Test
    void aProposedChangeIsInDoubtUntilThereIsALeader() {
        Topology proposed = new TopologyEdit(SEED).build(CHANGE.description(), CHANGE.run(), _ -> true);
        TopologyChanges.ChangeRequest another = new TopologyChanges.ChangeRequest(CHANGE.key(), "2", false, false);

        assertThat(CHANGE.isInDoubt(proposed, withLeader(3_000))).isTrue();
        assertThat(CHANGE.isInDoubt(proposed, withLeader(0))).isFalse();
        assertThat(CHANGE.isInDoubt(SEED, withLeader(3_000))).isFalse();
        assertThat(another.isInDoubt(proposed, withLeader(3_000))).isFalse();
    }
}
