// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.placement;

import io.meridian.control.catalog.ManagedDatabases;
import io.meridian.control.common.Attempts;
import io.meridian.control.common.ControlException;
import io.meridian.control.common.RetryPolicy;
import io.meridian.control.controller.AutomaticChanges;
import io.meridian.control.controller.OnDemandGroups;
import io.meridian.control.doctor.Finding;
import io.meridian.control.records.RecordStore;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupSpec;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.DatabaseRecord.Relocation;
import io.meridian.proto.DatabaseRecord.State;
import io.meridian.proto.PlacementRecord;
import io.meridian.rpc.Backoff;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the placement changes that records ask for, one at a time and in order of arrival.
 *
 * <p>The queue is derived from the records, which are marked until their change is done. It therefore survives restarts
 * and elections, and a database that is not marked is never moved. {@link #step} is for one thread at a time; the other
 * methods are thread-safe.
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
    private final RecordStore store;
    private final Locations locations;
    private final OnDemandGroups groups;
    private final GroupLoads loads;
    private final AutomaticChanges changes;
    // By database id. Guarded by the monitor.
    private final SequencedMap<Integer, Request> queue = new LinkedHashMap<>();
    // The database whose change was started last, until its result has been checked.
    private volatile @Nullable Integer started;
    private long busyNanos;

    private record Request(PlacementRecord placement, Attempts attempts) {}

    Relocations(
            Supplier<Topology> topology,
            ManagedDatabases databases,
            RecordStore store,
            Locations locations,
            OnDemandGroups groups,
            GroupLoads loads,
            AutomaticChanges changes) {
        this.clock = store.clock();
        this.busyNanos = clock.nanos() - PAUSE_NANOS;
        this.topology = topology;
        this.databases = databases;
        this.store = store;
        this.locations = locations;
        this.groups = groups;
        this.loads = loads;
        this.changes = changes;
        databases.records().onChange(ids -> ids.forEach(this::follow));
        databases.records().all().forEach(record -> follow(record.getId()));
    }

    private Optional<DatabaseRecord> pending(int id) {
        return databases
                .records()
                .find(id)
                .filter(record -> record.getState() == State.ACTIVE && record.getRelocation() != Relocation.NONE);
    }

    private synchronized void follow(int id) {
        PlacementRecord wanted = pending(id).map(DatabaseRecord::getPlacement).orElse(null);
        Request known = queue.get(id);
        if (wanted == null) {
            queue.remove(id);
        } else if (known == null || !known.placement().equals(wanted)) {
            queue.put(id, new Request(wanted, new Attempts(RETRIES, clock)));
        }
    }

    boolean hasWork() {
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
            DatabaseRecord record = pending(id).orElse(null);
            if (record != null) {
                advance(record, last != null);
            }
        } catch (RefusedException | TimeoutException | ControlException failed) {
            postpone(id, RETRIES.backoff(), String.valueOf(failed.getMessage()));
        } catch (RuntimeException failed) {
            LOG.error("the placement of database {} cannot be changed", id, failed);
            postpone(id, AFTER_FAILURE, failed.toString());
        }
    }

    private static boolean isBusy(Topology now) {
        return now.isChanging() || now.move().isPresent();
    }

    private void advance(DatabaseRecord record, boolean hasJustEnded)
            throws RefusedException, TimeoutException, InterruptedException {
        Topology now = topology.get();
        Database database = Database.of(record);
        Group group = locations
                .mainGroupOf(record, now)
                .orElseThrow(() -> new RefusedException("the cluster lacks its group"));
        GroupSpec wanted = Locations.wantedBy(record, group, now);
        if (isBusy(now)) {
            started = hasJustEnded ? record.getId() : null;
        } else if (wanted.matches(group, now)) {
            changes.recordLayout(database);
            complete(record);
        } else if (hasJustEnded) {
            // Otherwise the change has succeeded, and its owner has asked for another since.
            AutomaticChanges.failureOfLast(now).ifPresent(failure -> postpone(record.getId(), AFTER_FAILURE, failure));
        } else if (clock.nanos() - busyNanos >= PAUSE_NANOS) {
            if (Locations.keepsItsGroup(wanted, group)) {
                changes.place(database, group, wanted);
            } else {
                changes.move(database, record.getUuid(), group, groups.obtain(wanted, loads::of));
            }
            started = record.getId();
        }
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
        return databases.records().find(id).map(DatabaseRecord::getName).orElse("with id " + id);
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
