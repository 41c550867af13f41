// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import io.meridian.control.backup.BackupSettings;
import io.meridian.control.backup.Targets;
import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.catalog.ManagedDatabases;
import io.meridian.control.common.BackgroundThread;
import io.meridian.control.common.ControlConfig;
import io.meridian.control.common.ControlException;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.common.GroupCalls;
import io.meridian.control.doctor.Finding;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordStore;
import io.meridian.proto.BackupListRecord;
import io.meridian.proto.BackupRecord;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.RestoreRecord;
import io.meridian.store.Store;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists, creates, restores and deletes the backups of managed databases, on any node (docs/guides/databases.md).
 *
 * <p>A request only changes the database's record; the leaders of its groups do the work. Nobody's rights are checked
 * here. Thread-safe; methods that change something block, and throw {@link ControlException}.
 */
public final class DatabaseBackups implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseBackups.class);

    /** How many backups a database may have besides the daily ones. */
    public static final int REQUESTED_MAX = 10;

    private static final int DAILY_KEPT_MAX = 30;

    /** The limit for a list, including the backups whose files have yet to be deleted. */
    private static final int LISTED_MAX = 64;

    /** Changes within this time share a tick. It also lets the thread of a finished job end first. */
    private static final Duration TICK_DELAY = Duration.ofMillis(5);

    private final JobContext context;
    private final BackupJobs jobs;
    private final BackgroundThread thread = new BackgroundThread("database-backups");
    private final Runnable tickSoon = thread.coalesced(this::startDueJobs, TICK_DELAY);

    /** Checks or changes other records in the transaction of a request; may throw to refuse it. */
    @FunctionalInterface
    public interface Check {
        /** Receives the database as the transaction has read it. */
        void run(DatabaseRecord database, BackupRecord backup, RecordBatch batch);
    }

    /**
     * The parts of a node that backups use.
     */
    public record Parts(Store store, GroupCalls groups, RecordStore records, ManagedDatabases databases) {}

    /** Call this before the catalog's reconciler starts, because it adds a drop hook. */
    public DatabaseBackups(ControlConfig config, Optional<BackupSettings> settings, Parts node) {
        long days = settings.map(set -> Math.ceilDiv(set.policy().keep().toMillis(), TimeUnit.DAYS.toMillis(1)))
                .orElse(1L);
        this.context = new JobContext(
                node.store(),
                node.groups(),
                node.records(),
                node.databases().records(),
                new BackupLists(node.records()),
                new BackupStorage(
                        settings.map(set -> Targets.open(set, node.store())),
                        config.cluster(),
                        config.node().name(),
                        config.data(),
                        new ReadMemory.Node(
                                node.groups().budget(),
                                Runtime.getRuntime().maxMemory(),
                                node.store().sleep()::residentBytes)),
                node.store().clock(),
                Math.clamp(days, 1, DAILY_KEPT_MAX));
        this.jobs = new BackupJobs(context, tickSoon);
        node.databases().beforeDrop(this::deleteAll);
        context.lists().onLost(this::listAgain);
        node.databases()
                .protectBackups(database ->
                        list(database).stream().anyMatch(backup -> backup.getState() == BackupRecord.State.COMPLETED));
        node.records().onChange(_ -> {
            if (!context.lists().unfinished().isEmpty()) {
                tick();
            }
        });
    }

    /** Starts the work that is due. Call about once a second; does not block. */
    public void tick() {
        tickSoon.run();
    }

    private void startDueJobs() {
        jobs.tick();
    }

    /** A database's backups, oldest first, as this node's copy of the records has them. */
    public List<BackupRecord> list(DatabaseRecord database) {
        return context.lists().of(database.getId()).getBackupsList().stream()
                .filter(backup -> backup.getState() != BackupRecord.State.DELETING)
                .toList();
    }

    /** The last restore into a database, as this node's copy of the records has it. */
    public Optional<RestoreRecord> lastRestore(DatabaseRecord database) {
        return Optional.of(context.lists().of(database.getId()))
                .filter(BackupListRecord::hasRestore)
                .map(BackupListRecord::getRestore);
    }

    /** Whether a restore into a database is pending. Takes constant time. */
    public boolean isRestoring(int database) {
        return BackupLists.isRestoring(
                context.lists().unfinished().getOrDefault(database, BackupListRecord.getDefaultInstance()));
    }

    /** Throws unless this node has a backup target. */
    public void requireStorage() {
        if (!context.storage().isConfigured()) {
            throw Kind.CONFLICT.error(Targets.NOT_CONFIGURED + " on all nodes");
        }
    }

    /**
     * Requests a backup, which will have every write acknowledged before this call, and returns its id.
     *
     * @param requestId a repeated request with this id returns the same backup; empty for none
     */
    public String create(DatabaseRecord database, String name, String requestId, Check check) {
        requireStorage();
        try {
            context.storage().mark();
        } catch (JobException failed) {
            LOG.warn("database {} cannot be backed up", database.getName(), failed.getCause());
            throw Kind.UNAVAILABLE.error(failed.getMessage());
        }
        String id = idOf(database, "backup " + name, requestId).toString();
        context.records().change(batch -> {
            DatabaseRecord record = readActive(batch, database);
            BackupListRecord list = BackupLists.read(batch, record.getId());
            if (BackupLists.find(list, id).isPresent()) {
                return;
            }
            refusalOfBackup(list).ifPresent(reason -> {
                throw Kind.CONFLICT.error(reason);
            });
            if (BackupLists.in(list, BackupRecord.State.COMPLETED)
                            .filter(backup -> !backup.getIsDaily())
                            .count()
                    >= REQUESTED_MAX) {
                throw Kind.CONFLICT.error(
                        "a database may have " + REQUESTED_MAX + " backups besides the daily ones: delete one first");
            }
            BackupListRecord next = withNew(
                    context,
                    list,
                    record,
                    BackupRecord.newBuilder()
                            .setId(id)
                            .setName(name)
                            .setRequestedOn(context.storage().node()));
            check.run(record, next.getBackupsList().getLast(), batch);
            if (!requestId.isEmpty()
                    && context.metadataEpoch() != 0
                    && hasFiles(next.getBackupsList().getLast())) {
                // The request repeats one that only the lost region knew.
                next = BackupLists.failed(next, id, BackupLists.FAILED_OVER);
            }
            BackupLists.write(batch, record.getId(), next);
        });
        return id;
    }

    private static UUID idOf(DatabaseRecord database, String request, String requestId) {
        return requestId.isEmpty()
                ? UUID.randomUUID()
                : UUID.nameUUIDFromBytes(
                        (database.getUuid() + "\n" + request + "\n" + requestId).getBytes(StandardCharsets.UTF_8));
    }

    private static DatabaseRecord readActive(RecordBatch batch, DatabaseRecord database) {
        return DatabaseRecords.read(batch, database.getId())
                .filter(record -> record.getState() == DatabaseRecord.State.ACTIVE
                        && record.getUuid().equals(database.getUuid()))
                .orElseThrow(() -> Kind.NOT_FOUND.error("there is no such database"));
    }

    /** Why a database cannot get another backup now; empty if it can. */
    static Optional<String> refusalOfBackup(BackupListRecord list) {
        if (BackupLists.isRestoring(list)) {
            return Optional.of("a backup is being restored into the database: try again when that has ended");
        }
        if (BackupLists.in(list, BackupRecord.State.PENDING).findAny().isPresent()) {
            return Optional.of("another backup of the database is pending: wait for it, or delete it");
        }
        return list.getBackupsCount() >= LISTED_MAX
                ? Optional.of("the files of the database's deleted backups have not been removed yet: try again later")
                : Optional.empty();
    }

    /** Adds a pending backup, which replaces a failed one of its kind, unless that may yet prove complete. */
    static BackupListRecord withNew(
            JobContext context, BackupListRecord list, DatabaseRecord database, BackupRecord.Builder backup) {
        return BackupLists.deleting(
                        list,
                        old -> old.getState() == BackupRecord.State.FAILED
                                && old.getIsDaily() == backup.getIsDaily()
                                && !old.getError().equals(BackupLists.FAILED_OVER))
                .toBuilder()
                .addBackups(backup.setCreatedMillis(context.clock().wallMillis())
                        .setCluster(context.storage().cluster())
                        .setMetadataEpoch(context.metadataEpoch())
                        .setDatabase(database.getUuid()))
                .build();
    }

    /**
     * Requests that a backup replace a database's keys and functions, and returns the id of the restore.
     *
     * @param backupId a backup of this database, or of another one with the same owner
     * @param requestId a repeated request with this id has no effect, as long as it is the last; empty for none
     */
    public long restore(DatabaseRecord target, String backupId, String requestId, Check check) {
        requireStorage();
        long id = idOf(target, "restore " + backupId, requestId).getLeastSignificantBits();
        context.records().change(batch -> {
            DatabaseRecord record = readActive(batch, target);
            BackupListRecord list = BackupLists.read(batch, record.getId());
            if (list.getRestore().getId() == id) {
                return;
            }
            BackupRecord backup = readBackup(batch, record, backupId);
            requireIdle(record, list);
            check.run(record, backup, batch);
            RestoreRecord.Builder restore = RestoreRecord.newBuilder()
                    .setId(id)
                    .setRequestedMillis(context.clock().wallMillis())
                    .setBackup(backup);
            BackupLists.write(
                    batch, record.getId(), list.toBuilder().setRestore(restore).build());
        });
        return id;
    }

    private BackupRecord readBackup(RecordBatch batch, DatabaseRecord target, String backupId) {
        BackupRecord backup = Stream.concat(
                        Stream.of(target), context.databases().ownedBy(target.getOwner()))
                .filter(source -> BackupLists.find(context.lists().of(source.getId()), backupId)
                        .isPresent())
                .findFirst()
                // Read again in the transaction, which then fails if the source changes its owner or is deleted.
                .flatMap(source -> DatabaseRecords.read(batch, source.getId()))
                .filter(source ->
                        source.getOwner().equals(target.getOwner()) && source.getState() == DatabaseRecord.State.ACTIVE)
                .flatMap(source -> BackupLists.find(BackupLists.read(batch, source.getId()), backupId))
                .filter(found -> found.getState() != BackupRecord.State.DELETING)
                .orElseThrow(() -> Kind.NOT_FOUND.error("no database of this owner has such a backup"));
        if (backup.getState() != BackupRecord.State.COMPLETED) {
            throw Kind.CONFLICT.error("the backup "
                    + (backup.getState() == BackupRecord.State.PENDING ? "is still pending" : "has failed"));
        }
        return backup;
    }

    private void requireIdle(DatabaseRecord record, BackupListRecord list) {
        // A restore that makes no progress may be replaced, or a lost backup would lock the database for good.
        if (BackupLists.isRestoring(list) && list.getRestore().getError().isEmpty()) {
            throw Kind.CONFLICT.error("another restore into the database is in progress");
        }
        // A pending backup cannot finish before a stuck restore has.
        if (!BackupLists.isRestoring(list)
                && BackupLists.in(list, BackupRecord.State.PENDING).findAny().isPresent()) {
            throw Kind.CONFLICT.error("a backup of the database is pending: wait for it, or delete it");
        }
        if (context.groups()
                .topology()
                .move()
                .filter(move -> move.getDatabase() == record.getId())
                // The owner has not asked for the rebalancer's move, and cannot see it.
                .filter(move -> !move.getIsAutomatic() || record.getRelocation() != DatabaseRecord.Relocation.NONE)
                .isPresent()) {
            throw Kind.CONFLICT.error("the database is moving to another group: try again when the move has ended");
        }
    }

    /** Deletes a backup, or cancels a pending one. Its files go in the background. */
    public void delete(DatabaseRecord database, String backupId, Check check) {
        context.records().change(batch -> {
            DatabaseRecord record = readActive(batch, database);
            BackupListRecord list = BackupLists.read(batch, record.getId());
            BackupRecord backup = BackupLists.find(list, backupId)
                    .filter(found -> found.getState() != BackupRecord.State.DELETING)
                    .orElseThrow(() -> Kind.NOT_FOUND.error("there is no such backup"));
            if (context.lists().isBeingRestored(backupId)) {
                throw Kind.CONFLICT.error("the backup is being restored: try again when that has ended");
            }
            check.run(record, backup, batch);
            batch.markAsRelease();
            BackupLists.write(batch, record.getId(), BackupLists.deleting(list, backup::equals));
        });
    }

    /** Lists the completed backups that a failover has lost. Those of a deleted database are listed to be deleted. */
    private void listAgain(int database, BackupListRecord lost) {
        for (BackupRecord backup :
                BackupLists.in(lost, BackupRecord.State.COMPLETED).toList()) {
            context.records().change(batch -> {
                BackupListRecord list = BackupLists.read(batch, database);
                if (BackupLists.hasForgotten(list, backup.getId()) && hasFiles(backup)) {
                    boolean isDeleted = DatabaseRecords.read(batch, database)
                            .map(record -> record.getState() == DatabaseRecord.State.DELETING)
                            .orElseGet(() -> context.databases().isGone(database));
                    List<BackupRecord> all = Stream.concat(
                                    list.getBackupsList().stream()
                                            .filter(other -> !other.getId().equals(backup.getId())),
                                    Stream.of(backup))
                            .sorted(Comparator.comparingLong(BackupRecord::getCreatedMillis))
                            .toList();
                    list = list.toBuilder().clearBackups().addAllBackups(all).build();
                    BackupLists.write(batch, database, BackupLists.deleting(list, _ -> isDeleted));
                }
            });
        }
    }

    private boolean hasFiles(BackupRecord backup) {
        try {
            return context.storage().hasFilesOf(backup);
        } catch (JobException failed) {
            throw Kind.UNAVAILABLE.error(failed.getMessage());
        }
    }

    /** Changes only records, so that a database can be deleted while the backup target is down. */
    private void deleteAll(DatabaseRecord database) {
        var _ = context.lists()
                .change(
                        database.getId(),
                        list -> BackupLists.deleting(
                                list.toBuilder().clearRestore().build(), _ -> true));
    }

    /** The jobs that keep failing on this node, for the doctor. */
    public List<Finding> findings() {
        return jobs.findings();
    }

    @Override
    public void close() {
        thread.close();
        jobs.close();
        context.storage().close();
    }
}
