// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.history.Level;
import io.meridian.simulation.check.History;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Machine;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Clients of a node that is about to pause. Their reads reach it only after another leader has taken a write. */
public final class WaitingReaders implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration WRITE_TIMEOUT = Duration.ofMillis(1_500);
    private static final String KEY = Database.KEYS.getFirst();

    private final Cluster cluster;
    private final History history;
    private final Database database;
    private final Machine node;
    private final List<Session> readers = new ArrayList<>();
    private int waiting;

    public WaitingReaders(Cluster cluster, History history, Database database, Machine node) throws ConnectException {
        this.cluster = cluster;
        this.history = history;
        this.database = database;
        this.node = node;
        for (Level level : List.of(Level.LINEARIZABLE, Level.LINEARIZABLE, Level.REGION, Level.BOUNDED)) {
            readers.add(new Session(cluster, history, database, node, level, TIMEOUT));
        }
    }

    /** Returns whether another node, of the same region if there is one, has acknowledged a write. */
    public boolean writeElsewhere() {
        Machine other = cluster.serving().stream()
                .filter(machine -> !machine.equals(node))
                .max(Comparator.comparing(machine -> machine.region().equals(node.region())))
                .orElse(node);
        try (Session writer = new Session(cluster, history, database, other, Level.REGION, WRITE_TIMEOUT)) {
            if (writer.isHealthy()) {
                writer.append(KEY, false);
            }
            return writer.isHealthy();
        } catch (ConnectException _) {
            return false;
        }
    }

    /** Sends each client's read, without waiting for it. */
    public void read() {
        for (Session reader : readers.stream().filter(Session::isHealthy).toList()) {
            waiting++;
            cluster.scheduler().spawn(cluster.scheduler().harness(), "reader", () -> {
                var _ = reader.read(KEY);
                waiting--;
            });
        }
    }

    /** Waits for the reads. */
    @Override
    public void close() {
        var _ = cluster.scheduler().await(() -> waiting == 0, TIMEOUT.multipliedBy(2));
        readers.forEach(Session::close);
    }
}
