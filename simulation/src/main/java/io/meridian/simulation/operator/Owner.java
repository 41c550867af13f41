// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.chaos.client.Answer;
import io.meridian.chaos.history.Outcome;
import io.meridian.simulation.check.History;
import io.meridian.simulation.client.Http;
import io.meridian.simulation.client.RespClient;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Configuration;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Manages databases through the management API, and checks that what it was promised stays true. */
public final class Owner {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String PASSWORD = "guest-password";

    private final Cluster cluster;
    private final History history;
    private final Http http;
    private final List<Database> databases;
    private final Map<String, Promise> creations = new LinkedHashMap<>();
    private final Map<String, Promise> deletions = new LinkedHashMap<>();
    private final Map<String, String> survival = new HashMap<>();
    private final List<String> deleting = new ArrayList<>();
    private final Map<String, Integer> deletedIds = new HashMap<>();
    // By the arguments of AUTH.
    private final Map<String, Promise> revokedLogins = new LinkedHashMap<>();

    /** A response, which a later restore of the cluster makes void. */
    private record Promise(Outcome outcome, int clusterRestores) {}

    public Owner(Cluster cluster, History history, List<Database> databases) {
        this.cluster = cluster;
        this.history = history;
        this.http = new Http(cluster.network());
        this.databases = databases;
    }

    /** Sends a request whose path is relative to {@code /v2/redis/}, and leaves no trace in the timeline. */
    public Http.Response ask(Machine node, String method, String path, String body, String... headers) {
        List<String> all = new ArrayList<>(List.of(headers));
        all.add("Authorization: Bearer " + Configuration.API_KEY);
        return http.send(node.address(Machine.CONSOLE_PORT), method + " /v2/redis/" + path, all, body, TIMEOUT);
    }

    /** Sends a request that changes something. */
    public Http.Response send(Machine node, String method, String path, Map<String, ?> body, String... headers) {
        String json = body.isEmpty() ? "" : Http.json(new TreeMap<>(body));
        cluster.timeline().add(method + " " + path + " " + json + ", at " + node);
        Http.Response response = ask(node, method, path, json, headers);
        cluster.timeline()
                .add(method + " " + path + " returns "
                        + (response.outcome() == Outcome.OK ? response.status() : response));
        return response;
    }

    /** Tries once. A repetition has the same idempotency key. */
    public Http.Response create(Machine node, Database database, Map<String, Object> placement) {
        int restores = history.clusterRestores();
        Map<String, Object> body = new HashMap<>(placement);
        body.put("database_name", database.label());
        body.put("limits", Map.of("sleep_after_millis", 1_000));
        Http.Response response = send(node, "POST", "database", body, "Idempotency-Key: " + database.label());
        promise(creations, database.label(), response.outcome(), restores);
        if (response.outcome() == Outcome.OK) {
            found(database, response.json());
        }
        return response;
    }

    public boolean hasCreated(Database database) {
        return outcomeOf(creations, database.label()).equals(Optional.of(Outcome.OK));
    }

    public Http.Response rotate(Machine node, Database database) {
        int restores = history.clusterRestores();
        String old = database.token();
        String uuid = database.uuid();
        long requestedNanos = cluster.scheduler().nowNanos();
        Http.Response response = send(node, "POST", "reset-password/" + database.uuid(), Map.of());
        revoke(old, response.outcome(), restores, uuid, requestedNanos);
        if (response.outcome() == Outcome.OK) {
            found(database, response.json());
        }
        return response;
    }

    public Http.Response delete(Machine node, Database database) {
        int restores = history.clusterRestores();
        String old = database.token();
        String uuid = database.uuid();
        long requestedNanos = cluster.scheduler().nowNanos();
        deleting.add(database.label());
        cluster.find(uuid).ifPresent(found -> deletedIds.put(database.label(), found.id()));
        Http.Response response = send(node, "DELETE", "database/" + database.uuid(), Map.of());
        deleting.remove(database.label());
        promise(deletions, database.label(), response.outcome(), restores);
        revoke(old, response.outcome(), restores, uuid, requestedNanos);
        if (response.outcome() == Outcome.OK) {
            database.gone();
        }
        return response;
    }

    /** Adds a user to a database of a healthy cluster. */
    public void addUser(Database database) {
        if (call(cluster.anyServing(), database, "ACL SETUSER guest on >" + PASSWORD + " ~* +@all") != Outcome.OK) {
            throw Invariant.LIVENESS.violated("a new cluster cannot add a user to " + database);
        }
    }

    /** Deletes the user that {@link #addUser} has added, or takes its rights away. */
    public Outcome revokeUser(Machine node, Database database, boolean deletes) {
        int restores = history.clusterRestores();
        long requestedNanos = cluster.scheduler().nowNanos();
        Outcome outcome = call(node, database, deletes ? "ACL DELUSER guest" : "ACL SETUSER guest -@all");
        revoke(guestOf(database), outcome, restores, deletes ? "DELUSER" : "-@all", requestedNanos);
        return outcome;
    }

    /** The arguments of AUTH for the user that {@link #addUser} adds. */
    public static String guestOf(Database database) {
        return database.name() + "/guest " + PASSWORD;
    }

    private void revoke(String login, Outcome outcome, int restores, String mark, long requestedNanos) {
        promise(revokedLogins, login, outcome, restores);
        if (outcome == Outcome.OK) {
            history.revoke(login, mark, requestedNanos);
        }
    }

    private Outcome call(Machine node, Database database, String command) {
        try (RespClient client = new RespClient(cluster.network(), node.address(Machine.RESP_PORT), TIMEOUT)) {
            if (!database.exists() || !(client.call("AUTH", database.token()) instanceof Answer.Value)) {
                return Outcome.FAIL;
            }
            cluster.timeline().add(command + ", in " + database + " at " + node);
            Answer answer = client.call(command.split(" ", -1));
            cluster.timeline().add(command + " returns " + answer);
            return RespClient.outcomeOf(answer);
        } catch (ConnectException _) {
            return Outcome.FAIL;
        }
    }

    /** Keeps the strongest of all responses: success, then an unknown outcome, then a refusal. */
    private static void promise(Map<String, Promise> all, String subject, Outcome outcome, int restores) {
        all.merge(
                subject,
                new Promise(outcome, restores),
                (old, now) -> old.outcome() == Outcome.OK || now.outcome() == Outcome.FAIL ? old : now);
    }

    private Optional<Outcome> outcomeOf(Map<String, Promise> all, String subject) {
        return Optional.ofNullable(all.get(subject))
                .map(promise -> promise.clusterRestores() < history.clusterRestores() && promise.outcome() == Outcome.OK
                        ? Outcome.UNKNOWN
                        : promise.outcome());
    }

    /** Whether a deletion may have removed its data, even if something has brought the database back. */
    public boolean mayHaveDeleted(Database database) {
        return deleting.contains(database.label())
                || outcomeOf(deletions, database.label()).orElse(Outcome.FAIL) != Outcome.FAIL;
    }

    private void found(Database database, JsonNode record) {
        String uuid = record.path("database_id").asText();
        var known = cluster.find(uuid);
        survival.put(database.label(), record.path("survive").asText());
        database.found(
                known.map(found -> found.name()).orElse(database.name()),
                uuid,
                record.path("rest_token").asText());
    }

    /**
     * Learns which managed databases exist, and their tokens. Returns their records, if a current list was to be had.
     */
    public Optional<List<JsonNode>> refresh() {
        Http.Response response = ask(cluster.anyServing(), "GET", "databases?credentials=show", "");
        if (response.status() != 200 || response.headers().containsKey("meridian-stale")) {
            return Optional.empty();
        }
        List<JsonNode> records = response.json().valueStream().toList();
        databases.stream()
                .filter(Database::isManaged)
                .forEach(database -> records.stream()
                        .filter(record -> record.path("database_name").asText().startsWith(database.label()))
                        .max(Comparator.comparing(
                                record -> record.path("database_id").asText().equals(database.uuid())))
                        .ifPresentOrElse(record -> found(database, record), database::gone));
        return Optional.of(records);
    }

    /** Whether a database's record last said that it survives a region. */
    public boolean wantsSurvival(Database database) {
        return "region".equals(survival.get(database.label()));
    }

    /** Whether a database is gone although neither a deletion nor a restore can have removed it. */
    public boolean hasDisappeared(Database database) {
        return !database.exists() && (isInitial(database) || hasCreated(database)) && !mayHaveDeleted(database);
    }

    /** Whether it was created before the steps, so that all regions and all backups know it. */
    private boolean isInitial(Database database) {
        return database.equals(databases.get(1));
    }

    /** Checks a cluster that has recovered, after a {@link #refresh}. */
    public void requirePromises() {
        boolean keepsRevocations = !history.mayLoseConfirmed();
        for (Database database : databases) {
            Optional<Outcome> creation = outcomeOf(creations, database.label());
            if (database.exists() && keepsRevocations && creation.equals(Optional.of(Outcome.FAIL))) {
                throw Invariant.REVOCATIONS.violated(database + " exists, although its creation was refused");
            }
            if (database.exists()
                    && keepsRevocations
                    && outcomeOf(deletions, database.label()).equals(Optional.of(Outcome.OK))) {
                throw Invariant.REVOCATIONS.violated(database + " exists, although it was deleted");
            }
            if (history.isUnbroken() && outcomeOf(deletions, database.label()).equals(Optional.of(Outcome.OK))) {
                cluster.serving().forEach(node -> requireTombstone(database, node));
            }
            if (hasDisappeared(database) && (isInitial(database) || !history.hasFailover())) {
                throw Invariant.REVOCATIONS.violated(database + " was created, and has disappeared");
            }
        }
        revokedLogins.keySet().stream()
                .filter(token ->
                        keepsRevocations && outcomeOf(revokedLogins, token).equals(Optional.of(Outcome.OK)))
                .forEach(token -> cluster.serving().forEach(node -> requireRefused(token, node)));
    }

    /** Otherwise a failover could bring the database back. */
    private void requireTombstone(Database database, Machine node) {
        Integer id = deletedIds.get(database.label());
        if (id != null
                && cluster.isMember(node)
                && !node.node().orElseThrow().serving().router().catalog().isDeleted(id)) {
            throw Invariant.REVOCATIONS.violated(node + " has forgotten that " + database + " was deleted");
        }
    }

    private void requireRefused(String token, Machine node) {
        try (RespClient client = new RespClient(cluster.network(), node.address(Machine.RESP_PORT), TIMEOUT)) {
            if (client.call(("AUTH " + token).split(" ", -1)) instanceof Answer.Value
                    && !(token.endsWith(PASSWORD) && client.call("GET", "probe") instanceof Answer.Refused)) {
                throw Invariant.REVOCATIONS.violated(node + " accepts the revoked login " + token);
            }
        } catch (ConnectException down) {
            throw Invariant.LIVENESS.violated(node + " refuses connections: " + down.getMessage());
        }
    }
}
