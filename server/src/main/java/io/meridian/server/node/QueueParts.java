// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.http.HttpException;
import io.meridian.metadata.Topology;
import io.meridian.proto.DatabaseRecord;
import io.meridian.queue.QueueApi;
import io.meridian.queue.common.QueuePolicies;
import io.meridian.queue.common.QueuePolicy;
import io.meridian.queue.common.UserIds;
import io.meridian.queue.destination.ClusterPorts;
import io.meridian.queue.destination.DestinationRules;
import io.meridian.queue.destination.NodePorts;
import io.meridian.queue.destination.Resolver;
import io.meridian.queue.gateway.QueueGateway;
import io.meridian.queue.gateway.ResponseCounts;
import io.meridian.rest.RestService;
import io.meridian.router.Router;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.config.QueueSettings;
import io.meridian.store.Store;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Wires the components of the message queue. */
public final class QueueParts implements AutoCloseable {
    /**
     * Limit (http): Results above {HandlerBudget.SMALL_BYTES_MAX} that requests to the queue's API hold, per node |
     * 1/{RESULTS_HEAP_DIVISOR} of the heap; a created database may exceed 1/{SharedBudget.SHARES} of that only while a
     * quarter is free | Reads get 429
     *
     * <p>Decoding and rendering take several times as much.
     */
    private static final long RESULTS_HEAP_DIVISOR = 64;

    /** Bounded, because all rules come from the configuration. */
    private final Map<List<String>, DestinationRules> parsedRules = new ConcurrentHashMap<>();

    private final ResponseCounts responses = new ResponseCounts();
    private final ClusterPorts clusterPorts;
    private final QueuePolicies policies;
    private final UserIds userIds;
    private final RestService restService;
    private final DeliveryParts deliveries;

    QueueParts(
            NodeConfig config,
            SharedResources shared,
            Supplier<Topology> topology,
            Store store,
            Router router,
            CatalogParts catalog)
            throws IOException {
        long heapBytes = shared.heapBytes();
        this.clusterPorts =
                new NodePorts(shared.ports(), () -> topology.get().nodes(), Resolver.SYSTEM, router.clock()::nanos);
        QueueSettings settings = config.queue();
        this.policies = new QueuePolicies(
                settings.standard(),
                settings.configured(),
                Math.min(config.limits().requestBytes(), config.limits().replyBytes()),
                router.host()::memoryBytesMax);
        this.userIds = new UserIds(
                router.catalog(),
                settings.userIds(),
                uuid -> catalog.databases().records().find(uuid).map(DatabaseRecord::getId));
        this.restService = settings.isEnabled()
                ? serviceOf(new QueueGateway(
                        QueueApi.endpoints(),
                        new QueueGateway.Backend(
                                router, policies, userIds, this::refusalOf, heapBytes / RESULTS_HEAP_DIVISOR),
                        router.clock()))
                : new RestService(
                        (path, _) -> QueueGateway.serves(path),
                        _ -> {
                            throw disabled();
                        },
                        (_, _) -> CompletableFuture.failedFuture(disabled()),
                        _ -> CompletableFuture.failedFuture(disabled()),
                        Optional.empty());
        router.quotas().limitQueues(database -> policies.of(database).limits());
        if (!settings.isEnabled()) {
            router.quotas().disableQueue();
        }
        this.deliveries = new DeliveryParts(config, heapBytes, store, router, policies, clusterPorts);
        deliveries.tick();
    }

    private Optional<String> refusalOf(QueuePolicy policy, String url) {
        return parsedRules
                .computeIfAbsent(policy.allowedDestinations(), DestinationRules::parse)
                .refusalOf(url, clusterPorts);
    }

    private RestService serviceOf(QueueGateway gateway) {
        return new RestService(
                (path, _) -> QueueGateway.serves(path),
                gateway::callerOf,
                (request, session) -> responses.counted(() -> gateway.handle(request, session)),
                QueueGateway::handleAnonymous,
                Optional.empty());
    }

    private static HttpException disabled() {
        return new HttpException(HttpResponseStatus.NOT_IMPLEMENTED, "the queue is switched off: see 'queue.enabled'");
    }

    RestService restService() {
        return restService;
    }

    ResponseCounts responses() {
        return responses;
    }

    public QueuePolicies policies() {
        return policies;
    }

    public DeliveryParts deliveries() {
        return deliveries;
    }

    public ClusterPorts clusterPorts() {
        return clusterPorts;
    }

    public UserIds userIds() {
        return userIds;
    }

    @Override
    public void close() {
        deliveries.close();
    }
}
