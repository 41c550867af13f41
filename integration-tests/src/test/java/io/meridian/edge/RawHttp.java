// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import io.meridian.edge.RawTunnel.Response;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sends exact HTTP/1.1 requests to the REST port of an edge or a node, each on a connection of its own. */
record RawHttp(String url, String token) {
    RawTunnel connect() throws IOException {
        URI uri = URI.create(url);
        return RawTunnel.connect(new InetSocketAddress(uri.getHost(), uri.getPort()));
    }

    /** Formats a request. The body has one character for each byte, and an empty token is not sent. */
    String request(String method, String target, String body, String... headers) {
        return method + " " + target + " HTTP/1.1\r\nHost: edge\r\n"
                + (token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n")
                + (body.isEmpty() ? "" : "Content-Length: " + body.length() + "\r\n")
                + Stream.of(headers).map(header -> header + "\r\n").collect(Collectors.joining()) + "\r\n" + body;
    }

    Response exchange(String bytes) {
        try (RawTunnel connection = connect()) {
            return connection.send(bytes).response();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    Response get(String target, String... headers) {
        return exchange(request("GET", target, "", headers));
    }

    Response post(String target, String body, String... headers) {
        return exchange(request("POST", target, body, headers));
    }

    /** The value of Meridian-Cache; empty if there is none. */
    static String sourceOf(Response response) {
        return response.headers().getOrDefault("meridian-cache", "");
    }
}
