// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.metrics;

import io.meridian.control.common.MetricRegistry;
import io.meridian.engine.Casing;
import io.meridian.store.common.ReplicaStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The metric registry of one node.
 *
 * <p>This class counts nothing: a scrape calls the registered suppliers, so each module counts in the way that is
 * cheapest for it. Suppliers must be fast and thread-safe. Names use Micrometer's dotted form; Prometheus shows
 * {@code meridian.commands} as {@code meridian_commands_total}. Registering a name and labels again replaces the
 * series.
 *
 * <p>Micrometer is initialized by the first scrape, to keep it out of start-up.
 */
public final class Meters implements MetricRegistry, AutoCloseable {
    /** The label on all metrics of one replica. */
    public static final String GROUP = "group";

    /** More than the number of commands. Reaching it means that client input is creating unbounded series. */
    private static final int COMMANDS_MAX = 1_000;

    private final Set<String> commands = ConcurrentHashMap.newKeySet();
    private volatile boolean hasProcess;
    // Held during the slow initialization of Micrometer, so that registering a metric does not wait for it.
    private final Object opening = new Object();

    // These three are guarded by this.
    private final Map<Series, Series.Source> sources = new HashMap<>();
    private volatile @Nullable Exposition exposition;
    private boolean isClosed;

    /** Creates a registry without metrics. */
    public Meters() {}

    /** The arguments become the labels of {@code meridian_node}. */
    public Meters(String cluster, String region, String node, String version) {
        Map<String, String> labels =
                new TreeMap<>(Map.of("cluster", cluster, "region", region, "node", node, "version", version));
        gauge("meridian.node", "Always 1; its labels identify this node.", labels, () -> 1);
    }

    /**
     * Adds JVM and process metrics. Call it before the first scrape; garbage collections are counted from that scrape
     * on.
     */
    public Meters withProcess() {
        hasProcess = true;
        return this;
    }

    /** Registers the status gauges of a replica and its group. */
    public void replica(Supplier<ReplicaStatus> replica) {
        replicaGauge(replica, "group.applied.index", "The highest index applied here.", ReplicaStatus::appliedIndex);
        replicaGauge(
                replica,
                "group.committed.index",
                "The highest index known here to be committed.",
                ReplicaStatus::committedIndex);
        replicaGauge(replica, "group.lag.entries", "Committed index minus applied index.", ReplicaStatus::lag);
        replicaGauge(
                replica,
                "group.staleness.seconds",
                "Upper bound on the age of this replica's data; NaN while unknown.",
                status -> status.reportedStalenessMillis().isPresent()
                        ? status.reportedStalenessMillis().getAsLong() / 1_000.0
                        : Double.NaN);
        replicaGauge(
                replica,
                "group.wall.clock.ahead.seconds",
                "How far this node's wall clock is ahead of the group's agreed clock.",
                status -> status.wallAheadMillis() / 1_000.0);
        replicaGauge(
                replica,
                "group.level",
                "The group's feature level, which determines the commands that it accepts.",
                ReplicaStatus::level);
        replicaGauge(
                replica,
                "group.hindered",
                "1 if this replica is degraded and cannot follow its group, as with a full disk; the "
                        + "log says why.",
                status -> status.degradation().isPresent() ? 1 : 0);
        replicaGauge(
                replica,
                "group.stopped",
                "1 if this replica has stopped until the node is restarted; the log says why, and /livez " + "fails.",
                status -> status.problem().isPresent() ? 1 : 0);
        replicaGauge(
                replica,
                "group.leader",
                "The earlier name of meridian_server_is_leader.",
                status -> status.isLeader() ? 1 : 0);
        replicaGauge(
                replica, "server.is.leader", "1 if this node leads the group.", status -> status.isLeader() ? 1 : 0);
        replicaGauge(
                replica,
                "server.is.learner",
                "1 if this node does not vote in the group.",
                status -> status.role() == ReplicaStatus.Role.LEARNER ? 1 : 0);
    }

    private void replicaGauge(
            Supplier<ReplicaStatus> replica, String name, String doc, ToDoubleFunction<ReplicaStatus> value) {
        Map<String, String> labels = Map.of(GROUP, replica.get().group());
        gauge("meridian." + name, doc, labels, () -> value.applyAsDouble(replica.get()));
    }

    /**
     * Registers a command's call count and duration; throws IllegalStateException beyond {@link #COMMANDS_MAX}
     * commands.
     */
    public void command(String name, LongSupplier calls, LongSupplier micros) {
        String command = Casing.lower(name);
        if (commands.add(command) && commands.size() > COMMANDS_MAX) {
            throw new IllegalStateException("command " + command + " exceeds the limit on command metrics");
        }
        // "command" is the label's earlier name. Both metrics have both, so that one can be divided by the other.
        Map<String, String> labels = Map.of("cmd", command, "command", command);
        count(
                "meridian.commands",
                "Commands executed for clients of this node. Both labels hold the command's name.",
                labels,
                calls);
        counter(
                "meridian.commands.duration.seconds",
                "Sampled execution time of commands on this node, excluding waits for other nodes or the "
                        + "disk. CONFIG RESETSTAT resets it.",
                labels,
                () -> micros.getAsLong() / 1e6);
    }

    @Override
    public void count(String name, String doc, Map<String, String> labels, LongSupplier value) {
        counter(name, doc, labels, () -> (double) value.getAsLong());
    }

    /** Registers a counter of fractional values, such as seconds. */
    public void counter(String name, String doc, Map<String, String> labels, DoubleSupplier value) {
        add(new Series(name, labels), new Series.CounterSource(doc, value));
    }

    @Override
    public void gauge(String name, String doc, Map<String, String> labels, DoubleSupplier value) {
        add(new Series(name, labels), new Series.GaugeSource(doc, value));
    }

    /** Registers a histogram; its name must end in its unit: {@code meridian.group.commit.seconds}. */
    public void histogram(String name, String doc, Map<String, String> labels, HistogramView view) {
        add(new Series(name, labels), new Series.HistogramSource(doc, view));
    }

    /**
     * Registers metrics whose series come and go. Each scrape calls the supplier once.
     *
     * @param prefix identifies the supplier; register each one only once
     */
    public void families(String prefix, Supplier<List<MetricFamily>> families) {
        add(new Series(prefix, Map.of()), new Series.FamiliesSource(families));
    }

    private synchronized void add(Series series, Series.Source source) {
        if (exposition != null) {
            exposition.register(series, source);
        }
        sources.put(series, source);
    }

    /** Removes all series with this group's label, as when the node drops its replica. */
    public synchronized void removeGroup(String group) {
        if (exposition != null) {
            exposition.remove(GROUP, group);
        }
        sources.keySet().removeIf(series -> series.has(GROUP, group));
    }

    /** The current metrics, in Prometheus text format 0.0.4. */
    public String scrape() {
        Exposition shown;
        synchronized (opening) {
            shown = exposition;
            if (shown == null) {
                shown = new Exposition(hasProcess);
                registerAllIn(shown);
            }
        }
        return shown.scrape();
    }

    private synchronized void registerAllIn(Exposition opened) {
        exposition = opened;
        sources.forEach(opened::register);
        if (isClosed) {
            opened.close();
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (exposition != null) {
            exposition.close();
        }
    }
}
