// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.server.testing.Client;
import io.meridian.server.testing.ClusterPlan;
import io.meridian.server.testing.RunningCluster;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** ACL users are cluster-wide: a user created at one node can log in at all of them, also after a restart. */
final class UsersIT {
    private static final long TIMEOUT_MILLIS = 20_000;

    @RegisterExtension
    private static final RunningCluster CLUSTER = new RunningCluster(new ClusterPlan(List.of("us", "eu"), 2, 0, ""));

    @Test
    void userExistsOnEveryNodeAndSurvivesARestart() throws Exception {
        try (Client owner = CLUSTER.get().client("us-2")) {
            assertThat(owner.run("ACL SETUSER bob on >pw ~a* +@all")).isEqualTo("OK");
            for (String node : List.of("us-1", "us-2", "eu-1", "eu-2")) {
                try (Client bob = CLUSTER.get().client(node)) {
                    eventually(node, () -> bob.run("AUTH default/bob pw").equals("OK"));
                    assertThat(bob.run("SET a " + node)).isEqualTo("OK");
                    assertThat(bob.run("GET x")).contains("NOPERM No permissions to access a key");
                    assertThat(bob.run("EVAL return(redis.call('get','x')) 0")).contains("ACL failure in script");
                }
            }
            CLUSTER.get().stop("eu-2");
            CLUSTER.get().start("eu-2");
            CLUSTER.get().awaitServing();
            try (Client bob = CLUSTER.get().client("eu-2")) {
                eventually(
                        "after a restart", () -> bob.run("AUTH default/bob pw").equals("OK"));
                assertThat(bob.run("GET x")).contains("NOPERM");
                assertThat(owner.run("ACL DELUSER bob")).isEqualTo("1");
                eventually("removed", () -> isRefused("eu-2"));
            }
        }
    }

    private static boolean isRefused(String node) {
        try (Client late = CLUSTER.get().client(node)) {
            return late.run("AUTH default/bob pw").contains("WRONGPASS");
        }
    }

    private static void eventually(String what, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT_MILLIS * 1_000_000;
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as(what).isLessThan(deadline);
            Thread.sleep(10); // polling interval
        }
    }
}
