// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Uses every route, header and parameter of Upstash's OpenAPI files for QStash and Workflow, without an SDK. */
class DocumentedApiIT {
    /** Headers of a message or a schedule, and how it then reads. */
    private static final String OPTIONS = """
            Content-Type: text/csv -> /header/Content-Type/0=text/csv
            Upstash-Forward-X-Order: 17 -> /header/X-Order/0=17
            Upstash-Method: GET -> /method=GET
            Upstash-Method: PUT -> /method=PUT
            Upstash-Method: PATCH -> /method=PATCH
            Upstash-Method: DELETE -> /method=DELETE
            Upstash-Timeout: 1d1h30m -> /method=POST
            Upstash-Retry-Delay: max(500, pow(2, retried)) -> /retryDelayExpression=max(500, pow(2, retried))
            Upstash-Retry-Delay: min(exp(1), sqrt(abs(floor(ceil(round(retried)))))) * (1 + 2) -> /retryDelayExpression
            Upstash-Label: red,green -> /label=red ; /labels/1=green
            Upstash-Callback: $ok & Upstash-Callback-Forward-X-A: 1 -> /callback=$ok ; /callbackHeader/X-A/0=1
            Upstash-Failure-Callback: $ok & Upstash-Failure-Callback-Forward-X-A: 1 -> /failureCallbackHeader/X-A/0=1
            Upstash-Redact-Fields: body, headers & Upstash-Forward-X-A: 1 -> /body ; /header/X-A/0
            Upstash-Redact-Fields: header[Authorization] -> /body=text""";

    /** Filters of messages and dead letters: the name, a value that matches, and one that does not. */
    private static final String MESSAGE_FILTERS = """
            messageId $id msg_1
            url $bad $ok
            topicName shops other
            queueName mails other
            label other,red other
            flowControlKey shared other
            callerIp 127.0.0.1 127.0.0.2
            fromDate 1 $future
            toDate $future 1""";

    private static final String RUN_FILTERS = """
            workflowRunId $run wfr_other
            workflowUrl $bad $ok
            workflowCreatedAt $created 1
            label red other
            flowControlKey shared other
            callerIp 127.0.0.1 127.0.0.2
            fromDate 1 $future
            toDate $future 1""";

    @RegisterExtension
    final QueueFixture queue = new QueueFixture();

    private RequestTable table;

    @BeforeEach
    void createTable() {
        queue.receiver().respond(request -> request.target().startsWith("/bad") ? 500 : 200);
        table = new RequestTable(queue.client());
        table.set("ok", queue.receiver().url("/ok"));
        table.set("bad", queue.receiver().url("/bad"));
        table.set("future", System.currentTimeMillis() + 3_600_000);
        table.set("later", "Upstash-Delay: 1d10h30m");
        table.set("flow", "Upstash-Flow-Control-Key: shared & Upstash-Flow-Control-Value: parallelism=5, rate=900");
        table.set("failing", "Upstash-Retries: 0 & Upstash-Label: red");
    }

    @AfterEach
    void verifyTable() {
        table.verify();
    }

    /** Runs rows for each line of filters, with {@code $hit} and {@code $miss} as its two queries. */
    private void forEachFilter(String filters, String rows) {
        filters.lines()
                .map(line -> line.split(" ", -1))
                .forEach(filter -> table.run(rows.replace("$hit", filter[0] + "=" + filter[1])
                        .replace("$miss", filter[0] + "=" + filter[2])));
    }

    @Test
    void everyWayToPublishTakesTheOptions() {
        table.run("POST queues | | {\"queueName\":\"held\",\"parallelism\":1}\nPOST queues/held/pause");
        for (String option : OPTIONS.lines().toList()) {
            String[] halves = option.split(" -> ", 2);
            table.run("""
                    POST publish/$ok | $later & HEADERS | text -> /messageId>id
                    GET messages/$id -> CHECKS
                    POST enqueue/held/$ok | HEADERS | text -> /messageId>id
                    GET messages/$id -> /queueName=held ; CHECKS
                    POST schedules/$ok | Upstash-Cron: 0 0 29 2 * & HEADERS | text -> /scheduleId>id
                    GET schedules/$id -> CHECKS
                    DELETE schedules/$id""".replace("HEADERS", halves[0]).replace("CHECKS", halves[1]));
        }
        table.set("seconds", table.number("future") / 1_000);
        table.run("""
                POST publish/$ok | $later & Upstash-Not-Before: $seconds & Upstash-Retries: 2 & $flow -> /messageId>id
                GET messages/$id -> /notBefore=$seconds000 ; /maxRetries=2 ; /parallelism=5 ; /rate=900 ; /period=1
                POST publish/$ok?upstash-retries=1&upstash-delay=100s -> /messageId>id
                GET messages/$id -> /url=$ok ; /maxRetries=1 ; /createdAt ; /callerIP=127.0.0.1
                POST publish/$ok | $later & Upstash-Deduplication-Id: a -> /messageId>id
                POST publish/$ok | $later & Upstash-Deduplication-Id: a -> /messageId=$id ; /deduplicated=true
                POST enqueue/held/$ok | Upstash-Content-Based-Deduplication: true | same -> /messageId>id
                POST enqueue/held/$ok | Upstash-Content-Based-Deduplication: true | same -> /messageId=$id
                POST batch | | [{"destination":"$ok","queue":"held","body":"b","headers":{"Upstash-Label":"x"}}] \
                -> /0/messageId>id
                GET messages/$id -> /queueName=held ; /body=b ; /label=x
                DELETE messages/$id -> /cancelled=1
                DELETE messages/$id -> 404""");
    }

    @Test
    void callbacksTakeTheirOwnOptions() {
        for (String name : List.of("Upstash-Callback", "Upstash-Failure-Callback")) {
            table.run("""
                    POST publish/$bad | $failing & X: $bad/X & X-Method: PUT & X-Timeout: 2m & X-Delay: 1s \
                    & X-Retries: 1 & X-Retry-Delay: 10 & X-Forward-Order: 17""".replace("X", name));
        }
        assertThat(queue.receiver().await(6))
                .filteredOn(request -> request.method().equals("PUT"))
                .hasSize(4)
                .allSatisfy(request -> {
                    assertThat(request.header("Order")).isEqualTo("17");
                    assertThat(request.body())
                            .contains("\"status\":500", "\"retried\"", "\"maxRetries\"", "\"sourceMessageId\"")
                            .contains("\"url\"", "\"method\"", "\"notBefore\"", "\"createdAt\"", "\"callerIP\"");
                });
    }

    @Test
    void messagesAreCanceledByEachFilter() {
        table.run("POST topics/shops/endpoints | | {\"endpoints\":[{\"url\":\"$bad\"}]}");
        table.run("POST queues | | {\"queueName\":\"mails\"}\nPOST queues/mails/pause");
        String more = "\nmessageIds $id msg_1\nhost 127.0.0.1 127.0.0.2\npath /bad /ok\ncallerIP 127.0.0.1 127.0.0.2";
        forEachFilter(MESSAGE_FILTERS + more, """
                POST enqueue/mails/shops | $failing & $flow -> /0/messageId>id
                DELETE messages?$miss -> /cancelled=0
                DELETE messages?$hit&count=1&async=false -> /cancelled=1 ; !/actionId""");
        table.run("""
                POST enqueue/mails/shops
                DELETE messages?scheduleId=other -> /cancelled=0
                DELETE messages?queueName=mails&async=true -> /cancelled=1 ; /actionId>action
                GET bulkActions/$action -> /actionId=$action ; /kind=cancel ; /state=FINISHED ; /total=1 ; /processed=1
                GET bulkActions/$action -> /createdAt ; /completedAt
                GET bulkActions/other -> 404
                GET bulkActions?state=IN_PROGRESS&count=5&cursor= -> /bulkActions ; !/bulkActions/0 ; !/cursor
                GET bulkActions -> 400
                GET bulkActions?state=OTHER -> 400""");
    }

    @Test
    void deadLettersAndLogsTakeEachFilter() {
        table.run("""
                POST topics/shops/endpoints | | {"endpoints":[{"name":"eu","url":"$bad"}]}
                POST enqueue/mails/shops | $failing & $flow | text -> /0/messageId>id
                await GET dlq -> /messages/0/dlqId>letter
                GET dlq/$letter -> /messageId=$id ; /endpointName=eu ; /body=text ; /responseStatus=500 \
                ; /responseHeader
                GET logs?state=ERROR -> /logs/0/time ; /logs/0/error ; /logs/0/body=dGV4dA== ; /logs/0/responseHeaders
                GET logs?count=1 -> /logs/0/state=FAILED ; /cursor>cursor
                GET logs?count=1&cursor=$cursor -> /logs/0/state=ERROR
                GET logs?scheduleId=other -> !/logs/0
                GET dlq?scheduleId=other -> !/messages/0""");
        Stream.of("CREATED", "ACTIVE", "IN_PROGRESS")
                .forEach(state -> table.run("GET logs?state=" + state + " -> /logs/0"));
        Stream.of("RETRY", "DELIVERED", "CANCEL_REQUESTED", "CANCELLED")
                .forEach(state -> table.run("GET logs?state=" + state + " -> !/logs/0"));
        forEachFilter(MESSAGE_FILTERS + "\nresponseStatus 404,500 404", """
                GET logs?$miss -> !/logs/0
                GET logs?$hit -> /logs/0
                GET dlq?$miss -> !/messages/0
                GET dlq?$hit&count=1 -> /messages/0/messageId=$id
                DELETE dlq?$miss -> /deleted=0
                POST dlq/retry?$miss -> !/responses/0
                POST dlq/retry?$hit -> 201 ; /responses/0/messageId>id
                await GET dlq -> /messages/0/dlqId>letter""");
        table.run("""
                POST dlq/retry/$letter | Upstash-Label: blue -> 201 ; /messageId
                await GET dlq?label=blue -> /messages/0/dlqId>letter
                POST dlq/retry?dlqIds=$letter&label=other -> /responses/0
                await GET dlq -> /messages/0/dlqId>letter
                DELETE dlq?dlqIds=$letter&label=other -> /deleted=1
                POST publish/$bad | $failing
                await GET dlq -> /messages/0/dlqId>letter
                DELETE dlq/$letter
                DELETE dlq/$letter -> 404
                GET dlq/$letter -> 404
                POST dlq/retry/$letter -> 404""");
    }

    @Test
    void queuesSchedulesGroupsAndKeysAreManaged() {
        table.run("""
                POST queues/ | | {"queueName":"mails","parallelism":2}
                POST queues | | {"queueName":"no spaces","parallelism":1} -> 400
                POST queues/mails/pause
                GET queues/mails -> /name=mails ; /parallelism=2 ; /paused=true ; /lag=0 ; /createdAt ; /updatedAt
                POST queues/mails/resume
                GET queues -> /0/paused=false
                DELETE queues/mails
                GET queues/mails -> 404
                POST topics/shops/endpoints | | {"endpoints":[{"name":"eu","url":"$ok"},{"url":"$bad"}]}
                PATCH topics/shops | | {"headers":{"Upstash-Header-Forward":["true"],"Upstash-Retries":"2"}}
                DELETE topics/shops/endpoints | | {"endpoints":[{"url":"$bad"}]}
                GET topics/shops -> /name=shops ; /createdAt ; /updatedAt ; /endpoints/0/name=eu ; !/endpoints/1
                POST publish/shops | $later & X-Order: 17 -> /0/url=$ok ; /0/messageId>id
                GET messages/$id -> /topicName=shops ; /maxRetries=2 ; /header/X-Order/0=17
                POST schedules/shops | Upstash-Cron: CRON_TZ=Asia/Tokyo 0 0 29 2 * & Upstash-Schedule-Id: leap \
                & Upstash-Retries: 1 & Upstash-Delay: 1d10m & $flow -> /scheduleId=leap
                POST schedules/leap/pause
                GET schedules/leap -> /destination=shops ; /cron ; /isPaused=true ; /retries=1 ; /delay=87000 \
                ; /rate=900
                POST schedules/leap/resume
                GET schedules -> /0/isPaused=false ; /0/createdAt ; /0/nextScheduleTime ; /0/callerIp
                POST schedules/$ok | Upstash-Cron: 0 0 29 2 * & Upstash-Schedule-Id: leap & Upstash-Queue-Name: mails
                GET schedules/leap -> /destination=$ok ; /queueName=mails
                DELETE schedules/leap
                GET schedules/leap -> 404
                GET topics/ -> /0/name=shops
                DELETE topics/shops
                GET topics/shops -> 404
                POST publish/$ok | Upstash-Flow-Control-Key: k \
                & Upstash-Flow-Control-Value: rate=9,parallelism=4,period=1m
                await GET flowControl/k -> /rateMax=9 ; /parallelismMax=4 ; /ratePeriod=60 ; /rateCount=1 \
                ; /waitListSize=0
                POST flowControl/k/resetRate
                POST flowControl/k/pause
                GET flowControl/k -> /isPaused=true ; /rateCount=0 ; /parallelismCount ; /ratePeriodStart
                POST flowControl/k/resume
                POST flowControl/k/pin?parallelism=2&rate=7&period=90
                GET flowControl/k -> /isPaused=false ; /isPinnedRate=true ; /isPinnedParallelism=true ; /ratePeriod=90
                POST flowControl/k/unpin?parallelism=true&rate=true
                GET flowControl -> /0/flowControlKey=k ; /0/isPinnedRate=false ; /0/isPinnedParallelism=false
                GET flowControl/other -> 404
                GET globalParallelism -> /parallelismMax ; /parallelismCount
                GET keys -> /current ; /next>next
                POST keys/rotate -> /current=$next ; /next""");
    }

    @Test
    void runsAreTriggeredNotifiedAndCanceled() {
        for (String delay : List.of("3600", "1h")) {
            table.run("POST trigger/$ok | Upstash-Delay: " + delay + " -> /workflowRunId>run\n" + """
                    GET workflows/logs?workflowRunId=$run -> /runs/0/steps/0/steps/0/messageId>id
                    GET messages/$id -> /createdAt>created ; /notBefore>due
                    DELETE workflows/runs/$run""");
            assertThat(table.number("due") - table.number("created")).isEqualTo(3_600_000);
        }
        table.set("seconds", table.number("future") / 1_000);
        table.run("""
                POST trigger/$ok | $later & Upstash-Not-Before: $seconds & Upstash-Workflow-RunId: own \
                & Upstash-Retries: 2 & Upstash-Retry-Delay: 100 & Upstash-Forward-X-Order: 17 \
                | text -> /workflowRunId=own
                GET workflows/logs?state=RUN_STARTED -> /runs/0/steps/0/steps/0/headers/X-Order/0=17 \
                ; /runs/0/steps/0/steps/0/messageId>id
                GET messages/$id -> /notBefore=$seconds000 ; /maxRetries=2 ; /retryDelayExpression=100
                GET waiters/paid -> !/0
                POST notify/paid | | data -> !/0
                POST notify/own/paid | | data
                DELETE workflows/runs?workflowUrl=$ok/longer -> /cancelled=0
                DELETE workflows/runs?workflowUrl=http://127.0.0.1&workflowUrlExactMatch=true -> /cancelled=0
                DELETE workflows/runs?workflowUrl=http://127.0.0.1&count=5 -> /cancelled=1
                DELETE workflows/runs/own -> 404""");
        forEachFilter(RUN_FILTERS + "\nworkflowRunIds $run wfr_other", """
                POST trigger/$bad | $later & $failing & $flow -> /workflowRunId>run ; /workflowCreatedAt>created
                DELETE workflows/runs?$miss -> /cancelled=0
                DELETE workflows/runs?$hit -> /cancelled=1 ; !/actionId""");
        table.run("""
                POST trigger/$ok | $later
                DELETE workflows/runs?host=127.0.0.1&path=/ok&async=true -> /cancelled=1 ; /actionId>action
                GET workflows/bulkActions/$action -> /kind=cancel ; /state=FINISHED ; /total=1 ; /processed=1
                GET workflows/bulkActions/other -> 404
                GET workflows/bulkActions?state=FINISHED -> 400
                GET workflows/bulkActions?state=IN_PROGRESS&count=5 -> /bulkActions ; !/cursor
                DELETE workflows/runs?workflowRunIds=other&async=true -> /cancelled=0 ; !/actionId""");
    }

    private void failRun(String callback) {
        table.run("POST trigger/$bad | $failing & $flow & Upstash-Failure-Callback: " + callback + """
                 & Upstash-Failure-Callback-Forward-X-A: 1 | text -> /workflowRunId>run ; /workflowCreatedAt>created
                await GET workflows/dlq?workflowRunId=$run -> /messages/0/dlqId>letter""");
    }

    @Test
    void runLogTakesEachFilterAndListsEvents() {
        failRun("$ok");
        forEachFilter(RUN_FILTERS + "\nstate RUN_FAILED RUN_SUCCESS\nstate STEP_FAILED STEP_CANCELED", """
                GET workflows/logs?$miss -> !/runs/0
                GET workflows/logs?$hit&count=1000&trimBody=-1 -> /runs/0/workflowRunId=$run
                GET workflows/logs?$miss&workflowRuns=other@1,$run@$created -> /runs/0/workflowRunId=$run""");
        table.run("""
                GET workflows/logs -> /runs/0/dlqId=$letter ; /runs/0/failureFunction/failStatus=500 ; /runs/0/label=red
                GET workflows/events?groupBy=workflowRunId -> /runs/0/workflowRunCompletedAt ; !/events
                GET workflows/events -> /runs/0 ; /events/0/state=RUN_FAILED ; /events/0/dlqId=$letter \
                ; /events/1/state=STEP_FAILED ; /events/1/responseStatus=500 ; /events/1/stepInfo/messageId \
                ; /events/2/state=STEP_SUCCESS ; /events/2/stepInfo/out=text \
                ; /events/3/state=RUN_STARTED ; /events/3/time=$created ; /events/3/workflowRunId=$run ; !/events/4
                GET workflows/events?order=earliestFirst -> /events/0/state=RUN_STARTED
                GET workflows/events?groupBy=other -> 400""");
    }

    @Test
    @Tag("long")
    void failedRunsTakeEachFilterAndOverride() {
        failRun("$bad");
        table.run("""
                await GET workflows/dlq?failureFunctionState=CALLBACK_FAIL -> /messages/0/dlqId=$letter
                GET workflows/dlq?failureCallbackState=CALLBACK_FAIL -> /messages/0
                GET workflows/dlq?failureCallbackState=CALLBACK_SUCCESS -> !/messages/0
                GET workflows/dlq/$letter -> /workflowUrl=$bad ; /body=text ; /failureFunctionState=CALLBACK_FAIL
                DELETE workflows/dlq/callback/$letter -> 400
                POST meridian/pause
                POST workflows/dlq/callback/$letter -> /workflowRunId=$run ; /workflowCreatedAt=$created
                DELETE workflows/dlq/callback/$letter
                GET workflows/dlq?failureFunctionState=CALLBACK_CANCELED -> /messages/0
                POST meridian/resume""");
        for (String action : List.of("resume", "restart")) {
            forEachFilter(RUN_FILTERS, """
                    GET workflows/dlq?$miss -> !/messages/0
                    GET workflows/dlq?$hit&count=1 -> /messages/0/dlqId=$letter
                    DELETE workflows/dlq?$miss -> /deleted=0
                    POST workflows/dlq/ACTION?$miss -> !/workflowRuns/0
                    POST workflows/dlq/ACTION?$hit&count=1 -> /workflowRuns/0/workflowRunId>run \
                    ; /workflowRuns/0/workflowCreatedAt>created
                    await GET workflows/dlq -> /messages/0/dlqId>letter""".replace("ACTION", action));
        }
        for (String route : List.of("resume/", "restart/", "resume?dlqIds=", "restart?dlqIds=")) {
            failRun("$bad");
            table.run("POST workflows/dlq/" + route + """
                    $letter | Upstash-Retries: 1 & Upstash-Retry-Delay: 5 & Upstash-Delay: 0s & Upstash-Label: blue \
                    & Upstash-Flow-Control-Key: k & Upstash-Flow-Control-Value: rate=900 & Upstash-Failure-Callback: $ok
                    await GET workflows/dlq?label=blue -> /messages/0/dlqId>letter
                    GET workflows/dlq/$letter -> /maxRetries=1 ; /retryDelayExpression=5 ; /flowControlKey=k \
                    ; /failureCallback=$ok
                    DELETE workflows/dlq/$letter
                    GET workflows/dlq/$letter -> 404""");
        }
        table.run("GET workflows/dlq -> /messages/0/dlqId>letter\nDELETE workflows/dlq?dlqIds=$letter -> /deleted=1");
    }
}
