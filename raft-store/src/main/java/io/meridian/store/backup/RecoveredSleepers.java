// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.SleepFile;
import io.meridian.engine.cold.ColdValueException;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.keyspace.Residency;
import io.meridian.engine.lock.ReaderGate;
import io.meridian.engine.value.ValueTypes;
import io.meridian.store.cold.ScratchStorage;
import io.meridian.store.log.Folders;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The files of the sleeping databases of a state that is being recovered. Not thread-safe.
 *
 * <p>A database stays in the target until an entry touches it. When the resident databases outgrow the memory limit,
 * the least recently used ones go to sleep in a scratch folder, which {@link #close} deletes.
 *
 * <p>Limit (backups): Resident databases during a recovery | Half the heap; for large ones, the node's memory limit |
 * The least recently used ones go to a scratch folder
 */
public final class RecoveredSleepers implements SleepFile.Source, Closeable {
    /** However much memory the other databases take, those that may sleep get 1/N of the limit. */
    private static final int SLEEPABLE_SHARE_MIN = 8;

    /** A database is large if it takes more than 1/N of the limit. See {@link #sleepBytesMax}. */
    private static final int LARGE_SHARE = 4;

    /** A large database sleeps only after this many entries without it, or it might be written out after each. */
    private static final int LARGE_IDLE_ENTRIES = 1_000;

    /** A node may exceed its limit by 1/N before it puts a database to sleep. */
    private static final int OVERDRAFT_SHARE = 8;

    private final GroupFiles files;
    private final Backup backup;
    private final Scratch scratch;
    private final ScratchStorage cold;
    private final Map<String, SleeperFile> uploaded = new HashMap<>();
    private final Set<String> spilled = new HashSet<>();
    // The databases that were asleep in the backup.
    private final Set<Integer> asleep = new TreeSet<>();
    private @Nullable Path folder;
    private int featureLevel;
    private boolean mayAnySleep;

    /**
     * The resources of a recovery.
     *
     * @param parent where it may create a folder
     * @param residentBytesMax how much heap its keys should take
     * @param keepsRecords false to delete each segment file once it is verified, so that a check needs space for one
     * @param nodeBytesMax the memory limit of the node that applied the entries. Large databases stay in memory up to
     *     it, because entries may use them in turn
     */
    public record Scratch(Path parent, long residentBytesMax, boolean keepsRecords, long nodeBytesMax) {
        /** With one limit for databases of all sizes. */
        public Scratch(Path parent, long residentBytesMax, boolean keepsRecords) {
            this(parent, residentBytesMax, keepsRecords, residentBytesMax);
        }

        /** For a restore: half the heap, and a folder in this one. */
        public static Scratch in(Path parent) {
            return in(parent, true, 0);
        }

        /** The same, for the entries of a node with this memory limit. */
        public static Scratch in(Path parent, boolean keepsRecords, long nodeBytesMax) {
            long half = Runtime.getRuntime().maxMemory() / 2;
            return new Scratch(parent, half, keepsRecords, Math.max(half, nodeBytesMax));
        }

        /** Storage for the values that exceed the limit. */
        public ScratchStorage newStorage(ValueTypes types) {
            return new ScratchStorage(parent, types, bytes -> bytes <= residentBytesMax);
        }

        /** Creates an empty folder, which the caller must delete. */
        public Path newFolder() throws IOException {
            return Files.createTempDirectory(Files.createDirectories(parent), "meridian-recovery-");
        }
    }

    RecoveredSleepers(GroupFiles files, Backup backup, Scratch scratch, ScratchStorage cold) throws IOException {
        this.cold = cold;
        this.files = files;
        this.backup = backup;
        this.scratch = scratch;
        // No file of lost keys is there, so reading one fails as it did on the node.
        cold.readFrom(scratch.parent());
        if (backup.sleepers() > 0) {
            SleeperFile.decoded(files.get(backup.names().sleepers())).forEach(file -> uploaded.put(file.name(), file));
        }
    }

    @Override
    public InputStream open(SleepingKeys stub) throws IOException {
        if (spilled.contains(stub.fileName())) {
            return Files.newInputStream(folder().resolve(stub.fileName()));
        }
        SleeperFile file = uploaded.get(stub.fileName());
        if (file == null) {
            throw new UnusableException(
                    "backup " + backup.id() + " lacks the file of sleeping database " + stub.database());
        }
        if (file.isLost()) {
            throw new UnusableException("backup " + backup.id() + " " + Backup.describeLost(List.of(stub.database()))
                    + ", but a later entry needs it. Restore the backup alone with --backup, or an earlier --time");
        }
        List<String> parts = file.parts(backup.incarnation());
        return new PartsStream(parts.size(), number -> {
            try {
                return files.get(parts.get(number));
            } catch (UnusableException unusable) {
                throw new UnusableException(unusable.getMessage() + ". It holds sleeping database " + stub.database()
                        + ", and later backups reuse it until it is deleted");
            }
        });
    }

    /** Whether the backup lacks a sleeping database's file. A restore keeps its stub, so that it never seems empty. */
    public boolean isLost(SleepingKeys stub) {
        SleeperFile file = uploaded.get(stub.fileName());
        return file != null && file.isLost() && !spilled.contains(stub.fileName());
    }

    /** Names the databases of a state whose files are lost; empty if there are none. */
    public Optional<String> describeLost(GroupState state) {
        List<Integer> lost = state.residency().sleepers().stream()
                .filter(this::isLost)
                .map(SleepingKeys::database)
                .toList();
        return lost.isEmpty() ? Optional.empty() : Optional.of(Backup.describeLost(lost));
    }

    private UnusableException damaged(SleepingKeys stub, CorruptBytesException corrupt) {
        return new UnusableException("backup " + backup.id() + " cannot be used: the file " + stub.fileName()
                + " of sleeping database " + stub.database() + " is damaged: " + corrupt.getMessage());
    }

    /** Puts a database that has just been loaded from the snapshot to sleep, if the state is too large. */
    void afterLoading(GroupState loading, int database) {
        if (loading.residentBytes() > scratch.residentBytesMax()
                && loading.memoryBytes(database) <= sleepBytesMax(database)) {
            spill(loading, database);
        }
    }

    /** Lets entries wake the databases of a loaded state. Failures of files then surface as UncheckedIOException. */
    void attach(GroupState state) {
        state.residency().sleepers().stream()
                .filter(stub -> uploaded.containsKey(stub.fileName()))
                .forEach(stub -> asleep.add(stub.database()));
        state.readers(new ReaderGate() {
            @Override
            public <T> T runShared(Supplier<T> work) {
                return work.get();
            }

            @Override
            public void wake(int database) {
                makeRoom(state, state.memoryBytes(database));
            }
        });
        state.useClock().millis(state.appliedIndex());
        host(cold.attach(state));
    }

    private void host(GroupState state) {
        featureLevel = state.featureLevel();
        state.residency().host(new Residency.Host() {
            @Override
            public Residency.Loaded load(SleepingKeys stub) {
                try (InputStream in = open(stub)) {
                    return SleepFile.read(
                            in, stub, state.residency(), state.commands().values(), Runnable::run);
                } catch (IOException failed) {
                    throw new UncheckedIOException(failed);
                } catch (CorruptBytesException corrupt) {
                    throw new UncheckedIOException(damaged(stub, corrupt));
                }
            }

            @Override
            public long sleepBytesMax(int database) {
                return RecoveredSleepers.this.sleepBytesMax(database);
            }

            @Override
            public void released(SleepingKeys file, boolean isDropped) {
                try {
                    if (spilled.remove(file.fileName())) {
                        Files.delete(folder().resolve(file.fileName()));
                    }
                } catch (IOException failed) {
                    throw new UncheckedIOException(failed);
                }
            }
        });
    }

    /** The values of a large database go cold instead, unless it was asleep in the backup. */
    private long sleepBytesMax(int database) {
        if (asleep.contains(database)) {
            return Long.MAX_VALUE;
        }
        return mayAnySleep ? scratch.nodeBytesMax() : scratch.residentBytesMax() / LARGE_SHARE;
    }

    /** Call after each entry. */
    void afterEntry(GroupState state) {
        if (state.featureLevel() != featureLevel) {
            // The host is asked again which databases may sleep.
            host(state);
        }
        makeRoom(state, 0);
        // Only the order of use matters, so the index serves as the clock.
        state.useClock().millis(state.appliedIndex());
    }

    private void makeRoom(GroupState state, long neededBytes) {
        spillIdle(state, neededBytes);
        cold.makeRoom(neededBytes);
        long limit = scratch.nodeBytesMax();
        if (state.residentBytes() + neededBytes > limit + limit / OVERDRAFT_SHARE) {
            spillAnyDownTo(state, limit - neededBytes, neededBytes == 0);
        }
    }

    /**
     * Puts databases of any size to sleep, as the node must have done to apply these entries.
     *
     * @param keepsLast whether the one that was used last stays
     */
    private void spillAnyDownTo(GroupState state, long bytes, boolean keepsLast) {
        List<Residency.Candidate> candidates = new ArrayList<>();
        allowAnyToSleep(state, true);
        state.residency().forEachCandidate(candidates::add);
        allowAnyToSleep(state, false);
        candidates.sort(Comparator.comparingLong(Residency.Candidate::usedMillis));
        for (Residency.Candidate candidate : candidates) {
            boolean stays =
                    keepsLast && candidate.usedMillis() >= state.useClock().millis();
            if (!stays && state.residentBytes() > bytes) {
                spill(state, candidate.database());
            }
        }
    }

    private void allowAnyToSleep(GroupState state, boolean isAllowed) {
        mayAnySleep = isAllowed;
        state.databases().forEach(database -> {
            var _ = state.residency().review(database);
        });
    }

    private void spillIdle(GroupState state, long neededBytes) {
        Residency residency = state.residency();
        long limit = scratch.residentBytesMax();
        long room = Math.max(limit - (state.residentBytes() - residency.sleepableBytes()), limit / SLEEPABLE_SHARE_MIN);
        if (residency.sleepableBytes() + neededBytes <= room) {
            return;
        }
        List<Residency.Candidate> candidates = new ArrayList<>();
        residency.forEachCandidate(candidates::add);
        candidates.sort(Comparator.comparingLong(Residency.Candidate::usedMillis));
        for (Residency.Candidate candidate : candidates) {
            boolean stays = candidate.bytes() > limit / LARGE_SHARE
                    && state.appliedIndex() - candidate.usedMillis() < LARGE_IDLE_ENTRIES;
            // A quarter is freed at once, so that the candidates are not sorted for each wake.
            if (!stays && residency.sleepableBytes() + neededBytes > room - room / 4) {
                spill(state, candidate.database());
            }
        }
    }

    /** Puts the databases back to sleep that were asleep in the backup, and that entries have woken. */
    public void sleepAgain(GroupState state) throws IOException {
        try {
            asleep.forEach(database -> spill(state, database));
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }

    private void spill(GroupState state, int database) {
        Residency.Departure departure = state.residency().beginSleep(database);
        if (departure == null || departure.bytes() < Residency.SLEEP_BYTES_MIN.get()) {
            return;
        }
        SleepingKeys unchanged = departure.file();
        try {
            var _ = state.residency().finishSleep(departure, unchanged != null ? unchanged : write(departure));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (ColdValueException unreadable) {
            throw new UncheckedIOException(new IOException(unreadable.getMessage(), unreadable));
        }
    }

    private SleepingKeys write(Residency.Departure departure) throws IOException {
        Path temporary = folder().resolve("unfinished");
        SleepingKeys stub;
        try (OutputStream out = Files.newOutputStream(temporary)) {
            stub = SleepFile.write(departure, BooleanSupplier::getAsBoolean, block -> append(out, block))
                    .orElseThrow();
        }
        Files.move(temporary, folder().resolve(stub.fileName()), StandardCopyOption.REPLACE_EXISTING);
        spilled.add(stub.fileName());
        return stub;
    }

    private static void append(OutputStream out, Bytes block) {
        try {
            out.write(block.array(), block.offset(), block.length());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private Path folder() throws IOException {
        if (folder == null) {
            folder = scratch.newFolder();
        }
        return folder;
    }

    @Override
    public void close() throws IOException {
        cold.close();
        if (folder != null) {
            Folders.deleteAll(folder);
        }
    }
}
