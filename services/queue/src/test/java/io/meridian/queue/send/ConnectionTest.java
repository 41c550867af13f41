// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import static io.meridian.queue.send.ScriptedReceiver.OK;
import static io.meridian.queue.send.ScriptedReceiver.always;
import static io.meridian.queue.send.SenderFixture.CLAIM;
import static io.meridian.queue.send.SenderFixture.await;
import static io.meridian.queue.send.SenderFixture.delivery;
import static io.meridian.queue.send.SenderFixture.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Attempt.Outcome;
import io.meridian.engine.queue.model.Target;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** How the sender opens, reuses and gives up connections. */
@Timeout(120)
final class ConnectionTest {
    @RegisterExtension
    final SenderFixture fixture = new SenderFixture();

    @Test
    void aConnectionIsReusedOnlyByItsDatabaseAndHostName() throws Exception {
        ScriptedReceiver receiver = fixture.receiver(always(OK));
        for (int i = 0; i < 3; i++) {
            assertThat(fixture.send(receiver.url()).outcome()).isEqualTo(Outcome.DELIVERED);
        }
        assertThat(receiver.connections()).isEqualTo(1);
        await(fixture.start("other", delivery(message(receiver.url()), 0, false)));
        fixture.send("http://localhost:" + receiver.port());
        assertThat(receiver.connections()).isEqualTo(3);
    }

    @Test
    void aPooledConnectionIsCheckedAgainstTheCurrentRules() throws Exception {
        ScriptedReceiver receiver = fixture.receiver(always(OK));
        fixture.send(receiver.url());
        fixture.rules = List.of("no-public");
        assertThat(fixture.send(receiver.url()).outcome()).isEqualTo(Outcome.FATAL);
        assertThat(receiver.ended.take()).isEqualTo(1);
        assertThat(receiver.requests).hasSize(1);
    }

    @Test
    void aRefusalIsFatalAndDoesNotRevealTheAddress() throws Exception {
        ScriptedReceiver receiver = fixture.receiver(always(OK));
        fixture.rules = List.of("hooks.test", "no-public");
        fixture.names.put("hooks.test", List.of(ScriptedReceiver.ADDRESS));
        fixture.cluster = (_, port) -> port == receiver.port();
        Attempt attempt = fixture.send("http://hooks.test:" + receiver.port());
        assertThat(attempt.outcome()).isEqualTo(Outcome.FATAL);
        assertThat(attempt.response().error())
                .contains("hooks.test", "not allowed")
                .doesNotContain("127.0.0.1");
        assertThat(receiver.connections()).isZero();
    }

    @Test
    void anUnknownNameIsRetried() {
        fixture.rules = List.of("*.test", "no-public");
        Attempt attempt = fixture.send("http://missing.test");
        assertThat(attempt.outcome()).isEqualTo(Outcome.RETRYABLE);
        assertThat(attempt.response().error()).isEqualTo("cannot resolve missing.test: no such host");
    }

    @Test
    void theNextAddressIsTriedIfOneRefusesTheConnection() throws Exception {
        ScriptedReceiver receiver = fixture.receiver(always(OK));
        InetAddress refusing = InetAddress.ofLiteral("127.0.0.2");
        // A socket that is bound and does not listen refuses connections.
        try (Socket dead = new Socket()) {
            dead.bind(new InetSocketAddress(refusing, receiver.port()));
            fixture.rules = List.of("*.test", "no-public");
            fixture.names.put("two.test", List.of(refusing, ScriptedReceiver.ADDRESS));
            fixture.names.put("one.test", List.of(refusing));
            assertThat(fixture.send("http://two.test:" + receiver.port()).outcome())
                    .isEqualTo(Outcome.DELIVERED);
            Attempt failed = fixture.send("http://one.test:" + receiver.port());
            assertThat(failed.outcome()).isEqualTo(Outcome.RETRYABLE);
            assertThat(failed.response().error())
                    .isEqualTo("cannot connect to one.test:" + receiver.port() + ": connection refused");
        }
    }

    /** Linux drops the connection requests that a listener's full backlog has no room for. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aListenerThatAcceptsNothingTimesTheConnectionOut() throws Exception {
        fixture.connectMillis = 200;
        try (ServerSocket listener = new ServerSocket(0, 1, ScriptedReceiver.ADDRESS);
                Socket _ = new Socket(ScriptedReceiver.ADDRESS, listener.getLocalPort());
                Socket _ = new Socket(ScriptedReceiver.ADDRESS, listener.getLocalPort())) {
            String authority = "127.0.0.1:" + listener.getLocalPort();
            Attempt attempt = fixture.send("http://" + authority);
            assertThat(attempt.outcome()).isEqualTo(Outcome.RETRYABLE);
            assertThat(attempt.response().error()).isEqualTo("cannot connect to " + authority + ": timed out");
        }
    }

    @Test
    @Tag("long")
    void aDatabaseKeepsABoundedNumberOfIdleConnections() throws Exception {
        fixture.idleMillis = 3_600_000;
        int count = ConnectionPool.PER_DATABASE_MAX + 1;
        CyclicBarrier allArrived = new CyclicBarrier(count);
        ScriptedReceiver receiver = fixture.receiver(peer -> {
            while (true) {
                peer.read();
                allArrived.await();
                peer.write(OK);
            }
        });
        for (int round = 0; round < 2; round++) {
            IntStream.range(0, count)
                    .mapToObj(_ -> fixture.start("main", delivery(message(receiver.url()), 0, false)))
                    .toList()
                    .forEach(SenderFixture::await);
        }
        assertThat(receiver.connections()).isEqualTo(count + 1);
    }

    @Test
    @Tag("long")
    void aFullPoolClosesItsOldestConnection() throws Exception {
        fixture.idleMillis = 3_600_000;
        ScriptedReceiver receiver = fixture.receiver(always(OK));
        // "Aa" and "BB" have the same hash code, so all these databases have the same event loop and pool.
        IntFunction<String> database =
                i -> Integer.toBinaryString(1 << 16 | i).replace("0", "Aa").replace("1", "BB");
        IntStream.concat(IntStream.rangeClosed(0, ConnectionPool.TOTAL_MAX), IntStream.of(1))
                .forEach(i -> await(fixture.start(database.apply(i), delivery(message(receiver.url()), 0, false))));
        assertThat(receiver.ended.take()).isEqualTo(1);
        assertThat(receiver.connections()).isEqualTo(ConnectionPool.TOTAL_MAX + 1);
    }

    @Test
    void aRequestThatCrossesTheCloseOfAnIdleConnectionIsSentAgainAtOnce() throws Exception {
        for (String farewell : List.of("", "HTTP/1.1 408 Request Timeout\r\nConnection: close\r\n\r\n")) {
            ScriptedReceiver receiver = fixture.receiver(peer -> {
                peer.read().write(OK).readHead();
                peer.write(farewell);
            });
            fixture.send(receiver.url());
            assertThat(fixture.send(receiver.url()).outcome()).isEqualTo(Outcome.DELIVERED);
            assertThat(receiver.connections()).isEqualTo(2);
        }
    }

    @Test
    void aRequestIsSentAgainAtMostOnce() throws Exception {
        ScriptedReceiver receiver = fixture.receiver(peer -> {
            if (peer.read().number == 1) {
                peer.write(OK).read();
            }
        });
        fixture.send(receiver.url());
        assertThat(fixture.send(receiver.url()).outcome()).isEqualTo(Outcome.RETRYABLE);
        assertThat(receiver.connections()).isEqualTo(2);
    }

    @Test
    void aRequestIsNotSentAgainOnceItsResponseHasBegun() throws Exception {
        ScriptedReceiver receiver =
                fixture.receiver(peer -> peer.read().write(OK).read().write("HTTP/1."));
        fixture.send(receiver.url());
        assertThat(fixture.send(receiver.url()).outcome()).isEqualTo(Outcome.RETRYABLE);
        assertThat(receiver.connections()).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void aRequestIsNotSentAgainIfTheReceiverFailedWhileItWorked() throws Exception {
        ScriptedReceiver receiver = fixture.receiver(peer -> {
            peer.read().write(OK).read().socket.setSoTimeout(3_000);
            peer.awaitClose();
        });
        fixture.send(receiver.url());
        assertThat(fixture.send(receiver.url()).outcome()).isEqualTo(Outcome.RETRYABLE);
        assertThat(receiver.connections()).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void anIdleConnectionIsClosedBeforeTheTimeThatTheReceiverNames() throws Exception {
        fixture.idleMillis = 3_600_000;
        ScriptedReceiver receiver = fixture.receiver(always("HTTP/1.1 204 OK\r\nKeep-Alive: timeout=2\r\n\r\n"));
        fixture.send(receiver.url());
        assertThat(receiver.ended.take()).isEqualTo(1);
    }

    @Test
    void aSilentReceiverTimesOut() throws Exception {
        ScriptedReceiver receiver = fixture.receiver(peer -> peer.awaitClose());
        Attempt attempt =
                fixture.send(message("").withTarget(new Target(receiver.url(), "POST", List.of(), 100, 3, "")));
        assertThat(attempt.outcome()).isEqualTo(Outcome.RETRYABLE);
        assertThat(attempt.response().status()).isZero();
        assertThat(attempt.response().error()).contains("timeout of 100 ms");
    }

    @Test
    @Tag("long")
    void aReceiverThatReadsAndHangsHoldsNoBody() throws Exception {
        ScriptedReceiver receiver = fixture.receiver(peer -> peer.read().awaitClose());
        PendingAttempt pending = fixture.start("main", delivery(message(receiver.url()), 0, false));
        pending.bodyDropped().get();
        assertThat(pending.attempt()).isNotDone();
    }

    @Test
    @Tag("long")
    void aReceiverThatStopsReadingFailsTheAttempt() throws Exception {
        fixture.stallMillis = 100;
        CountDownLatch done = new CountDownLatch(1);
        ScriptedReceiver receiver = fixture.receiver(_ -> done.await());
        Attempt attempt = fixture.send(message(receiver.url()).withBody(Bytes.of(new byte[60 << 20])));
        done.countDown();
        assertThat(attempt.outcome()).isEqualTo(Outcome.RETRYABLE);
        assertThat(attempt.response().error()).contains("has not read the request");
    }

    @Test
    void anUnreadRequestCanBeFailed() throws Exception {
        CountDownLatch done = new CountDownLatch(1);
        ScriptedReceiver receiver = fixture.receiver(_ -> done.await());
        PendingAttempt unread = fixture.start(
                "main", delivery(message(receiver.url()).withBody(Bytes.of(new byte[20 << 20])), 0, false));

        unread.failUnlessWritten("too slow");

        Attempt attempt = await(unread);
        done.countDown();
        assertThat(attempt.outcome()).isEqualTo(Outcome.RETRYABLE);
        assertThat(attempt.response().error()).isEqualTo("too slow");
    }

    @Test
    void abortAndCloseReturnTheMessage() throws Exception {
        ScriptedReceiver receiver = fixture.receiver(peer -> peer.read().awaitClose());
        PendingAttempt aborted = fixture.start("main", delivery(message(receiver.url()), 0, false));
        PendingAttempt closed = fixture.start("main", delivery(message(receiver.url()), 0, false));
        receiver.requests.take();
        receiver.requests.take();
        aborted.abort();
        assertThat(await(aborted)).isEqualTo(Attempt.returned(CLAIM, 0));
        receiver.ended.take();
        assertThat(closed.attempt()).isNotDone();

        fixture.sender().close();
        assertThat(closed.attempt()).isCompletedWithValue(Attempt.returned(CLAIM, 0));
        assertThat(fixture.send(receiver.url())).isEqualTo(Attempt.returned(CLAIM, 0));
    }
}
