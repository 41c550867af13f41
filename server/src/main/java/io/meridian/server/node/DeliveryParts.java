// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import com.sun.management.UnixOperatingSystemMXBean;
import io.meridian.queue.common.QueuePolicies;
import io.meridian.queue.destination.ClusterPorts;
import io.meridian.queue.dispatch.DispatchStats;
import io.meridian.queue.dispatch.Dispatcher;
import io.meridian.queue.send.Sender;
import io.meridian.queue.send.SenderSettings;
import io.meridian.router.Router;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.tls.Certificates;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the queue's dispatcher and sender, and stops them so that no message is delivered twice. */
public final class DeliveryParts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DeliveryParts.class);

    /** The requests may use up to 1/N of the process's file descriptors. */
    private static final long DESCRIPTORS_DIVISOR = 4;

    /**
     * Limit (dispatcher): Bodies built for workflows that are being written, beyond the first {Delivery.FREE_BYTES} of
     * each | 1/{BODIES_HEAP_DIVISOR} of the heap, or one message more. A database gets 1/{Capacity.BYTE_SHARES} of
     * that, or one message | Their lanes wait, and the database that has waited longest is served first. While one
     * waits, another's attempt fails if its body takes more than {Requests.SLOW_BODY_MILLIS}, plus a millisecond per
     * {Requests.SLOW_BYTES_PER_MILLI}
     */
    private static final long BODIES_HEAP_DIVISOR = 16;

    /**
     * Limit (dispatcher): Response bodies above {Exchange.UNBUDGETED_BYTES}, until they are stored |
     * 1/{RESPONSES_HEAP_DIVISOR} of the heap, and 1/{ResponseBudget.DATABASE_SHARE} of that per database. A database's
     * oldest response may exceed its share | Their sockets are not read. A response is slow if its body has been read
     * for {SenderSettings.DRAIN_MILLIS}. If a database has a slow response while another database waits for memory, all
     * its large responses are cut to {DestinationResponse.EXCERPT_BYTES}. A workflow's {@code call} then fails
     */
    private static final long RESPONSES_HEAP_DIVISOR = 32;

    /** How long a stopping node keeps its groups, in which nothing is delivered meanwhile, for its requests to end. */
    private static final Duration KEEP_LEADING = Duration.ofMillis(200);

    /** Long enough for an election. */
    private static final Duration HAND_BACK = Duration.ofSeconds(3);

    private final NodeClock clock;
    private final NodeConfig config;
    private final Store store;
    private final Sender sender;
    private final Dispatcher dispatcher;
    private final int requestsMax;
    private volatile boolean isInHurry;

    DeliveryParts(
            NodeConfig config, long heapBytes, Store store, Router router, QueuePolicies policies, ClusterPorts ports)
            throws IOException {
        this.clock = router.clock();
        this.config = config;
        this.store = store;
        this.sender = new Sender(
                ports,
                () -> TimeUnit.MICROSECONDS.toMillis(router.host().epochMicros()),
                senderSettings(config, heapBytes),
                router.budget(),
                clock);
        this.requestsMax = withinDescriptorLimit(config.queue().deliveriesMax());
        this.dispatcher = new Dispatcher(
                router, sender, policies::of, new Dispatcher.Limits(requestsMax, heapBytes / BODIES_HEAP_DIVISOR));
    }

    /** Hanging receivers must not take the descriptors that the logs and the clients need. */
    private static int withinDescriptorLimit(int configured) {
        long descriptors = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : -1;
        if (descriptors < 0 || configured <= descriptors / DESCRIPTORS_DIVISOR) {
            return configured;
        }
        int lowered = Math.toIntExact(descriptors / DESCRIPTORS_DIVISOR);
        LOG.warn(
                "queue.deliveries-max is lowered to {}, because the process may open only {} files",
                lowered,
                descriptors);
        return lowered;
    }

    private static SenderSettings senderSettings(NodeConfig config, long heapBytes) throws IOException {
        Optional<Path> file = config.queue().authorities();
        try {
            return SenderSettings.of(
                    file.isPresent() ? Certificates.authoritiesIn(file.get()) : List.of(),
                    heapBytes / RESPONSES_HEAP_DIVISOR);
        } catch (IOException unusable) {
            throw new IOException(unusable.getMessage() + " (queue.destinations.ca-file)", unusable);
        }
    }

    int requestsMax() {
        return requestsMax;
    }

    public DispatchStats stats() {
        return dispatcher.stats();
    }

    /** Call about once a second. Does not block. */
    void tick() {
        if (config.queue().isEnabled()) {
            dispatcher.tick();
        }
    }

    /** Makes {@link #drain} wait for no request. */
    void hurry() {
        isInHurry = true;
    }

    /**
     * Lets the running requests end by a deadline, reports them, and returns the other messages.
     * Call it while the node still serves clients: a receiver may call back before it responds, as a workflow does.
     */
    void drain(long deadlineNanos) throws InterruptedException {
        dispatcher.stopClaiming();
        Set<Replica> kept = new HashSet<>();
        while (!isInHurry && clock.nanos() - deadlineNanos < 0 && !dispatcher.awaitRequests(KEEP_LEADING)) {
            // Repeatedly, because a group returns to its preferred leader.
            store.replicas().stream()
                    .takeWhile(_ -> clock.nanos() - deadlineNanos < 0)
                    .filter(replica -> !kept.contains(replica) && !transferIfLeading(replica))
                    .forEach(kept::add);
        }
        if (!dispatcher.handBack(HAND_BACK)) {
            LOG.warn("stopping with deliveries unreported; their messages will be sent again");
        }
    }

    /** Returns false if the transfer has failed. Each attempt stalls the group, so it is not tried again. */
    private boolean transferIfLeading(Replica replica) {
        return !replica.isLeader()
                || replica.membership().voters().size() == 1
                || replica.transferLeadership(
                        Optional.empty(), config.raft().election().multipliedBy(2));
    }

    /** Aborts all requests at once, and reports nothing. */
    @Override
    public void close() {
        dispatcher.close();
        sender.close();
    }
}
