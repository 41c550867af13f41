// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.SleepFile;
import io.meridian.engine.apply.WriteOutcomes.Outcome;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Replay;
import io.meridian.store.files.IdentityFile;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.StoreException;
import io.meridian.store.log.Folders;
import io.meridian.store.segment.OfflineFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A folder of lost writes, for reading them and recording how far they have been replayed. */
public record LostFolder(Path path) {
    /** The name of the old replica's directory in a folder that has one. */
    public static final String REPLICA = "replica";

    /** The end of the name of a file with a database's keys as the old replica last had them. */
    public static final String OLD_KEYS_SUFFIX = "-old-keys.rdb";

    private static final String CHECKING = "checking";
    private static final String COVERAGE = "coverage";
    private static final String COMPLETE = "complete";
    private static final String EXPORTED = "exported";
    private static final String SEGMENTS_COMPLETE = "segments-complete";

    /** Receives the last state of the old replica, and the files of its sleeping databases. */
    public interface Export {
        void of(GroupState state, SleepFile.Source sleepFiles) throws IOException;
    }

    /** Receives each write, and whether the old group refused it entirely. */
    public interface Visitor<E extends Exception> {
        void visit(LostWrite write, boolean isRefused) throws E;
    }

    /** Where a store with this directory keeps its folders. */
    public static Path parentIn(Path store) {
        return store.resolve("lost");
    }

    /** The folders of a store, in the order in which they were written. */
    public static List<LostFolder> allIn(Path store) throws IOException {
        Map<String, LostFolder> byAge = new TreeMap<>();
        for (Path path : list(parentIn(store))) {
            LostFolder folder = new LostFolder(path);
            if (Files.isDirectory(path) && !folder.files().isEmpty()) {
                byAge.put("%020d %s".formatted(folder.writtenMillis(), folder.name()), folder);
            }
        }
        return List.copyOf(byAge.values());
    }

    /** The folders with an old replica of a group for which {@link #recordCoverage} has not been called. */
    public static List<LostFolder> ofUnknownCoverage(Path store, String group) {
        String[] names = parentIn(store).toFile().list();
        return Stream.of(names == null ? new String[0] : names)
                .filter(name -> name.startsWith(group.replace('/', '-') + "-"))
                .map(parentIn(store)::resolve)
                .filter(path ->
                        Files.exists(path.resolve(REPLICA).resolve(REPLICA)) && !Files.exists(path.resolve(COVERAGE)))
                .map(LostFolder::new)
                .toList();
    }

    /** The folders of a store that {@linkplain #lacksWrites lack writes}, including those that have none at all. */
    public static List<LostFolder> incompleteIn(Path store) throws IOException {
        List<LostFolder> found = new ArrayList<>();
        for (Path path : list(parentIn(store))) {
            if (Files.isDirectory(path) && new LostFolder(path).lacksWrites()) {
                found.add(new LostFolder(path));
            }
        }
        return found;
    }

    static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.sorted().toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }

    public String name() {
        return path.getFileName().toString();
    }

    /**
     * Whether version 0.1 wrote the folder. Its {@code .resp} files then have all writes, whether safe to pipe or not.
     */
    public boolean isRespOnly() {
        return ownFile().isEmpty();
    }

    /** The file of writes or, if that is lost, another that version 0.1 never wrote. */
    private Optional<Path> ownFile() {
        return Stream.of(WritesFile.NAME, MovesFile.NAME)
                .map(path::resolve)
                .filter(Files::exists)
                .findFirst();
    }

    /** When the node saved the writes. */
    public long writtenMillis() throws IOException {
        return Files.getLastModifiedTime(files().getFirst()).toMillis();
    }

    private List<Path> files() throws IOException {
        Optional<Path> own = ownFile();
        if (own.isPresent()) {
            return List.of(own.get());
        }
        List<Path> files = new ArrayList<>(list(path));
        files.removeIf(file -> !file.getFileName().toString().matches("database-\\d+(-watched)?\\.resp"));
        return files;
    }

    /**
     * Reads all writes in log order, without the commands that the old group {@linkplain #checkOutcomes refused} or
     * that a move {@linkplain #recordCopied copied}, so a write may have none left. Only one thread at a time may read
     * a folder.
     */
    public <E extends Exception> void read(CommandTable commands, Visitor<E> visitor) throws IOException, E {
        read(Refusals.read(path), Baselines.read(path), moves(), commands, visitor);
    }

    private <E extends Exception> void read(
            Optional<Refusals> refusals,
            Optional<Baselines> baselines,
            Map<Integer, LostMoves> moves,
            CommandTable commands,
            Visitor<E> visitor)
            throws IOException, E {
        UnaryOperator<LostWrite> withoutRefused = refusals.map(Refusals::filter).orElse(UnaryOperator.identity());
        Map<Integer, CopyFilter> filters = new TreeMap<>();
        moves.forEach((database, own) -> filters.put(database, new CopyFilter(own.copied(), commands)));
        BitSet flushing = baselines.map(Baselines::flushing).orElseGet(BitSet::new);
        int[] next = {0};
        this.<E>readLogged(commands, (logged, index) -> {
            LostWrite write = withoutRefused
                    .apply(logged)
                    .finding(flushing.get(next[0]++) ? Replay.BARRIER : Replay.REPLAYED)
                    .withoutIgnored(commands);
            if (logged.isErased()) {
                visitor.visit(logged, false);
                return;
            }
            CopyFilter filter = filters.get(write.database());
            visitor.visit(
                    filter == null ? write : filter.remainderOf(write, index),
                    write.commands().isEmpty());
        });
    }

    private <E extends Exception> void readLogged(CommandTable commands, WritesFile.Visitor<E> visitor)
            throws IOException, E {
        if (isRespOnly()) {
            RespOnlyFolder.read(path, files(), commands, visitor);
        } else {
            WritesFile.read(path, visitor);
        }
    }

    /** Records whether the log still had all of the lost writes. */
    public void recordCoverage(boolean isComplete) throws IOException {
        new IdentityFile(path, COVERAGE).write(Map.of(COMPLETE, Boolean.toString(isComplete)));
    }

    /** False for a folder of an earlier version that the node has not checked. */
    public boolean isCoverageKnown() {
        return Files.exists(path.resolve(COVERAGE));
    }

    private boolean isRecorded(String fact) throws IOException {
        IdentityFile file = new IdentityFile(path, COVERAGE);
        try {
            return file.exists() && Boolean.parseBoolean(file.read().get(fact));
        } catch (StoreException unreadable) {
            if (unreadable.damage().isPresent()) {
                // The folder then counts as incomplete, and its export writes the file again.
                return false;
            }
            throw new IOException(unreadable.getMessage(), unreadable);
        }
    }

    /**
     * Whether the folder is incomplete: some lost writes may be in none of its files, except as part of the old state.
     */
    public boolean lacksWrites() throws IOException {
        if (isCoverageKnown()) {
            return !isRecorded(COMPLETE);
        }
        // From an earlier version: the node has yet to check it, or it is that of a missed switch.
        return Files.exists(path.resolve(REPLICA).resolve(REPLICA))
                || list(path).stream().anyMatch(file -> file.toString().endsWith(OLD_KEYS_SUFFIX));
    }

    /** Whether the folder is incomplete, and has an old replica whose state has yet to be exported. */
    public boolean needsExport() throws IOException {
        return Files.exists(path.resolve(REPLICA)) && lacksWrites() && !isRecorded(EXPORTED);
    }

    /**
     * Loads the old replica's last state, exports it, and records that.
     *
     * @param hasMemory whether the heap can hold the state at this size; IllegalStateException is thrown if not
     */
    public void export(CommandTable commands, LongPredicate hasMemory, Export export) throws IOException {
        withReplica(commands, hasMemory, replica -> export.of(replica.lastState(), replica::openFileOf));
        new IdentityFile(path, COVERAGE).write(Map.of(COMPLETE, "false", EXPORTED, "true"));
    }

    /**
     * Whether {@link #completeSegments} is needed, and has yet to succeed. Only applying the log tells whether it has a
     * replica's first records, and that is too costly for a cluster without topics.
     *
     * @param areRecordsMissing whether any replica has looked for records on this node in vain
     */
    public boolean mayLackRecords(boolean areRecordsMissing) {
        Path replica = path.resolve(REPLICA);
        return Files.exists(areRecordsMissing ? replica : ReplicaFolder.segmentsIn(replica))
                && !Files.exists(path.resolve(SEGMENTS_COMPLETE));
    }

    /**
     * Writes the records in the old replica's log to its segment files, as a restart would have. Those files are synced
     * only for a snapshot, and other replicas may have skipped the records.
     *
     * @param hasSpace whether the disk has space for this many more bytes
     */
    public void completeSegments(CommandTable commands, LongPredicate hasMemory, LongPredicate hasSpace)
            throws IOException {
        try (OfflineFolder segments = OfflineFolder.open(ReplicaFolder.segmentsIn(path.resolve(REPLICA)))) {
            withReplica(commands, hasMemory, replica -> {
                var _ = replica.lastState(append -> {
                    if (!hasSpace.test(append.header().totalBytes())) {
                        throw new IOException("the disk has too little space");
                    }
                    segments.append(append);
                });
            });
            segments.finish();
        }
        Files.createFile(path.resolve(SEGMENTS_COMPLETE));
    }

    private interface ReplicaUse {
        void of(OldReplica replica) throws IOException;
    }

    private void withReplica(CommandTable commands, LongPredicate hasMemory, ReplicaUse use) throws IOException {
        Path marker = path.resolve(CHECKING);
        if (Files.exists(marker)) {
            throw new IOException(describeExit(marker));
        }
        Files.createFile(marker);
        try (OldReplica replica = new OldReplica(path.resolve(REPLICA), commands, hasMemory)) {
            use.of(replica);
        } finally {
            Files.deleteIfExists(marker);
        }
    }

    private static String describeExit(Path marker) {
        return "the node exited during an earlier check; delete " + marker + " to try again";
    }

    /** Whether {@link #checkOutcomes} has run. */
    public boolean areOutcomesChecked() {
        return Files.exists(path.resolve(Refusals.NAME)) && Files.exists(path.resolve(Baselines.NAME));
    }

    /**
     * Whether {@link #checkOutcomes} could not tell for some writes if the old group refused them. Version 0.1 recorded
     * too little to ask that.
     */
    public boolean hasUnknownOutcomes() throws IOException {
        return !isRespOnly()
                && Refusals.read(path).filter(found -> found.unknown() > 0).isPresent();
    }

    /** By database; empty until {@link #checkOutcomes} has run. */
    public Map<Integer, Baseline> baselines() throws IOException {
        return Baselines.read(path).map(Baselines::byDatabase).orElse(Map.of());
    }

    /** Whether the folder should have the old replica but does not, as happens briefly after it is written. */
    public boolean lacksReplica() throws IOException {
        return !Files.exists(path.resolve(REPLICA)) && !moves().isEmpty();
    }

    /**
     * Finds the commands that the old group refused and the {@link #baselines}, unless all are known, and rewrites the
     * {@code .resp} files accordingly. May take as long as starting the old replica.
     *
     * @param hasMemory whether the heap can hold the old replica's state at this size; called as the state grows
     * @return a warning for the operator if some outcomes are unknown
     */
    public Optional<String> checkOutcomes(CommandTable commands, LongPredicate hasMemory) throws IOException {
        Refusals best = Refusals.read(path).orElse(null);
        Baselines baselines = Baselines.read(path).orElse(null);
        if (best == null || baselines == null || best.unknown() > 0) {
            Findings found = find(commands, hasMemory);
            if (best == null || found.refusals().unknown() < best.unknown()) {
                best = found.refusals();
                save(found, commands);
            } else {
                if (baselines == null || found.baselines().known() > baselines.known()) {
                    save(new Findings(best, found.baselines()), commands);
                }
                best = best.because(found.refusals().whyUnknown());
            }
        }
        return best.unknown() == 0
                ? Optional.empty()
                : Optional.of("the outcome of " + best.unknown() + " writes is unknown (" + best.whyUnknown()
                        + "): one that the old group refused may be replayed as well as its retry."
                        + " Of these, only an EVALSHA that was repeated with the script's text is skipped"
                        + warningOfUntraced(best.untraced()));
    }

    private record Findings(Refusals refusals, Baselines baselines) {}

    private static String warningOfUntraced(long messages) {
        return messages == 0
                ? ""
                : ". They may publish up to " + messages
                        + " canceled messages again: pause the queue before the replay,"
                        + " and cancel those messages before you resume it";
    }

    /** A node exits when its heap is exhausted, so a check that did not finish must not be repeated at each start. */
    private Findings find(CommandTable commands, LongPredicate hasMemory) throws IOException {
        Path marker = path.resolve(CHECKING);
        if (Files.exists(marker)) {
            Findings found = scan(commands, _ -> false);
            return new Findings(found.refusals().because(describeExit(marker)), found.baselines());
        }
        Files.createFile(marker);
        try {
            return scan(commands, hasMemory);
        } finally {
            Files.deleteIfExists(marker);
        }
    }

    private Findings scan(CommandTable commands, LongPredicate hasMemory) throws IOException {
        BaselineScan baselines = new BaselineScan(path.resolve(REPLICA), commands);
        Refusals refusals;
        try (OldReplica replica = new OldReplica(path.resolve(REPLICA), commands, hasMemory)) {
            RefusalScan scan = new RefusalScan();
            CancelScan cancels = new CancelScan();
            TransactionScan transactions = new TransactionScan();
            this.<IOException>readLogged(commands, (write, _) -> {
                cancels.preview(write);
                transactions.preview(write);
            });
            this.<IOException>readLogged(commands, (write, index) -> {
                if (transactions.needsState()) {
                    transactions.begin(replica.stateBefore(index));
                }
                Optional<Outcome> outcome = replica.outcomeOf(write, index);
                scan.add(write, outcome);
                cancels.add(write, outcome);
                transactions.add(write, outcome);
                baselines.add(write, index, outcome, replica.state());
            });
            refusals = transactions.addTo(cancels.addTo(scan.finish(replica.whyUnknown())));
        }
        return new Findings(refusals, baselines.finish());
    }

    private void save(Findings found, CommandTable commands) throws IOException {
        // The files of version 0.1 stay unchanged, because they identify where in the log the lost writes start.
        if (!isRespOnly()) {
            Map<Integer, LostMoves> moves = moves();
            Set<Integer> withheld = new TreeSet<>();
            List<Path> outdated = new ArrayList<>();
            for (Map.Entry<Integer, LostMoves> own : moves.entrySet()) {
                List<Path> unchecked = uncheckedFilesOf(own.getKey());
                if (own.getValue().targets().isEmpty()) {
                    outdated.addAll(unchecked);
                } else if (!unchecked.isEmpty()) {
                    withheld.add(own.getKey());
                }
            }
            try (PipeFiles pipes = new PipeFiles(path, commands)) {
                read(
                        Optional.of(found.refusals()),
                        Optional.of(found.baselines()),
                        moves,
                        commands,
                        (write, _) -> pipes.add(write));
                pipes.finish(withheld);
            }
            for (Path file : outdated) {
                Files.delete(file);
            }
            Folders.sync(path);
        }
        // Written last, so that a crash repeats the whole step.
        found.baselines().write(path);
        found.refusals().write(path);
    }

    private List<Path> uncheckedFilesOf(int database) {
        return PipeFiles.fileNamesOf(database).stream()
                .map(name -> path.resolve(name + PipeFiles.UNCHECKED))
                .filter(Files::exists)
                .toList();
    }

    /** The moves by database. Empty if no move can have copied the folder's writes, or if version 0.1 wrote it. */
    public Map<Integer, LostMoves> moves() throws IOException {
        return MovesFile.read(path);
    }

    /**
     * Records which writes of a database in {@link #moves} survive elsewhere. Rewrites its {@code .resp} files if that
     * has changed, or if they were unchecked.
     */
    public void recordCopied(int database, CopiedKeys copied, CommandTable commands) throws IOException {
        Map<Integer, LostMoves> moves = moves();
        LostMoves before = Objects.requireNonNull(moves.get(database));
        List<Path> unchecked = uncheckedFilesOf(database);
        if (unchecked.isEmpty() && before.copied().equals(copied)) {
            return;
        }
        moves.put(database, before.with(copied));
        try (PipeFiles pipes = new PipeFiles(path, commands)) {
            read(Refusals.read(path), Baselines.read(path), moves, commands, (write, _) -> {
                if (write.database() == database) {
                    pipes.add(write);
                }
            });
            pipes.finish(Set.of());
        }
        // In this order, so that a crash repeats the whole step.
        Folders.sync(path);
        MovesFile.write(path, moves);
        for (Path file : unchecked) {
            Files.delete(file);
        }
    }

    /** The name under which {@link #progress} counts a write: that of its {@code .resp} file. */
    public static String counterOf(LostWrite write) {
        return PipeFiles.nameOf(write);
    }

    /** Reads which writes have been replayed. */
    public ReplayProgress progress() throws IOException {
        return new ReplayProgress(path);
    }

    /** Reads which writes an interrupted replay may have applied. */
    public InFlightWrites inFlight() throws IOException {
        return new InFlightWrites(path);
    }
}
