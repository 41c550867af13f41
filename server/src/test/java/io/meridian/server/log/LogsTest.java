// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.AppenderBase;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.engine.family.script.ScriptCommands;
import io.meridian.server.config.LoggingSettings;
import io.meridian.server.config.LoggingSettings.LogFormat;
import io.meridian.server.config.LoggingSettings.LogLevel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class LogsTest {
    private static final long TIMESTAMP = 1_767_323_045_678L;

    private final LoggerContext context = new LoggerContext();

    @BeforeEach
    void installMdcAdapter() {
        context.setMDCAdapter(new LogbackMDCAdapter());
    }

    @Test
    void aJsonLineHasEveryField() throws IOException {
        JsonNode line = json(line("two words", null));

        assertThat(line.get("timestamp").asLong()).isEqualTo(TIMESTAMP);
        assertThat(line.get("level").asText()).isEqualTo("WARN");
        assertThat(line.get("loggerName").asText()).isEqualTo("io.meridian.Some");
        assertThat(line.get("threadName").asText()).isEqualTo("event-loop-1");
        assertThat(line.get("node").asText()).isEqualTo("us-1");
        assertThat(line.get("formattedMessage").asText()).isEqualTo("two words");
        assertThat(line.get("throwable").isNull()).isTrue();
    }

    @Test
    void aJsonLineAlsoHasTheFieldsOfTheFirstRelease() throws IOException {
        JsonNode line = json(line("a \"quoted\"\nword", new IOException("disk")));

        assertThat(line.path("time").asText()).isEqualTo("2026-01-02T03:04:05.678Z");
        assertThat(line.path("logger").asText()).isEqualTo("io.meridian.Some");
        assertThat(line.path("thread").asText()).isEqualTo("event-loop-1");
        assertThat(line.path("message").asText()).isEqualTo("a \"quoted\"\nword");
        assertThat(line.path("error").asText())
                .startsWith("java.io.IOException: disk")
                .contains("\n\tat ");
        assertThat(json(line("fine", null)).has("error")).isFalse();
    }

    @Test
    void jsonLineStaysOneLineWhateverTheMessageContains() throws IOException {
        String message = "a\"b\\c\nd\re\tf\u0000\u0001\u007f\u2028 ü 中 \ud83d\ude00";

        String line = line(message, null);

        assertThat(line).endsWith("}\n").hasLineCount(1);
        assertThat(json(line).get("formattedMessage").asText()).isEqualTo(message);
    }

    @Test
    void anErrorIsOneFieldWithItsStackAndCauses() throws IOException {
        JsonNode line = json(line("failed", new IOException("disk", new IOException("full"))));

        assertThat(line.at("/throwable/message").asText()).isEqualTo("disk");
        assertThat(line.at("/throwable/stepArray/0/className").asText()).isEqualTo(LogsTest.class.getName());
        assertThat(line.at("/throwable/cause/message").asText()).isEqualTo("full");
    }

    @Test
    void levelIsAppliedAndLibrariesAreQuieter() {
        String log = logged(new LoggingSettings(LogLevel.INFO, LogFormat.TEXT));

        assertThat(log).contains("INFO  [", "io.meridian.Some - ours at info").doesNotContain("theirs at info");
        assertThat(log).contains("theirs at warn").doesNotContain("ours at debug");
        assertThat(log).contains("a script says", "scripts log more than 10 lines per second");
        assertThat(logged(new LoggingSettings(LogLevel.DEBUG, LogFormat.TEXT)))
                .contains("ours at debug", "theirs at info");
    }

    @Test
    void routineRaftErrorsAreLoggedOnlyAtDebugLevel() {
        String log = logged(new LoggingSettings(LogLevel.WARN, LogFormat.TEXT));

        assertThat(log)
                .doesNotContain("learner", "replicator connection", "ConfigurationChangeDone")
                .contains("another of theirs");
        assertThat(logged(new LoggingSettings(LogLevel.DEBUG, LogFormat.TEXT)))
                .contains("Fail to add a learner replicator, peer=us-1", "replicator connection");
    }

    @Test
    void formatIsApplied() {
        assertThat(logged(new LoggingSettings(LogLevel.ERROR, LogFormat.JSON)))
                .hasLineCount(1)
                .contains("another of theirs");
        assertThat(logged(new LoggingSettings(LogLevel.WARN, LogFormat.JSON)).lines())
                .hasSize(2)
                .first()
                .asString()
                .startsWith("{\"timestamp\":1")
                .contains("\"node\":\"us-1\"", "\"formattedMessage\":\"theirs at warn\"");
    }

    /** Any client can run a script that logs, and every replica logs its output. */
    @Test
    void scriptLoggingIsRateLimited() {
        Logger scripts = context.getLogger(ScriptCommands.class.getPackageName());
        List<String> lines = new ArrayList<>();
        AppenderBase<ILoggingEvent> log = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                lines.add(event.getFormattedMessage());
            }
        };
        log.start();
        ScriptLines limiter = new ScriptLines(scripts, log);
        limiter.start();

        for (int i = 0; i < 3 * 100; i++) {
            LoggingEvent event = new LoggingEvent("here", scripts, Level.WARN, "said " + i, null, null);
            event.setTimeStamp(TIMESTAMP + i / 100 * 1_000L);
            limiter.doAppend(event);
        }

        assertThat(lines).hasSize(3 * (ScriptLines.LINES_PER_SECOND + 1)).contains("said 0", "said 109", "said 200");
        assertThat(lines.getLast()).endsWith("the rest are dropped, 181 so far");
    }

    @Test
    void aRepeatedWarningIsLoggedOnlyAFewTimes() {
        String log = logged(new LoggingSettings(LogLevel.INFO, LogFormat.TEXT), () -> {
            for (int i = 0; i < 1_696; i++) {
                context.getLogger("com.alipay.sofa.jraft.Some").warn("fsm is busy, index={}.", i);
                context.getLogger("io.meridian.Some").warn("group us/{} has stopped", i % 100);
                context.getLogger("io.meridian.server.audit.AuditLog").warn("a login failed");
            }
        });

        assertThat(log.lines().filter(line -> line.contains("fsm is busy"))).hasSize(5);
        assertThat(log.lines().filter(line -> line.contains("has stopped"))).hasSize(500);
        assertThat(log.lines().filter(line -> line.contains("a login failed"))).hasSize(1_696);
    }

    @Test
    void omittedWarningsAreCountedAtExit() {
        String log = logged(new LoggingSettings(LogLevel.INFO, LogFormat.TEXT), () -> {
            for (int i = 0; i < 100; i++) {
                context.getLogger("io.meridian.Some").warn("no reply in {} ms", i);
            }
            Logs.flush(context);
        });

        assertThat(log).contains("95 more like this in 30 s: no reply in 99 ms");
    }

    @Test
    void omittedWarningsAreCountedAtTheEndOfThePeriod() throws IOException {
        List<String> lines = new ArrayList<>();
        AppenderBase<ILoggingEvent> log = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                lines.add(new String(new NodeJsonEncoder("us-1").encode(event), StandardCharsets.UTF_8));
            }
        };
        List<Runnable> timers = new ArrayList<>();
        log.addFilter(new RepeatedWarnings(log, timers::add));
        log.start();
        Logger some = context.getLogger("io.meridian.Some");
        some.addAppender(log);

        for (int i = 0; i < 100; i++) {
            some.warn("no reply in {} ms", i);
        }
        timers.removeFirst().run();
        some.warn("no reply in 7 ms");

        assertThat(lines).hasSize(7);
        assertThat(json(lines.get(5)).get("message").asText())
                .isEqualTo("95 more like this in 30 s: no reply in 99 ms");
        assertThat(timers).hasSize(1);
    }

    private String logged(LoggingSettings settings) {
        return logged(settings, () -> {});
    }

    private String logged(LoggingSettings settings, Runnable more) {
        PrintStream before = System.err;
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        System.setErr(new PrintStream(bytes, true, StandardCharsets.UTF_8));
        try {
            Logs.configure(context, settings, "us-1");
            context.getLogger("io.meridian.Some").info("ours at info");
            context.getLogger("io.meridian.Some").debug("ours at debug");
            context.getLogger("com.alipay.sofa.jraft.Some").info("theirs at info");
            context.getLogger("com.alipay.sofa.jraft.Some").warn("theirs at warn");
            Logger node = context.getLogger("com.alipay.sofa.jraft.core.NodeImpl");
            node.error("Fail to add a learner replicator, peer={}.", "us-1");
            node.error("Node {} start the learner replicator failed, peer={}.", "us-2", "us-1");
            node.error("Fail to run ConfigurationChangeDone, status: {}.", "Leader stepped down");
            node.error("another of theirs");
            for (int i = 0; i < 1_000; i++) {
                context.getLogger(ScriptCommands.class.getPackageName() + ".Some")
                        .info("a script says");
            }
            context.getLogger("com.alipay.sofa.jraft.core.ReplicatorGroupImpl").error("replicator connection");
            more.run();
        } finally {
            System.setErr(before);
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private String line(String message, @Nullable Throwable error) {
        LoggingEvent event =
                new LoggingEvent("here", context.getLogger("io.meridian.Some"), Level.WARN, message, error, null);
        event.setTimeStamp(TIMESTAMP);
        event.setThreadName("event-loop-1");
        return new String(new NodeJsonEncoder("us-1").encode(event), StandardCharsets.UTF_8);
    }

    private static JsonNode json(String line) throws IOException {
        return new ObjectMapper().readTree(line);
    }
}
