// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.http.ErrorFormat;
import io.meridian.http.HttpListener;
import io.meridian.http.Response;
import io.meridian.http.Route;
import io.meridian.http.Routes;
import io.meridian.metadata.AddressList;
import io.meridian.router.listener.Proxies;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ProxiedHttpTest {
    private static final Routes WHO = Routes.of(Route.anonymous(
            Route.GET,
            "/",
            request -> Response.text(
                            HttpResponseStatus.OK,
                            request.peer().remote().getHostString()
                                    + (request.peer().isLocal() ? " local" : " remote"))
                    .now()));

    private static String ask(Proxies.Mode mode, String prefix, String forwardedFor) throws IOException {
        HttpListener.Options options = ProxiedHttp.options(
                new HttpListener.Options("test", 8, Duration.ofMinutes(1), ErrorFormat.JSON, _ -> {}),
                new Proxies(mode, AddressList.parse("127.0.0.1")));
        try (HttpListener listener = HttpListener.start("127.0.0.1", 0, WHO, options);
                Socket socket = new Socket(
                        listener.address().getAddress(), listener.address().getPort())) {
            socket.setSoTimeout(60_000);
            String request = "GET / HTTP/1.1\r\nConnection: close\r\nX-Forwarded-For: " + forwardedFor + "\r\n\r\n";
            socket.getOutputStream().write((prefix + request).getBytes(ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    @Test
    void aRemoteClientBehindALocalProxyIsNotLocal() throws IOException {
        assertThat(ask(Proxies.Mode.NONE, "", "192.0.2.7")).endsWith("127.0.0.1 local");
        assertThat(ask(Proxies.Mode.X_FORWARDED_FOR, "", "127.0.0.1, 192.0.2.7"))
                .endsWith("192.0.2.7 remote");
        assertThat(ask(Proxies.Mode.X_FORWARDED_FOR, "", "unknown")).startsWith("HTTP/1.1 400");
        assertThat(ask(Proxies.Mode.PROXY_PROTOCOL, "PROXY TCP4 192.0.2.8 127.0.0.1 1 2\r\n", "192.0.2.7"))
                .endsWith("192.0.2.8 remote");
    }
}
