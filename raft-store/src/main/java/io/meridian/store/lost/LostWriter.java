// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.engine.Bytes;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.topic.LostTransactions;
import io.meridian.store.log.Folders;
import io.meridian.store.log.LogRecord;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes a folder of lost writes from the entries of a log. Not thread-safe.
 *
 * <p>Pass the entries in order, from the start of the log: {@link #skip} those that are not lost, because a lost entry
 * may retry one of their batches, {@link #add} the others, then {@link #finish}. It creates nothing if there are no
 * lost writes. Writing a folder again replaces its files.
 */
public final class LostWriter implements Closeable {
    private final Path folder;
    private final CommandTable commands;
    private final Predicate<LostWrite> wanted;
    private final LogScan scan = new LogScan();
    // The first write of each batch that the group has in an entry that this log lacks.
    private final Set<LostWrite.Id> surviving = new HashSet<>();
    private final PipeFiles pipes;
    private WritesFile.@Nullable Writer file;
    private long writes;
    private long refusedUntilSeconds;
    private final Set<Integer> databases = new TreeSet<>();
    private final Set<Integer> withScripts = new TreeSet<>();
    private final Map<Integer, LostMoves> moves = new TreeMap<>();
    private @Nullable LostMoves withoutMoves;

    /**
     * @param folder directly below {@link LostFolder#parentIn}, where the doctor and {@code admin replay-lost} look
     * @param wanted filters the writes of lost entries, for example by database
     */
    public LostWriter(Path folder, CommandTable commands, Predicate<LostWrite> wanted) {
        this.folder = folder;
        this.commands = commands;
        this.wanted = wanted;
        this.pipes = new PipeFiles(folder, commands);
    }

    /**
     * Creates a writer for the lost tail of a group's log, from which a move may have copied writes. It records what is
     * needed to find those later; see {@link LostFolder#recordCopied}.
     */
    public LostWriter(Path folder, CommandTable commands, String group, long epoch) {
        this(folder, commands, _ -> true);
        this.withoutMoves = LostMoves.none(group, epoch);
    }

    /**
     * Declares that the group has refused all signatures that were created up to this time. Only writes with later ones
     * are then saved as {@linkplain LostWrite#isSigned signed}.
     */
    public void signaturesRefusedUntil(long seconds) {
        refusedUntilSeconds = seconds;
    }

    /** Scans an entry that is not lost. */
    public void skip(Bytes entry) {
        var _ = scan.next(entry);
    }

    /** Declares that the group has a batch, so that a copy of it in a lost entry is not saved. */
    public void skipBatch(long origin, long sequence) {
        surviving.add(new LostWrite.Id(origin, sequence, 0));
    }

    /** A Kafka transaction needs all of its batches, because the failover aborts the part of it that has survived. */
    private boolean hasSurvived(LostWrite write) {
        return surviving.contains(
                        new LostWrite.Id(write.id().origin(), write.id().sequence(), 0))
                && write.commands().stream()
                        .allMatch(command ->
                                LostTransactions.batchIn(command.args()).isEmpty());
    }

    /** Saves the writes of a lost entry. */
    public void add(Bytes entry) throws IOException {
        add(entry, 0);
    }

    private void add(Bytes entry, long index) throws IOException {
        for (LostWrite logged : scan.next(entry)) {
            LostWrite write = logged.signedOnlyAfter(refusedUntilSeconds).withSubstitutes(commands);
            for (Transaction.Queued command : write.commands()) {
                if (withoutMoves != null && LostMoves.isStep(command.args())) {
                    moves.put(
                            write.database(),
                            moves.getOrDefault(write.database(), withoutMoves).after(command.args()));
                }
            }
            if (write.mayHaveRun(commands) && wanted.test(write) && !hasSurvived(write)) {
                if (file == null) {
                    file = new WritesFile.Writer(Files.createDirectories(folder));
                    Files.deleteIfExists(folder.resolve(Refusals.NAME));
                }
                file.add(write, index);
                databases.add(write.database());
                if (write.commands().stream()
                        .anyMatch(queued ->
                                commands.requireAgain(queued.args()).spec().has(Flag.RUNS_COMMANDS))) {
                    withScripts.add(write.database());
                }
                pipes.add(write);
                writes++;
            }
        }
    }

    /** Adds or skips a log record; ignores internal Raft entries. */
    public void take(LogRecord record, boolean isLost) throws IOException {
        if (record.isRaftInternal()) {
            return;
        }
        if (isLost) {
            add(LogScan.entryOf(record), record.index());
        } else {
            skip(LogScan.entryOf(record));
        }
    }

    /**
     * Completes the files and syncs them.
     *
     * @return the number of commands and transactions in them
     */
    public long finish() throws IOException {
        if (file != null) {
            pipes.finish(saveMoves());
            file.finish();
            Folders.sync(folder);
            Folders.sync(folder.resolve(".."));
        }
        return writes;
    }

    /** Returns the databases whose files must be checked first, because they moved keys away or have scripts. */
    private Set<Integer> saveMoves() throws IOException {
        Set<Integer> left = new TreeSet<>();
        if (withoutMoves != null) {
            Map<Integer, LostMoves> all = new TreeMap<>();
            for (int database : databases) {
                LostMoves own = moves.getOrDefault(database, withoutMoves);
                all.put(database, own);
                if (!own.targets().isEmpty() || withScripts.contains(database)) {
                    left.add(database);
                }
            }
            MovesFile.write(folder, all);
        }
        return left;
    }

    @Override
    public void close() throws IOException {
        try (pipes) {
            if (file != null) {
                file.close();
            }
        }
    }
}
