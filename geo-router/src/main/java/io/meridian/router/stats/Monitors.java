// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.Use;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Spec;
import io.meridian.engine.report.ScriptReport;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.common.ClientState;
import io.meridian.router.common.Connection;
import io.meridian.router.common.Loop;
import io.meridian.router.common.NodeContext;
import io.meridian.router.common.RedactedArgs;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This node's MONITOR clients and {@link Tap}s, which see every command for their database, and any running
 * {@link TrafficSample}. Safe for any thread.
 */
public final class Monitors {
    /**
     * Limit (diagnostics): {@code MONITOR} lines waiting for an event loop | {WAITING_BYTES_MAX} per client | It is
     * disconnected
     *
     * <p>With more, the monitor would fall permanently behind.
     */
    private static final long WAITING_BYTES_MAX = 16L << 20;

    /** The maximum number of argument bytes in one line. */
    private static final int SHOWN_BYTES_MAX = 64 * 1024;

    /** Stands for the client's address in a command that a script ran. */
    public static final String SCRIPT = "lua";

    private final NodeContext context;
    // By database. The lists are immutable, and never empty.
    private final Map<Integer, List<Monitor>> monitors = new ConcurrentHashMap<>();
    private final Map<Integer, List<Tap>> taps = new ConcurrentHashMap<>();
    // The database of each client in MONITOR mode. Guarded by the monitor.
    private final IdentityHashMap<ClientState, Integer> databases = new IdentityHashMap<>();
    private final List<TrafficSample> samples = new CopyOnWriteArrayList<>();
    // Checked by every command. This is the only cost while there is no monitor.
    private volatile boolean isAny;

    private record Monitor(ClientState clientState, Loop loop, Connection connection, SharedBudget waitingBytes) {
        void show(Reply.Status line) {
            int bytes = line.text().length();
            int database = clientState.databaseId();
            if (!waitingBytes.acquire(database, bytes) || waitingBytes.used() > waitingBytes.bytesMax()) {
                waitingBytes.release(database, bytes);
                connection.kill();
                return;
            }
            loop.run(() -> {
                waitingBytes.release(database, bytes);
                connection.push(line);
            });
        }
    }

    public Monitors(NodeContext context) {
        this.context = context;
    }

    public boolean isAny() {
        return isAny;
    }

    /** Puts a client into MONITOR mode, unless it already is. */
    synchronized void add(ClientState clientState, Loop loop, Connection connection) {
        if (databases.putIfAbsent(clientState, clientState.databaseId()) == null) {
            List<Monitor> all = new ArrayList<>(of(clientState.databaseId()));
            all.add(new Monitor(
                    clientState,
                    loop,
                    connection,
                    new SharedBudget(context.budget(), Use.MESSAGES, WAITING_BYTES_MAX)));
            monitors.put(clientState.databaseId(), List.copyOf(all));
            isAny = true;
        }
    }

    public synchronized void remove(ClientState clientState) {
        Integer database = databases.remove(clientState);
        if (database != null) {
            List<Monitor> others = of(database).stream()
                    .filter(monitor -> monitor.clientState() != clientState)
                    .toList();
            monitors.compute(database, (_, _) -> others.isEmpty() ? null : others);
        }
        updateIsAny();
    }

    synchronized void add(TrafficSample sample) {
        samples.add(sample);
        isAny = true;
    }

    synchronized void remove(TrafficSample sample) {
        samples.remove(sample);
        updateIsAny();
    }

    /** Passes a database's commands to a tap, until it is detached. */
    public synchronized void attach(int database, Tap tap) {
        taps.put(
                database,
                Stream.concat(tapsOf(database).stream(), Stream.of(tap)).toList());
        isAny = true;
    }

    public synchronized void detach(int database, Tap tap) {
        List<Tap> others =
                tapsOf(database).stream().filter(other -> !other.equals(tap)).toList();
        taps.compute(database, (_, _) -> others.isEmpty() ? null : others);
        updateIsAny();
    }

    private void updateIsAny() {
        isAny = !monitors.isEmpty() || !samples.isEmpty() || !taps.isEmpty();
    }

    private List<Tap> tapsOf(int database) {
        return taps.getOrDefault(database, List.of());
    }

    /**
     * Shows an accepted command to the monitors of its database. As in Redis, admin commands are not shown.
     *
     * @param number the numbered database that the command runs on
     */
    public void record(ClientState from, int number, Spec command, Args args) {
        for (TrafficSample sample : samples) {
            sample.record(from, command, args);
        }
        if (monitors.containsKey(from.databaseId()) || taps.containsKey(from.databaseId())) {
            show(from, number, from.caller().address(), command, args);
        }
    }

    /** Whether the client's database has a monitor. */
    public boolean isMonitored(ClientState from) {
        return isAny
                && (monitors.containsKey(from.databaseId())
                        || tapsOf(from.databaseId()).stream().anyMatch(Tap::needsScriptCommands));
    }

    private List<Monitor> of(int database) {
        return monitors.getOrDefault(database, List.of());
    }

    /** Shows the commands that a script ran, with {@code lua} in place of the client's address. */
    public void ranInScript(ClientState from, ScriptReport report) {
        CommandTable commands = context.commands();
        for (ScriptReport.Line ran : report.lines()) {
            commands.find(ran.args())
                    .ifPresent(command -> show(from, ran.number(), SCRIPT, command.spec(), ran.args()));
        }
        if (report.omittedLines() > 0) {
            Args omitted = Args.of("... (" + report.omittedLines() + " more commands)");
            show(
                    from,
                    from.selected(),
                    SCRIPT,
                    commands.named("EVAL").orElseThrow().spec(),
                    omitted);
        }
    }

    private void show(ClientState from, int number, String address, Spec command, Args args) {
        if (command.has(Flag.ADMIN)) {
            return;
        }
        for (Tap tap : tapsOf(from.databaseId())) {
            tap.record(address, number, command, args);
        }
        Reply.@Nullable Status line = null;
        for (Monitor monitor : of(from.databaseId())) {
            if (monitor.clientState().sharesDatabaseWith(from)) {
                if (line == null) {
                    line = new Reply.Status(line(context.host().epochMicros(), number, address, command, args));
                }
                monitor.show(line);
            }
        }
    }

    /** A line as MONITOR shows it: {@code 1339518083.107412 [0 127.0.0.1:60866] "keys" "*"}. */
    static String line(long epochMicros, int number, String address, Spec command, Args args) {
        StringBuilder out = new StringBuilder(64 + args.byteCount())
                .append(String.format(Locale.ROOT, "%d.%06d", epochMicros / 1_000_000, epochMicros % 1_000_000))
                .append(" [")
                .append(number)
                .append(' ')
                .append(address)
                .append(']');
        int remaining = SHOWN_BYTES_MAX;
        for (int i = 0; i < args.count() && remaining > 0; i++) {
            Bytes arg = RedactedArgs.at(command, args, i);
            out.append(" \"");
            quote(arg.length() > remaining ? Bytes.of(RedactedArgs.truncate(arg, remaining)) : arg, out);
            out.append('"');
            // Count one more byte, so that empty arguments use up the limit too.
            remaining -= arg.length() + 1;
        }
        return out.toString();
    }

    /** Quotes a word as Redis does in sdscatrepr. */
    private static void quote(Bytes arg, StringBuilder out) {
        for (int i = 0; i < arg.length(); i++) {
            byte at = arg.at(i);
            switch (at) {
                case '\\', '"' -> out.append('\\').append((char) at);
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                case 7 -> out.append("\\a");
                case '\b' -> out.append("\\b");
                default -> {
                    if (at >= ' ' && at <= '~') {
                        out.append((char) at);
                    } else {
                        out.append("\\x").append(HexFormat.of().toHexDigits(at));
                    }
                }
            }
        }
    }
}
