// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.list;

import static io.meridian.engine.command.Family.LIST;
import static io.meridian.engine.command.Flag.BLOCKING;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.KeyFlag.ACCESS;
import static io.meridian.engine.command.KeyFlag.DELETE;
import static io.meridian.engine.command.KeyFlag.INSERT;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeySpec.and;
import static io.meridian.engine.command.KeySpec.counted;
import static io.meridian.engine.command.KeySpec.key;
import static io.meridian.engine.command.KeySpec.keys;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Blocking;
import io.meridian.engine.command.Blocking.Availability;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.family.list.ListCommands.End;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.option.Timeout;
import java.util.List;
import java.util.Optional;

/** The blocking list commands. */
public final class BlockingListCommands {
    private static final Availability ELEMENTS = Availability.elementsOf(ListValue.class, ListValue::size);
    private static final List<KeySpec> FROM_AND_TO = and(key(1, RW, ACCESS, DELETE), key(2, RW, INSERT));

    public static final List<Command> ALL = List.of(
            LIST.write("BLMOVE", 6, FROM_AND_TO, "6.2.0", BlockingListCommands::move, DENYOOM, BLOCKING)
                    .blocking(args -> Blocking.forWrite(args, 5, List.of(args.bytesAt(1)), ELEMENTS)),
            LIST.write("BLMOVEM", -6, FROM_AND_TO, "8.10.0", BlockingListCommands::moveMany, DENYOOM, BLOCKING)
                    .blocking(BlockingListCommands::blockingForMany),
            LIST.write("BLMPOP", -5, counted(2, RW, ACCESS, DELETE), "7.0.0", BlockingListCommands::popMany, BLOCKING)
                    .blocking(args -> Blocking.forWrite(args, 1, new ArgReader(args, 2).keysToPopFrom(), ELEMENTS)),
            pop("BLPOP", End.LEFT),
            pop("BRPOP", End.RIGHT),
            LIST.write("BRPOPLPUSH", 4, FROM_AND_TO, "2.2.0", BlockingListCommands::popAndPush, DENYOOM, BLOCKING)
                    .blocking(args -> Blocking.forWrite(args, 3, List.of(args.bytesAt(1)), ELEMENTS)));

    private BlockingListCommands() {}

    private static Command pop(String name, End end) {
        return LIST.write(name, -3, keys(1, -2, 1, RW, ACCESS, DELETE), "2.0.0", args -> pop(args, end), BLOCKING)
                .withEvent(end.popped)
                .blocking(
                        args -> Blocking.forWrite(args, args.count() - 1, Blocking.keysBeforeTimeout(args), ELEMENTS));
    }

    private static Mutation pop(Args args, End end) {
        List<Bytes> lists = Blocking.keysBeforeTimeout(args);
        var _ = Timeout.secondsAt(args, args.count() - 1);
        return (keys, at) -> {
            for (Bytes key : lists) {
                Optional<ListValue> list = keys.findToChange(key, ListValue.class);
                if (list.isPresent()) {
                    Bytes element = end.pop(list.get());
                    keys.changed(key);
                    return new Reply.Array(List.of(new Reply.Bulk(key), new Reply.Bulk(element)));
                }
            }
            return Reply.NIL_ARRAY;
        };
    }

    private static Mutation move(Args args) {
        ArgReader ends = new ArgReader(args, 3);
        End from = End.take(ends);
        End to = End.take(ends);
        var _ = Timeout.secondsAt(args, 5);
        return ListCommands.move(args, from, to);
    }

    private static Mutation moveMany(Args args) {
        var _ = Timeout.secondsAt(args, 5);
        return MultipleMove.parse(args, 6).asMutation();
    }

    private static Optional<Blocking> blockingForMany(Args args) {
        MultipleMove move = MultipleMove.parse(args, 6);
        Availability offer = move.isExact() ? inBatchesOf(move.count()) : ELEMENTS;
        return Blocking.forWrite(args, 5, List.of(args.bytesAt(1)), offer);
    }

    /** An offer for blocked clients that each take exactly this many elements or none. */
    private static Availability inBatchesOf(long count) {
        return new Availability(ELEMENTS.kind() + " by " + count, (keys, key, isFirst) -> {
            long elements = ELEMENTS.count().of(keys, key, isFirst);
            return elements == Availability.ALL_CLIENTS ? elements : elements / count;
        });
    }

    private static Mutation popAndPush(Args args) {
        var _ = Timeout.secondsAt(args, 3);
        return ListCommands.move(args, End.RIGHT, End.LEFT);
    }

    private static Mutation popMany(Args args) {
        var _ = Timeout.secondsAt(args, 1);
        return ListCommands.popFromFirst(args, 2);
    }
}
