// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.system;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.testkit.Program;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the fsync delay on a real redis-server. */
class DiskTest {
    @TempDir
    Path folder;

    @BeforeEach
    void requirePrograms() {
        Program.require("redis-server", "apt install redis-server");
        Program.require(Disk.COMPILER, "apt install gcc");
    }

    @Test
    void delaysTheSyncsOfAPrimaryAndItsReplica() throws Exception {
        try (RedisReplicaSet set = start("always", 1, Disk.SLOW_FSYNC)) {
            assertThatCode(() -> Disk.SLOW_FSYNC.verify(folder, set.target(), set.pids()))
                    .doesNotThrowAnyException();
        }
    }

    @ParameterizedTest
    @CsvSource({"always, ACTUAL", "everysec, SLOW_FSYNC"})
    void noticesThatWritesAreNotDelayed(String appendFsync, Disk disk) throws Exception {
        try (RedisReplicaSet set = start(appendFsync, 0, disk)) {
            assertThatThrownBy(() -> Disk.SLOW_FSYNC.verify(folder, set.target(), set.pids()))
                    .hasMessageStartingWith("the fsync delay is not in effect");
        }
    }

    private RedisReplicaSet start(String appendFsync, int replicas, Disk disk) throws Exception {
        return RedisReplicaSet.start("redis-server", List.of(), appendFsync, replicas, disk.prepare(folder), folder);
    }
}
