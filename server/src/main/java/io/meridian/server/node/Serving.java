// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.grpc.BindableService;
import io.meridian.control.controller.Discovery;
import io.meridian.control.controller.MetadataClient;
import io.meridian.control.controller.MetadataLoader;
import io.meridian.control.controller.MetadataService;
import io.meridian.control.move.LayoutCheck;
import io.meridian.control.move.Mover;
import io.meridian.engine.Bytes;
import io.meridian.engine.SipHash;
import io.meridian.engine.family.AllCommands;
import io.meridian.kafka.leader.LeaderEndpoint;
import io.meridian.kafka.leader.LeaderServices;
import io.meridian.kafka.wire.KafkaServer;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.HostPort;
import io.meridian.metadata.Topology;
import io.meridian.resp.RespServer;
import io.meridian.rest.RestMount;
import io.meridian.rest.RestServer;
import io.meridian.router.Router;
import io.meridian.router.acl.Credentials;
import io.meridian.router.feed.FeedSender;
import io.meridian.router.forward.FeedService;
import io.meridian.router.forward.ForwardClient;
import io.meridian.router.forward.ForwardService;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.local.LongReads;
import io.meridian.router.stats.Counters;
import io.meridian.router.token.SessionTokens;
import io.meridian.server.admin.Health;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.info.LiveLimits;
import io.meridian.server.info.NodeHost;
import io.meridian.server.node.CatalogParts.SavedRecords;
import io.meridian.server.tls.Certificates;
import io.meridian.store.Store;
import io.meridian.store.common.SnapshotCadence;
import io.meridian.store.common.StoreOptions;
import io.meridian.store.common.StoreTuning;
import io.meridian.store.files.StoreException;
import io.meridian.store.peer.PeerChannels;
import io.meridian.store.peer.PeerIdentity;
import io.meridian.store.peer.PeerServer;
import io.meridian.store.peer.PeerTls;
import io.meridian.store.peer.PersistentChannels;
import io.meridian.store.peer.TransportOptions;
import io.meridian.store.time.NodeClock;
import io.meridian.store.transport.PeerTransport;
import io.meridian.store.wire.TransportStats;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The serving components of a node: the store, the router, the frontends and the peer transport. */
public final class Serving implements AutoCloseable {
    private static final String NODE_CHECK = "node";

    private static final Logger LOG = LoggerFactory.getLogger(Serving.class);
    /** How often unused wake-ups of blocked clients are passed on. */
    private static final long WAKE_UP_MILLIS = 500;
    /** How often counters are sampled for INFO's instantaneous rates. */
    private static final long SAMPLE_MILLIS = 250;
    /** How often idle clients and pending moves are checked. */
    private static final long IDLE_MILLIS = 1_000;
    /** How often the certificate files are checked for changes. */
    private static final long CERTIFICATES_MILLIS = 10_000;
    /**
     * Large requests may use up to 1/N of a node's heap, and client names up to twice that (see
     * {@link Router.Settings}). With the default maxmemory, a fifth is left for everything else.
     */
    private static final long REQUEST_BUDGET_DIVISOR = 16;

    private final long startedNanos = System.nanoTime();
    private final NodeConfig config;
    private final SharedResources shared;
    private final LiveLimits limits;
    private final Deque<AutoCloseable> components = new ArrayDeque<>();
    private volatile boolean isServing;
    private final PersistentChannels channels;
    private final PeerTransport transport;
    private final PeerServer peerServer;
    private final Store store;
    private final NodeReplicas replicas;
    private final MetadataLoader metadata;
    private final ScheduledExecutorService timer;
    // What the REST port reports.
    private final Health health = new Health();
    private final Router router;
    private final CatalogParts catalog;
    private final UsageParts usage;
    private final QueueParts queue;
    private final KafkaParts kafka;
    private final PlacementParts placement;
    private final Mover mover;
    private final RespServer resp;
    private final RestServer rest;

    private Serving(
            NodeConfig config,
            Discovery.Found found,
            Optional<Certificates> certificates,
            SharedResources shared,
            Observability observability)
            throws IOException, StoreException {
        this.config = config;
        this.shared = shared;
        this.limits = new LiveLimits(config, shared.heapBytes());
        CompletableFuture<SavedRecords> records = SavedRecords.loadInBackground(config.data());
        String node = config.node().name();
        PeerSetup setup = PeerSetup.of(config, found.topology().digest(), certificates, shared);
        PeerIdentity self = setup.self();
        PeerChannels peers = setup.channels();
        TransportOptions options = TransportOptions.defaults();
        this.channels = new PersistentChannels(peers, shared.addresses(), ForwardClient.MESSAGE_BYTES_MAX);
        NodeReplicas.learnAddresses(found.topology(), shared.addresses());
        try {
            this.transport = opened(PeerTransport.open(self, shared.addresses(), peers, shared.peerThreads(), options));
            this.store = opened(Store.open(
                    new StoreOptions(
                            config.cluster(),
                            node,
                            config.data().resolve(NodeDirectory.STORE),
                            tuning(),
                            config.backup().isPresent()),
                    transport,
                    peers,
                    AllCommands.TABLE,
                    new NodeClock(System::nanoTime, shared.wall())));
            store.memoryRules(limits.memory());
            limits.onMemory(store::memoryRules);
            store.walkMemory().heapBytes(shared.heapBytes());
            this.timer = timer("router-timer");
            ForwardClient forward = opened(new ForwardClient(
                    channels::to, 2 * config.timeouts().request().toMillis(), timer));
            ExecutorService handlers = Executors.newFixedThreadPool(
                    2, Thread.ofPlatform().daemon().name("forwarded-", 0).factory());
            opened((AutoCloseable) handlers::shutdownNow);
            this.replicas = new NodeReplicas(config, store, shared.addresses(), transport.regions());
            this.metadata =
                    new MetadataLoader(config.control(), found, store, new MetadataClient(peers, shared.addresses()));
            opened(metadata);
            BlockedClients blockedClients =
                    new BlockedClients(System::nanoTime, shared.heapBytes() / REQUEST_BUDGET_DIVISOR / 2);
            LongReads longReads = new LongReads();
            AtomicReference<FeedSender> feedSender = new AtomicReference<>();
            every(timer, WAKE_UP_MILLIS, "passing on wake-ups of blocked clients", blockedClients::tick);
            ForwardService forwarded = new ForwardService(
                    replicas.byGroup(),
                    AllCommands.TABLE,
                    config.limits().replyBytes(),
                    config.timeouts().request().toMillis(),
                    handlers,
                    longReads,
                    blockedClients);
            LeaderEndpoint leaderEndpoint = new LeaderEndpoint();
            // Before the replicas: one may become leader, and get requests, while others are still loading.
            this.peerServer = startPeerServer(
                    self,
                    handlers,
                    List.of(
                            transport.service(),
                            store.service(),
                            new MetadataService(config.control(), metadata, observability.audit()),
                            observability.doctor().service(),
                            new FeedService(() -> Optional.ofNullable(feedSender.get()), handlers),
                            leaderEndpoint,
                            forwarded),
                    options,
                    setup.tls());
            // Closed before the components above: peers must still reach this node while it transfers leadership.
            opened((AutoCloseable) store::prepareShutdown);
            replicas.follow(found.topology());
            Counters counters = new Counters(AllCommands.TABLE, observability.audit(), observability.tracer());
            NodeHost host = new NodeHost(config, store, limits, counters, this::router, metadata::topology);
            this.router = router(found.topology(), forward, blockedClients, longReads, host, counters);
            limits.follow(router.catalog(), store);
            host.follow(router.catalog());
            feedSender.set(router.feedSender());
            forwarded.nodeRequests(router.nodeRequests());
            opened((AutoCloseable) router::closeFeeds);
            this.catalog = opened(new CatalogParts(config, store, router, records.join()));
            this.placement = opened(new PlacementParts(config, metadata, store, router, catalog));
            this.usage = opened(new UsageParts(config.billing(), shared.heapBytes(), store, router, catalog));
            this.queue = opened(new QueueParts(config, shared, metadata::topology, store, router, catalog));
            LeaderServices leaders = new LeaderServices(router, config.kafka().policies(), channels::to);
            this.kafka = opened(new KafkaParts(config, metadata::topology, store, router, leaders, shared.heapBytes()));
            leaderEndpoint.serve(leaders);
            every(timer, SAMPLE_MILLIS, "sampling counters", host::sample);
            this.mover = opened(new Mover(store, router, metadata.moves()));
            every(timer, IDLE_MILLIS, "maintaining connections and moves", this::tick);
            // A separate thread, because the disk may hang and the other timer has deadlines to keep.
            certificates.ifPresent(own -> every(
                    timer("certificates"),
                    CERTIFICATES_MILLIS,
                    "reloading certificates",
                    () -> own.reload(System.currentTimeMillis())));
            health.addReadinessCheck(NODE_CHECK, () -> Optional.of("is starting"));
            registerHealthChecks(health);
            Frontends frontends = new Frontends(config, limits, shared, certificates, router, health);
            router.edges().configure(config.access().edges(), frontends::isFitOrigin);
            this.resp = opened(listening("listen.resp", config.listen().resp(), frontends::respServer));
            this.rest = opened(listening(
                    "listen.rest",
                    config.listen().rest(),
                    at -> frontends.restServer(
                            at, usage.restRoutes(), List.of(queue.restService(), kafka.restService()))));
            resp.serveTunnels(rest::takeOverTunnel);
            if (config.kafka().listen().isPresent()) {
                KafkaServer port =
                        listening("listen.kafka", config.kafka().listen().get(), at -> kafka.listen(frontends, at));
                opened(shared.ports().add(port.address().getPort()));
            }
            isServing = true;
        } catch (IOException | StoreException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    private void tick() {
        router.tick();
        usage.tick();
        queue.deliveries().tick();
        kafka.tick();
        catalog.tick();
        placement.controller().tick();
        mover.tick();
    }

    /** Creates a timer thread that lives until the node stops. */
    private ScheduledExecutorService timer(String name) {
        ScheduledExecutorService started = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name(name).factory());
        opened((AutoCloseable) started::shutdownNow);
        return started;
    }

    /** Runs a task periodically. Failures are logged here, because the executor would silently cancel the task. */
    private static void every(ScheduledExecutorService timer, long millis, String what, Runnable task) {
        Runnable logged = () -> {
            try {
                task.run();
            } catch (RuntimeException | Error failed) {
                LOG.error("{} failed and will be retried in {} ms", what, millis, failed);
            }
        };
        var _ = timer.scheduleWithFixedDelay(logged, millis, millis, TimeUnit.MILLISECONDS);
    }

    /**
     * Starts all components or none.
     *
     * @param certificates empty if TLS is off
     */
    static Serving start(
            NodeConfig config,
            Discovery.Found found,
            Optional<Certificates> certificates,
            SharedResources shared,
            Observability observability)
            throws IOException, StoreException {
        return new Serving(config, found, certificates, shared, observability);
    }

    /** Starts a component that binds a port. */
    @FunctionalInterface
    private interface Listening<T> {
        T at(InetSocketAddress address) throws IOException;
    }

    /** Starts a component; if it cannot bind, throws a one-line error with the setting's name and the cause. */
    private static <T> T listening(String setting, HostPort at, Listening<T> part) throws IOException {
        try {
            return part.at(address(at));
        } catch (IOException failed) {
            Throwable reason = failed;
            while (reason.getCause() != null) {
                reason = reason.getCause();
            }
            throw new IOException(
                    "cannot listen on " + at + " (" + setting + "): "
                            + Objects.requireNonNullElse(reason.getMessage(), reason.toString()),
                    failed);
        }
    }

    private <T extends AutoCloseable> T opened(T part) {
        components.push(part);
        return part;
    }

    private StoreTuning tuning() {
        long waitingBytes = config.limits().waitingBytes(Runtime.getRuntime().maxMemory(), shared.nodes());
        return StoreTuning.of(
                        Math.toIntExact(config.raft().election().toMillis()),
                        new SnapshotCadence(
                                config.raft().snapshotLogBytes(),
                                Math.max(
                                        config.raft().snapshotLogBytes(),
                                        config.raft().snapshotLogBytesMax()),
                                config.raft().snapshotLogPercent(),
                                config.raft().snapshotInterval().toMillis(),
                                config.raft().retainedLogBytes()))
                .withWaitingBytes(waitingBytes)
                .withMemoryBytesMax(limits.memoryBytes());
    }

    /** The memory limit for keys and values, in bytes. */
    public long maxMemory() {
        return limits.memoryBytes();
    }

    /** The maximum number of clients, for RESP, HTTP and Kafka each. */
    int maxClients() {
        return limits.connections();
    }

    /** The Raft transport's traffic counters. */
    TransportStats peerTraffic() {
        return transport.counters();
    }

    /** Applies a new topology version to all components. */
    void follow(Topology topology) throws StoreException {
        router.topology(topology);
        router.followReplicas();
        replicas.follow(topology);
        router.followReplicas();
        queue.deliveries().tick();
        kafka.tick();
        catalog.tick();
        mover.tick();
    }

    public MetadataLoader metadata() {
        return metadata;
    }

    public PlacementParts placement() {
        return placement;
    }

    public UsageParts usage() {
        return usage;
    }

    public QueueParts queue() {
        return queue;
    }

    public KafkaParts kafka() {
        return kafka;
    }

    public CatalogParts catalog() {
        return catalog;
    }

    public Mover mover() {
        return mover;
    }

    LayoutCheck layoutCheck() {
        return new LayoutCheck(router.catalog(), store, this::topology, router.layouts(), metadata.moves());
    }

    NodeReplicas replicas() {
        return replicas;
    }

    private Router router(
            Topology topology,
            ForwardClient forward,
            BlockedClients blockedClients,
            LongReads longReads,
            NodeHost host,
            Counters counters) {
        // The key is derived from the cluster's name. It is not secret: it only exposes tokens of another cluster.
        SipHash keyed = new SipHash(
                SipHash.seeded(0).hash(Bytes.of(config.cluster())),
                SipHash.seeded(1).hash(Bytes.of(config.cluster())));
        return new Router(
                new Router.Settings(
                        config.node().name(),
                        config.timeouts().request().toMillis(),
                        config.timeouts().sessionWait().toMillis(),
                        config.limits().keyBytes(),
                        config.limits().transactionBytes(Runtime.getRuntime().maxMemory(), shared.nodes()),
                        shared.heapBytes() / REQUEST_BUDGET_DIVISOR),
                topology,
                replicas.byGroup(),
                new Credentials(config.databases().newCatalog(), AllCommands.TABLE),
                forward,
                host,
                counters,
                new SessionTokens(keyed::hash),
                blockedClients,
                longReads);
    }

    private PeerServer startPeerServer(
            PeerIdentity self,
            Executor handlers,
            List<BindableService> services,
            TransportOptions options,
            Optional<PeerTls> tls)
            throws IOException {
        HostPort peer = config.listen().peer();
        PeerServer server = opened(listening(
                "listen.peer",
                peer,
                address -> PeerServer.start(new PeerServer.Settings(
                        self,
                        address,
                        services,
                        handlers,
                        ForwardClient.MESSAGE_BYTES_MAX,
                        shared.peerThreads(),
                        options,
                        tls))));
        opened(shared.ports().add(server.port()));
        if (peer.port() == 0) {
            shared.addresses().put(config.node().name(), peer.host(), server.port());
        }
        return server;
    }

    private static InetSocketAddress address(HostPort address) {
        return new InetSocketAddress(address.host(), address.port());
    }

    /** Registers the health checks: a replica is live until it fails, and ready as {@link ReplicaReadiness} decides. */
    public void registerHealthChecks(Health health) {
        health.setCatchUp(timeout -> new CatchUp(router.views(), timer).within(timeout));

        health.addReadinessCheck("sleep", store.sleep()::stallReason);
        health.addReadinessCheck("segments", store.segments()::stallReason);
        health.addReadinessCheck("providers", () -> router.missingUpstream(hasWaitedForOtherRegions()));
        replicas.listen(new NodeReplicas.Listener() {
            @Override
            public void added(io.meridian.store.Replica replica, boolean isLate) {
                BooleanSupplier isNeeded = () -> !isLate
                        && topology()
                                .findGroup(GroupId.parse(replica.group()))
                                .filter(group -> ReplicaReadiness.isNeeded(group, config.node(), config.region()))
                                .isPresent();
                health.addLivenessCheck(
                        "group " + replica.group(), () -> replica.status().problem());
                BooleanSupplier reachesVoter =
                        () -> replica.membership().voters().stream().anyMatch(store::isConnected);
                LongSupplier nanos = () -> isLate ? Long.MAX_VALUE : System.nanoTime() - startedNanos;
                Health.Check moves = () -> layoutCheck().outdatedRoute(replica);
                health.addReadinessCheck(
                        "group " + replica.group(),
                        new ReplicaReadiness(isNeeded, reachesVoter, replica::status, nanos, moves));
            }

            @Override
            public void dropped(String group) {
                health.remove(("group " + group)::equals);
            }
        });
    }

    private boolean hasWaitedForOtherRegions() {
        boolean reachesAny = topology().nodes().stream()
                .anyMatch(node -> !node.region().equals(config.region())
                        && store.isConnected(node.id().name()));
        return System.nanoTime() - startedNanos
                >= (reachesAny ? ReplicaReadiness.REMOTE_TIMEOUT : ReplicaReadiness.OFFLINE_WAIT).toNanos();
    }

    /**
     * Lets the REST port report readiness. Call it once all of the node's ports listen.
     *
     * @param node the check of the node as a whole, which the admin port has too
     */
    void markStarted(Health.Check node) {
        addCatalogChecks(health);
        health.addReadinessCheck(NODE_CHECK, node);
    }

    void addCatalogChecks(Health health) {
        health.addReadinessCheck("databases", catalog::notReadyReason);
        health.addReadinessCheck("restored groups", metadata.waitingGroups()::notReadyReason);
    }

    public Store store() {
        return store;
    }

    /** The newest topology that this node knows. */
    public Topology topology() {
        return metadata.topology();
    }

    public Router router() {
        return router;
    }

    public InetSocketAddress respAddress() {
        return resp.address();
    }

    /** Lets another port serve the REST API. */
    RestMount newRestMount() {
        return new RestMount(rest);
    }

    /** Closes something after all components, such as an event loop on which the router has had sessions. */
    void closeLast(AutoCloseable part) {
        components.addLast(part);
    }

    public InetSocketAddress restAddress() {
        return rest.address();
    }

    /** Drops all client and peer connections immediately, as if this machine had crashed. */
    public void crash() {
        isServing = false;
        for (AutoCloseable part : List.of(queue, peerServer, transport, resp, rest, kafka, metadata)) {
            closeQuietly(part);
        }
        channels.close();
    }

    /**
     * Drains the queue's deliveries and then the clients' requests, together within {@code timeouts.shutdown}.
     * Then transfers leadership and closes all components in reverse order.
     */
    @Override
    public void close() {
        if (isServing) {
            isServing = false;
            // No replica is started or dropped from here on.
            metadata.close();
            // The replicas are closed even if this fails.
            long nanos = config.timeouts().shutdown().toNanos();
            long deadlineNanos = System.nanoTime() + nanos;
            // The last quarter is kept for the clients.
            closeQuietly(() -> queue.deliveries().drain(deadlineNanos - nanos / 4));
            closeQuietly(() -> drainRequests(deadlineNanos));
        }
        while (!components.isEmpty()) {
            closeQuietly(components.pop());
        }
        channels.close();
    }

    private void drainRequests(long deadlineNanos) {
        resp.stopReading();
        rest.stopReading();
        kafka.stopReading();
        long millis = Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()));
        try {
            if (!router.sessions().awaitAnswers(millis)) {
                LOG.warn(
                        "stopping with requests unanswered after {}",
                        config.timeouts().shutdown());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        resp.shutdownOutput();
        rest.shutdownOutput();
        kafka.server().ifPresent(KafkaServer::shutdownOutput);
        router.reportUsage();
    }

    private static void closeQuietly(AutoCloseable part) {
        try {
            part.close();
        } catch (Exception failed) {
            if (failed instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            LOG.error("a component did not stop properly", failed);
        }
    }
}
