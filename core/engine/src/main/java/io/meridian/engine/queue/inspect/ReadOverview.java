// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.inspect;

import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.Totals;
import io.meridian.engine.queue.model.DailyCounts;
import io.meridian.engine.usage.QueueUsage;
import java.util.List;

/** Reads a queue's counters. */
public record ReadOverview() implements QueueOperation.Read<ReadOverview.Overview> {
    /** The current totals, the days on which something happened, oldest first, and the memory of the whole queue. */
    public record Overview(Totals.Stored totals, List<Day> days, long memoryBytes) {}

    /** The counts of one day, in UTC. */
    public record Day(long epochDay, DailyCounts counts) {}

    @Override
    public Overview run(QueueState queue) {
        QueueUsage usage = queue.totals().usage();
        return new Overview(
                queue.totals().current(),
                usage.days().mapToObj(day -> new Day(day, usage.on(day))).toList(),
                queue.memoryBytes());
    }
}
