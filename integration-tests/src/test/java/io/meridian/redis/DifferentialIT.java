// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.differential.Differential;
import io.meridian.engine.testing.differential.RedisServer;
import io.meridian.engine.testing.differential.RespConnection;
import io.meridian.engine.testing.differential.RespValue;
import io.meridian.testkit.Suite;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares a node's replies with those of a real Redis, end to end through socket, log and disk.
 *
 * <p>For more or different commands: {@code -Dit.test=DifferentialIT -Ddifferential.commands=1000000
 * -Ddifferential.seed=7}.
 */
final class DifferentialIT {
    /** Per protocol and consistency level, so 100,000 in total at full size. */
    private static final int COMMANDS = Integer.getInteger(Differential.COMMANDS, Suite.scaled(1_200, 25_000));

    private static final long SEED = Long.getLong(Differential.SEED, 20_260_102);

    @RegisterExtension
    private static final RunningCluster CLUSTER = new RunningCluster(ClusterPlan.oneRegion(1));

    @ParameterizedTest
    @CsvSource({"2, session", "3, session", "2, linearizable", "3, linearizable"})
    @Tag("scaled")
    void theSameCommandsHaveTheSameRepliesAndEffects(int protocol, String level) {
        try (RespConnection node = RespConnection.open(
                "node", CLUSTER.get().resp("us-1"), protocol, "AUTH", "default+" + level, LocalCluster.token("us"))) {
            Differential run = Differential.withRedis(node, protocol, SEED + protocol, COMMANDS);

            assertThat(run.counts().values().stream().mapToInt(n -> n).sum()).isEqualTo(COMMANDS);
            assertThat(run.counts()).hasSizeGreaterThan(50);
        }
    }

    /** Watches a missing key. The parameter is what another client runs before EXEC. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET k",
                "DEL k",
                "SET k 1",
                "SET k 1; DEL k",
                "SET k 1; GETDEL k",
                "SET k 1; EXPIRE k -1",
                "SET k 1; RENAME k other",
                "SET k 1; MOVE k 1",
                "RPUSH k a; LPOP k",
                "HSET k f v; HDEL k f",
                "SET k 1; FLUSHDB",
                "SET k 1; FLUSHALL",
                "SET k 1; SWAPDB 0 1",
                "SET old 1; DEL old"
            })
    void watchOnAMissingKeyAbortsTheTransactionAsInRedis(String lines) {
        try (RedisServer server = RedisServer.start();
                RespConnection redis = server.connect(2);
                RespConnection otherOfRedis = server.connect(2);
                RespConnection node = connect();
                RespConnection otherOfNode = connect()) {
            assertThat(exec(node, otherOfNode, lines)).isEqualTo(exec(redis, otherOfRedis, lines));
        }
    }

    private static RespConnection connect() {
        return RespConnection.open(
                "node", CLUSTER.get().resp("us-1"), 2, "AUTH", "default+linearizable", LocalCluster.token("us"));
    }

    private static RespValue exec(RespConnection one, RespConnection other, String lines) {
        other.send(List.of(CommandLine.split("FLUSHALL")));
        one.send(List.of(CommandLine.split("WATCH k")));
        for (String line : lines.split("; ", -1)) {
            other.send(List.of(CommandLine.split(line)));
        }
        return one.send(List.of(CommandLine.split("MULTI"), CommandLine.split("SET k mine"), CommandLine.split("EXEC")))
                .getLast();
    }
}
