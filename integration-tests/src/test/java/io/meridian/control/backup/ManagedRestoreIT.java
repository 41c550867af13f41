// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Placements;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.engine.apply.SnapshotReader;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.Topology;
import io.meridian.server.CommandLines;
import io.meridian.store.Replica;
import io.meridian.store.backup.GroupFiles;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores clusters that have created, adopted and sleeping databases, in groups that no configuration names. */
final class ManagedRestoreIT {
    private static final String VALUE = "v".repeat(10_000);

    @TempDir
    private Path folder;

    private ClusterPlan planOf(List<String> regions, int nodesPerRegion) throws IOException {
        return new ClusterPlan(regions, nodesPerRegion, 0, "")
                .with(ManagementClient.SETTINGS)
                .with("backup: {archive-interval: 100ms, folder: " + Files.createDirectories(folder.resolve("saved"))
                        + "}");
    }

    @Test
    void afterAKeyRotationTheNextBackupNeedsOnlyTheNewKey() throws Exception {
        String oldKey = "1".repeat(64);
        String newKey = "2".repeat(64);
        Path saved = Files.createDirectories(folder.resolve("saved"));
        Path keys = Files.writeString(folder.resolve("keys"), oldKey);
        ClusterPlan plan = new ClusterPlan(List.of("us"), 1, 0, "")
                .with(ManagementClient.SETTINGS)
                .with("backup: {archive-interval: 100ms, folder: " + saved + ", key-file: " + keys + "}");
        Tenant sleeper;
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"))) {
            Placements placements = new Placements(cluster, "us-1");
            sleeper = placements.create("sleeper", "us");
            assertThat(run(cluster, "us-1", sleeper, "SET k " + VALUE)).isEqualTo("OK");
            sleep(cluster, "us-1", placements.groupOf(sleeper), sleeper);
            backUp(cluster);

            cluster.stop("us-1");
            Files.writeString(keys, newKey + "\n" + oldKey);
            cluster.start("us-1");
            awaitReady(cluster, "us-1");
            assertThat(cluster.node("us-1").store().isAsleep(sleeper.id())).isTrue();
            backUp(cluster);
            try (Client client = cluster.client("us-1")) {
                assertThat(client.run("SET archived yes")).isEqualTo("OK");
            }
        }

        try (LocalCluster cluster = LocalCluster.start(plan.with("cluster: next"), folder.resolve("new"), List.of())) {
            // The old key alone must not silently restore the earlier backup.
            for (String wrong : List.of(oldKey, "3".repeat(64))) {
                Files.writeString(keys, wrong);
                Program.Result refused = admin(cluster, "us-1", "restore");
                assertThat(refused.status()).as(refused.output()).isNotZero();
                assertThat(refused.output())
                        .contains("is encrypted with key "
                                + BackupKey.parseAll(newKey).getFirst());
            }

            Files.writeString(keys, newKey);
            restore(cluster, "us-1");
            cluster.start("us-1");
            awaitReady(cluster, "us-1");
            assertThat(run(cluster, "us-1", sleeper, "STRLEN k")).isEqualTo("10000");
            try (Client client = cluster.client("us-1")) {
                assertThat(client.run("GET archived")).isEqualTo("yes");
            }
        }
    }

    @Test
    @Tag("long")
    void databasesTeamsAndKeysComeBackWithTheirGroupsAndSleepersStayAsleep() throws Exception {
        ClusterPlan plan = planOf(List.of("us"), 1);
        Tenant sleeper;
        Tenant touched;
        Tenant dedicated;
        String key;
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"))) {
            Placements placements = new Placements(cluster, "us-1");
            sleeper = placements.create("sleeper", "us");
            touched = placements.create("touched", "us");
            dedicated = placements.createDedicated("dedicated", "us");
            for (Tenant tenant : List.of(sleeper, touched, dedicated)) {
                assertThat(run(cluster, "us-1", tenant, "SET k " + VALUE)).isEqualTo("OK");
                sleep(cluster, "us-1", placements.groupOf(tenant), tenant);
            }
            var _ = new Tenants(cluster).on("us-1").adopt("default", "alice", false);
            ManagementClient alice = ManagementClient.of(cluster, "us-1", "alice");
            var _ = alice.post("/v2/team", "{'team_name':'shop'}").ok();
            key = alice.post("/v2/api-key", "{'name':'ci'}").ok().get("api_key").asText();
            backUp(cluster);
            assertThat(cluster.node("us-1").store().isAsleep(sleeper.id())).isTrue();

            // Only the archive has these.
            assertThat(run(cluster, "us-1", touched, "APPEND k +")).isEqualTo("10001");
            try (Client client = cluster.client("us-1")) {
                assertThat(client.run("SET adopted yes")).isEqualTo("OK");
            }
        }

        try (LocalCluster cluster = LocalCluster.start(plan.with("cluster: next"), folder.resolve("new"), List.of())) {
            // An adopted database needs no place in the file.
            cluster.editConfiguration(
                    "us-1",
                    text -> text.replace("  default:\n    id: 0", "  other:\n    id: 7")
                            .replace("token-us", "token-other"));
            assertThat(admin(cluster, "us-1", "check-backup").status()).isZero();
            restore(cluster, "us-1");
            restore(cluster, "us-1");
            cluster.start("us-1");
            awaitReady(cluster, "us-1");

            for (Tenant tenant : List.of(sleeper, touched, dedicated)) {
                assertThat(cluster.node("us-1").store().isAsleep(tenant.id()))
                        .as(tenant.name())
                        .isTrue();
                assertThat(run(cluster, "us-1", tenant, "STRLEN k"))
                        .isEqualTo(tenant.equals(touched) ? "10001" : "10000");
            }
            Placements placements = new Placements(cluster, "us-1");
            assertThat(placements.locationOf(dedicated).isDedicated()).isTrue();
            assertThat(placements.groupOf(placements.createDedicated("later", "us")))
                    .isEqualTo("us/2");
            try (Client client = cluster.client("us-1")) {
                assertThat(client.run("GET adopted")).isEqualTo("yes");
            }
            ManagementClient withKey =
                    ManagementClient.of(cluster, "us-1", "alice").as("alice", key);
            assertThat(withKey.get("/v2/teams").ok().findValuesAsText("team_name"))
                    .containsExactly("shop");
            assertThat(folder.resolve("new/us-1/store/restored-groups")).isEmptyDirectory();
        }

        try (Stream<Path> files = Files.walk(folder.resolve("saved/test"))) {
            Path file = files.filter(path -> path.toString().contains("/db-" + sleeper.id() + "-"))
                    .findFirst()
                    .orElseThrow();
            Files.writeString(file, "damaged");
        }
        try (LocalCluster cluster =
                LocalCluster.start(plan.with("cluster: third"), folder.resolve("third"), List.of())) {
            for (String command : List.of("check-backup", "restore")) {
                Program.Result refused = admin(cluster, "us-1", command);
                assertThat(refused.status()).isEqualTo(65);
                assertThat(refused.output()).contains("is damaged", "sleeping database " + sleeper.id());
            }
        }
    }

    @Test
    @Tag("long")
    void movedDatabasesAndTheCatalogSurviveAnotherMetadataGroup() throws Exception {
        ClusterPlan plan = planOf(List.of("us"), 3);
        Tenant moved;
        Tenant remote;
        Tenant deleted;
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"))) {
            cluster.startNew(false, "eu-1");
            List<String> addRegion = List.of(
                    "admin",
                    "add-region",
                    "eu",
                    "eu-1=" + cluster.peer("eu-1"),
                    "--admin",
                    cluster.adminUrl("us-1"),
                    "--admin-token",
                    "root-key");
            Await.until("the region is added", () -> CommandLines.run(addRegion).status() == 0);
            Placements placements = new Placements(cluster, "us-1");
            moved = placements.create("moved", "us", "eu");
            deleted = placements.createDedicated("deleted", "us");
            remote = placements.createDedicated("remote", "eu");
            for (Tenant tenant : List.of(moved, remote, deleted)) {
                assertThat(run(cluster, "us-1", tenant, "SET k " + tenant.name()))
                        .isEqualTo("OK");
            }
            placements.setReadRegions(moved);
            assertThat(placements.awaitPlaced(moved).readRegions()).isEmpty();
            var _ = ManagementClient.of(cluster, "us-1", "alice")
                    .post("/v2/team", "{'team_name':'shop'}")
                    .ok();
            backUp(cluster);
            new Tenants(cluster).on("us-1").delete(deleted.uuid());
            backUp(cluster);
        }

        try (LocalCluster cluster =
                LocalCluster.start(plan.with("cluster: next"), folder.resolve("alone"), List.of())) {
            assertThat(admin(cluster, "us-1", "restore", "--dry-run").output())
                    .contains("'" + remote.name() + "' is in group eu/1, but the configuration lacks the region eu");
        }

        // Region eu is an initial one now, so eu/0 becomes the metadata group.
        ClusterPlan both = planOf(List.of("us", "eu"), 2).with("cluster: next");
        try (LocalCluster cluster = LocalCluster.start(both, folder.resolve("new"), List.of())) {
            for (String node : both.nodes()) {
                restore(cluster, node);
            }
            for (String node : both.nodes()) {
                cluster.start(node);
            }
            both.nodes().forEach(node -> awaitReady(cluster, node));

            for (String node : List.of("us-2", "eu-1")) {
                for (Tenant tenant : List.of(moved, remote)) {
                    new Tenants(cluster).awaitServed(node, tenant);
                    Await.until(
                            node + " reads " + tenant.name(),
                            () -> run(cluster, node, tenant, "GET k").equals(tenant.name()));
                }
                assertThat(new Tenants(cluster).knowsToken(node, deleted.token()))
                        .isFalse();
            }
            Placements placements = new Placements(cluster, "us-1");
            placements.awaitHolders(placements.groupOf(moved), "us-1", "us-2");
            assertThat(ManagementClient.of(cluster, "us-1", "alice")
                            .get("/v2/teams")
                            .ok()
                            .findValuesAsText("team_name"))
                    .containsExactly("shop");
        }
    }

    @Test
    @Tag("long")
    void theMetadataGroupsArchiveAndBackupShowWhereADatabaseWasCreated() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(planOf(List.of("us"), 1), folder.resolve("old"))) {
            GroupFiles files = new GroupFiles(
                    Targets.openToRead(
                            new BackupSettings.Folder(folder.resolve("saved")), BackupSettings.Encryption.NONE),
                    "test",
                    "us/0");
            backUp(cluster);
            long before = System.currentTimeMillis();
            Tenant tenant = new Placements(cluster, "us-1").createDedicated("dedicated", "us");

            Await.until("the archive shows it", () -> createdIn("us/1", files).contains(tenant.id()));
            backUp(cluster);
            assertThat(createdIn("us/1", files)).containsExactly(tenant.id());
            assertThat(createdIn("us/0", files)).isEmpty();

            new Tenants(cluster).on("us-1").delete(tenant.uuid());
            new Placements(cluster, "us-1").awaitRemoved("us/1");
            backUp(cluster);
            assertThat(KnownMoves.createdIn("us/1", List.of(KnownMoves.read(files, before))))
                    .as("a restore to before the creation of a deleted database")
                    .containsExactly(tenant.id());
        }
    }

    @Test
    @Tag("long")
    void databasesSurviveARegionAgainOrTheRestoreNamesThem() throws Exception {
        ClusterPlan plan = planOf(List.of("us", "eu", "ap"), 1);
        Tenant shop;
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"), List.of())) {
            for (String node : plan.nodes()) {
                cluster.editConfiguration(
                        node, file -> file.replace("    home: us\n", "    home: us\n    survive: region\n"));
                cluster.start(node);
            }
            awaitSurvival(cluster, "default +region +region");
            Placements placements = new Placements(cluster, "us-1");
            shop = placements.createDedicated("shop", "us", "eu", "ap");
            placements.change(shop, placement -> placement.setSurvivesRegion(true));
            assertThat(placements.awaitPlaced(shop).survivesRegion()).isTrue();
            assertThat(run(cluster, "us-1", shop, "SET k v")).isEqualTo("OK");
            backUp(cluster);
        }

        try (LocalCluster cluster = LocalCluster.start(plan.with("cluster: next"), folder.resolve("new"), List.of())) {
            String note = "add 'survive: region' for any that should survive more: default";
            assertThat(admin(cluster, "us-1", "restore", "--dry-run").output()).contains(note);
            assertThat(admin(cluster, "us-1", "restore").output()).contains(note);
            for (String node : plan.nodes()) {
                restore(cluster, node);
                cluster.start(node);
            }
            awaitSurvival(cluster, shop.name() + " +region +region");
            cluster.kill("us-1");
            Await.until(
                    "another region writes",
                    () -> run(cluster, "eu-1", shop, "GETSET k v").equals("v"));
        }
    }

    @Test
    @Tag("long")
    void groupsThatNoNodeCanHoldTogetherAreRestoredOnDifferentNodes() throws Exception {
        List<Tenant> tenants = new ArrayList<>();
        List<Integer> megabytes = List.of(18, 2, 16, 2);
        try (LocalCluster cluster = LocalCluster.start(planOf(List.of("us"), 1), folder.resolve("old"))) {
            Placements placements = new Placements(cluster, "us-1");
            for (int size : megabytes) {
                tenants.add(
                        tenants.isEmpty()
                                ? placements.create("shared", "us")
                                : placements.createDedicated("db-" + tenants.size(), "us"));
                assertThat(run(cluster, "us-1", tenants.getLast(), "SETRANGE k " + (size << 20) + " v"))
                        .isEqualTo(String.valueOf((size << 20) + 1));
            }
            backUp(cluster);
        }

        ClusterPlan plan = planOf(List.of("us"), 6)
                .with("cluster: next\nlimits.maxmemory: 28MiB\nplacement: {rebalance: true, rebalance-interval: 1m}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("new"), List.of())) {
            for (String node : plan.nodes()) {
                restore(cluster, node);
            }
            for (String node : plan.nodes()) {
                cluster.start(node);
            }
            plan.nodes().forEach(node -> awaitReady(cluster, node));

            Topology topology = cluster.node("us-1").topology();
            assertThat(topology.group(GroupId.parse("us/0")).nodes())
                    .doesNotContainAnyElementsOf(
                            topology.group(GroupId.parse("us/2")).nodes());
            for (int i = 0; i < tenants.size(); i++) {
                assertThat(run(cluster, "us-1", tenants.get(i), "STRLEN k"))
                        .isEqualTo(String.valueOf((megabytes.get(i) << 20) + 1));
            }
        }
    }

    private static void awaitSurvival(LocalCluster cluster, String row) {
        Await.until("the doctor lists " + row, () -> {
            StringWriter out = new StringWriter();
            var _ = CommandLines.run(
                    List.of(
                            "admin",
                            "doctor",
                            "--databases",
                            "--admin",
                            cluster.adminUrl("us-1"),
                            "--admin-token",
                            "root-key"),
                    out);
            return Pattern.compile(row).matcher(out.toString()).find();
        });
    }

    private static Set<Integer> createdIn(String group, GroupFiles files) {
        try {
            return KnownMoves.createdIn(group, List.of(KnownMoves.read(files, Long.MAX_VALUE)));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Test
    @Tag("long")
    void anOperatorCannotMoveADatabaseWhoseRestoredGroupHasYetToStart() throws Exception {
        ClusterPlan plan = planOf(List.of("us"), 2);
        Tenant moved;
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"))) {
            Placements placements = new Placements(cluster, "us-1");
            moved = placements.create("moved", "us");
            assertThat(run(cluster, "us-1", moved, "SET k v")).isEqualTo("OK");
            placements.change(moved, placement -> placement.setDedicated(true));
            assertThat(placements.awaitPlaced(moved).isDedicated()).isTrue();
            backUp(cluster);
        }

        try (LocalCluster cluster = LocalCluster.start(plan.with("cluster: next"), folder.resolve("new"), List.of())) {
            restore(cluster, "us-1");
            assertThat(admin(cluster, "us-2", "restore", "--group", "us/0").status())
                    .isZero();
            cluster.start("us-1");
            cluster.start("us-2");
            awaitReady(cluster, "us-2");

            List<String> move = List.of(
                    "admin",
                    "move-database",
                    moved.name(),
                    "--to",
                    "us/0",
                    "--admin",
                    cluster.adminUrl("us-2"),
                    "--admin-token",
                    "root-key");
            StringWriter refusal = new StringWriter();
            assertThat(CommandLines.run(move, refusal)).isEqualTo(69);
            assertThat(refusal.toString()).contains("the restored group us/1, which has yet to start");
        }
    }

    @Test
    @Tag("long")
    void aFirstGroupFromBeforeTheCreationDoesNotServeADatabaseThatHasMovedOn() throws Exception {
        ClusterPlan plan = planOf(List.of("us", "eu", "ap"), 1);
        Path ofFirstGroup = folder.resolve("saved/test/eu/0");
        List<Path> early;
        Tenant moved;
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"))) {
            backUp(cluster);
            early = filesIn(ofFirstGroup);
            moved = new Placements(cluster, "eu-1").create("moved", "eu", "ap", "us");
            assertThat(moved.record().getFirstGroup()).isEqualTo("eu/0");
            assertThat(run(cluster, "eu-1", moved, "SET k v")).isEqualTo("OK");
            String move = "admin move-database %s --to us/0 --pause-ms 20000 --admin %s --admin-token root-key"
                    .formatted(moved.name(), cluster.adminUrl("eu-1"));
            Program.Result result = CommandLines.run(List.of(move.split(" ")));
            assertThat(result.status()).as(result.output()).isZero();
        }
        for (Path file : filesIn(ofFirstGroup)) {
            if (!early.contains(file)) {
                Files.delete(file);
            }
        }

        try (LocalCluster cluster = LocalCluster.start(plan.with("cluster: next"), folder.resolve("new"), List.of())) {
            for (String node : plan.nodes()) {
                restore(cluster, node);
            }
            cluster.start("ap-1");
            cluster.start("eu-1");
            Await.until("eu-1 has started", () -> cluster.isServing("eu-1"));
            new Tenants(cluster).awaitServed("eu-1", moved);

            assertThat(run(cluster, "eu-1", moved, "GET k")).startsWith("-TRYAGAIN the database was restored");

            cluster.start("us-1");
            Await.until(
                    "its owner serves it",
                    () -> run(cluster, "eu-1", moved, "GET k").equals("v"));
            assertThat(folder.resolve("new/eu-1/store/lost")).doesNotExist();
        }
    }

    /** The second group's backup is from after the database has left it, and the third's from before it arrived. */
    @Test
    @Tag("long")
    void aFirstGroupFromBeforeTheCreationIsContestedAfterTwoMoves() throws Exception {
        ClusterPlan plan = planOf(List.of("us", "eu", "ap"), 1);
        Path ofFirstGroup = folder.resolve("saved/test/eu/0");
        List<Path> early;
        Tenant moved;
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"))) {
            backUp(cluster);
            early = filesIn(ofFirstGroup);
            moved = new Placements(cluster, "eu-1").create("moved", "eu", "ap", "us");
            assertThat(moved.record().getFirstGroup()).isEqualTo("eu/0");
            for (String region : List.of("ap", "us")) {
                String move = "admin move-database %s --to %s/0 --pause-ms 20000 --admin %s --admin-token root-key"
                        .formatted(moved.name(), region, cluster.adminUrl("eu-1"));
                Program.Result result = CommandLines.run(List.of(move.split(" ")));
                assertThat(result.status()).as(result.output()).isZero();
            }
            Await.until("the second group has deleted its copy", () -> {
                KeyOwnership left = cluster.replica("ap-1", "ap")
                        .ownerships()
                        .get(moved.record().getId());
                return left != null && !left.servesAny() && left.stage() == KeyOwnership.Stage.SETTLED;
            });
            String backup =
                    "admin backup --group ap/0 --admin %s --admin-token root-key".formatted(cluster.adminUrl("ap-1"));
            assertThat(CommandLines.run(List.of(backup.split(" "))).status()).isZero();
        }
        for (Path file : filesIn(ofFirstGroup)) {
            if (!early.contains(file)) {
                Files.delete(file);
            }
        }

        try (LocalCluster cluster = LocalCluster.start(plan.with("cluster: next"), folder.resolve("new"), List.of())) {
            restore(cluster, "eu-1");
        }

        try (InputStream in =
                Files.newInputStream(folder.resolve("new/eu-1/store/groups/g-eu_002f0/restored/keyspace"))) {
            assertThat(SnapshotReader.read(in, AllCommands.TABLE, Runnable::run)
                            .ownerships()
                            .get(moved.record().getId()))
                    .isNotNull()
                    .matches(ownership -> ownership.contenders().contains("us/0"));
        }
    }

    @Test
    @Tag("long")
    void aDatabaseThatWasCreatedAndMovedAfterTheRestorePointDoesNotKeepItsFirstGroup() throws Exception {
        ClusterPlan plan = planOf(List.of("us", "eu"), 1).with("placement: {empty-group-timeout: 5s}");
        Tenant early;
        Instant point;
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"))) {
            Placements placements = new Placements(cluster, "us-1");
            early = placements.create("early", "us");
            assertThat(run(cluster, "us-1", early, "SET k v")).isEqualTo("OK");
            backUp(cluster);
            point = Instant.now().plusSeconds(1);
            Await.until("the point has passed", () -> Instant.now().isAfter(point.plusSeconds(1)));
            Tenant late = placements.create("late", "us");
            assertThat(late.record().getFirstGroup()).isEqualTo(early.record().getFirstGroup());
            placements.change(late, placement -> placement.setDedicated(true));
            assertThat(placements.awaitPlaced(late).isDedicated()).isTrue();
            backUp(cluster);
        }

        try (LocalCluster cluster = LocalCluster.start(plan.with("cluster: next"), folder.resolve("new"), List.of())) {
            for (String node : plan.nodes()) {
                Program.Result restored = admin(cluster, node, "restore", "--time", point.toString());
                assertThat(restored.status()).as(restored.output()).isZero();
                cluster.start(node);
            }
            awaitReady(cluster, "us-1");
            Await.until(
                    "the early database is served",
                    () -> run(cluster, "us-1", early, "GET k").equals("v"));
            backUp(cluster);

            new Tenants(cluster).on("us-1").delete(early.uuid());

            new Placements(cluster, "us-1").awaitRemoved(early.record().getFirstGroup());
        }
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    @Test
    @Tag("long")
    void aSleepingCreatedDatabaseIsExportedWithoutWakingAndImportedIntoAnother() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(planOf(List.of("us"), 1), folder)) {
            Tenant from = new Tenants(cluster).create("us-1", "from");
            Tenant to = new Tenants(cluster).create("us-1", "to");
            for (Tenant tenant : List.of(from, to)) {
                assertThat(run(cluster, "us-1", tenant, "SET " + tenant.name() + " " + VALUE))
                        .isEqualTo("OK");
                sleep(cluster, "us-1", "us/0", tenant);
            }
            String file = folder.resolve("from.rdb").toString();

            Program.Result exported = CommandLines.run(List.of(
                    "admin",
                    "export",
                    "--admin",
                    cluster.adminUrl("us-1"),
                    "--admin-token",
                    "root-key",
                    "--database",
                    from.name(),
                    file));
            assertThat(exported.status()).as(exported.output()).isZero();
            assertThat(cluster.node("us-1").store().isAsleep(from.id())).isTrue();

            Program.Result imported = CommandLines.run(List.of(
                    "admin",
                    "import",
                    file,
                    "--flush",
                    "--into",
                    "redis://default:" + to.token() + "@127.0.0.1:"
                            + cluster.resp("us-1").getPort()));
            assertThat(imported.status()).as(imported.output()).isZero();
            assertThat(run(cluster, "us-1", to, "KEYS *")).isEqualTo("[" + from.name() + "]");
        }
    }

    private static String run(LocalCluster cluster, String node, Tenant tenant, String line) {
        try (Client client = new Tenants(cluster).client(node, tenant)) {
            return client.run(line);
        }
    }

    private static void sleep(LocalCluster cluster, String node, String group, Tenant tenant) {
        Replica replica = cluster.node(node).store().replica(group).orElseThrow();
        Await.until(
                tenant.name() + " sleeps",
                () -> replica.sleep().sleep(tenant.id()).isEmpty());
    }

    private static void awaitReady(LocalCluster cluster, String node) {
        ManagementClient admin = new ManagementClient(cluster.adminUrl(node), Map.of());
        Await.until(
                () -> node + " is ready: " + admin.get("/readyz").body(),
                () -> admin.get("/readyz").status() == 200);
    }

    /** Backs up every group through one of its voters. The attempt fails for a group that is being removed. */
    private static void backUp(LocalCluster cluster) {
        Await.until(
                "all groups are backed up",
                () -> cluster.node("us-1").topology().groups().stream()
                        .map(group -> List.of(
                                "admin",
                                "backup",
                                "--group",
                                group.id().toString(),
                                "--admin",
                                cluster.adminUrl(group.voters().getFirst().name()),
                                "--admin-token",
                                "root-key"))
                        .allMatch(line -> CommandLines.run(line).status() == 0));
    }

    private void restore(LocalCluster cluster, String node) throws IOException {
        Program.Result restored = admin(cluster, node, "restore");
        assertThat(restored.status()).as(restored.output()).isZero();
    }

    private Program.Result admin(LocalCluster cluster, String node, String... args) throws IOException {
        Path config = Files.writeString(Files.createTempFile(folder, node, ".yaml"), cluster.configuration(node));
        List<String> line = new ArrayList<>(List.of("admin"));
        line.addAll(List.of(args));
        line.addAll(List.of("--config", config.toString(), "--from-cluster", "test"));
        StringWriter out = new StringWriter();
        int status = CommandLines.run(line, out);
        return new Program.Result(status, out.toString());
    }
}
