// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class ArrivalsTest {
    private static final String PATH = "/trial-1";

    private final Arrivals arrivals = new Arrivals("http://127.0.0.1:1" + PATH, 2);

    private static String body(int number, long dueNanos) {
        String fields = number + " " + dueNanos + " ";
        return fields + "x".repeat(Load.BODY_BYTES - fields.length());
    }

    @Test
    void timesCountFromWhenAMessageWasDue() throws IOException {
        arrivals.record(PATH, body(1, 1_000_000), 3_000_000);
        arrivals.record(PATH, body(0, 1_000_000), 10_000_000);

        arrivals.requireEachOnce();
        assertThat(arrivals.lateMillis(0)).isEqualTo(2);
        assertThat(arrivals.lateMillis(99)).isEqualTo(9);
        assertThat(arrivals.longestPauseMillis()).isEqualTo(7);
        assertThat(arrivals.rateSince(0)).isEqualTo(200);
    }

    @Test
    void aDuplicateDoesNotMakeUpForAMissingMessage() {
        arrivals.record(PATH, body(0, 0), 1);
        arrivals.record(PATH, body(0, 0), 2);

        assertThatThrownBy(arrivals::requireEachOnce).hasMessage("1 messages are missing, and 1 were duplicated");
    }

    @Test
    void aWrongPathNumberOrBodyIsNotAnArrival() {
        arrivals.record("/trial-2", body(0, 0), 1);
        arrivals.record(PATH, body(2, 0), 1);
        arrivals.record(PATH, body(0, 0).substring(0, 100), 1);
        arrivals.record(PATH, body(0, 0).replace('x', 'y'), 1);
        arrivals.record(PATH, "", 1);

        assertThat(arrivals.missing()).isEqualTo(2);
        assertThatThrownBy(arrivals::requireIntact).hasMessage("5 deliveries had a wrong URL or body");
    }
}
