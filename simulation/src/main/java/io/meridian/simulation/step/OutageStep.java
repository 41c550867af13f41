// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.step;

import io.meridian.chaos.client.Answer;
import io.meridian.metadata.Group;
import io.meridian.metadata.Topology;
import io.meridian.metadata.VoterSpread;
import io.meridian.simulation.check.Activities;
import io.meridian.simulation.check.Activities.Effect;
import io.meridian.simulation.client.RespClient;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.operator.Admin;
import io.meridian.simulation.plan.Action;
import io.meridian.simulation.plan.Plan;
import io.meridian.simulation.runtime.Scheduler;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Takes a region down, and requires the database to continue if it survives a region and nothing else is wrong. */
record OutageStep(Plan plan, Cluster cluster, Admin admin, Activities activities, Faults faults) {
    /** Allows for a split vote. */
    private static final Duration RECOVERY_MAX = Duration.ofSeconds(10);

    /** The operations that make a database refuse writes by themselves, or that take other regions down. */
    private static final List<Action> HINDERING = List.of(
            Action.FAILOVER,
            Action.RESTORE_CLUSTER,
            Action.RESTORE_DATABASE,
            Action.DELETE,
            Action.ROTATE,
            Action.UPGRADE);

    Effect perform(Attempt attempt) {
        Scheduler scheduler = cluster.scheduler();
        long beganNanos = scheduler.nowNanos();
        Runnable bringBack = faults.takeRegionDown(attempt);
        Optional<Group> group = spreadGroupOf(attempt);
        List<Machine> waiting = new ArrayList<>(
                cluster.serving().stream().filter(cluster::isMember).toList());
        waiting.removeAll(cluster.machinesOf(attempt.target().region()));
        while (group.isPresent() && group.equals(spreadGroupOf(attempt)) && !waiting.isEmpty()) {
            if (scheduler.nowNanos() - beganNanos > RECOVERY_MAX.toNanos()) {
                throw Invariant.SURVIVAL.violated(attempt.database() + " takes no writes at " + waiting);
            }
            if (takesWrite(attempt.database(), waiting.getFirst())) {
                cluster.timeline()
                        .add(waiting.removeFirst() + " takes a write " + (scheduler.nowNanos() - beganNanos) / 1_000_000
                                + " ms into the outage");
            } else {
                scheduler.sleep(100);
            }
        }
        scheduler.sleep(attempt.step().millis());
        if (group.isPresent() && !scheduler.await(() -> isReported(attempt, group), RECOVERY_MAX)) {
            throw Invariant.SURVIVAL.violated("the doctor does not say that " + attempt.database() + " is at risk");
        }
        cluster.timeline().add("the outage ends");
        bringBack.run();
        return Effect.DONE;
    }

    /** Whether the doctor says that the group would not survive another outage, or need not say so. */
    private boolean isReported(Attempt attempt, Optional<Group> group) {
        String lost = attempt.target().region();
        return !group.equals(spreadGroupOf(attempt))
                || group.orElseThrow().voters().stream()
                        .noneMatch(
                                voter -> cluster.machine(voter.name()).region().equals(lost))
                || cluster.serving().stream()
                        .filter(node -> cluster.isMember(node) && !node.region().equals(lost))
                        .anyMatch(node ->
                                admin.ask(node, "doctor").response().body().contains("survival-at-risk"));
    }

    /** Empty unless the database must survive the outage. */
    private Optional<Group> spreadGroupOf(Attempt attempt) {
        return cluster.topology()
                .filter(now -> (!now.isChanging() || isReplacingVoters(now))
                        && now.move().isEmpty())
                .filter(_ -> HINDERING.stream().noneMatch(plan::has)
                        && !activities.hasFaultsOutside(attempt.target().region(), 0))
                .flatMap(now -> cluster.groupOf(attempt.database())
                        .filter(group -> group.survivesRegion() && VoterSpread.isSpread(group, now)));
    }

    /** Whether the change in progress moves votes within their regions, so that a spread group was spread before. */
    private boolean isReplacingVoters(Topology now) {
        String kind = now.record().getChange().getKey().getKind();
        return kind.equals("MOVE_REPLICA") || (kind.equals("SET_VOTERS") && !plan.has(Action.CHANGE_MEMBERS));
    }

    private boolean takesWrite(Database database, Machine node) {
        try (RespClient client = new RespClient(cluster.network(), node.address(Machine.RESP_PORT), RECOVERY_MAX)) {
            return client.call("AUTH", database.token()) instanceof Answer.Value
                    && client.call("SET", "probe", "1") instanceof Answer.Value;
        } catch (ConnectException _) {
            return false;
        }
    }
}
