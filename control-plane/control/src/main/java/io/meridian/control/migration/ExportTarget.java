// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.migration;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.rdb.Payload;
import io.meridian.metadata.HostPort;
import java.io.IOException;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One connection to the Redis of an export, which applies a {@link ExportFeed} to it. Not thread-safe. Its methods
 * throw IOException if a new connection may succeed.
 *
 * <p>It never flushes the Redis, which may be needed at any moment. A copy overwrites the keys, and then deletes those
 * that it has not written.
 */
final class ExportTarget implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /**
     * Limit (imports): Value in an export that follows | The Redis' {@code proto-max-bulk-len}, and 1/{HEAP_PER_VALUE}
     * of the command's heap | The export fails
     */
    private static final int HEAP_PER_VALUE = 4;

    private static final long DEFAULT_BULK_BYTES = 512L << 20;

    /** Covers the version and the checksum after a value. */
    private static final int TRAILER_BYTES = 16;

    private static final int VALUE_BYTES = 64 << 10;
    private static final int UNANSWERED_MAX = 1_024;
    private static final String SCAN_COUNT = "1000";

    /** How many SCAN replies are compared between two rounds. */
    private static final int SWEEP_STEPS = 16;

    // The RDB versions of Redis 5.0, of 7.0, which added functions, and of 7.2.
    private static final int VERSION_5 = 9;
    private static final int VERSION_7 = 10;
    private static final int VERSION_7_2 = 11;

    private static final Duration REPLICA_TIMEOUT = Duration.ofSeconds(2);
    private static final Pattern REPLICA = Pattern.compile("ip=(?<ip>[^,]+),port=(?<port>[1-9][0-9]{0,4}),");

    private static final Pattern TRANSIENT =
            Pattern.compile("(?:LOADING|BUSY|READONLY|MASTERDOWN|MISCONF|NOREPLICAS|UNBLOCKED) .*");

    private final RedisAddress address;
    private final RedisLink link;
    private final RedisActivity activity;
    private int rdbVersion;
    private long valueBytesMax;

    private final Map<Integer, Copy> copies = new HashMap<>();
    // The name and the key of each command whose reply has not been read.
    private final Queue<List<Bytes>> unanswered = new ArrayDeque<>();
    private ByteWriter value = new ByteWriter(VALUE_BYTES);
    // Exceeds the buffer's length for a value that is too long.
    private long valueBytes;
    private int selected;

    /** The copy of a numbered database. */
    private static final class Copy {
        // Null if the Redis had no keys in it.
        final @Nullable KeyHashes written;
        // Null until all keys have been written.
        @Nullable
        Bytes cursor;

        Copy(@Nullable KeyHashes written) {
            this.written = written;
        }
    }

    private ExportTarget(RedisAddress address, RedisLink link, RedisActivity activity) {
        this.address = address;
        this.link = link;
        this.activity = activity;
    }

    static ExportTarget open(RedisAddress address, RedisActivity activity) throws IOException {
        ExportTarget target = new ExportTarget(address, RedisLink.open(address, TIMEOUT), activity);
        try {
            target.examine();
            return target;
        } catch (IOException | RuntimeException failed) {
            target.close();
            throw failed;
        }
    }

    private void examine() throws IOException {
        Map<String, String> info = link.info("all");
        if (info.containsKey("meridian_version")) {
            throw MigrationException.unavailable(address + " is a Meridian node: export a file, and import that");
        }
        if ("1".equals(info.get("cluster_enabled")) || !info.containsKey("role")) {
            throw MigrationException.unavailable(address + " is a node of a Redis Cluster, a sentinel or a proxy, but "
                    + "an export needs a single master; name sentinels with redis+sentinel://");
        }
        requireMaster(info);
        if (activity.isNew()) {
            activity.accept(info);
            acceptReplicas(info);
        }
        activity.connected(address, info);
        String version = info.getOrDefault("redis_version", "");
        rdbVersion =
                version.matches("[0-6]\\..*") ? VERSION_5 : version.matches("7\\.[01]\\..*") ? VERSION_7 : VERSION_7_2;
        // Providers often forbid CONFIG.
        long bulkBytes = link.call(RedisLink.args("CONFIG", "GET", "proto-max-bulk-len"))
                                instanceof Reply.Array(List<Reply> pair)
                        && pair.size() == 2
                        && pair.getLast() instanceof Reply.Bulk(Bytes limit)
                ? RedisLink.number(limit.toString())
                : DEFAULT_BULK_BYTES;
        long heapShareBytes = Math.min(Runtime.getRuntime().maxMemory() / HEAP_PER_VALUE, Integer.MAX_VALUE / 2);
        valueBytesMax = Math.min(bulkBytes, heapShareBytes) - TRAILER_BYTES;
    }

    /** One of them may be promoted. If it cannot be read now, its earlier writes then end the export. */
    private void acceptReplicas(Map<String, String> info) {
        for (int i = 0; info.containsKey("slave" + i); i++) {
            Matcher replica = REPLICA.matcher(info.get("slave" + i));
            if (replica.lookingAt()) {
                RedisAddress at =
                        address.at(new HostPort(replica.group("ip"), Integer.parseInt(replica.group("port"))));
                try (RedisLink other = RedisLink.open(at, REPLICA_TIMEOUT)) {
                    activity.accept(other.info("all"));
                } catch (IOException _) {
                    // The export needs only the master.
                }
            }
        }
    }

    private void requireMaster(Map<String, String> info) throws IOException {
        if (!"master".equals(info.get("role"))) {
            throw new IOException("it is a replica");
        }
    }

    RedisAddress address() {
        return address;
    }

    /** The RDB version that decides how sets and streams are encoded. */
    int rdbVersion() {
        return rdbVersion;
    }

    private long keyCount() throws IOException {
        long count = 0;
        for (String numbered : link.info("keyspace").values()) {
            count += RedisLink.number(numbered.replaceFirst("keys=([0-9]+).*", "$1"));
        }
        return count;
    }

    /** Whether the Redis has neither keys nor functions. */
    boolean isEmpty() throws IOException {
        return keyCount() == 0
                && (rdbVersion < VERSION_7
                        || Payload.open(dumpedFunctions())
                                .filter(Bytes::isEmpty)
                                .isPresent());
    }

    private Bytes dumpedFunctions() throws IOException {
        return link.require("FUNCTION", "DUMP") instanceof Reply.Bulk(Bytes payload) ? payload : Bytes.EMPTY;
    }

    /** Whether a numbered database may still lack keys, or have some that the database lacks. */
    boolean isCopying() {
        return !copies.isEmpty();
    }

    /** Returns once the Redis has applied all changes so far, and nothing else has changed it. */
    void verify() throws IOException {
        drain();
        Map<String, String> info = link.info("all");
        requireMaster(info);
        activity.check(address, info);
    }

    void apply(Change change) throws IOException {
        switch (change) {
            case Change.Origin _ -> {}
            case Change.Part(Bytes bytes) -> {
                valueBytes += bytes.length();
                if (valueBytes <= valueBytesMax) {
                    value.raw(bytes.array(), bytes.offset(), bytes.length());
                }
            }
            case Change.Key key -> restore(key);
            case Change.Deletion(int number, Bytes name) -> unlink(number, name);
            case Change.Functions() -> restoreFunctions();
            case Change.CopyStart(int number) -> {
                drain();
                copies.put(number, new Copy(link.info("keyspace").containsKey("db" + number) ? new KeyHashes() : null));
            }
            case Change.CopyEnd(int number) -> {
                Copy copy = Objects.requireNonNull(copies.get(number));
                copy.cursor = Bytes.of("0");
                if (copy.written == null) {
                    copies.remove(number);
                }
            }
            case Change.RoundEnd _ -> {
                sweep();
                drain();
            }
        }
    }

    private void restore(Change.Key key) throws IOException {
        select(key.number());
        Copy copy = copies.get(key.number());
        if (copy != null && copy.written != null) {
            copy.written.add(key.name());
        }
        Bytes payload = sealed(key.rdbVersion(), key.name());
        List<Bytes> command =
                new ArrayList<>(List.of(Bytes.of("RESTORE"), key.name(), Numbers.format(key.expiryMillis()), payload));
        command.addAll(RedisLink.args("REPLACE", "ABSTTL"));
        write("restore", command);
    }

    private void unlink(int number, Bytes name) throws IOException {
        select(number);
        write("unlink", List.of(Bytes.of("UNLINK"), name));
    }

    private void restoreFunctions() throws IOException {
        if (rdbVersion >= VERSION_7 || valueBytes > 0) {
            Bytes payload = sealed(VERSION_7, Bytes.of("(the functions)"));
            write("function|restore", List.of(Bytes.of("FUNCTION"), Bytes.of("RESTORE"), payload, Bytes.of("FLUSH")));
        }
    }

    /** Takes the value that has arrived in parts; the result is valid until the next part. */
    private Bytes sealed(int version, Bytes name) {
        if (valueBytes > valueBytesMax) {
            throw MigrationException.ofData("the key " + Printable.of(name) + " has " + valueBytes
                    + " bytes, but the limit is " + valueBytesMax + ": raise proto-max-bulk-len and "
                    + "client-query-buffer-limit in Redis, or -Xmx in MERIDIAN_JAVA_OPTS");
        }
        Payload.seal(value, version);
        Bytes payload = value.toBytes();
        if (value.length() > VALUE_BYTES) {
            value = new ByteWriter(VALUE_BYTES);
        }
        value.clear();
        valueBytes = 0;
        return payload;
    }

    /** Deletes some of the keys that the finished copies have not written. */
    private void sweep() throws IOException {
        int steps = 0;
        for (int number : List.copyOf(copies.keySet())) {
            Copy copy = Objects.requireNonNull(copies.get(number));
            while (copy.cursor != null && steps++ < SWEEP_STEPS) {
                copy.cursor = sweep(number, Objects.requireNonNull(copy.written), copy.cursor);
                if (copy.cursor.isWord("0")) {
                    copies.remove(number);
                    break;
                }
            }
        }
    }

    private Bytes sweep(int number, KeyHashes written, Bytes cursor) throws IOException {
        select(number);
        if (!(call(RedisLink.args("SCAN", cursor.toString(), "COUNT", SCAN_COUNT)) instanceof Reply.Array(var pair)
                && pair.size() == 2
                && pair.getFirst() instanceof Reply.Bulk(Bytes next)
                && pair.getLast() instanceof Reply.Array(List<Reply> keys))) {
            throw new ProtocolException("it sent an unexpected reply to SCAN");
        }
        for (Reply key : keys) {
            if (key instanceof Reply.Bulk(Bytes name) && !written.contains(name)) {
                unlink(number, name);
            }
        }
        return next;
    }

    /** Not pipelined, because the next commands would change another numbered database if it failed. */
    private void select(int number) throws IOException {
        if (number != selected) {
            var _ = call(RedisLink.args("SELECT", Integer.toString(number)));
            selected = number;
        }
    }

    private Reply call(List<Bytes> command) throws IOException {
        drain();
        return checked(command, link.call(command));
    }

    private void write(String statistic, List<Bytes> command) throws IOException {
        link.write(command);
        activity.sent(statistic);
        // Enough of the key for a message; a slice would retain its whole chunk.
        unanswered.add(List.of(command.getFirst(), Printable.start(command.get(1))));
        if (unanswered.size() >= UNANSWERED_MAX) {
            drain();
        }
    }

    private void drain() throws IOException {
        link.flush();
        while (!unanswered.isEmpty()) {
            var _ = checked(unanswered.remove(), link.reply());
        }
    }

    private Reply checked(List<Bytes> command, Reply reply) throws IOException {
        if (!(reply instanceof Reply.Failure refusal)) {
            return reply;
        }
        String text = "answered " + Printable.line(command) + " with: " + refusal.line();
        if (TRANSIENT.matcher(refusal.line()).matches()) {
            throw new IOException("it " + text);
        }
        boolean isUnknownType =
                refusal.line().contains("payload version") || refusal.line().contains("Bad data format");
        throw MigrationException.ofData(
                address + " " + text + (isUnknownType ? "; it is too old for this type, or lacks its module" : ""));
    }

    @Override
    public void close() {
        link.close();
    }
}
