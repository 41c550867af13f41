// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.ReplicatorOptions;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.ThreadId;
import com.google.protobuf.Message;
import io.meridian.store.peer.DedicatedLoops;
import io.meridian.store.wire.RaftMessages;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** One replica's JRaft RPC client. All replicas of a node share the node's links. */
final class PeerRpcClient implements RpcClient {
    private static final AtomicLong LAST_NUMBER = new AtomicLong();

    /**
     * For how many election timeouts the reply to a vote request is awaited. JRaft waits for one; slower voters would
     * never complete a pre-vote, and so never start the elections that make them back off.
     */
    private static final int VOTE_TIMEOUTS = 4;

    private final long number = LAST_NUMBER.incrementAndGet();
    private final List<ReplicatorGroup> replicatorGroups = new CopyOnWriteArrayList<>();
    // The replicators whose peer has accepted a probe. From then on the next index is exact; before, it is a guess.
    private final Map<PeerId, ThreadId> answered = new ConcurrentHashMap<>();
    // By node.
    private final Map<String, LearnerHeartbeats> heartbeats = new ConcurrentHashMap<>();
    private volatile @Nullable PeerTransport transport;
    private volatile @Nullable TransportNodeOptions options;

    /** Binds to the transport that created the options; other options are rejected. */
    @Override
    public boolean init(RpcOptions options) {
        if (!(options instanceof TransportNodeOptions bound)) {
            throw new IllegalArgumentException("a replica's NodeOptions must come from PeerTransport.nodeOptions()");
        }
        transport = bound.transport();
        this.options = bound;
        bound.transport().register(this);
        bound.client(this);
        return true;
    }

    @Override
    public void shutdown() {
        PeerTransport bound = transport;
        if (bound != null) {
            transport = null;
            bound.unregister(this);
        }
    }

    @Override
    public boolean checkConnection(Endpoint endpoint) {
        PeerTransport bound = transport;
        return bound != null && bound.isConnected(endpoint.getIp());
    }

    /** Starts connecting in the background. JRaft retries, and is notified when the peer is connected. */
    @Override
    public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
        PeerTransport bound = transport;
        if (bound == null) {
            return false;
        }
        if (createIfAbsent) {
            bound.connect(endpoint.getIp());
        }
        return bound.isConnected(endpoint.getIp());
    }

    @Override
    public void closeConnection(Endpoint endpoint) {
        PeerTransport bound = transport;
        if (bound != null) {
            bound.reconnect(endpoint.getIp(), "a replica asked for it");
        }
    }

    @Override
    public void registerConnectEventListener(ReplicatorGroup replicatorGroup) {
        replicatorGroups.add(replicatorGroup);
    }

    /** Lets JRaft replicate to a node that has connected or reconnected. Takes the replica's lock. */
    void connected(String node) {
        TransportNodeOptions bound = options;
        if (bound != null && bound.isStarted()) {
            PeerId peer = bound.replicaOn(node);
            replicatorGroups.forEach(group -> group.checkReplicator(peer, true));
        }
    }

    /**
     * The highest index that the peer's replica has acknowledged; 0 if this node does not replicate to it, or does not
     * know.
     *
     * <p>Does not block: JRaft holds a replicator's lock while it reads the log, which never finishes if the disk
     * hangs.
     */
    long acknowledgedIndex(PeerId peer) {
        ThreadId replicator = replicator(peer);
        if (replicator == null) {
            return 0;
        }
        if (!replicator.equals(answered.get(peer))) {
            if (replicator.isLocked() || Replicator.getNextIndex(replicator) == 0) {
                return 0;
            }
            answered.put(peer, replicator);
        }
        return Replicator.getNextIndexUnsafe(replicator) - 1;
    }

    /** The peer's replicator; null if there is none. */
    @Nullable
    ThreadId replicator(PeerId peer) {
        for (ReplicatorGroup group : replicatorGroups) {
            ThreadId replicator = group.getReplicator(peer);
            if (replicator != null) {
                return replicator;
            }
        }
        return null;
    }

    /** Used only by JRaft's ping, which holds the replica's lock. Fails immediately if the peer is not connected. */
    @Override
    public Object invokeSync(Endpoint endpoint, Object request, @Nullable InvokeContext context, long timeoutMillis)
            throws InterruptedException, RemotingException {
        CompletableFuture<Object> reply = new CompletableFuture<>();
        InvokeCallback callback = (result, error) -> {
            if (error == null) {
                reply.complete(result);
            } else {
                reply.completeExceptionally(error);
            }
        };
        invokeAsync(endpoint, request, context, callback, timeoutMillis);
        try {
            return reply.get(2 * timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RemotingException reason ? reason : new RemotingException(e.getCause());
        } catch (TimeoutException e) {
            throw new RemotingException(e);
        }
    }

    @Override
    public void invokeAsync(
            Endpoint endpoint,
            Object request,
            @Nullable InvokeContext context,
            InvokeCallback callback,
            long timeoutMillis)
            throws RemotingException {
        PeerTransport bound = transport;
        if (bound == null) {
            throw new RemotingException("the replica is shut down");
        }
        TransportNodeOptions own = options;
        if (own != null && request instanceof AppendEntriesRequest entries && own.isBlocked(entries.getPeerId())) {
            throw new RemotingException("it is no longer a desired voter");
        }
        String node = endpoint.getIp();
        if (own == null || !(request instanceof AppendEntriesRequest entries)) {
            int timeouts = request instanceof RequestVoteRequest ? VOTE_TIMEOUTS : 1;
            bound.call(node, (Message) request, callback, timeouts * timeoutMillis);
            return;
        }
        // Asks the replicator rather than the topology, which runs ahead of it: only a learner's replicator counts
        // towards no majority.
        ThreadId replicator = replicator(PeerId.parsePeer(entries.getPeerId()));
        ReplicatorOptions sender = replicator == null ? null : Replicators.optionsOf(replicator);
        if (sender != null && sender.getReplicatorType().isLearner()) {
            callLearner(bound, node, entries, callback, timeoutMillis);
        } else if (sender != null && removesReceiver(entries)) {
            throw new RemotingException("it is being removed as a voter");
        } else if (sender != null && entries.getEntriesCount() > 0) {
            long lastIndex = entries.getPrevLogIndex() + entries.getEntriesCount();
            own.spareVoters().sent(node);
            bound.call(
                    node,
                    entries,
                    new VoterReply(own.spareVoters(), node, lastIndex, sender.getBallotBox(), callback),
                    timeoutMillis);
        } else {
            // A replicator keeps the configured election timeout, even while the replica has backed off.
            bound.call(node, entries, callback, Math.max(timeoutMillis, own.getElectionTimeoutMs() / 2));
        }
    }

    /**
     * Whether a request has an uncommitted configuration without its receiver, which that entry's quorum does not need.
     *
     * <p>JRaft lets no replica campaign outside its last configuration (unlike §4.2.2 of Ongaro's thesis). If the
     * leader were lost after only the leaving voter got the entry, that voter would not campaign, and would refuse its
     * vote to the shorter logs of the others, which still need it.
     */
    private static boolean removesReceiver(AppendEntriesRequest request) {
        long committed = Math.max(0, request.getCommittedIndex() - request.getPrevLogIndex());
        for (long i = committed; i < request.getEntriesCount(); i++) {
            EntryMeta entry = request.getEntries((int) i);
            // A new leader may not know that an earlier term's entry is committed, and predates the receiver.
            if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION
                    && entry.getTerm() == request.getTerm()
                    && !entry.getPeersList().contains(request.getPeerId())
                    && !entry.getOldPeersList().contains(request.getPeerId())) {
                return true;
            }
        }
        return false;
    }

    /** Passes a voter's reply to entries through {@link SpareVoters}, unless the link has no dedicated loop. */
    private record VoterReply(
            SpareVoters spares, String node, long lastIndex, BallotBox ballots, InvokeCallback replicator)
            implements InvokeCallback {
        @Override
        public void complete(@Nullable Object reply, @Nullable Throwable error) {
            ScheduledExecutorService link = DedicatedLoops.current();
            if (link == null) {
                replicator.complete(reply, error);
                return;
            }
            boolean isRedundant = reply instanceof AppendEntriesResponse response
                    && response.getSuccess()
                    && lastIndex <= ballots.getLastCommittedIndex();
            spares.replied(node, !isRedundant, () -> replicator.complete(reply, error), link);
        }

        @Override
        public Executor executor() {
            return replicator.executor();
        }
    }

    private void callLearner(
            PeerTransport bound, String node, AppendEntriesRequest request, InvokeCallback callback, long timeoutMillis)
            throws RemotingException {
        LearnerHeartbeats beats = heartbeats.computeIfAbsent(node, bound::heartbeatsTo);
        if (RaftMessages.isHeartbeat(request)) {
            beats.send(request, callback, timeoutMillis);
            return;
        }
        if (bound.regions().of(node) != null) {
            bound.callRemoteLearner(node, number, request, callback, timeoutMillis);
        } else {
            bound.call(node, request, callback, timeoutMillis);
        }
        beats.sent(request);
    }
}
