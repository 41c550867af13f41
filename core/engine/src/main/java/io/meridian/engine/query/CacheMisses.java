// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.query;

import io.meridian.engine.Threshold;
import io.meridian.engine.cold.ColdRecord;
import io.meridian.engine.cold.ColdStorage;
import io.meridian.engine.cold.ColdStub;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The cold values that a short query did not find in the cache. It continues as if their keys were missing, only to
 * find all of them in one run. Its reply is void.
 */
public final class CacheMisses {
    /** A query that misses more is a long one, and reads the disk itself. */
    private static final Threshold BYTES_MAX = new Threshold("cold bytes of a short read", 4 << 20, 1 << 10);

    private final ColdStorage storage;
    private final Set<ColdRecord> records = new LinkedHashSet<>();
    private long bytes;

    public CacheMisses(ColdStorage storage) {
        this.storage = storage;
    }

    /** Throws {@link LongQueryException} if the values are too large together. */
    public void add(ColdStub stub) {
        bytes += records.add(stub.record()) ? stub.valueBytes() : 0;
        if (bytes > BYTES_MAX.get()) {
            throw new LongQueryException();
        }
    }

    /** Tries to cache the values, and then runs the action on any thread. Needs no lock, and never blocks. */
    public void load(Runnable then) {
        storage.loadSoon(List.copyOf(records), then);
    }
}
