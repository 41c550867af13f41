// SPDX-License-Identifier: Apache-2.0
package io.meridian.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.Collector;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Rest;
import io.meridian.server.CommandLines;
import io.meridian.server.info.Version;
import io.meridian.server.node.ExitCode;
import io.meridian.testkit.Await;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests operator roles, the audit log, the doctor and tracing on one region of three nodes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class AdministrationIT {
    private static final String TOKEN = LocalCluster.token("us");

    private Path auditFile;
    private Collector collector;
    private LocalCluster cluster;

    /** A command's exit status and output. */
    private record Result(int status, String text) {}

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        auditFile = folder.resolve("audit.log");
        collector = Collector.start();
        cluster = LocalCluster.start(
                ClusterPlan.oneRegion(3).with("""
            operators: {monitor: {token: monitor-hush}, root: {token: root-hush, right: admin}}
            audit: {file: "%s"}
            traces: {endpoint: "%s", one-in: 100}""".formatted(auditFile, collector.endpoint())), folder);
    }

    @AfterAll
    void stop() {
        cluster.close();
        collector.close();
    }

    @Test
    void operationsRequireTheirRoleAndAreAudited() {
        assertThat(admin("root", "hand-over", "--dry-run").status()).isZero();
        assertThat(admin("monitor", "hand-over"))
                .isEqualTo(new Result(
                        ExitCode.UNAVAILABLE,
                        "meridian: this operation requires the role 'operate', but operator monitor has 'read'\n"));

        awaitAudit("order root - hand-over dry-run done", "order monitor - hand-over denied");
    }

    @Test
    void administrativeCommandsAreAuditedWithoutSecrets() {
        try (Client client = cluster.client("us-2");
                Rest rest = Rest.open(cluster.restUrl("us-3"), TOKEN)) {
            assertThat(client.run("ACL SETUSER bob on >hush ~bobs:* +get")).isEqualTo("OK");
            assertThat(client.run("ACL SETUSER eve #hush")).startsWith("-ERR");
            assertThat(client.run("CONFIG SET slowlog-max-len 77")).isEqualTo("OK");
            client.pipeline(List.of("MULTI", "FLUSHDB", "DISCARD", "MULTI", "SET hush hush", "SWAPDB 3 4", "EXEC"));
            client.pipeline(List.of("WATCH hush", "DEL hush", "MULTI", "SWAPDB 5 6", "EXEC", "ACL SETUSER >hush on"));
            client.pipeline(List.of("FUNCTION LOAD hush", "CLIENT KILL ID 987654"));
            assertThat(rest.send("[\"FLUSHALL\",\"SYNC\"]").status()).isEqualTo(200);
        }

        awaitAudit(
                "command default default ACL SETUSER bob ... done",
                "command default default ACL SETUSER eve ... failed",
                "command default default CONFIG SET slowlog-max-len ... done",
                "command default default SWAPDB 3 4 done",
                "command default default SWAPDB 5 6 refused",
                "command default default ACL SETUSER ... done",
                "command default default FUNCTION LOAD ... failed",
                "command default default CLIENT KILL ID 987654 done",
                "command default default FLUSHALL SYNC done");
        assertThat(contentOf(auditFile.toFile())).doesNotContain("FLUSHDB");
    }

    @Test
    void deniedCommandsAndLoginsAreAuditedWithoutSecrets() {
        try (Client reader = Client.open("reader", cluster.resp("us-1"), 3, "reader", TOKEN + "-reader");
                Rest restReader = Rest.open(cluster.restUrl("us-1"), TOKEN + "-reader");
                Rest unauthenticated = Rest.open(cluster.restUrl("us-1"), "hush")) {
            reader.pipeline(List.of("SET hush hush", "AUTH reader hush", "AUTH hush reader", "RESET", "GET hush"));
            restReader.send("[\"DEL\",\"hush\"]");
            assertThat(unauthenticated.send("[\"GET\",\"hush\"]").status()).isEqualTo(401);
        }

        awaitAudit(
                "command reader default SET denied",
                "login reader - AUTH denied",
                "login - - AUTH denied",
                "command - - GET denied",
                "command reader default DEL denied",
                "login - - HTTP request denied");
    }

    @Test
    void downNodeIsReportedAndBlocksRestartsOfOthers() throws Exception {
        // A busy machine may cause unrelated findings, such as a slow disk.
        awaitDoctor(text -> text.contains("3 of 3 nodes responded") && !text.contains("no-"));
        cluster.stop("us-3");
        try {
            awaitDoctor(text -> text.contains("only 2 of its 3 voters are healthy; unhealthy: us-3"));
            Result doctor = admin("monitor", "doctor", "--json");
            assertThat(doctor.status()).isEqualTo(ExitCode.DATA);
            assertThat(doctor.text())
                    .contains("\"check\":\"node-silent\",\"node\":\"us-3\",\"problem\":\"it does not respond");
            assertThat(admin("monitor", "upgrade", "--may-restart", "us-2").status())
                    .isEqualTo(ExitCode.DATA);
            assertThat(admin("monitor", "upgrade").status()).isEqualTo(ExitCode.UNAVAILABLE);
        } finally {
            cluster.ensureRunning("us-3");
        }
        Await.until(
                "us-2 may be restarted",
                () -> admin("monitor", "upgrade", "--may-restart", "us-2").status() == 0);
        assertThat(admin("monitor", "upgrade").text()).contains("us-3  " + Version.text(), "at feature level 5: us/0");
        assertThat(admin("monitor", "upgrade", "--groups").text()).containsPattern("us/0 +5 +0.5.0");
    }

    @Test
    void theDoctorFindsHotAndBigKeysOnOtherNodes() throws Exception {
        AtomicBoolean isRunning = new AtomicBoolean(true);
        try (Client client = cluster.client("us-2");
                ExecutorService load = Executors.newVirtualThreadPerTaskExecutor()) {
            client.pipeline(List.of("SELECT 9", "SETRANGE large 17000000 x"));
            Future<?> sending = load.submit(() -> {
                while (isRunning.get()) {
                    client.pipeline(Collections.nCopies(500, "GET wanted"));
                }
            });
            try {
                awaitDoctor(text -> text.matches("(?s).*big-key +us/0 .* number 9, takes [0-9]+ MiB: large\n.*")
                        && text.matches("(?s).*hot-key +- +us-2 .* of database default: wanted\n.*"));
            } finally {
                isRunning.set(false);
            }
            sending.get();
            assertThat(client.run("DEL large")).isEqualTo("1");
        }
    }

    @Test
    void traceCoversARequestFromCallerToApply() {
        String leader = cluster.awaitLeader("us");
        String follower = leader.equals("us-1") ? "us-2" : "us-1";
        String set = "[\"SET\",\"hush\",\"hush\"]";
        try (Rest atLeader = Rest.open(cluster.restUrl(leader), TOKEN);
                Rest atFollower = Rest.open(cluster.restUrl(follower), TOKEN);
                Rest transactions = Rest.open(cluster.restUrl(leader) + "/multi-exec", TOKEN)) {
            atFollower.send(set, traced("a", "00"));
            atLeader.send(set, traced("b", "01"));
            atLeader.send(set);
            atFollower.send(set, traced("c", "01"));
            atFollower.send("[\"GET\",\"hush\"]", traced("d", "01"));
            transactions.send("[" + set + "]", traced("e", "01"));
        }

        assertThat(collector.tree("b".repeat(32), 4))
                .containsExactlyInAnyOrder("?>SET", "SET>wait", "SET>commit", "SET>apply");
        assertThat(collector.tree("c".repeat(32), 5))
                .containsExactlyInAnyOrder("?>SET", "SET>forward", "forward>wait", "forward>commit", "forward>apply");
        // A follower runs a linearizable read itself, unless its replica is too slow.
        assertThat(collector.tree("d".repeat(32), 1)).contains("?>GET").isSubsetOf("?>GET", "GET>forward");
        assertThat(collector.tree("e".repeat(32), 4)).contains("?>EXEC", "EXEC>apply");
        assertThat(collector.of("a".repeat(32))).isEmpty();
        assertThat(collector.of("c".repeat(32))).allSatisfy(span -> {
            assertThat(span.getEndTimeUnixNano() - span.getStartTimeUnixNano()).isBetween(1L, 60_000_000_000L);
            assertThat(span.toString()).doesNotContain("hush");
        });
    }

    private static Map<String, String> traced(String digit, String flags) {
        return Map.of(
                "traceparent",
                "00-" + digit.repeat(32) + "-b7ad6b7169203331-" + flags,
                "Meridian-Consistency",
                "linearizable");
    }

    @Test
    void respCommandsAreSampledForTracing() {
        try (Client client = cluster.client("us-2")) {
            Await.until("a command is traced", () -> {
                client.pipeline(Collections.nCopies(20, "STRLEN k"));
                return collector.spans().stream()
                        .anyMatch(span -> span.getName().equals("STRLEN"));
            });
        }
    }

    private void awaitDoctor(Predicate<String> isExpected) {
        AtomicReference<Result> last = new AtomicReference<>();
        Await.until(
                () -> "the doctor's report is as expected; last: " + last.get(),
                () -> isExpected.test(
                        last.updateAndGet(_ -> admin("root", "doctor")).text()));
        assertThat(last.get().text()).doesNotContain(" failed: ");
    }

    /** Waits for audit events, each given as its fields kind, who, database, what and result. */
    private void awaitAudit(String... events) {
        Await.until(
                () -> List.of(events) + " are among " + audited(),
                () -> audited().containsAll(List.of(events)));
        assertThat(contentOf(auditFile.toFile())).doesNotContain("hush", TOKEN);
    }

    private List<String> audited() {
        String text = contentOf(auditFile.toFile());
        List<String> events = new ArrayList<>();
        for (String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
            JsonNode event = json(line);
            assertThat(event.path("from").asText()).startsWith("127.0.0.1");
            events.add(Stream.of("kind", "who", "database", "what", "result")
                    .map(field -> event.path(field).asText("-"))
                    .collect(Collectors.joining(" ")));
        }
        return events;
    }

    private static JsonNode json(String text) {
        try {
            return new ObjectMapper().readTree(text);
        } catch (JsonProcessingException malformed) {
            throw new AssertionError(text, malformed);
        }
    }

    /** Runs {@code meridian admin} against us-1. */
    private Result admin(String operator, String... args) {
        List<String> line = new ArrayList<>(List.of("admin"));
        line.addAll(List.of(args));
        line.addAll(List.of("--admin", cluster.adminUrl("us-1"), "--admin-token", operator + "-hush"));
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        int status = CommandLines.create().setOut(out).setErr(out).execute(line.toArray(String[]::new));
        return new Result(status, text.toString());
    }
}
