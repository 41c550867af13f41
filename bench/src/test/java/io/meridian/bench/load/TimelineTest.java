// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class TimelineTest {
    @Test
    void interpolatesBetweenReadings() {
        Timeline timeline = new Timeline();
        timeline.add(0.5, 0);
        timeline.add(1.5, 100);
        timeline.add(2.5, 500);

        assertThat(timeline.requestsInSecond(1)).isEqualTo(50);
        assertThat(timeline.requestsInSecond(2)).isEqualTo(250);
        assertThat(timeline.secondsFor(200)).isEqualTo(1.75);
        assertThatThrownBy(() -> timeline.requestsInSecond(3)).isInstanceOf(IllegalArgumentException.class);
    }
}
