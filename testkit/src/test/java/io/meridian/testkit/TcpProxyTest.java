// SPDX-License-Identifier: Apache-2.0
package io.meridian.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.testkit.Link.Action;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class TcpProxyTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();

    @Test
    void delaysDataAndCloseAndCountsBothDirections() throws IOException {
        Duration oneWay = Duration.ofMillis(30);
        try (ServerSocket server = new ServerSocket(0, 0, HERE);
                TcpProxy proxy = TcpProxy.open(address(server), Link.delayed(oneWay), Link.delayed(oneWay));
                Socket caller = new Socket(HERE, proxy.port())) {
            long started = System.nanoTime();
            caller.getOutputStream().write(new byte[] {1, 2, 3});
            try (Socket called = server.accept()) {
                assertThat(called.getInputStream().readNBytes(3)).containsExactly(1, 2, 3);
                called.getOutputStream().write(new byte[] {4, 5});
            }

            assertThat(caller.getInputStream().readAllBytes()).containsExactly(4, 5);
            assertThat(System.nanoTime() - started).isGreaterThanOrEqualTo(2 * oneWay.toNanos());
            assertThat(proxy.bytes()).isEqualTo(5);
        }
    }

    @Test
    void aFilterDropsAReplyAndChoosesWhatTheServerSees() throws IOException {
        assertThat(readAfterDroppedReply(Action.CLOSE)).isEqualTo(-1);
        assertThat(readAfterDroppedReply(Action.DRAIN)).isEqualTo(-1);
        assertThatThrownBy(() -> readAfterDroppedReply(Action.RESET)).hasMessageContaining("reset");
    }

    /** Sends two replies, of which the proxy drops the second, and returns the result of the server's next read. */
    private static int readAfterDroppedReply(Action action) throws IOException {
        Link replies = Link.filtered(bytes -> bytes[0] == 1 ? Action.FORWARD : action);
        try (ServerSocket server = new ServerSocket(0, 0, HERE);
                TcpProxy proxy = TcpProxy.open(address(server), new Link(), replies);
                Socket caller = new Socket(HERE, proxy.port())) {
            try (Socket called = server.accept()) {
                called.getOutputStream().write(1);
                assertThat(caller.getInputStream().read()).isEqualTo(1);
                called.getOutputStream().write(2);
                return called.getInputStream().read();
            } finally {
                assertThat(caller.getInputStream().readAllBytes()).isEmpty();
            }
        }
    }

    private static InetSocketAddress address(ServerSocket server) {
        return new InetSocketAddress(HERE, server.getLocalPort());
    }
}
