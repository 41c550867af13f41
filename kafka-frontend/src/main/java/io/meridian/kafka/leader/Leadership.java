// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.leader;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.metadata.Database;
import io.meridian.proto.DatabaseRecord;
import io.meridian.router.budget.TimeBudgets;
import io.meridian.router.route.GroupRoute;
import io.meridian.time.NodeClock;
import java.util.Optional;

/** This node's role as the leader of the group that has a database's topics. It may end at any time. Thread-safe. */
public final class Leadership {
    private final MainGroups groups;
    private final int database;
    private final GroupRoute route;

    Leadership(MainGroups groups, int database, GroupRoute route) {
        this.groups = groups;
        this.database = database;
        this.route = route;
    }

    /** The node's clock. */
    public NodeClock clock() {
        return groups.router().clock();
    }

    public int database() {
        return database;
    }

    public String raftGroup() {
        return route.name();
    }

    /** Who shares the node's threads fairly with others: the database's owner, or the database if it has none. */
    public String tenant() {
        return groups.router()
                .catalog()
                .find(database)
                .flatMap(Database::record)
                .map(DatabaseRecord::getOwner)
                .filter(owner -> !owner.isEmpty())
                .orElse("#" + database);
    }

    /** Charges work on this node to the database's time budget, and returns how long further work should wait. */
    public long chargeTime(long nanos) {
        TimeBudgets budgets = groups.router().quotas().timeBudgets();
        Replica replica = route.localReplica();
        if (replica != null) {
            budgets.charge(replica, database, nanos);
        }
        return budgets.waitNanos(database);
    }

    /** Whether the database's topics are near their disk quota, as far as this node knows. */
    public boolean isShortOfQuota() {
        Replica replica = route.localReplica();
        TopicLimits limits = groups.limitsOf(database);
        return replica != null
                && Reply.ONE.equals(replica.read(
                        database,
                        0,
                        keys -> TopicCommands.stateOf(keys, limits).isNearQuota(0) ? Reply.ONE : Reply.ZERO));
    }

    /** Whether the database is still in this group and this node leads it, as far as it knows. */
    public boolean isCurrent() {
        Replica replica = route.localReplica();
        return replica != null
                && replica.isLeader()
                && route.servesLocally()
                && groups.routeOf(database).equals(Optional.of(route));
    }

    /**
     * Runs a write, or a linearizable read, with the database's limits for topics but without counting as a command.
     * It reaches whichever node leads the group by then, so the operation needs its own fence. Blocks.
     *
     * @throws CommandException if the operation is refused
     * @throws ControlException if the group does not answer
     */
    public <R> R run(TopicOperation<R> operation) {
        Args line = TopicCommands.lineOf(operation, groups.limitsOf(database));
        Reply reply = operation instanceof TopicOperation.Read
                ? groups.calls().read(route.name(), database, line).reply()
                : groups.calls().write(route.name(), database, line).reply();
        return TopicCommands.resultOf(operation, reply);
    }
}
