// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.testkit.LinkSpeed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NetworkTest {
    private static final Route A_TO_B = new Route("a", "b");
    private static final int SILENCE_MILLIS = 100;

    private final InetAddress loopback = InetAddress.getLoopbackAddress();
    private final Network network = new Network(loopback);
    private final ServerSocket listener;
    private final Address proxied;

    NetworkTest() throws IOException {
        listener = new ServerSocket(0, 5, loopback);
        Address real = new Address(loopback.getHostAddress(), listener.getLocalPort());
        proxied = Objects.requireNonNull(network.seenBy("a", Map.of("b", real)).get("b"));
    }

    @AfterEach
    void close() throws IOException {
        network.close();
        listener.close();
    }

    private Socket connect() throws IOException {
        return new Socket(proxied.host(), proxied.port());
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static String receive(Socket socket, int length) throws IOException {
        return new String(socket.getInputStream().readNBytes(length), StandardCharsets.US_ASCII);
    }

    private static void assertSilence(Socket socket) throws IOException {
        socket.setSoTimeout(SILENCE_MILLIS);
        assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        socket.setSoTimeout(0);
    }

    @Test
    void nodeReachesItselfWithoutAProxy() throws IOException {
        Address own = new Address("127.0.0.1", 7);

        assertThat(network.seenBy("a", Map.of("a", own))).containsExactly(Map.entry("a", own));
    }

    @Test
    void dataAndEndOfStreamArriveInBothDirections() throws IOException {
        try (Socket caller = connect();
                Socket callee = listener.accept()) {
            send(caller, "there");
            send(callee, "back");
            assertThat(receive(callee, 5)).isEqualTo("there");
            assertThat(receive(caller, 4)).isEqualTo("back");

            caller.shutdownOutput();

            assertThat(callee.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void cutBlocksOneDirectionAndRestoreDeliversBufferedBytes() throws IOException {
        try (Socket caller = connect();
                Socket callee = listener.accept()) {
            network.cut(List.of(A_TO_B));
            send(caller, "late");
            send(callee, "back");

            assertThat(receive(caller, 4)).isEqualTo("back");
            assertSilence(callee);
            network.restore(List.of(A_TO_B));
            assertThat(receive(callee, 4)).isEqualTo("late");
        }
    }

    @Test
    void cutDelaysEndOfStreamToo() throws IOException {
        try (Socket caller = connect();
                Socket callee = listener.accept()) {
            network.cut(List.of(A_TO_B));
            caller.shutdownOutput();

            assertSilence(callee);
            network.restore(List.of(A_TO_B));
            assertThat(callee.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void connectingOverACutLinkWaitsForBothDirections() throws IOException {
        network.cut(List.of(A_TO_B.reverse()));
        try (Socket caller = connect()) {
            listener.setSoTimeout(SILENCE_MILLIS);
            assertThatThrownBy(listener::accept).isInstanceOf(SocketTimeoutException.class);
            assertSilence(caller);

            network.restore(List.of(A_TO_B.reverse()));

            listener.setSoTimeout(0);
            listener.accept().close();
            assertThat(caller.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void twoCutsNeedTwoRestores() throws IOException {
        network.cut(List.of(A_TO_B));
        network.cut(List.of(A_TO_B));
        network.restore(List.of(A_TO_B));
        listener.setSoTimeout(SILENCE_MILLIS);
        try (Socket _ = connect()) {
            assertThatThrownBy(listener::accept).isInstanceOf(SocketTimeoutException.class);
        }

        network.restore(List.of(A_TO_B));

        assertThatThrownBy(() -> network.restore(List.of(A_TO_B))).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void unreachableTargetClosesTheConnection() throws IOException {
        listener.close();

        try (Socket caller = connect()) {
            assertThat(caller.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void bandwidthIsSharedByAllConnections() throws IOException {
        network.setSpeed(List.of(A_TO_B), new LinkSpeed(Duration.ofMillis(50), 1_000_000));
        try (Socket one = connect();
                Socket oneEnd = listener.accept();
                Socket two = connect();
                Socket twoEnd = listener.accept()) {
            long begin = System.nanoTime();
            send(one, "x".repeat(50_000));
            send(two, "y".repeat(50_000));
            receive(oneEnd, 50_000);
            receive(twoEnd, 50_000);

            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(Duration.ofMillis(149));
        }
    }
}
