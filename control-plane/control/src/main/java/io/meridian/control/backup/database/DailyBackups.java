// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.records.RecordBatch;
import io.meridian.proto.BackupListRecord;
import io.meridian.proto.BackupRecord;
import io.meridian.proto.DatabaseRecord;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Requests one backup per UTC day for each database that has asked for that, on the metadata group's leader. It visits
 * those databases once a day and after an election. Thread-safe, but {@link #step} is for one thread at a time.
 */
final class DailyBackups {
    /** How many backups may be pending before it requests more, so that owners' own requests do not queue for long. */
    private static final int PENDING_MAX = 16;

    /** A backup that has been pending for longer is large or stuck, and holds no others back. */
    private static final long RECENT_MILLIS = 60_000;

    private static final long BUSY_MILLIS = 60_000;

    private final JobContext context;
    private final Set<Integer> enabled = ConcurrentHashMap.newKeySet();
    // The databases that may lack today's backup, and those among them that were busy. Guarded by the monitor.
    private final TreeSet<Integer> due = new TreeSet<>();
    private final Set<Integer> busy = new HashSet<>();
    private long busyUntilMillis;
    private @Nullable LocalDate day;

    DailyBackups(JobContext context) {
        this.context = context;
        context.databases().onChange(ids -> ids.forEach(this::follow));
        context.databases().all().filter(DatabaseRecord::getDailyBackup).forEach(record -> follow(record.getId()));
    }

    private synchronized void follow(int id) {
        if (context.databases().find(id).filter(DailyBackups::isEnabled).isEmpty()) {
            enabled.remove(id);
        } else if (enabled.add(id) && day != null) {
            due.add(id);
        }
    }

    private static boolean isEnabled(DatabaseRecord record) {
        return record.getDailyBackup() && record.getState() == DatabaseRecord.State.ACTIVE;
    }

    /** Forgets the queue, which only a leader keeps. */
    synchronized void reset() {
        day = null;
        due.clear();
        busy.clear();
    }

    synchronized boolean hasWork() {
        long nowMillis = context.clock().wallMillis();
        LocalDate today = LocalDate.ofInstant(Instant.ofEpochMilli(nowMillis), ZoneOffset.UTC);
        if (!today.equals(day)) {
            day = today;
            due.addAll(enabled);
        }
        if (nowMillis >= busyUntilMillis) {
            due.addAll(busy);
            busy.clear();
            busyUntilMillis = nowMillis + BUSY_MILLIS;
        }
        return !due.isEmpty()
                && context.lists().unfinished().values().stream()
                                .flatMap(list -> BackupLists.in(list, BackupRecord.State.PENDING))
                                .filter(backup -> nowMillis - backup.getCreatedMillis() < RECENT_MILLIS)
                                .count()
                        < PENDING_MAX;
    }

    /** Requests the next backup that is due. Blocks. */
    void step() {
        Integer id;
        LocalDate today;
        synchronized (this) {
            id = due.pollFirst();
            today = day;
        }
        if (id == null || today == null) {
            return;
        }
        boolean isDone = false;
        try {
            isDone = hasBackupOf(context.lists().of(id), today)
                    || context.records().compute(batch -> request(batch, id, today));
        } finally {
            if (!isDone) {
                postpone(id);
            }
        }
    }

    private synchronized void postpone(int id) {
        busy.add(id);
    }

    private static String nameOf(LocalDate day) {
        return "daily-" + day;
    }

    private boolean hasBackupOf(BackupListRecord list, LocalDate day) {
        return list.getBackupsList().stream()
                .filter(backup -> !backup.getError().equals(BackupLists.FAILED_OVER))
                .filter(backup -> backup.getState() != BackupRecord.State.PENDING || !context.isFailedOver(backup))
                .anyMatch(backup -> backup.getIsDaily() && backup.getName().equals(nameOf(day)));
    }

    /** Returns false if the database is busy. */
    private boolean request(RecordBatch batch, int id, LocalDate today) {
        DatabaseRecord record =
                DatabaseRecords.read(batch, id).filter(DailyBackups::isEnabled).orElse(null);
        BackupListRecord list = BackupLists.read(batch, id);
        if (record == null || hasBackupOf(list, today)) {
            return true;
        }
        if (DatabaseBackups.refusalOfBackup(list).isPresent()) {
            return false;
        }
        BackupRecord.Builder backup = BackupRecord.newBuilder()
                .setId(UUID.randomUUID().toString())
                .setName(nameOf(today))
                .setIsDaily(true);
        BackupLists.write(batch, id, DatabaseBackups.withNew(context, list, record, backup));
        return true;
    }
}
