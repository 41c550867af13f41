// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.load.Payloads;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** The contents of a database that is woken. Every element has a name of 16 bytes and a value of 100. */
enum WakeData {
    STRINGS("strings", 1),
    HASHES("hashes", 10),
    EXPIRING("strings with expiries", 1),
    LISTS("lists", 100),
    SETS("sets", 100),
    SORTED_SETS("sorted sets", 100),
    ONE_SORTED_SET("one sorted set", 100),
    STREAMS("streams", 1),
    JSON("JSON", 10);

    /** A key that each of them has. */
    static final String FIRST_KEY = Payloads.key(0);

    private static final int VALUE_BYTES = 100;
    private static final int ELEMENT_BYTES = FIRST_KEY.length() + VALUE_BYTES;
    private static final int ENTRIES_PER_STREAM = 100;
    private static final long DAY_SECONDS = 86_400;

    private final String title;
    private final int elementsPerCommand;

    WakeData(String title, int elementsPerCommand) {
        this.title = title;
        this.elementsPerCommand = elementsPerCommand;
    }

    String title() {
        return title;
    }

    boolean hasTarget() {
        return this == STRINGS || this == HASHES;
    }

    boolean isKnownToRedis() {
        return this != JSON;
    }

    /** Writes elements until their names and values have at least this many bytes. */
    void write(RespClient client, long bytes) throws IOException {
        client.callAll(Math.ceilDiv(bytes, (long) ELEMENT_BYTES * elementsPerCommand), this::command);
    }

    private List<String> command(long number) {
        String key = Payloads.key(number);
        return switch (this) {
            case STRINGS -> List.of("SET", key, value(number));
            case EXPIRING -> List.of("SET", key, value(number), "EX", Long.toString(DAY_SECONDS + number));
            case HASHES -> add("HSET", key, number, i -> List.of(Payloads.key(i), value(i)));
            case LISTS -> add("RPUSH", key, number, i -> List.of(member(i)));
            case SETS -> add("SADD", key, number, i -> List.of(member(i)));
            case SORTED_SETS -> add("ZADD", key, number, WakeData::scored);
            case ONE_SORTED_SET -> add("ZADD", FIRST_KEY, number, WakeData::scored);
            case STREAMS -> List.of("XADD", Payloads.key(number / ENTRIES_PER_STREAM), "*", key, value(number));
            case JSON ->
                List.of(
                        "JSON.SET",
                        key,
                        "$",
                        LongStream.range(number * elementsPerCommand, (number + 1) * elementsPerCommand)
                                .mapToObj(i -> "\"" + Payloads.key(i) + "\":\"" + value(i) + "\"")
                                .collect(Collectors.joining(",", "{", "}")));
        };
    }

    private List<String> add(String verb, String key, long number, LongFunction<List<String>> element) {
        return Payloads.addCommand(verb, key, number * elementsPerCommand, (number + 1) * elementsPerCommand, element);
    }

    private static List<String> scored(long element) {
        return List.of(Integer.toString(new SplittableRandom(element).nextInt(1_000_000)), member(element));
    }

    private static String member(long element) {
        return Payloads.key(element) + value(element);
    }

    private static String value(long element) {
        return Values.of(0, element, VALUE_BYTES);
    }
}
