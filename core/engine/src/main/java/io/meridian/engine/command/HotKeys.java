// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

import io.meridian.engine.Bytes;
import java.util.List;

/**
 * The result of HOTKEYS: which keys of a database use the most CPU time and traffic on this node.
 *
 * @param isActive whether tracking is still running
 * @param startMillis when tracking started, in Unix milliseconds
 * @param millis how long tracking has run
 * @param cpu the CPU time of the whole process since then, across all databases
 * @param time command execution time, in microseconds
 * @param traffic request and reply bytes
 */
public record HotKeys(
        Options options, boolean isActive, long startMillis, long millis, CpuTime cpu, Usage time, Usage traffic) {
    /**
     * The options of HOTKEYS START.
     *
     * @param time whether to rank keys by execution time
     * @param traffic whether to rank keys by traffic; at least one ranking is required
     * @param count the maximum number of keys to report, at least 1
     * @param millisMax tracking stops after this long; 0 for no limit
     * @param ratio one in this many commands is sampled, at least 1
     */
    public record Options(boolean time, boolean traffic, int count, long millisMax, int ratio) {}

    /**
     * The time or traffic that commands have used.
     *
     * @param all the total for all commands, with or without keys
     * @param attributed the total attributed to keys; each key of a command is charged in full
     * @param heaviest the top keys in descending order; with very many distinct keys the amounts are underestimates
     */
    public record Usage(long all, long attributed, List<Share> heaviest) {}

    /** The share of one key. */
    public record Share(Bytes key, long amount) {}
}
