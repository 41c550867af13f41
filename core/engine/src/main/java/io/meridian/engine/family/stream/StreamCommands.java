// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import static io.meridian.engine.command.Family.STREAM;
import static io.meridian.engine.command.Flag.ADDS_ELEMENTS;
import static io.meridian.engine.command.Flag.BLOCKING;
import static io.meridian.engine.command.Flag.CACHEABLE;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.KeyFlag.ACCESS;
import static io.meridian.engine.command.KeyFlag.DELETE;
import static io.meridian.engine.command.KeyFlag.INCOMPLETE;
import static io.meridian.engine.command.KeyFlag.RO;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeyFlag.UPDATE;
import static io.meridian.engine.command.KeySpec.afterKeyword;
import static io.meridian.engine.command.KeySpec.key;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.EntryContext;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** The commands on stream entries. */
public final class StreamCommands {
    private static final KeySpec.Range FIRST_HALF = new KeySpec.Range(-1, 1, 2);

    public static final List<Command> ALL = List.of(
            STREAM.write("XADD", -5, key(1, RW, UPDATE), "5.0.0", StreamCommands::add, ADDS_ELEMENTS, DENYOOM, FAST),
            STREAM.write("XDEL", -3, key(1, RW, DELETE), "5.0.0", StreamCommands::delete, FAST),
            STREAM.write("XDELEX", -5, key(1, RW, DELETE), "8.2.0", Deletion::delete, FAST)
                    .withEvent(KeyEvent.XDEL),
            STREAM.read("XLEN", 2, key(1, RO), "5.0.0", StreamCommands::length, FAST, CACHEABLE),
            STREAM.read("XRANGE", -4, key(1), "5.0.0", args -> range(args, true), CACHEABLE),
            STREAM.read("XREAD", -4, streams(1), "5.0.0", StreamReads::read, BLOCKING)
                    .blocking(StreamBlocking::toRead),
            STREAM.write("XREADGROUP", -7, streams(4), "5.0.0", StreamReads::readAsGroup, BLOCKING)
                    .blocking(StreamBlocking::asGroup),
            STREAM.read("XREVRANGE", -4, key(1), "5.0.0", args -> range(args, false), CACHEABLE),
            STREAM.write("XSETID", -3, key(1, RW, UPDATE), "5.0.0", StreamCommands::setId, DENYOOM, FAST),
            STREAM.write("XTRIM", -4, key(1, RW, DELETE), "5.0.0", StreamCommands::trim));

    private static final Reply.Failure ZERO_ID =
            new Reply.Failure("ERR The ID specified in XADD must be greater than 0-0");
    private static final Reply.Failure OLD_ID =
            new Reply.Failure("ERR The ID specified in XADD is equal or smaller than the target stream top item");
    private static final Reply.Failure EXHAUSTED =
            new Reply.Failure("ERR The stream has exhausted the last possible ID, unable to add more items");

    private static final Reply.Failure IDMP_NEEDS_AUTO_ID =
            new Reply.Failure("ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs");

    private StreamCommands() {}

    /** The key spec for the keys after STREAMS. A group or consumer may itself be named STREAMS. */
    private static List<KeySpec> streams(int from) {
        return List.of(afterKeyword("STREAMS", from, FIRST_HALF, RO, ACCESS, INCOMPLETE)
                .getFirst()
                .withFinder(StreamReads::findKeys));
    }

    private static Mutation add(Args args) {
        Bytes key = args.bytesAt(1);
        ArgReader words = new ArgReader(args, 2);
        TrimOptions trim = new TrimOptions();
        boolean createsStream = true;
        IdempotencyOption idempotent = null;
        NewId id = null;
        while (id == null && words.hasNext()) {
            if (words.take("*")) {
                id = NewId.ANY;
            } else if (words.take("NOMKSTREAM")) {
                createsStream = false;
            } else if (!trim.take(words)) {
                IdempotencyOption taken = IdempotencyOption.take(words, idempotent != null);
                idempotent = taken == null ? idempotent : taken;
                id = taken == null ? NewId.parse(words.next()) : null;
            }
        }
        if (idempotent != null && id != null && id.hasMillis()) {
            throw new CommandException(IDMP_NEEDS_AUTO_ID);
        }
        trim.check(false);
        List<Bytes> pairs = new ArrayList<>();
        while (words.hasNext()) {
            pairs.add(words.next());
        }
        if (id == null || pairs.isEmpty() || pairs.size() % 2 == 1) {
            throw new CommandException(Errors.wrongArity("XADD"));
        }
        if (id.isGiven() && id.id().equals(StreamId.ZERO)) {
            throw new CommandException(ZERO_ID);
        }
        NewId requested = id;
        boolean mustExist = !createsStream;
        Optional<IdempotencyOption> idempotency = Optional.ofNullable(idempotent);
        return (keys, at) -> {
            Optional<StreamValue> found = keys.findToChange(key, StreamValue.class);
            if (found.isEmpty() && mustExist) {
                return Reply.NIL;
            }
            StreamValue stream = found.orElseGet(StreamValue::new);
            long now = unixMillis(keys, at);
            Optional<StreamId> known = idempotency.flatMap(one -> one.find(stream, pairs, now));
            long trimmed = 0;
            if (known.isPresent()) {
                keys.event(KeyEvent.NONE);
            } else {
                StreamId given = requested.after(stream.lastId(), now);
                stream.add(new StreamEntry(given, pairs));
                idempotency.ifPresent(one -> one.track(stream, pairs, given, now));
                trimmed = stream.trim(trim, keys);
            }
            keys.store(key, found, stream);
            if (trimmed > 0) {
                keys.notifyEvent(key, KeyEvent.XTRIM);
            }
            return known.orElseGet(stream::lastId).reply();
        };
    }

    /** The log entry's Unix time, from which new IDs are generated. */
    static long unixMillis(Keyspace keys, EntryContext at) {
        return at.epochMillis() - keys.aheadMillis();
    }

    /**
     * The ID argument of XADD.
     *
     * @param hasMillis whether its time part is given
     * @param hasNumber whether its sequence number is given
     */
    private record NewId(StreamId id, boolean hasMillis, boolean hasNumber) {
        static final NewId ANY = new NewId(StreamId.ZERO, false, false);

        static NewId parse(Bytes word) {
            Bytes text = word.beforeZero();
            int end = text.length() - 2;
            boolean isOpen = end > 0 && text.at(end) == '-' && text.at(end + 1) == '*';
            for (int i = 0; isOpen && i < end; i++) {
                isOpen = text.at(i) != '-';
            }
            if (isOpen) {
                return new NewId(StreamId.parse(text.slice(0, end)), true, false);
            }
            return new NewId(StreamId.parse(word), true, true);
        }

        boolean isGiven() {
            return hasMillis && hasNumber;
        }

        /** The complete ID. Rejects an ID that is not greater than the last one. */
        StreamId after(StreamId last, long nowMillis) {
            if (last.equals(StreamId.MAX)) {
                throw new CommandException(EXHAUSTED);
            }
            StreamId requested = id;
            if (!hasMillis) {
                requested =
                        Long.compareUnsigned(nowMillis, last.millis()) > 0 ? new StreamId(nowMillis, 0) : last.next();
            } else if (!hasNumber && id.millis() == last.millis() && last.number() != -1) {
                requested = last.next();
            }
            if (!requested.isAfter(last)) {
                throw new CommandException(OLD_ID);
            }
            return requested;
        }
    }

    private static Mutation trim(Args args) {
        Bytes key = args.bytesAt(1);
        ArgReader words = new ArgReader(args, 2);
        TrimOptions trim = new TrimOptions();
        while (words.hasNext()) {
            if (!trim.take(words)) {
                throw Errors.syntax();
            }
        }
        trim.check(true);
        return (keys, _) -> removeEntries(keys, key, stream -> stream.trim(trim, keys));
    }

    private static Mutation delete(Args args) {
        Bytes key = args.bytesAt(1);
        List<Bytes> words = args.bytesFrom(2);
        return (keys, _) -> removeEntries(keys, key, stream -> {
            long removed = 0;
            // Parse all IDs before deleting any entry.
            for (StreamId id : words.stream().map(StreamId::parse).toList()) {
                removed += stream.remove(id) ? 1 : 0;
            }
            return removed;
        });
    }

    /** Applies a removal, and returns the number of entries removed. */
    private static Reply removeEntries(Keyspace keys, Bytes key, ToLongFunction<StreamValue> change) {
        Optional<StreamValue> stream = keys.findToChange(key, StreamValue.class);
        long removed = stream.isEmpty() ? 0 : change.applyAsLong(stream.get());
        if (removed > 0) {
            keys.changed(key);
        }
        return Reply.Int.of(removed);
    }

    private static Query length(Args args) {
        Bytes key = args.bytesAt(1);
        return keys -> {
            Optional<StreamValue> stream = keys.find(key, StreamValue.class);
            if (stream.isEmpty()) {
                PartitionKeys.checkMissing(keys, key);
                return Reply.ZERO;
            }
            return Reply.Int.of(stream.get().size());
        };
    }

    private static Query range(Args args, boolean isAscending) {
        Bytes key = args.bytesAt(1);
        StreamRange range = StreamRange.of(args, isAscending);
        return keys -> {
            Optional<StreamValue> stream = keys.find(key, StreamValue.class);
            if (stream.isEmpty()) {
                PartitionKeys.checkMissing(keys, key);
                return Reply.EMPTY_ARRAY;
            }
            if (range.countMax() == 0) {
                return Reply.NIL_ARRAY;
            }
            EntryCollector entries = new EntryCollector(range.countMax(), new StreamReplyBudget(keys, true));
            stream.get().visit(range.low(), range.high(), isAscending, entries::add);
            return entries.reply();
        };
    }

    private static Mutation setId(Args args) {
        Bytes key = args.bytesAt(1);
        StreamId id = StreamId.parse(args.bytesAt(2));
        ArgReader options = new ArgReader(args, 3);
        long added = StreamValue.UNKNOWN;
        StreamId removed = StreamId.ZERO;
        while (options.hasNext()) {
            if (options.take("ENTRIESADDED", 1)) {
                added = options.nextLong();
                rejectIf(added < 0, "entries_added must be positive");
            } else if (options.take("MAXDELETEDID", 1)) {
                removed = StreamId.parse(options.next());
                rejectIf(
                        removed.isAfter(id),
                        "The ID specified in XSETID is smaller than the provided max_deleted_entry_id");
            } else {
                throw Errors.syntax();
            }
        }
        long allAdded = added;
        StreamId lastRemoved = removed;
        return (keys, _) -> {
            StreamValue stream = keys.findToChange(key, StreamValue.class)
                    .orElseThrow(() -> new CommandException(Errors.NO_SUCH_KEY));
            rejectIf(
                    stream.maxDeletedId().isAfter(id),
                    "The ID specified in XSETID is smaller than current max_deleted_entry_id");
            rejectIf(
                    stream.lastEntryId().isAfter(id),
                    "The ID specified in XSETID is smaller than the target stream top item");
            rejectIf(
                    allAdded != StreamValue.UNKNOWN && stream.size() > allAdded,
                    "The entries_added specified in XSETID is smaller than the target stream length");
            stream.set(id, lastRemoved, allAdded);
            keys.changed(key);
            return Reply.OK;
        };
    }

    private static void rejectIf(boolean isInvalid, String reason) {
        if (isInvalid) {
            throw new CommandException("ERR " + reason);
        }
    }
}
