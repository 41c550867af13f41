// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.client.Answer;
import io.meridian.chaos.history.Level;
import io.meridian.simulation.check.History;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Configuration;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.runtime.Scheduler;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Fills the memory with large values that expire later, and checks what the nodes keep of them. */
public record Filler(Cluster cluster, History history, Database database) {
    private static final int VALUE_BYTES = 60_000;
    private static final int KEYS = 2 * Configuration.MEMORY_BYTES / VALUE_BYTES;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Returns each key's first and last bytes, and its length. */
    private static final String READ = """
            local found = {}
            for i, key in ipairs(KEYS) do
              found[i] = redis.call('GETRANGE', key, 0, #key - 1) .. redis.call('GETRANGE', key, -1, -1) .. redis.call('STRLEN', key)
            end
            return found""";

    /** Writes twice as much as fits, unless it is refused. Returns whether the memory was full. */
    public boolean fill(Duration time) {
        Scheduler scheduler = cluster.scheduler();
        String prefix = "filler" + history.nextSession() + ":";
        List<String> written = new ArrayList<>();
        int breaks = history.breaksNanos().size();
        long expiryNanos = scheduler.nowNanos() + time.toNanos() + TimeUnit.SECONDS.toNanos(4);
        boolean isRefused = false;
        try (Session session = new Session(cluster, history, database, cluster.anyServing(), Level.SESSION, TIMEOUT)) {
            for (int i = 0; i < KEYS && session.isHealthy(); i++) {
                String key = prefix + i;
                String millis = Long.toString(Math.max(1, (expiryNanos - scheduler.nowNanos()) / 1_000_000));
                if (session.call("SET", key, key + "x".repeat(VALUE_BYTES - key.length()), "PX", millis)
                        instanceof Answer.Value) {
                    written.add(key);
                }
                scheduler.delay(time.toNanos() / KEYS);
            }
            isRefused = session.lastError().startsWith("OOM");
            if ((session.isHealthy() || isRefused) && !written.isEmpty()) {
                List<String> read = new ArrayList<>(List.of("EVAL_RO", READ, Integer.toString(written.size())));
                read.addAll(written);
                if (session.call(read.toArray(String[]::new)) instanceof Answer.Value(List<?> found)) {
                    boolean mayBeGone = cluster.configuration().evicts()
                            || !cluster.configuration().hasRightClocks()
                            || breaks != history.breaksNanos().size()
                            || scheduler.nowNanos() > expiryNanos - TimeUnit.SECONDS.toNanos(1);
                    check(written, found, mayBeGone);
                }
            }
        } catch (ConnectException _) {
            return false;
        }
        cluster.timeline()
                .add(written.size() + " large values were written" + (isRefused ? ", and one was refused" : ""));
        return isRefused || written.size() == KEYS;
    }

    private void check(List<String> keys, List<?> found, boolean mayBeGone) {
        long bytes = 0;
        for (int i = 0; i < keys.size(); i++) {
            if (found.get(i).equals(keys.get(i) + "x" + VALUE_BYTES)) {
                bytes += VALUE_BYTES;
            } else if (!mayBeGone || !found.get(i).equals("0")) {
                throw Invariant.MEMORY.violated(keys.get(i) + " of " + database + " has " + found.get(i));
            }
        }
        boolean spills = cluster.configuration().fullMemory().equals(Optional.of(Configuration.FullMemory.SPILLS));
        if (!spills && bytes > Configuration.MEMORY_BYTES + 2 * VALUE_BYTES) {
            throw Invariant.MEMORY.violated(database + " keeps " + bytes + " bytes");
        }
    }
}
