// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.database.NonceTable;
import io.meridian.engine.placement.KeyOwnership;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/** The signatures of each database's recent signed requests. */
public final class NoncesPart implements DatabasePart {
    /** In a move, the item replaces the target's nonces. */
    private static final int TAG = 20;

    /** In a move: nonces that are added to the target's. */
    private static final int MORE_TAG = 25;

    /** The same after {@code epoch:i64}, from a group that stays the main one. */
    private static final int MAIN_TAG = 27;

    private static final PartSpec SPEC =
            PartSpec.of("nonces", PartSpec.Scope.EVERY_GROUP, TAG).movedAs(TAG, MORE_TAG, MAIN_TAG);

    private final PartContext group;
    // Concurrent, because INFO reads the sizes without the lock.
    private final Map<Integer, NonceTable> tables = new ConcurrentSkipListMap<>();

    NoncesPart(PartContext group) {
        this.group = group;
    }

    /** A database's nonces, for modification by a log entry. */
    public NonceTable toChange(int database) {
        NonceTable table = tables.computeIfAbsent(database, _ -> new NonceTable(group.memory()));
        table.limit(group.limitsOf(database).nonceBytes());
        return table;
    }

    @Override
    public PartSpec spec() {
        return SPEC;
    }

    @Override
    public void freeze(SnapshotItems out) {
        tables.values().removeIf(NonceTable::isEmpty);
        tables.forEach((database, nonces) -> out.add(TAG, database, nonces.frozen()));
    }

    @Override
    public void load(int tag, int database, ByteReader in) {
        toChange(database).replace(in);
    }

    @Override
    public void send(OutboundMove move, MoveItems out) {
        NonceTable nonces = tables.get(move.database());
        if (nonces == null || nonces.isEmpty()) {
            return;
        }
        if (!move.allows(FeatureLevels.LEVEL_4)) {
            if (move.movesMain()) {
                out.add(TAG, nonces.frozen());
            }
        } else if (move.movesMain() || !move.isSourceMain()) {
            out.add(MORE_TAG, nonces.frozen());
        } else {
            Consumer<ByteWriter> header = item -> item.i64(move.groupEpoch());
            out.add(MAIN_TAG, header.andThen(nonces.frozen()));
        }
    }

    @Override
    public void receive(int tag, Arrival batch, ByteReader in) {
        if (tag == TAG) {
            load(tag, batch.database(), in);
        } else {
            OptionalLong mainEpoch = tag == MAIN_TAG ? OptionalLong.of(in.i64()) : OptionalLong.empty();
            toChange(batch.database()).addFrom(in, batch.wallSecond(), mainEpoch);
        }
    }

    /** Below level 4, only the main group records signatures. */
    @Override
    public boolean staysAfterMove(int database, KeyOwnership now) {
        return group.featureLevel() >= FeatureLevels.LEVEL_4 ? now.servesAny() : now.isMain();
    }

    @Override
    public void drop(int database) {
        Optional.ofNullable(tables.remove(database)).ifPresent(NonceTable::clear);
    }

    @Override
    public long chargedBytes(int database) {
        NonceTable nonces = tables.get(database);
        return nonces == null ? 0 : nonces.memoryBytes();
    }
}
