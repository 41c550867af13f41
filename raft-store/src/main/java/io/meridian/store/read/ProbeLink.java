// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.read;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.meridian.proto.FreshnessAnswer;
import io.meridian.proto.FreshnessQuestion;
import io.meridian.proto.StorePeerGrpc;
import io.meridian.rpc.Backoff;
import io.meridian.rpc.ReconnectingStream;
import io.meridian.store.peer.PeerChannels;
import io.meridian.store.peer.PeerIdentity;
import io.meridian.store.time.ClockOffset;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends staleness probes to one leader node over a stream that is reopened when it breaks or falls silent. */
public final class ProbeLink implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProbeLink.class);
    private static final int ANSWER_BYTES_MAX = 1 << 20;
    /**
     * Limit (peers): Unanswered staleness probes to one leader | {UNANSWERED_MAX} | Probing pauses. The connection is
     * replaced only after {TransportOptions.SILENCE} without any answer
     *
     * <p>That is enough for a round trip of three seconds.
     */
    private static final int UNANSWERED_MAX = 32;

    /** After a silent stream, the next one may be silent twice as long, up to this factor, during its first minute. */
    private static final int PATIENCE_MAX = 4;

    private static final long PATIENT_NANOS = Duration.ofMinutes(1).toNanos();

    private static final Backoff RETRY = Backoff.oncePer(Duration.ofMillis(500));

    /** Receives the answers. */
    public interface Listener {
        /**
         * Called with each answer.
         *
         * @param distance the offset between this node's clock and the leader's
         */
        void onAnswer(FreshnessAnswer answer, long askedNanos, ClockOffset distance);
    }

    private final PeerIdentity self;
    private final String node;
    private final PeerChannels channels;
    private final NodeClock clock;
    private final Listener listener;

    // Guarded by this object's monitor. Answers arrive on the event loop and touch only their own stream.
    private final ReconnectingStream<Stream> stream;
    private long number;
    private int nextPatience = 1;

    public ProbeLink(PeerIdentity self, String node, PeerChannels channels, NodeClock clock, Listener listener) {
        this.self = self;
        this.node = node;
        this.channels = channels;
        this.clock = clock;
        this.listener = listener;
        this.stream = new ReconnectingStream<>(RETRY, clock::nanos);
    }

    /**
     * Sends a probe unless too many are unanswered, opening a stream first if there is none.
     *
     * @param question names the groups
     * @param times their group times, as far as this node knows them
     */
    public synchronized void probe(FreshnessQuestion.Builder question, Map<String, Long> times) {
        Stream open = stream.current();
        if (open == null || open.isBroken) {
            open = reopen();
            if (open == null) {
                return;
            }
            question.setHello(self.helloTo(node));
        }
        if (open.unanswered.size() >= UNANSWERED_MAX) {
            // A node that still answers is only slow, and a new connection would make it slower.
            int patience = clock.nanos() - open.openedNanos < PATIENT_NANOS ? open.patience : 1;
            if (clock.nanos() - open.heardNanos > patience * channels.silence().toNanos()) {
                nextPatience = Math.min(PATIENCE_MAX, 2 * patience);
                closeChannel();
            }
            return;
        }
        ClockOffset distance = open.distance;
        NodeClock.Reading now = clock.read();
        if (distance != null && distance.isExactAt(now)) {
            question.setWallAheadMicros(now.wallMicros() - distance.remoteTime(now.micros()));
            // Errs on the early side, because group time never goes backwards.
            times.forEach(
                    (group, time) -> question.putTimeAheadMicros(group, time - distance.remoteTimeMax(now.micros())));
        }
        number++;
        open.unanswered.put(number, new SentProbe(clock.nanos(), now));
        StreamObserver<FreshnessQuestion> questions = open.questions;
        if (questions != null) {
            questions.onNext(question.setNumber(number).build());
        }
    }

    private @Nullable Stream reopen() {
        closeChannel();
        if (stream.isBackingOff()) {
            return null;
        }
        ManagedChannel opened = channels.open(node, ANSWER_BYTES_MAX).orElse(null);
        if (opened == null) {
            stream.failed();
            return null;
        }
        Stream fresh = new Stream(opened, nextPatience);
        nextPatience = 1;
        stream.opening(fresh);
        fresh.questions = StorePeerGrpc.newStub(opened).freshness(fresh);
        return fresh;
    }

    private void closeChannel() {
        Stream open = stream.current();
        if (open != null) {
            stream.failed();
            open.channel.shutdownNow();
        }
    }

    @Override
    public synchronized void close() {
        closeChannel();
    }

    private record SentProbe(long nanos, NodeClock.Reading at) {}

    /** Receives the answers on one stream. */
    private final class Stream implements StreamObserver<FreshnessAnswer> {
        private final ManagedChannel channel;
        private final int patience;
        private final long openedNanos = clock.nanos();
        private final Map<Long, SentProbe> unanswered = new ConcurrentHashMap<>();
        private volatile boolean isBroken;
        // When the last answer arrived, or else when the stream was opened.
        private volatile long heardNanos = clock.nanos();
        // Null until the first answer.
        private volatile @Nullable ClockOffset distance;
        private @Nullable StreamObserver<FreshnessQuestion> questions;

        Stream(ManagedChannel channel, int patience) {
            this.channel = channel;
            this.patience = patience;
        }

        @Override
        public void onNext(FreshnessAnswer answer) {
            heardNanos = clock.nanos();
            SentProbe asked = unanswered.remove(answer.getNumber());
            if (asked != null) {
                ClockOffset measured =
                        ClockOffset.measure(distance, asked.at, clock.read(), answer.getMonotonicMicros());
                distance = measured;
                listener.onAnswer(answer, asked.nanos, measured);
            }
        }

        @Override
        public void onError(Throwable broken) {
            isBroken = true;
            LOG.debug("node {} does not answer: {}", node, broken.toString());
        }

        @Override
        public void onCompleted() {
            isBroken = true;
        }
    }
}
