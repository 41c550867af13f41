// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.inspect.NamePage;
import io.meridian.engine.queue.manage.FifoQueueOperations.DeleteFifoQueue;
import io.meridian.engine.queue.manage.FifoQueueOperations.FifoQueuePage;
import io.meridian.engine.queue.manage.FifoQueueOperations.ListFifoQueues;
import io.meridian.engine.queue.manage.FifoQueueOperations.PutFifoQueue;
import io.meridian.engine.queue.manage.FifoQueueOperations.ReadFifoQueue;
import io.meridian.engine.queue.manage.FifoQueueOperations.SetFifoQueuePaused;
import io.meridian.engine.queue.model.FifoQueue;
import io.meridian.engine.queue.model.Names;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.http.Response;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.api.QueueEndpoint;
import io.meridian.queue.json.Json;
import io.meridian.queue.paging.NamedList;
import java.util.List;
import java.util.Optional;

/** The endpoints of FIFO queues, other than enqueueing. */
final class FifoQueueEndpoints {
    static final List<QueueEndpoint> ALL = List.of(
            QueueEndpoint.post(
                    "/v2/queues",
                    "Creates or changes a FIFO queue from `{queueName, parallelism, paused}`. A setting that "
                            + "is not given stays.",
                    FifoQueueEndpoints::put),
            QueueEndpoint.get("/v2/queues", "Lists the FIFO queues in name order.", FifoQueueEndpoints::list),
            QueueEndpoint.get(
                    "/v2/queues/{name}",
                    "Returns a FIFO queue.",
                    call -> respond(call, new ReadFifoQueue(nameOf(call)))),
            QueueEndpoint.delete(
                    "/v2/queues/{name}",
                    "Deletes a FIFO queue, if it exists. Its name is free at once, and a large backlog is "
                            + "canceled in the background.",
                    FifoQueueEndpoints::delete),
            QueueEndpoint.post(
                    "/v2/queues/{name}/pause",
                    "Pauses a FIFO queue, including its retries.",
                    call -> respond(call, new SetFifoQueuePaused(nameOf(call), true))),
            QueueEndpoint.post(
                    "/v2/queues/{name}/resume",
                    "Resumes a FIFO queue.",
                    call -> respond(call, new SetFifoQueuePaused(nameOf(call), false))));

    private FifoQueueEndpoints() {}

    private static Response put(QueueCall call) {
        ObjectNode body = Json.parseObject(call.request().body());
        String name = Names.require("queue name", Json.text(body, "queueName").orElse(""));
        Optional<Integer> parallelism = Json.integer(body, "parallelism");
        if (parallelism.orElse(1) < 1) {
            throw QueueError.INVALID.because("invalid parallelism: it must be at least 1");
        }
        return respond(call, new PutFifoQueue(name, parallelism, Json.bool(body, "paused")));
    }

    private static Response list(QueueCall call) {
        return new NamedList(call)
                .respond(
                        after -> {
                            FifoQueuePage page = call.run(new ListFifoQueues(after));
                            return new NamePage<>(page.queues(), page.next());
                        },
                        FifoQueue::name,
                        FifoQueueEndpoints::jsonOf);
    }

    private static Response delete(QueueCall call) {
        return Json.ok(Json.object().put("deleted", call.run(new DeleteFifoQueue(nameOf(call))) ? 1 : 0));
    }

    private static String nameOf(QueueCall call) {
        return Names.require("queue name", call.request().pathParameter("name"));
    }

    private static Response respond(QueueCall call, QueueOperation<FifoQueue> operation) {
        return Json.ok(jsonOf(call.run(operation)));
    }

    private static JsonNode jsonOf(FifoQueue fifo) {
        return Json.object()
                .put("name", fifo.name())
                .put("createdAt", fifo.createdMillis())
                .put("updatedAt", fifo.updatedMillis())
                .put("parallelism", fifo.parallelism())
                .put("paused", fifo.isPaused())
                .put("lag", fifo.lag());
    }
}
