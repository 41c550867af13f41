// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

final class TimekeeperTest {
    private static final long SECOND = 1_000_000;
    private static final long HOUR = 3_600 * SECOND;
    private static final long BEGUN = 1_800_000_000 * SECOND;

    private long now = BEGUN;
    private long slept;
    private final NodeClock own =
            new NodeClock(() -> (now - slept - BEGUN) * 1_000, () -> Instant.EPOCH.plusMillis(now / 1_000));
    private final GroupClock group = new GroupClock(own);
    private final Timekeeper timekeeper = new Timekeeper(own, group, 3, 3);

    /** Two clocks that are wrong for a moment, once and then once more, have not told so all the time between. */
    @Test
    void aDoubtEndsWhenTooFewClocksAreKnown() {
        timekeeper.lead(0, 0, () -> {});
        timekeeper.look(new long[] {now, now});
        timekeeper.look(new long[] {now, now + HOUR, now + HOUR});
        now += Timekeeper.DOUBT_MICROS / 2;
        timekeeper.look(new long[] {now});
        now += Timekeeper.DOUBT_MICROS;

        timekeeper.look(new long[] {now, now + HOUR, now + HOUR});

        assertThat(group.micros()).isBetween(now - SECOND, now + SECOND);
    }

    /** What it took for the clocks while it stood still tells nothing of them. */
    @Test
    void aDoubtEndsWhenTheLeaderStoodStill() {
        timekeeper.lead(0, 0, () -> {});
        timekeeper.look(new long[] {now, now});
        timekeeper.look(new long[] {now, now + HOUR, now + HOUR});
        now += 2 * Timekeeper.DOUBT_MICROS;

        timekeeper.look(new long[] {now, now + HOUR, now + HOUR});

        assertThat(group.micros()).isBetween(now - SECOND, now + SECOND);
    }

    /** Its monotonic clock stood still: keys set in the first seconds would end early by as much. */
    @Test
    void aMachineThatSleptHearsWhatTimeItIsBeforeItLeads() {
        group.follow(now, 0);
        now += 600 * SECOND;
        slept = 600 * SECOND;
        boolean[] leads = {false};

        timekeeper.lead((now - 600 * SECOND) / 1_000, 0, () -> leads[0] = true);
        timekeeper.look(new long[] {now});
        assertThat(leads[0]).isFalse();

        // Said while it slept, and reckoned by a clock that stood still.
        timekeeper.hear(now - 600 * SECOND, now - 600 * SECOND);
        assertThat(leads[0]).isFalse();

        timekeeper.hear(now, now);
        assertThat(leads[0]).isTrue();
        assertThat(group.micros()).isBetween(now - SECOND / 10, now + SECOND / 10);
    }

    /** A replica would show keys that have ended, for as long as the answer was on its way. */
    @Test
    void anAnswerThatMayBeOldDoesNotSetTheClock() {
        group.follow(now - 5 * SECOND, 5 * SECOND);
        assertThat(group.isSet()).isFalse();

        group.follow(now - SECOND / 4, SECOND);
        assertThat(group.isSet()).isTrue();
        assertThat(group.isExact()).isFalse();
    }

    @Test
    void aNetworkThatIsAlwaysSlowSetsTheClockInTheEnd() {
        group.follow(now - 2 * SECOND, 2 * SECOND);
        now += GroupClock.LATE_PATIENCE_MICROS;
        assertThat(group.isSet()).isFalse();

        group.follow(now - 2 * SECOND, 2 * SECOND);
        assertThat(group.isSet()).isTrue();
    }

    /** The monotonic clocks of machines that slept did not count it. */
    @Test
    void allClocksAreBelievedAtOnce() {
        timekeeper.lead(0, 0, () -> {});
        timekeeper.look(new long[] {now, now, now});

        timekeeper.look(new long[] {now + HOUR, now + HOUR, now + HOUR});

        assertThat(group.micros()).isBetween(now + HOUR - SECOND, now + HOUR + SECOND);
    }

    @Test
    void clocksThatCatchUpWithAGroupThatIsAheadEndNoKeys() {
        timekeeper.lead(0, HOUR / 1_000, () -> {});
        timekeeper.look(new long[] {now - HOUR, now - HOUR});
        timekeeper.hear(now + SECOND / 4, now);

        timekeeper.look(new long[] {now, now, now});

        assertThat(group.micros()).isEqualTo(now);
        assertThat(group.aheadMillis()).isZero();
    }

    @Test
    void aLeadersSleepThatOthersHaveCountedIsMadeUpForInAGroupThatIsAhead() {
        timekeeper.lead(0, HOUR / 1_000, () -> {});
        timekeeper.look(new long[] {now, now});
        now += 3 * SECOND;
        slept = 3 * SECOND;
        timekeeper.hear(now + HOUR, now);

        timekeeper.look(new long[] {now, now, now});

        assertThat(group.micros()).isEqualTo(now + HOUR);
        assertThat(group.aheadMillis()).isEqualTo(HOUR / 1_000);
    }

    /** That one has started anew, and has learned the leader's time, which is behind. */
    @Test
    void aNodeThatHasNotCountedTheSleepHidesNoneThatHas() {
        timekeeper.lead(0, HOUR / 1_000, () -> {});
        timekeeper.look(new long[] {now, now});
        now += 3 * SECOND;
        slept = 3 * SECOND;
        timekeeper.hear(now + HOUR, now);
        now += WallClocks.KNOWN_MICROS;
        timekeeper.hear(now + HOUR - slept, now);

        timekeeper.look(new long[] {now, now, now});

        assertThat(group.micros()).isEqualTo(now + HOUR);
    }

    @Test
    void ofASleepAndClocksThatCatchUpAtOnceOnlyTheSleepCounts() {
        timekeeper.lead(0, 3_000, () -> {});
        timekeeper.look(new long[] {now - 3 * SECOND, now - 3 * SECOND});
        now += 4 * SECOND;
        slept = 4 * SECOND;
        timekeeper.hear(now, now);

        timekeeper.look(new long[] {now, now, now});

        assertThat(group.micros()).isEqualTo(now);
        assertThat(group.aheadMillis()).isZero();
    }

    @Test
    void mostClocksAreBelievedOnceTheyHaveToldSoForLong() {
        timekeeper.lead(0, 0, () -> {});
        timekeeper.look(new long[] {now, now});
        for (long since = 0; since <= Timekeeper.DOUBT_MICROS; since += SECOND / 2) {
            timekeeper.look(new long[] {now, now + HOUR, now + HOUR});
            now += SECOND / 2;
        }

        timekeeper.look(new long[] {now, now + HOUR, now + HOUR});

        assertThat(group.micros()).isBetween(now + HOUR - SECOND, now + HOUR + SECOND);
    }
}
