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
import io.meridian.server.CommandLines;
import io.meridian.store.Replica;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up and restores a group in which the only file of a sleeping database is damaged. */
final class DamagedSleeperIT {
    @TempDir
    private Path folder;

    @Test
    @Tag("long")
    void theOtherDatabasesAreRestoredAndTheDamagedOneNeverSeemsEmpty() throws Exception {
        restoreWithDamage(true);
    }

    @Test
    @Tag("long")
    void aDatabaseThatTheLogStillHasIsRestoredWhole() throws Exception {
        restoreWithDamage(false);
    }

    private void restoreWithDamage(boolean isInSnapshot) throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us"), 1, 0, "")
                .with(ManagementClient.SETTINGS)
                .with("backup: {folder: " + Files.createDirectories(folder.resolve("saved")) + "}");
        Tenant damaged;
        Tenant neighbour;
        String[] made;
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"))) {
            Placements placements = new Placements(cluster, "us-1");
            damaged = placements.create("damaged", "us");
            neighbour = placements.create("neighbour", "us");
            assertThat(backUp(cluster).status()).isZero();
            assertThat(run(cluster, damaged, "SET k " + "v".repeat(10_000))).isEqualTo("OK");
            assertThat(run(cluster, neighbour, "SET k kept")).isEqualTo("OK");
            Replica replica = cluster.node("us-1").store().replica("us/0").orElseThrow();
            Await.until("it sleeps", () -> replica.sleep().sleep(damaged.id()).isEmpty());
            if (isInSnapshot) {
                Await.until("a snapshot has its file", () -> {
                    CompletableFuture<Boolean> saved = new CompletableFuture<>();
                    replica.snapshot(saved::complete);
                    return saved.join();
                });
            }
            try (Stream<Path> files = Files.walk(folder.resolve("old"))) {
                for (Path file : files.filter(path -> path.toString().contains("/db-" + damaged.id() + "-"))
                        .toList()) {
                    Files.writeString(file, "damaged");
                }
            }

            Program.Result backup = backUp(cluster);

            assertThat(backup.status()).as(backup.output()).isZero();
            assertThat(backup.output().contains("lacks the sleeping databases [" + damaged.id()))
                    .isEqualTo(isInSnapshot);
            made = backup.output()
                    .lines()
                    .filter(line -> line.startsWith("us/0"))
                    .findFirst()
                    .orElseThrow()
                    .split(" +");
        }

        try (LocalCluster cluster = LocalCluster.start(plan.with("cluster: next"), folder.resolve("new"), List.of())) {
            Path config = Files.writeString(folder.resolve("next.yaml"), cluster.configuration("us-1"));
            String[] options = {"--config", config.toString(), "--from-cluster", "test", "--backup", made[1]};
            assertThat(admin("check-backup", options).status()).isEqualTo(isInSnapshot ? 65 : 0);
            Program.Result restored = admin("restore", options);
            assertThat(restored.status()).as(restored.output()).isZero();
            cluster.start("us-1");

            Await.until("the neighbour is served", () -> "kept".equals(tryRun(cluster, neighbour, "GET k")));
            assertThat(run(cluster, damaged, "STRLEN k")).contains(isInSnapshot ? "MISCONF" : "10000");
        }
    }

    private static String tryRun(LocalCluster cluster, Tenant tenant, String line) {
        try {
            return run(cluster, tenant, line);
        } catch (AssertionError | RuntimeException starting) {
            return starting.toString();
        }
    }

    private static String run(LocalCluster cluster, Tenant tenant, String line) {
        try (Client client = new Tenants(cluster).client("us-1", tenant)) {
            return client.run(line);
        }
    }

    private static Program.Result backUp(LocalCluster cluster) {
        return admin("backup", "--group", "us/0", "--admin", cluster.adminUrl("us-1"), "--admin-token", "root-key");
    }

    private static Program.Result admin(String command, String... options) {
        List<String> line = new ArrayList<>(List.of("admin", command));
        line.addAll(List.of(options));
        StringWriter out = new StringWriter();
        return new Program.Result(CommandLines.run(line, out), out.toString());
    }
}
