// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.client.Answer;
import io.meridian.chaos.history.Level;
import io.meridian.simulation.check.History;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;

/** Creates one user after another, and revokes each while it is logged in at all nodes. */
record Users(Cluster cluster, History history, Database database, SplittableRandom random, Deque<String> created) {
    /** Each round of a move copies all users, and must stay short even if its chunks are tiny. */
    private static final int USERS_MAX = 6;

    private static final Duration TIMEOUT = Duration.ofSeconds(6);
    private static final String PASSWORD = "user-password";

    private enum Revocation {
        DELETE("DELUSER %s"),
        /** Another user then gets its name. */
        REPLACE("DELUSER %s"),
        DENY_COMMANDS("SETUSER %s -@all"),
        DENY_SOME_COMMANDS("SETUSER %s -rpush -lrange"),
        DENY_KEYS("SETUSER %s resetkeys ~other:*"),
        DISABLE("SETUSER %s off"),
        CHANGE_PASSWORD("SETUSER %s resetpass >other-password");

        final String command;

        Revocation(String command) {
            this.command = command;
        }

        /** As in Redis, a connection outlives its password. */
        boolean endsConnections() {
            return this != DISABLE && this != CHANGE_PASSWORD;
        }
    }

    void createAndRevoke() {
        String user = "user" + history.nextSession() + "x";
        try (Session owner = new Session(cluster, history, database, cluster.anyServing(), Level.SESSION, TIMEOUT)) {
            created.addLast(user);
            if (created.size() > USERS_MAX && owner.isHealthy()) {
                var _ = owner.call("ACL", "DELUSER", created.removeFirst());
            }
            if (owner.isHealthy()
                    && create(owner, user, PASSWORD)
                    && owner.call("ACL", "RESTTOKEN", user, PASSWORD) instanceof Answer.Value(String token)) {
                // Lets the other nodes learn of the user.
                cluster.scheduler().sleep(random.nextInt(200, 1_500));
                Revocation how = Revocation.values()[random.nextInt(Revocation.values().length)];
                String login = how.endsConnections() ? database.name() + "/" + user + " " + PASSWORD : "";
                var _ = new OldLogins(cluster, history, database, login, token)
                        .around(() -> revoke(owner, user, how, List.of(login, token)));
            }
        } catch (ConnectException _) {
            // The node is down, and the next turn tries another.
        }
    }

    private static boolean create(Session owner, String user, String password) {
        return owner.call("ACL", "SETUSER", user, "on", ">" + password, "~*", "+@all") instanceof Answer.Value;
    }

    private boolean revoke(Session owner, String user, Revocation how, List<String> logins) {
        long requestedNanos = cluster.scheduler().nowNanos();
        Answer answer = owner.call(("ACL " + how.command.formatted(user)).split(" ", -1));
        // A failover or a restore may have lost the user.
        if (answer instanceof Answer.Value(Object reply) && !reply.equals(0L)) {
            logins.stream()
                    .filter(login -> !login.isEmpty())
                    .forEach(login -> history.revoke(login, user, requestedNanos));
            return how != Revocation.REPLACE || create(owner, user, "other-password");
        }
        return false;
    }
}
