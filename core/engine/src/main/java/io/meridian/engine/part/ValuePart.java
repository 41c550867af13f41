// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A part that is one immutable value per database, with one tag in snapshots and one in moves. */
public abstract class ValuePart<V> implements DatabasePart {
    protected final PartContext group;
    private final PartSpec spec;
    private final int sinceLevel;
    private final V empty;
    private final Function<ByteReader, V> reader;
    private final BiConsumer<V, ByteWriter> writer;
    private final TreeMap<Integer, V> values = new TreeMap<>();
    private long totalBytes;

    /**
     * Rejects a spec that has not exactly one tag of each kind.
     *
     * @param sinceLevel the feature level from which it moves
     * @param empty the value of a database that has none, which a move sends for one that was removed meanwhile
     */
    protected ValuePart(
            PartContext group,
            PartSpec spec,
            int sinceLevel,
            V empty,
            Function<ByteReader, V> reader,
            BiConsumer<V, ByteWriter> writer) {
        if (spec.snapshotTags().size() != 1 || spec.moveTags().size() != 1) {
            throw new IllegalArgumentException(spec.name() + " needs one snapshot tag and one move tag");
        }
        this.group = group;
        this.spec = spec;
        this.sinceLevel = sinceLevel;
        this.empty = empty;
        this.reader = reader;
        this.writer = writer;
    }

    /** The heap bytes that a value adds to the memory of its group and its database. */
    protected long bytesOf(V value) {
        return 0;
    }

    /** What a move sends in place of a database's value; null for nothing. */
    protected @Nullable V toSend(int database) {
        return values.get(database);
    }

    /** A database's value, or the empty one. */
    public final V get(int database) {
        return values.getOrDefault(database, empty);
    }

    /** A database's stored value. After a move, a removed one may be stored as the empty one. */
    protected final Optional<V> find(int database) {
        return Optional.ofNullable(values.get(database));
    }

    /** Replaces a database's value, or removes it for null. Only a log entry may call this. */
    public void put(int database, @Nullable V value) {
        V old = value == null ? values.remove(database) : values.put(database, value);
        long moreBytes = (value == null ? 0 : bytesOf(value)) - (old == null ? 0 : bytesOf(old));
        totalBytes += moreBytes;
        group.memory().add(moreBytes);
    }

    /** Visits the values in ascending order of database. */
    protected final void forEach(BiConsumer<Integer, V> action) {
        values.forEach(action);
    }

    @Override
    public final PartSpec spec() {
        return spec;
    }

    @Override
    public final void freeze(SnapshotItems out) {
        values.forEach((database, value) -> out.add(spec.snapshotTags().getFirst(), database, contentOf(value)));
    }

    private Consumer<ByteWriter> contentOf(V value) {
        return out -> writer.accept(value, out);
    }

    @Override
    public final void load(int tag, int database, ByteReader in) {
        put(database, reader.apply(in));
    }

    @Override
    public final void send(OutboundMove move, MoveItems out) {
        if (!move.allows(sinceLevel) || (spec.scope() == PartSpec.Scope.MAIN_GROUP && !move.movesMain())) {
            return;
        }
        int tag = spec.moveTags().getFirst();
        V value = toSend(move.database());
        if (value != null) {
            var _ = move.markSent(tag, value);
            out.add(tag, contentOf(value));
        } else if (move.hasSent(tag)) {
            out.add(tag, contentOf(empty));
        }
    }

    @Override
    public final void drop(int database) {
        put(database, null);
    }

    @Override
    public final long chargedBytes(int database) {
        return totalBytes == 0 ? 0 : find(database).map(this::bytesOf).orElse(0L);
    }

    @Override
    public final Runnable checkpoint(int database) {
        V saved = values.get(database);
        return () -> put(database, saved);
    }
}
