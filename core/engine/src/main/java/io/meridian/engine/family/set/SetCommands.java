// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.set;

import static io.meridian.engine.command.Family.SET;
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
import static io.meridian.engine.command.KeySpec.and;
import static io.meridian.engine.command.KeySpec.counted;
import static io.meridian.engine.command.KeySpec.key;
import static io.meridian.engine.command.KeySpec.keys;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.EntryContext;
import io.meridian.engine.Errors;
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
import io.meridian.engine.value.Picks;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The set commands. */
public final class SetCommands {
    public static final List<Command> ALL = List.of(
            SET.write("SADD", -3, key(1, RW, INSERT), "1.0.0", SetCommands::add, DENYOOM, FAST),
            SET.read("SCARD", 2, key(1, RO), "1.0.0", SetCommands::size, FAST, CACHEABLE),
            SET.read("SDIFF", -2, keys(1, -1, 1), "1.0.0", args -> combine(args, SetAlgebra::difference), CACHEABLE),
            SET.read("SDIFFCARD", -3, counted(1), "8.10.0", SetCardinality::ofDifference, CACHEABLE),
            SET.write(
                    "SDIFFSTORE",
                    -3,
                    and(key(1, OW, UPDATE), keys(2, -1, 1)),
                    "1.0.0",
                    args -> store(args, SetAlgebra::difference),
                    DENYOOM),
            SET.read("SINTER", -2, keys(1, -1, 1), "1.0.0", args -> combine(args, SetAlgebra::intersection), CACHEABLE),
            SET.read("SINTERCARD", -3, counted(1), "7.0.0", SetCardinality::ofIntersection, CACHEABLE),
            SET.write(
                    "SINTERSTORE",
                    -3,
                    and(key(1, OW, UPDATE), keys(2, -1, 1)),
                    "1.0.0",
                    args -> store(args, SetAlgebra::intersection),
                    DENYOOM),
            SET.read("SISMEMBER", 3, key(1, RO), "1.0.0", SetCommands::contains, FAST, CACHEABLE),
            SET.read("SMEMBERS", 2, key(1), "1.0.0", SetCommands::all, CACHEABLE),
            SET.read("SMISMEMBER", -3, key(1), "6.2.0", SetCommands::containsEach, FAST, CACHEABLE),
            SET.write(
                    "SMOVE", 4, and(key(1, RW, ACCESS, DELETE), key(2, RW, INSERT)), "1.0.0", SetCommands::move, FAST),
            SET.write("SPOP", -2, key(1, RW, ACCESS, DELETE), "1.0.0", SetCommands::pop, FAST),
            SET.read("SRANDMEMBER", -2, key(1), "1.0.0", SetCommands::randomMembers),
            SET.write("SREM", -3, key(1, RW, DELETE), "1.0.0", SetCommands::remove, FAST),
            SET.read("SSCAN", -3, key(1), "2.8.0", SetCommands::scan),
            SET.read("SUNION", -2, keys(1, -1, 1), "1.0.0", args -> combine(args, SetAlgebra::union), CACHEABLE),
            SET.read("SUNIONCARD", -3, counted(1), "8.10.0", SetCardinality::ofUnion, CACHEABLE),
            SET.write(
                    "SUNIONSTORE",
                    -3,
                    and(key(1, OW, UPDATE), keys(2, -1, 1)),
                    "1.0.0",
                    args -> store(args, SetAlgebra::union),
                    DENYOOM));

    private static final Reply.Members EMPTY_SET = new Reply.Members(List.of());

    /**
     * SPOP rebuilds the set if it pops at least this many times the members that remain (t_set.c,
     * SPOP_MOVE_STRATEGY_MUL).
     */
    private static final int REPACKING_RATIO = 5;

    private SetCommands() {}

    private static Mutation add(Args args) {
        Bytes key = args.bytesAt(1);
        List<Bytes> members = args.bytesFrom(2);
        return (keys, at) -> Reply.Int.of(addAll(keys, at, key, members));
    }

    private static int addAll(Keyspace keys, EntryContext at, Bytes key, List<Bytes> members) {
        Optional<SetValue> old = keys.findToChange(key, SetValue.class);
        SetValue set = old.orElseGet(() -> new SetValue(at.seed()));
        String encoding = members.size() > SetValue.LISTPACK_MEMBERS_MAX ? set.encodingName() : "";
        int added = set.addAll(members);
        if (added > 0) {
            keys.store(key, old, set);
        } else if (!encoding.isEmpty() && !encoding.equals(set.encodingName())) {
            // No member was new, but naming so many changed the encoding.
            keys.event(KeyEvent.NONE);
            keys.store(key, old, set);
        }
        return added;
    }

    private static Mutation remove(Args args) {
        return MemberRemoval.of(args, SetValue.class, SetValue::remove);
    }

    private static Mutation move(Args args) {
        Bytes from = args.bytesAt(1);
        Bytes to = args.bytesAt(2);
        Bytes member = args.bytesAt(3);
        return (keys, at) -> {
            Optional<SetValue> source = keys.find(from, SetValue.class);
            if (source.isEmpty()) {
                return Reply.ZERO;
            }
            // Reject a destination of the wrong type before changing anything.
            var _ = keys.find(to, SetValue.class);
            if (!source.get().contains(member)) {
                return Reply.ZERO;
            }
            if (!from.equals(to)) {
                keys.findToChange(from, SetValue.class).orElseThrow().remove(member);
                keys.event(KeyEvent.SREM);
                keys.changed(from);
                keys.event(KeyEvent.SADD);
                addAll(keys, at, to, List.of(member));
            }
            return Reply.ONE;
        };
    }

    private static Query size(Args args) {
        Bytes key = args.bytesAt(1);
        return keys -> keys.find(key, SetValue.class)
                .<Reply>map(set -> Reply.Int.of(set.size()))
                .orElse(Reply.ZERO);
    }

    private static Query contains(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes member = args.bytesAt(2);
        return keys -> isIn(keys.find(key, SetValue.class), member);
    }

    private static Query containsEach(Args args) {
        Bytes key = args.bytesAt(1);
        List<Bytes> members = args.bytesFrom(2);
        return keys -> {
            Optional<SetValue> set = keys.find(key, SetValue.class);
            List<Reply> replies = new ArrayList<>(members.size());
            for (Bytes member : members) {
                replies.add(isIn(set, member));
            }
            return new Reply.Array(replies);
        };
    }

    private static Reply isIn(Optional<SetValue> set, Bytes member) {
        return set.isPresent() && set.get().contains(member) ? Reply.ONE : Reply.ZERO;
    }

    private static Query all(Args args) {
        Bytes key = args.bytesAt(1);
        return keys ->
                keys.find(key, SetValue.class).map(set -> members(keys, set)).orElse(EMPTY_SET);
    }

    /** All members, in the set's order. */
    private static Reply members(KeyspaceView keys, SetValue set) {
        Reply.checkItems(set.size());
        keys.chargeWork(set.size());
        List<Reply> members = new ReplyItems(set.size());
        set.forEach(member -> members.add(new Reply.Bulk(member)));
        return new Reply.Members(members);
    }

    private static Query combine(Args args, SetAlgebra.Operation operation) {
        return SetAlgebra.query(args.bytesFrom(1), operation);
    }

    private static Mutation store(Args args, SetAlgebra.Operation operation) {
        Bytes target = args.bytesAt(1);
        List<Bytes> sources = args.bytesFrom(2);
        return (keys, at) -> {
            SetValue result = SetAlgebra.make(keys, sources, operation, at.seed());
            keys.reserve(result.memoryBytes());
            keys.put(target, result, KeyspaceView.NEVER);
            return Reply.Int.of(result.size());
        };
    }

    private static Mutation pop(Args args) {
        if (args.count() > 3) {
            throw Errors.syntax();
        }
        Bytes key = args.bytesAt(1);
        if (args.count() == 2) {
            return (keys, at) -> {
                Optional<SetValue> set = keys.findToChange(key, SetValue.class);
                return set.isEmpty()
                        ? Reply.NIL
                        : popped(keys, key, set.get(), 1).getFirst();
            };
        }
        long count = args.longAt(2, Errors.NOT_POSITIVE);
        if (count < 0) {
            throw new CommandException(Errors.NOT_POSITIVE);
        }
        return (keys, at) -> {
            Optional<SetValue> set = keys.findToChange(key, SetValue.class);
            if (set.isEmpty() || count == 0) {
                return EMPTY_SET;
            }
            long wanted = Math.min(count, set.get().size());
            MemberRemoval.checkPops(keys, wanted, false);
            return new Reply.Members(popped(keys, key, set.get(), (int) wanted));
        };
    }

    private static List<Reply> popped(Keyspace keys, Bytes key, SetValue set, int count) {
        if (count == set.size()) {
            List<Reply> all = keys.prepareChange(key, count, () -> picked(keys, set, count));
            var _ = keys.remove(key, KeyEvent.SPOP);
            keys.notifyEvent(key, KeyEvent.DEL);
            return all;
        }
        List<Reply> members = keys.changeInBulk(key, set, count, changing -> {
            List<Reply> picked = picked(keys, changing, count);
            for (int i = 0; i < count; i++) {
                changing.remove(((Reply.Bulk) picked.get(i)).bytes());
            }
            if ((long) changing.size() * REPACKING_RATIO <= count) {
                changing.repack();
            }
            return picked;
        });
        keys.changed(key);
        return members;
    }

    private static List<Reply> picked(Keyspace keys, SetValue set, int count) {
        List<Reply> picked = new ReplyItems(count);
        set.visit(Picks.distinct(keys::draw, count, set.size()), member -> picked.add(new Reply.Bulk(member)));
        return picked;
    }

    private static Query randomMembers(Args args) {
        return RandomPick.of(
                args,
                SetValue.class,
                SetValue::size,
                null,
                (set, at, visitor) -> set.visit(at, member -> visitor.accept(member, Reply.NIL)));
    }

    private static Query scan(Args args) {
        return ScanOptions.query(
                args,
                ScanOptions.Target.MEMBERS,
                SetValue.class,
                (set, cursor, count, visitor) ->
                        set.scan(cursor, count, member -> visitor.accept(member, () -> Reply.NIL)));
    }
}
