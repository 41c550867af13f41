// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.cluster;

import io.meridian.chaos.cluster.Builds.Build;
import io.meridian.chaos.network.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster with one local process per node, on loopback ports.
 *
 * <p>No node outlives the harness: closing kills the nodes, a shutdown hook does too, and {@link OrphanReaper} kills
 * them if the harness itself is killed.
 */
public final class ProcessCluster implements Cluster {
    /** A host name that each node resolves to its own proxies. */
    private static final String PROXY_HOST = "relays.chaos.test";

    private final ClusterLayout layout;
    private final Path launcher;
    private final Path folder;
    private final Map<String, NodeConfiguration> configurations = new LinkedHashMap<>();
    /** Includes the edges. */
    private final Map<String, Node> nodes = new LinkedHashMap<>();

    private final List<String> edges = new ArrayList<>();
    private final List<String> unexpected = new ArrayList<>();
    private final Thread shutdownHook = new Thread(this::killAll, "process-cluster-closer");
    private final OrphanReaper orphans;
    private final Infrastructure infrastructure;
    private boolean hasRealClocks;

    private static final class Node {
        /** The launcher's arguments. */
        private final List<String> arguments;

        private final Address resp;
        private final Address rest;
        private final Address admin;
        private final Path log;
        private @Nullable Process process;
        private State state = State.DOWN;

        private Node(List<String> arguments, Address resp, Address rest, Address admin, Path log) {
            this.arguments = arguments;
            this.resp = resp;
            this.rest = rest;
            this.admin = admin;
            this.log = log;
        }
    }

    /**
     * Writes a configuration for each node without starting it.
     *
     * @param launcher the distribution's {@code bin/meridian}
     * @param folder the folder for configurations, data and logs; created if missing
     */
    public ProcessCluster(ClusterLayout layout, Path launcher, Path folder) throws IOException {
        this(layout, launcher, Map.of(), folder);
    }

    /** Prepares a cluster that can be upgraded between these distributions. The launcher belongs to the first. */
    public ProcessCluster(ClusterLayout layout, Path launcher, Map<Build, Path> distributions, Path folder)
            throws IOException {
        this.layout = layout;
        this.launcher = launcher.toAbsolutePath();
        this.folder = Files.createDirectories(folder).toRealPath();
        this.infrastructure =
                Infrastructure.of(InetAddress.getLoopbackAddress(), this.folder, layout.nodes(), distributions);
        Map<String, Address> peers = new LinkedHashMap<>();
        layout.nodes().forEach(node -> peers.put(node, Address.free()));
        for (Map.Entry<String, Address> peer : peers.entrySet()) {
            String name = peer.getKey();
            NodeConfiguration.Listen listen =
                    new NodeConfiguration.Listen(Address.free(), Address.free(), peer.getValue(), Address.free());
            NodeConfiguration configuration = new NodeConfiguration(
                    layout,
                    name,
                    dataOf(name).toString(),
                    listen,
                    infrastructure.network().seenBy(name, peers));
            Files.writeString(configurationFile(name), configuration.yaml());
            configurations.put(name, configuration);
            List<String> arguments =
                    List.of("server", "--config", configurationFile(name).toString());
            nodes.put(name, new Node(arguments, listen.resp(), listen.rest(), listen.admin(), logFile(name)));
        }
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        this.orphans = OrphanReaper.watch(this.folder);
    }

    /** The node's data directory. */
    public Path dataOf(String node) {
        return infrastructure.disks().map(disks -> disks.path(node)).orElse(folder.resolve(node));
    }

    /**
     * Gives each node a single address that is valid for all peers, yet still goes through each peer's own proxy. This
     * is needed because {@code add-node} takes only one address. Must be called before the first start, and needs all
     * of 127/8 to be local, as on Linux.
     *
     * @return the addresses by node
     */
    public Map<String, Address> shareAddresses() throws IOException {
        Map<String, Address> real = new LinkedHashMap<>();
        Map<String, Address> shared = new LinkedHashMap<>();
        layout.nodes().forEach(name -> real.put(name, peer(name)));
        real.forEach((name, peer) -> shared.put(name, new Address(PROXY_HOST, peer.port())));
        for (String name : layout.nodes()) {
            String own = "127.0.1." + (1 + layout.nodes().indexOf(name));
            infrastructure.network().openProxiesAt(InetAddress.ofLiteral(own), name, real);
            Files.writeString(
                    hostsFile(name),
                    "%s %s%n127.0.0.1 localhost %s%n"
                            .formatted(
                                    own, PROXY_HOST, InetAddress.getLocalHost().getHostName()));
        }
        return shared;
    }

    /**
     * Gives each node a listener for the management API. Must be called before the first start.
     *
     * @param settings YAML to append to each node's configuration
     * @return the addresses by node
     */
    public Map<String, Address> addConsoles(String settings) throws IOException {
        Map<String, Address> consoles = new LinkedHashMap<>();
        for (String name : layout.nodes()) {
            Address console = Address.free();
            Path file = configurationFile(name);
            Files.writeString(file, NodeConfiguration.withConsole(Files.readString(file), console, settings));
            consoles.put(name, console);
        }
        return consoles;
    }

    /**
     * Gives each node a Kafka listener. Must be called before the first start.
     *
     * @return the addresses by node
     */
    public Map<String, Address> addKafkaPorts() throws IOException {
        Map<String, Address> ports = new LinkedHashMap<>();
        layout.nodes().forEach(name -> ports.put(name, Address.free()));
        for (String name : layout.nodes()) {
            Path file = configurationFile(name);
            Files.writeString(file, configuration(name).withKafka(Files.readString(file), ports));
        }
        return ports;
    }

    /** Starts nodes without libfaketime, which slows them down. Their clocks can then not be skewed. */
    public synchronized void useRealClocks() {
        hasRealClocks = true;
    }

    /** Keeps the metadata group's voters and databases where they start. Must be called before the first start. */
    public void keepMetadataInOneRegion() throws IOException {
        String setting = "placement: {spread-metadata: false}\n";
        editConfigurations(yaml -> yaml + setting);
        if (run(layout.nodes().getFirst(), Duration.ofMinutes(2), "config", "check")
                        .status()
                != 0) {
            // A release that rejects the setting never spreads the group.
            editConfigurations(yaml -> yaml.replace(setting, ""));
        }
    }

    /** Changes the YAML that each node reads at its next start. */
    public void editConfigurations(UnaryOperator<String> edit) throws IOException {
        for (String name : layout.nodes()) {
            Path file = configurationFile(name);
            Files.writeString(file, edit.apply(Files.readString(file)));
        }
    }

    /** Adds an edge without starting it. It reaches its origins, in this order of preference, through the network. */
    public void addEdge(String name, List<String> origins) throws IOException {
        Address resp = Address.free();
        Address rest = Address.free();
        Address admin = Address.free();
        String options = "edge --name %s --bind %s --resp-port %d --rest-port %d --admin-port %d --cache-size 32MiB"
                .formatted(name, resp.host(), resp.port(), rest.port(), admin.port());
        List<String> arguments = new ArrayList<>(List.of(options.split(" ")));
        Map<String, Address> real = new LinkedHashMap<>();
        origins.forEach(origin -> real.put(origin, resp(origin)));
        for (Address proxy : infrastructure.network().seenBy(name, real).values()) {
            arguments.addAll(List.of("--origin", "redis://" + proxy));
        }
        nodes.put(name, new Node(arguments, resp, rest, admin, logFile(name)));
        edges.add(name);
    }

    @Override
    public List<String> edges() {
        return List.copyOf(edges);
    }

    private NodeConfiguration configuration(String node) {
        return Objects.requireNonNull(configurations.get(node), node);
    }

    private Path logFile(String node) {
        return folder.resolve(node + ".log");
    }

    private Path hostsFile(String node) {
        return folder.resolve(node + ".hosts");
    }

    private String launcherOf(String node) {
        return infrastructure
                .builds()
                .map(builds -> builds.distribution(node).resolve("bin/meridian"))
                .orElse(launcher)
                .toString();
    }

    /** The configuration file that the node reads on start. */
    public Path configurationFile(String node) {
        return folder.resolve(node + ".yaml");
    }

    @Override
    public ClusterLayout layout() {
        return layout;
    }

    @Override
    public Infrastructure infrastructure() {
        return infrastructure;
    }

    @Override
    public void start() {
        layout.nodes().forEach(this::start);
    }

    @Override
    public synchronized void start(String name) {
        Node node = node(name);
        require(node, State.DOWN, name);
        try {
            List<String> command = new ArrayList<>(List.of(launcherOf(name)));
            command.addAll(node.arguments);
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(node.log.toFile()));
            environment(builder.environment());
            if (Files.exists(hostsFile(name))) {
                builder.environment()
                        .merge("MERIDIAN_JAVA_OPTS", " -Djdk.net.hosts.file=" + hostsFile(name), String::concat);
            }
            if (!hasRealClocks && !edges.contains(name)) {
                infrastructure
                        .clocks()
                        .map(clocks -> clocks.environment(name))
                        .ifPresent(builder.environment()::putAll);
            }
            node.process = builder.start();
            orphans.add(node.process.pid());
            node.process.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + name + " with " + launcher, e);
        }
        node.state = State.RUNNING;
    }

    /** Kills and restarts a node atomically with respect to other faults; false if it is paused or down. */
    public synchronized boolean restart(String name, Runnable whileDown) {
        if (state(name) != State.RUNNING) {
            return false;
        }
        kill(name);
        whileDown.run();
        start(name);
        return true;
    }

    @Override
    public Exit run(String name, Duration timeout, String... command) {
        List<String> args = new ArrayList<>(List.of(launcherOf(name)));
        args.addAll(List.of(command));
        args.addAll(List.of("--config", configurationFile(name).toString()));
        ProcessBuilder builder = new ProcessBuilder(args);
        environment(builder.environment());
        return Exit.of(builder, timeout);
    }

    /** Runs a bash command line in the configuration folder, with these additional variables. */
    public Exit shell(String line, Map<String, String> variables, Duration timeout) {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", line).directory(folder.toFile());
        environment(builder.environment());
        builder.environment().putAll(variables);
        return Exit.of(builder, timeout);
    }

    /** Turns the caller's environment into a node's, by removing variables that would override its configuration. */
    static void environment(Map<String, String> variables) {
        variables.keySet().removeIf(name -> name.startsWith("MERIDIAN_"));
        variables.put("MERIDIAN_JAVA_OPTS", NodeConfiguration.JAVA_OPTS);
    }

    @Override
    public synchronized void kill(String name) {
        Node node = node(name);
        if (node.state == State.DOWN) {
            throw new IllegalStateException(name + " is already down");
        }
        describeExit(name, node).ifPresent(unexpected::add);
        kill(node);
    }

    @Override
    public Optional<Exit> awaitExit(String name, Duration timeout) {
        Process process = runningProcess(name);
        try {
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                return Optional.empty();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
        synchronized (this) {
            Node node = node(name);
            kill(node);
            return Optional.of(new Exit(process.exitValue(), Logs.tail(node.log)));
        }
    }

    @Override
    public String log(String name) {
        return Logs.all(node(name).log);
    }

    private static void kill(Node node) {
        Process process = node.process;
        if (process != null) {
            // If the launcher does not exec, the node is its child.
            List<ProcessHandle> processTree = processTree(process);
            processTree.forEach(ProcessHandle::destroyForcibly);
            try {
                if (!process.waitFor(10, TimeUnit.SECONDS)) {
                    throw new IllegalStateException("process " + process.pid() + " survived kill -9 for 10 s");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            processTree.forEach(killed -> Clocks.cleanUpAfter(killed.pid()));
        }
        node.process = null;
        node.state = State.DOWN;
    }

    @Override
    public synchronized void pause(String name) {
        Node node = node(name);
        require(node, State.RUNNING, name);
        send(Signal.STOP, node);
        node.state = State.PAUSED;
    }

    @Override
    public synchronized void resume(String name) {
        Node node = node(name);
        require(node, State.PAUSED, name);
        send(Signal.CONT, node);
        node.state = State.RUNNING;
    }

    private static void send(Signal signal, Node node) {
        Process process = node.process;
        if (process != null) {
            signal.sendTo(process.toHandle());
        }
    }

    private static List<ProcessHandle> processTree(Process process) {
        return Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList();
    }

    @Override
    public synchronized State state(String name) {
        return node(name).state;
    }

    @Override
    public Address resp(String name) {
        return node(name).resp;
    }

    @Override
    public Address rest(String name) {
        return node(name).rest;
    }

    /** The address of the admin API. */
    public Address admin(String name) {
        return node(name).admin;
    }

    /** The node's real peer address, bypassing the proxies. */
    public Address peer(String name) {
        return configuration(name).listen().peer();
    }

    /** The process of a node that is not down. */
    public ProcessHandle process(String name) {
        return runningProcess(name).toHandle();
    }

    private synchronized Process runningProcess(String name) {
        Process process = node(name).process;
        if (process == null) {
            throw new IllegalStateException(name + " is down");
        }
        return process;
    }

    @Override
    public synchronized List<String> unexpectedExits() {
        List<String> exits = new ArrayList<>(unexpected);
        nodes.forEach((name, node) -> describeExit(name, node).ifPresent(exits::add));
        return exits;
    }

    private static Optional<String> describeExit(String name, Node node) {
        Process process = node.process;
        return process == null || process.isAlive()
                ? Optional.empty()
                : Optional.of("%s exited unexpectedly with status %d; its last log lines:%n%s"
                        .formatted(name, process.exitValue(), Logs.tail(node.log)));
    }

    @Override
    public void close() {
        Cleanup.runAll(this::killAll, orphans::close, infrastructure::close, this::removeShutdownHook);
    }

    private void removeShutdownHook() {
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException _) {
            // The JVM is shutting down; the hook will find nothing left to kill.
        }
    }

    private synchronized void killAll() {
        Cleanup.runAll(nodes.values(), ProcessCluster::kill);
    }

    private Node node(String name) {
        Node node = nodes.get(name);
        if (node == null) {
            throw new IllegalArgumentException("no node " + name + " in " + nodes.keySet());
        }
        return node;
    }

    private static void require(Node node, State state, String name) {
        if (node.state != state) {
            throw new IllegalStateException(name + " is " + node.state + ", not " + state);
        }
    }
}
