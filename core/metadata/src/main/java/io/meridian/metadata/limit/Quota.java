// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata.limit;

import java.util.Optional;

/**
 * The limits for all clients of a database together. They apply per node, except for the daily command limit.
 *
 * @param commandsPerSecond at least 1; empty for no limit
 * @param commandsPerDay across all nodes, at least 1; empty for no limit
 * @param connections at least 1; empty for the node's limit
 * @param requestBytes the maximum command size; the node's limit always applies too
 * @param replyBytes the maximum reply size; the node's limit always applies too
 */
public record Quota(
        Optional<Integer> commandsPerSecond,
        Optional<Long> commandsPerDay,
        Optional<Integer> connections,
        Optional<Long> requestBytes,
        Optional<Long> replyBytes) {
    public static final Quota NONE =
            new Quota(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
}
