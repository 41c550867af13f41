// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.common.LeaderTasks;
import io.meridian.control.common.RetryPolicy;
import io.meridian.control.doctor.Finding;
import io.meridian.engine.Reply;
import io.meridian.engine.Threshold;
import io.meridian.engine.command.Command;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.database.RestoreLock;
import io.meridian.engine.placement.Layout;
import io.meridian.proto.BackupListRecord;
import io.meridian.proto.BackupPartRecord;
import io.meridian.proto.BackupRecord;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.RestoreRecord;
import io.meridian.store.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Carries out pending backups, restores and deletions. Its only state is in the records and in the groups, so after an
 * election the next leader continues. Thread-safe.
 *
 * <p>A group's leader writes that group's parts of backups, and restores into the databases whose main group it is. The
 * metadata group's leader requests daily backups, and deletes files.
 */
final class BackupJobs implements AutoCloseable {
    /**
     * Limit (management): Backup or restore of one database | {ATTEMPTS_MAX} attempts per leader; {PENDING_MILLIS_MAX}
     * for a backup | It fails
     */
    private static final Threshold ATTEMPTS_MAX = new Threshold("attempts of a backup job", 10, 1);

    /** A backup or a restore that keeps failing on one node is given up after about a minute. */
    private static final RetryPolicy RETRIES = RetryPolicy.exponential(Duration.ofMillis(250), Duration.ofSeconds(15))
            .reportedAfter(4);

    /** A backup that no leader has finished by then has failed. */
    private static final long PENDING_MILLIS_MAX = TimeUnit.HOURS.toMillis(6);

    /** Each job that reads or writes files buffers a few chunks and a command. */
    static final int CONCURRENT_JOBS_MAX = 2;

    private static final int FINDINGS_MAX = 10;

    private final JobContext context;
    private final DailyBackups daily;
    private final LeaderTasks tasks;
    private final Semaphore writing = new Semaphore(CONCURRENT_JOBS_MAX, true);
    private final Semaphore restoring = new Semaphore(CONCURRENT_JOBS_MAX, true);
    private final JobAttempts jobs;

    /** @param tickSoon has {@link #tick} called without delay */
    BackupJobs(JobContext context, Runnable tickSoon) {
        this.tasks = new LeaderTasks(context.clock());
        this.context = context;
        this.daily = new DailyBackups(context);
        this.jobs = new JobAttempts(tasks, RETRIES.givenUpAfter(ATTEMPTS_MAX.get()), context.clock(), tickSoon);
    }

    /** Starts the work that is due. Takes time per unfinished job and per group, not per database. One thread. */
    void tick() {
        Optional<Replica> metadata = context.leading(context.groups().metadataGroup());
        context.lists().unfinished().forEach((database, list) -> {
            context.layoutOf(database).ifPresent(layout -> startWork(database, list, layout));
            startCleanups(database, list, metadata.isPresent());
        });
        context.store().replicas().stream().filter(Replica::isLeader).forEach(this::recoverLostRestores);
        if (metadata.isEmpty() || !context.storage().isConfigured()) {
            daily.reset();
        } else if (daily.hasWork()) {
            jobs.startIfDue("daily-backups", "the daily backups", metadata.get()::isLeader, _ -> daily.step(), _ -> {});
        }
        jobs.endTick();
    }

    private void startWork(int database, BackupListRecord list, Layout layout) {
        BackupLists.in(list, BackupRecord.State.PENDING)
                .filter(backup -> !context.isFailedOver(backup))
                .forEach(backup -> layout.groups().stream()
                        .filter(group -> PartWriter.lacksPart(backup, layout, group))
                        .filter(group -> !context.groups().topology().holdsSource(database, group))
                        .flatMap(group -> context.leading(group).stream())
                        .forEach(replica -> jobs.startIfDue(
                                "database-backup-" + replica.group(),
                                "backup " + backup.getId() + " of " + nameOf(database) + " in group " + replica.group(),
                                replica::isLeader,
                                limited(
                                        writing,
                                        tenure ->
                                                new PartWriter(context, replica, database, backup, tenure).run(layout)),
                                error -> fail(database, backup, error))));
        if (BackupLists.isRestoring(list)) {
            RestoreRecord restore = list.getRestore();
            context.leading(layout.main())
                    .ifPresent(replica -> jobs.startIfDue(
                            "database-restore-" + replica.group(),
                            "the restore " + Long.toHexString(restore.getId()) + " into " + nameOf(database),
                            replica::isLeader,
                            limited(
                                    restoring,
                                    tenure -> new RestoreAttempt(context, replica, database, layout, restore, tenure)
                                            .run()),
                            error -> new RestoreAttempt(context, replica, database, layout, restore, replica::isLeader)
                                    .giveUp(error)));
        }
    }

    private void fail(int database, BackupRecord backup, String error) {
        var _ = context.lists()
                .change(
                        database,
                        now -> BackupLists.failed(
                                now, backup.getId(), context.isFailedOver(backup) ? BackupLists.FAILED_OVER : error));
    }

    private String nameOf(int database) {
        return "database "
                + context.databases()
                        .find(database)
                        .map(DatabaseRecord::getName)
                        .orElse("#" + database);
    }

    private static LeaderTasks.Task limited(Semaphore slots, LeaderTasks.Task work) {
        return tenure -> {
            slots.acquire();
            try {
                work.run(tenure);
            } finally {
                slots.release();
            }
        };
    }

    private void startCleanups(int database, BackupListRecord list, boolean leadsMetadata) {
        for (BackupRecord backup : list.getBackupsList()) {
            String name = "backup " + backup.getId() + " of " + nameOf(database);
            boolean isWriter = backup.getPartsList().stream()
                    .anyMatch(part -> part.getNode().equals(context.storage().node()));
            if (backup.getState() == BackupRecord.State.DELETING
                    && (leadsMetadata || isWriter)
                    && !context.lists().isBeingRestored(backup.getId())) {
                startCleanup("the deletion of " + name, _ -> deleteFiles(database, backup));
            } else if (backup.getState() == BackupRecord.State.PENDING
                    && leadsMetadata
                    && (context.isFailedOver(backup)
                            || context.clock().wallMillis() - backup.getCreatedMillis() > PENDING_MILLIS_MAX)) {
                String error = "the leaders of the database's groups did not finish it in time";
                startCleanup("the end of " + name, _ -> fail(database, backup, error));
            }
        }
    }

    private void startCleanup(String name, LeaderTasks.Task work) {
        jobs.startIfDue("database-backup-cleanup", name, () -> true, work, _ -> {});
    }

    /**
     * If nodes do not share their storage, each part stays in the record until the node that wrote it has deleted it.
     */
    private void deleteFiles(int database, BackupRecord backup) {
        // A restore that started before the deletion is known after this.
        context.records().sync();
        if (context.lists().isBeingRestored(backup.getId())) {
            return;
        }
        BackupStorage storage = context.storage();
        List<BackupPartRecord> elsewhere = backup.getPartsList().stream()
                .filter(part -> backup.getCluster().equals(storage.cluster())
                        && context.groups().topology().regionOf(part.getNode()).isPresent()
                        && !storage.isSharedWith(backup, part.getNode()))
                .toList();
        storage.delete(backup, _ -> true);
        var _ = context.lists().change(database, list -> {
            BackupListRecord.Builder next = list.toBuilder().clearBackups();
            for (BackupRecord other : list.getBackupsList()) {
                List<BackupPartRecord> left = other.getPartsList().stream()
                        .filter(elsewhere::contains)
                        .toList();
                if (!other.getId().equals(backup.getId())) {
                    next.addBackups(other);
                } else if (!left.isEmpty()) {
                    next.addBackups(other.toBuilder().clearParts().addAllParts(left));
                }
            }
            return next.build();
        });
        if (!elsewhere.isEmpty()) {
            throw JobException.retryable("it is waiting for node "
                    + elsewhere.getFirst().getNode() + ", whose files this node does not see");
        }
    }

    /** Finds the locks without a pending restore, which a failover or a restore of the cluster can leave behind. */
    private void recoverLostRestores(Replica replica) {
        List<Integer> locked = new ArrayList<>();
        Command.Query query = keys -> {
            locked.addAll(keys.restoreLocks().held());
            return Reply.OK;
        };
        var _ = replica.tryRead(OpenDatabases.SYSTEM_ID, 0, query.answering());
        for (int database : locked) {
            if (!BackupLists.isRestoring(context.lists().of(database))
                    && context.layoutOf(database).isPresent()) {
                jobs.startIfDue(
                        "database-restore-" + replica.group(),
                        "the lost restore into " + nameOf(database),
                        replica::isLeader,
                        _ -> recoverRestore(replica.group(), database),
                        _ -> {});
            }
        }
    }

    private void recoverRestore(String group, int database) {
        context.records().change(batch -> {
            BackupListRecord list = BackupLists.read(batch, database);
            // Read after the list, so that the transaction fails if the lock belongs to a restore that has just
            // started.
            RestoreLock lock = context.calls(group, database).status();
            if (lock.isHeld()
                    && !BackupLists.isRestoring(list)
                    && DatabaseRecords.read(batch, database)
                            .filter(record -> record.getState() == DatabaseRecord.State.ACTIVE)
                            .isPresent()) {
                RestoreRecord job = LockCalls.jobOf(lock).toBuilder()
                        .clearCommandsLevel()
                        .setIsRecovered(true)
                        .setIsLoaded(false)
                        .build();
                batch.markAsRelease();
                BackupLists.write(
                        batch, database, list.toBuilder().setRestore(job).build());
            }
        });
    }

    /** Some of the jobs that keep failing on this node, for the doctor. */
    List<Finding> findings() {
        return jobs.failingJobs().entrySet().stream()
                .limit(FINDINGS_MAX)
                .map(job -> new Finding(
                        Finding.Severity.WARNING,
                        "backup-fails",
                        job.getKey() + " keeps failing: " + job.getValue(),
                        "Fix that problem. A database refuses its clients while a restore holds its lock."))
                .toList();
    }

    @Override
    public void close() {
        tasks.close();
    }
}
