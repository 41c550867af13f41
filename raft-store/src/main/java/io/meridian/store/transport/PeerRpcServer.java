// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequestHeader;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.ConnectionClosedEventListener;
import com.alipay.sofa.jraft.rpc.impl.PingRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.AppendEntriesRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.ReadIndexRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.google.protobuf.Message;
import io.meridian.proto.TrafficClass;
import io.meridian.store.peer.DedicatedLoops;
import io.meridian.store.peer.TransportThreads;
import io.meridian.store.wire.FrameReader;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JRaft's view of a node's server: dispatches each request to its processor and thread.
 *
 * <p>JRaft's administrative requests have no processor, so that access to the port is not enough to change the
 * membership.
 */
final class PeerRpcServer implements RpcServer {
    private static final Logger LOG = LoggerFactory.getLogger(PeerRpcServer.class);
    /** How long entries wait for those of the sender's previous stream. Once rejected, the leader resends them. */
    private static final long LOCK_MILLIS = 100;

    private final Map<String, RpcProcessor<Message>> byRequest = new ConcurrentHashMap<>();
    private final List<ConnectionClosedEventListener> closedListeners = new CopyOnWriteArrayList<>();
    private final Map<String, Function<AppendEntriesRequest, @Nullable String>> guards = new ConcurrentHashMap<>();
    // The nodes that have sent entries.
    private final Map<String, Sender> senders = new ConcurrentHashMap<>();
    private final AppendEntriesRequestProcessor appendEntries;
    private final Executor control;
    private volatile boolean isStarted = true;

    /**
     * @param lock held while the node's entries are processed
     * @param queued the number of its relay batches handed to other threads and not yet processed
     */
    private record Sender(Lock lock, AtomicInteger queued) {}

    PeerRpcServer(TransportThreads threads) {
        control = threads.control();
        // Unlike in JRaft's own server, this processor is not notified of closed streams. It would then hold a lock
        // that other peers' appends need, and wait up to 15 s, on a possibly shared thread, for a thread that may need
        // the same lock. Its per-peer state (a thread and the next reply sequence number) is equally valid for the
        // peer's next stream, and is bounded by the number of remote replicas.
        appendEntries = new AppendEntriesRequestProcessor(control);
        registerProcessor(appendEntries);
        registerProcessor(new RequestVoteRequestProcessor(control));
        registerProcessor(new PingRequestProcessor(control));
        registerProcessor(new TimeoutNowRequestProcessor(control));
        registerProcessor(new ReadIndexRequestProcessor(control));
        registerProcessor(new InstallSnapshotRequestProcessor(threads.installs()));
        registerProcessor(new GetFileRequestProcessor(threads.files()));
    }

    @Override
    public void registerConnectionClosedEventListener(ConnectionClosedEventListener listener) {
        closedListeners.add(listener);
    }

    // JRaft passes a processor of unknown type; dispatch gives each one only the request type that it registered for.
    @SuppressWarnings("unchecked")
    @Override
    public void registerProcessor(RpcProcessor<?> processor) {
        byRequest.put(processor.interest(), (RpcProcessor<Message>) processor);
    }

    /** A constant, the port of every {@link PeerTransport#endpoint}, because peers know a node by name. */
    @Override
    public int boundPort() {
        return PeerTransport.LOGICAL_PORT;
    }

    @Override
    public boolean isStarted() {
        return isStarted;
    }

    @Override
    public boolean init(@Nullable Void nothing) {
        return isStarted;
    }

    @Override
    public void shutdown() {
        isStarted = false;
        appendEntries.destroy();
    }

    /**
     * Sets the function that screens entries for this node's replica of a group, or removes it if null; see
     * {@link PeerTransport#guardEntries}. It runs in the arrival order of a peer's entries, on the thread that would
     * process them.
     */
    void guard(String group, @Nullable Function<AppendEntriesRequest, @Nullable String> refusal) {
        if (refusal == null) {
            guards.remove(group);
        } else {
            guards.put(group, refusal);
        }
    }

    void closed(InboundStream stream) {
        closedListeners.forEach(listener -> listener.onClosed(stream.from(), stream));
    }

    /**
     * Hands a request to its executor; call it in arrival order. Does not block, except for entries on a dedicated
     * loop, which are processed inline, and often synced on that loop too.
     */
    void dispatch(InboundStream stream, FrameReader.Received request) {
        Message message = request.message();
        RpcProcessor<Message> processor = byRequest.get(message.getClass().getName());
        if (processor == null || !isStarted) {
            stream.reply(request.call(), error(RaftError.EPERM, "not handled here: " + request.kind()));
            return;
        }
        Call call = new Call(stream, request.call(), stream.from());
        try {
            if (stream.trafficClass() != TrafficClass.TRAFFIC_CLASS_ENTRIES
                    || !(message instanceof AppendEntriesRequest entries)) {
                executorOf(processor, message).execute(() -> handle(processor, call, message));
            } else if (!DedicatedLoops.isCurrent()) {
                executorOf(processor, message).execute(() -> process(processor, call, entries));
            } else if (stream.inlineSyncs().allows(entries)) {
                DedicatedLoops.runAllowingSync(() -> process(processor, call, entries));
            } else {
                process(processor, call, entries);
            }
        } catch (RejectedExecutionException e) {
            LOG.warn("No thread is available for {} from {}", request.kind(), stream.from());
            stream.reply(request.call(), error(RaftError.EBUSY, "no thread is available for the request"));
        }
    }

    /**
     * Queues the entries of a relay batch behind earlier ones; does not block.
     *
     * @param mayWait whether this thread may process them itself, which it does if none are queued
     * @return remaining work that this thread must run, and that may block; null if there is none
     */
    @Nullable
    Runnable queue(InboundStream stream, long number, String origin, AppendEntriesRequest entries, boolean mayWait) {
        RpcProcessor<Message> processor = byRequest.get(AppendEntriesRequest.class.getName());
        Call call = new Call(stream, number, origin);
        if (processor == null || !isStarted) {
            call.sendResponse(error(RaftError.EPERM, "entries are not handled here"));
            return null;
        }
        Sender sender = sender(origin);
        if (mayWait && sender.queued().get() == 0 && sender.lock().tryLock()) {
            return () -> handleAndUnlock(sender.lock(), processor, call, entries);
        }
        sender.queued().incrementAndGet();
        try {
            executorOf(processor, entries).execute(() -> {
                try {
                    process(processor, call, entries);
                } finally {
                    sender.queued().decrementAndGet();
                }
            });
        } catch (RejectedExecutionException e) {
            sender.queued().decrementAndGet();
            LOG.warn("No thread is available for entries from {}", origin);
            call.sendResponse(error(RaftError.EBUSY, "no thread is available for the request"));
        }
        return null;
    }

    private Sender sender(String node) {
        return senders.computeIfAbsent(node, _ -> new Sender(new ReentrantLock(), new AtomicInteger()));
    }

    /**
     * JRaft sequences a peer's entries without a lock, and the peer's previous stream may still be active on another
     * thread. If that thread is stuck on a hung disk, this one must not wait for it: the peer keeps opening streams,
     * each with its own thread.
     */
    private void process(RpcProcessor<Message> processor, Call call, AppendEntriesRequest entries) {
        Lock lock = sender(call.origin).lock();
        if (!acquire(lock)) {
            call.sendResponse(error(RaftError.EBUSY, "earlier entries are still being processed"));
            return;
        }
        handleAndUnlock(lock, processor, call, entries);
    }

    private void handleAndUnlock(Lock lock, RpcProcessor<Message> processor, Call call, AppendEntriesRequest entries) {
        try {
            handle(processor, call, entries);
        } finally {
            lock.unlock();
        }
    }

    private static boolean acquire(Lock lock) {
        try {
            return lock.tryLock(LOCK_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void handle(RpcProcessor<Message> processor, Call call, Message message) {
        String refusal = message instanceof AppendEntriesRequest entries ? refusal(entries) : null;
        if (refusal == null) {
            processor.handleRequest(call, message);
        } else {
            call.sendResponse(error(RaftError.EPERM, refusal));
        }
    }

    private @Nullable String refusal(AppendEntriesRequest entries) {
        boolean isHeartbeat = entries.getEntriesCount() == 0 && !entries.hasData();
        Function<AppendEntriesRequest, @Nullable String> guard = isHeartbeat ? null : guards.get(entries.getGroupId());
        return guard == null ? null : guard.apply(entries);
    }

    private Executor executorOf(RpcProcessor<Message> processor, Message message) {
        Executor executor = null;
        RpcProcessor.ExecutorSelector selector = processor.executorSelector();
        if (selector != null && message instanceof AppendEntriesRequest entries) {
            executor = selector.select(
                    processor.interest(),
                    AppendEntriesRequestHeader.newBuilder()
                            .setGroupId(entries.getGroupId())
                            .setPeerId(entries.getPeerId())
                            .setServerId(entries.getServerId())
                            .build());
        } else {
            executor = processor.executor();
        }
        return executor == null
                ? control
                : executor; // JRaft's selector returns none while a closed stream is cleaned up
    }

    private static ErrorResponse error(RaftError error, String text) {
        return (ErrorResponse) RaftRpcFactory.DEFAULT.newResponse(null, error, "%s", text);
    }

    /** @param origin the node that sent the request; the stream may come from its relay */
    private record Call(InboundStream stream, long call, String origin) implements RpcContext {
        @Override
        public void sendResponse(Object response) {
            stream.reply(call, (Message) response);
        }

        @Override
        public Connection getConnection() {
            return stream;
        }

        @Override
        public String getRemoteAddress() {
            return origin;
        }
    }
}
