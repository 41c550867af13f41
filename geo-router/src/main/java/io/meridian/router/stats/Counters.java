// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Spec;
import io.meridian.engine.report.ScriptReport;
import io.meridian.router.audit.Audit;
import io.meridian.router.common.Environment;
import io.meridian.router.trace.Tracer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/** Counts a node's client activity since it started, for INFO and the metrics. Safe for any thread. */
public final class Counters {
    private final int commandCount;
    // For each event loop, its calls by spec id.
    private final List<AtomicLongArray> calls = new CopyOnWriteArrayList<>();
    private final LongAdder refusals = new LongAdder();
    private final LongAdder accepted = new LongAdder();
    private final LongAdder closed = new LongAdder();
    private final AtomicInteger blocked = new AtomicInteger();
    private final AtomicLongArray incidents = new AtomicLongArray(Incident.values().length);
    private final BlockedKeys blockedKeys = new BlockedKeys();
    private final CommandStats commandStats;
    private final Audit audit;
    private final Optional<Tracer> tracer;
    private final SlowLog slowLog = new SlowLog();
    private final HotKeyLog hotKeys;

    /** Creates counters for a node without an audit log or trace export. */
    public Counters(CommandTable commands, Environment environment) {
        this(commands, Audit.NONE, Optional.empty(), environment);
    }

    /** @param commands the node's command table */
    public Counters(CommandTable commands, Audit audit, Optional<Tracer> tracer, Environment environment) {
        this.hotKeys = new HotKeyLog(environment);
        this.audit = audit;
        this.tracer = tracer;
        this.commandCount = commands.commands().size();
        this.commandStats = new CommandStats(commands, this::calls);
    }

    /** Creates the call counts of an event loop, by spec id. Only that loop may write them. */
    AtomicLongArray newLoopCalls() {
        AtomicLongArray ofLoop = new AtomicLongArray(commandCount);
        calls.add(ofLoop);
        return ofLoop;
    }

    /** Counts a script's calls of one command. They appear only in {@link CommandStats}. */
    public void ranInScript(Spec command, ScriptReport.Count count) {
        commandStats.ranInScript(command, count);
    }

    /** Counts a command that was rejected before it ran; the command is empty if its name is unknown. */
    public void refused(Optional<Command> command, Reply.Failure error) {
        refusals.increment();
        commandStats.rejected(command.map(Command::spec), error);
    }

    /** Counts the reply of a command that ran, if it is an error. */
    public void answered(Spec command, Reply reply) {
        if (reply instanceof Reply.Failure error) {
            commandStats.failed(command, error);
        }
    }

    public CommandStats commandStats() {
        return commandStats;
    }

    public SlowLog slowLog() {
        return slowLog;
    }

    /** The audit log for administrative and denied actions. */
    public Audit audit() {
        return audit;
    }

    /** Empty if the node exports no traces. */
    public Optional<Tracer> tracer() {
        return tracer;
    }

    public HotKeyLog hotKeys() {
        return hotKeys;
    }

    /** Forgets what was recorded about a database that was removed. */
    public void forget(int database) {
        slowLog.forgetCommands(database);
        hotKeys.forget(database);
    }

    /** Whether every command must be timed, rather than a sample. */
    public boolean timesAll() {
        return slowLog.timesAll() || hotKeys.isAny();
    }

    /** Counts a client that blocks or unblocks. */
    public void blocked(boolean isBlocked) {
        var _ = blocked.addAndGet(isBlocked ? 1 : -1);
    }

    /** The number of blocked clients. */
    public int blocked() {
        return blocked.get();
    }

    public BlockedKeys blockedKeys() {
        return blockedKeys;
    }

    // The ordinal is only an index into this object's array.
    @SuppressWarnings("EnumOrdinal")
    public void count(Incident incident) {
        incidents.incrementAndGet(incident.ordinal());
    }

    // The ordinal is only an array index here too.
    @SuppressWarnings("EnumOrdinal")
    public long incidents(Incident incident) {
        return incidents.get(incident.ordinal());
    }

    /** Counts an accepted connection. */
    public void connected() {
        accepted.increment();
    }

    /** Counts the closing of an accepted connection. */
    public void disconnected() {
        closed.increment();
    }

    /** A command's number of calls, by spec id. */
    public long calls(int specId) {
        long sum = 0;
        for (AtomicLongArray ofLoop : calls) {
            sum += ofLoop.get(specId);
        }
        return sum;
    }

    /** The number of calls of all commands. */
    public long calls() {
        long sum = 0;
        for (AtomicLongArray ofLoop : calls) {
            for (int id = 0; id < commandCount; id++) {
                sum += ofLoop.get(id);
            }
        }
        return sum;
    }

    /** The number of commands that were rejected before they ran. */
    public long refusals() {
        return refusals.sum();
    }

    /** The number of connections accepted so far, excluding rejected ones. */
    public long accepted() {
        return accepted.sum();
    }

    /** The number of open connections. */
    public long connections() {
        // Read closed before accepted, so that concurrent connections cannot make the difference negative.
        long gone = closed.sum();
        return accepted.sum() - gone;
    }
}
