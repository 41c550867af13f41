// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.meridian.bench.RunningRedis;
import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the open-loop generator against a real redis-server, and against a server that is slow to reply. */
class OpenLoopTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int KEYS = 1234;
    private static final int VALUE_BYTES = 20;

    @RegisterExtension
    private static final RunningRedis REDIS = new RunningRedis();

    private final NumberedKeys keys = new NumberedKeys(KEYS, VALUE_BYTES);

    @BeforeEach
    void writeTheKeys() throws IOException {
        try (RespClient client = RespClient.open(REDIS.target(), TIMEOUT)) {
            client.run("FLUSHALL");
            new NumberedKeys(100, VALUE_BYTES).write(client, 0);
            keys.write(client, 100);
        }
    }

    @Test
    void readsAndOverwritesEachKeyWithItsOwnValue() throws Exception {
        try (RespClient client = RespClient.open(REDIS.target(), TIMEOUT);
                OpenLoop loop = OpenLoop.start(List.of(
                        new OpenLoop.Flow(REDIS.target(), keys.reads(), 3, 5000, 1),
                        new OpenLoop.Flow(REDIS.target(), keys.overwrites(), 2, 5000, 10)))) {
            loop.startRecording();
            client.run("CONFIG", "RESETSTAT");
            Await.retry("500 reads", TIMEOUT, () -> Long.parseLong(client.info("stats", "keyspace_hits")) > 500);

            assertThat(loop.stop().flows()).hasSize(2).allMatch(flow -> flow.getTotalCount() > 0);
            assertThat(client.call("DBSIZE")).contains(Integer.toString(KEYS));
            assertThat(client.call("GET", Payloads.key(KEYS - 1))).contains("000000001233xxxxxxxx");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "SET key:000000000000 000000000001xxxxxxxx, wrong reply: $20 000000000001xxxxxxxx",
        "PING, wrong reply: $-1",
        "LPUSH key:000000000000 element, error reply: WRONGTYPE",
    })
    void aWrongReplyFailsTheRun(String command, String why) throws Exception {
        try (RespClient client = RespClient.open(REDIS.target(), TIMEOUT)) {
            client.run("FLUSHALL");
            client.run(command.split(" ", -1));
            Exchange reads = new NumberedKeys(1, VALUE_BYTES).reads();
            try (OpenLoop loop = OpenLoop.start(List.of(new OpenLoop.Flow(REDIS.target(), reads, 1, 1000, 1)))) {
                Await.retry("a failure", TIMEOUT, () -> catchThrowable(loop::requireRunning) != null);

                assertThatThrownBy(loop::stop)
                        .isInstanceOf(IOException.class)
                        .cause()
                        .hasMessageContaining(why);
            }
        }
    }

    @Test
    void sendsWithoutWaitingForRepliesAndAcceptsThemInPieces() throws Exception {
        Exchange reads = new NumberedKeys(1, VALUE_BYTES).reads();
        byte[] reply = "$20\r\n000000000000xxxxxxxx\r\n".getBytes(StandardCharsets.US_ASCII);
        int requests = 50;
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                OpenLoop loop = OpenLoop.start(
                        List.of(new OpenLoop.Flow(Target.open(server.getLocalPort()), reads, 1, 1000, 1)));
                Socket peer = server.accept()) {
            peer.setSoTimeout((int) TIMEOUT.toMillis());
            peer.setTcpNoDelay(true);

            peer.getInputStream().skipNBytes((long) requests * reads.requestBytes());
            for (int i = 0; i < requests * reply.length; i++) {
                peer.getOutputStream().write(reply[i % reply.length]);
            }
            peer.shutdownOutput();

            Await.retry("a failure", TIMEOUT, () -> catchThrowable(loop::requireRunning) != null);
            assertThatThrownBy(loop::stop).rootCause().hasMessage("the server closed a connection");
        }
    }
}
