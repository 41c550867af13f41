// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.generic;

import static io.meridian.engine.command.Family.GENERIC;
import static io.meridian.engine.command.Family.SERVER;
import static io.meridian.engine.command.Flag.AUDITED;
import static io.meridian.engine.command.Flag.DANGEROUS;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.Flag.REMOVES;
import static io.meridian.engine.command.Flag.SCANS_ALL_KEYS;
import static io.meridian.engine.command.KeySpec.NONE;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Glob;
import io.meridian.engine.Recomputed;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplyItems;
import io.meridian.engine.collection.ScanOptions;
import io.meridian.engine.command.AclCategory;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.Replay;
import io.meridian.engine.command.RequestPolicy;
import io.meridian.engine.family.json.document.JsonValue;
import io.meridian.engine.index.IndexCatalog;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.lock.LockPause;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.option.ScanCursor;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.value.ValueType;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiPredicate;

/** Commands on a whole numbered database, or on all of them. */
public final class KeyspaceCommands {
    public static final List<Command> ALL = List.of(
            GENERIC.read("RANDOMKEY", 1, NONE, "1.0.0", args -> KeyspaceCommands::randomKey)
                    .withRequestPolicy(RequestPolicy.ALL_ANY),
            GENERIC.read("KEYS", 2, NONE, "1.0.0", KeyspaceCommands::keys, DANGEROUS)
                    .withRequestPolicy(RequestPolicy.ALL_JOINED),
            GENERIC.read("SCAN", -2, NONE, "2.8.0", KeyspaceCommands::scan, SCANS_ALL_KEYS)
                    .withRequestPolicy(RequestPolicy.SEQUENTIAL),
            SERVER.read("DBSIZE", 1, NONE, "1.0.0", _ -> KeyspaceCommands::dbsize, FAST)
                    .categories(AclCategory.KEYSPACE)
                    .withRequestPolicy(RequestPolicy.ALL_SUM),
            SERVER.write("FLUSHDB", -1, NONE, "1.0.0", KeyspaceCommands::flushdb, DANGEROUS, REMOVES, AUDITED)
                    .onReplay(Replay.BARRIER)
                    .categories(AclCategory.KEYSPACE)
                    .withRequestPolicy(RequestPolicy.ALL_SAME),
            SERVER.write("FLUSHALL", -1, NONE, "1.0.0", KeyspaceCommands::flushall, DANGEROUS, REMOVES, AUDITED)
                    .onReplay(Replay.BARRIER)
                    .categories(AclCategory.KEYSPACE)
                    .withRequestPolicy(RequestPolicy.ALL_SAME),
            SERVER.write("SWAPDB", 3, NONE, "4.0.0", KeyspaceCommands::swapdb, FAST, DANGEROUS, REMOVES, AUDITED)
                    .onReplay(Replay.BARRIER)
                    .categories(AclCategory.KEYSPACE)
                    .withRequestPolicy(RequestPolicy.ALL_SAME));

    /**
     * SCAN visits fewer keys than requested if their names total more than this. A reply rejected for its size would
     * leave the client unable to continue.
     */
    private static final int SCANNED_BYTES_MAX = 4 << 20;

    /** How many keys KEYS visits before it lets writes pass, where it may: about 50 microseconds. */
    private static final int SLICE_KEYS = 256;

    private KeyspaceCommands() {}

    private static Reply randomKey(io.meridian.engine.keyspace.KeyspaceView keys) {
        return keys.randomKey().<Reply>map(Reply.Bulk::new).orElse(Reply.NIL);
    }

    private static Query keys(Args args) {
        Bytes pattern = args.bytesAt(1);
        // A lone star matches every key, including the empty key, which otherwise only the empty pattern matches.
        boolean matchesAll = pattern.length() == 1 && pattern.at(0) == '*';
        Recomputed<Glob> compiled = Glob.ofArgument(pattern);
        return keys -> {
            Glob glob = compiled.get(keys::expectParsed);
            keys.chargeWork(keys.size());
            List<Reply> found = new ReplyItems();
            BiPredicate<Bytes, ValueType> collect = (key, value) -> {
                keys.chargeWork(matchesAll ? 0 : glob.workUnits(key));
                if (matchesAll || glob.matches(key)) {
                    found.add(new Reply.Bulk(keys.keep(key)));
                    Reply.checkItems(found.size());
                }
                return true;
            };
            visitAll(keys, collect);
            return new Reply.Array(found);
        };
    }

    private static void visitAll(KeyspaceView keys, BiPredicate<Bytes, ValueType> visitor) {
        LockPause pause = keys.pause();
        if (pause == null) {
            keys.forEach(visitor);
        } else {
            // The cursor follows the hash order, so no key is visited twice.
            for (long at = keys.scan(0, SLICE_KEYS, visitor); at != 0; at = keys.scan(at, SLICE_KEYS, visitor)) {
                pause.letWritesPass();
            }
        }
    }

    /** Counts one by one while a move leaves keys of another group here. No script or transaction can run it then. */
    private static Reply dbsize(KeyspaceView keys) {
        KeyOwnership partial = keys.partialOwnership();
        if (partial == null || partial.stage() == KeyOwnership.Stage.SETTLED) {
            return Reply.Int.of(keys.size());
        }
        keys.chargeWork(keys.size());
        long[] count = {0};
        visitAll(keys, (_, _) -> ++count[0] > 0);
        return Reply.Int.of(count[0]);
    }

    private static Query scan(Args args) {
        long given = ScanOptions.cursor(args.bytesAt(1));
        ScanOptions options = ScanOptions.parse(new ArgReader(args, 2), ScanOptions.Target.KEYS);
        int count = (int) (options.withTypes() ? Math.min(options.count(), Reply.ITEMS_MAX / 2) : options.count());
        return keys -> {
            // If the database spans several groups, the client's node tracks the layout generation instead.
            long generation = keys.partialOwnership() == null ? keys.generation() : 0;
            long cursor = ScanCursor.of(given, generation).position();
            long batchSize = count;
            while (true) {
                List<Reply> found = new ReplyItems();
                long[] bytes = {0};
                keys.chargeWork(Math.min(batchSize, keys.size()));
                long next = keys.scan(cursor, (int) batchSize, (key, type) -> {
                    if (options.matches(keys, key) && hasType(keys, type, options.type())) {
                        found.add(new Reply.Bulk(keys.keep(key)));
                        bytes[0] += key.length();
                        if (options.withTypes()) {
                            found.add(Reply.Bulk.of(scannedType(keys, type)));
                        }
                    }
                    return true;
                });
                if (bytes[0] <= SCANNED_BYTES_MAX || batchSize == 1) {
                    return ScanOptions.reply(new ScanCursor(0, next).number(generation), found);
                }
                batchSize = Math.max(1, Math.min(batchSize, keys.size()) / 2);
            }
        };
    }

    /** The type name that WITHTYPE reports. Both the option and the name "json" come from Upstash. */
    private static String scannedType(KeyspaceView keys, ValueType type) {
        return type.equals(JsonValue.TYPE) && keys.featureLevel() >= FeatureLevels.LEVEL_2 ? "json" : type.name();
    }

    /** Whether a value matches SCAN's TYPE option, by its Redis name or its Upstash name. */
    private static boolean hasType(KeyspaceView keys, ValueType actual, Optional<Bytes> type) {
        return type.isEmpty()
                || type.get().isWord(actual.name().toUpperCase(Locale.ROOT))
                || type.get().isWord(Casing.upper(scannedType(keys, actual)));
    }

    private static Mutation flushdb(Args args) {
        checkFlush(args);
        return (keys, at) -> {
            keys.clear();
            if (keys.number() == 0) {
                IndexCatalog.flush(keys);
            }
            return Reply.OK;
        };
    }

    private static Mutation flushall(Args args) {
        checkFlush(args);
        return (keys, at) -> {
            for (int number = 0; number < GroupKeys.NUMBERS; number++) {
                keys.numbered(number).clear();
            }
            IndexCatalog.flush(keys);
            return Reply.OK;
        };
    }

    /** Validates the option. ASYNC and SYNC are equivalent, because flushing takes constant time. */
    private static void checkFlush(Args args) {
        if (args.count() > 2 || (args.count() == 2 && !args.isWord(1, "ASYNC") && !args.isWord(1, "SYNC"))) {
            throw Errors.syntax();
        }
    }

    private static Mutation swapdb(Args args) {
        int one = swappedAt(args, 1, "ERR invalid first DB index");
        int other = swappedAt(args, 2, "ERR invalid second DB index");
        int first = GroupKeys.checked(one);
        int second = GroupKeys.checked(other);
        return (keys, at) -> {
            keys.numbered(first).swapWith(second);
            return Reply.OK;
        };
    }

    private static int swappedAt(Args args, int index, String error) {
        Reply.Failure failure = new Reply.Failure(error);
        long number = args.longAt(index, failure);
        if (number != (int) number) {
            throw new CommandException(failure);
        }
        return (int) number;
    }
}
