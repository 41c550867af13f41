// SPDX-License-Identifier: Apache-2.0
package io.meridian.cluster;

import io.grpc.ManagedChannel;
import io.meridian.engine.family.AllCommands;
import io.meridian.queue.destination.ProcessPorts;
import io.meridian.server.config.ConfigException;
import io.meridian.server.config.ConfigLoader;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.node.EventLoops;
import io.meridian.server.node.Node;
import io.meridian.server.node.Serving;
import io.meridian.server.node.SharedResources;
import io.meridian.server.node.StartException;
import io.meridian.server.tls.Certificates;
import io.meridian.store.Replica;
import io.meridian.store.peer.LinkDelay;
import io.meridian.store.peer.NodeFeatureLevels;
import io.meridian.store.peer.PeerAddresses;
import io.meridian.store.peer.PeerChannels;
import io.meridian.store.peer.PeerIdentity;
import io.meridian.store.peer.PeerSecret;
import io.meridian.store.peer.TransportOptions;
import io.meridian.store.peer.TransportThreads;
import io.meridian.store.raft.Elections;
import io.meridian.testkit.Await;
import io.meridian.testkit.Ports;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A cluster whose nodes all run in this process, each with its own sockets and data directory. */
public final class LocalCluster implements AutoCloseable {
    private static final int THREADS = 2;

    private final ClusterPlan plan;
    private final Path folder;
    private final Map<String, Integer> peerPorts = new ConcurrentHashMap<>();
    private final Map<String, Integer> respPorts = new ConcurrentHashMap<>();
    private final Map<String, Integer> kafkaPorts = new ConcurrentHashMap<>();
    private final Map<String, Node> running = new ConcurrentHashMap<>();
    private final PeerAddresses addresses = new PeerAddresses();
    private final Set<String> isolated = ConcurrentHashMap.newKeySet();
    private final Set<String> withoutWan = ConcurrentHashMap.newKeySet();
    private final ProcessPorts listeningPorts = new ProcessPorts();
    // The nodes that are not in the plan, and whether each requests to join on its own.
    private final Map<String, Boolean> addedNodes = new ConcurrentHashMap<>();
    private final Map<String, Duration> clocksAhead = new ConcurrentHashMap<>();
    private final Map<String, UnaryOperator<String>> edits = new ConcurrentHashMap<>();
    private final TransportThreads peerThreads;
    private final EventLoops loops = EventLoops.start(THREADS);
    private final Set<Set<String>> cuts = ConcurrentHashMap.newKeySet();
    private volatile long oneWayNanos;

    private LocalCluster(ClusterPlan plan, Path folder) {
        this.plan = plan;
        this.folder = folder;
        // Small clusters use the thread setup of a real node, and larger ones that of the demo.
        this.peerThreads =
                plan.nodes().size() <= 3 ? TransportThreads.start(THREADS) : TransportThreads.startForMany(THREADS);
        this.oneWayNanos = TimeUnit.MILLISECONDS.toNanos(plan.roundTripMillis()) / 2;
    }

    /** Starts all nodes and waits until each is serving. */
    public static LocalCluster start(ClusterPlan plan, Path folder) throws StartException {
        LocalCluster cluster = start(plan, folder, plan.nodes());
        try (Elections _ = Elections.campaignEarly(plan.nodes())) {
            cluster.awaitServing();
        }
        return cluster;
    }

    /** Starts only the given nodes, without waiting. */
    public static LocalCluster start(ClusterPlan plan, Path folder, List<String> nodes) throws StartException {
        LocalCluster cluster = new LocalCluster(plan, folder);
        try {
            for (String node : plan.nodes()) {
                cluster.findPorts(node);
            }
            for (String node : nodes) {
                cluster.start(node);
            }
            return cluster;
        } catch (StartException | RuntimeException failed) {
            cluster.close();
            throw failed;
        }
    }

    private void findPorts(String node) {
        int port = Ports.next();
        peerPorts.put(node, port);
        respPorts.put(node, Ports.next());
        if (plan.hasKafka()) {
            kafkaPorts.put(node, Ports.next());
        }
        addresses.put(node, "127.0.0.1", port);
    }

    /**
     * Starts nodes that are not in the plan, without waiting.
     *
     * @param selfJoin whether they request to join; otherwise their configurations list them and they wait for an
     *     operator
     */
    public void startNew(boolean selfJoin, String... names) throws StartException {
        for (String name : names) {
            findPorts(name);
            addedNodes.put(name, selfJoin);
        }
        for (String name : names) {
            start(name);
        }
    }

    /** Returns the node's peer address. */
    public String peer(String name) {
        return "127.0.0.1:" + peerPorts.get(name);
    }

    /** Sets a node's wall clock ahead of this machine's, whether or not the node is running. */
    public void setClockAhead(String name, Duration ahead) {
        clocksAhead.put(name, ahead);
    }

    /** Starts a stopped node with its existing data. */
    public void start(String name) throws StartException {
        try {
            NodeConfig config = ConfigLoader.parse(name, configuration(name), folder, Map.of())
                    .config();
            // Like a real node, each has its own address book and learns of other nodes only through the topology.
            PeerAddresses addressBook = new PeerAddresses();
            config.topology()
                    .nodes()
                    .forEach(node -> addressBook.put(
                            node.id().name(), node.peer().host(), node.peer().port()));
            running.put(
                    name,
                    Node.start(
                            config,
                            Optional.of(new SharedResources(
                                    addressBook,
                                    listeningPorts,
                                    delay(),
                                    peerThreads,
                                    loops,
                                    plan.nodes().size(),
                                    new NodeClock(
                                            System::nanoTime,
                                            () -> Instant.now()
                                                    .plus(clocksAhead.getOrDefault(name, Duration.ZERO)))))));
        } catch (ConfigException refused) {
            throw new IllegalStateException("the test configuration is invalid", refused);
        }
    }

    /** Opens a channel as one node would to another, presenting these certificates or else using plain text. */
    public ManagedChannel channel(String from, String to, Optional<Certificates> presented) {
        try {
            NodeConfig config = ConfigLoader.parse(from, configuration(from), folder, Map.of())
                    .config();
            int level = AllCommands.TABLE.levels().highest();
            PeerIdentity self = PeerIdentity.starting(
                    config.cluster(),
                    from,
                    config.topology().digest(),
                    PeerSecret.NONE,
                    new NodeFeatureLevels(level, level));
            return new PeerChannels(
                            self,
                            addresses,
                            peerThreads,
                            TransportOptions.defaults(),
                            LinkDelay.NONE,
                            presented.flatMap(certificates -> certificates.betweenNodes(addresses)))
                    .open(to, 1 << 20)
                    .orElseThrow();
        } catch (ConfigException refused) {
            throw new IllegalStateException("the test configuration is invalid", refused);
        }
    }

    /** Starts a node unless it is running, and waits until all nodes are serving. Suitable for cleanup after a test. */
    public void ensureRunning(String name) throws StartException {
        if (!isRunning(name)) {
            start(name);
        }
        awaitServing();
    }

    private LinkDelay delay() {
        return (from, to) -> {
            if (!isolated.isEmpty() && (isolated.contains(from) || isolated.contains(to))) {
                return TimeUnit.HOURS.toNanos(1);
            }
            if (region(from).equals(region(to))) {
                return isCut(from, to) ? TimeUnit.HOURS.toNanos(1) : 0;
            }
            return isCut(region(from), region(to)) || withoutWan.contains(from) || withoutWan.contains(to)
                    ? TimeUnit.HOURS.toNanos(1)
                    : oneWayNanos;
        };
    }

    private boolean isCut(String one, String other) {
        return !cuts.isEmpty() && !one.equals(other) && cuts.contains(Set.of(one, other));
    }

    private static String region(String node) {
        int dash = node.indexOf('-');
        return dash < 0 ? node : node.substring(0, dash);
    }

    /** Returns the text of a node's configuration file. */
    public String configuration(String name) {
        StringBuilder yaml = new StringBuilder(plan.namesCluster() ? "" : "cluster: test\n");
        yaml.append(plan.defaults());
        yaml.append("node: " + name + "\ndata: " + folder.resolve(name));
        yaml.append("\nlisten:\n  rest: 127.0.0.1:0\n  admin: 127.0.0.1:0\n");
        yaml.append(plan.settings().contains("  accounts:") ? "  console: 127.0.0.1:0\n" : "");
        yaml.append("  resp: 127.0.0.1:").append(respPorts.get(name)).append('\n');
        yaml.append(plan.hasKafka() ? "  kafka: " + kafka(name) + "\n" : "");
        yaml.append("  peer: 127.0.0.1:").append(peerPorts.get(name)).append("\nregions:\n");
        Map<String, List<String>> regions = new LinkedHashMap<>();
        plan.regions().forEach(region -> regions.put(region, new ArrayList<>(plan.nodesOf(region))));
        if (addedNodes.containsKey(name) && !addedNodes.getOrDefault(name, false)) {
            addedNodes.keySet().stream()
                    .filter(node -> region(node).equals(region(name)))
                    .sorted()
                    .forEach(node -> regions.computeIfAbsent(region(node), _ -> new ArrayList<>())
                            .add(node));
        }
        regions.forEach((region, nodes) -> {
            yaml.append("  ").append(region).append(":\n");
            addAddresses("nodes", nodes, peerPorts, yaml);
            addAddresses("resp", nodes, respPorts, yaml);
            if (plan.hasKafka()) {
                addAddresses("kafka", nodes, kafkaPorts, yaml);
            }
            if (plan.groups() > 0 && region.equals(plan.regions().getFirst())) {
                yaml.append("    groups: ").append(plan.groups()).append('\n');
            }
        });
        yaml.append("join:\n  accept: true\n");
        if (addedNodes.getOrDefault(name, false)) {
            yaml.append("  region: %s\n  address: %s\n  after-lost-disk: true\n".formatted(region(name), peer(name)));
        }
        yaml.append("databases:\n");
        for (int i = 0; i < plan.regions().size(); i++) {
            String region = plan.regions().get(i);
            String database = i == 0 ? "default" : region;
            yaml.append("  ").append(database).append(":\n    id: ").append(i).append("\n    home: ");
            yaml.append(region).append("\n    users:\n      default: {token: ").append(token(region));
            yaml.append("}\n      reader: {token: ").append(token(region)).append("-reader, read-only: true}\n");
        }
        for (int group = 1; group < plan.groups(); group++) {
            yaml.append("  in-%d: {id: %d, home: %s, users: {default: {token: %s}}}\n"
                    .formatted(
                            group, 100 * plan.groups() + group, plan.regions().getFirst(), token("in-" + group)));
        }
        return edits.getOrDefault(name, UnaryOperator.identity())
                .apply(yaml.append(plan.settings()).toString());
    }

    /** Edits one node's configuration file, effective from its next start. */
    public void editConfiguration(String name, UnaryOperator<String> edit) {
        edits.put(name, edit);
    }

    private void addAddresses(String section, List<String> nodes, Map<String, Integer> ports, StringBuilder yaml) {
        yaml.append("    ").append(section).append(":\n");
        for (String node : nodes) {
            yaml.append("      ")
                    .append(node)
                    .append(": 127.0.0.1:")
                    .append(ports.get(node))
                    .append('\n');
        }
    }

    /**
     * Returns the default user's token for the database homed in this region. Append "-reader" for the read-only user.
     */
    public static String token(String region) {
        return "token-" + region;
    }

    /** Sets the round-trip time between regions for subsequent messages. */
    public void roundTripMillis(long millis) {
        oneWayNanos = TimeUnit.MILLISECONDS.toNanos(millis) / 2;
    }

    /** Holds back all further messages between two regions, or between two nodes of one region. */
    public void cut(String one, String other) {
        cuts.add(Set.of(one, other));
    }

    /** Holds back all further messages between a node and the others. Clients still reach it. */
    public void isolate(String node) {
        isolated.add(node);
    }

    /** Holds back all further messages between a node and the other regions. */
    public void cutWan(String node) {
        withoutWan.add(node);
    }

    /** Ends all cuts for new connections. The old ones stay stuck until one of their nodes restarts. */
    public void endCuts() {
        cuts.clear();
        isolated.clear();
        withoutWan.clear();
    }

    /** Shuts a node down gracefully. */
    public void stop(String name) {
        Objects.requireNonNull(running.remove(name)).close();
    }

    /** Simulates a crash: closes the nodes' connections first, so that they cannot transfer leadership. */
    public void kill(String... names) {
        List<Node> nodes = Stream.of(names)
                .map(name -> Objects.requireNonNull(running.remove(name)))
                .toList();
        nodes.forEach(node -> node.serving().crash());
        nodes.forEach(Node::close);
    }

    /** Deletes the data of a stopped node. */
    public void loseDisk(String name) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve(name))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** Returns the event loops that all nodes use for their clients. */
    public EventLoops loops() {
        return loops;
    }

    public ClusterPlan plan() {
        return plan;
    }

    public boolean isRunning(String name) {
        return running.containsKey(name);
    }

    /** Returns whether a node is running and is a member that has its replicas. */
    public boolean isServing(String name) {
        Node node = running.get(name);
        return node != null && node.isServing();
    }

    public Serving node(String name) {
        return Objects.requireNonNull(running.get(name), name).serving();
    }

    /** Returns a running node's replica of the region's first group. */
    public Replica replica(String name, String homeRegion) {
        return node(name).store().replica(homeRegion + "/0").orElseThrow();
    }

    public InetSocketAddress resp(String name) {
        return node(name).respAddress();
    }

    /** Returns a node's address for Kafka clients, in a plan {@link ClusterPlan#withKafka}. */
    public String kafka(String name) {
        return "127.0.0.1:" + Objects.requireNonNull(kafkaPorts.get(name), name);
    }

    public String adminUrl(String name) {
        return "http://" + Objects.requireNonNull(running.get(name), name).adminAddress();
    }

    /** Returns the URL of a node's management API, which it serves if the plan's settings have accounts. */
    public String consoleUrl(String name) {
        return "http://"
                + Objects.requireNonNull(running.get(name), name)
                        .consoleAddress()
                        .orElseThrow();
    }

    public String restUrl(String name) {
        return "http://127.0.0.1:" + node(name).restAddress().getPort();
    }

    /** Connects to the default database through this node. */
    public Client client(String name) {
        return Client.open(name, resp(name), 3, "default", token(plan.regions().getFirst()));
    }

    /** Returns the running node that leads the region's first group, if any. */
    public Optional<String> leader(String region) {
        return running.keySet().stream()
                .filter(name -> isServing(name) && replica(name, region).isLeader())
                .findFirst();
    }

    public String awaitLeader(String region) {
        AtomicReference<Optional<String>> found = new AtomicReference<>(Optional.empty());
        Await.until(
                "a leader in " + region,
                () -> found.updateAndGet(_ -> leader(region)).isPresent());
        return found.get().orElseThrow();
    }

    /** Waits until every replica on the running nodes is serving and knows its leader. */
    public void awaitServing() {
        Await.until(
                () -> "all nodes are serving; still waiting for " + notServing(),
                () -> notServing().isEmpty());
    }

    private List<String> notServing() {
        List<String> pending = new ArrayList<>();
        running.forEach((name, node) -> {
            if (!node.isServing()) {
                pending.add(name + " has no replicas");
                return;
            }
            for (Replica replica : node.serving().store().replicas()) {
                if (!replica.isServing() || replica.leader().isEmpty()) {
                    pending.add(name + ": " + replica.status());
                }
            }
        });
        return pending;
    }

    @Override
    public void close() {
        try (Elections _ = Elections.abandonTransfers(running.keySet())) {
            List<Thread> closing = running.values().stream()
                    .map(node -> Thread.ofPlatform().start(node::close))
                    .toList();
            running.clear();
            for (Thread thread : closing) {
                thread.join();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        loops.close();
        peerThreads.close();
    }
}
