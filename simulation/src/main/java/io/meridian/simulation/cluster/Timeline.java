// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.cluster;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.meridian.simulation.hooks.Hooks;
import io.meridian.simulation.runtime.Scheduler;
import io.meridian.simulation.runtime.SimulatedProcess;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/** The steps, the operator's commands and the nodes' logs, in the order of virtual time. */
public final class Timeline implements AutoCloseable {
    /** The oldest lines are dropped beyond this. */
    private static final int LINES_MAX = 20_000;

    private final Scheduler scheduler;
    private final Deque<Line> lines = new ArrayDeque<>();
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);

    private record Line(long nanos, String source, String text) {}

    /** Takes over all logging until it is closed. */
    public Timeline(Scheduler scheduler) {
        this.scheduler = scheduler;
        UnsynchronizedAppenderBase<ILoggingEvent> appender = new UnsynchronizedAppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                add(event);
            }
        };
        appender.start();
        root.detachAndStopAllAppenders();
        root.addAppender(appender);
        Level level = Level.toLevel(System.getProperty("simulation.log"), Level.INFO);
        root.setLevel(Level.WARN);
        root.getLoggerContext()
                .getLogger("com.alipay.sofa.jraft.core.NodeImpl")
                .setLevel(level.isGreaterOrEqual(Level.INFO) ? Level.WARN : Level.INFO);
        root.getLoggerContext().getLogger("io.meridian").setLevel(level);
    }

    private void add(ILoggingEvent event) {
        if (Hooks.isSimulated() && !scheduler.currentProcess().isKilled()) {
            String logger = event.getLoggerName();
            String cause = event.getThrowableProxy() == null
                    ? ""
                    : ThrowableProxyUtil.asString(event.getThrowableProxy())
                            .lines()
                            .limit(event.getLevel().equals(Level.ERROR) ? 12 : 1)
                            .collect(Collectors.joining("\n", "\n", ""));
            add(event.getLevel() + " " + logger.substring(logger.lastIndexOf('.') + 1) + ": "
                    + event.getFormattedMessage() + cause);
        }
    }

    /** Adds a line from the calling process. */
    public void add(String text) {
        if (lines.size() == LINES_MAX) {
            lines.removeFirst();
        }
        SimulatedProcess process = scheduler.currentProcess();
        lines.add(new Line(scheduler.nowNanos(), process.equals(scheduler.harness()) ? "*" : process.name(), text));
    }

    public List<String> lines() {
        return lines.stream()
                .map(line -> String.format(
                        Locale.ROOT,
                        "%8.3f %-4s %s",
                        line.nanos() / 1e9,
                        line.source(),
                        line.text().strip().replace("\n", "\n" + " ".repeat(16))))
                .toList();
    }

    @Override
    public void close() {
        root.detachAndStopAllAppenders();
    }
}
