// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.ByteReader;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.usage.StorageByDay;
import io.meridian.engine.usage.StorageLedger;

/** The history of each database's size. A group that gives away its last keys hands it to the receiver. */
record StoragePart(StorageLedger ledger) implements DatabasePart {
    private static final int TAG = 22;
    private static final PartSpec SPEC =
            PartSpec.of("storage history", PartSpec.Scope.EVERY_GROUP, TAG).movedAs(TAG);

    @Override
    public PartSpec spec() {
        return SPEC;
    }

    @Override
    public void freeze(SnapshotItems out) {
        ledger.freeze((content, database) -> out.add(TAG, database, content));
    }

    @Override
    public void load(int tag, int database, ByteReader in) {
        ledger.readFrom(database, in);
    }

    @Override
    public void send(OutboundMove move, MoveItems out) {
        if (move.allows(FeatureLevels.LEVEL_3) && move.emptiesSource()) {
            ledger.find(move.database()).ifPresent(history -> out.add(TAG, history.copy()::writeTo));
        }
    }

    @Override
    public void receive(int tag, Arrival batch, ByteReader in) {
        ledger.historyArrived(batch.database(), StorageByDay.readFrom(in), batch.wallSecond());
    }

    @Override
    public void drop(int database) {
        ledger.drop(database);
    }

    @Override
    public void historyChanged(HistoryChange change) {
        if (change.cause() == HistoryChange.Cause.REPLACED) {
            ledger.imported(change.database(), change.wallSecond());
        }
    }
}
