// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.workflow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.queue.inspect.MessageOperations.ReadMessage;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.Durations;
import io.meridian.engine.queue.model.ForwardedHeaders;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Names;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.model.Redacted;
import io.meridian.engine.queue.model.Target;
import io.meridian.engine.queue.workflow.WorkflowAction;
import io.meridian.engine.queue.workflow.model.OptionChanges;
import io.meridian.engine.queue.workflow.model.Start;
import io.meridian.engine.queue.workflow.model.Step;
import io.meridian.engine.queue.workflow.model.Submission;
import io.meridian.engine.queue.workflow.model.WorkflowHeaders;
import io.meridian.http.HttpException;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.json.Json;
import io.meridian.queue.options.Destinations;
import io.meridian.queue.options.MessageOptions;
import io.meridian.queue.options.PublishRequest;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads the starts and steps that an SDK sends as messages. */
public final class WorkflowActions {
    private static final String FEATURES = "Upstash-Feature-Set";

    /** An SDK with this feature sends a run's options only with its start. */
    private static final String RUN_KEEPS_OPTIONS = "WF_TriggerOnConfig";

    /** An SDK adds this feature to a message whose options are meant for one step. */
    private static final String STEP_HAS_OPTIONS = "WF_StepConfig";

    private static final String STEP_HEADER = "Upstash-Workflow-Step";

    /** The SDK puts a run's id into headers, and unescaped into paths. */
    private static final String NOT_IN_RUN_IDS = "/\\?#%";

    private static final int STEP_NAME_CHARS_MAX = 1_024;

    private WorkflowActions() {}

    /** What a message does for its workflow; empty for an ordinary message. */
    public static Optional<WorkflowAction> actionOf(QueueCall call, PublishRequest request) {
        MessageOptions options = request.options();
        return options.find(WorkflowHeaders.RUN_ID).map(runId -> {
            if (options.isTrue("Upstash-Workflow-Invoke")) {
                return asStep(() -> invocationOf(call, runId, request));
            }
            if (options.isTrue("Upstash-Workflow-Init")) {
                return WorkflowAction.of(startOf(call, runId, request, hasFeature(options, RUN_KEEPS_OPTIONS)));
            }
            boolean isCall = options.find("Upstash-Workflow-CallType")
                    .filter("toCallback"::equals)
                    .isPresent();
            return asStep(
                    () -> WorkflowAction.of(isCall ? callOf(call, runId, request) : entryOf(call, runId, request)));
        });
    }

    /**
     * Reads a step, and turns status 400 into 412. The SDK takes 400 to mean that its run has ended, and says nothing.
     * For 412 it fails the run with the reason.
     */
    static <T> T asStep(Supplier<T> reader) {
        try {
            return reader.get();
        } catch (HttpException malformed) {
            throw QueueError.PRECONDITION.because("invalid workflow step: " + malformed.getMessage());
        } catch (CommandException invalid) {

            throw QueueError.PRECONDITION.because("invalid workflow step: " + QueueError.reasonOf(invalid.reply()));
        }
    }

    /** @param reportsToItself whether the workflow's own URL is the default failure callback */
    static Start startOf(QueueCall call, String runId, PublishRequest request, boolean reportsToItself) {
        requireRunId(runId);
        if (request.namesGroup()) {
            throw QueueError.INVALID.because("a workflow needs a URL, and cannot be started in a URL group");
        }
        MessageOptions options = request.options();
        // The id stays taken for the deduplication window, unless the client deduplicates by something else.
        Publication publication = request.toPublication(call)
                .withDefault(options.deduplicationBy(Publication.Deduplication.Kind.RUN_ID, runId));
        // In every delivery this header would make the SDK repeat the start, so it counts as the option.
        Target given = publication.spec().target();
        boolean asksForSdk = options.isTrue(WorkflowHeaders.UNKNOWN_SDK)
                || Header.find(given.headers(), WorkflowHeaders.UNKNOWN_SDK)
                        .filter("true"::equalsIgnoreCase)
                        .isPresent();
        // The SDK forwards the signature of a message that starts a run. Each delivery gets its own.
        List<Header> headers = Header.without(given.headers(), "Upstash-Signature");
        MessageSpec spec = publication
                .spec()
                .withTarget(given.withHeaders(Header.without(headers, WorkflowHeaders.UNKNOWN_SDK)))
                .withRedacted(publication.spec().redacted().plus(redactedOfSource(call, options)));
        publication = publication.withSpec(spec);
        if (reportsToItself && spec.failureCallback().isEmpty()) {
            publication = publication.withSpec(
                    spec.withCallbacks(Optional.empty(), Optional.of(new Callback(spec.target(), 0))));
        }
        Start.Handshake handshake = options.isTrue("Upstash-Workflow-Trigger-By-Sdk")
                ? Start.Handshake.ANSWERED
                : asksForSdk ? Start.Handshake.REQUESTED : Start.Handshake.NONE;
        // The Python SDK announces the feature without having it. Only the JavaScript SDK sends the second header.
        boolean fetchesLazily = hasFeature(options, "LazyFetch")
                && options.find(WorkflowHeaders.PROTOCOL).isPresent();
        return new Start(runId, publication, fetchesLazily, handshake);
    }

    /**
     * A plain message to a workflow makes the SDK start a run with the message's body and headers, its id among them.
     * The run must hide what the message hides.
     */
    private static Redacted redactedOfSource(QueueCall call, MessageOptions options) {
        return options.find("Upstash-Forward-Upstash-Message-Id")
                .flatMap(id -> call.run(new ReadMessage(id, 0)))
                .map(source -> source.stored().spec().redacted())
                .orElse(Redacted.NONE);
    }

    private static void requireRunId(String id) {
        if (id.length() > 255 || !id.chars().allMatch(c -> c >= ' ' && c <= '~' && NOT_IN_RUN_IDS.indexOf(c) < 0)) {
            throw QueueError.INVALID.because(
                    "invalid workflow run id: it must have at most 255 printable ASCII characters, and none of "
                            + NOT_IN_RUN_IDS);
        }
    }

    private static boolean hasFeature(MessageOptions options, String feature) {
        return options.find(FEATURES).stream()
                .flatMap(features -> Arrays.stream(features.split(",", -1)))
                .anyMatch(given -> given.strip().equals(feature));
    }

    /** The destination is ignored: entries go to the URL that the run was started with. */
    private static Submission entryOf(QueueCall call, String runId, PublishRequest request) {
        ObjectNode json = Json.parseObject(request.body().toArray());
        boolean isPlan = Json.integer(json, "stepId").orElse(0) == 0;
        // A result is kept, because its step has run. The SDK then asks for the next step's options separately.
        if (isPlan && hasFeature(request.options(), STEP_HAS_OPTIONS)) {
            throw QueueError.INVALID.because(
                    "options for a single step are not supported; set them on the run, or on an invoked workflow");
        }
        Step step = stepOf(json);
        String webhook = !isPlan && step.type().equals("CreateWebhook") ? webhookOf(json) : "";
        return new Submission(
                runId,
                0,
                isPlan ? Submission.Kind.PLAN : Submission.Kind.RESULT,
                step,
                publicationOf(call, request, json),
                webhook,
                changesOfStep(call, request.options()));
    }

    /** The SDK rounds a sleep's header to seconds, so the exact time in the body is used if it is later. */
    private static Publication publicationOf(QueueCall call, PublishRequest request, JsonNode step) {
        MessageOptions options = request.options();
        Publication given = options.applyTo(call, blank());
        boolean sleepsFor = options.find("Upstash-Delay").isPresent();
        return new Publication(
                blank().withBody(request.body()),
                sleepsFor ? Math.max(given.delayMillis(), millisOf(step.path("sleepFor"))) : 0,
                given.notBeforeMillis() > 0 ? Math.max(given.notBeforeMillis(), millisOf(step.path("sleepUntil"))) : 0,
                Optional.empty());
    }

    private static long millisOf(JsonNode seconds) {
        return seconds.isNumber() ? (long) Math.ceil(Math.min(seconds.doubleValue(), 1e12) * 1_000) : 0;
    }

    private static String webhookOf(JsonNode step) {
        JsonNode out = Json.parseObject(Json.text(step, "out").orElse("").getBytes(StandardCharsets.UTF_8));
        return Names.requireId("event id", required(Json.text(out, "eventId"), "eventId"));
    }

    private static Submission callOf(QueueCall call, String runId, PublishRequest request) {
        var _ = Destinations.require(call, "call url", request.destination());
        List<Header> defaults = List.of(new Header("Upstash-Retries", "0"));
        // The result goes to the run's URL, so the callback needs only its headers.
        List<Header> given = Header.without(request.options().headers(), "Upstash-Callback");
        Publication publication = new PublishRequest(
                        request.destination(), "", MessageOptions.of(given), request.body())
                .withDefaults(defaults)
                .toPublication(call);
        MessageSpec withCallback = blank().withCallbacks(Optional.of(new Callback(Target.of(""), 0)), Optional.empty());
        List<Header> headers = MessageOptions.of(given)
                .applyTo(call, withCallback)
                .spec()
                .callback()
                .orElseThrow()
                .target()
                .headers();
        String name = required(Header.find(headers, STEP_HEADER + "Name"), STEP_HEADER + "Name");
        Step step = checked(new Step(
                Names.countOf("step id", required(Header.find(headers, STEP_HEADER + "Id"), STEP_HEADER + "Id")),
                ForwardedHeaders.textOf(name),
                "Call",
                Names.countOf(
                        "concurrency",
                        Header.find(headers, "Upstash-Workflow-Concurrent").orElse("1"))));
        // The SDKs read a header as Latin-1, and compare this one with the step's name.
        if (StandardCharsets.ISO_8859_1.newEncoder().canEncode(step.name())) {
            headers = Header.merged(headers, List.of(new Header(STEP_HEADER + "Name", step.name())));
        }
        Target result =
                Target.of(request.options().find("Upstash-Callback").orElse("")).withHeaders(headers);
        MessageSpec spec = publication.spec().withCallbacks(Optional.of(new Callback(result, 0)), Optional.empty());
        return new Submission(runId, 0, Submission.Kind.CALL, step, publication.withSpec(spec), "", OptionChanges.NONE);
    }

    /** The headers describe the child, and the body has the child's payload and the parent's step. */
    private static WorkflowAction invocationOf(QueueCall call, String childId, PublishRequest request) {
        ObjectNode json = Json.parseObject(request.body().toArray());
        Bytes payload = Bytes.of(Json.text(json, "body").orElse(""));
        Start child = startOf(
                call,
                childId,
                new PublishRequest(request.destination(), "", request.options(), payload),
                hasFeature(request.options(), RUN_KEEPS_OPTIONS));
        Submission step = new Submission(
                required(Json.text(json, "workflowRunId"), "workflowRunId"),
                json.path("workflowRunCreatedAt").asLong(),
                Submission.Kind.INVOKE,
                stepOf(json.path("step")),
                Publication.of(blank()),
                "",
                OptionChanges.NONE);
        return new WorkflowAction(Optional.of(child), Optional.of(step));
    }

    /** Reads the request of a step that waits for an event. */
    static Submission waitOf(QueueCall call, String eventId) {
        MessageOptions options = MessageOptions.of(call.request());
        ObjectNode json = Json.parseObject(call.request().body());
        long timeoutMillis = Durations.millisOrSecondsOf(
                "timeout", Json.text(json, "timeout").orElse("7d"));
        return new Submission(
                required(options.find(WorkflowHeaders.RUN_ID), WorkflowHeaders.RUN_ID),
                0,
                Submission.Kind.WAIT,
                stepOf(json.path("step")),
                new Publication(blank(), timeoutMillis, 0, Optional.empty()),
                Names.requireId("event id", eventId),
                changesOfStep(call, options));
    }

    /** A plan has no id of its own, and stands for its target. */
    private static Step stepOf(JsonNode json) {
        int id = Json.integer(json, "stepId").orElse(0);
        return checked(new Step(
                id != 0 ? id : Json.integer(json, "targetStep").orElse(0),
                required(Json.text(json, "stepName"), "stepName"),
                Names.require("step type", required(Json.text(json, "stepType"), "stepType")),
                Json.integer(json, "concurrent").orElse(1)));
    }

    private static Step checked(Step step) {
        if (step.id() < 1 || step.name().length() > STEP_NAME_CHARS_MAX) {
            throw QueueError.INVALID.because(
                    "a step needs a positive id, and a name of at most " + STEP_NAME_CHARS_MAX + " characters");
        }
        return step;
    }

    private static OptionChanges changesOfStep(QueueCall call, MessageOptions options) {
        return hasFeature(options, RUN_KEEPS_OPTIONS) ? OptionChanges.NONE : changesOf(call, options);
    }

    /** The options of a run that a request mentions. */
    static OptionChanges changesOf(QueueCall call, MessageOptions options) {
        // A new failure callback takes its default retries from this message.
        Target defaults = Target.of("")
                .withRetries(Math.min(Target.DEFAULT_RETRIES, call.limits().retries()), "");
        MessageSpec given = options.applyTo(call, blank().withTarget(defaults)).spec();
        Optional<Integer> retries =
                options.find("Upstash-Retries").map(_ -> given.target().retries());
        retries.ifPresent(count ->
                QueueError.requireQuota("maxRetries", count, call.limits().retries()));
        return new OptionChanges(
                retries,
                options.find("Upstash-Retry-Delay"),
                given.flowControl(),
                given.failureCallback(),
                given.labels());
    }

    /** A message without a destination, to which options can be applied in order to read them. */
    static MessageSpec blank() {
        return MessageSpec.of(Target.of("").withRetries(0, ""), Bytes.EMPTY);
    }

    private static <T> T required(Optional<T> value, String name) {
        return value.orElseThrow(() -> QueueError.INVALID.because(name + " is missing"));
    }
}
