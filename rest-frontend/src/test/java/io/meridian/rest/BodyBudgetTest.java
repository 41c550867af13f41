// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.command.Clients;
import io.meridian.router.testing.SingleNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients whose large requests together exceed the request budget. */
@Timeout(60)
class BodyBudgetTest {
    private static final int BUDGET_BYTES = 800_000;
    private static final String BODY = "[" + ("[\"ECHO\",\"" + "e".repeat(90_000) + "\"],").repeat(4) + "[\"PING\"]]";
    private static final String REQUEST =
            HttpPeer.request("POST", "/pipeline", BODY, "Authorization: Bearer " + SingleNode.TOKEN);
    private static final int PART = 10_000;

    private final RestFixture rest = RestFixture.withRequestBudget(BUDGET_BYTES);

    @AfterEach
    void stop() {
        rest.close();
    }

    private long heldBytes() {
        return rest.node().router().requestBudget().heldBytes();
    }

    /** Each round trip proves that the event loop has read all earlier input on connections that are not paused. */
    private static void pings(HttpPeer client) {
        for (int i = 0; i < 20; i++) {
            assertThat(client.ask("GET", "/ping", "").status()).isEqualTo(200);
        }
    }

    @Test
    void concurrentLargeRequestsAreAllAnsweredAndSmallOnesInterleave() {
        List<HttpPeer> clients = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            clients.add(rest.connect().send(REQUEST.substring(0, PART)));
        }
        try (HttpPeer other = rest.connect()) {
            RestFixture.eventually("one is let in", () -> heldBytes() > 0);
            assertThat(other.ask("GET", "/ping", "").status()).isEqualTo(200);
            assertThat(heldBytes()).isEqualTo(2L * BODY.length());

            List<CompletableFuture<Void>> senders = clients.stream()
                    .map(client -> RestFixture.inBackground(() -> client.send(REQUEST.substring(PART))))
                    .toList();
            assertThat(other.ask("GET", "/ping", "").status()).isEqualTo(200);

            for (HttpPeer client : clients) {
                assertThat(client.read().body()).endsWith("{\"result\":\"PONG\"}]");
            }
            senders.forEach(RestFixture::await);
            assertThat(heldBytes()).isZero();
        }
        clients.forEach(HttpPeer::close);
    }

    @Test
    void unfinishedBodiesOfACreatedDatabaseDoNotStallAnother() {
        String stalled = HttpPeer.request(
                "POST",
                "/pipeline",
                BODY,
                "Authorization: Bearer " + rest.node().addCreated(1));
        List<HttpPeer> uploads = new ArrayList<>();
        try (HttpPeer other = rest.connect()) {
            for (int i = 0; i < 12; i++) {
                uploads.add(rest.connect().send(stalled.substring(0, PART)));
            }
            RestFixture.eventually("one is let in", () -> heldBytes() > 0);
            pings(other);

            String echo = HttpPeer.request(
                    "POST",
                    "/echo",
                    "x".repeat(90_000),
                    "Authorization: Bearer " + rest.node().addCreated(2));
            CompletableFuture<Void> sender = RestFixture.inBackground(() -> other.send(echo));

            assertThat(other.read().body()).isEqualTo("{\"result\":\"" + "x".repeat(90_000) + "\"}");
            RestFixture.await(sender);
        } finally {
            uploads.forEach(HttpPeer::close);
        }
    }

    @Test
    void budgetOfADisconnectedClientGoesToOthers() {
        try (HttpPeer next = rest.connect()) {
            HttpPeer first = rest.connect().send(REQUEST.substring(0, PART));
            RestFixture.eventually("the first is let in", () -> heldBytes() > 0);
            CompletableFuture<Void> sender = RestFixture.inBackground(() -> next.send(REQUEST));

            first.close();

            assertThat(next.read().status()).isEqualTo(200);
            RestFixture.await(sender);
            assertThat(heldBytes()).isZero();
        }
    }

    /** Such requests are never answered, and an event stream may stay open forever. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void requestsBehindAnEventStreamHoldNoBudget(boolean isWhole) throws IOException {
        String listening = HttpPeer.request("GET", "/subscribe/chat", "", "Authorization: Bearer " + SingleNode.TOKEN);
        try (HttpPeer listener = rest.connect();
                HttpPeer other = rest.connect()) {
            listener.send(listening + (isWhole ? REQUEST : REQUEST.substring(0, PART)));
            assertThat(listener.read().status()).isEqualTo(200);
            assertThat(listener.line()).isEqualTo("data: subscribe,chat,1");
            pings(other);

            assertThat(heldBytes()).isZero();
            other.ask("GET", "/publish/chat/a", "");
            assertThat(List.of(listener.line(), listener.line())).endsWith("data: message,chat,a");
        }
    }

    /** A body is charged twice, even one that is below the threshold for small requests. */
    @ParameterizedTest
    @ValueSource(ints = {1, 8})
    void requestWhoseLastCommandIsBlockedHoldsNoBudget(int words) {
        String echo = "[\"ECHO\",\"" + "e".repeat(50_000) + "\"],";
        String body = "[" + echo.repeat(words) + "[\"SET\",\"k\",\"v\"],[\"BLPOP\",\"q\",0]]";
        try (HttpPeer waiting = rest.connect();
                HttpPeer other = rest.connect()) {
            waiting.send(HttpPeer.request("POST", "/pipeline", body, "Authorization: Bearer " + SingleNode.TOKEN));
            RestFixture.eventually("it waits", () -> rest.calls("BLPOP") == 1);
            assertThat(other.ask("GET", "/ping", "").status()).isEqualTo(200);
            assertThat(heldBytes()).isZero();

            other.ask("GET", "/rpush/q/a", "");

            assertThat(waiting.read().body())
                    .hasSizeGreaterThan(words * 50_000)
                    .endsWith("{\"result\":\"OK\"},{\"result\":[\"q\",\"a\"]}]");
        }
    }

    /** One database's clients may be paused for hours, which must not affect other databases. */
    @Test
    void requestBlockedForTooLongIsAbortedForOthers() throws Exception {
        AtomicLong millis = new AtomicLong(1);
        ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
        try (RestFixture timed = RestFixture.withRequestBudget(BUDGET_BYTES, RestFixture.limits(400, 60_000), millis);
                HttpPeer first = timed.connect();
                HttpPeer next = timed.connect()) {
            Clients others = timed.othersFrom(loop);
            others.pause(TimeUnit.HOURS.toMillis(1), false);
            first.send(REQUEST);
            RestFixture.eventually(
                    "the first has come",
                    () -> timed.node().router().requestBudget().heldBytes() == 2L * BODY.length());
            CompletableFuture<Void> sender = RestFixture.inBackground(() -> next.send(REQUEST));

            RestFixture.eventually("the first is answered", () -> {
                millis.addAndGet(100);
                return !first.isSilent();
            });

            assertThat(first.read().body())
                    .startsWith("[{\"error\":\"BUSY not run")
                    .doesNotContain("result");
            others.unpause();
            assertThat(next.read().body()).endsWith("{\"result\":\"PONG\"}]");
            RestFixture.await(sender);
        } finally {
            loop.shutdownNow();
        }
    }

    /** Otherwise the unread data of one stream would use up the window of the others. */
    @Test
    void streamsOfAConnectionWaitForBudgetTogether() {
        String body = "[\"ECHO\",\"" + "e".repeat(50_000) + "\"]";
        try (HttpPeer first = rest.connect();
                HttpPeer other = rest.connect();
                Http2Peer http = new Http2Peer(rest.server().address())) {
            first.send(REQUEST.substring(0, PART));
            RestFixture.eventually("the first is let in", () -> heldBytes() > 0);
            int longOne = http.open(
                    "POST",
                    "/",
                    Http2Peer.END_HEADERS,
                    "authorization: Bearer " + SingleNode.TOKEN,
                    "content-length: " + body.length());
            http.data(longOne, body.substring(0, PART), false);
            pings(other);
            http.data(longOne, body.substring(PART), true);
            int shortOne = http.request("GET", "/ping", "");
            pings(other);
            assertThat(rest.calls("ECHO")).isZero();

            first.send(REQUEST.substring(PART));

            assertThat(first.read().status()).isEqualTo(200);
            assertThat(http.answer(longOne).body()).hasSize(50_000 + 13);
            assertThat(http.answer(shortOne).status()).isEqualTo(200);
        }
        assertThat(heldBytes()).isZero();
    }
}
