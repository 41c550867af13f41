// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.concurrent.FutureTask;

/** A TCP proxy that forwards one HTTP request, and drops its response in one of two ways. */
enum DroppingProxy {
    /** It closes its connection to the node with the response unread, which resets the connection. */
    RESETS,

    /** It reads the response and closes normally, so the node cannot tell it from a client that has the response. */
    SWALLOWS;

    /** Sends a request through the proxy, and returns once the node has responded and the client has failed. */
    void post(KafkaRest client, String path, String json) throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            FutureTask<byte[]> status = new FutureTask<>(() -> forward(listener, URI.create(client.url())));
            Thread.ofVirtual().start(status);
            KafkaRest proxied = new KafkaRest("http://127.0.0.1:" + listener.getLocalPort(), client.headers());
            assertThatThrownBy(() -> proxied.post(path, json)).hasCauseInstanceOf(IOException.class);
            assertThat(status.get()).asString().isEqualTo("HTTP/1.1 200");
        }
    }

    /** Returns the start of the response. */
    private byte[] forward(ServerSocket listener, URI node) throws IOException {
        try (Socket client = listener.accept();
                Socket backend = new Socket(node.getHost(), node.getPort())) {
            Thread.ofVirtual()
                    .start(new FutureTask<>(() -> client.getInputStream().transferTo(backend.getOutputStream())));
            byte[] status = backend.getInputStream().readNBytes("HTTP/1.1 200".length());
            if (this == RESETS) {
                // Java would otherwise send a FIN before it closes the socket.
                backend.setSoLinger(true, 0);
            } else {
                backend.shutdownOutput();
                var _ = backend.getInputStream().readAllBytes();
            }
            return status;
        }
    }
}
