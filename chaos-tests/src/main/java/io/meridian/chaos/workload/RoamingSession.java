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
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.exceptions.JedisException;

/**
 * A client's session, which carries its token across nodes, regions and protocols.
 *
 * <p>A new session starts only on request, or if the token of an acknowledged operation could not be fetched.
 */
final class RoamingSession {
    /**
     * A call on a key.
     *
     * @param command the command that is sent for it
     */
    record Step(Call call, String key, List<String> command) {
        /** Creates a call with its default command. */
        Step(Call call, String key) {
            this(call, key, Exchange.command(call, key));
        }
    }

    /** One in this many connections goes to a random region, the rest to the client's own. */
    private static final int CONNECTIONS_PER_RANDOM_REGION = 4;

    /** If there are edges, one in this many connections still goes to a node of the cluster. */
    private static final int CONNECTIONS_PER_DIRECT = 4;

    /** One in this many reads asks for the index at which it was served. */
    private static final int READS_PER_INDEX = 3;

    private static final List<Level> LEVELS = List.of(Level.values());

    private static final Duration LONG_SYNC_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration SHORT_SYNC_TIMEOUT = Duration.ofMillis(1);

    private final int process;
    private final String region;
    private final String prefix;
    private final Connector connector;
    private final Recorder recorder;
    private final Duration timeout;
    private final Random random;
    private final AtomicInteger movesToLaggingNode = new AtomicInteger();

    private final AtomicInteger restOperations = new AtomicInteger();
    private int sessions = 1;
    private String token = "";
    private boolean isTokenStale;
    private int written;
    private @Nullable NodeClient client;
    private Place place;
    private Level level = Level.LINEARIZABLE;

    /**
     * Creates a session that is not connected yet.
     *
     * @param process the client's number
     * @param region the region that it usually connects to
     * @param prefix of all its keys and channels
     * @param timeout the reply timeout
     */
    RoamingSession(
            int process,
            String region,
            String prefix,
            Connector connector,
            Recorder recorder,
            Duration timeout,
            Random random) {
        this.process = process;
        this.region = region;
        this.prefix = prefix;
        this.connector = connector;
        this.recorder = recorder;
        this.timeout = timeout;
        this.random = random;
        this.place = new Place(region, "");
    }

    /** Connects to a random node if necessary; false if that node is unreachable. */
    boolean ensureConnected() {
        return client != null || connect(drawCandidates());
    }

    private List<String> drawCandidates() {
        if (!connector.edges().isEmpty() && random.nextInt(CONNECTIONS_PER_DIRECT) != 0) {
            return connector.edges();
        }
        return random.nextInt(CONNECTIONS_PER_RANDOM_REGION) == 0 ? connector.nodes() : nearNodes();
    }

    private List<String> nearNodes() {
        return Objects.requireNonNull(connector.regions().get(region));
    }

    /** Starts a new session without a token, at another node of the client's region if it has one. */
    boolean restartAtAnotherNode() {
        List<String> nodes = new ArrayList<>(nearNodes());
        if (nodes.size() > 1) {
            nodes.remove(place.node());
        }
        isTokenStale = true;
        disconnect();
        return connect(nodes);
    }

    private boolean connect(List<String> nodes) {
        String node = nodes.get(random.nextInt(nodes.size()));
        try {
            NodeClient opened = connector.open(node, timeout, random);
            client = opened;
            place = connector.placeOf(node);
            if (!token.isEmpty()) {
                // The first read must be fresh with either timeout. With the short one, only the node ensures that.
                Duration syncTimeout = random.nextBoolean() ? LONG_SYNC_TIMEOUT : SHORT_SYNC_TIMEOUT;
                if (!opened.sync(token, syncTimeout)) {
                    movesToLaggingNode.incrementAndGet();
                }
            }
            level = anyLevel();
            opened.level(level);
            return true;
        } catch (JedisException unavailable) {
            disconnect();
            return false;
        }
    }

    /** How often the session moved to a node that was behind its token. Thread-safe. */
    int movesToLaggingNode() {
        return movesToLaggingNode.get();
    }

    /** The number of its operations that were acknowledged over REST. Thread-safe. */
    int restOperations() {
        return restOperations.get();
    }

    Random random() {
        return random;
    }

    /** The key or channel with this name in the workload's part of the database. */
    String key(String name) {
        return prefix + name;
    }

    /** Returns a value that is unique in the whole workload. */
    String uniqueValue() {
        written++;
        return process + "-" + written;
    }

    /** Switches to a random consistency level. */
    void chooseLevel() {
        level(anyLevel());
    }

    /** Switches to this consistency level. */
    void level(Level chosen) {
        if (chosen != level) {
            client().level(chosen);
            level = chosen;
        }
    }

    private Level anyLevel() {
        return LEVELS.get(random.nextInt(LEVELS.size()));
    }

    /** Whether the current connection supports WATCH. */
    boolean canWatch() {
        return client().isStateful();
    }

    /** Sends a command that is not recorded in the history, and returns whether it succeeded. */
    boolean trySend(String... command) {
        return send(command) instanceof Answer.Value;
    }

    /** Sends a command that is not recorded in the history. */
    Answer send(String... command) {
        return client().send(List.of(List.of(command))).getFirst();
    }

    /** Sends these calls as a pipeline, and records their outcomes. */
    List<Operation> pipeline(List<Step> steps) {
        return pipeline(steps, true);
    }

    /**
     * Like {@link #pipeline(List)}, optionally without fetching the token afterwards.
     *
     * <p>Asking an edge for the token may involve its origin, which would hide an edge that loses track of the session.
     */
    List<Operation> pipeline(List<Step> steps, boolean fetchesToken) {
        List<Recorder.Pending> pending = new ArrayList<>();
        List<List<String>> commands = new ArrayList<>();
        for (Step step : steps) {
            pending.add(begin(step.call(), step.key()));
            commands.add(step.command());
        }
        List<Answer> answers = client().send(commands);
        List<Operation> completed = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            completed.add(Exchange.complete(pending.get(i), steps.get(i).call(), answers.get(i)));
        }
        if (!client().isStateful()) {
            restOperations.addAndGet(
                    (int) completed.stream().filter(Operation::isOk).count());
        }
        updateToken(pending.getLast(), completed, fetchesToken);
        return completed;
    }

    /** Writes a watched key, unless it has changed since it was read. */
    Operation execute(Call.CompareAndSet call, String key) {
        Recorder.Pending pending = begin(call, key);
        // Send MULTI alone: if it were rejected, the following commands would run outside the transaction.
        Answer multi = client().send(List.of(List.of("MULTI"))).getFirst();
        Answer answer = multi instanceof Answer.Value
                ? client().send(List.of(List.of("SET", key, call.value()), List.of("EXEC")))
                        .getLast()
                : multi;
        Operation completed = Exchange.complete(pending, call, answer);
        updateToken(pending, List.of(completed), true);
        if (!completed.isOk() && !completed.result().equals(Exchange.ABORTED)) {
            // MULTI may still be open.
            disconnect();
        }
        return completed;
    }

    private Recorder.Pending begin(Call call, String key) {
        String session = sessions == 1 ? "s" + process : "s" + process + "." + sessions;
        Level effectiveLevel = call.isRead() ? level : Level.LINEARIZABLE;
        return recorder.begin(process, session, call, key, place, effectiveLevel);
    }

    /** Updates the token. Disconnects after an unknown outcome, because the next call might get the late reply. */
    private void updateToken(Recorder.Pending last, List<Operation> completed, boolean fetchesToken) {
        isTokenStale |= completed.stream().anyMatch(Operation::isOk);
        if (completed.stream().anyMatch(Operation::isUnknown)) {
            disconnect();
        } else if (isTokenStale && fetchesToken) {
            Operation newest = completed.getLast();
            if (newest.isOk() && newest.isRead() && random.nextInt(READS_PER_INDEX) == 0) {
                last.recordPosition(client().lastReadPosition());
            }
            token = client().token();
            isTokenStale = false;
        }
    }

    private NodeClient client() {
        NodeClient open = client;
        if (open == null) {
            throw new IllegalStateException("not connected");
        }
        return open;
    }

    /** Disconnects. The next connection continues the session with its token. */
    void disconnect() {
        if (isTokenStale) {
            // The token misses the latest operation, so the next connection must start a new session.
            sessions++;
            token = "";
            isTokenStale = false;
        }
        NodeClient open = client;
        client = null;
        if (open != null) {
            try {
                open.close();
            } catch (JedisException alreadyBroken) {
                // Harmless: the operation is already recorded.
                place = new Place(region, "");
            }
        }
    }
}
