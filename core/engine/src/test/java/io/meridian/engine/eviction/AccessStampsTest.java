// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AccessStampsTest {
    private static final int HOUR = 3_600;

    private final AccessClock clock = new AccessClock();
    private final AccessStamps stamps = new AccessStamps(clock, 3);

    @Test
    void idleTimeIsAccurateToTheSecondForHours() {
        for (int used : new int[] {0, 1, 32_766, 32_767, 32_768, 1_000_000}) {
            clock.seconds(used);
            short stamp = stamps.next((short) 0, 1);

            for (int later : new int[] {0, 1, 59, HOUR, AccessStamps.IDLE_MAX}) {
                clock.seconds(used + later);
                assertThat(stamps.idleSeconds(stamp)).as("%d + %d", used, later).isEqualTo(later);
            }
        }
    }

    @Test
    void hourlyRefreshPreventsWrapAround() {
        clock.seconds(500_000);
        short stamp = stamps.next((short) 0, 1);

        for (int hours = 1; hours < 100; hours++) {
            clock.seconds(500_000 + hours * HOUR);
            stamp = stamps.refreshed(stamp);

            assertThat(stamps.idleSeconds(stamp)).isEqualTo(Math.min(hours * HOUR, AccessStamps.IDLE_MAX));
        }
    }

    @Test
    void anUnaccessedKeyIsIdleSinceStartup() {
        clock.seconds(40);

        assertThat(stamps.idleSeconds((short) 0)).isEqualTo(40);
        assertThat(stamps.decode((short) 0).isCounted()).isFalse();
    }

    @Test
    void theLfuCounterGrowsLogarithmicallyAndDecays() {
        TreeMap<Integer, EvictionPolicy> policies = new TreeMap<>();
        policies.put(3, EvictionPolicy.VOLATILE_LFU);
        clock.policies(EvictionPolicy.NOEVICTION, policies);
        clock.seconds(100 * 60);
        short stamp = 0;
        int[] after = new int[3];
        for (int i = 0; i < 100_000; i++) {
            stamp = stamps.next(stamp, i);
            if (i == 99 || i == 9_999 || i == 99_999) {
                after[i == 99 ? 0 : i == 9_999 ? 1 : 2] = stamps.frequency(stamp);
            }
        }

        // Redis reports 10, 49 and 142 for these.
        assertThat(after[0]).isBetween(6, 14);
        assertThat(after[1]).isBetween(40, 58);
        assertThat(after[2]).isBetween(125, 160);

        clock.seconds(110 * 60);
        assertThat(stamps.decode(stamp)).isEqualTo(new KeyAccess(600, after[2] - 10));
        for (int minutes = 120; minutes < 1_000; minutes += 60) {
            clock.seconds(minutes * 60);
            stamp = stamps.refreshed(stamp);
            assertThat(stamps.frequency(stamp)).isEqualTo(Math.max(0, after[2] - (minutes - 100)));
        }
    }

    @Test
    void changingThePolicyResetsTheStatistics() {
        clock.seconds(1_000);
        short used = stamps.next((short) 0, 1);
        clock.policies(EvictionPolicy.ALLKEYS_LFU, new TreeMap<>());

        short counted = stamps.refreshed(used);
        assertThat(stamps.frequency(counted)).isEqualTo(stamps.frequency(used));

        clock.policies(EvictionPolicy.ALLKEYS_LRU, new TreeMap<>());
        assertThat(stamps.refreshed(counted)).isZero();
    }
}
