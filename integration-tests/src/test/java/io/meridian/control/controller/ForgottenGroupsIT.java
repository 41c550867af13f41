// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Placements;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.control.common.ControlException;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.server.node.StartException;
import io.meridian.store.Replica;
import io.meridian.store.lost.LostFolder;
import io.meridian.store.membership.ClosedReplicas;
import io.meridian.testkit.Await;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Region ap, which has the metadata group, changes the cluster while eu is down. Then ap is lost, eu fails it over
 * without knowing of those changes, and ap returns.
 */
// Each test starts its own cluster, with the number of nodes that it needs.
@SuppressWarnings("NullAway.Init")
@Tag("long")
final class ForgottenGroupsIT {
    @TempDir
    private Path folder;

    private LocalCluster cluster;
    private Operator operator;
    private Tenants tenants;
    private Placements inAp;

    private void startCluster(int nodesPerRegion) throws StartException {
        cluster = LocalCluster.start(
                new ClusterPlan(List.of("ap", "eu"), nodesPerRegion, 0, "")
                        .with("raft: {election: 700ms}")
                        .with(Tenants.TOKEN_KEY),
                folder);
        operator = new Operator(cluster);
        tenants = new Tenants(cluster);
        inAp = new Placements(cluster, "ap-1");
        // A group without a leader would hold every change back.
        operator.runUntilDone("ap-1", "switch-over?from=eu&to=ap&run=0");
    }

    @AfterEach
    void stopCluster() {
        operator.close();
        cluster.close();
    }

    private void start(String region) throws StartException {
        for (String node : cluster.plan().nodesOf(region)) {
            cluster.start(node);
        }
    }

    private void stopEu() {
        for (Replica learner : cluster.node("eu-1").store().replicas()) {
            long index = cluster.node("ap-1")
                    .store()
                    .replica(learner.group())
                    .orElseThrow()
                    .appliedIndex();
            Await.until("eu has all of " + learner.group(), () -> learner.appliedIndex() >= index);
        }
        cluster.plan().nodesOf("eu").forEach(cluster::stop);
    }

    private void failOverToEu() throws StartException {
        cluster.kill(cluster.plan().nodesOf("ap").toArray(String[]::new));
        start("eu");
        operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");
    }

    /** Repeats a command until it has this reply. */
    private void await(String node, Tenant tenant, String line, String expected) {
        AtomicReference<String> reply = new AtomicReference<>("");
        Await.until(() -> line + " in " + tenant.name() + " is " + expected + ", not " + reply.get(), () -> {
            try (Client client = tenants.client(node, tenant)) {
                client.run("MERIDIAN CONSISTENCY linearizable");
                reply.set(client.run(line));
            } catch (RuntimeException | AssertionError refused) {
                reply.set(refused.toString());
            }
            return reply.get().equals(expected);
        });
    }

    private String makeDedicated(Tenant tenant) {
        return relocate(tenant, () -> inAp.change(tenant, placement -> placement.setDedicated(true)));
    }

    /** The request adds a group. While a region is down, only an operator can move the database there. */
    private String relocate(Tenant tenant, Runnable request) {
        Set<String> before = readyGroups();
        request.run();
        Await.until("a group is added", () -> !before.containsAll(readyGroups()));
        String added = readyGroups().stream()
                .filter(group -> !before.contains(group))
                .findFirst()
                .orElseThrow();
        operator.runUntilDone("ap-1", "move-database?pause-ms=20000&run=move&name=" + tenant.name() + "&to=" + added);
        var _ = inAp.awaitPlaced(tenant);
        assertThat(inAp.groupOf(tenant)).isEqualTo(added);
        return added;
    }

    private Set<String> readyGroups() {
        return cluster.node("ap-1").topology().groups().stream()
                .filter(group -> !group.isStarting())
                .map(group -> group.id().toString())
                .collect(Collectors.toSet());
    }

    private void awaitReplayed(Tenant tenant, String line, String expected) {
        AtomicInteger run = new AtomicInteger();
        Await.until("the lost writes of " + tenant.name() + " are replayed", () -> {
            if (operator.post("ap-1", "replay-lost?run=" + run).statusCode() != 202) {
                run.incrementAndGet();
            }
            try (Client client = tenants.client("eu-1", tenant)) {
                return client.run(line).equals(expected);
            }
        });
    }

    @Test
    void aRevocationAfterAMoveIntoOneRegionIsUnsafeUntilTheOldCopyHasTheSwitch() throws Exception {
        startCluster(1);
        Tenant shop = inAp.create("shop", "ap", "eu");
        await("ap-1", shop, "ACL SETUSER eve on", "OK");
        stopEu();
        var _ = relocate(shop, () -> inAp.setReadRegions(shop));

        try (Client owner = tenants.client("ap-1", shop)) {
            assertThat(owner.run("ACL DELUSER eve")).contains("not yet safe from the loss of region ap");
        }

        start("eu");
        await("ap-1", shop, "ACL DELUSER eve", "0");
    }

    @Test
    void groupsThatOnlyTheLostRegionKnewAreAdopted() throws Exception {
        startCluster(1);
        assertThatGroupsAreAdopted();
    }

    @Test
    void groupsOfThreeVotersAreAdopted() throws Exception {
        startCluster(3);
        assertThatGroupsAreAdopted();
    }

    @Test
    void theVotersOfAnAdoptedGroupReopenTheReplicasThatAnEarlierVersionSetAside() throws Exception {
        startCluster(3);
        stopEu();
        Tenant shop = inAp.createDedicated("shop", "ap");
        await("ap-1", shop, "SET cart 1", "OK");
        String group = inAp.groupOf(shop);
        failOverToEu();
        for (String node : List.of("ap-2", "ap-3")) {
            ClosedReplicas replicas = new ClosedReplicas(folder.resolve(node).resolve("store"));
            replicas.list().stream()
                    .filter(stored -> stored.group().equals(group))
                    .forEach(stored -> replicas.keep(stored.directory(), group, "as version 0.3.0 does"));
            assertThat(folder.resolve(node).resolve("store/kept")).isNotEmptyDirectory();
        }

        start("ap");

        await("ap-1", shop, "INCR cart", "2");
        for (String node : List.of("ap-2", "ap-3")) {
            Path kept = folder.resolve(node).resolve("store/kept");
            Await.until(node + " has reopened its replica", () -> kept.toFile().list().length == 0);
        }
    }

    private void assertThatGroupsAreAdopted() throws StartException {
        Tenant moved = inAp.create("moved", "ap");
        await("ap-1", moved, "SET before 1", "OK");
        String oldGroup = inAp.groupOf(moved);
        stopEu();
        var _ = makeDedicated(moved);
        await("ap-1", moved, "SET during 1", "OK");
        Tenant created = inAp.createDedicated("created", "ap");
        await("ap-1", created, "SET during 1", "OK");
        Await.until(
                "the old keys stay while no other region knows the new group",
                () -> operator.post("ap-1", "doctor")
                        .body()
                        .contains("group " + oldGroup + " keeps the old keys of database " + moved.name()));

        failOverToEu();
        start("ap");

        await("eu-1", moved, "EXISTS before during", "2");
        await("eu-1", created, "GET during", "1");
        await("ap-1", created, "SET after 1", "OK");
        assertThat(folder.resolve("ap-1/store/kept")).doesNotExist();
        // Once it is empty, the old group is removed like any other, and its files are deleted.
        tenants.on("eu-1").delete(created.uuid());
        String dedicated = created.record().getFirstGroup();
        new Placements(cluster, "eu-1").awaitRemoved(dedicated);
        Await.until(
                "its files are deleted",
                () -> List.of(folder.resolve("ap-1/store/groups").toFile().list()).stream()
                        .noneMatch(name -> name.startsWith("g-" + dedicated.replace("/", "_002f") + "_")));
        assertThat(folder.resolve("ap-1/store/kept")).doesNotExist();
    }

    @Test
    void aDatabaseThatContinuedAfterTheFailoverKeepsItsWritesAndGetsTheLostOnesByReplay() throws Exception {
        startCluster(1);
        Tenant blog = inAp.create("blog", "ap", "eu");
        await("ap-1", blog, "SET count 1", "OK");
        stopEu();
        await("ap-1", blog, "INCRBY count 10", "11");
        String forgotten = makeDedicated(blog);
        await("ap-1", blog, "INCRBY count 100", "111");
        failOverToEu();
        await("eu-1", blog, "INCRBY count 1000", "1001");

        start("ap");

        Await.until(
                "the group is adopted",
                () -> cluster.node("eu-1")
                        .topology()
                        .findGroup(GroupId.parse(forgotten))
                        .isPresent());
        awaitReplayed(blog, "GET count", "1111");
        var _ = new Placements(cluster, "eu-1").awaitPlaced(blog);
        await("ap-1", blog, "GET count", "1111");
    }

    @Test
    void aDatabaseThatWasCreatedInAFailedOverGroupReturnsUnlessItWasDeleted() throws Exception {
        startCluster(1);
        Tenant deleted = inAp.create("deleted", "ap", "eu");
        stopEu();
        Tenant created = inAp.create("created", "ap", "eu");
        await("ap-1", created, "SET during 1", "OK");
        failOverToEu();
        assertThat(failureOfDeleting(deleted)).isEqualTo(ControlException.Kind.UNKNOWN);
        Await.until(
                "the deletion is complete", () -> tenants.on("eu-1").records().isGone(deleted.id()));
        // "Not found" would confirm a deletion.
        assertThat(failureOfDeleting(created)).isEqualTo(ControlException.Kind.UNAVAILABLE);

        start("ap");

        tenants.awaitServed("eu-1", created);
        awaitReplayed(created, "GET during", "1");
        Await.until("all records are known", () -> failureOfDeleting(deleted) == ControlException.Kind.NOT_FOUND);
        assertThat(tenants.knowsToken("eu-1", deleted.token())).isFalse();
    }

    @Test
    void aKeptReplicaIsExportedOnRequest() throws Exception {
        startCluster(1);
        Tenant shop = inAp.createDedicated("shop", "ap");
        await("ap-1", shop, "SET cart the-last-copy", "OK");
        cluster.stop("ap-1");
        Path store = folder.resolve("ap-1/store");
        Path kept = Files.createDirectories(store.resolve("kept/ap-1-4711"));
        Path replica = new ClosedReplicas(store)
                .list().stream()
                        .filter(stored -> stored.group().equals("ap/1"))
                        .findFirst()
                        .orElseThrow()
                        .directory();
        Files.move(replica, kept.resolve("replica"));
        cluster.start("ap-1");

        assertThat(operator.runUntilDone("ap-1", "replay-lost?run=1")).contains("--folder ap-1-4711");
        String file = "database-" + shop.id() + "-old-keys.rdb";
        assertThat(operator.runUntilDone("ap-1", "replay-lost?run=2&folder=ap-1-4711"))
                .contains(file);

        assertThat(kept.resolve(file)).content(StandardCharsets.ISO_8859_1).contains("the-last-copy");
    }

    @Test
    void anOldReplicaIsExportedWhileNoGroupHasALeader() throws Exception {
        startCluster(1);
        Tenant shop = inAp.create("shop", "ap", "eu");
        await("ap-1", shop, "SET early kept-value", "OK");
        await("eu-1", shop, "GET early", "kept-value");
        stopEu();
        await("ap-1", shop, "SET late lost-value", "OK");
        cluster.stop("ap-1");
        cluster.start("eu-1");
        operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");
        cluster.start("ap-1");
        Path store = folder.resolve("ap-1/store");
        Await.until("the old replica is set aside", () -> Files.exists(store.resolve("lost")));
        await("ap-1", shop, "SET after 1", "OK");
        cluster.kill("eu-1");
        cluster.stop("ap-1");
        Path kept = Files.createDirectories(store.resolve("kept/old"));
        Path replica = LostFolder.allIn(store).getFirst().path().resolve("replica");
        try (Stream<Path> files = Files.walk(replica)) {
            for (Path file : files.toList()) {
                Files.copy(file, kept.resolve("replica").resolve(replica.relativize(file)));
            }
        }
        cluster.start("ap-1");

        operator.runUntilDone("ap-1", "replay-lost?run=2&folder=old");

        assertThat(kept.resolve("database-" + shop.id() + "-old-keys.rdb"))
                .content(StandardCharsets.ISO_8859_1)
                .contains("kept-value", "lost-value");
    }

    private ControlException.Kind failureOfDeleting(Tenant tenant) {
        return catchThrowableOfType(
                        ControlException.class, () -> tenants.on("eu-1").delete(tenant.uuid()))
                .kind();
    }

    @Test
    void aNodeThatOnlyTheLostRegionKnewReturnsWithItsGroup() throws Exception {
        startCluster(1);
        Tenant shop = inAp.createDedicated("shop", "ap");
        await("ap-1", shop, "SET cart:1 full", "OK");
        stopEu();
        cluster.startNew(false, "ap-2");
        operator.runUntilDone("ap-1", "add-node?name=ap-2&region=ap&run=2&peer=" + cluster.peer("ap-2"));
        assertThat(inAp.create("other", "ap").record().getFirstGroup()).isEqualTo("ap/2");
        operator.runUntilDone("ap-1", "place-prefix?name=" + shop.name() + "&prefix=cart:&to=ap/2&run=4");
        await("ap-1", shop, "SET cart:2 empty", "OK");
        cluster.kill("ap-2");
        failOverToEu();

        cluster.start("ap-2");
        start("ap");

        await("eu-1", shop, "EXISTS cart:1 cart:2", "2");
        assertThat(cluster.node("eu-1").topology().group(GroupId.parse("ap/2")).voters())
                .containsExactlyInAnyOrder(new NodeId("ap-1"), new NodeId("ap-2"));
    }
}
