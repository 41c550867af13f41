// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.meridian.proto.RaftFrame;
import io.meridian.proto.RaftMessageKind;
import io.meridian.proto.RaftPeerGrpc;
import io.meridian.proto.RelayBatch;
import io.meridian.proto.RelayReceipt;
import io.meridian.store.peer.DedicatedLoops;
import io.meridian.store.peer.PeerAddresses;
import io.meridian.store.peer.PeerIdentity;
import io.meridian.store.peer.PeerSecret;
import io.meridian.store.peer.TransportThreads;
import io.meridian.testkit.Await;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Transports without Raft: "a" leads, "x" and "y" are in a remote region, and "x" is their relay. */
final class LearnerRouteTest {
    private final TransportThreads threads = TransportThreads.start(2);
    private final PeerAddresses addresses = new PeerAddresses();
    private final PeerAddresses knownToX = new PeerAddresses();
    private final Map<String, TestPeers> nodes = new HashMap<>();
    private final Learner x = new Learner();
    private final Learner y = new Learner();
    private PeerTransport leader;
    private PeerRegions.RemoteRegion far;
    private long lastIndex;

    /** Records the requests that Raft would receive, and replies with the requested index. */
    private static final class Learner implements RpcProcessor<Message> {
        final ExecutorService thread = Executors.newSingleThreadExecutor();
        final List<AppendEntriesRequest> taken = new CopyOnWriteArrayList<>();
        volatile boolean wasTakenWhereRead;

        @Override
        public void handleRequest(RpcContext context, Message request) {
            AppendEntriesRequest entries = (AppendEntriesRequest) request;
            taken.add(entries);
            wasTakenWhereRead = DedicatedLoops.isCurrent();
            context.sendResponse(answerTo(entries));
        }

        @Override
        public String interest() {
            return AppendEntriesRequest.class.getName();
        }

        @Override
        public Executor executor() {
            return thread;
        }
    }

    private static AppendEntriesResponse answerTo(AppendEntriesRequest request) {
        return AppendEntriesResponse.newBuilder()
                .setTerm(1)
                .setSuccess(true)
                .setLastLogIndex(request.getPrevLogIndex())
                .build();
    }

    @BeforeEach
    void start() throws IOException {
        leader = start("a");
        start("x").rpcServer().registerProcessor(x);
        start("y").rpcServer().registerProcessor(y);
        leader.regions().set(Map.of("a", "home", "x", "far", "y", "far", "old", "far"), true);
        far = Objects.requireNonNull(leader.regions().of("x"));
        Await.until("a is connected", () -> leader.isReady("x") && leader.isReady("y"));
        Await.until("y is fed through x", () -> {
            send("x", next("x")).join();
            send("y", next("y")).join();
            return far.relayedNodes() == 1;
        });
    }

    private PeerTransport start(String node) throws IOException {
        TestPeers started = TestPeers.start("test", node, node.equals("x") ? knownToX : addresses, threads);
        nodes.put(node, started);
        addresses.put(node, "127.0.0.1", started.port());
        knownToX.put(node, "127.0.0.1", started.port());
        return started.transport();
    }

    @AfterEach
    void stop() {
        nodes.values().forEach(TestPeers::close);
        x.thread.shutdownNow();
        y.thread.shutdownNow();
        threads.close();
    }

    @Test
    void aLearnerGetsItsOwnRequestsInOrderWhileItsRelayDies() {
        y.taken.clear();
        List<AppendEntriesRequest> sent = new ArrayList<>();
        List<CompletableFuture<Object>> outcomes = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            if (i == 200) {
                Objects.requireNonNull(nodes.remove("x")).close();
            }
            sent.add(next("y"));
            outcomes.add(send("y", sent.getLast()));
        }

        for (int i = 0; i < sent.size(); i++) {
            Object outcome = outcomes.get(i).orTimeout(20, TimeUnit.SECONDS).join();
            if (!(outcome instanceof RemotingException)) {
                assertThat(outcome).isEqualTo(answerTo(sent.get(i)));
            }
        }
        Await.until("y is fed again", () -> send("y", next("y")).join() instanceof AppendEntriesResponse);
        assertThat(y.taken.stream().map(AppendEntriesRequest::getPrevLogIndex).toList())
                .isSorted()
                .doesNotHaveDuplicates();
        y.taken.forEach(taken -> assertThat(taken).isEqualTo(request("y", taken.getPrevLogIndex() + 1)));
    }

    @Test
    void aRelayWhoseDiskHangsStillRelays() {
        x.thread.execute(() -> {
            try {
                Thread.sleep(Long.MAX_VALUE); // until the test ends
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
        CompletableFuture<Object> own = send("x", next("x"));

        assertThat(send("y", next("y")).join()).isInstanceOf(AppendEntriesResponse.class);
        assertThat(far.relayedNodes()).isOne();
        assertThat(own).isNotDone();
    }

    @Test
    void aRelayThatReachesNoNeighbourIsReplaced() {
        knownToX.remove("y");

        Await.until("x is fed through y", () -> {
            send("x", next("x")).join();
            send("y", next("y")).join();
            return relay().equals("y") && far.relayedNodes() == 1;
        });
    }

    @Test
    void aLearnerThatFallsFarBehindIsFedDirectlyUntilItHasCaughtUp() {
        AppendEntriesRequest old = next("y");
        overflowCache();

        assertThat(send("y", old).join()).isEqualTo(answerTo(old));

        assertThat(far.relayedNodes()).isZero();
        assertThat(relay()).isEqualTo("x");
        Await.until("y is fed through x again", () -> {
            send("y", next("y")).join();
            return far.relayedNodes() == 1;
        });
    }

    @Test
    void aRelayThatFallsFarBehindIsReplaced() {
        AppendEntriesRequest old = next("x");
        overflowCache();

        assertThat(send("x", old).join()).isEqualTo(answerTo(old));
        send("y", next("y")).join();

        assertThat(relay()).isEqualTo("y");
    }

    /** Sends the relay more entries than it caches. */
    private void overflowCache() {
        int count = RelayCache.ENTRIES_MAX + 10;
        AppendEntriesRequest.Builder request = next("x").toBuilder().clearEntries();
        for (int i = 0; i < count; i++) {
            request.addEntriesBuilder()
                    .setTerm(1)
                    .setType(EntryType.ENTRY_TYPE_DATA)
                    .setDataLen(1);
        }
        lastIndex += count;
        assertThat(send(
                                "x",
                                request.setData(ByteString.copyFrom(new byte[count]))
                                        .build())
                        .join())
                .isInstanceOf(AppendEntriesResponse.class);
    }

    private String relay() {
        RelaySender relay = far.relay.get();
        return relay == null ? "" : relay.link().peer();
    }

    /** Raft retries a failed call, but not one that threw an Error. */
    @Test
    void aRelayBatchIsRejectedWhileNoThreadCanBeStartedAndAcceptedLater() throws Exception {
        AtomicBoolean isExhausted = new AtomicBoolean(true);
        ExecutorService thread = Executors.newFixedThreadPool(1, task -> {
            if (isExhausted.get()) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            return Thread.ofPlatform().daemon().unstarted(task);
        });
        CompletableFuture<Object> outcome = new CompletableFuture<>();
        InvokeCallback callback = (reply, error) -> outcome.complete(error == null ? reply : error);
        RelayBatch.Builder trial = RelayBatch.newBuilder().setTarget("x");
        try (RelaySender feed = new RelaySender(
                Objects.requireNonNull(far.relay.get()).link(), leader.regions(), thread, NodeClock.ofSystem())) {
            assertThatThrownBy(() -> feed.add(trial, null, callback, 20_000)).isInstanceOf(RemotingException.class);
            assertThat(outcome).isNotDone();

            isExhausted.set(false);
            feed.add(trial, null, callback, 20_000);

            assertThat(outcome.get(20, TimeUnit.SECONDS)).isEqualTo(RelayReceipt.getDefaultInstance());
        }
    }

    @Test
    void aLearnerThatIsNotARelayProcessesEntriesOnTheReadingThread() {
        Await.until("they are taken there", () -> {
            send("y", next("y")).join();
            return y.wasTakenWhereRead;
        });
    }

    @Test
    void anOvertakenRelayBatchDoesNotReachRaft() throws Exception {
        int taken = y.taken.size();
        RelayBatch late = RelayBatch.newBuilder()
                .setOrigin("a")
                .setIncarnation(leader.self().incarnation())
                .setTarget("y")
                .setNumber(1)
                .setRequest(next("y").toByteString())
                .build();
        CompletableFuture<Object> reply = new CompletableFuture<>();

        leader.call("y", late, (result, _) -> reply.complete(result), 20_000);

        assertThat(reply.get())
                .isInstanceOfSatisfying(
                        RelayReceipt.class,
                        receipt -> assertThat(receipt.getProblem()).contains("later entries"));
        assertThat(y.taken).hasSize(taken);
    }

    @Test
    void anOlderVersionIsSentOnlyMessagesThatItKnows() throws Exception {
        CompletableFuture<RaftFrame> first = new CompletableFuture<>();
        Server old = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new OlderNode(first))
                .build()
                .start();
        try {
            addresses.put("old", "127.0.0.1", old.getPort());
            Await.until("a is connected", () -> leader.isReady("old"));
            AppendEntriesRequest request = next("old");

            var _ = send("old", request);

            assertThat(first.get(20, TimeUnit.SECONDS).getKind()).isEqualTo(RaftMessageKind.APPEND_ENTRIES_REQUEST);
            assertThat(first.get().getChunk()).isEqualTo(request.toByteString());
        } finally {
            old.shutdownNow();
        }
    }

    /** Sends the welcome of a version without relay batches, and records the first message. */
    private static final class OlderNode extends RaftPeerGrpc.RaftPeerImplBase {
        private final PeerIdentity self = PeerIdentity.starting("test", "old", 0, PeerSecret.NONE, TestPeers.LEVELS);
        private final CompletableFuture<RaftFrame> first;

        OlderNode(CompletableFuture<RaftFrame> first) {
            this.first = first;
        }

        @Override
        public StreamObserver<RaftFrame> exchange(StreamObserver<RaftFrame> replies) {
            return new StreamObserver<>() {
                @Override
                public void onNext(RaftFrame frame) {
                    if (frame.hasHello()) {
                        replies.onNext(RaftFrame.newBuilder()
                                .setWelcome(self.welcome().toBuilder().clearTakesRelayBatches())
                                .build());
                    } else {
                        first.complete(frame);
                    }
                }

                @Override
                public void onError(Throwable t) {
                    first.completeExceptionally(t);
                }

                @Override
                public void onCompleted() {
                    replies.onCompleted();
                }
            };
        }
    }

    private AppendEntriesRequest next(String node) {
        return request(node, ++lastIndex);
    }

    private static AppendEntriesRequest request(String node, long first) {
        return RelayPackerTest.request(node, 1, 1, first, 3);
    }

    /** Completes with the reply, or with the error. */
    private CompletableFuture<Object> send(String node, AppendEntriesRequest request) {
        CompletableFuture<Object> outcome = new CompletableFuture<>();
        try {
            leader.callRemoteLearner(
                    node, 1, request, (reply, error) -> outcome.complete(error == null ? reply : error), 20_000);
        } catch (RemotingException notSent) {
            outcome.complete(notSent);
        }
        return outcome;
    }
}
