// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.time.NodeClock;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class TimekeeperTest {
    private static final long SECOND = 1_000_000;
    private static final long HOUR = 3_600 * SECOND;
    private static final long STARTED = 1_800_000_000 * SECOND;

    private long now = STARTED;
    private long slept;
    private final NodeClock own =
            new NodeClock(() -> (now - slept - STARTED) * 1_000, () -> Instant.EPOCH.plusMillis(now / 1_000));
    private final GroupClock group = new GroupClock(own);
    private final Timekeeper timekeeper = new Timekeeper(own, group, 3, 3);

    /** Two clocks that are briefly wrong on two occasions have not disagreed for the whole time in between. */
    @Test
    void aDoubtEndsWhenTooFewClocksAreKnown() {
        timekeeper.lead(0, 0, () -> {});
        timekeeper.checkClocks(new long[] {now, now});
        timekeeper.checkClocks(new long[] {now, now + HOUR, now + HOUR});
        now += Timekeeper.DOUBT_MICROS / 2;
        timekeeper.checkClocks(new long[] {now});
        now += Timekeeper.DOUBT_MICROS;

        timekeeper.checkClocks(new long[] {now, now + HOUR, now + HOUR});

        assertThat(group.micros()).isBetween(now - SECOND, now + SECOND);
    }

    /** Clock readings from while it was stalled are meaningless. */
    @Test
    void aDoubtEndsWhenTheLeaderStalled() {
        timekeeper.lead(0, 0, () -> {});
        timekeeper.checkClocks(new long[] {now, now});
        timekeeper.checkClocks(new long[] {now, now + HOUR, now + HOUR});
        now += 2 * Timekeeper.DOUBT_MICROS;

        timekeeper.checkClocks(new long[] {now, now + HOUR, now + HOUR});

        assertThat(group.micros()).isBetween(now - SECOND, now + SECOND);
    }

    /** Its monotonic clock stopped, so keys set in the first seconds would expire that much too early. */
    @Test
    void aResumedMachineLearnsTheTimeBeforeItLeads() {
        group.follow(now, 0);
        now += 600 * SECOND;
        slept = 600 * SECOND;
        boolean[] leads = {false};

        timekeeper.lead((now - 600 * SECOND) / 1_000, 0, () -> leads[0] = true);
        timekeeper.checkClocks(new long[] {now});
        assertThat(leads[0]).isFalse();

        // Sent during the suspend, and converted with a clock that had stopped.
        timekeeper.onPeerTime(now - 600 * SECOND, now - 600 * SECOND);
        assertThat(leads[0]).isFalse();

        timekeeper.onPeerTime(now, now);
        assertThat(leads[0]).isTrue();
        assertThat(group.micros()).isBetween(now - SECOND / 10, now + SECOND / 10);
    }

    /** A replica would return expired keys for as long as the answer was in transit. */
    @Test
    void anAnswerThatMayBeOldDoesNotSetTheClock() {
        group.follow(now - 5 * SECOND, 5 * SECOND);
        assertThat(group.isSet()).isFalse();

        group.follow(now - SECOND / 4, SECOND);
        assertThat(group.isSet()).isTrue();
        assertThat(group.isExact()).isFalse();
    }

    /** As on a node that is starved of CPU. */
    @Test
    void aLateAnswerIsNotMistakenForAWallClockThatIsAhead() {
        group.follow(now - 4 * SECOND, 5 * SECOND);
        now += GroupClock.LATE_TIMEOUT_MICROS;
        group.follow(now - 4 * SECOND, 5 * SECOND);
        assertThat(group.wallAheadMillis()).isZero();

        group.aheadMillis(60_000);
        assertThat(group.wallAheadMillis()).as("beyond the answer's delay").isEqualTo(59_000);

        group.follow(now, 0);
        assertThat(group.wallAheadMillis()).isEqualTo(60_000);
    }

    @Test
    void anAlwaysSlowNetworkEventuallySetsTheClock() {
        group.follow(now - 2 * SECOND, 2 * SECOND);
        now += GroupClock.LATE_TIMEOUT_MICROS;
        assertThat(group.isSet()).isFalse();

        group.follow(now - 2 * SECOND, 2 * SECOND);
        assertThat(group.isSet()).isTrue();
    }

    /** The monotonic clocks of the suspended machines did not count that time. */
    @Test
    void unanimousClocksAreTrustedImmediately() {
        timekeeper.lead(0, 0, () -> {});
        timekeeper.checkClocks(new long[] {now, now, now});

        timekeeper.checkClocks(new long[] {now + HOUR, now + HOUR, now + HOUR});

        assertThat(group.micros()).isBetween(now + HOUR - SECOND, now + HOUR + SECOND);
    }

    @Test
    void clocksThatCatchUpWithAGroupThatIsAheadExpireNoKeys() {
        timekeeper.lead(0, HOUR / 1_000, () -> {});
        timekeeper.checkClocks(new long[] {now - HOUR, now - HOUR});
        timekeeper.onPeerTime(now + SECOND / 4, now);

        timekeeper.checkClocks(new long[] {now, now, now});

        assertThat(group.micros()).isEqualTo(now);
        assertThat(group.aheadMillis()).isZero();
    }

    @Test
    void aLeadersSuspendThatOthersCountedIsCorrectedInAGroupThatIsAhead() {
        timekeeper.lead(0, HOUR / 1_000, () -> {});
        timekeeper.checkClocks(new long[] {now, now});
        now += 3 * SECOND;
        slept = 3 * SECOND;
        timekeeper.onPeerTime(now + HOUR, now);

        timekeeper.checkClocks(new long[] {now, now, now});

        assertThat(group.micros()).isEqualTo(now + HOUR);
        assertThat(group.aheadMillis()).isEqualTo(HOUR / 1_000);
    }

    /** That node has restarted and learned the leader's time, which is behind. */
    @Test
    void aNodeThatMissedTheSuspendDoesNotMaskOneThatCountedIt() {
        timekeeper.lead(0, HOUR / 1_000, () -> {});
        timekeeper.checkClocks(new long[] {now, now});
        now += 3 * SECOND;
        slept = 3 * SECOND;
        timekeeper.onPeerTime(now + HOUR, now);
        now += WallClocks.KNOWN_MICROS;
        timekeeper.onPeerTime(now + HOUR - slept, now);

        timekeeper.checkClocks(new long[] {now, now, now});

        assertThat(group.micros()).isEqualTo(now + HOUR);
    }

    @Test
    void ifASuspendAndAClockCatchUpCoincideOnlyTheSuspendCounts() {
        timekeeper.lead(0, 3_000, () -> {});
        timekeeper.checkClocks(new long[] {now - 3 * SECOND, now - 3 * SECOND});
        now += 4 * SECOND;
        slept = 4 * SECOND;
        timekeeper.onPeerTime(now, now);

        timekeeper.checkClocks(new long[] {now, now, now});

        assertThat(group.micros()).isEqualTo(now);
        assertThat(group.aheadMillis()).isZero();
    }

    /** On a busy machine the thread may stall between reading the clocks and using them. */
    @Test
    void aStallAfterReadingTheClocksDoesNotSetTheTimeBack() {
        timekeeper.lead(0, 0, () -> {});
        long[] shown = {now, now};
        long readAt = own.micros();
        now += 400_000;

        timekeeper.checkClocks(shown, readAt);

        assertThat(group.micros()).isEqualTo(now);
    }

    @Test
    void anOffsetThatWouldRefuseAMoveIsGoneWithinSeconds() {
        timekeeper.lead(0, 0, () -> {});
        timekeeper.checkClocks(new long[] {now, now});
        // The monotonic clock misses 0.4 s.
        now += 400_000;
        slept = 400_000;

        for (int tick = 0; tick < 100; tick++) {
            now += SECOND / 10;
            timekeeper.checkClocks(new long[] {now, now + 3_000, now - 2_000});
        }

        assertThat(group.micros()).isBetween(now - 50_000, now);
    }

    @Test
    void aFollowerThatIsAheadOfItsLeaderFallsBackWithinSeconds() {
        group.follow(now + 400_000, 0);

        for (int tick = 0; tick < 100; tick++) {
            long before = group.micros();
            now += SECOND / 10;
            group.follow(now - 1_000, 2_000);
            assertThat(group.micros()).isGreaterThan(before);
        }

        assertThat(group.micros()).isBetween(now, now + 55_000);
    }

    @Test
    void neitherOneWrongClockNorLateAnswersPullTheTimeQuickly() {
        timekeeper.lead(0, 0, () -> {});
        timekeeper.checkClocks(new long[] {now, now});
        GroupClock follower = new GroupClock(own);
        follower.follow(now, 0);

        for (int tick = 0; tick < 100; tick++) {
            now += SECOND / 10;
            timekeeper.checkClocks(new long[] {now + 400_000, now, now});
            follower.follow(now - 400_000, 400_000);
        }

        assertThat(group.micros()).isEqualTo(now);
        assertThat(follower.micros()).isBetween(now - 10_000, now);
    }

    @Test
    void aMajorityOfClocksIsTrustedOnceItHasAgreedForLong() {
        timekeeper.lead(0, 0, () -> {});
        timekeeper.checkClocks(new long[] {now, now});
        for (long since = 0; since <= Timekeeper.DOUBT_MICROS; since += SECOND / 2) {
            timekeeper.checkClocks(new long[] {now, now + HOUR, now + HOUR});
            now += SECOND / 2;
        }

        timekeeper.checkClocks(new long[] {now, now + HOUR, now + HOUR});

        assertThat(group.micros()).isBetween(now + HOUR - SECOND, now + HOUR + SECOND);
    }
}
