// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordStore;
import io.meridian.control.records.StoredRecord;
import io.meridian.proto.BackupListRecord;
import io.meridian.proto.BackupPartRecord;
import io.meridian.proto.BackupRecord;
import io.meridian.proto.RestoreRecord;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The {@link BackupListRecord} of each database, under {@code backups/ID} in the record store. Everything about one
 * database is in one record, so that a compare-and-set orders its backups and restores. Thread-safe.
 */
final class BackupLists {
    /**
     * The stored error of a backup whose owner may have seen it completed. Writing it again would replace its data with
     * later data.
     */
    static final String FAILED_OVER = "a failover interrupted it. If the lost region had completed it,"
            + " it is listed as completed when that region returns";

    private static final String PREFIX = "backups/";

    private final RecordStore store;
    // The lists that have a pending backup or restore, or files to delete. Periodic work visits only these.
    private final Map<Integer, BackupListRecord> unfinished = new ConcurrentHashMap<>();

    BackupLists(RecordStore store) {
        this.store = store;
        store.onChange(changes -> changes.forEach(this::changed));
    }

    private void changed(RecordStore.Change change) {
        if (change.key().startsWith(PREFIX)) {
            BackupListRecord list = parse(change.after().map(StoredRecord::value));
            boolean isUnfinished = isRestoring(list)
                    || in(list, BackupRecord.State.PENDING).findAny().isPresent()
                    || in(list, BackupRecord.State.DELETING).findAny().isPresent();
            unfinished.compute(idOf(change.key()), (_, _) -> isUnfinished ? list : null);
        }
    }

    private static int idOf(String key) {
        return Integer.parseInt(key.substring(PREFIX.length()));
    }

    private static BackupListRecord parse(Optional<ByteString> stored) {
        try {
            return BackupListRecord.parseFrom(stored.orElse(ByteString.EMPTY));
        } catch (InvalidProtocolBufferException damaged) {
            throw new IllegalStateException("a database's list of backups is unreadable", damaged);
        }
    }

    /** Passes each list that a failover of the metadata group has changed, as it was before, with its database's id. */
    void onLost(BiConsumer<Integer, BackupListRecord> recovery) {
        store.lost().onRecovery(PREFIX, (key, value) -> recovery.accept(idOf(key), parse(Optional.of(value))));
    }

    /** A live view by database id, as this node's copy has them. */
    Map<Integer, BackupListRecord> unfinished() {
        return Collections.unmodifiableMap(unfinished);
    }

    /** A database's list in this node's copy; it may be empty. */
    BackupListRecord of(int database) {
        return parse(store.get(PREFIX + database).map(StoredRecord::value));
    }

    /** Whether a pending restore into any database reads a backup. */
    boolean isBeingRestored(String backup) {
        return unfinished.values().stream()
                .anyMatch(list -> isRestoring(list)
                        && list.getRestore().getBackup().getId().equals(backup));
    }

    /** Changes a database's list, after syncing the records. The change runs again after a conflict. Blocks. */
    BackupListRecord change(int database, UnaryOperator<BackupListRecord> change) {
        return store.compute(batch -> {
            BackupListRecord before = read(batch, database);
            BackupListRecord after = change.apply(before);
            if (!after.equals(before)) {
                // Only requests add to a list; finishing their work must be possible on a full disk.
                batch.markAsRelease();
                write(batch, database, after);
            }
            return after;
        });
    }

    static BackupListRecord read(RecordBatch batch, int database) {
        return parse(batch.get(PREFIX + database));
    }

    static void write(RecordBatch batch, int database, BackupListRecord list) {
        if (list.equals(BackupListRecord.getDefaultInstance())) {
            batch.delete(PREFIX + database);
        } else {
            batch.put(PREFIX + database, list.toByteString());
        }
    }

    static boolean isRestoring(BackupListRecord list) {
        return list.hasRestore() && list.getRestore().getState() == RestoreRecord.State.PENDING;
    }

    static Stream<BackupRecord> in(BackupListRecord list, BackupRecord.State state) {
        return list.getBackupsList().stream().filter(backup -> backup.getState() == state);
    }

    static Optional<BackupRecord> find(BackupListRecord list, String id) {
        return list.getBackupsList().stream()
                .filter(backup -> backup.getId().equals(id))
                .findFirst();
    }

    /** A list in which the matching backups are changed. */
    static BackupListRecord with(
            BackupListRecord list, Predicate<BackupRecord> which, Consumer<BackupRecord.Builder> change) {
        BackupListRecord.Builder changed = list.toBuilder();
        for (int i = 0; i < list.getBackupsCount(); i++) {
            if (which.test(list.getBackups(i))) {
                change.accept(changed.getBackupsBuilder(i));
            }
        }
        return changed.build();
    }

    /** A list in which the matching backups are to be deleted. */
    static BackupListRecord deleting(BackupListRecord list, Predicate<BackupRecord> which) {
        return with(list, which, backup -> backup.setState(BackupRecord.State.DELETING));
    }

    /** Whether a list lacks a backup that was completed before a failover, or lacks its completion. */
    static boolean hasForgotten(BackupListRecord list, String id) {
        return find(list, id)
                .map(backup -> backup.getState() == BackupRecord.State.PENDING
                        || backup.getState() == BackupRecord.State.FAILED)
                .orElse(true);
    }

    /** A list in which a backup has failed, if it was pending. */
    static BackupListRecord failed(BackupListRecord list, String id, String error) {
        return with(
                list,
                backup -> backup.getId().equals(id) && backup.getState() == BackupRecord.State.PENDING,
                backup -> backup.setState(BackupRecord.State.FAILED).setError(error));
    }

    /**
     * Deletes the daily backups that have enough completed successors. The last one that lacks fewer records than the
     * newest stays, because it may have their only copy.
     */
    static BackupListRecord withoutExpired(BackupListRecord list, int dailyKept) {
        List<BackupRecord> newestFirst = in(list, BackupRecord.State.COMPLETED)
                .filter(BackupRecord::getIsDaily)
                .toList()
                .reversed();
        BackupRecord fuller = newestFirst.stream()
                .filter(backup -> lostBytesOf(backup) < lostBytesOf(newestFirst.getFirst()))
                .findFirst()
                .orElse(null);
        Predicate<BackupRecord> isStaleFailure = backup -> backup.getIsDaily()
                && backup.getError().equals(FAILED_OVER)
                && newestFirst.size() >= dailyKept
                && newestFirst.get(dailyKept - 1).getCreatedMillis() > backup.getCreatedMillis();
        return deleting(
                list, isStaleFailure.or(backup -> newestFirst.indexOf(backup) >= dailyKept && !backup.equals(fuller)));
    }

    private static long lostBytesOf(BackupRecord backup) {
        return backup.getPartsList().stream()
                .mapToLong(BackupPartRecord::getLostBytes)
                .sum();
    }
}
