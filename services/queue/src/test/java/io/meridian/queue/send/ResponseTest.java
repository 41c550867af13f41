// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import static io.meridian.queue.send.ScriptedReceiver.OK;
import static io.meridian.queue.send.ScriptedReceiver.always;
import static io.meridian.queue.send.SenderFixture.delivery;
import static io.meridian.queue.send.SenderFixture.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Attempt.Outcome;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.Target;
import io.meridian.engine.queue.model.WorkflowLink;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** How the sender reads and bounds responses. */
@Timeout(120)
final class ResponseTest {
    private static final String CHUNKED = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";

    @RegisterExtension
    final SenderFixture fixture = new SenderFixture();

    @Test
    void everyFramingIsRead() throws Exception {
        for (String response : List.of(
                OK,
                CHUNKED + "1\r\no\r\n1\r\nk\r\n0\r\nTrailing: yes\r\n\r\n",
                "HTTP/1.0 200 OK\r\n\r\nok",
                "HTTP/1.1 200 OK\r\n\r\nok",
                "HTTP/1.1 200\nContent-Length: 2\n\nok",
                "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nContent-Length: 2\r\n\r\nok",
                "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n",
                "HTTP/1.1 200 OK\r\nX-Odd: a\u0001b\u007f\r\nContent-Length: 2\r\n\r\nok",
                "HTTP/1.1 102 Processing\r\n\r\n".repeat(1_001) + OK,
                "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n" + OK)) {
            Attempt attempt = answeredBy(response);
            assertThat(attempt.outcome()).as(response).isEqualTo(Outcome.DELIVERED);
            assertThat(attempt.response().body()).as(response).hasToString("ok");
            assertThat(attempt.response().isBodyCut()).as(response).isFalse();
        }
    }

    @Test
    void responsesWithoutABodyKeepTheConnection() throws Exception {
        ScriptedReceiver receiver = fixture.receiver(peer -> peer.read()
                .write("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n")
                .read()
                .write("HTTP/1.1 204 No Content\r\n\r\n")
                .read()
                .write("HTTP/1.1 304 Not Modified\r\nContent-Length: 9\r\n\r\n")
                .awaitClose());
        MessageSpec head = MessageSpec.of(new Target(receiver.url(), "HEAD", List.of(), 0, 0, ""), Bytes.EMPTY);
        assertThat(fixture.send(head).response().status()).isEqualTo(200);
        assertThat(fixture.send(receiver.url()).response().status()).isEqualTo(204);
        assertThat(fixture.send(receiver.url()).response().status()).isEqualTo(304);
    }

    @Test
    void aSuccessfulStatusCountsWhateverFollowsIt() throws Exception {
        for (String rest : List.of(
                "Content-Le",
                "Content-Length: two\r\n\r\nok",
                "Big: " + "x".repeat(Connection.HEADER_BYTES_MAX) + "\r\n\r\n")) {
            assertThat(answeredBy("HTTP/1.1 200 OK\r\n" + rest).outcome()).isEqualTo(Outcome.DELIVERED);
        }
    }

    @Test
    void aMalformedResponseIsAFailedAttempt() throws Exception {
        for (String response : List.of(
                "-ERR unknown command\r\n",
                "HTTP/1.1 500 Error\r\nContent-Le",
                "HTTP/1.1 500 Error\r\nBig: " + "x".repeat(Connection.HEADER_BYTES_MAX) + "\r\n\r\n",
                "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n\r\n")) {
            Attempt attempt = answeredBy(response);
            assertThat(attempt.outcome()).isEqualTo(Outcome.RETRYABLE);
            assertThat(attempt.response().status()).isZero();
            assertThat(attempt.response().error()).isNotEmpty().doesNotContain("ERR");
        }
    }

    @Test
    void aSurplusResponseIsNotTakenForThatOfTheNextRequest() throws Exception {
        ScriptedReceiver receiver = fixture.receiver(always("HTTP/1.1 500 Error\r\nContent-Length: 0\r\n\r\n" + OK));
        assertThat(fixture.send(receiver.url()).response().status()).isEqualTo(500);
        assertThat(fixture.send(receiver.url()).response().status()).isEqualTo(500);
    }

    @Test
    void aLongAndSlowResponseIsReadToItsEnd() throws Exception {
        fixture.drainMillis = 1;
        String chunk = "100000\r\n" + "x".repeat(1 << 20) + "\r\n";
        ScriptedReceiver receiver = fixture.receiver(
                always(CHUNKED + chunk.repeat(QueueLimits.INITIAL.messageBytes() / (1 << 20) + 2) + "0\r\n\r\n"));
        assertThat(fixture.send(delivery(message(receiver.url()), 0, false)).outcome())
                .isEqualTo(Outcome.DELIVERED);
        Attempt kept = fixture.send(receiver.url());
        assertThat(kept.response().isBodyCut()).isTrue();
        assertThat(kept.response().body().length()).isEqualTo(QueueLimits.INITIAL.messageBytes());
        assertThat(receiver.connections())
                .as("only a complete response keeps its connection")
                .isEqualTo(1);
    }

    @Test
    void aStalledResponseLastsUntilTheTimeoutAndIsDelivered() throws Exception {
        fixture.drainMillis = 20;
        ScriptedReceiver receiver = fixture.receiver(
                peer -> peer.read().write(CHUNKED + "1\r\no\r\n").awaitClose());
        MessageSpec spec = MessageSpec.of(new Target(receiver.url(), "POST", List.of(), 3_000, 0, ""), Bytes.EMPTY);
        long startNanos = System.nanoTime();
        assertThat(fixture.send(delivery(spec, 0, false)).outcome()).isEqualTo(Outcome.DELIVERED);
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofMillis(2_900));
        assertThat(receiver.ended.take()).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void anAbortedStreamIsNeitherDeliveredNorRepeated() throws Exception {
        CountDownLatch hasStatus = new CountDownLatch(1);
        ScriptedReceiver receiver = fixture.receiver(peer -> {
            peer.socket.setSendBufferSize(16 << 10);
            // No socket buffers this much, so the write returns only after the sender has read the status.
            peer.read().write("HTTP/1.1 200 OK\r\n\r\n" + "x".repeat(8 << 20));
            hasStatus.countDown();
            peer.awaitClose();
        });
        PendingAttempt pending = fixture.start("main", delivery(message(receiver.url()), 0, false));
        hasStatus.await();
        pending.abort();
        Attempt attempt = SenderFixture.await(pending);
        assertThat(attempt.outcome()).isEqualTo(Outcome.FATAL);
        assertThat(attempt.response().error()).contains("status 200");
    }

    @Test
    void endlessResponsesOfADatabaseShareARate() throws Exception {
        AtomicLong written = new AtomicLong();
        String chunk = "10000\r\n" + "x".repeat(1 << 16) + "\r\n";
        ScriptedReceiver receiver = fixture.receiver(peer -> {
            peer.socket.setSendBufferSize(64 << 10);
            peer.read().write(CHUNKED);
            while (true) {
                peer.write(chunk);
                written.addAndGet(chunk.length());
            }
        });
        MessageSpec spec = MessageSpec.of(new Target(receiver.url(), "POST", List.of(), 2_000, 0, ""), Bytes.EMPTY);
        List<PendingAttempt> all = IntStream.range(0, 4)
                .mapToObj(_ -> fixture.start("main", delivery(spec, 0, false)))
                .toList();
        assertThat(all.stream().map(SenderFixture::await)).allMatch(attempt -> attempt.outcome() == Outcome.DELIVERED);
        // Two seconds at 16 MiB/s, and what the sockets buffer.
        assertThat(written.get()).isLessThan(80L << 20);
    }

    @Test
    void aBrokenBodyFailsOnlyTheCallOfAWorkflow() throws Exception {
        ScriptedReceiver receiver = fixture.receiver(peer -> peer.read().write(CHUNKED + "1\r\no\r\n"));
        Attempt plain = fixture.send(receiver.url());
        assertThat(plain.outcome()).isEqualTo(Outcome.DELIVERED);
        assertThat(plain.response().isBodyCut()).isTrue();
        MessageSpec call = message(receiver.url()).withWorkflow(new WorkflowLink(1, WorkflowLink.Role.CALL, 1));
        assertThat(fixture.send(call).outcome()).isEqualTo(Outcome.RETRYABLE);
    }

    @Test
    void onlyAnExcerptOfAFailureIsKeptUnlessTheBodyIsNeeded() throws Exception {
        ScriptedReceiver receiver =
                fixture.receiver(always("HTTP/1.1 500 Error\r\nContent-Length: 9000\r\n\r\n" + "x".repeat(9_000)));
        DestinationResponse excerpt =
                fixture.send(delivery(message(receiver.url()), 0, false)).response();
        assertThat(excerpt.body().length()).isEqualTo(DestinationResponse.EXCERPT_BYTES);
        assertThat(fixture.send(receiver.url()).response().body().length()).isEqualTo(9_000);
        assertThat(receiver.connections()).isEqualTo(1);
    }

    @Test
    void responsesThatTogetherExceedTheBudgetAllArriveWhole() throws Exception {
        fixture.responseBytes = 100_000;
        ScriptedReceiver receiver =
                fixture.receiver(always("HTTP/1.1 200 OK\r\nContent-Length: 500000\r\n\r\n" + "x".repeat(500_000)));
        List<PendingAttempt> all = IntStream.range(0, 12)
                .mapToObj(i -> fixture.start("db" + i % 3, delivery(message(receiver.url()), 0, true)))
                .toList();
        all.forEach(pending -> {
            var _ = pending.attempt().thenRun(pending::release);
        });
        assertThat(all.stream().map(SenderFixture::await))
                .allMatch(attempt -> attempt.response().body().length() == 500_000);
    }

    @Test
    void stalledResponsesThatFillTheBudgetStarveNoOtherDatabase() throws Exception {
        fixture.responseBytes = 400_000;
        fixture.drainMillis = 500;
        String head = "HTTP/1.1 200 OK\r\nContent-Length: 200000\r\n\r\n";
        ScriptedReceiver stalling = fixture.receiver(
                peer -> peer.read().write(head + "x".repeat(150_000)).awaitClose());
        ScriptedReceiver quick = fixture.receiver(always(head + "x".repeat(200_000)));
        for (int i = 0; i < 12; i++) {
            PendingAttempt stalled = fixture.start("slow" + i % 4, delivery(message(stalling.url()), 0, true));
            var _ = stalled.attempt().thenRun(stalled::release);
            stalling.requests.take();
        }

        for (int i = 0; i < 3; i++) {
            assertThat(fixture.send(quick.url()).response().body().length()).isEqualTo(200_000);
        }
    }

    @Test
    void aResponseHoldsItsMemoryUntilItIsReleased() throws Exception {
        fixture.responseBytes = 4 << 20;
        ScriptedReceiver receiver =
                fixture.receiver(always("HTTP/1.1 200 OK\r\nContent-Length: 2000000\r\n\r\n" + "x".repeat(2_000_000)));
        Delivery delivery = delivery(message(receiver.url()), 0, true);
        PendingAttempt first = fixture.start("main", delivery);
        first.attempt().join();
        PendingAttempt second = fixture.start("main", delivery);
        assertThat(SenderFixture.await(fixture.start("other", delivery))
                        .response()
                        .body()
                        .length())
                .isEqualTo(2_000_000);
        assertThat(second.attempt()).isNotDone();

        first.release();
        assertThat(SenderFixture.await(second).response().body().length()).isEqualTo(2_000_000);
    }

    @Test
    void aResponseCountsEvenIfTheReceiverDoesNotReadTheBody() throws Exception {
        ScriptedReceiver receiver = fixture.receiver(peer -> {
            peer.readHead();
            peer.write("HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n");
        });
        MessageSpec large = message(receiver.url()).withBody(Bytes.of(new byte[8 << 20]));
        assertThat(fixture.send(large).response().status()).isEqualTo(413);
    }

    private Attempt answeredBy(String response) throws Exception {
        return fixture.send(
                fixture.receiver(peer -> peer.read().write(response)).url());
    }

    @Test
    void aResponseAboveTheLimitFailsTheCallOfAWorkflow() throws Exception {
        int length = QueueLimits.INITIAL.messageBytes() + 1;
        ScriptedReceiver receiver = fixture.receiver(
                always("HTTP/1.1 200 OK\r\nContent-Length: " + length + "\r\n\r\n" + "x".repeat(length)));

        Attempt attempt =
                fixture.send(message(receiver.url()).withWorkflow(new WorkflowLink(1, WorkflowLink.Role.CALL, 1)));

        assertThat(attempt.outcome()).isEqualTo(Outcome.FATAL);
        assertThat(attempt.response().error()).contains("longer than");
    }
}
