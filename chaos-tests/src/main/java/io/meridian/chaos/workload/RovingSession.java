// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

import io.meridian.chaos.client.Answer;
import io.meridian.chaos.client.Line;
import io.meridian.chaos.cluster.Cluster;
import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Place;
import io.meridian.chaos.history.Recorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.exceptions.JedisException;

/**
 * A session of one client, which moves between nodes, regions and protocols with its token.
 *
 * <p>It ends, and another begins, only where no token of an acknowledged operation could be had.
 */
final class RovingSession {
    /**
     * A call on a key.
     *
     * @param command the words that are sent for it
     */
    record Step(Call call, String key, List<String> command) {
        /** A call with its usual command. */
        Step(Call call, String key) {
            this(call, key, Exchange.command(call, key));
        }
    }

    /** One connection in this many goes to any region, the others to the client's own. */
    private static final int CONNECTIONS_PER_TRAVEL = 4;

    /** One read in this many asks for the index of the state that it was shown. */
    private static final int READS_PER_INDEX = 3;

    private static final Duration PATIENT_SYNC = Duration.ofSeconds(1);
    private static final Duration HASTY_SYNC = Duration.ofMillis(1);

    private final int process;
    private final String region;
    private final Cluster cluster;
    private final Dialect dialect;
    private final Recorder recorder;
    private final Duration timeout;
    private final Random random;
    private final AtomicInteger movesAhead = new AtomicInteger();

    private final AtomicInteger overRest = new AtomicInteger();
    private int sessions = 1;
    private String token = "";
    private boolean isBeyondToken;
    private int written;
    private @Nullable Line line;
    private Place place;
    private Level level = Level.LINEARIZABLE;

    /**
     * Makes a session without a connection.
     *
     * @param process the number of its client
     * @param region the one that most of its nodes are in
     * @param timeout how long it waits for a reply
     */
    RovingSession(
            int process,
            String region,
            Cluster cluster,
            Dialect dialect,
            Recorder recorder,
            Duration timeout,
            Random random) {
        this.process = process;
        this.region = region;
        this.cluster = cluster;
        this.dialect = dialect;
        this.recorder = recorder;
        this.timeout = timeout;
        this.random = random;
        this.place = new Place(region, "");
    }

    /** Whether it has a connection, perhaps a new one to some node; false where that cannot be reached now. */
    boolean isConnected() {
        return line != null || connect();
    }

    private boolean connect() {
        List<String> nodes = random.nextInt(CONNECTIONS_PER_TRAVEL) == 0
                ? cluster.layout().nodes()
                : cluster.layout().nodesOf(region);
        String node = nodes.get(random.nextInt(nodes.size()));
        try {
            Line opened = dialect.open(cluster, node, timeout, random);
            line = opened;
            place = new Place(cluster.layout().regionOf(node), node);
            if (!token.isEmpty()) {
                // The first read must be as new with either patience: only the node's own care makes it so.
                Duration patience = random.nextBoolean() ? PATIENT_SYNC : HASTY_SYNC;
                if (!opened.sync(token, patience)) {
                    movesAhead.incrementAndGet();
                }
            }
            level = anyLevel();
            opened.level(level);
            return true;
        } catch (JedisException notNow) {
            disconnect();
            return false;
        }
    }

    /** How often the session came to a node that had applied less than it had seen; for any thread. */
    int movesAhead() {
        return movesAhead.get();
    }

    /** How many of its operations over REST were acknowledged; for any thread. */
    int overRest() {
        return overRest.get();
    }

    Random random() {
        return random;
    }

    /** A value that is unique in the whole workload. */
    String value() {
        written++;
        return process + "-" + written;
    }

    /** Goes on with reads at any level. */
    void chooseLevel() {
        level(anyLevel());
    }

    /** Goes on with reads at this level. */
    void level(Level chosen) {
        if (chosen != level) {
            line().level(chosen);
            level = chosen;
        }
    }

    private Level anyLevel() {
        int dice = random.nextInt(100);
        if (dice < 40) {
            return Level.LINEARIZABLE;
        }
        return dice < 80 ? Level.SESSION : Level.EVENTUAL;
    }

    /** Whether the present connection can watch keys. */
    boolean canWatch() {
        return line().hasMemory();
    }

    /** Sends a command that belongs to no recorded call; tells whether it was taken. */
    boolean isTaken(String... command) {
        return ask(command) instanceof Answer.Value;
    }

    /** The answer to a command that belongs to no recorded call. */
    Answer ask(String... command) {
        return line().send(List.of(List.of(command))).getFirst();
    }

    /** Makes these calls together, without waiting for replies in between, and records how each ended. */
    List<Operation> make(List<Step> steps) {
        List<Recorder.Pending> pending = new ArrayList<>();
        List<List<String>> commands = new ArrayList<>();
        for (Step step : steps) {
            pending.add(begin(step.call(), step.key()));
            commands.add(step.command());
        }
        List<Answer> answers = line().send(commands);
        List<Operation> ended = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            ended.add(Exchange.end(pending.get(i), steps.get(i).call(), answers.get(i)));
        }
        if (!line().hasMemory()) {
            overRest.addAndGet((int) ended.stream().filter(Operation::isOk).count());
        }
        keepToken(pending.getLast(), ended);
        return ended;
    }

    /** Writes a key if it has not changed since it was read, and watched. */
    Operation execute(Call.CompareAndSet call, String key) {
        Recorder.Pending pending = begin(call, key);
        // MULTI is sent alone: if it were refused, the commands behind it would not be queued.
        Answer begun = line().send(List.of(List.of("MULTI"))).getFirst();
        Answer answer = begun instanceof Answer.Value
                ? line().send(List.of(List.of("SET", key, call.value()), List.of("EXEC")))
                        .getLast()
                : begun;
        Operation ended = Exchange.end(pending, call, answer);
        keepToken(pending, List.of(ended));
        if (!ended.isOk() && !ended.result().equals(Exchange.ABORTED)) {
            // MULTI may still be open.
            disconnect();
        }
        return ended;
    }

    private Recorder.Pending begin(Call call, String key) {
        String session = sessions == 1 ? "s" + process : "s" + process + "." + sessions;
        Level promised = call.isRead() ? level : Level.LINEARIZABLE;
        return recorder.begin(process, session, call, key, place, promised);
    }

    /** Keeps the token. After an unknown outcome it disconnects: the next call might get the late reply. */
    private void keepToken(Recorder.Pending last, List<Operation> ended) {
        isBeyondToken |= ended.stream().anyMatch(Operation::isOk);
        if (ended.stream().anyMatch(Operation::isUnknown)) {
            disconnect();
        } else if (isBeyondToken) {
            Operation newest = ended.getLast();
            if (newest.isOk() && newest.isRead() && random.nextInt(READS_PER_INDEX) == 0) {
                last.at(line().lastShown());
            }
            token = line().token();
            isBeyondToken = false;
        }
    }

    private Line line() {
        Line open = line;
        if (open == null) {
            throw new IllegalStateException("not connected");
        }
        return open;
    }

    /** Leaves the node; the next connection continues the session with its token. */
    void disconnect() {
        if (isBeyondToken) {
            // No other node can be told what this session was promised last: the next connection begins a new one.
            sessions++;
            token = "";
            isBeyondToken = false;
        }
        Line open = line;
        line = null;
        if (open != null) {
            try {
                open.close();
            } catch (JedisException alreadyBroken) {
                // Nothing is lost: the operation has been recorded.
                place = new Place(region, "");
            }
        }
    }
}
