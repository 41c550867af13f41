// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs workflows with the real SDK. */
class WorkflowIT {
    @RegisterExtension
    final QueueFixture queue = new QueueFixture();

    @Test
    void sdkRunsEveryKindOfStep() throws Exception {
        queue.runChecks("qstash-workflow.mjs", 6);
    }

    @Test
    @Tag("long")
    void sdkTriggersCancelsListsAndRevivesRuns() throws Exception {
        queue.runChecks("qstash-workflow-admin.mjs", 17);
    }
}
