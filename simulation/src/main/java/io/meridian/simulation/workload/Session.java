// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.workload;

import io.meridian.chaos.client.Answer;
import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.history.Place;
import io.meridian.chaos.history.Recorder;
import io.meridian.chaos.history.Result;
import io.meridian.simulation.check.History;
import io.meridian.simulation.check.Write;
import io.meridian.simulation.client.CommandClient;
import io.meridian.simulation.client.Http;
import io.meridian.simulation.client.RespClient;
import io.meridian.simulation.client.RestClient;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.plan.Clients;
import io.meridian.simulation.plan.Tuning;
import io.meridian.simulation.runtime.Scheduler;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A Redis client's connection to one database at one node, which records its calls in the history. */
final class Session implements AutoCloseable {
    private final Cluster cluster;
    private final Scheduler scheduler;
    private final History history;
    private final Database database;
    private final Machine node;
    private final CommandClient client;
    private final int number;
    private final Level level;
    private final String login;

    private final List<String> written = new ArrayList<>();
    private Answer last = new Answer.Value("OK");

    /** Whether the session is set up and outside a transaction. */
    private boolean isReady;

    Session(Cluster cluster, History history, Database database, Machine node, Level level, Duration timeout)
            throws ConnectException {
        this(cluster, history, database, node, level, timeout, database.token());
    }

    /** @param login the arguments of AUTH */
    Session(
            Cluster cluster,
            History history,
            Database database,
            Machine node,
            Level level,
            Duration timeout,
            String login)
            throws ConnectException {
        this(
                cluster,
                history,
                database,
                node,
                level,
                login,
                new RespClient(cluster.network(), node.address(Machine.RESP_PORT), timeout));
        if (call(("AUTH " + login).split(" ", -1)) instanceof Answer.Value) {
            var _ = call("MERIDIAN", "CONSISTENCY", level.setting());
        }
        isReady = isHealthy();
    }

    private Session(
            Cluster cluster,
            History history,
            Database database,
            Machine node,
            Level level,
            String login,
            CommandClient client) {
        this.login = login;
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
        this.history = history;
        this.database = database;
        this.node = node;
        this.level = level;
        this.number = history.nextSession();
        this.client = client;
    }

    /** A session whose commands and transactions are separate requests. Half of them have an idempotency key. */
    static Session overRest(
            Cluster cluster,
            History history,
            Database database,
            Machine node,
            Level level,
            Duration timeout,
            String token) {
        Supplier<List<String>> headers = () -> List.of(
                "Authorization: Bearer " + token,
                "Meridian-Consistency: " + level.setting(),
                (cluster.scheduler().random().nextBoolean() ? "Idempotency-Key: " : "X-Request-Id: ")
                        + history.nextSession());
        return new Session(
                cluster,
                history,
                database,
                node,
                level,
                token,
                new RestClient(new Http(cluster.network()), node.address(Machine.REST_PORT), headers, timeout));
    }

    /** See {@link Tuning#draw}. */
    int draw(String name, int bound, SplittableRandom random) {
        return cluster.tuning().draw(name, bound, random);
    }

    Answer call(String... words) {
        last = client.call(words);
        return last;
    }

    @Override
    public String toString() {
        return database + " at " + node;
    }

    /** Whether the last command has succeeded. */
    boolean isHealthy() {
        return last instanceof Answer.Value;
    }

    /** Whether the node has answered the last command. */
    boolean isAnswered() {
        return !(last instanceof Answer.Lost);
    }

    /** Like a real client, the session continues after a temporary refusal. */
    boolean isUsable() {
        return isHealthy() || (isReady && lastError().startsWith("TRYAGAIN"));
    }

    String lastError() {
        return switch (last) {
            case Answer.Refused(String error) -> error;
            case Answer.Lost(String reason) -> reason;
            case Answer.Nil _, Answer.Value _ -> "";
        };
    }

    /** Appends a new value to a list. */
    void append(String key, boolean isScript) {
        String value = history.nextValue();
        Recorder.Pending pending = begin(new Call.Append(value), key, Level.LINEARIZABLE);
        if (isScript) {
            write(Clients.KEYS, key, value, "EVAL", "return redis.call('RPUSH', KEYS[1], ARGV[1])", "1", key, value);
        } else {
            write(Clients.KEYS, key, value, "RPUSH", key, value);
        }
        var _ = complete(pending, length -> new Result.Count((Long) length));
    }

    /** Appends a new value in a script that then exceeds its memory, and must be rolled back. */
    void appendAndFail(String key) {
        appendWith("redis.call('RPUSH', KEYS[1], ARGV[1]) return string.rep('x', 1e8)", key);
    }

    /** Has a script append a new value to a key. Only the final contents check such a write. */
    void appendWith(String script, String key, String... arguments) {
        String value = history.nextValue();
        write(
                Clients.KEYS,
                key,
                value,
                Stream.concat(Stream.of("EVAL", script, "1", key, value), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    /** A script may only fail because a value is damaged on the node's disk, or the node is short of memory. */
    void requireNoScriptError() {
        if (lastError().contains("user_script")
                && Stream.of("MISCONF", "BUSY", "OOM").noneMatch(lastError()::contains)) {
            throw Invariant.VALUES.violated(this + " answers " + lastError());
        }
    }

    /** Whether a key with a TTL must last until then. */
    boolean keepsTtls() {
        return !mayEvict()
                && cluster.configuration().hasRightClocks()
                && history.breaksNanos().isEmpty();
    }

    boolean mayEvict() {
        return cluster.configuration().evicts();
    }

    /** Appends a new value to each list in one transaction. */
    void appendToAll(List<String> keys) {
        List<String> values = keys.stream().map(_ -> history.nextValue()).toList();
        isReady = false;
        var _ = call("MULTI");
        for (int i = 0; i < keys.size() && isHealthy(); i++) {
            var _ = call("RPUSH", keys.get(i), values.get(i));
        }
        if (!isHealthy()) {
            return;
        }
        long callNanos = scheduler.nowNanos();
        List<Recorder.Pending> pending = IntStream.range(0, keys.size())
                .mapToObj(i -> begin(new Call.Append(values.get(i)), keys.get(i), Level.LINEARIZABLE))
                .toList();
        exec();
        for (int i = 0; i < keys.size(); i++) {
            int position = i;
            record(Clients.KEYS, keys.get(i), values.get(i), callNanos);
            var _ = complete(pending.get(i), lengths -> new Result.Count((Long) ((List<?>) lengths).get(position)));
        }
        history.addTransaction(values);
    }

    /**
     * Appends to a list, publishes messages and adds records, in one transaction.
     *
     * <p>Sometimes one more command is malformed or must be refused, and then nothing may be applied.
     */
    void appendWithMessage(Receiver receiver, SplittableRandom random) {
        Map<String, Clients> kinds = new LinkedHashMap<>();
        List<List<String>> commands = new ArrayList<>();
        for (Clients kind : List.of(Clients.KEYS, Clients.QUEUE, Clients.TOPICS)) {
            for (int left = random.nextInt(1, 3); left > 0; left--) {
                String value = history.nextValue();
                kinds.put(value, kind);
                commands.add(
                        switch (kind) {
                            case QUEUE ->
                                List.of(
                                        "QUEUE.PUBLISH",
                                        receiver.url(Receiver.Answers.AT_ONCE),
                                        value,
                                        "RETRIES",
                                        "100");
                            case TOPICS -> List.of("TOPIC.ADD", Database.TOPIC, value);
                            default -> List.of("RPUSH", Database.RETRIED, value);
                        });
            }
        }
        switch (random.nextInt(16)) {
            case 0 -> commands.add(List.of("QUEUE.PUBLISH", "no-such-url-group", "refused"));
            case 1 -> commands.add(List.of("TOPIC.ADD", Database.TOPIC, "refused", "PARTITION", "7"));
            case 2 ->
                commands.add(
                        List.of("QUEUE.PUBLISH", receiver.url(Receiver.Answers.AT_ONCE), "refused", "RETRIES", "x"));
            case 3 -> commands.add(List.of("TOPIC.ADD", Database.TOPIC, "refused", "PARTITION", "x"));
            case 4 -> commands.add(List.of("QUEUE.PUBLISH", receiver.forbiddenUrl(), "refused"));
            case 5 -> commands.add(List.of("SET", "probe", "refused", "EX", "x"));
            default -> {}
        }
        isReady = false;
        Collections.shuffle(commands, random);
        commands.addFirst(List.of("MULTI"));
        for (List<String> command : commands) {
            if (!(call(command.toArray(String[]::new)) instanceof Answer.Value)) {
                return;
            }
        }
        long callNanos = scheduler.nowNanos();
        if (call("EXEC") instanceof Answer.Value(List<?> replies)
                && replies.stream().anyMatch(Answer.Refused.class::isInstance)) {
            throw Invariant.ACKNOWLEDGED_WRITES.violated(this + " applies a part of " + commands + ": " + replies);
        }
        kinds.forEach((value, kind) -> record(
                kind,
                kind == Clients.KEYS ? Database.RETRIED : kind == Clients.TOPICS ? Database.TOPIC : "",
                value,
                callNanos));
        history.addTransaction(List.copyOf(kinds.keySet()));
    }

    /** Appends a new value to the topic, and returns it. */
    String produce() {
        String value = history.nextValue();
        write(Clients.TOPICS, Database.TOPIC, value, "TOPIC.ADD", Database.TOPIC, value);
        return value;
    }

    private void write(Clients kind, String key, String value, String... command) {
        long callNanos = scheduler.nowNanos();
        var _ = call(command);
        record(kind, key, value, callNanos);
    }

    private void record(Clients kind, String key, String value, long callNanos) {
        written.add(value);
        history.addLogin(value, login);
        if (isHealthy() && history.isRevoked(login, callNanos) && !history.hasFailover()) {
            throw Invariant.REVOCATIONS.violated(this + " accepts " + value + " from the revoked login " + login);
        }
        history.add(new Write(
                database,
                kind,
                key,
                value,
                node.name(),
                callNanos,
                scheduler.nowNanos(),
                RespClient.outcomeOf(last),
                lastError()));
    }

    /** Waits until all other regions have the writes of this session. */
    void confirm(int otherRegions) {
        if (client instanceof RespClient
                && call("WAITAOF", "1", Integer.toString(otherRegions), "1500") instanceof Answer.Value(List<?> counts)
                && counts.getLast().equals((long) otherRegions)) {
            written.forEach(value -> history.confirm(value, otherRegions));
        }
    }

    /** Gets a string by itself, in a script, behind a write or in a transaction. */
    Answer get(String key, SplittableRandom random) {
        return switch (random.nextInt(4)) {
            case 2 -> {
                RespClient connection = (RespClient) client;
                connection.send("SET", "probe", "1");
                scheduler.delay(random.nextLong(TimeUnit.MILLISECONDS.toNanos(3)));
                connection.send("GET", key);
                last = connection.receive();
                last = last instanceof Answer.Lost ? last : connection.receive();
                yield last;
            }
            case 0 -> call("GET", key);
            case 1 -> call("EVAL_RO", "return redis.call('GET', KEYS[1])", "1", key);
            default -> {
                if (call("MULTI") instanceof Answer.Value
                        && call("GET", key) instanceof Answer.Value
                        && call("EXEC") instanceof Answer.Value(List<?> replies)) {
                    last = replies.getFirst() instanceof Answer other ? other : new Answer.Value(replies.getFirst());
                }
                yield last;
            }
        };
    }

    /** Appends and reads without waiting for the replies, so that the commands are in flight on different paths. */
    void pipeline(String key, SplittableRandom random) {
        if (!(client instanceof RespClient connection)) {
            return;
        }
        record Sent(Optional<String> value, long nanos, Recorder.Pending pending) {}
        List<Sent> all = new ArrayList<>();
        long gapNanos = TimeUnit.MILLISECONDS.toNanos(List.of(1, 5, 40, 120).get(random.nextInt(4)));
        int callsPerWrite = List.of(1, 2, 5, 100).get(random.nextInt(4));
        for (int left = random.nextInt(2, 9); left > 0; left--) {
            if ((all.isEmpty() && callsPerWrite < 5) || random.nextInt(callsPerWrite) == 0) {
                String value = history.nextValue();
                all.add(new Sent(
                        Optional.of(value),
                        scheduler.nowNanos(),
                        begin(new Call.Append(value), key, Level.LINEARIZABLE)));
                connection.send("RPUSH", key, value);
            } else {
                all.add(new Sent(Optional.empty(), scheduler.nowNanos(), begin(new Call.ReadList(), key, level)));
                // A script is a long read, which runs on another thread.
                connection.send(
                        random.nextInt(4) == 0
                                ? new String[] {"EVAL_RO", "return redis.call('LRANGE', KEYS[1], 0, -1)", "1", key}
                                : new String[] {"LRANGE", key, "0", "-1"});
            }
            scheduler.delay(random.nextLong(gapNanos));
        }
        List<Long> lengths = new ArrayList<>(List.of(0L));
        for (Sent sent : all) {
            last = last instanceof Answer.Lost ? last : connection.receive();
            sent.value().ifPresent(value -> record(Clients.KEYS, key, value, sent.nanos()));
            var _ = complete(
                    sent.pending(),
                    reply -> reply instanceof Long length ? new Result.Count(length) : elementsOf(reply));
            if (last instanceof Answer.Value(Object reply)) {
                long lengthMin = lengths.getLast() + (sent.value().isPresent() ? 1 : 0);
                lengths.add(reply instanceof Long length ? length : (long) ((List<?>) reply).size());
                if (lengths.getLast() < lengthMin && history.cutNanos(database) == Long.MAX_VALUE) {
                    throw Invariant.CONSISTENCY.violated(
                            this + " runs a pipeline out of order: " + key + " has the lengths " + lengths);
                }
            }
        }
    }

    /** Reads a list without recording that; empty after an error. */
    List<String> peek(String key) {
        return call("LRANGE", key, "0", "-1") instanceof Answer.Value(List<?> values)
                ? values.stream().map(String::valueOf).toList()
                : List.of();
    }

    Operation read(String key) {
        Recorder.Pending pending = begin(new Call.ReadList(), key, level);
        boolean isRevoked = history.isRevoked(login, scheduler.nowNanos());
        Runnable check = Database.MAIN_KEYS.contains(key) ? history.reads().beginRead(node, database, level) : () -> {};
        if (call("LRANGE", key, "0", "-1") instanceof Answer.Value) {
            check.run();
            if (isRevoked && level == Level.LINEARIZABLE && !history.hasFailover()) {
                throw Invariant.REVOCATIONS.violated(
                        this + " answers a linearizable read of the revoked login " + login);
            }
        }
        return complete(pending, Session::elementsOf);
    }

    /** Reads lists in one transaction, which must show each other transaction as a whole. */
    void readAll(List<String> keys) {
        isReady = false;
        var _ = call("MULTI");
        for (int i = 0; i < keys.size() && isHealthy(); i++) {
            var _ = call("LRANGE", keys.get(i), "0", "-1");
        }
        if (!isHealthy()) {
            return;
        }
        List<Recorder.Pending> pending =
                keys.stream().map(key -> begin(new Call.ReadList(), key, level)).toList();
        exec();
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < keys.size(); i++) {
            int position = i;
            if (complete(pending.get(i), lists -> elementsOf(((List<?>) lists).get(position)))
                            .result()
                    instanceof Result.Elements(List<String> values)) {
                seen.addAll(values);
            }
        }
        for (List<String> together : history.transactions()) {
            if (!Collections.disjoint(together, seen) && !seen.containsAll(together)) {
                throw Invariant.CONSISTENCY.violated(this + " reads a part of the transaction " + together);
            }
        }
    }

    /** Ends a transaction, which counts as refused if one of its commands is. */
    private void exec() {
        if (call("EXEC") instanceof Answer.Value(List<?> replies)) {
            replies.stream()
                    .filter(Answer.Refused.class::isInstance)
                    .findFirst()
                    .ifPresent(error -> last = (Answer) error);
        }
        isReady = isHealthy();
    }

    private static Result elementsOf(Object list) {
        return new Result.Elements(
                ((List<?>) list).stream().map(String::valueOf).toList());
    }

    private Recorder.Pending begin(Call call, String key, Level at) {
        return history.recorder()
                .begin(
                        number,
                        "s" + number,
                        call,
                        database.label() + "/" + key,
                        new Place(node.region(), node.name()),
                        at);
    }

    private Operation complete(Recorder.Pending pending, Function<Object, Result> result) {
        if (last instanceof Answer.Value(Object reply)) {
            return pending.ok(result.apply(reply), 0);
        }
        return RespClient.outcomeOf(last) == Outcome.FAIL ? pending.fail(lastError()) : pending.unknown(lastError());
    }

    @Override
    public void close() {
        client.close();
    }
}
