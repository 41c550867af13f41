// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.time.NodeClock;
import org.junit.jupiter.api.Test;

/** Two nodes start together. The probing one may be suspended, which stops its monotonic clock. */
final class ClockOffsetTest {
    private static final long SECOND = 1_000_000;

    private static NodeClock.Reading awake(long micros) {
        return new NodeClock.Reading(micros, 1_800_000_000 * SECOND + micros);
    }

    private static NodeClock.Reading after(NodeClock.Reading before, long awakeMicros, long asleepMicros) {
        return new NodeClock.Reading(before.micros() + awakeMicros, before.wallMicros() + awakeMicros + asleepMicros);
    }

    @Test
    void aQuickAnswerGivesTheOffset() {
        ClockOffset distance = ClockOffset.measure(null, awake(SECOND), awake(SECOND + 100), SECOND + 50);

        assertThat(distance.isExactAt(awake(SECOND + 100_000))).isTrue();
        assertThat(distance.remoteTime(2 * SECOND)).isEqualTo(2 * SECOND);
    }

    @Test
    void anAnswerThatSpansASuspendIsNotExact() {
        NodeClock.Reading asked = awake(SECOND);
        NodeClock.Reading heard = after(asked, 100, 2 * SECOND);

        // The other node answered immediately, and its clock has kept running since.
        ClockOffset distance = ClockOffset.measure(null, asked, heard, SECOND + 50);

        assertThat(distance.isExactAt(heard)).isFalse();
        long there = 3 * SECOND + 100;
        assertThat(there).isBetween(distance.remoteTimeMin(heard.micros()), distance.remoteTimeMax(heard.micros()));
    }

    @Test
    void aSuspendInvalidatesTheKnownOffset() {
        NodeClock.Reading heard = awake(SECOND + 100);
        ClockOffset known = ClockOffset.measure(null, awake(SECOND), heard, SECOND + 50);
        NodeClock.Reading woken = after(heard, 100, 2 * SECOND);

        assertThat(known.isExactAt(woken)).isFalse();

        ClockOffset measured = ClockOffset.measure(known, woken, after(woken, 100, 0), 3 * SECOND + 250);

        assertThat(measured.remoteTime(woken.micros())).isBetween(3 * SECOND + 150, 3 * SECOND + 250);
    }
}
