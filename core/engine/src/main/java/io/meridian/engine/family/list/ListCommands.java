// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.list;

import static io.meridian.engine.command.Family.LIST;
import static io.meridian.engine.command.Flag.ADDS_ELEMENTS;
import static io.meridian.engine.command.Flag.CACHEABLE;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.KeyFlag.ACCESS;
import static io.meridian.engine.command.KeyFlag.DELETE;
import static io.meridian.engine.command.KeyFlag.INSERT;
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
import io.meridian.engine.Errors;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplyItems;
import io.meridian.engine.collection.MemberRemoval;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The non-blocking list commands. */
public final class ListCommands {
    public static final List<Command> ALL = List.of(
            LIST.read("LINDEX", 3, key(1), "1.0.0", ListCommands::index, CACHEABLE),
            LIST.write("LINSERT", 5, key(1, RW, INSERT), "2.2.0", ListCommands::insert, DENYOOM),
            LIST.read("LLEN", 2, key(1, RO), "1.0.0", ListCommands::length, FAST, CACHEABLE),
            LIST.write(
                    "LMOVE",
                    5,
                    and(key(1, RW, ACCESS, DELETE), key(2, RW, INSERT)),
                    "6.2.0",
                    ListCommands::move,
                    DENYOOM),
            LIST.write(
                    "LMOVEM",
                    -5,
                    and(key(1, RW, ACCESS, DELETE), key(2, RW, INSERT)),
                    "8.10.0",
                    args -> MultipleMove.parse(args, 5).asMutation(),
                    DENYOOM),
            LIST.write("LMPOP", -4, counted(1, RW, ACCESS, DELETE), "7.0.0", args -> popFromFirst(args, 1)),
            LIST.write("LPOP", -2, key(1, RW, ACCESS, DELETE), "1.0.0", args -> pop(args, End.LEFT), FAST),
            LIST.read("LPOS", -3, key(1), "6.0.6", ListCommands::positions, CACHEABLE),
            LIST.write(
                    "LPUSH",
                    -3,
                    key(1, RW, INSERT),
                    "1.0.0",
                    args -> push(args, End.LEFT, true),
                    ADDS_ELEMENTS,
                    DENYOOM,
                    FAST),
            LIST.write("LPUSHX", -3, key(1, RW, INSERT), "2.2.0", args -> push(args, End.LEFT, false), DENYOOM, FAST)
                    .withEvent(KeyEvent.LPUSH),
            LIST.read("LRANGE", 4, key(1), "1.0.0", ListCommands::range, CACHEABLE),
            LIST.write("LREM", 4, key(1, RW, DELETE), "1.0.0", ListCommands::remove),
            LIST.write("LSET", 4, key(1, RW, UPDATE), "1.0.0", ListCommands::set, DENYOOM),
            LIST.write("LTRIM", 4, key(1, RW, DELETE), "1.0.0", ListCommands::trim),
            LIST.write("RPOP", -2, key(1, RW, ACCESS, DELETE), "1.0.0", args -> pop(args, End.RIGHT), FAST),
            LIST.write(
                    "RPOPLPUSH",
                    3,
                    and(key(1, RW, ACCESS, DELETE), key(2, RW, INSERT)),
                    "1.2.0",
                    ListCommands::popAndPush,
                    DENYOOM),
            LIST.write(
                    "RPUSH",
                    -3,
                    key(1, RW, INSERT),
                    "1.0.0",
                    args -> push(args, End.RIGHT, true),
                    ADDS_ELEMENTS,
                    DENYOOM,
                    FAST),
            LIST.write("RPUSHX", -3, key(1, RW, INSERT), "2.2.0", args -> push(args, End.RIGHT, false), DENYOOM, FAST)
                    .withEvent(KeyEvent.RPUSH));

    private static final Reply.Failure NEGATIVE_COUNT = new Reply.Failure("ERR COUNT can't be negative");
    private static final Reply.Failure NEGATIVE_MAXLEN = new Reply.Failure("ERR MAXLEN can't be negative");
    private static final Reply.Failure RANK_ZERO = new Reply.Failure("ERR RANK can't be zero: use 1 to start from the "
            + "first match, 2 from the second ... or use negative to start from the end of the list");

    /** More elements than this are popped by reading a range, which lets readers continue, and trimming the list. */
    private static final int POPPED_SINGLY_MAX = 1000;

    private ListCommands() {}

    /** One end of a list; LEFT is where index 0 is. */
    enum End {
        LEFT(KeyEvent.LPUSH, KeyEvent.LPOP),
        RIGHT(KeyEvent.RPUSH, KeyEvent.RPOP);

        /** The keyspace notifications for a push and a pop at this end. */
        final KeyEvent pushed;

        final KeyEvent popped;

        End(KeyEvent pushed, KeyEvent popped) {
            this.pushed = pushed;
            this.popped = popped;
        }

        static End take(ArgReader reader) {
            if (reader.take("LEFT")) {
                return LEFT;
            }
            if (reader.take("RIGHT")) {
                return RIGHT;
            }
            throw Errors.syntax();
        }

        void push(ListValue list, Bytes element) {
            if (this == LEFT) {
                list.pushFirst(element);
            } else {
                list.pushLast(element);
            }
        }

        Bytes pop(ListValue list) {
            return this == LEFT ? list.popFirst() : list.popLast();
        }
    }

    private static Query index(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes index = args.bytesAt(2);
        return keys -> keys.find(key, ListValue.class)
                .<Reply>map(list -> {
                    // Redis checks the key first, so an invalid index is no error if the key is missing.
                    long at = fromHead(longOf(index), list.size());
                    return at < 0 || at >= list.size() ? Reply.NIL : new Reply.Bulk(list.get(at));
                })
                .orElse(Reply.NIL);
    }

    private static Mutation insert(Args args) {
        Bytes key = args.bytesAt(1);
        boolean after = args.isWord(2, "AFTER");
        if (!after && !args.isWord(2, "BEFORE")) {
            throw Errors.syntax();
        }
        Bytes pivot = args.bytesAt(3);
        Bytes element = args.bytesAt(4);
        return (keys, at) -> {
            Optional<ListValue> list = keys.findToChange(key, ListValue.class);
            if (list.isEmpty()) {
                return Reply.ZERO;
            }
            keys.chargeWork(list.get().size());
            long index =
                    keys.prepareChange(key, list.get().size(), () -> list.get().indexOf(pivot));
            if (index < 0) {
                return Reply.Int.of(-1);
            }
            list.get().insert(after ? index + 1 : index, element);
            keys.changed(key);
            return Reply.Int.of(list.get().size());
        };
    }

    private static Query length(Args args) {
        Bytes key = args.bytesAt(1);
        return keys -> keys.find(key, ListValue.class)
                .<Reply>map(list -> Reply.Int.of(list.size()))
                .orElse(Reply.ZERO);
    }

    private static Mutation move(Args args) {
        ArgReader ends = new ArgReader(args, 3);
        return move(args, End.take(ends), End.take(ends));
    }

    private static Mutation popAndPush(Args args) {
        return move(args, End.RIGHT, End.LEFT);
    }

    static Mutation move(Args args, End from, End to) {
        Bytes source = args.bytesAt(1);
        Bytes target = args.bytesAt(2);
        return (keys, at) -> {
            Optional<ListValue> list = keys.findToChange(source, ListValue.class);
            if (list.isEmpty()) {
                return Reply.NIL;
            }
            if (source.equals(target)) {
                // The key and its expiry survive, even if the list is briefly empty.
                Bytes element = popToMove(keys, list.get(), from);
                to.push(list.get(), element);
                keys.event(to.pushed);
                keys.changed(source);
                keys.notifyEvent(source, from.popped);
                return new Reply.Bulk(element);
            }
            // Reject a destination of the wrong type before popping anything.
            Optional<ListValue> other = keys.findToChange(target, ListValue.class);
            Bytes element = popToMove(keys, list.get(), from);
            keys.event(to.pushed);
            pushAll(keys, target, other, List.of(element), to);
            keys.event(from.popped);
            keys.changed(source);
            return new Reply.Bulk(element);
        };
    }

    /** Pops an element, and charges for the copy that pushing it again will make. */
    private static Bytes popToMove(Keyspace keys, ListValue list, End from) {
        Bytes element = from.pop(list);
        keys.chargeWork(element.length() / Value.BYTES_PER_WORK_UNIT);
        return element;
    }

    /** LMPOP, with its arguments starting at an index: pops from the first list that exists. */
    static Mutation popFromFirst(Args args, int from) {
        ArgReader reader = new ArgReader(args, from);
        List<Bytes> lists = reader.keysToPopFrom();
        End end = End.take(reader);
        long count = reader.popCount();
        return (keys, at) -> {
            for (Bytes key : lists) {
                Optional<ListValue> list = keys.findToChange(key, ListValue.class);
                if (list.isPresent()) {
                    Reply elements = popAll(keys, key, list.get(), end, count);
                    return new Reply.Array(List.of(new Reply.Bulk(key), elements));
                }
            }
            return Reply.NIL_ARRAY;
        };
    }

    private static Mutation pop(Args args, End end) {
        if (args.count() > 3) {
            throw new CommandException(Errors.wrongArity(args.textAt(0)));
        }
        Bytes key = args.bytesAt(1);
        if (args.count() == 2) {
            return (keys, at) -> {
                Optional<ListValue> list = keys.findToChange(key, ListValue.class);
                if (list.isEmpty()) {
                    return Reply.NIL;
                }
                Bytes element = end.pop(list.get());
                keys.changed(key);
                return new Reply.Bulk(element);
            };
        }
        long count = args.longAt(2, Errors.NOT_POSITIVE);
        if (count < 0) {
            throw new CommandException(Errors.NOT_POSITIVE);
        }
        return (keys, at) -> {
            Optional<ListValue> list = keys.findToChange(key, ListValue.class);
            if (list.isEmpty()) {
                return Reply.NIL_ARRAY;
            }
            return count == 0 ? Reply.EMPTY_ARRAY : popAll(keys, key, list.get(), end, count);
        };
    }

    private static Reply popAll(Keyspace keys, Bytes key, ListValue list, End end, long count) {
        long wanted = Math.min(count, list.size());
        MemberRemoval.checkPops(keys, wanted, false);
        List<Reply> elements = wanted > POPPED_SINGLY_MAX
                ? poppedAtOnce(keys, key, list, end, (int) wanted)
                : poppedSingly(list, end, (int) wanted);
        keys.event(end.popped);
        keys.changed(key);
        return new Reply.Array(elements);
    }

    private static List<Reply> poppedSingly(ListValue list, End end, int count) {
        List<Reply> elements = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            elements.add(new Reply.Bulk(end.pop(list)));
        }
        return elements;
    }

    private static List<Reply> poppedAtOnce(Keyspace keys, Bytes key, ListValue list, End end, int count) {
        long from = end == End.LEFT ? 0 : list.size() - count;
        List<Reply> elements = keys.prepareChange(key, count, () -> {
            List<Reply> range = new ReplyItems(count);
            list.forEach(from, from + count, element -> range.add(new Reply.Bulk(element)));
            return end == End.LEFT ? range : reversed(range);
        });
        list.trim(end == End.LEFT ? count : 0, end == End.LEFT ? list.size() : from);
        return elements;
    }

    private static List<Reply> reversed(List<Reply> items) {
        List<Reply> reversed = new ReplyItems(items.size());
        reversed.addAll(items.reversed());
        return reversed;
    }

    /**
     * The options of LPOS.
     *
     * @param limit COUNT; if empty, the first match is returned as a plain integer
     * @param maxLength MAXLEN, the number of elements to compare
     */
    private record LposOptions(long rank, Optional<Long> limit, long maxLength) {
        static LposOptions parse(Args args) {
            long rank = 1;
            Optional<Long> limit = Optional.empty();
            long maxLength = 0;
            ArgReader options = new ArgReader(args, 3);
            while (options.hasNext()) {
                if (options.take("RANK", 1)) {
                    rank = fromEitherEnd(options.nextLong());
                    if (rank == 0) {
                        throw new CommandException(RANK_ZERO);
                    }
                } else if (options.take("COUNT", 1)) {
                    limit = Optional.of(notNegative(options, NEGATIVE_COUNT));
                } else if (options.take("MAXLEN", 1)) {
                    maxLength = notNegative(options, NEGATIVE_MAXLEN);
                } else {
                    throw Errors.syntax();
                }
            }
            return new LposOptions(rank, limit.map(LposOptions::orAll), orAll(maxLength));
        }

        private static long notNegative(ArgReader options, Reply.Failure error) {
            long number = options.nextLong(error);
            if (number < 0) {
                throw new CommandException(error);
            }
            return number;
        }

        private static long orAll(long count) {
            return count == 0 ? Long.MAX_VALUE : count;
        }
    }

    private static Query positions(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes element = args.bytesAt(2);
        LposOptions positions = LposOptions.parse(args);
        return keys -> {
            List<Reply> found = new ArrayList<>();
            keys.find(key, ListValue.class).ifPresent(list -> {
                keys.chargeWork(Math.min(positions.maxLength(), list.size()));
                list.search(element, positions.rank(), positions.limit().orElse(1L), positions.maxLength(), index -> {
                    found.add(Reply.Int.of(index));
                    Reply.checkItems(found.size());
                });
            });
            if (positions.limit().isPresent()) {
                return new Reply.Array(found);
            }
            return found.isEmpty() ? Reply.NIL : found.getFirst();
        };
    }

    private static Mutation push(Args args, End end, boolean creates) {
        Bytes key = args.bytesAt(1);
        List<Bytes> elements = args.bytesFrom(2);
        return (keys, at) -> {
            Optional<ListValue> list = keys.findToChange(key, ListValue.class);
            if (list.isEmpty() && !creates) {
                return Reply.ZERO;
            }
            return Reply.Int.of(pushAll(keys, key, list, elements, end));
        };
    }

    /** Pushes to the list at a key, creating it if necessary, and returns its length. */
    static long pushAll(Keyspace keys, Bytes key, Optional<ListValue> old, List<Bytes> elements, End end) {
        ListValue list = old.orElseGet(ListValue::new);
        for (Bytes element : elements) {
            end.push(list, element);
        }
        keys.store(key, old, list);
        return list.size();
    }

    private static Query range(Args args) {
        Bytes key = args.bytesAt(1);
        long first = args.longAt(2);
        long last = args.longAt(3);
        return keys -> keys.find(key, ListValue.class)
                .<Reply>map(list -> {
                    long from = Math.max(0, fromHead(first, list.size()));
                    long to = Math.min(fromHead(last, list.size()), list.size() - 1) + 1;
                    if (from >= to) {
                        return Reply.EMPTY_ARRAY;
                    }
                    Reply.checkItems(to - from);
                    keys.chargeWork(to - from);
                    List<Reply> elements = new ReplyItems((int) (to - from));
                    list.forEach(from, to, element -> elements.add(new Reply.Bulk(element)));
                    return new Reply.Array(elements);
                })
                .orElse(Reply.EMPTY_ARRAY);
    }

    private static Mutation remove(Args args) {
        Bytes key = args.bytesAt(1);
        long count = fromEitherEnd(args.longAt(2));
        Bytes element = args.bytesAt(3);
        long limit = count == 0 ? Long.MAX_VALUE : Math.abs(count);
        return (keys, at) -> {
            Optional<ListValue> list = keys.findToChange(key, ListValue.class);
            if (list.isEmpty()) {
                return Reply.ZERO;
            }
            ListValue value = list.get();
            keys.chargeWork(value.size());
            long removed = value.apply(
                    keys.prepareChange(key, value.size(), () -> value.removalOf(element, limit, count < 0)));
            if (removed > 0) {
                keys.changed(key);
            }
            return Reply.Int.of(removed);
        };
    }

    private static Mutation set(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes index = args.bytesAt(2);
        Bytes element = args.bytesAt(3);
        return (keys, at) -> {
            ListValue list =
                    keys.findToChange(key, ListValue.class).orElseThrow(() -> new CommandException(Errors.NO_SUCH_KEY));
            // Redis checks the key first, so an invalid index is no error if the key is missing.
            long position = fromHead(longOf(index), list.size());
            if (position < 0 || position >= list.size()) {
                throw new CommandException(Errors.OUT_OF_RANGE);
            }
            list.set(position, element);
            keys.changed(key);
            return Reply.OK;
        };
    }

    private static Mutation trim(Args args) {
        Bytes key = args.bytesAt(1);
        long first = args.longAt(2);
        long last = args.longAt(3);
        return (keys, at) -> {
            keys.findToChange(key, ListValue.class).ifPresent(list -> {
                long from = Math.max(0, fromHead(first, list.size()));
                list.trim(from, Math.min(fromHead(last, list.size()), list.size() - 1) + 1);
                keys.changed(key);
            });
            return Reply.OK;
        };
    }

    /** Validates a number that counts from the tail if negative. Rejects the minimum long, which cannot be negated. */
    private static long fromEitherEnd(long number) {
        if (number == Long.MIN_VALUE) {
            throw new CommandException(Errors.NOT_NEGATABLE);
        }
        return number;
    }

    /** Converts a possibly negative index to one from the head. The result is negative if it is before the head. */
    private static long fromHead(long index, long size) {
        return index < 0 ? index + size : index;
    }

    private static long longOf(Bytes word) {
        return Numbers.parseLong(word.array(), word.offset(), word.length(), Errors.NOT_AN_INTEGER);
    }
}
