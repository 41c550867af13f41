// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.scale;

import io.meridian.bench.client.RespClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The huge values, and the commands on them that may delay other clients. */
public final class HugeValues {
    /** A command that touches no value, as a baseline for read latency. */
    static final String BASELINE = "PING";

    public static final String KEYS = "KEYS key:11*";
    public static final String SUNIONSTORE = "SUNIONSTORE set:2 set";
    public static final String SPOP = "SPOP set 250000";

    /** The commands in execution order; later ones delete data that earlier ones need. */
    static final List<String> COMMANDS = List.of(
            BASELINE,
            KEYS,
            "KEYS none:*",
            "SCAN 0 COUNT 250000",
            "SMEMBERS set:part",
            "HGETALL hash:part",
            "LRANGE list 0 249999",
            "ZRANGE zset 0 249999",
            "XRANGE stream - + COUNT 100000",
            "SORT list:part ALPHA",
            "GET string:part",
            "DUMP zset:part",
            "SINTERCARD 2 set set:part",
            SUNIONSTORE,
            "ZUNIONSTORE zset:2 2 zset set",
            "ZRANGESTORE zset:3 zset 0 -1",
            "SORT list:part ALPHA STORE list:2",
            "COPY hash hash:2",
            "COPY zset zset:4",
            "APPEND string more",
            SPOP,
            "DEL set:2",
            "UNLINK zset:2",
            "SET list small",
            "PEXPIRE zset 50",
            "FLUSHALL");

    /** For a command on the result of another one, the name of that other command. */
    private static final Map<String, String> PREREQUISITES = Map.of("DEL", "SUNIONSTORE", "UNLINK", "ZUNIONSTORE");

    /** The size of a "part" value: about as many elements as fit in the 10 MiB reply limit. */
    private static final long PART = 250_000;

    /** Close to the maximum string size; an eighth of it fits in a reply. */
    private static final long STRING_BYTES = 60 << 20;

    private static final int CHUNK_BYTES = 64 * 1024;
    private static final int KEYS_PER_COMMAND = 1000;

    private HugeValues() {}

    /** The names by which commands are selected, in execution order. */
    static List<String> names() {
        return COMMANDS.stream().map(HugeValues::name).distinct().toList();
    }

    /** The commands with these names, and those that create the keys they need, in execution order. */
    static List<String> named(Collection<String> names) {
        Set<String> all = new HashSet<>(names);
        names.forEach(name -> all.add(PREREQUISITES.getOrDefault(name, name)));
        return COMMANDS.stream().filter(line -> all.contains(name(line))).toList();
    }

    private static String name(String line) {
        return line.split(" ", -1)[0];
    }

    /**
     * Replaces all data with the values that these commands name. For a command on the whole keyspace, there are as
     * many small keys as each value has elements.
     */
    public static void write(RespClient client, long elements, List<String> commands) throws IOException {
        Set<String> words = commands.stream()
                .flatMap(line -> Arrays.stream(line.split(" ", -1)))
                .collect(Collectors.toSet());
        Predicate<String> isNeeded = word -> words.contains(word) || words.contains("FLUSHALL");
        client.run("FLUSHALL");
        for (LargeValue value : LargeValue.values()) {
            String name = value.name().toLowerCase(Locale.ROOT);
            if (isNeeded.test(name)) {
                fill(client, value, name, elements);
            }
            if (isNeeded.test(name + ":part")) {
                fill(client, value, name + ":part", Math.min(PART, elements));
            }
        }
        String chunk = "x".repeat(CHUNK_BYTES);
        if (isNeeded.test("string")) {
            client.callAll(STRING_BYTES / CHUNK_BYTES, _ -> List.of("APPEND", "string", chunk));
        }
        if (isNeeded.test("string:part")) {
            client.callAll(STRING_BYTES / CHUNK_BYTES / 8, _ -> List.of("APPEND", "string:part", chunk));
        }
        writeSmallKeys(client, isNeeded.test("KEYS") || isNeeded.test("SCAN") ? elements : KEYS_PER_COMMAND);
    }

    private static void writeSmallKeys(RespClient client, long count) throws IOException {
        client.callAll(count / KEYS_PER_COMMAND, number -> {
            List<String> args = new ArrayList<>(List.of("MSET"));
            for (long i = number * KEYS_PER_COMMAND; i < (number + 1) * KEYS_PER_COMMAND; i++) {
                args.add(smallKey(i));
                args.add("value");
            }
            return args;
        });
    }

    static String smallKey(long number) {
        return "key:" + number;
    }

    private static void fill(RespClient client, LargeValue value, String key, long size) throws IOException {
        client.callAll(value.commandCount(size), number -> value.command(key, number, size));
    }
}
