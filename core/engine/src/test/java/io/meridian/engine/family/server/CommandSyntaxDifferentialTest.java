// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.testing.FakeHost;
import io.meridian.engine.testing.FakeSession;
import io.meridian.engine.testing.RedisCli;
import io.meridian.engine.testing.differential.RedisServer;
import io.meridian.engine.testing.differential.RespConnection;
import io.meridian.engine.testing.differential.RespValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the arguments in COMMAND DOCS with Redis': tokens, types, flags, key specs and nesting, but not names. */
class CommandSyntaxDifferentialTest {
    /** Tokens that only one side has, even with Redis 8.8: Upstash's, those of Redis 8.10, and an unsupported one. */
    private static final Set<String> UNSHARED = Set.of(
            "scan WITHTYPE",
            "xread MAXCOUNT",
            "xread MAXSIZE",
            "xreadgroup MAXCOUNT",
            "xreadgroup MAXSIZE",
            "hotkeys|start SLOTS");

    /** Redis documents an integer where it takes a digest or a floating-point number. */
    private static final Set<String> OTHER_TYPES =
            Set.of("set", "delex", "zincrby", "zinter", "zinterstore", "zunion", "zunionstore");

    /**
     * For CLIENT LIST, Redis documents TYPE and ID as independent options, but accepts only one of them. For the
     * others, it documents a token and its value as a block.
     */
    private static final Set<String> OTHER_STRUCTURE = Set.of("client|list", "argrep", "arop");

    private static final RespValue NONE = new RespValue.Items('*', List.of());

    @Test
    void argumentsMatchRedisExceptForNewerOptions() {
        try (RedisServer redis = RedisServer.start()) {
            assertThat(compareWith(redis))
                    .filteredOn(token -> !UNSHARED.contains(token))
                    .map(token -> token.substring(token.indexOf(' ') + 1))
                    .containsOnly(
                            "IFEQ",
                            "IFNE",
                            "IFDEQ",
                            "IFDNE",
                            "DIFF",
                            "DIFF1",
                            "ANDOR",
                            "ONE",
                            "COUNT",
                            "KEEPREF",
                            "DELREF",
                            "ACKED",
                            "IDMP",
                            "IDMPAUTO",
                            "CLAIM");
        }
    }

    @Test
    void argumentsMatchNewerRedis() {
        try (RedisServer redis = RedisServer.startNewer()) {
            assertThat(compareWith(redis)).containsExactlyInAnyOrderElementsOf(UNSHARED);
        }
    }

    /** Compares the commands that both have, without the tokens that only one has. Returns those tokens. */
    private static Set<String> compareWith(RedisServer redis) {
        RedisCli meridian = new RedisCli(new FakeSession(new FakeHost()));
        Map<String, RespValue> ours =
                argumentsByCommand(RespValue.of(meridian.run("COMMAND DOCS").reply(), 3));
        Map<String, RespValue> theirs;
        try (RespConnection connection = redis.connect(3)) {
            theirs = argumentsByCommand(connection.send(Bytes.of("COMMAND"), Bytes.of("DOCS")));
        }
        ours.keySet().retainAll(theirs.keySet());
        assertThat(ours).hasSizeGreaterThan(300);

        Set<String> unshared = new TreeSet<>();
        List<String> wrong = new ArrayList<>();
        ours.forEach((name, our) -> {
            RespValue their = theirs.getOrDefault(name, NONE);
            Set<String> shared = tokens(our).collect(Collectors.toCollection(TreeSet::new));
            shared.retainAll(tokens(their).toList());
            Stream.concat(tokens(our), tokens(their))
                    .filter(token -> !shared.contains(token))
                    .forEach(token -> unshared.add(name + " " + token));
            Shape shape = new Shape(shared, !OTHER_TYPES.contains(name));
            if (!shape.of(our, false).equals(shape.of(their, false)) && !OTHER_STRUCTURE.contains(name)) {
                wrong.add("\n" + name + "\n  ours  " + shape.of(our, false) + "\n  redis " + shape.of(their, false));
            }
        });
        assertThat(wrong).isEmpty();
        return unshared;
    }

    /** Describes arguments as text, leaving out those with other tokens and the groups that become empty. */
    private record Shape(Set<String> tokens, boolean hasNumberTypes) {
        String of(RespValue arguments, boolean areAlternatives) {
            return arguments.items().stream()
                    .map(argument -> of(fields(argument), areAlternatives))
                    .filter(text -> !text.isEmpty())
                    .collect(Collectors.joining(", "));
        }

        private String of(Map<String, RespValue> argument, boolean isAlternative) {
            String token = text(argument, "token");
            String type = text(argument, "type");
            String members = of(argument.getOrDefault("arguments", NONE), type.equals("oneof"));
            boolean isGroup = argument.containsKey("arguments");
            if ((!token.isEmpty() && !tokens.contains(token)) || (isGroup && members.isEmpty())) {
                return "";
            }
            // Redis marks some alternatives of a choice as optional, which means nothing.
            List<RespValue> flags = argument.getOrDefault("flags", NONE).items().stream()
                    .filter(flag -> !isAlternative || !flag.content().toString().equals("optional"))
                    .toList();
            return String.join(
                    " ",
                    token,
                    hasNumberTypes ? type : type.replaceAll("integer|double", "string"),
                    argument.getOrDefault("key_spec_index", NONE).toString(),
                    flags.toString(),
                    "(" + members + ")");
        }
    }

    private static Stream<String> tokens(RespValue arguments) {
        return arguments.items().stream()
                .map(CommandSyntaxDifferentialTest::fields)
                .flatMap(argument -> Stream.concat(
                        Stream.of(text(argument, "token")), tokens(argument.getOrDefault("arguments", NONE))))
                .filter(token -> !token.isEmpty());
    }

    private static Map<String, RespValue> argumentsByCommand(RespValue docs) {
        Map<String, RespValue> all = new TreeMap<>();
        fields(docs).forEach((name, doc) -> {
            Map<String, RespValue> fields = fields(doc);
            all.put(name, fields.getOrDefault("arguments", NONE));
            all.putAll(argumentsByCommand(fields.getOrDefault("subcommands", NONE)));
        });
        return all;
    }

    private static Map<String, RespValue> fields(RespValue map) {
        Map<String, RespValue> fields = new HashMap<>();
        List<RespValue> items = map.items();
        for (int i = 0; i < items.size(); i += 2) {
            fields.put(items.get(i).content().toString(), items.get(i + 1));
        }
        return fields;
    }

    private static String text(Map<String, RespValue> fields, String name) {
        RespValue value = fields.get(name);
        return value == null ? "" : value.content().toString();
    }
}
