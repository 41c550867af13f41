// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.hash;

import static io.meridian.engine.command.Family.HASH;
import static io.meridian.engine.command.Flag.CACHEABLE;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.KeyFlag.ACCESS;
import static io.meridian.engine.command.KeyFlag.DELETE;
import static io.meridian.engine.command.KeyFlag.INSERT;
import static io.meridian.engine.command.KeyFlag.RO;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeyFlag.UPDATE;
import static io.meridian.engine.command.KeySpec.key;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.EntryContext;
import io.meridian.engine.Errors;
import io.meridian.engine.LongDouble;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplyItems;
import io.meridian.engine.collection.MemberRemoval;
import io.meridian.engine.collection.RandomPick;
import io.meridian.engine.collection.ScanOptions;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.notify.KeyEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The hash commands. */
public final class HashCommands {
    public static final List<Command> ALL = List.of(
            HASH.write("HDEL", -3, key(1, RW, DELETE), "2.0.0", HashCommands::delete, FAST),
            HASH.read("HEXISTS", 3, key(1, RO), "2.0.0", HashCommands::exists, FAST, CACHEABLE),
            HASH.read("HGET", 3, key(1), "2.0.0", HashCommands::get, FAST, CACHEABLE),
            HASH.read("HGETALL", 2, key(1), "2.0.0", HashCommands::getAll, CACHEABLE),
            HASH.write("HINCRBY", 4, key(1, RW, ACCESS, UPDATE), "2.0.0", HashCommands::increment, DENYOOM, FAST),
            HASH.write(
                    "HINCRBYFLOAT",
                    4,
                    key(1, RW, ACCESS, UPDATE),
                    "2.6.0",
                    HashCommands::incrementFloat,
                    DENYOOM,
                    FAST),
            HASH.read("HKEYS", 2, key(1), "2.0.0", HashCommands::fields, CACHEABLE),
            HASH.read("HLEN", 2, key(1, RO), "2.0.0", HashCommands::length, FAST, CACHEABLE),
            HASH.read("HMGET", -3, key(1), "2.0.0", HashCommands::getMany, FAST, CACHEABLE),
            HASH.write("HMSET", -4, key(1, RW, UPDATE), "2.0.0", HashCommands::setMany, DENYOOM, FAST)
                    .withEvent(KeyEvent.HSET),
            HASH.read("HRANDFIELD", -2, key(1), "6.2.0", HashCommands::randomFields),
            HASH.read("HSCAN", -3, key(1), "2.8.0", HashCommands::scan),
            HASH.write("HSET", -4, key(1, RW, UPDATE), "2.0.0", HashCommands::set, DENYOOM, FAST),
            HASH.write("HSETNX", 4, key(1, RW, INSERT), "2.0.0", HashCommands::setNew, DENYOOM, FAST)
                    .withEvent(KeyEvent.HSET),
            HASH.read("HSTRLEN", 3, key(1, RO), "3.2.0", HashCommands::valueLength, FAST, CACHEABLE),
            HASH.read("HVALS", 2, key(1), "2.0.0", HashCommands::values, CACHEABLE));

    private static final Reply.Failure NOT_AN_INTEGER = new Reply.Failure("ERR hash value is not an integer");
    private static final Reply.Failure NOT_A_FLOAT = new Reply.Failure("ERR hash value is not a float");
    private static final Reply.Failure NOT_FINITE = new Reply.Failure("ERR value is NaN or Infinity");
    private static final Reply.Failure SUM_NOT_FINITE =
            new Reply.Failure("ERR increment would produce NaN or Infinity");

    private HashCommands() {}

    private static Mutation delete(Args args) {
        return MemberRemoval.of(args, HashValue.class, HashValue::removeUnlessExpired);
    }

    private static Query exists(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes field = args.bytesAt(2);
        return keys -> keys.find(key, HashValue.class)
                .<Reply>map(hash -> hash.visibleIn(keys).contains(field) ? Reply.ONE : Reply.ZERO)
                .orElse(Reply.ZERO);
    }

    private static Query get(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes field = args.bytesAt(2);
        return keys -> keys.find(key, HashValue.class)
                .map(hash -> bulkOrNil(hash.visibleIn(keys).get(field)))
                .orElse(Reply.NIL);
    }

    private static Query getAll(Args args) {
        Bytes key = args.bytesAt(1);
        return keys -> new Reply.Pairs(collected(keys, key, 2, HashCommands::addBoth));
    }

    private static Query fields(Args args) {
        Bytes key = args.bytesAt(1);
        return keys -> new Reply.Array(collected(keys, key, 1, HashCommands::addField));
    }

    private static Query values(Args args) {
        Bytes key = args.bytesAt(1);
        return keys ->
                new Reply.Array(collected(keys, key, 1, (into, field, value) -> into.add(new Reply.Bulk(value))));
    }

    private static Query length(Args args) {
        Bytes key = args.bytesAt(1);
        return keys -> keys.find(key, HashValue.class)
                .<Reply>map(hash -> Reply.Int.of(hash.visibleIn(keys).size()))
                .orElse(Reply.ZERO);
    }

    private static Query valueLength(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes field = args.bytesAt(2);
        return keys -> {
            Bytes value = keys.find(key, HashValue.class)
                    .map(hash -> hash.visibleIn(keys).get(field))
                    .orElse(null);
            return value == null ? Reply.ZERO : Reply.Int.of(value.length());
        };
    }

    private static Query getMany(Args args) {
        Bytes key = args.bytesAt(1);
        List<Bytes> fields = args.bytesFrom(2);
        return keys -> {
            Optional<Fields> visible = visible(keys, key);
            List<Reply> values = new ArrayList<>(fields.size());
            for (Bytes field : fields) {
                values.add(
                        visible.isEmpty() ? Reply.NIL : bulkOrNil(visible.get().get(field)));
            }
            return new Reply.Array(values);
        };
    }

    /** The unexpired fields of the hash at a key. */
    static Optional<Fields> visible(KeyspaceView keys, Bytes key) {
        return keys.find(key, HashValue.class).map(hash -> hash.visibleIn(keys));
    }

    private static Mutation increment(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes field = args.bytesAt(2);
        long by = args.longAt(3);
        return (keys, at) -> {
            Optional<HashValue> hash = keys.findToChange(key, HashValue.class);
            Bytes old = hash.isEmpty() ? null : hash.get().visibleIn(keys).get(field);
            long before = old == null ? 0 : Numbers.parseLong(old.array(), old.offset(), old.length(), NOT_AN_INTEGER);
            long after = before + by;
            if (((before ^ after) & (by ^ after)) < 0) {
                throw new CommandException(Errors.OVERFLOW);
            }
            setAll(keys, at, key, hash, List.of(field, Numbers.format(after)), true);
            return Reply.Int.of(after);
        };
    }

    private static Mutation incrementFloat(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes field = args.bytesAt(2);
        LongDouble by = parseFloat(args.bytesAt(3), Errors.NOT_A_FLOAT);
        if (!by.isFinite()) {
            throw new CommandException(NOT_FINITE);
        }
        return (keys, at) -> {
            Optional<HashValue> hash = keys.findToChange(key, HashValue.class);
            Bytes old = hash.isEmpty() ? null : hash.get().visibleIn(keys).get(field);
            LongDouble before = old == null ? LongDouble.ZERO : parseFloat(old, NOT_A_FLOAT);
            keys.chargeWork(before.workUnits() + by.workUnits());
            LongDouble after = before.plus(by);
            if (!after.isFinite()) {
                throw new CommandException(SUM_NOT_FINITE);
            }
            Bytes text = after.format();
            keys.chargeWork(LongDouble.workUnits(text.length()));
            setAll(keys, at, key, hash, List.of(field, text), true);
            return new Reply.Bulk(text);
        };
    }

    private static LongDouble parseFloat(Bytes text, Reply.Failure error) {
        return LongDouble.parse(text).orElseThrow(() -> new CommandException(error));
    }

    private static Mutation set(Args args) {
        Bytes key = args.bytesAt(1);
        List<Bytes> pairs = pairs(args, "HSET");
        return (keys, at) -> {
            Optional<HashValue> hash = keys.findToChange(key, HashValue.class);
            return Reply.Int.of(setAll(keys, at, key, hash, pairs, false));
        };
    }

    private static Mutation setMany(Args args) {
        Bytes key = args.bytesAt(1);
        List<Bytes> pairs = pairs(args, "HMSET");
        return (keys, at) -> {
            setAll(keys, at, key, keys.findToChange(key, HashValue.class), pairs, false);
            return Reply.OK;
        };
    }

    private static Mutation setNew(Args args) {
        Bytes key = args.bytesAt(1);
        List<Bytes> pair = args.bytesFrom(2);
        return (keys, at) -> {
            Optional<HashValue> hash = keys.findToChange(key, HashValue.class);
            if (hash.isPresent() && hash.get().visibleIn(keys).contains(pair.getFirst())) {
                return Reply.ZERO;
            }
            setAll(keys, at, key, hash, pair, false);
            return Reply.ONE;
        };
    }

    private static List<Bytes> pairs(Args args, String name) {
        if (args.count() % 2 != 0) {
            throw new CommandException(Errors.wrongArity(name));
        }
        return args.bytesFrom(2);
    }

    /**
     * Sets fields in the hash at a key, creating it if necessary, and returns the number of new fields.
     *
     * @param keepsTtl whether existing fields keep their expiry
     */
    private static int setAll(
            Keyspace keys, EntryContext at, Bytes key, Optional<HashValue> old, List<Bytes> pairs, boolean keepsTtl) {
        HashValue hash = old.orElseGet(() -> new HashValue(at.seed()));
        hash.expect(pairs.size() / 2);
        int added = 0;
        for (int i = 0; i < pairs.size(); i += 2) {
            added += hash.set(pairs.get(i), pairs.get(i + 1), keepsTtl, keys.expiryCutoffMillis()) ? 1 : 0;
        }
        keys.store(key, old, hash);
        return added;
    }

    private static Query randomFields(Args args) {
        return RandomPick.of(
                args,
                HashCommands::visible,
                Fields::size,
                "WITHVALUES",
                (hash, at, visitor) -> hash.visit(at, (field, value) -> visitor.accept(field, new Reply.Bulk(value))));
    }

    private static Query scan(Args args) {
        return ScanOptions.query(
                args,
                ScanOptions.Target.FIELDS,
                HashCommands::visible,
                (hash, cursor, count, visitor) ->
                        hash.scan(cursor, count, (field, value) -> visitor.accept(field, () -> new Reply.Bulk(value))));
    }

    private interface Collector {
        void add(List<Reply> into, Bytes field, Bytes value);
    }

    private static List<Reply> collected(KeyspaceView keys, Bytes key, int itemsPerField, Collector collector) {
        Optional<Fields> visible = visible(keys, key);
        if (visible.isEmpty()) {
            return List.of();
        }
        long count = (long) visible.get().size() * itemsPerField;
        Reply.checkItems(count);
        keys.chargeWork(count);
        List<Reply> items = new ReplyItems((int) count);
        visible.get().forEach((field, value) -> collector.add(items, field, value));
        return items;
    }

    private static void addField(List<Reply> into, Bytes field, Bytes value) {
        into.add(new Reply.Bulk(field));
    }

    private static void addBoth(List<Reply> into, Bytes field, Bytes value) {
        into.add(new Reply.Bulk(field));
        into.add(new Reply.Bulk(value));
    }

    static Reply bulkOrNil(@Nullable Bytes value) {
        return value == null ? Reply.NIL : new Reply.Bulk(value);
    }
}
