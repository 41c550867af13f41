// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.option.Timeout;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** XREAD and XREADGROUP, which read the entries after an ID from several streams (t_stream.c, xreadCommand). */
final class StreamReads {
    private static final Reply.Failure NO_IDLE =
            new Reply.Failure("ERR min-idle-time is not an integer or out of range");
    private static final Reply.Failure BAD_IDLE = new Reply.Failure("ERR min-idle-time must be a positive integer");
    private static final Reply.Failure BAD_COUNTS =
            new Reply.Failure("ERR MAXCOUNT must be greater than or equal to COUNT");
    private static final Reply.Failure NO_GROUP = new Reply.Failure("ERR Missing GROUP option for XREADGROUP");
    private static final Reply.Failure LAST_OF_GROUP = new Reply.Failure(
            "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer"
                    + " by specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an"
                    + " empty result set.");
    private static final Reply.Failure NEWEST_OF_GROUP = new Reply.Failure(
            "ERR The + ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer"
                    + " by specifying a proper ID, or use the > ID to get new messages. The + ID would just return an"
                    + " empty result set.");
    private static final Reply.Failure NEW_WITHOUT_GROUP = new Reply.Failure(
            "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.");

    /**
     * CLAIM skips at most this many deleted pending entries across all streams, and then removes them: a few hundred
     * milliseconds.
     */
    private static final int DELETED_MAX = 1 << 16;

    /** Finds a command's keys, even if the group or consumer is named like an option. */
    static void findKeys(Args args, IntConsumer keyAt) {
        ArgReader words = new ArgReader(args, 1);
        while (words.hasNext() && !words.take("STREAMS")) {
            if (!words.take("NOACK")) {
                // GROUP has two arguments, and the other options one.
                var _ = words.take("GROUP");
                words.skip(2);
            }
        }
        for (int i = 0; i < words.remaining() / 2; i++) {
            keyAt.accept(words.index() + i);
        }
    }

    private final boolean isGroup;
    private long count;
    // MAXCOUNT and MAXSIZE, which apply to all streams together.
    private long totalCountMax = Long.MAX_VALUE;
    private long bytesMax = Long.MAX_VALUE;
    // The minimum idle time for CLAIM; negative without CLAIM.
    private long claimIdleMillis = -1;
    private boolean isNoAck;
    private @Nullable Bytes group;
    private Bytes consumer = Bytes.EMPTY;
    private List<Bytes> keys = List.of();
    private List<Bytes> positions = List.of();
    // Whether BLOCK was given. Executing the command itself never blocks.
    private boolean isBlocking;
    private long timeoutMillis;

    StreamReads(Args args, boolean isGroup) {
        this.isGroup = isGroup;
        ArgReader words = new ArgReader(args, 1);
        while (keys.isEmpty()) {
            if (words.take("BLOCK", 1)) {
                timeoutMillis = Timeout.nextMillis(words);
                isBlocking = true;
            } else if (words.take("COUNT", 1)) {
                count = Math.max(0, words.nextLong());
            } else if (words.take("MAXCOUNT", 1)) {
                totalCountMax = positive(words, "MAXCOUNT");
            } else if (words.take("MAXSIZE", 1)) {
                bytesMax = positive(words, "MAXSIZE");
            } else if (words.take("CLAIM", 1)) {
                requireGroup("CLAIM");
                claimIdleMillis = words.nextLong(NO_IDLE);
                if (claimIdleMillis < 0) {
                    throw new CommandException(BAD_IDLE);
                }
            } else if (words.take("STREAMS", 1)) {
                streams(words.rest());
            } else if (words.take("GROUP", 2)) {
                requireGroup("GROUP");
                group = words.next();
                consumer = words.next();
            } else if (words.take("NOACK")) {
                requireGroup("NOACK");
                isNoAck = true;
            } else {
                throw Errors.syntax();
            }
        }
        if (isGroup && group == null) {
            throw new CommandException(NO_GROUP);
        }
        if (totalCountMax < count) {
            throw new CommandException(BAD_COUNTS);
        }
    }

    private static long positive(ArgReader words, String option) {
        long number = words.nextLong();
        if (number <= 0) {
            throw new CommandException("ERR " + option + " must be a positive integer");
        }
        return number;
    }

    private void requireGroup(String option) {
        if (!isGroup) {
            throw new CommandException(
                    "ERR The " + option + " option is only supported by XREADGROUP. You called XREAD instead.");
        }
    }

    private void streams(List<Bytes> words) {
        if (words.size() % 2 == 1) {
            throw new CommandException("ERR Unbalanced '" + (isGroup ? "xreadgroup" : "xread")
                    + "' list of streams: for each stream key an ID" + (isGroup ? " or '>'" : ", '+', or '$'")
                    + " must be specified.");
        }
        int half = words.size() / 2;
        keys = words.subList(0, half);
        positions = words.subList(half, words.size());
    }

    static Query read(Args args) {
        StreamReads request = new StreamReads(args, false);
        return request::read;
    }

    private Reply read(KeyspaceView view) {
        List<Optional<StreamValue>> streams = new ArrayList<>();
        List<StreamId> afterId = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            streams.add(view.find(keys.get(i), StreamValue.class));
            afterId.add(startAfter(streams.getLast(), positions.get(i)));
        }
        PartitionKeys.check(view, keys, streams);
        List<Reply> read = new ArrayList<>();
        StreamReplyBudget budget = new StreamReplyBudget(view, totalCountMax, bytesMax);
        for (int i = 0; i < keys.size() && !budget.isExhausted(); i++) {
            StreamId after = afterId.get(i);
            Optional<StreamValue> stream = streams.get(i);
            if (stream.filter(some -> some.lastEntryId().isAfter(after)).isPresent()) {
                EntryCollector entries = new EntryCollector(count, budget, keys.get(i));
                stream.orElseThrow().visit(after.next(), StreamId.MAX, true, entries::add);
                read.add(new Reply.Bulk(keys.get(i)));
                read.add(entries.reply());
            }
        }
        return read.isEmpty() ? Reply.NIL_ARRAY : new Reply.Streams(read);
    }

    private static StreamId startAfter(Optional<StreamValue> stream, Bytes position) {
        Bytes word = position.beforeZero();
        if (word.isWord("$")) {
            return stream.map(StreamValue::lastId).orElse(StreamId.ZERO);
        }
        if (word.isWord("+")) {
            return stream.filter(some -> some.size() > 0)
                    .map(some -> some.lastEntryId().previous())
                    .orElse(StreamId.ZERO);
        }
        if (word.isWord(">")) {
            throw new CommandException(NEW_WITHOUT_GROUP);
        }
        return StreamId.parse(position);
    }

    static Mutation readAsGroup(Args args) {
        StreamReads request = new StreamReads(args, true);
        return (view, at) -> {
            List<Optional<StreamId>> afterId = new ArrayList<>();
            for (int i = 0; i < request.keys.size(); i++) {
                afterId.add(request.positionInGroup(view, i));
            }
            // As in Redis, a full memory does not reject this command, because draining a queue frees memory. But
            // memory that a script freed earlier must not let the pending list grow without limit.
            view.checkNotOverdrawn();
            view.reserveForReply(request.isNoAck ? 0 : PendingEntry.BYTES);
            for (Bytes key : new LinkedHashSet<>(request.keys)) {
                StreamValue stream = view.find(key, StreamValue.class).orElseThrow();
                Objects.requireNonNull(stream.groups().get(request.groupName()))
                        .reserveIfNew(view, key, request.consumer);
            }
            List<Reply> read = new ArrayList<>();
            StreamReplyBudget budget = new StreamReplyBudget(view, request.totalCountMax, request.bytesMax);
            boolean claims = request.claimIdleMillis >= 0;
            int deletedMax = DELETED_MAX;
            for (int i = 0; i < request.keys.size() && !budget.isExhausted(); i++) {
                Bytes key = request.keys.get(i);
                StreamValue stream = view.findToChange(key, StreamValue.class).orElseThrow();
                // As in Redis, once a consumer re-reads its own pending entries, it claims nothing from this or later
                // streams.
                claims &= afterId.get(i).isEmpty();
                EntryCollector into = new EntryCollector(request.count, budget, key);
                Delivery delivery =
                        request.new Delivery(view, stream, at.epochMillis(), StreamCommands.unixMillis(view, at), into);
                delivery.deletedMax = deletedMax;
                Optional<EntryCollector> entries = afterId.get(i).isPresent()
                        ? delivery.redeliverPending(afterId.get(i).get())
                        : delivery.deliverNew(claims);
                deletedMax = delivery.deletedMax;
                stream.changed(delivery.from);
                view.changed(key);
                if (entries.isPresent()) {
                    read.add(new Reply.Bulk(key));
                    read.add(entries.get().reply());
                }
            }
            return read.isEmpty() ? Reply.NIL_ARRAY : new Reply.Streams(read);
        };
    }

    List<Bytes> keys() {
        return keys;
    }

    List<Bytes> positions() {
        return positions;
    }

    /** The number of entries from one stream that surely fit into the reply. MAXSIZE always allows one. */
    long entriesMax() {
        return bytesMax < Long.MAX_VALUE ? 1 : Math.min(countMax(), totalCountMax);
    }

    long countMax() {
        return count == 0 ? Long.MAX_VALUE : count;
    }

    long totalCountMax() {
        return totalCountMax;
    }

    long bytesMax() {
        return bytesMax;
    }

    boolean isBlocking() {
        return isBlocking;
    }

    long timeoutMillis() {
        return timeoutMillis;
    }

    Bytes groupName() {
        return group == null ? Bytes.EMPTY : group;
    }

    /** The ID after which a consumer re-reads its pending entries; empty if it reads new entries. */
    private Optional<StreamId> positionInGroup(KeyspaceView view, int index) {
        Bytes key = keys.get(index);
        Bytes name = groupName();
        if (view.find(key, StreamValue.class)
                .filter(stream -> stream.groups().containsKey(name))
                .isEmpty()) {
            throw new CommandException(new Reply.Failure(Errors.quoting(
                    Errors.quoting("NOGROUP No such key '", key, "' or consumer group '"),
                    name,
                    "' in XREADGROUP with GROUP option")));
        }
        Bytes word = positions.get(index).beforeZero();
        if (word.isWord("$")) {
            throw new CommandException(LAST_OF_GROUP);
        }
        if (word.isWord("+")) {
            throw new CommandException(NEWEST_OF_GROUP);
        }
        StreamId id = word.isWord(">") ? StreamId.MAX : StreamId.parse(positions.get(index));
        return id.equals(StreamId.MAX) ? Optional.empty() : Optional.of(id);
    }

    /** Delivers one stream's entries to a consumer. */
    private final class Delivery {
        final ConsumerGroup from;
        private final Keyspace keyspace;
        private final StreamValue stream;
        private final Consumer to;
        private final long nowMillis;
        private final long unixMillis;
        private final EntryCollector entries;
        // The number of deleted pending entries that may still be skipped.
        int deletedMax;

        Delivery(Keyspace keyspace, StreamValue stream, long nowMillis, long unixMillis, EntryCollector entries) {
            this.keyspace = keyspace;
            this.stream = stream;
            this.from = Objects.requireNonNull(stream.groups().get(groupName()));
            this.to = from.consumer(consumer, nowMillis);
            this.nowMillis = nowMillis;
            this.unixMillis = unixMillis;
            this.entries = entries;
            to.seenMillis = nowMillis;
        }

        /** Re-delivers the consumer's pending entries after an ID. */
        Optional<EntryCollector> redeliverPending(StreamId afterId) {
            from.visit(afterId.next(), Optional.of(to), pending -> {
                StreamId id = PendingEntry.id(pending);
                entries.chargeSeek();
                Optional<StreamEntry> entry = stream.find(id);
                if (entry.isEmpty()) {
                    return entries.addDeleted(id);
                }
                from.assign(id, to, nowMillis, PendingEntry.nextDeliveryCount(pending));
                return entries.add(entry.get());
            });
            return Optional.of(entries);
        }

        /**
         * Delivers entries that are new to the group; empty if there are none.
         *
         * @param claims whether to claim idle pending entries first
         */
        Optional<EntryCollector> deliverNew(boolean claims) {
            if (claims) {
                claim();
            }
            boolean hasNew = stream.lastEntryId().isAfter(from.lastId);
            if (hasNew && entries.isOpen()) {
                stream.visit(from.lastId.next(), StreamId.MAX, true, entry -> {
                    from.markDelivered(entry.id(), stream);
                    if (!isNoAck) {
                        from.assign(entry.id(), to, nowMillis, 1);
                        to.activeMillis = nowMillis;
                        // Each entry reserves memory for the next; the first one's was reserved before anything
                        // changed.
                        if (!keyspace.tryReserveForReply(PendingEntry.BYTES)) {
                            entries.end();
                        }
                    }
                    return claims ? entries.add(entry, 0, 0) : entries.add(entry);
                });
            }
            return hasNew || !entries.isEmpty() ? Optional.of(entries) : Optional.empty();
        }

        private void claim() {
            if (deletedMax == 0) {
                return;
            }
            List<byte[]> claimed = new ArrayList<>();
            List<byte[]> deleted = new ArrayList<>();
            from.visitOldest(pending -> {
                if (!PendingEntry.isIdle(pending, claimIdleMillis, nowMillis)) {
                    return false;
                }
                entries.chargeSeek();
                Optional<StreamEntry> entry = stream.find(PendingEntry.id(pending));
                if (entry.isEmpty()) {
                    deleted.add(pending);
                    return --deletedMax > 0;
                }
                claimed.add(pending);
                // For an unowned entry, Redis measures the idle time from 1970.
                long idle = PendingEntry.isUnowned(pending) ? unixMillis : nowMillis - PendingEntry.millis(pending);
                return entries.add(entry.get(), idle, PendingEntry.deliveryCount(pending));
            });
            if (deletedMax == 0) {
                // The skip limit was reached. Remove these entries, or no later call would get past them. Below the
                // limit they stay, as in Redis.
                for (byte[] pending : deleted) {
                    var _ = from.removePending(PendingEntry.id(pending));
                }
            }
            for (byte[] pending : claimed) {
                from.assign(PendingEntry.id(pending), to, nowMillis, PendingEntry.nextDeliveryCount(pending));
                to.activeMillis = nowMillis;
            }
        }
    }
}
