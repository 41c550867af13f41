// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow.model;

import io.meridian.engine.queue.model.Header;
import java.util.List;

/** The headers of the workflow protocol that both the engine and the API know. */
public final class WorkflowHeaders {
    public static final String RUN_ID = "Upstash-Workflow-RunId";
    public static final String CREATED_AT = "Upstash-Workflow-CreatedAt";

    /** The SDK takes a request without it for the start of a new run, or for a callback. */
    public static final String PROTOCOL = "Upstash-Workflow-Sdk-Version";

    public static final String UNKNOWN_SDK = "Upstash-Workflow-Unknown-Sdk";
    public static final String LABEL = "Upstash-Label";

    private WorkflowHeaders() {}

    /** The headers that name a run. */
    public static List<Header> of(String runId, long createdMillis) {
        return List.of(new Header(RUN_ID, runId), new Header(CREATED_AT, Long.toString(createdMillis)));
    }
}
