// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Schedules, FIFO queues, flow control and URL groups, through the JavaScript SDK. */
class QueueManagementIT {
    @RegisterExtension
    final QueueFixture queue = new QueueFixture();

    @Test
    void sdkManagesSchedulesQueuesFlowControlAndUrlGroups() {
        queue.runChecks("qstash-manage.mjs", 18);
    }
}
