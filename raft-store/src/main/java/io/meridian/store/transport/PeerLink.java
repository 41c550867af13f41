// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.meridian.proto.RaftMessageKind;
import io.meridian.proto.TrafficClass;
import io.meridian.proto.Welcome;
import io.meridian.rpc.Backoff;
import io.meridian.rpc.ReconnectingStream;
import io.meridian.store.peer.NodeFeatureLevels;
import io.meridian.store.peer.PeerChannels;
import io.meridian.store.peer.PeerGate;
import io.meridian.store.peer.PeerIdentity;
import io.meridian.store.peer.TransportOptions;
import io.meridian.store.peer.TransportThreads;
import io.meridian.store.timer.CoarseTimer;
import io.meridian.store.wire.Frames;
import io.meridian.store.wire.TransportCounters;
import io.meridian.time.NodeClock;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The link to one peer in one traffic class: keeps a stream open, and reopens it with backoff when it breaks.
 *
 * <p>Calls fail immediately while no stream is welcomed, so that an election never waits for a dead node; only
 * on-demand links queue them. Thread-safe.
 */
final class PeerLink implements OutboundStream.Listener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);
    private static final int FAILURES_QUIET = 4; // about 3 s with the default backoff

    /** The parts of the node's transport that a link needs. */
    record Context(
            PeerIdentity self,
            PeerGate gate,
            PeerChannels channels,
            TransportOptions options,
            TransportCounters counters,
            TransportThreads threads,
            PeerRegions regions,
            NodeClock clock) {}

    private final Context context;
    private final String peer;
    private final TrafficClass trafficClass;
    private final Consumer<PeerLink> onReady;
    private final Consumer<PeerLink> onBroken;

    private final ReconnectingStream<OutboundStream> stream;
    // As reported in the peer's welcome.
    private volatile NodeFeatureLevels levels = NodeFeatureLevels.NONE;
    // The dedicated loop for all streams of an entries link, from the first attempt on; null if they share a loop.
    private volatile @Nullable EventLoop loop;
    private volatile boolean isClosed;
    private boolean isWaiting; // for the backoff before the next attempt
    private int timeoutFactor = 1; // of the next stream

    /** The callbacks run on an event loop: after each welcome, and when a welcomed stream closes. */
    PeerLink(
            Context context,
            String peer,
            TrafficClass trafficClass,
            Consumer<PeerLink> onReady,
            Consumer<PeerLink> onBroken) {
        this.context = context;
        this.peer = peer;
        this.trafficClass = trafficClass;
        this.onReady = onReady;
        this.onBroken = onBroken;
        Backoff backoff = Backoff.exponential(
                context.options().backoffMin(), context.options().backoffMax());
        this.stream = new ReconnectingStream<>(
                backoff.withJitter(() -> ThreadLocalRandom.current().nextLong()), context.clock()::nanos);
    }

    String peer() {
        return peer;
    }

    TrafficClass trafficClass() {
        return trafficClass;
    }

    boolean isReady() {
        OutboundStream current = stream.current();
        return current != null && current.isWelcomed();
    }

    /** The feature levels that the peer supports; {@link NodeFeatureLevels#NONE} while there is no stream to it. */
    NodeFeatureLevels levels() {
        return levels;
    }

    /** The thread that serves only this link, and so may block; null if there is none. */
    @Nullable
    ScheduledExecutorService dedicatedThread() {
        return loop;
    }

    /** Starts a connection attempt, unless there is a stream, an attempt in progress, or a backoff. */
    synchronized void connect() {
        if (!isClosed && !isWaiting && stream.current() == null) {
            attempt();
        }
    }

    /** Connects without waiting for the backoff, because the peer has just shown that it is up. */
    synchronized void connectNow() {
        if (!isClosed && stream.current() == null) {
            stream.resetBackoff();
            isWaiting = false;
            attempt();
        }
    }

    /** Sends a request like {@link OutboundStream#call}. */
    void call(RaftMessageKind kind, Message request, InvokeCallback callback, long timeoutMillis)
            throws RemotingException {
        usable().call(kind, request, callback, timeoutMillis);
        context.regions().sent(peer, request);
    }

    /** Sends a one-way request; returns false if it was not accepted. */
    boolean sendOneWay(RaftMessageKind kind, Message request) {
        OutboundStream current = stream.current();
        boolean isTaken = current != null && current.isWelcomed() && current.sendOneWay(kind, request);
        if (isTaken) {
            context.regions().sent(peer, request);
        }
        return isTaken;
    }

    /** Closes the current stream, if any, and opens another. */
    void restart(String reason) {
        OutboundStream current = stream.current();
        if (current != null) {
            current.end(Status.CANCELLED.withDescription(reason));
        }
        connectNow();
    }

    @Override
    public void close() {
        OutboundStream current;
        EventLoop dedicated;
        synchronized (this) {
            isClosed = true;
            current = stream.current();
            dedicated = loop;
            loop = null;
        }
        if (current != null) {
            current.end(Status.CANCELLED.withDescription("this node closes the link"));
        }
        if (dedicated != null) {
            context.threads().dedicated().release(dedicated);
        }
    }

    /** Whether the link is opened when first needed, rather than kept open. */
    boolean isOnDemand() {
        return trafficClass == TrafficClass.TRAFFIC_CLASS_BULK || trafficClass == TrafficClass.TRAFFIC_CLASS_RELAY;
    }

    /** The stream that currently accepts calls; throws if there is none. */
    OutboundStream usable() throws RemotingException {
        OutboundStream current = stream.current();
        if (current == null && isOnDemand()) {
            connect();
            current = stream.current();
        }
        if (current == null || (!isOnDemand() && !current.isWelcomed())) {
            context.counters().refused.increment();
            throw new RemotingException("no stream to " + peer + " on " + trafficClass);
        }
        return current;
    }

    private void attempt() {
        if (trafficClass == TrafficClass.TRAFFIC_CLASS_ENTRIES && loop == null) {
            loop = context.threads().dedicated().acquire().orElse(null);
        }
        EventLoopGroup loops =
                Objects.requireNonNullElse(loop, context.threads().eventLoops());
        Optional<ManagedChannel> channel = context.channels().open(peer, Frames.FRAME_BYTES_MAX, loops);
        if (channel.isEmpty()) {
            failed("its address is not known", false);
            return;
        }
        OutboundStream opening = new OutboundStream(
                channel.get(),
                this,
                context.options(),
                context.counters(),
                context.threads().control(),
                timeoutFactor,
                context.clock());
        stream.opening(opening);
        opening.open(context.self(), peer, trafficClass);
    }

    @Override
    public void welcomed(OutboundStream welcomed, Welcome welcome) {
        Optional<String> problem = context.gate().problemWith(welcome, peer);
        if (problem.isPresent()) {
            welcomed.end(Status.FAILED_PRECONDITION.withDescription(problem.get()));
            return;
        }
        synchronized (this) {
            if (!stream.isCurrent(welcomed)) {
                return;
            }
            stream.established();
            levels = new NodeFeatureLevels(welcome.getLevelKnown(), welcome.getLevelAllowed());
        }
        context.counters().connects.increment();
        LOG.info("{}: connected to {} on {}", context.self().node(), peer, trafficClass);
        welcomed.start();
        onReady.accept(this);
    }

    @Override
    public void ended(OutboundStream ended, Status reason) {
        boolean wasReady;
        synchronized (this) {
            if (!stream.isCurrent(ended)) {
                return;
            }
            levels = NodeFeatureLevels.NONE;
            wasReady = ended.wasWelcomed();
            timeoutFactor = ended.nextTimeoutFactor();
            if (isClosed) {
                stream.failed();
            } else {
                failed(OutboundStream.text(reason), wasReady);
            }
        }
        if (wasReady) {
            context.counters().disconnects.increment();
            onBroken.accept(this);
        }
    }

    /** Records a failure and schedules the next attempt. */
    private void failed(String reason, boolean wasReady) {
        // Logs once per reason, not per attempt, and not at all for a peer that is just a little slower to start.
        if ((wasReady || stream.failures() >= FAILURES_QUIET) && stream.recordError(reason)) {
            LOG.warn("{}: no stream to {} on {}: {}", context.self().node(), peer, trafficClass, reason);
        }
        isWaiting = true;
        long pauseMillis = TimeUnit.NANOSECONDS.toMillis(stream.failed());
        CoarseTimer.runAfter(pauseMillis, this::resumeSoon);
    }

    private void resumeSoon() {
        try {
            context.threads().control().execute(this::resume);
        } catch (RejectedExecutionException e) {
            // Either the queue is full, so retry later, or the process is stopping, and the link with it.
            if (!isClosed) {
                CoarseTimer.runAfter(context.options().backoffMax().toMillis(), this::resumeSoon);
            }
        }
    }

    private synchronized void resume() {
        if (isWaiting) {
            isWaiting = false;
            connect();
        }
    }
}
