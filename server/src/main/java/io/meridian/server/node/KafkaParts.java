// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import io.meridian.kafka.KafkaApis;
import io.meridian.kafka.api.KafkaApi;
import io.meridian.kafka.api.KafkaNode;
import io.meridian.kafka.compaction.Compactor;
import io.meridian.kafka.group.GroupRequests;
import io.meridian.kafka.group.shard.Shards;
import io.meridian.kafka.instance.InstanceService;
import io.meridian.kafka.leader.LeaderServices;
import io.meridian.kafka.maintenance.Maintenance;
import io.meridian.kafka.manage.TopicManagement;
import io.meridian.kafka.produce.RecordProducer;
import io.meridian.kafka.rest.RestGateway;
import io.meridian.kafka.stream.PartitionStreams;
import io.meridian.kafka.wire.KafkaLimits;
import io.meridian.kafka.wire.KafkaServer;
import io.meridian.metadata.Topology;
import io.meridian.rest.RestService;
import io.meridian.router.Router;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.listener.ClientOrigins;
import io.meridian.router.listener.ClientTls;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.tls.Certificates;
import io.meridian.store.Store;
import io.meridian.store.time.Throttle;
import io.netty.bootstrap.ServerBootstrap;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Wires the components of topics, and the Kafka port if it is configured. */
public final class KafkaParts implements AutoCloseable {
    /**
     * Limit (kafka): Responses above {Exchange.SMALL_BYTES_MAX}, until they are written | 1/{BUDGET_HEAP_DIVISOR} of
     * the heap, of which a created database may hold 1/{SharedBudget.SHARES} once less than a quarter is free | A
     * handler gets no memory for records. Other responses may use twice the budget, and then their connection is closed
     *
     * <p>Parsed requests and stream reads each have a budget of the same size.
     */
    private static final long BUDGET_HEAP_DIVISOR = 16;

    /**
     * Limit (topics-rest): Records from which responses are being built | 1/{REST_HEAP_DIVISOR} of the heap | A read
     * waits up to {RestCall.MEMORY_WAIT_MILLIS_MAX}, and then gets 429
     *
     * <p>Consumer instances have a budget of the same size.
     */
    private static final long REST_HEAP_DIVISOR = 32;

    /**
     * Limit (kafka): Time without access to a database; time without a request | {LOGIN_MILLIS}; {kafka.idle-timeout} |
     * The connection is closed
     */
    private static final long LOGIN_MILLIS = 10_000;

    private final KafkaNode node;
    private final LeaderServices leaders;
    private final Shards shards;
    private final GroupRequests groups;
    private final List<KafkaApi> apis;
    private final Compactor compactor;
    private final Maintenance maintenance;
    private final InstanceService instances;
    private final RecordProducer producer;
    private final RestGateway rest;
    private volatile Optional<KafkaServer> server = Optional.empty();

    KafkaParts(NodeConfig config, Supplier<Topology> topology, Store store, Router router, LeaderServices leaders) {
        NodeBudget budget = router.budget();
        long heapBytes = budget.heapBytes();
        this.shards = new Shards(budget);
        this.node = new KafkaNode(
                router,
                topology,
                config.kafka().addresses(),
                peer -> store.isConnected(peer.name()),
                store.segments(),
                config.kafka().policies());
        router.quotas().limitTopics(database -> node.policyOf(database).forCommands());
        router.servePartitions(new PartitionStreams(node, heapBytes / BUDGET_HEAP_DIVISOR));
        this.leaders = leaders;
        leaders.register(Shards.SERVICE, shards);
        this.groups = GroupRequests.of(leaders);
        this.instances = new InstanceService(leaders, budget, heapBytes / REST_HEAP_DIVISOR);
        leaders.register(InstanceService.SERVICE, instances);
        this.producer = new RecordProducer(router);
        this.rest = new RestGateway(node, producer, instances, heapBytes / REST_HEAP_DIVISOR);
        this.apis = config.kafka().listen().isPresent() ? KafkaApis.of(node, groups) : List.of();
        this.compactor = new Compactor(
                leaders,
                node.segments(),
                new Throttle(store.clock(), config.kafka().compactionBytesPerSecond())::pass,
                new RegionCopies(store, topology),
                budget);
        this.maintenance = new Maintenance(router, node.policies(), compactor::check);
    }

    void tick() {
        maintenance.tick();
    }

    /** Opens the Kafka port. */
    KafkaServer listen(Frontends frontends, InetSocketAddress address) throws IOException {
        NodeConfig config = frontends.config();
        EventLoops loops = frontends.shared().loops();
        KafkaServer started = new KafkaServer(
                node,
                apis,
                new KafkaLimits(
                        config.limits().requestBytes(),
                        frontends.shared().heapBytes() / BUDGET_HEAP_DIVISOR,
                        frontends.limits()::connections,
                        LOGIN_MILLIS,
                        config.kafka().idleTimeout().toMillis()),
                new ServerBootstrap().group(loops.group()).channel(loops.channelType()),
                frontends.certificates().map(Certificates::forResp).orElse(ClientTls.NONE),
                new ClientOrigins(config.access().kafka(), config.access().domain()),
                address);
        server = Optional.of(started);
        return started;
    }

    /** Upstash's Kafka REST API, which needs no Kafka port. */
    RestService restService() {
        return new RestService(
                RestGateway::serves,
                rest::callerOf,
                rest::handle,
                RestGateway::handleAnonymous,
                Optional.of(RestGateway.ERRORS));
    }

    /** The topics as the management API uses them. */
    TopicManagement newManagement(NodeConfig config, SharedResources shared) {
        return new TopicManagement(
                node,
                groups,
                producer,
                shared.loops().group()::next,
                new SharedBudget(node.router().budget(), Use.REPLIES, shared.heapBytes() / REST_HEAP_DIVISOR),
                config.limits().requestBytes());
    }

    public KafkaNode node() {
        return node;
    }

    public Compactor compactor() {
        return compactor;
    }

    public GroupRequests groups() {
        return groups;
    }

    /** Starts no more requests, and ends those that wait for records or for a rebalance. */
    void stopReading() {
        server.ifPresent(KafkaServer::stopReading);
        rest.endWaits();
        leaders.endWaits();
    }

    /** Empty unless {@code listen.kafka} is set. */
    public Optional<KafkaServer> server() {
        return server;
    }

    @Override
    public void close() {
        maintenance.close();
        compactor.close();
        server.ifPresent(KafkaServer::close);
        rest.endWaits();
        instances.close();
        leaders.close();
        shards.close();
    }
}
