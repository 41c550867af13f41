// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.ByteReader;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.database.UsageByDay;
import java.util.TreeMap;

/** The requests and the bandwidth that each database has used, by day. */
public final class UsagePart implements DatabasePart {
    private static final int TAG = 4;

    /** The extras of the preceding item. */
    private static final int EXTRAS_TAG = 21;

    private static final PartSpec SPEC = PartSpec.of("request usage", PartSpec.Scope.MAIN_GROUP, TAG, EXTRAS_TAG)
            .movedAs(TAG, EXTRAS_TAG);

    private final TreeMap<Integer, UsageByDay> usages = new TreeMap<>();

    UsagePart() {}

    /** A database's counters, for reading only. */
    public UsageByDay of(int database) {
        return usages.getOrDefault(database, UsageByDay.NONE);
    }

    /** A database's counters, for modification by a log entry. */
    public UsageByDay toChange(int database) {
        return usages.computeIfAbsent(database, _ -> new UsageByDay());
    }

    public boolean has(int database) {
        return usages.containsKey(database);
    }

    @Override
    public PartSpec spec() {
        return SPEC;
    }

    @Override
    public void freeze(SnapshotItems out) {
        usages.forEach((database, used) -> {
            UsageByDay copy = used.copy();
            out.add(TAG, database, copy::writeTo);
            if (copy.hasExtras()) {
                out.add(EXTRAS_TAG, database, copy::writeExtrasTo);
            }
        });
    }

    @Override
    public void load(int tag, int database, ByteReader in) {
        if (tag == TAG) {
            usages.put(database, UsageByDay.readFrom(in));
        } else {
            toChange(database).readExtrasFrom(in);
        }
    }

    @Override
    public void send(OutboundMove move, MoveItems out) {
        if (move.movesMain()) {
            UsageByDay copy = of(move.database()).copy();
            out.add(TAG, copy::writeTo);
            if (move.allows(FeatureLevels.LEVEL_3) && copy.hasExtras()) {
                out.add(EXTRAS_TAG, copy::writeExtrasTo);
            }
        }
    }

    @Override
    public void drop(int database) {
        usages.remove(database);
    }
}
