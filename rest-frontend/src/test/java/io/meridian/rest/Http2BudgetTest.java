// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.rest.message.RestLimits;
import io.meridian.router.testing.SingleNode;
import io.meridian.testkit.Await;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Error;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The bounds on requests, replies and responses for an HTTP/2 client that reads late or never. */
@Timeout(60)
class Http2BudgetTest {
    private static final int WHOLE = Http2Peer.END_HEADERS | Http2Peer.END_STREAM;
    private static final String TOKEN = "authorization: Bearer " + SingleNode.TOKEN;
    private static final RestLimits LONG_BODIES =
            new RestLimits(2_000_000, 2_000_000, 16_000_000, 4096, 50, 10, 60_000, 60_000);

    private final RestFixture rest = RestFixture.start();
    private final Http2Peer http = connect();

    @AfterEach
    void stop() {
        http.close();
        rest.close();
    }

    private Http2Peer connect() {
        return new Http2Peer(rest.server().address());
    }

    /** The client's window is 64 KiB, so almost nothing of these responses is sent. */
    @Test
    void noMoreResponsesAreBuiltForAClientThatDoesNotRead() {
        http.ask("POST", "/set/k", "v".repeat(90_000));
        try (Http2Peer idle = connect().withholdWindow()) {
            for (int i = 0; i < 90; i++) {
                idle.request("GET", "/get/k", "");
            }
            RestFixture.eventually("some", () -> rest.calls("GET") >= 12);
            for (int i = 0; i < 50; i++) {
                assertThat(http.ask("GET", "/ping", "").status()).isEqualTo(200);
            }
            assertThat(rest.calls("GET")).isLessThan(20);
        }
        RestFixture.eventually("closed", () -> rest.server().connections() == 1);
    }

    /**
     * All requests run together behind a held write, and finish together. They are writes, so they must be answered.
     */
    @Test
    void repliesAreEncodedOnlyAsFastAsTheClientReads() {
        http.ask("POST", "/set/k", "v".repeat(90_000));
        rest.node().replica().hold();
        try (Http2Peer slow = connect().withholdWindow()) {
            int[] streams = new int[60];
            for (int i = 0; i < streams.length; i++) {
                streams[i] = slow.request(
                        "POST", "/pipeline", "[[\"SET\",\"n\",1],[\"GETEX\",\"k\"]]", "upstash-response-format: resp2");
            }
            RestFixture.eventually("all run", () -> rest.calls("GETEX") == streams.length);
            rest.node().replica().release();
            RestFixture.eventually("some", () -> rest.respAnswers() >= 11);
            for (int i = 0; i < 50; i++) {
                assertThat(http.ask("GET", "/ping", "").status()).isEqualTo(200);
            }
            assertThat(rest.respAnswers()).isLessThan(20);

            slow.grantWindow(streams);
            for (int stream : streams) {
                assertThat(slow.answer(stream).body()).hasSize(5 + 8 + 90_000 + 2);
            }
        }
    }

    /** Like the previous test, but with reads. Those that do not fit into the shared budget must be retried. */
    @Test
    void pendingRepliesShareOneLimit() {
        http.ask("POST", "/set/k", "v".repeat(90_000));
        rest.node().replica().hold();
        String refused = "+OK\r\n-BUSY the total size of this connection's pending replies is too large. Limit: "
                + RestFixture.BODY_MAX + " bytes\r\n";
        try (Http2Peer slow = connect().withholdWindow()) {
            int[] streams = new int[60];
            String body = "[[\"SET\",\"n\",1],[\"GET\",\"k\"]]";
            Arrays.setAll(streams, i -> slow.request("POST", "/pipeline", body, "upstash-response-format: resp2"));
            RestFixture.eventually("all run", () -> rest.calls("GET") == streams.length);
            rest.node().replica().release();
            // This write is applied after all of them.
            assertThat(http.ask("GET", "/incr/m", "").status()).isEqualTo(200);

            slow.grantWindow(streams);
            int whole = 0;
            for (int stream : streams) {
                String answer = slow.answer(stream).body();
                if (answer.length() > 90_000) {
                    whole++;
                } else {
                    assertThat(answer).isEqualTo(refused);
                }
            }
            assertThat(whole).isBetween(20, 30);
            assertThat(slow.ask("GET", "/get/k", "").body()).hasSize(90_000 + 13);
        }
    }

    /** Each read is followed by a held write, so no response can be built yet. */
    @Test
    void pendingRepliesDelayFurtherRequests() {
        RestLimits limits = new RestLimits(100_000, 100_000, 16_000_000, 4096, 50, 10, 60_000, 60_000);
        try (RestFixture large = new RestFixture(limits);
                Http2Peer busy = new Http2Peer(large.server().address());
                Http2Peer other = new Http2Peer(large.server().address())) {
            other.ask("POST", "/set/k", "v".repeat(90_000));
            large.node().replica().hold();
            int[] streams = new int[60];
            String body = "[[\"GET\",\"k\"],[\"SET\",\"n\",1]]";
            Arrays.setAll(streams, i -> busy.request("POST", "/pipeline", body, "upstash-response-format: resp2"));
            RestFixture.eventually("some", () -> large.calls("GET") >= 12);
            for (int i = 0; i < 50; i++) {
                assertThat(other.ask("GET", "/ping", "").status()).isEqualTo(200);
            }
            assertThat(large.calls("GET")).isLessThan(20);
            large.node().replica().release();

            for (int stream : streams) {
                assertThat(busy.answer(stream).body()).hasSize(8 + 90_000 + 2 + 5);
            }
        }
    }

    /** The request that unblocks it may use the same connection. */
    @Test
    void repliesOfABlockedRequestDelayNoOne() {
        try (RestFixture large = new RestFixture(LONG_BODIES);
                Http2Peer client = new Http2Peer(large.server().address())) {
            client.ask("POST", "/set/k", "v".repeat(1_200_000));
            int waiting = client.request("POST", "/pipeline", "[[\"GET\",\"k\"],[\"BLPOP\",\"q\",0]]");
            client.roundTrips();

            assertThat(client.ask("GET", "/rpush/q/a", "").status()).isEqualTo(200);
            assertThat(client.answer(waiting).body()).endsWith("{\"result\":[\"q\",\"a\"]}]");
        }
    }

    /** The window holds 64 KiB of them, and the rest falls under the limit for unauthenticated responses. */
    @Test
    void healthResponsesAlsoWaitForBudget() {
        try (Http2Peer slow = connect().withholdWindow()) {
            int[] streams = new int[90];
            Arrays.setAll(streams, i -> slow.open("GET", "/livez?late", WHOLE));
            RestFixture.eventually("asked", () -> rest.lateReports() == streams.length);
            rest.sendLateReports();
            RestFixture.eventually("the budget is used", () -> {
                slow.roundTrips();
                return slow.startedResponses() >= 16;
            });
            slow.roundTrips();
            assertThat(slow.startedResponses()).isLessThanOrEqualTo(30);

            slow.grantWindow(streams);
            for (int stream : streams) {
                assertThat(slow.answer(stream).body()).isEqualTo(RestFixture.LATE_REPORT);
            }
        }
    }

    @Test
    void noResponseIsBuiltForAStreamThatWasReset() {
        http.ask("POST", "/set/k", "v".repeat(90_000));
        rest.node().replica().hold();
        try (Http2Peer slow = connect().withholdWindow()) {
            int[] streams = new int[20];
            int[] dropped = new int[40];
            String body = "[[\"SET\",\"n\",1],[\"GET\",\"k\"]]";
            Arrays.setAll(streams, i -> slow.request("POST", "/pipeline", body, "upstash-response-format: resp2"));
            Arrays.setAll(dropped, i -> slow.request("POST", "/pipeline", body, "upstash-response-format: resp2"));
            RestFixture.eventually("all run", () -> rest.calls("GET") == streams.length + dropped.length);
            byte[] cancel =
                    Unpooled.buffer(4).writeInt((int) Http2Error.CANCEL.code()).array();
            for (int stream : dropped) {
                slow.frame(Http2Peer.RST_STREAM, 0, stream, cancel);
            }
            assertThat(slow.ask("GET", "/ping", "").status()).isEqualTo(200);
            rest.node().replica().release();

            slow.grantWindow(streams);
            for (int stream : streams) {
                assertThat(slow.answer(stream).body()).hasSize(5 + 8 + 90_000 + 2);
            }
            assertThat(rest.respAnswers()).isEqualTo(streams.length);
        }
    }

    /** Only a warm JVM fills the socket's buffers before the client is disconnected. */
    @RepeatedTest(3)
    void unauthenticatedClientThatDoesNotReadHasABoundedBuffer() {
        CompletableFuture<Void> writer;
        try (Http2Peer unauthenticated = connect()) {
            writer = RestFixture.inBackground(() -> assertThatThrownBy(() -> {
                        while (true) {
                            ByteBuf many = Unpooled.buffer();
                            for (int i = 0; i < 200; i++) {
                                byte[] head = unauthenticated.block("GET", "/get/k");
                                many.writeBytes(
                                        Http2Peer.framed(Http2Peer.HEADERS, WHOLE, unauthenticated.nextStream(), head));
                            }
                            unauthenticated.send(Arrays.copyOf(many.array(), many.readableBytes()));
                        }
                    })
                    .isInstanceOf(UncheckedIOException.class));
            // Its responses take at most 64 KiB. It is disconnected once 200 resets of about 110 bytes join them.
            Await.until("the client is disconnected", () -> {
                assertThat(http.ask("GET", "/ping", "").status()).isEqualTo(200);
                assertThat(rest.server().unsentBytesMax()).isLessThan(96 * 1024);
                return writer.isDone();
            });
        }
        RestFixture.await(writer);
        RestFixture.eventually("closed", () -> rest.server().connections() == 1);
    }

    /** The stream that would have resumed reading no longer exists. */
    @Test
    void readingResumesAfterAWaitingStreamIsReset() {
        byte[] cancel =
                Unpooled.buffer(4).writeInt((int) Http2Error.CANCEL.code()).array();
        try (RestFixture large = RestFixture.withRequestBudget(4_000_000, LONG_BODIES);
                Http2Peer other = new Http2Peer(large.server().address());
                Http2Peer slow = new Http2Peer(large.server().address()).withholdWindow()) {
            int[] reads = unreadResponses(large, other, slow);
            int upload = uploadThatWaits(large, slow);
            slow.frame(Http2Peer.RST_STREAM, 0, upload, cancel);
            for (int read : reads) {
                slow.frame(Http2Peer.RST_STREAM, 0, read, cancel);
            }
            slow.grantWindow();
            slow.roundTrips();

            HttpPeer first = announced(large, 1_900_000);
            exceedBudget(other, slow);
            first.close();

            assertThat(slow.ask("GET", "/ping", "").status()).isEqualTo(200);
        }
    }

    /** The client grants window for its responses while the connection waits for budget for another body. */
    @Test
    void readingContinuesWhileAnUploadWaitsForResponsesToBeRead() {
        try (RestFixture large = RestFixture.withRequestBudget(4_000_000, LONG_BODIES);
                Http2Peer other = new Http2Peer(large.server().address());
                Http2Peer slow = new Http2Peer(large.server().address()).withholdWindow()) {
            int[] reads = unreadResponses(large, other, slow);
            HttpPeer first = announced(large, 700_000);
            int upload = uploadThatWaits(large, slow);
            exceedBudget(other, slow);
            first.close();

            slow.grantWindow(reads);
            for (int read : reads) {
                assertThat(slow.answer(read).status()).isEqualTo(200);
            }
            assertThat(slow.answer(upload).status()).isEqualTo(200);
        }
    }

    /** Sends enough reads to keep the next request from starting. */
    private static int[] unreadResponses(RestFixture large, Http2Peer other, Http2Peer slow) {
        other.ask("POST", "/set/k", "v".repeat(60_000));
        int[] reads = new int[20];
        Arrays.setAll(reads, i -> slow.request("GET", "/get/k", ""));
        RestFixture.eventually("no more are made", () -> large.calls("GET") >= 17);
        slow.roundTrips();
        return reads;
    }

    /** Its body is larger than the request queue of an HTTP/1.1 connection allows. */
    private static int uploadThatWaits(RestFixture large, Http2Peer slow) {
        int upload = slow.open("POST", "/set/l", Http2Peer.END_HEADERS, TOKEN, "content-length: 1200000");
        for (int i = 0; i < 40; i++) {
            slow.data(upload, "v".repeat(30_000), i == 39);
            slow.roundTrips();
        }
        assertThat(large.calls("SET")).isEqualTo(1);
        return upload;
    }

    /** Another client reserves budget for a body that it never finishes. */
    private static HttpPeer announced(RestFixture large, int length) {
        HttpPeer peer = new HttpPeer(large.server().address())
                .send("POST /set/x HTTP/1.1\r\nHost: x\r\n" + TOKEN + "\r\nContent-Length: " + length + "\r\n\r\nv");
        RestFixture.eventually(
                "held", () -> large.node().router().requestBudget().heldBytes() >= 2L * length);
        return peer;
    }

    /** Announces a body that exceeds the free budget, and waits until the node has read its head. */
    private static void exceedBudget(Http2Peer other, Http2Peer slow) {
        var _ = slow.open("POST", "/set/m", Http2Peer.END_HEADERS, TOKEN, "content-length: 600000");
        for (int i = 0; i < 50; i++) {
            assertThat(other.ask("GET", "/ping", "").status()).isEqualTo(200);
        }
    }
}
