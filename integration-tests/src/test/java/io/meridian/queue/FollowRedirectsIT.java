// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Tenants;
import io.meridian.server.node.StartException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The feature level of the option to follow redirects. No message here becomes due. */
class FollowRedirectsIT {
    private static final String NODE = "us-1";
    private static final String URL = "http://127.0.0.1:9/";
    private static final String FOLLOW = "Upstash-Follow-Redirects";
    private static final String DELAY = "Upstash-Delay";
    private static final String CRON = "Upstash-Cron";
    private static final String COMMAND = "QUEUE.PUBLISH " + URL + " job DELAY 1d FOLLOWREDIRECTS true";
    private static final String BATCH = """
            [{"destination": "%s", "headers": {"Upstash-Delay": "1d", "Upstash-Follow-Redirects": "true"}}]""".formatted(URL);

    @TempDir
    Path folder;

    private LocalCluster startAt(int level) throws StartException {
        String settings = "queue: {destinations: {allow: '127.0.0.0/8, no-public'}}\nraft: {level-max: " + level + "}";
        return LocalCluster.start(ClusterPlan.oneRegion(1).with(settings), folder);
    }

    private static QueueClient queueOf(LocalCluster cluster) {
        return QueueClient.of(cluster, NODE, new Tenants(cluster).create(NODE, "jobs"));
    }

    @Test
    void theOptionIsRefusedBelowLevel4() throws Exception {
        try (LocalCluster cluster = startAt(3);
                Client redis = cluster.client(NODE)) {
            QueueClient queue = queueOf(cluster);

            queue.post("/v2/publish/" + URL, "", DELAY, "1d").ok();
            queue.post("/v2/publish/" + URL, "", DELAY, "1d", FOLLOW, "false").fails(503, "level 4");
            queue.post(
                            "/v2/publish/" + URL,
                            "",
                            DELAY,
                            "1d",
                            "Upstash-Callback",
                            URL,
                            "Upstash-Callback-Follow-Redirects",
                            "true")
                    .fails(503, "level 4");
            queue.post("/v2/batch", BATCH).fails(503, "level 4");
            queue.post("/v2/schedules/" + URL, "", CRON, "0 0 1 1 *", DELAY, "1d", FOLLOW, "true")
                    .fails(503, "level 4");
            assertThat(redis.run(COMMAND)).contains("level 4");
        }
    }

    @Test
    void messagesAndSchedulesShowTheOptionApartFromTheirHeaders() throws Exception {
        try (LocalCluster cluster = startAt(4)) {
            QueueClient queue = queueOf(cluster);
            JsonNode message = queue.post("/v2/batch", BATCH).json().get(0);
            JsonNode schedule = queue.post("/v2/schedules/" + URL, "", CRON, "0 0 1 1 *", DELAY, "1d", FOLLOW, "true")
                    .json();

            for (String path : new String[] {
                "/v2/messages/" + message.get("messageId").asText(),
                "/v2/schedules/" + schedule.get("scheduleId").asText()
            }) {
                JsonNode shown = queue.get(path).ok();
                assertThat(shown.path("followRedirects").asBoolean()).isTrue();
                assertThat(shown.path("header").toString()).doesNotContainIgnoringCase(FOLLOW);
            }
        }
    }
}
