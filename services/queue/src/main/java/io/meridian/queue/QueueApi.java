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

/** All endpoints of the QStash API. */
public final class QueueApi {
    /** Related endpoints, under their heading in docs/reference/queue-api.md. */
    record Section(String title, List<QueueEndpoint> endpoints) {}

    static final List<Section> SECTIONS = List.of(
            new Section("Publishing", PublishEndpoints.ALL),
            new Section("Signing keys", KeyEndpoints.ALL),
            new Section("Workflows", WorkflowEndpoints.ALL),
            new Section("Messages and the event log", MessageEndpoints.ALL),
            new Section("Bulk actions", BulkActionEndpoints.ALL),
            new Section("Dead letters", DeadLetterEndpoints.ALL),
            new Section("Overview", OverviewEndpoint.ALL),
            new Section("Schedules", ScheduleEndpoints.ALL),
            new Section("FIFO queues, flow control, URL groups and pausing", ManageEndpoints.ALL));

    private QueueApi() {}

    /** The first endpoint that matches a request handles it. */
    public static List<QueueEndpoint> endpoints() {
        return SECTIONS.stream()
                .flatMap(section -> section.endpoints().stream())
                .toList();
    }
}
