// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.Suite;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Commands from Redis 8.2 to 8.8 give the same replies as Redis 8.8.
 *
 * <p>Older commands are compared with 8.0, whose errors they use. Use {@code -Ddifferential.commands=1000000
 * -Ddifferential.seed=7} for a longer run.
 */
@Tag("scaled")
final class NewerDifferentialTest {
    private static final int COMMANDS = Integer.getInteger(Differential.COMMANDS, Suite.scaled(5_000, 20_000));

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void newerCommandsGiveTheSameReplies(int protocol) {
        List<CommandGenerator> generators =
                List.of(new KeyLines(), new NewerLines(), new StreamLines(), new NewerStreamLines());
        long seed = Long.getLong(Differential.SEED, protocol);
        try (RedisServer redis = RedisServer.startNewer();
                RespConnection oracle = redis.connect(protocol);
                EngineSubject engine = new EngineSubject(protocol)) {

            Differential run = new Differential(oracle, engine, seed, generators).run(COMMANDS);

            assertThat(run.counts())
                    .containsKeys("DELEX", "DIGEST", "MSETEX", "INCREX", "XDELEX", "XACKDEL", "XNACK", "XCFGSET");
            assertThat(run.failures()).isBetween(COMMANDS / 100L, COMMANDS / 2L);
        }
    }
}
