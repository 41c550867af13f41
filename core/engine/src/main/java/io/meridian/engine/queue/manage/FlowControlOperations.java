// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.manage;

import io.meridian.engine.command.Replay;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.QueueTables;
import io.meridian.engine.queue.inspect.NamePage;
import io.meridian.engine.queue.model.FlowControl;
import io.meridian.engine.queue.model.Lane;
import io.meridian.engine.queue.model.Lane.Controls;
import io.meridian.engine.queue.model.QueueError;
import java.util.List;

/** The operations on flow-control keys. */
public final class FlowControlOperations {
    private FlowControlOperations() {}

    /** What a client sees of a key's lane, with the current rate window. */
    public record Status(FlowControl limits, Controls controls, Lane.Window window, long waiting, int active) {}

    /** Reads a key. */
    public record ReadFlowControl(String key) implements QueueOperation.Read<Status> {
        @Override
        public Status run(QueueState queue) {
            return current(queue, require(queue, key));
        }
    }

    /** See {@link NamePage}. A page may be empty although the list continues. */
    public record FlowControlPage(List<Status> lanes, String next) {}

    /** Reads the keys that sort after the given one and contain a text. */
    public record ListFlowControls(String after, String search) implements QueueOperation.Read<FlowControlPage> {
        @Override
        public FlowControlPage run(QueueState queue) {
            NamePage<Lane> page = NamePage.of(
                    queue.tables()
                            .ascending(
                                    QueueTables.LANES, Key.of(Lane.FLOW + after).next(), Key.ROOT.end())
                            .map(Tables.Row::value)
                            .takeWhile(lane -> lane.name().startsWith(Lane.FLOW)),
                    lane -> lane.limits().key(),
                    lane -> lane.name().length());
            return new FlowControlPage(
                    page.items().stream()
                            .filter(lane -> lane.limits().key().contains(search))
                            .map(lane -> current(queue, lane))
                            .toList(),
                    page.next());
        }
    }

    /** Pauses or resumes a key. */
    @Replay.As(Replay.REPLAYED)
    public record SetFlowControlPaused(String key, boolean isPaused) implements QueueOperation.Write<Status> {
        @Override
        public Status run(QueueState queue) {
            Lane lane = require(queue, key);
            Controls old = lane.controls();
            return save(queue, lane.with(new Controls(isPaused, old.isParallelismPinned(), old.isRatePinned())));
        }
    }

    /** Fixes the limits that are not 0, and begins a new window. The rate and its period are pinned together. */
    @Replay.As(Replay.REPLAYED)
    public record PinFlowControl(String key, int parallelism, int rate, long periodMillis)
            implements QueueOperation.Write<Status> {
        @Override
        public Status run(QueueState queue) {
            Lane lane = require(queue, key);
            FlowControl old = lane.limits();
            FlowControl limits = new FlowControl(
                    key,
                    parallelism > 0 ? parallelism : old.parallelism(),
                    rate > 0 ? rate : old.rate(),
                    periodMillis > 0 ? periodMillis : old.periodMillis());
            if (periodMillis > 0 && limits.rate() == 0) {
                throw QueueError.INVALID.because("a period needs a rate, and the key " + key + " has none");
            }
            Controls controls = new Controls(
                    lane.controls().isPaused(),
                    lane.controls().isParallelismPinned() || parallelism > 0,
                    lane.controls().isRatePinned() || rate > 0 || periodMillis > 0);
            return save(queue, lane.with(limits).with(controls).with(new Lane.Window(queue.nowMillis(), 0)));
        }
    }

    /** Lets the next message set a limit again. */
    @Replay.As(Replay.REPLAYED)
    public record UnpinFlowControl(String key, boolean parallelism, boolean rate)
            implements QueueOperation.Write<Status> {
        @Override
        public Status run(QueueState queue) {
            Lane lane = require(queue, key);
            Controls old = lane.controls();
            return save(
                    queue,
                    lane.with(new Controls(
                            old.isPaused(), old.isParallelismPinned() && !parallelism, old.isRatePinned() && !rate)));
        }
    }

    /** Begins a new rate window. */
    @Replay.As(Replay.MANUAL)
    public record ResetFlowControlRate(String key) implements QueueOperation.Write<Status> {
        @Override
        public Status run(QueueState queue) {
            return save(queue, require(queue, key).with(new Lane.Window(queue.nowMillis(), 0)));
        }
    }

    private static Lane require(QueueState queue, String key) {
        return queue.lanes()
                .find(Lane.FLOW + key)
                .orElseThrow(() -> QueueError.NOTFOUND.because("flow control key " + key + " not found"));
    }

    private static Status save(QueueState queue, Lane lane) {
        queue.lanes().save(lane);
        return current(queue, lane);
    }

    private static Status current(QueueState queue, Lane lane) {
        return new Status(
                lane.limits(), lane.controls(), lane.windowAt(queue.nowMillis()), lane.waiting(), lane.active());
    }
}
