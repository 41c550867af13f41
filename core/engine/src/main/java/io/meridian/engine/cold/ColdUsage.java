// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.cold;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** The sums over the eligible and the cold values of one key table. */
public final class ColdUsage {
    private long eligibleBytes;
    private long coldBytes;
    // Allocated with the first stub, because most tables never have one.
    private Map<Long, Long> liveBytes = Collections.emptyMap();

    /** See {@link ColdStub#eligibleBytes}; it includes the values that are cold. */
    public long eligibleBytes() {
        return eligibleBytes;
    }

    /** The part of {@link #eligibleBytes} that is on disk. */
    public long coldBytes() {
        return coldBytes;
    }

    /** The length of the records that the table refers to, by file. */
    public Map<Long, Long> liveBytes() {
        return liveBytes;
    }

    public void addResident(long moreEligibleBytes) {
        eligibleBytes += moreEligibleBytes;
    }

    /** Counts a stub that is added, with the sign 1, or removed, with -1. */
    public void add(ColdStub stub, int sign) {
        long bytes = sign * ColdStub.eligibleBytes(stub.valueBytes());
        eligibleBytes += bytes;
        coldBytes += bytes;
        liveBytes = liveBytes.isEmpty() ? new TreeMap<>() : liveBytes;
        liveBytes.merge(
                stub.record().file(),
                (long) sign * stub.record().length(),
                (before, more) -> before + more == 0 ? null : before + more);
        assert coldBytes >= 0 && liveBytes.getOrDefault(stub.record().file(), 0L) >= 0 : "a stub is removed twice";
    }
}
