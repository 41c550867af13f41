// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Outcome;
import io.meridian.simulation.check.History;
import io.meridian.simulation.check.ReplicaWatch;
import io.meridian.simulation.check.Write;
import io.meridian.simulation.client.Http;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.cluster.Signals;
import io.meridian.simulation.operator.AnonymousClient;
import io.meridian.simulation.operator.Owner;
import io.meridian.simulation.plan.Action;
import io.meridian.simulation.plan.Clients;
import io.meridian.simulation.plan.Plan;
import io.meridian.simulation.runtime.Scheduler;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Runs the clients of all databases. They use any node, including those of a region that has been failed over. */
public final class Workload {
    /** Short, so that a client soon tries another node. Its write then has an unknown outcome. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final int CALLS_PER_SESSION_MAX = 30;
    private static final int ATTEMPTS_MAX = 4;
    private static final int BURST_INTERVAL_MILLIS_MAX = 6_000;
    private static final int CHECKS_MAX = 20;
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(15);

    private final Plan plan;
    private final Cluster cluster;
    private final Scheduler scheduler;
    private final History history;
    private final Owner owner;
    private final Signals signals;
    private final Pace pace;
    private final Receiver receiver;
    private final SplittableRandom random;
    private final Map<Database, Publisher> publishers = new LinkedHashMap<>();
    private final Map<Database, ConsumerGroup> consumers = new LinkedHashMap<>();
    private final Map<Database, List<Predicate<Session>>> checksAtEachNode = new LinkedHashMap<>();
    private final List<MixedClients> mixed = new ArrayList<>();
    private boolean isStopped;
    private int running;

    public Workload(Plan plan, Cluster cluster, History history, Owner owner, Signals signals) {
        this.plan = plan;
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
        this.history = history;
        this.owner = owner;
        this.signals = signals;
        this.pace = new Pace(scheduler, signals, plan.tuning().oneOf("calls per burst", List.of(0, 4, 8, 8, 14)));
        this.receiver = new Receiver(cluster);
        this.random = scheduler.random().split();
    }

    /** With a drawn tuning, only the database that most steps concern gets all clients, which saves real time. */
    public void start(List<Database> databases, ReplicaWatch replicas) {
        receiver.start();
        Database focus = databases.get(plan.focus());
        for (Database database : databases) {
            if (database.equals(focus) || plan.tuning().isStandard()) {
                plan.clients().forEach(kind -> start(database, kind));
            } else {
                repeat(database, Clients.KEYS, () -> runSession(database, anyLevel(), true, this::useKey));
            }
        }
        spawn(() -> {
            while (!scheduler.await(() -> isStopped, Duration.ofMillis(random.nextInt(BURST_INTERVAL_MILLIS_MAX)))) {
                signals.beginBurst();
            }
        });
        if (plan.clients().contains(Clients.MIXED)) {
            mixed.add(new MixedClients(cluster, history, replicas, focus, plan, pace));
            spawn(() -> mixed.getFirst().run(() -> isStopped));
        }
        if (plan.clients().contains(Clients.TENANTS)) {
            repeat(
                    databases.getFirst(),
                    Clients.TENANTS,
                    new Tenants(cluster, history, owner, databases, random)::createUseAndDelete);
        }
        if (plan.clients().contains(Clients.ANONYMOUS)) {
            new AnonymousClient(cluster, cluster.anyServing()).requireRefusals();
        }
    }

    private void start(Database database, Clients kind) {
        Consumer<Runnable> repeat = work -> repeat(database, kind, work);
        Consumer<Consumer<Session>> repeatSessions =
                call -> repeat.accept(() -> runSession(database, anyLevel(), kind != Clients.NUMBERED, call));
        switch (kind) {
            case KEYS -> {
                repeat.accept(() -> runSession(database, Level.LINEARIZABLE, false, this::useKey));
                repeatSessions.accept(this::useKey);
                repeatSessions.accept(this::useKey);
                repeat.accept(() -> appendWithRetries(database));
            }
            case TOPICS -> repeatSessions.accept(this::produce);
            case SEARCH -> {
                repeatSessions.accept(session -> Documents.use(session, history, random));
                repeatSessions.accept(session -> Documents.use(session, history, random));
                checksAtEachNode
                        .computeIfAbsent(database, _ -> new ArrayList<>())
                        .add(Documents::checkAll);
            }
            case TYPES -> {
                repeatSessions.accept(session -> Types.use(session, random));
                checksAtEachNode
                        .computeIfAbsent(database, _ -> new ArrayList<>())
                        .add(Types::checkAll);
            }
            case EXPIRY -> {
                repeatSessions.accept(session -> Expiries.use(session, random));
                repeat.accept(new ExpiryRace(cluster, history, database, random)::run);
                checksAtEachNode
                        .computeIfAbsent(database, _ -> new ArrayList<>())
                        .add(ExpiryRace::hasRemovedExpiredKeys);
            }
            case NUMBERED -> {
                repeatSessions.accept(session -> NumberedDatabases.use(session, random));
                checksAtEachNode
                        .computeIfAbsent(database, _ -> new ArrayList<>())
                        .add(NumberedDatabases::check);
            }
            case USERS ->
                repeat.accept(new Users(cluster, history, database, random, new ArrayDeque<>())::createAndRevoke);
            case LARGE_VALUE -> repeat.accept(() -> appendToLargeValue(database));
            case BALANCED -> {
                Balancer balancer = new Balancer(cluster, history, database, random);
                repeat.accept(balancer::appendAndRead);
                repeat.accept(balancer::appendAndRead);
            }
            case QUEUE -> repeat.accept(publisherOf(database)::publish);
            case SCHEDULE -> repeat.accept(publisherOf(database)::schedule);
            case OUTBOX -> repeatSessions.accept(session -> session.appendWithMessage(receiver, random));
            case CONSUMER_GROUP ->
                repeat.accept(
                        consumers.computeIfAbsent(database, _ -> new ConsumerGroup(cluster, history, database))
                                ::consumeAndCommit);
            case MIXED, EDGE, TENANTS, ANONYMOUS -> {}
        }
    }

    private Publisher publisherOf(Database database) {
        return publishers.computeIfAbsent(database, _ -> new Publisher(cluster, history, database, receiver, random));
    }

    private Level anyLevel() {
        return List.of(Level.SESSION, Level.SESSION, Level.BOUNDED, Level.LINEARIZABLE)
                .get(random.nextInt(4));
    }

    /** Reads a database of a healthy cluster. */
    public Contents read(Database database) {
        return Contents.read(
                cluster,
                history,
                database,
                plan.clients().contains(Clients.TOPICS) || plan.clients().contains(Clients.OUTBOX));
    }

    /** The messages that have been delivered, and those of a database that are dead letters for a reason. */
    public List<String> settledMessages(Database database) {
        return Stream.concat(
                        receiver.accepted().stream(),
                        Stream.ofNullable(publishers.get(database))
                                .filter(_ -> database.exists())
                                .flatMap(publisher -> publisher.deadLetters().stream()))
                .toList();
    }

    /** Runs the clients' own checks of a database that has recovered, and has these values. */
    public void check(Database database, List<String> values) {
        Optional.ofNullable(publishers.get(database))
                .ifPresent(publisher ->
                        publisher.requireDeliveries(cluster.configuration().hasRightClocks()));
        Optional.ofNullable(consumers.get(database)).ifPresent(consumer -> consumer.requireCommits(values));
        if (history.cutNanos(database) == Long.MAX_VALUE) {
            receiver.requireOneMessageEach(history.writesTo(database));
        }
        checkAtEachNode(database);
    }

    public void checkEpochs() {
        mixed.forEach(MixedClients::check);
    }

    /** Reads the types and searches the index at each member, and so in each replica. */
    public void checkAtEachNode(Database database) {
        for (Predicate<Session> check : checksAtEachNode.getOrDefault(database, List.of())) {
            for (Machine node : cluster.serving()) {
                Optional<String> error = Optional.of("");
                for (int attempt = 0; error.isPresent() && cluster.isMember(node); attempt++) {
                    if (attempt == CHECKS_MAX) {
                        throw Invariant.LIVENESS.violated(
                                database + " cannot be checked at " + node + ": " + error.get());
                    }
                    scheduler.sleep(attempt == 0 ? 0 : 1_000);
                    error = errorOf(check, database, node);
                }
            }
        }
    }

    private Optional<String> errorOf(Predicate<Session> check, Database database, Machine node) {
        try (Session session = new Session(cluster, history, database, node, Level.SESSION, CHECK_TIMEOUT)) {
            return session.isHealthy() && check.test(session) ? Optional.empty() : Optional.of(session.lastError());
        } catch (ConnectException down) {
            return Optional.of(String.valueOf(down.getMessage()));
        }
    }

    /** Returns once each client has recorded the outcome of its last call. */
    public void stop() {
        isStopped = true;
        while (running > 0) {
            scheduler.sleep(20);
        }
    }

    private void spawn(Runnable client) {
        running++;
        scheduler.spawn(scheduler.harness(), "client", () -> {
            client.run();
            running--;
        });
    }

    private void repeat(Database database, Clients kind, Runnable work) {
        int slowness = plan.tuning().oneOf("slowness of " + kind, List.of(1, 1, 2, 4));
        spawn(() -> {
            while (!isStopped) {
                if (isUsed(database)) {
                    work.run();
                }
                pace.pause((long) slowness * random.nextInt(100, 500));
            }
        });
    }

    private boolean isUsed(Database database) {
        return !isStopped && database.exists() && !database.isIdle(scheduler.nowNanos());
    }

    private void runSession(Database database, Level level, boolean mayUseRest, Consumer<Session> call) {
        boolean isGuest = plan.has(Action.REVOKE_USER)
                && random.nextBoolean()
                && (history.hasFailover() || !history.isRevoked(Owner.guestOf(database), scheduler.nowNanos()));
        String login = isGuest ? Owner.guestOf(database) : database.token();
        // A patient client gets the answers that a node gives after an election or a pause.
        Duration timeout =
                plan.tuning().isRarely("patient clients", 3) && random.nextBoolean() ? CHECK_TIMEOUT : TIMEOUT;
        Machine node = cluster.anyServing();
        // Requests without a session token need the strongest level.
        try (Session session = level == Level.LINEARIZABLE && !isGuest && mayUseRest && random.nextBoolean()
                ? Session.overRest(cluster, history, database, node, level, timeout, login)
                : new Session(cluster, history, database, node, level, timeout, login)) {
            for (int left = random.nextInt(CALLS_PER_SESSION_MAX);
                    left >= 0 && session.isUsable() && isUsed(database);
                    left--) {
                call.accept(session);
                // Half of the calls follow at once, while the work of the last one is still under way.
                pace.pause(random.nextBoolean() ? random.nextInt(3) : random.nextInt(400));
            }
            if (!isGuest && session.lastError().startsWith("WRONGPASS")) {
                var _ = owner.refresh();
            }
        } catch (ConnectException _) {
            // The node is down, and the next session tries another.
        }
    }

    private void useKey(Session session) {
        // Races are the more likely the fewer keys there are.
        boolean isHot = plan.tuning().isRarely("a hot key", 3) && random.nextInt(8) != 0;
        String key = Database.KEYS.get(isHot ? 0 : random.nextInt(Database.KEYS.size()));
        if (random.nextInt(60) == 0) {
            session.appendAndFail(key);
            return;
        }
        switch (session.draw("call of a list", 11, random)) {
            case 0, 1, 2 -> {
                var _ = session.read(key);
            }
            case 3 -> session.appendToAll(Database.MAIN_KEYS);
            case 4 -> session.readAll(Database.MAIN_KEYS);
            case 5, 6 -> session.pipeline(key, random);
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
                LargeValue.of(plan.tuning()).append(session);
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
}
