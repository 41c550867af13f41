// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import com.google.protobuf.ByteString;
import io.meridian.control.common.LeaderTasks;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.family.dump.RdbExport;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.segment.Segment;
import io.meridian.proto.BackupListRecord;
import io.meridian.proto.BackupPartRecord;
import io.meridian.proto.BackupRecord;
import io.meridian.router.route.InternalProposer;
import io.meridian.store.Replica;
import io.meridian.store.backup.HeldSegments;
import io.meridian.store.state.DatabaseWalk;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt of a group's leader to write that group's part of a pending backup. Attempts may overlap: each writes its
 * own files, and the first to record them wins.
 */
final class PartWriter {
    private static final Logger LOG = LoggerFactory.getLogger(PartWriter.class);

    /** How long the replica may take to apply the acknowledged writes, and to finish a snapshot or another walk. */
    private static final Duration WAIT = Duration.ofSeconds(10);

    private static final long PAUSE_MILLIS = 5;
    private static final long CHECK_MILLIS = 100;

    private final NodeClock clock;
    private final JobContext context;
    private final Replica replica;
    private final int database;
    private final BackupRecord backup;
    private final LeaderTasks.Tenure tenure;

    PartWriter(JobContext context, Replica replica, int database, BackupRecord backup, LeaderTasks.Tenure tenure) {
        this.clock = context.clock();
        this.context = context;
        this.replica = replica;
        this.database = database;
        this.backup = backup;
        this.tenure = tenure;
    }

    /** Whether a pending backup lacks a group's part for this layout. */
    static boolean lacksPart(BackupRecord backup, Layout layout, String group) {
        return layout.has(group)
                && (JobContext.layoutOf(backup).filter(layout::hasSamePlacement).isEmpty()
                        || backup.getPartsList().stream()
                                .noneMatch(part -> part.getGroup().equals(group)));
    }

    void run(Layout layout) throws InterruptedException {
        BackupStorage storage = context.storage();
        if (!backup.getCluster().equals(storage.cluster())) {
            throw JobException.permanent("the cluster was restored before the backup was complete");
        }

        storage.mark();
        if (!backup.getRequestedOn().isEmpty()) {
            storage.requireSharedWith(backup, backup.getRequestedOn());
        }
        for (BackupPartRecord other : backup.getPartsList()) {
            storage.requireSharedWith(backup, other.getNode());
        }
        awaitAcknowledgedWrites();
        BackupStorage.Upload upload = storage.new Upload(backup, replica.group());
        MissingRanges lost = new MissingRanges();
        BackupPartRecord part;
        try {
            write(layout, upload);
            part = upload.finish(lost);
        } catch (RuntimeException failed) {
            discardQuietly(upload);
            throw failed;
        }
        String warning = lost.warning();
        if (!warning.isEmpty()) {
            LOG.warn("backup {} of database #{}: {}", backup.getId(), database, warning);
        }
        // If the outcome is unknown the files must stay. They go with the backup if the part is not recorded.
        BackupListRecord list = context.lists().change(database, before -> withPart(before, layout, part, warning));
        BackupRecord now = BackupLists.find(list, backup.getId()).orElse(BackupRecord.getDefaultInstance());
        if (!now.getPartsList().contains(part)) {
            upload.discard();
        } else if (now.getState() == BackupRecord.State.COMPLETED) {
            storage.delete(
                    backup,
                    name -> now.getPartsList().stream().noneMatch(kept -> name.startsWith(kept.getFile() + "-")));
        }
    }

    private void discardQuietly(BackupStorage.Upload upload) {
        try {
            if (isPending()) {
                upload.discardFile();
            } else {
                upload.discard();
            }
        } catch (JobException failed) {
            LOG.debug("the files of a failed attempt stay until their backup is complete or deleted", failed);
        }
    }

    private void awaitAcknowledgedWrites() throws InterruptedException {
        LockCalls calls = context.calls(replica.group(), database);
        InternalProposer.Result status = calls.readStatus();
        if (LockCalls.lockIn(status).isHeld()) {
            throw JobException.retryable("a backup is being restored into the database");
        }
        long startNanos = clock.nanos();
        while (replica.appliedIndex() < status.entry().index()
                || replica.epoch() != status.entry().epoch()) {
            requireWanted();
            if (clock.nanos() - startNanos > WAIT.toNanos()) {
                throw timedOut("has not caught up");
            }
            clock.sleep(PAUSE_MILLIS); // polls: a replica does not signal a new epoch
        }
        if (context.groups().topology().holdsSource(database, replica.group())) {
            throw JobException.retryable("the target of the database's move may have later writes");
        }
    }

    private void write(Layout layout, BackupStorage.Upload upload) throws InterruptedException {
        try (HeldSegments held = replica.source().holdSegments()) {
            // The walk has ended before the segments are sent, because it postpones snapshots.
            upload.addSegments(database, export(layout, upload), held, this::requireWanted);
            if (upload.lacksRecords() && replica.featureLevel() < FeatureLevels.LEVEL_4) {
                throw JobException.permanent(
                        "no node has all records of a partition, and a backup can leave records out"
                                + " only from feature level 4. An operator may be able to recover them,"
                                + " see docs/runbooks.md#if-no-node-has-a-segment");
            }
        } catch (IOException closed) {
            throw JobException.retryable("the leader of group " + replica.group() + " has stopped", closed);
        }
    }

    /** Writes the RDB file, and returns the segments that it names. */
    private List<Segment> export(Layout layout, BackupStorage.Upload upload) throws InterruptedException {
        try (DatabaseWalk walk = replica.awaitWalk(database, WAIT, this::requireWanted)
                .orElseThrow(() -> timedOut("is busy with a snapshot, a digest or an export"))) {
            RdbExport rdb = new RdbExport(layout, BackupStorage.CHUNK_BYTES.get());
            rdb.writeFile(
                    replica.group(),
                    walk.cursor(),
                    walk::take,
                    chunk -> runWhile(
                            () -> {
                                requireWanted();
                                walk.check();
                            },
                            () -> upload.add(chunk)));
            upload.endFile(
                    rdb.keys(), walk.cursor().memoryBytes(), walk.cursor().eligibleBytes());
            return replica.group().equals(layout.main()) ? walk.cursor().segments() : List.of();
        }
    }

    /**
     * Runs an upload on another thread, and abandons it as soon as the check throws. Snapshots and the applier may be
     * waiting for a cancelled walk, so it must end even if the backup storage hangs.
     */
    static void runWhile(Runnable check, Runnable upload) {
        check.run();
        FutureTask<Boolean> task = new FutureTask<>(upload, true);
        Thread.ofPlatform().daemon().name("backup-upload").start(task);
        try {
            while (true) {
                try {
                    task.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
                    return;
                } catch (TimeoutException _) {
                    check.run();
                }
            }
        } catch (ExecutionException failed) {
            throw JobException.of(Objects.requireNonNull(failed.getCause()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw JobException.retryable("the node is stopping");
        } finally {
            task.cancel(true);
        }
    }

    private boolean isPending() {
        return BackupLists.find(context.lists().of(database), backup.getId())
                .filter(now -> now.getState() == BackupRecord.State.PENDING)
                .isPresent();
    }

    private void requireWanted() {
        if (!isPending() || !tenure.isHeld()) {
            throw JobException.retryable("the backup was deleted, or group " + replica.group() + " has another leader");
        }
    }

    private JobException timedOut(String why) {
        return JobException.retryable("the leader of group " + replica.group() + " " + why);
    }

    /** Adds the part, and drops those of an earlier layout: together they might lack keys that have moved. */
    private BackupListRecord withPart(BackupListRecord list, Layout layout, BackupPartRecord part, String warning) {
        BackupRecord now = BackupLists.find(list, backup.getId())
                .filter(found -> found.getState() == BackupRecord.State.PENDING
                        && !context.isFailedOver(found)
                        && lacksPart(found, layout, part.getGroup()))
                .orElse(null);
        if (now == null) {
            return list;
        }
        BackupRecord.Builder next = now.toBuilder();
        Optional<Layout> earlier = JobContext.layoutOf(now);
        if (earlier.filter(layout::hasSamePlacement).isEmpty()) {
            next.clearParts()
                    .clearWarning()
                    .setLayout(
                            ByteString.copyFrom(new Layout(0, layout.main(), layout.prefixes(), List.of()).encoded()));
        }
        next.addParts(part).setWarning(MissingRanges.joined(next.getWarning(), warning));
        if (next.getPartsCount() == layout.groups().size()) {
            next.setState(BackupRecord.State.COMPLETED).clearRequestedOn();
        }
        return BackupLists.withoutExpired(
                BackupLists.with(list, now::equals, old -> old.clear().mergeFrom(next.build())), context.dailyKept());
    }
}
