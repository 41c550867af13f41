// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import static io.meridian.edge.RawLink.covers;
import static io.meridian.edge.RawLink.line;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Tenants;
import io.meridian.engine.Reply;
import io.meridian.router.edge.protocol.EdgeRequests;
import io.meridian.router.edge.protocol.Fill;
import io.meridian.router.edge.protocol.Progress;
import io.meridian.store.Store;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cache links at origins that lag, have no replica, or whose databases move, sleep or change their tokens. */
@Tag("long")
class OriginClusterIT {
    private static final String TOKEN = LocalCluster.token("us");
    private static final int ROUNDS = 100;

    @TempDir
    private Path folder;

    @Test
    void noProgressOvertakesAnInvalidationWithOrWithoutAReplica() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(new ClusterPlan(List.of("us", "eu"), 2, 10, ""), folder);
                Operator operator = new Operator(cluster);
                Client home = cluster.client("us-1")) {
            operator.runUntilDone("us-1", "limit-replicas?region=eu&count=1&run=1");
            List<String> origins = cluster.plan().nodesOf("eu");
            Await.until(
                    "one node uses an upstream",
                    () -> origins.stream()
                            .map(node -> cluster.node(node).router())
                            .anyMatch(router -> !router.hasReplica("us/0")
                                    && router.leaderOf("us/0").isPresent()));
            home.pipeline(List.of("HSET fields a 1 b 2", "HEXPIRE fields 600 FIELDS 1 b"));
            String written = home.run("MERIDIAN TOKEN");

            AtomicBoolean isDone = new AtomicBoolean();
            CompletableFuture<Void> load = CompletableFuture.runAsync(() -> {
                while (!isDone.get()) {
                    home.run("INCR noise");
                }
            });
            try {
                for (String origin : origins) {
                    try (RawLink link = RawLink.open(cluster.resp(origin), TOKEN)) {
                        var _ = link.awaitProgress(written);
                        assertThat(link.read("HGETALL fields").ttlMillis()).isBetween(1L, 600_000L);
                        checkOrder(cluster, origin, link);
                    }
                }
            } finally {
                isDone.set(true);
                load.join();
            }
            for (String origin : origins) {
                try (RawLink idle = RawLink.open(cluster.resp(origin), TOKEN)) {
                    var _ = idle.awaitProgress(latest -> latest.stalenessMillis() < 1_000);
                }
            }
        }
    }

    /** Writes a key that the link has read, as a client of an edge would, and checks what the edge could conclude. */
    private static void checkOrder(LocalCluster cluster, String origin, RawLink link) {
        try (Client writer = cluster.client(origin)) {
            writer.run("MERIDIAN EDGE CLIENT 192.0.2.7");
            String key = "counter-" + origin;
            var _ = link.read("GET " + key);
            for (int round = 1; round <= ROUNDS; round++) {
                writer.run("INCR " + key);
                String token = writer.run("MERIDIAN TOKEN");
                var _ = link.awaitProgress(token);
                assertThat(link.takeInvalidated())
                        .as("round %d at %s", round, origin)
                        .contains(key);

                Fill fill = link.read("GET " + key);
                assertThat(covers(fill.lowerBound(), token)).isTrue();
                assertThat(fill.reply()).isEqualTo(Reply.Bulk.of(String.valueOf(round)));
            }
        }
    }

    @Test
    void anOriginThatIsCutOffReportsItsStalenessAndNoLaterWrite() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(new ClusterPlan(List.of("us", "eu"), 1, 0, ""), folder);
                Client home = cluster.client("us-1");
                RawLink link = RawLink.open(cluster.resp("eu-1"), TOKEN)) {
            home.run("SET city Lima");
            var _ = link.awaitProgress(home.run("MERIDIAN TOKEN"));

            cluster.cut("us", "eu");
            home.run("SET city Quito");
            String later = home.run("MERIDIAN TOKEN");
            Progress progress = link.awaitProgress(latest -> latest.stalenessMillis() > 1_000);
            Fill fill = link.read("GET city");

            assertThat(covers(progress.token(), later)).isFalse();
            assertThat(fill.reply()).isEqualTo(Reply.Bulk.of("Lima"));
            assertThat(fill.stalenessMillis()).isGreaterThan(1_000);
            assertThat(covers(fill.lowerBound(), later)).isFalse();
        }
    }

    @Test
    void aLinkFollowsItsDatabaseThroughASplitAndAMove() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(new ClusterPlan(List.of("us", "eu"), 1, 0, ""), folder);
                Operator operator = new Operator(cluster);
                Client client = cluster.client("us-1");
                RawLink link = RawLink.open(cluster.resp("eu-1"), TOKEN)) {
            client.run("MSET eu:city Porto city Lima");
            for (String operation : List.of(
                    "place-prefix?name=default&prefix=eu:&to=eu&run=1", "move-database?name=default&to=eu&run=2")) {
                operator.runUntilDone("us-1", operation);
                client.pipeline(List.of("APPEND eu:city !", "APPEND city !"));
                // The session's token names both groups, even once the first has none of the keys.
                var _ = link.awaitProgress(client.run("MERIDIAN TOKEN"));
                assertThat(link.takeInvalidated()).contains(RawLink.ALL);

                for (String key : List.of("eu:city", "city")) {
                    assertThat(link.read("GET " + key).reply()).isEqualTo(Reply.Bulk.of(client.run("GET " + key)));
                    client.run("APPEND " + key + " ?");
                    var _ = link.awaitProgress(client.run("MERIDIAN TOKEN"));
                    assertThat(link.takeInvalidated()).containsAnyOf(key, RawLink.ALL);
                }
                Reply ofBoth = link.send(EdgeRequests.read(0, line("MGET eu:city city")));
                assertThat(ofBoth instanceof Reply.Failure).isEqualTo(operation.startsWith("place-prefix"));
            }
        }
    }

    @Test
    void aLinkLetsItsDatabaseSleepEvenWhenKeysExpire() throws Exception {
        ClusterPlan plan = ClusterPlan.oneRegion(1)
                .with("  idle: {id: 7, home: us, sleep-after: 1s, users: {default: {token: idle-token}}}\n");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Client client = Client.open("idle", cluster.resp("us-1"), 2, "default", "idle-token");
                RawLink link = RawLink.open(cluster.resp("us-1"), "idle-token")) {
            Store store = cluster.node("us-1").store();
            client.pipeline(List.of("SET large " + "x".repeat(10_000), "SET brief 1 PX 4000"));
            var _ = link.send(EdgeRequests.ping(1));
            var _ = link.read("MGET large brief");
            Await.until("the database sleeps", () -> store.isAsleep(7));

            var _ = link.awaitProgress(progress -> {
                assertThat(store.isAsleep(7)).isTrue();
                return progress.ping() == 1 && progress.sincePingMillis() > 4_900;
            });
            assertThat(link.takeInvalidated()).isEmpty();

            client.run("APPEND large y");
            var _ = link.awaitProgress(client.run("MERIDIAN TOKEN"));
            assertThat(link.takeInvalidated()).contains("large");
        }
    }

    @Test
    void onlyTheFirstReadOfAValueTooLargeForAFillRunsTwice() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1), folder);
                EdgeFixture edge = EdgeFixture.start(cluster.resp("us-1"));
                Client direct = cluster.client("us-1");
                Client client = edge.client(TOKEN)) {
            int length = 5 << 20;
            direct.run("SETRANGE large " + (length - 1) + " x");
            long before = cluster.node("us-1").router().traffic(0).readCommands();

            for (int i = 0; i < 4; i++) {
                assertThat(client.run("GET large").length()).isEqualTo(length);
            }

            assertThat(cluster.node("us-1").router().traffic(0).readCommands() - before)
                    .isBetween(4L, 5L);
        }
    }

    @Test
    void aLinkEndsWithItsToken() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).with(Tenants.TOKEN_KEY), folder)) {
            Tenants tenants = new Tenants(cluster);
            Tenants.Tenant tenant = tenants.create("us-1", "rotated");
            try (RawLink link = RawLink.open(cluster.resp("us-1"), tenant.readOnlyToken())) {
                assertThat(link.read("GET k").reply()).isEqualTo(Reply.NIL);

                var _ = tenants.on("us-1").rotateTokens(tenant.uuid());

                link.awaitReset();
            }
        }
    }
}
