// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.rest.HttpPeer.Answer;
import io.meridian.router.testing.SingleNode;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests that are retried because the client does not know whether the first attempt arrived. */
@Timeout(60)
class IdempotencyTest {
    private final RestFixture rest = RestFixture.start();
    private final HttpPeer http = rest.connect();

    @AfterEach
    void stop() {
        http.close();
        rest.close();
    }

    @Test
    void commandIsAppliedOnceInEveryRequestForm() {
        for (int i = 0; i < 3; i++) {
            is(http.post("/", "[\"INCR\",\"n\"]", "Idempotency-Key: one"), 200, "{\"result\":1}");
            is(http.ask("GET", "/incr/path", "", "Idempotency-Key: two"), 200, "{\"result\":1}");
        }
        try (HttpPeer other = rest.connect()) {
            is(other.post("/", "[\"INCR\",\"n\"]", "idempotency-key: one"), 200, "{\"result\":1}");
            is(other.post("/", "[\"INCR\",\"n\"]", "Idempotency-Key: three"), 200, "{\"result\":2}");
        }
        is(http.ask("GET", "/get/n", ""), 200, "{\"result\":\"2\"}");
    }

    @Test
    void rejectedRequestMaySucceedOnRetry() {
        http.ask("GET", "/set/n/x", "");
        String failed = "{\"error\":\"ERR value is not an int or out of range\"}";
        is(http.post("/", "[\"INCR\",\"n\"]", "Idempotency-Key: k"), 400, failed);
        http.ask("GET", "/set/n/1", "");
        is(http.post("/", "[\"INCR\",\"n\"]", "Idempotency-Key: k"), 200, "{\"result\":2}");
        is(http.post("/", "[\"INCR\",\"n\"]", "Idempotency-Key: k"), 200, "{\"result\":2}");
    }

    /** The first attempt may have gone to another node. */
    @Test
    void nextReadSeesAWriteWhoseReplyIsNotRetained() {
        http.ask("GET", "/setrange/long/99999/x", "");
        http.ask("GET", "/getdel/long", "", "Idempotency-Key: k");

        assertThat(http.ask("GET", "/getdel/long", "", "Idempotency-Key: k").body())
                .contains("UNKNOWN applied, but");
        assertThat(rest.hasIssuedItsLastIndex()).isTrue();
    }

    @Test
    void blockingCommandRunsAtMostOnceWithTheOfferedNonce() {
        String pop = "[\"BLPOP\",\"jobs\",\"0\"]";
        http.ask("GET", "/rpush/jobs/a/b", "");
        String nonce =
                "Meridian-Nonce: " + http.post("/", pop, "Idempotency-Key: k").header("meridian-nonce");

        is(http.post("/", pop, nonce), 200, "{\"result\":[\"jobs\",\"a\"]}");
        try (HttpPeer other = rest.connect()) {
            assertThat(other.post("/", pop, nonce).body()).startsWith("{\"error\":\"UNKNOWN ");
        }
        is(http.ask("GET", "/llen/jobs", ""), 200, "{\"result\":1}");
    }

    @Test
    void readOnlyUserCannotUseUpNonces() {
        String nonce = "Meridian-Nonce: "
                + http.post("/", "[\"BLPOP\",\"l\",\"0\"]", "Idempotency-Key: k")
                        .header("meridian-nonce");
        String reader = "Authorization: Bearer " + SingleNode.READER_TOKEN;

        is(http.askWithoutToken("GET", "/exists/n", "", reader, nonce), 200, "{\"result\":0}");
        assertThat(http.askWithoutToken("GET", "/incr/n", "", reader, nonce).body())
                .contains("NOPERM");
        is(http.ask("GET", "/incr/n", "", nonce), 200, "{\"result\":1}");
    }

    @Test
    void requestWithAnOldOrMalformedNonceDoesNotRun() {
        assertThat(http.ask("GET", "/incr/n", "", "Meridian-Nonce: 1000-0123456789abcdef")
                        .body())
                .contains("UNKNOWN ");
        assertThat(http.ask("GET", "/incr/n", "", "Meridian-Nonce: soon").body())
                .contains("invalid Meridian-Nonce");
        is(http.ask("GET", "/exists/n", ""), 200, "{\"result\":0}");
    }

    /** Only a client that sent a transaction gets EXECABORT. */
    @Test
    void outOfMemoryErrorIsTheSameWithAKey() {
        String set = "[\"SET\",\"k\",\"v\"]";
        rest.node().replica().memoryIsFull(true);
        Answer without = http.post("/", set);

        assertThat(without.body()).startsWith("{\"error\":\"OOM ");
        is(http.post("/", set, "Idempotency-Key: a"), without.status(), without.body());
        is(http.post("/pipeline", "[" + set + "]", "Idempotency-Key: b"), without.status(), without.body());
        assertThat(http.post("/multi-exec", "[" + set + "]", "Idempotency-Key: c")
                        .body())
                .contains("EXECABORT");

        rest.node().replica().memoryIsFull(false);
        is(http.post("/", set, "Idempotency-Key: a"), 200, "{\"result\":\"OK\"}");
    }

    @Test
    void pipelinesAndTransactionsAreAppliedAtomically() {
        String commands = "[[\"INCR\",\"n\"],[\"LPUSH\",\"n\",\"x\"],[\"GET\",\"n\"]]";
        for (String path : List.of("/pipeline", "/multi-exec")) {
            http.ask("GET", "/del/n", "");
            String answer =
                    http.post(path, commands, "Idempotency-Key: " + path).body();
            assertThat(answer)
                    .startsWith("[{\"result\":1},{\"error\":\"WRONGTYPE")
                    .endsWith(",{\"result\":\"1\"}]");
            is(http.post(path, commands, "Idempotency-Key: " + path), 200, answer);
            is(http.ask("GET", "/get/n", ""), 200, "{\"result\":\"1\"}");
        }
        is(
                http.post("/pipeline", "[[\"INCR\",\"n\"],[\"NOSUCH\"]]", "Idempotency-Key: broken"),
                400,
                http.ask("GET", "/NOSUCH", "").body());
        is(http.ask("GET", "/get/n", ""), 200, "{\"result\":\"1\"}");
    }

    @Test
    void keyOfAnotherRequestIsRejected() {
        is(http.post("/", "[\"INCR\",\"n\"]", "Idempotency-Key: k"), 200, "{\"result\":1}");
        String refusal = "{\"error\":\"ERR another request had this Idempotency-Key, and nothing was applied\"}";
        is(http.post("/", "[\"INCR\",\"m\"]", "Idempotency-Key: k"), 422, refusal);
        is(http.post("/pipeline", "[[\"INCR\",\"n\"],[\"INCR\",\"n\"]]", "Idempotency-Key: k"), 422, refusal);
        is(http.ask("GET", "/exists/m", ""), 200, "{\"result\":0}");
        for (String wrong : List.of("", "a b", "ä", "k".repeat(256))) {
            is(
                    http.post("/", "[\"INCR\",\"n\"]", "Idempotency-Key: " + wrong),
                    400,
                    "{\"error\":\"ERR invalid Idempotency-Key: expected 1 to 255 visible ASCII characters\"}");
        }
        is(http.ask("GET", "/get/n", ""), 200, "{\"result\":\"1\"}");
    }

    /** Blocking would be pointless: an idempotent request runs as a transaction, which never blocks. */
    @Test
    void blockingCommandsAreRejectedAndReadsIgnoreTheKey() {
        assertThat(http.ask("GET", "/blpop/q/0", "", "Idempotency-Key: k").status())
                .isEqualTo(400);
        http.ask("GET", "/set/n/1", "");
        is(http.ask("GET", "/get/n", "", "Idempotency-Key: k"), 200, "{\"result\":\"1\"}");
        http.ask("GET", "/set/n/2", "");
        is(http.ask("GET", "/get/n", "", "Idempotency-Key: k"), 200, "{\"result\":\"2\"}");
    }

    /** The user may not run EXEC, but may run the commands themselves. */
    @Test
    void restrictedUsersMayUseIdempotencyKeys() {
        http.ask("GET", "/acl/setuser/bob/on/%3Epw/~a*/+incr", "");
        String made = http.ask("GET", "/acl/resttoken/bob/pw", "").body();
        String bearer = "Authorization: Bearer " + made.substring("{'result':'".length(), made.length() - 2);
        for (int i = 0; i < 2; i++) {
            is(http.askWithoutToken("GET", "/incr/a", "", bearer, "Idempotency-Key: k"), 200, "{\"result\":1}");
        }
        is(
                http.askWithoutToken("POST", "/pipeline", "[[\"INCR\",\"ab\"]]", bearer, "Idempotency-Key: p"),
                200,
                "[{\"result\":1}]");
        // Each user has its own idempotency keys.
        is(http.ask("GET", "/incr/a", "", "Idempotency-Key: k"), 200, "{\"result\":2}");
        assertThat(http.askWithoutToken("GET", "/incr/b", "", bearer, "Idempotency-Key: l")
                        .body())
                .contains("NOPERM");
    }

    @Test
    void recreatedUserHasItsOwnKeys() {
        String making = "/acl/setuser/bob/on/%3Epw/~a*/+incr";
        http.ask("GET", making, "");
        is(incrementAsBob(), 200, "{\"result\":1}");
        http.ask("GET", "/acl/setuser/bob/+get", "");
        is(incrementAsBob(), 200, "{\"result\":1}");

        http.ask("GET", "/acl/deluser/bob", "");
        http.ask("GET", making, "");

        is(incrementAsBob(), 200, "{\"result\":2}");
        is(incrementAsBob(), 200, "{\"result\":2}");
    }

    private Answer incrementAsBob() {
        String made = http.ask("GET", "/acl/resttoken/bob/pw", "").body();
        String bearer = "Authorization: Bearer " + made.substring("{'result':'".length(), made.length() - 2);
        try (HttpPeer bob = rest.connect()) {
            return bob.askWithoutToken("GET", "/incr/a", "", bearer, "Idempotency-Key: k");
        }
    }

    private static void is(Answer answer, int status, String body) {
        assertThat(answer.body()).isEqualTo(body);
        assertThat(answer.status()).as(answer.body()).isEqualTo(status);
    }
}
