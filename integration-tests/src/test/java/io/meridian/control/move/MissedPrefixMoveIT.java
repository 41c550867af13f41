// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.engine.FeatureLevels;
import io.meridian.metadata.Database;
import io.meridian.server.node.Serving;
import io.meridian.store.lost.LostFolder;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Region us is down while a prefix moves from ap to eu, and takes over ap's group while region eu is down too. */
@Tag("long")
final class MissedPrefixMoveIT {
    private static final ClusterPlan PLAN =
            new ClusterPlan(List.of("ap", "eu", "us"), 1, 0, "").with("raft: {election: 700ms}");

    @TempDir
    private Path folder;

    @Test
    void aScriptThatWritesAnUndeclaredKeyOutranksTheMove() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder);
                Operator operator = new Operator(cluster)) {
            runScriptAfterMissedMove(cluster, operator, FeatureLevels.LEVEL_4);

            Serving survivor = cluster.node("us-1");
            Database database =
                    survivor.router().credentials().catalog().find("default").orElseThrow();
            Await.until(
                    "the missed move is settled",
                    () -> survivor.topology().layoutOf(database).generation() > 0);
            awaitReply(cluster, "us-1", "GET p:survivor", "1");
            awaitReply(cluster, "eu-1", "GET p:survivor", "1");
        }
    }

    /** The move stands, and a replay would repeat what the script has written to the keys that stayed. */
    @Test
    void belowLevel4TheKeysThatSuchAScriptMayHaveWrittenAreExported() throws Exception {
        ClusterPlan plan =
                new ClusterPlan(List.of("ap", "eu", "us"), 1, 0, "").with("raft: {level-max: 3, election: 700ms}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            runScriptAfterMissedMove(cluster, operator, FeatureLevels.LEVEL_3);

            Await.until("the old keys are exported", this::hasExportedTheKey);
        }
    }

    private boolean hasExportedTheKey() {
        try {
            for (LostFolder lost : LostFolder.incompleteIn(folder.resolve("us-1/store"))) {
                if (Files.readString(
                                lost.path().resolve("database-0" + LostFolder.OLD_KEYS_SUFFIX),
                                StandardCharsets.ISO_8859_1)
                        .contains("p:survivor")) {
                    return true;
                }
            }
            return false;
        } catch (IOException _) {
            return false;
        }
    }

    private void runScriptAfterMissedMove(LocalCluster cluster, Operator operator, int level) throws Exception {
        operator.runUntilDone("ap-1", "switch-over?group=us/0&to=eu&run=0");
        awaitReply(cluster, "ap-1", "SET before 1", "OK");
        awaitReply(cluster, "us-1", "GET before", "1");
        Await.until("the level applies", () -> cluster.replica("us-1", "ap").featureLevel() >= level);
        Await.until("the level is on disk", () -> FailedOverMoveIT.recordedLevel(folder.resolve("us-1")) >= level);
        cluster.stop("us-1");
        operator.runUntilDone("ap-1", "place-prefix?pause-ms=20000&name=default&prefix=p:&to=eu/0&run=1");
        cluster.kill("ap-1", "eu-1");
        cluster.start("us-1");
        operator.runUntilDone("us-1", "fail-over?from=ap&to=us&run=2&accept-loss");
        awaitReply(cluster, "us-1", "EVAL return(redis.call(ARGV[1],ARGV[2],1)) 0 SET p:survivor", "OK");

        cluster.start("eu-1");
    }

    private static void awaitReply(LocalCluster cluster, String node, String line, String reply) {
        Await.until(line + " returns " + reply, () -> {
            try (Client client = cluster.client(node)) {
                return client.run(line).equals(reply);
            }
        });
    }
}
