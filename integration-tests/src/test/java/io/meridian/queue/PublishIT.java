// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.Tenants;
import io.meridian.queue.common.QueuePolicies;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Publishes through the SDK, plain HTTP and Redis commands. */
final class PublishIT {
    @RegisterExtension
    final QueueFixture queue = new QueueFixture();

    private Client redis() {
        return new Tenants(queue.cluster()).client(QueueFixture.NODE, queue.tenant());
    }

    /** Sends Redis commands over REST. */
    private QueueClient rest() {
        return queue.client().withToken(queue.tenant().token());
    }

    private void assertNothingIsStored() {
        JsonNode info = rest().post("/", "[\"QUEUE.INFO\"]").ok().get("result");
        assertThat(info.toString()).contains("\"backlog\",0,", "\"published-today\",0,");
        assertThat(rest().post("/", "[\"DBSIZE\"]").ok().get("result").asInt()).isZero();
        assertThat(queue.receiver().requests()).isEmpty();
    }

    @Test
    void theSdkPublishes() {
        queue.runChecks("qstash-publish.mjs", 17);
    }

    @Test
    void badOptionIsRefusedWithItsCause() {
        String publish = "/v2/publish/" + queue.receiver().url("/hook");
        String cases = """
                Upstash-Delay | 5 | 400 | invalid Upstash-Delay
                Upstash-Delay | 2y | 412 | quota maxDelay exceeded
                Upstash-Not-Before | tomorrow | 400 | invalid Upstash-Not-Before
                Upstash-Not-Before | 99999999999999 | 412 | quota maxDelay exceeded
                Upstash-Not-Before | 1796837329014 | 412 | Upstash-Not-Before is in Unix seconds
                Upstash-Retry-Delay | 5s | 400 | invalid Upstash-Retry-Delay: expected an operator at position 2; it takes milliseconds
                Upstash-Timeout | soon | 400 | invalid Upstash-Timeout
                Upstash-Method | CONNECT | 400 | invalid method
                Upstash-Retries | -1 | 400 | invalid Upstash-Retries
                Upstash-Retries | 101 | 412 | quota maxRetries exceeded
                Upstash-Retry-Delay | pow(2, tries) | 400 | unknown variable 'tries'
                Upstash-Callback | group | 400 | invalid Upstash-Callback url
                Upstash-Flow-Control-Key | alone | 400 | must be given together
                Upstash-Label | a b | 400 | invalid label
                Upstash-Redact-Fields | url | 400 | invalid field to redact
                Upstash-Content-Based-Deduplication | yes | 400 | expected true or false
                Upstash-Deduplication-Window | 1y | 400 | from 1ms to 90d
                Upstash-Forward- | x | 400 | invalid header name
                """;
        for (String line : cases.lines().toList()) {
            String[] each = line.split(" \\| ", -1);
            queue.client().post(publish, "job", each[0], each[1]).fails(Integer.parseInt(each[2]), each[3]);
        }
        queue.client().post(publish + "?upstash-forward-a=b%0D%0Ac:%20d", "").fails(400, "line break");
        queue.client()
                .post(publish, "", "Upstash-Callback", queue.receiver().url("/"), "Upstash-Callback-Retries", "101")
                .fails(412, "quota maxRetries exceeded");

        assertNothingIsStored();
    }

    @Test
    void badDestinationIsRefusedWithItsCause() {
        String url = queue.receiver().url("/hook");
        QueueClient client = queue.client();

        client.post("/v2/publish/" + url.replace("http://", ""), "").fails(400, "add http:// or https://");
        client.post("/v2/publish/" + url.replace("http:", "ftp:"), "").fails(400, "invalid scheme");
        client.post("/v2/publish/" + url.replace("//", "//user:secret@"), "").fails(400, "credentials");
        client.post("/v2/publish/", "").fails(400, "invalid destination url");
        client.post("/v2/publish/api/llm", "").fails(400, "api/llm is not supported");
        client.post("/v2/publish/nobody", "").fails(404, "URL group nobody not found");
        client.post("/v2/enqueue/a%20b/" + url, "").fails(400, "invalid queue name");

        assertNothingIsStored();
    }

    @Test
    void oneBadItemRefusesItsWholeBatch() {
        String start = "{\"destination\":\"" + queue.receiver().url("/hook") + "\"";
        String good = start + "}";
        String cases = """
                ,"headers":{"Upstash-Forward-A":"b\\r\\nC: d"}} | 400 | line break
                ,"headers":{"Upstash-Delay":"5"}} | 400 | (item 1 of the batch)
                ,"headers":{"Upstash-Retries":"101"}} | 412 | quota maxRetries exceeded
                ,"headers":{"Upstash-Cron":"* * * * *"}} | 400 | Upstash-Cron
                ,"headers":[]} | 400 | must be a JSON object
                ,"body":{}} | 400 | 'body' must be a string
                ,"queue":"a/b"} | 400 | invalid queue name
                },{} | 400 | needs a destination
                },{"destination":"nobody"} | 404 | URL group nobody not found
                , | 400 | not valid JSON
                """;
        for (String line : cases.lines().toList()) {
            String[] each = line.split(" \\| ", -1);
            String batch = "[" + good + "," + start + each[0] + "]";
            queue.client().post("/v2/batch", batch).fails(Integer.parseInt(each[1]), each[2]);
        }
        queue.client().post("/v2/batch", good).fails(400, "must be a JSON array");
        queue.client()
                .post("/v2/batch", Collections.nCopies(1_001, good).toString())
                .fails(400, "at most 1000");
        queue.client().post("/v2/batch", "[".repeat(100)).fails(400, "nested too deeply");

        assertNothingIsStored();
    }

    @Test
    @Tag("long")
    void bodyMayHaveExactlyTheLimit() {
        String publish = "/v2/publish/" + queue.receiver().url("/hook");
        String largest = "x".repeat(QueuePolicies.messageBytesIn(10 << 20));

        queue.client().post(publish, largest + "x").fails(412, "quota maxMessageSize exceeded");
        assertNothingIsStored();
        queue.client().post(publish, largest).ok();
        assertThat(queue.receiver().await(1).getFirst().body().length()).isEqualTo(largest.length());
    }

    @Test
    void writeAndItsJobCommitTogetherOverRespAndRest() {
        String url = queue.receiver().url("/hook");
        try (Client redis = redis()) {
            List<String> replies = redis.pipeline(
                    List.of("MULTI", "SET order 1", "QUEUE.PUBLISH " + url + " resp HEADER X-Order 1", "EXEC"));

            Receiver.Request delivery = queue.receiver().await(1).getFirst();
            assertThat(replies.getLast()).isEqualTo("[OK, " + delivery.header("Upstash-Message-Id") + "]");
            assertThat(delivery.header("X-Order")).isEqualTo("1");
            assertThat(delivery.header("Upstash-Signature")).isNotEmpty();

            rest().post("/multi-exec", "[[\"INCR\",\"order\"],[\"QUEUE.PUBLISH\",\"" + url + "\",\"rest\"]]")
                    .ok();
            String script = "redis.call('QUEUE.PUBLISH', ARGV[1], 'script') return redis.call('INCR', KEYS[1])";
            assertThat(redis.number("EVAL \"" + script + "\" 1 order " + url)).isEqualTo(3);
        }
        assertThat(queue.receiver().await(3))
                .map(Receiver.Request::body)
                .containsExactlyInAnyOrder("resp", "rest", "script");
    }

    @Test
    void errorThatIsKnownBeforehandDiscardsTheTransaction() {
        String publish = "QUEUE.PUBLISH " + queue.receiver().url("/hook") + " job";
        try (Client redis = redis()) {
            for (String bad : List.of(publish + " DELAY soon", publish + " RETRIES 101", "SET order 1 EX soon")) {
                assertThat(redis.pipeline(List.of("MULTI", "SET order 1", publish, bad, "EXEC"))
                                .getLast())
                        .as(bad)
                        .startsWith("-EXECABORT Transaction discarded because of: ERR");
            }
        }
        rest().post("/multi-exec", "[[\"SET\",\"order\",1],[\"QUEUE.PUBLISH\",\"nobody\",\"job\"]]")
                .fails(400, "URL group nobody not found");

        assertNothingIsStored();
    }

    @Test
    void userWhoIsConfinedToSomeKeysCannotPublish() {
        String url = queue.receiver().url("/hook");
        String publish = "QUEUE.PUBLISH " + url + " job";
        String login = "AUTH " + queue.tenant().name() + "/app a-password-for-the-app";
        try (Client admin = redis();
                Client app = redis()) {
            admin.run("ACL SETUSER app on >a-password-for-the-app +@all ~*");
            assertThat(app.pipeline(List.of(login, "MULTI", "SET app:order 1", publish)))
                    .containsExactly("OK", "OK", "QUEUED", "QUEUED");
            admin.run("ACL SETUSER app resetkeys ~app:*");

            assertThat(app.run("EXEC")).contains("EXECABORT", "NOPERM");
            assertThat(app.run(publish)).startsWith("-NOPERM");
            assertThat(app.run("EVAL \"return redis.call('QUEUE.PUBLISH', ARGV[1], 'job')\" 0 " + url))
                    .contains("ACL failure in script");
        }
        assertNothingIsStored();
    }

    @Test
    void monitorShowsNoArgumentOfAMessage() {
        try (Client monitor = redis();
                Client redis = redis()) {
            assertThat(monitor.run("MONITOR")).isEqualTo("OK");
            redis.run("QUEUE.PUBLISH " + queue.receiver().url("/secret") + " secret HEADER X-Key secret");

            assertThat(Client.text(monitor.connection().receive()))
                    .contains("QUEUE.PUBLISH")
                    .doesNotContain("secret");
        }
    }
}
