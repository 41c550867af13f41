// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.plan;

/** The kinds of clients that use each database. */
public enum Clients {
    KEYS,
    QUEUE,
    TOPICS,
    SEARCH,
    /** Appends to a value that moves and restores send in parts. */
    LARGE_VALUE,
    /** Sends each request to another node of a region, without a session token, as behind a balancer. */
    BALANCED,
    /** The clients of the chaos tests, on new keys after each failover or restore. */
    MIXED,
    /** An edge node, through which most of those connect. */
    EDGE,
    /** Writes each value to a key of every type, and reads them all back. */
    TYPES,
    /** Reads a key at several nodes while it expires, and extends it at the last moment. */
    EXPIRY,
    /** Appends, publishes and produces in one transaction. */
    OUTBOX,
    /** Reads the topic as a member of a consumer group. */
    CONSUMER_GROUP,
    SCHEDULE,
    /** Fills, flushes and swaps other numbered databases. */
    NUMBERED,
    /** Creates one user after another, and revokes each in some way while it is logged in at all nodes. */
    USERS,
    /** Creates and uses further databases, rotates their tokens, and deletes them. */
    TENANTS,
    /** Sends large requests without a token, before the steps. */
    ANONYMOUS
}
