// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.history;

/** The node that a client was connected to, and its region, which is empty for an edge node. */
public record Place(String region, String node) {}
