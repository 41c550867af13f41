// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import io.meridian.store.timer.CoarseTimer;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Sends a leader's heartbeats to one learner, and holds back those that tell it nothing new (ADR 0061).
 *
 * <p>JRaft sends a replica one heartbeat at a time, so while one is held there are no others. To Raft that is a slow
 * network, and no majority waits for a learner. Safe for any thread; no method waits.
 */
final class LearnerHeartbeats {
    /**
     * How long a heartbeat is held, in percent of its timeout, which is half an election timeout. A learner that came
     * late has an election timer, and would forget its leader after a whole one.
     */
    private static final int HELD_PERCENT = 80;

    /** Sends a request as {@link OutboundStream#call}. */
    @FunctionalInterface
    interface Sender {
        void send(AppendEntriesRequest heartbeat, InvokeCallback callback, long timeoutMillis) throws RemotingException;
    }

    private final Sender sender;
    private final Executor fallback;
    private final AtomicReference<@Nullable Heartbeat> held = new AtomicReference<>();
    // The last heartbeat, if the learner has agreed with it.
    private volatile @Nullable AppendEntriesRequest agreed;
    private volatile long lastSentIndex;

    private final class Heartbeat implements InvokeCallback {
        final AppendEntriesRequest request;
        final InvokeCallback callback;
        final long timeoutMillis;

        Heartbeat(AppendEntriesRequest request, InvokeCallback callback, long timeoutMillis) {
            this.request = request;
            this.callback = callback;
            this.timeoutMillis = timeoutMillis;
        }

        void send() throws RemotingException {
            agreed = null;
            sender.send(request, this, timeoutMillis);
        }

        @Override
        public void complete(@Nullable Object reply, @Nullable Throwable error) {
            agreed = reply instanceof AppendEntriesResponse response && response.getSuccess() ? request : null;
            callback.complete(reply, error);
        }

        @Override
        public @Nullable Executor executor() {
            return callback.executor();
        }
    }

    /** @param fallback see {@link PendingCall} */
    LearnerHeartbeats(Sender sender, Executor fallback) {
        this.sender = sender;
        this.fallback = fallback;
    }

    /** Sends a heartbeat as {@link OutboundStream#call}, now or later. */
    void send(AppendEntriesRequest request, InvokeCallback callback, long timeoutMillis) throws RemotingException {
        Heartbeat heartbeat = new Heartbeat(request, callback, timeoutMillis);
        long index = request.getPrevLogIndex();
        boolean isLevel = index == request.getCommittedIndex() && index >= lastSentIndex;
        if (isLevel && request.equals(agreed) && held.compareAndSet(null, heartbeat)) {
            CoarseTimer.runAfter(timeoutMillis * HELD_PERCENT / 100, () -> release(heartbeat));
        } else {
            heartbeat.send();
        }
    }

    /** Notes entries, or a probe, for the learner: heartbeats go on at once, as they may have to tell of the commit. */
    void sent(AppendEntriesRequest entries) {
        lastSentIndex = entries.getPrevLogIndex() + entries.getEntriesCount();
        Heartbeat waiting = held.get();
        if (waiting != null) {
            release(waiting);
        }
    }

    private void release(Heartbeat heartbeat) {
        if (held.compareAndSet(heartbeat, null)) {
            try {
                heartbeat.send();
            } catch (RemotingException notSent) {
                new PendingCall(heartbeat, fallback).fail(notSent);
            }
        }
    }
}
