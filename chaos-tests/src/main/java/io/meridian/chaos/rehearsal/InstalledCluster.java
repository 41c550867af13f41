// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.rehearsal;

import io.meridian.chaos.cluster.Folders;
import io.meridian.chaos.network.Address;
import io.meridian.chaos.network.Network;
import io.meridian.chaos.network.Route;
import io.meridian.testkit.Await;
import io.meridian.testkit.Ports;
import io.meridian.testkit.Program;
import io.meridian.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster from a release archive and {@code meridian init}, behind HAProxy. It is operated only as the manual says.
 *
 * <p>All nodes are on the host {@code localhost}. Each resolves that name to an address of its own, where proxies lead
 * to the peer ports. Links can therefore be cut without root, and with the addresses that {@code init} wrote.
 */
final class InstalledCluster implements AutoCloseable {
    static final List<String> FIRST_NODES = List.of("us-1", "us-2", "us-3");
    static final String JOINING_NODE = "us-4";

    private static final List<String> NODES = List.of("us-1", "us-2", "us-3", JOINING_NODE);
    private static final Map<String, Integer> PORTS =
            Map.of("RESP", 6379, "PEER", 7400, "CONSOLE", 8000, "REST", 8080, "KAFKA", 9092, "ADMIN", 9400);
    private static final String PUBLIC_HOST = "127.0.2.100";
    private static final String SMALLEST_HEAP = "-Xmx512m";
    private static final int STOPPED_BY_SIGTERM = 143;
    /** A wait may include a move of the largest database, on cores that the programs keep busy. */
    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    private static final Duration POLL_PAUSE = Duration.ofMillis(500);
    private static final Pattern ASSIGNMENT = Pattern.compile("(?m)^([A-Z_]+)='?(.*?)'?$");

    private final Path folder;
    private final Path setup;
    private final int offset = Ports.offsetFor(PORTS.values(), NODES.size());
    private final Network network = new Network(InetAddress.getLoopbackAddress());
    private final Map<String, ServerProcess> running = new TreeMap<>();
    private final Map<String, String> settings = new HashMap<>();
    private final AdminPorts admin;

    /**
     * Unpacks the archive into the folder, and writes the configuration.
     *
     * @param destinations the rule for the addresses to which queues may deliver
     */
    InstalledCluster(Path archive, Path folder, String destinations) throws IOException {
        this.folder = folder;
        this.setup = folder.resolve("main");
        Files.createDirectory(folder.resolve("meridian"));
        Program.runIn(folder, "tar", "-xzf", archive.toString(), "-C", "meridian", "--strip-components=1");
        var _ = run(
                Map.of(),
                "init --region us=localhost,localhost,localhost --public-host us=%s --port-offset %d"
                        .formatted(PUBLIC_HOST, offset));
        settings.put(
                "MERIDIAN_BACKUP_FOLDER",
                Files.createDirectory(folder.resolve("backups")).toString());
        settings.put("MERIDIAN_QUEUE_DESTINATIONS_ALLOW", destinations);
        admin = new AdminPorts(authority(), Files.readString(setup.resolve("secrets/operator-token")));
    }

    /** Starts the first nodes, and waits until they are ready. */
    void start() throws IOException {
        Map<String, Address> peers =
                NODES.stream().collect(Collectors.toMap(Function.identity(), node -> address(node, "PEER")));
        for (String node : NODES) {
            String own = "127.0.2." + (1 + NODES.indexOf(node));
            network.openProxiesAt(InetAddress.ofLiteral(own), node, peers);
            Files.writeString(
                    folder.resolve(node + ".hosts"),
                    "%s localhost%n127.0.0.1 %s%n"
                            .formatted(own, InetAddress.getLocalHost().getHostName()));
        }
        start(FIRST_NODES);
    }

    /** Starts these nodes, and waits until they are ready. */
    void start(List<String> nodes) throws IOException {
        for (String node : nodes) {
            List<String> command = command("server --config " + configOf(node));
            running.put(node, ServerProcess.start(node, command, environmentOf(node), folder));
        }
        nodes.forEach(this::awaitReady);
    }

    void awaitReady(String node) {
        await(node + " is ready", () -> admin.succeeds(address(node, "ADMIN"), "GET", "readyz?balancer"));
    }

    /** Starts HAProxy with the configuration that {@code init} wrote, at the addresses that clients are given. */
    Balancer startBalancer() throws IOException {
        Balancer balancer = new Balancer(setup.resolve("haproxy-us.cfg"), folder);
        awaitBalancer();
        return balancer;
    }

    private void awaitBalancer() {
        Address rest = new Address(PUBLIC_HOST, address("us-1", "REST").port());
        await("the balancer answers", () -> admin.succeeds(rest, "GET", "readyz?balancer"));
    }

    /** Creates a database with its defaults, and returns the variables that the command prints. */
    Map<String, String> createDatabase(String name) throws IOException {
        String output = run(
                Map.of(),
                "database create %s --url https://%s:%d --cacert main/certs/authority.pem --api-key-file main/secrets/account-key"
                        .formatted(name, PUBLIC_HOST, address("us-1", "CONSOLE").port()));
        return ASSIGNMENT
                .matcher(output)
                .results()
                .collect(Collectors.toMap(line -> line.group(1), line -> line.group(2)));
    }

    Path authority() {
        return setup.resolve("certs/authority.pem");
    }

    Path launcher() {
        return folder.resolve("meridian/bin/meridian");
    }

    Path firstConfig() {
        return folder.resolve(configOf(FIRST_NODES.getFirst()));
    }

    AdminPorts admin() {
        return admin;
    }

    Address address(String node, String listener) {
        return new Address("127.0.0.1", Objects.requireNonNull(PORTS.get(listener)) + offset + NODES.indexOf(node));
    }

    List<String> running() {
        return List.copyOf(running.keySet());
    }

    Path dataOf(String node) {
        return folder.resolve(homeOf(node)).resolve("data");
    }

    /** The node that leads the most groups. */
    String leader() throws IOException {
        Map<String, Double> led = new HashMap<>();
        for (String node : running.keySet()) {
            led.put(node, AdminPorts.sum(admin.metrics(address(node, "ADMIN")), "meridian_server_is_leader"));
        }
        return led.entrySet().stream()
                .filter(node -> node.getValue() > 0)
                .max(Comparator.comparingDouble(Map.Entry::getValue))
                .orElseThrow(() -> new IllegalStateException("no node leads a group"))
                .getKey();
    }

    void kill(String node) {
        Objects.requireNonNull(running.remove(node)).kill();
    }

    /** Waits until every group can do without this node. */
    void awaitMayRestart(String node) {
        await(
                node + " may restart",
                () -> admin.succeeds(address(node, "ADMIN"), "POST", "upgrade?may-restart=" + node));
    }

    void stop(String node) throws InterruptedException {
        ServerProcess process = Objects.requireNonNull(running.remove(node));
        process.stop();
        if (process.awaitExit() != STOPPED_BY_SIGTERM) {
            throw new IllegalStateException(node + " answered SIGTERM with the status " + process.awaitExit());
        }
    }

    /** Drops everything between this node and its peers. Clients and the balancer still reach it. */
    void cutOff(String node) {
        network.cut(routesOf(node));
    }

    void reconnect(String node) {
        network.restore(routesOf(node));
    }

    private static List<Route> routesOf(String node) {
        return Route.between(
                List.of(node),
                NODES.stream().filter(other -> !other.equals(node)).toList());
    }

    /** Adds the fourth node with a join token. */
    void join() throws IOException {
        String token = run(Map.of(), "join-token " + JOINING_NODE + " --host localhost")
                .lines()
                .filter(line -> line.startsWith("mjt_"))
                .findFirst()
                .orElseThrow();
        var _ = run(Map.of(), "join " + token + " --no-start");
        start(List.of(JOINING_NODE));
    }

    /** Waits until the rebalancer has given the fourth node a replica, or has nothing to do. Returns its plan. */
    String awaitRebalancing() throws IOException {
        await("the rebalancer has used the new node", () -> {
            String plan = plan();
            boolean hasReplica = admin.metrics(address(JOINING_NODE, "ADMIN")).contains("meridian_server_is_leader{");
            return !plan.contains("in progress: ") && (hasReplica || plan.contains("no step would improve"));
        });
        return plan();
    }

    /** Replicas are compared, and restored, only between moves. */
    void stopRebalancing() throws IOException {
        var _ = runAdmin("rebalance --off");
        await("the rebalancer has finished its step", () -> !plan().contains("in progress: "));
    }

    private String plan() throws IOException {
        return admin.ask(address("us-1", "ADMIN"), "rebalance?dry-run");
    }

    /** Runs {@code meridian admin} with the configuration of the first node, and returns its output. */
    String runAdmin(String operation) throws IOException {
        return runAdmin("us-1", operation);
    }

    private String runAdmin(String node, String operation) throws IOException {
        return run(environmentOf(node), "admin " + operation + " --config " + configOf(node));
    }

    /** Destroys the cluster, and restores its backups into a new one of three nodes, at the same addresses. */
    void restore() throws IOException {
        running().forEach(this::kill);
        deleteNodesData();
        settings.put("MERIDIAN_CLUSTER", "restored");
        settings.put("MERIDIAN_INITIAL_CLUSTER_STATE", "new");
        var _ = Parallel.map(FIRST_NODES, node -> runAdmin(node, "restore --from-cluster main"));
        start(FIRST_NODES);
        awaitBalancer();
    }

    /** Deletes the gigabytes of a run, and leaves its logs and configuration. The nodes must have stopped. */
    void deleteBulk() throws IOException {
        deleteNodesData();
        Folders.delete(folder.resolve("backups"));
        Folders.delete(folder.resolve("meridian"));
    }

    private void deleteNodesData() throws IOException {
        for (String node : NODES) {
            if (Files.exists(dataOf(node))) {
                Folders.delete(dataOf(node));
            }
        }
    }

    /** The lines that the nodes have logged as errors. */
    List<String> loggedErrors() throws IOException {
        List<String> errors = new ArrayList<>();
        for (String node : NODES) {
            Path log = folder.resolve(node + ".log");
            if (Files.exists(log)) {
                try (Stream<String> lines = Files.lines(log)) {
                    lines.filter(line -> line.contains(" ERROR ")).forEach(line -> errors.add(node + ": " + line));
                }
            }
        }
        return errors;
    }

    void requireAlive() {
        running.values().forEach(ServerProcess::requireAlive);
    }

    private interface Probe {
        boolean holds() throws IOException;
    }

    private void await(String description, Probe probe) {
        if (!Await.holdsWithin(TIMEOUT, POLL_PAUSE, () -> {
            requireAlive();
            try {
                return probe.holds();
            } catch (IOException _) {
                return false; // a node that is starting refuses connections
            }
        })) {
            throw new IllegalStateException("timed out waiting until " + description);
        }
    }

    private static String homeOf(String node) {
        return node.equals(JOINING_NODE) ? node : "main/" + node;
    }

    private static String configOf(String node) {
        return homeOf(node) + "/node.yaml";
    }

    private Map<String, String> environmentOf(String node) {
        Map<String, String> environment = new HashMap<>(settings);
        // A node would otherwise listen at the address of its proxies.
        PORTS.keySet()
                .forEach(name -> environment.put(
                        "MERIDIAN_LISTEN_" + name, address(node, name).toString()));
        environment.put("MERIDIAN_JAVA_OPTS", SMALLEST_HEAP + " -Djdk.net.hosts.file=" + node + ".hosts");
        return environment;
    }

    /** No argument has a space, because paths are relative to the run's folder. */
    private List<String> command(String arguments) {
        return Stream.concat(Stream.of(launcher().toString()), Stream.of(arguments.split(" ")))
                .toList();
    }

    private String run(Map<String, String> environment, String arguments) throws IOException {
        Program.Result result =
                Program.run(Program.builder(command(arguments), environment).directory(folder.toFile()), TIMEOUT);
        if (result.status() != 0) {
            throw new IOException(
                    "'meridian %s' exited with %d:%n%s".formatted(arguments, result.status(), result.output()));
        }
        return result.output();
    }

    @Override
    public void close() {
        running().forEach(this::kill);
        network.close();
        admin.close();
    }
}
