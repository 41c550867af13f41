// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

import io.meridian.chaos.history.Call;
import java.util.List;
import java.util.Locale;

/**
 * A job queue built on a list.
 *
 * @param into the list to which popped jobs move; empty for none, and then a job is lost if its reply is
 */
record JobQueue(String key, String into) {
    /** A queue with a single consumer, one with many, and a reliable one. */
    static List<JobQueue> all(String prefix) {
        return List.of(
                new JobQueue(prefix + "queue:alone", ""),
                new JobQueue(prefix + "queue:shared", ""),
                new JobQueue(prefix + "queue:kept", prefix + "queue:kept:taken"));
    }

    /** Pushes a job. */
    RoamingSession.Step push(String job) {
        // The queues push at different ends, so that both ends of a list are tested.
        return new RoamingSession.Step(new Call.Push(job), key, List.of(into.isEmpty() ? "RPUSH" : "LPUSH", key, job));
    }

    /** Pops the oldest job, blocking for up to this long. */
    RoamingSession.Step pop(double seconds) {
        String timeout = String.format(Locale.ROOT, "%.3f", seconds);
        return new RoamingSession.Step(
                new Call.Pop(into),
                key,
                into.isEmpty()
                        ? List.of("BLPOP", key, timeout)
                        : List.of("BLMOVE", key, into, "RIGHT", "RIGHT", timeout));
    }

    /** Reads each of the queue's lists. */
    List<RoamingSession.Step> finalReads() {
        return (into.isEmpty() ? List.of(key) : List.of(key, into))
                .stream()
                        .map(list -> new RoamingSession.Step(new Call.ReadQueue(list), key))
                        .toList();
    }
}
