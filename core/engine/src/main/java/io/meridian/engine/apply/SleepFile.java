// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Digest;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.keyspace.KeysLoader;
import io.meridian.engine.keyspace.KeysSnapshot;
import io.meridian.engine.keyspace.Residency;
import io.meridian.engine.value.ValueTypes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The format of the immutable file that holds a sleeping database's keys. Readers throw CorruptBytesException for a
 * damaged file, and for an intact one that does not belong to the stub.
 *
 * <pre>
 * file = "MERIDSLP" 1 run(2, keys)+ run(5, stub) block(3, end)      see SnapshotCursor and SleepingKeys
 * </pre>
 */
public final class SleepFile {
    private static final long MAGIC = 0x4d45524944534c50L;
    private static final int VERSION = 1;

    private SleepFile() {}

    /** Opens the files of sleeping databases. */
    public interface Source {
        InputStream open(SleepingKeys stub) throws IOException;
    }

    /**
     * Writes a database's keys, and returns their stub; empty if they changed meanwhile.
     *
     * @param locked runs a step under the group's shared lock, and returns its result, or false to give up
     * @param out gets one block at a time, in a reused array
     */
    public static Optional<SleepingKeys> write(
            Residency.Departure departure, Predicate<BooleanSupplier> locked, Consumer<Bytes> out) {
        KeysSnapshot keys = departure.keys();
        Digest.Sum sum = new Digest.Sum();
        BlockWriter blocks = new BlockWriter();
        blocks.into(out);
        blocks.start(MAGIC, VERSION);
        long written = 0;
        while (written < keys.keyCount()) {
            if (!locked.test(() -> departure.isValid() && keys.take(SnapshotCursor.SLICE_BYTES.get()))) {
                return Optional.empty();
            }
            written += keys.takenCount();
            keys.digestTaken(sum);
            blocks.run(SnapshotCursor.KEYS, keys::writeTaken);
        }
        SleepingKeys stub = departure.stub(sum.digest());
        blocks.run(SnapshotCursor.STUBS, stub::writeTo);
        blocks.end(written);
        return Optional.of(stub);
    }

    /**
     * Puts a database of a state that no other thread uses to sleep, after writing its keys. Returns its stub; empty if
     * it cannot sleep.
     */
    public static Optional<SleepingKeys> write(GroupState state, int database, Consumer<Bytes> out) {
        Residency.Departure departure = state.residency().beginSleep(database);
        return departure == null
                ? Optional.empty()
                : write(departure, BooleanSupplier::getAsBoolean, out)
                        .filter(stub -> state.residency().finishSleep(departure, stub));
    }

    /**
     * Loads a sleeping database's keys for {@link Residency#finishWake}. Needs no lock.
     *
     * @param decoders runs most of the work, on all its threads
     */
    public static Residency.Loaded read(
            InputStream in, SleepingKeys stub, Residency residency, ValueTypes types, Executor decoders)
            throws IOException {
        Residency.Loaded loaded = residency.beginWake(stub, types);
        try {
            BlockReader blocks = open(in);
            blocks.readKeys(loaded.loader(), decoders, loaded.loader()::add);
            requireEnd(blocks, stub);
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
        loaded.finish();
        return loaded;
    }

    /** Checks all checksums of a file, and that it belongs to the stub, without decoding any key. */
    public static void check(InputStream in, SleepingKeys stub) throws IOException {
        BlockReader blocks = open(in);
        blocks.skipKeys();
        requireEnd(blocks, stub);
    }

    /** Checks all checksums of a file, and returns the stub that it belongs to. */
    public static SleepingKeys stubOf(InputStream in) throws IOException {
        BlockReader blocks = open(in);
        blocks.skipKeys();
        return readEnd(blocks);
    }

    /** Lets the entries that are applied to a state outside a running replica wake the databases that they touch. */
    public static void wakeFrom(GroupState state, Source files) {
        state.residency().host(stub -> {
            try (InputStream in = files.open(stub)) {
                return read(in, stub, state.residency(), state.commands().values(), Runnable::run);
            } catch (IOException failed) {
                throw new UncheckedIOException("the file " + stub.fileName() + " cannot be read: " + failed, failed);
            }
        });
    }

    private static BlockReader open(InputStream in) throws IOException {
        BlockReader blocks = new BlockReader(in);
        int version = blocks.readVersion(MAGIC);
        if (version != VERSION) {
            throw new CorruptBytesException("it has format " + version + ", and this version reads format " + VERSION);
        }
        return blocks;
    }

    private static SleepingKeys readEnd(BlockReader blocks) throws IOException {
        SleepingKeys stub = SleepingKeys.readFrom(blocks.content(SnapshotCursor.STUBS));
        blocks.readEnd(stub.size());
        return stub;
    }

    private static void requireEnd(BlockReader blocks, SleepingKeys stub) throws IOException {
        SleepingKeys found = readEnd(blocks);
        if (found.database() != stub.database() || !found.digest().equals(stub.digest())) {
            throw new CorruptBytesException("it holds other keys: those of " + found.fileName());
        }
    }

    /** Reads a file's keys one block at a time, so that little of it is in memory. */
    static final class Scan {
        private final SleepingKeys stub;
        private final KeysLoader loader;
        private final BlockReader blocks;
        private boolean isAtEnd;

        Scan(InputStream in, SleepingKeys stub, KeysLoader loader) throws IOException {
            this.stub = stub;
            this.loader = loader;
            this.blocks = open(in);
        }

        /** The next keys; null once the whole file has proved intact. */
        KeysLoader.@Nullable Block next() throws IOException {
            if (!isAtEnd && blocks.nextKind() != SnapshotCursor.KEYS) {
                requireEnd(blocks, stub);
                isAtEnd = true;
            }
            return isAtEnd ? null : BlockReader.decoded(loader, blocks.content(SnapshotCursor.KEYS));
        }
    }
}
