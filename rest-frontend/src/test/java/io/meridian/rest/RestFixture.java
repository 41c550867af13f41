// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Clients;
import io.meridian.http.Routes;
import io.meridian.metadata.limit.Quota;
import io.meridian.resp.ClientTransport;
import io.meridian.rest.message.RestLimits;
import io.meridian.rest.vector.VectorApi;
import io.meridian.router.RouterSession;
import io.meridian.router.common.Frontend;
import io.meridian.router.embedding.Embeddings;
import io.meridian.router.listener.ClientOrigins;
import io.meridian.router.listener.ClientTls;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.SilentConnection;
import io.meridian.router.testing.SingleNode;
import io.meridian.router.token.SessionToken;
import io.meridian.testkit.Await;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** A node that serves REST on a free port, with a single production-type event loop. */
public final class RestFixture implements AutoCloseable {
    static final int REQUEST_MAX = 100_000;
    static final int REPLY_MAX = 200_000;
    static final int BODY_MAX = 1_000_000;
    static final int HEADER_MAX = 4096;
    public static final int COMMANDS_MAX = 50;
    static final String LATE_REPORT = "[+]late\n".repeat(500);
    /** Encoding this value as RESP throws an OutOfMemoryError. */
    static final String TOO_MUCH = "too much";

    /** The fastest that works here, unless a property such as {@code -Dtransport=EPOLL} selects another. */
    private static final ClientTransport TRANSPORT =
            ClientTransport.valueOf(System.getProperty("transport", "IO_URING")).orFallback();

    private final SingleNode node;
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, TRANSPORT.handlers());
    private final AtomicInteger respAnswers = new AtomicInteger();
    private final ConcurrentLinkedQueue<Runnable> lateReports = new ConcurrentLinkedQueue<>();
    private final RestServer server;

    RestFixture(RestLimits limits) {
        this(limits, System::nanoTime);
    }

    /** Starts a server whose client timeouts use the given clock. */
    RestFixture(RestLimits limits, LongSupplier nanoTime) {
        this(SingleNode.locked(), limits, nanoTime);
    }

    private RestFixture(SingleNode node, RestLimits limits, LongSupplier nanoTime) {
        this(node, limits, nanoTime, ClientTls.NONE);
    }

    private RestFixture(SingleNode node, RestLimits limits, LongSupplier nanoTime, ClientTls tls) {
        this(node, limits, nanoTime, tls, Routes.NONE, ClientOrigins.DIRECT);
    }

    private RestFixture(
            SingleNode node,
            RestLimits limits,
            LongSupplier nanoTime,
            ClientTls tls,
            Routes routes,
            ClientOrigins origins) {
        this.node = node;
        try {
            server = new RestServer(
                    node.router(),
                    limits,
                    nanoTime,
                    this::health,
                    routes,
                    List.of(),
                    VectorApi.of(node.router().commands(), limits, node.router().longReads(), new NoModels()),
                    replies -> {
                        respAnswers.incrementAndGet();
                        return resp(replies);
                    },
                    loops,
                    TRANSPORT.channelType(),
                    tls,
                    origins,
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        } catch (BindException e) {
            throw new AssertionError(e);
        }
    }

    /** Starts a server with timeouts so long that no test reaches them. */
    public static RestFixture start() {
        return new RestFixture(limits(60_000, 60_000));
    }

    /** Starts a server whose writes soon fail for lack of a leader. */
    static RestFixture withoutLeader() {
        return new RestFixture(SingleNode.withoutLeader(), limits(60_000, 60_000), System::nanoTime);
    }

    /** Starts a server with additional routes. */
    static RestFixture with(Routes routes) {
        return new RestFixture(
                SingleNode.locked(),
                limits(60_000, 60_000),
                System::nanoTime,
                ClientTls.NONE,
                routes,
                ClientOrigins.DIRECT);
    }

    /** Starts a server with trusted proxies or a wildcard domain. */
    static RestFixture with(ClientOrigins origins) {
        return new RestFixture(
                SingleNode.locked(), limits(60_000, 60_000), System::nanoTime, ClientTls.NONE, Routes.NONE, origins);
    }

    /** Starts a server with TLS. */
    static RestFixture with(ClientTls tls) {
        return with(tls, 10);
    }

    /** Starts a server with TLS and the given connection limit. */
    static RestFixture with(ClientTls tls, int connectionsMax) {
        RestLimits limits = new RestLimits(
                REQUEST_MAX, REPLY_MAX, BODY_MAX, HEADER_MAX, COMMANDS_MAX, connectionsMax, 60_000, 60_000);
        return new RestFixture(SingleNode.locked(), limits, System::nanoTime, tls);
    }

    /** Starts a server with a quota for the database "main". */
    static RestFixture with(Quota quota) {
        return new RestFixture(SingleNode.with(quota), limits(60_000, 60_000), System::nanoTime);
    }

    /** Starts a server with the given request budget. */
    static RestFixture withRequestBudget(long bytes) {
        return new RestFixture(SingleNode.withRequestBudget(bytes), limits(60_000, 60_000), System::nanoTime);
    }

    /** Starts a server with the given request budget and limits. */
    static RestFixture withRequestBudget(long bytes, RestLimits limits) {
        return new RestFixture(SingleNode.withRequestBudget(bytes), limits, System::nanoTime);
    }

    /** Starts a server with the given request budget and limits, on a clock that the test controls. */
    static RestFixture withRequestBudget(long bytes, RestLimits limits, AtomicLong millis) {
        return new RestFixture(
                SingleNode.withRequestBudget(bytes), limits, () -> TimeUnit.MILLISECONDS.toNanos(millis.get()));
    }

    /** Starts a server whose client timeouts use a clock that the test controls. */
    static RestFixture timed(RestLimits limits, AtomicLong millis) {
        return new RestFixture(limits, () -> TimeUnit.MILLISECONDS.toNanos(millis.get()));
    }

    private static final class NoModels implements Embeddings {
        @Override
        public int dimensionOf(String model) {
            throw new CommandException("ERR this node has no embedding model");
        }

        @Override
        public CompletableFuture<List<float[]>> embed(int database, String model, List<String> texts) {
            throw new CommandException("ERR this node has no embedding model");
        }
    }

    private void health(String path, String query, Consumer<RestServer.HealthReport> answer) {
        if (query.startsWith("late")) {
            lateReports.add(() -> answer.accept(new RestServer.HealthReport(true, LATE_REPORT)));
        } else {
            answer.accept(new RestServer.HealthReport(!query.startsWith("sync"), "[+]" + path + " " + query + "\n"));
        }
    }

    /** The number of unanswered health probes with the query {@code ?late}. */
    int lateReports() {
        return lateReports.size();
    }

    /** Answers those probes, from the calling thread. */
    void sendLateReports() {
        for (Runnable late = lateReports.poll(); late != null; late = lateReports.poll()) {
            late.run();
        }
    }

    public static RestLimits limits(long headerMillis, long idleMillis) {
        return new RestLimits(REQUEST_MAX, REPLY_MAX, BODY_MAX, HEADER_MAX, COMMANDS_MAX, 10, headerMillis, idleMillis);
    }

    public HttpPeer connect() {
        return new HttpPeer(server.address());
    }

    public SingleNode node() {
        return node;
    }

    public RestServer server() {
        return server;
    }

    /** The client administration of another session in the database "main", which runs on the given executor. */
    public Clients othersFrom(ScheduledExecutorService loop) throws ExecutionException, InterruptedException {
        return loop.submit(() -> {
                    RouterSession session = node.router().loopContext(loop).open(Frontend.RESP, new SilentConnection());
                    session.admit(node.router().credentials().open(Bytes.of(SingleNode.TOKEN)));
                    return session.clients();
                })
                .get();
    }

    /** Whether the next read with a sync token from this host will see everything that the node has applied. */
    boolean hasIssuedItsLastIndex() {
        EngineReplica replica = node.replica();
        SessionToken.Seen last = new SessionToken.Seen(replica.group(), replica.incarnation(), replica.appliedIndex());
        return server.issuedTokens()
                .of(new IssuedTokens.Client("main", "default", "127.0.0.1"))
                .equals(Optional.of(new SessionToken(List.of(last))));
    }

    /** How often a command was called. */
    public long calls(String command) {
        return node.router()
                .counters()
                .calls(node.router()
                        .commands()
                        .named(command)
                        .orElseThrow()
                        .spec()
                        .id());
    }

    /** The number of responses that were encoded as RESP. */
    int respAnswers() {
        return respAnswers.get();
    }

    /** Runs part of a test concurrently; wait for it with {@link #await}. */
    public static CompletableFuture<Void> inBackground(Runnable part) {
        return CompletableFuture.runAsync(part, Thread::startVirtualThread);
    }

    /** Waits for the concurrent part, and rethrows its failure. */
    public static void await(CompletableFuture<Void> part) {
        part.orTimeout(20, TimeUnit.SECONDS).join();
    }

    /** Gives up before the timeouts of {@link #start()} and a stream's keep-alive could make the condition true. */
    public static void eventually(String what, BooleanSupplier condition) {
        Await.until(what, Duration.ofSeconds(10), condition);
    }

    @Override
    public void close() {
        server.close();
        loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
        node.close();
    }

    /** The subset of RESP that these tests need. The RESP frontend has the full encoder. */
    private static byte[] resp(List<Reply> replies) {
        StringBuilder bytes = new StringBuilder();
        for (Reply reply : replies) {
            bytes.append(
                    switch (reply) {
                        case Reply.Status status -> "+" + status.text() + "\r\n";
                        case Reply.Failure failure -> "-" + failure.line() + "\r\n";
                        case Reply.Int number -> ":" + number.value() + "\r\n";
                        case Reply.Bulk bulk
                        when bulk.bytes().toString().equals(TOO_MUCH) ->
                            throw new OutOfMemoryError("as with a reply that is too long");
                        case Reply.Bulk bulk ->
                            "$" + bulk.bytes().length() + "\r\n"
                                    + new String(bulk.bytes().toArray(), StandardCharsets.ISO_8859_1) + "\r\n";
                        default -> throw new IllegalArgumentException("not asked for: " + reply);
                    });
        }
        return bytes.toString().getBytes(StandardCharsets.ISO_8859_1);
    }
}
