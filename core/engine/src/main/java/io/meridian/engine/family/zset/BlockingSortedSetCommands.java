// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.zset;

import static io.meridian.engine.command.Family.SORTED_SET;
import static io.meridian.engine.command.Flag.BLOCKING;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.KeyFlag.ACCESS;
import static io.meridian.engine.command.KeyFlag.DELETE;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeySpec.counted;
import static io.meridian.engine.command.KeySpec.keys;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Blocking;
import io.meridian.engine.command.Blocking.Availability;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.option.Timeout;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The blocking sorted set commands. */
public final class BlockingSortedSetCommands {
    private static final Availability MEMBERS = Availability.elementsOf(SortedSetValue.class, SortedSetValue::size);

    public static final List<Command> ALL = List.of(
            SORTED_SET
                    .write(
                            "BZMPOP",
                            -5,
                            counted(2, RW, ACCESS, DELETE),
                            "7.0.0",
                            BlockingSortedSetCommands::popMany,
                            BLOCKING)
                    .blocking(args -> Blocking.forWrite(args, 1, new ArgReader(args, 2).keysToPopFrom(), MEMBERS)),
            pop("BZPOPMAX", false),
            pop("BZPOPMIN", true));

    private BlockingSortedSetCommands() {}

    private static Command pop(String name, boolean isLowest) {
        return SORTED_SET
                .write(
                        name,
                        -3,
                        keys(1, -2, 1, RW, ACCESS, DELETE),
                        "5.0.0",
                        args -> pop(args, isLowest),
                        FAST,
                        BLOCKING)
                .blocking(args -> Blocking.forWrite(args, args.count() - 1, Blocking.keysBeforeTimeout(args), MEMBERS));
    }

    private static Mutation pop(Args args, boolean isLowest) {
        List<Bytes> sets = Blocking.keysBeforeTimeout(args);
        var _ = Timeout.secondsAt(args, args.count() - 1);
        return (keys, at) -> {
            for (Bytes key : sets) {
                Optional<SortedSetValue> set = keys.findToChange(key, SortedSetValue.class);
                if (set.isPresent()) {
                    List<Reply> reply = new ArrayList<>(List.of(new Reply.Bulk(key)));
                    reply.addAll(SortedSetCommands.popped(keys, key, set.get(), isLowest, 1));
                    return new Reply.Array(reply);
                }
            }
            return Reply.NIL_ARRAY;
        };
    }

    private static Mutation popMany(Args args) {
        var _ = Timeout.secondsAt(args, 1);
        return SortedSetCommands.popFromFirst(args, 2);
    }
}
