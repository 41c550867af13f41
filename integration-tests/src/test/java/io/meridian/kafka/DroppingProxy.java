// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.testkit.Link;
import io.meridian.testkit.TcpProxy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A TCP proxy that forwards one HTTP request, and drops its response in one of two ways. */
enum DroppingProxy {
    /** It ends its connection to the node with a reset, as a client does that has not read the response. */
    RESETS(Link.Action.RESET),

    /** It reads the response and closes normally, so the node cannot tell it from a client that has the response. */
    SWALLOWS(Link.Action.DRAIN);

    private final Link.Action action;

    DroppingProxy(Link.Action action) {
        this.action = action;
    }

    /** Sends a request through the proxy, and returns once the node has responded and the client has failed. */
    void post(KafkaRest client, String path, String json) {
        URI node = URI.create(client.url());
        List<String> responses = new CopyOnWriteArrayList<>();
        Link back = Link.filtered(response -> {
            responses.add(new String(response, StandardCharsets.ISO_8859_1));
            return action;
        });
        try (TcpProxy proxy = TcpProxy.open(new InetSocketAddress(node.getHost(), node.getPort()), new Link(), back)) {
            KafkaRest proxied = new KafkaRest("http://127.0.0.1:" + proxy.port(), client.headers());
            assertThatThrownBy(() -> proxied.post(path, json)).hasCauseInstanceOf(IOException.class);
        }
        assertThat(responses).singleElement().asString().startsWith("HTTP/1.1 200");
    }
}
