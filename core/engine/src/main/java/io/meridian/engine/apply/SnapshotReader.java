// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.ByteReader;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.NewerVersionException;
import io.meridian.engine.cold.ColdStorage;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.keyspace.ColdValues;
import io.meridian.engine.keyspace.KeysLoader;
import io.meridian.engine.keyspace.Spill;
import io.meridian.engine.part.Parts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;

/** Loads a snapshot that {@link SnapshotCursor} wrote, reading blocks sequentially and decoding them in parallel. */
public final class SnapshotReader {
    /** About the least memory that a key takes, cold or not. */
    private static final int KEY_BYTES = 64;

    /** The values of a restored state go cold as they are loaded, once it takes 1/N of the free heap. */
    private static final int RESTORED_SHARE = 256;

    private final BlockReader blocks;
    private final GroupState state;
    private long keys;

    private int lastDatabase = -1;

    private SnapshotReader(InputStream in, CommandTable commands) {
        this.blocks = new BlockReader(in);
        this.state = new GroupState(commands);
    }

    /**
     * Loads a group's state from a snapshot that must end with the stream. Databases that were asleep stay so; see
     * {@link SleepFile#wakeFrom}.
     *
     * <p>It reads a block at a time, so the stream needs no buffering. Throws CorruptSnapshotException for any
     * corruption.
     *
     * @param decoders runs most of the work, on all its threads
     */
    public static GroupState read(InputStream in, CommandTable commands, Executor decoders) throws IOException {
        return read(in, commands, decoders, _ -> {});
    }

    /** The same, but reports the heap bytes loaded so far after each block; the callback can abort by throwing. */
    public static GroupState read(InputStream in, CommandTable commands, Executor decoders, LongConsumer progress)
            throws IOException {
        return read(in, commands, decoders, ColdStorage.NONE, progress, (_, _) -> {});
    }

    /**
     * The same, but also reports each database once its keys are loaded; the callback may put it to sleep.
     *
     * @param storage has the files that the snapshot links, and takes the values for which there is no room
     */
    public static GroupState read(
            InputStream in,
            CommandTable commands,
            Executor decoders,
            ColdStorage storage,
            LongConsumer progress,
            ObjIntConsumer<GroupState> onDatabase)
            throws IOException {
        SnapshotReader reader = new SnapshotReader(in, commands);
        reader.state.coldValues().storage(storage);
        try {
            reader.read(decoders, progress, onDatabase);
            return reader.state;
        } catch (CorruptSnapshotException | NewerVersionException specific) {
            throw specific;
        } catch (CorruptBytesException corrupt) {
            throw new CorruptSnapshotException("corrupt snapshot block: " + corrupt.getMessage());
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }

    /** Reads the start of a snapshot into a state without keys. Throws CorruptBytesException for any corruption. */
    public static GroupState header(InputStream in, CommandTable commands) throws IOException {
        SnapshotReader reader = new SnapshotReader(in, commands);
        var _ = reader.readHeader();
        return reader.state;
    }

    /** Reads a snapshot's {@link GroupState#incarnation} from its header only. */
    public static long incarnation(InputStream in, CommandTable commands) throws IOException {
        return header(in, commands).incarnation();
    }

    /** Whether any database may be asleep in a snapshot; reads only its first bytes. */
    public static boolean hasSleepers(InputStream in) throws IOException {
        return new BlockReader(in).readVersion(SnapshotCursor.MAGIC) >= SnapshotCursor.VERSION_WITH_STUBS;
    }

    /** Reads only which databases are asleep in a snapshot, which is complete only with their files. */
    public static List<SleepingKeys> sleepers(InputStream in, CommandTable commands) throws IOException {
        return header(in, commands).residency().sleepers();
    }

    /**
     * Reads only which databases have anything in a snapshot; see {@link Parts#databaseIds}. Empty below
     * feature level 3, where only the keys would tell.
     */
    public static Optional<IntStream> databaseIds(InputStream in, CommandTable commands) throws IOException {
        GroupState state = header(in, commands);
        return state.featureLevel() < FeatureLevels.LEVEL_3
                ? Optional.empty()
                : Optional.of(state.keys().parts().databaseIds());
    }

    /** Reads the header and the stubs; returns the number of keys in all databases. */
    private long readHeader() throws IOException {
        int version = blocks.readVersion(SnapshotCursor.MAGIC);
        if (version < SnapshotCursor.VERSION || version > SnapshotCursor.VERSION_LINKED) {
            throw new CorruptSnapshotException("a snapshot in format " + version
                    + ", written by another version of Meridian; this version reads format " + SnapshotCursor.VERSION
                    + " to " + SnapshotCursor.VERSION_LINKED);
        }
        if (blocks.nextKind() != SnapshotCursor.HEADER) {
            throw new CorruptSnapshotException("snapshot has no header");
        }
        long keyCount = state.loadHeader(blocks.content(SnapshotCursor.HEADER));
        if (version != SnapshotCursor.VERSION) {
            ByteReader stubs = blocks.content(SnapshotCursor.STUBS);
            while (!stubs.isAtEnd()) {
                state.residency().addSleeper(SleepingKeys.readFrom(stubs));
            }
        }
        return keyCount;
    }

    private void read(Executor decoders, LongConsumer progress, ObjIntConsumer<GroupState> onDatabase)
            throws IOException {
        long keyCount = readHeader();
        long awakeKeys = keyCount - state.size();
        KeysLoader loader = state.keys().beginLoading(state.commands().values());
        blocks.readKeys(loader, decoders, block -> {
            if (block.database() != lastDatabase) {
                finishDatabase(loader, onDatabase);
                lastDatabase = block.database();
            }
            keys += block.count();
            makeRoom(block, loader.pendingBytes(), awakeKeys - keys);
            loader.add(block);
            progress.accept(state.residentBytes() + loader.pendingBytes());
        });
        blocks.readEnd(keys);
        finishDatabase(loader, onDatabase);
        if (state.size() != keyCount) {
            throw new CorruptSnapshotException("snapshot declares " + keyCount + " keys, but contains " + state.size());
        }
    }

    /** Makes the values of a block cold, and then those of complete tables, while the state would not fit. */
    private void makeRoom(KeysLoader.Block block, long pendingBytes, long keysLeft) {
        ColdValues cold = state.coldValues();
        // A table cannot be changed until it is complete, so its values must leave room for its remaining keys.
        BooleanSupplier fits =
                () -> cold.storage().makeRoomFor(state.residentBytes() + pendingBytes + keysLeft * KEY_BYTES);
        // A restored state has no incarnation yet. Unlike a snapshot that a node saved, it has all cold values inline.
        // They must not fill the memory, because the keys that follow may need all of it, and cannot make room first.
        boolean startsCold = state.incarnation() == 0
                && !cold.storage().fitsHeap(RESTORED_SHARE * (state.residentBytes() + pendingBytes));
        try {
            if ((startsCold || !fits.getAsBoolean()) && cold.isEnabled(DatabaseIds.ownerOf(block.database()))) {
                block.spill(cold.storage());
            }
            while (cold.spillableBytes() > 0 && !fits.getAsBoolean()) {
                Spill spill = cold.beginSpill(Spill.BYTES_MAX.get()).orElseThrow();
                var _ = spill.write();
                var _ = spill.finish();
            }
        } catch (IOException failed) {
            if (!cold.storage().fitsHeap(state.residentBytes() + pendingBytes)) {
                throw new UncheckedIOException(
                        new IOException("the heap is full, and no value can go cold: " + failed.getMessage(), failed));
            }
        }
    }

    private void finishDatabase(KeysLoader loader, ObjIntConsumer<GroupState> onDatabase) {
        loader.finish();
        if (lastDatabase >= 0 && !DatabaseIds.isStaging(lastDatabase)) {
            onDatabase.accept(state, lastDatabase);
        }
    }
}
