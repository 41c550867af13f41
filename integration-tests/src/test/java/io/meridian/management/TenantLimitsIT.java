// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static io.meridian.cluster.ManagementClient.idOf;
import static io.meridian.cluster.ManagementClient.pathOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.ManagementClient.Answer;
import io.meridian.control.records.RecordStore;
import io.meridian.metadata.Group;
import io.meridian.proto.BackupListRecord;
import io.meridian.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What an account can take from a cluster or learn about it, and its requests at the cluster's limits. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TenantLimitsIT {
    private static final String CREATE = "/v2/redis/database";
    private static final String MEMBER = "/v2/teams/member";

    // Set before all tests.
    @SuppressWarnings("NullAway.Init")
    private LocalCluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        Path saved = Files.createDirectory(folder.resolve("saved"));
        cluster = LocalCluster.start(
                new ClusterPlan(List.of("us", "west"), 1, 0, "")
                        .with(ManagementClient.SETTINGS)
                        .with("limits: {maxmemory: 16MiB}\nbackup: {folder: " + saved + "}"),
                folder);
        var _ = client("root").create("first", ",'owner':'alice'");
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private ManagementClient client(String account) {
        return ManagementClient.of(cluster, "us-1", account);
    }

    private static String request(String label, String moreFields) {
        return "{'database_name':'" + label + "','primary_region':'us'" + moreFields + "}";
    }

    private long dedicatedGroups() {
        return cluster.node("us-1").topology().groups().stream()
                .filter(Group::isDedicated)
                .count();
    }

    @Test
    void anAccountStartsOneDedicatedGroupMoreThanItMayUseAtMost() throws Exception {
        List<Future<Answer>> answers;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            answers = IntStream.range(0, 12)
                    .mapToObj(i ->
                            threads.submit(() -> ManagementClient.of(cluster, i % 2 == 0 ? "us-1" : "west-1", "bob")
                                    .post(CREATE, request("own-" + i, ",'dedicated':true"))))
                    .toList();
        }
        assertThat(answers.stream().map(answer -> answer.resultNow().status())).isSubsetOf(200, 409, 503, 504);
        assertThat(dedicatedGroups()).isLessThanOrEqualTo(2);

        ManagementClient bob = client("bob");
        for (int round = 0; round < 5; round++) {
            bob.get("/v2/redis/databases").ok().forEach(database -> bob.delete(pathOf(database)));
            var _ = bob.post(CREATE, request("again-" + round, ",'dedicated':true"));
            assertThat(dedicatedGroups()).isLessThanOrEqualTo(2);
        }
        bob.get("/v2/redis/databases").ok().forEach(database -> bob.delete(pathOf(database)));
        assertThat(bob.create("last", ",'dedicated':true").get("dedicated").asBoolean())
                .isTrue();
    }

    @Test
    void aLimitThatThePlanLacksIsTheNodes() {
        ManagementClient alice = client("alice");
        String path = pathOf(alice.create("limited"));

        for (String limit : List.of(
                "'sleep_after_millis':0",
                "'sleep_after_millis':86400000",
                "'request_bytes':70000000",
                "'reply_bytes':73400320")) {
            alice.send("PATCH", path, "{'limits':{" + limit + "}}").fails(403, "of plan 'payg'");
            alice.post(CREATE, request("other", ",'limits':{" + limit + "}")).fails(403, "of plan 'payg'");
        }
        alice.send("PATCH", path, "{'limits':{'sleep_after_millis':60000,'request_bytes':4096}}")
                .ok();
        client("root")
                .send("PATCH", path, "{'limits':{'sleep_after_millis':0}}")
                .ok();
        alice.send("PATCH", path, "{'limits':{'sleep_after_millis':0}}").ok();
    }

    @Test
    void addingAMemberRevealsNoAddressAndAllowsFewGuesses() {
        ManagementClient carol = client("carol");
        String team = carol.post("/v2/team", "{'team_name':'probe'}")
                .ok()
                .get("team_id")
                .asText();
        String member = "{'team_id':'" + team + "','member_role':'dev','member_email':'%s'}";

        Answer byName = carol.post(MEMBER, member.formatted("alice"));
        byName.fails(404, "no such account");
        assertThat(carol.post(MEMBER, member.formatted("nobody")).body()).isEqualTo(byName.body());
        carol.post(MEMBER, member.formatted("Alice@example.com")).ok();

        Await.until(
                "guesses are refused",
                () -> carol.post(MEMBER, member.formatted("nobody")).status() == 429);
        carol.post(MEMBER, member.formatted("alice")).ok();
    }

    @Test
    void aRepeatedCreateMakesNoSecondDatabaseAfterARenameMoveOrDeletion() {
        ManagementClient alice = client("alice");
        ManagementClient repeating = alice.with("Idempotency-Key", "once");
        JsonNode created = repeating.post(CREATE, request("draft", "")).ok();

        alice.post("/v2/redis/rename/" + idOf(created), "{'name':'final'}").ok();
        assertThat(idOf(repeating.post(CREATE, request("draft", "")).ok())).isEqualTo(idOf(created));
        client("root").send("PATCH", pathOf(created), "{'owner':'carol'}").ok();
        repeating.post(CREATE, request("draft", "")).fails(409, "another owner");
        client("carol").delete(pathOf(created)).ok();
        repeating.post(CREATE, request("draft", "")).fails(409, "has since been deleted");

        assertThat(alice.labels()).doesNotContain("draft", "final");
        assertThat(idOf(alice.create("draft"))).isNotEqualTo(idOf(created));
    }

    @Test
    void usersAndScriptsCountAgainstTheDatabasesLimit() {
        BackedUpDatabase database =
                BackedUpDatabase.create(cluster, client("alice"), "small", ",'limits':{'memory_bytes':1048576}");
        String pattern = "x".repeat(60_000);

        assertThat(database.run("us-1", "ACL SETUSER a ~" + pattern, "ACL SETUSER b ~" + pattern))
                .satisfiesExactly(
                        first -> assertThat(first).isEqualTo("OK"),
                        second -> assertThat(second).startsWith("-OOM the users"));
        assertThat(database.run("us-1", "INFO memory").getFirst()).containsPattern("used_memory:60\\d{3}\\s");
    }

    @Test
    void aDatabaseAboveHalfOfTheNodesMemoryRestoresItsBackup() {
        BackedUpDatabase database =
                BackedUpDatabase.create(cluster, client("alice"), "large", ",'limits':{'cold_values':0}");
        String value = "v".repeat(100_000);
        for (int i = 0; i < 100; i++) {
            assertThat(database.run("us-1", "SET k" + i + " " + value)).containsExactly("OK");
        }
        String backup = database.backUp("all");
        assertThat(database.run("us-1", "DEL k0")).containsExactly("1");

        database.restore(backup);

        assertThat(database.run("us-1", "DBSIZE")).containsExactly("100");
        client("alice").delete(pathOf(database.created())).ok();
    }

    @Test
    void aRestoreThatDoesNotFitOnTheDiskChangesNothing() throws Exception {
        BackedUpDatabase database = BackedUpDatabase.create(cluster, client("alice"), "on-disk", "");
        assertThat(database.run("us-1", "SET k old")).containsExactly("OK");
        String backup = database.backUp("all");
        assertThat(database.run("us-1", "SET k new")).containsExactly("OK");
        RecordStore records = cluster.node("us-1").catalog().records();
        String key = "backups/" + database.id();
        BackupListRecord.Builder list =
                BackupListRecord.parseFrom(records.get(key).orElseThrow().value()).toBuilder();
        list.getBackupsBuilder(0).getPartsBuilder(0).setBytes(1L << 55);
        records.change(batch -> batch.put(key, list.build().toByteString()));

        database.requestRestore(backup, 50).fails(409, "bytes of disk space");

        assertThat(database.run("us-1", "GET k")).containsExactly("new");
    }

    @Test
    void anyNodeBacksUpAndVerifiesTheGroupsThatItLacks() {
        BackedUpDatabase database = BackedUpDatabase.create(cluster, client("alice"), "at-home", "");
        String group = cluster.node("us-1")
                .catalog()
                .databases()
                .records()
                .find(database.uuid())
                .orElseThrow()
                .getFirstGroup();
        Await.until(
                "west-1 knows " + group,
                () -> cluster.node("west-1").topology().version()
                        == cluster.node("us-1").topology().version());
        assertThat(cluster.node("west-1").store().replica(group)).isEmpty();

        List<JsonNode> rows =
                runInWest("backup?run=1").get("rows").valueStream().toList();
        assertThat(rows).extracting(row -> row.get("group").asText()).contains("us/0", "west/0", group);
        assertThat(rows).allMatch(row -> row.get("index").isNumber());
        assertThat(runInWest("verify?run=2&group=" + group).findValuesAsText("node"))
                .containsExactly("us-1");
    }

    private JsonNode runInWest(String operation) {
        ManagementClient admin =
                new ManagementClient(cluster.adminUrl("west-1"), Map.of("Authorization", "Bearer root-key"));
        String path = "/" + operation + "&json";
        Await.until(operation + " ends", () -> admin.post(path, "").status() != 202);
        return admin.post(path, "").ok();
    }

    @Test
    void aRotationWithAnUnknownOutcomeShowsItsTokens() throws Exception {
        JsonNode database = client("alice").create("rotated");
        cluster.stop("west-1");
        try {
            Answer answer = client("alice").post("/v2/redis/reset-password/" + idOf(database), "");

            answer.fails(504, "not yet safe");
            JsonNode now = client("alice").get(pathOf(database)).ok();
            assertThat(answer.json().get("rest_token"))
                    .isEqualTo(now.get("rest_token"))
                    .isNotEqualTo(database.get("rest_token"));
            assertThat(answer.json().get("read_only_rest_token")).isEqualTo(now.get("read_only_rest_token"));
        } finally {
            cluster.ensureRunning("west-1");
        }
    }
}
