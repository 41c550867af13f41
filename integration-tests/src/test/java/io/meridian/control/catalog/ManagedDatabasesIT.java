// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Rest;
import io.meridian.cluster.RunningCluster;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.control.common.ControlException;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.common.GroupCalls;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordStore;
import io.meridian.control.records.StoredRecord;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.metadata.DatabaseToken;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.LimitsRecord;
import io.meridian.server.node.CatalogParts;
import io.meridian.testkit.Await;
import io.meridian.time.NodeClock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Creates, changes and deletes databases through different nodes of a running cluster. */
final class ManagedDatabasesIT {
    @RegisterExtension
    static final RunningCluster CLUSTER =
            new RunningCluster(new ClusterPlan(List.of("us", "eu"), 1, 0, "").with(Tenants.TOKEN_KEY));

    private final LocalCluster cluster = CLUSTER.get();
    private final Tenants tenants = new Tenants(cluster);

    static void assertFails(Kind kind, String message, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        ControlException.class,
                        failed -> assertThat(failed.kind()).isEqualTo(kind))
                .hasMessageContaining(message);
    }

    @Test
    void aCreatedDatabaseServesEveryRegionAndNoOtherDatabase() {
        Tenant shop = tenants.create("us-1", "Café Shop");
        Tenant other = tenants.create("eu-1", "other", "eu");

        assertThat(shop.name()).isEqualTo("cafe-shop-" + shop.id());
        assertThat(DatabaseToken.idOf(Bytes.of(shop.token()))).hasValue(shop.id());
        try (Client remote = tenants.client("eu-1", shop);
                Client neighbour = tenants.client("eu-1", other);
                Client reader = Client.open("r", cluster.resp("us-1"), 3, "default_ro", shop.readOnlyToken());
                Rest rest = Rest.open(cluster.restUrl("us-1"), shop.token())) {
            assertThat(remote.run("SET k v")).isEqualTo("OK");
            assertThat(neighbour.run("GET k")).isEqualTo("(nil)");
            assertThat(reader.run("GET k")).isEqualTo("v");
            assertThat(reader.run("SET k w")).startsWith("-NOPERM");
            assertThat(rest.send("[\"GET\",\"k\"]", Map.of()).body()).isEqualTo("{\"result\":\"v\"}");
        }
        assertThat(tenants.on("eu-1").tokensOf(shop.record()).standard()).hasValue(shop.token());
    }

    @Test
    void aClientThatLogsInBetweenTheStepsOfARotationIsDisconnected() {
        Tenant tenant = tenants.create("us-1", "two-steps");
        try (Client owner = tenants.client("us-1", tenant)) {
            assertThat(owner.run("ACL SETUSER default >backdoor")).isEqualTo("OK");
        }
        DatabaseRecord.Builder next =
                tenant.record().toBuilder().setRevision(tenant.record().getRevision() + 1);
        new TokenIssuer(Optional.empty(), NodeClock.ofSystem()).issue(next);
        CatalogParts node = cluster.node("us-1").catalog();
        node.records().change(batch -> DatabaseRecords.write(batch, next.build(), NodeClock.ofSystem()));

        try (Client intruder = Client.open("i", cluster.resp("us-1"), 3, tenant.name() + "/default", "backdoor")) {
            assertThat(intruder.run("PING")).isEqualTo("PONG");
            new GroupRecords(node.groups()).open(next.build(), List.of(next.getFirstGroup()), new HashMap<>());

            awaitDisconnected(intruder);
        }
    }

    @Test
    void aRepeatedCreationMakesOneDatabase() {
        DatabaseRecord draft = Tenants.draft("once", "us").setOwner("repeater").build();
        tenants.create("us-1", "before-once");

        ManagedDatabases.Issued first = tenants.on("us-1").create(draft, "request-1");

        assertThat(tenants.on("eu-1").create(draft, "request-1")).isEqualTo(first);
        assertFails(
                Kind.CONFLICT,
                "already a database named 'once'",
                () -> tenants.on("eu-1").create(draft, ""));
        assertFails(Kind.CONFLICT, "already", () -> tenants.on("eu-1").create(draft, "request-2"));
        assertThat(tenants.list("eu-1", "repeater")).containsExactly(first.record());
        assertThat(tenants.create("eu-1", draft.toBuilder().setOwner("someone-else"))
                        .id())
                .isNotEqualTo(first.record().getId());
    }

    @Test
    void invalidRequestsCreateNothing() {
        ManagedDatabases databases = tenants.on("us-1");
        List<DatabaseRecord.Builder> invalid = List.of(
                Tenants.draft("", "us"),
                Tenants.draft("x".repeat(101), "us"),
                Tenants.draft("two\nlines", "us"),
                Tenants.draft("reversed" + (char) 0x202E, "us"),
                Tenants.draft("nowhere", "mars"),
                Tenants.draft("level", "us").setRespConsistency("strong"),
                Tenants.draft("policy", "us").setEvictionPolicy("oldest"),
                Tenants.draft("address", "us").addAllowedIps("localhost"),
                Tenants.draft("limit", "us").setLimits(LimitsRecord.newBuilder().setConnections(0)));

        for (DatabaseRecord.Builder draft : invalid) {
            assertFails(
                    Kind.INVALID,
                    "",
                    () -> databases.create(draft.setOwner("careless").build(), ""));
        }

        assertThat(databases.records().all())
                .noneMatch(record -> record.getOwner().equals("careless"));
        Tenant markup = tenants.create("us-1", "=<b>../..</b>");
        assertThat(markup.record().getLabel()).isEqualTo("=<b>../..</b>");
        assertThat(markup.name()).isEqualTo("b-b-" + markup.id());
    }

    @Test
    void concurrentUpdatesThroughDifferentNodesAllApply() throws Exception {
        Tenant tenant = tenants.create("us-1", "counter");
        List<Callable<DatabaseRecord>> updates = new ArrayList<>();
        for (String node : List.of("us-1", "eu-1", "us-1", "eu-1", "us-1", "eu-1")) {
            updates.add(() -> tenants.on(node)
                    .update(
                            tenant.uuid(),
                            record -> record.toBuilder()
                                    .setBudget(record.getBudget() + 1)
                                    .build()));
        }

        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<DatabaseRecord> update : threads.invokeAll(updates)) {
                assertThat(update.get().getBudget()).isPositive();
            }
        }

        assertThat(tenants.find("us-1", tenant.uuid()).orElseThrow().getBudget())
                .isEqualTo(6);
        assertFails(
                Kind.INVALID,
                "identity",
                () -> tenants.on("us-1")
                        .update(
                                tenant.uuid(),
                                record -> record.toBuilder().setName("x").build()));
    }

    @Test
    void aRenameFreesTheOldLabelAndRespectsOthers() {
        Tenant renamed = tenants.create("us-1", "old");
        tenants.on("us-1")
                .update(
                        renamed.uuid(),
                        record -> record.toBuilder().setLabel("new").build());
        Tenant second = tenants.create("eu-1", "old");

        assertFails(
                Kind.CONFLICT,
                "'new'",
                () -> tenants.on("eu-1")
                        .update(
                                second.uuid(),
                                record -> record.toBuilder().setLabel("new").build()));
    }

    @Test
    void aRotationEndsOldTokensPasswordsAndConnections() {
        Tenant before = tenants.create("us-1", "rotated");
        String password = "a-password-that-an-intruder-has-added-0123456789";
        try (Client client = tenants.client("us-1", before)) {
            assertThat(client.run("ACL SETUSER default >" + password)).isEqualTo("OK");
            assertThat(client.run("ACL SETUSER worker on +@all ~* >" + password + "w"))
                    .isEqualTo("OK");

            Tenant after = Tenant.of(tenants.on("eu-1").rotateTokens(before.uuid()));

            tenants.awaitServed("us-1", after);
            awaitDisconnected(client);
            try (Client fresh = tenants.client("us-1", after)) {
                assertThat(fresh.run("AUTH " + before.token())).startsWith("-WRONGPASS");
                assertThat(fresh.run("AUTH " + before.name() + "/default " + password))
                        .startsWith("-WRONGPASS");
                assertThat(fresh.run("AUTH " + before.name() + "/worker " + password + "w"))
                        .isEqualTo("OK");
            }
        }
    }

    private static void awaitDisconnected(Client client) {
        Await.until("the client is disconnected", () -> catchThrowable(() -> client.run("PING")) != null);
    }

    @Test
    void aDeletionFreesTheDataAndNothingRevivesIt() {
        Tenant tenant = tenants.create("us-1", "doomed");
        List<String> hooked = new CopyOnWriteArrayList<>();
        tenants.on("eu-1").beforeDrop(record -> hooked.add(record.getUuid() + " " + keysOf(tenant)));
        try (Client client = tenants.client("us-1", tenant)) {
            assertThat(client.run("MSET a 1 b 2")).isEqualTo("OK");

            tenants.on("eu-1").delete(tenant.uuid());

            awaitDisconnected(client);
        }
        assertThat(hooked).startsWith(tenant.uuid() + " 2");
        assertThat(keysOf(tenant)).isZero();
        assertThat(tenants.find("us-1", tenant.uuid())).isEmpty();
        assertThat(tenants.knowsToken("us-1", tenant.token())).isFalse();
        assertFails(Kind.NOT_FOUND, "no such", () -> tenants.on("us-1").delete(tenant.uuid()));
        GroupCalls groups = cluster.node("eu-1").catalog().groups();
        assertThat(groups.write("us/0", tenant.id(), Args.of("SET", "late", "1"))
                        .reply())
                .isEqualTo(Errors.DATABASE_DELETED);
        assertThat(groups.read("us/0", tenant.id(), Args.of("GET", "a")).reply())
                .isEqualTo(Errors.DATABASE_DELETED);
        assertThat(tenants.create("us-1", "doomed").id()).isNotEqualTo(tenant.id());
    }

    private long keysOf(Tenant tenant) {
        return cluster.replica("us-1", "us").moveSource().size(tenant.id());
    }

    @Test
    void recordsChangeTogetherOrNotAtAll() {
        RecordStore here = cluster.node("eu-1").catalog().records();
        RecordStore there = cluster.node("us-1").catalog().records();
        ByteString value = ByteString.copyFromUtf8("v");
        tenants.create("us-1", "before-records");
        RecordBatch loser = there.newBatch();
        assertThat(loser.get("test/a")).isEmpty();
        loser.put("test/c", value);

        here.change(batch -> {
            batch.put("test/a", value);
            batch.put("test/b", value);
        });

        assertThat(there.commit(loser)).isFalse();
        Await.until(
                "the other node follows by itself", () -> there.list("test/").size() == 2);
        there.change(batch -> batch.delete("test/a"));
        here.sync();
        assertThat(here.list("test/")).extracting(StoredRecord::key).containsExactly("test/b");
    }
}
