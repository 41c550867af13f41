// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.forward;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.Attempts;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CommandBatch.Outcome;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.entry.Visibility;
import io.meridian.proto.Answer;
import io.meridian.proto.Failure;
import io.meridian.proto.ForwardReply;
import io.meridian.proto.ForwardRequest;
import io.meridian.proto.ForwardingGrpc;
import io.meridian.proto.WakeupEnd;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.route.Peers;
import io.meridian.rpc.Backoff;
import io.meridian.rpc.ReconnectingStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The forwarding stream to one node. It is opened on demand, and reopened by the next request after it breaks.
 *
 * <p>Nothing is sent until the other node has acknowledged the stream, so a request that is still queued when it breaks
 * was certainly not applied. After a break, requests fail for a backoff period, because each new stream to a node that
 * is down or rejects this one costs a connection and a handshake.
 */
final class ForwardLink {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardLink.class);
    /**
     * Limit (peers): Forwarding stream: bytes in flight | {BYTES_MAX} | Refused as not applied
     *
     * <p>It is a safety bound, far above what the proposal buffers allow.
     */
    private static final long BYTES_MAX = 256L << 20;

    /**
     * Limit (peers): Forwarding stream: reconnects | Backoff from {BACKOFF_MIN} to {BACKOFF_MAX}, reset when that node
     * becomes leader | Requests are refused as not applied, and retried
     *
     * <p>The maximum is short, because clients may wait that much longer for a leader after a partition heals.
     */
    private static final Duration BACKOFF_MIN = Duration.ofMillis(50);

    private static final Duration BACKOFF_MAX = Duration.ofMillis(500);
    private static final Backoff BACKOFF = Backoff.exponential(BACKOFF_MIN, BACKOFF_MAX);
    /** The timeout for the stream's acknowledgement. The kernel of a hanging node still accepts connections. */
    private static final long HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final String node;
    private final Channel channel;
    private final LongSupplier clock;
    private final Object lock = new Object();
    // The unanswered requests in sending order, oldest first.
    private final Map<Long, Call> calls = new LinkedHashMap<>();
    private final List<ForwardRequest> waiting = new ArrayList<>();
    private final Attempts<Wire.Sender> attempts = new Attempts<>();
    private final ReconnectingStream<Stream> stream;
    private long nextId;
    private long bytes;

    /** @param clock a monotonic clock, in nanoseconds */
    ForwardLink(String node, Channel channel, LongSupplier clock) {
        this.node = node;
        this.channel = channel;
        this.clock = clock;
        this.stream = new ReconnectingStream<>(BACKOFF, clock);
    }

    /** A request that waits for its answer. */
    abstract static sealed class Call {
        private long sentNanos;
        private long bytes;
        // Whether the request has left this node. Only then can it have been applied.
        private boolean sent;

        abstract void answered(Answer answer);

        abstract void failed(Outcome outcome, String reason, String leader);

        /** Whether the request has no timeout, and lasts as long as the stream. */
        boolean isUntimed() {
            return false;
        }

        /** The outcome if no answer arrives. */
        Outcome lost() {
            return sent ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
        }
    }

    static final class BatchCall extends Call {
        private final Wire.Sender sender;
        private final long sequence;
        // A copy, because a resend raises the batch's attempt number, possibly before this send has failed.
        private final int attempt;
        private final int replies;
        private final Peers.ForwardCompletion completion;

        BatchCall(String group, CommandBatch batch, Peers.ForwardCompletion completion) {
            this.sender = new Wire.Sender(group, batch.origin());
            this.sequence = batch.sequence();
            this.attempt = batch.attempt();
            this.replies = batch.size();
            this.completion = completion;
        }

        @Override
        void answered(Answer answer) {
            Reply[] all = Wire.replies(answer);
            if (all.length != replies) {
                throw new CorruptBytesException(all.length + " replies to " + replies + " commands");
            }
            List<CommandBatch.ItemTime> times = Wire.times(answer);
            if (!times.isEmpty()) {
                completion.timed(times);
            }
            if (answer.getDebtsCount() > 0) {
                completion.charged(
                        answer.getDebtsList().stream().map(Wire::debt).toList());
            }
            if (answer.hasStages()) {
                completion.staged(Wire.stages(answer.getStages()));
            }
            if (answer.getNeedsQuorum()) {
                completion.needsQuorum();
            }
            completion.applied(all, answer.getIncarnation(), answer.getIndex(), answer.getAppliedBefore());
        }

        @Override
        void failed(Outcome outcome, String reason, String leader) {
            if (!leader.isEmpty()) {
                completion.leaderHint(leader);
            }
            completion.failed(outcome, reason);
        }
    }

    static final class ReadCall extends Call {
        private final Replica.ReadCompletion completion;

        ReadCall(Replica.ReadCompletion completion) {
            this.completion = completion;
        }

        @Override
        void answered(Answer answer) {
            if (answer.getTimesCount() > 0) {
                completion.timed(answer.getTimes(0).getNanos());
            }
            completion.done(Wire.replies(answer)[0], Wire.shown(answer));
        }

        @Override
        void failed(Outcome outcome, String reason, String leader) {
            if (!leader.isEmpty()) {
                completion.leaderHint(leader);
            }
            completion.failed(reason);
        }
    }

    static final class AppliedCall extends Call {
        private final Runnable arrived;
        private final Runnable unknown;

        AppliedCall(Runnable arrived, Runnable unknown) {
            this.arrived = arrived;
            this.unknown = unknown;
        }

        @Override
        void answered(Answer answer) {
            arrived.run();
        }

        @Override
        void failed(Outcome outcome, String reason, String leader) {
            unknown.run();
        }
    }

    static final class IndexCall extends Call {
        private final Consumer<Visibility.@Nullable ReadIndex> completion;

        IndexCall(Consumer<Visibility.@Nullable ReadIndex> completion) {
            this.completion = completion;
        }

        @Override
        void answered(Answer answer) {
            completion.accept(new Visibility.ReadIndex(answer.getIncarnation(), answer.getIndex(), answer.getHolder()));
        }

        @Override
        void failed(Outcome outcome, String reason, String leader) {
            completion.accept(null);
        }
    }

    static final class WakeupCall extends Call {
        private final BlockedClients.Completion completion;

        WakeupCall(BlockedClients.Completion completion) {
            this.completion = completion;
        }

        @Override
        boolean isUntimed() {
            return true;
        }

        @Override
        void answered(Answer answer) {
            completion.woken(answer.getArrived() ? BlockedClients.Cause.ARRIVED : BlockedClients.Cause.AT_ONCE);
        }

        @Override
        void failed(Outcome outcome, String reason, String leader) {
            if (!leader.isEmpty()) {
                completion.leaderHint(leader);
            }
            completion.failed(reason);
        }
    }

    static final class NodeCall extends Call {
        final CompletableFuture<Reply> reply = new CompletableFuture<>();
        private final boolean staysOpen;

        /** @param staysOpen whether the request has no timeout, and ends with the stream */
        NodeCall(boolean staysOpen) {
            this.staysOpen = staysOpen;
        }

        @Override
        boolean isUntimed() {
            return staysOpen;
        }

        @Override
        void answered(Answer answer) {
            reply.complete(Wire.replies(answer)[0]);
        }

        @Override
        void failed(Outcome outcome, String reason, String leader) {
            reply.completeExceptionally(new IOException(reason));
        }
    }

    /** Sends a request, and returns its id. */
    long send(ForwardRequest.Builder request, Call call) {
        String refusal;
        long id;
        synchronized (lock) {
            ForwardRequest numbered = request.setId(++nextId).build();
            id = nextId;
            call.bytes = numbered.getSerializedSize();
            refusal = refusalOf(call);
            if (refusal.isEmpty()) {
                call.sentNanos = clock.getAsLong();
                bytes += call.bytes;
                calls.put(nextId, call);
                sendOrQueue(numbered, call);
            } else {
                recordFailure(call);
            }
        }
        if (!refusal.isEmpty()) {
            call.failed(Outcome.NOT_APPLIED, refusal, "");
        }
        return id;
    }

    /** Removes a batch that waits for the stream's acknowledgement; returns false if it is not queued. */
    boolean cancelUnsent(Wire.Sender sender, long sequence) {
        synchronized (lock) {
            for (int i = 0; i < waiting.size(); i++) {
                long id = waiting.get(i).getId();
                Call call = calls.get(id);
                if (call instanceof BatchCall batch && batch.sequence == sequence && batch.sender.equals(sender)) {
                    waiting.remove(i);
                    calls.remove(id);
                    bytes -= call.bytes;
                    return true;
                }
            }
            return false;
        }
    }

    /** Ends the current backoff, and resets it to the minimum. */
    void resetBackoff() {
        synchronized (lock) {
            stream.resetBackoff();
        }
    }

    long inFlightBytes() {
        synchronized (lock) {
            return bytes;
        }
    }

    /**
     * Releases a wake-up or cancels the wait for one, and notifies the other node if the request was sent. If the
     * stream has broken since, that node has already dropped it.
     */
    void endWakeup(long id) {
        synchronized (lock) {
            Call call = calls.remove(id);
            if (call != null) {
                bytes -= call.bytes;
            }
            Stream open = stream.current();
            if (waiting.removeIf(request -> request.getId() == id) || open == null || !open.isAcknowledged) {
                return;
            }
            open.send(ForwardRequest.newBuilder()
                    .setId(++nextId)
                    .setWakeupEnd(WakeupEnd.newBuilder().setRequest(id))
                    .build());
        }
    }

    private String refusalOf(Call call) {
        if (call.bytes > ForwardClient.MESSAGE_BYTES_MAX) {
            return "a request of " + call.bytes + " bytes is too long to be sent to " + node;
        }
        if (call instanceof BatchCall batch && !attempts.accepts(batch.sender, batch.attempt)) {
            return "an earlier batch failed";
        }
        if (bytes > 0 && bytes + call.bytes > BYTES_MAX) {
            return "too many bytes in flight to " + node;
        }
        if (stream.isBackingOff()) {
            return "the stream to " + node + " is broken: " + stream.lastError();
        }
        return "";
    }

    /** Blocks the rest of a failed batch's attempt, because later batches would overtake it. */
    private void recordFailure(Call call) {
        if (call instanceof BatchCall batch) {
            attempts.failed(batch.sender, batch.attempt);
        }
    }

    private void sendOrQueue(ForwardRequest request, Call call) {
        Stream open = stream.current();
        if (open == null) {
            Stream opening = new Stream();
            stream.opening(opening);
            waiting.add(request);
            opening.open();
        } else if (open.isAcknowledged) {
            call.sent = true;
            open.send(request);
        } else {
            waiting.add(request);
        }
    }

    /** One gRPC call, from opening until it breaks. */
    private final class Stream implements StreamObserver<ForwardReply> {
        private final long openedNanos = clock.getAsLong();
        private @Nullable StreamObserver<ForwardRequest> requests;
        private boolean isAcknowledged;

        void open() {
            requests = ClientCalls.asyncBidiStreamingCall(
                    channel.newCall(ForwardingGrpc.getExchangeMethod(), CallOptions.DEFAULT), this);
        }

        void send(ForwardRequest request) {
            java.util.Objects.requireNonNull(requests).onNext(request);
        }

        @Override
        public void onNext(ForwardReply reply) {
            if (reply.getId() == 0) {
                acknowledged();
                return;
            }
            Call call;
            synchronized (lock) {
                call = calls.remove(reply.getId());
                if (call != null) {
                    bytes -= call.bytes;
                    if (!reply.hasAnswer()) {
                        recordFailure(call);
                    }
                }
            }
            // The call is missing if it has timed out meanwhile.
            if (call != null) {
                if (reply.hasAnswer()) {
                    answered(call, reply.getAnswer());
                } else {
                    Failure failure = reply.getFailure();
                    call.failed(Wire.outcome(failure), failure.getReason(), failure.getLeader());
                }
            }
        }

        /**
         * Delivers an answer. One that this version cannot decode counts as a failure, so that the caller always gets
         * an outcome.
         */
        private void answered(Call call, Answer answer) {
            try {
                call.answered(answer);
            } catch (CorruptBytesException unreadable) {
                LOG.warn("{} gave an answer that cannot be read: {}", node, unreadable.toString());
                synchronized (lock) {
                    recordFailure(call);
                }
                call.failed(call.lost(), "an answer that cannot be read: " + unreadable.getMessage(), "");
            }
        }

        private void acknowledged() {
            synchronized (lock) {
                if (!stream.isCurrent(this)) {
                    return;
                }
                isAcknowledged = true;
                stream.established();
                for (ForwardRequest request : waiting) {
                    Call call = calls.get(request.getId());
                    if (call != null) {
                        call.sent = true;
                        send(request);
                    }
                }
                waiting.clear();
            }
        }

        @Override
        public void onError(Throwable error) {
            Status status = Status.fromThrowable(error);
            broken(this, status.getDescription() == null ? status.getCode().name() : status.getDescription());
        }

        @Override
        public void onCompleted() {
            broken(this, "the other node closed it");
        }
    }

    private void broken(Stream which, String reason) {
        List<Call> lost;
        boolean isNewReason;
        synchronized (lock) {
            if (!stream.isCurrent(which)) {
                return;
            }
            stream.failed();
            isNewReason = stream.recordError(reason);
            lost = new ArrayList<>(calls.values());
            lost.forEach(this::recordFailure);
            calls.clear();
            waiting.clear();
            bytes = 0;
        }
        // Log once per reason, not for every reconnect attempt.
        if (isNewReason) {
            LOG.info("stream to {} broken with {} requests in flight: {}", node, lost.size(), reason);
        }
        for (Call call : lost) {
            call.failed(call.lost(), "the stream to " + node + " broke: " + reason, "");
        }
    }

    /** Ends a stream that was not acknowledged in time. */
    void endUnacknowledged() {
        Stream silent;
        synchronized (lock) {
            silent = stream.current();
            if (silent == null || silent.isAcknowledged || clock.getAsLong() - silent.openedNanos < HANDSHAKE_NANOS) {
                return;
            }
        }
        broken(silent, "it was not acknowledged in time");
        java.util.Objects.requireNonNull(silent.requests)
                .onError(Status.CANCELLED.withDescription("not acknowledged").asRuntimeException());
    }

    /** Fails the requests that have waited longer than this, except those without a timeout. */
    void failOlderThan(long nanos) {
        long now = clock.getAsLong();
        List<Call> late = new ArrayList<>();
        synchronized (lock) {
            calls.values().removeIf(call -> {
                boolean tooOld = now - call.sentNanos > nanos && !call.isUntimed();
                if (tooOld) {
                    late.add(call);
                    bytes -= call.bytes;
                    recordFailure(call);
                }
                return tooOld;
            });
        }
        for (Call call : late) {
            call.failed(call.lost(), "no answer from " + node, "");
        }
    }

    void close() {
        Stream open;
        synchronized (lock) {
            open = stream.current();
        }
        if (open != null) {
            broken(open, "this node is stopping");
            java.util.Objects.requireNonNull(open.requests).onCompleted();
        }
    }
}
