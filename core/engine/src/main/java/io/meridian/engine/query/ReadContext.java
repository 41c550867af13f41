// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.query;

/**
 * Lazily supplies a read's clock and random seed, since most reads need neither.
 *
 * <p>Each value is requested at most once, on the query's thread, under the group's shared lock.
 */
public interface ReadContext {
    /** The group time. */
    long nowMillis();

    /**
     * How long after its expiry a key is certain to be invisible on all nodes; {@link Long#MAX_VALUE} if only a log
     * entry can confirm that. Called right after {@link #nowMillis}.
     */
    long settlingMillis();

    /** A random number. */
    long seed();
}
