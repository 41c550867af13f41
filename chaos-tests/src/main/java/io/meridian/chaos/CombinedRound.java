// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import io.meridian.chaos.CombinedPlan.Change;
import io.meridian.chaos.CombinedPlan.Link;
import io.meridian.chaos.CombinedPlan.Loss;
import io.meridian.chaos.check.Durability;
import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.client.NodeCommands;
import io.meridian.chaos.client.ReplicaView;
import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.cluster.ClusterLayout;
import io.meridian.chaos.cluster.Folders;
import io.meridian.chaos.cluster.NodeConfiguration;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.Operator;
import io.meridian.chaos.fault.RecoveryException;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.network.Network;
import io.meridian.chaos.network.Route;
import io.meridian.chaos.workload.UniqueKeyWriters;
import io.meridian.testkit.Await;
import io.meridian.testkit.LinkSpeed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import redis.clients.jedis.exceptions.JedisException;

/** Runs one {@link CombinedPlan} on a cluster of three regions, and checks which writes survived. */
final class CombinedRound {
    /** Its name sorts first, so it hosts the metadata group. */
    private static final String HOME = "ap-south";

    private static final String TARGET = "eu-west";
    /** The region that is partitioned, and that takes over when another is lost. */
    private static final String SURVIVOR = "us-west";

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** Bounds a step that the faults may prevent from ever finishing. */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(6);

    /** Copying the ballast over this link takes a minute. */
    private static final LinkSpeed SLOW = new LinkSpeed(Duration.ofMillis(30), 250_000);

    private static final int BALLAST_KEYS = 20;
    private static final int SLOW_BALLAST_KEYS = 300;
    private static final int BALLAST_BYTES = 50_000;
    private static final int WRITES_PER_STEP = 10;
    private static final int KEYS_PER_READ = 20;

    private final ProcessCluster cluster;
    private final ClusterLayout layout;
    private final CombinedPlan plan;
    private final Random random;
    private final Consumer<String> log;
    private final Network network;
    private final Nodes nodes;
    private final Operator operator;
    private final String first;
    private final String survivor;
    private final List<Route> survivorLinks;
    private boolean isPartitioned;

    CombinedRound(ProcessCluster cluster, CombinedPlan plan, Random random, Consumer<String> log) {
        this.cluster = cluster;
        this.layout = cluster.layout();
        this.plan = plan;
        this.random = random;
        this.log = log;
        this.network = cluster.infrastructure().network();
        this.nodes = new Nodes(cluster);
        this.operator = new Operator(cluster, log);
        this.first = layout.nodesOf(HOME).getFirst();
        this.survivor = layout.nodesOf(SURVIVOR).getFirst();
        // A move within the home region completes without the other regions, so all of them can miss it.
        List<String> cutOff = plan.change() == Change.MOVE_IN_REGION ? layout.learners() : List.of(survivor);
        this.survivorLinks = Route.between(cutOff, layout.without(cutOff));
    }

    static ClusterLayout layout(CombinedPlan plan) {
        Map<String, List<String>> regions = new LinkedHashMap<>();
        regions.put(
                HOME,
                Stream.of(1, 2, 3)
                        .limit(plan.homeNodes())
                        .map(n -> HOME + "-" + n)
                        .toList());
        regions.put(TARGET, List.of(TARGET + "-1"));
        regions.put(SURVIVOR, List.of(SURVIVOR + "-1"));
        return new ClusterLayout(regions, HOME, "chaos-token", 2);
    }

    Verdict run() throws IOException {
        cluster.keepMetadataInOneRegion();
        cluster.start();
        // A wiped node cannot tell that the cluster exists until a member contacts it, so it gets no writer.
        List<String> writing = plan.loss().isRegionLoss() ? layout.nodes() : layout.without(List.of(first));
        try {
            awaitWritable(layout.nodes());
            UniqueKeyWriters writers = new UniqueKeyWriters(cluster, writing);
            try (writers) {
                writeBallast(writers);
                changeAndPartition();
                if (plan.loss().isRegionLoss()) {
                    loseRegion(plan.loss() == Loss.HOME_REGION ? HOME : TARGET, writers);
                } else {
                    loseDisk(writers);
                }
                awaitWrites(writers, writing);
            }
            awaitWritable(layout.nodes());
            Verdict exits = nodes.checkNoUnexpectedExit();
            return exits.isBroken() ? exits : check(writers.written());
        } catch (RecoveryException broken) {
            return Verdict.all(
                    "",
                    List.of(new Verdict.Broken(String.valueOf(broken.getMessage())), nodes.checkNoUnexpectedExit()));
        }
    }

    // ---------------------------------------------------------------- faults

    /** Writes random data, which the links between regions cannot compress. */
    private void writeBallast(UniqueKeyWriters writers) {
        awaitAt(first, "every region has the ballast", connection -> {
            List<String> keys = new ArrayList<>();
            byte[] padding = new byte[BALLAST_BYTES];
            for (int i = 0; i < (plan.link() == Link.SLOW ? SLOW_BALLAST_KEYS : BALLAST_KEYS); i++) {
                random.nextBytes(padding);
                keys.add(writers.write(connection, Base64.getEncoder().encodeToString(padding)));
            }
            return Await.holdsWithin(STEP_TIMEOUT, () -> writers.confirm(connection, keys, 1_000));
        });
    }

    private String change() {
        // The default pause is too short for an overloaded machine.
        String move = "name=default&pause-ms=8000&to=";
        return switch (plan.change()) {
            case MOVE_IN_REGION -> "move-database?" + move + HOME + "/1";
            case MOVE_TO_REGION -> "move-database?" + move + TARGET + "/0";
            case PLACE_PREFIX -> "place-prefix?prefix=" + UniqueKeyWriters.PREFIX + "&" + move + TARGET + "/0";
            case VOTERS -> operator.setVoters(layout.without(List.of(first, survivor)));
        };
    }

    private void changeAndPartition() {
        String request = change() + "&run=combined";
        log.accept("request " + request);
        await("the change starts", () -> {
            Operator.Response response = operator.send(first, request);
            return response.isInProgress() || response.isDone();
        });
        log.accept(SURVIVOR + " is partitioned");
        network.cut(survivorLinks);
        isPartitioned = true;
        if (plan.change() == Change.VOTERS) {
            var _ = Await.holdsWithin(
                    SHORT_TIMEOUT, () -> operator.send(first, request).isDone());
        } else {
            log.accept(
                    Await.holdsWithin(STEP_TIMEOUT, this::hasSwitched)
                            ? "the keys have switched"
                            : "the keys have not switched");
            // Gives the source time to delete its keys, if it is going to.
            var _ = Await.holdsWithin(SHORT_TIMEOUT, () -> hasNoKeysIn(first, layout.group()));
        }
        if (plan.link() != Link.CUT) {
            long applied = applied(first, layout.group());
            heal(plan.link() == Link.SLOW ? SLOW : LinkSpeed.UNLIMITED);
            var _ = Await.holdsWithin(STEP_TIMEOUT, () -> applied(survivor, layout.group()) >= applied);
        }
    }

    private boolean hasSwitched() {
        return operator.send(first, "databases")
                .rows()
                .valueStream()
                .anyMatch(row -> !row.path("group").asText().equals(layout.group()));
    }

    private boolean hasNoKeysIn(String node, String group) {
        return operator.send(node, "databases?replicas")
                .rows()
                .valueStream()
                .noneMatch(row -> row.path("group").asText().equals(group)
                        && row.path("keys").asLong() > 0);
    }

    private long applied(String node, String group) {
        try (RespConnection connection = nodes.open(node)) {
            return NodeCommands.replicas(connection).stream()
                    .filter(view -> view.group().equals(group))
                    .mapToLong(ReplicaView::applied)
                    .sum();
        } catch (JedisException unavailable) {
            return 0;
        }
    }

    private void heal(LinkSpeed speed) {
        log.accept(SURVIVOR + " is connected" + (speed.equals(SLOW) ? " over a slow link" : ""));
        network.setSpeed(survivorLinks, speed);
        if (isPartitioned) {
            // Bytes buffered in the proxies would not survive a real outage.
            network.closeConnections();
            network.restore(survivorLinks);
            isPartitioned = false;
        }
    }

    private void loseRegion(String region, UniqueKeyWriters writers) {
        List<String> lost = layout.nodesOf(region);
        log.accept(region + " is lost");
        lost.forEach(cluster::kill);
        network.closeConnections();
        // A failover copies from the best surviving replica; a slow link would only delay it.
        network.setSpeed(survivorLinks, LinkSpeed.UNLIMITED);
        operator.execute("fail-over?accept-loss&from=" + region + "&to=" + SURVIVOR, List.of(survivor));
        // While partitioned, the survivor may be unable to reach the home region of some keys.
        int before = writers.writesAt(survivor);
        var _ = Await.holdsWithin(SHORT_TIMEOUT, () -> writers.writesAt(survivor) >= before + WRITES_PER_STEP);
        heal(LinkSpeed.UNLIMITED);
        awaitWritable(layout.without(lost));
        log.accept(region + " comes back");
        lost.forEach(cluster::start);
    }

    private void loseDisk(UniqueKeyWriters writers) throws IOException {
        List<String> others = layout.without(List.of(first));
        log.accept(first + " loses its disk");
        cluster.kill(first);
        emptyDisk();
        if (plan.loss() == Loss.DISK_WITH_FIRST_FILE) {
            bootstrapAgain(others);
            // The members must serve the real data, whatever the wiped node does.
            heal(LinkSpeed.UNLIMITED);
            awaitWritable(others);
            Durability.Written written = writers.written();
            if (!readable(others.getFirst(), written.confirmed()).equals(written.confirmed())) {
                throw new RecoveryException(others.getFirst() + " does not serve the confirmed writes");
            }
            if (cluster.awaitExit(first, Duration.ofSeconds(5)).isEmpty()) {
                if (holdsAt(
                        first,
                        connection -> connection.call("SET", "empty", "cluster").isPresent())) {
                    throw new RecoveryException(first + " serves an empty cluster, although members have reached it");
                }
                cluster.kill(first);
            }
            emptyDisk();
        }
        cluster.start(first);
        heal(LinkSpeed.UNLIMITED);
        await(
                first + " is replaced",
                () -> cluster.run(others.getFirst(), TIMEOUT, "admin", "replace-node", first)
                                .status()
                        == 0);
    }

    /** Lets the first node bootstrap a cluster of one before the other members can reach it. */
    private void bootstrapAgain(List<String> others) throws IOException {
        Path file = cluster.configurationFile(first);
        String current = Files.readString(file);
        Files.writeString(
                file,
                new NodeConfiguration(
                                new ClusterLayout(
                                        Map.of(HOME, List.of(first)), HOME, layout.token(), layout.homeGroups()),
                                first,
                                cluster.dataOf(first).toString(),
                                new NodeConfiguration.Listen(
                                        cluster.resp(first),
                                        cluster.rest(first),
                                        cluster.peer(first),
                                        cluster.admin(first)),
                                Map.of(first, cluster.peer(first)))
                        .yaml());
        List<Route> links = Route.between(List.of(first), others);
        List<String> voters =
                layout.nodesOf(HOME).stream().filter(others::contains).toList();
        network.cut(links);
        voters.forEach(cluster::kill);
        cluster.start(first);
        awaitAt(
                first,
                "it bootstraps an empty cluster",
                connection -> connection.call("SET", "empty", "cluster").isPresent());
        Files.writeString(file, current);
        log.accept(first + " bootstrapped an empty cluster; starting the real voters");
        network.closeConnections();
        network.restore(links);
        voters.forEach(cluster::start);
    }

    private void emptyDisk() throws IOException {
        try (Stream<Path> files = Files.list(cluster.dataOf(first))) {
            for (Path each : files.toList()) {
                Folders.delete(each);
            }
        }
    }

    // ---------------------------------------------------------------- checks

    /** Returning nodes write their lost-writes files some time after they serve again, so a failed check is retried. */
    private Verdict check(Durability.Written written) {
        Set<String> readable = readable(survivor, written.acknowledged());
        AtomicReference<Verdict> verdict = new AtomicReference<>(new Verdict.Undecided("not checked"));
        var _ = Await.holdsWithin(STEP_TIMEOUT, () -> {
            verdict.set(Durability.check(
                    written, readable, inLostWrites(), plan.loss().isRegionLoss()));
            return !verdict.get().isBroken();
        });
        if (verdict.get() instanceof Verdict.Holds holds) {
            return Verdict.all(holds.summary(), List.of(nodes.checkDigests()));
        }
        return verdict.get();
    }

    private Set<String> readable(String node, Set<String> wanted) {
        List<String> keys = List.copyOf(wanted);
        Set<String> found = new HashSet<>();
        awaitAt(node, "the keys can be read", connection -> {
            NodeCommands.level(connection, Level.LINEARIZABLE);
            for (int from = 0; from < keys.size(); from += KEYS_PER_READ) {
                List<String> some = keys.subList(from, Math.min(keys.size(), from + KEYS_PER_READ));
                List<?> values = (List<?>) connection.require("MGET", some.toArray(String[]::new));
                for (int i = 0; i < some.size(); i++) {
                    if (values.get(i).toString().startsWith(some.get(i))) {
                        found.add(some.get(i));
                    }
                }
            }
            return true;
        });
        return found;
    }

    private Set<String> inLostWrites() {
        Set<String> keys = new HashSet<>();
        for (String node : layout.nodes()) {
            Path lost = cluster.dataOf(node).resolve("store/lost");
            try (Stream<Path> files = Files.exists(lost) ? Files.walk(lost, 2) : Stream.empty()) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".resp")).toList()) {
                    UniqueKeyWriters.KEY
                            .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                            .results()
                            .forEach(found -> keys.add(found.group()));
                }
            } catch (IOException | UncheckedIOException e) {
                log.accept("cannot read " + lost + " now: " + e);
            }
        }
        return keys;
    }

    private void awaitWritable(List<String> at) {
        for (String node : at) {
            awaitAt(node, "the database is writable", connection -> {
                connection.require("SET", "writable", node);
                connection.require("SET", UniqueKeyWriters.PREFIX + "writable", node);
                return true;
            });
        }
    }

    private void awaitWrites(UniqueKeyWriters writers, List<String> at) {
        for (String node : at) {
            int before = writers.writesAt(node);
            await(node + " takes writes", () -> writers.writesAt(node) >= before + WRITES_PER_STEP);
        }
    }

    private boolean holdsAt(String node, Predicate<RespConnection> condition) {
        try (RespConnection connection = nodes.open(node)) {
            return condition.test(connection);
        } catch (JedisException unavailable) {
            return false;
        }
    }

    private void awaitAt(String node, String what, Predicate<RespConnection> condition) {
        AtomicReference<String> error = new AtomicReference<>("none");
        boolean holds = Await.holdsWithin(TIMEOUT, () -> {
            try (RespConnection connection = nodes.open(node)) {
                return condition.test(connection);
            } catch (JedisException unavailable) {
                error.set(String.valueOf(unavailable.getMessage()));
                return false;
            }
        });
        if (!holds) {
            throw new RecoveryException(
                    "timed out after " + TIMEOUT + " at " + node + ": " + what + "; last error: " + error);
        }
    }

    private static void await(String what, BooleanSupplier condition) {
        if (!Await.holdsWithin(TIMEOUT, condition)) {
            throw new RecoveryException("timed out after " + TIMEOUT + ": " + what);
        }
    }
}
