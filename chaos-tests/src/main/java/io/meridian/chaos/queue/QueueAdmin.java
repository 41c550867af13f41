// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.Operator;
import io.meridian.chaos.fault.RecoveryException;
import io.meridian.chaos.fault.Roles;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.queue.check.Incident;
import io.meridian.chaos.tenants.ManagementClient;
import io.meridian.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Creates the queue's database, and operates on it and on its leader. Each disturbance is recorded as an incident. */
final class QueueAdmin {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int DIFFERS = 422;

    private final ProcessCluster cluster;
    private final ManagementClient api;
    private final Operator operator;
    private final QueueEvents events;
    private final Consumer<String> log;
    private final String id;
    private final String name;
    private final String token;
    private volatile String group;

    /** Takes a cluster that is ready. */
    QueueAdmin(
            ProcessCluster cluster,
            ManagementClient api,
            Map<String, ?> options,
            QueueEvents events,
            Consumer<String> log) {
        this.cluster = cluster;
        this.api = api;
        this.operator = new Operator(cluster, log);
        this.events = events;
        this.log = log;
        // In all regions, because the final comparison of digests expects every group on every node.
        String home = cluster.layout().home();
        List<String> others = cluster.layout().regions().keySet().stream()
                .filter(region -> !region.equals(home))
                .toList();
        Map<String, Object> request = new HashMap<>(options);
        request.putAll(Map.of("database_name", "jobs", "primary_region", home, "read_regions", others));
        JsonNode database = manage("POST", "database", request);
        this.id = database.path("database_id").asText();
        this.name = database.path("name").asText();
        this.token = database.path("rest_token").asText();
        this.group = await(
                "the database has a group",
                () -> operator.send(firstNode(), "databases")
                        .rows()
                        .valueStream()
                        .filter(row -> row.path("database").asText().equals(name))
                        .map(row -> row.path("group").asText())
                        .findFirst());
    }

    String token() {
        return token;
    }

    /** The roles in the group that has the database now, so that faults aimed at the leader hit the dispatcher. */
    Roles roles() {
        return () -> {
            Roles.RoleView view = Roles.of(cluster).query();
            return new Roles.RoleView(view.serving(), Roles.leaderOf(cluster, group), view.voters());
        };
    }

    /** Waits until all nodes serve, and returns the leader of the database's group. */
    String awaitLeader() {
        return await("all nodes serve, and one leads " + group, () -> {
            Roles.RoleView view = roles().query();
            return view.leader().filter(_ -> view.serving().containsAll(view.voters()));
        });
    }

    void transferLeadership() {
        String leader = awaitLeader();
        long startMillis = System.currentTimeMillis();
        var _ = operator.execute("transfer-leader", List.of(leader));
        events.ended(Incident.Type.TRANSFER, leader, startMillis);
    }

    void restartLeaderGracefully() {
        String leader = awaitLeader();
        log.accept("stopping " + leader + " with SIGTERM");
        long startMillis = System.currentTimeMillis();
        cluster.process(leader).destroy();
        if (cluster.awaitExit(leader, TIMEOUT).isEmpty()) {
            throw new RecoveryException(leader + " did not stop within " + TIMEOUT);
        }
        cluster.start(leader);
        var _ = awaitLeader();
        events.ended(Incident.Type.RESTART, leader, startMillis);
    }

    void killLeader() {
        String leader = awaitLeader();
        log.accept("killing " + leader);
        long startMillis = System.currentTimeMillis();
        cluster.kill(leader);
        cluster.start(leader);
        var _ = awaitLeader();
        events.ended(Incident.Type.KILL, leader, startMillis);
    }

    /** Moves the database to the other group. Under faults the cluster may abort that. */
    void move() {
        String target = cluster.layout().groups().stream()
                .filter(other -> !other.equals(group))
                .findFirst()
                .orElseThrow();
        long startMillis = System.currentTimeMillis();
        boolean isDone = operator.execute(
                        "move-database?name=" + name + "&to=" + target,
                        cluster.layout().nodes())
                .isDone();
        if (isDone) {
            group = target;
        }
        events.ended(isDone ? Incident.Type.MOVE : Incident.Type.ABORTED_MOVE, "to " + target, startMillis);
    }

    /** Returns the id of the backup, once that is complete. */
    String backUp() {
        log.accept("backing up");
        var _ = manage("POST", "create-backup/" + id, Map.of("name", "chaos"));
        return awaitCompleted(
                        "the backup",
                        () -> manage("GET", "list-backup/" + id, Map.of()).path(0))
                .path("backup_id")
                .asText();
    }

    void restore(String backupId) {
        log.accept("restoring");
        var _ = manage("POST", "restore-backup/" + id, Map.of("backup_id", backupId));
        var _ = awaitCompleted("the restore", () -> manage("GET", "restore-backup/" + id, Map.of()));
    }

    private static JsonNode awaitCompleted(String what, Supplier<JsonNode> query) {
        JsonNode work = await(
                what + " ends",
                () -> Optional.of(query.get())
                        .filter(it -> !it.path("state").asText().equals("pending")));
        if (!work.path("state").asText().equals("completed")) {
            throw new RecoveryException(what + " failed: " + work);
        }
        return work;
    }

    /** Compares the replicas of all groups with {@code admin verify}, which covers the queue's state. */
    Verdict verify() {
        Operator.Response response = await(
                "admin verify ends",
                () -> Optional.of(operator.send(firstNode(), "verify?run=1"))
                        .filter(it -> it.isDone() || it.status() == DIFFERS));
        boolean areEqual = !response.rows().isEmpty()
                && response.rows()
                        .valueStream()
                        .allMatch(row -> row.path("verdict").asText().equals("equal"));
        return areEqual
                ? new Verdict.Holds(response.rows().size() + " replicas agree")
                : new Verdict.Broken(response.toString());
    }

    private JsonNode manage(String method, String path, Map<String, ?> body) {
        return await(method + " " + path + " succeeds", () -> {
            ManagementClient.Response response =
                    api.send(firstNode(), method, path, body, method.equals("POST") ? path.replace('/', '-') : "");
            if (response.outcome() != Outcome.OK && !response.isTransient()) {
                throw new RecoveryException(method + " " + path + " failed: " + response.error());
            }
            return Optional.of(response.body()).filter(_ -> response.outcome() == Outcome.OK);
        });
    }

    private String firstNode() {
        return cluster.layout().nodes().getFirst();
    }

    private static <T> T await(String what, Supplier<Optional<T>> query) {
        List<T> found = new ArrayList<>();
        if (!Await.holdsWithin(TIMEOUT, () -> query.get().map(found::add).isPresent())) {
            throw new RecoveryException("timed out after " + TIMEOUT + ": " + what);
        }
        return found.getFirst();
    }
}
