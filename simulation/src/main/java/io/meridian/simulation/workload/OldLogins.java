// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.history.Level;
import io.meridian.simulation.check.History;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.runtime.Scheduler;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Logs in at every node before a revocation, and goes on right after it, when some nodes have yet to hear of it. */
public record OldLogins(Cluster cluster, History history, Database database, String login) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Runs the revocation, and returns its result once the clients have had their answers. */
    public <T> T around(Supplier<T> revocation) {
        Scheduler scheduler = cluster.scheduler();
        CompletableFuture<Boolean> revoked = new CompletableFuture<>();
        List<Thread> clients = cluster.serving().stream()
                .map(node -> Thread.ofVirtual().start(() -> use(node, revoked)))
                .toList();
        scheduler.sleep(10);
        T result = revocation.get();
        revoked.complete(true);
        var _ = scheduler.await(() -> clients.stream().noneMatch(Thread::isAlive), Duration.ofMinutes(1));
        return result;
    }

    private void use(Machine node, CompletableFuture<Boolean> revoked) {
        Scheduler scheduler = cluster.scheduler();
        try (Session session = new Session(cluster, history, database, node, Level.LINEARIZABLE, TIMEOUT, login)) {
            var _ = revoked.join();
            String key = Database.KEYS.get(scheduler.random().nextInt(Database.KEYS.size()));
            if (session.isHealthy()) {
                switch (scheduler.random().nextInt(4)) {
                    case 0 -> {
                        var _ = session.read(key);
                    }
                    case 1 -> session.appendToAll(Database.MAIN_KEYS);
                    default -> session.append(key, scheduler.random().nextBoolean());
                }
            }
        } catch (ConnectException _) {
            // The node has just gone down.
        } catch (RuntimeException violation) {
            scheduler.fail(violation);
        }
    }
}
