// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import static io.meridian.engine.command.Family.STREAM;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.Flag.LOADING;
import static io.meridian.engine.command.Flag.REMOVES;
import static io.meridian.engine.command.Flag.STALE;
import static io.meridian.engine.command.KeyFlag.DELETE;
import static io.meridian.engine.command.KeyFlag.INSERT;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeyFlag.UPDATE;
import static io.meridian.engine.command.KeySpec.key;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.EntryContext;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Exchange;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.Help;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The consumer group commands. */
public final class ConsumerGroupCommands {
    public static final List<Command> ALL = List.of(
            STREAM.write("XACK", -4, key(1, RW, UPDATE), "5.0.0", ConsumerGroupCommands::acknowledge, FAST, REMOVES),
            STREAM.write("XACKDEL", -6, key(1, RW, UPDATE, DELETE), "8.2.0", Deletion::acknowledge, FAST)
                    .withEvent(KeyEvent.XDEL),
            STREAM.write("XAUTOCLAIM", -6, key(1, RW, DELETE), "6.2.0", Claims::autoClaim, FAST),
            STREAM.write("XCLAIM", -6, key(1, RW, UPDATE), "5.0.0", Claims::claim, FAST),
            STREAM.container("XGROUP", "5.0.0"),
            STREAM.write("XGROUP|CREATE", -5, key(2, RW, INSERT), "5.0.0", ConsumerGroupCommands::create, DENYOOM),
            STREAM.write(
                    "XGROUP|CREATECONSUMER",
                    5,
                    key(2, RW, INSERT),
                    "6.2.0",
                    ConsumerGroupCommands::createConsumer,
                    DENYOOM),
            STREAM.write("XGROUP|DELCONSUMER", 5, key(2, RW, DELETE), "5.0.0", ConsumerGroupCommands::deleteConsumer),
            STREAM.write("XGROUP|DESTROY", 4, key(2, RW, DELETE), "5.0.0", ConsumerGroupCommands::destroy),
            STREAM.local("XGROUP|HELP", 2, "5.0.0", ConsumerGroupCommands::help, LOADING, STALE),
            STREAM.write("XGROUP|SETID", -5, key(2, RW, UPDATE), "5.0.0", ConsumerGroupCommands::setId),
            STREAM.write("XNACK", -7, key(1, RW, UPDATE), "8.8.0", Nack::release, FAST),
            STREAM.read("XPENDING", -3, key(1), "5.0.0", ConsumerGroupCommands::pending));

    private static final Reply.Failure NO_KEY = new Reply.Failure("ERR The XGROUP subcommand requires the key to exist."
            + " Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.");
    private static final Reply.Failure EXISTS = new Reply.Failure("BUSYGROUP Consumer Group name already exists");
    private static final Reply.Failure BAD_READ = new Reply.Failure("ERR value for ENTRIESREAD must be positive or -1");

    private ConsumerGroupCommands() {}

    private static Mutation create(Args args) {
        return forGroup(args, true);
    }

    private static Mutation setId(Args args) {
        return forGroup(args, false);
    }

    /** XGROUP CREATE, for which the group must not exist, or XGROUP SETID, for which it must. */
    private static Mutation forGroup(Args args, boolean isNew) {
        Bytes key = args.bytesAt(2);
        Bytes name = args.bytesAt(3);
        Bytes position = args.bytesAt(4);
        ArgReader options = new ArgReader(args, 5);
        long read = StreamValue.UNKNOWN;
        boolean hasMkstream = false;
        while (options.hasNext()) {
            if (isNew && options.take("MKSTREAM")) {
                hasMkstream = true;
            } else if (options.take("ENTRIESREAD", 1)) {
                read = options.nextLong();
                if (read < StreamValue.UNKNOWN) {
                    throw new CommandException(BAD_READ);
                }
            } else {
                throw Errors.subcommandSyntax(args);
            }
        }
        long entriesRead = read;
        boolean createsStream = hasMkstream;
        return (keys, _) -> {
            Optional<StreamValue> found = keys.findToChange(key, StreamValue.class);
            if (found.isEmpty() && !createsStream) {
                throw new CommandException(NO_KEY);
            }
            StreamValue stream = found.orElseGet(StreamValue::new);
            ConsumerGroup group = isNew ? null : group(stream, key, name);
            StreamId id = position.beforeZero().isWord("$")
                    ? stream.lastId()
                    : isNew ? StreamId.parse(position) : StreamId.parseOrBound(position, 0);
            long clamped =
                    keys.featureLevel() < FeatureLevels.LEVEL_2 ? entriesRead : Math.min(entriesRead, stream.added());
            if (group != null) {
                group.lastId = id;
                group.entriesRead = clamped;
            } else if (stream.groups().containsKey(name)) {
                throw new CommandException(EXISTS);
            } else {
                stream.add(name, new ConsumerGroup(id, clamped));
            }
            keys.store(key, found, stream);
            return Reply.OK;
        };
    }

    /** The consumer group with this name. Rejects the command if there is none. */
    static ConsumerGroup group(StreamValue stream, Bytes key, Bytes name) {
        ConsumerGroup group = stream.groups().get(name);
        if (group == null) {
            throw new CommandException(new Reply.Failure(Errors.quoting(
                    Errors.quoting("NOGROUP No such consumer group '", name, "' for key name '"), key, "'")));
        }
        return group;
    }

    /** The consumer group with this name, with the error text of XCLAIM and XPENDING if the key or group is missing. */
    static ConsumerGroup group(Optional<StreamValue> stream, Bytes key, Bytes name) {
        return stream.map(some -> some.groups().get(name))
                .orElseThrow(() -> new CommandException(new Reply.Failure(Errors.quoting(
                        Errors.quoting("NOGROUP No such key '", key, "' or consumer group '"), name, "'"))));
    }

    private static Mutation createConsumer(Args args) {
        Bytes name = args.bytesAt(4);
        return change(args, (group, at) -> {
            boolean exists = group.consumer(name).isPresent();
            var _ = group.consumer(name, at.epochMillis());
            return exists ? 0L : 1L;
        });
    }

    private static Mutation deleteConsumer(Args args) {
        Bytes name = args.bytesAt(4);
        return change(args, (group, _) -> {
            Optional<Consumer> consumer = group.consumer(name);
            long pendingCount = consumer.map(one -> one.pending.size()).orElse(0);
            consumer.ifPresent(group::remove);
            return pendingCount;
        });
    }

    private interface Change {
        long of(ConsumerGroup group, EntryContext at);
    }

    private static Mutation change(Args args, Change change) {
        Bytes key = args.bytesAt(2);
        Bytes name = args.bytesAt(3);
        return (keys, at) -> {
            StreamValue stream =
                    keys.findToChange(key, StreamValue.class).orElseThrow(() -> new CommandException(NO_KEY));
            ConsumerGroup group = group(stream, key, name);
            int before = group.consumers().size();
            long answer = change.of(group, at);
            stream.changed(group);
            if (group.consumers().size() == before) {
                keys.event(KeyEvent.NONE);
            }
            keys.changed(key);
            return Reply.Int.of(answer);
        };
    }

    private static Mutation destroy(Args args) {
        Bytes key = args.bytesAt(2);
        Bytes name = args.bytesAt(3);
        return (keys, _) -> {
            StreamValue stream =
                    keys.findToChange(key, StreamValue.class).orElseThrow(() -> new CommandException(NO_KEY));
            if (!stream.removeGroup(name)) {
                return Reply.ZERO;
            }
            keys.changed(key);
            return Reply.ONE;
        };
    }

    private static Exchange help(Args args) {
        return _ -> Help.of(
                "XGROUP",
                "CREATE <key> <groupname> <id|$> [MKSTREAM] [ENTRIESREAD <entries>]",
                "    Create a consumer group that reads the entries after an ID.",
                "CREATECONSUMER <key> <groupname> <consumer>",
                "    Add a consumer to a group.",
                "DELCONSUMER <key> <groupname> <consumer>",
                "    Delete a consumer and its pending entries.",
                "DESTROY <key> <groupname>",
                "    Delete a consumer group.",
                "SETID <key> <groupname> <id|$> [ENTRIESREAD <entries>]",
                "    Set a group's last delivered ID.");
    }

    private static Mutation acknowledge(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes name = args.bytesAt(2);
        List<Bytes> idArgs = args.bytesFrom(3);
        return (keys, _) -> {
            Optional<StreamValue> stream = keys.findToChange(key, StreamValue.class);
            ConsumerGroup group = stream.map(some -> some.groups().get(name)).orElse(null);
            if (group == null) {
                return Reply.ZERO;
            }
            long acknowledged = 0;
            // Parse all IDs before acknowledging any.
            for (StreamId id : idArgs.stream().map(StreamId::parse).toList()) {
                acknowledged += group.removePending(id) ? 1 : 0;
            }
            if (acknowledged > 0) {
                stream.get().changed(group);
                keys.changed(key);
            }
            return Reply.Int.of(acknowledged);
        };
    }

    private static Query pending(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes name = args.bytesAt(2);
        if (args.count() == 3) {
            return keys -> summary(group(keys.find(key, StreamValue.class), key, name), keys);
        }
        if (args.count() < 6 || args.count() > 9) {
            throw Errors.syntax();
        }
        boolean hasIdle = args.isWord(3, "IDLE");
        long idle = hasIdle ? args.longAt(4) : 0;
        if (hasIdle && args.count() < 8) {
            throw Errors.syntax();
        }
        int from = hasIdle ? 5 : 3;
        long count = Math.max(0, args.longAt(from + 2));
        StreamId low = StreamId.rangeStart(args.bytesAt(from));
        StreamId high = StreamId.rangeEnd(args.bytesAt(from + 1));
        Optional<Bytes> only = args.count() > from + 3 ? Optional.of(args.bytesAt(from + 3)) : Optional.empty();
        return keys -> {
            ConsumerGroup group = group(keys.find(key, StreamValue.class), key, name);
            Optional<Consumer> consumer = only.flatMap(group::consumer);
            return count == 0 || (only.isPresent() && consumer.isEmpty())
                    ? Reply.EMPTY_ARRAY
                    : listed(group, consumer, low, high, count, idle, keys);
        };
    }

    private static Reply summary(ConsumerGroup group, KeyspaceView keys) {
        int all = group.pending();
        if (all == 0) {
            return new Reply.Array(List.of(Reply.ZERO, Reply.NIL, Reply.NIL, Reply.NIL_ARRAY));
        }
        keys.chargeWork(group.consumers().size());
        List<Reply> consumers = new ArrayList<>();
        for (Consumer consumer : group.consumers()) {
            if (consumer.pending.size() > 0) {
                Reply.checkItems(3L * (consumers.size() + 1));
                consumers.add(new Reply.Array(List.of(
                        new Reply.Bulk(consumer.name), Reply.Bulk.of(Integer.toString(consumer.pending.size())))));
            }
        }
        Function<byte[], Reply> id = entry -> PendingEntry.id(entry).reply();
        return new Reply.Array(List.of(
                Reply.Int.of(all), id.apply(group.at(0)), id.apply(group.at(all - 1)), new Reply.Array(consumers)));
    }

    private static Reply listed(
            ConsumerGroup group,
            Optional<Consumer> only,
            StreamId low,
            StreamId high,
            long count,
            long idle,
            KeyspaceView keys) {
        List<Reply> all = new ArrayList<>();
        group.visit(low, only, pending -> {
            keys.chargeWork(1);
            StreamId id = PendingEntry.id(pending);
            if (id.isAfter(high)) {
                return false;
            }
            if (PendingEntry.isIdle(pending, idle, keys.nowMillis())) {
                Reply.checkItems(5L * (all.size() + 1));
                all.add(new Reply.Array(List.of(
                        id.reply(),
                        new Reply.Bulk(group.ownerOf(pending)),
                        Reply.Int.of(
                                PendingEntry.isUnowned(pending)
                                        ? -1
                                        : Math.max(0, keys.nowMillis() - PendingEntry.millis(pending))),
                        Reply.Int.of(PendingEntry.deliveryCount(pending)))));
            }
            return all.size() < count;
        });
        return new Reply.Array(all);
    }

    /** The stream at a key, which must have this consumer group. */
    static StreamValue streamOf(Keyspace keys, Bytes key, Bytes name) {
        Optional<StreamValue> stream = keys.findToChange(key, StreamValue.class);
        var _ = group(stream, key, name);
        return stream.orElseThrow();
    }
}
