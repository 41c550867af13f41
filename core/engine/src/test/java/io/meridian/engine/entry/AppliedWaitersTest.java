// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AppliedWaitersTest {
    // Chosen so that deadlines overflow.
    private static final long NOW = Long.MAX_VALUE - 1_000_000;

    private final AppliedWaiters waiters = new AppliedWaiters();
    private final List<String> ran = new ArrayList<>();

    private Runnable add(long index, String name) {
        return add(index, 60_000, name);
    }

    private Runnable add(long index, long timeoutMillis, String name) {
        return waiters.add(index, NOW, timeoutMillis, isApplied -> ran.add(isApplied ? name : name + " in vain"));
    }

    private void failOverdueAfter(long nanos) {
        waiters.failOverdue(NOW + nanos);
    }

    @Test
    void callbacksRunInIndexOrderAndNotEarly() {
        var _ = add(3, "three");
        var _ = add(2, "two");
        var _ = add(3, "three too");

        waiters.reached(1);
        assertThat(ran).isEmpty();
        waiters.reached(2);
        assertThat(ran).containsExactly("two");
        waiters.reached(5);
        assertThat(ran).containsExactly("two", "three", "three too");
        assertThat(waiters.size()).isZero();
    }

    @Test
    void anIndexIsNotReachedBeforeItsEffectsAreDelivered() {
        var _ = add(2, "two");
        var _ = add(3, "three");

        waiters.beginApply(3);
        waiters.reached(3);
        assertThat(ran).containsExactly("two");
        assertThat(waiters.deliveredIndex(3)).isEqualTo(2);

        waiters.effectsDelivered(3);
        assertThat(ran).containsExactly("two", "three");
        assertThat(waiters.deliveredIndex(3)).isEqualTo(3);
    }

    @Test
    void aCancelledCallbackNeverRunsAndIsReleased() {
        Runnable forgetFirst = add(1, "first");
        Runnable forgetSecond = add(2, "second");
        var _ = add(2, "third");

        forgetFirst.run();
        forgetSecond.run();
        forgetSecond.run();
        assertThat(waiters.size()).isEqualTo(1);

        waiters.reached(2);
        assertThat(ran).containsExactly("third");
        forgetFirst.run();
    }

    @Test
    void anOverdueCallbackFailsOnce() {
        var _ = add(1, 2, "patient");
        var _ = add(1, 1, "impatient");
        var _ = add(1, Long.MAX_VALUE, "for ever");

        failOverdueAfter(1_000_000);
        assertThat(ran).isEmpty();
        failOverdueAfter(1_000_001);
        assertThat(ran).containsExactly("impatient in vain");
        failOverdueAfter(3_600_000_000_000L);
        assertThat(ran).containsExactly("impatient in vain", "patient in vain");

        waiters.reached(1);
        assertThat(ran).endsWith("for ever").hasSize(3);
        assertThat(waiters.size()).isZero();
    }

    /** Otherwise a write that waits for a replica that is being removed from its node would never be answered. */
    @Test
    void closingFailsAllCallbacks() {
        AppliedWaiters closing = new AppliedWaiters();
        List<Boolean> heard = new ArrayList<>();
        var _ = closing.add(5, 0, 60_000, heard::add);

        closing.close();
        var _ = closing.add(6, 0, 60_000, heard::add);

        assertThat(heard).containsExactly(false, false);
    }
}
