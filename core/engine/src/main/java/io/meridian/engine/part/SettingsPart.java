// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.ByteReader;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.database.OpenDatabases;

/** The group's copy of each managed database's record. A move sends {@code bringsUsers:u8} before it. */
record SettingsPart(OpenDatabases databases) implements DatabasePart {
    private static final int TAG = 10;
    private static final int MOVE_TAG = 6;
    private static final PartSpec SPEC = PartSpec.of("settings", PartSpec.Scope.EVERY_GROUP, TAG)
            .movedAs(MOVE_TAG)
            .notInDatabaseDigest();

    @Override
    public PartSpec spec() {
        return SPEC;
    }

    @Override
    public void freeze(SnapshotItems out) {
        databases.forEach((copy, database) -> out.add(TAG, database, copy::writeTo));
    }

    @Override
    public void load(int tag, int database, ByteReader in) {
        databases.put(LocalPart.checked(database), DatabaseCopy.readFrom(in));
    }

    @Override
    public void send(OutboundMove move, MoveItems out) {
        DatabaseCopy copy = databases.find(move.database());
        if (copy != null) {
            out.add(MOVE_TAG, item -> {
                item.u8(move.movesMain() ? 1 : 0);
                copy.writeTo(item);
            });
        }
    }

    @Override
    public void receive(int tag, Arrival batch, ByteReader in) {
        boolean bringsUsers = in.u8() == 1;
        batch.steps().receive(batch.database(), DatabaseCopy.readFrom(in), bringsUsers);
    }

    @Override
    public void drop(int database) {
        databases.close(database);
    }
}
