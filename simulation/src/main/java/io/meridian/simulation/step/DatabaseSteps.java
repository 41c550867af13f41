// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.step;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.chaos.client.Answer;
import io.meridian.chaos.history.Outcome;
import io.meridian.metadata.Group;
import io.meridian.metadata.Survival;
import io.meridian.simulation.check.Activities.Effect;
import io.meridian.simulation.check.History;
import io.meridian.simulation.check.Restore;
import io.meridian.simulation.client.Http;
import io.meridian.simulation.client.RespClient;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.operator.Admin;
import io.meridian.simulation.operator.Owner;
import io.meridian.simulation.plan.Shape;
import io.meridian.simulation.plan.Target;
import io.meridian.simulation.runtime.Scheduler;
import io.meridian.simulation.workload.OldLogins;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What an owner does to a managed database, and sleep. */
final class DatabaseSteps {
    private static final Duration PATIENCE = Duration.ofSeconds(15);
    private static final long POLL_MILLIS = 300;

    private final Cluster cluster;
    private final Scheduler scheduler;
    private final Admin admin;
    private final Owner owner;
    private final History history;
    private final boolean prefersSpread;
    private final List<DatabaseBackup> backups = new ArrayList<>();

    DatabaseSteps(Cluster cluster, Admin admin, Owner owner, History history, Shape shape) {
        this.prefersSpread = shape.spread() != Shape.Spread.NONE;
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
        this.admin = admin;
        this.owner = owner;
        this.history = history;
    }

    static Effect effectOf(Http.Response response) {
        if (!response.isAnswered()) {
            return Effect.NONE;
        }
        return response.outcome() == Outcome.FAIL ? Effect.REFUSED : Effect.DONE;
    }

    /** Mostly with all other regions as read regions, so that it can be failed over. */
    Map<String, Object> placement(SplittableRandom random) {
        List<String> others = new ArrayList<>(cluster.regions());
        String home = others.remove(random.nextInt(others.size()));
        boolean survivesRegion = prefersSpread && random.nextInt(4) != 0;
        others.removeIf(_ -> random.nextInt(5) == 0 && !survivesRegion);
        return Map.of(
                "primary_region",
                home,
                "read_regions",
                others,
                "dedicated",
                random.nextInt(5) == 0,
                "survive",
                Survival.of(survivesRegion).word());
    }

    Effect create(Attempt attempt) {
        Database database = attempt.database();
        if (!database.isManaged() || owner.hasCreated(database) || owner.mayHaveDeleted(database)) {
            return Effect.NONE;
        }
        Map<String, Object> placement = placement(attempt.random());
        // A creation that is aimed at the metadata group's region has its first group in another.
        while (attempt.step().target() == Target.METADATA_LEADER
                && cluster.regions().size() > 1
                && attempt.node().region().equals(placement.get("primary_region"))) {
            placement = placement(attempt.random());
        }
        if (attempt.step().target() == Target.LOST_REGION && attempt.random().nextInt(4) != 0) {
            // The region then adds a group that no other knows of.
            placement = Map.of("primary_region", attempt.node().region(), "dedicated", true);
        }
        return effectOf(owner.create(attempt.node(), database, placement));
    }

    private Effect onManaged(Attempt attempt, Function<Database, Effect> action) {
        Database database = attempt.database();
        return database.isManaged() && database.exists() ? action.apply(database) : Effect.NONE;
    }

    Effect rotate(Attempt attempt) {
        return onManaged(
                attempt,
                database -> new OldLogins(cluster, history, database, database.token(), database.token())
                        .around(() -> effectOf(owner.rotate(attempt.node(), database))));
    }

    Effect revokeUser(Attempt attempt) {
        Database database = attempt.database();
        boolean deletes = cluster.tuning().oneOf("deletes users", List.of(true, false));
        return switch (new OldLogins(cluster, history, database, Owner.guestOf(database), "")
                .around(() -> owner.revokeUser(attempt.node(), database, deletes))) {
            case OK, UNKNOWN -> Effect.DONE;
            case FAIL -> Effect.REFUSED;
        };
    }

    Effect delete(Attempt attempt) {
        return onManaged(
                attempt,
                database -> new OldLogins(cluster, history, database, database.token(), database.token())
                        .around(() -> effectOf(owner.delete(attempt.node(), database))));
    }

    Effect relocate(Attempt attempt) {
        return change(attempt, placement(attempt.random()));
    }

    Effect changeSurvival(Attempt attempt) {
        boolean survivesRegion = cluster.groupOf(attempt.database())
                .filter(Group::survivesRegion)
                .isPresent();
        return change(attempt, Map.of("survive", Survival.of(!survivesRegion).word()));
    }

    private Effect change(Attempt attempt, Map<String, Object> placement) {
        return onManaged(attempt, database -> {
            String path = "database/" + database.uuid();
            Http.Response response = owner.send(attempt.node(), "PATCH", path, placement);
            if (response.outcome() == Outcome.OK
                    && response.json().path("modifying_state").asText().isEmpty()) {
                return Effect.NONE;
            }
            if (response.outcome() == Outcome.OK) {
                var _ = poll(
                        path, record -> record.path("modifying_state").asText().isEmpty());
            }
            return effectOf(response);
        });
    }

    /** Returns the first current answer that fits; empty if none comes in time. */
    private Optional<JsonNode> poll(String path, Predicate<JsonNode> isFinal) {
        long deadline = scheduler.nowNanos() + PATIENCE.toNanos();
        while (scheduler.nowNanos() < deadline) {
            scheduler.sleep(POLL_MILLIS);
            Http.Response response = owner.ask(cluster.anyServing(), "GET", path, "");
            if (response.status() == 404) {
                break;
            }
            if (response.status() == 200
                    && !response.headers().containsKey("meridian-stale")
                    && isFinal.test(response.json())) {
                return Optional.of(response.json());
            }
        }
        return Optional.empty();
    }

    private static boolean isFinished(Http.Response response) {
        return response.outcome() == Outcome.OK
                && !"pending".equals(response.headers().get("meridian-state"));
    }

    Effect backUp(Attempt attempt) {
        return onManaged(attempt, database -> {
            long requestedNanos = scheduler.nowNanos();
            Http.Response response = owner.send(
                    attempt.node(), "POST", "create-backup/" + database.uuid(), Map.of("name", "at-" + requestedNanos));
            if (isFinished(response)) {
                String id = response.headers().getOrDefault("meridian-backup-id", "");
                backups.add(new DatabaseBackup(database, id, requestedNanos, scheduler.nowNanos()));
            }
            return effectOf(response);
        });
    }

    Effect restore(Attempt attempt) {
        return onManaged(attempt, database -> {
            DatabaseBackup backup = backups.reversed().stream()
                    .filter(made -> made.database().equals(database))
                    .findFirst()
                    .orElse(null);
            if (backup == null) {
                return Effect.NONE;
            }
            Restore restore =
                    new Restore(database::equals, backup.requestedNanos(), backup.doneNanos(), scheduler.nowNanos());
            history.add(restore);
            int failovers = history.failovers();
            // A region that has been failed over may restore its own copy.
            boolean wasUndivided = failovers == 0 || (failovers == 1 && cluster.isPastFailover());
            Http.Response response = owner.send(
                    attempt.node(), "POST", "restore-backup/" + database.uuid(), Map.of("backup_id", backup.id()));
            if (isFinished(response) && wasUndivided && history.failovers() == failovers) {
                restore.setCertain(true);
            } else if (response.outcome() == Outcome.FAIL) {
                history.remove(restore);
            }
            return effectOf(response);
        });
    }

    /** Backs a database up again in a healthy cluster, without one of its lists, and restores exactly its keys. */
    void requireRoundTrip(Database database) {
        Optional<Set<?>> before = keysOf(database, "DEL", Database.RETRIED);
        String path = "create-backup/" + database.uuid();
        Http.Response made = owner.send(cluster.anyServing(), "POST", path, Map.of("name", "last"));
        if (!isFinished(made)) {
            return;
        }
        history.addBreak();
        Http.Response restored = owner.send(
                cluster.anyServing(),
                "POST",
                "restore-backup/" + database.uuid(),
                Map.of("backup_id", made.headers().getOrDefault("meridian-backup-id", "")));
        Optional<Set<?>> after = keysOf(database, "PING");
        if (!isFinished(restored)
                || (before.isPresent() && after.isPresent() && !before.get().containsAll(after.get()))) {
            throw Invariant.RESTORES.violated(
                    database + " had the keys " + before + ", and has " + after + " after " + restored);
        }
    }

    /** Empty if the node refuses that command, or the list of keys. */
    private Optional<Set<?>> keysOf(Database database, String... first) {
        try (RespClient client =
                new RespClient(cluster.network(), cluster.anyServing().address(Machine.RESP_PORT), PATIENCE)) {
            return Stream.of(
                                            new String[] {"AUTH", database.token()},
                                            new String[] {"MERIDIAN", "CONSISTENCY", "linearizable"},
                                            first)
                                    .allMatch(command -> client.call(command) instanceof Answer.Value)
                            && client.call("KEYS", "*") instanceof Answer.Value(List<?> keys)
                    ? Optional.of(Set.copyOf(keys))
                    : Optional.empty();
        } catch (ConnectException _) {
            return Optional.empty();
        }
    }

    /** Restores each backup in a healthy cluster. A failover or a cluster's restore may have lost its record. */
    void restoreAll(Predicate<Database> isChecked, boolean mayLackFiles, Consumer<DatabaseBackup> compare) {
        for (DatabaseBackup backup : backups) {
            Database database = backup.database();
            if (!isChecked.test(database)) {
                continue;
            }
            history.addBreak();
            Http.Response response = owner.send(
                    cluster.anyServing(),
                    "POST",
                    "restore-backup/" + database.uuid(),
                    Map.of("backup_id", backup.id()));
            if (isFinished(response)) {
                compare.accept(backup);
                // The later ones may share files with it.
                var _ = owner.send(
                        cluster.anyServing(),
                        "DELETE",
                        "delete-backup/" + database.uuid() + "/" + backup.id(),
                        Map.of());
            } else if (!mayLackFiles && !(response.status() == 404 && !history.isUnbroken())) {
                throw Invariant.RESTORES.violated(
                        "backup " + backup.id() + " of " + database + " is not restored: " + response);
            }
        }
    }

    /** The clients leave the database alone for a while, and the operator sends it to sleep on some nodes. */
    Effect sleep(Attempt attempt) {
        Database database = attempt.database();
        long untilNanos = scheduler.nowNanos()
                + TimeUnit.MILLISECONDS.toNanos(attempt.step().millis());
        database.idleUntil(untilNanos);
        boolean isAsleep = false;
        for (Machine node : cluster.serving()) {
            if (database.exists() && (!isAsleep || attempt.random().nextInt(4) != 0)) {
                isAsleep |= admin.call(node, "sleep name=" + database.name()).hasBegun();
            }
        }
        scheduler.delay(Math.max(0, untilNanos - scheduler.nowNanos()));
        return isAsleep ? Effect.DONE : Effect.NONE;
    }
}
