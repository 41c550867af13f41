// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import io.meridian.engine.Args;
import io.meridian.engine.command.CommandDiagnostics.LatencyEvents;
import io.meridian.engine.command.CommandDiagnostics.Sample;
import io.meridian.engine.command.CommandDiagnostics.SlowCommand;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Spec;
import io.meridian.router.common.ClientState;
import io.meridian.router.common.RedactedArgs;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * This node's slow commands (SLOWLOG) and latency events (LATENCY). CONFIG SET can change the thresholds at run time.
 * Safe for any thread.
 */
public final class SlowLog {
    /** Redis' default threshold and length. They always apply to managed databases. */
    public static final long DEFAULT_MICROS = 10_000;

    /**
     * Limit (diagnostics): {@code SLOWLOG} entries | {@code slowlog-max-len} per database ({DEFAULT_LENGTH} for a
     * managed one), {COMMANDS_MAX} in total | The oldest are dropped
     */
    public static final long DEFAULT_LENGTH = 128;

    /**
     * The limit for all databases together, regardless of their own limits. That is about 45 MB at most, or twice that
     * with the longest client names.
     */
    static final int COMMANDS_MAX = 10_000;

    /** The limit on bytes per argument, as in Redis (slowlog.h). */
    private static final int ARG_BYTES_MAX = 128;

    /** The number of one-second samples kept per event kind (latency.h). */
    private static final int SECONDS_MAX = 160;

    /**
     * Commands this slow are detected without timing every command. A lower threshold requires timing all of them,
     * which slows them down.
     */
    private static final long NOTICED_MICROS = 10_000;

    private final TreeMap<Integer, ArrayDeque<SlowCommand>> commands = new TreeMap<>();
    private final TreeMap<String, Kind> events = new TreeMap<>();
    // Those of the databases in the log that are managed.
    private final Set<Integer> managed = new HashSet<>();
    private int size;
    private long lastId = -1;
    private volatile long slowerThanMicros = DEFAULT_MICROS;
    private volatile long lengthMax = DEFAULT_LENGTH;
    private volatile long eventMillis;
    private volatile boolean timesAll;

    private static final class Kind {
        final ArrayDeque<Sample> samples = new ArrayDeque<>();
        long millisMax;
    }

    // ---------------------------------------------------------------- settings

    /** The logging threshold in microseconds. 0 logs every command, and a negative number none. */
    public long slowerThanMicros() {
        return slowerThanMicros;
    }

    public void slowerThanMicros(long micros) {
        slowerThanMicros = micros;
        updateTimesAll();
    }

    /** The threshold that applies to a database; negative if none of its commands is kept. */
    public long thresholdMicros(boolean isManaged) {
        if (isManaged) {
            return DEFAULT_MICROS;
        }
        return lengthMax > 0 ? slowerThanMicros : -1;
    }

    /** The number of commands kept per database. At most 10,000 are kept in total. */
    public long lengthMax() {
        return lengthMax;
    }

    public synchronized void lengthMax(long commandsMax) {
        lengthMax = commandsMax;
        commands.forEach(this::trim);
    }

    /** The threshold for latency events in milliseconds; 0 disables them. */
    public long eventMillis() {
        return eventMillis;
    }

    public void eventMillis(long millis) {
        eventMillis = millis;
        updateTimesAll();
    }

    private void updateTimesAll() {
        timesAll = (slowerThanMicros >= 0 && slowerThanMicros < NOTICED_MICROS)
                || (eventMillis > 0 && eventMillis < NOTICED_MICROS / 1_000);
    }

    /** Whether every command must be timed, because a threshold is low. */
    boolean timesAll() {
        return timesAll;
    }

    // ---------------------------------------------------------------- entries

    /** Whether a command with this run time should be {@link #add added}. */
    public boolean isSlow(long nanos, ClientState client) {
        long micros = nanos / 1_000;
        return isLogged(micros, client) || isEvent(micros);
    }

    private boolean isLogged(long micros, ClientState client) {
        return client.isManaged() ? micros >= DEFAULT_MICROS : slowerThanMicros >= 0 && micros >= slowerThanMicros;
    }

    private boolean isEvent(long micros) {
        return eventMillis > 0 && micros / 1_000 >= eventMillis;
    }

    /** Records a slow command in the log, as a latency event, or both. */
    public synchronized void add(
            int database, Spec command, Args line, long nanos, long epochSeconds, ClientState client) {
        long micros = nanos / 1_000;
        if (isEvent(micros)) {
            event(command.has(Flag.FAST) ? "fast-command" : "command", new Sample(epochSeconds, micros / 1_000));
        }
        if (isLogged(micros, client) && (lengthMax > 0 || client.isManaged())) {
            if (client.isManaged()) {
                managed.add(database);
            }
            ArrayDeque<SlowCommand> log = commands.computeIfAbsent(database, _ -> new ArrayDeque<>());
            log.addFirst(new SlowCommand(
                    ++lastId,
                    epochSeconds,
                    micros,
                    RedactedArgs.shortened(command, line, ARG_BYTES_MAX),
                    client.caller().address(),
                    client.name()));
            size++;
            trim(database, log);
            if (size > COMMANDS_MAX) {
                commands.values().stream()
                        .max(Comparator.comparingInt(ArrayDeque::size))
                        .orElseThrow()
                        .removeLast();
                size--;
            }
        }
    }

    private void trim(int database, ArrayDeque<SlowCommand> log) {
        while (log.size() > (managed.contains(database) ? DEFAULT_LENGTH : lengthMax)) {
            log.removeLast();
            size--;
        }
    }

    private void event(String kind, Sample sample) {
        Kind known = events.computeIfAbsent(kind, _ -> new Kind());
        known.millisMax = Math.max(known.millisMax, sample.millis());
        Sample last = known.samples.peekLast();
        if (last != null && last.epochSeconds() == sample.epochSeconds()) {
            if (last.millis() >= sample.millis()) {
                return;
            }
            known.samples.removeLast();
        }
        known.samples.addLast(sample);
        if (known.samples.size() > SECONDS_MAX) {
            known.samples.removeFirst();
        }
    }

    /** A database's slow commands, newest first. */
    public synchronized List<SlowCommand> commands(int database) {
        return List.copyOf(commands.getOrDefault(database, new ArrayDeque<>()));
    }

    /** Clears a database's slow commands. */
    public synchronized void forgetCommands(int database) {
        ArrayDeque<SlowCommand> log = commands.remove(database);
        managed.remove(database);
        size -= log == null ? 0 : log.size();
    }

    synchronized List<LatencyEvents> events() {
        return events.entrySet().stream()
                .map(kind -> new LatencyEvents(
                        kind.getKey(), List.copyOf(kind.getValue().samples), kind.getValue().millisMax))
                .toList();
    }

    /** Clears the events of these kinds, or of all kinds if the list is empty. Returns the number of kinds cleared. */
    synchronized int forgetEvents(List<String> kinds) {
        int before = events.size();
        if (kinds.isEmpty()) {
            events.clear();
        } else {
            kinds.forEach(events::remove);
        }
        return before - events.size();
    }
}
