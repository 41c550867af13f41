// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.DatabaseMap;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.database.RecordTable;
import io.meridian.engine.placement.KeyOwnerships;
import io.meridian.engine.pubsub.SubscriberTable;
import java.util.BitSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * A part that never moves, because it describes what happens in one group. It has one tag.
 *
 * <p>It adapts a class that must stay in a package below this one, and so cannot implement {@link DatabasePart}.
 */
class LocalPart implements DatabasePart {
    /** Passes on each database's id and content; state that belongs to no database has the id 0. */
    private interface Freezer {
        void freeze(BiConsumer<Integer, Consumer<ByteWriter>> out);
    }

    private interface Loader {
        void load(int database, ByteReader in);
    }

    private final PartSpec spec;
    private final Freezer freezer;
    private final Loader loader;
    private final IntConsumer dropper;

    private LocalPart(PartSpec spec, Freezer freezer, Loader loader, IntConsumer dropper) {
        this.spec = spec;
        this.freezer = freezer;
        this.loader = loader;
        this.dropper = dropper;
    }

    @Override
    public PartSpec spec() {
        return spec;
    }

    @Override
    public void freeze(SnapshotItems out) {
        freezer.freeze((database, content) -> out.add(spec.snapshotTags().getFirst(), database, content));
    }

    @Override
    public void load(int tag, int database, ByteReader in) {
        loader.load(database, in);
    }

    @Override
    public void send(OutboundMove move, MoveItems out) {}

    @Override
    public void drop(int database) {
        dropper.accept(database);
    }

    static int checked(int database) {
        if (database < 0 || database >= DatabaseMap.IDS_MAX) {
            throw new CorruptBytesException("no database has the id " + database);
        }
        return database;
    }

    static DatabasePart of(KeyOwnerships ownerships) {
        return new LocalPart(
                PartSpec.of("key ownership", PartSpec.Scope.UNTIL_DELETED, 7),
                out -> ownerships.all().keySet().forEach(database -> out.accept(database, ownerships.frozen(database))),
                (database, in) -> ownerships.readFrom(checked(database), in),
                ownerships::remove);
    }

    static DatabasePart of(SubscriberTable subscribers) {
        return new LocalPart(
                PartSpec.of("subscriber counts", PartSpec.Scope.EVERY_GROUP, 8),
                out -> subscribers.encode(
                        (database, bytes) -> out.accept(database, item -> item.raw(bytes, 0, bytes.length))),
                subscribers::readFrom,
                subscribers::clear) {
            @Override
            public long chargedBytes(int database) {
                return subscribers.memoryBytes(database);
            }
        };
    }

    static DatabasePart of(RecordTable records) {
        return new LocalPart(
                PartSpec.of("cluster records", PartSpec.Scope.CLUSTER, 9),
                out -> {
                    if (records.revision() > 0) {
                        out.accept(0, records.frozen()::writeTo);
                    }
                },
                (_, in) -> records.readFrom(in),
                _ -> {});
    }

    static DatabasePart droppedIds(OpenDatabases databases) {
        return new LocalPart(
                PartSpec.of("dropped ids", PartSpec.Scope.GROUP, 11),
                out -> {
                    BitSet dropped = databases.dropped();
                    if (!dropped.isEmpty()) {
                        out.accept(0, item -> OpenDatabases.write(dropped, item));
                    }
                },
                (_, in) -> databases.readDropped(in),
                _ -> {});
    }
}
