// SPDX-License-Identifier: Apache-2.0
package io.meridian.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.testkit.Await;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running node opens its ports when it is added to a cluster, and again when it restarts its components. */
final class BusyPortIT {
    @Test
    void aNodeServesOnceItsPortIsFree(@TempDir Path folder) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1), folder);
                Operator operator = new Operator(cluster)) {
            Await.until("the cluster has bootstrapped", () -> Files.exists(folder.resolve("us-1/topology")));
            cluster.startNew(false, "eu-1");
            int port = Integer.parseInt(cluster.configuration("eu-1").replaceAll("(?s).*resp: [0-9.]+:(\\d+).*", "$1"));
            String add = "add-region?name=eu&node=eu-1=" + cluster.peer("eu-1");

            try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                Await.until("the node names the port", () -> {
                    var _ = operator.post("us-1", add);
                    return operator.read("eu-1", "readyz").contains("listen.resp");
                });
                assertThat(operator.read("eu-1", "livez")).doesNotContain("listen.resp");
            }

            operator.runUntilDone("us-1", add);
            Await.until("the node serves", () -> cluster.isServing("eu-1"));
            try (Client client = cluster.client("eu-1")) {
                Await.until("it accepts writes", () -> client.run("SET k v").equals("OK"));
            }
        }
    }
}
