// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.placement;

import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.common.ControlException;
import io.meridian.control.controller.ForgottenGroups;
import io.meridian.control.controller.MetadataLoader;
import io.meridian.control.doctor.Finding;
import io.meridian.control.move.ForgottenMoves;
import io.meridian.control.records.RecordStore;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Database;
import io.meridian.proto.DatabaseRecord;
import io.meridian.router.Router;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns to the cluster what this node knew and a failover of the metadata group has lost: first nodes and groups, and
 * then records. Thread-safe, but {@link #step} is for one thread at a time.
 */
final class FailoverReturn {
    private static final Logger LOG = LoggerFactory.getLogger(FailoverReturn.class);

    private final MetadataLoader loader;
    private final Router router;
    private final RecordStore store;
    private final DatabaseRecords records;
    private final ForgottenGroups groups;
    private final ForgottenMoves moves;
    // Why the last step failed; empty if it did not.
    private volatile String problem = "";

    FailoverReturn(MetadataLoader loader, Router router, RecordStore store, DatabaseRecords records) {
        this.loader = loader;
        this.router = router;
        this.store = store;
        this.records = records;
        this.groups = new ForgottenGroups(loader);
        this.moves = new ForgottenMoves(router, loader.moves());
        loader.watchLostRecords(store::mayHaveLost);
    }

    boolean hasWork() {
        return !groups.waiting().isEmpty() || !store.lost().isEmpty();
    }

    void step() throws InterruptedException {
        try {
            store.sync();
            if (groups.waiting().isEmpty()) {
                store.lost().recover(loader.topology().version());
            } else {
                groups.adopt(this::outrank);
            }
            problem = "";
        } catch (ControlException failed) {
            LOG.debug("what a failover has lost cannot be returned yet: {}", failed.getMessage());
            problem = String.valueOf(failed.getMessage());
        }
    }

    private void outrank(Map<Integer, Layout> forgotten) throws InterruptedException {
        for (Map.Entry<Integer, Layout> moved : forgotten.entrySet()) {
            Optional<Database> database = find(moved.getKey());
            if (database.isPresent()) {
                moves.outrank(database.get(), moved.getValue());
            }
        }
    }

    /** The catalog may still have a created database that the survivors never knew. */
    private Optional<Database> find(int id) {
        return DatabaseIds.isCreated(id)
                ? records.find(id)
                        .filter(record -> record.getState() == DatabaseRecord.State.ACTIVE)
                        .map(Database::of)
                : router.catalog().find(id);
    }

    List<Finding> findings() {
        List<String> waiting = groups.waiting();
        return problem.isEmpty() || !hasWork()
                ? List.of()
                : List.of(new Finding(
                        Finding.Severity.WARNING,
                        "return-pending",
                        "a failover has forgotten " + (waiting.isEmpty() ? "records" : waiting)
                                + ", which this node cannot add to the cluster again yet: " + problem,
                        "Keep its data directory. It keeps trying, and finishes once that problem is fixed."));
    }
}
