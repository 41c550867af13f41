// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.meridian.proto.FreshnessAnswer;
import io.meridian.proto.FreshnessQuestion;
import io.meridian.proto.StorePeerGrpc;
import io.meridian.store.peer.LinkDelay;
import io.meridian.store.peer.PeerAddresses;
import io.meridian.store.peer.PeerChannels;
import io.meridian.store.peer.PeerIdentity;
import io.meridian.store.peer.PeerSecret;
import io.meridian.store.peer.TransportOptions;
import io.meridian.store.peer.TransportThreads;
import io.meridian.store.transport.TestPeers;
import io.meridian.testkit.Await;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Probes a leader that answers only when the test says so, on a clock that the test advances. */
final class ProbeLinkTest {
    private static final int UNANSWERED_MAX = 32;

    private final AtomicLong nanos = new AtomicLong();
    private final List<StreamObserver<FreshnessAnswer>> streams = new CopyOnWriteArrayList<>();
    private final AtomicInteger questions = new AtomicInteger();
    private final AtomicInteger answers = new AtomicInteger();
    private final TransportThreads threads = TransportThreads.startForMany(1);
    private final Server leader;
    private final ProbeLink link;

    ProbeLinkTest() throws IOException {
        leader = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Leader())
                .build()
                .start();
        PeerAddresses addresses = new PeerAddresses();
        addresses.put("leader", "127.0.0.1", leader.getPort());
        PeerIdentity self = PeerIdentity.starting("test", "a", 0, PeerSecret.NONE, TestPeers.LEVELS);
        link = new ProbeLink(
                self,
                "leader",
                new PeerChannels(
                        self, addresses, threads, TransportOptions.defaults(), LinkDelay.NONE, Optional.empty()),
                new NodeClock(nanos::get, InstantSource.system()),
                (_, _, _) -> answers.incrementAndGet());
    }

    @AfterEach
    void stop() {
        link.close();
        leader.shutdownNow();
        threads.close();
    }

    @Test
    void aSlowLeaderKeepsItsConnectionAndGetsOneProbePerAnswer() {
        tick(UNANSWERED_MAX);
        Await.until("the probes have arrived", () -> questions.get() == UNANSWERED_MAX);

        for (int i = 1; i <= 10; i++) {
            int number = i;
            tick(10);
            streams.getFirst()
                    .onNext(FreshnessAnswer.newBuilder().setNumber(number).build());
            Await.until("the late answer is received", () -> answers.get() == number);
        }
        tick(10);

        Await.until("each answer has allowed a probe", () -> questions.get() == UNANSWERED_MAX + 10);
        assertThat(streams).hasSize(1);
    }

    @Test
    void aSilentLeaderGetsANewConnection() {
        staySilentUntilReconnected();
    }

    private void staySilentUntilReconnected() {
        tick(UNANSWERED_MAX);
        Await.until("the probes have arrived", () -> questions.get() == UNANSWERED_MAX);

        tick(25);

        Await.until("a second stream is open", () -> streams.size() == 2);
    }

    @Test
    void theConnectionAfterASilentOneWaitsTwiceAsLong() {
        staySilentUntilReconnected();

        tick(80);
        streams.get(1)
                .onNext(FreshnessAnswer.newBuilder()
                        .setNumber(UNANSWERED_MAX + 1)
                        .build());

        Await.until("the answer after 8 s is received", () -> answers.get() == 1);
        assertThat(streams).hasSize(2);
    }

    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(100));
            link.probe(FreshnessQuestion.newBuilder(), Map.of());
        }
    }

    private final class Leader extends StorePeerGrpc.StorePeerImplBase {
        @Override
        public StreamObserver<FreshnessQuestion> freshness(StreamObserver<FreshnessAnswer> replies) {
            streams.add(replies);
            return new StreamObserver<>() {
                @Override
                public void onNext(FreshnessQuestion question) {
                    questions.incrementAndGet();
                }

                @Override
                public void onError(Throwable closed) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
