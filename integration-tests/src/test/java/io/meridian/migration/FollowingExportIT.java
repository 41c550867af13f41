// SPDX-License-Identifier: Apache-2.0
package io.meridian.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.NodeProcess;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Tenants;
import io.meridian.control.migration.Exports;
import io.meridian.control.migration.FollowingExport;
import io.meridian.control.migration.RedisAddress.Pems;
import io.meridian.control.migration.RedisDeployment;
import io.meridian.control.operation.Outcome;
import io.meridian.engine.testing.differential.Draw;
import io.meridian.engine.testing.differential.Families;
import io.meridian.migration.RedisServers.Redis;
import io.meridian.server.cli.AdminCommand;
import io.meridian.server.node.ExitCode;
import io.meridian.testkit.Await;
import io.meridian.testkit.ServerProcess;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Keeps a real Redis up to date with {@code admin export --follow}, which runs as a process of its own. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class FollowingExportIT {
    private static final String SECRET = "of-peers";
    private static final ClusterPlan ONE_NODE = ClusterPlan.oneRegion(1).with("peer-secret: " + SECRET);
    private static final long SEED = Long.getLong("seed", 1);

    private final RedisServers servers = new RedisServers();
    private final DataSetReader dataSet = new DataSetReader();
    private final List<ServerProcess> exports = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void close() {
        exports.forEach(ServerProcess::close);
        servers.close();
    }

    private static Client clientOf(LocalCluster cluster, String node) {
        return Client.open(node, cluster.resp(node), 2, "default+linearizable", LocalCluster.token("us"));
    }

    private static List<String> argsOf(LocalCluster cluster, String url, String... options) {
        List<String> args = new ArrayList<>(
                List.of("export", "--follow", url, "--admin", cluster.adminUrl("us-1"), "--admin-token", SECRET));
        args.addAll(List.of(options));
        if (!args.contains("--database")) {
            args.addAll(List.of("--database", "default"));
        }
        return args;
    }

    /** Returns once the first copy is complete. */
    private ServerProcess follow(LocalCluster cluster, String url, String... options) throws IOException {
        List<String> args = argsOf(cluster, url, options);
        args.addFirst("admin");
        exports.add(NodeProcess.start(args, Map.of()));
        exports.getLast().awaitLine(line -> line.matches("[0-9.]+ s behind, [0-9]+ keys sent"));
        return exports.getLast();
    }

    /** Runs a command that ends at once, and returns its exit status and its output. */
    private static String attempt(LocalCluster cluster, String url, String... options) {
        return attempt(argsOf(cluster, url, options));
    }

    private static String attempt(List<String> args) {
        StringWriter output = new StringWriter();
        int status = new CommandLine(AdminCommand.class)
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(args.toArray(String[]::new));
        return status + " " + output;
    }

    private void assertCutover(ServerProcess export, Client meridian, Redis redis) throws InterruptedException {
        export.terminate();
        assertThat(export.awaitExit()).as(export.log()).isZero();
        assertThat(export.log()).contains("has every write that was acknowledged before the cutover");
        assertThat(dataSet.of(redis.client())).isEqualTo(dataSet.of(meridian));
    }

    private static void assertEnds(ServerProcess export, int status, String... texts) throws InterruptedException {
        assertThat(export.awaitExit()).as(export.log()).isEqualTo(status);
        assertThat(export.log()).contains(texts);
    }

    private static void awaitReply(ServerProcess export, Redis redis, String line, String reply) {
        Await.until(
                () -> line + " is " + reply + ":\n" + export.log(),
                () -> redis.run(line).equals(reply));
    }

    private void awaitEqual(ServerProcess export, Client meridian, Client copy) {
        Map<String, String> expected = dataSet.of(meridian);
        boolean isEqual = Await.holdsWithin(Duration.ofSeconds(30), () -> {
            try {
                return dataSet.of(copy).equals(expected);
            } catch (AssertionError _) {
                // The export has changed a key between two of the reader's commands.
                return false;
            }
        });
        if (!isEqual) {
            assertThat(dataSet.of(copy)).as("seed %d: %s", SEED, export.log()).isEqualTo(expected);
        }
    }

    private static void write(Client meridian, String... lines) {
        assertThat(meridian.pipeline(List.of(lines))).noneMatch(reply -> reply.startsWith("-"));
    }

    @Test
    void everyKindOfChangeReachesTheRedisByTheCutover() throws Exception {
        Redis redis = servers.start();
        redis.client().pipeline(List.of("SET text stale", "SET surplus 1", "SELECT 9", "SET surplus 1", "SELECT 0"));
        try (LocalCluster cluster = LocalCluster.start(ONE_NODE, folder);
                Client meridian = clientOf(cluster, "us-1")) {
            MigrationIT.fill(meridian);
            assertThat(attempt(cluster, redis.url())).startsWith("69 ").contains("--replace", "nothing was exported");
            assertThat(attempt(cluster, redis.url(), "--replace", "--accept-loss", "--dry-run"))
                    .startsWith("0 would export 14 keys");
            write(meridian, "MERIDIAN IMPORT-BEGIN 1 MERGE");
            assertThat(attempt(cluster, redis.url(), "--replace", "--accept-loss"))
                    .startsWith("69 ")
                    .contains("has not ended");
            write(meridian, "MERIDIAN IMPORT-END 1");
            assertThat(redis.run("GET text")).isEqualTo("stale");

            ServerProcess export = follow(cluster, redis.url(), "--replace", "--accept-loss");
            assertThat(dataSet.of(redis.client())).isEqualTo(dataSet.of(meridian));

            write(
                    meridian,
                    "DEL number",
                    "PERSIST text",
                    "EXPIRE ranks 200000",
                    "HPERSIST person FIELDS 1 born",
                    "HEXPIRE person 200000 FIELDS 1 name",
                    "RENAME visitors guests",
                    "MOVE places 2",
                    "COPY integers integers DB 3",
                    "XREADGROUP GROUP workers grace STREAMS events >",
                    "EVAL \"return redis.call('SET', 'undeclared', 1)\" 0",
                    "FUNCTION LOAD \"#!lua name=other\\nredis.register_function('two', function() return 2 end)\"",
                    "FUNCTION DELETE lib",
                    "SET mark 1");
            awaitReply(export, redis, "GET mark", "1");
            write(meridian, "XACK events workers 1-1", "SWAPDB 2 15", "SELECT 3", "FLUSHDB", "SELECT 0", "SET mark 2");
            assertCutover(export, meridian, redis);
            assertThat(redis.run("INFO commandstats")).doesNotContain("flush");
        }
    }

    @Test
    @Tag("long")
    void randomCommandsSurviveAKilledLeaderAndARestartedRedis() throws Exception {
        Redis redis = servers.start();
        try (LocalCluster cluster =
                        LocalCluster.start(ClusterPlan.oneRegion(3).with("peer-secret: " + SECRET), folder);
                Client meridian = clientOf(cluster, "us-3")) {
            Await.until(
                    "us-1 leads",
                    () -> cluster.awaitLeader("us").equals("us-1")
                            || cluster.replica(cluster.awaitLeader("us"), "us")
                                    .transferLeadership(Optional.of("us-1"), Duration.ofSeconds(5)));
            ServerProcess export = follow(cluster, redis.url(), "--standby", cluster.adminUrl("us-2"));
            Draw draw = new Draw(SEED);
            for (int round = 0; round < 12; round++) {
                for (int burst = 0; burst < 20; burst++) {
                    meridian.connection()
                            .send(IntStream.range(0, 50)
                                    .mapToObj(i -> Families.ALL
                                            .get(i % Families.ALL.size())
                                            .next(draw))
                                    .toList());
                }
                if (round == 4) {
                    cluster.kill("us-1");
                } else if (round == 8) {
                    redis.kill();
                    redis = servers.startAt(redis.port());
                }
                awaitEqual(export, meridian, redis.client());
            }
            assertCutover(export, meridian, redis);
        }
    }

    @Test
    @Tag("long")
    void largeKeysMassChangesAndEvictionsArrive() throws Exception {
        Redis redis = servers.start();
        ClusterPlan plan = ONE_NODE.with("limits: {maxmemory: 192MiB, maxmemory-policy: volatile-random}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Client meridian = clientOf(cluster, "us-1")) {
            ServerProcess export = follow(cluster, redis.url());
            for (int i = 0; i < 70; i++) {
                write(meridian, "RPUSH large " + i + "x".repeat(1 << 20));
            }
            awaitReply(export, redis, "LLEN large", "70");
            // The names of these keys exceed what the node keeps for an export.
            write(meridian, "EVAL \"for i = 1, 9000 do redis.call('SET', string.rep('k', 1000) .. i, i) end\" 0");
            awaitReply(export, redis, "DBSIZE", "9001");
            for (int i = 0; i < 1_500; i++) {
                write(meridian, "SET cached" + i + " " + "v".repeat(100_000) + " EX 100000");
            }
            Await.until("keys are evicted", () -> meridian.number("DBSIZE") < 10_501);

            export.terminate();
            assertEnds(export, 0, "has every write");
            assertThat(redis.run("DBSIZE")).isEqualTo(meridian.run("DBSIZE"));
            assertThat(redis.client().send("KEYS cached*").items())
                    .containsExactlyInAnyOrderElementsOf(
                            meridian.send("KEYS cached*").items());
            assertThat(redis.run("LINDEX large 69")).isEqualTo(meridian.run("LINDEX large 69"));
        }
    }

    @Test
    @Tag("long")
    void exportFollowsSleepColdValuesAndMoves() throws Exception {
        Redis redis = servers.start();
        try (LocalCluster cluster = LocalCluster.start(ONE_NODE.withGroups(2), folder);
                Operator operator = new Operator(cluster, SECRET);
                Client meridian = clientOf(cluster, "us-1")) {
            MigrationIT.fill(meridian);
            write(meridian, "SET p:a 1", "SET p:b 1", "SET cold " + "c".repeat(50_000));
            var replica = cluster.replica("us-1", "us");
            replica.sleep().cold().force(() -> true);
            Await.until("the database sleeps", () -> replica.sleep().sleep(0).isEmpty());
            ServerProcess export = follow(cluster, redis.url());
            assertThat(dataSet.of(redis.client())).isEqualTo(dataSet.of(meridian));

            operator.runUntilDone("us-1", "place-prefix?name=default&to=us/1&prefix=p:&run=1");
            write(meridian, "DEL p:a", "INCR p:b", "SET number 1");
            awaitReply(export, redis, "MGET p:a p:b number", "[(nil), 2, 1]");
            write(meridian, "FLUSHDB", "SET p:c 1", "SET main 1");
            awaitReply(export, redis, "DBSIZE", "2");
            operator.runUntilDone("us-1", "move-database?name=default&to=us/1&run=2");
            write(meridian, "INCR main");
            assertCutover(export, meridian, redis);
        }
    }

    @Test
    @Tag("long")
    void exportEndsIfTheRedisCannotHoldTheDatabase() throws Exception {
        Redis redis = servers.start("--proto-max-bulk-len", "1mb", "--databases", "2");
        try (LocalCluster cluster = LocalCluster.start(ONE_NODE, folder);
                Client meridian = clientOf(cluster, "us-1")) {
            ServerProcess export = follow(cluster, redis.url());
            redis.run("SET returned 1");
            assertEnds(export, ExitCode.DATA, "another client has run SET");
            assertThat(redis.run("GET returned")).isEqualTo("1");

            write(meridian, "SETRANGE long 2000000 x");
            assertThat(attempt(cluster, redis.url(), "--replace", "--accept-loss"))
                    .startsWith("65 ")
                    .contains("key long", "proto-max");
            write(meridian, "DEL long", "SELECT 2", "SET far 1");
            assertThat(attempt(cluster, redis.url(), "--replace", "--accept-loss"))
                    .startsWith("65 ")
                    .contains("SELECT 2");
            write(meridian, "DEL far", "SELECT 0", "BF.ADD seen a");
            assertThat(attempt(cluster, redis.url(), "--replace", "--accept-loss"))
                    .startsWith("65 ")
                    .contains("RESTORE seen", "module");
            write(meridian, "DEL seen");
            IntStream.range(0, 100).forEach(i -> write(meridian, "SETRANGE k" + i + " 100000 x"));
            redis.run("CONFIG SET maxmemory 4mb");
            assertThat(attempt(cluster, redis.url(), "--replace", "--accept-loss"))
                    .startsWith("65 ")
                    .contains("OOM");
            redis.run("CONFIG SET maxmemory-policy allkeys-lru");
            assertThat(attempt(cluster, redis.url(), "--replace", "--accept-loss"))
                    .startsWith("65 ")
                    .contains("has evicted keys");

            String itself = "redis://:" + LocalCluster.token("us") + "@127.0.0.1:"
                    + cluster.resp("us-1").getPort();
            assertThat(attempt(cluster, itself, "--replace", "--accept-loss"))
                    .startsWith("69 ")
                    .contains("is a Meridian node");
            assertThat(attempt(cluster, servers.startCluster().getFirst().url()))
                    .contains("a single master");
            assertThat(attempt(cluster, servers.startReplicaOf(redis).url())).contains("it is a replica");
            assertThat(attempt(cluster, servers.start().url(), "--database", "none"))
                    .startsWith("69 ")
                    .contains("--database must name", "nothing was exported");
        }
    }

    @Test
    @Tag("long")
    void cutoverFailsOnANodeThatIsCutOff() throws Exception {
        Redis redis = servers.start();
        try (LocalCluster cluster =
                        LocalCluster.start(ClusterPlan.oneRegion(3).with("peer-secret: " + SECRET), folder);
                Client meridian = clientOf(cluster, "us-2")) {
            ServerProcess alone = follow(cluster, redis.url(), "--cutover-seconds", "2");
            Redis other = servers.start();
            ServerProcess withStandby = follow(cluster, other.url(), "--standby", cluster.adminUrl("us-3"));

            cluster.isolate("us-1");
            Await.until(
                    "the others accept a write",
                    () -> meridian.run("SET late 1").equals("OK"));
            alone.terminate();

            assertEnds(alone, ExitCode.UNAVAILABLE, "the cutover has not succeeded", "may lack writes");
            assertThat(redis.run("EXISTS late")).isEqualTo("0");
            assertCutover(withStandby, meridian, other);
        }
    }

    @Test
    @Tag("long")
    void redisKeepsItsKeysIfTheDatabaseIsDeletedOrItsClusterStartsEmpty() throws Exception {
        Redis ofDeleted = servers.start();
        Redis ofLost = servers.start();
        try (LocalCluster cluster = LocalCluster.start(ONE_NODE.with(Tenants.TOKEN_KEY), folder)) {
            String admin = "admin: " + cluster.adminUrl("us-1").replace("http://", "");
            cluster.editConfiguration("us-1", text -> text.replace("admin: 127.0.0.1:0", admin));
            Tenants tenants = new Tenants(cluster);
            Tenants.Tenant tenant = tenants.create("us-1", "shop");
            tenants.awaitServed("us-1", tenant);
            try (Client created = tenants.client("us-1", tenant);
                    Client configured = cluster.client("us-1")) {
                write(created, "SET last copy");
                write(configured, "SET last copy");
            }
            List<String> unnamed = argsOf(cluster, ofDeleted.url());
            unnamed.removeAll(List.of("--database", "default"));
            assertThat(attempt(unnamed)).startsWith("69 ").contains("--database must name one of");
            ServerProcess deleted = follow(cluster, ofDeleted.url(), "--database", tenant.name());
            ServerProcess lost = follow(cluster, ofLost.url());

            tenants.on("us-1").delete(tenant.uuid());
            deleted.awaitLine(line -> line.contains("retrying: --database must name"));
            cluster.kill("us-1");
            cluster.loseDisk("us-1");
            cluster.start("us-1");

            assertEnds(lost, ExitCode.UNAVAILABLE, "does not continue the database");
            assertThat(List.of(ofDeleted.run("GET last"), ofLost.run("GET last")))
                    .containsOnly("copy");
        }
    }

    @Test
    @Tag("long")
    void applicationsThatUseTheRedisUnseenByTheExportKeepTheirData() throws Exception {
        Redis redis = servers.start();
        try (LocalCluster cluster = LocalCluster.start(ONE_NODE, folder)) {
            ServerProcess export = follow(cluster, redis.url());
            export.signal("STOP");
            redis.kill();
            Redis restarted = servers.startAt(redis.port());
            restarted.run("SET returned 1");
            export.signal("CONT");

            assertEnds(export, ExitCode.DATA, "another client has run SET");
            assertThat(restarted.run("GET returned")).isEqualTo("1");

            restarted.run("FLUSHALL");
            try (Socket worker = new Socket(InetAddress.getLoopbackAddress(), redis.port())) {
                worker.getOutputStream().write("BRPOP jobs 0\r\n".getBytes(StandardCharsets.US_ASCII));
                Await.until(
                        "the worker waits", () -> restarted.run("INFO clients").contains("blocked_clients:1"));
                assertThat(attempt(cluster, redis.url(), "--replace", "--accept-loss"))
                        .contains("blocking command", "nothing was exported");
            }
        }
    }

    @Test
    @Tag("long")
    void redisKeepsTheWritesThatAFailoverLoses() throws Exception {
        Redis redis = servers.start();
        ClusterPlan plan = new ClusterPlan(List.of("us", "eu"), 1, 0, "").with("peer-secret: " + SECRET);
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster, SECRET);
                Client meridian = clientOf(cluster, "us-1")) {
            String standby = cluster.adminUrl("eu-1").replace("http://", "");
            ServerProcess export = follow(cluster, redis.url(), "--standby", standby);
            cluster.cut("us", "eu");
            write(meridian, "SET last copy");
            awaitReply(export, redis, "GET last", "copy");
            cluster.kill("us-1");

            operator.runUntilDone("eu-1", "fail-over?from=us&to=eu&run=1&accept-loss");

            assertEnds(export, ExitCode.UNAVAILABLE, "because of a failover");
            assertThat(redis.run("GET last")).isEqualTo("copy");
        }
    }

    @Test
    @Tag("long")
    void redisKeepsItsKeysIfAnImportHasEmptiedTheDatabase() throws Exception {
        Redis redis = servers.start();
        try (LocalCluster cluster = LocalCluster.start(ONE_NODE, folder);
                Client meridian = clientOf(cluster, "us-1")) {
            write(meridian, "SET last copy");
            ServerProcess export = follow(cluster, redis.url());

            write(meridian, "MERIDIAN IMPORT-BEGIN 7 FLUSH", "MERIDIAN IMPORT-END 7");

            assertEnds(export, ExitCode.UNAVAILABLE, "an import has changed the database");
            assertThat(redis.run("GET last")).isEqualTo("copy");
        }
    }

    @Test
    void keysThatAFailedImportHasLeftOutAreSavedBeforeTheyAreReplaced() throws Exception {
        Redis redis = servers.start();
        IntStream.range(0, 10).forEach(i -> redis.run("SET k" + i + " " + i));
        String file = folder.resolve("old.rdb").toString();
        try (LocalCluster cluster = LocalCluster.start(ONE_NODE, folder);
                Client meridian = clientOf(cluster, "us-1")) {
            // This user's import fails at the key "last", when the database has most keys.
            write(meridian, "ACL SETUSER narrow on >secret ~k? +@all");
            String node = "@127.0.0.1:" + cluster.resp("us-1").getPort();
            ServerProcess failing = NodeProcess.start(
                    List.of("admin", "import", redis.url(), "--into", "redis://narrow:secret" + node), Map.of());
            exports.add(failing);
            Await.until(failing::log, () -> meridian.number("DBSIZE") == 10);
            redis.run("SET last copy");
            assertEnds(failing, ExitCode.DATA, "NOPERM");
            Map<String, String> original = dataSet.of(redis.client());

            assertThat(attempt(cluster, redis.url(), "--replace")).contains("either --save=FILE or --accept-loss");
            assertThat(attempt(cluster, redis.url(), "--replace", "--save", file + "/missing/folder"))
                    .startsWith("69 ")
                    .contains("there is no " + file + "/missing", "nothing was exported")
                    .doesNotContain("--accept-loss", ".partial");
            // Enough for this test's client and the export's first connection.
            redis.run("CONFIG SET maxclients 2");
            assertThat(attempt(cluster, redis.url(), "--replace", "--save", file))
                    .startsWith("69 ")
                    .contains("max number of clients")
                    .doesNotContain("--accept-loss");
            redis.run("CONFIG SET maxclients 100");
            redis.run("ACL SETUSER default -psync");
            assertThat(attempt(cluster, redis.url(), "--replace", "--save", file))
                    .startsWith("69 ")
                    .contains("NOPERM", "--accept-loss", "nothing was exported");
            redis.run("ACL SETUSER default +psync");
            assertThat(dataSet.of(redis.client())).isEqualTo(original);

            assertCutover(follow(cluster, redis.url(), "--replace", "--save", file), meridian, redis);
            assertThat(redis.run("EXISTS last")).isEqualTo("0");
            assertThat(attempt(cluster, redis.url(), "--replace", "--save", file))
                    .contains("already exists");

            String into = "redis://:" + LocalCluster.token("us") + node;
            assertThat(attempt(List.of("import", file, "--into", into, "--flush")))
                    .startsWith("0 ");
            assertThat(dataSet.of(meridian)).isEqualTo(original);
        }
    }

    @Test
    @Tag("long")
    void aSignalDuringTheSaveLeavesTheRedisAsItIs() throws Exception {
        Redis redis = servers.start();
        redis.run("SET last copy");
        assertThat(redis.run("CONFIG SET repl-diskless-sync yes repl-diskless-sync-delay 10"))
                .isEqualTo("OK");
        try (LocalCluster cluster = LocalCluster.start(ONE_NODE, folder)) {
            String file = folder.resolve("old.rdb").toString();
            List<String> args = argsOf(cluster, redis.url(), "--replace", "--save", file);
            args.addFirst("admin");
            ServerProcess export = NodeProcess.start(args, Map.of());
            exports.add(export);
            export.awaitLine(line -> line.contains("saving the keys"));

            export.terminate();

            assertEnds(export, ExitCode.UNAVAILABLE, "nothing was exported");
            assertThat(redis.run("GET last")).isEqualTo("copy");
        }
    }

    @Test
    @Tag("long")
    void aSignalBeforeTheNodeAnswersLeavesTheRedisAsItIs() throws Exception {
        Redis redis = servers.start();
        redis.run("SET last copy");
        try (LocalCluster cluster = LocalCluster.start(ONE_NODE, folder);
                Operator operator = new Operator(cluster, SECRET)) {
            FollowingExport.Plan plan = new FollowingExport.Plan(
                    List.of(asked -> changes(operator, asked)),
                    RedisDeployment.parse(redis.url(), Pems.NONE, Optional.empty()),
                    true,
                    Optional.empty(),
                    Duration.ofSeconds(25));
            FollowingExport export = new FollowingExport(plan, (_, _, _) -> {}, NodeClock.ofSystem());

            export.finish();

            assertThat(export.run().message()).contains("stopped before the export started", "nothing was exported");
            assertThat(redis.run("GET last")).isEqualTo("copy");
        }
    }

    private static Outcome changes(Operator operator, Map<String, String> asked) {
        StringBuilder operation = new StringBuilder(Exports.CHANGES + "?database=default");
        asked.forEach((name, value) -> operation.append("&" + name + "=" + value));
        HttpResponse<String> answer = operator.post("us-1", operation.toString());
        Outcome.State state = Arrays.stream(Outcome.State.values())
                .filter(candidate -> candidate.httpStatus() == answer.statusCode())
                .findFirst()
                .orElseThrow();
        return new Outcome(state, answer.body().strip());
    }

    @Test
    @Tag("long")
    void exportFollowsAFailoverBySentinels() throws Exception {
        Redis master = servers.start();
        Redis replica = servers.startReplicaOf(master);
        master.client().pipeline(List.of("LPUSH earlier 1", "LPOP earlier", "WAIT 1 0"));
        String url = "redis+sentinel://" + servers.startSentinel(master).address() + "/" + RedisServers.MASTER_NAME;
        try (LocalCluster cluster = LocalCluster.start(ONE_NODE, folder);
                Client meridian = clientOf(cluster, "us-1")) {
            write(meridian, "SET gone 1");
            ServerProcess export = follow(cluster, url, "--sentinel-login", ":watch");
            awaitReply(export, replica, "GET gone", "1");

            master.kill();
            write(meridian, "DEL gone", "SET new 1");

            assertCutover(export, meridian, servers.awaitPromoted(replica));
        }
    }
}
