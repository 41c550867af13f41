// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.operator;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.rdb.RdbReader;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.network.BlockingSocket;
import io.meridian.simulation.network.Listener;
import io.meridian.simulation.runtime.Scheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Stands in for the Redis of {@code admin export --follow}. It keeps RDB payloads. */
public final class ExportedRedis {
    /** A key that it has at first, and that no database has. */
    private static final String OLD_KEY = "left-over";

    private final String url;
    private final Map<String, String> first = new TreeMap<>(Map.of(OLD_KEY, ""));
    // By numbered database, and then by key.
    private final Map<String, Map<String, String>> numbered = new TreeMap<>(Map.of("0", first));
    private final Map<String, Integer> writes = new TreeMap<>();

    /** Listens until the scenario ends. */
    public ExportedRedis(Cluster cluster, int port) {
        url = "redis://" + cluster.harnessHost().address().getHostAddress() + ":" + port;
        Scheduler scheduler = cluster.scheduler();
        Listener listener;
        try {
            listener = cluster.network().listen(port);
        } catch (BindException impossible) {
            throw new UncheckedIOException(impossible);
        }
        scheduler.spawn(scheduler.harness(), "redis", () -> {
            while (listener.isOpen()) {
                BlockingSocket socket = new BlockingSocket(scheduler, listener.accept(), Duration.ofHours(1));
                scheduler.spawn(scheduler.harness(), "redis-client", () -> serve(socket));
            }
        });
    }

    public String url() {
        return url;
    }

    public boolean hasOldKey() {
        return first.containsKey(OLD_KEY);
    }

    /** The values in the clients' lists. */
    public List<String> values() {
        List<String> values = new ArrayList<>();
        Stream.concat(Database.KEYS.stream(), Stream.of(Database.RETRIED))
                .flatMap(key -> Stream.ofNullable(first.get(key)))
                .forEach(payload -> {
                    RdbReader list = new RdbReader(
                            new ByteReader(Bytes.of(payload.getBytes(StandardCharsets.ISO_8859_1))), _ -> {});
                    var _ = list.type();
                    list.strings(list.number()).forEachRemaining(value -> values.add(value.toString()));
                });
        return values;
    }

    private void serve(BlockingSocket socket) {
        Map<String, String> payloads = first;
        try (socket) {
            while (true) {
                List<String> command = new ArrayList<>();
                for (int left = lengthFrom(socket); left > 0; left--) {
                    command.add(new String(socket.readBytes(lengthFrom(socket)), StandardCharsets.ISO_8859_1));
                    var _ = socket.readLine();
                }
                if (command.getFirst().equals("SELECT")) {
                    payloads = numbered.computeIfAbsent(command.get(1), _ -> new TreeMap<>());
                }
                socket.write(answer(command, payloads));
            }
        } catch (IOException _) {
            // The export has closed the connection.
        }
    }

    private static int lengthFrom(BlockingSocket socket) throws IOException {
        return Integer.parseInt(socket.readLine().substring(1));
    }

    private String answer(List<String> command, Map<String, String> payloads) {
        return switch (command.getFirst()) {
            case "SELECT" -> "+OK\r\n";
            case "INFO" -> bulk(command.get(1).equals("keyspace") ? keyspace() : info());
            case "RESTORE" -> {
                payloads.put(command.get(1), command.get(3));
                yield count("restore");
            }
            case "UNLINK" -> {
                payloads.remove(command.get(1));
                yield count("unlink");
            }
            case "FUNCTION" -> count("function|restore");
            case "SCAN" ->
                "*2\r\n" + bulk("0") + "*" + payloads.size() + "\r\n"
                        + payloads.keySet().stream().map(ExportedRedis::bulk).collect(Collectors.joining());
            default -> "-ERR unknown command\r\n";
        };
    }

    private String count(String write) {
        writes.merge(write, 1, Integer::sum);
        return "+OK\r\n";
    }

    private String keyspace() {
        return numbered.entrySet().stream()
                .filter(keys -> !keys.getValue().isEmpty())
                .map(keys -> "db" + keys.getKey() + ":keys=" + keys.getValue().size())
                .collect(Collectors.joining("\r\n"));
    }

    private String info() {
        StringBuilder info = new StringBuilder("redis_version:8.0.2\r\nrole:master\r\nrun_id:1\r\n");
        writes.forEach((write, calls) -> info.append("cmdstat_" + write + ":calls=" + calls + "\r\n"));
        return info.toString();
    }

    private static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }
}
