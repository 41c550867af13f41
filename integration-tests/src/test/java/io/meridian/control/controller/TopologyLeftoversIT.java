// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Placements;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.engine.Bytes;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Database;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.OnDemandEdits;
import io.meridian.metadata.Topology;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.TopologyRecord;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Topologies that take long or a narrow race to come about, proposed directly. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
final class TopologyLeftoversIT {
    private LocalCluster cluster;
    private Placements placements;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        cluster = LocalCluster.start(new ClusterPlan(List.of("ap", "us"), 1, 0, ""), folder);
        placements = new Placements(cluster, "ap-1");
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    /** Commits an edit of the topology through the metadata group's leader. */
    private void commit(Consumer<TopologyRecord.Builder> edit) {
        MetadataLoader loader = cluster.node("ap-1").metadata();
        Await.until("the edit is committed", () -> {
            Topology now = loader.topology();
            TopologyRecord.Builder next = now.record().toBuilder().setVersion(now.version() + 1);
            edit.accept(next);
            return !now.isChanging() && loader.proposeLocally(next.build()).join();
        });
    }

    @Test
    void aDatabaseMovesAndANodeRestartsBesideTwentyThousandLayouts() throws Exception {
        Tenant tenant = placements.create("beside many", "us", "ap");
        Layout moved = Layout.first("ap/0")
                .moved(Bytes.EMPTY, "us/0")
                .with(new Layout.Fence("ap/0", 1, 1_000_000, 0))
                .with(new Layout.Fence("us/0", 2, 1_000_000, 0));
        commit(next ->
                IntStream.range(1_000_000, 1_020_000).forEach(id -> next.addLayouts(Topology.recordOf(id, moved))));

        placements.change(
                tenant, placement -> placement.setHome("ap").clearReadRegions().addReadRegions("us"));
        assertThat(placements.awaitPlaced(tenant).home()).isEqualTo("ap");
        cluster.stop("us-1");
        cluster.ensureRunning("us-1");

        assertThat(cluster.node("us-1").topology().movedDatabases())
                .hasSizeGreaterThan(20_000)
                .contains(tenant.id());
        try (Client client = new Tenants(cluster).client("us-1", tenant)) {
            assertThat(client.run("INCR n")).isEqualTo("1");
        }
    }

    @Test
    void aMoveThatRacedWithADeleteEnds() {
        Tenant tenant = placements.create("raced", "us", "ap");
        Layout from = Layout.first("us/0");
        new Tenants(cluster).on("ap-1").delete(tenant.uuid());

        commit(next -> next.setMove(MoveOperations.recordOf(
                        Database.of(tenant.record()),
                        from,
                        from.moved(Bytes.EMPTY, "ap/0"),
                        Bytes.EMPTY,
                        ChangeKind.MOVE_DATABASE.of(tenant.name(), "ap/0"))
                .setPauseMillis(1_000)
                .setSince(next.getVersion())));

        placements.awaitNoTraceOf(tenant);
    }

    @Test
    void aCreateThatRacesWithTheRemovalOfItsGroupGoesElsewhere() {
        String first = placements.groupOf(placements.create("earlier", "us"));
        GroupId id = GroupId.parse(first);
        AtomicBoolean isFirstAttempt = new AtomicBoolean(true);

        // The callback runs after the group has been chosen, and before the record is written.
        DatabaseRecord created = new Tenants(cluster)
                .on("us-1")
                .create(Placements.draft("later", "us").build(), "", _ -> {}, (_, _) -> {
                    if (isFirstAttempt.getAndSet(false)) {
                        commit(next -> next.clearGroups()
                                .addAllGroups(OnDemandEdits.closed(
                                                cluster.node("ap-1").topology(), List.of(id), true)
                                        .record()
                                        .getGroupsList()));
                    }
                })
                .record();

        assertThat(created.getFirstGroup()).isNotEqualTo(first);
    }
}
