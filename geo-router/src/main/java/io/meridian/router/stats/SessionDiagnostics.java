// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.command.CommandDiagnostics;
import io.meridian.engine.command.HotKeys;
import io.meridian.engine.command.Spec;
import io.meridian.router.common.ClientContext;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * One session's access to MONITOR, SLOWLOG, LATENCY and HOTKEYS, limited to its database. Confined to the event loop.
 *
 * <p>LATENCY covers the whole node, so it is empty for a managed database.
 */
public record SessionDiagnostics(ClientContext client, Counters counters, Monitors monitors, BooleanSupplier isInExec)
        implements CommandDiagnostics {
    /** Redis' error for any command that would outlive its EXEC. */
    private static final Reply.Failure IN_EXEC =
            new Reply.Failure("ERR MONITOR isn't allowed for DENY BLOCKING client");

    private static final Reply.Failure NO_HOT_KEYS = new Reply.Failure(
            "ERR HOTKEYS is not available for a managed database, because it slows down all databases of the node");

    private boolean seesNode() {
        return !client.clientState().isManaged();
    }

    @Override
    public Reply monitor() {
        if (isInExec.getAsBoolean()) {
            return IN_EXEC;
        }
        monitors.add(client.clientState(), client.loop(), client.connection());
        client.clientState().monitor(true);
        return Reply.OK;
    }

    @Override
    public List<SlowCommand> slowCommands() {
        return counters.slowLog().commands(client.clientState().databaseId());
    }

    @Override
    public void resetSlowLog() {
        counters.slowLog().forgetCommands(client.clientState().databaseId());
    }

    @Override
    public long latencyThresholdMillis() {
        return seesNode() ? counters.slowLog().eventMillis() : 0;
    }

    @Override
    public List<LatencyEvents> latencyEvents() {
        return seesNode() ? counters.slowLog().events() : List.of();
    }

    @Override
    public int resetLatencyEvents(List<String> kinds) {
        return seesNode() ? counters.slowLog().forgetEvents(kinds) : 0;
    }

    @Override
    public boolean startHotKeys(HotKeys.Options wanted) {
        if (!seesNode()) {
            throw new CommandException(NO_HOT_KEYS);
        }
        return hotKeyLog()
                .start(
                        client.clientState().databaseId(),
                        wanted,
                        nowMillis(),
                        client.node().host().cpuTime());
    }

    @Override
    public boolean stopHotKeys() {
        return hotKeyLog().stop(client.clientState().databaseId(), nowMillis());
    }

    @Override
    public void resetHotKeys() {
        hotKeyLog().forget(client.clientState().databaseId());
    }

    @Override
    public Optional<HotKeys> hotKeys() {
        return hotKeyLog()
                .report(
                        client.clientState().databaseId(),
                        nowMillis(),
                        client.node().host().cpuTime());
    }

    private HotKeyLog hotKeyLog() {
        return counters.hotKeys();
    }

    private long nowMillis() {
        return client.node().host().epochMicros() / 1_000;
    }

    @Override
    public Optional<LatencyHistogram> histogramOf(Spec command) {
        return seesNode() ? counters.commandStats().timesOf(command) : Optional.empty();
    }
}
