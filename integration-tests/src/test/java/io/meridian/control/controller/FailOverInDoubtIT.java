// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.control.operation.Outcome;
import io.meridian.metadata.ChangeCompletion;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit;
import io.meridian.server.config.ConfigLoader;
import io.meridian.server.config.NodeConfig;
import io.meridian.store.Store;
import io.meridian.store.StoreHealth;
import io.meridian.store.peer.PeerAddresses;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only one of three nodes runs, so the metadata group has no leader. */
final class FailOverInDoubtIT {
    @Test
    void proposedFailoverWaitsForALeaderAndIsNotStartedTwice(@TempDir Path folder) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(3), folder, List.of("us-1"))) {
            Await.until("the node has its replica", () -> cluster.isServing("us-1"));
            NodeConfig config = ConfigLoader.parse("us-1", cluster.configuration("us-1"), folder, Map.of())
                    .config();
            Store store = cluster.node("us-1").store();
            Topology now = cluster.node("us-1").topology();
            MetadataClient calls = new MetadataClient(new StoreHealth(store).channels(), new PeerAddresses());
            try (MetadataLoader loader =
                    new MetadataLoader(config.control(), new Discovery.Found(now, true), store, calls)) {
                TopologyChanges.ChangeRequest request = new TopologyChanges.ChangeRequest(
                        ChangeKind.FAILOVER_GROUP.of("us/0", "us"), "1", false, false);
                loader.propose(
                        config.node(), new TopologyEdit(now).build(request.description(), request.run(), _ -> true));

                Outcome again = new Failover(loader, List.of(), 0).make(request, _ -> true, new RegionId("us"));

                assertThat(again.message()).contains("may have accepted the change");
                assertThat(again.state()).isEqualTo(Outcome.inProgress("").state());

                // The CLI uses a new run id on every invocation, and requests a dry run first.
                loader.learn(loader.proposed().record());
                assertThat(repeated(loader, request, true, false).message()).contains("only watch it");
                assertThat(repeated(loader, request, false, false).message())
                        .contains("group us/0: waiting for a leader");
                assertThat(repeated(loader, request, false, true).message())
                        .contains("no responding node has a replica");

                // Now --from matches no group, because the home region has already changed.
                TopologyChanges.ChangeRequest byRegion =
                        new TopologyChanges.ChangeRequest(request.key(), "3", false, true);
                Failover failover = new Failover(loader, List.of(), 0);
                assertThat(failover.make(byRegion, _ -> false, new RegionId("us"))
                                .message())
                        .contains("waiting for a leader", "--group and --supersede");
                loader.learn(
                        ChangeCompletion.completed(loader.topology(), _ -> true).record());
                assertThat(failover.make(byRegion, _ -> false, new RegionId("us"))
                                .message())
                        .startsWith("the group without a leader is us/0");
            }
        }
    }

    private static Outcome repeated(
            MetadataLoader loader, TopologyChanges.ChangeRequest first, boolean isDryRun, boolean supersedes) {
        return new Failover(loader, List.of(), 0)
                .make(
                        new TopologyChanges.ChangeRequest(first.key(), "2", isDryRun, supersedes),
                        _ -> true,
                        new RegionId("us"));
    }
}
