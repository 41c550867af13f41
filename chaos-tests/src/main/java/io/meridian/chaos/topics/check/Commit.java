// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

import io.meridian.chaos.history.Outcome;

/** The commit of a group's offset in one partition, by a member or in a transaction. */
public record Commit(
        Client client, String group, int partition, long offset, Outcome outcome, long callNanos, long returnNanos)
        implements Write {}
