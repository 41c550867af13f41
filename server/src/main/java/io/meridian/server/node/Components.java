// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.metadata.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The started components of a node, which stop in reverse order. Not thread-safe. */
final class Components {
    private static final Logger LOG = LoggerFactory.getLogger(Components.class);

    private final Deque<Component> started = new ArrayDeque<>();

    /** @param name for the log */
    private record Component(String name, AutoCloseable closeable) {}

    /** Adds a component that stops before all that were added earlier. */
    <T extends AutoCloseable> T add(String name, T component) {
        started.push(new Component(name, component));
        return component;
    }

    /** Adds a component that stops after all that were added so far. */
    void addLast(String name, AutoCloseable component) {
        started.addLast(new Component(name, component));
    }

    /** Starts a component that binds a port. */
    @FunctionalInterface
    interface Listening<T> {
        T at(InetSocketAddress address) throws IOException;
    }

    /** Starts a component with {@link #bind}, and adds it. */
    <T extends AutoCloseable> T listening(String setting, HostPort at, Listening<T> part) throws IOException {
        return add("port of " + setting, bind(setting, at, part));
    }

    /** Starts a component; if it cannot bind, throws a one-line error with the setting's name and the cause. */
    static <T> T bind(String setting, HostPort at, Listening<T> part) throws IOException {
        try {
            return part.at(new InetSocketAddress(at.host(), at.port()));
        } catch (IOException failed) {
            Throwable reason = failed;
            while (reason.getCause() != null) {
                reason = reason.getCause();
            }
            throw new IOException(
                    "cannot listen on " + at + " (" + setting + "): "
                            + Objects.requireNonNullElse(reason.getMessage(), reason.toString()),
                    failed);
        }
    }

    /** Adds a timer thread. */
    ScheduledExecutorService timer(String name) {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name(name).factory());
        add(name, (AutoCloseable) timer::shutdownNow);
        return timer;
    }

    /** Runs a task periodically. Failures are logged here, because the executor would silently cancel the task. */
    static void every(ScheduledExecutorService timer, long millis, String what, Runnable task) {
        Runnable logged = () -> {
            try {
                task.run();
            } catch (RuntimeException | Error failed) {
                LOG.error("{} failed and will be retried in {} ms", what, millis, failed);
            }
        };
        var _ = timer.scheduleWithFixedDelay(logged, millis, millis, TimeUnit.MILLISECONDS);
    }

    int size() {
        return started.size();
    }

    /** Stops the newest components, until this many are left. */
    void closeDownTo(int count) {
        while (started.size() > count) {
            Component component = started.pop();
            closeQuietly(component.name(), component.closeable());
        }
    }

    /** Logs a failure, so that the other components are still stopped. */
    static void closeQuietly(String name, AutoCloseable component) {
        try {
            component.close();
        } catch (Exception failed) {
            if (failed instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            LOG.error("the {} did not stop properly", name, failed);
        }
    }
}
