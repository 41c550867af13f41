// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.cold;

import io.meridian.engine.Bytes;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.cold.ColdRecord;
import io.meridian.engine.cold.ColdStorage;
import io.meridian.engine.cold.ValueVersion;
import io.meridian.engine.keyspace.Spill;
import io.meridian.engine.value.ValueTypes;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The cold values of a state outside a running replica, in a temporary folder that closing deletes. The values of any
 * database go there when memory is short. Not thread-safe.
 */
public final class ScratchStorage implements ColdStorage, Closeable {
    /** The least growth of the files between two compactions. */
    private static final long COMPACTION_BYTES_MIN = 256L << 20;

    /**
     * A loading state keeps eligible values only within 1/N of its room. They cannot go cold until their table is
     * complete, and the keys that follow may need all of the room.
     */
    private static final int LOADING_SHARE = 8;

    private final Path parent;
    private final ValueTypes types;
    private final LongPredicate hasRoom;
    private @Nullable ColdFolder folder;
    private @Nullable Path snapshot;
    private @Nullable GroupState state;
    private long lastId;
    private long compactedBytes;

    /**
     * @param parent where the folder is created if it is needed
     * @param hasRoom whether the state may take this much memory
     */
    public ScratchStorage(Path parent, ValueTypes types, LongPredicate hasRoom) {
        this.parent = parent;
        this.types = types;
        this.hasRoom = hasRoom;
    }

    /** Sets the folder of the snapshot that is about to be loaded. The files that it links are read in place. */
    public void readFrom(Path snapshotFolder) {
        snapshot = snapshotFolder;
    }

    /** Sets the state to which entries will be applied: a new one, or one that was loaded with this storage. */
    public GroupState attach(GroupState applied) {
        applied.coldValues().storage(this);
        state = applied;
        return applied;
    }

    private ColdFolder folder() throws IOException {
        if (folder == null) {
            folder = new ColdFolder(
                    Files.createTempDirectory(Files.createDirectories(parent), "meridian-recovery-"), () -> ++lastId);
        }
        return folder;
    }

    /** Makes values cold until the state has room; call it after each entry. Throws UncheckedIOException. */
    public void makeRoom() {
        makeRoom(0);
    }

    /** The same, but leaves room for this many more bytes. */
    public void makeRoom(long neededBytes) {
        GroupState applied = Objects.requireNonNull(state);
        try {
            while (applied.coldValues().spillableBytes() > 0 && !hasRoom.test(applied.residentBytes() + neededBytes)) {
                Spiller spiller = new Spiller(new LockedState.Private(applied), folder());
                if (!spiller.spill(Spill.BYTES_MAX.get())) {
                    return;
                }
                if (folder().bytes() > compactedBytes + Math.max(compactedBytes / 2, COMPACTION_BYTES_MIN)) {
                    var _ = spiller.compact(() -> true);
                    var _ = spiller.deleteUnused();
                    compactedBytes = folder().bytes();
                }
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public ValueTypes types() {
        return types;
    }

    @Override
    public Bytes read(ColdRecord record) {
        return folder != null && folder.has(record.file())
                ? folder.read(record)
                : ColdFile.read(Objects.requireNonNull(snapshot), record);
    }

    @Override
    public List<ColdRecord> append(List<Bytes> values) throws IOException {
        return folder().append(values);
    }

    @Override
    public boolean isEnabled(int database) {
        return true;
    }

    @Override
    public boolean maySleepWith(long eligibleBytes) {
        return hasRoom.test(eligibleBytes);
    }

    @Override
    public void prepareWrites(Map<ColdRecord, ValueVersion> records) {
        makeRoom();
    }

    @Override
    public boolean makeRoomFor(long loadingBytes) {
        return hasRoom.test(LOADING_SHARE * loadingBytes);
    }

    @Override
    public boolean fitsHeap(long loadingBytes) {
        return hasRoom.test(loadingBytes);
    }

    @Override
    public void close() throws IOException {
        if (folder != null) {
            folder.clear();
        }
    }
}
