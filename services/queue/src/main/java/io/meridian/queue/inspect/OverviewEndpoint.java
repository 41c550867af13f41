// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.inspect;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.queue.Totals;
import io.meridian.engine.queue.inspect.ReadOverview;
import io.meridian.engine.queue.model.DailyCounts;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.http.Response;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.api.QueueEndpoint;
import io.meridian.queue.json.Json;
import java.time.LocalDate;
import java.util.List;

/** Reports a queue's backlog, limits and daily counts. QStash has no such route. */
public final class OverviewEndpoint {
    public static final List<QueueEndpoint> ALL = List.of(QueueEndpoint.get(
            "/v2/meridian/overview",
            "Returns `backlog`, `active`, `deadLetters`, the `deadRuns` among them, `memoryBytes`, "
                    + "`logBytes`, `paused`, `limits`, and the counts of the last 92 `days`.",
            OverviewEndpoint::get));

    private OverviewEndpoint() {}

    private static Response get(QueueCall call) {
        ReadOverview.Overview overview = call.run(new ReadOverview());
        Totals.Stored totals = overview.totals();
        ObjectNode json = Json.object()
                .put("time", call.nowMillis())
                .put("backlog", totals.unfinished() - totals.active())
                .put("active", totals.active())
                .put("deadLetters", totals.allDeadLetters())
                .put("deadRuns", totals.deadRuns())
                .put("memoryBytes", overview.memoryBytes())
                .put("logBytes", totals.logBytes())
                .put("paused", totals.isPaused());
        json.set("limits", jsonOf(call.limits()));
        ArrayNode days = json.putArray("days");
        overview.days().forEach(day -> days.add(jsonOf(day)));
        return Json.ok(json);
    }

    private static ObjectNode jsonOf(QueueLimits limits) {
        return Json.object()
                .put("messageBytes", limits.messageBytes())
                .put("delayMillis", limits.delayMillis())
                .put("timeoutMillis", limits.timeoutMillis())
                .put("retries", limits.retries())
                .put("parallelism", limits.parallelism())
                .put("hostParallelism", limits.hostParallelism())
                .put("schedules", limits.schedules())
                .put("queues", limits.queues())
                .put("urlGroups", limits.urlGroups())
                .put("endpoints", limits.endpoints())
                .put("messagesPerDay", limits.messagesPerDay())
                .put("logBytes", limits.logBytes())
                .put("logMillis", limits.logMillis())
                .put("deadLetterMillis", limits.deadLetterMillis());
    }

    private static ObjectNode jsonOf(ReadOverview.Day day) {
        DailyCounts counts = day.counts();
        return Json.object()
                .put("date", LocalDate.ofEpochDay(day.epochDay()).toString())
                .put("published", counts.published())
                .put("attempts", counts.attempts())
                .put("delivered", counts.delivered())
                .put("failed", counts.failed())
                .put("canceled", counts.canceled())
                .put("bytes", counts.bytes());
    }
}
