// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.option.Timeout;
import io.meridian.engine.value.Value;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Describes how a blocking command such as BLPOP waits, as parsed from its arguments.
 *
 * <p>The client's node does the waiting, and runs the command whenever it may succeed. Log entries, transactions and
 * scripts never block: there the same command returns nil.
 *
 * @param line the retained command line; the other components hold slices of it
 * @param timeoutMillis 0 to wait forever
 * @param keys the keys to wait on
 * @param availability how many blocked clients a key can serve; writes only
 * @param startPosition a position to look up before the first attempt; reads only
 * @param isTriedFirst whether a write runs once before it blocks, because it has an effect even if it finds nothing
 * @param fromAppended answers a read from appended entries that may be deleted before the read runs again
 */
public record Blocking(
        Args line,
        long timeoutMillis,
        List<Bytes> keys,
        Availability availability,
        Optional<StartPosition> startPosition,
        boolean isTriedFirst,
        FromAppended fromAppended) {
    /**
     * Limit (commands): Keys of a blocking command | {KEYS_MAX} | The command is refused
     *
     * <p>Bounded because each key is watched for as long as its client is blocked.
     */
    private static final int KEYS_MAX = 1024;

    /** The parser for a command that never blocks. */
    static final Command.Parser<Optional<Blocking>> NEVER = _ -> Optional.empty();

    /** Reads consume nothing, so every blocked reader retries whenever a key changes. */
    private static final Availability FOR_READS = new Availability("", (_, _, _) -> Availability.ALL_CLIENTS);

    public Blocking {
        if (keys.size() > KEYS_MAX) {
            throw new CommandException("ERR a command waits for at most " + KEYS_MAX + " keys");
        }
    }

    public Blocking(
            Args line,
            long timeoutMillis,
            List<Bytes> keys,
            Availability availability,
            Optional<StartPosition> startPosition) {
        this(line, timeoutMillis, keys, availability, startPosition, false, (_, _, _) -> Optional.empty());
    }

    /** A copy with {@link #isTriedFirst} set. */
    public Blocking triedFirst() {
        return new Blocking(line, timeoutMillis, keys, availability, startPosition, true, fromAppended);
    }

    /** A copy with this {@link #fromAppended}. */
    public Blocking withFromAppended(FromAppended how) {
        return new Blocking(line, timeoutMillis, keys, availability, startPosition, isTriedFirst, how);
    }

    /** Builds a blocked read's reply from entries that were appended to one of its keys. */
    @FunctionalInterface
    public interface FromAppended {
        /**
         * Builds the reply; empty if the command does not want these entries, or if the later read still found them.
         *
         * @param later the reply of the read that ran after the append
         */
        Optional<Reply> reply(Args line, Effects.Appended append, Reply later);
    }

    /** A blocking write that consumes what it finds. */
    public static Blocking forWrite(Args line, long timeoutMillis, List<Bytes> keys, Availability availability) {
        return new Blocking(line, timeoutMillis, keys, availability, Optional.empty());
    }

    /** A blocking write that consumes what it finds, with its timeout in seconds at argument {@code timeoutAt}. */
    public static Optional<Blocking> forWrite(Args args, int timeoutAt, List<Bytes> keys, Availability availability) {
        return Optional.of(forWrite(args, Timeout.secondsAt(args, timeoutAt), keys, availability));
    }

    /** The keys of a command whose arguments are keys followed by a timeout (BLPOP, BZPOPMIN). */
    public static List<Bytes> keysBeforeTimeout(Args args) {
        return args.bytesFrom(1).subList(0, args.count() - 2);
    }

    /** A blocking read that waits for new data. */
    public static Blocking forRead(
            Args line, long timeoutMillis, List<Bytes> keys, Optional<StartPosition> startPosition) {
        return new Blocking(line, timeoutMillis, keys, FOR_READS, startPosition);
    }

    /**
     * Counts how many blocked clients a key can serve.
     *
     * @param kind equal for clients that consume the same thing from a key; they share one queue
     */
    public record Availability(String kind, Count count) {
        /** Wakes every client regardless of the others, because each will only read or get an error. */
        public static final long ALL_CLIENTS = Long.MAX_VALUE;

        /** Rethrows any other error: the key could not be read, as during a move or restore, and must be read again. */
        public static void requireWrongType(CommandException refused) {
            if (!refused.reply().equals(Errors.WRONG_TYPE)) {
                throw refused;
            }
        }

        /** Inspects a key under the group's shared lock. */
        @FunctionalInterface
        public interface Count {
            /**
             * How many clients the key can serve.
             *
             * @param isFirst whether the client has not blocked yet; only then does it get errors such as
             *     WRONGTYPE, as in Redis
             */
            long of(KeyspaceView keys, Bytes key, boolean isFirst);
        }

        /**
         * Serves one client per element. As in Redis, a client that is already blocked stays blocked while the key has
         * another type.
         */
        public static <V extends Value> Availability elementsOf(Class<V> type, ToLongFunction<V> size) {
            return new Availability(type.getSimpleName(), (keys, key, isFirst) -> {
                try {
                    return keys.find(key, type).map(size::applyAsLong).orElse(0L);
                } catch (CommandException refused) {
                    if (isFirst) {
                        return ALL_CLIENTS;
                    }
                    requireWrongType(refused);
                    return 0;
                }
            });
        }
    }

    /**
     * Resolves XREAD's {@code $} to the last entry at the time the command arrived.
     *
     * <p>It is resolved once, before the first attempt; resolving it later would skip entries.
     *
     * @param line the lookup command, run once
     * @param then builds the command to retry from the lookup's reply
     */
    public record StartPosition(Args line, Function<Reply, Args> then) {}
}
