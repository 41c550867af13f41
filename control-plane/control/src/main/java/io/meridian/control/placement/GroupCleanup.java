// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.placement;

import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.common.Attempts;
import io.meridian.control.common.RetryPolicy;
import io.meridian.control.controller.GroupRemovals;
import io.meridian.control.controller.OnDemandGroups;
import io.meridian.engine.DatabaseIds;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes what managed databases leave behind in the topology: empty groups that were added on demand, and the layouts
 * of deleted databases. It also finishes what an interrupted create or removal has left half done. Thread-safe, but
 * {@link #step} is for one thread at a time.
 */
final class GroupCleanup {
    private static final Logger LOG = LoggerFactory.getLogger(GroupCleanup.class);

    /** No other database can use a dedicated group, so it is kept only as long as a create needs. */
    private static final Duration DEDICATED_TIMEOUT = Duration.ofSeconds(5);
    /** How long a group may take to bootstrap, and how long a removal may keep it closed. */
    private static final Duration UNFINISHED_TIMEOUT = Duration.ofSeconds(20);
    /** Each attempt asks all nodes. */
    private static final RetryPolicy RETRIES = RetryPolicy.exponential(Duration.ofSeconds(1), Duration.ofSeconds(15));

    private final NodeClock clock;
    private final Supplier<Topology> topology;
    private final DatabaseRecords records;
    private final GroupLoads loads;
    private final OnDemandGroups groups;
    private final GroupRemovals removals;
    private final Duration emptyTimeout;
    // These two are guarded by the monitor.
    private final Map<Task, Attempts> timers = new HashMap<>();
    private long prunedVersion = -1;
    private final AtomicBoolean hasDeletions = new AtomicBoolean();

    private enum Action {
        ADVANCE,
        REMOVE,
        REOPEN
    }

    /** @param since tells groups of the same name apart */
    private record Task(GroupId group, long since, Action action) {}

    GroupCleanup(
            Supplier<Topology> topology,
            DatabaseRecords records,
            GroupLoads loads,
            OnDemandGroups groups,
            GroupRemovals removals,
            Duration emptyTimeout,
            NodeClock clock) {
        this.clock = clock;
        this.topology = topology;
        this.records = records;
        this.loads = loads;
        this.groups = groups;
        this.removals = removals;
        this.emptyTimeout = emptyTimeout;
        records.onChange(ids -> {
            if (ids.stream()
                    .anyMatch(
                            id -> isGone(id) && topology.get().movedDatabases().contains(id))) {
                hasDeletions.set(true);
            }
        });
    }

    /** An adopted database keeps its layout, which nodes check at start for as long as their files have it. */
    private boolean isGone(int id) {
        return DatabaseIds.isCreated(id) && records.find(id).isEmpty() && records.isDeleted(id);
    }

    /** Starts the timers of new tasks, and returns whether any is due. Takes time per group, not per database. */
    synchronized boolean hasWork() {
        Topology now = topology.get();
        if (prunedVersion != now.version()) {
            prunedVersion = now.version();
            if (now.movedDatabases().stream().anyMatch(this::isGone)) {
                hasDeletions.set(true);
            }
        }
        return !dueTasks(now).isEmpty() || hasDeletions.get();
    }

    /** Forgets the timers, which only a leader keeps running. */
    synchronized void reset() {
        timers.clear();
    }

    private synchronized List<Task> dueTasks(Topology now) {
        Map<Task, Duration> delays = new HashMap<>();
        for (Group group : now.groups()) {
            long since = group.lineage().getSince();
            if (group.isStarting()) {
                delays.put(new Task(group.id(), since, Action.ADVANCE), Duration.ofSeconds(2));
            }
            if (group.tenancy().getIsClosed()) {
                delays.put(new Task(group.id(), since, Action.REOPEN), UNFINISHED_TIMEOUT);
            }
            // Nothing can tell yet what a restored group holds, however long it takes to load.
            boolean isLoading = group.isStarting() && group.isRestored();
            if (group.tenancy().getIsOnDemand()
                    && !isLoading
                    && !now.isInMove(group.id())
                    && loads.of(group.id()) <= 0) {
                delays.put(new Task(group.id(), since, Action.REMOVE), timeoutOf(group));
            }
        }
        timers.keySet().retainAll(delays.keySet());
        delays.forEach((task, delay) -> {
            // The delay becomes shorter once the group has started.
            Attempts timer = timers.computeIfAbsent(task, _ -> new Attempts(RETRIES, clock, delay.toNanos()));
            if (timer.failures() == 0) {
                timer.expedite(delay.toNanos());
            }
        });
        return timers.entrySet().stream()
                .filter(timer -> timer.getValue().isDue())
                .map(Map.Entry::getKey)
                .toList();
    }

    private Duration timeoutOf(Group group) {
        if (group.isStarting()) {
            return UNFINISHED_TIMEOUT;
        }
        return group.isDedicated() && DEDICATED_TIMEOUT.compareTo(emptyTimeout) < 0 ? DEDICATED_TIMEOUT : emptyTimeout;
    }

    /** Does the tasks that are due. */
    void step() throws InterruptedException {
        if (hasDeletions.getAndSet(false)) {
            pruneLayouts();
        }
        for (Task task : dueTasks(topology.get())) {
            postpone(task);
            switch (task.action()) {
                case ADVANCE -> {
                    Group group = topology.get()
                            .findGroup(task.group())
                            .filter(Group::isStarting)
                            .orElse(null);
                    var _ = group != null && groups.advance(group);
                }
                case REMOVE -> remove(task.group());
                case REOPEN -> groups.reopen(task.group());
            }
        }
    }

    /** An attempt counts as failed beforehand, because one that succeeds removes its task. */
    private synchronized void postpone(Task task) {
        Attempts timer = timers.get(task);
        if (timer != null) {
            timer.fail("");
        }
    }

    private void pruneLayouts() {
        Set<Integer> gone =
                topology.get().movedDatabases().stream().filter(this::isGone).collect(Collectors.toSet());
        if (!gone.isEmpty()) {
            groups.forget(gone);
            // Checked again, in case another version came first.
            hasDeletions.set(true);
        }
    }

    private void remove(GroupId id) {
        try {
            removals.closeOrRemove(id);
            removals.closeOrRemove(id);
            if (topology.get().findGroup(id).isEmpty()) {
                LOG.info("group {} had no databases, and was removed", id);
            }
        } catch (RefusedException refused) {
            LOG.debug("group {} is not removed yet: {}", id, refused.getMessage());
            groups.reopen(id);
        }
    }
}
