// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.generic;

import static io.meridian.engine.command.Family.GENERIC;
import static io.meridian.engine.command.Flag.LOADING;
import static io.meridian.engine.command.Flag.STALE;
import static io.meridian.engine.command.KeyFlag.RO;
import static io.meridian.engine.command.KeySpec.key;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Exchange;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.Help;
import io.meridian.engine.eviction.KeyAccess;
import io.meridian.engine.value.Value;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The OBJECT subcommands, which inspect how a value is stored. */
public final class ObjectCommands {
    public static final List<Command> ALL = List.of(
            GENERIC.container("OBJECT", "2.2.3"),
            GENERIC.read("OBJECT|ENCODING", 3, key(2, RO), "2.2.3", ObjectCommands::encoding),
            GENERIC.read("OBJECT|REFCOUNT", 3, key(2, RO), "2.2.3", ObjectCommands::refcount),
            GENERIC.read("OBJECT|FREQ", 3, key(2, RO), "4.0.0", ObjectCommands::freq),
            GENERIC.read("OBJECT|IDLETIME", 3, key(2, RO), "2.2.3", ObjectCommands::idletime),
            GENERIC.local("OBJECT|HELP", 2, "6.2.0", ObjectCommands::objectHelp, LOADING, STALE));

    private static final Reply.Failure NO_FREQUENCY = new Reply.Failure(
            "ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note that when switching"
                    + " between policies at runtime LRU and LFU data will take some time to adjust.");

    private static final Reply.Failure NO_IDLE_TIME = new Reply.Failure(
            "ERR An LFU maxmemory policy is selected, idle time not tracked. Please note that when switching between"
                    + " policies at runtime LRU and LFU data will take some time to adjust.");

    private ObjectCommands() {}

    private static Query encoding(Args args) {
        Bytes key = args.bytesAt(2);
        return keys -> {
            Optional<Value> value = keys.peek(key);
            keys.chargeWork(value.map(Value::encodingWorkUnits).orElse(0L));
            return value.<Reply>map(some -> Reply.Bulk.of(some.encodingName())).orElse(Reply.NIL);
        };
    }

    /** OBJECT REFCOUNT, which is always 1: values are never shared, not even small integers. */
    private static Query refcount(Args args) {
        Bytes key = args.bytesAt(2);
        return keys -> keys.exists(key) ? Reply.ONE : Reply.NIL;
    }

    private static Query freq(Args args) {
        return ofUse(args, use -> {
            if (!use.isCounted()) {
                throw new CommandException(NO_FREQUENCY);
            }
            return Reply.Int.of(use.frequency());
        });
    }

    private static Query idletime(Args args) {
        return ofUse(args, use -> {
            if (use.isCounted()) {
                throw new CommandException(NO_IDLE_TIME);
            }
            return Reply.Int.of(use.idleSeconds());
        });
    }

    private static Query ofUse(Args args, Function<KeyAccess, Reply> answer) {
        Bytes key = args.bytesAt(2);
        return keys -> keys.accessOf(key).map(answer).orElse(Reply.NIL);
    }

    private static Exchange objectHelp(Args args) {
        return session -> Help.of(
                "OBJECT",
                "ENCODING <key>",
                "    Return the name of the value's encoding.",
                "FREQ <key>",
                "    Return the key's approximate access frequency on this node. Needs an LFU policy.",
                "IDLETIME <key>",
                "    Return the seconds since the key was last accessed on this node.",
                "REFCOUNT <key>",
                "    Return the value's reference count, which is always 1.");
    }
}
