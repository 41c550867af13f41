// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.demo;

import io.meridian.metadata.HostPort;
import io.meridian.metadata.Topology;
import io.meridian.metadata.VoterSpread;
import io.meridian.queue.destination.ProcessPorts;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.node.EventLoops;
import io.meridian.server.node.ExitCode;
import io.meridian.server.node.Node;
import io.meridian.server.node.Serving;
import io.meridian.server.node.SharedResources;
import io.meridian.server.node.StartException;
import io.meridian.store.Replica;
import io.meridian.store.peer.PeerAddresses;
import io.meridian.store.peer.TransportThreads;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs all nodes of a demo in this process, each with the configuration that it would have in its own process. */
public final class DemoCluster implements AutoCloseable {
    /** The token of the default database; good enough for a cluster that listens on loopback only. */
    public static final String TOKEN = "demo-token";

    /** The token of the operator {@code demo}, with which the printed link signs in to the console. */
    public static final String OPERATOR_TOKEN = "demo-operator-token";

    private final DemoSettings settings;
    private final Path data;
    // Copy-on-write, so that client threads can read it while a node is killed.
    private volatile Map<String, Member> members = Map.of();
    private final TransportThreads peerThreads;
    private final EventLoops loops;
    // Of all nodes, running or not, in the order of their first start. Complete before the cluster is published.
    private final Map<String, NodeConfig> configs = new LinkedHashMap<>();
    private Optional<SharedResources> shared = Optional.empty();
    // Guarded by the monitor, which also serializes killing, restarting and closing.
    private boolean isClosed;

    /** A node with its name and region. */
    public record Member(String region, String name, Node node) {
        public InetSocketAddress resp() {
            return node.serving().respAddress();
        }

        public InetSocketAddress rest() {
            return node.serving().restAddress();
        }

        public InetSocketAddress kafka() {
            return node.serving().kafka().server().orElseThrow().address();
        }

        public HostPort admin() {
            return node.adminAddress();
        }

        /** The URL of the node's {@code listen.console}, without a path. */
        public String consoleUrl() {
            return "http://" + node.consoleAddress().orElseThrow();
        }
    }

    private DemoCluster(DemoSettings settings, Path data, TransportThreads peerThreads, EventLoops loops) {
        this.settings = settings;
        this.data = data;
        this.peerThreads = peerThreads;
        this.loops = loops;
    }

    /**
     * Starts all nodes or none. They keep their configurations and data in this folder, which must exist.
     *
     * @throws StartException if a port is in use; nothing has been written then
     */
    public static DemoCluster start(DemoSettings settings, Path data) throws StartException, IOException {
        return start(settings, data, _ -> {});
    }

    /** The same, and passes the cluster to the observer before its first node starts, only for {@link #status}. */
    public static DemoCluster start(DemoSettings settings, Path data, Consumer<DemoCluster> observer)
            throws StartException, IOException {
        requireFreePorts(settings);
        // Brokers advertise each other's ports, so these must be known before any node starts.
        DemoSettings withPorts = settings.kafkaPort() != 0
                ? settings
                : settings.withKafkaPort(FreePorts.first(
                        DemoSettings.portOffsets(settings.regions().size(), settings.nodesPerRegion())));
        return launch(withPorts, data, observer);
    }

    /** Like {@link #start}, but the nodes have no Kafka listener. */
    public static DemoCluster startWithoutKafka(DemoSettings settings, Path data) throws StartException, IOException {
        DemoSettings withoutKafka = settings.withKafkaPort(0);
        requireFreePorts(withoutKafka);
        return launch(withoutKafka, data, _ -> {});
    }

    private static DemoCluster launch(DemoSettings settings, Path data, Consumer<DemoCluster> observer)
            throws StartException, IOException {
        int threads = Runtime.getRuntime().availableProcessors();
        DemoCluster cluster =
                new DemoCluster(settings, data, TransportThreads.startForMany(threads), EventLoops.start(threads));
        try {
            observer.accept(cluster);
            cluster.startNodes();
            return cluster;
        } catch (StartException | IOException | RuntimeException failed) {
            cluster.close();
            throw failed;
        }
    }

    /** Throws unless every node's client ports are free. */
    public static void requireFreePorts(DemoSettings settings) throws StartException {
        for (int i = 0; i < settings.regions().size(); i++) {
            for (int j = 0; j < settings.nodesPerRegion(); j++) {
                DemoConfiguration node = DemoConfiguration.of(settings, i, j);
                requireFree(node.respPort(settings), "listen.resp of " + node.node(), "--resp-port");
                requireFree(node.restPort(settings), "listen.rest of " + node.node(), "--rest-port");
            }
        }
        requireFreeKafkaPorts(settings);
        requireFree(settings.consolePort(), "listen.console", "--console-port");
    }

    private static void requireFreeKafkaPorts(DemoSettings settings) throws StartException {
        if (settings.kafkaPort() != 0) {
            for (int offset : DemoSettings.portOffsets(settings.regions().size(), settings.nodesPerRegion())) {
                requireFree(settings.kafkaPort() + offset, "listen.kafka", "--kafka-port");
            }
        }
    }

    /** Uses the Kafka ports from this one on if all are free. Otherwise the settings stay. */
    public static DemoSettings preferKafkaPort(DemoSettings settings, int port) {
        try {
            DemoSettings preferred = settings.withKafkaPort(port);
            requireFreeKafkaPorts(preferred);
            return preferred;
        } catch (StartException | IllegalArgumentException _) {
            return settings;
        }
    }

    /** Uses this console port if it is free. Otherwise the settings stay, so that several demos can run at once. */
    public static DemoSettings preferConsolePort(DemoSettings settings, int port) {
        try {
            requireFree(port, "listen.console", "--console-port");
            return settings.withConsolePort(port);
        } catch (StartException | IllegalArgumentException _) {
            return settings;
        }
    }

    private static void requireFree(int port, String what, String option) throws StartException {
        try {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
        } catch (IOException taken) {
            throw new StartException(
                    ExitCode.UNAVAILABLE,
                    "cannot listen on 127.0.0.1:" + port + " (" + what + "): " + taken.getMessage() + "; " + option
                            + " selects other ports" + System.lineSeparator() + "More: meridian demo --help",
                    taken);
        }
    }

    private void startNodes() throws StartException, IOException {
        Map<String, Integer> peerPorts = new LinkedHashMap<>();
        Map<String, String> regions = new LinkedHashMap<>();
        PeerAddresses addresses = new PeerAddresses();
        for (String region : settings.regions()) {
            for (int j = 0; j < settings.nodesPerRegion(); j++) {
                String name = DemoSettings.node(region, j);
                int port = FreePorts.next();
                regions.put(name, region);
                peerPorts.put(name, port);
                addresses.put(name, "127.0.0.1", port);
            }
        }
        shared = Optional.of(new SharedResources(
                addresses,
                new ProcessPorts(),
                settings.wideArea().between(regions),
                peerThreads,
                loops,
                regions.size(),
                NodeClock.ofSystem()));
        for (int i = 0; i < settings.regions().size(); i++) {
            for (int j = 0; j < settings.nodesPerRegion(); j++) {
                DemoConfiguration node = DemoConfiguration.of(settings, i, j);
                NodeConfig config = node.write(settings, data, peerPorts);
                configs.put(node.node(), config);
                var _ = startNode(config);
            }
        }
    }

    private Member startNode(NodeConfig config) throws StartException {
        Member member = new Member(config.region().name(), config.node().name(), Node.start(config, shared));
        // Nobody could follow its advice: each start rewrites the configurations.
        member.node().skipBootstrapCheck();
        Map<String, Member> more = new LinkedHashMap<>(members);
        more.put(member.name(), member);
        members = more;
        return member;
    }

    /** The names of all nodes, including those that were killed. */
    List<String> names() {
        return List.copyOf(configs.keySet());
    }

    /** The node of this name, or else the nodes of this region, running or not. */
    List<String> names(String nodeOrRegion) {
        return configs.containsKey(nodeOrRegion)
                ? List.of(nodeOrRegion)
                : configs.values().stream()
                        .filter(config -> config.region().name().equals(nodeOrRegion))
                        .map(config -> config.node().name())
                        .toList();
    }

    /** The token of the database whose home is the i-th region. */
    public static String token(int i) {
        return i == 0 ? TOKEN : TOKEN + "-" + i;
    }

    public DemoSettings settings() {
        return settings;
    }

    public List<Member> members() {
        // An operator may have removed some.
        return members.values().stream()
                .filter(member -> member.node().isServing())
                .toList();
    }

    public List<Member> in(String region) {
        return members().stream()
                .filter(member -> member.region().equals(region))
                .toList();
    }

    /** A node's role in the group that now has a region's first database. */
    String roleOf(Member member, String region) {
        Serving serving = member.node().serving();
        return serving.router()
                .catalog()
                .find(DemoConfiguration.databaseOf(settings, region))
                .flatMap(database -> serving.store()
                        .replica(serving.topology().layoutOf(database).main()))
                .map(replica -> replica.status().role().toString())
                .orElse("none");
    }

    /** The metadata group's home, whose loss is the hardest to survive; empty unless that group is to survive it. */
    Optional<String> regionToKill() {
        return topologies()
                .filter(DemoCluster::spreadsMetadata)
                .map(topology -> topology.metadataGroup().home().name())
                .findFirst();
    }

    /** Whether no topology change runs, and none is due to spread the metadata group, as after the first start. */
    boolean isSettled() {
        return topologies()
                .allMatch(topology -> !topology.isChanging()
                        && (!spreadsMetadata(topology) || VoterSpread.isSpread(topology.metadataGroup(), topology)));
    }

    private static boolean spreadsMetadata(Topology topology) {
        return topology.metadataGroup().survivesRegion() && topology.regions().size() >= VoterSpread.REGIONS;
    }

    private Stream<Topology> topologies() {
        return members().stream().map(member -> member.node().serving().topology());
    }

    /** The leader of a region's first database, if any. */
    public Optional<Member> leaderOf(String region) {
        return members().stream()
                .filter(member -> roleOf(member, region).equals("leader"))
                .findFirst();
    }

    /** Waits until every group has a leader and every replica is serving; false after this long without progress. */
    public boolean awaitServing(long seconds) throws InterruptedException {
        return awaitServing(seconds, new CountDownLatch(1));
    }

    /** Like {@link #awaitServing(long)}, but also false when the latch reaches 0 first. */
    public boolean awaitServing(long seconds, CountDownLatch stopping) throws InterruptedException {
        StallWatch watch = new StallWatch(Duration.ofSeconds(seconds), System.nanoTime());
        while (!isServing()) {
            if (stopping.await(20, TimeUnit.MILLISECONDS) || watch.isStuck(progress(), System.nanoTime())) {
                return false;
            }
        }
        return true;
    }

    /** How far start-up has come. */
    public String status() {
        List<Member> running = members();
        List<Replica> replicas = running.stream()
                .flatMap(member -> member.node().serving().store().replicas().stream())
                .toList();
        return running.size() + " of " + settings.regions().size() * settings.nodesPerRegion() + " nodes run, "
                + replicas.stream().filter(Replica::isLeader).count() + " of "
                + replicas.stream().map(Replica::group).distinct().count() + " groups have a leader, "
                + replicas.stream().filter(Replica::isServing).count() + " of " + replicas.size() + " replicas serve";
    }

    /** Increases when a replica applies entries, learns of a leader, or starts serving. */
    private long progress() {
        return members().stream()
                .flatMap(member -> member.node().serving().store().replicas().stream())
                .mapToLong(replica ->
                        replica.appliedIndex() + (replica.leader().isPresent() ? 1 : 0) + (replica.isServing() ? 1 : 0))
                .sum();
    }

    boolean isServing() {
        return settings.regions().stream().allMatch(region -> leaderOf(region).isPresent())
                && members().stream()
                        .allMatch(member -> member.node().serving().store().replicas().stream()
                                .allMatch(Replica::isServing));
    }

    /** Cuts nodes off as if they had lost power, so that leadership is not transferred; false if none was running. */
    synchronized boolean kill(String nodeOrRegion) {
        Map<String, Member> left = new LinkedHashMap<>(members);
        List<Node> killed = names(nodeOrRegion).stream()
                .map(left::remove)
                .filter(Objects::nonNull)
                .map(Member::node)
                .toList();
        members = left;
        killed.stream().filter(Node::isServing).forEach(node -> node.serving().crash());
        killed.forEach(Node::close);
        return !killed.isEmpty();
    }

    /** Starts killed nodes again from their data, and returns them. */
    synchronized List<Member> restart(String nodeOrRegion) throws StartException {
        if (isClosed) {
            throw new StartException(ExitCode.UNAVAILABLE, "the demo is stopping");
        }
        List<Member> started = new ArrayList<>();
        for (String name : names(nodeOrRegion)) {
            if (!members.containsKey(name)) {
                started.add(startNode(Objects.requireNonNull(configs.get(name))));
            }
        }
        return started;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        List<CompletableFuture<?>> closing = new ArrayList<>();
        for (Member member : members.values()) {
            closing.add(CompletableFuture.runAsync(() -> member.node().close(), DemoCluster::startClosing));
        }
        try {
            // This wait is uninterruptible: the shared threads may stop only after all nodes are closed.
            closing.forEach(CompletableFuture::join);
            members = Map.of();
        } finally {
            loops.close();
            peerThreads.close();
        }
    }

    private static void startClosing(Runnable task) {
        var _ = Thread.ofPlatform().start(task);
    }
}
