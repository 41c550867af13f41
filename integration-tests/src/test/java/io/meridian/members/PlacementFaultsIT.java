// SPDX-License-Identifier: Apache-2.0
package io.meridian.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Placements;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.control.common.ControlException;
import io.meridian.control.placement.Locations.Location;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.testkit.Await;
import io.meridian.testkit.Ports;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups that are added on demand while nodes and regions fail. The metadata group is ap/0. */
@Tag("long")
final class PlacementFaultsIT {
    private static final String SETTINGS = "timeouts: {request: 20s}\nraft: {election: 700ms}";

    @TempDir
    private Path folder;

    private static String run(LocalCluster cluster, String node, Tenant tenant, String... lines) {
        try (Client client = new Tenants(cluster).client(node, tenant)) {
            return client.pipeline(List.of(lines)).getLast();
        }
    }

    @Test
    void concurrentCreatesShareOneGroupAlthoughNodesAreDown() throws Exception {
        ClusterPlan plan =
                new ClusterPlan(List.of("us", "ap"), 3, 10, "").with(SETTINGS).with("placement: {groups-max: 3}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            Placements placements = new Placements(cluster, "us-1");
            var _ = placements.create("first", "us", "ap");
            cluster.kill("us-3");
            // This change cannot finish, because the node never starts.
            assertThat(operator.post("ap-1", "add-node?run=1&name=ap-9&region=ap&peer=127.0.0.1:" + Ports.next())
                            .statusCode())
                    .isIn(202, 409);

            List<CompletableFuture<Tenant>> creates = Stream.of("us-1", "us-2", "ap-1", "ap-2", "ap-3")
                    .map(node -> CompletableFuture.supplyAsync(
                            () -> Tenant.of(new Tenants(cluster)
                                    .on(node)
                                    .create(
                                            Placements.draft("via " + node, "us")
                                                    .build(),
                                            "")),
                            Thread::startVirtualThread))
                    .toList();
            List<Tenant> created = creates.stream().map(CompletableFuture::join).toList();

            assertThat(created).map(tenant -> tenant.record().getFirstGroup()).containsOnly("us/1");
            assertThat(cluster.node("us-1").topology().groups()).hasSize(3);
            assertThat(run(cluster, "us-1", created.getFirst(), "INCR n")).isEqualTo("1");

            long start = System.nanoTime();
            var _ = placements.createDedicated("second", "ap", "us");
            System.out.println("a create with a new group took " + (System.nanoTime() - start) / 1_000_000 + " ms");
            var _ = placements.createDedicated("third", "us");
            assertThatThrownBy(() -> placements.createDedicated("fourth", "us"))
                    .hasMessageContaining("limit of 3 groups");

            operator.runUntilDone("ap-1", "remove-node?run=2&name=ap-9&supersede");
            cluster.ensureRunning("us-3");
            Await.until(
                    "the node that was down votes",
                    () -> cluster.node("us-1")
                            .topology()
                            .group(GroupId.parse("us/1"))
                            .isVoter(new NodeId("us-3")));

            // The queue survives the loss of the node that runs it.
            created.subList(0, 2).forEach(tenant -> placements.setReadRegions(tenant, "ap"));
            Await.until(
                    "a move starts",
                    () -> cluster.node("us-1").topology().move().isPresent());
            cluster.kill(cluster.awaitLeader("ap"));
            for (Tenant tenant : created.subList(0, 2)) {
                assertThat(placements.awaitPlaced(tenant).readRegions()).containsExactly("ap");
            }
            assertThat(run(cluster, "us-1", created.getFirst(), "INCR n")).isEqualTo("2");
        }
    }

    @Test
    void aFailoverLeavesAGroupWithoutReadRegionsAsItIs() throws Exception {
        try (LocalCluster cluster =
                        LocalCluster.start(ClusterPlan.threeRegions(1).with(SETTINGS), folder);
                Operator operator = new Operator(cluster)) {
            Tenants tenants = new Tenants(cluster);
            Placements placements = new Placements(cluster, "ap-1");
            Tenant homeOnly = placements.create("home only", "us");
            Tenant withEu = placements.create("with eu", "us", "eu");
            Tenant deleted = placements.create("deleted", "us", "eu");
            run(cluster, "us-1", homeOnly, "SET k home");
            assertThat(run(cluster, "us-1", withEu, "SET k safe", "WAITAOF 1 1 30000"))
                    .isEqualTo("[1, 1]");
            cluster.kill("eu-1");
            run(cluster, "us-1", withEu, "SET late lost");
            run(cluster, "us-1", deleted, "SET late lost");
            cluster.kill("us-1");
            cluster.start("eu-1");
            // A group with a read region that is down does not wait for it.
            var _ = placements.create("meanwhile", "ap", "us");

            Await.until("the dry run finds the copy in eu", () -> {
                String body =
                        operator.post("ap-1", "fail-over?from=us&to=ap&dry-run").body();
                return body.contains("this would")
                        && body.contains(placements.groupOf(withEu) + " ")
                        && !body.contains(withEu.name());
            });
            assertThat(operator.runUntilDone("ap-1", "fail-over?from=us&to=ap&dry-run"))
                    .contains("group " + placements.groupOf(homeOnly) + " CANNOT BE FAILED OVER", homeOnly.name());
            assertThat(operator.runUntilDone("ap-1", "fail-over?from=us&to=ap&run=1&accept-loss"))
                    .contains("CANNOT BE FAILED OVER");
            assertThat(operator.refusal(
                            "ap-1", "fail-over?to=ap&run=2&accept-loss&group=" + placements.groupOf(homeOnly)))
                    .contains("no surviving replica");

            assertThat(placements.locationOf(withEu))
                    .isEqualTo(new Location("ap", List.of("eu", "us"), false, false, ""));
            assertThat(placements.locationOf(homeOnly).home()).isEqualTo("us");
            assertThat(run(cluster, "ap-1", withEu, "SET after v", "MGET k late"))
                    .isEqualTo("[safe, (nil)]");
            assertThat(operator.refusal("ap-1", "remove-region?run=3&name=us")).contains(homeOnly.name());
            // Other changes do not wait for the group that was left behind.
            operator.runUntilDone("ap-1", "switch-over?run=4&to=eu&group=" + placements.groupOf(withEu));
            tenants.on("ap-1").delete(deleted.uuid());

            cluster.ensureRunning("us-1");
            assertThat(run(cluster, "us-1", homeOnly, "GET k")).isEqualTo("home");
            assertThat(operator.runUntilDone("us-1", "replay-lost?run=5"))
                    .contains("replayed 1 writes", "the writes of 1 databases are skipped: they have been deleted");
            assertThat(run(cluster, "eu-1", withEu, "GET late")).isEqualTo("lost");
            assertThat(placements.awaitPlaced(withEu).home()).isEqualTo("eu");
            placements.awaitNoTraceOf(deleted);
        }
    }

    @Test
    void aRegionThatIsLostDuringAMoveCanBeRemovedOnceItsDatabasesAreDeleted() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("ap", "us"), 1, 200, "")
                .with("timeouts: {request: 3s}\nraft: {election: 700ms}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            Placements placements = new Placements(cluster, "ap-1");
            Tenant tenant = placements.create("leaving", "ap");
            run(cluster, "ap-1", tenant, "SET k v");
            Tenant lost = placements.create("lost", "us");
            placements.change(tenant, placement -> placement.setHome("us"));
            Await.until(
                    "the move starts",
                    () -> cluster.node("ap-1").topology().move().isPresent());
            cluster.kill("us-1");

            Await.until(
                    "the move is given up",
                    () -> cluster.node("ap-1").topology().move().isEmpty());
            assertThat(run(cluster, "ap-1", tenant, "SET after v", "GET k")).isEqualTo("v");
            operator.runUntilDone("ap-1", "fail-over?from=us&to=ap&run=1&accept-loss");
            assertThatThrownBy(() -> new Tenants(cluster).on("ap-1").delete(lost.uuid()))
                    .isInstanceOf(ControlException.class);
            operator.runUntilDone("ap-1", "remove-region?run=2&name=us");

            placements.awaitNoTraceOf(lost);
            assertThat(placements.awaitPlaced(tenant)).isEqualTo(new Location("ap", List.of(), false, false, ""));
        }
    }
}
