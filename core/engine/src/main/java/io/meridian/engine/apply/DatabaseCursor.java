// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.Bytes;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.keyspace.KeysLoader;
import io.meridian.engine.keyspace.KeysSnapshot;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.keyspace.NumberedView;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.part.TablePart;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.script.FunctionLibraries.Library;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.value.StringValue;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over one database as of its creation, while entries keep being applied.
 *
 * <p>Alternate {@link #take} under the group's shared lock with {@link #visitTaken} outside it, then call
 * {@link #close} under the lock. A {@linkplain #stub sleeping} database is read from its file instead, and stays
 * asleep. Use from one thread at a time.
 */
public final class DatabaseCursor {
    private final GroupState state;
    private final long index;
    private final int featureLevel;
    private final long keyCount;
    private final long memoryBytes;
    private final long eligibleBytes;
    private final List<TablePart> withRows = new ArrayList<>();
    private final List<String> exportWarnings = new ArrayList<>();
    private final List<Segment> segments;
    private final KeyspaceView times;
    private final List<Library> libraries;
    private final @Nullable KeyOwnership ownership;
    private final KeysSnapshot keys;
    // For a sleeping database: its file, and the keys that were last read from it.
    private SleepFile.@Nullable Scan file;
    private KeysLoader.@Nullable Block read;

    DatabaseCursor(GroupState state, int database) {
        this.state = state;
        this.index = state.appliedIndex();
        this.memoryBytes = state.memoryBytes(database);
        this.eligibleBytes = state.coldValues().eligibleBytes(database);
        for (TablePart part : state.parts().withTables()) {
            long rowBytes = state.keys().context().rows().bytesOf(part, database);
            if (rowBytes > 0) {
                withRows.add(part);
            }
            part.exportWarning(database, rowBytes).ifPresent(exportWarnings::add);
        }
        this.segments = state.topics().segments(database);
        this.keyCount = state.databases().keyCount(database);
        this.featureLevel = state.featureLevel();
        long millis = state.epochMillis();
        this.times = timesOf(millis, state.aheadMillis());
        this.ownership = state.ownerships().get(database);
        this.libraries = ownership != null && !ownership.servesAny()
                ? List.of()
                : List.copyOf(
                        state.view(database, 0, millis, 0).scripts().libraries().all());
        this.keys = state.keys().beginSnapshot(id -> id == database);
    }

    /** An empty view that supplies a group time and a clock offset; needs no lock. */
    public static KeyspaceView timesOf(long nowMillis, long aheadMillis) {
        GroupKeys none = new GroupKeys(0);
        none.aheadMillis(aheadMillis);
        return NumberedView.forQuery(none, 0, 0, nowMillis, nowMillis, 0);
    }

    /** The applied index of the captured state. */
    public long index() {
        return index;
    }

    /** The heap bytes of the captured keys when they are in memory, including expired ones. */
    public long memoryBytes() {
        return memoryBytes;
    }

    /** The part of {@link #memoryBytes} that is known to need no memory in a database with cold values. */
    public long eligibleBytes() {
        return eligibleBytes;
    }

    /** An empty view that supplies the group time and clock offset at that index; needs no lock. */
    public KeyspaceView times() {
        return times;
    }

    public List<Library> libraries() {
        return libraries;
    }

    /** Whether this group served all keys that a layout assigns to it. The iteration may return other keys too. */
    public boolean hasAllOf(Layout layout, String group) {
        return layout.isServedBy(group, ownership);
    }

    /** Whether this cursor belongs to the given state, and not to one that a snapshot install replaced. */
    public boolean belongsTo(GroupState current) {
        return state == current;
    }

    /** The number of keys in the captured state, including expired ones but not hidden ones. */
    public long keyCount() {
        return keyCount;
    }

    /** Whether the captured state has rows of a part. */
    public boolean hasRowsOf(Class<? extends TablePart> part) {
        return withRows.stream().anyMatch(part::isInstance);
    }

    /** What an RDB file of the captured state lacks; see {@link TablePart#exportWarning}. */
    public List<String> exportWarnings() {
        return List.copyOf(exportWarnings);
    }

    public List<Segment> segments() {
        return segments;
    }

    public int featureLevel() {
        return featureLevel;
    }

    /** See {@link KeysSnapshot#retainedBytes}; needs the group's shared lock. */
    public long retainedBytes() {
        return keys.retainedBytes();
    }

    /** The underlying key snapshot, for accounting its retained memory. */
    public KeysSnapshot keys() {
        return keys;
    }

    /** Captures the next keys; returns false at the end. Needs the group's shared lock for a few microseconds. */
    public boolean take() {
        if (stub().isPresent()) {
            throw new IllegalStateException("the database is asleep, so its keys must be read from its file");
        }
        return keys.take(SnapshotCursor.SLICE_BYTES.get());
    }

    /** The database's stub if it was asleep. Call {@link #readFrom} then, and use {@link #takeFromFile}. */
    public Optional<SleepingKeys> stub() {
        return keys.sleepers().stream().findFirst();
    }

    /** Sets the file of a sleeping database; the caller closes it. */
    public void readFrom(InputStream in) throws IOException {
        SleepingKeys stub = stub().orElseThrow();
        file = new SleepFile.Scan(
                in,
                stub,
                state.residency().beginWake(stub, state.commands().values()).loader());
    }

    /** Like {@link #take}, for a sleeping database; needs no lock. Throws CorruptBytesException for a damaged file. */
    public boolean takeFromFile() throws IOException {
        read = Objects.requireNonNull(file).next();
        return read != null;
    }

    /** Visits the captured keys that had not expired, in ascending order of numbered database. */
    public void visitTaken(KeysSnapshot.Visitor visitor) {
        visitTaken(visitor, (_, _) -> {});
    }

    /** The same, and passes each hidden key with its value to a second visitor. They come after all others. */
    public void visitTaken(KeysSnapshot.Visitor ofKeys, BiConsumer<Bytes, Bytes> ofHiddenKeys) {
        KeysSnapshot.Visitor visitor = (number, key, value, expiryMillis) -> {
            if (number == HiddenKeyspace.NUMBER) {
                ofHiddenKeys.accept(key, ((StringValue) value).peek());
            } else {
                ofKeys.visit(number, key, value, expiryMillis);
            }
        };
        if (read != null) {
            read.visit(times.nowMillis(), visitor);
        } else {
            keys.visitTaken(times.nowMillis(), visitor);
        }
    }

    /** Visits only the captured hidden keys, with their values. */
    public void visitHidden(BiConsumer<Bytes, Bytes> visitor) {
        // The other keys' values may be cold, or unreadable.
        if (read != null || keys.takenNumber() == HiddenKeyspace.NUMBER) {
            visitTaken((_, _, _, _) -> {}, visitor);
        }
    }

    /** Ends the iteration, complete or not; needs the group's shared lock. */
    public void close() {
        keys.close();
        state.closed(this);
    }
}
