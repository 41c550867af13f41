// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.router.listener.ClientOrigins;
import io.meridian.router.listener.ClientTls;
import io.meridian.router.testing.SelfSignedTls;
import io.meridian.router.testing.SingleNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Slow and stopped readers on real sockets, whose buffers hide progress. All transports run at once, to save time. */
@Timeout(120)
class SlowSocketTest {
    private static final int UNREAD_MILLIS = 3_000;
    private static final int VALUE_BYTES = 12 << 20;
    private static final int STEP_BYTES = 16 << 10;
    private static final RespLimits LIMITS = new RespLimits(1 << 20, 32 << 20, 1 << 20, UNREAD_MILLIS, 200, 100);

    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened.reversed()) {
            each.close();
        }
    }

    @Test
    @Tag("long")
    void aSlowReaderIsKeptAndAStoppedOneIsDisconnected(@TempDir Path folder) throws Exception {
        SelfSignedTls tls = SelfSignedTls.in(folder);
        List<RespFixture> nodes = new ArrayList<>();
        Map<String, Socket> slow = new LinkedHashMap<>();
        List<Socket> all = new ArrayList<>();
        for (ClientTransport transport : ClientTransport.values()) {
            if (transport.isAvailable()) {
                RespFixture resp = start(transport, tls);
                nodes.add(resp);
                for (SocketFactory sockets :
                        List.of(SocketFactory.getDefault(), tls.client().getSocketFactory())) {
                    Socket reader = connect(resp, sockets);
                    slow.put(transport + " " + reader.getClass().getSimpleName(), reader);
                    all.addAll(List.of(reader, connect(resp, sockets)));
                }
            }
        }
        System.out.println("slow readers: " + slow.keySet());
        for (Socket socket : all) {
            socket.getOutputStream().write("GET k\r\n".getBytes(ISO_8859_1));
        }

        // 480 KiB per timeout, a third of what makes the socket writable again. The pause is the slow link.
        int steps = 70;
        for (int i = 0; i < steps; i++) {
            for (Socket reader : slow.values()) {
                var _ = reader.getInputStream().readNBytes(STEP_BYTES);
            }
            Thread.sleep(100);
        }

        int rest = VALUE_BYTES - steps * STEP_BYTES;
        for (var reader : slow.entrySet()) {
            assertThat(reader.getValue().getInputStream().readNBytes(rest).length)
                    .as(reader.getKey())
                    .isEqualTo(rest);
        }
        for (RespFixture resp : nodes) {
            RespFixture.eventually(
                    "only the slow readers are left", () -> resp.server().connections() == 2);
        }
    }

    private RespFixture start(ClientTransport transport, SelfSignedTls tls) {
        RespFixture resp = new RespFixture(
                SingleNode.open(), LIMITS, ClientTls.offered(tls.server()), ClientOrigins.DIRECT, transport);
        opened.add(resp);
        try (RawClient client = resp.connect()) {
            assertThat(client.lines("SETRANGE k " + (VALUE_BYTES - 1) + " v").readLine())
                    .isEqualTo(":" + VALUE_BYTES);
        }
        return resp;
    }

    private Socket connect(RespFixture resp, SocketFactory sockets) throws IOException {
        Socket socket = sockets.createSocket();
        opened.add(socket);
        // A large receive buffer would reopen its window only rarely.
        socket.setReceiveBufferSize(2 * STEP_BYTES);
        socket.setSoTimeout(30_000);
        InetSocketAddress address = resp.server().address();
        socket.connect(address);
        socket.getOutputStream().write("PING\r\n".getBytes(ISO_8859_1));
        assertThat(socket.getInputStream().readNBytes(7)).asString(ISO_8859_1).isEqualTo("+PONG\r\n");
        return socket;
    }
}
