// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.testing.CommandLine;
import io.meridian.testkit.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The engine restores Redis' dumps and vice versa, in all encodings and sizes. */
@Tag("scaled")
class DumpDifferentialTest {
    private static final int COMMANDS = Integer.getInteger(Differential.COMMANDS, Suite.scaled(5_000, 20_000));
    private static final Bytes KEY = Bytes.of("k");

    /** Commands that together read everything about a key of any type. */
    private static final List<List<Bytes>> READS = Stream.of(
                    "TYPE k",
                    "GET k",
                    "LRANGE k 0 -1",
                    "SMEMBERS k",
                    "ZRANGE k 0 -1 WITHSCORES",
                    "HGETALL k",
                    "HPEXPIRETIME k FIELDS 4 field:0 field:1 field:2 field:3",
                    "XRANGE k - +",
                    "XINFO STREAM k FULL COUNT 0",
                    "XINFO STREAM k",
                    "XINFO GROUPS k",
                    "XPENDING k g - + 100000")
            .map(CommandLine::split)
            .toList();

    private RedisServer server;
    private RespConnection redis;
    private EngineSubject engine;

    @BeforeEach
    void start() {
        server = RedisServer.start();
        redis = server.connect(3);
        engine = new EngineSubject(3);
        // Make Redis validate payloads fully.
        send("CONFIG SET sanitize-dump-payload yes");
    }

    @AfterEach
    void stop() {
        if (redis != null) {
            redis.close();
            server.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "save ''",
                "rdbcompression no",
                "hash-max-listpack-entries 0 set-max-listpack-entries 0 set-max-intset-entries 0 "
                        + "zset-max-listpack-entries 0 list-max-listpack-size 1 stream-node-max-entries 1",
                "hash-max-listpack-entries 100000 hash-max-listpack-value 100000 set-max-listpack-entries 100000"
                        + " set-max-listpack-value 100000 set-max-intset-entries 100000 zset-max-listpack-entries"
                        + " 100000 zset-max-listpack-value 100000 list-max-listpack-size -5 stream-node-max-entries 0"
                        + " stream-node-max-bytes 0"
            })
    @Tag("long")
    void valuesRoundTrip(String settings) {
        send("CONFIG SET " + settings);
        for (int size : new int[] {1, 3, 130, 520, 5_000}) {
            exchange("SET k " + "abcd".repeat(size));
            exchange("SET k " + "7".repeat(Math.min(size, 40)));
            exchange(many("RPUSH k", size, i -> "element:" + i));
            exchange(many("RPUSH k", size, i -> Long.toString((i - 2L) << (i % 62))));
            exchange(many("RPUSH k", Math.min(size, 130), i -> "long".repeat(1 + i * i)));
            exchange(many("SADD k", size, Integer::toString));
            exchange(many("SADD k", size, i -> Long.toString(i * -7_000_000_000L)));
            exchange(many("SADD k", size, i -> i % 3 == 0 ? "member:" + i : Integer.toString(i)));
            exchange(many("ZADD k", size, i -> i * 1.1 + " member:" + i));
            exchange(many("ZADD k", size, i -> (i % 5 - 2) + " " + i));
            exchange("ZADD k -inf a inf b 0 c 1e300 d 4.9e-324 e 0.1 f");
            exchange(many("HSET k", size, i -> "field:" + i + " " + i));
            exchange(many("HSET k", Math.min(size, 130), i -> i + " v" + "v".repeat(i)));
            exchange(
                    many("HSET k", size, i -> "field:" + i + " " + i),
                    "HPEXPIREAT k 33000000000000 FIELDS 1 field:0",
                    "HPEXPIREAT k 32000000000000 FIELDS 2 field:2 field:1");
            exchange(stream(size));
        }
    }

    /** A stream with gaps, varying fields, and consumer groups that have read part of it. */
    private static String[] stream(int size) {
        List<String> lines = new ArrayList<>();
        for (int i = 1; i <= size; i++) {
            lines.add("XADD k " + i + "-" + i % 3 + (i % 7 == 0 ? " other " : " field ") + "value:" + i
                    + (i % 11 == 0 ? " 12 13" : ""));
        }
        lines.add("XGROUP CREATE k g 0");
        lines.add("XGROUP CREATE k unread $");
        lines.add("XREADGROUP GROUP g one COUNT " + (size / 2 + 1) + " STREAMS k >");
        lines.add("XREADGROUP GROUP g two COUNT " + (size / 4 + 1) + " STREAMS k >");
        lines.add("XGROUP CREATECONSUMER k g idle");
        lines.add("XACK k g 2-2 3-0");
        lines.add("XDEL k 1-1 " + size / 2 + "-" + size / 2 % 3);
        return lines.toArray(String[]::new);
    }

    private static String many(String command, int size, IntFunction<String> words) {
        return IntStream.range(0, size)
                .mapToObj(words)
                .reduce(
                        new StringBuilder(command),
                        (line, word) -> line.append(' ').append(word),
                        (a, b) -> a)
                .toString();
    }

    /** Creates a value in Redis, copies it to the engine, and copies it back. */
    private void exchange(String... lines) {
        send("DEL k");
        for (String line : lines) {
            send(line);
        }
        move(redis, engine, KEY);
        compare();
        move(engine, redis, KEY);
        compare();
    }

    private void compare() {
        assertThat(new Differential(redis, engine, 0, Families.ALL).run(READS).failures())
                .isGreaterThan(0);
    }

    /** Redis 8.0 has no pending entries without a consumer. */
    @Test
    void redisAcceptsStreamsWithReleasedEntries() {
        for (String line : List.of(
                "XADD k 1-1 f v",
                "XADD k 1-2 f v",
                "XGROUP CREATE k g 0",
                "XREADGROUP GROUP g one STREAMS k >",
                "XNACK k g FAIL IDS 1 1-2")) {
            engine.send(List.of(CommandLine.split(line)));
        }
        move(engine, redis, KEY);
        List<Bytes> claim = CommandLine.split("XAUTOCLAIM k g two 3600000 0 JUSTID");
        List<RespValue> claimed = redis.send(List.of(claim)).getFirst().items();
        assertThat(claimed.get(1).items()).extracting(RespValue::content).containsExactly(Bytes.of("1-2"));
    }

    private static void move(Subject from, Subject to, Bytes key) {
        Bytes payload = from.send(Bytes.of("DUMP"), key).content();
        assertThat(to.send(Bytes.of("RESTORE"), key, Bytes.of("0"), payload, Bytes.of("REPLACE")))
                .as("what %s dumped, in %s", from.name(), to.name())
                .isEqualTo(new RespValue.Status(Bytes.of("OK")));
    }

    private void send(String line) {
        assertThat(redis.send(List.of(CommandLine.split(line))).getFirst())
                .as(line.substring(0, Math.min(100, line.length())))
                .isNotInstanceOf(RespValue.Failure.class);
    }

    /** Exchanges values built by random commands in both directions. */
    @Test
    void randomValuesCanBeExchanged() {
        long seed = Long.getLong(Differential.SEED, System.nanoTime());
        Differential run = new Differential(redis, engine, seed, Families.ALL);
        int exchanged = 0;
        for (int round = 0; round < 10; round++) {
            run.run(COMMANDS / 10);
            for (int number = 0; number < 4; number++) {
                Bytes index = Bytes.of(Integer.toString(number));
                redis.send(Bytes.of("SELECT"), index);
                engine.send(Bytes.of("SELECT"), index);
                for (RespValue key : redis.send(Bytes.of("KEYS"), Bytes.of("*")).items()) {
                    if (key.content().equals(Bytes.of(SortLines.SET))) {
                        // SORT BY nosort exposes a set's order, and Redis sorts its leading integers when it loads it.
                        continue;
                    }
                    Bytes ours = engine.send(Bytes.of("DUMP"), key.content()).content();
                    move(redis, engine, key.content());
                    assertThat(redis.send(Bytes.of("RESTORE"), key.content(), Bytes.of("0"), ours, Bytes.of("REPLACE")))
                            .as("%s, with -D%s=%d", key, Differential.SEED, seed)
                            .isEqualTo(new RespValue.Status(Bytes.of("OK")));
                    exchanged++;
                }
            }
            // Compares all keys.
            run.run(0);
        }
        // A single round may end with no keys.
        assertThat(exchanged).as("with -D%s=%d", Differential.SEED, seed).isPositive();
    }
}
