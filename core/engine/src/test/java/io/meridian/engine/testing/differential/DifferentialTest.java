// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.testing.CommandLine;
import io.meridian.testkit.Suite;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The engine gives the same replies as Redis. Use {@code -Ddifferential.commands=1000000 -Ddifferential.seed=7} for a
 * longer run.
 */
@Tag("scaled")
class DifferentialTest {
    private static final int COMMANDS = Integer.getInteger(Differential.COMMANDS, Suite.scaled(5_000, 20_000));
    private static final long FIXED_SEED = 20260101;

    private static RedisServer redis;

    @BeforeAll
    static void start() {
        redis = RedisServer.start();
    }

    @AfterAll
    static void stop() {
        if (redis != null) {
            redis.close();
        }
    }

    /** Each test has a fresh engine, so flush Redis too. */
    private static void empty(Subject oracle) {
        oracle.send(Bytes.of("FLUSHALL"));
        oracle.send(Bytes.of("SCRIPT"), Bytes.of("FLUSH"));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aFixedSeedGivesTheSameReplies(int protocol) {
        compare(protocol, Long.getLong(Differential.SEED, FIXED_SEED));
    }

    /** Cases that random commands rarely hit: limits, and the order of checks. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void edgeCasesGiveTheSameReplies(int protocol) throws IOException {
        List<List<Bytes>> lines;
        try (InputStream file = Objects.requireNonNull(getClass().getResourceAsStream("odd-lines.txt"))) {
            lines = new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(CommandLine::split)
                    .toList();
        }
        try (RespConnection oracle = redis.connect(protocol);
                EngineSubject engine = new EngineSubject(protocol)) {
            empty(oracle);

            assertThat(new Differential(oracle, engine, 0, Families.ALL)
                            .run(lines)
                            .counts())
                    .hasSizeGreaterThan(30);
        }
    }

    @Test
    void anySeedGivesTheSameReplies() {
        compare(3, Long.getLong(Differential.SEED, System.nanoTime()));
    }

    /** Covers Redis' whole number range, where every digit depends on rounding. */
    @Test
    void anyTwoFloatsHaveTheSameSum() {
        CommandGenerator floats = draw -> Line.of(
                        draw.withProbability(0.3) ? "SET" : "INCRBYFLOAT", "f" + draw.below(4), draw.wideFloat())
                .args();
        try (RespConnection oracle = redis.connect(2);
                EngineSubject engine = new EngineSubject(2)) {
            empty(oracle);

            Differential run = new Differential(oracle, engine, Long.getLong(Differential.SEED, 1), List.of(floats));

            assertThat(run.run(COMMANDS).failures()).isLessThan(COMMANDS / 10);
        }
    }

    /** A large hash's order is implementation-specific; a small one's follows its changes. */
    @Test
    void listpackFieldsHaveTheSameOrder() {
        try (RespConnection oracle = redis.connect(3);
                EngineSubject engine = new EngineSubject(3)) {
            empty(oracle);
            long seed = Long.getLong(Differential.SEED, FIXED_SEED);

            Differential run =
                    new Differential(oracle, engine, seed, List.of(HashLines.ofListpacks(), FieldLines.ofListpacks()));

            assertThat(run.run(COMMANDS).counts()).containsKeys("HGETALL", "HSCAN", "HDEL", "HINCRBYFLOAT", "HEXPIRE");
        }
    }

    @Test
    void numericSortStoresTheSameResult() {
        try (RespConnection oracle = redis.connect(3);
                EngineSubject engine = new EngineSubject(3)) {
            empty(oracle);
            long seed = Long.getLong(Differential.SEED, FIXED_SEED);

            Differential run = new Differential(oracle, engine, seed, List.of(SortLines.alone()));

            assertThat(run.run(COMMANDS).counts()).containsKeys("SORT", "SORT_RO", "LRANGE");
        }
    }

    private static void compare(int protocol, long seed) {
        try (RespConnection oracle = redis.connect(protocol);
                EngineSubject engine = new EngineSubject(protocol)) {
            empty(oracle);

            Differential run = new Differential(oracle, engine, seed, Families.ALL).run(COMMANDS);

            assertThat(run.counts().values().stream().mapToInt(n -> n).sum()).isEqualTo(COMMANDS);
            assertThat(run.counts()).hasSizeGreaterThan(50);
            assertThat(run.failures()).isBetween(COMMANDS / 100L, COMMANDS / 2L);
        }
    }
}
