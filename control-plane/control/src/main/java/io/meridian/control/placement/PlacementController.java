// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.placement;

import io.meridian.control.catalog.ManagedDatabases;
import io.meridian.control.common.LeaderTasks;
import io.meridian.control.controller.AutomaticChanges;
import io.meridian.control.controller.GroupRemovals;
import io.meridian.control.controller.MetadataLoader;
import io.meridian.control.controller.OnDemandGroups;
import io.meridian.control.controller.SpreadMetadataOperation;
import io.meridian.control.doctor.Finding;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.control.records.RecordStore;
import io.meridian.router.Router;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs relocations and the cleanup of groups on the metadata group's leader. Has a thread only while it works. */
public final class PlacementController implements AutoCloseable {
    private static final String TASK = "placement";
    private static final long STEP_MILLIS = 100;
    /** Each check of a move that may be stuck asks all nodes. */
    private static final long MOVE_CHECK_MILLIS = 1_000;

    private final NodeClock clock;
    private final MetadataLoader loader;
    private final Store store;
    private final AutomaticChanges changes;
    private final Relocations relocations;
    private final GroupCleanup cleanup;
    private final SpreadKeeper spread;
    private final Parts parts;
    private final OnDemandGroups groups;
    private final FailoverReturn failoverReturn;
    private final LeaderTasks tasks;
    private volatile boolean isLeading;

    /** The components that it shares with the allocator and with operators' commands. */
    public record Parts(OnDemandGroups groups, GroupLoads loads, GroupRemovals removals, Locations locations) {}

    /** @param emptyTimeout how long a shared group that was added on demand may stay empty */
    public PlacementController(
            MetadataLoader loader,
            Store store,
            Router router,
            ManagedDatabases databases,
            RecordStore records,
            Parts parts,
            Duration emptyTimeout) {
        this.clock = router.clock();
        this.tasks = new LeaderTasks(clock);
        this.loader = loader;
        this.store = store;
        this.groups = parts.groups();
        this.failoverReturn = new FailoverReturn(loader, router, records, databases.records());
        this.changes = new AutomaticChanges(loader, router);
        this.relocations =
                new Relocations(loader::topology, databases, router.catalog(), records, parts, store.repair(), changes);
        this.spread = new SpreadKeeper(loader, relocations, parts, changes);
        this.parts = parts;
        this.cleanup = new GroupCleanup(
                loader::topology,
                databases.records(),
                parts.loads(),
                parts.groups(),
                parts.removals(),
                emptyTimeout,
                clock);
    }

    /** Starts pending work. Call about once a second; does not block. */
    public void tick() {
        if (!loader.waitingGroups().missingFrom(loader.topology()).isEmpty()) {
            // Only the nodes that have restored a group know of it, and they need not lead anything.
            tasks.runWhile("restored-groups", () -> true, _ -> groups.addRestored());
        }
        if (failoverReturn.hasWork()) {
            tasks.runWhile("failover-return", () -> true, _ -> failoverReturn.step());
        }
        Optional<Replica> own =
                store.replica(loader.topology().metadataGroup().id().toString()).filter(Replica::isLeader);
        isLeading = own.isPresent();
        if (own.isEmpty()) {
            cleanup.reset();
        } else if (hasWork()) {
            tasks.runWhileLeader(TASK, own.get(), this::run);
        }
    }

    private boolean hasWork() {
        return cleanup.hasWork() || relocations.hasWork() || spread.hasWork() || changes.mayHaveStuckMove();
    }

    private void run(LeaderTasks.Tenure tenure) throws InterruptedException {
        while (tenure.isHeld() && hasWork()) {
            if (changes.mayHaveStuckMove()) {
                changes.endStuckMove();
                clock.sleep(MOVE_CHECK_MILLIS);
            }
            cleanup.step();
            spread.step();
            relocations.step();
            clock.sleep(STEP_MILLIS); // polls for the end of the change in progress
        }
    }

    public void addTo(OperationRegistry operations) {
        new SpreadMetadataOperation(loader, groups, () -> spread.inMetadataGroup(loader.topology())).addTo(operations);
    }

    public RiskCount risks() {
        return new RiskCount(loader, store, parts, () -> isLeading ? relocations.waiting() : List.of());
    }

    /** The work that keeps failing, for the doctor. */
    public List<Finding> findings() {
        return Stream.concat(
                        failoverReturn.findings().stream(),
                        isLeading ? relocations.findings().stream() : Stream.empty())
                .toList();
    }

    @Override
    public void close() {
        tasks.close();
    }
}
