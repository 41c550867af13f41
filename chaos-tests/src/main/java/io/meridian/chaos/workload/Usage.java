// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

/** The ways in which a workload's clients use a database. */
public enum Usage {
    SINGLE_CALLS,
    TRANSACTIONS,
    PIPELINES,
    EXPIRY,
    /** Producers, and consumers that block. */
    JOBS,
    LOCKS,
    RATE_LIMITS,
    PUB_SUB,
    /** Each request at another node, and without a session token. */
    BALANCED
}
