// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;

/**
 * Passes the first few repetitions of a warning or error in a period, and summarizes the others at its end.
 *
 * <p>Lines that differ only in numbers repeat each other; digits in a name, as in {@code us-east/1}, tell lines apart.
 */
final class RepeatedWarnings extends Filter<ILoggingEvent> {
    static final int PERIOD_SECONDS = 30;
    static final int LINES_PER_PERIOD = 5;

    /** Further kinds of lines in a period are not summarized. */
    private static final int KINDS_MAX = 1_000;

    private static final int KIND_CHARS_MAX = 1_000;
    private static final Pattern NUMBER = Pattern.compile("(?<![\\w/.:-])\\d+(\\.\\d+)?(?![\\w.]*\\w)");

    /** Every audit line is a record of its own. */
    private static final String AUDIT = "io.meridian.server.audit.";

    private final Appender<ILoggingEvent> log;
    private final Executor afterPeriod;
    // Guarded by this object's monitor.
    private final Map<String, Repeats> kinds = new HashMap<>();

    private record Repeats(int count, ILoggingEvent last) {}

    private static final class Summary extends LoggingEvent {}

    /** @param afterPeriod runs a task {@link #PERIOD_SECONDS} later */
    RepeatedWarnings(Appender<ILoggingEvent> log, Executor afterPeriod) {
        this.log = log;
        this.afterPeriod = afterPeriod;
    }

    @Override
    public FilterReply decide(ILoggingEvent event) {
        if (!event.getLevel().isGreaterOrEqual(Level.WARN)
                || event instanceof Summary
                || event.getLoggerName().startsWith(AUDIT)) {
            return FilterReply.NEUTRAL;
        }
        String message = String.valueOf(event.getFormattedMessage());
        String start = message.substring(0, Math.min(message.length(), KIND_CHARS_MAX));
        String cause = event.getThrowableProxy() == null
                ? ""
                : event.getThrowableProxy().getClassName();
        String kind = event.getLoggerName()
                + ' '
                + cause
                + ' '
                + NUMBER.matcher(start).replaceAll("#");
        return count(kind, event) > LINES_PER_PERIOD ? FilterReply.DENY : FilterReply.NEUTRAL;
    }

    private synchronized int count(String kind, ILoggingEvent event) {
        if (kinds.isEmpty()) {
            afterPeriod.execute(this::summarize);
        }
        Repeats before = kinds.get(kind);
        int count = before == null ? 1 : before.count + 1;
        if (before != null || kinds.size() < KINDS_MAX) {
            kinds.put(kind, new Repeats(count, event));
        }
        return count;
    }

    /** Ends the period. */
    void summarize() {
        List<Repeats> ended;
        synchronized (this) {
            ended = List.copyOf(kinds.values());
            kinds.clear();
        }
        for (Repeats repeats : ended) {
            if (repeats.count > LINES_PER_PERIOD) {
                Summary summary = new Summary();
                summary.setLoggerName(repeats.last.getLoggerName());
                summary.setLoggerContextRemoteView(repeats.last.getLoggerContextVO());
                summary.setLevel(repeats.last.getLevel());
                summary.setMDCPropertyMap(Map.of());
                summary.setTimeStamp(System.currentTimeMillis());
                summary.setMessage((repeats.count - LINES_PER_PERIOD) + " more like this in " + PERIOD_SECONDS + " s: "
                        + repeats.last.getFormattedMessage());
                log.doAppend(summary);
            }
        }
    }
}
