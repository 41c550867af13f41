// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.meridian.proto.RaftFrame;
import io.meridian.proto.RaftMessageKind;
import io.meridian.proto.TrafficClass;
import io.meridian.proto.Welcome;
import io.meridian.store.peer.CallErrors;
import io.meridian.store.peer.PeerIdentity;
import io.meridian.store.peer.TransportOptions;
import io.meridian.store.timer.CoarseTimer;
import io.meridian.store.wire.FrameReader;
import io.meridian.store.wire.FrameWriter;
import io.meridian.store.wire.Frames;
import io.meridian.store.wire.TransportCounters;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The client end of one stream to a peer, from its hello until it breaks. Each connection attempt is a new object. */
final class OutboundStream implements ClientResponseObserver<RaftFrame, RaftFrame> {
    /** The slowest link that can still carry entries of any size: 64 KB/s. */
    private static final int BYTES_PER_MILLI_MIN = 64;

    /** The largest factor by which a stream extends its timeouts after its predecessors timed out. */
    private static final int TIMEOUT_FACTOR_MAX = 4;

    /** For how long after a stream is created that factor applies. */
    private static final long TIMEOUT_FACTOR_NANOS = Duration.ofMinutes(1).toNanos();

    /** The stream's owner. Each method is called at most once, on an event loop or the timer, and must not block. */
    interface Listener {
        void welcomed(OutboundStream stream, Welcome welcome);

        void ended(OutboundStream stream, Status reason);
    }

    /** Larger than gRPC's default of 32 KiB, so that one chunk is being sent while the next is prepared. */
    private static final int READY_BYTES = 2 * Frames.CHUNK_BYTES.standard();

    private final NodeClock clock;
    private final ManagedChannel channel;
    private final Listener listener;
    private final TransportOptions options;
    private final TransportCounters counters;
    private final Executor fallback;
    private final FrameReader reader;
    private final Map<Long, PendingCall> pending = new ConcurrentHashMap<>();
    private final AtomicLong lastCall = new AtomicLong();
    private final AtomicBoolean isEnded = new AtomicBoolean();
    private final long createdNanos;
    private final int initialTimeoutFactor;
    private volatile boolean hasTimedOut;
    private volatile boolean isWelcomed;
    private volatile boolean takesRelayBatches;
    // Since when calls have been pending with nothing received; 0 if none is pending. A race loses at most one frame's
    // time.
    private volatile long silentSinceNanos;
    private volatile @Nullable FrameWriter writer;

    /** @param timeoutFactor see {@link #nextTimeoutFactor} */
    OutboundStream(
            ManagedChannel channel,
            Listener listener,
            TransportOptions options,
            TransportCounters counters,
            Executor fallback,
            int timeoutFactor,
            NodeClock clock) {
        this.clock = clock;
        this.createdNanos = clock.nanos();
        this.channel = channel;
        this.listener = listener;
        this.options = options;
        this.counters = counters;
        this.fallback = fallback;
        this.initialTimeoutFactor = timeoutFactor;
        this.reader = new FrameReader(options.messageBytesMax(), counters);
    }

    /**
     * The factor for the timeouts of the link's next stream: doubled if this one timed out. The peer may only be slow,
     * and every new connection makes it slower.
     */
    int nextTimeoutFactor() {
        return hasTimedOut ? Math.min(2 * timeoutFactor(), TIMEOUT_FACTOR_MAX) : 1;
    }

    private int timeoutFactor() {
        return clock.nanos() - createdNanos < TIMEOUT_FACTOR_NANOS ? initialTimeoutFactor : 1;
    }

    /** Sends the hello. The stream closes itself if no welcome arrives in time. */
    void open(PeerIdentity self, String peer, TrafficClass trafficClass) {
        ClientCalls.asyncBidiStreamingCall(
                channel.newCall(Frames.EXCHANGE, CallOptions.DEFAULT.withOnReadyThreshold(READY_BYTES)), this);
        writer().begin(RaftFrame.newBuilder()
                .setHello(self.helloTo(peer))
                .setTrafficClass(trafficClass)
                .build());
        Duration timeout = options.handshake();
        CoarseTimer.runAfter(timeout.toMillis(), () -> {
            // A peer that has completed the HTTP/2 handshake is slow, not gone. Starting again would repeat its work.
            if (!isWelcomed && channel.getState(false) == ConnectivityState.READY) {
                Duration more = timeout.multipliedBy(timeoutFactor());
                CoarseTimer.runAfter(more.toMillis(), () -> requireWelcome(timeout.plus(more)));
            } else {
                requireWelcome(timeout);
            }
        });
    }

    private void requireWelcome(Duration waited) {
        if (!isWelcomed) {
            hasTimedOut = true;
            end(Status.DEADLINE_EXCEEDED.withDescription("no welcome in " + waited));
        }
    }

    boolean isWelcomed() {
        return isWelcomed && !isEnded.get();
    }

    /** Whether the peer's version accepts relay batches, according to its welcome. */
    boolean takesRelayBatches() {
        return takesRelayBatches;
    }

    /** Whether the stream was ever welcomed; stays true after it closes. */
    boolean wasWelcomed() {
        return isWelcomed;
    }

    /**
     * Sends a request. The callback runs once, with the reply or the error.
     *
     * <p>The timeout is extended for a large request; otherwise, on a slow link, JRaft would resend a 64 MiB entry from
     * its first byte forever.
     *
     * @throws RemotingException if the request was not accepted; the callback then never runs
     */
    void call(RaftMessageKind kind, Message request, InvokeCallback callback, long timeoutMillis)
            throws RemotingException {
        FrameWriter frames = writer;
        if (frames == null) {
            // Rejected before the call becomes pending: JRaft would wait an hour for the reply to an InstallSnapshot.
            throw new RemotingException("the stream is not open yet");
        }
        long call = lastCall.incrementAndGet();
        PendingCall waiting = new PendingCall(callback, fallback);
        pending.put(call, waiting);
        if (silentSinceNanos == 0) {
            silentSinceNanos = clock.nanos();
        }
        long timeout = timeoutMillis + (frames.queuedBytes() + request.getSerializedSize()) / BYTES_PER_MILLI_MIN;
        waiting.expiresWith(CoarseTimer.runAfter(timeout, () -> expire(call, timeout)));
        FrameWriter.Offer offer = frames.offer(call, kind, request);
        // The stream may have closed meanwhile. Whoever removes the call from the table reports to its caller.
        if ((offer != FrameWriter.Offer.TAKEN || isEnded.get()) && pending.remove(call) != null) {
            waiting.discard();
            throw new RemotingException(
                    offer == FrameWriter.Offer.FULL
                            ? "too many bytes are queued for the peer"
                            : "the stream has ended");
        }
    }

    /** Sends a one-way request; returns false if it was not accepted. */
    boolean sendOneWay(RaftMessageKind kind, Message request) {
        return writer().offer(0, kind, request) == FrameWriter.Offer.TAKEN;
    }

    /** Closes the stream and its connection, failing all pending calls. Only the first reason counts. */
    void end(Status reason) {
        if (!isEnded.compareAndSet(false, true)) {
            return;
        }
        FrameWriter frames = writer;
        if (frames != null) {
            frames.close();
        }
        channel.shutdownNow();
        for (Long call : List.copyOf(pending.keySet())) {
            PendingCall waiting = pending.remove(call);
            if (waiting != null) {
                waiting.fail(new RemotingException("the stream to the peer has ended: " + text(reason)));
            }
        }
        listener.ended(this, reason);
    }

    /** The status on one line. */
    static String text(Status status) {
        String hint = status.getCode() == Status.Code.UNIMPLEMENTED ? ": is this the address of a node?" : "";
        return status.getCode() + " " + CallErrors.reasonOf(status) + hint;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<RaftFrame> stream) {
        FrameWriter frames = new FrameWriter(stream, options.queuedBytesMax(), true, counters);
        stream.setOnReadyHandler(frames::drain);
        writer = frames;
    }

    @Override
    public void onNext(RaftFrame frame) {
        if (!isWelcomed) {
            if (!frame.hasWelcome()) {
                end(Status.INTERNAL.withDescription("the first frame is not a welcome"));
                return;
            }
            takesRelayBatches = frame.getWelcome().getTakesRelayBatches();
            listener.welcomed(this, frame.getWelcome());
            return;
        }
        try {
            FrameReader.Received received = reader.accept(frame);
            PendingCall waiting = received == null ? null : pending.remove(received.call());
            // Before the callback, which may run on this thread and be slow.
            silentSinceNanos = pending.isEmpty() ? 0 : clock.nanos();
            if (received != null
                    && waiting != null) { // otherwise more frames are needed, or the reply arrived after its timeout
                waiting.reply(received.message());
            }
        } catch (InvalidProtocolBufferException e) {
            end(Status.INTERNAL
                    .withDescription("the peer sent an invalid reply")
                    .withCause(e));
        }
    }

    /** Starts sending calls, once the owner has accepted the peer's welcome. */
    void start() {
        isWelcomed = true;
        writer().release();
    }

    @Override
    public void onError(Throwable t) {
        end(Status.fromThrowable(t));
    }

    @Override
    public void onCompleted() {
        end(Status.UNAVAILABLE.withDescription("the peer ended the stream"));
    }

    private void expire(long call, long timeoutMillis) {
        PendingCall waiting = pending.remove(call);
        if (waiting == null) {
            return;
        }
        counters.timeouts.increment();
        waiting.fail(new InvokeTimeoutException("no reply in " + timeoutMillis + " ms"));
        // A frozen or vanished peer leaves its connection open for minutes.
        long since = silentSinceNanos;
        Duration silence = options.silence().multipliedBy(timeoutFactor());
        if (since != 0 && clock.nanos() - since > silence.toNanos()) {
            hasTimedOut = true;
            end(Status.UNAVAILABLE.withDescription("calls time out and nothing was received for " + silence));
        }
    }

    private FrameWriter writer() {
        return Objects.requireNonNull(writer, "the stream is not open");
    }
}
