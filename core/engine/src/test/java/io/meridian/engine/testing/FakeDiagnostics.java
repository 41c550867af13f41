// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing;

import io.meridian.engine.Reply;
import io.meridian.engine.command.CommandDiagnostics;
import io.meridian.engine.command.CpuTime;
import io.meridian.engine.command.HotKeys;
import io.meridian.engine.command.Spec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Command diagnostics that a test fills in; initially empty. */
public final class FakeDiagnostics implements CommandDiagnostics {
    private final List<SlowCommand> slow = new ArrayList<>();
    private final List<LatencyEvents> events = new ArrayList<>();
    private final Map<String, LatencyHistogram> times = new TreeMap<>();
    private Optional<HotKeys> hotKeys = Optional.empty();
    private long eventMillis;

    /** Adds the newest slow log entry. */
    public void slow(SlowCommand command) {
        slow.addFirst(command);
    }

    public void event(LatencyEvents kind) {
        events.add(kind);
    }

    public void times(String command, LatencyHistogram taken) {
        times.put(command, taken);
    }

    public void eventMillis(long millis) {
        eventMillis = millis;
    }

    @Override
    public Reply monitor() {
        return new Reply.Status("monitor");
    }

    @Override
    public List<SlowCommand> slowCommands() {
        return slow;
    }

    @Override
    public void resetSlowLog() {
        slow.clear();
    }

    @Override
    public long latencyThresholdMillis() {
        return eventMillis;
    }

    @Override
    public List<LatencyEvents> latencyEvents() {
        return events;
    }

    @Override
    public int resetLatencyEvents(List<String> kinds) {
        int before = events.size();
        events.removeIf(kind -> kinds.isEmpty() || kinds.contains(kind.kind()));
        return before - events.size();
    }

    /** Sets the hot-key results; tracking stays active until it is stopped. */
    public void hotKeys(HotKeys results) {
        hotKeys = Optional.of(results);
    }

    @Override
    public boolean startHotKeys(HotKeys.Options wanted) {
        if (hotKeys.filter(HotKeys::isActive).isPresent()) {
            return false;
        }
        HotKeys.Usage none = new HotKeys.Usage(0, 0, List.of());
        hotKeys(new HotKeys(wanted, true, 1, 0, new CpuTime(0, 0), none, none));
        return true;
    }

    @Override
    public boolean stopHotKeys() {
        Optional<HotKeys> before = hotKeys.filter(HotKeys::isActive);
        before.ifPresent(now -> hotKeys(new HotKeys(
                now.options(), false, now.startMillis(), now.millis(), now.cpu(), now.time(), now.traffic())));
        return before.isPresent();
    }

    @Override
    public void resetHotKeys() {
        hotKeys = Optional.empty();
    }

    @Override
    public Optional<HotKeys> hotKeys() {
        return hotKeys;
    }

    @Override
    public Optional<LatencyHistogram> histogramOf(Spec command) {
        return Optional.ofNullable(times.get(command.name()));
    }
}
