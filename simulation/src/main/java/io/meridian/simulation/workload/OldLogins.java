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
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Logs in at every node before a revocation, and goes on right after it, when some nodes have yet to hear of it.
 *
 * @param login the arguments of AUTH; empty to use only REST
 * @param token for REST; empty to use only RESP
 */
public record OldLogins(Cluster cluster, History history, Database database, String login, String token) {
    private static final int CALLS_MAX = 3;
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
        SplittableRandom random = cluster.scheduler().random();
        boolean isOverRest = login.isEmpty() || (!token.isEmpty() && random.nextInt(3) == 0);
        try (Session session = isOverRest
                ? Session.overRest(cluster, history, database, node, Level.LINEARIZABLE, TIMEOUT, token)
                : new Session(cluster, history, database, node, Level.LINEARIZABLE, TIMEOUT, login)) {
            boolean isLoggedIn = session.isHealthy();
            var _ = revoked.join();
            for (int i = 0; i < CALLS_MAX && isLoggedIn; i++) {
                String key = Database.KEYS.get(random.nextInt(Database.KEYS.size()));
                int call = random.nextInt(4);
                switch (call) {
                    case 0 -> {
                        var _ = session.read(key);
                    }
                    case 1, 2 -> session.append(key, call == 1);
                    default -> session.appendToAll(Database.MAIN_KEYS);
                }
                isLoggedIn = call < 3 && session.isAnswered();
            }
        } catch (ConnectException _) {
            // The node has just gone down.
        } catch (RuntimeException violation) {
            cluster.scheduler().fail(violation);
        }
    }
}
