// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.client.Answer;
import io.meridian.chaos.history.Level;
import io.meridian.simulation.check.History;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.runtime.Scheduler;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Reads a key while it expires, in one session that moves from node to node. Another client may extend it at the last
 * moment. Once the session has found it expired, it must never find it again.
 */
record ExpiryRace(Cluster cluster, History history, Database database, SplittableRandom random) {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    /** The longer ones outlast a write to slow disks. */
    private static final List<Integer> TTLS_MILLIS = List.of(600, 600, 2_000);

    private static final int READS_MAX = 40;

    void run() {
        Scheduler scheduler = cluster.scheduler();
        String key = "lease:" + history.nextSession();
        // A replica that gets the extension late hides the key, which only linearizable reads rule out.
        boolean isExtended = random.nextInt(3) == 0;
        Level level = isExtended
                ? Level.LINEARIZABLE
                : List.of(Level.SESSION, Level.SESSION, Level.REGION, Level.BOUNDED)
                        .get(random.nextInt(4));
        String value = history.nextValue();
        int ttlMillis = TTLS_MILLIS.get(random.nextInt(TTLS_MILLIS.size()));

        int breaks = history.breaksNanos().size();
        try (Session writer = open(Level.SESSION);
                Session one = open(level);
                Session other = open(level)) {
            long sentNanos = scheduler.nowNanos();
            // The sessions must not miss the key because it has not arrived yet.
            if (!Stream.of(writer, one, other).allMatch(Session::isHealthy)
                    || !(writer.call("SET", key, value, "PX", Integer.toString(ttlMillis)) instanceof Answer.Value)
                    || !handOver(writer, one)) {
                return;
            }
            long expiryNanos = (sentNanos + scheduler.nowNanos()) / 2 + TimeUnit.MILLISECONDS.toNanos(ttlMillis);
            scheduler.delay(Math.max(
                    0, expiryNanos - scheduler.nowNanos() - TimeUnit.MILLISECONDS.toNanos(random.nextInt(120))));
            boolean[] isExtending = {isExtended};
            if (isExtended) {
                scheduler.spawn(scheduler.harness(), "extension", () -> {
                    var _ = writer.call("PEXPIRE", key, Integer.toString(10 * ttlMillis));
                    isExtending[0] = false;
                });
            }
            Answer answer = one.get(key, random);
            for (int i = 0; (i < READS_MAX || isExtending[0]) && answer instanceof Answer.Value; i++) {
                scheduler.sleep(1 + i / 4);
                answer = one.get(key, random);
            }
            if (answer instanceof Answer.Nil && one.keepsTtls() && history.isUnbroken()) {
                history.reads().requireExpired(value, ttlMillis);
            }
            var _ = scheduler.await(() -> !isExtending[0], TIMEOUT);
            for (Session next : List.of(other, one, other)) {
                if (answer instanceof Answer.Nil && (next.equals(one) || handOver(one, other))) {
                    answer = next.get(key, random);
                    if (answer instanceof Answer.Value
                            && breaks == history.breaksNanos().size()
                            && history.isUnbroken()) {
                        throw Invariant.EXPIRY.violated(
                                key + " has expired for " + one + ", and reappears for " + next + ", at " + level);
                    }
                }
            }
        } catch (ConnectException _) {
            // The node is down, and the next turn tries others.
        }
    }

    private Session open(Level level) throws ConnectException {
        return new Session(cluster, history, database, cluster.anyServing(), level, TIMEOUT);
    }

    /** Passes a session's token on, without waiting for the node to catch up. */
    private static boolean handOver(Session from, Session to) {
        return from.call("MERIDIAN", "TOKEN") instanceof Answer.Value(String token)
                && (to.call("MERIDIAN", "SYNC", token, "1") instanceof Answer.Value
                        || to.lastError().startsWith("ERR not fresh"));
    }

    /** The size counts the keys that have expired, and have not been removed yet. */
    static boolean hasRemovedExpiredKeys(Session session) {
        return session.call("KEYS", "*") instanceof Answer.Value(List<?> keys)
                && session.call("DBSIZE").equals(new Answer.Value((long) keys.size()));
    }
}
