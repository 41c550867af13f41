// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.quota;

import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.topic.model.CommandPolicy;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.router.budget.TimeBudgets;
import io.meridian.router.common.NodeContext;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;

/** The quotas of the active databases on this node, and the time budgets. Safe for any thread. */
public final class Quotas {
    private final NodeContext context;
    private final Catalog catalog;
    private final TimeBudgets timeBudgets;
    private final Map<Integer, DatabaseQuota> byDatabase = new ConcurrentHashMap<>();
    // The refusals of quotas that were released, so that the metric never decreases.
    private final Map<Integer, Long> earlierRefusals = new ConcurrentHashMap<>();
    // The commands per second of the databases that have used up their monthly budgets, active or not.
    private final Map<Integer, Integer> throttles = new ConcurrentHashMap<>();
    private volatile boolean servesQueue = true;
    private volatile Function<Database, QueueLimits> queueLimits = _ -> QueueLimits.INITIAL;
    private volatile Function<Database, CommandPolicy> topicPolicies = _ -> CommandPolicy.DEFAULT;
    private volatile ObjIntConsumer<DatabaseQuota> whenCreated = (_, _) -> {};

    public Quotas(NodeContext context, Catalog catalog, TimeBudgets timeBudgets) {
        this.context = context;
        this.catalog = catalog;
        this.timeBudgets = timeBudgets;
        timeBudgets.follow(catalog);
    }

    /** Sets the listener that is given each new quota, with its database. */
    void onCreate(ObjIntConsumer<DatabaseQuota> listener) {
        whenCreated = listener;
    }

    /** The quota of an active database. It has no limits if the database was removed. */
    public DatabaseQuota of(int database) {
        DatabaseQuota quota = byDatabase.get(database);
        if (quota == null) {
            quota = byDatabase.computeIfAbsent(database, id -> updated(id, new DatabaseQuota(context.nanos())));
            whenCreated.accept(quota, database);
        }
        return quota;
    }

    /** Applies the catalog's current limits of a database. */
    public void update(int database) {
        byDatabase.computeIfPresent(database, this::updated);
    }

    private DatabaseQuota updated(int database, DatabaseQuota quota) {
        catalog.find(database).ifPresent(quota::update);
        quota.throttle(throttles.getOrDefault(database, 0));
        return quota;
    }

    /** Limits a database that has used up its monthly budget to this many commands per second; 0 lifts the limit. */
    public void throttle(int database, int commandsPerSecond) {
        throttles.compute(database, (_, _) -> commandsPerSecond == 0 ? null : commandsPerSecond);
        update(database);
    }

    /** Whether a database has used up its monthly budget. */
    public boolean isThrottled(int database) {
        return throttles.containsKey(database);
    }

    /** Refuses the commands of the queue from now on, for a node that would never deliver their messages. */
    public void disableQueue() {
        servesQueue = false;
    }

    boolean servesQueue() {
        return servesQueue;
    }

    /** Sets the source of the queue's quotas. It is called on the event loops, for each script and message. */
    public void limitQueues(Function<Database, QueueLimits> source) {
        queueLimits = source;
    }

    /** The current quotas of a database's queue; empty if the database was removed. */
    Optional<QueueLimits> queueLimitsOf(int database) {
        return catalog.find(database).map(queueLimits);
    }

    /** Sets the source of the topics' settings. It is called on the event loops, for each script and record. */
    public void limitTopics(Function<Database, CommandPolicy> source) {
        topicPolicies = source;
    }

    /** The current settings of a database's topics. */
    public CommandPolicy topicPolicyOf(int database) {
        return catalog.find(database).map(topicPolicies).orElse(CommandPolicy.DEFAULT);
    }

    /** Drops the quota of a database that is no longer active. */
    public synchronized void release(int database) {
        DatabaseQuota quota = byDatabase.remove(database);
        if (quota != null && quota.refusals() > 0) {
            earlierRefusals.merge(database, quota.refusals(), Long::sum);
        }
    }

    /** Forgets the counts of a database that was removed. */
    public void forget(int database) {
        earlierRefusals.remove(database);
    }

    /** The number of a database's connections to this node. */
    public int connections(int database) {
        DatabaseQuota quota = byDatabase.get(database);
        return quota == null ? 0 : quota.connections();
    }

    /** The number of a database's commands that this node has rejected for a quota since it started. */
    public synchronized long refusals(int database) {
        DatabaseQuota quota = byDatabase.get(database);
        return earlierRefusals.getOrDefault(database, 0L) + (quota == null ? 0 : quota.refusals());
    }

    public TimeBudgets timeBudgets() {
        return timeBudgets;
    }
}
