// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.step;

import io.meridian.control.migration.Exports;
import io.meridian.control.migration.FollowingExport;
import io.meridian.control.migration.RedisAddress.Pems;
import io.meridian.control.migration.RedisDeployment;
import io.meridian.control.operation.Outcome;
import io.meridian.simulation.check.Activities.Effect;
import io.meridian.simulation.check.History;
import io.meridian.simulation.check.WriteCheck;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.operator.Admin;
import io.meridian.simulation.operator.ExportedRedis;
import io.meridian.simulation.runtime.Scheduler;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Runs {@code admin export --follow} at the step's target, and cuts over while the clients still write. */
final class ExportStep {
    private static final Duration CUTOVER_TIMEOUT = Duration.ofSeconds(10);

    private final Cluster cluster;
    private final Admin admin;
    private final History history;
    private int nextPort = 6_000;

    ExportStep(Cluster cluster, Admin admin, History history) {
        this.cluster = cluster;
        this.admin = admin;
        this.history = history;
    }

    Effect perform(Attempt attempt) {
        Scheduler scheduler = cluster.scheduler();
        Database database = attempt.database();
        ExportedRedis redis = new ExportedRedis(cluster, nextPort++);
        Stream<Machine> standbys = attempt.random().nextBoolean() ? cluster.machines().stream() : Stream.empty();
        FollowingExport export = new FollowingExport(
                new FollowingExport.Plan(
                        Stream.concat(Stream.of(attempt.target()), standbys)
                                .<FollowingExport.Node>map(node -> asked -> changes(node, database, asked))
                                .toList(),
                        RedisDeployment.parse(redis.url(), Pems.NONE, Optional.empty()),
                        true,
                        Optional.empty(),
                        CUTOVER_TIMEOUT),
                (_, _, _) -> {},
                NodeClock.ofSystem());
        long[] cutoverNanos = new long[1];
        scheduler.spawn(scheduler.harness(), "cutover", () -> {
            scheduler.sleep(attempt.step().millis());
            cutoverNanos[0] = scheduler.nowNanos();
            export.finish();
        });
        cluster.timeline().add("admin export --follow of " + database + ", at " + attempt.target());
        Outcome outcome = export.run();
        cluster.timeline().add("admin export returns " + outcome.message());
        if (outcome.state() == Outcome.State.FAILED) {
            throw Invariant.EXPORTS.violated("the export of " + database + " has failed: " + outcome.message());
        }
        if (outcome.state() != Outcome.State.DONE) {
            return Effect.REFUSED;
        }
        if (redis.hasOldKey()) {
            throw Invariant.EXPORTS.violated("the Redis still has a key that " + database + " lacks");
        }
        new WriteCheck(history, database, redis.values()).requireExported(cutoverNanos[0]);
        return Effect.DONE;
    }

    private Outcome changes(Machine node, Database database, Map<String, String> asked) {
        StringBuilder command = new StringBuilder(Exports.CHANGES + " database=" + database.name());
        new TreeMap<>(asked).forEach((name, value) -> command.append(" " + name + "=" + value));
        Admin.Reply reply = admin.ask(node, command.toString());
        return new Outcome(
                Stream.of(Outcome.State.values())
                        .filter(state -> state.httpStatus() == reply.response().status())
                        .findFirst()
                        .orElse(Outcome.State.REFUSED),
                reply.message());
    }
}
