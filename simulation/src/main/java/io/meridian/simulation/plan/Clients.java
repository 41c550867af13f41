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
    BALANCED
}
