// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Messages, dead letters and the log, through the real SDK. */
class InspectIT {
    @RegisterExtension
    final QueueFixture queue = new QueueFixture();

    @Test
    void sdkReadsCancelsAndRetries() {
        queue.runChecks("qstash-inspect.mjs", 13);
    }
}
