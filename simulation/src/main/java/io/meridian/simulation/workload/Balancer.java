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
import java.util.List;
import java.util.SplittableRandom;

/** A client whose every request has its own session, at any node of one region, over RESP or REST. */
record Balancer(Cluster cluster, History history, Database database, SplittableRandom random) {
    /** Shorter than other clients' timeout, so that a node that is cut off leaves time for the others. */
    private static final Duration TIMEOUT = Duration.ofMillis(1_500);

    /** Appends at one node, and then reads at each node of its region. */
    void appendAndRead() {
        Machine writer = cluster.anyServing();
        String key = Database.KEYS.get(random.nextInt(Database.KEYS.size()));
        List<Session> readers = new ArrayList<>();
        try (Session writing = open(writer, Level.REGION)) {
            // They connect first, so that the reads begin as soon as the write is acknowledged.
            for (Machine node : cluster.machinesOf(writer.region())) {
                if (node.isServing()) {
                    Level level = random.nextInt(5) == 0 ? Level.LINEARIZABLE : Level.REGION;
                    readers.add(random.nextInt(readers.size() + 1), open(node, level));
                }
            }
            if (writing.isHealthy()) {
                writing.append(key, random.nextInt(5) == 0);
            }
            readers.stream().filter(Session::isHealthy).forEach(reader -> {
                var _ = reader.read(key);
            });
        } catch (ConnectException _) {
            // The node is down, and the next turn tries another.
        } finally {
            readers.forEach(Session::close);
        }
    }

    private Session open(Machine node, Level level) throws ConnectException {
        return random.nextInt(4) == 0
                ? Session.overRest(cluster, history, database, node, level, TIMEOUT, database.token())
                : new Session(cluster, history, database, node, level, TIMEOUT);
    }
}
