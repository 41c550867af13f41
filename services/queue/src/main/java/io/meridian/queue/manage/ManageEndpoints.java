// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.manage;

import io.meridian.engine.queue.manage.QueueServiceOperations.SetQueuePaused;
import io.meridian.http.Response;
import io.meridian.queue.api.QueueCall;
import io.meridian.queue.api.QueueEndpoint;
import io.meridian.queue.json.Json;
import io.meridian.queue.paging.Parameters;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Lists this package's endpoints, and has those for a database's queue as a whole. */
public final class ManageEndpoints {
    public static final List<QueueEndpoint> ALL = Stream.of(
                    FifoQueueEndpoints.ALL,
                    FlowControlEndpoints.ALL,
                    UrlGroupEndpoints.ALL,
                    List.of(
                            QueueEndpoint.post(
                                    "/v2/meridian/pause",
                                    "Stops all deliveries and ticks of the database. Publishing still works.",
                                    call -> setPaused(call, true)),
                            QueueEndpoint.post(
                                    "/v2/meridian/resume",
                                    "Resumes the deliveries and ticks of the database, also after a restore.",
                                    call -> setPaused(call, false))))
            .flatMap(List::stream)
            .toList();

    private ManageEndpoints() {}

    private static Response setPaused(QueueCall call, boolean isPaused) {
        // Somebody who names a queue or a key here must not pause everything.
        var _ = Parameters.of(call.request(), Set.of());
        return Json.ok(Json.object().put("paused", call.run(new SetQueuePaused(isPaused))));
    }
}
