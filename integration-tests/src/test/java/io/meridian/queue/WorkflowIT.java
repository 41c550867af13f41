// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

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
    void sdkOptionsWorkAsItsGuidesDescribe() throws Exception {
        queue.runChecks("qstash-workflow-options.mjs", 13);
    }

    @Test
    @Tag("long")
    void failedRunsKeepLateResultsAndReportLongErrors() throws Exception {
        queue.runChecks("qstash-workflow-failures.mjs", 7);
    }

    @Test
    @Tag("long")
    void sdkTriggersCancelsListsAndRevivesRuns() throws Exception {
        queue.runChecks("qstash-workflow-admin.mjs", 17);
    }

    @Test
    @Tag("long")
    void runsFollowTheRulesOfMessages() throws Exception {
        queue.runChecks("qstash-workflow-rules.mjs", 10);
    }

    @Test
    @Tag("long")
    void nodeWithoutAReplicaReadsRowsAboveTheReplyLimit(@TempDir Path folder) throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us", "eu"), 1, 0, QueueFixture.SETTINGS + "\n")
                .with("limits: {reply-bytes: 1MiB}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            QueueClient far = new QueueClient(cluster.restUrl("eu-1"), LocalCluster.token("us"), "");
            Await.until("the group is at level 3", () -> far.get("/v2/keys").status() == 200);
            queue.receiver().respond(_ -> 500);
            String url = queue.receiver().url("/fails");

            // The report to the failure callback has the body as base64, and fails too.
            far.post("/v2/publish/" + url, "x".repeat(850_000), "Upstash-Retries", "0", "Upstash-Failure-Callback", url)
                    .ok();

            Await.until(
                    "both have failed",
                    () -> far.get("/v2/meridian/overview")
                                    .ok()
                                    .get("deadLetters")
                                    .asInt()
                            == 2);
            assertThat(far.get("/v2/dlq").ok().get("messages")).hasSize(2);
        }
    }
}
