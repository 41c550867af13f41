// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.Threshold;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Replay;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.queue.LostCancels;
import io.meridian.engine.family.queue.LostOperations;
import io.meridian.engine.family.topic.LostTopicOperations;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.store.files.FileErrors;
import io.meridian.store.lost.LostFolder;
import io.meridian.store.lost.LostWrite;
import io.meridian.store.lost.ReplayProgress;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * One replay of the selected databases in one folder of lost writes. Not thread-safe.
 *
 * <p>Progress is recorded in the folder after each batch. A batch that was applied but not recorded is resent by the
 * next run, and the group deduplicates its writes by their idempotency keys. Once those may have expired, the
 * batch is held back.
 */
final class FolderReplay {
    /** The maximum number of writes per batch; a batch also takes at most half the bytes of an entry. */
    private static final Threshold BATCH_WRITES_MAX = new Threshold("replayed writes per batch", 256, 16);

    private final LostFolder folder;
    private final CommandTable commands;
    private final Selection selection;
    private final FolderHolds holds;
    private final RevokedCallers callers;
    private final ReplayProgress replayed;
    // By database: the position after which its writes would overtake pending ones.
    private final Map<Integer, Long> firstPending = new HashMap<>();
    private final Map<Integer, ReplayCounts> tallies = new TreeMap<>();
    // By database: the order of writes matters only within a database.
    private final Map<Integer, Pending> pending = new TreeMap<>();

    /**
     * Selects the writes to replay.
     *
     * @param withWatched whether transactions with WATCH are replayed, without their condition
     * @param withSigned whether signed requests are replayed although the group may have run them too
     * @param isAfterPipe whether the operator has piped the {@code .resp} files, so that their writes count as
     *     replayed
     * @param included the reasons that hold nothing back
     */
    record Selection(
            IntPredicate databases, boolean withWatched, boolean withSigned, boolean isAfterPipe, Set<Hold> included) {
        Selection of(IntPredicate others) {
            return new Selection(others, withWatched, withSigned, isAfterPipe, included);
        }
    }

    /**
     * A write and its 1-based positions.
     *
     * @param number among the writes with the same {@link LostFolder#counterOf}
     * @param position among the writes of its database
     */
    private record Numbered(LostWrite write, long number, long position) {
        /**
         * The name under which its progress is recorded. Kafka transactions have their own, because version 0.3.0 fails
         * to replay them after a rollback, and then records them as replayed.
         */
        String counter() {
            return LostFolder.counterOf(write) + (write.isOfKafkaTransaction() ? "-transactions" : "");
        }
    }

    /** Numbers the writes of one pass over the folder. */
    private static final class Numbering {
        private final Map<String, Long> byCounter = new HashMap<>();
        private final Map<Integer, Long> byDatabase = new HashMap<>();

        Numbered next(LostWrite write) {
            return new Numbered(
                    write,
                    byCounter.merge(LostFolder.counterOf(write), 1L, Long::sum),
                    byDatabase.merge(write.database(), 1L, Long::sum));
        }
    }

    private static final class Pending {
        final List<Numbered> writes = new ArrayList<>();
        long bytes;
    }

    /**
     * Reads the whole folder and counts the pending writes, so that a corrupt file is found before anything is changed.
     *
     * @param waiting the databases for which an older folder has writes that this run does not replay
     */
    FolderReplay(FolderHolds holds, CommandTable commands, Selection selection, Set<Integer> waiting)
            throws IOException {
        this.folder = holds.folder();
        this.commands = commands;
        this.selection = selection;
        this.holds = holds;
        this.callers = holds.revokedCallers(commands);
        this.replayed = holds.progress();
        waiting.forEach(database -> firstPending.put(database, 0L));
        Numbering first = new Numbering();
        folder.read(commands, (write, _) -> {
            Numbered one = first.next(write);
            // An earlier version may have replayed it already.
            if (!write.commands().isEmpty() && write.replay(commands) == Replay.BARRIER && !isRecorded(one)) {
                holds.addBarrier(write.database(), one.position());
            }
            if (write.isOfReplay()) {
                holds.addLostReplay(write.database());
            }
        });
        Numbering second = new Numbering();
        folder.read(commands, (write, isRefused) -> count(second.next(write), isRefused));
    }

    LostFolder folder() {
        return folder;
    }

    Instant firstWriteOf(int database) {
        return Instant.ofEpochMilli(holds.history().firstWriteMillis(database));
    }

    /** By database id. */
    Map<Integer, ReplayCounts> tallies() {
        return tallies;
    }

    private void count(Numbered one, boolean isRefused) {
        LostWrite write = one.write();
        if (!selection.databases().test(write.database())) {
            return;
        }
        ReplayCounts tally = tallyOf(write);
        if (write.commands().isEmpty()) {
            replayed.recordSkipped(one.counter(), one.number());
            if (write.replay(commands) != Replay.IGNORED) {
                tally.refused += isRefused ? 1 : 0;
                tally.copied += isRefused ? 0 : 1;
            }
            return;
        }
        tally.writes++;
        if (isRecorded(one) || (wasPiped(write) && isSelected(write))) {
            tally.replayedBefore++;
            if (replayed.hasFailed(one.counter(), one.number())) {
                tally.recordError("write " + one.number() + " (" + nameOf(write) + "), in an earlier run");
            }
        } else if (isDue(one)) {
            tally.due++;
            countCommands(write, tally.commands);
        } else if (isManual(write) || isSelected(write)) {
            Set<Hold> reasons = isManual(write) ? Set.of() : holdsOf(one);
            holdBack(one, reasons);
            if (reasons.contains(Hold.INTERRUPTED)) {
                firstPending.putIfAbsent(write.database(), one.position());
            }
        } else if (write.isSigned()) {
            tally.signed++;
        } else {
            tally.skipped++;
        }
    }

    /** @param reasons empty for a write that is never replayed */
    private void holdBack(Numbered one, Set<Hold> reasons) {
        ReplayCounts tally = tallyOf(one.write());
        replayed.recordSkipped(one.counter(), one.number());
        // A later check of the outcomes may move a transaction's batches out of the write, and leave others.
        replayed.recordSkipped(LostFolder.counterOf(one.write()), one.number());
        tally.held++;
        countCommands(one.write(), reasons.isEmpty() ? tally.manualCommands : tally.heldCommands);
        reasons.forEach(hold -> tally.holds.merge(hold, 1L, Long::sum));
    }

    private void countCommands(LostWrite write, Map<String, Long> counts) {
        write.commands()
                .forEach(command ->
                        counts.merge(write.internalBarrier().orElseGet(() -> nameOf(command.args())), 1L, Long::sum));
    }

    private boolean isManual(LostWrite write) {
        return write.replay(commands) != Replay.REPLAYED;
    }

    private Set<Hold> holdsOf(Numbered one) {
        Set<Hold> all = holds.of(one.write().database(), one.position());
        if (one.write().isCommit()) {
            all.add(Hold.TRANSACTION);
        }
        if (callers.isRevoked(one.write())) {
            all.add(Hold.REVOKED);
        }
        all.removeAll(selection.included());
        if (one.position() > firstPending.getOrDefault(one.write().database(), Long.MAX_VALUE)
                && !all.contains(Hold.INTERRUPTED)
                && !selection.included().contains(Hold.AFTER_PENDING)) {
            all.add(Hold.AFTER_PENDING);
        }
        return all;
    }

    private ReplayCounts tallyOf(LostWrite write) {
        return tallies.computeIfAbsent(write.database(), _ -> new ReplayCounts());
    }

    private boolean isSelected(LostWrite write) {
        return selection.databases().test(write.database())
                && (selection.withWatched() || !write.isWatched())
                && (selection.withSigned() || !write.isSigned());
    }

    private boolean isRecorded(Numbered one) {
        return replayed.isReplayed(one.counter(), one.number());
    }

    private boolean isDue(Numbered one) {
        LostWrite write = one.write();
        return isSelected(write)
                && !write.commands().isEmpty()
                && !isRecorded(one)
                && !wasPiped(write)
                && !isManual(write)
                && holdsOf(one).isEmpty();
    }

    private boolean wasPiped(LostWrite write) {
        return selection.isAfterPipe() && (folder.isRespOnly() || write.canBePiped(commands));
    }

    /**
     * Replays the pending writes.
     *
     * @param blocked the databases with a write that this run has left pending, in any folder; kept up to date
     * @param progress called after each batch
     */
    void run(BatchSender sender, Set<Integer> blocked, Runnable progress) throws IOException, ReplayStoppedException {
        Numbering numbering = new Numbering();
        folder.read(commands, (write, _) -> {
            Numbered one = numbering.next(write);
            if (isDue(one)) {
                Pending own = pending.computeIfAbsent(write.database(), _ -> new Pending());
                if (own.writes.size() >= BATCH_WRITES_MAX.get()
                        || own.bytes + write.bytes() > CommandBatch.BYTES_MAX.get() / 2) {
                    flush(own, sender, blocked, progress);
                }
                own.writes.add(one);
                own.bytes += write.bytes();
            }
        });
        for (Pending own : pending.values()) {
            flush(own, sender, blocked, progress);
        }
        if (selection.isAfterPipe()) {
            Numbering again = new Numbering();
            folder.read(commands, (write, _) -> {
                Numbered one = again.next(write);
                if (isSelected(write) && !write.commands().isEmpty() && wasPiped(write)) {
                    replayed.recordReplayed(one.counter(), one.number());
                }
            });
            replayed.save();
        }
    }

    /** Sends the pending writes, and holds back those that would overtake one that did not run. */
    private void flush(Pending own, BatchSender sender, Set<Integer> blocked, Runnable progress)
            throws ReplayStoppedException {
        if (maySend(own, blocked)) {
            sendMarked(own, sender, blocked, progress);
        }
        for (Numbered one : own.writes) {
            tallyOf(one.write()).due--;
            holdBack(one, Set.of(Hold.AFTER_PENDING));
        }
        own.writes.clear();
        own.bytes = 0;
    }

    private boolean maySend(Pending own, Set<Integer> blocked) {
        return !own.writes.isEmpty()
                && (!blocked.contains(own.writes.getFirst().write().database())
                        || selection.included().contains(Hold.AFTER_PENDING));
    }

    /** Marks the pending writes as in flight while it sends them, so that the mark outlasts a crash. */
    private void sendMarked(Pending own, BatchSender sender, Set<Integer> blocked, Runnable progress)
            throws ReplayStoppedException {
        int database = own.writes.getFirst().write().database();
        Set<Long> inDoubt = new HashSet<>(holds.inFlight(database));
        Set<Long> all = new HashSet<>(inDoubt);
        own.writes.forEach(one -> all.add(one.position()));
        saveInFlight(database, all);
        try {
            send(own, sender, blocked, inDoubt, progress);
        } finally {
            saveInFlight(database, inDoubt);
        }
    }

    private void saveInFlight(int database, Set<Long> positions) throws ReplayStoppedException {
        // A stopping node interrupts the thread, which would close the file.
        boolean isInterrupted = Thread.interrupted();
        try {
            holds.saveInFlight(database, positions);
        } catch (IOException failed) {
            throw new ReplayStoppedException("the progress cannot be recorded: " + FileErrors.text(failed));
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** @param inDoubt kept up to date with the positions of the writes that may be applied and are not recorded */
    private void send(Pending own, BatchSender sender, Set<Integer> blocked, Set<Long> inDoubt, Runnable progress)
            throws ReplayStoppedException {
        while (maySend(own, blocked)) {
            List<Long> positions = own.writes.stream().map(Numbered::position).toList();
            List<LostWrite> writes = own.writes.stream().map(Numbered::write).toList();
            if (!selection.included().contains(Hold.REVOKED)) {
                callers.requireAllowed(writes);
            }
            List<Reply> replies = sender.send(writes, holds::beforeBatch, index -> inDoubt.add(positions.get(index)));
            for (Reply reply : replies) {
                Numbered done = own.writes.removeFirst();
                ReplayCounts tally = tallyOf(done.write());
                tally.replayed++;
                BatchSender.errorIn(reply)
                        .ifPresent(error -> tally.recordError(
                                "write " + done.number() + " (" + nameOf(done.write()) + "): " + error.line()));
                recordUnmatchedCancels(done, reply, tally);
                recordPossibleDuplicates(done.write(), reply, tally);
                if (BatchSender.mayRunLater(reply)) {
                    replayed.recordSkipped(done.counter(), done.number());
                    tally.unapplied++;
                    blocked.add(done.write().database());
                } else {
                    replayed.recordReplayed(
                            done.counter(),
                            done.number(),
                            BatchSender.errorIn(reply).isPresent());
                }
            }
            try {
                replayed.save();
            } catch (IOException failed) {
                throw new ReplayStoppedException("the progress cannot be recorded: " + FileErrors.text(failed));
            }
            positions.subList(0, replies.size()).forEach(inDoubt::remove);
            progress.run();
        }
    }

    private static void recordUnmatchedCancels(Numbered done, Reply reply, ReplayCounts tally) {
        if (reply instanceof Reply.Array all) {
            for (Reply item : all.items()) {
                if (item instanceof Reply.Failure error && LostCancels.isUnmatched(error)) {
                    tally.unmatchedCancels.add("write " + done.number() + ": " + QueueError.reasonOf(error));
                }
            }
        }
    }

    private static void recordPossibleDuplicates(LostWrite write, Reply reply, ReplayCounts tally) {
        List<Transaction.Queued> lines = write.commands();
        if (reply instanceof Reply.Array all && all.items().size() == lines.size()) {
            for (int i = 0; i < lines.size(); i++) {
                LostTopicOperations.duplicateWarningIn(
                                lines.get(i).args(), all.items().get(i))
                        .ifPresent(tally::recordPossibleDuplicate);
            }
        }
    }

    private String nameOf(LostWrite write) {
        return write.commands().size() > 1
                ? "a transaction"
                : nameOf(write.commands().getFirst().args());
    }

    private String nameOf(Args line) {
        if (LostTopicOperations.isOperation(line)) {
            return LostTopicOperations.nameOf(line);
        }
        return LostOperations.isReplayed(line)
                ? LostOperations.nameOf(line)
                : commands.requireAgain(line).spec().name();
    }
}
