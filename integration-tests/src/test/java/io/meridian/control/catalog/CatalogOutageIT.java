// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import static io.meridian.control.catalog.ManagedDatabasesIT.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.records.RecordFile;
import io.meridian.control.records.RecordStore;
import io.meridian.engine.family.catalog.DatabaseStatus;
import io.meridian.proto.DatabaseRecord;
import io.meridian.testkit.Await;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Managed databases while nodes are down, outdated or without replicas. Region ap has the metadata group. */
@Tag("long")
final class CatalogOutageIT {
    private static final ClusterPlan PLAN =
            new ClusterPlan(List.of("ap", "eu"), 1, 0, "").with("timeouts: {request: 2s}");

    @TempDir
    private Path folder;

    @Test
    void aNodeServesItsDatabasesWithoutTheMetadataGroupAndTrustsItsNewestCopy() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder)) {
            Tenants tenants = new Tenants(cluster);
            Tenant plain = tenants.create("eu-1", "plain", "eu");
            Tenant leaked = tenants.create("eu-1", "leaked", "eu");
            Tenant deleted = tenants.create("eu-1", "deleted", "eu");
            Path file = folder.resolve("eu-1").resolve(RecordFile.NAME);
            cluster.stop("eu-1");
            byte[] stale = Files.readAllBytes(file);
            cluster.ensureRunning("eu-1");
            Tenant late = tenants.create("eu-1", "late", "eu");
            Tenant rotated = Tenant.of(tenants.on("eu-1").rotateTokens(leaked.uuid()));
            tenants.on("eu-1").delete(deleted.uuid());
            cluster.kill("ap-1");
            cluster.stop("eu-1");
            // The node has lost its replica of the metadata group, and the end of its copy of the records.
            Files.write(file, stale);
            Files.move(folder.resolve("eu-1/store/groups/g-ap_002f0"), folder.resolve("lost"));

            cluster.start("eu-1");

            assertThat(tenants.knowsToken("eu-1", plain.token())).isTrue();
            tenants.awaitServed("eu-1", late);
            tenants.awaitServed("eu-1", rotated);
            Await.until("the deletion is known", () -> !tenants.knowsToken("eu-1", deleted.token()));
            assertThat(tenants.knowsToken("eu-1", leaked.token())).isFalse();
            try (Client client = tenants.client("eu-1", plain)) {
                assertThat(client.run("SET k v")).isEqualTo("OK");
            }
            assertThat(tenants.find("eu-1", plain.uuid())).isPresent();
            assertFails(Kind.UNAVAILABLE, "ap/0", () -> tenants.on("eu-1").delete(plain.uuid()));
        }
    }

    @Test
    void theLeaderFinishesOrUndoesWhatWasInterrupted() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder)) {
            Tenants tenants = new Tenants(cluster);
            ManagedDatabases databases = tenants.on("ap-1");
            Tenant deleted = tenants.create("ap-1", "deleted", "eu");
            CatalogRecoveryIT.write(tenants, "ap-1", deleted);
            AtomicInteger hookRuns = new AtomicInteger();
            databases.beforeDrop(record -> {
                if (hookRuns.incrementAndGet() == 1) {
                    throw new IOException("the backup target is down");
                }
            });
            assertFails(Kind.UNKNOWN, "the backup target is down", () -> databases.delete(deleted.uuid()));
            assertThat(tenants.knowsToken("ap-1", deleted.token())).isFalse();
            assertThat(cluster.replica("eu-1", "eu").moveSource().size(deleted.id()))
                    .isOne();
            // These are the states that a node leaves behind if it dies before or after it has opened a database.
            DatabaseRecord unopened = writeCreating(cluster, deleted.record(), "unopened", 1_000);
            DatabaseRecord opened = writeCreating(cluster, deleted.record(), "opened", 1_001).toBuilder()
                    .setState(DatabaseRecord.State.ACTIVE)
                    .setRevision(RecordRules.FIRST_ACTIVE_REVISION)
                    .build();
            new GroupRecords(cluster.node("ap-1").catalog().groups()).open(opened, List.of("eu/0"), new HashMap<>());
            cluster.kill("eu-1");
            DatabaseRecord.Builder refused = Tenants.draft("refused", "eu");
            refused.getPlacementBuilder().addReadRegions("ap");
            assertFails(Kind.UNAVAILABLE, "eu", () -> databases.create(refused.build(), ""));

            cluster.ensureRunning("eu-1");

            Await.until(
                    "only the opened database is left",
                    () -> databases.records().all().toList().equals(List.of(opened)));
            assertThat(databases.records().isGone(unopened.getId())).isTrue();
            assertThat(cluster.replica("eu-1", "eu").moveSource().size(deleted.id()))
                    .isZero();
            assertThat(hookRuns).hasValueGreaterThan(1);
            assertThat(tenants.create("ap-1", refused).record().getLabel()).isEqualTo("refused");
        }
    }

    @Test
    void duringAnOutageTheDoctorReportsOnlyTheChangesThatTheGroupLacks() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder);
                Operator operator = new Operator(cluster)) {
            Tenants tenants = new Tenants(cluster);
            Tenant created = tenants.create("ap-1", "created", "eu");
            Tenant rotated = tenants.create("ap-1", "rotated", "eu");
            Tenant changed = tenants.create("ap-1", "changed", "eu");
            var _ = tenants.on("ap-1").rotateTokens(rotated.uuid());
            long index = cluster.replica("eu-1", "eu").appliedIndex();
            Await.until(
                    "ap-1 has the rotation", () -> cluster.replica("ap-1", "eu").appliedIndex() >= index);
            // The leader checks each change a few seconds later, and then gets no answer.
            cluster.kill("eu-1");
            DatabaseRecord later = changed.record().toBuilder()
                    .setRevision(changed.record().getRevision() + 1)
                    .build();
            cluster.node("ap-1")
                    .catalog()
                    .records()
                    .change(batch -> DatabaseRecords.write(batch, later, NodeClock.ofSystem()));

            Await.until(
                    "the unfinished change is reported",
                    () -> operator.post("ap-1", "doctor").body().contains("a change of database " + changed.name()));
            assertThat(operator.post("ap-1", "doctor").body())
                    .doesNotContain("a change of database " + created.name(), "a change of database " + rotated.name());
        }
    }

    private static DatabaseRecord writeCreating(LocalCluster cluster, DatabaseRecord like, String label, int idOffset) {
        DatabaseRecord record = like.toBuilder()
                .setId(like.getId() + idOffset)
                .setUuid(label)
                .setName(label)
                .setLabel(label)
                .clearUsers()
                .setState(DatabaseRecord.State.CREATING)
                .setRevision(1)
                .build();
        cluster.node("ap-1")
                .catalog()
                .records()
                .change(batch -> DatabaseRecords.write(batch, record, NodeClock.ofSystem()));
        return record;
    }

    @Test
    void aNodeWithoutAReplicaFollowsTheRecordsAndCatchesUpAfterManyDeletions() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(new ClusterPlan(List.of("ap", "eu"), 2, 0, ""), folder);
                Operator operator = new Operator(cluster)) {
            operator.runUntilDone("ap-1", "limit-replicas?region=eu&count=1&run=1");
            List<String> remote = cluster.plan().nodesOf("eu");
            Await.until(
                    "a node has no replica",
                    () -> remote.stream()
                            .anyMatch(node -> !cluster.node(node).router().hasReplica("ap/0")));
            String bare = remote.stream()
                    .filter(node -> !cluster.node(node).router().hasReplica("ap/0"))
                    .findFirst()
                    .orElseThrow();
            Tenants tenants = new Tenants(cluster);
            // Tenants.create waits for all nodes, and never makes them fetch.
            Tenant first = tenants.create("ap-1", "first");
            Tenant second = tenants.create("ap-1", "second");
            CatalogRecoveryIT.write(tenants, bare, tenants.create(bare, "third"));

            cluster.stop(bare);
            tenants.on("ap-1").delete(first.uuid());
            RecordStore records = cluster.node("ap-1").catalog().records();
            for (int round = 0; round < 5; round++) {
                List<String> keys =
                        IntStream.range(0, 1_000).mapToObj(i -> "test/" + i).toList();
                records.change(batch -> keys.forEach(key -> batch.put(key, ByteString.copyFromUtf8(key))));
                records.change(batch -> keys.forEach(batch::delete));
            }
            cluster.ensureRunning(bare);

            RecordStore followed = cluster.node(bare).catalog().records();
            Await.until("the node has all records", () -> followed.list("").equals(records.list("")));
            Await.until("the deletion is known", () -> !tenants.knowsToken(bare, first.token()));
            assertThat(tenants.knowsToken(bare, second.token())).isTrue();
        }
    }

    @Test
    void aMovedDatabaseTakesItsRecordAlongAndADeletionThatRacesAMoveEndsCleanly() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(new ClusterPlan(List.of("ap", "eu"), 1, 0, ""), folder);
                Operator operator = new Operator(cluster)) {
            Tenants tenants = new Tenants(cluster);
            GroupRecords copies =
                    new GroupRecords(cluster.node("ap-1").catalog().groups());
            Tenant tenant = tenants.create("ap-1", "nomad");
            CatalogRecoveryIT.write(tenants, "ap-1", tenant);
            Supplier<GroupRecords.Responses> survey =
                    () -> copies.inspect(tenant.id(), List.of("ap/0", "eu/0"), new HashMap<>());

            operator.runUntilDone("ap-1", "move-database?name=" + tenant.name() + "&to=eu&run=1");

            Tenant rotated = Tenant.of(tenants.on("ap-1").rotateTokens(tenant.uuid()));
            CatalogRecoveryIT.write(tenants, "eu-1", rotated);
            Await.until(
                    "only the target has a copy",
                    () -> survey.get().copies().keySet().equals(Set.of("eu/0")));
            assertThat(survey.get().copies().get("eu/0"))
                    .extracting(DatabaseRecord::getUsersList)
                    .isEqualTo(rotated.record().getUsersList());

            cluster.roundTripMillis(300);
            assertThat(operator.post("ap-1", "move-database?name=" + tenant.name() + "&to=ap&run=2")
                            .statusCode())
                    .isEqualTo(202);
            Await.until(
                    "the move has begun",
                    () -> cluster.node("ap-1")
                            .catalog()
                            .groups()
                            .topology()
                            .move()
                            .isPresent());
            assertFails(Kind.CONFLICT, "is moving", () -> tenants.on("ap-1").delete(tenant.uuid()));
            // This is what a node does that has not heard of the move yet.
            cluster.node("ap-1")
                    .catalog()
                    .records()
                    .change(batch -> DatabaseRecords.writeDeleting(
                            batch, DatabaseRecords.read(batch, tenant.id()).orElseThrow(), NodeClock.ofSystem()));
            tenants.on("ap-1").delete(tenant.uuid());
            cluster.roundTripMillis(0);

            Await.until(
                    "the move has ended",
                    () -> cluster.node("ap-1").topology().move().isEmpty());
            assertThat(survey.get().statuses().values()).hasSize(2).containsOnly(new DatabaseStatus(true, null, null));
            assertThat(cluster.replica("ap-1", "ap").moveSource().size(tenant.id()))
                    .isZero();
            assertThat(cluster.replica("eu-1", "eu").moveSource().size(tenant.id()))
                    .isZero();
        }
    }

    @Test
    void concurrentCreationsKeepTheLimit() throws Exception {
        ClusterPlan plan = ClusterPlan.oneRegion(1).with("management: {databases-max: 3}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            Tenants tenants = new Tenants(cluster);
            tenants.create("us-1", "first");
            ManagedDatabases databases = tenants.on("us-1");
            int racers = 8;
            // Each has found room before any has written its record.
            Phaser checked = new Phaser(racers);
            List<Future<?>> creations = new ArrayList<>();
            try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                for (int i = 0; i < racers; i++) {
                    DatabaseRecord draft = Tenants.draft("racer-" + i, "us").build();
                    creations.add(threads.submit(() -> databases.create(
                            draft, "", _ -> {}, (_, _) -> checked.awaitAdvance(checked.arriveAndDeregister()))));
                }
            }

            assertThat(tenants.list("us-1", Tenants.OWNER)).hasSize(3);
            assertThat(creations.stream().filter(creation -> creation.state() == Future.State.FAILED))
                    .hasSize(racers - 2)
                    .allSatisfy(failed -> assertThat(failed.exceptionNow()).hasMessageContaining("databases-max"));
        }
    }

    @Test
    void aClusterBelowTheLevelSaysWhatToUpgradeAndTheLimitIsKept() throws Exception {
        try (LocalCluster cluster =
                LocalCluster.start(PLAN.with("management: {databases-max: 1}"), folder, List.of())) {
            cluster.editConfiguration("eu-1", yaml -> yaml + "raft: {level-max: 2}\n");
            cluster.start("ap-1");
            cluster.ensureRunning("eu-1");
            Tenants tenants = new Tenants(cluster);
            DatabaseRecord draft = Tenants.draft("second", "ap").build();

            assertFails(
                    Kind.NEEDS_UPGRADE,
                    "eu-1 (its settings hold",
                    () -> tenants.on("ap-1").create(draft, ""));
            assertThat(tenants.list("ap-1", Tenants.OWNER)).isEmpty();
            assertThat(folder.resolve("ap-1").resolve(RecordFile.NAME)).doesNotExist();

            cluster.stop("eu-1");
            cluster.editConfiguration("eu-1", UnaryOperator.identity());
            cluster.ensureRunning("eu-1");
            tenants.create("ap-1", "first");
            assertFails(
                    Kind.CONFLICT,
                    "management.databases-max",
                    () -> tenants.on("eu-1").create(draft, ""));
        }
    }
}
