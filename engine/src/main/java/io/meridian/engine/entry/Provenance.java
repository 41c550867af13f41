// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.FeatureLevels;
import org.jspecify.annotations.Nullable;

/**
 * How the client of a write was authenticated. It is logged with the write, and needs feature level 3.
 *
 * @param tokenGeneration that of the client's token, see {@link TokenCheck}; {@link #NONE} if no rotation affects it
 * @param signedSeconds the creation time of the request's signature; {@link #NONE} if it had none
 * @param caller null below feature level 4, and for a user whom no ACL command affects
 */
public record Provenance(
        long tokenGeneration, long signedSeconds, @Nullable Caller caller) {
    public static final long NONE = -1;

    public Provenance(long tokenGeneration, long signedSeconds) {
        this(tokenGeneration, signedSeconds, null);
    }

    /** The feature level that a write with it needs. */
    int featureLevel() {
        return caller == null ? FeatureLevels.LEVEL_3 : FeatureLevels.LEVEL_4;
    }
}
