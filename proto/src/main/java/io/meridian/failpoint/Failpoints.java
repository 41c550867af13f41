// SPDX-License-Identifier: Apache-2.0
package io.meridian.failpoint;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The failpoints of one node. Thread-safe.
 *
 * <p>Only code in the same process can arm one: there is no setting or command for it. Passing a failpoint that is not
 * armed costs one lookup in an empty map.
 */
public final class Failpoints {
    private final Map<Failpoint, Runnable> actions = new ConcurrentHashMap<>();

    /** Runs the failpoint's action on the calling thread, if it is armed; returns whether it is. */
    public boolean reach(Failpoint point) {
        Runnable action = actions.get(point);
        if (action != null) {
            action.run();
        }
        return action != null;
    }

    /** Arms a failpoint with an action, which may block or throw. It replaces an earlier one. */
    public void arm(Failpoint point, Runnable action) {
        actions.put(point, action);
    }

    /** Arms a failpoint that needs no action. */
    public void arm(Failpoint point) {
        arm(point, () -> {});
    }

    public void disarm(Failpoint point) {
        actions.remove(point);
    }
}
