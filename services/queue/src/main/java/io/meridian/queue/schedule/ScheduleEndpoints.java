// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.schedule;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.engine.Bytes;
import io.meridian.engine.queue.inspect.NamePage;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Names;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.schedule.Schedule;
import io.meridian.engine.queue.schedule.ScheduleOperations.DeleteSchedule;
import io.meridian.engine.queue.schedule.ScheduleOperations.ListSchedules;
import io.meridian.engine.queue.schedule.ScheduleOperations.PauseSchedule;
import io.meridian.engine.queue.schedule.ScheduleOperations.PutSchedule;
import io.meridian.engine.queue.schedule.ScheduleOperations.ReadSchedule;
import io.meridian.engine.queue.schedule.ScheduleOperations.ReadScheduleState;
import io.meridian.engine.queue.schedule.ScheduleOperations.ResumeSchedule;
import io.meridian.engine.queue.schedule.ScheduleOperations.SchedulePage;
import io.meridian.engine.queue.schedule.ScheduleOperations.ScheduleWithTemplate;
import io.meridian.http.Response;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.api.QueueEndpoint;
import io.meridian.queue.common.Sha256;
import io.meridian.queue.json.Json;
import io.meridian.queue.json.MessageJson;
import io.meridian.queue.options.MessageOptions;
import io.meridian.queue.options.Option;
import io.meridian.queue.options.PublishRequest;
import io.meridian.queue.paging.NamedList;
import io.meridian.queue.paging.Parameters;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/** The endpoints of schedules. */
public final class ScheduleEndpoints {
    public static final String CRON = Option.CRON.header();

    /** The SDKs send PATCH, and the documentation says POST. */
    private static final Set<HttpMethod> PATCH_OR_POST = Set.of(HttpMethod.PATCH, HttpMethod.POST);

    public static final List<QueueEndpoint> ALL = List.of(
            QueueEndpoint.get(
                    "/v2/schedules",
                    "Lists the schedules in name order. Bodies beyond its limit, or all with "
                            + "`omitBodies=true`, are marked with `bodyOmitted`.",
                    ScheduleEndpoints::list),
            QueueEndpoint.get(
                    "/v2/schedules/{id}",
                    "Returns a schedule.",
                    call -> Json.ok(jsonOf(call.run(new ReadSchedule(idOf(call)))))),
            QueueEndpoint.delete("/v2/schedules/{id}", "Deletes a schedule, if it exists.", ScheduleEndpoints::delete),
            new QueueEndpoint(
                    PATCH_OR_POST,
                    "/v2/schedules/{id}/pause",
                    "Pauses a schedule, whose ticks are then dropped.",
                    QueueEndpoint.Right.WRITE,
                    ScheduleEndpoints::pause),
            new QueueEndpoint(
                    PATCH_OR_POST,
                    "/v2/schedules/{id}/resume",
                    "Resumes a schedule.",
                    QueueEndpoint.Right.WRITE,
                    ScheduleEndpoints::resume),
            QueueEndpoint.post(
                    "/v2/schedules/{destination...}",
                    "Creates or replaces a schedule, and returns its `scheduleId`. It takes the headers of a "
                            + "message, except those for deduplication and `Upstash-Not-Before`.",
                    call -> create(call, PublishRequest.of(call.request()))),
            QueueEndpoint.get(
                    "/v2/meridian/cron",
                    "Returns the next `ticks` of an `expression`: 5, or a `count` of up to 100.",
                    ScheduleEndpoints::preview));

    /**
     * Limit (messages): List of schedules: bodies | {LISTED_BODY_BYTES_MAX} | Omitted, and marked with
     * {@code bodyOmitted}
     */
    private static final long LISTED_BODY_BYTES_MAX = 2 << 20;

    private static final int PREVIEW_TICKS = 5;
    private static final int PREVIEW_TICKS_MAX = 100;

    private ScheduleEndpoints() {}

    /** Creates or replaces the schedule that a request with the header {@link #CRON} describes. */
    public static Response create(QueueCall call, PublishRequest given) {
        MessageOptions options = given.options();
        String expression = options.find(CRON)
                .orElseThrow(() -> QueueError.INVALID.because("a schedule needs the header " + CRON))
                .strip();
        Cron cron = Cron.parse(expression);
        refuseOptionsOfSingleMessages(options);
        PublishRequest request = given.withGroupDefaults(call);
        if (request.queue().isEmpty()) {
            request = request.withQueue(options.find(Option.QUEUE_NAME.header()).orElse(""));
        }
        Publication publication = request.toPublication(call);
        // The operation checks this too, but only after the body has been replicated.
        QueueError.requireQuota(
                "maxMessageSize", request.body().length(), call.limits().messageBytes());
        String id = options.find(Option.SCHEDULE_ID.header())
                .map(chosen -> Names.require("schedule id", chosen))
                .or(() -> options.find(Option.IDEMPOTENCY_KEY.header()).map(key -> idOfRequest(key, expression, given)))
                // Chosen here, so that a replay after a failover gives the schedule the id that later writes name.
                .orElseGet(() -> "scd_" + UUID.randomUUID().toString().replace("-", ""));
        Schedule.Template template = new Schedule.Template(publication.spec(), publication.delayMillis());
        String stored = call.run(new PutSchedule(id, expression, cron.first(call.nowMillis()), template));
        return Json.response(HttpResponseStatus.CREATED, Json.object().put("scheduleId", stored));
    }

    /** Deduplication would silently drop ticks. A URL group's defaults for these options are ignored. */
    private static void refuseOptionsOfSingleMessages(MessageOptions options) {
        if (options.find(Option.DEDUPLICATION_ID.header()).isPresent()
                || options.isTrue(Option.CONTENT_DEDUPLICATION.header())) {
            throw QueueError.INVALID.because(
                    "a schedule cannot deduplicate its messages; to create it only once, give it an Upstash-Schedule-Id");
        }
        if (options.find(Option.NOT_BEFORE.header()).isPresent()) {
            throw QueueError.INVALID.because(
                    "a schedule cannot have Upstash-Not-Before; Upstash-Delay delays each tick");
        }
    }

    /** A repeated request gets the same id, and so replaces its own schedule. */
    private static String idOfRequest(String idempotencyKey, String cron, PublishRequest request) {
        String identity = String.join("\n", idempotencyKey, cron, request.destination(), Sha256.hexOf(request.body()));
        return "scd_" + Sha256.hexOf(Bytes.of(identity)).substring(0, 32);
    }

    private static Response list(QueueCall call) {
        NamedList list = new NamedList(call, "omitBodies");
        AtomicLong bodyBytesLeft = new AtomicLong(list.parameters().flag("omitBodies") ? 0 : LISTED_BODY_BYTES_MAX);
        return list.respond(
                after -> {
                    SchedulePage page = call.run(new ListSchedules(after, bodyBytesLeft.get()));
                    page.schedules().forEach(each -> bodyBytesLeft.addAndGet(-each.bodyBytes()));
                    return new NamePage<>(page.schedules(), page.next());
                },
                each -> each.schedule().id(),
                ScheduleEndpoints::jsonOf);
    }

    private static Response delete(QueueCall call) {
        return Json.ok(Json.object().put("deleted", call.run(new DeleteSchedule(idOf(call))) ? 1 : 0));
    }

    private static Response pause(QueueCall call) {
        var _ = call.run(new PauseSchedule(idOf(call)));
        return Json.ok(Json.object());
    }

    private static Response resume(QueueCall call) {
        Schedule schedule = call.run(new ReadScheduleState(idOf(call)));
        if (schedule.isPaused()) {
            long nextMillis = Cron.parse(schedule.cron()).first(call.nowMillis());
            var _ = call.run(new ResumeSchedule(schedule.id(), schedule.revision(), nextMillis));
        }
        return Json.ok(Json.object());
    }

    private static Response preview(QueueCall call) {
        Parameters parameters = Parameters.of(call.request(), Set.of("expression", "count"));
        Cron cron = Cron.parse(parameters.one("expression").orElse(""));
        ObjectNode json = Json.object();
        ArrayNode ticks = json.putArray("ticks");
        LongStream.iterate(cron.first(call.nowMillis()), cron::first)
                .limit(Math.min(parameters.count(PREVIEW_TICKS), PREVIEW_TICKS_MAX))
                .forEach(ticks::add);
        return Json.ok(json);
    }

    private static String idOf(QueueCall call) {
        return Names.require("schedule id", call.request().pathParameter("id"));
    }

    private static JsonNode jsonOf(ScheduleWithTemplate stored) {
        Schedule schedule = stored.schedule();
        MessageSpec spec = stored.template().spec();
        ObjectNode json = Json.object()
                .put("scheduleId", schedule.id())
                .put("cron", schedule.cron())
                .put("destination", spec.target().url())
                .put("createdAt", schedule.createdMillis())
                .put("retries", spec.target().retries())
                .put("isPaused", schedule.isPaused());
        MessageJson.putOptions(json, spec);
        if (stored.isBodyOmitted()) {
            json.put("bodyOmitted", true).remove("body");
        }
        putIfSet(json, "delay", Math.ceilDiv(stored.template().delayMillis(), 1_000));
        putIfSet(json, "timeout", Math.ceilDiv(spec.target().timeoutMillis(), 1_000));
        putIfSet(json, "lastScheduleTime", schedule.last().dueMillis());
        putIfSet(json, "nextScheduleTime", schedule.next().dueMillis());
        Json.putText(json, "error", schedule.error());
        for (Schedule.Outcome outcome : schedule.last().outcomes()) {
            json.withObjectProperty("lastScheduleStates")
                    .put(outcome.messageId(), outcome.state().name());
        }
        return json;
    }

    private static void putIfSet(ObjectNode json, String field, long number) {
        if (number > 0) {
            json.put(field, number);
        }
    }
}
