// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Outcome;
import io.meridian.simulation.check.History;
import io.meridian.simulation.check.Write;
import io.meridian.simulation.client.Http;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.operator.Owner;
import io.meridian.simulation.plan.Clients;
import io.meridian.simulation.runtime.Scheduler;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Runs the clients of all databases. They use any node, including those of a region that has been failed over. */
public final class Workload {
    /** Short, so that a client soon tries another node. Its write then has an unknown outcome. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final int CALLS_PER_SESSION_MAX = 30;
    private static final int ATTEMPTS_MAX = 4;

    private final Cluster cluster;
    private final Scheduler scheduler;
    private final History history;
    private final Owner owner;
    private final Receiver receiver;
    private final SplittableRandom random;
    private boolean isStopped;
    private int running;

    public Workload(Cluster cluster, History history, Owner owner) {
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
        this.history = history;
        this.owner = owner;
        this.receiver = new Receiver(cluster);
        this.random = scheduler.random().split();
    }

    public Receiver receiver() {
        return receiver;
    }

    public void start(List<Database> databases, List<Clients> kinds) {
        receiver.start();
        for (Database database : databases) {
            for (Clients kind : kinds) {
                switch (kind) {
                    case KEYS -> {
                        repeat(database, () -> runSession(database, Level.LINEARIZABLE, this::useKey));
                        repeat(database, () -> runSession(database, Level.SESSION, this::useKey));
                        repeat(database, () -> appendWithRetries(database));
                    }
                    case TOPICS -> repeat(database, () -> runSession(database, Level.SESSION, this::produce));
                    case SEARCH ->
                        repeat(
                                database,
                                () -> runSession(
                                        database,
                                        random.nextBoolean() ? Level.SESSION : Level.LINEARIZABLE,
                                        session -> Documents.use(session, history, random)));
                    case LARGE_VALUE -> repeat(database, () -> appendToLargeValue(database));
                    case BALANCED -> {
                        Balancer balancer = new Balancer(cluster, history, database, random);
                        repeat(database, balancer::appendAndRead);
                        repeat(database, balancer::appendAndRead);
                    }
                    case QUEUE -> repeat(database, () -> publish(database));
                }
            }
        }
    }

    /** Returns once each client has recorded the outcome of its last call. */
    public void stop() {
        isStopped = true;
        while (running > 0) {
            scheduler.sleep(20);
        }
    }

    private void repeat(Database database, Runnable work) {
        running++;
        scheduler.spawn(scheduler.harness(), "client", () -> {
            while (!isStopped) {
                if (isUsed(database)) {
                    work.run();
                }
                scheduler.sleep(random.nextInt(100, 500));
            }
            running--;
        });
    }

    private boolean isUsed(Database database) {
        return !isStopped && database.exists() && !database.isIdle(scheduler.nowNanos());
    }

    private void runSession(Database database, Level level, Consumer<Session> call) {
        try (Session session = new Session(cluster, history, database, cluster.anyServing(), level, TIMEOUT)) {
            for (int left = random.nextInt(CALLS_PER_SESSION_MAX);
                    left >= 0 && session.isUsable() && isUsed(database);
                    left--) {
                call.accept(session);
                scheduler.sleep(random.nextInt(200));
            }
            if (session.lastError().startsWith("WRONGPASS")) {
                var _ = owner.refresh();
            }
        } catch (ConnectException _) {
            // The node is down, and the next session tries another.
        }
    }

    private void useKey(Session session) {
        String key = Database.KEYS.get(random.nextInt(Database.KEYS.size()));
        if (random.nextInt(60) == 0) {
            session.appendAndFail(key);
            return;
        }
        switch (random.nextInt(8)) {
            case 0, 1 -> {
                var _ = session.read(key);
            }
            case 2 ->
                session.appendToAll(Database.KEYS.stream()
                        .filter(name -> !name.startsWith(Database.PREFIX))
                        .toList());
            default -> {
                session.append(key, random.nextInt(5) == 0);
                maybeConfirm(session);
            }
        }
    }

    /** Seldom, because a move must copy the whole value again after each change. */
    private void appendToLargeValue(Database database) {
        boolean isWritten = false;
        try (Session session = new Session(cluster, history, database, cluster.anyServing(), Level.SESSION, TIMEOUT)) {
            if (session.isHealthy()) {
                LargeValue.append(session);
                isWritten = session.isHealthy();
            }
        } catch (ConnectException _) {
            // The node is down, and the next session tries another.
        }
        if (isWritten) {
            var _ = scheduler.await(() -> isStopped, Duration.ofMillis(random.nextInt(6_000)));
        }
    }

    private void produce(Session session) {
        var _ = session.produce();
        maybeConfirm(session);
    }

    private void maybeConfirm(Session session) {
        if (session.isHealthy() && random.nextInt(8) == 0) {
            session.confirm(cluster.regions().size() - 1);
        }
    }

    /** Repeats a request with the same idempotency key, at any node. */
    private void appendWithRetries(Database database) {
        String value = history.nextValue();
        long callNanos = scheduler.nowNanos();
        Outcome outcome = Outcome.FAIL;
        List<String> nodes = new ArrayList<>();
        List<String> responses = new ArrayList<>();
        for (int i = 0; i < ATTEMPTS_MAX && outcome != Outcome.OK && isUsed(database); i++) {
            Machine node = cluster.anyServing();
            Http.Response response = new Http(cluster.network())
                    .send(
                            node.address(Machine.REST_PORT),
                            "POST /",
                            List.of("Authorization: Bearer " + database.token(), "Idempotency-Key: " + value),
                            Http.json(List.of("RPUSH", Database.RETRIED, value)),
                            TIMEOUT);
            outcome = response.outcome() == Outcome.FAIL ? outcome : response.outcome();
            nodes.add(node.name());
            responses.add(response.toString());
        }
        history.add(new Write(
                database,
                Clients.KEYS,
                Database.RETRIED,
                value,
                nodes.toString(),
                callNanos,
                scheduler.nowNanos(),
                outcome,
                responses.toString()));
    }

    /** Some messages are delayed, so that they are in the queue during the steps. */
    private void publish(Database database) {
        Machine node = cluster.anyServing();
        String value = history.nextValue();
        long callNanos = scheduler.nowNanos();
        Http.Response response = new Http(cluster.network())
                .send(
                        node.address(Machine.REST_PORT),
                        "POST /v2/publish/" + receiver.url(),
                        List.of(
                                "Authorization: Bearer " + database.token(),
                                "Upstash-Delay: " + random.nextInt(4) + "s",
                                "Upstash-Retries: 100",
                                "Upstash-Retry-Delay: 1000"),
                        value,
                        TIMEOUT);
        history.add(new Write(
                database,
                Clients.QUEUE,
                "",
                value,
                node.name(),
                callNanos,
                scheduler.nowNanos(),
                response.outcome(),
                response.toString()));
    }
}
