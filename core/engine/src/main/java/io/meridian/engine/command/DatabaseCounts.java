// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.query.LongQueryException;
import io.meridian.engine.script.FunctionLibraries;
import io.meridian.engine.script.ScriptCache;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The sizes of a database in one or more groups, as INFO and MEMORY report them.
 *
 * @param numbered by number
 * @param auxiliaryBytes the memory that the database is charged for besides its keys
 */
public record DatabaseCounts(List<Numbered> numbered, Scripts scripts, long auxiliaryBytes) {
    public static final DatabaseCounts NONE = new DatabaseCounts(List.of(), new Scripts(0, 0, 0, 0, 0), 0);

    /** The command that returns {@link #toReply}. Needs feature level 4. */
    public static final Args QUERY = Args.of("MERIDIAN", "COUNTS");

    /** The reply of a command that has nothing to report without the sizes. */
    public static final Reply.Failure UNKNOWN =
            FailureKind.TRYAGAIN.failure("the database's size is not available on this node now");

    /** Gives a standard error below 1 % of a group's keys, without delaying the event loop as a full count would. */
    private static final int SAMPLE_KEYS = 4_096;

    /** The cached scripts and the functions. */
    public record Scripts(long cached, long cachedBytes, long functions, long libraries, long libraryBytes) {

        private static Scripts of(ScriptCache texts) {
            FunctionLibraries loaded = texts.libraries();
            return new Scripts(
                    texts.size(),
                    texts.memoryBytes(),
                    loaded.functions(),
                    loaded.all().size(),
                    loaded.memoryBytes());
        }
    }

    /**
     * One numbered database.
     *
     * @param ttlMillis the sum of the TTLs of all keys that have one
     */
    public record Numbered(
            int number, long size, long expiringSize, double ttlMillis, long partlyExpiringSize, long memoryBytes) {
        private static Numbered of(KeyspaceView keys) {
            KeyOwnership partial = keys.partialOwnership();
            if (partial != null && partial.stage() != KeyOwnership.Stage.SETTLED && keys.size() > 0) {
                try {
                    return sampled(keys);
                } catch (LongQueryException | CommandException _) {
                    // The keys of a moving prefix are then counted in both groups.
                }
            }
            return of(keys, keys.size(), keys.expiringSize(), keys.fieldExpiringSize());
        }

        private static Numbered of(KeyspaceView keys, long size, long expiring, long partlyExpiring) {
            return new Numbered(
                    keys.number(),
                    size,
                    expiring,
                    (double) expiring * keys.meanTtlMillis(),
                    partlyExpiring,
                    keys.memoryBytes());
        }

        /** Counts only the served keys. Keys are in hash order, so the first ones are a random sample. */
        private static Numbered sampled(KeyspaceView keys) {
            keys.expectUnboundedWork();
            long[] counts = new long[3];
            long cursor = keys.scan(0, SAMPLE_KEYS, (key, _) -> {
                counts[0]++;
                long expiry = keys.expiryOf(key).orElse(KeyspaceView.NEVER);
                counts[1] += expiry == KeyspaceView.NEVER ? 0 : 1;
                counts[2] += keys.nextExpiryOf(key) < expiry ? 1 : 0;
                return true;
            });
            double scale = cursor == 0 ? 1 : (double) keys.size() / SAMPLE_KEYS;
            return of(
                    keys, Math.round(counts[0] * scale), Math.round(counts[1] * scale), Math.round(counts[2] * scale));
        }

        private Numbered plus(Numbered other) {
            return new Numbered(
                    number,
                    size + other.size,
                    expiringSize + other.expiringSize,
                    ttlMillis + other.ttlMillis,
                    partlyExpiringSize + other.partlyExpiringSize,
                    memoryBytes + other.memoryBytes);
        }

        public long meanTtlMillis() {
            return (long) (ttlMillis / Math.max(1, expiringSize));
        }
    }

    /** Reads only counters if the view is used without the group's lock. */
    public static DatabaseCounts of(KeyspaceView view) {
        return new DatabaseCounts(
                IntStream.range(0, GroupKeys.NUMBERS)
                        .mapToObj(number -> Numbered.of(view.numbered(number)))
                        .toList(),
                Scripts.of(view.scripts()),
                view.auxiliaryBytes() + view.hiddenBytes());
    }

    /** Adds another group's part. All groups have the same scripts, so only its are kept. */
    private DatabaseCounts plus(DatabaseCounts other) {
        if (numbered.isEmpty()) {
            return other;
        }
        return new DatabaseCounts(
                numbered.stream()
                        .map(own -> own.plus(other.numbered.get(own.number)))
                        .toList(),
                other.scripts,
                auxiliaryBytes + other.auxiliaryBytes);
    }

    public Reply toReply() {
        ByteWriter out = new ByteWriter(128);
        for (Numbered keys : numbered) {
            LongStream.of(keys.size, keys.expiringSize, keys.meanTtlMillis(), keys.partlyExpiringSize, keys.memoryBytes)
                    .forEach(out::varint);
        }
        LongStream.of(
                        scripts.cached,
                        scripts.cachedBytes,
                        scripts.functions,
                        scripts.libraries,
                        scripts.libraryBytes,
                        auxiliaryBytes)
                .forEach(out::varint);
        return new Reply.Bulk(out.toBytes());
    }

    /** Adds up the results of {@link #toReply} from several groups; empty if any reply is an error. */
    public static Optional<DatabaseCounts> sumOf(List<Reply> replies) {
        DatabaseCounts sum = NONE;
        for (Reply reply : replies) {
            if (!(reply instanceof Reply.Bulk(Bytes bytes))) {
                return Optional.empty();
            }
            sum = sum.plus(decode(bytes));
        }
        return Optional.of(sum);
    }

    private static DatabaseCounts decode(Bytes bytes) {
        ByteReader in = new ByteReader(bytes);
        List<Numbered> numbered = new ArrayList<>();
        for (int number = 0; number < GroupKeys.NUMBERS; number++) {
            long size = in.varint();
            long expiring = in.varint();
            numbered.add(
                    new Numbered(number, size, expiring, (double) expiring * in.varint(), in.varint(), in.varint()));
        }
        Scripts scripts = new Scripts(in.varint(), in.varint(), in.varint(), in.varint(), in.varint());
        return new DatabaseCounts(numbered, scripts, in.varint());
    }
}
