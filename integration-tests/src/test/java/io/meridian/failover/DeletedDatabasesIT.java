// SPDX-License-Identifier: Apache-2.0
package io.meridian.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.proto.DatabaseRecord;
import io.meridian.testkit.Await;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deletes databases that have writes in the folders which a failover has set aside. */
@Tag("long")
final class DeletedDatabasesIT {
    @TempDir
    private Path folder;

    @Test
    void theirLostWritesAreErasedAndThoseOfOthersAreReplayed() throws Exception {
        try (LocalCluster cluster =
                        LocalCluster.start(ClusterPlan.threeRegions(1).with(Tenants.TOKEN_KEY), folder);
                Operator operator = new Operator(cluster)) {
            Tenants tenants = new Tenants(cluster);
            Tenant early = create(tenants, "early", false);
            Tenant late = create(tenants, "late", false);
            Tenant dedicated = create(tenants, "dedicated", true);
            Tenant neighbour = create(tenants, "neighbour", false);
            for (Tenant tenant : List.of(neighbour, dedicated)) {
                try (Client client = tenants.client("us-1", tenant)) {
                    client.run("SET safe v");
                    assertThat(client.run("WAITAOF 1 1 30000")).isEqualTo("[1, 1]");
                }
            }
            cluster.kill("eu-1");
            for (Tenant tenant : List.of(early, late, dedicated, neighbour)) {
                try (Client client = tenants.client("us-1", tenant)) {
                    assertThat(client.run("SET k " + valueOf(tenant))).isEqualTo("OK");
                }
            }
            cluster.kill("us-1");
            cluster.start("eu-1");
            Await.until("the dry run finds the copies in eu", () -> {
                String body =
                        operator.post("ap-1", "fail-over?from=us&to=eu&dry-run").body();
                return body.contains("this would") && !body.contains("CANNOT BE FAILED OVER");
            });
            operator.runUntilDone("ap-1", "fail-over?from=us&to=eu&run=1&accept-loss");

            // One is deleted before its writes are set aside, and two afterwards.
            tenants.on("ap-1").delete(early.uuid());
            cluster.start("us-1");
            Await.until(
                    "the writes are set aside",
                    () -> Stream.of(late, dedicated, neighbour)
                            .allMatch(tenant -> filesWith(tenant).stream().anyMatch(DeletedDatabasesIT::isInReplica)));
            assertThat(filesWith(late)).anyMatch(file -> file.endsWith("writes"));
            tenants.on("ap-1").delete(late.uuid());
            tenants.on("ap-1").delete(dedicated.uuid());

            Await.until(
                    "the dedicated group's folder is gone",
                    () -> filesWith(dedicated).isEmpty());
            Await.until(
                    "only the shared replica has the deleted databases",
                    () -> Stream.of(early, late)
                            .flatMap(tenant -> filesWith(tenant).stream())
                            .allMatch(DeletedDatabasesIT::isInReplica));
            Tenant successor = create(tenants, "late", false);
            assertThat(operator.runUntilDone("us-1", "replay-lost?run=2"))
                    .contains("replayed 1 writes", "the writes of 2 databases are skipped: they have been deleted");
            try (Client own = tenants.client("eu-1", neighbour);
                    Client other = tenants.client("eu-1", successor)) {
                assertThat(own.run("GET k")).isEqualTo(valueOf(neighbour));
                assertThat(other.run("DBSIZE")).isEqualTo("0");
            }
            assertThat(filesWith(neighbour)).anyMatch(DeletedDatabasesIT::isInReplica);
        }
    }

    private static Tenant create(Tenants tenants, String label, boolean isDedicated) {
        DatabaseRecord.Builder draft = Tenants.draft(label, "us");
        draft.getPlacementBuilder().addReadRegions("eu").setDedicated(isDedicated);
        return tenants.create("ap-1", draft);
    }

    private static String valueOf(Tenant tenant) {
        return "value-of-" + tenant.name();
    }

    private static boolean isInReplica(Path file) {
        return file.toString().contains("/replica/");
    }

    /** The set-aside files of node us-1 that contain a database's value. */
    private List<Path> filesWith(Tenant tenant) {
        return Stream.of("lost", "kept", "erased")
                .flatMap(name ->
                        filesIn(folder.resolve("us-1/store").resolve(name).toFile()))
                .filter(file -> contains(file, valueOf(tenant)))
                .toList();
    }

    /** Unlike {@code Files.walk}, this tolerates folders that the node deletes meanwhile. */
    private static Stream<Path> filesIn(File file) {
        File[] children = file.listFiles();
        return children == null ? Stream.of(file.toPath()) : Stream.of(children).flatMap(DeletedDatabasesIT::filesIn);
    }

    private static boolean contains(Path file, String text) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1).contains(text);
        } catch (IOException _) {
            return false;
        }
    }
}
