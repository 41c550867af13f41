// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

import io.meridian.chaos.client.Answer;
import io.meridian.chaos.client.NodeClient;
import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Place;
import io.meridian.chaos.history.Recorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import redis.clients.jedis.exceptions.JedisException;

/** Runs clients in all regions, each with one thread, one connection and one operation at a time. */
public final class Workload {

    /**
     * The intensity of the workload.
     *
     * @param clientsPerRegion the number of clients in each region
     * @param pauseMax the longest pause between two operations of a client; the mean is half of it
     * @param replyTimeout how long half of the clients wait for a reply before the outcome is unknown. The others
     *     wait {@link #longReplyTimeout}, longer than any node pause, so that replies after a pause are checked too
     * @param activeKeys the number of registers, of counters and of lists in use at a time
     * @param usesPerKey the number of operations on a key before it is replaced
     * @param prefix of all keys and channels, so that several workloads can share a database
     */
    public record Settings(
            long seed,
            int clientsPerRegion,
            Duration pauseMax,
            Duration replyTimeout,
            int activeKeys,
            int usesPerKey,
            String prefix,
            Set<Usage> usages) {
        /** With all usages, and no prefix. */
        public Settings(
                long seed,
                int clientsPerRegion,
                Duration pauseMax,
                Duration replyTimeout,
                int activeKeys,
                int usesPerKey) {
            this(seed, clientsPerRegion, pauseMax, replyTimeout, activeKeys, usesPerKey, "", Set.of(Usage.values()));
        }
        /** The reply timeout of the other half of the clients. */
        Duration longReplyTimeout() {
            return replyTimeout.multipliedBy(5).dividedBy(2);
        }

        /** Multiplies the clients' pauses. */
        public Settings slowedDown(int factor) {
            return new Settings(
                    seed,
                    clientsPerRegion,
                    pauseMax.multipliedBy(factor),
                    replyTimeout,
                    activeKeys,
                    usesPerKey,
                    prefix,
                    usages);
        }

        public static Settings standard(long seed) {
            return new Settings(seed, 4, Duration.ofMillis(16), Duration.ofSeconds(3), 3, 600);
        }
    }

    private static final int FINAL_READ_TRIES = 9;
    private static final int CONSUMERS_PER_REGION = 2;
    private static final int POLLERS_PER_EDGE = 3;

    /** Half of the consumers use the reply timeout divided by this, and so disconnect while blocked. */
    private static final int SHORT_TIMEOUT_DIVISOR = 8;

    private final Connector connector;
    private final Recorder recorder;
    private final Settings settings;
    private final Keys keys;
    private final List<JobQueue> queues;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final Queue<String> problems = new ConcurrentLinkedQueue<>();
    private final List<WorkloadClient> clients = new ArrayList<>();
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    public Workload(Connector connector, Recorder recorder, Settings settings) {
        this.connector = connector;
        this.recorder = recorder;
        this.settings = settings;
        this.keys = Keys.of(settings);
        this.queues = uses(Usage.JOBS) ? JobQueue.all(settings.prefix()) : List.of();
    }

    private boolean uses(Usage usage) {
        return settings.usages().contains(usage);
    }

    /** Returns the activities that clients choose from. Duplicates raise an activity's weight. */
    private List<Activity> activities() {
        List<Activity> activities = new ArrayList<>();
        Stream.of(Usage.values())
                .filter(this::uses)
                .forEach(usage -> activities.addAll(
                        switch (usage) {
                            case SINGLE_CALLS -> Collections.nCopies(6, new SingleCalls(keys));
                            case TRANSACTIONS -> List.of(new Transactions(keys));
                            case PIPELINES -> List.of(new Pipelines(keys));
                            case EXPIRY -> Collections.nCopies(2, new ExpiringKeys());
                            case JOBS -> List.of(new Producers(queues));
                            case LOCKS -> List.of(new LockHolders());
                            case RATE_LIMITS -> List.of(new RateLimitedCalls());
                            case PUB_SUB -> List.of(new Publishers());
                            case BALANCED -> List.<Activity>of();
                        }));
        connector.builds().ifPresent(builds -> activities.add(new NewCommands(keys, builds)));
        if (!connector.edges().isEmpty()) {
            activities.addAll(Collections.nCopies(2, new Rereads(keys)));
        }
        return activities;
    }

    /** Starts every client. */
    public void start() {
        List<Activity> activities = activities();
        Map<String, List<String>> regions = connector.regions();
        for (String region : regions.keySet()) {
            for (int i = 0; i < settings.clientsPerRegion(); i++) {
                add(
                        region,
                        activities,
                        threads.size() % 2 == 0 ? settings.replyTimeout() : settings.longReplyTimeout());
            }
        }
        if (uses(Usage.JOBS)) {
            addConsumers(regions.keySet());
        }
        if (uses(Usage.BALANCED)) {
            regions.keySet().forEach(region -> add(region, List.of(new BalancedCalls(keys)), settings.replyTimeout()));
        }
        if (uses(Usage.PUB_SUB)) {
            regions.values().forEach(this::addSubscriber);
            connector.edges().forEach(edge -> addSubscriber(List.of(edge)));
        }
        for (int i = 0; i < POLLERS_PER_EDGE * connector.edges().size(); i++) {
            add(regions.keySet().iterator().next(), List.of(new Polling(keys)), settings.replyTimeout());
        }
        threads.forEach(Thread::start);
    }

    private void addConsumers(Set<String> regions) {
        Activity consumer = new Consumers(queues.subList(0, 1));
        for (String region : regions) {
            for (int i = 0; i < CONSUMERS_PER_REGION; i++) {
                boolean hasLongTimeout = i % 2 == 0;
                Duration timeout = hasLongTimeout
                        ? settings.longReplyTimeout()
                        : settings.replyTimeout().dividedBy(SHORT_TIMEOUT_DIVISOR);
                add(region, List.of(consumer), timeout);
                consumer = new Consumers(queues.subList(1, queues.size()));
            }
        }
    }

    private void add(String region, List<Activity> activities, Duration replyTimeout) {
        int process = threads.size();
        RoamingSession session = new RoamingSession(
                process, region, settings.prefix(), connector, recorder, replyTimeout, random(process));
        WorkloadClient client = new WorkloadClient(connector, session, activities, recorder, settings.pauseMax(), stop);
        clients.add(client);
        addThread(client::run);
    }

    private void addSubscriber(List<String> nodes) {
        int process = threads.size();
        Subscriber subscriber = new Subscriber(
                process, nodes, settings.prefix(), connector, recorder, settings.replyTimeout(), random(process), stop);
        subscribers.add(subscriber);
        addThread(subscriber::run);
    }

    private Random random(int process) {
        return new Random(settings.seed() * 31 + process);
    }

    private interface Client {
        void run() throws InterruptedException;
    }

    private void addThread(Client client) {
        threads.add(Thread.ofPlatform().name("client-" + threads.size()).unstarted(() -> run(client)));
    }

    private void run(Client client) {
        try {
            client.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            problems.add(Thread.currentThread().getName() + " stopped: " + e);
        }
    }

    /** Stops the clients, and waits for their current operations. */
    public void stop() throws InterruptedException {
        stop.countDown();
        // A client may first have to time out on connecting and on a reply.
        long timeout = settings.longReplyTimeout().toMillis() * 3;
        subscribers.forEach(Subscriber::disconnect);
        for (Thread thread : threads) {
            thread.join(timeout);
            if (thread.isAlive()) {
                problems.add(thread.getName() + " did not stop within " + timeout + " ms");
            }
        }
    }

    /** How often a session moved to a node that was behind its token. Call after {@link #stop}. */
    public int movesToLaggingNode() {
        return clients.stream().mapToInt(WorkloadClient::movesToLaggingNode).sum();
    }

    /** The number of operations that were acknowledged over REST. */
    public int restOperations() {
        return clients.stream().mapToInt(WorkloadClient::restOperations).sum();
    }

    /** Failures of the harness itself, which make the history unreliable. */
    public List<String> problems() {
        return List.copyOf(problems);
    }

    /**
     * Records a linearizable read of each counter, list and queue that was used. All clients must have stopped.
     *
     * <p>A failed read is retried a few times on the next voter.
     */
    public List<Operation> finalReads() {
        List<Operation> reads = new ArrayList<>();
        Random random = new Random(settings.seed());
        keys.counters().all().forEach(key -> reads.add(finalRead(new Call.Get(), key, random)));
        keys.lists().all().forEach(key -> reads.add(finalRead(new Call.ReadList(), key, random)));
        for (JobQueue queue : queues) {
            queue.finalReads().forEach(step -> reads.add(finalRead(step.call(), step.key(), random)));
        }
        return reads;
    }

    private Operation finalRead(Call call, String key, Random random) {
        List<String> voters = connector.voters();
        String failure = "";
        for (int i = 0; i < FINAL_READ_TRIES; i++) {
            String node = voters.get(i % voters.size());
            Place place = connector.placeOf(node);
            try (NodeClient client = connector.open(node, settings.replyTimeout(), random)) {
                client.level(Level.LINEARIZABLE);
                Recorder.Pending pending =
                        recorder.begin(threads.size(), "final", call, key, place, Level.LINEARIZABLE);
                Answer answer =
                        client.send(List.of(Exchange.command(call, key))).getFirst();
                Operation read = Exchange.complete(pending, call, answer);
                if (read.isOk()) {
                    return read;
                }
                failure = read.describe();
            } catch (JedisException e) {
                failure = String.valueOf(e.getMessage());
            }
        }
        throw new IllegalStateException(
                "no final read of " + key + " after " + FINAL_READ_TRIES + " tries: " + failure);
    }
}
