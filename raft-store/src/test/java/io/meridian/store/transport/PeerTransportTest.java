// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.CliRequests;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.meridian.store.peer.DedicatedLoops;
import io.meridian.store.peer.PeerAddresses;
import io.meridian.store.peer.TransportOptions;
import io.meridian.store.peer.TransportThreads;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two transports, without Raft. */
class PeerTransportTest {
    private static final PingRequest PING =
            PingRequest.newBuilder().setSendTimestamp(1).build();
    private static final ErrorResponse FINE =
            ErrorResponse.newBuilder().setErrorCode(0).build();

    private final CompletableFuture<Boolean> diskWorks = new CompletableFuture<>();
    private final TransportThreads threads = TransportThreads.start(2);
    private final PeerAddresses addresses = new PeerAddresses();
    private final List<TestPeers> started = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        diskWorks.complete(true);
        started.forEach(TestPeers::close);
        threads.close();
    }

    @Test
    void requestsAreAnswered() throws Exception {
        TestPeers a = start("test", "a");
        start("test", "b");
        Await.until("a is connected", () -> a.transport().isReady("b"));

        Object reply = call(a, "b", PING, 5_000).get(10, TimeUnit.SECONDS);

        assertThat(reply)
                .isInstanceOfSatisfying(
                        ErrorResponse.class, ok -> assertThat(ok.getErrorCode()).isZero());
        assertThat(a.transport().counters().messagesSent()).isEqualTo(1);
        assertThat(a.transport().counters().messagesReceived()).isEqualTo(1);
    }

    @Test
    void aCallToAnUnknownOrDisconnectedPeerFailsImmediately() throws Exception {
        TestPeers a = start("test", "a");
        addresses.put("gone", "127.0.0.1", 1);

        assertThatThrownBy(() -> a.transport().call("nowhere", PING, (_, _) -> {}, 5_000))
                .isInstanceOf(RemotingException.class)
                .hasMessageContaining("nowhere");
        assertThatThrownBy(() -> a.transport().call("gone", PING, (_, _) -> {}, 5_000))
                .isInstanceOf(RemotingException.class);
        assertThat(a.transport().counters().refused()).isEqualTo(2);
    }

    @Test
    void theTermOfAnotherNodesReplicaCanBeQueried() throws Exception {
        TestPeers a = start("test", "a");
        TestPeers b = start("test", "b");
        Await.until("a is connected", () -> a.transport().isReady("b"));
        b.transport().answerTerm("g", 0, () -> 7);

        assertThat(term(a, "b", "g")).isEqualTo(7);
        assertThat(term(a, "b", "another")).isZero();
        assertThat(term(a, "nowhere", "g")).isNegative();
        b.transport().forgetGroup("g");
        assertThat(term(a, "b", "g")).isZero();
    }

    private static long term(TestPeers from, String node, String group) throws Exception {
        CompletableFuture<Long> answer = new CompletableFuture<>();
        from.transport().askTerm(PeerTransport.peerId(node), group, 5_000, answer::complete);
        return answer.get(10, TimeUnit.SECONDS);
    }

    @Test
    void anotherClusterIsRefused() throws Exception {
        try (LoggedLines logged = new LoggedLines(Level.ERROR)) {
            TestPeers b = start("other", "b");
            TestPeers a = start("test", "a");

            Await.until("b has refused a", () -> b.server().refusals() > 0);

            assertThat(a.transport().isConnected("b")).isFalse();
            Await.until(
                    "it is logged",
                    () -> !logged.containing("cluster is 'test', here it is 'other'")
                            .isEmpty());
        }
    }

    @Test
    void aNodeAtAnothersAddressIsRefused() throws Exception {
        TestPeers a = start("test", "a");
        TestPeers b = start("test", "b");
        addresses.put("c", "127.0.0.1", b.port());

        Await.until("b has refused to be c", () -> b.server().refusals() > 0);

        assertThat(a.transport().isConnected("c")).isFalse();
    }

    @Test
    void aMovedNodeIsFoundAtItsNewAddress() throws Exception {
        TestPeers a = start("test", "a");
        TestPeers b = start("test", "b");
        Await.until("a is connected", () -> a.transport().isReady("b"));
        b.close();
        Await.until("a has noticed", () -> !a.transport().isConnected("b"));

        TestPeers moved = start("test", "b");

        assertThat(moved.port()).isNotEqualTo(b.port());
        Await.until("a is connected again", () -> a.transport().isReady("b"));
        assertThat(call(a, "b", PING, 5_000).get(10, TimeUnit.SECONDS)).isInstanceOf(ErrorResponse.class);
    }

    /** A node opens streams while it serves a peer's stream, whose gRPC context is cancelled when that one ends. */
    @Test
    void aStreamOutlivesTheCallDuringWhichItWasOpened() throws Exception {
        TestPeers a = start("test", "a");
        start("test", "b");
        Await.until("a is connected", () -> a.transport().isReady("b"));
        long disconnects;
        try (Context.CancellableContext served = Context.current().withCancellation()) {
            served.run(() -> a.transport().reconnect("b", "the test asks for it"));
            Await.until("a is connected again", () -> a.transport().isReady("b"));
            disconnects = a.transport().counters().disconnects();
        }

        assertThat(call(a, "b", PING, 60_000).get(60, TimeUnit.SECONDS)).isInstanceOf(ErrorResponse.class);
        assertThat(a.transport().counters().disconnects()).isEqualTo(disconnects);
    }

    /** The peer's HTTP/2 settings arrive after one delay, and its welcome after three. */
    @Test
    @Tag("long")
    void aSlowPeerThatHasAcceptedTheConnectionGetsMoreTimeForItsWelcome() throws Exception {
        TransportOptions usual = TransportOptions.defaults();
        TransportOptions options = new TransportOptions(
                usual.messageBytesMax(),
                usual.queuedBytesMax(),
                Duration.ofSeconds(1),
                usual.silence(),
                usual.backoffMin(),
                usual.backoffMax(),
                usual.keepAlive(),
                usual.keepAliveTimeout());
        TestPeers a = TestPeers.start("test", "a", addresses, threads, options, (_, _) -> 400_000_000);
        started.add(a);

        start("test", "b");

        Await.until("a is connected", () -> a.transport().isReady("b"));
    }

    /** Calls time out, and the first reply takes longer than a stream may be silent. */
    @Test
    @Tag("long")
    void aLinkToASlowPeerIsNotReopenedForever() throws Exception {
        TransportOptions usual = TransportOptions.defaults();
        TransportOptions options = new TransportOptions(
                usual.messageBytesMax(),
                usual.queuedBytesMax(),
                usual.handshake(),
                Duration.ofMillis(400),
                usual.backoffMin(),
                usual.backoffMax(),
                usual.keepAlive(),
                usual.keepAliveTimeout());
        TestPeers a = TestPeers.start("test", "a", addresses, threads, options, (_, _) -> 300_000_000);
        started.add(a);
        start("test", "b");
        CompletableFuture<Object> answered = new CompletableFuture<>();

        Await.until("a call outlasts the peer's delay", () -> {
            var _ = call(a, "b", PING, 50);
            var _ = call(a, "b", PING, 60_000).thenAccept(answered::complete);
            return answered.isDone();
        });
    }

    @Test
    void aCallWithoutReplyTimesOutOnce() throws Exception {
        TestPeers a = start("test", "a");
        TestPeers b = start("test", "b");
        b.transport().rpcServer().registerProcessor(processor(PingRequest.class, (_, _) -> {}));
        Await.until("a is connected", () -> a.transport().isReady("b"));

        CompletableFuture<Object> reply = call(a, "b", PING, 50);

        assertThatThrownBy(() -> reply.get(10, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(InvokeTimeoutException.class);
        assertThat(a.transport().counters().timeouts()).isEqualTo(1);
    }

    /** If the network took longer than the timeout, JRaft would resend a 64 MiB entry from its first byte forever. */
    @Test
    void aLargeRequestGetsAnExtendedTimeout() throws Exception {
        TestPeers a = start("test", "a");
        TestPeers b = start("test", "b");
        CompletableFuture<RpcContext> received = new CompletableFuture<>();
        b.transport().rpcServer().registerProcessor(processor(PingRequest.class, (_, _) -> {}));
        b.transport()
                .rpcServer()
                .registerProcessor(processor(AppendEntriesRequest.class, (context, _) -> received.complete(context)));
        Await.until("a is connected", () -> a.transport().isReady("b"));
        CompletableFuture<Object> reply = call(a, "b", entries(1, 4_000_000), 50);
        RpcContext waiting = received.get(10, TimeUnit.SECONDS);

        CompletableFuture<Object> shorter = call(a, "b", PING, 200);
        assertThatThrownBy(() -> shorter.get(10, TimeUnit.SECONDS)).hasCauseInstanceOf(InvokeTimeoutException.class);
        waiting.sendResponse(
                AppendEntriesResponse.newBuilder().setTerm(1).setSuccess(true).build());

        assertThat(reply.get(10, TimeUnit.SECONDS)).isInstanceOf(AppendEntriesResponse.class);
    }

    @Test
    void pendingCallsFailWhenTheStreamBreaksAndTheBreakIsReportedOnce() throws Exception {
        TestPeers a = start("test", "a");
        TestPeers b = start("test", "b");
        AtomicInteger closed = new AtomicInteger();
        CompletableFuture<Connection> connection = new CompletableFuture<>();
        b.transport()
                .rpcServer()
                .registerProcessor(
                        processor(PingRequest.class, (context, _) -> connection.complete(context.getConnection())));
        b.transport().rpcServer().registerConnectionClosedEventListener((_, ended) -> {
            if (ended.equals(connection.getNow(null))) {
                closed.incrementAndGet();
            }
        });
        Await.until("a is connected", () -> a.transport().isReady("b"));
        CompletableFuture<Object> reply = call(a, "b", PING, 60_000);

        connection.get(10, TimeUnit.SECONDS).close();

        assertThatThrownBy(() -> reply.get(10, TimeUnit.SECONDS)).hasCauseInstanceOf(RemotingException.class);
        Await.until(
                "a has connected again",
                () -> a.transport().isReady("b") && a.transport().counters().connects() == 3);
        b.close();
        assertThat(closed).hasValue(1);
    }

    @Test
    void entriesKeepTheirOrderWhateverTheirLength() throws Exception {
        TestPeers a = start("test", "a");
        TestPeers b = start("test", "b");
        List<Long> indices = new CopyOnWriteArrayList<>();
        b.transport().rpcServer().registerProcessor(processor(AppendEntriesRequest.class, (_, request) -> {
            AppendEntriesRequest entries = (AppendEntriesRequest) request;
            assertThat(entries.getData().size()).isEqualTo(size((int) entries.getPrevLogIndex()));
            indices.add(entries.getPrevLogIndex());
        }));
        Await.until("a is connected", () -> a.transport().isReady("b"));

        for (int i = 0; i < 200; i++) {
            a.transport().call("b", entries(i, size(i)), (_, _) -> {}, 60_000);
        }

        Await.until("all have come", () -> indices.size() == 200);
        assertThat(indices).isSorted();
    }

    @Test
    void entriesAreProcessedOnTheReadingThreadAndBlockNoOtherPeer() throws Exception {
        TestPeers a = start("test", "a");
        TestPeers b = start("test", "b");
        TestPeers c = start("test", "c");
        List<Boolean> wasDedicated = new CopyOnWriteArrayList<>();
        b.transport().rpcServer().registerProcessor(processor(AppendEntriesRequest.class, (context, _) -> {
            wasDedicated.add(DedicatedLoops.isCurrent());
            if (context.getRemoteAddress().equals("a")) {
                diskWorks.join();
            }
            context.sendResponse(FINE);
        }));
        Await.until(
                "all are connected",
                () -> a.transport().isReady("b") && c.transport().isReady("b"));

        CompletableFuture<Object> held = call(a, "b", entries(1, 10), 60_000);
        Await.until("the entries wait", () -> wasDedicated.size() == 1);

        assertThat(call(a, "b", PING, 60_000).get(60, TimeUnit.SECONDS)).isInstanceOf(ErrorResponse.class);
        assertThat(call(c, "b", entries(1, 10), 60_000).get(60, TimeUnit.SECONDS))
                .isEqualTo(FINE);
        assertThat(held).isNotDone();
        assertThat(wasDedicated).containsExactly(true, true);
    }

    @Test
    void aReplyToEntriesIsHandledByTheThreadThatSendsThem() throws Exception {
        TestPeers a = start("test", "a");
        TestPeers b = start("test", "b");
        b.transport()
                .rpcServer()
                .registerProcessor(processor(AppendEntriesRequest.class, (context, _) -> context.sendResponse(FINE)));
        Await.until("a is connected", () -> a.transport().isReady("b"));
        CompletableFuture<Thread> handler = new CompletableFuture<>();
        InvokeCallback waits = new InvokeCallback() {
            @Override
            public void complete(Object result, Throwable error) {
                handler.complete(Thread.currentThread());
                diskWorks.join();
            }

            @Override
            public Executor executor() {
                return threads.control();
            }
        };
        Thread sender = CompletableFuture.supplyAsync(
                        Thread::currentThread,
                        a.transport().threadOfEntriesTo("b").orElseThrow())
                .get(60, TimeUnit.SECONDS);

        a.transport().call("b", entries(1, 10), waits, 60_000);

        assertThat(handler.get(60, TimeUnit.SECONDS)).isSameAs(sender);
        assertThat(call(a, "b", PING, 60_000).get(60, TimeUnit.SECONDS)).isInstanceOf(ErrorResponse.class);
    }

    @Test
    void entriesOfANewStreamAreRefusedWhileThoseOfTheOldOneWait() throws Exception {
        TestPeers a = start("test", "a");
        TestPeers b = start("test", "b");
        List<Thread> takers = new CopyOnWriteArrayList<>();
        b.transport().rpcServer().registerProcessor(processor(AppendEntriesRequest.class, (context, _) -> {
            takers.add(Thread.currentThread());
            diskWorks.join();
            context.sendResponse(FINE);
        }));
        Await.until("a is connected", () -> a.transport().isReady("b"));
        var _ = call(a, "b", entries(1, 10), 60_000);
        Await.until("the first entries wait", () -> takers.size() == 1);
        a.transport().reconnect("b", "for the test");
        Await.until("a is connected again", () -> a.transport().isReady("b"));

        assertThat(call(a, "b", entries(2, 10), 60_000).get(60, TimeUnit.SECONDS))
                .isInstanceOfSatisfying(
                        ErrorResponse.class,
                        busy -> assertThat(busy.getErrorCode()).isEqualTo(RaftError.EBUSY.getNumber()));
        assertThat(takers).hasSize(1);

        diskWorks.complete(true);
        Await.until(
                "entries are taken again",
                () -> call(a, "b", entries(2, 10), 60_000).join().equals(FINE));
    }

    @Test
    void aRequestTooLongForThePeerClosesOnlyTheStream() throws Exception {
        TestPeers a = start("test", "a");
        start("test", "b");
        Await.until("a is connected", () -> a.transport().isReady("b"));

        CompletableFuture<Object> reply =
                call(a, "b", entries(1, TransportOptions.defaults().messageBytesMax()), 60_000);

        assertThatThrownBy(() -> reply.get(20, TimeUnit.SECONDS)).hasCauseInstanceOf(RemotingException.class);
        Await.until("a is connected again", () -> a.transport().isReady("b"));
    }

    @Test
    void administrativeRequestsAreNotSent() throws Exception {
        TestPeers a = start("test", "a");
        Message removal = CliRequests.RemovePeerRequest.newBuilder()
                .setGroupId("g")
                .setLeaderId("a:1")
                .setPeerId("b:1")
                .build();

        assertThatThrownBy(() -> a.transport().call("b", removal, (_, _) -> {}, 1_000))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void optionsWithoutATransportAreRefused() {
        assertThatThrownBy(() -> new PeerRpcFactory().createRpcClient(null).init(new NodeOptions()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("nodeOptions()");
    }

    private static int size(int index) {
        return index % 20 == 0 ? 1_000_000 : index * 17;
    }

    private static AppendEntriesRequest entries(long index, int bytes) {
        return AppendEntriesRequest.newBuilder()
                .setGroupId("g")
                .setServerId("a:1")
                .setPeerId("b:1")
                .setTerm(1)
                .setPrevLogTerm(1)
                .setPrevLogIndex(index)
                .setCommittedIndex(0)
                .setData(ByteString.copyFrom(new byte[bytes]))
                .build();
    }

    private TestPeers start(String cluster, String node) throws IOException {
        TestPeers peers = TestPeers.start(cluster, node, addresses, threads);
        started.add(peers);
        addresses.put(node, "127.0.0.1", peers.port());
        return peers;
    }

    /** A call that is rejected immediately, because its stream has already closed, fails like a pending one. */
    private static CompletableFuture<Object> call(TestPeers from, String to, Message request, long timeoutMillis) {
        CompletableFuture<Object> reply = new CompletableFuture<>();
        try {
            from.transport()
                    .call(
                            to,
                            request,
                            (result, error) -> {
                                boolean isFirst =
                                        error == null ? reply.complete(result) : reply.completeExceptionally(error);
                                assertThat(isFirst).isTrue();
                            },
                            timeoutMillis);
        } catch (RemotingException refused) {
            assertThat(reply.completeExceptionally(refused)).isTrue();
        }
        return reply;
    }

    private interface Handler {
        void handle(RpcContext context, Message request);
    }

    private static RpcProcessor<Message> processor(Class<?> interest, Handler handler) {
        return new RpcProcessor<>() {
            @Override
            public void handleRequest(RpcContext context, Message request) {
                handler.handle(context, request);
            }

            @Override
            public String interest() {
                return interest.getName();
            }

            @Override
            public Executor executor() {
                return Runnable::run;
            }
        };
    }
}
