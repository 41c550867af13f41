// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ActivityTest {
    private static final int SLOT = ActivityCounts.COMMANDS + 100;

    @Test
    void anIdleDatabaseReleasesItsCountersAndCountsAgainLater() {
        Activity activity = new Activity();
        activity.count(SLOT, 3);
        assertThat(activity.drain().at(SLOT)).isEqualTo(3);

        assertThat(activity.drain().isEmpty()).isTrue();
        assertThat(activity.drain().isEmpty()).isTrue();

        assertThat(activity.hasPages()).isFalse();
        activity.count(SLOT, 2);
        assertThat(activity.drain().at(SLOT)).isEqualTo(2);
    }
}
