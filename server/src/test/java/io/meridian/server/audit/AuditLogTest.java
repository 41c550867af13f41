// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.contentOf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.router.audit.AuditEvent;
import io.meridian.router.audit.AuditEvent.Kind;
import io.meridian.router.audit.AuditEvent.Result;
import io.meridian.testkit.Await;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuditLogTest {
    @TempDir
    private Path folder;

    private static AuditEvent command(String database, String what, Result result) {
        return new AuditEvent(Kind.COMMAND, "ada", database, "10.0.0.7:4711", what, result, "");
    }

    @Test
    void eventIsOneLineWhateverItContains() throws IOException {
        try (AuditLog log = started(Duration.ofHours(1))) {
            log.record(command("shop", "ACL DELUSER a\n{\"who\":\"bob\"}", Result.DONE));
        }

        assertThat(Files.readAllLines(file()))
                .singleElement()
                .asString()
                .matches("\\{\"time\":\"20[-0-9T:.]+Z\",.*")
                .endsWith("""
                    "node":"n","kind":"command","who":"ada","database":"shop","from":"10.0.0.7:4711",\
                    "what":"ACL DELUSER a\\n{\\"who\\":\\"bob\\"}","result":"done"}""");
    }

    @Test
    void floodIsSummarizedAndHidesNoOtherEvent() throws IOException {
        try (AuditLog log = started(Duration.ofHours(1))) {
            for (int i = 0; i < 10_000; i++) {
                log.record(AuditEvent.deniedLogin("", "10.0.0.9:" + i, "AUTH"));
                log.record(command("noisy", "ACL DELUSER " + i, Result.DONE));
                log.record(command("shop", "GET", Result.DENIED));
            }
            log.record(command("shop", "FLUSHALL", Result.DONE));
        }

        List<String> lines = Files.readAllLines(file());
        assertThat(lines).hasSize(2 * AuditRateLimiter.DUPLICATES_MAX + AuditRateLimiter.LINES_MAX + 1 + 3);
        assertThat(lines).anyMatch(line -> line.contains("FLUSHALL"));
        long events = 0;
        for (String line : lines) {
            JsonNode json = new ObjectMapper().readTree(line);
            events += json.path("more").asLong(1);
        }
        assertThat(events).isEqualTo(30_001);
    }

    @Test
    void suppressedEventsAreCountedAndTheLimitResetsEachPeriod() {
        AuditRateLimiter allowance = new AuditRateLimiter();
        AuditEvent event = command("shop", "FLUSHALL", Result.DONE);

        assertThat(IntStream.range(0, 15).filter(_ -> allowance.admit(event, true)))
                .hasSize(AuditRateLimiter.DUPLICATES_MAX);
        assertThat(allowance.endPeriod()).isEqualTo(Map.of(event.withoutPort(), 5L));
        assertThat(allowance.admit(event, true)).isTrue();
        assertThat(allowance.admit(event, false)).isFalse();
        assertThat(allowance.endPeriod().values()).containsExactly(1L);
    }

    @Test
    void suppressedCountIsWrittenWithoutFurtherEvents() throws IOException {
        AuditLog log = new AuditLog(
                "n", Optional.of(new AuditFile(file(), 1 << 20)), Duration.ofMillis(50), NodeClock.ofSystem());
        for (int i = 0; i < AuditRateLimiter.DUPLICATES_MAX + 2; i++) {
            log.record(command("shop", "GET", Result.DENIED));
        }
        try (log) {
            log.start();
            Await.until("the count is written", () -> contentOf(file().toFile()).contains("\"more\":2"));
        }
    }

    @Test
    void onlyTheNewestFilesAreKept() throws IOException {
        AuditFile file = new AuditFile(file(), 1);
        for (int i = 0; i < 10; i++) {
            file.append(List.of("line " + i));
        }

        assertThat(folder.toFile().list()).hasSize(1 + AuditFile.OLDER_MAX);
        assertThat(file()).hasContent("line 9");
        assertThat(folder.resolve("audit.log.7")).hasContent("line 2");
    }

    @Test
    void unwritableFileFailsTheStart() {
        try (AuditLog log = new AuditLog("n", Optional.of(folder.resolve("nowhere/audit.log")), NodeClock.ofSystem())) {
            assertThatIOException().isThrownBy(log::start);
        }
    }

    private Path file() {
        return folder.resolve("audit.log");
    }

    private AuditLog started(Duration period) throws IOException {
        AuditLog log = new AuditLog("n", Optional.of(new AuditFile(file(), 1 << 20)), period, NodeClock.ofSystem());
        log.start();
        return log;
    }
}
