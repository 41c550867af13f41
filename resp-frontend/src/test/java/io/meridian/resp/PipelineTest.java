// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Single-threaded clients that write a whole pipeline before they read the first reply. */
@Timeout(60)
class PipelineTest {
    private static final String LARGE = "v".repeat(1_000_000);
    private static final String LARGE_REPLY = "$1000000\r\n" + LARGE + "\r\n";

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    @Tag("long")
    void largeCommandsBehindLargeRepliesAreAccepted(int protocol) {
        int count = 30;
        try (RespFixture resp = RespFixture.open();
                RawClient client = resp.connect()) {
            client.lines("HELLO " + protocol, "SET k " + "0").readUntil("+OK\r\n");
            client.command("SET", "k", LARGE).readUntil("+OK\r\n");

            client.send("GET k\r\n".repeat(count)
                    + ("*3\r\n$3\r\nSET\r\n$1\r\nw\r\n$1000000\r\n" + LARGE + "\r\n").repeat(count) + "STRLEN w\r\n");

            for (int i = 0; i < count; i++) {
                assertThat(client.read(LARGE_REPLY.length()).equals(LARGE_REPLY))
                        .isTrue();
            }
            assertThat(client.readUntil(":1000000\r\n")).isEqualTo("+OK\r\n".repeat(count) + ":1000000\r\n");
        }
    }

    /** With this many keys, the keys of the next commands are prefetched before those commands are decoded. */
    @Test
    void prefetchingDoesNotChangeReplies() {
        int keys = 25_000;
        try (RespFixture resp = RespFixture.open();
                RawClient client = resp.connect()) {
            StringBuilder sent = new StringBuilder();
            StringBuilder expected = new StringBuilder();
            for (int i = 0; i < keys; i++) {
                sent.append("SET k")
                        .append(keys + i)
                        .append(' ')
                        .append(keys + i)
                        .append("\r\n");
            }
            client.send(sent.toString()).read("+OK\r\n".length() * keys);
            sent.setLength(0);
            for (int i = keys; i < 2 * keys + 100; i++) {
                sent.append("*2\r\n$3\r\nGET\r\n$6\r\nk").append(i).append("\r\n");
                expected.append(i < 2 * keys ? "$5\r\n" + i + "\r\n" : "$-1\r\n");
                if (i % 37 == 0) {
                    sent.append("PING\r\n*2\r\n$4\r\nECHO\r\n$0\r\n\r\n");
                    expected.append("+PONG\r\n$0\r\n\r\n");
                }
            }

            client.send(sent.toString());

            assertThat(client.read(expected.length()).contentEquals(expected)).isTrue();
            assertThat(resp.calls("GET")).isEqualTo(keys + 100);
        }
    }

    @Test
    @Tag("long")
    void manySmallCommandsAreAnsweredInOrder() {
        int count = 500_000;
        try (RespFixture resp = RespFixture.open();
                RawClient client = resp.connect()) {
            StringBuilder sent = new StringBuilder();
            StringBuilder expected = new StringBuilder();
            for (int i = 0; i < count; i++) {
                sent.append("ECHO number-").append(i).append("\r\n");
                String text = "number-" + i;
                expected.append('$')
                        .append(text.length())
                        .append("\r\n")
                        .append(text)
                        .append("\r\n");
            }

            client.send(sent.toString());

            assertThat(client.read(expected.length()).contentEquals(expected)).isTrue();
        }
    }

    /** The client half-closes after the pipeline, as "cat commands | nc" does. */
    @Test
    @Tag("long")
    void everyCommandIsAnsweredAfterAHalfClose() {
        int count = 30;
        try (RespFixture resp = RespFixture.open();
                RawClient client = resp.connect()) {
            client.command("SET", "k", LARGE).readUntil("+OK\r\n");
            client.send("GET k\r\nINCR n\r\n".repeat(count) + ("ECHO " + "e".repeat(60_000) + "\r\n").repeat(500));
            client.endInput();

            for (int i = 1; i <= count; i++) {
                assertThat(client.read(LARGE_REPLY.length()).equals(LARGE_REPLY))
                        .isTrue();
                assertThat(client.readLine()).isEqualTo(":" + i);
            }
            assertThat(client.readToEnd()).hasSize(500 * (8 + 60_000 + 2));
        }
    }

    /** One client's backlog is processed in small parts, with other clients in between. */
    @Test
    @Tag("long")
    void othersAreServedDuringALongPipeline() {
        int count = 1_000_000;
        try (RespFixture resp = RespFixture.open();
                RawClient client = resp.connect();
                RawClient other = resp.connect()) {
            client.command("SET", "k", "v".repeat(100_000)).readUntil("+OK\r\n");
            client.send("GET k\r\n".repeat(200) + "CLIENT REPLY OFF\r\n" + "ECHO e\r\n".repeat(count)
                    + "CLIENT REPLY ON\r\n");
            RespFixture.roundTrips(other, 10);
            long echoes = resp.calls("ECHO");
            assertThat(echoes).isZero();
            Thread reader = Thread.ofVirtual().start(() -> client.readUntil("+OK\r\n"));
            RespFixture.eventually("begun", () -> resp.calls("ECHO") > 0);

            int turns = 0;
            while (resp.calls("ECHO") < count) {
                RespFixture.roundTrips(other, 1);
                turns++;
            }

            assertThat(turns).isGreaterThan(20);
            RespFixture.eventually("all was read", () -> !reader.isAlive());
        }
    }

    @Test
    @Tag("long")
    void manyClientsAtOnceMayWriteBeforeTheyRead() {
        int connections = 20;
        int count = 8;
        // More than the socket buffers of both directions can hold.
        String pipeline = "GET k\r\n".repeat(count) + ("ECHO " + "e".repeat(60_000) + "\r\n").repeat(150);
        int expected = count * LARGE_REPLY.length() + 150 * (8 + 60_000 + 2);
        try (RespFixture resp = RespFixture.open()) {
            List<RawClient> clients = new ArrayList<>();
            for (int i = 0; i < connections; i++) {
                clients.add(resp.connect());
            }
            clients.getFirst().command("SET", "k", LARGE).readUntil("+OK\r\n");
            clients.forEach(client -> client.send(pipeline));
            for (RawClient client : clients) {
                assertThat(client.skip(expected)).isEqualTo(expected);
                client.close();
            }

            RespFixture.eventually("nothing waits", () -> resp.server().pendingInputBytes() == 0);
        }
    }
}
