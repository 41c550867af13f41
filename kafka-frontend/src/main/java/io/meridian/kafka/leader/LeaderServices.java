// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.leader;

import io.grpc.Channel;
import io.meridian.control.common.GroupCalls;
import io.meridian.engine.Bytes;
import io.meridian.kafka.api.TopicPolicies;
import io.meridian.router.Router;
import io.meridian.time.NodeClock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.NotCoordinatorException;

/** This node's {@link LeaderService}s, and clients for those of other nodes. Thread-safe. */
public final class LeaderServices implements AutoCloseable {
    /** How often a waiting caller checks that it has asked the right node: a deposed leader may never respond. */
    private static final long CHECK_MILLIS = 250;

    private final NodeClock clock;
    private final MainGroups groups;
    private final Function<String, Channel> channels;
    private final Map<String, LeaderService> services = new ConcurrentHashMap<>();
    private final Map<String, LeaderLink> links = new ConcurrentHashMap<>();
    private volatile boolean hasEndedWaits;

    /**
     * A request to a service.
     *
     * @param isIdempotent whether it may be sent again when its outcome is unknown
     * @param waitMillis how long the service may take, in addition to the node's request timeout
     */
    public record Request(String service, int database, Bytes body, boolean isIdempotent, long waitMillis) {}

    /** @param channels returns the channel to a node */
    public LeaderServices(Router router, TopicPolicies policies, Function<String, Channel> channels) {
        this.clock = router.clock();
        this.groups = new MainGroups(router, policies, new GroupCalls(router));
        this.channels = channels;
    }

    /** Adds a service. Every node must have it, with or without a port for clients. */
    public void register(String name, LeaderService service) {
        services.put(name, service);
    }

    /**
     * Runs a request on the database's leader, waiting for one up to the request timeout. Blocks.
     *
     * @throws ApiException the service's own error, or COORDINATOR_NOT_AVAILABLE
     */
    public Bytes call(Request request) {
        long timeoutMillis = groups.router().requestTimeoutMillis();
        long deadlineNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        while (true) {
            try {
                return attempt(request, timeoutMillis + request.waitMillis);
            } catch (NotCoordinatorException | CoordinatorNotAvailableException failed) {
                boolean mayRepeat = request.isIdempotent || failed instanceof NotCoordinatorException;
                if (!mayRepeat || hasEndedWaits || clock.nanos() - deadlineNanos >= 0) {
                    throw new CoordinatorNotAvailableException(failed.getMessage());
                }
                GroupCalls.pause(GroupCalls.RETRY_MILLIS, clock);
            }
        }
    }

    private Bytes attempt(Request request, long timeoutMillis) {
        String leader = groups.leaderOf(request.database)
                .orElseThrow(() -> new NotCoordinatorException("the database has no leader that can serve topics"));
        CompletableFuture<Bytes> response = leader.equals(groups.router().self())
                ? serve(request.service, request.database, request.body)
                : links.computeIfAbsent(leader, node -> new LeaderLink(node, channels.apply(node)))
                        .send(request);
        try {
            for (long waited = 0; waited < timeoutMillis; waited += CHECK_MILLIS) {
                try {
                    return response.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException _) {
                    boolean isEnded = hasEndedWaits && request.waitMillis > 0;
                    if (isEnded || !groups.leaderOf(request.database).equals(Optional.of(leader))) {
                        break;
                    }
                }
            }
        } catch (ExecutionException failed) {
            throw apiExceptionOf(failed);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        response.cancel(false);
        throw new CoordinatorNotAvailableException("node " + leader + " has not responded");
    }

    /** Empty unless this node leads the group that has the database's topics. */
    public Optional<Leadership> leadershipOf(int database) {
        return groups.leadershipOf(database);
    }

    /** Starts a request here, if this node is the leader. */
    CompletableFuture<Bytes> serve(String name, int database, Bytes body) {
        LeaderService service = services.get(name);
        Optional<Leadership> leadership = groups.leadershipOf(database);
        return service == null || leadership.isEmpty()
                ? CompletableFuture.failedFuture(
                        new NotCoordinatorException("node " + groups.router().self() + " does not lead the database"))
                : service.serve(leadership.get(), body).copy();
    }

    static ApiException apiExceptionOf(Throwable failure) {
        Throwable cause = failure;
        while (!(cause instanceof ApiException) && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause instanceof ApiException known
                ? known
                : new CoordinatorNotAvailableException("the request has failed, and its outcome is unknown");
    }

    /** Fails the calls that are waiting, such as for a rebalance, because the node is stopping. */
    public void endWaits() {
        hasEndedWaits = true;
    }

    @Override
    public void close() {
        endWaits();
        services.clear();
        links.values().forEach(LeaderLink::close);
    }
}
