// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.runbook;

import io.meridian.chaos.client.NodeCommands;
import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.cluster.Clocks;
import io.meridian.chaos.cluster.Cluster;
import io.meridian.chaos.cluster.ClusterLayout;
import io.meridian.chaos.cluster.Devices;
import io.meridian.chaos.cluster.Disks;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.Operator;
import io.meridian.chaos.fault.RecoveryException;
import io.meridian.chaos.fault.Roles;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.workload.Appenders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.exceptions.JedisException;

/**
 * A cluster as its operator sees it: a shell in a folder with {@code bin/meridian} and a configuration file per node.
 * Nodes and files are named as in the runbooks.
 */
public final class Deployment {
    static final String HOME = "us-east";
    static final String REMOTE = "eu-west";
    /** A node that is initially not a member. */
    static final String SPARE = "us-east-4";

    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);
    private static final int WRITES = 5;

    private final ProcessCluster cluster;
    private final Path folder;
    private final Consumer<String> log;
    private final Operator operator;
    private final List<String> members;
    private final Symptoms symptoms;
    private @Nullable Devices devices;

    /** Takes a cluster with the {@link #layout}, in this folder, that has not been started. */
    public Deployment(ProcessCluster cluster, Path launcher, Path folder, Consumer<String> log) throws IOException {
        this.cluster = cluster;
        this.folder = folder.toRealPath();
        this.log = log;
        this.operator = new Operator(cluster, log);
        this.members = new ArrayList<>(cluster.layout().without(List.of(SPARE)));
        this.symptoms = new Symptoms(cluster, operator, log);
        Files.createSymbolicLink(
                Files.createDirectory(folder.resolve("bin")).resolve("meridian"), launcher.toAbsolutePath());
        for (String node : cluster.layout().nodes()) {
            // The runbooks assume the default snapshot interval.
            configure(node, yaml -> yaml.replaceFirst("(?m)^raft: .*\n", ""));
        }
        for (String node : members) {
            configure(node, yaml -> yaml.replaceFirst(", " + SPARE + ": \"[^\"]*\"", ""));
        }
    }

    /** Three voters, the spare node if all drills allow it, and one remote node if a drill needs it. */
    public static ClusterLayout layout(Collection<Drill> drills) {
        return ClusterLayout.of(
                drills.stream().allMatch(Drill::allowsSpareNode) ? 4 : 3,
                drills.stream().anyMatch(Drill::needsAnotherRegion) ? 1 : 0);
    }

    ProcessCluster cluster() {
        return cluster;
    }

    Path folder() {
        return folder;
    }

    Operator operator() {
        return operator;
    }

    public Symptoms symptoms() {
        return symptoms;
    }

    public List<String> members() {
        return List.copyOf(members);
    }

    /** Records that the spare node has replaced a member. */
    void replaced(String node) {
        members.remove(node);
        members.add(SPARE);
    }

    /** The members of the home region. */
    List<String> voters() {
        return cluster.layout().voters().stream().filter(members::contains).toList();
    }

    /** Waits until a voter leads the data group, and returns it. */
    String leader() {
        return symptoms.find(
                "a voter leads", () -> Roles.of(cluster, this::voters).query().leader());
    }

    /** The voters other than the current leader. */
    List<String> followers() {
        String leader = leader();
        return voters().stream().filter(node -> !node.equals(leader)).toList();
    }

    void log(String text) {
        log.accept("  " + text);
    }

    /** Edits a node's configuration, which takes effect on its next start. */
    void configure(String node, UnaryOperator<String> change) throws IOException {
        Path file = cluster.configurationFile(node);
        Files.writeString(file, change.apply(Files.readString(file)));
    }

    /** Appends a line to every node's configuration. */
    void configure(String line) throws IOException {
        for (String node : cluster.layout().nodes()) {
            configure(node, yaml -> yaml + line + "\n");
        }
    }

    /** Stops a node with SIGTERM once the cluster can spare it, restarts it, and waits until it is ready. */
    void restart(String node) {
        // The remote node is the only voter of its region's empty group, so its restart would never be allowed.
        if (voters().contains(node)) {
            symptoms.await(
                    node + " may be restarted",
                    () -> symptoms.request(node, "upgrade?may-restart=" + node).isDone());
        }
        cluster.process(node).destroy();
        if (cluster.awaitExit(node, COMMAND_TIMEOUT).isEmpty()) {
            throw new RecoveryException(node + " did not stop within " + COMMAND_TIMEOUT);
        }
        cluster.start(node);
        symptoms.awaitReady(node);
    }

    /** Runs a shell command that must succeed, and returns its output. */
    String shell(String line) {
        return shell(line, Map.of());
    }

    String shell(String line, Map<String, String> variables) {
        log("$ " + line);
        Cluster.Exit exit = cluster.shell(line, variables, COMMAND_TIMEOUT);
        if (exit.status() != 0) {
            throw new RecoveryException("'" + line + "' exited with status " + exit.status() + ":\n" + exit.output());
        }
        return exit.output();
    }

    /** Runs a redis-cli command against a node, with the password. An error reply fails the drill. */
    String redisCli(String node, String line) {
        return shell(
                line.replaceFirst(
                        "^redis-cli", "redis-cli -e -p " + cluster.resp(node).port()),
                Map.of("REDISCLI_AUTH", cluster.layout().token()));
    }

    RespConnection open(String node) {
        return RespConnection.open(cluster.resp(node), cluster.layout().token(), REPLY_TIMEOUT);
    }

    /**
     * Repeats a command until its reply or error starts with a match. The command must be idempotent.
     *
     * @param prefix a regular expression
     */
    void awaitReply(String node, String prefix, String... command) {
        Pattern wanted = Pattern.compile(prefix);
        symptoms.await(
                "%s answers %s with %s".formatted(node, String.join(" ", command), prefix),
                () -> wanted.matcher(symptoms.observe(reply(node, List.of(command))))
                        .lookingAt());
    }

    private String reply(String node, List<String> command) {
        try (RespConnection connection = open(node)) {
            return connection
                    .call(command.getFirst(), command.stream().skip(1).toArray(String[]::new))
                    .map(String::valueOf)
                    .orElse("nil");
        } catch (JedisException failed) {
            return String.valueOf(failed.getMessage());
        }
    }

    /** Waits until each of these nodes has acknowledged a few more writes. */
    public void awaitWrites(Appenders clients, List<String> nodes) {
        long since = System.nanoTime();
        symptoms.await(nodes + " accept writes", () -> clients.haveWritten(nodes, WRITES, since));
    }

    /** Reads a whole list at the linearizable level. */
    public List<String> read(String key) {
        return symptoms.find(key + " is read", () -> {
            try (RespConnection connection = open(members.getFirst())) {
                NodeCommands.level(connection, Level.LINEARIZABLE);
                List<?> values = (List<?>) connection.require("LRANGE", key, "0", "-1");
                return Optional.of(values.stream().map(String::valueOf).toList());
            } catch (JedisException unavailable) {
                symptoms.observe(unavailable);
                return Optional.empty();
            }
        });
    }

    Clocks clocks() {
        return cluster.infrastructure()
                .clocks()
                .orElseThrow(() -> new Drill.UnsupportedException("clock skew: libfaketime is not installed"));
    }

    Disks disks() {
        return cluster.infrastructure()
                .disks()
                .orElseThrow(() -> new Drill.UnsupportedException("disks: only root can mount them"));
    }

    /** Returns the voters' disks as loop devices. The first call must precede the start of the nodes. */
    Devices devices() {
        if (devices == null) {
            if (!Devices.areAvailable()) {
                throw new Drill.UnsupportedException("block devices: the kernel has no loop devices");
            }
            devices = Devices.on(disks(), voters());
        }
        return devices;
    }
}
