// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

/**
 * How the client of a write was authenticated. It is logged with the write, and needs feature level 3.
 *
 * @param tokenGeneration that of the client's token, see {@link TokenCheck}; {@link #NONE} if no rotation affects it
 * @param signedSeconds the creation time of the request's signature; {@link #NONE} if it had none
 */
public record Provenance(long tokenGeneration, long signedSeconds) {
    public static final long NONE = -1;
}
