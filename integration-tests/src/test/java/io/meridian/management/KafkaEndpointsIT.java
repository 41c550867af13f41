// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Tenants;
import io.meridian.server.CommandLines;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Kafka addresses that the management API and the command line give for a database. */
@Tag("long")
final class KafkaEndpointsIT {
    @Test
    void aDatabaseHasAllAddressesOfItsHomeRegionWhicheverNodeAnswers(@TempDir Path folder) throws Exception {
        ClusterPlan plan =
                new ClusterPlan(List.of("us", "west"), 2, 0, "").withKafka().with(ManagementClient.SETTINGS);
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            String id = new Tenants(cluster).create("us-1", "shop", "west").uuid();
            String first = cluster.kafka("west-1");
            String second = cluster.kafka("west-2");
            ManagementClient remote = ManagementClient.of(cluster, "us-1", "root");
            ManagementClient home = ManagementClient.of(cluster, "west-2", "root");

            assertThat(CommandLines.run(List.of("database", "show", id, "--api-key=root-key", "--url", remote.url()))
                            .output()
                            .lines())
                    .contains("KAFKA_BOOTSTRAP_SERVERS=" + first + "," + second);
            assertThat(tcpEndpoint(remote, id)).isEqualTo(first);
            assertThat(tcpEndpoint(home, id)).isEqualTo(second);
        }
    }

    private static String tcpEndpoint(ManagementClient client, String id) {
        return client.get("/v2/kafka/cluster/" + id).ok().get("tcp_endpoint").asText();
    }
}
