// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.Operator;
import io.meridian.chaos.fault.RecoveryException;
import io.meridian.chaos.history.Events;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.topics.check.Client;
import io.meridian.chaos.topics.check.Failover;
import io.meridian.chaos.topics.check.Read;
import io.meridian.chaos.topics.check.Send;
import io.meridian.chaos.topics.check.TopicAudit;
import io.meridian.chaos.topics.check.TopicChecks;
import io.meridian.chaos.topics.check.TopicHistory;
import io.meridian.chaos.topics.check.TopicProgress;
import io.meridian.chaos.workload.Loops;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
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
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The producers and consumers of one topic, in every region. The methods are the phases of a run, and throw
 * {@link RecoveryException} if the clients make no progress although there is no fault.
 */
public final class TopicWorkload implements AutoCloseable {
    /** Outlasts a member's session, which takes 45 s with KIP-848. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final int REPLICAS_DIFFER = 422;

    private final Topic topic;
    private final Path historyFile;
    private final List<String> regions;
    private final List<String> groups;
    private final Random random;
    private final Consumer<String> log;
    private final Loops producing;
    private final Loops consuming;
    private final List<TopicClient> producers = new ArrayList<>();
    private final List<TopicClient> consumers = new ArrayList<>();
    private final Set<String> readers = new HashSet<>();
    private final OffsetObserver admin;

    /** @param out the folder in which closing saves the history, under the topic's name */
    public TopicWorkload(KafkaClients clients, String name, long seed, Path out, Consumer<String> log) {
        this.topic = new Topic(name, clients, new Events());
        this.historyFile = out.resolve(name + ".jsonl");
        this.regions = List.copyOf(clients.cluster().layout().regions().keySet());
        this.groups = Stream.of(Client.Role.CLASSIC_MEMBER, Client.Role.KIP_848_MEMBER, Client.Role.TRANSACTIONAL)
                .flatMap(role -> regions.stream().map(region -> topic.groupOf(new Client(role, region))))
                .distinct()
                .toList();
        this.random = new Random(seed);
        this.log = log;
        this.producing = new Loops(random);
        this.consuming = new Loops(random);
        this.admin = new OffsetObserver(topic, regions.getFirst(), groups);
    }

    /** Multiplies the producers' pauses. Call it before {@link #start}. */
    public void slowDown(int factor) {
        producing.slowDown(factor);
    }

    /** Creates the topic in a cluster that is ready, and returns once every producer has had a record acknowledged. */
    public void start() {
        await("the topic is created", admin::createTopic);
        groups.forEach(group -> await(group + " has offsets", () -> admin.initializeOffsets(group)));
        for (String region : regions) {
            produce(50, new IdempotentProducer(topic, region, fork()));
            produce(200, new TransactionalProducer(topic, region, fork()));
            produce(200, new BridgeClient(topic, new Client(Client.Role.BRIDGE, region), fork()));
            read(Client.Role.ASSIGNED, region);
            read(Client.Role.CLASSIC_MEMBER, region);
            read(Client.Role.KIP_848_MEMBER, region);
            consume(300, new OffsetObserver(topic, region, groups));
        }
        awaitProducers(regions);
    }

    /** Waits until each producer of these regions has had a new record acknowledged. */
    public void awaitProducers(Collection<String> among) {
        long sinceNanos = System.nanoTime();
        awaitNone(() -> {
            Set<Client> waiting = among.stream()
                    .flatMap(region -> Stream.of(Client.Role.IDEMPOTENT, Client.Role.TRANSACTIONAL, Client.Role.BRIDGE)
                            .map(role -> new Client(role, region)))
                    .collect(Collectors.toCollection(HashSet::new));
            topic.events().all(Send.class).stream()
                    .filter(send -> send.outcome() == Outcome.OK && send.callNanos() > sinceNanos)
                    .forEach(send -> waiting.remove(send.client()));
            return waiting.stream().map(client -> client + " produces nothing").toList();
        });
    }

    /** The producers, consumers and groups that have got nothing done in these regions since then. */
    public List<String> stalledSince(long sinceNanos, Collection<String> among) {
        return TopicProgress.stalled(topic.events(), sinceNanos, among);
    }

    /** Tells the checks which losses to allow. */
    public void recordFailover(Failover failover) {
        topic.events().add(failover);
    }

    /** Stops the producers, lets the consumers read to the end, and checks the history. All faults must be healed. */
    public Map<String, Verdict> finish() throws InterruptedException {
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        List<String> problems = new ArrayList<>();
        try {
            awaitProducers(regions);
            // A short run on a busy machine may need longer for enough operations of each kind.
            awaitNone(() -> TopicChecks.missingOperations(regions, topic.events()));
            stop(producing, producers);
            drain();
            stop(consuming, consumers);
            groups.forEach(group -> await(group + " has offsets", () -> admin.observe(group)));
        } catch (RecoveryException stuck) {
            problems.add(String.valueOf(stuck.getMessage()));
        }
        problems.addAll(failures());
        verdicts.put("topic clients", Verdict.of(problems, "all resumed, and none failed"));
        if (!topic.events().all(TopicAudit.class).isEmpty()) {
            verdicts.putAll(TopicChecks.of(TopicHistory.of(regions, topic.events())));
            verdicts.put("topic segments", verifyReplicas());
        }
        return verdicts;
    }

    private void drain() {
        BridgeClient auditor = new BridgeClient(topic, new Client(Client.Role.SENTINEL, regions.getFirst()), fork());
        await("the sentinels are appended", () -> {
            Optional<TopicAudit> audit = auditor.audit();
            audit.ifPresent(topic.events()::add);
            return audit.isPresent();
        });
        List<Long> sentinels = topic.events().all(TopicAudit.class).getFirst().sentinels();
        log.accept("reading " + topic.name() + " up to the offsets " + sentinels);
        regions.forEach(region -> read(Client.Role.FINAL, region));
        awaitNone(() -> {
            Map<String, Long> finished = topic.events().all(Read.class).stream()
                    .filter(read -> read.offset() == sentinels.get(read.partition()))
                    .filter(read -> read.value().startsWith(Client.Role.SENTINEL.toString()))
                    .map(read -> Map.entry(read.client().reader(), read.partition()))
                    .distinct()
                    .collect(Collectors.groupingBy(Map.Entry::getKey, Collectors.counting()));
            return readers.stream()
                    .filter(reader -> finished.getOrDefault(reader, 0L) < Topic.PARTITIONS)
                    .map(reader -> reader + " does not reach the end")
                    .toList();
        });
    }

    /** Runs {@code admin verify}, which reads every replica's segments, until none is left to repair. */
    private Verdict verifyReplicas() {
        ProcessCluster cluster = topic.clients().cluster();
        Operator operator = new Operator(cluster, log);
        String node = cluster.layout().nodes().getFirst();
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        for (int run = random.nextInt(1 << 30);
                ;
                LockSupport.parkNanos(Duration.ofMillis(100).toNanos())) {
            Operator.Response response = operator.send(node, "verify?run=" + run);
            if (!response.rows().isEmpty()
                    && response.rows()
                            .valueStream()
                            .allMatch(row -> row.path("verdict").asText().equals("equal"))) {
                return new Verdict.Holds(response.rows().size() + " replicas are complete and equal");
            }
            if (response.status() == REPLICAS_DIFFER || System.nanoTime() - deadline > 0) {
                return new Verdict.Broken(response.toString());
            }
            run += response.isInProgress() ? 0 : 1;
        }
    }

    private void produce(long pauseMillis, TopicClient client) {
        producers.add(client);
        producing.repeat(pauseMillis, client::step);
    }

    private void read(Client.Role role, String region) {
        Client client = new Client(role, region);
        readers.add(client.reader());
        consume(role.isMember() ? 250 : 50, new TopicConsumer(topic, client, fork()));
    }

    private void consume(long pauseMillis, TopicClient client) {
        consumers.add(client);
        consuming.repeat(pauseMillis, client::step);
    }

    private Random fork() {
        return new Random(random.nextLong());
    }

    private List<String> failures() {
        return Stream.concat(producing.failures().stream(), consuming.failures().stream())
                .toList();
    }

    private void await(String what, BooleanSupplier condition) {
        awaitNone(() -> condition.getAsBoolean() ? List.of() : List.of("not yet: " + what));
    }

    private void awaitNone(Supplier<List<String>> obstacles) {
        List<String> left = new ArrayList<>();
        var _ = Await.holdsWithin(TIMEOUT, () -> {
            left.clear();
            left.addAll(obstacles.get());
            return left.isEmpty();
        });
        if (!left.isEmpty()) {
            throw new RecoveryException("after %s: %s; failed clients: %s".formatted(TIMEOUT, left, failures()));
        }
    }

    private static void stop(Loops loops, List<TopicClient> clients) throws InterruptedException {
        loops.stop();
        while (!clients.isEmpty()) {
            clients.removeLast().close();
        }
    }

    @Override
    public void close() throws IOException {
        try (admin) {
            stop(consuming, consumers);
            stop(producing, producers);
        } catch (RecoveryException stuck) {
            log.accept("while closing: " + stuck.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        topic.events().write(historyFile);
    }
}
