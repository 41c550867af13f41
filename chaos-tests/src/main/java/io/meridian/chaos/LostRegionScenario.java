// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import io.meridian.chaos.check.RegionLoss;
import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.client.NodeCommands;
import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.cluster.ClusterLayout;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.Operator;
import io.meridian.chaos.fault.RecoveryException;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.network.Network;
import io.meridian.chaos.network.Route;
import io.meridian.chaos.topics.KafkaClients;
import io.meridian.chaos.topics.TopicWorkload;
import io.meridian.chaos.topics.check.Failover;
import io.meridian.chaos.workload.Appenders;
import io.meridian.testkit.Await;
import io.meridian.testkit.Latency;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import redis.clients.jedis.exceptions.JedisException;

/**
 * A run in which the home region is repeatedly lost and restored. The first two of three regions alternate as home.
 *
 * <p>A failover may lose acknowledged writes, so {@link RegionLoss} replaces the usual checks.
 */
final class LostRegionScenario {
    private static final Latency FAR = new Latency(Duration.ofMillis(30), Duration.ofMillis(30));
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int WRITES_PER_STEP = 10;

    private enum Kind {
        /** The region's nodes crash, and an operator fails over. */
        CRASH,
        /** The region is partitioned but keeps accepting its own clients' writes, and an operator fails over. */
        CUT,
        /** The voters span three regions, so no operator intervenes. */
        THREE_REGIONS
    }

    private final ProcessCluster cluster;
    private final Optional<KafkaClients> kafka;
    private final ClusterLayout layout;
    private final Network network;
    private final Nodes nodes;
    private final Random random;
    private final Consumer<String> log;
    private final Operator operator;
    private final Map<String, Verdict> verdicts = new LinkedHashMap<>();
    /** The content of each round's list at the end of that round. */
    private final Map<String, List<String>> lists = new LinkedHashMap<>();

    private String home;

    /**
     * Takes a cluster of three regions that has not been started. The caller closes it.
     *
     * @param kafka if present, each round also has a topic
     */
    LostRegionScenario(ProcessCluster cluster, Optional<KafkaClients> kafka, long seed, Consumer<String> log) {
        this.cluster = cluster;
        this.kafka = kafka;
        this.layout = cluster.layout();
        this.network = cluster.infrastructure().network();
        this.nodes = new Nodes(cluster);
        this.random = new Random(seed);
        this.log = new TimedLog(log);
        this.operator = new Operator(cluster, this.log);
        this.home = layout.home();
    }

    /** Starts rounds until the duration has elapsed, one of each kind first, and writes {@code report.txt}. */
    Report run(Duration duration, Path out) throws IOException, InterruptedException {
        cluster.keepMetadataInOneRegion();
        cluster.start();
        network.setLatency(layout.crossRegionRoutes(), FAR);
        List<Kind> kinds = new ArrayList<>(List.of(Kind.values()));
        Collections.shuffle(kinds, random);
        try {
            await(
                    "all nodes accept a write",
                    () -> layout.nodes().stream().allMatch(node -> answers(node, "SET", "ready", "yes")));
            if (random.nextBoolean()) {
                // After this switchover, the first round already loses the metadata group too.
                operator.execute("switch-over?from=" + home + "&to=" + nextHome(), layout.nodes());
                home = nextHome();
            }
            long deadline = System.nanoTime() + duration.toNanos();
            for (int round = 0; holds() && (round == 0 || System.nanoTime() - deadline < 0); round++) {
                Kind kind = round < kinds.size() ? kinds.get(round) : kinds.get(random.nextInt(kinds.size()));
                String name = "round %d, %s of %s".formatted(round, kind, home);
                log.accept(name);
                String topicName = "topic-" + round;
                Optional<TopicWorkload> topics =
                        kafka.map(clients -> new TopicWorkload(clients, topicName, random.nextLong(), out, log));
                try (TopicWorkload _ = topics.orElse(null)) {
                    Verdict verdict = round(kind, "round:" + round, topics);
                    verdicts.put(name, verdict);
                    log.accept(verdict.toString());
                }
            }
            verdicts.put("earlier rounds", earlierRounds());
        } catch (RecoveryException broken) {
            verdicts.put("healing", new Verdict.Broken(String.valueOf(broken.getMessage())));
        }
        verdicts.put("processes", nodes.checkNoUnexpectedExit());
        Report report = new Report(verdicts);
        Files.writeString(out.resolve("report.txt"), report.describe());
        return report;
    }

    private boolean holds() {
        return new Report(verdicts).holds();
    }

    private Verdict round(Kind kind, String key, Optional<TopicWorkload> topics)
            throws IOException, InterruptedException {
        String lostRegion = home;
        List<String> lostNodes = layout.nodesOf(home);
        List<String> survivors = layout.without(lostNodes);
        if (kind == Kind.THREE_REGIONS) {
            List<String> voters =
                    layout.regions().values().stream().map(this::anyOf).toList();
            operator.execute(operator.setVoters(voters), layout.nodes());
        }
        boolean crashes = kind == Kind.CRASH || (kind == Kind.THREE_REGIONS && random.nextBoolean());
        topics.ifPresent(TopicWorkload::start);
        Appenders clients = new Appenders(cluster, key);
        RegionLoss loss;
        try (clients) {
            awaitWrites(clients, layout.nodes());
            partitionOneByOne(lostNodes, survivors);
            loss = new RegionLoss(Set.copyOf(lostNodes), System.nanoTime(), kind != Kind.THREE_REGIONS);
            log.accept(home + (crashes ? " crashes" : " is partitioned"));
            if (crashes) {
                lostNodes.forEach(cluster::kill);
            }
            if (loss.isFailedOver()) {
                failOver(survivors);
            }
            awaitWrites(clients, survivors);
            topics.ifPresent(it ->
                    it.awaitProducers(survivors.stream().map(layout::regionOf).toList()));
            log.accept(lostNodes + " come back");
            network.restore(Route.between(lostNodes, survivors));
            if (crashes) {
                lostNodes.forEach(cluster::start);
            }
            awaitReturn(lostNodes, survivors.getFirst());
            awaitWrites(clients, layout.nodes());
        }
        if (topics.isPresent()) {
            if (loss.isFailedOver()) {
                topics.get().recordFailover(new Failover(lostRegion, loss.lostAtNanos(), System.nanoTime()));
            }
            topics.get().finish().forEach((check, verdict) -> verdicts.put(key + " " + check, verdict));
        }
        Verdict digests = nodes.checkDigests();
        List<String> kept = read(key);
        lists.put(key, kept);
        Verdict verdict = loss.check(clients.writes(), clients.observations(), kept, inLostWrites(lostNodes, key));
        if (!(digests instanceof Verdict.Holds)) {
            return Verdict.all("", List.of(digests, verdict));
        }
        // Restores the home voters: a failover drops unreachable nodes, and THREE_REGIONS has spread the voters.
        operator.execute(operator.setVoters(layout.nodesOf(home)), layout.nodes());
        return verdict;
    }

    /** Disconnects the survivors from the region at different times, so that their logs differ. */
    private void partitionOneByOne(List<String> lostNodes, List<String> survivors) {
        List<String> order = new ArrayList<>(survivors);
        Collections.shuffle(order, random);
        for (String node : order) {
            pause(Duration.ofMillis(300));
            network.cut(Route.between(lostNodes, List.of(node)));
        }
    }

    private String nextHome() {
        List<String> regions = List.copyOf(layout.regions().keySet());
        return regions.get(1 - regions.indexOf(home));
    }

    private void failOver(List<String> survivors) {
        String to = nextHome();
        String victim = anyOf(survivors);
        boolean killsSurvivor = random.nextBoolean();
        operator.execute("fail-over?accept-loss&from=" + home + "&to=" + to, layout.nodesOf(to), () -> {
            if (killsSurvivor) {
                pause(Duration.ofMillis(1_500));
                log.accept("kill " + victim + " during the failover");
                cluster.kill(victim);
                cluster.start(victim);
            }
        });
        home = to;
    }

    /** Waits until the returning nodes show a new write from a survivor. Their own writes would prove nothing. */
    private void awaitReturn(List<String> lostNodes, String survivor) {
        String mark = "back:" + lists.size();
        await(survivor + " accepts a write", () -> answers(survivor, "SET", mark, "yes"));
        await(lostNodes + " replicate again", () -> lostNodes.stream().allMatch(node -> answers(node, "GET", mark)));
    }

    private boolean answers(String node, String command, String... args) {
        try (RespConnection connection = nodes.open(node)) {
            return connection.call(command, args).isPresent();
        } catch (JedisException unavailable) {
            return false;
        }
    }

    private void awaitWrites(Appenders clients, List<String> at) {
        long since = System.nanoTime();
        await(at + " accept writes", () -> clients.haveWritten(at, WRITES_PER_STEP, since));
    }

    private static void await(String what, BooleanSupplier condition) {
        if (!Await.holdsWithin(TIMEOUT, condition)) {
            throw new RecoveryException("timed out after " + TIMEOUT + ": " + what);
        }
    }

    private List<String> read(String key) {
        List<String> values = new ArrayList<>();
        await(key + " can be read", () -> {
            try (RespConnection connection = nodes.open(layout.nodesOf(home).getFirst())) {
                NodeCommands.level(connection, Level.LINEARIZABLE);
                ((List<?>) connection.require("LRANGE", key, "0", "-1")).forEach(value -> values.add(value.toString()));
                return true;
            } catch (JedisException unavailable) {
                return false;
            }
        });
        return values;
    }

    private Verdict earlierRounds() {
        List<String> changed = lists.keySet().stream()
                .filter(key -> !read(key).equals(lists.get(key)))
                .toList();
        return changed.isEmpty()
                ? new Verdict.Holds("no round changed the list of an earlier round")
                : new Verdict.Broken("later rounds changed " + changed);
    }

    /** Returns the values that these nodes' lost-writes files would append to a list. */
    private Set<String> inLostWrites(List<String> lostNodes, String key) throws IOException {
        Pattern append = Pattern.compile("RPUSH\r\n\\$\\d+\r\n" + Pattern.quote(key) + "\r\n\\$\\d+\r\n(\\w+)\r\n");
        Set<String> values = new HashSet<>();
        for (String node : lostNodes) {
            Path lost = cluster.dataOf(node).resolve("store/lost");
            if (!Files.exists(lost)) {
                continue;
            }
            try (Stream<Path> files = Files.walk(lost, 2)) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".resp")).toList()) {
                    append.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                            .results()
                            .forEach(found -> values.add(found.group(1)));
                }
            }
        }
        return values;
    }

    private String anyOf(List<String> some) {
        return some.get(random.nextInt(some.size()));
    }

    private void pause(Duration max) {
        LockSupport.parkNanos(random.nextLong(max.toNanos()));
    }
}
