// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.zset;

import static io.meridian.engine.command.Family.SORTED_SET;
import static io.meridian.engine.command.Flag.ADDS_ELEMENTS;
import static io.meridian.engine.command.Flag.CACHEABLE;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.KeyFlag.ACCESS;
import static io.meridian.engine.command.KeyFlag.DELETE;
import static io.meridian.engine.command.KeyFlag.OW;
import static io.meridian.engine.command.KeyFlag.RO;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeyFlag.UPDATE;
import static io.meridian.engine.command.KeySpec.and;
import static io.meridian.engine.command.KeySpec.counted;
import static io.meridian.engine.command.KeySpec.key;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplyItems;
import io.meridian.engine.collection.MemberRemoval;
import io.meridian.engine.collection.RandomPick;
import io.meridian.engine.collection.ScanOptions;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.family.zset.Range.Ranks;
import io.meridian.engine.family.zset.RangeCommands.By;
import io.meridian.engine.family.zset.SortedSetOperation.Kind;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The sorted set commands. */
public final class SortedSetCommands {
    public static final List<Command> ALL = List.of(
            SORTED_SET.write("ZADD", -4, key(1, RW, UPDATE), "1.2.0", ZaddCommand::add, ADDS_ELEMENTS, DENYOOM, FAST),
            SORTED_SET.read("ZCARD", 2, key(1, RO), "1.2.0", SortedSetCommands::size, FAST, CACHEABLE),
            SORTED_SET.read("ZCOUNT", 4, key(1), "2.0.0", args -> count(args, By.SCORE), FAST, CACHEABLE),
            SORTED_SET.read("ZDIFF", -3, counted(1), "6.2.0", args -> combined(args, Kind.DIFFERENCE), CACHEABLE),
            SORTED_SET.write(
                    "ZDIFFSTORE",
                    -4,
                    and(key(1, OW, UPDATE), counted(2)),
                    "6.2.0",
                    args -> store(args, Kind.DIFFERENCE),
                    DENYOOM),
            SORTED_SET.write(
                    "ZINCRBY",
                    4,
                    key(1, RW, ACCESS, UPDATE),
                    "1.2.0",
                    ZaddCommand::increment,
                    ADDS_ELEMENTS,
                    DENYOOM,
                    FAST),
            SORTED_SET.read("ZINTER", -3, counted(1), "6.2.0", args -> combined(args, Kind.INTERSECTION), CACHEABLE),
            SORTED_SET.read("ZINTERCARD", -3, counted(1), "7.0.0", SortedSetCommands::countIntersection, CACHEABLE),
            SORTED_SET.write(
                    "ZINTERSTORE",
                    -4,
                    and(key(1, OW, UPDATE), counted(2)),
                    "2.0.0",
                    args -> store(args, Kind.INTERSECTION),
                    DENYOOM),
            SORTED_SET.read("ZLEXCOUNT", 4, key(1), "2.8.9", args -> count(args, By.LEX), FAST, CACHEABLE),
            SORTED_SET.write("ZMPOP", -4, counted(1, RW, ACCESS, DELETE), "7.0.0", args -> popFromFirst(args, 1)),
            SORTED_SET.read("ZMSCORE", -3, key(1), "6.2.0", SortedSetCommands::scores, FAST, CACHEABLE),
            SORTED_SET.write("ZPOPMAX", -2, key(1, RW, ACCESS, DELETE), "5.0.0", args -> pop(args, false), FAST),
            SORTED_SET.write("ZPOPMIN", -2, key(1, RW, ACCESS, DELETE), "5.0.0", args -> pop(args, true), FAST),
            SORTED_SET.read("ZRANDMEMBER", -2, key(1), "6.2.0", SortedSetCommands::randomMembers),
            SORTED_SET.read("ZRANGE", -4, key(1), "1.2.0", RangeCommands::range, CACHEABLE),
            SORTED_SET.read(
                    "ZRANGEBYLEX", -4, key(1), "2.8.9", args -> RangeCommands.range(args, By.LEX, false), CACHEABLE),
            SORTED_SET.read(
                    "ZRANGEBYSCORE",
                    -4,
                    key(1),
                    "1.0.5",
                    args -> RangeCommands.range(args, By.SCORE, false),
                    CACHEABLE),
            SORTED_SET.write(
                    "ZRANGESTORE", -5, and(key(1, OW, UPDATE), key(2)), "6.2.0", RangeCommands::store, DENYOOM),
            SORTED_SET.read("ZRANK", -3, key(1), "2.0.0", args -> rank(args, false), FAST, CACHEABLE),
            SORTED_SET.write("ZREM", -3, key(1, RW, DELETE), "1.2.0", SortedSetCommands::remove, FAST),
            SORTED_SET.write("ZREMRANGEBYLEX", 4, key(1, RW, DELETE), "2.8.9", args -> removeRange(args, By.LEX)),
            SORTED_SET.write("ZREMRANGEBYRANK", 4, key(1, RW, DELETE), "2.0.0", args -> removeRange(args, By.RANK)),
            SORTED_SET.write("ZREMRANGEBYSCORE", 4, key(1, RW, DELETE), "1.2.0", args -> removeRange(args, By.SCORE)),
            SORTED_SET.read(
                    "ZREVRANGE", -4, key(1), "1.2.0", args -> RangeCommands.range(args, By.RANK, true), CACHEABLE),
            SORTED_SET.read(
                    "ZREVRANGEBYLEX", -4, key(1), "2.8.9", args -> RangeCommands.range(args, By.LEX, true), CACHEABLE),
            SORTED_SET.read(
                    "ZREVRANGEBYSCORE",
                    -4,
                    key(1),
                    "2.2.0",
                    args -> RangeCommands.range(args, By.SCORE, true),
                    CACHEABLE),
            SORTED_SET.read("ZREVRANK", -3, key(1), "2.0.0", args -> rank(args, true), FAST, CACHEABLE),
            SORTED_SET.read("ZSCAN", -3, key(1), "2.8.0", SortedSetCommands::scan),
            SORTED_SET.read("ZSCORE", 3, key(1), "1.2.0", SortedSetCommands::score, FAST, CACHEABLE),
            SORTED_SET.read("ZUNION", -3, counted(1), "6.2.0", args -> combined(args, Kind.UNION), CACHEABLE),
            SORTED_SET.write(
                    "ZUNIONSTORE",
                    -4,
                    and(key(1, OW, UPDATE), counted(2)),
                    "2.0.0",
                    args -> store(args, Kind.UNION),
                    DENYOOM));

    private SortedSetCommands() {}

    /** Collects members, and optionally their scores, into a reply. */
    static final class MembersReply implements SortedSetValue.Visitor {
        private final boolean withScores;
        private final List<Reply> items = new ReplyItems();

        MembersReply(boolean withScores) {
            this.withScores = withScores;
        }

        @Override
        public boolean visit(Bytes member, double score) {
            items.add(new Reply.Bulk(member));
            if (withScores) {
                items.add(new Reply.Real(score));
            }
            return true;
        }

        Reply reply() {
            return withScores ? new Reply.Tuples(items) : new Reply.Array(items);
        }
    }

    private static Query size(Args args) {
        Bytes key = args.bytesAt(1);
        return keys -> Reply.Int.of(
                keys.find(key, SortedSetValue.class).map(SortedSetValue::size).orElse(0));
    }

    private static Query score(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes member = args.bytesAt(2);
        return keys -> score(keys.find(key, SortedSetValue.class), member);
    }

    private static Query scores(Args args) {
        Bytes key = args.bytesAt(1);
        List<Bytes> members = args.bytesFrom(2);
        return keys -> {
            Optional<SortedSetValue> set = keys.find(key, SortedSetValue.class);
            return new Reply.Array(
                    members.stream().map(member -> score(set, member)).toList());
        };
    }

    private static Reply score(Optional<SortedSetValue> set, Bytes member) {
        double score = set.isEmpty() ? Double.NaN : set.get().score(member);
        return Double.isNaN(score) ? Reply.NIL : new Reply.Real(score);
    }

    private static Query rank(Args args, boolean isReversed) {
        if (args.count() > 4) {
            throw new CommandException(Errors.wrongArity(args.textAt(0)));
        }
        boolean withScore = args.count() == 4;
        if (withScore && !args.isWord(3, "WITHSCORE")) {
            throw Errors.syntax();
        }
        Bytes key = args.bytesAt(1);
        Bytes member = args.bytesAt(2);
        return keys -> {
            Optional<SortedSetValue> set = keys.find(key, SortedSetValue.class);
            int rank = set.isEmpty() ? -1 : set.get().rank(member);
            if (set.isEmpty() || rank < 0) {
                return withScore ? Reply.NIL_ARRAY : Reply.NIL;
            }
            Reply answer = Reply.Int.of(isReversed ? set.get().size() - 1 - rank : rank);
            return withScore ? new Reply.Array(List.of(answer, score(set, member))) : answer;
        };
    }

    private static Query count(Args args, By by) {
        Bytes key = args.bytesAt(1);
        Range range = range(args, by);
        return keys -> Reply.Int.of(keys.find(key, SortedSetValue.class)
                .map(set -> range.in(set).size())
                .orElse(0));
    }

    private static Range range(Args args, By by) {
        return by == By.SCORE
                ? Range.ofScores(args.bytesAt(2), args.bytesAt(3))
                : Range.ofLex(args.bytesAt(2), args.bytesAt(3));
    }

    private static Mutation remove(Args args) {
        return MemberRemoval.of(args, SortedSetValue.class, SortedSetValue::remove);
    }

    private static Mutation removeRange(Args args, By by) {
        Bytes key = args.bytesAt(1);
        Function<SortedSetValue, Ranks> selection;
        if (by == By.RANK) {
            long first = args.longAt(2);
            long last = args.longAt(3);
            selection = set -> Ranks.between(first, last, set.size());
        } else {
            selection = range(args, by)::in;
        }
        return (keys, at) -> {
            Optional<SortedSetValue> set = keys.findToChange(key, SortedSetValue.class);
            int removed = set.isEmpty() ? 0 : remove(keys, key, set.get(), selection.apply(set.get()));
            if (removed > 0) {
                keys.changed(key);
            }
            return Reply.Int.of(removed);
        };
    }

    private static int remove(Keyspace keys, Bytes key, SortedSetValue set, Ranks ranks) {
        // Removing all members takes constant time.
        int elements = ranks.size() == set.size() ? 0 : ranks.size();
        return keys.changeInBulk(key, set, elements, changing -> {
            changing.removeRanks(ranks.from(), ranks.to());
            return ranks.size();
        });
    }

    private static Mutation pop(Args args, boolean lowest) {
        if (args.count() > 3) {
            throw Errors.syntax();
        }
        Bytes key = args.bytesAt(1);
        boolean isCounted = args.count() == 3;
        long count = isCounted ? args.longAt(2, Errors.NOT_POSITIVE) : 1;
        if (count < 0) {
            throw new CommandException(Errors.NOT_POSITIVE);
        }
        return (keys, at) -> {
            Optional<SortedSetValue> set = keys.findToChange(key, SortedSetValue.class);
            if (set.isEmpty() || count == 0) {
                return Reply.EMPTY_ARRAY;
            }
            List<Reply> popped = popped(keys, key, set.get(), lowest, count);
            return isCounted ? new Reply.Tuples(popped) : new Reply.Array(popped);
        };
    }

    /** ZMPOP, with its arguments starting at an index: pops from the first sorted set that exists. */
    static Mutation popFromFirst(Args args, int from) {
        ArgReader reader = new ArgReader(args, from);
        List<Bytes> sets = reader.keysToPopFrom();
        boolean lowest = reader.take("MIN");
        if (!lowest && !reader.take("MAX")) {
            throw Errors.syntax();
        }
        long count = reader.popCount();
        return (keys, at) -> {
            for (Bytes key : sets) {
                Optional<SortedSetValue> set = keys.findToChange(key, SortedSetValue.class);
                if (set.isPresent()) {
                    List<Reply> popped = popped(keys, key, set.get(), lowest, count);
                    List<Reply> pairs = new ArrayList<>(popped.size() / 2);
                    for (int i = 0; i < popped.size(); i += 2) {
                        pairs.add(new Reply.Array(popped.subList(i, i + 2)));
                    }
                    return new Reply.Array(List.of(new Reply.Bulk(key), new Reply.Array(pairs)));
                }
            }
            return Reply.NIL_ARRAY;
        };
    }

    static List<Reply> popped(Keyspace keys, Bytes key, SortedSetValue set, boolean lowest, long count) {
        int size = set.size();
        int wanted = (int) Math.min(count, size);
        MemberRemoval.checkPops(keys, wanted, true);
        List<Reply> members = keys.changeInBulk(key, set, wanted, changing -> {
            List<Reply> popped = new ReplyItems(2 * wanted);
            changing.visit(lowest ? 0 : size - 1, lowest, (member, score) -> {
                popped.add(new Reply.Bulk(member));
                popped.add(new Reply.Real(score));
                return popped.size() < 2 * wanted;
            });
            changing.removeRanks(lowest ? 0 : size - wanted, lowest ? wanted : size);
            return popped;
        });
        keys.event(lowest ? KeyEvent.ZPOPMIN : KeyEvent.ZPOPMAX);
        keys.changed(key);
        return members;
    }

    private static Query combined(Args args, Kind kind) {
        SortedSetOperation combination = new SortedSetOperation(args, 1, kind, false);
        return combination::reply;
    }

    private static Query countIntersection(Args args) {
        SortedSetOperation combination = new SortedSetOperation(args, 1, Kind.COUNT, false);
        return keys -> Reply.Int.of(combination.count(keys));
    }

    private static Mutation store(Args args, Kind kind) {
        Bytes target = args.bytesAt(1);
        SortedSetOperation combination = new SortedSetOperation(args, 2, kind, true);
        return (keys, at) -> stored(keys, target, combination.build(keys, at.seed()));
    }

    /** Stores a new sorted set at a key. An empty set deletes the key. */
    public static Reply stored(Keyspace keys, Bytes target, SortedSetValue result) {
        keys.reserve(result.memoryBytes());
        int size = result.size();
        keys.put(target, result, KeyspaceView.NEVER);
        return Reply.Int.of(size);
    }

    private static Query randomMembers(Args args) {
        return RandomPick.of(
                args,
                SortedSetValue.class,
                SortedSetValue::size,
                "WITHSCORES",
                (set, at, visitor) -> set.visit(at, (member, score) -> {
                    visitor.accept(member, new Reply.Real(score));
                    return true;
                }));
    }

    private static Query scan(Args args) {
        return ScanOptions.query(
                args,
                ScanOptions.Target.MEMBERS_WITH_SCORES,
                SortedSetValue.class,
                (set, cursor, count, visitor) -> set.scan(cursor, count, (member, score) -> {
                    // Here Redis formats the scores of a large set differently (db.c, scanCallback).
                    visitor.accept(
                            member,
                            () -> Reply.Bulk.of(set.isListpack() ? Numbers.format(score) : Numbers.formatLong(score)));
                    return true;
                }));
    }
}
