// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.control.common.ControlException;
import io.meridian.engine.Args;
import io.meridian.engine.Errors;
import io.meridian.proto.DatabaseRecord;
import io.meridian.server.cli.AdminCommand;
import io.meridian.server.node.Serving;
import io.meridian.server.node.StartException;
import io.meridian.store.Replica;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/**
 * Makes the metadata group and a database's group lose different ends of their logs. Region ap has the metadata group,
 * and eu the databases.
 */
@Tag("long")
final class CatalogRecoveryIT {
    private static final String TEAM = "team/blue";

    @TempDir
    private Path folder;

    /** Databases that exist before the entries that will be lost. */
    private record Before(Tenant leaked, Tenant deleted) {}

    /** Databases as those entries leave them. */
    private record After(Tenant created, Tenant rotated) {}

    /** Sets the key "name" to the database's name. */
    static void write(Tenants tenants, String node, Tenant tenant) {
        assertThat(awaitReply(tenants, node, tenant, "SET name " + tenant.name()))
                .isEqualTo("OK");
    }

    /** Repeats a command while the node is still loading or reconciling. */
    private static String awaitReply(Tenants tenants, String node, Tenant tenant, String line) {
        AtomicReference<String> reply = new AtomicReference<>("");
        Await.until(() -> line + " in " + tenant.name() + ": " + reply.get(), () -> {
            try (Client client = tenants.client(node, tenant)) {
                client.run("MERIDIAN CONSISTENCY linearizable");
                reply.set(client.run(line));
            } catch (RuntimeException | AssertionError refused) {
                reply.set("-" + refused);
            }
            return !reply.get().startsWith("-");
        });
        return reply.get();
    }

    private static Tenant createInEu(Tenants tenants, String label, List<String> readRegions) {
        DatabaseRecord.Builder draft = Tenants.draft(label, "eu");
        draft.getPlacementBuilder().addAllReadRegions(readRegions);
        Tenant tenant = tenants.create("ap-1", draft);
        write(tenants, "eu-1", tenant);
        return tenant;
    }

    private static Before prepare(Tenants tenants, List<String> readRegions) {
        Before before =
                new Before(createInEu(tenants, "leaked", readRegions), createInEu(tenants, "deleted", readRegions));
        tenants.cluster()
                .node("ap-1")
                .catalog()
                .records()
                .change(batch -> batch.put(TEAM, ByteString.copyFromUtf8("members")));
        return before;
    }

    private static After change(Tenants tenants, Before before, List<String> readRegions) {
        ManagedDatabases databases = tenants.on("ap-1");
        Tenant created = createInEu(tenants, "created", readRegions);
        databases.update(
                before.leaked().uuid(),
                record -> record.toBuilder().setLabel("renamed").build());
        String leaked = before.leaked().uuid();
        if (readRegions.stream().anyMatch(region -> tenants.cluster().isRunning(region + "-1"))) {
            databases.rotateTokens(leaked);
        } else {
            ManagedDatabasesIT.assertFails(
                    ControlException.Kind.UNKNOWN,
                    "not yet safe from the loss of region eu",
                    () -> databases.rotateTokens(leaked));
        }
        DatabaseRecord record = databases.records().find(leaked).orElseThrow();
        Tenant rotated = Tenant.of(new ManagedDatabases.Issued(record, databases.tokensOf(record)));
        databases.delete(before.deleted().uuid());
        return new After(created, rotated);
    }

    /** @param hasLostData whether the databases' group has lost its end, rather than the metadata group */
    private static void assertReconciled(
            Tenants tenants, String node, Before before, After after, boolean hasLostData) {
        DatabaseRecords records = tenants.on(node).records();
        int deleted = before.deleted().id();
        Await.until(
                () -> "the records are reconciled: " + records.all().toList(),
                () -> records.isGone(deleted)
                        && records.find(after.created().uuid()).isPresent()
                        && records.find(after.rotated().uuid())
                                .equals(Optional.of(after.rotated().record())));
        assertThat(awaitReply(tenants, node, after.created(), "GET name"))
                .isEqualTo(hasLostData ? "(nil)" : after.created().name());
        assertThat(awaitReply(tenants, node, after.rotated(), "GET name"))
                .isEqualTo(after.rotated().name());
        write(tenants, node, after.created());
        assertThat(tenants.knowsToken(node, before.leaked().token())).isFalse();
        assertThat(tenants.knowsToken(node, before.deleted().token())).isFalse();
        Serving serving = tenants.cluster().node(node);
        String group = before.deleted().record().getFirstGroup();
        Await.until(
                "the deleted database's data is gone",
                () -> serving.catalog()
                        .groups()
                        .read(group, deleted, Args.of("GET", "name"))
                        .reply()
                        .equals(Errors.DATABASE_DELETED));
        assertThat(serving.catalog().records().get(TEAM)).isPresent();
    }

    static void awaitLearners(LocalCluster cluster, String node) {
        for (Replica learner : cluster.node(node).store().replicas()) {
            Await.until(
                    node + " has all of " + learner.group(),
                    () -> learner.leader()
                            .flatMap(leader -> cluster.node(leader).store().replica(learner.group()))
                            .filter(leader -> leader.appliedIndex() == learner.appliedIndex())
                            .isPresent());
        }
    }

    @Test
    void recordsAreRebuiltAfterAFailoverOfTheMetadataGroup() throws Exception {
        List<String> everywhere = List.of("ap", "us");
        try (LocalCluster cluster =
                        LocalCluster.start(ClusterPlan.threeRegions(1).with(Tenants.TOKEN_KEY), folder);
                Operator operator = new Operator(cluster)) {
            Tenants tenants = new Tenants(cluster);
            Before before = prepare(tenants, everywhere);
            awaitLearners(cluster, "us-1");
            cluster.stop("us-1");
            After after = change(tenants, before, everywhere);
            cluster.kill("ap-1", "eu-1");
            cluster.start("us-1");

            operator.runUntilDone("us-1", "fail-over?from=ap&to=us&run=1&accept-loss");

            // While the only copies are unreachable, another database takes the label, but must not take the id.
            assertThat(tenants.find("us-1", after.created().uuid())).isEmpty();
            ManagedDatabasesIT.assertFails(
                    ControlException.Kind.UNAVAILABLE,
                    "may have it",
                    () -> tenants.on("us-1").delete(after.created().uuid()));
            Tenant rival = tenants.create("us-1", "created", "us");
            assertThat(rival.id()).isGreaterThan(after.created().id());
            write(tenants, "us-1", rival);
            cluster.start("eu-1");
            assertReconciled(tenants, "us-1", before, after, false);
            Await.until(
                    "eu-1 follows the new epoch",
                    () -> cluster.isServing("eu-1") && tenants.knowsToken("eu-1", rival.token()));
            assertReconciled(tenants, "eu-1", before, after, false);
            assertThat(tenants.list("eu-1", Tenants.OWNER))
                    .extracting(DatabaseRecord::getLabel)
                    .containsExactly("renamed", after.created().name(), "created");
            assertThat(awaitReply(tenants, "eu-1", rival, "GET name")).isEqualTo(rival.name());

            // Until then, ap may have databases that no other region knows.
            cluster.start("ap-1");
            Await.until(
                    "a deleted database is known not to exist",
                    () -> catchThrowableOfType(
                                            ControlException.class,
                                            () -> tenants.on("us-1")
                                                    .delete(before.deleted().uuid()))
                                    .kind()
                            == ControlException.Kind.NOT_FOUND);
        }
    }

    @Test
    void aCreationThatIsRepeatedAfterItsRecordWasLostLeavesOneDatabase() throws Exception {
        try (LocalCluster cluster =
                        LocalCluster.start(ClusterPlan.threeRegions(1).with(Tenants.TOKEN_KEY), folder);
                Operator operator = new Operator(cluster)) {
            Tenants tenants = new Tenants(cluster);
            var _ = createInEu(tenants, "other", List.of("ap", "us"));
            awaitLearners(cluster, "us-1");
            cluster.stop("us-1");
            List<Tenant> unanswered = List.of(
                    request(tenants, "ap-1", "renamed", "eu", "1"),
                    request(tenants, "ap-1", "deleted", "eu", "2"),
                    request(tenants, "ap-1", "without key", "eu", ""));
            Tenant used = request(tenants, "ap-1", "used", "eu", "3");
            write(tenants, "eu-1", used);
            Tenant unrepeated = request(tenants, "ap-1", "unrepeated", "eu", "4");
            cluster.kill("ap-1", "eu-1");
            cluster.start("us-1");
            operator.runUntilDone("us-1", "fail-over?from=ap&to=us&run=1&accept-loss");

            // The only group that knows the first attempts is down.
            ManagedDatabases databases = tenants.on("us-1");
            Tenant renamed = request(tenants, "us-1", "renamed", "us", "1");
            databases.update(
                    renamed.uuid(), record -> record.toBuilder().setLabel("new").build());
            Tenant deleted = request(tenants, "us-1", "deleted", "us", "2");
            ManagedDatabasesIT.assertFails(
                    ControlException.Kind.UNKNOWN, "not yet safe", () -> databases.delete(deleted.uuid()));
            var _ = request(tenants, "us-1", "without key", "us", "");
            var _ = request(tenants, "us-1", "used", "us", "3");
            cluster.start("eu-1");

            DatabaseRecords records = databases.records();
            Await.until(
                    "the group has been compared",
                    () -> Stream.concat(unanswered.stream(), Stream.of(used, unrepeated))
                            .allMatch(first -> records.isDeleted(first.id())
                                    || records.find(first.id()).isPresent()));
            assertThat(tenants.list("us-1", Tenants.OWNER))
                    .extracting(DatabaseRecord::getLabel)
                    .containsExactlyInAnyOrder("other", "new", "without key", "used", used.name(), "unrepeated");
            assertThat(awaitReply(tenants, "eu-1", used, "GET name")).isEqualTo(used.name());
            assertThat(request(tenants, "us-1", "renamed", "us", "1").uuid()).isEqualTo(renamed.uuid());
            Await.until(
                    "no token of a first attempt works",
                    () -> unanswered.stream().noneMatch(first -> tenants.knowsToken("eu-1", first.token())));
        }
    }

    /** Sends a create request, and repeats it while it is certain to have changed nothing. */
    private static Tenant request(Tenants tenants, String node, String label, String home, String requestId) {
        DatabaseRecord.Builder draft = Tenants.draft(label, home);
        tenants.cluster().plan().regions().stream()
                .filter(region -> !region.equals(home))
                .forEach(draft.getPlacementBuilder()::addReadRegions);
        List<Tenant> created = new ArrayList<>();
        Await.until("the creation of " + label, () -> {
            try {
                return created.add(Tenant.of(tenants.on(node).create(draft.build(), requestId)));
            } catch (ControlException failed) {
                if (!Set.of(ControlException.Kind.UNAVAILABLE, ControlException.Kind.NEEDS_UPGRADE)
                        .contains(failed.kind())) {
                    throw failed;
                }
                return false;
            }
        });
        return created.getFirst();
    }

    /** With equal ids, a replay would put the lost writes of one side's database into the other's. */
    @Test
    void twoRegionsThatFailTheMetadataGroupOverSeparatelyUseDifferentIds() throws Exception {
        try (LocalCluster cluster =
                        LocalCluster.start(ClusterPlan.threeRegions(1).with(Tenants.TOKEN_KEY), folder);
                Operator operator = new Operator(cluster)) {
            Tenants tenants = new Tenants(cluster);
            var _ = tenants.create("ap-1", "first");
            awaitLearners(cluster, "eu-1");
            awaitLearners(cluster, "us-1");
            cluster.kill("ap-1", "eu-1");
            operator.runUntilDone("us-1", "fail-over?from=ap&to=us&run=1&accept-loss");
            Tenant inUs = tenants.create("us-1", "shop", "us");
            cluster.kill("us-1");
            cluster.start("eu-1");
            operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=2&accept-loss");

            Tenant inEu = tenants.create("eu-1", "blog", "eu");

            assertThat(Math.abs(inEu.id() - inUs.id())).isGreaterThan(20_000);
        }
    }

    @Test
    void aGroupIsBroughtUpToDateAfterItsFailover() throws Exception {
        // The databases' group has no replica in ap, so that the failover must start from the outdated one in us.
        List<String> onlyUs = List.of("us");
        try (LocalCluster cluster =
                        LocalCluster.start(ClusterPlan.threeRegions(1).with(Tenants.TOKEN_KEY), folder);
                Operator operator = new Operator(cluster)) {
            Tenants tenants = new Tenants(cluster);
            Before before = prepare(tenants, onlyUs);
            awaitLearners(cluster, "us-1");
            cluster.stop("us-1");
            After after = change(tenants, before, onlyUs);
            cluster.kill("eu-1");
            cluster.start("us-1");

            operator.runUntilDone("us-1", "fail-over?from=eu&to=us&run=1&accept-loss");

            assertReconciled(tenants, "us-1", before, after, true);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ap", "eu"})
    void groupsThatAreRestoredToDifferentTimesAreReconciled(String earlier) throws Exception {
        ClusterPlan plan = backedUp(List.of("ap", "eu"));
        Before before;
        After after;
        long index;
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"));
                Operator operator = new Operator(cluster)) {
            Tenants tenants = new Tenants(cluster);
            before = prepare(tenants, List.of("ap"));
            operator.runUntilDone("ap-1", "backup?run=1");
            index = cluster.replica(earlier + "-1", earlier).appliedIndex();
            after = change(tenants, before, List.of("ap"));
            operator.runUntilDone("ap-1", "backup?run=2");
        }
        try (LocalCluster cluster = LocalCluster.start(plan.with("cluster: next"), folder.resolve("new"), List.of())) {
            for (String region : plan.regions()) {
                restore(
                        cluster,
                        region + "-1",
                        region.equals(earlier) ? List.of("--index", "" + index, "--group", region + "/0") : List.of());
            }
            Tenants tenants = new Tenants(cluster);

            assertReconciled(tenants, "ap-1", before, after, earlier.equals("eu"));

            assertThat(tenants.create("eu-1", "next").id())
                    .isGreaterThan(after.created().id());
        }
    }

    @Test
    void databasesFollowARegionThatIsRestoredUnderAnotherName() throws Exception {
        Tenant tenant;
        try (LocalCluster cluster = LocalCluster.start(backedUp(List.of("ap")), folder.resolve("old"));
                Operator operator = new Operator(cluster)) {
            tenant = new Tenants(cluster).create("ap-1", "shop");
            write(new Tenants(cluster), "ap-1", tenant);
            operator.runUntilDone("ap-1", "backup?run=1");
        }
        try (LocalCluster cluster =
                LocalCluster.start(backedUp(List.of("sa")).with("cluster: next"), folder.resolve("new"), List.of())) {
            restore(cluster, "sa-1", List.of("--from-region", "ap"));
            Tenants tenants = new Tenants(cluster);

            assertThat(awaitReply(tenants, "sa-1", tenant, "GET name")).isEqualTo(tenant.name());
            assertThat(tenants.find("sa-1", tenant.uuid())
                            .orElseThrow()
                            .getPlacement()
                            .getHome())
                    .isEqualTo("sa");
        }
    }

    private ClusterPlan backedUp(List<String> regions) throws IOException {
        Path saved = Files.createDirectories(folder.resolve("saved"));
        return new ClusterPlan(regions, 1, 0, "")
                .with(Tenants.TOKEN_KEY)
                .with("backup: {archive-interval: 100ms, folder: " + saved + "}");
    }

    private void restore(LocalCluster cluster, String node, List<String> options) throws IOException, StartException {
        Path file = Files.writeString(folder.resolve(node + ".yaml"), cluster.configuration(node));
        List<String> words = new ArrayList<>(List.of("restore", "--config", file.toString(), "--from-cluster", "test"));
        words.addAll(options);
        StringWriter output = new StringWriter();
        int status = new CommandLine(AdminCommand.class)
                .setOut(new PrintWriter(output, true))
                .setErr(new PrintWriter(output, true))
                .execute(words.toArray(String[]::new));
        assertThat(status).as(output.toString()).isZero();
        cluster.start(node);
    }
}
