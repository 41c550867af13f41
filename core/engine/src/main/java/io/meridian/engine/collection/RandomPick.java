// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.collection;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplyItems;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.value.Picks;
import io.meridian.engine.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Implements HRANDFIELD, SRANDMEMBER and ZRANDMEMBER. */
public final class RandomPick {
    private static final Reply.Failure OUT_OF_RANGE = new Reply.Failure("ERR value is out of range");

    private RandomPick() {}

    /** Visits the members at given positions of a value. */
    @FunctionalInterface
    public interface Visit<V> {
        /**
         * Visits the members at these positions, in the given order.
         *
         * @param visitor receives each member, and its value or score in case that was requested
         */
        void visit(V value, int[] positions, BiConsumer<Bytes, Reply> visitor);
    }

    /** Builds the query for values of one type. */
    public static <V extends Value> Query of(
            Args args, Class<V> type, ToIntFunction<V> size, @Nullable String withValuesOption, Visit<V> visit) {
        return of(args, (keys, key) -> keys.find(key, type), size, withValuesOption, visit);
    }

    /**
     * Builds the query.
     *
     * @param withValuesOption the option that adds each member's value or score to the reply; null if there is none
     */
    public static <V> Query of(
            Args args,
            ValueLookup<V> lookup,
            ToIntFunction<V> size,
            @Nullable String withValuesOption,
            Visit<V> visit) {
        Bytes key = args.bytesAt(1);
        if (withValuesOption == null && args.count() > 3) {
            // Redis checks this before parsing the count; for commands with such an option it parses the count first.
            throw Errors.syntax();
        }
        if (args.count() == 2) {
            return keys -> {
                List<Reply> picked = new ArrayList<>(1);
                lookup.in(keys, key)
                        .ifPresent(value -> visit.visit(
                                value,
                                Picks.repeating(keys::draw, 1, size.applyAsInt(value)),
                                (name, paired) -> picked.add(new Reply.Bulk(name))));
                return picked.isEmpty() ? Reply.NIL : picked.getFirst();
            };
        }
        long count = args.longAt(2);
        if (count == Long.MIN_VALUE) {
            throw new CommandException(Errors.NOT_NEGATABLE);
        }
        boolean withValues = withValuesOption != null && args.count() == 4 && args.isWord(3, withValuesOption);
        if (args.count() > 3 && !withValues) {
            throw Errors.syntax();
        }
        if (withValues && (count < -Long.MAX_VALUE / 2 || count > Long.MAX_VALUE / 2)) {
            throw new CommandException(OUT_OF_RANGE);
        }
        return keys -> {
            Optional<V> value = lookup.in(keys, key);
            if (value.isEmpty()) {
                return Reply.EMPTY_ARRAY;
            }
            int available = size.applyAsInt(value.get());
            keys.chargeWork(count < 0 ? Math.min(-count, Reply.ITEMS_MAX) : Math.min(count, available));
            Reply.checkItems(Math.min(count, available) * (withValues ? 2 : 1));
            List<Reply> picked = new ReplyItems();
            long[] bytes = {0};
            visit.visit(value.get(), Picks.forCount(keys::draw, count, available), (name, paired) -> {
                picked.add(new Reply.Bulk(name));
                bytes[0] += name.length();
                if (withValues) {
                    picked.add(paired);
                    bytes[0] += paired instanceof Reply.Bulk bulk ? bulk.bytes().length() : 0;
                }
                if (count < 0) {
                    Reply.checkBytes(bytes[0]);
                }
            });
            return withValues ? new Reply.Tuples(picked) : new Reply.Array(picked);
        };
    }
}
