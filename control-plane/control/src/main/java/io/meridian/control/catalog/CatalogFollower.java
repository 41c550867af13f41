// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import io.meridian.control.common.GroupCalls;
import io.meridian.control.records.RecordStore;
import io.meridian.control.records.StoredRecord;
import io.meridian.control.records.Timeline;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.DatabaseRecord.State;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a node's {@link Catalog} follow the records: it adds active databases, replaces adopted ones, and removes
 * deleted ones. Where a local replica's copy is newer than the record, the copy counts. Thread-safe.
 *
 * <p>After a failover the records may lack their latest changes, until the {@link Reconciler} has recovered them from
 * the groups. Changes that would take the catalog back in time wait for that.
 */
public final class CatalogFollower implements Catalog.Source, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CatalogFollower.class);

    /** The longest wait for the reconciler, which in turn waits for every group. */
    private static final long DEFERRAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final RecordStore store;
    private final DatabaseRecords records;
    private final Catalog catalog;
    private final ReplicaRecords local;
    private final Map<Integer, Database> configured = new HashMap<>();

    // These are guarded by the monitor.
    private Timeline timeline;
    private final Set<Integer> deferred = new TreeSet<>();

    private volatile boolean hasDeferred;
    private volatile long deferredNanos;

    /** Fills the catalog from the node's copy of the records, which must not be following the group yet. */
    public CatalogFollower(GroupCalls groups, RecordStore store, DatabaseRecords records, Catalog catalog) {
        this.store = store;
        this.records = records;
        this.catalog = catalog;
        this.local = new ReplicaRecords(groups, records, this::copiesChanged);
        this.timeline = store.timeline();
        catalog.configured().forEach(database -> configured.put(database.id(), database));
        records.onChange(this::recordsChanged);
        configured.keySet().stream().filter(records::isGone).forEach(this::publish);
        records.all().forEach(record -> publish(record.getId()));
        catalog.source(this);
    }

    /** Call about once a second, and after each topology change. */
    public void tick() {
        local.tick();
        if (hasDeferred && store.clock().nanos() - deferredNanos >= DEFERRAL_NANOS) {
            publishDeferred();
        }
    }

    @Override
    public CompletableFuture<Boolean> refresh() {
        return store.refresh();
    }

    @Override
    public boolean isDeleted(int id) {
        return records.isDeleted(id) || local.isDropped(id);
    }

    @Override
    public boolean predatesFailover() {
        return store.predatesFailover();
    }

    private synchronized void recordsChanged(Set<Integer> ids) {
        boolean isNewTimeline = !timeline.equals(store.timeline()) && !timeline.equals(Timeline.NONE);
        timeline = store.timeline();
        if (isNewTimeline) {
            local.rescan();
            deferredNanos = store.clock().nanos();
        }
        for (int id : ids) {
            if (isNewTimeline && !isProgress(id)) {
                deferred.add(id);
                hasDeferred = true;
            } else {
                deferred.remove(id);
                publish(id);
            }
        }
        if (hasDeferred
                && store.get(Reconciler.RECONCILED).map(StoredRecord::value).equals(Optional.of(timeline.encoded()))) {
            publishDeferred();
        }
    }

    /** Whether a record is certain to be later than what the catalog has, or at least revokes its tokens. */
    private boolean isProgress(int id) {
        Optional<DatabaseRecord> served = catalog.find(id).flatMap(Database::record);
        return records.isDeleted(id)
                || records.find(id)
                        .filter(record -> served.isPresent() && isLater(record, served.get()))
                        .isPresent();
    }

    /** Lost entries may have raised the served revision beyond that of a later rotation. */
    private static boolean isLater(DatabaseRecord record, DatabaseRecord served) {
        return record.getTokenGeneration() == served.getTokenGeneration()
                ? record.getRevision() > served.getRevision()
                : record.getTokenGeneration() > served.getTokenGeneration();
    }

    private synchronized void copiesChanged(Set<Integer> ids) {
        ids.stream().filter(id -> !deferred.contains(id) || local.isDropped(id)).forEach(this::publish);
    }

    private synchronized void publishDeferred() {
        deferred.forEach(this::publish);
        deferred.clear();
        hasDeferred = false;
    }

    private synchronized void publish(int id) {
        try {
            Optional<Database> wanted = toServe(id);
            Optional<Database> served = catalog.find(id);
            if (served.isPresent()
                    && wanted.filter(next -> isSame(next, served.get())).isEmpty()) {
                catalog.remove(id);
                if (wanted.isEmpty() && configured.containsKey(id)) {
                    LOG.warn(
                            "database {} has been deleted: remove it from the configuration",
                            served.get().name());
                }
            }
            wanted.ifPresent(catalog::put);
        } catch (IllegalArgumentException conflict) {
            // Its earlier version may have tokens that are no longer valid.
            catalog.remove(id);
            LOG.error("this node cannot serve the database with id {}: {}", id, conflict.getMessage());
        }
    }

    /** Whether two versions have the same identity, which sessions and routes assume never to change. */
    private static boolean isSame(Database one, Database other) {
        return one.name().equals(other.name())
                && one.placement().group().equals(other.placement().group());
    }

    private Optional<Database> toServe(int id) {
        if (isDeleted(id)) {
            return Optional.empty();
        }
        DatabaseRecords.Known known = records.known(id).orElse(null);
        DatabaseRecord best = known == null ? null : known.record();
        for (DatabaseRecord copy : local.aheadOf(id)) {
            if (best == null) {
                best = copy;
            } else if (best.getUuid().equals(copy.getUuid())) {
                best = RecordRules.merge(best, copy);
            }
        }
        if (best == null) {
            return Optional.ofNullable(configured.get(id));
        }
        if (best.getState() != State.ACTIVE) {
            return Optional.empty();
        }
        return Optional.of(known != null && known.record().equals(best) ? known.database() : Database.of(best));
    }

    @Override
    public void close() {
        local.close();
    }
}
