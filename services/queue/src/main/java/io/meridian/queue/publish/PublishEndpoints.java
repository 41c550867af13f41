// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.publish;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.CommandException;
import io.meridian.engine.family.queue.ReadGroupDefaults;
import io.meridian.engine.family.queue.WorkflowBatches;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.Names;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.workflow.WorkflowAction;
import io.meridian.http.Response;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.api.QueueEndpoint;
import io.meridian.queue.json.Json;
import io.meridian.queue.options.PublishRequest;
import io.meridian.queue.schedule.ScheduleEndpoints;
import io.meridian.queue.workflow.WorkflowActions;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Publishes single messages and batches. Each request is checked completely, and then stored by one operation. */
public final class PublishEndpoints {
    public static final List<QueueEndpoint> ALL = List.of(
            QueueEndpoint.post(
                    "/v2/publish/{destination...}",
                    "Publishes the body to a URL or a URL group, and returns `messageId` and `url`, or an "
                            + "array of these for a group. A duplicate gets 202, the first id and `deduplicated`. The "
                            + "URL is decoded if its scheme is percent-encoded, and its fragment is not sent.",
                    PublishEndpoints::publish),
            QueueEndpoint.post("/v1/publish/{destination...}", "The same as `/v2/publish`.", PublishEndpoints::publish),
            QueueEndpoint.post(
                    "/v2/enqueue/{queue}/{destination...}",
                    "Publishes through a FIFO queue, and creates that queue if necessary.",
                    PublishEndpoints::enqueue),
            QueueEndpoint.post(
                    "/v2/batch",
                    "Publishes an array of `{destination, headers, body, queue}`, all or none.",
                    PublishEndpoints::batch));

    private PublishEndpoints() {}

    private static Response publish(QueueCall call) {
        return publishOne(call, PublishRequest.of(call.request()));
    }

    private static Response enqueue(QueueCall call) {
        String queue = Names.require("queue name", call.request().pathParameter("queue"));
        return publishOne(call, PublishRequest.of(call.request()).withQueue(queue));
    }

    private static Response publishOne(QueueCall call, PublishRequest request) {
        if (request.options().find(ScheduleEndpoints.CRON).isPresent()) {
            return ScheduleEndpoints.create(call, request);
        }
        List<Receipt> receipts = store(call, List.of(request)).getFirst();
        boolean isDuplicate = receipts.stream().allMatch(Receipt::isDuplicate);
        return Json.response(
                isDuplicate ? HttpResponseStatus.ACCEPTED : HttpResponseStatus.OK, jsonOf(request, receipts));
    }

    private static Response batch(QueueCall call) {
        List<PublishRequest> items = PublishRequest.batchOf(call.request());
        List<List<Receipt>> receipts = items.isEmpty() ? List.of() : store(call, items);
        ArrayNode results = Json.array();
        for (int i = 0; i < items.size(); i++) {
            results.add(jsonOf(items.get(i), receipts.get(i)));
        }
        return Json.ok(results);
    }

    /** Stores all of the messages or none, and returns the receipts of each. */
    private static List<List<Receipt>> store(QueueCall call, List<PublishRequest> requests) {
        Optional<String> idempotencyKey = PublishRequest.idempotencyKeyOf(call.request());
        Map<String, List<Header>> groupDefaults = new HashMap<>();
        List<Publication> publications = new ArrayList<>();
        List<WorkflowAction> actions = new ArrayList<>();
        BitSet isAction = new BitSet();
        for (int i = 0; i < requests.size(); i++) {
            PublishRequest request = requests.get(i);
            if (request.namesGroup()) {
                request = request.withDefaults(groupDefaults.computeIfAbsent(
                        request.destination(), name -> call.run(new ReadGroupDefaults(name))));
            }
            try {
                check(call, request);
                Optional<WorkflowAction> action = WorkflowActions.actionOf(call, request);
                if (action.isPresent()) {
                    actions.add(action.get());
                    isAction.set(i);
                } else {
                    publications.add(publicationOf(call, request, idempotencyKey, i));
                }
            } catch (CommandException invalid) {
                throw requests.size() == 1
                        ? invalid
                        : new CommandException(invalid.reply().line() + " (item " + i + " of the batch)");
            }
        }
        List<List<Receipt>> receipts = call.run(WorkflowBatches.of(publications, actions));
        Iterator<List<Receipt>> ofPublications = receipts.iterator();
        Iterator<List<Receipt>> ofActions = receipts.listIterator(publications.size());
        return IntStream.range(0, requests.size())
                .mapToObj(i -> isAction.get(i) ? ofActions.next() : ofPublications.next())
                .toList();
    }

    private static void check(QueueCall call, PublishRequest request) {
        if (request.options().find(ScheduleEndpoints.CRON).isPresent()) {
            throw QueueError.INVALID.because(
                    ScheduleEndpoints.CRON + " is not allowed in a batch; create the schedule with /v2/schedules");
        }
        // The operation checks this too, but only after the body has been replicated.
        QueueError.requireQuota(
                "maxMessageSize", request.body().length(), call.limits().messageBytes());
    }

    private static Publication publicationOf(
            QueueCall call, PublishRequest request, Optional<String> idempotencyKey, int position) {
        return idempotencyKey
                .map(key -> request.toIdempotentPublication(call, key, position))
                .orElseGet(() -> request.toPublication(call));
    }

    private static JsonNode jsonOf(PublishRequest request, List<Receipt> receipts) {
        if (!request.namesGroup()) {
            return jsonOf(receipts.getFirst(), request.destination());
        }
        ArrayNode perEndpoint = Json.array();
        receipts.forEach(receipt -> perEndpoint.add(jsonOf(receipt, receipt.url())));
        return perEndpoint;
    }

    private static JsonNode jsonOf(Receipt receipt, String url) {
        ObjectNode json = Json.object().put("messageId", receipt.messageId()).put("url", url);
        return receipt.isDuplicate() ? json.put("deduplicated", true) : json;
    }
}
