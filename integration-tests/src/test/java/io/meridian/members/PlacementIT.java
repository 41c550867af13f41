// SPDX-License-Identifier: Apache-2.0
package io.meridian.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.cluster.Appender;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Placements;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.control.placement.Locations.Location;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Read regions and dedicated groups, in three regions of one node. Each test has its own kinds of groups. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
final class PlacementIT {
    private LocalCluster cluster;
    private Operator operator;
    private Tenants tenants;
    private Placements placements;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        ClusterPlan plan = ClusterPlan.threeRegions(1)
                .withRoundTripMillis(10)
                .with("timeouts: {request: 40s}")
                .with("placement: {empty-group-timeout: 2s}");
        cluster = LocalCluster.start(plan, folder);
        operator = new Operator(cluster);
        tenants = new Tenants(cluster);
        placements = new Placements(cluster, "us-1");
    }

    @AfterAll
    void stop() {
        operator.close();
        cluster.close();
    }

    private String run(String node, Tenant tenant, String line) {
        try (Client client = tenants.client(node, tenant)) {
            return client.run(line);
        }
    }

    @Test
    void aDatabaseHasReplicasOnlyInItsRegionsAndIsServedInAll() {
        Tenant everywhere = placements.create("everywhere", "eu", "us", "ap");
        Tenant homeOnly = placements.create("home only", "eu");
        Tenant neighbour = new Placements(cluster, "ap-1").create("neighbour", "eu");
        Tenant two = placements.create("two regions", "eu", "us");

        assertThat(placements.groupOf(everywhere)).isEqualTo("eu/0");
        assertThat(placements.groupOf(neighbour)).isEqualTo(placements.groupOf(homeOnly));
        placements.awaitHolders(placements.groupOf(homeOnly), "eu-1");
        placements.awaitHolders(placements.groupOf(two), "us-1", "eu-1");
        assertThat(placements.locationOf(two)).isEqualTo(new Location("eu", List.of("us"), false, false, ""));
        for (Tenant tenant : List.of(homeOnly, two)) {
            for (String node : cluster.plan().nodes()) {
                try (Client client = tenants.client(node, tenant)) {
                    assertThat(client.pipeline(List.of("SET k " + node, "GET k")))
                            .containsExactly("OK", node);
                    assertThat(client.run("GET k")).isEqualTo(node);
                }
            }
        }
        try (Client subscriber = tenants.client("ap-1", homeOnly);
                Client writer = tenants.client("eu-1", two)) {
            subscriber.run("SUBSCRIBE news");
            run("us-1", homeOnly, "PUBLISH news hello");
            assertThat(Client.text(subscriber.connection().receive())).contains("hello");
            assertThat(writer.pipeline(List.of("SET k v", "WAIT 1 30000", "WAIT 2 100")))
                    .containsExactly("OK", "1", "1");
        }
        assertThat(operator.refusal("ap-1", "remove-group?run=1&group=" + placements.groupOf(homeOnly)))
                .contains(homeOnly.name(), neighbour.name());
        assertThat(operator.runUntilDone("ap-1", "databases?name=" + two.name()))
                .containsPattern("eu +eu,us +active +tester ");
        assertThat(operator.post("us-1", "doctor").body()).doesNotContain("replica-missing", "few-replicas");
    }

    @Test
    @Tag("scaled")
    void aDatabaseMovesToItsNewRegionsWithoutLosingAWrite() {
        Tenant tenant = placements.create("growing", "us");
        String first = placements.groupOf(tenant);
        try (Appender home = new Appender(() -> tenants.client("us-1", tenant), "home");
                Appender far = new Appender(() -> tenants.client("ap-1", tenant), "far")) {
            far.awaitMore();
            placements.setReadRegions(tenant, "ap");

            assertThat(placements.locationOf(tenant).modifyingState()).isNotEmpty();
            assertThat(placements.awaitPlaced(tenant)).isEqualTo(new Location("us", List.of("ap"), false, false, ""));
            far.awaitMore();
            String lengths = "[" + home.finish() + ", " + far.finish() + "]";
            assertThat(run("us-1", tenant, "EVAL \"return {redis.call('llen','home'),redis.call('llen','far')}\" 0"))
                    .isEqualTo(lengths);
        }
        assertThat(placements.groupOf(tenant)).isNotEqualTo(first);
        placements.awaitHolders(placements.groupOf(tenant), "us-1", "ap-1");
    }

    @Test
    @Tag("long")
    void aDedicatedGroupAdmitsNoOtherDatabaseAndGoesWithItsOwn() {
        Tenant alone = placements.createDedicated("alone", "ap", "us", "eu");
        Tenant shared = placements.create("shared", "ap", "us", "eu");
        String group = placements.groupOf(alone);

        assertThat(placements.groupOf(shared)).isEqualTo("ap/0").isNotEqualTo(group);
        assertThat(operator.refusal("us-1", "move-database?run=1&name=" + shared.name() + "&to=" + group))
                .contains("dedicated to another database");
        try (Appender writer = new Appender(() -> tenants.client("eu-1", alone), "list")) {
            placements.change(alone, placement -> placement.setHome("us").clearReadRegions());
            assertThat(placements.awaitPlaced(alone)).isEqualTo(new Location("us", List.of(), true, false, ""));
            writer.awaitMore();
            assertThat(writer.finish()).isEqualTo(run("us-1", alone, "LLEN list"));
        }
        assertThat(placements.groupOf(alone)).isEqualTo(group);
        placements.awaitHolders(group, "us-1");

        tenants.on("eu-1").delete(alone.uuid());
        placements.awaitRemoved(group);

        run("ap-1", shared, "SET k v");
        placements.change(shared, placement -> placement.setDedicated(true));
        assertThat(placements.awaitPlaced(shared).isDedicated()).isTrue();
        String own = placements.groupOf(shared);
        placements.change(shared, placement -> placement.setDedicated(false));
        assertThat(placements.awaitPlaced(shared).isDedicated()).isFalse();
        placements.awaitRemoved(own);
        assertThat(run("ap-1", shared, "GET k")).isEqualTo("v");
    }

    @Test
    @Tag("long")
    void aDeleteIsRefusedDuringAMoveAndEndsAQueuedOne() {
        Tenant moving = placements.create("moving", "ap");
        Tenant queued = placements.create("queued", "ap");
        List.of(moving, queued).forEach(tenant -> run("ap-1", tenant, "SET k v"));
        // Slow links keep the first move going until both deletes have been tried.
        cluster.roundTripMillis(700);
        Placements atLeader = new Placements(cluster, "ap-1");
        try {
            atLeader.setReadRegions(moving, "us", "eu");
            atLeader.setReadRegions(queued, "us", "eu");
            Await.until(
                    "the move starts",
                    () -> atLeader.locationOf(moving).modifyingState().equals("moving"));
            // A delete checks the router's copy of the topology, which follows a moment later.
            Await.until(
                    "the router knows of the move",
                    () -> cluster.node("ap-1")
                            .catalog()
                            .groups()
                            .topology()
                            .move()
                            .isPresent());

            assertThat(atLeader.locationOf(queued).modifyingState()).isEqualTo("queued");
            assertThatThrownBy(() -> tenants.on("ap-1").delete(moving.uuid()))
                    .hasMessageContaining("nothing was deleted");
            tenants.on("ap-1").delete(queued.uuid());
        } finally {
            cluster.roundTripMillis(10);
        }
        atLeader.awaitPlaced(moving);
        assertThat(run("ap-1", moving, "GET k")).isEqualTo("v");
        tenants.on("ap-1").delete(moving.uuid());

        atLeader.awaitNoTraceOf(moving);
        atLeader.awaitNoTraceOf(queued);
        atLeader.awaitRemoved(moving.record().getFirstGroup());
    }

    @Test
    @Tag("long")
    void anOperatorsMoveIsNotUndone() {
        Tenant tenant = placements.create("steered", "us", "eu", "ap");
        operator.runUntilDone("us-1", "move-database?run=1&to=ap&name=" + tenant.name());
        assertThat(placements.awaitPlaced(tenant)).isEqualTo(new Location("ap", List.of("eu", "us"), false, false, ""));

        placements.change(tenant, placement -> placement.clearReadRegions());

        assertThat(placements.awaitPlaced(tenant)).isEqualTo(new Location("ap", List.of("us"), false, false, ""));
    }
}
