// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

import static io.netty.handler.codec.http.HttpResponseStatus.CONFLICT;
import static io.netty.handler.codec.http.HttpResponseStatus.OK;
import static io.netty.handler.codec.http.HttpResponseStatus.UNAUTHORIZED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Routes on a listener of their own. AdminServerTest covers pipelining and slow clients through the admin port. */
@Timeout(60)
final class HttpListenerTest {
    private static final int BODY_MAX = 5_000;
    private static final int LARGE_BYTES = 64 << 20;
    private static final String TOKEN = "Authorization: secret\r\n";
    private static final String CLOSE = "Connection: close\r\n\r\n";

    /** The chunks that the listener has asked for, and that the test supplies. */
    private final BlockingQueue<CompletableFuture<Optional<byte[]>>> pulls = new LinkedBlockingQueue<>();

    private final BlockingQueue<CompletableFuture<Response>> uploads = new LinkedBlockingQueue<>();
    private final CompletableFuture<Boolean> streamClosed = new CompletableFuture<>();
    private final AtomicInteger largeChunks = new AtomicInteger();
    private final HttpListener listener = listen(Duration.ofSeconds(60));

    HttpListenerTest() throws IOException {}

    private HttpListener listen(Duration timeout) throws IOException {
        Routes routes = Routes.of(
                Route.authenticated(Route.POST, "/things/{name}", BODY_MAX, head -> {
                    if (!"secret".equals(head.headers().get("authorization"))) {
                        throw new HttpException(UNAUTHORIZED, "who are you?", Map.of("www-authenticate", "Bearer"));
                    }
                    return request -> CompletableFuture.supplyAsync(() -> Response.text(
                            OK, request.pathParameter("name") + request.queryParameters() + request.body().length));
                }),
                Route.anonymous(
                        Route.GET,
                        "/conflict",
                        _ -> CompletableFuture.failedFuture(new HttpException(CONFLICT, "\"a\"\nexists"))),
                Route.anonymous(
                        Route.GET,
                        "/large",
                        _ -> Response.text(OK, "x".repeat(LARGE_BYTES)).now()),
                Route.authenticated(Route.POST, "/uploads", 1 << 20, _ -> this::upload),
                Route.authenticated(Route.POST, "/unverified", 1 << 20, _ -> (Handler.Unverified) this::upload),
                Route.anonymous(Route.GET, "/bug", _ -> {
                    throw new IllegalStateException("secret");
                }),
                Route.anonymous(
                        Route.GET,
                        "/stream",
                        _ -> stream(() -> {
                            CompletableFuture<Optional<byte[]>> chunk = new CompletableFuture<>();
                            pulls.add(chunk);
                            return chunk;
                        })),
                Route.anonymous(
                        Route.GET,
                        "/endless",
                        _ -> stream(() -> {
                            largeChunks.incrementAndGet();
                            return CompletableFuture.completedFuture(Optional.of(new byte[8 << 20]));
                        })));
        return HttpListener.start(
                "127.0.0.1", 0, routes, new HttpListener.Options("test", 64, timeout, ErrorFormat.JSON, _ -> {}));
    }

    private CompletionStage<Response> upload(Request request) {
        if (request.headers().contains("X-Now")) {
            return Response.text(OK, "").now();
        }
        CompletableFuture<Response> response = new CompletableFuture<>();
        uploads.add(response);
        return response;
    }

    private CompletionStage<Response> stream(BodyStream chunks) {
        return Response.stream("text/csv", new BodyStream() {
                    @Override
                    public CompletionStage<Optional<byte[]>> next() {
                        return chunks.next();
                    }

                    @Override
                    public void close() {
                        streamClosed.complete(true);
                    }
                })
                .now();
    }

    @AfterEach
    void stop() {
        listener.close();
    }

    @Test
    void onlyAFewRequestsMayHaveALargeBodyAtOnce() throws Exception {
        int bytes = HttpConnection.SMALL_BODY_BYTES_MAX + 1;
        String upload = "POST /uploads HTTP/1.1\r\nContent-Length: " + bytes + "\r\n" + CLOSE + "x".repeat(bytes);
        // The second round needs all the permits that the first one had.
        for (int round = 0; round < 2; round++) {
            List<CompletableFuture<Response>> responses = new ArrayList<>();
            for (int i = 0; i < HttpConnection.LARGE_BODIES_MAX; i++) {
                try (Socket _ = send(listener, upload)) {
                    responses.add(uploads.take());
                }
            }

            assertThat(exchange(upload)).startsWith("HTTP/1.1 503 ");

            responses.forEach(response -> response.complete(Response.text(OK, "")));
        }
    }

    @Test
    void unverifiedCallersLeaveHalfOfTheLargeBodiesToOthers() throws Exception {
        int bytes = HttpConnection.SMALL_BODY_BYTES_MAX + 1;
        String rest = "Content-Length: " + bytes + "\r\n" + CLOSE + "x".repeat(bytes);
        for (int i = 0; i < HttpConnection.LARGE_BODIES_MAX / 2; i++) {
            try (Socket _ = send(listener, "POST /unverified HTTP/1.1\r\n" + rest)) {
                var _ = uploads.take();
            }
        }

        assertThat(exchange("POST /unverified HTTP/1.1\r\nX-Now: 1\r\n" + rest)).startsWith("HTTP/1.1 503 ");
        assertThat(exchange("POST /uploads HTTP/1.1\r\nX-Now: 1\r\n" + rest)).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void handlerGetsParametersAndBodyAndMayRespondFromAnotherThread() throws IOException {
        assertThat(exchange("POST /things/a+b%2F%C3%A4?x=1+2 HTTP/1.1\r\n" + TOKEN + "Content-Length: 2\r\n" + CLOSE
                        + "hi"))
                .startsWith("HTTP/1.1 200 ")
                .contains("cache-control: no-store\r\n")
                .endsWith("\r\n\r\na+b/ä{x=[1 2]}2");
    }

    @ParameterizedTest
    @CsvSource({"-1, 200", "0, 200", "1, 413"})
    void bodyIsBoundedWithAndWithoutADeclaredLength(int excess, int status) throws IOException {
        int size = BODY_MAX + excess;
        String head = "POST /things/a HTTP/1.1\r\n" + TOKEN;

        assertThat(exchange(head + "Content-Length: " + size + "\r\n" + CLOSE + "x".repeat(size)))
                .startsWith("HTTP/1.1 " + status);
        assertThat(exchange(head + "Transfer-Encoding: chunked\r\n" + CLOSE + Integer.toHexString(size) + "\r\n"
                        + "x".repeat(size) + "\r\n0\r\n\r\n"))
                .startsWith("HTTP/1.1 " + status);
    }

    @Test
    void bodyIsRequestedOnlyAfterAuthentication() throws IOException {
        String head = "POST /things/a HTTP/1.1\r\nContent-Length: 2\r\nExpect: 100-continue\r\n";

        assertThat(exchange(head + "\r\n"))
                .startsWith("HTTP/1.1 401 ")
                .contains("www-authenticate: Bearer\r\n", "connection: close\r\n")
                .endsWith("{\"error\":\"who are you?\"}");
        assertThat(exchange(head + TOKEN + CLOSE + "hi")).startsWith("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 ");
    }

    @Test
    void errorsAreJsonAndHideBugs() throws IOException {
        assertThat(exchange("GET /conflict HTTP/1.1\r\n" + CLOSE))
                .startsWith("HTTP/1.1 409 ")
                .contains("content-type: " + Response.JSON)
                .endsWith("{\"error\":\"\\\"a\\\"\\nexists\"}");
        assertThat(exchange("GET /bug HTTP/1.1\r\n" + CLOSE))
                .startsWith("HTTP/1.1 500 ")
                .endsWith("{\"error\":\"internal error\"}");
        assertThat(exchange("GET /nothing HTTP/1.1\r\n" + CLOSE)).startsWith("HTTP/1.1 404 ");
        assertThat(exchange("PUT /bug HTTP/1.1\r\n" + CLOSE))
                .startsWith("HTTP/1.1 405 ")
                .contains("allow: GET, HEAD\r\n");
        assertThat(exchange("POST /things/%zz HTTP/1.1\r\n" + TOKEN + CLOSE)).startsWith("HTTP/1.1 400 ");
        assertThat(exchange("POST /things/a?%zz HTTP/1.1\r\n" + TOKEN + CLOSE)).startsWith("HTTP/1.1 400 ");
    }

    @Test
    void streamIsSentInChunksAndClosed() throws Exception {
        try (Socket socket = send(listener, "GET /stream HTTP/1.1\r\n\r\n")) {
            pulls.take().complete(Optional.of("ab".getBytes(UTF_8)));
            pulls.take().complete(Optional.of(new byte[0]));
            pulls.take().complete(Optional.of("c".getBytes(UTF_8)));
            pulls.take().complete(Optional.empty());

            assertThat(readAll(socket))
                    .contains("transfer-encoding: chunked")
                    .endsWith("\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\n\r\n");
            assertThat(streamClosed.get()).isTrue();
        }
    }

    @Test
    void failedStreamLacksTheFinalChunk() throws Exception {
        try (Socket socket = send(listener, "GET /stream HTTP/1.1\r\n\r\n")) {
            pulls.take().complete(Optional.of("ab".getBytes(UTF_8)));
            pulls.take().completeExceptionally(new IOException("disk failed"));

            assertThat(readAll(socket)).endsWith("2\r\nab\r\n");
            assertThat(streamClosed.get()).isTrue();
        }
    }

    @Test
    void headRequestPullsNoChunk() throws Exception {
        assertThat(exchange("HEAD /stream HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 200 ")
                .endsWith("close\r\n\r\n");
        assertThat(streamClosed.get()).isTrue();
        assertThat(pulls).isEmpty();
    }

    @Test
    void idleStreamIsClosedWhenItsClientDisconnects() throws Exception {
        try (Socket _ = send(listener, "GET /stream HTTP/1.1\r\n\r\n")) {
            var _ = pulls.take();
        }

        assertThat(streamClosed.get()).isTrue();
    }

    @Test
    void clientThatDoesNotReadStopsTheStreamAndTimesOut() throws Exception {
        try (HttpListener impatient = listen(Duration.ofSeconds(1));
                Socket _ = send(impatient, "GET /endless HTTP/1.1\r\n\r\n")) {
            assertThat(streamClosed.get()).isTrue();
            assertThat(largeChunks).hasValueBetween(1, 2);
        }
    }

    @Test
    @Tag("long")
    void slowClientThatKeepsReadingGetsAResponseThatTakesLongerThanTheTimeout() throws Exception {
        try (HttpListener impatient = listen(Duration.ofSeconds(2));
                Socket socket = send(impatient, "GET /large HTTP/1.1\r\n" + CLOSE)) {
            long received = 0;
            for (int count = 1; count > 0; received += count) {
                count = socket.getInputStream().readNBytes(1 << 20).length;
                // The pause is the slow link.
                Thread.sleep(60);
            }
            assertThat(received).isGreaterThan(LARGE_BYTES);
        }
    }

    /** Within a timeout, it reads far less than the third of the send buffer that makes the socket writable. */
    @Test
    @Tag("long")
    void clientThatReadsLessThanTheSocketBuffersStaysConnected() throws Exception {
        try (HttpListener impatient = listen(Duration.ofSeconds(3));
                Socket socket = new Socket()) {
            socket.setReceiveBufferSize(32 << 10);
            socket.setSoTimeout(30_000);
            socket.connect(impatient.address());
            socket.getOutputStream().write(("GET /large HTTP/1.1\r\n" + CLOSE).getBytes(UTF_8));
            long received = 0;
            for (int i = 0; i < 70; i++) {
                received += socket.getInputStream().readNBytes(16 << 10).length;
                // The pause is the slow link.
                Thread.sleep(100);
            }
            received += socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            assertThat(received).isGreaterThan(LARGE_BYTES);
        }
    }

    @Test
    void oversizedHeadIsRefusedWithItsLimit() throws IOException {
        assertThat(exchange("GET /" + "a".repeat(5_000) + " HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 414 ")
                .contains("request line exceeds the limit of 4096 bytes");
        assertThat(exchange("GET /bug HTTP/1.1\r\nCookie: " + "a".repeat(9_000) + "\r\n\r\n"))
                .startsWith("HTTP/1.1 431 ")
                .contains("request headers exceed the limit of 8192 bytes");
    }

    private String exchange(String request) throws IOException {
        try (Socket socket = send(listener, request)) {
            return readAll(socket);
        }
    }

    private static Socket send(HttpListener to, String request) throws IOException {
        Socket socket = new Socket(to.address().getAddress(), to.address().getPort());
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(request.getBytes(UTF_8));
        return socket;
    }

    private static String readAll(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
}
