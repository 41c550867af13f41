// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.EntryContext;
import io.meridian.engine.FeatureLevels;
import org.jspecify.annotations.Nullable;

/**
 * How the client of a write was authenticated, and what the write assumes. It is logged with the write, and needs
 * feature level 3.
 *
 * @param tokenGeneration that of the client's token, see {@link TokenCheck}; {@link #NONE} if no rotation affects it
 * @param signedSeconds the creation time of the request's signature; {@link #NONE} if it had none
 * @param caller null below feature level 4
 * @param restoreStamp the write is refused unless its database has this {@link #restoreStampOf}; {@link #NONE} for no
 *     such condition. It needs feature level 4, and only replayed lost writes have one, which have no caller
 */
public record Provenance(
        long tokenGeneration, long signedSeconds, @Nullable Caller caller, long restoreStamp) {
    public static final long NONE = -1;

    public Provenance(long tokenGeneration, long signedSeconds) {
        this(tokenGeneration, signedSeconds, null);
    }

    public Provenance(long tokenGeneration, long signedSeconds, @Nullable Caller caller) {
        this(tokenGeneration, signedSeconds, caller, NONE);
    }

    /** A number that changes whenever a restore or an import begins, given the ids of a database's last ones. */
    public static long restoreStampOf(long restoreId, long importId) {
        return EntryContext.mix(EntryContext.mix(restoreId) + importId) >>> 1;
    }

    /** The feature level that a write with it needs. */
    int featureLevel() {
        return caller == null && restoreStamp == NONE ? FeatureLevels.LEVEL_3 : FeatureLevels.LEVEL_4;
    }
}
