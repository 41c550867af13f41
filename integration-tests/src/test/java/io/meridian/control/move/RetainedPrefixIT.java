// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.engine.FeatureLevels;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a group that keeps the old keys of a prefix because a region is down, and serves the other keys. */
final class RetainedPrefixIT {
    @Test
    @Tag("long")
    void infoCountsEachKeyOnceAndTheOtherKeysExpire(@TempDir Path folder) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(new ClusterPlan(List.of("ap", "eu"), 1, 0, ""), folder);
                Operator operator = new Operator(cluster);
                Client client = cluster.client("ap-1");
                Client subscriber = cluster.client("ap-1")) {
            client.pipeline(List.of("MSET p:a 1 p:b 2 q 3", "EXPIRE p:a 10000"));
            // A move starts only while every group has a leader.
            operator.runUntilDone("ap-1", "switch-over?group=eu/0&to=ap&run=0");
            Await.until(
                    "level 4 applies",
                    () -> cluster.node("ap-1").store().replicas().stream()
                            .allMatch(replica -> replica.featureLevel() >= FeatureLevels.LEVEL_4));
            cluster.stop("eu-1");
            operator.runUntilDone("ap-1", "place-prefix?pause-ms=20000&name=default&prefix=p:&to=eu/0&run=1");

            Await.until(
                    "INFO counts each key once",
                    () -> client.run("INFO keyspace").contains("db0:keys=3,expires=1,"));
            assertThat(cluster.replica("ap-1", "ap").moveSource().size(0)).isEqualTo(3);

            subscriber.run("SUBSCRIBE __keyevent@0__:expired");
            client.run("PEXPIRE q 1");
            Await.until(
                    "the key is removed",
                    () -> cluster.replica("ap-1", "ap").moveSource().size(0) == 2);
            assertThat(Client.text(subscriber.connection().receive())).endsWith("q]");
        }
    }
}
