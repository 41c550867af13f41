// SPDX-License-Identifier: Apache-2.0
package io.meridian.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.rdb.RdbFile;
import io.meridian.engine.rdb.RdbType;
import io.meridian.engine.rdb.RdbWriter;
import io.meridian.metadata.GroupId;
import io.meridian.server.CommandLines;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An import sends the commands of its group's feature level, through any node. */
@Tag("scaled")
final class ImportLevelIT {
    private static final int VALUE_BYTES = 1 << 20;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void aValueAboveTheRequestLimitIsImportedThroughANodeWithoutAReplica(int level) throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us", "eu"), 2, 0, "")
                .with("limits: {request-bytes: 512KiB}")
                .with("raft: {level-max: " + level + "}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            operator.runUntilDone("us-1", "limit-replicas?region=eu&count=1&run=1");
            String upstream = cluster.node("us-1")
                    .topology()
                    .group(GroupId.parse("us/0"))
                    .learners()
                    .getFirst()
                    .name();
            String node = upstream.equals("eu-1") ? "eu-2" : "eu-1";
            Await.until(
                    "its replica is gone",
                    () -> cluster.node(node).store().replica("us/0").isEmpty());
            String url = "redis://:" + LocalCluster.token("us") + "@127.0.0.1:"
                    + cluster.resp(node).getPort();
            Path file = Files.write(folder.resolve("large.rdb"), fileWithALongString());

            Program.Result result = CommandLines.run(List.of("admin", "import", file.toString(), "--into", url));

            assertThat(result.status()).as(result.toString()).isZero();
            try (Client client =
                    Client.open(node, cluster.resp(node), 2, "default+linearizable", LocalCluster.token("us"))) {
                assertThat(client.run("STRLEN large")).isEqualTo(Integer.toString(VALUE_BYTES));
                assertThat(client.run("INFO meridian")).contains("database_level:" + level);
            }
        }
    }

    private static byte[] fileWithALongString() {
        ByteWriter file = new ByteWriter(64);
        RdbWriter rdb = new RdbWriter(file);
        rdb.raw(RdbFile.head(12));
        rdb.nextKey(Bytes.of("large"));
        rdb.type(RdbType.STRING);
        rdb.string(Bytes.of(new byte[VALUE_BYTES]));
        file.u8(RdbFile.EOF);
        file.i64(0);
        return file.toArray();
    }
}
