// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

/**
 * The messages that share limits and a backlog: those with one flow-control key, or else those for one host.
 *
 * @param waiting how many messages are ready
 * @param turn its place among the lanes that can send now; 0 if it cannot
 * @param alarmMillis when its rate window ends while messages wait for that, or when it expires unused
 */
public record Lane(
        String name,
        FlowControl limits,
        Controls controls,
        Window window,
        long waiting,
        int active,
        long turn,
        long alarmMillis) {
    /** The prefix of the name of a flow-control key's lane. */
    public static final String FLOW = "f:";

    private static final String HOST = "h:";

    /** What an operator has set. A pinned limit ignores those of new messages. */
    public record Controls(boolean isPaused, boolean isParallelismPinned, boolean isRatePinned) {
        public static final Controls NONE = new Controls(false, false, false);
    }

    /** A fixed rate window, and how many requests have begun in it. */
    public record Window(long startMillis, int count) {}

    public static String nameOf(MessageSpec spec) {
        return spec.flowControl()
                .map(flow -> FLOW + flow.key())
                .orElseGet(() -> HOST + spec.target().hostAndPort());
    }

    /** The empty lane of a message. */
    public static Lane of(MessageSpec spec) {
        FlowControl limits = spec.flowControl().orElseGet(() -> new FlowControl("", 0, 0, 0));
        return new Lane(nameOf(spec), limits, Controls.NONE, new Window(0, 0), 0, 0, 0, 0);
    }

    public boolean isIdle() {
        return waiting == 0 && active == 0;
    }

    public long windowEndMillis() {
        return window.startMillis + limits.periodMillis();
    }

    /** The current window: the stored one, or a new one if that has ended. */
    public Window windowAt(long nowMillis) {
        return nowMillis < windowEndMillis() ? window : new Window(nowMillis, 0);
    }

    /** Moves a window to the present if it began while the clock was ahead. Its requests still count. */
    public Lane withWindowBegunBy(long nowMillis) {
        return window.startMillis > nowMillis ? with(new Window(nowMillis, window.count)) : this;
    }

    public Lane plus(int moreWaiting, int moreActive) {
        return new Lane(name, limits, controls, window, waiting + moreWaiting, active + moreActive, turn, alarmMillis);
    }

    public Lane with(FlowControl other) {
        return new Lane(name, other, controls, window, waiting, active, turn, alarmMillis);
    }

    public Lane with(Controls other) {
        return new Lane(name, limits, other, window, waiting, active, turn, alarmMillis);
    }

    public Lane with(Window other) {
        return new Lane(name, limits, controls, other, waiting, active, turn, alarmMillis);
    }

    public Lane scheduled(long newTurn, long newAlarmMillis) {
        return new Lane(name, limits, controls, window, waiting, active, newTurn, newAlarmMillis);
    }
}
