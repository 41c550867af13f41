// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.workflow;

import io.meridian.queue.api.QueueEndpoint;
import java.util.List;
import java.util.stream.Stream;

/** All routes of workflows, other than those for publishing. */
public final class WorkflowEndpoints {
    public static final List<QueueEndpoint> ALL = Stream.of(RunEndpoints.ALL, EventEndpoints.ALL, DeadRunEndpoints.ALL)
            .flatMap(List::stream)
            .toList();

    private WorkflowEndpoints() {}
}
