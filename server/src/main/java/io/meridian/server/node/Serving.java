// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.control.controller.Discovery;
import io.meridian.control.controller.MetadataClient;
import io.meridian.control.controller.MetadataLoader;
import io.meridian.control.controller.MetadataService;
import io.meridian.control.doctor.MemoryBudgetCheck;
import io.meridian.control.identity.BootstrapMarker;
import io.meridian.control.move.Mover;
import io.meridian.engine.Bytes;
import io.meridian.engine.SipHash;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.family.AllCommands;
import io.meridian.index.Indexes;
import io.meridian.kafka.leader.LeaderEndpoint;
import io.meridian.kafka.leader.LeaderServices;
import io.meridian.metadata.Topology;
import io.meridian.rest.RestMount;
import io.meridian.router.NodeRequests;
import io.meridian.router.Router;
import io.meridian.router.acl.Credentials;
import io.meridian.router.common.Environment;
import io.meridian.router.embedding.Embeddings;
import io.meridian.router.feed.FeedSender;
import io.meridian.router.forward.FeedService;
import io.meridian.router.forward.ForwardClient;
import io.meridian.router.forward.ForwardService;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.local.BlockingBudget;
import io.meridian.router.local.LongReads;
import io.meridian.router.stats.Counters;
import io.meridian.router.token.SessionTokens;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.embedding.RemoteEmbeddings;
import io.meridian.server.info.LiveLimits;
import io.meridian.server.info.NodeHost;
import io.meridian.server.node.CatalogParts.SavedRecords;
import io.meridian.server.tls.Certificates;
import io.meridian.store.Store;
import io.meridian.store.files.StoreException;
import io.meridian.store.peer.PeerChannels;
import io.meridian.store.peer.PersistentChannels;
import io.meridian.store.wire.TransportStats;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Wires the serving components of a node together, and decides the order in which they start and stop.
 *
 * <p>{@link StoreParts} start first, then the router, the services on top of it, and {@link ClientPorts}.
 */
public final class Serving implements AutoCloseable {
    /** How often unused wake-ups of blocked clients are passed on. */
    private static final long WAKE_UP_MILLIS = 500;
    /** How often counters are sampled for INFO's instantaneous rates. */
    private static final long SAMPLE_MILLIS = 250;
    /** How often idle clients and pending moves are checked. */
    private static final long IDLE_MILLIS = 1_000;
    /** How often the certificate files are checked for changes. */
    private static final long CERTIFICATES_MILLIS = 10_000;

    private final NodeClock clock;
    private final NodeConfig config;
    private final SharedResources shared;
    private final Environment environment;
    private final LiveLimits limits;
    private final NodeBudget budget;
    private final MemoryBudgetCheck budgetCheck;
    private final Components components = new Components();
    private volatile boolean isServing;
    private final PersistentChannels channels;
    private final PersistentChannels cutOffChannels;
    private final StoreParts storeParts;
    private final Store store;
    private final NodeReplicas replicas;
    private final MetadataLoader metadata;
    private final Router router;
    private final CatalogParts catalog;
    private final UsageParts usage;
    private final IndexParts indexes;
    private final QueueParts queue;
    private final KafkaParts kafka;
    private final PlacementParts placement;
    private final Mover mover;
    private final ServingHealth health;
    private final RemoteEmbeddings embeddings;
    private final ClientPorts ports;

    private Serving(
            NodeConfig config,
            Discovery.Found found,
            Optional<Certificates> certificates,
            SharedResources shared,
            Observability observability)
            throws IOException, StoreException {
        this.clock = shared.clock();
        long startedNanos = clock.nanos();
        this.config = config;
        this.shared = shared;
        this.environment = Environment.of(shared.clock());
        this.limits = new LiveLimits(config, shared.heapBytes(), shared.nodes());
        this.budget = new NodeBudget(shared.heapBytes(), limits.memoryBytes(), shared.nodes());
        this.budgetCheck = new MemoryBudgetCheck(budget, clock::nanos);
        limits.onMemory(rules -> budget.keyBytesMax(rules.bytesMax()));
        CompletableFuture<SavedRecords> records = SavedRecords.loadInBackground(config.data());
        PeerSetup setup = PeerSetup.of(config, found.topology().digest(), certificates, shared);
        PeerChannels peers = setup.channels();
        this.channels = new PersistentChannels(peers, shared.addresses(), ForwardClient.MESSAGE_BYTES_MAX);
        this.cutOffChannels = new PersistentChannels(peers, shared.addresses(), ForwardClient.MESSAGE_BYTES_MAX);
        NodeReplicas.learnAddresses(found.topology(), shared.addresses());
        try {
            this.storeParts = new StoreParts(config, shared, limits, setup, components);
            this.store = storeParts.store();
            store.walkMemory().requests(budget);
            ScheduledExecutorService timer = components.timer("router-timer");
            ForwardClient forward = components.add(
                    "forwarding client",
                    new ForwardClient(
                            channels::to, 2 * config.timeouts().request().toMillis(), timer, environment));
            ExecutorService handlers = Executors.newFixedThreadPool(
                    2, Thread.ofPlatform().daemon().name("forwarded-", 0).factory());
            components.add("handlers of forwarded requests", (AutoCloseable) handlers::shutdownNow);
            this.replicas = new NodeReplicas(
                    config, store, shared.addresses(), storeParts.transport().regions());
            this.metadata =
                    new MetadataLoader(config.control(), found, store, new MetadataClient(peers, shared.addresses()));
            components.add("metadata loader", metadata);
            BlockedClients blockedClients = new BlockedClients(clock::nanos, BlockingBudget.partOf(budget));
            CompletableFuture<NodeRequests> otherNodes = new CompletableFuture<>();
            this.embeddings = components.add("embeddings", new RemoteEmbeddings(config.embeddings(), clock));
            this.indexes = new IndexParts(
                    config,
                    clock,
                    embeddings.searchModel(),
                    replicas.byGroup().values(),
                    budget,
                    bytes -> store.hasDiskSpaceFor(bytes + IndexParts.SPARE_DISK_BYTES),
                    otherNodes::join,
                    components);
            LongReads longReads = new LongReads(environment, indexes.indexes(), budget);
            AtomicReference<FeedSender> feedSender = new AtomicReference<>();
            Components.every(timer, WAKE_UP_MILLIS, "passing on wake-ups of blocked clients", blockedClients::tick);
            ForwardService forwarded = new ForwardService(
                    replicas.byGroup(),
                    AllCommands.TABLE,
                    config.limits().replyBytes(),
                    config.timeouts().request().toMillis(),
                    handlers,
                    longReads,
                    blockedClients,
                    budget);
            LeaderEndpoint leaderEndpoint = new LeaderEndpoint();
            // Before the replicas: one may become leader, and get requests, while others are still loading.
            storeParts.listen(
                    handlers,
                    List.of(
                            new MetadataService(config.control(), metadata, observability.audit()),
                            observability.doctor().service(),
                            new FeedService(() -> Optional.ofNullable(feedSender.get()), handlers, budget),
                            leaderEndpoint,
                            forwarded));
            replicas.follow(found.topology());
            Counters counters =
                    new Counters(AllCommands.TABLE, observability.audit(), observability.tracer(), environment);
            NodeHost host = new NodeHost(config, store, limits, counters, this::router, metadata::topology);
            this.router = router(found.topology(), forward, blockedClients, longReads, host, counters);
            limits.follow(router.catalog(), store);
            host.follow(router.catalog());
            feedSender.set(router.feedSender());
            forwarded.nodeRequests(router.nodeRequests());
            router.nodeRequests().onIndexFiles(indexes.indexes()::serve);
            otherNodes.complete(router.nodeRequests());
            components.add("feeds", (AutoCloseable) router::closeFeeds);
            this.catalog = components.add("catalog", new CatalogParts(config, store, router, records.join()));
            this.placement = components.add(
                    "placement controller", new PlacementParts(config, metadata, store, router, catalog));
            this.usage = components.add(
                    "usage meters", new UsageParts(config.billing(), shared.heapBytes(), store, router, catalog));
            this.queue =
                    components.add("queue", new QueueParts(config, shared, metadata::topology, store, router, catalog));
            LeaderServices leaders = new LeaderServices(router, config.kafka().policies(), channels::to);
            this.kafka =
                    components.add("Kafka parts", new KafkaParts(config, metadata::topology, store, router, leaders));
            leaderEndpoint.serve(leaders);
            Components.every(timer, SAMPLE_MILLIS, "sampling counters", host::sample);
            ForwardClient cutOffPolls = components.add(
                    "client of cut-off polls",
                    new ForwardClient(
                            cutOffChannels::to, config.timeouts().request().toMillis(), timer, environment));
            Components.every(timer, SAMPLE_MILLIS, "checking whether the node is cut off", () -> {
                router.cutOffDetector().tick(cutOffPolls::call, store::ping);
                store.cutOff(router.cutOffDetector().reason().isPresent());
            });
            Components.every(timer, SAMPLE_MILLIS, "announcing primaries", host::announcePrimaries);
            Components.every(
                    timer,
                    SAMPLE_MILLIS,
                    "bounding the buffers of clients",
                    () -> router.clientBuffers().unusedKeyBytes(limits.memoryBytes() - store.memoryBytes()));
            Components.every(timer, SAMPLE_MILLIS, "sizing the memory budget", () -> {
                budget.stateBytes(store.memoryBytes() + store.walkMemory().keptBytes());
                budgetCheck.sample();
            });
            this.mover = components.add("mover", new Mover(store, router, metadata.moves()));
            Components.every(timer, IDLE_MILLIS, "maintaining connections and moves", this::tick);
            // A separate thread, because the disk may hang and the other timer has deadlines to keep.
            certificates.ifPresent(own -> Components.every(
                    components.timer("certificates"), CERTIFICATES_MILLIS, "reloading certificates", own::reload));
            config.join()
                    .markerFile()
                    .map(file -> new BootstrapMarker(file, config.cluster()))
                    .ifPresent(marker -> Components.every(
                            components.timer("bootstrap-marker"), IDLE_MILLIS, "marking the bootstrap", () -> {
                                if (metadata.isFixed()) {
                                    marker.write();
                                }
                            }));
            this.health = new ServingHealth(config, startedNanos, store, router, replicas, metadata, catalog, timer);

            Frontends frontends =
                    new Frontends(config, limits, shared, certificates, router, embeddings, health.ofRestPort());
            router.edges().configure(config.access().edges(), frontends::isFitOrigin);
            this.ports = new ClientPorts(frontends, usage, queue, kafka, components);
            isServing = true;
        } catch (IOException | StoreException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    MemoryBudgetCheck budgetCheck() {
        return budgetCheck;
    }

    /** The node's clock. */
    NodeClock clock() {
        return shared.clock();
    }

    private void tick() {
        router.tick();
        usage.tick();
        queue.deliveries().tick();
        kafka.tick();
        catalog.tick();
        placement.controller().tick();
        placement.rebalancer().tick();
        mover.tick();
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
        return storeParts.transport().counters();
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

    Embeddings embeddings() {
        return embeddings;
    }

    public PlacementParts placement() {
        return placement;
    }

    public UsageParts usage() {
        return usage;
    }

    public Indexes indexes() {
        return indexes.indexes();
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

    ServingHealth health() {
        return health;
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
                        budget),
                topology,
                replicas.byGroup(),
                new Credentials(config.databases().newCatalog(), AllCommands.TABLE),
                forward,
                host,
                counters,
                new SessionTokens(keyed::hash),
                blockedClients,
                longReads,
                environment);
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
        return ports.resp().address();
    }

    /** Lets another port serve the REST API. */
    RestMount newRestMount() {
        return new RestMount(ports.rest());
    }

    /** Closes something after all components, such as an event loop on which the router has had sessions. */
    void closeLast(String name, AutoCloseable part) {
        components.addLast(name, part);
    }

    public InetSocketAddress restAddress() {
        return ports.rest().address();
    }

    /** Drops all client and peer connections immediately, as if this machine had crashed. */
    public void crash() {
        isServing = false;
        Components.closeQuietly("queue", queue);
        storeParts.crash();
        ports.crash();
        Components.closeQuietly("metadata loader", metadata);
        channels.close();
        cutOffChannels.close();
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
            long deadlineNanos = clock.nanos() + nanos;
            // The last quarter is kept for the clients.
            Components.closeQuietly("deliveries", () -> queue.deliveries().drain(deadlineNanos - nanos / 4));
            Components.closeQuietly("client ports", () -> ports.drain(deadlineNanos));
        }
        components.closeDownTo(0);
        channels.close();
        cutOffChannels.close();
    }
}
