// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.workflow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.Bytes;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.workflow.RunOperations;
import io.meridian.engine.queue.workflow.model.FailedAttempt;
import io.meridian.engine.queue.workflow.model.Failure;
import io.meridian.engine.queue.workflow.model.FailureCallback;
import io.meridian.engine.queue.workflow.model.Run;
import io.meridian.engine.queue.workflow.model.RunView;
import io.meridian.queue.json.Json;
import io.meridian.queue.json.MessageJson;
import io.meridian.queue.json.Redaction;
import java.util.List;
import java.util.stream.Stream;

/** The JSON of a run, in the log and in the dead-letter queue. Redacted fields are hidden. */
final class RunJson {
    private RunJson() {}

    static ObjectNode of(RunOperations.Started run) {
        ObjectNode json = Json.object().put("workflowRunId", run.id()).put("workflowCreatedAt", run.createdMillis());
        return run.isDuplicate() ? json.put("deduplicated", true) : json;
    }

    /** A run of the log, without its steps. */
    static ObjectNode of(RunView view) {
        Run run = view.run();
        MessageSpec options = run.options();
        ObjectNode json = identityOf(run.id(), run.url(), run.createdMillis()).put("workflowState", view.state());
        MessageJson.putLabels(json, options.labels());
        options.flowControl().ifPresent(flow -> MessageJson.putFlowControl(json, flow));
        Json.putText(json, "workflowRunCallerIp", options.origin().callerIp());
        run.invoker()
                .ifPresent(
                        parent -> json.set("invoker", identityOf(parent.id(), parent.url(), parent.createdMillis())));
        view.ending().ifPresent(ending -> {
            json.put("workflowRunCompletedAt", ending.millis());
            Json.putText(
                    json,
                    "workflowRunResponse",
                    Redaction.body(options.redacted(), ending.result()).toString());
        });
        view.failure().ifPresent(failure -> {
            if (failure.isDeadLetter()) {
                json.put("dlqId", failure.deadLetterId());
            }
            failure.callback().ifPresent(callback -> json.set("failureFunction", failureFunctionOf(failure, callback)));
        });
        return json;
    }

    /** The steps of a run of the log, without their groups. */
    static Stream<JsonNode> stepsOf(ObjectNode run) {
        return run.path("steps")
                .valueStream()
                .flatMap(group -> group.path("steps").valueStream());
    }

    /** Shortens the bodies in a run of the log to a number of characters; 0 removes them. */
    static ObjectNode trimmed(ObjectNode run, long charsMax) {
        if (charsMax == Long.MAX_VALUE) {
            return run;
        }
        for (String field : List.of("workflowRunResponse", "out", "callBody", "callResponseBody")) {
            for (JsonNode parent : run.findParents(field)) {
                String body = parent.path(field).asText();
                if (charsMax == 0) {
                    ((ObjectNode) parent).remove(field);
                } else if (body.codePointCount(0, body.length()) > charsMax) {
                    ((ObjectNode) parent).put(field, body.substring(0, body.offsetByCodePoints(0, (int) charsMax)));
                }
            }
        }
        return run;
    }

    private static ObjectNode identityOf(String id, String url, long createdMillis) {
        return Json.object()
                .put("workflowRunId", id)
                .put("workflowUrl", url)
                .put("workflowRunCreatedAt", createdMillis);
    }

    private static ObjectNode failureFunctionOf(Failure failure, FailureCallback callback) {
        ObjectNode json = outcomeOf(callback)
                .put("messageId", callback.messageId())
                .put("url", callback.url())
                .put("dlqId", failure.deadLetterId())
                .put("failStatus", failure.response().status())
                .put("failResponse", reasonOf(failure.response()).toString());
        json.set("failHeaders", Json.of(failure.response().headers()));
        putErrors(json, callback.errors());
        return json;
    }

    private static ObjectNode outcomeOf(FailureCallback callback) {
        ObjectNode json = Json.object().put("state", nameOf(callback.state()));
        DestinationResponse response = callback.response();
        if (response.status() != 0) {
            json.put("responseStatus", response.status());
            Json.putHeaders(json, "responseHeaders", response.headers());
            Json.putText(json, "responseBody", response.body().toString());
        }
        return json;
    }

    static String nameOf(FailureCallback.State state) {
        return "CALLBACK_" + state;
    }

    /** The server's own reason for a failure, or else the response. */
    private static Bytes reasonOf(DestinationResponse response) {
        return response.error().isEmpty() ? response.body() : Bytes.of(response.error());
    }

    /** A dead letter shows the message that failed, with the run's payload as its body. */
    static ObjectNode deadLetterOf(RunView view, Bytes payload) {
        Run run = view.run();
        Failure failure = view.failure().orElseThrow();

        ObjectNode json = MessageJson.of(failure.source().withSpec(run.options().withBody(payload)))
                .put("dlqId", failure.deadLetterId())
                .put("workflowRunId", run.id())
                .put("workflowUrl", run.url())
                .put("workflowCreatedAt", run.createdMillis());
        DestinationResponse response = failure.response();
        MessageJson.putResponse(
                json,
                new DestinationResponse(response.status(), response.headers(), reasonOf(response), response.error()));
        failure.callback()
                .ifPresent(callback -> json.put("failureFunctionState", nameOf(callback.state()))
                        .set("failureCallbackInfo", outcomeOf(callback)));
        return json;
    }

    static void putErrors(ObjectNode json, List<FailedAttempt> attempts) {
        for (FailedAttempt attempt : attempts) {
            DestinationResponse response = attempt.response();
            json.withArrayProperty("errors")
                    .addObject()
                    .put("error", response.error().isEmpty() ? "status " + response.status() : response.error())
                    .put("status", response.status())
                    .put("body", response.body().toString())
                    .put("time", attempt.millis())
                    .set("headers", Json.of(response.headers()));
        }
    }
}
