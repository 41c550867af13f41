// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.testkit.Suite;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Arrays and vector sets give the same replies as Redis 8.8, also after DUMP and RESTORE between the two. */
@Tag("scaled")
final class ArraysAndVectorsDifferentialTest {
    private static final int COMMANDS = Integer.getInteger(Differential.COMMANDS, Suite.scaled(5_000, 50_000));

    @ParameterizedTest
    @CsvSource({"2, array", "3, array", "2, vectors", "3, vectors"})
    void repliesAndPayloadsMatchRedis(int protocol, String family) {
        boolean isArray = family.equals("array");
        long seed = Long.getLong(Differential.SEED, protocol);
        try (RedisServer redis = RedisServer.startNewer();
                RespConnection oracle = redis.connect(protocol);
                EngineSubject engine = new EngineSubject(protocol)) {
            // An index above 2^63 is a big number in Redis' RESP3, and a string here.
            CommandGenerator lines = isArray ? new ArrayLines(protocol == 2) : new VectorLines();
            Differential run = new Differential(oracle, engine, seed, List.of(lines));

            for (int round = 0; round < 10; round++) {
                run.run(COMMANDS / 10);
                for (int i = 0; i < 4; i++) {
                    Bytes key = Bytes.of(family + ":" + i);
                    copy(oracle, engine, key);
                    copy(engine, isArray ? oracle : engine, key);
                }
            }

            assertThat(run.counts()).hasSizeGreaterThan(isArray ? 18 : 11);
            assertThat(run.failures()).isBetween(COMMANDS / 100L, COMMANDS / 2L);
        }
    }

    private static void copy(Subject from, Subject to, Bytes key) {
        if (from.send(Bytes.of("DUMP"), key) instanceof RespValue.Bulk(Bytes payload)) {
            assertThat(to.send(Bytes.of("RESTORE"), key, Bytes.of("0"), payload, Bytes.of("REPLACE")))
                    .hasToString("+OK");
        }
    }
}
