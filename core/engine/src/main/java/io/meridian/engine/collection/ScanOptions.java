// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.collection;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Glob;
import io.meridian.engine.Numbers;
import io.meridian.engine.Recomputed;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplyItems;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.option.LateOptions;
import io.meridian.engine.value.Value;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The options of SCAN, HSCAN, SSCAN and ZSCAN.
 *
 * @param match the MATCH pattern; empty matches everything
 * @param count how many elements to examine: at least 1, and capped at the maximum reply size
 * @param type the TYPE filter; SCAN only
 * @param noValues whether to omit values; HSCAN only
 * @param withTypes whether each key is followed by its type; an Upstash extension of SCAN that its clients use
 */
public record ScanOptions(
        Optional<Recomputed<Glob>> match, long count, Optional<Bytes> type, boolean noValues, boolean withTypes) {
    /** What is being scanned, which determines the valid options. */
    public enum Target {
        KEYS,
        FIELDS,
        MEMBERS,
        MEMBERS_WITH_SCORES
    }

    /** Visits some members of a value from a cursor, and returns the next cursor. */
    @FunctionalInterface
    public interface Scan<V> {
        /**
         * Examines about {@code count} members.
         *
         * @param visitor receives each member and a supplier of its value or score
         */
        long scan(V value, long cursor, long count, BiConsumer<Bytes, Supplier<Reply>> visitor);
    }

    private static final long COUNT_DEFAULT = 10;
    // The possessive "*+" prevents quadratic backtracking on many zeros followed by a letter.
    private static final Pattern CURSOR = Pattern.compile("[ \\t-\\r]*+([+-]?)(?=[0-9])0*+([0-9]{0,20})");
    private static final Reply.Failure INVALID_CURSOR = new Reply.Failure("ERR invalid cursor");
    private static final Reply.Failure VALUES_OF_NO_FIELDS =
            new Reply.Failure("ERR NOVALUES option can only be used in HSCAN");

    /** Builds SSCAN or ZSCAN. */
    public static <V extends Value> Query query(Args args, Target scanned, Class<V> type, Scan<V> scan) {
        return query(args, scanned, (keys, key) -> keys.find(key, type), scan);
    }

    /** Builds HSCAN, which scans a view of the value. */
    public static <V> Query query(Args args, Target scanned, ValueLookup<V> lookup, Scan<V> scan) {
        Bytes key = args.bytesAt(1);
        long cursor = cursor(args.bytesAt(2));
        LateOptions<ScanOptions> late = LateOptions.of(() -> parse(new ArgReader(args, 3), scanned));
        return keys -> {
            Optional<V> value = lookup.in(keys, key);
            if (value.isEmpty()) {
                return reply(0, List.of());
            }
            // Checked only here: Redis accepts any options if the key does not exist.
            ScanOptions options = late.checked();
            long max = Math.min(options.count(), scanned == Target.MEMBERS ? Reply.ITEMS_MAX : Reply.ITEMS_MAX / 2);
            boolean namesOnly = scanned == Target.MEMBERS || options.noValues();
            List<Reply> items = new ReplyItems();
            long next = scan.scan(value.get(), cursor, max, (name, paired) -> {
                keys.chargeWork(1);
                if (options.matches(keys, name)) {
                    items.add(new Reply.Bulk(name));
                    if (!namesOnly) {
                        items.add(paired.get());
                    }
                }
            });
            return reply(next, items);
        };
    }

    /** Parses MATCH and COUNT, plus TYPE and WITHTYPE for keys and NOVALUES for fields. The last occurrence wins. */
    public static ScanOptions parse(ArgReader words, Target scanned) {
        Optional<Recomputed<Glob>> match = Optional.empty();
        Optional<Bytes> type = Optional.empty();
        long count = COUNT_DEFAULT;
        boolean noValues = false;
        boolean withTypes = false;
        while (words.hasNext()) {
            if (words.take("COUNT", 1)) {
                count = words.nextLong();
                if (count < 1) {
                    throw Errors.syntax();
                }
            } else if (words.take("MATCH", 1)) {
                // Redis treats "*" as no pattern, so it returns the empty name, which the glob "*" would not match.
                match = Optional.of(words.next())
                        .filter(pattern -> !pattern.isWord("*"))
                        .map(Glob::ofArgument);
            } else if (scanned == Target.KEYS && words.take("TYPE", 1)) {
                type = Optional.of(words.next());
            } else if (scanned == Target.KEYS && words.take("WITHTYPE")) {
                withTypes = true;
            } else if (words.take("NOVALUES")) {
                if (scanned != Target.FIELDS) {
                    throw new CommandException(VALUES_OF_NO_FIELDS);
                }
                noValues = true;
            } else {
                throw Errors.syntax();
            }
        }
        return new ScanOptions(match, Math.min(count, Reply.ITEMS_MAX), type, noValues, withTypes);
    }

    /**
     * Parses a cursor like string2ull in util.c: strtoull with leading whitespace and a sign, except that a plain
     * negative integer is rejected.
     */
    public static long cursor(Bytes word) {
        Bytes text = word.beforeZero();
        Matcher number = CURSOR.matcher(new String(text.toArray(), StandardCharsets.ISO_8859_1));
        if (!number.matches() || Numbers.asLong(text).orElse(0) < 0) {
            throw new CommandException(INVALID_CURSOR);
        }
        BigInteger value = new BigInteger("0" + number.group(2));
        if (value.bitLength() > Long.SIZE) {
            throw new CommandException(INVALID_CURSOR);
        }
        return number.group(1).equals("-") ? -value.longValue() : value.longValue();
    }

    public boolean matches(KeyspaceView keys, Bytes name) {
        if (match.isEmpty()) {
            return true;
        }
        Glob glob = match.get().get(keys::expectParsed);
        keys.chargeWork(glob.workUnits(name));
        return glob.matches(name);
    }

    /** The reply to any of the scan commands. */
    public static Reply reply(long cursor, List<Reply> items) {
        return new Reply.Array(List.of(Reply.Bulk.of(Long.toUnsignedString(cursor)), new Reply.Array(items)));
    }
}
