// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.client.Answer;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Outcome;
import io.meridian.simulation.check.History;
import io.meridian.simulation.client.Http;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.operator.Owner;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** An owner who creates short-lived databases at any node, writes to each, and rotates and deletes most of them. */
public final class Tenants {
    private static final int DATABASES_MAX = 7;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Cluster cluster;
    private final History history;
    private final Owner owner;
    private final List<Database> databases;
    private final SplittableRandom random;
    private int created;

    /** @param databases gets the new ones, so that all checks cover them */
    public Tenants(Cluster cluster, History history, Owner owner, List<Database> databases, SplittableRandom random) {
        this.cluster = cluster;
        this.history = history;
        this.owner = owner;
        this.databases = databases;
        this.random = random;
    }

    void createUseAndDelete() {
        cluster.scheduler().sleep(random.nextInt(1_500));
        if (created == DATABASES_MAX) {
            return;
        }
        use(Database.labelled("tenant" + ++created), random.nextInt(3) != 0);
    }

    /** Does that once, and keeps the database. */
    public void createAndUse() {
        use(Database.labelled("latecomer"), false);
    }

    private void use(Database database, boolean deletes) {
        databases.add(database);
        List<String> others = new ArrayList<>(cluster.regions());
        String home = others.remove(random.nextInt(others.size()));
        // A dedicated database makes the cluster add a group.
        Map<String, Object> placement =
                Map.of("primary_region", home, "read_regions", others, "dedicated", random.nextInt(3) == 0);
        Machine creator = cluster.anyServing();
        if (owner.create(creator, database, placement).outcome() != Outcome.OK) {
            return;
        }
        Machine node = random.nextBoolean() ? creator : cluster.anyServing();
        try (Session session = new Session(cluster, history, database, node, Level.LINEARIZABLE, TIMEOUT)) {
            if (session.isHealthy() && session.call("DBSIZE") instanceof Answer.Value(Long keys) && keys > 0) {
                throw Invariant.REVOCATIONS.violated(session + " is new, and has " + keys + " keys");
            }
            appendIfHealthy(session);
            if (database.exists() && deletes) {
                if (random.nextBoolean()) {
                    revoke(database, () -> owner.rotate(cluster.anyServing(), database));
                }
                revoke(database, () -> owner.delete(cluster.anyServing(), database));
                appendIfHealthy(session);
            }
        } catch (ConnectException _) {
            // The node is down, and the database stays empty.
        }
    }

    private void revoke(Database database, Supplier<Http.Response> request) {
        if (database.exists()) {
            var _ = new OldLogins(cluster, history, database, database.token(), database.token()).around(request);
        }
    }

    private static void appendIfHealthy(Session session) {
        if (session.isHealthy()) {
            session.append(Database.KEYS.getFirst(), false);
        }
    }
}
