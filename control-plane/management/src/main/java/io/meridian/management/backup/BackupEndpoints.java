// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.backup;

import io.meridian.control.backup.database.DatabaseBackups;
import io.meridian.control.catalog.ManagedDatabases;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Endpoint;
import io.meridian.management.audit.AuditAction;
import io.meridian.management.identity.Permission;
import io.meridian.management.json.Doc;
import io.meridian.management.redis.DatabaseLookup;
import io.meridian.proto.BackupPartRecord;
import io.meridian.proto.BackupRecord;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.RestoreRecord;
import io.meridian.time.NodeClock;
import io.netty.handler.codec.http.HttpMethod;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Backs up and restores one database, with Upstash's routes and one that shows the last restore.
 *
 * <p>Creating and restoring wait for the result, and a failure within that time is status 409. After it the answer is
 * {@code "OK"} with the header {@code Meridian-State: pending}, and the work continues. The header
 * {@code Meridian-Backup-Id} has the id of a new backup, and {@code Meridian-Warning} names the records of topics that
 * a backup lacks.
 */
public final class BackupEndpoints {
    private static final String BASE = "/v2/redis/";
    private static final String IDEMPOTENCY_KEY = "Idempotency-Key";
    private static final String WAIT = "wait";
    private static final int WAIT_SECONDS = 15;

    /** Below the minute after which load balancers give up. */
    private static final int WAIT_SECONDS_MAX = 50;

    private static final long POLL_MILLIS = 20;

    private final NodeClock clock;
    private final DatabaseLookup lookup;
    private final ManagedDatabases databases;
    private final DatabaseBackups backups;

    record CreateBackup(String name) {}

    record RestoreBackup(
            @Doc("A backup of this database, or of another one with the same owner.")
            String backupId) {}

    record Backup(
            String backupId,
            String databaseId,
            String customerId,
            String name,
            @Doc("Unix time of the request, in seconds.") long creationTime,
            @Doc("pending, completed or failed.") String state,
            @Doc("The bytes in the backup storage.") long backupSize,
            @Doc("The text true or false.") String dailyBackup,
            @Doc("Always the text false.") String hourlyBackup,
            long keys,

            @Doc("About how much memory a database needs for it, in bytes.")
            long memoryBytes,

            @Doc("The SHA-256 of each of its files, one per group.")
            List<String> checksums,

            @Doc("Why it has failed.") @Nullable String error,

            @Doc("The records that it lacks, because no node had them.") @Nullable
            String warning) {}

    record Restore(
            String backupId,
            @Doc("Unix time of the request, in seconds.") long creationTime,

            @Doc("pending, completed, or failed, in which case the database is unchanged.")
            String state,

            @Doc("Why it has failed, or why a pending one makes no progress.") @Nullable
            String error,

            @Doc("How many undelivered messages the replaced queue had; -1 if it could not be read.")
            long discardedMessages,

            @Doc("How many topics the database had when the restore replaced them.")
            int replacedTopics,

            @Doc("The records that its backup lacks.") @Nullable
            String warning) {}

    public BackupEndpoints(
            DatabaseLookup lookup, ManagedDatabases databases, DatabaseBackups backups, NodeClock clock) {
        this.clock = clock;
        this.lookup = lookup;
        this.databases = databases;
        this.backups = backups;
    }

    public List<Endpoint> all() {
        return List.of(
                Endpoint.named("listBackups", "Lists a database's backups, newest first.", Permission.VIEW_DATABASES)
                        .at(HttpMethod.GET, BASE + "list-backup/{id}")
                        .returnsList(Backup.class, this::list),
                job("createBackup", "create-backup", "Backs up a database.")
                        .returnsOk(CreateBackup.class, this::create),
                job(
                                "restoreBackup",
                                "restore-backup",
                                "Replaces a database's keys, functions, queue and topics with those of a backup.")
                        .returnsOk(RestoreBackup.class, this::restore),
                Endpoint.named("getRestore", "Shows the last restore into a database.", Permission.VIEW_DATABASES)
                        .at(HttpMethod.GET, BASE + "restore-backup/{id}")
                        .returns(Restore.class, this::lastRestore),
                Endpoint.named(
                                "deleteBackup",
                                "Deletes a backup, or cancels a pending one.",
                                Permission.MANAGE_DATABASES)
                        .at(HttpMethod.DELETE, BASE + "delete-backup/{id}/{backup_id}")
                        .returnsOk(this::delete),
                daily("enableDailyBackup", "enable-dailybackup", "Backs up a database now, and then once a day.", true),
                daily(
                        "disableDailyBackup",
                        "disable-dailybackup",
                        "Stops daily backups; the existing ones stay.",
                        false));
    }

    private static Endpoint.Builder job(String name, String verb, String summary) {
        return Endpoint.named(name, summary, Permission.MANAGE_DATABASES)
                .at(HttpMethod.POST, BASE + verb + "/{id}")
                .query(
                        WAIT,
                        "How many seconds to wait for the result: " + WAIT_SECONDS + " by default, " + WAIT_SECONDS_MAX
                                + " at most. After that the answer is OK, and the work continues.")
                .header(IDEMPOTENCY_KEY, "Makes the request safe to repeat.");
    }

    private Endpoint daily(String name, String verb, String summary, boolean isEnabled) {
        return Endpoint.named(name, summary, Permission.MANAGE_DATABASES)
                .at(HttpMethod.PATCH, BASE + verb + "/{id}")
                .at(HttpMethod.POST, BASE + verb + "/{id}")
                .returnsOk(call -> setDaily(call, isEnabled));
    }

    private List<Backup> list(ApiCall call) {
        DatabaseRecord database = lookup.require(call, call.path("id"));
        return backups.list(database).reversed().stream()
                .map(backup -> describe(database, backup))
                .toList();
    }

    private static Backup describe(DatabaseRecord database, BackupRecord backup) {
        List<BackupPartRecord> parts =
                backup.getState() == BackupRecord.State.COMPLETED ? backup.getPartsList() : List.of();
        return new Backup(
                backup.getId(),
                database.getUuid(),
                database.getOwner(),
                backup.getName(),
                TimeUnit.MILLISECONDS.toSeconds(backup.getCreatedMillis()),
                wordOf(backup.getState()),
                parts.stream()
                        .mapToLong(part -> part.getBytes() + part.getSegmentBytes())
                        .sum(),
                Boolean.toString(backup.getIsDaily()),
                "false",
                parts.stream().mapToLong(BackupPartRecord::getKeys).sum(),
                parts.stream().mapToLong(BackupPartRecord::getMemoryBytes).sum(),
                parts.stream()
                        .map(part -> HexFormat.of().formatHex(part.getSha256().toByteArray()))
                        .toList(),
                backup.getError().isEmpty() ? null : backup.getError(),
                warningOf(backup));
    }

    private static @Nullable String warningOf(BackupRecord backup) {
        return backup.getWarning().isEmpty() ? null : backup.getWarning();
    }

    private static void warn(ApiCall call, @Nullable BackupRecord backup) {
        if (backup != null && !backup.getWarning().isEmpty()) {
            call.responseHeader("Meridian-Warning", backup.getWarning());
        }
    }

    private static String wordOf(Enum<?> state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    private void create(ApiCall call, CreateBackup body) {
        DatabaseRecord database = lookup.requireManaged(call, call.path("id"));
        String name = ApiErrors.requireName("name", body.name());
        long deadlineNanos = deadlineOf(call);
        String id = backups.create(database, name, requestIdOf(call), audited(call, AuditAction.CREATE_BACKUP));
        BackupRecord backup = await(
                        deadlineNanos,
                        () -> backups.list(database).stream()
                                .filter(found -> found.getId().equals(id))
                                .findFirst(),
                        found -> found.getState() != BackupRecord.State.PENDING)
                .orElse(null);
        if (backup != null && backup.getState() == BackupRecord.State.FAILED) {
            throw ApiErrors.conflict("the backup has failed: " + backup.getError());
        }
        call.responseHeader("Meridian-Backup-Id", id);
        call.responseHeader("Meridian-State", wordOf(backup == null ? BackupRecord.State.PENDING : backup.getState()));
        warn(call, backup);
    }

    private void restore(ApiCall call, RestoreBackup body) {
        DatabaseRecord database = lookup.requireManaged(call, call.path("id"));
        long deadlineNanos = deadlineOf(call);
        long id = backups.restore(
                database, body.backupId(), requestIdOf(call), audited(call, AuditAction.RESTORE_BACKUP));
        RestoreRecord restore = await(
                        deadlineNanos,
                        () -> backups.lastRestore(database).filter(found -> found.getId() == id),
                        found -> found.getState() != RestoreRecord.State.PENDING)
                .orElseThrow(
                        () -> ApiErrors.unknownOutcome("the restore was accepted, but this node no longer knows it:"
                                + " the database may have been deleted, or another restore may have followed"));
        if (restore.getState() == RestoreRecord.State.FAILED) {
            throw ApiErrors.conflict("the restore has failed, and changed nothing: " + restore.getError());
        }
        call.responseHeader("Meridian-State", wordOf(restore.getState()));
        warn(call, restore.getBackup());
        if (restore.getDiscardedMessages() != 0) {
            call.responseHeader("Meridian-Discarded-Messages", Long.toString(restore.getDiscardedMessages()));
        }
        if (restore.getReplacedTopics() != 0) {
            call.responseHeader("Meridian-Replaced-Topics", Integer.toString(restore.getReplacedTopics()));
        }
    }

    private Restore lastRestore(ApiCall call) {
        RestoreRecord restore =
                backups.lastRestore(lookup.require(call, call.path("id"))).orElseThrow(() -> call.missing("restore"));
        return new Restore(
                restore.getBackup().getId(),
                TimeUnit.MILLISECONDS.toSeconds(restore.getRequestedMillis()),
                wordOf(restore.getState()),
                restore.getError().isEmpty() ? null : restore.getError(),
                restore.getState() == RestoreRecord.State.FAILED ? 0 : restore.getDiscardedMessages(),
                restore.getState() == RestoreRecord.State.FAILED ? 0 : restore.getReplacedTopics(),
                warningOf(restore.getBackup()));
    }

    private void delete(ApiCall call) {
        backups.delete(
                lookup.requireManaged(call, call.path("id")),
                call.path("backup_id"),
                audited(call, AuditAction.DELETE_BACKUP));
    }

    private void setDaily(ApiCall call, boolean isEnabled) {
        DatabaseRecord database = lookup.requireManaged(call, call.path("id"));
        if (isEnabled) {
            backups.requireStorage();
        }
        AtomicReference<DatabaseRecord> read = new AtomicReference<>(database);
        var _ = databases.update(
                database.getUuid(),
                record -> {
                    requireOwner(call, record);
                    read.set(record);
                    return record.toBuilder().setDailyBackup(isEnabled).build();
                },
                batch -> {
                    DatabaseRecord before = Objects.requireNonNull(read.get());
                    if (before.getDailyBackup() != isEnabled) {
                        String detail = before.getLabel() + ": daily_backup=" + isEnabled;
                        call.audit(batch, before.getOwner(), AuditAction.UPDATE_DATABASE, before.getUuid(), detail);
                    }
                });
    }

    /** Checks the owner again in the request's transaction, and adds the audit entry to it. */
    private static DatabaseBackups.Check audited(ApiCall call, AuditAction action) {
        return (database, backup, batch) -> {
            requireOwner(call, database);
            String detail = database.getLabel() + ": " + backup.getName() + " (" + backup.getId() + ")";
            call.audit(batch, database.getOwner(), action, database.getUuid(), detail);
        };
    }

    private static void requireOwner(ApiCall call, DatabaseRecord record) {
        if (!call.principal().sees(record.getOwner())) {
            throw call.missing("database");
        }
    }

    private static String requestIdOf(ApiCall call) {
        return call.header(IDEMPOTENCY_KEY).orElse("");
    }

    private long deadlineOf(ApiCall call) {
        return clock.nanos() + TimeUnit.SECONDS.toNanos(Math.min(call.count(WAIT, WAIT_SECONDS), WAIT_SECONDS_MAX));
    }

    /** Polls this node's copy of the records until a job has ended or is gone, and returns its last state. */
    private <T> Optional<T> await(long deadlineNanos, Supplier<Optional<T>> job, Predicate<T> hasEnded) {
        Optional<T> now = job.get();
        try {
            while (now.filter(hasEnded.negate()).isPresent() && clock.nanos() - deadlineNanos < 0) {
                clock.sleep(POLL_MILLIS); // polls: the record store's listeners cannot be removed
                now = job.get();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return now;
    }
}
