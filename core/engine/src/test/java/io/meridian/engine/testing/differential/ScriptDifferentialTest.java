// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts return the same replies and errors as in Redis. */
class ScriptDifferentialTest {
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void scriptsGiveTheSameReplies(int protocol) throws IOException {
        List<String> differences = new ArrayList<>();
        try (RedisServer server = RedisServer.start();
                RespConnection redis = server.connect(protocol);
                EngineSubject engine = new EngineSubject(protocol)) {
            for (String script : scripts()) {
                List<Bytes> line = Stream.of("EVAL", script, "2", "k1", "k2", "a1", "2", "3.5")
                        .map(Bytes::of)
                        .toList();
                compare(script, line, redis, engine, differences);
            }
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }

    private static void compare(
            String script, List<Bytes> line, Subject redis, Subject engine, List<String> differences) {
        RespValue expected = redis.send(List.of(line)).getFirst();
        RespValue actual = engine.send(List.of(line)).getFirst();
        if (!expected.equals(actual)) {
            differences.add(script.replace("\n", "\\n") + "\n  redis: " + expected + "\n  here:  " + actual);
        }
    }

    private List<String> scripts() throws IOException {
        try (InputStream file = Objects.requireNonNull(getClass().getResourceAsStream("scripts.txt"))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("# "))
                    .map(line -> line.replace("\\n", "\n"))
                    .toList();
        }
    }

    /** The scripting commands themselves: digests, key counts and caching. */
    @Test
    void scriptingCommandsGiveTheSameReplies() {
        List<String> differences = new ArrayList<>();
        String digest = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";
        try (RedisServer server = RedisServer.start();
                RespConnection redis = server.connect(3);
                EngineSubject engine = new EngineSubject(3)) {
            for (String words : List.of(
                    "EVALSHA " + digest + " 0",
                    "EVALSHA_RO " + digest + " 0",
                    "EVALSHA short 0",
                    "SCRIPT EXISTS " + digest + " x",
                    "EVAL return_1 0",
                    "EVAL return~1 0",
                    "SCRIPT EXISTS " + digest,
                    "EVALSHA " + digest + " 0",
                    "EVALSHA " + digest.toUpperCase(Locale.ROOT) + " 0",
                    "EVALSHA_RO " + digest + " 0",
                    "SCRIPT FLUSH",
                    "EVALSHA " + digest + " 0",
                    "SCRIPT LOAD return~1",
                    "SCRIPT LOAD return~1~)",
                    "SCRIPT LOAD",
                    "SCRIPT EXISTS",
                    "SCRIPT FLUSH SYNC",
                    "SCRIPT FLUSH ASYNC",
                    "SCRIPT FLUSH NOW",
                    "SCRIPT FLUSH SYNC SYNC",
                    "SCRIPT NOSUCH",
                    "SCRIPT",
                    "EVAL return~1 1",
                    "EVAL return~1 -1",
                    "EVAL return~1 x",
                    "EVAL return~1",
                    "EVAL return~{KEYS[1],ARGV[1]} 1 a b",
                    "EVAL_RO return~redis.call('SET','a','b') 0",
                    "EVAL_RO return~redis.pcall('SET','a','b') 0",
                    "EVAL_RO return~redis.call('GET','a') 0",
                    "EVAL_RO #!lua\nreturn~1 0",
                    "EVAL_RO #!lua~flags=no-writes\nreturn~1 0")) {
                List<Bytes> line = Stream.of(words.split(" "))
                        .map(word -> Bytes.of(word.replace('~', ' ')))
                        .toList();
                compare(words, line, redis, engine, differences);
            }
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }
}
