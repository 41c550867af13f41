// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.collection;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.value.Value;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/** Shared logic of the commands that remove or pop members of a collection. */
public final class MemberRemoval {
    /** The bytes that a popped member takes in a reply, which is more than a short member took in its value. */
    private static final long POPPED_BYTES = 64;
    /** The bytes that a score takes in a reply. */
    private static final long SCORE_BYTES = 32;

    private MemberRemoval() {}

    /** Rejects a pop that exceeds the reply limit or the log entry's memory budget. */
    public static void checkPops(Keyspace keys, long count, boolean withScores) {
        Reply.checkItems(withScores ? 2 * count : count);
        keys.reserveForReply(count * (withScores ? POPPED_BYTES + SCORE_BYTES : POPPED_BYTES));
    }

    /** Rejects a move of too many elements or bytes; moved elements are copied, so they need memory. */
    public static void checkMoves(Keyspace keys, long count, long bytes) {
        Reply.checkItems(count);
        keys.reserve(count * POPPED_BYTES + bytes);
    }

    /** Removes one member from a value. */
    @FunctionalInterface
    public interface Remove<V> {
        /** Removes the member; returns whether it existed and had not expired. */
        boolean from(V value, Bytes name, long nowMillis);
    }

    /** Builds HDEL, SREM or ZREM: removes the members listed after the key. */
    public static <V extends Value> Mutation of(Args args, Class<V> type, Remove<V> remove) {
        Bytes key = args.bytesAt(1);
        List<Bytes> names = args.bytesFrom(2);
        return (keys, at) -> {
            Optional<V> value = keys.findToChange(key, type);
            if (value.isEmpty()) {
                return Reply.ZERO;
            }
            int removed = 0;
            for (Bytes name : names) {
                removed += remove.from(value.get(), name, keys.expiryCutoffMillis()) ? 1 : 0;
            }
            if (removed > 0) {
                keys.changed(key);
            }
            return Reply.Int.of(removed);
        };
    }

    /** Builds SREM or ZREM, whose members cannot expire. */
    public static <V extends Value> Mutation of(Args args, Class<V> type, BiPredicate<V, Bytes> remove) {
        return of(args, type, (value, name, _) -> remove.test(value, name));
    }
}
