// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.cold;

import io.meridian.engine.FeatureLevels;
import java.util.function.IntSupplier;

/** A state's storage for cold values, and the sums over all its databases. Guarded by the group's lock. */
public final class ColdAccount {
    private final IntSupplier featureLevel;
    private ColdStorage storage = ColdStorage.NONE;
    private long coldBytes;
    private long spillableBytes;

    public ColdAccount(IntSupplier featureLevel) {
        this.featureLevel = featureLevel;
    }

    public ColdStorage storage() {
        return storage;
    }

    public void storage(ColdStorage replacement) {
        storage = replacement;
    }

    public boolean isEnabled(int database) {
        return featureLevel.getAsInt() >= FeatureLevels.LEVEL_4 && storage.isEnabled(database);
    }

    public long coldBytes() {
        return coldBytes;
    }

    public long spillableBytes() {
        return spillableBytes;
    }

    public void countCold(long more) {
        coldBytes += more;
    }

    public void countSpillable(long more) {
        spillableBytes += more;
    }
}
