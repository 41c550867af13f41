// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

/**
 * Where a view gets its time and its chance from, should its query need them: most need neither. Asked by the query's
 * thread, under the group's shared lock, at most once for each.
 */
public interface Occasion {
    /** The group's time. */
    long nowMillis();

    /**
     * How long after its end no node shows a key any more; {@link Long#MAX_VALUE} where only an entry can tell. Asked
     * right after {@link #nowMillis}.
     */
    long settlingMillis();

    /** A random number. */
    long seed();
}
