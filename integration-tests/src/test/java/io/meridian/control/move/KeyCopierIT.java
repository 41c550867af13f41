// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.placement.Layout;
import io.meridian.server.node.Serving;
import io.meridian.store.state.MoveSourceReplica;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KeyCopierIT {
    private static final Layout FIRST = Layout.first("us/0");

    @Test
    void aRoundAboveItsBoundIsRefusedBeforeAnyOfItIsSent(@TempDir Path folder) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).withGroups(2), folder);
                Client client = cluster.client("us-1")) {
            Serving node = cluster.node("us-1");
            node.mover().close();
            assertThat(client.run("SET k v")).isEqualTo("OK");
            GroupSteps target = new GroupSteps(node.router().newProposer(), "us/1", 0);
            target.propose(Step.ADOPT, FIRST);
            target.propose(Step.EXPECT, FIRST);
            MoveSourceReplica source = cluster.replica("us-1", "us").moveSource();
            try (KeyCopier copy = new KeyCopier(
                    source,
                    source.begin(0, FIRST, FIRST.moved(Bytes.EMPTY, "us/1"), "us/1"),
                    target,
                    FeatureLevels.LEVEL_5,
                    100_000,
                    _ -> {})) {
                while (copy.copyNextBatch()) {}
                client.pipeline(List.of("SETRANGE largest 500000 x", "SETRANGE a 30000 x"));
                copy.copyChanges();
                assertThat(copy.largest().orElseThrow()).contains("'largest'");
                Layout.Fence last = target.entry();

                client.pipeline(List.of("SETRANGE b 60000 x", "SETRANGE c 60000 x", "SETRANGE d 60000 x"));

                assertThatThrownBy(copy::copyChanges)
                        .isInstanceOfSatisfying(
                                MoveException.class,
                                refused -> assertThat(refused.reason()).contains("more than 100000 bytes"));
                assertThat(target.entry()).isEqualTo(last);
            }
        }
    }
}
