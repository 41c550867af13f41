// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import io.meridian.queue.api.QueueEndpoint;
import io.meridian.queue.inspect.BulkActionEndpoints;
import io.meridian.queue.inspect.DeadLetterEndpoints;
import io.meridian.queue.inspect.MessageEndpoints;
import io.meridian.queue.inspect.OverviewEndpoint;
import io.meridian.queue.manage.ManageEndpoints;
import io.meridian.queue.publish.KeyEndpoints;
import io.meridian.queue.publish.PublishEndpoints;
import io.meridian.queue.schedule.ScheduleEndpoints;
import io.meridian.queue.workflow.WorkflowEndpoints;
import java.util.List;
import java.util.stream.Stream;

/** All endpoints of the QStash API. */
public final class QueueApi {
    private QueueApi() {}

    /** The first endpoint that matches a request handles it. */
    public static List<QueueEndpoint> endpoints() {
        return Stream.of(
                        // Publishing and signing keys.
                        PublishEndpoints.ALL,
                        KeyEndpoints.ALL,
                        // Workflows.
                        WorkflowEndpoints.ALL,
                        // Messages, dead letters and the log.
                        MessageEndpoints.ALL,
                        BulkActionEndpoints.ALL,
                        DeadLetterEndpoints.ALL,
                        OverviewEndpoint.ALL,
                        // Schedules, FIFO queues, flow control and URL groups.
                        ScheduleEndpoints.ALL,
                        ManageEndpoints.ALL)
                .flatMap(List::stream)
                .toList();
    }
}
