// SPDX-License-Identifier: Apache-2.0
package io.meridian.migration;

import io.meridian.cluster.Client;
import io.meridian.engine.Bytes;
import io.meridian.engine.Numbers;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.differential.RespValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Reads a server's whole data set through ordinary commands, for comparison with another server. */
final class DataSetReader {
    /** Keys and fields that expire before this time are ignored: one server may have expired them and the other not. */
    private final long horizonMillis = System.currentTimeMillis() + TimeUnit.MINUTES.toMillis(30);

    /** Returns all keys of all numbered databases, with their values and expiry times, and the function libraries. */
    Map<String, String> of(Client server) {
        Map<String, String> all = new TreeMap<>();
        for (int number = 0; number < GroupKeys.NUMBERS; number++) {
            server.run("SELECT " + number);
            for (RespValue name : server.send("KEYS *").items()) {
                String key = CommandLine.show(name.content());
                long expiry = server.number("PEXPIRETIME " + key);
                List<?> content = outlivesHorizon(expiry) ? content(server, key) : List.of();
                if (!content.isEmpty()) {
                    all.put(number + " " + key, expiry + " " + content);
                }
            }
        }
        server.run("SELECT 0");
        all.put("functions", server.run("FUNCTION LIST WITHCODE"));
        return all;
    }

    private boolean outlivesHorizon(long expiryMillis) {
        return expiryMillis == -1 || expiryMillis > horizonMillis;
    }

    private List<?> content(Client server, String key) {
        return switch (server.run("TYPE " + key)) {
            case "string" -> List.of(string(server.send("GET " + key).content()));
            case "list" -> server.send("LRANGE " + key + " 0 -1").items();
            case "set" ->
                server.send("SMEMBERS " + key).items().stream()
                        .map(RespValue::toString)
                        .sorted()
                        .toList();
            case "zset" ->
                scored(server.send("ZRANGE " + key + " 0 -1 WITHSCORES").items());
            case "hash" -> fields(server, key);
            case "stream" -> stream(server, key);
            default -> List.of();
        };
    }

    /** Omits the header of a HyperLogLog, where only Redis caches the cardinality. */
    private static String string(Bytes content) {
        boolean isHyperLogLog = content.length() >= 16 && content.slice(0, 4).isWord("HYLL");
        return CommandLine.show(isHyperLogLog ? content.slice(16, content.length()) : content);
    }

    private static List<String> scored(List<RespValue> flat) {
        List<String> members = new ArrayList<>();
        for (int i = 0; i < flat.size(); i += 2) {
            // A Redis listpack does not preserve the sign of zero.
            members.add(flat.get(i) + "="
                    + (Numbers.asDouble(flat.get(i + 1).content()).orElseThrow() + 0.0));
        }
        return members;
    }

    private List<String> fields(Client server, String key) {
        List<RespValue> flat = server.send("HGETALL " + key).items();
        if (flat.isEmpty()) {
            return List.of();
        }
        String names = IntStream.range(0, flat.size() / 2)
                .mapToObj(i -> flat.get(2 * i).toString())
                .collect(Collectors.joining(" "));
        List<RespValue> expiries = server.send("HPEXPIRETIME " + key + " FIELDS " + flat.size() / 2 + " " + names)
                .items();
        return IntStream.range(0, expiries.size())
                .filter(i -> outlivesHorizon(((RespValue.Int) expiries.get(i)).value()))
                .mapToObj(i -> flat.get(2 * i) + "=" + flat.get(2 * i + 1) + expiries.get(i))
                .sorted()
                .toList();
    }

    private static List<Object> stream(Client server, String key) {
        List<Object> parts = new ArrayList<>();
        parts.add(server.send("XRANGE " + key + " - +"));
        parts.add(server.field("XINFO STREAM " + key, "last-generated-id"));
        for (RespValue group : server.send("XINFO GROUPS " + key).items()) {
            // The group's name and last delivered id.
            parts.add(List.of(group.items().get(1), group.items().get(7)));
            for (RespValue pending : server.send(
                            "XPENDING " + key + " " + group.items().get(1) + " - + 100000")
                    .items()) {
                // Omit the idle time.
                parts.add(List.of(
                        pending.items().get(0),
                        pending.items().get(1),
                        pending.items().get(3)));
            }
        }
        return parts;
    }
}
