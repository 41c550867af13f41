// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.vector;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.RedisCli;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the comparison with Redis does not cover. */
final class VectorCommandsTest {
    private final RedisCli redis = new RedisCli();

    @Test
    void anIndexExistsWithoutVectorsAndRefusesBadOnes() {
        redis.run("VECTOR.ADD i a VALUES 2 1 0").fails("ERR Index i is not found");
        redis.run("VECTOR.CREATE i DIM 2 METRIC DOT").is(1);
        redis.run("VECTOR.CREATE i DIM 2 METRIC DOT").fails("ERR Index i already exists");
        redis.run("VECTOR.CREATE i DIM 2 METRIC dot EXISTSOK").is(0);
        redis.run("VECTOR.CREATE i DIM 3 METRIC DOT EXISTSOK")
                .fails("ERR Index i already exists with a different configuration");
        redis.run("VECTOR.ADD i a VALUES 1 1").fails("ERR vector dimension mismatch: expected 2, got 1");
        redis.run("VECTOR.ADD i a VALUES 2 1 1").fails("ERR the metric DOT needs vectors of unit length");
        redis.run("VECTOR.ADD i a BASE64-FP32 AACAPwAAAAA=").is(1);
        redis.run("VECTOR.DEL i a").is(1);
        redis.run("EXISTS i").is(1);
        redis.run("VCARD i").failsWithWrongType();
        redis.run("VECTOR.DROP i").is(1);
        redis.run("VECTOR.DROP i").is(0);
    }

    @ParameterizedTest
    @CsvSource({"COSINE, 0.5", "EUCLIDEAN, 0.25"})
    void scoresFollowTheMetricAndSurviveADump(String metric, double far) {
        redis.run("VECTOR.CREATE i DIM 3 METRIC " + metric);
        redis.run("VECTOR.ADD i far VALUES 3 0 0 1");
        redis.run("VECTOR.ADD i near VALUES 3 1 1 0");
        Bytes payload = ((Reply.Bulk) redis.run("DUMP i").reply()).bytes();
        redis.runArgs(List.of(Bytes.of("RESTORE"), Bytes.of("copy"), Bytes.of("0"), payload))
                .is(Reply.OK);

        assertThat(redis.run("VECTOR.QUERY copy VALUES 3 1 1 0 PROFILE FAST TOPK 5")
                        .items())
                .containsExactly(hit("near", 1), hit("far", far));
    }

    private static Reply hit(String id, double score) {
        return new Reply.Array(List.of(Reply.Bulk.of(id), new Reply.Real(score)));
    }

    @Test
    void aFilterReturnsAsManyHitsAsMatch() {
        for (int i = 0; i < 2_000; i++) {
            redis.run("VADD v VALUES 2 1000 " + i + " e" + i + " NOQUANT SETATTR '{\"n\":" + i + "}'");
        }

        redis.run("VSIM v VALUES 2 1 0 COUNT 3 FILTER '.n % 500 == 499'").isArray("e499", "e999", "e1499");
        redis.run("VSIM v ELE e1 FILTER '.n > 1 or > 2'")
                .fails("ERR syntax error in FILTER expression near: > 2 (at byte 10)");
        assertThat(redis.run("VLINKS v e0").items())
                .singleElement()
                .asString()
                .doesNotContain("e0]")
                .contains("e32");
    }

    @Test
    void closeVectorsKeepTheirOrderAlthoughTheirScoresAreEqual() {
        redis.run("VECTOR.CREATE i DIM 1 METRIC EUCLIDEAN");
        redis.run("VECTOR.ADD i a VALUES 1 0.0001");
        redis.run("VECTOR.ADD i b VALUES 1 0");

        assertThat(redis.run("VECTOR.QUERY i TOPK 2 VALUES 1 0").items()).containsExactly(hit("b", 1), hit("a", 1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"y\":NaN,\"x\":1}",
                " { \"xx\":2, \"o\":{\"x\":[\"\\\"}\"]}, \"x\" : 1 , \"x\":2",
                "{\"x\":1} more"
            })
    void aFilterReadsOnlyTheFieldsThatItNames(String attributes) {
        redis.run("VADD v VALUES 1 1 e");
        redis.runArgs(Stream.of("VSETATTR", "v", "e", attributes).map(Bytes::of).toList());

        redis.run("VSIM v ELE e FILTER '.x == 1'").isArray("e");
        redis.run("VSIM v ELE e FILTER '.y or 1'").isArray();
    }

    @Test
    void randomFiltersAndPatternsCauseNoInternalError() {
        long seed = Long.getLong("seed", 1);
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        String[] parts = "( ) [ ] { } , . .a ' \" \\ 1 - * + ? ! not in == | ^ $ : x \u00ff [: :] (?".split(" ", -1);
        redis.run("VADD v VALUES 1 1 e SETATTR '{\"a\":[1,{}]}'");
        redis.run("ARSET a 0 x \"\\xff\\x00\"");
        for (int i = 0; i < 20_000; i++) {
            String text = random.ints(1 + random.nextInt(7), 0, parts.length)
                    .mapToObj(at -> parts[at])
                    .collect(Collectors.joining());
            List<Bytes> line =
                    new ArrayList<>(CommandLine.split(i % 2 == 0 ? "VSIM v ELE e FILTER" : "ARGREP a - + RE"));
            line.add(Bytes.of(text));
            redis.runArgs(Stream.of("VSETATTR", "v", "e", "{\"a\":" + text)
                    .map(Bytes::of)
                    .toList());

            assertThat(redis.reply(line).toString()).as(text).doesNotContain("internal error", "too complex");
        }
    }
}
