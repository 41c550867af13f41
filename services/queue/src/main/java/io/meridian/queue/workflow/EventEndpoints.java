// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.workflow;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.Bytes;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.Names;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.workflow.EventOperations;
import io.meridian.engine.queue.workflow.RunOperations;
import io.meridian.engine.queue.workflow.model.Submission;
import io.meridian.engine.queue.workflow.model.WorkflowHeaders;
import io.meridian.http.HttpException;
import io.meridian.http.Request;
import io.meridian.http.Response;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.api.QueueEndpoint;
import io.meridian.queue.json.Json;
import io.meridian.queue.paging.Bulk;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Lets steps wait for events, and sends events: by a notification, or by a request to a webhook. */
final class EventEndpoints {
    static final List<QueueEndpoint> ALL = List.of(
            QueueEndpoint.post("/v2/wait/{event}", "Submits a step that waits for an event.", EventEndpoints::await),
            QueueEndpoint.post(
                    "/v2/notify/{event}",
                    "Sends an event to all runs that wait for it.",
                    EventEndpoints::notifyWaiters),
            QueueEndpoint.post(
                    "/v2/notify/{run}/{event}",
                    "Sends an event to one run, and stores it if the run does not wait for it yet.",
                    EventEndpoints::notifyRun),
            QueueEndpoint.get("/v2/waiters/{event}", "Lists the runs that wait for an event.", EventEndpoints::waiters),
            new QueueEndpoint(
                    Set.of(),
                    "/v2/workflows/hooks/{database}/{run}/{event}",
                    "A webhook: sends the request to a run as an event. It stays valid when the run is "
                            + "resumed, and uses no command quota. An unknown database, run or event gives the same "
                            + "404.",
                    QueueEndpoint.Right.WEBHOOK,
                    EventEndpoints::webhook));

    /**
     * Limit (workflows): Waiters in a response | {WorkflowLimits.ROWS_MAX} listed; {LISTED_MAX} notified | The others
     * are left out, but are notified
     */
    private static final int LISTED_MAX = 10_000;

    private EventEndpoints() {}

    private static Response await(QueueCall call) {
        Submission wait = WorkflowActions.asStep(
                () -> WorkflowActions.waitOf(call, call.request().pathParameter("event")));
        Receipt receipt = call.run(new RunOperations.SubmitStep(wait));
        return Json.ok(receipt.isDuplicate() ? Json.object().put("deduplicated", true) : Json.object());
    }

    private static Response notifyWaiters(QueueCall call) {
        String event = eventOf(call);
        Bytes data = Bytes.of(call.request().body());
        Bulk woken = new Bulk(call, "waiters were notified");
        ArrayNode results = Json.array();
        long until = 0;
        do {
            EventOperations.Notified slice = woken.run(new EventOperations.NotifyWaiters(event, data, until));
            woken.count(slice.recipients().size());
            slice.recipients().stream().limit(LISTED_MAX - results.size()).forEach(each -> results.add(resultOf(each)));
            until = slice.untilNumber();
        } while (until != 0);
        return Json.response(HttpResponseStatus.CREATED, results);
    }

    private static Response notifyRun(QueueCall call) {
        Request request = call.request();
        ArrayNode results = Json.array();
        call.run(new EventOperations.NotifyRun(request.pathParameter("run"), eventOf(call), Bytes.of(request.body())))
                .ifPresent(recipient -> results.add(resultOf(recipient)));
        return Json.response(HttpResponseStatus.CREATED, results);
    }

    private static Response waiters(QueueCall call) {
        ArrayNode waiters = Json.array();
        call.run(new EventOperations.ListWaiters(eventOf(call))).forEach(waiter -> waiters.add(waiterOf(waiter)));
        return Json.ok(waiters);
    }

    private static String eventOf(QueueCall call) {
        return Names.requireId("event id", call.request().pathParameter("event"));
    }

    private static ObjectNode resultOf(EventOperations.Recipient recipient) {
        ObjectNode json = Json.object()
                .put("workflowRunId", recipient.runId())
                .put("workflowCreatedAt", recipient.createdMillis());
        Json.putText(json, "messageId", recipient.messageId());
        return json.set("waiter", waiterOf(recipient));
    }

    private static ObjectNode waiterOf(EventOperations.Recipient waiter) {
        ObjectNode json = Json.object()
                .put("url", waiter.url())
                .put("timeoutUrl", waiter.url())
                .put("deadline", Math.ceilDiv(waiter.deadlineMillis(), 1_000));
        ObjectNode headers = Json.of(WorkflowHeaders.of(waiter.runId(), waiter.createdMillis()));
        json.set("headers", headers);
        return json.set("timeoutHeaders", headers);
    }

    /** The caller has no token, so it learns nothing but whether the webhook exists. */
    private static Response webhook(QueueCall call) {
        Request request = call.request();
        String run = request.pathParameter("run");
        String event = request.pathParameter("event");
        if (!call.run(new EventOperations.HasWebhook(run, event))
                || !call.run(new EventOperations.CallWebhook(run, event, dataOf(request)))) {
            throw new HttpException(HttpResponseStatus.NOT_FOUND, "webhook not found");
        }
        return Json.ok(Json.object());
    }

    /** The SDK builds a Fetch request from this. Header values keep one character per byte, as Fetch requires. */
    private static Bytes dataOf(Request request) {
        if (request.method().equals(HttpMethod.TRACE) || request.method().equals(HttpMethod.CONNECT)) {
            throw new HttpException(HttpResponseStatus.METHOD_NOT_ALLOWED, "a webhook does not take this method");
        }
        List<Header> headers = new ArrayList<>();
        request.headers().forEach(line -> headers.add(new Header(line.getKey(), line.getValue())));
        boolean isTls =
                request.peer().isTls() || "https".equals(request.headers().get("X-Forwarded-Proto"));
        ObjectNode json = Json.object()
                .put("method", request.method().name())
                .put("proto", isTls ? "https" : "http")
                .put("host", request.headers().get("Host", "localhost"))
                .put("url", request.rawPath() + (request.rawQuery().isEmpty() ? "" : "?" + request.rawQuery()))
                .put("body", Json.base64(Bytes.of(request.body())));
        ObjectNode byName = json.putObject("header");
        Header.grouped(headers).forEach((name, values) -> values.forEach(byName.putArray(name)::add));
        return Bytes.of(Json.bytesOf(json));
    }
}
