// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.RunningCluster;
import io.meridian.testkit.Await;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** ACL users are cluster-wide: a user created at one node can log in at all of them, also after a restart. */
final class UsersIT {
    @RegisterExtension
    private static final RunningCluster CLUSTER = new RunningCluster(new ClusterPlan(List.of("us", "eu"), 2, 0, ""));

    @Test
    void userExistsOnEveryNodeAndSurvivesARestart() throws Exception {
        try (Client owner = CLUSTER.get().client("us-2")) {
            assertThat(owner.run("ACL SETUSER bob on >pw ~a* +@all")).isEqualTo("OK");
            for (String node : List.of("us-1", "us-2", "eu-1", "eu-2")) {
                try (Client bob = CLUSTER.get().client(node)) {
                    Await.until(node, () -> bob.run("AUTH default/bob pw").equals("OK"));
                    assertThat(bob.run("SET a " + node)).isEqualTo("OK");
                    assertThat(bob.run("GET x")).contains("NOPERM No permissions to access a key");
                    assertThat(bob.run("EVAL return(redis.call('get','x')) 0")).contains("ACL failure in script");
                }
            }
            CLUSTER.get().stop("eu-2");
            CLUSTER.get().start("eu-2");
            CLUSTER.get().awaitServing();
            try (Client bob = CLUSTER.get().client("eu-2")) {
                Await.until(
                        "after a restart", () -> bob.run("AUTH default/bob pw").equals("OK"));
                assertThat(bob.run("GET x")).contains("NOPERM");
                assertThat(owner.run("ACL DELUSER bob")).isEqualTo("1");
                Await.until("removed", () -> isRefused("eu-2"));
            }
        }
    }

    private static boolean isRefused(String node) {
        try (Client late = CLUSTER.get().client(node)) {
            return late.run("AUTH default/bob pw").contains("WRONGPASS");
        }
    }
}
