// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.placement;

import io.meridian.control.catalog.ManagedDatabases;
import io.meridian.control.common.Attempts;
import io.meridian.control.common.ControlException;
import io.meridian.control.common.RetryPolicy;
import io.meridian.control.controller.AutomaticChanges;
import io.meridian.control.controller.OnDemandGroups;
import io.meridian.control.doctor.Finding;
import io.meridian.control.move.MovedSegments;
import io.meridian.control.records.RecordStore;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.DatabaseRecord.Relocation;
import io.meridian.proto.DatabaseRecord.State;
import io.meridian.proto.PlacementRecord;
import io.meridian.rpc.Backoff;
import io.meridian.store.segment.repair.NodeRepair;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the placement changes that records ask for, one at a time and in order of arrival.
 *
 * <p>The queue is derived from the records, which are marked until their change is done, so it survives restarts and
 * elections. Any other database is moved only if it is {@linkplain Locations#misplaced misplaced}. {@link #step} is for
 * one thread at a time; the other methods are thread-safe.
 */
final class Relocations {
    private static final Logger LOG = LoggerFactory.getLogger(Relocations.class);

    /** The pause between two changes, in which a waiting operator's command gets its turn. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(750);

    private static final RetryPolicy RETRIES = RetryPolicy.exponential(Duration.ofSeconds(1), Duration.ofSeconds(30))
            .reportedAfter(3);
    /** A move that fails or is cancelled has copied keys, and may have paused clients. */
    private static final Backoff AFTER_FAILURE = Backoff.exponential(Duration.ofSeconds(15), Duration.ofMinutes(10));

    private static final int FINDINGS_MAX = 10;

    private final NodeClock clock;
    private final Supplier<Topology> topology;
    private final ManagedDatabases databases;
    private final Catalog catalog;
    private final RecordStore store;
    private final Locations locations;
    private final OnDemandGroups groups;
    private final GroupLoads loads;
    private final NodeRepair repair;
    private final AutomaticChanges changes;
    // By database id. Guarded by the monitor.
    private final SequencedMap<Integer, Request> queue = new LinkedHashMap<>();
    // The database whose change was started last, until its result has been checked.
    private volatile @Nullable Integer started;
    private long busyNanos;
    // The topology version for which all databases were checked.
    private final AtomicLong scannedVersion = new AtomicLong(-1);

    /** @param spreadAt for each group, an entry from when its voters were first seen in three regions */
    private record Request(PlacementRecord placement, Attempts attempts, Map<String, Layout.Fence> spreadAt) {}

    Relocations(
            Supplier<Topology> topology,
            ManagedDatabases databases,
            Catalog catalog,
            RecordStore store,
            PlacementController.Parts parts,
            NodeRepair repair,
            AutomaticChanges changes) {
        this.clock = store.clock();
        this.busyNanos = clock.nanos() - PAUSE_NANOS;
        this.topology = topology;
        this.databases = databases;
        this.catalog = catalog;
        this.store = store;
        this.locations = parts.locations();
        this.groups = parts.groups();
        this.loads = parts.loads();
        this.repair = repair;
        this.changes = changes;
        databases.records().onChange(ids -> ids.forEach(this::follow));
        databases.records().all().forEach(record -> follow(record.getId()));
    }

    /** The database, if it is marked or misplaced. */
    private Optional<Database> pending(int id) {
        Optional<DatabaseRecord> record = databases.records().find(id);
        return catalog.find(id)
                .filter(database -> database.record().equals(record))
                .or(() ->
                        record.filter(found -> found.getState() == State.ACTIVE).map(Database::of))
                .filter(database -> isMarked(database)
                        || locations.misplaced(database, topology.get()).isPresent());
    }

    private static boolean isMarked(Database database) {
        return database.record()
                .filter(record -> record.getRelocation() != Relocation.NONE)
                .isPresent();
    }

    /** Queues the databases that a new topology has made misplaced. */
    private void scan() {
        Topology now = topology.get();
        if (!isBusy(now) && groups.supportsSurvival() && scannedVersion.get() != now.version()) {
            catalog.databases().stream()
                    .filter(database -> locations.misplaced(database, now).isPresent())
                    .forEach(database -> follow(database.id()));
            scannedVersion.set(now.version());
        }
    }

    /** The databases that have yet to reach their placement. */
    List<Database> waiting() {
        scan();
        synchronized (this) {
            return queue.keySet().stream()
                    .flatMap(id -> catalog.find(id).stream())
                    .toList();
        }
    }

    private synchronized void follow(int id) {
        PlacementRecord wanted = pending(id)
                .map(database -> database.record()
                        .orElse(DatabaseRecord.getDefaultInstance())
                        .getPlacement())
                .orElse(null);
        Request known = queue.get(id);
        if (wanted == null) {
            queue.remove(id);
        } else if (known == null || !known.placement().equals(wanted)) {
            queue.put(id, new Request(wanted, new Attempts(RETRIES, clock), new HashMap<>()));
        }
    }

    boolean hasWork() {
        scan();
        return started != null || firstDue().isPresent();
    }

    private synchronized Optional<Integer> firstDue() {
        return queue.entrySet().stream()
                .filter(entry -> entry.getValue().attempts().isDue())
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Completes or starts one change, unless another is in progress. */
    void step() throws InterruptedException {
        if (isBusy(topology.get())) {
            busyNanos = clock.nanos();
            return;
        }
        Integer last = started;
        Integer id = last != null ? last : firstDue().orElse(null);
        if (id == null) {
            return;
        }
        try {
            store.sync();
            started = null;
            Database database = pending(id).orElse(null);
            if (database != null) {
                advance(database, last != null);
            } else {
                // It may have turned up in a group that the cluster has adopted, and the doctor reads only the
                // topology.
                catalog.find(id).ifPresent(changes::recordLayout);
                follow(id);
            }
        } catch (RefusedException | TimeoutException | ControlException failed) {
            postpone(id, RETRIES.backoff(), String.valueOf(failed.getMessage()));
        } catch (RuntimeException failed) {
            LOG.error("the placement of database {} cannot be changed", id, failed);
            postpone(id, AFTER_FAILURE, failed.toString());
        }
    }

    static boolean isBusy(Topology now) {
        return now.isChanging() || now.move().isPresent();
    }

    private void advance(Database database, boolean hasJustEnded)
            throws RefusedException, TimeoutException, InterruptedException {
        Topology now = topology.get();
        Locations.Misplaced next = locations.misplaced(database, now).orElse(null);
        if (isBusy(now)) {
            started = hasJustEnded ? database.id() : null;
        } else if (next == null) {
            requireArrived(database, now);
            changes.recordLayout(database);
            database.record().ifPresent(this::complete);
        } else if (hasJustEnded) {
            // Otherwise the change has succeeded, and other keys or another request remain.
            AutomaticChanges.failureOfLast(now).ifPresent(failure -> postpone(database.id(), AFTER_FAILURE, failure));
        } else if (clock.nanos() - busyNanos >= PAUSE_NANOS) {
            if (Locations.keepsItsGroup(next.wanted(), next.group())) {
                changes.place(database, next.group(), next.wanted());
            } else {
                changes.move(database, next.prefix(), next.group(), groups.obtain(next.wanted(), loads::rankOf));
            }
            started = database.id();
        }
    }

    /** An owner takes the end of a change as the promise that the database survives what it has asked for. */
    private void requireArrived(Database database, Topology now)
            throws RefusedException, TimeoutException, InterruptedException {
        if (database.record()
                .filter(record -> locations.mainGroupOf(record, now).isEmpty())
                .isPresent()) {
            throw new RefusedException("the cluster lacks its group");
        }
        for (Group group : locations.groupsOf(database, now)) {
            if (group.survivesRegion()) {
                requireSpread(database, group, now);
            }
        }
    }

    private void requireSpread(Database database, Group group, Topology now)
            throws RefusedException, TimeoutException, InterruptedException {
        String copying = "group " + group.id() + " is still copying to its new voters";
        if (!groups.hasSpreadVoters(group)) {
            throw new RefusedException(copying);
        }
        Layout.Fence entry = firstOfEpoch(database, groups.recentEntry(group));
        MovedSegments segments = MovedSegments.ask(repair, now, database.id(), entry, Set.of());
        if (!segments.isOnMajority()) {
            throw new RefusedException(copying + ": " + segments.shortfall());
        }
    }

    /** A retry keeps its entry: under steady writes, followers may never have the leader's latest. */
    private synchronized Layout.Fence firstOfEpoch(Database database, Layout.Fence latest) {
        Request request = queue.get(database.id());
        return request == null
                ? latest
                : request.spreadAt()
                        .merge(latest.group(), latest, (first, _) -> first.epoch() == latest.epoch() ? first : latest);
    }

    /** Removes a record's mark, unless its owner has asked for something else meanwhile. */
    private void complete(DatabaseRecord done) {
        var _ = databases.update(
                done.getUuid(),
                record -> record.getPlacement().equals(done.getPlacement())
                                && record.getRelocation() == done.getRelocation()
                        ? record.toBuilder().clearRelocation().build()
                        : record);
    }

    /** Sends a request to the end of the queue, so that one that keeps failing blocks no other. */
    private synchronized void postpone(int id, Backoff backoff, String problem) {
        Request failed = queue.remove(id);
        if (failed != null) {
            if (!problem.equals(failed.attempts().error())) {
                LOG.warn("the placement of database {} has not been changed yet: {}", nameOf(id), problem);
            }
            failed.attempts().fail(problem, backoff);
            queue.put(id, failed);
        }
    }

    private String nameOf(int id) {
        return catalog.find(id).map(Database::name).orElse("with id " + id);
    }

    /** Some of the changes that keep failing, for the doctor. */
    synchronized List<Finding> findings() {
        return queue.entrySet().stream()
                .filter(entry -> entry.getValue().attempts().keepsFailing())
                .limit(FINDINGS_MAX)
                .map(
                        entry -> new Finding(
                                Finding.Severity.WARNING,
                                "placement-pending",
                                "database " + nameOf(entry.getKey()) + " has not reached its requested placement: "
                                        + entry.getValue().attempts().error(),
                                "It is still served from its current group. The cluster keeps trying, and finishes once that problem is fixed."))
                .toList();
    }
}
