// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the database held after its queue had drained.
 *
 * @param deadLetters their labels, one for each letter
 * @param committed the labels that transactions have added to their set
 * @param tickMessageIds the messages that schedules have created during the timeline, according to the queue's log
 */
public record QueueAudit(
        long millis, List<String> deadLetters, Set<String> committed, Set<String> tickMessageIds, List<Run> runs) {
    /**
     * A run in the workflow log.
     *
     * @param results the recorded results of each step
     */
    public record Run(String id, String state, Map<String, List<String>> results) {}
}
