// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static io.meridian.cluster.ManagementClient.pathOf;
import static io.meridian.cluster.ManagementClient.rest;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.ManagementClient.Answer;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Read-only tokens and change feeds at feature level 3, as during an upgrade, and after it. */
final class ReadOnlyFeedsIT {
    private static final String NODE = "us-1";

    @Test
    void feedsStayHiddenUntilTheOwnerGrantsThem(@TempDir Path folder) throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us"), 1, 0, "")
                .with(ManagementClient.SETTINGS)
                .with("raft: {level-max: 3}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            JsonNode database = ManagementClient.of(cluster, NODE, "alice").create("feeds");
            Function<String, Answer> owner = command -> rest(database, "rest_token", command);
            Function<String, Answer> reader = command -> rest(database, "read_only_rest_token", command);
            fill(owner);
            assertReadsNoFeed(reader);
            String grant = "{'read_only_topics':'all'}";
            ManagementClient.of(cluster, NODE, "alice")
                    .send("PATCH", pathOf(database), grant)
                    .fails(400, "feature level 4");

            cluster.stop(NODE);
            cluster.editConfiguration(NODE, yaml -> yaml.replace("raft: {level-max: 3}", ""));
            cluster.start(NODE);
            cluster.awaitServing();
            assertHiddenUntilGranted(
                    at(cluster, LocalCluster.token("us")), at(cluster, LocalCluster.token("us") + "-reader"));

            Function<String, Answer> upgraded =
                    at(cluster, database.get("read_only_rest_token").asText());
            assertReadsNoFeed(upgraded);
            ManagementClient alice = ManagementClient.of(cluster, NODE, "alice");
            Await.until(
                    "feature level 4",
                    () -> alice.send("PATCH", pathOf(database), grant).status() == 200);
            awaitFeeds(upgraded);
        }
    }

    private static void assertHiddenUntilGranted(Function<String, Answer> owner, Function<String, Answer> reader) {
        Await.until(
                "the database has topics",
                () -> owner.apply("['TOPIC.FEED','LIST']").status() == 200);
        fill(owner);
        assertReadsNoFeed(reader);
        owner.apply("['ACL','SETUSER','reader','+scan']").ok();
        awaitFeeds(reader);
    }

    private static Function<String, Answer> at(LocalCluster cluster, String token) {
        ManagementClient client =
                new ManagementClient(cluster.restUrl(NODE), Map.of("Authorization", "Bearer " + token));
        return command -> client.post("/", command);
    }

    private static void fill(Function<String, Answer> owner) {
        for (String command : List.of(
                "['TOPIC.ADD','clicks','ordinary']",
                "['TOPIC.FEED','ADD','changes','session:*','WITHVALUES']",
                "['TOPIC.FEED','ADD','ended','session:*']",
                "['SET','session:unknown','private']",
                "['DEL','session:unknown']",
                "['TOPIC.FEED','DEL','ended']")) {
            owner.apply(command).ok();
        }
    }

    private static String read(Function<String, Answer> reader, String topic, String from) {
        return reader.apply("['XRANGE','topic:%s:0','%s','+']".formatted(topic, from))
                .body();
    }

    private static void assertReadsNoFeed(Function<String, Answer> reader) {
        Await.until("the token reads a topic", () -> read(reader, "clicks", "-").contains("ordinary"));
        for (String feed : List.of("changes", "ended")) {
            // The second record is a tombstone.
            assertThat(read(reader, feed, "-") + read(reader, feed, "1-1")).doesNotContain("session:unknown");
        }
    }

    private static void awaitFeeds(Function<String, Answer> reader) {
        for (String feed : List.of("changes", "ended")) {
            Await.until("the token reads " + feed, () -> read(reader, feed, "-").contains("session:unknown"));
        }
    }
}
