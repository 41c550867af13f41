// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.ByteReader;
import io.meridian.engine.database.IdempotencyTable;
import io.meridian.engine.memory.MemoryAccount;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/** The replies that each database keeps for requests with an idempotency key. A move adds them to the target's. */
public final class IdempotencyPart implements DatabasePart {
    private static final int TAG = 3;
    private static final int MOVE_TAG = 5;
    private static final PartSpec SPEC =
            PartSpec.of("idempotency keys", PartSpec.Scope.EVERY_GROUP, TAG).movedAs(MOVE_TAG);

    private final MemoryAccount memory;
    // Concurrent, because INFO reads the sizes without the lock.
    private final Map<Integer, IdempotencyTable> tables = new ConcurrentSkipListMap<>();

    IdempotencyPart(MemoryAccount memory) {
        this.memory = memory;
    }

    /** A database's idempotency keys, for modification by a log entry. */
    public IdempotencyTable toChange(int database) {
        return tables.computeIfAbsent(database, _ -> new IdempotencyTable(memory));
    }

    @Override
    public PartSpec spec() {
        return SPEC;
    }

    @Override
    public void freeze(SnapshotItems out) {
        tables.values().removeIf(IdempotencyTable::isEmpty);
        tables.forEach((database, kept) -> out.add(TAG, database, kept.frozen()::writeTo));
    }

    @Override
    public void load(int tag, int database, ByteReader in) {
        toChange(database).addFrom(in, 0);
    }

    @Override
    public void send(OutboundMove move, MoveItems out) {
        IdempotencyTable kept = tables.get(move.database());
        if (kept != null) {
            out.add(MOVE_TAG, kept.frozenSince(move.lastRoundMillis())::writeTo);
        }
    }

    @Override
    public void receive(int tag, Arrival batch, ByteReader in) {
        toChange(batch.database()).addFrom(in, batch.shiftMillis());
    }

    @Override
    public void drop(int database) {
        Optional.ofNullable(tables.remove(database)).ifPresent(IdempotencyTable::clear);
    }

    @Override
    public long chargedBytes(int database) {
        IdempotencyTable kept = tables.get(database);
        return kept == null ? 0 : kept.memoryBytes();
    }
}
