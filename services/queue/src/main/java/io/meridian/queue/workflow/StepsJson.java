// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.workflow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.Bytes;
import io.meridian.engine.queue.model.ForwardedHeaders;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.workflow.model.Ending;
import io.meridian.engine.queue.workflow.model.Entry;
import io.meridian.engine.queue.workflow.model.FailedAttempt;
import io.meridian.engine.queue.workflow.model.Run;
import io.meridian.engine.queue.workflow.model.RunView;
import io.meridian.engine.queue.workflow.model.Step;
import io.meridian.engine.queue.workflow.model.StepRecord;
import io.meridian.engine.queue.workflow.model.Task;
import io.meridian.http.HttpException;
import io.meridian.queue.json.Json;
import io.meridian.queue.json.Redaction;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The steps of one run as the log shows them: in groups that are sequential, parallel, or still to come. */
final class StepsJson {
    private final RunView view;
    private final Run run;
    private final List<Entry> entries;
    private final Map<Integer, StepRecord> records;
    private final long nowMillis;
    private final Map<Integer, Entry> results = new HashMap<>();

    /** @param records by step id; they may be newer than the entries, or belong to a run that resumed this one */
    StepsJson(RunView view, List<Entry> entries, Map<Integer, StepRecord> records, long nowMillis) {
        this.view = view;
        this.run = view.run();
        this.entries = entries;
        this.records = records;
        this.nowMillis = nowMillis;
        entries.stream()
                .filter(entry -> !entry.isPlan())
                .forEach(entry -> results.put(entry.step().id(), entry));
    }

    ArrayNode groups() {
        ArrayNode groups = Json.array();
        ArrayNode steps = groups;
        Entry previous = entries.getFirst();
        for (Entry entry : entries) {
            if (entry.isPlan()) {
                steps = previous.isPlan() ? steps : addGroup(groups, "parallel");
                steps.add(stepOf(entry));
            } else if (previous.position().openSteps() == 0) {
                addGroup(groups, "sequential").add(stepOf(entry));
            }
            previous = entry;
        }
        boolean hasSucceeded = view.ending()
                .filter(end -> end.outcome() == Ending.Outcome.SUCCESS)
                .isPresent();
        if (previous.position().openSteps() == 0 && !hasSucceeded) {
            addNext(groups, previous);
        }
        return groups;
    }

    private static ArrayNode addGroup(ArrayNode groups, String type) {
        return groups.addObject().put("type", type).putArray("steps");
    }

    /** Adds the task that is under way, or else the delivery that has not produced a step. */
    private void addNext(ArrayNode groups, Entry last) {
        int id = last.leadsTo();
        Optional<Task> task = taskOf(id).filter(found -> found.run() == run.number());
        if (task.isPresent()) {
            ObjectNode json =
                    headOf(task.get().step(), task.get().messageId(), task.get().createdMillis());
            putTask(json, task.get());
            addGroup(groups, "sequential").add(json.put("state", openStateOf(id)));
            return;
        }
        ObjectNode json = addGroup(groups, "next")
                .addObject()
                .put(
                        "messageId",
                        view.failure().map(failure -> failure.source().id()).orElse(last.messageId()))
                .put("state", openStateOf(id));
        List<FailedAttempt> errors = errorsOf(id);
        errors.reversed().stream()
                .flatMap(error -> Header.find(error.response().headers(), "Upstash-Error-Step-Name").stream())
                .findFirst()
                .ifPresent(name -> json.put("stepName", name));
        putAttempts(json, id);
    }

    /** @param first the step's plan if it has one, and otherwise its result */
    private ObjectNode stepOf(Entry first) {
        Step step = first.step();
        Entry result = results.get(step.id());
        Optional<Task> task = taskOf(step.id());
        long createdMillis = first.isPlan()
                ? first.createdMillis()
                : task.map(Task::createdMillis).orElse(first.createdMillis());
        ObjectNode json = headOf(step, (result == null ? first : result).messageId(), createdMillis);
        task.ifPresent(found -> putTask(json, found));
        if (step.type().equals("SleepFor")) {
            json.put("sleepFor", first.dueMillis() - first.createdMillis());
        }
        if (step.type().startsWith("Sleep")) {
            json.put("sleepUntil", first.dueMillis());
        }
        if (result == null) {
            return json.put("state", openStateOf(step.id()));
        }
        putResult(json, result);
        long untilMillis = view.ending().map(Ending::millis).orElse(nowMillis);
        boolean isSleeping = step.id() != 0
                && result.index() == entries.size() - 1
                && result.dueMillis() > Math.max(untilMillis, result.createdMillis())
                && view.ending()
                        .filter(end -> end.outcome() != Ending.Outcome.CANCELED)
                        .isEmpty();
        if (isSleeping) {
            return json.put("state", view.ending().isPresent() ? "STEP_CANCELED" : "STEP_PROGRESS");
        }
        return json.put("state", "STEP_SUCCESS").put("completedAt", Math.min(untilMillis, result.dueMillis()));
    }

    private ObjectNode headOf(Step step, String messageId, long createdMillis) {
        ObjectNode json = Json.object()
                .put("stepId", step.id())
                .put("stepName", step.name())
                .put("stepType", step.type())
                .put("callType", "step")
                .put("messageId", messageId)
                .put("concurrent", step.concurrent())
                .put("createdAt", createdMillis);
        // All deliveries have the run's headers. Repeating them in each step would multiply the response.
        List<Header> headers = step.id() == 0 ? run.options().target().headers() : List.of();
        json.set("headers", Json.of(Redaction.headers(run.options().redacted(), headers)));
        putAttempts(json, step.id());
        return json;
    }

    private void putAttempts(ObjectNode json, int step) {
        json.put("retries", run.options().target().retries());
        Json.putText(json, "retryDelay", run.options().target().retryDelay());
        RunJson.putErrors(json, errorsOf(step));
    }

    private static void putTask(ObjectNode json, Task task) {
        task.call().map(Redaction::apply).ifPresent(call -> {
            json.put("callUrl", call.target().url())
                    .put("callMethod", call.target().method())
                    .put("retries", call.target().retries())
                    .set("callHeaders", Json.of(call.target().headers()));
            Json.putText(json, "callBody", call.body().toString());
        });
        task.waiting()
                .ifPresent(wait -> json.put("waitEventId", wait.eventId())
                        .put("waitTimeoutDeadline", wait.deadlineMillis())
                        .put("waitTimeoutDuration", durationOf(wait.deadlineMillis() - task.createdMillis())));
        task.child()
                .ifPresent(child -> json.put("invokedWorkflowRunId", child.id())
                        .put("invokedWorkflowUrl", child.url())
                        .put("invokedWorkflowCreatedAt", child.createdMillis()));
    }

    private static String durationOf(long millis) {
        return millis % 1_000 == 0 ? millis / 1_000 + "s" : millis + "ms";
    }

    private void putResult(ObjectNode json, Entry result) {
        if (result.index() == 0) {
            json.put("out", shown(result.body()));
            return;
        }
        JsonNode step = Json.parse(result.body().toArray());
        boolean isWait = taskOf(result.step().id()).flatMap(Task::waiting).isPresent();
        if (isWait) {
            json.put("waitTimeout", step.path("waitTimeout").asBoolean());
        }
        JsonNode out = step.path("out");
        if (out.isMissingNode() || out.isNull()) {
            return;
        }
        Bytes text = Bytes.of(out.isTextual() ? out.textValue() : out.toString());
        json.put("out", shown(isWait ? decoded(text) : text));
        if (result.step().type().equals("Call")) {
            putResponse(json, text);
        }
    }

    /** A resumed run's function may have changed, so a step with a waiter's record need not have an event's data. */
    private static Bytes decoded(Bytes base64) {
        try {
            return Bytes.of(Base64.getDecoder().decode(base64.toArray()));
        } catch (IllegalArgumentException _) {
            return base64;
        }
    }

    private void putResponse(ObjectNode json, Bytes out) {
        JsonNode response;
        try {
            response = Json.parse(out.toArray());
        } catch (HttpException _) {
            // The result does not come from an SDK. It is still shown as it is.
            return;
        }
        json.put("callResponseStatus", response.path("status").asInt());
        // The JavaScript SDK stores the body with one character per byte.
        String body = response.path("body").asText();
        boolean isBytes = StandardCharsets.ISO_8859_1.newEncoder().canEncode(body);
        json.put("callResponseBody", shown(Bytes.of(isBytes ? ForwardedHeaders.textOf(body) : body)));
        if (response.path("header").isObject() && !run.options().redacted().body()) {
            json.set("callResponseHeaders", response.path("header"));
        }
    }

    private String shown(Bytes body) {
        return Redaction.body(run.options().redacted(), body).toString();
    }

    private String openStateOf(int step) {
        boolean hasErrors = errorsOf(step).stream().anyMatch(error -> error.run() == run.number());
        return view.ending()
                .map(end -> end.outcome() == Ending.Outcome.FAILED && hasErrors ? "STEP_FAILED" : "STEP_CANCELED")
                .orElse(hasErrors ? "STEP_RETRY" : "STEP_PROGRESS");
    }

    private Optional<Task> taskOf(int step) {
        return Optional.ofNullable(records.get(step))
                .flatMap(StepRecord::task)
                .filter(task -> task.run() <= run.number());
    }

    private List<FailedAttempt> errorsOf(int step) {
        return records.getOrDefault(step, StepRecord.empty(step)).errors().stream()
                .filter(error -> error.run() <= run.number())
                .toList();
    }
}
