// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.concurrent.FixedThreadsExecutorGroup;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.meridian.proto.RaftFrame;
import io.meridian.proto.RaftMessageKind;
import io.meridian.proto.RaftPeerGrpc;
import io.meridian.proto.RelayBatch;
import io.meridian.proto.TermRequest;
import io.meridian.proto.TermResponse;
import io.meridian.proto.TrafficClass;
import io.meridian.store.peer.NodeFeatureLevels;
import io.meridian.store.peer.PeerAddresses;
import io.meridian.store.peer.PeerChannels;
import io.meridian.store.peer.PeerGate;
import io.meridian.store.peer.PeerIdentity;
import io.meridian.store.peer.TransportOptions;
import io.meridian.store.peer.TransportThreads;
import io.meridian.store.wire.FrameReader;
import io.meridian.store.wire.Frames;
import io.meridian.store.wire.RaftMessages;
import io.meridian.store.wire.TransportCounters;
import io.meridian.store.wire.TransportStats;
import io.meridian.time.NodeClock;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node's Raft transport: its links to all peers, and the service that accepts theirs.
 *
 * <p>All replicas of the node share it. It connects to every known node and stays connected, so that an election or a
 * new leader never waits for a handshake. One process may hold many transports.
 */
public final class PeerTransport implements AutoCloseable {
    /** The port in every {@link #endpoint}; Raft knows nodes by name only. */
    static final int LOGICAL_PORT = 1;

    private static final Logger LOG = LoggerFactory.getLogger(PeerTransport.class);

    private static final Set<TrafficClass> PERMANENT_CLASSES =
            Set.of(TrafficClass.TRAFFIC_CLASS_CONTROL, TrafficClass.TRAFFIC_CLASS_ENTRIES);

    private final PeerIdentity self;
    private final PeerAddresses addresses;
    private final TransportOptions options;
    private final TransportCounters counters = new TransportCounters();
    private final Executor control;
    private final PeerLink.Context linkContext;
    private final PeerRpcServer rpcServer;
    private final CommitPusher pusher;
    private final PeerRegions regions;
    private final RelayReceiver relayReceiver;
    private final IndexCalls indexCalls = new IndexCalls(this);
    private final Map<String, LearnerRoute> routes = new ConcurrentHashMap<>();
    private final Map<String, Map<TrafficClass, PeerLink>> links = new ConcurrentHashMap<>();
    private final Map<StreamKey, InboundStream> inbound = new ConcurrentHashMap<>();
    private final Map<String, Term> terms = new ConcurrentHashMap<>();
    private final Map<String, AtomicLong> sentCommits = new ConcurrentHashMap<>();
    private final Set<PeerRpcClient> clients = ConcurrentHashMap.newKeySet();
    private final FixedThreadsExecutorGroup acknowledgements;
    private final Runnable stopListening;
    private final PeerGate gate;
    private volatile String lastRefusal = "";
    private volatile boolean isClosed;

    private record StreamKey(String from, TrafficClass trafficClass) {}

    /** The directory id and term of this node's replica of a group. */
    private record Term(int directoryId, LongSupplier now) {}

    private PeerTransport(
            PeerIdentity self,
            PeerAddresses addresses,
            PeerChannels channels,
            TransportThreads threads,
            TransportOptions options,
            NodeClock clock) {
        this.self = self;
        this.addresses = addresses;
        this.options = options;
        control = threads.control();
        acknowledgements = threads.acknowledgements();
        gate = new PeerGate(self);
        regions = new PeerRegions(self.node());
        linkContext = new PeerLink.Context(self, gate, channels, options, counters, threads, regions, clock);
        rpcServer = new PeerRpcServer(threads);
        relayReceiver = new RelayReceiver(self.node(), rpcServer, this::relayLink);
        pusher = new CommitPusher(this::sendOneWay, counters);
        stopListening = addresses.onChange(this::addressChanged);
    }

    /** Opens the node's transport and starts connecting to all known nodes. {@link #service} makes it reachable. */
    public static PeerTransport open(
            PeerIdentity self,
            PeerAddresses addresses,
            PeerChannels channels,
            TransportThreads threads,
            TransportOptions options,
            NodeClock clock) {
        PeerTransport transport = new PeerTransport(self, addresses, channels, threads, options, clock);
        NodeManager.getInstance()
                .addAddress(endpoint(self.node())); // JRaft refuses to start a node at an address that it does not know
        addresses.nodes().forEach(transport::connect);
        return transport;
    }

    /** A node's name as JRaft's address. */
    public static Endpoint endpoint(String node) {
        return new Endpoint(node, LOGICAL_PORT);
    }

    /** JRaft's id for a node's initial replica. */
    public static PeerId peerId(String node) {
        return peerId(node, 0);
    }

    /** JRaft's id for a replica with a directory id, which is not 0 for one that joined later or after a disk loss. */
    public static PeerId peerId(String node, int directoryId) {
        return new PeerId(endpoint(node), directoryId);
    }

    /** Creates options for one replica of this node. Its JRaft node must be started with these. */
    public TransportNodeOptions nodeOptions() {
        TransportNodeOptions created = new TransportNodeOptions(this, linkContext.clock());
        created.setAppendEntriesExecutors(acknowledgements);
        return created;
    }

    /** The server for JRaft's RaftGroupService, which must share it and not start it. */
    public RpcServer rpcServer() {
        return rpcServer;
    }

    /** The gRPC service to add to the node's {@code PeerServer}. */
    public BindableService service() {
        ServerServiceDefinition definition = ServerServiceDefinition.builder(RaftPeerGrpc.SERVICE_NAME)
                .addMethod(
                        Frames.EXCHANGE,
                        ServerCalls.asyncBidiStreamingCall(replies -> new InboundStream(
                                self, gate, regions, inboundListener, options, counters, (ServerCallStreamObserver<
                                                RaftFrame>)
                                        replies)))
                .build();
        return () -> definition;
    }

    /** From now on, refuses nodes that do not support the feature level of a group with a replica here. */
    public void requireLevel(int level, String broughtBy) {
        gate.require(level, broughtBy);
    }

    /** The feature levels that a connected node supports; {@link NodeFeatureLevels#NONE} if it is not connected. */
    public NodeFeatureLevels levelsOf(String node) {
        return node.equals(self.node())
                ? self.levels()
                : link(node, TrafficClass.TRAFFIC_CLASS_ENTRIES).levels();
    }

    /**
     * Sends the commit index to the group's replicas now. Call it when entries were committed and no more follow
     * immediately.
     *
     * <p>Skips replicas that already have the index or will get it with their entries. Does not block.
     *
     * @param term the term in which this node, as leader, learned of the commit
     * @return the number of replicas that it was sent to
     */
    public int pushCommit(String group, long term, long committedIndex) {
        return pusher.push(group, term, committedIndex);
    }

    /** Like {@link #pushCommit}, for one node, and an index that is visible here or was sent to any replica. */
    public void pushCommitTo(String node, String group, long term, long committedIndex) {
        pusher.push(node, group, term, committedIndex);
    }

    public IndexCalls indexCalls() {
        return indexCalls;
    }

    /**
     * Lets other nodes query the term of this node's replica of a group, until {@link #forgetGroup}.
     *
     * @param term at least that of every vote that the replica has cast; called on an event loop, so it must not
     *     block
     */
    public void answerTerm(String group, int directoryId, LongSupplier term) {
        terms.put(group, new Term(directoryId, term));
    }

    /**
     * Screens a group's entries before Raft sees them, until {@link #forgetGroup}. The function returns the reason to
     * reject them, or null. It runs on the thread that processes them, serially for each peer. Heartbeats are not
     * screened, but a leader's probe, which has no entries and empty data, is.
     */
    public void guardEntries(String group, Function<AppendEntriesRequest, @Nullable String> refusal) {
        rpcServer.guard(group, refusal);
    }

    /**
     * Asks another node's replica for its term. The answer is delivered once, on any thread, and is negative on failure
     * or timeout.
     */
    public void askTerm(PeerId replica, String group, long timeoutMillis, LongConsumer answer) {
        TermRequest request = TermRequest.newBuilder()
                .setGroup(group)
                .setDirectoryId(replica.getIdx())
                .build();
        InvokeCallback callback = (reply, error) ->
                answer.accept(error == null && reply instanceof TermResponse response ? response.getTerm() : -1);
        try {
            call(replica.getIp(), request, callback, timeoutMillis);
        } catch (RemotingException notSent) {
            answer.accept(-1);
        }
    }

    /**
     * The highest commit index that this node, as the group's leader, has sent to any replica; 0 if there is none.
     *
     * <p>It may exceed the local applied index, so it covers every entry before any other replica exposes it. An index
     * sent by {@link #pushCommit} is already applied here.
     */
    public long highestSentCommit(String group) {
        AtomicLong highest = sentCommits.get(group);
        return highest == null ? 0 : highest.get();
    }

    /** Drops all state for a group that has left this node. */
    public void forgetGroup(String group) {
        terms.remove(group);
        rpcServer.guard(group, null);
        sentCommits.remove(group);
        pusher.forgetGroup(group);
    }

    /**
     * The thread dedicated to sending entries to a node and reading the replies. Tasks on it may block, which delays
     * only that link. Empty if the link shares its thread.
     */
    public Optional<ScheduledExecutorService> threadOfEntriesTo(String node) {
        return Optional.ofNullable(
                link(node, TrafficClass.TRAFFIC_CLASS_ENTRIES).dedicatedThread());
    }

    /** Whether votes and heartbeats can be sent to the node now. */
    public boolean isConnected(String node) {
        return link(node, TrafficClass.TRAFFIC_CLASS_CONTROL).isReady();
    }

    /** Whether entries, too, can be sent to the node now. */
    public boolean isReady(String node) {
        return isConnected(node)
                && link(node, TrafficClass.TRAFFIC_CLASS_ENTRIES).isReady();
    }

    public PeerIdentity self() {
        return self;
    }

    /** The regions of the other nodes, which the caller must set, and the traffic sent to them. */
    public PeerRegions regions() {
        return regions;
    }

    public TransportStats counters() {
        return counters.snapshot();
    }

    /** Closes all outgoing and incoming streams. Shut down the node's replicas first. */
    @Override
    public void close() {
        isClosed = true;
        stopListening.run();
        rpcServer.shutdown();
        links.values().forEach(trafficClasses -> trafficClasses.values().forEach(PeerLink::close));
        routes.values().forEach(LearnerRoute::close);
        inbound.values().forEach(InboundStream::close);
        NodeManager.getInstance().removeAddress(endpoint(self.node()));
    }

    void register(PeerRpcClient client) {
        clients.add(client);
    }

    void unregister(PeerRpcClient client) {
        clients.remove(client);
    }

    /** Ensures that the permanent links are open or opening. */
    void connect(String node) {
        if (!isClosed && !node.equals(self.node())) {
            PERMANENT_CLASSES.forEach(trafficClass -> link(node, trafficClass).connect());
        }
    }

    void reconnect(String node, String reason) {
        if (!isClosed && !node.equals(self.node())) {
            PERMANENT_CLASSES.forEach(trafficClass -> link(node, trafficClass).restart(reason));
        }
    }

    void call(String node, Message request, InvokeCallback callback, long timeoutMillis) throws RemotingException {
        if (isClosed) {
            throw new RemotingException("the transport is closed");
        }
        RaftMessageKind kind = RaftMessages.kindOf(request);
        TrafficClass trafficClass = RaftMessages.trafficClassOf(kind, request);
        if (request instanceof AppendEntriesRequest entries) {
            recordSentCommit(entries.getGroupId(), entries.getCommittedIndex());
        }
        link(node, trafficClass).call(kind, request, callback, timeoutMillis);
        if (trafficClass == TrafficClass.TRAFFIC_CLASS_ENTRIES) {
            AppendEntriesRequest entries = (AppendEntriesRequest) request;
            LearnerRoute route = routes.get(node);
            if (route != null && entries.getEntriesCount() > 0) {
                route.bypassed(entries.getGroupId());
            }
            pusher.sent(node, entries);
        }
    }

    /**
     * Sends entries or a probe to a learner in another region, as a relay batch unless its version is too old.
     *
     * @param replica a number unique among this process's replicas
     */
    void callRemoteLearner(
            String node, long replica, AppendEntriesRequest request, InvokeCallback callback, long timeoutMillis)
            throws RemotingException {
        PeerLink link = link(node, TrafficClass.TRAFFIC_CLASS_ENTRIES);
        // Fails while the learner's own link is down: no relay may feed a node that this one cannot reach, or has
        // refused.
        if (!link.usable().takesRelayBatches()) {
            call(node, request, callback, timeoutMillis);
            return;
        }
        recordSentCommit(request.getGroupId(), request.getCommittedIndex());
        routes.computeIfAbsent(node, _ -> new LearnerRoute(linkContext, link))
                .call(DetachedEntries.of(replica, request), callback, timeoutMillis);
        pusher.sent(node, request);
    }

    /** Creates the heartbeat sender for one group's learner on a node. */
    LearnerHeartbeats heartbeatsTo(String node) {
        return new LearnerHeartbeats((request, callback, millis) -> call(node, request, callback, millis), control);
    }

    private Optional<PeerLink> relayLink(String node) {
        return isClosed
                ? Optional.empty()
                : addresses.find(node).map(_ -> link(node, TrafficClass.TRAFFIC_CLASS_RELAY));
    }

    private void recordSentCommit(String group, long committed) {
        AtomicLong highest = sentCommits.get(group);
        if (highest == null) {
            highest = sentCommits.computeIfAbsent(group, _ -> new AtomicLong());
        }
        if (committed > highest.get()) {
            highest.accumulateAndGet(committed, Math::max);
        }
    }

    private boolean sendOneWay(String node, AppendEntriesRequest request) {
        LearnerRoute route = routes.get(node);
        if (route != null && route.carries(request.getGroupId())) {
            return route.sendOneWay(DetachedEntries.of(0, request));
        }
        return link(node, TrafficClass.TRAFFIC_CLASS_ENTRIES)
                .sendOneWay(RaftMessageKind.APPEND_ENTRIES_REQUEST, request);
    }

    private PeerLink link(String node, TrafficClass trafficClass) {
        Map<TrafficClass, PeerLink> trafficClasses = links.get(node);
        if (trafficClasses == null) {
            trafficClasses = links.computeIfAbsent(node, this::newLinks);
        }
        PeerLink link = trafficClasses.get(trafficClass);
        if (link == null) {
            throw new IllegalArgumentException("no such traffic class: " + trafficClass);
        }
        return link;
    }

    private Map<TrafficClass, PeerLink> newLinks(String node) {
        Map<TrafficClass, PeerLink> trafficClasses = new EnumMap<>(TrafficClass.class);
        for (TrafficClass trafficClass : List.of(
                TrafficClass.TRAFFIC_CLASS_CONTROL,
                TrafficClass.TRAFFIC_CLASS_ENTRIES,
                TrafficClass.TRAFFIC_CLASS_BULK,
                TrafficClass.TRAFFIC_CLASS_RELAY)) {
            trafficClasses.put(
                    trafficClass, new PeerLink(linkContext, node, trafficClass, this::linkReady, this::linkBroken));
        }
        return trafficClasses;
    }

    private void linkReady(PeerLink link) {
        if (!isReady(link.peer()) || link.isOnDemand()) {
            return;
        }
        try {
            control.execute(() -> clients.forEach(client -> client.connected(link.peer())));
        } catch (RejectedExecutionException e) {
            // JRaft checks for missing replicators on its own a little later.
            LOG.warn("{}: no thread is available to resume replication to {}", self.node(), link.peer());
        }
    }

    private void linkBroken(PeerLink link) {
        if (link.trafficClass() == TrafficClass.TRAFFIC_CLASS_ENTRIES) {
            pusher.forget(link.peer());
            LearnerRoute route = routes.get(link.peer());
            if (route != null) {
                route.linkBroken();
            }
        }
    }

    private void addressChanged(String node) {
        if (addresses.find(node).isPresent()) {
            reconnect(node, "its address has changed");
        } else {
            links.getOrDefault(node, Map.of()).values().forEach(link -> link.restart("it is no longer a peer"));
        }
    }

    private final InboundStream.Listener inboundListener = new InboundStream.Listener() {
        @Override
        public void opened(InboundStream stream) {
            InboundStream older = inbound.put(new StreamKey(stream.from(), stream.trafficClass()), stream);
            if (older != null) {
                // The old stream's requests must finish before the new one's start, because JRaft sequences per peer,
                // not per stream.
                older.end(Status.ABORTED.withDescription("replaced by a newer stream"));
            }
            if (isClosed) {
                stream.close();
                return;
            }
            PERMANENT_CLASSES.forEach(
                    trafficClass -> link(stream.from(), trafficClass).connectNow());
        }

        @Override
        public void requested(InboundStream stream, FrameReader.Received request)
                throws InvalidProtocolBufferException {
            if (request.message() instanceof TermRequest asked) {
                Term term = terms.get(asked.getGroup());
                long now = term != null && term.directoryId() == asked.getDirectoryId()
                        ? term.now().getAsLong()
                        : 0;
                stream.reply(
                        request.call(), TermResponse.newBuilder().setTerm(now).build());
            } else if (request.message() instanceof RelayBatch relayBatch) {
                relayReceiver.accept(stream, request.call(), relayBatch);
            } else if (!indexCalls.tryAnswer(stream, request.call(), request.message())) {
                rpcServer.dispatch(stream, request);
            }
        }

        @Override
        public void closed(InboundStream stream) {
            inbound.remove(new StreamKey(stream.from(), stream.trafficClass()), stream);
            rpcServer.closed(stream);
        }

        @Override
        public void refused(String reason) {
            counters.hellosRefused.increment();
            // A refused peer retries every few seconds, so each reason is logged once. Its text is untrusted.
            if (!reason.equals(lastRefusal)) {
                lastRefusal = reason;
                LOG.error("{}: refused a Raft stream: {}", self.node(), reason);
            }
        }
    };
}
