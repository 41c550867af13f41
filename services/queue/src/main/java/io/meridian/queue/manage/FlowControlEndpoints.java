// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.manage;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.inspect.NamePage;
import io.meridian.engine.queue.manage.FlowControlOperations.FlowControlPage;
import io.meridian.engine.queue.manage.FlowControlOperations.ListFlowControls;
import io.meridian.engine.queue.manage.FlowControlOperations.PinFlowControl;
import io.meridian.engine.queue.manage.FlowControlOperations.ReadFlowControl;
import io.meridian.engine.queue.manage.FlowControlOperations.ResetFlowControlRate;
import io.meridian.engine.queue.manage.FlowControlOperations.SetFlowControlPaused;
import io.meridian.engine.queue.manage.FlowControlOperations.Status;
import io.meridian.engine.queue.manage.FlowControlOperations.UnpinFlowControl;
import io.meridian.engine.queue.manage.QueueServiceOperations.ReadQueueTotals;
import io.meridian.engine.queue.model.Durations;
import io.meridian.engine.queue.model.FlowControl;
import io.meridian.engine.queue.model.Names;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.http.Response;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.api.QueueEndpoint;
import io.meridian.queue.json.Json;
import io.meridian.queue.paging.NamedList;
import io.meridian.queue.paging.Parameters;
import java.util.List;
import java.util.Set;

/** The endpoints of flow-control keys. */
final class FlowControlEndpoints {
    static final List<QueueEndpoint> ALL = List.of(
            QueueEndpoint.get(
                    "/v2/flowControl",
                    "Lists the flow-control keys in name order: all, or those that match `search`.",
                    FlowControlEndpoints::list),
            QueueEndpoint.get(
                    "/v2/flowControl/{key}",
                    "Returns a flow-control key.",
                    call -> respond(call, new ReadFlowControl(keyOf(call)))),
            QueueEndpoint.post(
                    "/v2/flowControl/{key}/pause",
                    "Pauses the deliveries of a key's messages.",
                    call -> respond(call, new SetFlowControlPaused(keyOf(call), true))),
            QueueEndpoint.post(
                    "/v2/flowControl/{key}/resume",
                    "Resumes the deliveries of a key's messages.",
                    call -> respond(call, new SetFlowControlPaused(keyOf(call), false))),
            QueueEndpoint.post(
                    "/v2/flowControl/{key}/pin",
                    "Sets a `parallelism`, `rate` or `period` that overrides those of the key's messages.",
                    FlowControlEndpoints::pin),
            QueueEndpoint.post(
                    "/v2/flowControl/{key}/unpin",
                    "Removes a pinned limit: `parallelism=true` or `rate=true`.",
                    FlowControlEndpoints::unpin),
            QueueEndpoint.post(
                    "/v2/flowControl/{key}/resetRate",
                    "Begins a new period of the key's rate.",
                    call -> respond(call, new ResetFlowControlRate(keyOf(call)))),
            QueueEndpoint.get(
                    "/v2/globalParallelism",
                    "Returns the database's requests in flight and their limit, as `parallelismCount` and "
                            + "`parallelismMax`.",
                    FlowControlEndpoints::globalParallelism));

    private FlowControlEndpoints() {}

    private static Response list(QueueCall call) {
        NamedList list = new NamedList(call, "search");
        // A key has only these characters, so a search for any others finds nothing.
        String search = list.parameters().one("search").orElse("");
        boolean canMatch = search.isEmpty() || Names.isValid(search);
        return list.respond(
                after -> {
                    FlowControlPage page = canMatch
                            ? call.run(new ListFlowControls(after, search))
                            : new FlowControlPage(List.of(), "");
                    return new NamePage<>(page.lanes(), page.next());
                },
                lane -> lane.limits().key(),
                FlowControlEndpoints::jsonOf);
    }

    private static Response pin(QueueCall call) {
        Parameters parameters = Parameters.of(call.request(), Set.of("parallelism", "rate", "period"));
        int parallelism = limitOf(parameters, "parallelism");
        int rate = limitOf(parameters, "rate");
        long periodMillis = parameters
                .one("period")
                .map(period -> Durations.millisOrSecondsOf("period", period))
                .orElse(0L);
        if (parameters.has("period") && (periodMillis == 0 || periodMillis > FlowControl.PERIOD_MILLIS_MAX)) {
            throw QueueError.INVALID.because("invalid period: it must be from 1ms to 7d");
        }
        if (parallelism == 0 && rate == 0 && periodMillis == 0) {
            throw QueueError.INVALID.because("nothing to pin: give parallelism, rate or period");
        }
        return respond(call, new PinFlowControl(keyOf(call), parallelism, rate, periodMillis));
    }

    /** Returns 0 if the limit is not given. */
    private static int limitOf(Parameters parameters, String name) {
        int limit = parameters.one(name).map(text -> Names.countOf(name, text)).orElse(0);
        if (limit == 0 && parameters.has(name)) {
            throw QueueError.INVALID.because(
                    "invalid " + name + ": it must be at least 1; to send nothing, pause the key");
        }
        return limit;
    }

    private static Response unpin(QueueCall call) {
        Parameters parameters = Parameters.of(call.request(), Set.of("parallelism", "rate"));
        if (!parameters.has("parallelism") && !parameters.has("rate")) {
            throw QueueError.INVALID.because("nothing to unpin: give parallelism=true or rate=true");
        }
        return respond(
                call, new UnpinFlowControl(keyOf(call), parameters.flag("parallelism"), parameters.flag("rate")));
    }

    private static Response globalParallelism(QueueCall call) {
        return Json.ok(Json.object()
                .put("parallelismMax", call.limits().parallelism())
                .put("parallelismCount", call.run(new ReadQueueTotals()).active()));
    }

    private static String keyOf(QueueCall call) {
        return Names.require("flow control key", call.request().pathParameter("key"));
    }

    private static Response respond(QueueCall call, QueueOperation<Status> operation) {
        return Json.ok(jsonOf(call.run(operation)));
    }

    private static JsonNode jsonOf(Status lane) {
        FlowControl limits = lane.limits();
        return Json.object()
                .put("flowControlKey", limits.key())
                .put("waitListSize", lane.waiting())
                .put("parallelismMax", limits.parallelism())
                .put("parallelismCount", lane.active())
                .put("rateMax", limits.rate())
                .put("rateCount", lane.window().count())
                .put("ratePeriod", Math.ceilDiv(limits.periodMillis(), 1_000))
                .put("ratePeriodStart", lane.window().startMillis() / 1_000)
                .put("isPaused", lane.controls().isPaused())
                .put("isPinnedParallelism", lane.controls().isParallelismPinned())
                .put("isPinnedRate", lane.controls().isRatePinned());
    }
}
