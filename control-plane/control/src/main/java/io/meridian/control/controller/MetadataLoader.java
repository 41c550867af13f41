// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.meridian.control.common.ControlConfig;
import io.meridian.control.common.LeaderTasks;
import io.meridian.control.identity.IncarnationGuard;
import io.meridian.engine.Bytes;
import io.meridian.engine.database.MetadataDocument;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RoundTrips;
import io.meridian.metadata.Topology;
import io.meridian.proto.CapacitySummary;
import io.meridian.proto.EnterRequest;
import io.meridian.proto.ExchangeAnswer;
import io.meridian.proto.ExchangeRequest;
import io.meridian.proto.MoveTargetStatus;
import io.meridian.proto.NodeLoad;
import io.meridian.proto.ProposeAnswer;
import io.meridian.proto.ProposeRequest;
import io.meridian.proto.ReplicaReport;
import io.meridian.proto.RestoredGroup;
import io.meridian.proto.Tombstone;
import io.meridian.proto.TopologyRecord;
import io.meridian.rpc.Broadcast;
import io.meridian.store.NodeAgreedClock;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.store.files.FileErrors;
import io.meridian.store.files.StoreException;
import io.meridian.store.membership.ClosedReplicas;
import io.meridian.store.membership.RestoredGroups;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's topology up to date and applies each new version to the node. Thread-safe.
 *
 * <p>The metadata group's log orders the versions. A node that learns a version also gossips it to all others until
 * they acknowledge it, because the nodes that need it most do not receive that log: new nodes, and voters cut off by a
 * failover.
 */
public final class MetadataLoader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataLoader.class);
    private static final long TICK_MILLIS = 1_000;
    private static final long CHANGING_TICK_MILLIS = 200;
    /** A replica this stale may have been dropped by a topology version that this node has missed. */
    private static final long STALE_MILLIS = 3_000;

    private static final long PROPOSAL_SECONDS = 5;

    private final NodeClock clock;
    private final ControlConfig config;
    private final TopologyFile file;
    private final Store store;
    private final MetadataClient calls;
    private final MoveCoordinator moves;
    private final IncarnationGuard incarnations;
    private final WaitingGroups waitingGroups;
    private final AtomicReference<KnownTopology> newest;
    private final LeftoverReplicas leftovers;
    // One thread may wait for other nodes while the other waits for the local disk and replicas.
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(
            2, Thread.ofPlatform().daemon().name("metadata-", 0).factory());
    private final Acknowledgements acknowledged;
    private final RoundTrips roundTrips = new RoundTrips();
    private final Set<NodeId> gossiping = ConcurrentHashMap.newKeySet();
    private final LeaderTasks leaderTasks;
    private final ReentrantLock following = new ReentrantLock();
    private volatile @Nullable Listener listener;
    private volatile Topology proposed;
    private volatile BooleanSupplier hasLostRecords = () -> true;
    private volatile Function<CapacitySummary, NodeLoad> loadReporter = _ -> NodeLoad.getDefaultInstance();
    // Whether the topology is authoritative, rather than a seed that changes with the configuration.
    private volatile boolean isFixed;
    // These two are guarded by the lock.
    private long writtenVersion = -1;
    private long followedVersion;
    // Round-robin position of the next node to poll; used only by the tick.
    private int nextPeer;

    /** Applies topology versions to the node. Called by one thread at a time. */
    public interface Listener {
        /** Applies a new version; retried if it throws. */
        void follow(Topology topology) throws StoreException;

        /** The node must close its serving components and start them again. */
        void reopen(String reason);

        /** The node is no longer a member. */
        void removed();
    }

    /** Takes ownership of the client. */
    public MetadataLoader(ControlConfig config, Discovery.Found found, Store store, MetadataClient calls)
            throws StoreException {
        this.clock = store.clock();
        this.leaderTasks = new LeaderTasks(clock);
        this.config = config;
        this.file = new TopologyFile(config.data());
        this.store = store;
        this.waitingGroups = new WaitingGroups(new RestoredGroups(config.data().resolve("store")));
        this.calls = calls;
        this.moves = new MoveCoordinator(config.node(), this, calls, store.failpoints());
        this.leftovers = new LeftoverReplicas(new ClosedReplicas(config.data().resolve("store")));
        this.acknowledged = new Acknowledgements(config.node());
        this.newest = new AtomicReference<>(file.read()
                .filter(stored -> stored.topology().digest() == found.topology().digest())
                .map(stored -> stored.followedBy(found.topology(), config.node()))
                .orElseGet(() -> new KnownTopology(found.topology())));
        this.proposed = found.topology();
        this.isFixed = found.isFixed();
        this.followedVersion = found.topology().version();
        this.incarnations = IncarnationGuard.attach(config, calls.identity(), store, this::topology, this::reopen);
    }

    /** The node's clock. */
    public NodeClock clock() {
        return clock;
    }

    /** Starts the background work; the node must already have applied the initial topology. */
    public void start(Listener node) {
        listener = node;
        schedule(this::tick, 0);
    }

    public IncarnationGuard incarnations() {
        return incarnations;
    }

    /** See {@link Subscriber#reopen}; does nothing before {@link #start}. */
    private void reopen(String reason) {
        Listener node = listener;
        if (node != null) {
            node.reopen(reason);
        }
    }

    /** The newest version that this node knows. */
    public Topology topology() {
        return known().topology();
    }

    KnownTopology known() {
        return newest.get();
    }

    public NodeId self() {
        return config.node();
    }

    /** The regions that are not known to have a topology version. */
    Set<String> regionsWithout(long version) {
        return acknowledged.regionsWithout(version, topology());
    }

    /** The names of groups that may yet return: forgotten ones, and those whose removal a failover could undo. */
    Set<GroupId> reservedNames() {
        KnownTopology known = known();
        Stream<String> removed = known.topology().record().getTombstonesList().stream()
                .filter(tombstone -> tombstone.getName().contains("/")
                        && !regionsWithout(tombstone.getUntil()).isEmpty())
                .map(Tombstone::getName);
        return Stream.concat(
                        Stream.concat(known.forgottenGroups().stream(), removed).map(GroupId::parse),
                        acknowledged.forgottenGroups(known.topology()))
                .collect(Collectors.toSet());
    }

    /** Sets how to tell whether this node may have records that a failover has lost. Until then it assumes so. */
    public void watchLostRecords(BooleanSupplier mayHaveAny) {
        hasLostRecords = mayHaveAny;
    }

    /** Whether this node may still have groups, nodes or records to return after a failover. */
    boolean isReturning() {
        return known().hasForgotten() || hasLostRecords.getAsBoolean();
    }

    /** The same for all nodes, as of their last answers. */
    boolean isAnyReturning() {
        return isReturning() || acknowledged.isAnyReturning(topology());
    }

    /** The groups that this node has restored, and that have not started yet. */
    public WaitingGroups waitingGroups() {
        return waitingGroups;
    }

    public MoveCoordinator moves() {
        return moves;
    }

    /** The last version that this node proposed for an operator; initially the one that it started with. */
    Topology proposed() {
        return proposed;
    }

    /** Whether the Raft transport is connected to a node. */
    boolean isConnected(NodeId node) {
        return store.isConnected(node.name());
    }

    /** Whether a node is this one, or connected to it. */
    boolean isReachable(NodeId node) {
        return node.equals(config.node()) || isConnected(node);
    }

    Map<String, Long> ownRoundTripMicros() {
        return store.roundTripMicros();
    }

    /** This node's measurements, and those in the other nodes' last answers. */
    RoundTrips roundTrips() {
        roundTrips.record(config.region(), ownRoundTripMicros());
        return roundTrips;
    }

    /** This node's memory limit for keys and values, in bytes. */
    long memoryBytesMax() {
        return store.memoryRules().bytesMax();
    }

    /** The agreed wall clock of this node's groups. */
    long agreedClockMicros() {
        return NodeAgreedClock.micros(store);
    }

    /** Whether all groups have been seen serving, after which the topology no longer depends on the configuration. */
    public boolean isFixed() {
        return isFixed;
    }

    /** Adopts a topology if it is newer than this node's; does not block. */
    void learn(TopologyRecord record) {
        if (record.getDigest() != topology().digest()
                || record.getVersion() <= topology().version()) {
            return;
        }
        Topology received = new Topology(record).withAddressesOf(config.topology());
        var _ = newest.updateAndGet(
                had -> received.version() > had.topology().version() ? had.followedBy(received, config.node()) : had);
        isFixed = true;
        schedule(this::follow, 0);
    }

    private void schedule(Runnable task, long millis) {
        try {
            var _ = threads.schedule(task, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closed) {
            LOG.debug("the metadata loader is closed");
        }
    }

    private void tick() {
        try {
            learnFromLog();
            incarnations.tick();
            isFixed |= store.replicas().stream().allMatch(Replica::isServing);
            follow();
            pollIfStale();
            waitingGroups.discardStarted(topology());
            ChangeFinalizer completion = new ChangeFinalizer(this);
            if (completion.hasWork()) {
                metadataReplica()
                        .ifPresent(
                                replica -> leaderTasks.runWhileLeader("controller", replica, _ -> completion.tick()));
            }
            if (config.join().isAfterLostDisk()
                    && store.replicas().stream()
                            .anyMatch(replica -> replica.members().isLockedOut())) {
                LOG.info(
                        "replacing this node's own voters after a lost disk: {}",
                        store.replace(config.node().name(), false));
            }
            if (store.repairDamage()) {
                reopen("a replica has stopped with a damaged file, and will be copied from its peers");
            }
        } catch (RuntimeException | Error failed) {
            LOG.error("topology maintenance failed and will be retried", failed);
        }
        schedule(this::tick, topology().isChanging() ? CHANGING_TICK_MILLIS : TICK_MILLIS);
    }

    Optional<Replica> metadataReplica() {
        return store.replica(topology().metadataGroup().id().toString());
    }

    void learnFromLog() {
        MetadataDocument kept = metadataReplica().map(Replica::metadata).orElse(MetadataDocument.NONE);
        if (kept.version() > topology().version()) {
            try {
                learn(TopologyRecord.parser()
                        .parseFrom(
                                kept.bytes().array(),
                                kept.bytes().offset(),
                                kept.bytes().length()));
            } catch (InvalidProtocolBufferException unreadable) {
                throw new IllegalStateException("the metadata in the log is not a valid topology", unreadable);
            }
        }
    }

    /** Persists the newest topology, applies it to the node, and gossips it. */
    private void follow() {
        Listener node = listener;
        following.lock();
        try {
            if (node == null || threads.isShutdown()) {
                return;
            }
            KnownTopology known = known();
            Topology now = known.topology();
            write(known);
            if (known.isForgotten(config.node())) {
                node.reopen("a failover has forgotten it. It waits until a member that knew it has returned");
                return;
            }
            if (now.findNode(config.node()).isEmpty()) {
                node.removed();
                return;
            }
            if (followedVersion != now.version()) {
                LOG.info(
                        "topology version {}: {}{}",
                        now.version(),
                        now.record().getChange().getDescription(),
                        now.isChanging() ? "" : " (finished)");
                node.follow(now);
                followedVersion = now.version();
            }
            gossip(now);
            leftovers.dispose(
                    known, version -> acknowledged.regionsWithout(version, now).isEmpty());
            if (store.replicas().stream().anyMatch(replica -> replica.members().hasDiverged())) {
                node.reopen("a group has failed over without entries that this node has");
            } else if (store.replicas().stream()
                    .anyMatch(replica -> replica.members().needsReopen())) {
                node.reopen("a group has failed over while its replica here was waiting for a lost file");
            } else if (store.choosesKeptReplica()) {
                node.reopen("a replica that it had set aside belongs to a group that the cluster has adopted");
            }
        } catch (StoreException | RuntimeException failed) {
            LOG.error("this node cannot apply the topology yet: {}", failed.toString());
        } finally {
            following.unlock();
        }
    }

    private void write(KnownTopology known) {
        Topology now = known.topology();
        try {
            if (isFixed && writtenVersion != now.version()) {
                file.write(known);
                writtenVersion = now.version();
            }
        } catch (IOException failed) {
            // The node applies it anyway: a full disk may be the very reason for a membership change.
            LOG.warn("cannot write the topology in {}: {}", config.data(), FileErrors.text(failed));
        }
    }

    private List<NodeId> others(Topology now) {
        return now.nodes().stream()
                .map(NodeAddress::id)
                .filter(node -> !node.equals(config.node()))
                .toList();
    }

    private void gossip(Topology now) {
        for (NodeId node : others(now)) {
            if (!acknowledged.has(node, now.version()) && gossiping.add(node)) {
                var _ = exchange(node, now, ExchangeRequest.newBuilder()).whenComplete((_, failure) -> {
                    gossiping.remove(node);
                    if (failure == null && topology().version() > now.version()) {
                        schedule(this::follow, 0);
                    }
                });
            }
        }
    }

    /**
     * Sends a topology, or only its version if the node has acknowledged it: with many moved databases it is large. A
     * node that has lost the topology since then fails the call, and gets all of it with the next one.
     */
    private CompletableFuture<ExchangeAnswer> exchange(NodeId node, Topology own, ExchangeRequest.Builder request) {
        boolean isKnown = own.version() > 0 && acknowledged.has(node, own.version());
        request.setTopology(
                isKnown
                        ? TopologyRecord.newBuilder()
                                .setVersion(own.version())
                                .setDigest(own.digest())
                                .build()
                        : own.record());
        CompletableFuture<ExchangeAnswer> call = calls.exchange(node.name(), request.build());
        return call.whenComplete((answer, failure) -> {
            if (failure == null) {
                learn(answer.getTopology());
                own.regionOf(node.name())
                        .ifPresent(region -> roundTrips.record(region, answer.getRoundTripMicrosMap()));
                // A node with the version of another failover has never had this one.
                if (topology().metadataEpoch() == own.metadataEpoch()) {
                    acknowledged.record(node, own.version(), answer);
                }
            } else if (isKnown && Status.fromThrowable(failure).getCode() == Status.Code.INTERNAL) {
                acknowledged.forget(node);
            }
        });
    }

    /**
     * Polls another node for the topology while a local replica is stale. Nobody pushes it to a node that was removed,
     * or that was seeded with different nodes.
     */
    private void pollIfStale() {
        List<NodeId> others = others(topology());
        List<Replica> replicas = store.replicas();
        if (others.isEmpty()
                || (!replicas.isEmpty()
                        && replicas.stream().allMatch(replica -> replica.stalenessMillis() < STALE_MILLIS))) {
            return;
        }
        NodeId asked = others.get(Math.floorMod(nextPeer++, others.size()));
        var _ = calls.enter(asked.name(), EnterRequest.getDefaultInstance()).thenAccept(given -> {
            Listener node = listener;
            if (!isFixed
                    && node != null
                    && given.hasTopology()
                    && given.getTopology().getDigest() != topology().digest()) {
                node.reopen("node " + asked + " belongs to a cluster that was bootstrapped with other nodes than the "
                        + "configuration lists");
            }
            learn(given.getTopology());
        });
    }

    /** Collects replica reports from all nodes and adopts any newer topology; blocks for a few seconds at most. */
    ReplicaReports collectReports(boolean withTerms) {
        Topology before = topology();
        return reportsIn(requestReports(before, others(before), withTerms).await(), withTerms);
    }

    /** Collects the reports of those of some nodes that respond within a timeout, and this node's own. */
    ReplicaReports collectReports(List<NodeId> nodes, Duration timeout) throws InterruptedException {
        List<NodeId> others =
                nodes.stream().filter(node -> !node.equals(config.node())).toList();
        return reportsIn(requestReports(topology(), others, false).await(timeout), false);
    }

    /** Sets how this node takes the last survey's result, and answers the next one. */
    public void reportLoadWith(Function<CapacitySummary, NodeLoad> reporter) {
        loadReporter = reporter;
    }

    NodeLoad load(CapacitySummary last) {
        return loadReporter.apply(last);
    }

    /** Sends all nodes the last survey's result, and collects their loads. Blocks for a few seconds at most. */
    public LoadSurvey survey(CapacitySummary last) {
        Topology own = topology();
        Broadcast.Results<ExchangeAnswer> answers = Broadcast.send(
                        others(own).stream().map(NodeId::name).toList(),
                        node -> exchange(
                                new NodeId(node),
                                own,
                                ExchangeRequest.newBuilder()
                                        .setWantsReports(true)
                                        .setCapacity(last)))
                .await();
        Map<NodeId, NodeLoad> loads = new TreeMap<>(Map.of(self(), load(CapacitySummary.getDefaultInstance())));
        answers.replies().forEach((node, answer) -> loads.put(new NodeId(node), answer.getLoad()));
        return LoadSurvey.of(reportsIn(answers, false), loads);
    }

    /** A node's replica as the target of a move; empty if it has none, or does not respond. May block for seconds. */
    Optional<MoveTargetStatus> moveTarget(String group, NodeId node) {
        return node.equals(self())
                ? store.replica(group).map(Replica::moveTarget)
                : MetadataClient.await(exchange(
                                node, topology(), ExchangeRequest.newBuilder().setMoveTarget(group)))
                        .filter(ExchangeAnswer::hasMoveTarget)
                        .map(ExchangeAnswer::getMoveTarget);
    }

    /**
     * Freezes the logs of groups on the nodes that have just reported, and collects their reports again, with terms.
     * Blocks for a few seconds at most.
     *
     * @param duration zero ends the freeze
     */
    ReplicaReports freezeLogs(ReplicaReports earlier, List<Group> groups, Duration duration) {
        Topology own = earlier.topology();
        ExchangeRequest request = ExchangeRequest.newBuilder()
                .setTopology(own.record())
                .setWantsReports(true)
                .setWantsTerms(true)
                .addAllFrozenGroups(
                        groups.stream().map(group -> group.id().toString()).toList())
                .setFreezeMillis(Math.toIntExact(duration.toMillis()))
                .build();
        freezeLogs(request);
        List<String> nodes =
                others(own).stream().filter(earlier::responds).map(NodeId::name).toList();
        return reportsIn(
                Broadcast.send(nodes, node -> exchange(new NodeId(node), own, request.toBuilder()))
                        .await(),
                true);
    }

    /** Ignores a request from an older topology: its groups may be in their next epoch already. */
    void freezeLogs(ExchangeRequest request) {
        if (request.getTopology().getVersion() == topology().version()) {
            request.getFrozenGroupsList().stream()
                    .flatMap(group -> store.replica(group).stream())
                    .forEach(replica -> replica.members().freezeLog(Duration.ofMillis(request.getFreezeMillis())));
        }
    }

    /** Adopts the newest topology in another node's log; returns whether that node leads the metadata group. Blocks. */
    boolean learnFromLeader(NodeId node) {
        if (node.equals(config.node())) {
            return false;
        }
        return MetadataClient.await(exchange(
                        node,
                        topology(),
                        ExchangeRequest.newBuilder().setWantsReports(true).setWantsNewest(true)))
                .flatMap(answer -> new ReplicaReports(topology(), Map.of(node, answer.getReportsList()))
                        .leaderOf(topology().metadataGroup()))
                .isPresent();
    }

    private Broadcast<ExchangeAnswer> requestReports(Topology own, List<NodeId> nodes, boolean withTerms) {
        return Broadcast.send(
                nodes.stream().map(NodeId::name).toList(),
                node -> exchange(
                        new NodeId(node),
                        own,
                        ExchangeRequest.newBuilder().setWantsReports(true).setWantsTerms(withTerms)));
    }

    private ReplicaReports reportsIn(Broadcast.Results<ExchangeAnswer> answers, boolean withTerms) {
        Map<NodeId, List<ReplicaReport>> reports = new TreeMap<>();
        answers.replies().forEach((node, answer) -> reports.put(new NodeId(node), answer.getReportsList()));
        reports.put(config.node(), reports(withTerms));
        Map<NodeId, List<RestoredGroup>> restored = new TreeMap<>();
        answers.replies().forEach((node, answer) -> restored.put(new NodeId(node), answer.getRestoredGroupsList()));
        restored.put(config.node(), waitingGroups.missingFrom(topology()));
        return new ReplicaReports(topology(), reports, restored);
    }

    List<ReplicaReport> reports(boolean withTerms) {
        return store.replicas().stream()
                .map(replica -> replica.members().report(withTerms))
                .toList();
    }

    /** Sends the next version to the metadata group's leader, according to the reports; false if there is none. */
    boolean proposeToLeader(Topology next, ReplicaReports reports) {
        Optional<NodeId> leader = reports.leaderOf(reports.topology().metadataGroup());
        leader.ifPresent(node -> propose(node, next));
        return leader.isPresent();
    }

    /** Asks the metadata group's leader to propose the next version; {@link #topology} shows whether it was applied. */
    void propose(NodeId leader, Topology next) {
        proposed = next;
        send(leader, next);
    }

    /** Like {@link #propose}, for a version that no operator waits for. */
    void send(NodeId leader, Topology next) {
        if (leader.equals(config.node())) {
            proposeLocally(next.record()).join();
        } else {
            ProposeRequest request =
                    ProposeRequest.newBuilder().setTopology(next.record()).build();
            MetadataClient.await(calls.propose(leader.name(), request))
                    .map(ProposeAnswer::getTopology)
                    .ifPresent(this::learn);
        }
    }

    /** Proposes a version if it directly follows the newest one; completes within seconds, applied or not. */
    CompletableFuture<Boolean> proposeLocally(TopologyRecord next) {
        learnFromLog();
        Optional<Replica> replica = metadataReplica();
        CompletableFuture<Boolean> applied = new CompletableFuture<>();
        if (replica.isEmpty() || next.getVersion() != topology().version() + 1) {
            applied.complete(false);
        } else {
            // Of two proposals with the same version, the first in the log wins.
            replica.get()
                    .propose(new MetadataDocument(next.getVersion(), Bytes.of(next.toByteArray())), applied::complete);
        }
        return applied.completeOnTimeout(false, PROPOSAL_SECONDS, TimeUnit.SECONDS)
                .thenApplyAsync(
                        wasApplied -> {
                            learnFromLog();
                            return wasApplied;
                        },
                        Thread::startVirtualThread);
    }

    /** Waits until no topology version is being applied. */
    @Override
    public void close() {
        threads.shutdown();
        leaderTasks.close();
        calls.close();
        following.lock();
        try {
            threads.shutdownNow();
        } finally {
            following.unlock();
        }
    }
}
