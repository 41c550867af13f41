// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.cluster;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.command.InspectContainerResponse.ContainerState;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.InternalServerErrorException;
import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.Network.Ipam;
import com.github.dockerjava.api.model.Ports;
import com.github.dockerjava.api.model.Volume;
import io.meridian.chaos.cluster.Builds.Build;
import io.meridian.chaos.network.Address;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.Container;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.AbstractWaitStrategy;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;

/**
 * A cluster with one container per node, on its own Docker network. Clients connect to fixed loopback ports.
 *
 * <p>A killed container keeps its files, and the same container is restarted.
 */
public final class ContainerCluster implements Cluster {
    private static final int RESP = 6379;
    private static final int REST = 8080;
    private static final int PEER = 7400;
    private static final String CONFIGURATION = "/etc/meridian/node.yaml";

    /** The folder of Meridian's classes in the image. */
    private static final String LIB = "/opt/meridian/lib";

    /** The paths of libfaketime and of the clock offset files inside a container. */
    private static final Path LIBRARY = Path.of("/usr/lib/libfaketime.so.1");

    private static final Path CLOCKS = Path.of("/etc/clocks");

    private static final int FREEZE_TRIES = 20;
    private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();

    /** The label with the pid of the harness that owns a container or network. */
    static final String HARNESS_LABEL = "io.meridian.chaos.harness";

    static final String OWN_PID = Long.toString(ProcessHandle.current().pid());

    private final ClusterLayout layout;
    private final DockerImageName image;
    private final Path folder;
    private final String data;
    private final org.testcontainers.containers.Network bridge;
    private final Infrastructure infrastructure;
    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private final List<String> unexpected = new ArrayList<>();
    private final Thread shutdownHook = new Thread(this::removeAll, "container-cluster-closer");

    private static final class Node {
        private final GenericContainer<?> container;
        /** The host address of each container port. */
        private final Map<Integer, Address> published;

        private State state = State.DOWN;

        private Node(GenericContainer<?> container, Map<Integer, Address> published) {
            this.container = container;
            this.published = published;
        }
    }

    /** Makes Testcontainers return immediately, because the harness waits for readiness itself. */
    private static final class NoWait extends AbstractWaitStrategy {
        @Override
        protected void waitUntilReady() {}
    }

    /**
     * Prepares a container for each node without starting it.
     *
     * @param image a local image whose entry point accepts {@code server --config FILE}
     * @param data the data directory inside a container
     * @param folder the folder for the logs
     */
    public ContainerCluster(ClusterLayout layout, String image, String data, Path folder) throws IOException {
        this(layout, image, data, Map.of(), folder);
    }

    /** Prepares a cluster that can be upgraded between these distributions. The image must contain the first. */
    public ContainerCluster(
            ClusterLayout layout, String image, String data, Map<Build, Path> distributions, Path folder)
            throws IOException {
        this.layout = layout;
        this.image = DockerImageName.parse(image);
        this.data = data;
        this.folder = Files.createDirectories(folder);
        removeOrphans();
        this.bridge = org.testcontainers.containers.Network.builder()
                .createNetworkCmdModifier(command -> command.withLabels(Map.of(HARNESS_LABEL, OWN_PID)))
                .build();
        this.infrastructure = Infrastructure.of(
                InetAddress.getByName(gateway()), this.folder.toRealPath(), layout.nodes(), distributions);
        Map<String, Address> peers = new LinkedHashMap<>();
        layout.nodes().forEach(node -> peers.put(node, Address.free()));
        for (String node : peers.keySet()) {
            nodes.put(node, prepare(node, peers));
        }
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /** The address at which containers reach the host. */
    private String gateway() {
        return client().inspectNetworkCmd().withNetworkId(bridge.getId()).exec().getIpam().getConfig().stream()
                .map(Ipam.Config::getGateway)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the network " + bridge.getId() + " has no gateway"));
    }

    /** Removes the containers and networks that a killed harness left behind. */
    private static void removeOrphans() {
        client().listContainersCmd().withShowAll(true).withLabelFilter(List.of(HARNESS_LABEL)).exec().stream()
                .filter(container -> isDead(container.getLabels().getOrDefault(HARNESS_LABEL, "")))
                .forEach(container -> client().removeContainerCmd(container.getId())
                        .withForce(true)
                        .exec());
        client().listNetworksCmd().withFilter("label", List.of(HARNESS_LABEL)).exec().stream()
                .filter(old -> isDead(old.getLabels().getOrDefault(HARNESS_LABEL, "")))
                .forEach(old -> client().removeNetworkCmd(old.getId()).exec());
    }

    private static boolean isDead(String harness) {
        return ProcessHandle.of(Long.parseLong(harness)).isEmpty();
    }

    private Node prepare(String name, Map<String, Address> peers) throws IOException {
        NodeConfiguration.Listen listen =
                new NodeConfiguration.Listen(inside(RESP), inside(REST), inside(PEER), inside(9400));
        String yaml = new NodeConfiguration(
                        layout, name, data, listen, infrastructure.network().seenBy(name, peers))
                .yaml();
        Map<Integer, Address> published =
                Map.of(RESP, Address.free(), REST, Address.free(), PEER, peers.getOrDefault(name, inside(PEER)));
        GenericContainer<?> container = new GenericContainer<>(image)
                .withNetwork(bridge)
                .withNetworkAliases(name)
                .withLabel(HARNESS_LABEL, OWN_PID)
                .withExposedPorts(RESP, REST, PEER)
                .withCopyToContainer(Transferable.of(yaml), CONFIGURATION)
                .withEnv("MERIDIAN_JAVA_OPTS", NodeConfiguration.JAVA_OPTS)
                .withEnv(infrastructure.clocks().isPresent() ? Clocks.environment(name, LIBRARY, CLOCKS) : Map.of())
                .withCommand("server", "--config", CONFIGURATION)
                .withCreateContainerCmdModifier(command -> {
                    // Otherwise Docker would choose a different port on each start.
                    Ports ports = new Ports();
                    published.forEach((port, at) ->
                            ports.bind(ExposedPort.tcp(port), Ports.Binding.bindIpAndPort(at.host(), at.port())));
                    var host = command.getHostConfig();
                    if (host != null) {
                        // Bypasses Testcontainers, which would pull its own image to test whether bind mounts work.
                        host.withPortBindings(ports).withBinds(binds(name));
                    }
                })
                .waitingFor(new NoWait());
        return new Node(container, published);
    }

    /** The host files that are mounted into a container. */
    private List<Bind> binds(String name) {
        List<Bind> binds = new ArrayList<>();
        infrastructure
                .disks()
                .ifPresent(disks -> binds.add(new Bind(disks.path(name).toString(), new Volume(data))));
        // Docker resolves the link to the node's build on each start.
        infrastructure
                .builds()
                .ifPresent(builds -> binds.add(
                        new Bind(builds.distribution(name).resolve("lib").toString(), new Volume(LIB), AccessMode.ro)));
        infrastructure.clocks().ifPresent(clocks -> {
            binds.add(new Bind(clocks.libraryFile().toString(), new Volume(LIBRARY.toString()), AccessMode.ro));
            binds.add(new Bind(clocks.folder().toString(), new Volume(CLOCKS.toString()), AccessMode.ro));
        });
        return binds;
    }

    private static Address inside(int port) {
        return new Address("0.0.0.0", port);
    }

    @Override
    public ClusterLayout layout() {
        return layout;
    }

    @Override
    public void start() {
        layout.nodes().forEach(this::start);
    }

    @Override
    public synchronized void start(String name) {
        Node node = node(name, EnumSet.of(State.DOWN));
        if (node.container.getContainerId() == null) {
            node.container.start();
        } else {
            client().startContainerCmd(node.container.getContainerId()).exec();
        }
        node.state = State.RUNNING;
    }

    @Override
    public synchronized void kill(String name) {
        Node node = node(name, EnumSet.of(State.RUNNING, State.PAUSED));
        String id = node.container.getContainerId();
        if (node.state == State.PAUSED) {
            whileRunning(node, () -> client().unpauseContainerCmd(id).exec());
        }
        if (whileRunning(
                node, () -> client().killContainerCmd(id).withSignal("KILL").exec())) {
            client().waitContainerCmd(id).start().awaitStatusCode(20, TimeUnit.SECONDS);
        } else {
            unexpected.add(describeExit(name, node));
        }
        node.state = State.DOWN;
    }

    @Override
    public Optional<Exit> awaitExit(String name, Duration timeout) {
        Node node = node(name, EnumSet.of(State.RUNNING));
        long deadline = System.nanoTime() + timeout.toNanos();
        while (isRunning(node)) {
            if (System.nanoTime() - deadline > 0) {
                return Optional.empty();
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        synchronized (this) {
            node.state = State.DOWN;
            Long status = inspect(node).getExitCodeLong();
            return Optional.of(new Exit(status == null ? -1 : status.intValue(), Logs.tail(saveLog(name, node))));
        }
    }

    @Override
    public synchronized String log(String name) {
        Node node = node(name, EnumSet.allOf(State.class));
        return node.container.getContainerId() == null ? "" : Logs.all(saveLog(name, node));
    }

    @Override
    public synchronized void pause(String name) {
        Node node = node(name, EnumSet.of(State.RUNNING));
        whileRunning(node, () -> freeze(node.container.getContainerId()));
        node.state = State.PAUSED;
    }

    /** Pauses a container, with retries: on a busy machine the cgroup freezer may give up while new threads appear. */
    private static void freeze(String id) {
        for (int tries = 1; ; tries++) {
            try {
                client().pauseContainerCmd(id).exec();
                return;
            } catch (InternalServerErrorException e) {
                if (tries == FREEZE_TRIES || !String.valueOf(e.getMessage()).contains("unable to freeze")) {
                    throw e;
                }
            }
        }
    }

    @Override
    public synchronized void resume(String name) {
        Node node = node(name, EnumSet.of(State.PAUSED));
        whileRunning(
                node,
                () -> client().unpauseContainerCmd(node.container.getContainerId())
                        .exec());
        node.state = State.RUNNING;
    }

    @Override
    public Exit run(String name, Duration timeout, String... command) {
        // The operator does not use the node's fake clock, and programs can hang under libfaketime. SIGQUIT makes a JVM
        // that times out print its threads, so that the report shows where it was stuck.
        String seconds = Long.toString(timeout.toSeconds());
        List<String> args = new ArrayList<>(
                List.of("env", "-u", "LD_PRELOAD", "timeout", "-s", "QUIT", "-k", "2", seconds, "meridian"));
        args.addAll(List.of(command));
        args.addAll(List.of("--config", CONFIGURATION));
        GenericContainer<?> container = node(name, EnumSet.of(State.RUNNING)).container;
        try {
            Container.ExecResult result = container.execInContainer(args.toArray(String[]::new));
            return new Exit(result.getExitCode(), (result.getStdout() + result.getStderr()).strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during " + args, e);
        }
    }

    @Override
    public synchronized State state(String name) {
        return node(name, EnumSet.allOf(State.class)).state;
    }

    @Override
    public Address resp(String name) {
        return published(name, RESP);
    }

    @Override
    public Address rest(String name) {
        return published(name, REST);
    }

    private Address published(String name, int port) {
        return Objects.requireNonNull(
                node(name, EnumSet.allOf(State.class)).published.get(port));
    }

    @Override
    public Infrastructure infrastructure() {
        return infrastructure;
    }

    @Override
    public synchronized List<String> unexpectedExits() {
        List<String> exits = new ArrayList<>(unexpected);
        nodes.forEach((name, node) -> {
            if (node.state != State.DOWN && !isRunning(node)) {
                exits.add(describeExit(name, node));
            }
        });
        return exits;
    }

    private String describeExit(String name, Node node) {
        return "%s exited unexpectedly with status %d; its log is %s"
                .formatted(name, inspect(node).getExitCodeLong(), saveLog(name, node));
    }

    @Override
    public void close() {
        Cleanup.runAll(this::removeAll, this::removeShutdownHook);
    }

    private void removeShutdownHook() {
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException _) {
            // The JVM is shutting down; the hook will find nothing left to remove.
        }
    }

    private synchronized void removeAll() {
        Cleanup.runAll(() -> Cleanup.runAll(nodes.keySet(), this::remove), infrastructure::close, bridge::close);
    }

    private void remove(String name) {
        Node node = node(name, EnumSet.allOf(State.class));
        GenericContainer<?> container = node.container;
        if (container.getContainerId() != null) {
            Cleanup.runAll(
                    () -> {
                        if (node.state == State.PAUSED) {
                            whileRunning(
                                    node,
                                    () -> client().unpauseContainerCmd(container.getContainerId())
                                            .exec());
                        }
                    },
                    () -> saveLog(name, node),
                    container::stop);
        }
        node.state = State.DOWN;
    }

    private Path saveLog(String name, Node node) {
        Path log = folder.resolve(name + ".log");
        try (OutputStream out = Files.newOutputStream(log);
                ResultCallback.Adapter<Frame> copier = new LogCopier(out)) {
            client().logContainerCmd(node.container.getContainerId())
                    .withStdOut(true)
                    .withStdErr(true)
                    .exec(copier)
                    .awaitCompletion(20, TimeUnit.SECONDS);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot save the log of " + name, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return log;
    }

    private static final class LogCopier extends ResultCallback.Adapter<Frame> {
        private final OutputStream out;

        private LogCopier(OutputStream out) {
            this.out = out;
        }

        @Override
        public void onNext(Frame frame) {
            try {
                out.write(frame.getPayload());
            } catch (IOException e) {
                onError(e);
            }
        }
    }

    /**
     * Runs the step if the container is running, and returns whether it did. The container may exit at any moment,
     * which is not an error here.
     */
    private static boolean whileRunning(Node node, Runnable step) {
        if (!isRunning(node)) {
            return false;
        }
        try {
            step.run();
            return true;
        } catch (DockerException failed) {
            if (isRunning(node)) {
                throw failed;
            }
            return false;
        }
    }

    private static boolean isRunning(Node node) {
        return Boolean.TRUE.equals(inspect(node).getRunning());
    }

    private static ContainerState inspect(Node node) {
        try {
            return client().inspectContainerCmd(node.container.getContainerId())
                    .exec()
                    .getState();
        } catch (DockerException e) {
            throw new IllegalStateException("cannot inspect container " + node.container.getContainerId(), e);
        }
    }

    private static DockerClient client() {
        return DockerClientFactory.instance().client();
    }

    private Node node(String name, Set<State> allowed) {
        Node node = nodes.get(name);
        if (node == null) {
            throw new IllegalArgumentException("no node " + name + " in " + nodes.keySet());
        }
        if (!allowed.contains(node.state)) {
            throw new IllegalStateException(name + " is " + node.state + ", not one of " + allowed);
        }
        return node;
    }
}
