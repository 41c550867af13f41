// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.common.GroupCalls;
import io.meridian.control.records.RecordStore;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Database;
import io.meridian.metadata.Topology;
import io.meridian.proto.BackupRecord;
import io.meridian.proto.DatabaseRecord;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.time.NodeClock;
import java.util.Optional;

/**
 * What the jobs of one node share.
 *
 * @param dailyKept how many completed daily backups a database keeps
 */
record JobContext(
        Store store,
        GroupCalls groups,
        RecordStore records,
        DatabaseRecords databases,
        BackupLists lists,
        BackupStorage storage,
        NodeClock clock,
        int dailyKept) {
    /** The groups that have a database's keys, as far as this node knows; empty unless the database is active. */
    Optional<Layout> layoutOf(int database) {
        return databases
                .find(database)
                .filter(record -> record.getState() == DatabaseRecord.State.ACTIVE)
                .map(record -> groups.layoutOf(Database.of(record)));
    }

    /** Whether the metadata group has been failed over since a backup was requested. */
    boolean isFailedOver(BackupRecord backup) {
        return backup.hasMetadataEpoch() && backup.getMetadataEpoch() < metadataEpoch();
    }

    /** Either the topology or the records may show a failover first. */
    long metadataEpoch() {
        return Math.max(groups.topology().metadataEpoch(), records.timeline().epoch());
    }

    LockCalls calls(String group, int database) {
        return new LockCalls(groups, group, database);
    }

    /** The local replica of a group, if it is the leader. */
    Optional<Replica> leading(String group) {
        return store.replica(group).filter(Replica::isLeader);
    }

    /** The layout of a backup's parts; empty if it has none yet. */
    static Optional<Layout> layoutOf(BackupRecord backup) {
        return Optional.of(backup.getLayout())
                .filter(stored -> !stored.isEmpty())
                .map(Topology::layoutOf);
    }
}
