// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.engine.command.Command;
import io.meridian.engine.family.AllCommands;
import io.meridian.router.Router;
import io.meridian.router.Traffic;
import io.meridian.router.topology.AccessToken;
import io.meridian.router.topology.Database;
import io.meridian.router.topology.HostPort;
import io.meridian.server.admin.AdminServer;
import io.meridian.server.admin.Health;
import io.meridian.server.admin.Orders;
import io.meridian.server.config.MemoryLimit;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.metrics.HistogramView;
import io.meridian.server.metrics.Meters;
import io.meridian.server.tls.Certificates;
import io.meridian.store.Histogram;
import io.meridian.store.Replacement;
import io.meridian.store.Replica;
import io.meridian.store.files.OtherVotersException;
import io.meridian.store.files.StoreException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One running node: everything that it consists of, started in order and stopped in the opposite one. */
public final class Node implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    // The histograms have one bucket for all values above these.
    private static final long BATCH_COMMANDS_MAX = 2_048;
    private static final long COMMIT_MICROS_MAX = 1L << 24; // 17 s

    private final NodeConfig config;
    private final Optional<Serving.Shared> given;
    private final Deque<Part> parts = new ArrayDeque<>();
    private final Health health = new Health();
    private final Meters meters;
    private String endpoints = "none";
    private volatile @Nullable Serving serving;
    private volatile @Nullable Verifications verifications;
    private @Nullable AdminServer admin;
    // Why the node is not ready; empty while it serves. The admin port, which opens first and closes last, shows it.
    private volatile String notServing = "is starting";

    /** A part that was started, with its name for the log. */
    private record Part(String name, AutoCloseable closeable) {}

    private Node(NodeConfig config, Optional<Serving.Shared> given) {
        this.config = config;
        this.given = given;
        this.meters = new Meters(
                config.cluster(), config.region().name(), config.node().name(), Version.text());
    }

    /** Starts all parts, or none: a part that cannot start stops those before it. */
    public static Node start(NodeConfig config) throws StartException {
        return start(config, Optional.empty());
    }

    /** Starts one of several nodes in a process. The caller closes what they share, once all nodes are closed. */
    public static Node start(NodeConfig config, Optional<Serving.Shared> given) throws StartException {
        Node node = new Node(config, given);
        node.health.readyWhile(
                "node", () -> node.notServing.isEmpty() ? Optional.empty() : Optional.of(node.notServing));
        try {
            node.startParts();
            return node;
        } catch (StartException | RuntimeException e) {
            node.close();
            throw e;
        }
    }

    private void startParts() throws StartException {
        started("metrics", meters.withProcess());
        started("data directory", NodeDirectory.open(config));
        AdminServer admin = listening(
                "listen.admin", () -> AdminServer.start(config.listen().admin(), health, meters::scrape, orders()));
        this.admin = admin;
        started("admin port", admin);
        Serving.Shared shared = given.orElseGet(() -> own());
        Serving serving = serving(shared);
        this.serving = serving;
        started("frontends and store", serving);
        serving.checks(health);
        measure(serving);
        Verifications verifying =
                new Verifications(serving.store(), config.raft().verifyInterval(), meters);
        verifications = verifying;
        started("verifications", verifying);
        notServing = "";
        endpoints = "RESP " + serving.respAddress() + ", REST " + serving.restAddress() + ", admin " + admin.address();
    }

    private Orders orders() {
        return new Orders(
                Orders.credential(config.peerSecret().map(AccessToken::sha256).orElse("")),
                this::replaceNode,
                this::handOver,
                this::verify);
    }

    private Orders.Progress verify(String run, boolean asJson) {
        Verifications now = verifications;
        return now == null
                ? new Orders.Progress(Orders.State.UNDER_WAY, "node " + config.node() + " is starting\n")
                : now.run(run, asJson);
    }

    private Orders.Progress replaceNode(String name) {
        Serving now = serving;
        if (now == null) {
            return new Orders.Progress(Orders.State.UNDER_WAY, "node " + config.node() + " is starting\n");
        }
        List<Replacement> groups = now.store().replace(name);
        if (groups.isEmpty()) {
            return new Orders.Progress(Orders.State.REFUSED, "the cluster has no node '" + name + "'\n");
        }
        StringBuilder text = new StringBuilder();
        // The whole order is only as far as the group that has come least far.
        Orders.State state = Orders.State.DONE;
        for (Replacement group : groups) {
            text.append("group ")
                    .append(group.group())
                    .append(": ")
                    .append(group.text())
                    .append('\n');
            Orders.State one = Orders.State.valueOf(group.state().name());
            state = one.compareTo(state) < 0 ? one : state;
        }
        return new Orders.Progress(state, text.toString());
    }

    private Orders.Progress handOver() {
        Serving now = serving;
        if (now == null) {
            return new Orders.Progress(Orders.State.REFUSED, "node " + config.node() + " is starting\n");
        }
        Map<String, Boolean> groups = now.store().handOver();
        if (groups.isEmpty()) {
            return new Orders.Progress(
                    Orders.State.DONE, "node " + config.node() + " leads no group that another can\n");
        }
        StringBuilder text = new StringBuilder();
        groups.forEach((group, isDone) -> text.append("group ")
                .append(group)
                .append(isDone ? ": another node leads\n" : ": no other node could take over in time\n"));
        return new Orders.Progress(
                groups.containsValue(false) ? Orders.State.REFUSED : Orders.State.DONE, text.toString());
    }

    private Serving.Shared own() {
        Serving.Shared own = Serving.Shared.of(config);
        started("peer threads", own.peerThreads());
        started("client threads", own.loops());
        return own;
    }

    /** Reads the node's certificates, if it has any; refuses to start where they cannot be used. */
    public static Optional<Certificates> certificates(NodeConfig config) throws StartException {
        if (config.tls().isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(Certificates.open(config.tls().get()));
        } catch (IOException unusable) {
            throw new StartException(ExitCode.CONFIG, "tls: " + unusable.getMessage(), unusable);
        }
    }

    private Serving serving(Serving.Shared shared) throws StartException {
        requireHeap(shared.heapBytes());
        Optional<Certificates> certificates = certificates(config);
        certificates.ifPresent(own -> meters.gauge(
                "meridian.certificate.end.seconds",
                "When this node's certificate ends, in Unix time.",
                Map.of(),
                () -> own.endMillis() / 1_000.0));
        try {
            return Serving.start(config, certificates, shared);
        } catch (IOException e) {
            throw new StartException(ExitCode.UNAVAILABLE, String.valueOf(e.getMessage()), e);
        } catch (OtherVotersException e) {
            throw new StartException(ExitCode.CONFIG, String.valueOf(e.getMessage()), e);
        } catch (StoreException e) {
            throw new StartException(ExitCode.IO, String.valueOf(e.getMessage()), e);
        }
    }

    private void requireHeap(long heapBytes) throws StartException {
        MemoryLimit limit = config.limits().maxMemory();
        if (limit.bytesOf(heapBytes) > heapBytes / 100 * MemoryLimit.PERCENT_MAX) {
            throw new StartException(
                    ExitCode.CONFIG,
                    "limits.maxmemory is " + limit.amount() + " bytes, more than " + MemoryLimit.PERCENT_MAX
                            + "% of this node's heap of " + heapBytes + ": set less, or give it more with -Xmx");
        }
    }

    private void measure(Serving serving) {
        meters.gauge(
                "meridian.memory.bytes",
                "What the keys and values of all databases take here.",
                Map.of(),
                () -> serving.store().memoryBytes());
        meters.gauge(
                "meridian.memory.max.bytes", "How much they may take: limits.maxmemory.", Map.of(), serving::maxMemory);
        meters.count(
                "meridian.evicted.keys",
                "Keys that were evicted here, on this node's or another leader's word.",
                Map.of(),
                serving.store()::evictedKeys);
        for (Replica replica : serving.store().replicas()) {
            meters.replica(replica::status);
            measureBatches(replica);
        }
        for (Database database : config.catalog().databases()) {
            measure(serving, database);
        }
        for (Command command : AllCommands.TABLE.commands()) {
            int id = command.spec().id();
            meters.command(
                    command.spec().name(), () -> serving.router().counters().calls(id));
        }
    }

    private void measure(Serving serving, Database database) {
        int id = database.id();
        Router router = serving.router();
        Map<String, String> labels = Map.of("database", database.name());
        meters.gauge(
                "meridian.database.memory.bytes",
                "What the keys and values of a database take here.",
                labels,
                () -> serving.store().memoryBytes(id));
        meters.gauge(
                "meridian.database.connections",
                "Clients of a database that are connected here.",
                labels,
                () -> router.quota(id).connections());
        meters.count(
                "meridian.database.refused.commands",
                "Commands refused because a database's clients had more than they may.",
                labels,
                router.quota(id)::refusals);
        meters.count(
                "meridian.database.received.bytes",
                "Bytes that a database's clients have sent to this node.",
                labels,
                () -> router.traffic(id).readBytes());
        meters.count(
                "meridian.database.sent.bytes",
                "Bytes that this node has sent to a database's clients.",
                labels,
                () -> router.traffic(id).writtenBytes());
        Map<String, ToLongFunction<Traffic.Sum>> kinds = Map.of(
                "read", Traffic.Sum::readCommands,
                "write", Traffic.Sum::writeCommands,
                "other", Traffic.Sum::otherCommands);
        kinds.forEach((kind, commands) -> meters.count(
                "meridian.database.commands",
                "Commands that a database's clients ran at this node.",
                Map.of("database", database.name(), "kind", kind),
                () -> commands.applyAsLong(router.traffic(id))));
    }

    private void measureBatches(Replica replica) {
        Map<String, String> labels = Map.of("group", replica.group());
        Histogram commands = replica.counters().batchCommands();
        meters.histogram(
                "meridian.group.batch.commands",
                "Commands in each entry proposed here, reads that ride with it included.",
                labels,
                new HistogramView(commands::counts, Histogram::upperBound, commands::sum, 1, BATCH_COMMANDS_MAX));
        Histogram micros = replica.counters().commitMicros();
        meters.histogram(
                "meridian.group.commit.seconds",
                "From proposing an entry to its being applied on the leader.",
                labels,
                new HistogramView(micros::counts, Histogram::upperBound, micros::sum, 1e-6, COMMIT_MICROS_MAX));
    }

    /** The addresses that the node listens on, for a line of the log. */
    public String endpoints() {
        return endpoints;
    }

    /** A part that listens when it starts. */
    @FunctionalInterface
    private interface Listening<T> {
        T start() throws IOException;
    }

    private static <T> T listening(String setting, Listening<T> part) throws StartException {
        try {
            return part.start();
        } catch (IOException e) {
            throw new StartException(ExitCode.UNAVAILABLE, e.getMessage() + " (" + setting + ")", e);
        }
    }

    private void started(String name, AutoCloseable part) {
        parts.push(new Part(name, part));
    }

    /** The parts that serve clients and other nodes. */
    public Serving serving() {
        return java.util.Objects.requireNonNull(serving);
    }

    /** The address of the admin port. */
    public HostPort adminAddress() {
        return java.util.Objects.requireNonNull(admin).address();
    }

    /** The checks that this node's readiness depends on. */
    public Health health() {
        return health;
    }

    public Meters meters() {
        return meters;
    }

    /** Stops all parts, the last first; a part that fails to stop is logged and does not keep the others running. */
    @Override
    public void close() {
        notServing = "is stopping";
        while (!parts.isEmpty()) {
            Part part = parts.pop();
            try {
                part.closeable().close();
            } catch (Exception e) {
                if (e instanceof InterruptedException) {
                    Thread.currentThread().interrupt();
                }
                LOG.error("the {} did not stop properly", part.name(), e);
            }
        }
    }
}
