// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class ClockOffsetCheckTest {
    @Test
    void reportsAnOffsetThatBlocksMoves() {
        assertThat(ClockOffsetCheck.findings(Map.of("us/0", 200L, "us/1", 0L, "eu/0", -200L)))
                .singleElement()
                .extracting(Finding::problem)
                .asString()
                .startsWith("the clock of group us/0 is 400 ms behind that of eu/0");
    }

    @Test
    void acceptsWhatAMoveAcceptsRegardlessOfTheNodesOwnClock() {
        assertThat(ClockOffsetCheck.findings(Map.of("us/0", 9_250L, "eu/0", 9_000L)))
                .isEmpty();
        assertThat(ClockOffsetCheck.findings(Map.of())).isEmpty();
    }
}
