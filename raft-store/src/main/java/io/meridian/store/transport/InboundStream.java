// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.meridian.proto.Hello;
import io.meridian.proto.RaftFrame;
import io.meridian.proto.TrafficClass;
import io.meridian.store.peer.PeerGate;
import io.meridian.store.peer.PeerGuard;
import io.meridian.store.peer.PeerIdentity;
import io.meridian.store.peer.TransportOptions;
import io.meridian.store.peer.TransportThreads;
import io.meridian.store.timer.CoarseTimer;
import io.meridian.store.wire.Compressor;
import io.meridian.store.wire.FrameReader;
import io.meridian.store.wire.FrameWriter;
import io.meridian.store.wire.RaftMessages;
import io.meridian.store.wire.TransportCounters;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server end of one stream: checks its hello, then passes its requests to the node in arrival order. */
final class InboundStream implements StreamObserver<RaftFrame>, Connection {
    private static final Logger LOG = LoggerFactory.getLogger(InboundStream.class);

    /**
     * Receives the node's streams and their requests. Requests arrive in order, on an event loop that may be shared.
     */
    interface Listener {
        void opened(InboundStream stream);

        void requested(InboundStream stream, FrameReader.Received request) throws InvalidProtocolBufferException;

        /** Called exactly once for each stream that was opened. */
        void closed(InboundStream stream);

        /** Called for each refused stream. The reason may quote untrusted text from the caller. */
        void refused(String reason);
    }

    /** Compresses snapshot chunks for another region, on a thread that does not also read chunks for local nodes. */
    private record Compressing(ExecutorService thread, Compressor compressor) {}

    private final PeerIdentity self;
    private final PeerRegions regions;
    private final RelayCache cache = new RelayCache();
    private final InlineSyncs inlineSyncs = new InlineSyncs();
    private final PeerGate gate;
    private final Listener listener;
    private final ServerCallStreamObserver<RaftFrame> replies;
    private final FrameWriter writer;
    private final FrameReader reader;
    private final Optional<String> caller = PeerGuard.caller();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final AtomicBoolean isClosedToListener = new AtomicBoolean();
    private final Map<String, Object> attributes = new ConcurrentHashMap<>();
    private volatile @Nullable Compressing compressing;
    private volatile @Nullable Hello hello;
    private volatile TrafficClass trafficClass = TrafficClass.TRAFFIC_CLASS_UNSPECIFIED;

    InboundStream(
            PeerIdentity self,
            PeerGate gate,
            PeerRegions regions,
            Listener listener,
            TransportOptions options,
            TransportCounters counters,
            ServerCallStreamObserver<RaftFrame> replies) {
        this.self = self;
        this.gate = gate;
        this.regions = regions;
        this.listener = listener;
        this.replies = replies;
        this.writer = new FrameWriter(replies, options.replyBytesMax(), false, counters);
        this.reader = new FrameReader(options.messageBytesMax(), counters);
        replies.setOnReadyHandler(writer::drain);
        replies.setOnCancelHandler(() -> ended("the caller is gone"));
        replies.setOnCloseHandler(() -> ended("closed"));
        CoarseTimer.runAfter(options.handshake().toMillis(), () -> {
            if (hello == null) {
                refuse("no hello in " + options.handshake());
            }
        });
    }

    /** The calling node's name; the empty string before the hello. */
    String from() {
        Hello received = hello;
        return received == null ? "" : received.getFromNode();
    }

    TrafficClass trafficClass() {
        return trafficClass;
    }

    /** This stream's relay cache. Only for the thread that dispatches its requests. */
    RelayCache cache() {
        return cache;
    }

    /** Only for the thread that dispatches this stream's requests. */
    InlineSyncs inlineSyncs() {
        return inlineSyncs;
    }

    /** Sends the reply to a call, from any thread. The reply is dropped if the stream has closed. */
    void reply(long call, Message reply) {
        if (call == 0) {
            return;
        }
        Compressing far = compressing;
        if (far == null || !(reply instanceof GetFileResponse)) {
            write(call, reply);
            return;
        }
        try {
            // JRaft reads each chunk into a buffer of its own, so the reply can be queued.
            far.thread().execute(() -> write(call, far.compressor().compress(reply)));
        } catch (RejectedExecutionException | OutOfMemoryError fullOrClosedOrNoThread) {
            end(Status.RESOURCE_EXHAUSTED.withDescription("too many snapshot chunks are requested"));
        }
    }

    private void write(long call, Message reply) {
        FrameWriter.Offer offer = writer.offer(call, RaftMessages.kindOf(reply), reply);
        if (offer == FrameWriter.Offer.TAKEN) {
            regions.sent(from(), reply);
        } else if (offer == FrameWriter.Offer.FULL) {
            end(Status.RESOURCE_EXHAUSTED.withDescription("replies are not being read"));
        }
    }

    @Override
    public void onNext(RaftFrame frame) {
        if (isClosed.get()) {
            return;
        }
        if (hello == null) {
            open(frame);
            return;
        }
        try {
            FrameReader.Received request = reader.accept(frame);
            if (request != null) {
                listener.requested(this, request);
            }
        } catch (InvalidProtocolBufferException e) {
            LOG.error("{}: {} sent an invalid request", self.node(), from(), e);
            end(Status.INVALID_ARGUMENT.withDescription(e.getMessage()));
        }
    }

    private void open(RaftFrame frame) {
        if (!frame.hasHello()) {
            refuse("the first frame is not a hello");
            return;
        }
        Optional<String> problem = gate.problemWith(frame.getHello(), caller);
        if (problem.isPresent()) {
            refuse(problem.get());
            return;
        }
        if (frame.getTrafficClass() == TrafficClass.TRAFFIC_CLASS_UNSPECIFIED
                || frame.getTrafficClass() == TrafficClass.UNRECOGNIZED) {
            refuse("unknown traffic class");
            return;
        }
        trafficClass = frame.getTrafficClass();
        if (trafficClass == TrafficClass.TRAFFIC_CLASS_BULK
                && frame.getHello().getTakesCompressed()
                && regions.of(frame.getHello().getFromNode()) != null) {
            compressing = new Compressing(TransportThreads.single("meridian-wan-snapshot"), new Compressor());
        }
        hello = frame.getHello();
        listener.opened(this);
        writer.begin(RaftFrame.newBuilder().setWelcome(self.welcome()).build());
        if (isClosed.get()) {
            notifyClosed(); // it was closed while being opened
        }
    }

    private void refuse(String reason) {
        if (isClosed.get()) {
            return;
        }
        listener.refused(reason);
        end(Status.FAILED_PRECONDITION.withDescription("refused by " + self.node() + ": " + reason));
    }

    /** Closes the stream from this side. */
    void end(Status reason) {
        if (!isClosed.compareAndSet(false, true)) {
            return;
        }
        writer.close();
        synchronized (writer) { // gRPC's observers are not thread-safe; holding the lock ensures that no frame is being
            // written
            if (reason.isOk()) {
                replies.onCompleted();
            } else {
                replies.onError(reason.asRuntimeException());
            }
        }
        notifyClosed();
    }

    private void ended(String reason) {
        if (isClosed.compareAndSet(false, true)) {
            writer.close();
            LOG.info("{}: stream from {} on {} ended: {}", self.node(), from(), trafficClass, reason);
            notifyClosed();
        }
    }

    private void notifyClosed() {
        if (hello != null && isClosedToListener.compareAndSet(false, true)) {
            Compressing far = compressing;
            if (far != null) {
                far.thread().shutdownNow();
            }
            listener.closed(this);
        }
    }

    @Override
    public void onError(Throwable t) {
        ended(OutboundStream.text(Status.fromThrowable(t)));
    }

    @Override
    public void onCompleted() {
        end(Status.OK);
    }

    @Override
    public @Nullable Object getAttribute(String key) {
        return attributes.get(key);
    }

    @Override
    public void setAttribute(String key, Object value) {
        attributes.put(key, value);
    }

    @Override
    public @Nullable Object setAttributeIfAbsent(String key, Object value) {
        return attributes.putIfAbsent(key, Objects.requireNonNull(value));
    }

    @Override
    public void close() {
        end(Status.ABORTED.withDescription("closed by " + self.node()));
    }
}
