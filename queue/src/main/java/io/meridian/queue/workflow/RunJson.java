// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.workflow;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.Bytes;
import io.meridian.engine.queue.model.Answer;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.workflow.RunOperations;
import io.meridian.engine.queue.workflow.model.FailedAttempt;
import io.meridian.engine.queue.workflow.model.Failure;
import io.meridian.engine.queue.workflow.model.Run;
import io.meridian.engine.queue.workflow.model.RunView;
import io.meridian.queue.json.Json;
import io.meridian.queue.json.MessageJson;
import io.meridian.queue.json.Redaction;
import java.util.List;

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
            failure.notice().ifPresent(notice -> json.set("failureFunction", failureFunctionOf(failure, notice)));
        });
        return json;
    }

    private static ObjectNode identityOf(String id, String url, long createdMillis) {
        return Json.object()
                .put("workflowRunId", id)
                .put("workflowUrl", url)
                .put("workflowRunCreatedAt", createdMillis);
    }

    private static ObjectNode failureFunctionOf(Failure failure, Failure.Notice notice) {
        ObjectNode json = outcomeOf(notice)
                .put("messageId", notice.messageId())
                .put("url", notice.url())
                .put("dlqId", failure.deadLetterId())
                .put("failStatus", failure.answer().status())
                .put("failResponse", reasonOf(failure.answer()).toString());
        json.set("failHeaders", Json.of(failure.answer().headers()));
        putErrors(json, notice.errors());
        return json;
    }

    private static ObjectNode outcomeOf(Failure.Notice notice) {
        ObjectNode json = Json.object().put("state", nameOf(notice.state()));
        Answer answer = notice.answer();
        if (answer.status() != 0) {
            json.put("responseStatus", answer.status());
            Json.putHeaders(json, "responseHeaders", answer.headers());
            Json.putText(json, "responseBody", answer.body().toString());
        }
        return json;
    }

    static String nameOf(Failure.State state) {
        return "CALLBACK_" + state;
    }

    /** The server's own reason for a failure, or else the response. */
    private static Bytes reasonOf(Answer answer) {
        return answer.error().isEmpty() ? answer.body() : Bytes.of(answer.error());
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
        Answer answer = failure.answer();
        MessageJson.putAnswer(json, new Answer(answer.status(), answer.headers(), reasonOf(answer), answer.error()));
        failure.notice().ifPresent(notice -> json.set("failureCallbackInfo", outcomeOf(notice)));
        return json;
    }

    static void putErrors(ObjectNode json, List<FailedAttempt> attempts) {
        for (FailedAttempt attempt : attempts) {
            Answer answer = attempt.answer();
            json.withArrayProperty("errors")
                    .addObject()
                    .put("error", answer.error().isEmpty() ? "status " + answer.status() : answer.error())
                    .put("status", answer.status())
                    .put("body", answer.body().toString())
                    .put("time", attempt.millis())
                    .set("headers", Json.of(answer.headers()));
        }
    }
}
