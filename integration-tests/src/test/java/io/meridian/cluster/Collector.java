// SPDX-License-Identifier: Apache-2.0
package io.meridian.cluster;

import com.sun.net.httpserver.HttpServer;
import io.meridian.testkit.Await;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.trace.v1.Span;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Receives and stores spans sent with OTLP over HTTP. */
public record Collector(HttpServer server, List<Span> spans) implements AutoCloseable {
    public static Collector start() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        List<Span> spans = new CopyOnWriteArrayList<>();
        server.createContext("/v1/traces", exchange -> {
            try (exchange) {
                ExportTraceServiceRequest.parseFrom(exchange.getRequestBody())
                        .getResourceSpansList()
                        .forEach(node -> node.getScopeSpansList().forEach(scope -> spans.addAll(scope.getSpansList())));
                exchange.sendResponseHeaders(200, -1);
            }
        });
        server.start();
        return new Collector(server, spans);
    }

    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/v1/traces");
    }

    /** Returns the spans received so far for a trace. */
    public List<Span> of(String traceId) {
        return spans.stream()
                .filter(span -> HexFormat.of()
                        .formatHex(span.getTraceId().toByteArray())
                        .equals(traceId))
                .toList();
    }

    /**
     * Waits for {@code count} spans of a trace and returns each as {@code parent>name}. An external parent is
     * {@code ?}.
     */
    public List<String> tree(String traceId, int count) {
        Await.until(
                () -> count + " spans; received " + of(traceId),
                () -> of(traceId).size() >= count);
        List<Span> all = of(traceId);
        return all.stream()
                .map(span -> all.stream()
                                .filter(parent -> parent.getSpanId().equals(span.getParentSpanId()))
                                .map(Span::getName)
                                .findFirst()
                                .orElse("?")
                        + ">" + span.getName())
                .toList();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
