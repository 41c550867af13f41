// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import static io.meridian.engine.command.Family.STREAM;
import static io.meridian.engine.command.Flag.LOADING;
import static io.meridian.engine.command.Flag.STALE;
import static io.meridian.engine.command.KeySpec.key;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Exchange;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.Help;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.LateOptions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** XINFO: reports on a stream, its consumer groups and their consumers. */
public final class XinfoCommands {
    public static final List<Command> ALL = List.of(
            STREAM.container("XINFO", "5.0.0"),
            STREAM.read("XINFO|CONSUMERS", 4, key(2), "5.0.0", XinfoCommands::consumers),
            STREAM.read("XINFO|GROUPS", 3, key(2), "5.0.0", XinfoCommands::groups),
            STREAM.local("XINFO|HELP", 2, "5.0.0", XinfoCommands::help, LOADING, STALE),
            STREAM.read("XINFO|STREAM", -3, key(2), "5.0.0", XinfoCommands::stream));

    private static final int DEFAULT_COUNT = 10;

    private XinfoCommands() {}

    /** Builds a reply of names and values. */
    private static final class ReplyFields {
        private final List<Reply> all = new ArrayList<>();

        ReplyFields add(String name, Reply value) {
            all.add(Reply.Bulk.of(name));
            all.add(value);
            return this;
        }

        ReplyFields add(String name, long value) {
            return add(name, Reply.Int.of(value));
        }

        /** Adds a field that Redis 8.0 lacks, unless it is zero, so that clients which do not know it rarely see it. */
        ReplyFields addUnlessZero(String name, long value) {
            return value == 0 ? this : add(name, value);
        }

        Reply reply() {
            return new Reply.Pairs(all);
        }
    }

    private static StreamValue find(KeyspaceView keys, Bytes key) {
        return keys.find(key, StreamValue.class).orElseThrow(() -> new CommandException(Errors.NO_SUCH_KEY));
    }

    private static Query consumers(Args args) {
        Bytes key = args.bytesAt(2);
        Bytes name = args.bytesAt(3);
        return keys -> {
            Collection<Consumer> consumers =
                    ConsumerGroupCommands.group(find(keys, key), key, name).consumers();
            Reply.checkItems(9L * consumers.size());
            keys.chargeWork(consumers.size());
            List<Reply> all = new ArrayList<>();
            for (Consumer consumer : consumers) {
                boolean wasActive = consumer.activeMillis != Consumer.NEVER;
                all.add(new ReplyFields()
                        .add("name", new Reply.Bulk(consumer.name))
                        .add("pending", consumer.pending.size())
                        .add("idle", Math.max(0, keys.nowMillis() - consumer.seenMillis))
                        .add("inactive", wasActive ? Math.max(0, keys.nowMillis() - consumer.activeMillis) : -1)
                        .reply());
            }
            return new Reply.Array(all);
        };
    }

    private static Query groups(Args args) {
        Bytes key = args.bytesAt(2);
        return keys -> {
            StreamValue stream = find(keys, key);
            Reply.checkItems(13L * stream.groups().size());
            keys.chargeWork(stream.groups().size());
            List<Reply> all = new ArrayList<>();
            stream.groups()
                    .forEach((name, group) -> all.add(new ReplyFields()
                            .add("name", new Reply.Bulk(name))
                            .add("consumers", group.consumers().size())
                            .add("pending", group.pending())
                            .add("last-delivered-id", group.lastId.reply())
                            .add("entries-read", nilIfUnknown(group.entriesRead))
                            .add("lag", lag(stream, group))
                            .reply()));
            return new Reply.Array(all);
        };
    }

    private static Reply nilIfUnknown(long number) {
        return number == StreamValue.UNKNOWN ? Reply.NIL : Reply.Int.of(number);
    }

    /**
     * The number of entries that a group has not read. Negative if ENTRIESREAD was set above the number of entries
     * added.
     */
    private static Reply lag(StreamValue stream, ConsumerGroup group) {
        if (stream.size() == 0 || stream.added() == 0) {
            return Reply.ZERO;
        }
        if (stream.firstId().isAfter(group.lastId) && stream.firstId().isAfter(stream.maxDeletedId())) {
            return Reply.Int.of(stream.size()); // it has read none of the current entries
        }
        boolean isCounted = group.entriesRead != StreamValue.UNKNOWN && !stream.hasTombstonesAfter(group.lastId);
        long read = isCounted ? group.entriesRead : stream.addedUpTo(group.lastId);
        return read == StreamValue.UNKNOWN ? Reply.NIL : Reply.Int.of(stream.added() - read);
    }

    private static Exchange help(Args args) {
        return _ -> Help.of(
                "XINFO",
                "CONSUMERS <key> <groupname>",
                "    List a group's consumers.",
                "GROUPS <key>",
                "    List a stream's consumer groups.",
                "STREAM <key> [FULL [COUNT <count>]]",
                "    Describe a stream. FULL adds its first entries and the details of all groups.");
    }

    private static Query stream(Args args) {
        Bytes key = args.bytesAt(2);
        boolean isFull = args.count() > 3;
        LateOptions<Long> fullCount = LateOptions.of(() -> isFull ? countOfFull(args) : 0);
        return keys -> {
            StreamValue stream = find(keys, key);
            long count = fullCount.checked();
            ReplyFields fields = new ReplyFields()
                    .add("length", stream.size())
                    .add("radix-tree-keys", stream.blocks())
                    .add("radix-tree-nodes", stream.blocks() + 1L)
                    .add("last-generated-id", stream.lastId().reply())
                    .add("max-deleted-entry-id", stream.maxDeletedId().reply())
                    .add("entries-added", stream.added())
                    .add("recorded-first-entry-id", stream.firstId().reply());
            stream.producers().filter(Producers::isUsed).ifPresent(producers -> producers(fields, producers, keys));
            return isFull
                    ? full(fields, stream, count, keys)
                    : fields.add("groups", stream.groups().size())
                            .add("first-entry", entryOrNil(stream.first()))
                            .add("last-entry", entryOrNil(stream.last()))
                            .reply();
        };
    }

    private static void producers(ReplyFields fields, Producers producers, KeyspaceView keys) {
        long nowMillis = keys.nowMillis() - keys.aheadMillis();
        keys.chargeWork(producers.workUnitsToCount());
        fields.add("idmp-duration", producers.seconds())
                .add("idmp-maxsize", producers.entriesMax())
                .add("pids-tracked", producers.size(nowMillis))
                .add("iids-tracked", producers.entries(nowMillis))
                .add("iids-added", producers.added())
                .add("iids-duplicates", producers.duplicates());
    }

    /** The number of entries and pending entries that FULL shows; 0 for all. */
    private static long countOfFull(Args args) {
        boolean isCounted = args.count() == 6 && args.isWord(4, "COUNT");
        if (!args.isWord(3, "FULL") || (args.count() != 4 && !isCounted)) {
            throw Errors.subcommandSyntax(args);
        }
        long requested = isCounted ? args.longAt(5) : DEFAULT_COUNT;
        return requested < 0 ? DEFAULT_COUNT : requested;
    }

    private static Reply entryOrNil(Optional<StreamEntry> entry) {
        return entry.map(StreamEntry::reply).orElse(Reply.NIL);
    }

    private static Reply full(ReplyFields fields, StreamValue stream, long count, KeyspaceView keys) {
        StreamReplyBudget budget = new StreamReplyBudget(keys, true);
        EntryCollector entries = new EntryCollector(count, budget);
        stream.visit(StreamId.ZERO, StreamId.MAX, true, entries::add);
        List<Reply> groups = new ArrayList<>();
        for (Map.Entry<Bytes, ConsumerGroup> entry : stream.groups().entrySet()) {
            ConsumerGroup group = entry.getValue();
            List<Reply> consumers = new ArrayList<>();
            for (Consumer consumer : group.consumers()) {
                boolean wasActive = consumer.activeMillis != Consumer.NEVER;
                budget.count(11);
                consumers.add(new ReplyFields()
                        .add("name", new Reply.Bulk(consumer.name))
                        .add("seen-time", consumer.seenMillis - keys.aheadMillis())
                        .add("active-time", wasActive ? consumer.activeMillis - keys.aheadMillis() : -1)
                        .add("pel-count", consumer.pending.size())
                        .add("pending", pending(group, Optional.of(consumer), count, keys, budget))
                        .reply());
            }
            budget.count(15);
            groups.add(new ReplyFields()
                    .add("name", new Reply.Bulk(entry.getKey()))
                    .add("last-delivered-id", group.lastId.reply())
                    .add("entries-read", nilIfUnknown(group.entriesRead))
                    .add("lag", lag(stream, group))
                    .add("pel-count", group.pending())
                    .addUnlessZero("nacked-count", group.free())
                    .add("pending", pending(group, Optional.empty(), count, keys, budget))
                    .add("consumers", new Reply.Array(consumers))
                    .reply());
        }
        return fields.add("entries", entries.reply())
                .add("groups", new Reply.Array(groups))
                .reply();
    }

    /** The pending entries of one consumer, or those of the group with their owners. */
    private static Reply pending(
            ConsumerGroup group, Optional<Consumer> only, long count, KeyspaceView keys, StreamReplyBudget budget) {
        List<Reply> all = new ArrayList<>();
        group.visit(StreamId.ZERO, only, entry -> {
            budget.count(5);
            List<Reply> fields = new ArrayList<>();
            fields.add(PendingEntry.id(entry).reply());
            if (only.isEmpty()) {
                fields.add(new Reply.Bulk(group.ownerOf(entry)));
            }
            fields.add(
                    PendingEntry.isUnowned(entry)
                            ? Reply.ZERO
                            : Reply.Int.of(PendingEntry.millis(entry) - keys.aheadMillis()));
            fields.add(Reply.Int.of(PendingEntry.deliveryCount(entry)));
            all.add(new Reply.Array(fields));
            return all.size() != count;
        });
        return new Reply.Array(all);
    }
}
