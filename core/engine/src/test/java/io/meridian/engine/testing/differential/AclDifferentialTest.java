// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** ACL rules create the same users, with the same permissions, as in Redis. */
class AclDifferentialTest {
    private static final Pattern WORD = Pattern.compile("\"[^\"]*\"|\\S+");

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void rulesMakeTheSameUsers(int protocol) throws IOException {
        List<String> differences = new ArrayList<>();
        try (RedisServer server = RedisServer.start();
                RespConnection redis = server.connect(protocol);
                EngineSubject engine = new EngineSubject(protocol)) {
            for (String line : lines()) {
                List<Bytes> words = WORD.matcher(line)
                        .results()
                        .map(MatchResult::group)
                        .map(word -> Bytes.of(word.replace("\"", "")))
                        .toList();
                RespValue expected = redis.send(List.of(words)).getFirst();
                RespValue actual = engine.send(List.of(words)).getFirst();
                if (!expected.equals(actual)) {
                    differences.add(line + "\n  redis: " + expected + "\n  here:  " + actual);
                }
            }
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }

    private List<String> lines() throws IOException {
        try (InputStream file = Objects.requireNonNull(getClass().getResourceAsStream("acl.txt"))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("# "))
                    .toList();
        }
    }
}
