// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.string;

import static io.meridian.engine.command.Family.STRING;
import static io.meridian.engine.command.Flag.CACHEABLE;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.KeyFlag.ACCESS;
import static io.meridian.engine.command.KeyFlag.DELETE;
import static io.meridian.engine.command.KeyFlag.INSERT;
import static io.meridian.engine.command.KeyFlag.OW;
import static io.meridian.engine.command.KeyFlag.RO;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeyFlag.UPDATE;
import static io.meridian.engine.command.KeyFlag.VARIABLE_FLAGS;
import static io.meridian.engine.command.KeySpec.countedPairs;
import static io.meridian.engine.command.KeySpec.key;
import static io.meridian.engine.command.KeySpec.keys;
import static io.meridian.engine.command.KeySpec.varyingKey;
import static io.meridian.engine.keyspace.KeyspaceView.NEVER;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.LongDouble;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.command.RequestPolicy;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.option.ExpiryOption;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The string commands, including counters. */
public final class StringCommands {
    private static final List<KeySpec> SET_KEY =
            varyingKey(1, StringKeyFlags::ofSet, RW, ACCESS, UPDATE, VARIABLE_FLAGS);
    private static final List<KeySpec> DELEX_KEY = varyingKey(1, StringKeyFlags::ofDelex, RW, DELETE, VARIABLE_FLAGS);

    public static final List<Command> ALL = List.of(
            STRING.read("GET", 2, key(1), "1.0.0", StringCommands::get, FAST, CACHEABLE),
            STRING.read("MGET", -2, keys(1, -1, 1), "1.0.0", StringCommands::mget, FAST, CACHEABLE)
                    .withRequestPolicy(RequestPolicy.KEYS_IN_ORDER),
            STRING.read("STRLEN", 2, key(1, RO), "2.2.0", StringCommands::strlen, FAST, CACHEABLE),
            STRING.read("GETRANGE", 4, key(1), "2.4.0", StringCommands::getrange, CACHEABLE),
            STRING.read("SUBSTR", 4, key(1), "1.0.0", StringCommands::getrange, CACHEABLE),
            STRING.read("LCS", -3, keys(1, 2, 1), "7.0.0", LcsCommand::lcs, CACHEABLE),
            STRING.write("SET", -3, SET_KEY, "1.0.0", StringCommands::set, DENYOOM),
            STRING.write("SETNX", 3, key(1, OW, INSERT), "1.0.0", StringCommands::setnx, DENYOOM, FAST)
                    .withEvent(KeyEvent.SET),
            STRING.write("SETEX", 4, key(1, OW, UPDATE), "2.0.0", args -> setWithExpiry(args, true, "SETEX"), DENYOOM)
                    .withEvent(KeyEvent.SET),
            STRING.write(
                            "PSETEX",
                            4,
                            key(1, OW, UPDATE),
                            "2.6.0",
                            args -> setWithExpiry(args, false, "PSETEX"),
                            DENYOOM)
                    .withEvent(KeyEvent.SET),
            STRING.write("MSET", -3, keys(1, -1, 2, OW, UPDATE), "1.0.1", StringCommands::mset, DENYOOM)
                    .withEvent(KeyEvent.SET),
            STRING.write("MSETNX", -3, keys(1, -1, 2, OW, INSERT), "1.0.1", StringCommands::msetnx, DENYOOM)
                    .withEvent(KeyEvent.SET),
            STRING.write("GETSET", 3, key(1, RW, ACCESS, UPDATE), "1.0.0", StringCommands::getset, DENYOOM, FAST)
                    .withEvent(KeyEvent.SET),
            STRING.write("GETDEL", 2, key(1, RW, ACCESS, DELETE), "6.2.0", StringCommands::getdel, FAST),
            STRING.write("GETEX", -2, key(1, RW, ACCESS, UPDATE), "6.2.0", StringCommands::getex, FAST),
            STRING.write("DELEX", -2, DELEX_KEY, "8.4.0", StringCommands::delex, FAST),
            STRING.read("DIGEST", 2, key(1), "8.4.0", StringCommands::digest, FAST, CACHEABLE),
            STRING.write("MSETEX", -4, countedPairs(1, OW, UPDATE), "8.4.0", StringCommands::msetex, DENYOOM)
                    .withEvent(KeyEvent.SET),
            STRING.write("APPEND", 3, key(1, RW, INSERT), "2.0.0", StringCommands::append, DENYOOM, FAST),
            STRING.write("SETRANGE", 4, key(1, RW, UPDATE), "2.2.0", StringCommands::setrange, DENYOOM),
            STRING.write("INCR", 2, key(1, RW, ACCESS, UPDATE), "1.0.0", args -> add(args, 1), DENYOOM, FAST)
                    .withEvent(KeyEvent.INCRBY),
            STRING.write("DECR", 2, key(1, RW, ACCESS, UPDATE), "1.0.0", args -> add(args, -1), DENYOOM, FAST)
                    .withEvent(KeyEvent.INCRBY),
            STRING.write(
                    "INCRBY", 3, key(1, RW, ACCESS, UPDATE), "1.0.0", args -> add(args, args.longAt(2)), DENYOOM, FAST),
            STRING.write("DECRBY", 3, key(1, RW, ACCESS, UPDATE), "1.0.0", StringCommands::decrby, DENYOOM, FAST)
                    .withEvent(KeyEvent.INCRBY),
            STRING.write(
                    "INCRBYFLOAT", 3, key(1, RW, ACCESS, UPDATE), "2.6.0", StringCommands::incrbyfloat, DENYOOM, FAST),
            STRING.write("INCREX", -2, key(1, RW, ACCESS, UPDATE), "8.8.0", BoundedIncrement::increment, DENYOOM, FAST)
                    .withEvent(KeyEvent.INCRBY));

    private static final Reply.Failure NO_PAIRS = new Reply.Failure("ERR invalid numkeys value");
    private static final Reply.Failure TOO_FEW_PAIRS = new Reply.Failure("ERR wrong number of key-value pairs");
    private static final Reply.Failure NO_STRING =
            new Reply.Failure("ERR Key should be of string type if conditions are specified");
    private static final Reply.Failure NO_CONDITION =
            new Reply.Failure("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");

    private static final Reply.Bulk EMPTY = new Reply.Bulk(Bytes.EMPTY);

    private StringCommands() {}

    private static Query get(Args args) {
        Bytes key = args.bytesAt(1);
        return keys -> bulkOrNil(keys.find(key, StringValue.class));
    }

    private static Query mget(Args args) {
        List<Bytes> wanted = args.bytesFrom(1);
        return keys -> {
            List<Reply> values = new ArrayList<>(wanted.size());
            for (Bytes key : wanted) {
                values.add(
                        keys.find(key).orElse(null) instanceof StringValue value
                                ? new Reply.Bulk(value.bytes())
                                : Reply.NIL);
            }
            return new Reply.Array(values);
        };
    }

    private static Query strlen(Args args) {
        Bytes key = args.bytesAt(1);
        return keys -> keys.find(key, StringValue.class)
                .map(value -> Reply.Int.of(value.peek().length()))
                .orElse(Reply.ZERO);
    }

    private static Query getrange(Args args) {
        Bytes key = args.bytesAt(1);
        long start = args.longAt(2);
        long expiryMillis = args.longAt(3);
        return keys -> keys.find(key, StringValue.class)
                .map(value -> new Reply.Bulk(range(value, start, expiryMillis)))
                .orElse(EMPTY);
    }

    /** The bytes in an inclusive range. Negative indexes count from the end. */
    private static Bytes range(StringValue value, long start, long expiryMillis) {
        long length = value.peek().length();
        if (start < 0 && expiryMillis < 0 && start > expiryMillis) {
            return Bytes.EMPTY;
        }
        long from = Math.max(0, start < 0 ? length + start : start);
        long to = Math.min(length - 1, Math.max(0, expiryMillis < 0 ? length + expiryMillis : expiryMillis));
        return from > to ? Bytes.EMPTY : value.part((int) from, (int) to + 1);
    }

    private static Mutation set(Args args) {
        Bytes key = args.bytesAt(1);
        StringValue value = new StringValue(args.bytesAt(2));
        StringOptions options = StringOptions.ofSet(args);
        ExpiryOption expiry = options.expiry();
        long amountMillis = expiry == null ? 0 : expiry.amountMillis("SET");
        return (keys, at) -> {
            long expiryMillis = expiry == null ? NEVER : expiry.expiryMillis(amountMillis, keys, "SET");
            Reply reply = options.returnsOldValue() ? bulkOrNil(keys.find(key, StringValue.class)) : Reply.OK;
            if (!allows(options, keys, key)) {
                chargeForCopy(keys, reply);
                return options.returnsOldValue() ? reply : Reply.NIL;
            }
            keys.put(key, value, options.keepsExpiry() ? expiryOf(keys, key) : expiryMillis);
            notifyExpiry(keys, key, expiryMillis);
            return reply;
        };
    }

    /** Emits the additional "expire" keyspace notification for a key set with an expiry, as Redis does. */
    static void notifyExpiry(Keyspace keys, Bytes key, long expiryMillis) {
        if (expiryMillis != NEVER && expiryMillis > keys.expiryCutoffMillis()) {
            keys.notifyEvent(key, KeyEvent.EXPIRE);
        }
    }

    private static boolean allows(StringOptions options, Keyspace keys, Bytes key) {
        if ((options.onlyIfAbsent() && keys.exists(key)) || (options.onlyIfPresent() && !keys.exists(key))) {
            return false;
        }
        StringCondition condition = options.condition();
        return condition == null || condition.isMet(keys, key);
    }

    private static Mutation setnx(Args args) {
        Bytes key = args.bytesAt(1);
        StringValue value = new StringValue(args.bytesAt(2));
        return (keys, at) -> {
            if (keys.exists(key)) {
                return Reply.ZERO;
            }
            keys.put(key, value, NEVER);
            return Reply.ONE;
        };
    }

    private static Mutation setWithExpiry(Args args, boolean inSeconds, String command) {
        Bytes key = args.bytesAt(1);
        StringValue value = new StringValue(args.bytesAt(3));
        ExpiryOption expiry = new ExpiryOption(inSeconds, false, args.bytesAt(2));
        long amountMillis = expiry.amountMillis(command);
        return (keys, at) -> {
            long expiryMillis = expiry.expiryMillis(amountMillis, keys, command);
            keys.put(key, value, expiryMillis);
            notifyExpiry(keys, key, expiryMillis);
            return Reply.OK;
        };
    }

    private static Mutation mset(Args args) {
        List<Bytes> pairs = inPairs(args, "MSET");
        return (keys, at) -> {
            putAll(pairs, keys);
            return Reply.OK;
        };
    }

    private static Mutation msetnx(Args args) {
        List<Bytes> pairs = inPairs(args, "MSETNX");
        return (keys, at) -> {
            for (int i = 0; i < pairs.size(); i += 2) {
                if (keys.exists(pairs.get(i))) {
                    return Reply.ZERO;
                }
            }
            putAll(pairs, keys);
            return Reply.ONE;
        };
    }

    private static List<Bytes> inPairs(Args args, String command) {
        if (args.count() % 2 == 0) {
            throw new CommandException(Errors.wrongArity(command));
        }
        return args.bytesFrom(1);
    }

    private static void putAll(List<Bytes> pairs, Keyspace keys) {
        for (int i = 0; i < pairs.size(); i += 2) {
            keys.put(pairs.get(i), new StringValue(pairs.get(i + 1)), NEVER);
        }
    }

    private static Mutation getset(Args args) {
        Bytes key = args.bytesAt(1);
        StringValue value = new StringValue(args.bytesAt(2));
        return (keys, at) -> {
            Reply old = bulkOrNil(keys.find(key, StringValue.class));
            keys.put(key, value, NEVER);
            return old;
        };
    }

    private static Mutation getdel(Args args) {
        Bytes key = args.bytesAt(1);
        return (keys, at) -> {
            Reply old = bulkOrNil(keys.find(key, StringValue.class));
            keys.remove(key);
            return old;
        };
    }

    private static Mutation getex(Args args) {
        Bytes key = args.bytesAt(1);
        StringOptions options = StringOptions.ofGetEx(args);
        ExpiryOption expiry = options.expiry();
        return (keys, at) -> {
            Optional<StringValue> value = keys.find(key, StringValue.class);
            if (value.isPresent() && expiry != null) {
                // Redis validates the expiry only if the key exists.
                keys.expire(key, expiry.expiryMillis(expiry.amountMillis("GETEX"), keys, "GETEX"));
            } else if (options.persists() && keys.expiryOf(key).orElse(NEVER) != NEVER) {
                keys.expire(key, NEVER);
            }
            Reply reply = bulkOrNil(value);
            chargeForCopy(keys, reply);
            return reply;
        };
    }

    /**
     * Charges for the copy that the string's next modification must make because this reply shares its bytes. Only
     * writes are charged, because only they run on every replica; a read may share the bytes on some replicas only.
     */
    private static void chargeForCopy(Keyspace keys, Reply given) {
        if (given instanceof Reply.Bulk string) {
            keys.chargeWork(string.bytes().length() / Value.BYTES_PER_WORK_UNIT);
        }
    }

    /**
     * DELEX. Without a condition it deletes a key of any type. Redis checks the key before it validates the condition.
     */
    private static Mutation delex(Args args) {
        Bytes key = args.bytesAt(1);
        if (args.count() == 2) {
            return (keys, at) -> keys.remove(key) ? Reply.ONE : Reply.ZERO;
        }
        if (args.count() != 4) {
            throw new CommandException(Errors.wrongArity("DELEX"));
        }
        StringCondition condition = StringCondition.take(new ArgReader(args, 2));
        return (keys, at) -> {
            Optional<Value> value = keys.find(key);
            if (value.isEmpty()) {
                return Reply.ZERO;
            }
            if (!(value.get() instanceof StringValue string)) {
                throw new CommandException(NO_STRING);
            }
            if (condition == null) {
                throw new CommandException(NO_CONDITION);
            }
            return condition.isMetBy(keys, string.peek()) && keys.remove(key) ? Reply.ONE : Reply.ZERO;
        };
    }

    private static Query digest(Args args) {
        Bytes key = args.bytesAt(1);
        return keys -> keys.find(key, StringValue.class)
                .<Reply>map(value -> Reply.Bulk.of(StringCondition.digest(keys, value.peek())))
                .orElse(Reply.NIL);
    }

    private static Mutation msetex(Args args) {
        long count = args.longAt(1, NO_PAIRS);
        if (count < 1 || count > Integer.MAX_VALUE) {
            throw new CommandException(NO_PAIRS);
        }
        if (2 * count > args.count() - 2) {
            throw new CommandException(TOO_FEW_PAIRS);
        }
        int optionsAt = 2 + 2 * (int) count;
        List<Bytes> pairs = args.bytesFrom(2).subList(0, optionsAt - 2);
        StringOptions options = StringOptions.ofMsetEx(new ArgReader(args, optionsAt));
        ExpiryOption expiry = options.expiry();
        long amountMillis = expiry == null ? 0 : expiry.amountMillis("MSETEX");
        return (keys, at) -> {
            long expiryMillis = expiry == null ? NEVER : expiry.expiryMillis(amountMillis, keys, "MSETEX");
            for (int i = 0; i < pairs.size(); i += 2) {
                if (!allows(options, keys, pairs.get(i))) {
                    return Reply.ZERO;
                }
            }
            for (int i = 0; i < pairs.size(); i += 2) {
                Bytes key = pairs.get(i);
                keys.put(
                        key,
                        new StringValue(pairs.get(i + 1)),
                        options.keepsExpiry() ? expiryOf(keys, key) : expiryMillis);
                notifyExpiry(keys, key, expiryMillis);
            }
            return Reply.ONE;
        };
    }

    private static Mutation append(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes more = args.bytesAt(2);
        return (keys, at) -> {
            int length = keys.find(key, StringValue.class)
                    .map(value -> value.peek().length())
                    .orElse(0);
            StringValue.checkLength((long) length + more.length());
            return Reply.Int.of(keys.append(key, more));
        };
    }

    private static Mutation setrange(Args args) {
        Bytes key = args.bytesAt(1);
        long offset = args.longAt(2);
        Bytes patch = args.bytesAt(3);
        if (offset < 0) {
            throw new CommandException("ERR offset is out of range");
        }
        return (keys, at) -> {
            int length = keys.find(key, StringValue.class)
                    .map(value -> value.peek().length())
                    .orElse(0);
            if (patch.isEmpty()) {
                return Reply.Int.of(length);
            }
            StringValue.checkLength(offset > StringValue.BYTES_MAX ? offset : offset + patch.length());
            if (offset > length) {
                keys.reserve(offset - length);
            }
            return Reply.Int.of(keys.overwrite(key, (int) offset, patch));
        };
    }

    private static Mutation decrby(Args args) {
        long amount = args.longAt(2);
        if (amount == Long.MIN_VALUE) {
            throw new CommandException("ERR decrement would overflow");
        }
        return add(args, -amount);
    }

    private static Mutation add(Args args, long amount) {
        Bytes key = args.bytesAt(1);
        return (keys, at) -> {
            long old = keys.find(key, StringValue.class)
                    .map(value -> Numbers.parseLong(value.peek()))
                    .orElse(0L);
            long sum = old + amount;
            if (((old ^ sum) & (amount ^ sum)) < 0) {
                throw new CommandException(Errors.OVERFLOW);
            }
            keys.put(key, new StringValue(Numbers.format(sum)), expiryOf(keys, key));
            return Reply.Int.of(sum);
        };
    }

    private static Mutation incrbyfloat(Args args) {
        Bytes key = args.bytesAt(1);
        Optional<LongDouble> amount = LongDouble.parse(args.bytesAt(2));
        return (keys, at) -> {
            // Redis reports a wrong key type before it validates either number.
            LongDouble old = keys.find(key, StringValue.class)
                    .map(value -> requireFloat(LongDouble.parse(value.peek())))
                    .orElse(LongDouble.ZERO);
            LongDouble by = requireFloat(amount);
            keys.chargeWork(old.workUnits() + by.workUnits());
            LongDouble sum = old.plus(by);
            if (!sum.isFinite()) {
                throw new CommandException("ERR increment would produce NaN or Infinity");
            }
            Bytes text = sum.format();
            keys.chargeWork(LongDouble.workUnits(text.length()));
            keys.put(key, new StringValue(text), expiryOf(keys, key));
            return new Reply.Bulk(text);
        };
    }

    private static LongDouble requireFloat(Optional<LongDouble> number) {
        return number.orElseThrow(() -> new CommandException(Errors.NOT_A_FLOAT));
    }

    private static Reply bulkOrNil(Optional<StringValue> value) {
        return value.isPresent() ? new Reply.Bulk(value.get().bytes()) : Reply.NIL;
    }

    private static long expiryOf(KeyspaceView keys, Bytes key) {
        return keys.expiryOf(key).orElse(NEVER);
    }
}
