// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.bench.system.EtcdCluster;
import io.meridian.testkit.Program;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the etcd client against a real cluster. */
class EtcdLoadTest {
    @Test
    void putsAndRangesAreAnswered(@TempDir Path folder) throws Exception {
        Program.require("etcd", "apt install etcd-server");

        try (EtcdCluster etcd = EtcdCluster.start(folder);
                EtcdLoad load = new EtcdLoad(etcd.leaderPort(), 2, 10, 100)) {
            assertThat(etcd.pids()).hasSize(3).doesNotHaveDuplicates();
            assertThat(load.put(4, StopCondition.sent(50)).requests()).isBetween(50L, 54L);
            assertThat(load.range(4, StopCondition.sent(50)).requests()).isBetween(50L, 54L);
            assertThat(SequentialWriter.run(load.blockingPut(), 10, StopCondition.sent(5))
                            .requests())
                    .isEqualTo(5);
        }
    }
}
