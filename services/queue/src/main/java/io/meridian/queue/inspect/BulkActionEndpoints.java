// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.inspect;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.http.Response;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.api.QueueEndpoint;
import io.meridian.queue.json.Json;
import io.meridian.queue.paging.Parameters;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Answers clients that follow a bulk cancel as a background action. A cancel has finished when its request returns, so
 * nothing is stored: an action's id contains its outcome.
 */
public final class BulkActionEndpoints {
    public static final List<QueueEndpoint> ALL = List.of(
            QueueEndpoint.get(
                    "/v2/bulkActions",
                    "Returns an empty list for `state=IN_PROGRESS`, and otherwise 400, because bulk actions "
                            + "are not stored.",
                    BulkActionEndpoints::list),
            QueueEndpoint.get(
                    "/v2/bulkActions/{id}",
                    "Describes a cancel with `async=true` by its `actionId`. It is always `FINISHED`.",
                    BulkActionEndpoints::get),
            QueueEndpoint.get("/v2/workflows/bulkActions", "The same as `/v2/bulkActions`.", BulkActionEndpoints::list),
            QueueEndpoint.get(
                    "/v2/workflows/bulkActions/{id}", "The same as `/v2/bulkActions/{id}`.", BulkActionEndpoints::get));

    private static final Pattern ID = Pattern.compile("bulk_([0-9]{1,18})_([0-9]{1,18})_([0-9]{1,18})");

    private BulkActionEndpoints() {}

    public static String idOf(long createdMillis, long completedMillis, long canceled) {
        return "bulk_" + createdMillis + "_" + completedMillis + "_" + canceled;
    }

    private static Response get(QueueCall call) {
        Matcher id = ID.matcher(call.request().pathParameter("id"));
        if (!id.matches()) {
            throw QueueError.NOTFOUND.because("bulk action not found");
        }
        long canceled = Long.parseLong(id.group(3));
        return Json.ok(Json.object()
                .put("actionId", id.group())
                .put("kind", "cancel")
                .put("state", "FINISHED")
                .put("total", canceled)
                .put("processed", canceled)
                .put("createdAt", Long.parseLong(id.group(1)))
                .put("completedAt", Long.parseLong(id.group(2))));
    }

    private static Response list(QueueCall call) {
        Parameters parameters = Parameters.of(call.request(), Set.of("cursor", "count", "state"));
        var _ = parameters.count(1);
        if (parameters.one("state").filter("IN_PROGRESS"::equals).isEmpty()) {
            throw QueueError.INVALID.because("finished bulk actions are not stored, so only state=IN_PROGRESS can be"
                    + " listed; fetch a finished one by its actionId");
        }
        ObjectNode json = Json.object();
        json.putArray("bulkActions");
        return Json.ok(json);
    }
}
