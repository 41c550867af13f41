// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.audit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.meridian.control.doctor.RecentAudit;
import io.meridian.router.audit.Audit;
import io.meridian.router.audit.AuditEvent;
import io.meridian.store.files.FileErrors;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes audit events as JSON lines, to a file or to the node's log. A dedicated thread does the I/O, so recording an
 * event never blocks on a disk or pipe. Thread-safe.
 */
public final class AuditLog implements Audit, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final long FILE_BYTES_MAX = 16L << 20;
    private static final int WAITING_MAX = 4_096;
    /**
     * Limit (diagnostics): Audit log | In {PERIOD}, {AuditRateLimiter.DUPLICATES_MAX} identical lines and
     * {AuditRateLimiter.LINES_MAX} per source; {WAITING_MAX} queued; {AuditFile.OLDER_MAX + 1} files of
     * {FILE_BYTES_MAX} | Events are only counted; the oldest file is deleted
     */
    private static final Duration PERIOD = Duration.ofMinutes(1);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final NodeClock clock;
    private final String node;
    private final Optional<AuditFile> file;
    private final long periodNanos;
    private final RecentAudit recent;
    private final Thread writer = Thread.ofPlatform().daemon().name("audit").unstarted(this::writeAll);

    // Guarded by the monitor, which is never held during I/O.
    private final AuditRateLimiter limiter = new AuditRateLimiter();
    private List<Line> waiting = new ArrayList<>();
    private long periodEndNanos;
    private boolean isClosed;

    // Used only by the writer thread.
    private boolean isFileFailing;

    /** Defers loading Jackson until the first line, to keep start-up fast. */
    private static final class Json {
        static final JsonFactory FACTORY = new JsonFactory();
    }

    /** @param more how many suppressed events the line summarizes; 0 for a single event */
    private record Line(long epochMillis, AuditEvent event, long more) {}

    /** @param file empty to write to the node's log */
    public AuditLog(String node, Optional<Path> file, NodeClock clock) {
        this(node, file.map(path -> new AuditFile(path, FILE_BYTES_MAX)), PERIOD, clock);
    }

    AuditLog(String node, Optional<AuditFile> file, Duration period, NodeClock clock) {
        this.clock = clock;
        this.node = node;
        this.file = file;
        this.recent = new RecentAudit(node);
        this.periodNanos = period.toNanos();
        this.periodEndNanos = clock.nanos() + periodNanos;
    }

    /** Starts the writer; throws if the file cannot be written. */
    public void start() throws IOException {
        if (file.isPresent()) {
            file.get().append(List.of());
        }
        writer.start();
    }

    @Override
    public synchronized void record(AuditEvent event) {
        if (limiter.admit(event, waiting.size() < WAITING_MAX)) {
            add(new Line(clock.wallMillis(), event, 0));
            notifyAll();
        }
    }

    /** The latest lines, including those that are not written yet. */
    public RecentAudit recent() {
        return recent;
    }

    private void add(Line line) {
        waiting.add(line);
        recent.add(line.epochMillis(), line.event(), line.more());
    }

    private void writeAll() {
        try {
            for (List<Line> lines = next(); !lines.isEmpty(); lines = next()) {
                write(lines.stream().map(this::json).toList());
            }
        } catch (InterruptedException _) {
            LOG.error("the audit log has stopped: its thread was interrupted");
        }
    }

    /** Waits for lines; returns none once the log is closed and drained. */
    private synchronized List<Line> next() throws InterruptedException {
        while (true) {
            long now = clock.nanos();
            if (isClosed || now - periodEndNanos >= 0) {
                periodEndNanos = now + periodNanos;
                long millis = clock.wallMillis();
                limiter.endPeriod().forEach((event, more) -> add(new Line(millis, event, more)));
            }
            if (isClosed || !waiting.isEmpty()) {
                List<Line> lines = waiting;
                waiting = new ArrayList<>();
                return lines;
            }
            TimeUnit.NANOSECONDS.timedWait(this, periodEndNanos - now);
        }
    }

    private void write(List<String> lines) {
        if (file.isPresent()) {
            try {
                file.get().append(lines);
                isFileFailing = false;
                return;
            } catch (IOException failed) {
                if (!isFileFailing) {
                    LOG.error(
                            "the audit log continues here until its file can be written: {}", FileErrors.text(failed));
                }
                isFileFailing = true;
                lines.forEach(line -> LOG.warn("{}", line));
                return;
            }
        }
        lines.forEach(line -> LOG.info("{}", line));
    }

    private String json(Line line) {
        AuditEvent event = line.event();
        StringWriter text = new StringWriter();
        try (JsonGenerator out = Json.FACTORY.createGenerator(text)) {
            out.writeStartObject();
            field(out, "time", Instant.ofEpochMilli(line.epochMillis()).toString());
            field(out, "node", node);
            field(out, "kind", event.kind().name().toLowerCase(Locale.ROOT));
            field(out, "who", event.who());
            field(out, "database", event.database());
            field(out, "from", event.from());
            field(out, "what", event.what());
            field(out, "result", event.result().name().toLowerCase(Locale.ROOT));
            field(out, "reason", event.reason());
            if (line.more() > 0) {
                out.writeNumberField("more", line.more());
            }
            out.writeEndObject();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return text.toString();
    }

    private static void field(JsonGenerator out, String name, String value) throws IOException {
        if (!value.isEmpty()) {
            out.writeStringField(name, value);
        }
    }

    /** Flushes queued lines and suppression counts, unless the disk hangs. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            notifyAll();
        }
        try {
            if (writer.isAlive() && !writer.join(CLOSE_TIMEOUT)) {
                LOG.warn("the last lines of the audit log were not written in time");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
