// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.generic;

import static io.meridian.engine.command.Family.GENERIC;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeyFlag.UPDATE;
import static io.meridian.engine.command.KeySpec.key;
import static io.meridian.engine.keyspace.KeyspaceView.NEVER;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.option.ExpiryCondition;
import io.meridian.engine.option.ExpiryOption;
import java.util.List;

/** The key expiry commands: EXPIRE, TTL, PERSIST and their variants. */
public final class ExpiryCommands {
    public static final List<Command> ALL = List.of(
            GENERIC.write("EXPIRE", -3, key(1, RW, UPDATE), "1.0.0", args -> expire(args, "EXPIRE", true, false), FAST),
            GENERIC.write(
                    "PEXPIRE", -3, key(1, RW, UPDATE), "2.6.0", args -> expire(args, "PEXPIRE", false, false), FAST),
            GENERIC.write(
                    "EXPIREAT", -3, key(1, RW, UPDATE), "1.2.0", args -> expire(args, "EXPIREAT", true, true), FAST),
            GENERIC.write(
                    "PEXPIREAT", -3, key(1, RW, UPDATE), "2.6.0", args -> expire(args, "PEXPIREAT", false, true), FAST),
            GENERIC.write("PERSIST", 2, key(1, RW, UPDATE), "2.2.0", ExpiryCommands::persist, FAST),
            GENERIC.read("TTL", 2, key(1), "1.0.0", args -> remaining(args, true, false), FAST),
            GENERIC.read("PTTL", 2, key(1), "2.6.0", args -> remaining(args, false, false), FAST),
            GENERIC.read("EXPIRETIME", 2, key(1), "7.0.0", args -> remaining(args, true, true), FAST),
            GENERIC.read("PEXPIRETIME", 2, key(1), "7.0.0", args -> remaining(args, false, true), FAST));

    private static final long MILLIS = 1000;
    private static final Reply.Int NO_KEY = new Reply.Int(-2);
    private static final Reply.Int NO_EXPIRY = new Reply.Int(-1);

    private ExpiryCommands() {}

    private static Mutation expire(Args args, String command, boolean inSeconds, boolean isAbsolute) {
        Bytes key = args.bytesAt(1);
        ExpiryCondition condition = ExpiryCondition.takeAll(new ArgReader(args, 3));
        ExpiryOption option = new ExpiryOption(inSeconds, isAbsolute, args.bytesAt(2));
        // The amount may be negative, which expires the key immediately.
        long amountMillis = option.amountMillis(option.number(), command);
        return (keys, at) -> {
            long expiry = option.expiryMillis(amountMillis, keys, command);
            var current = keys.expiryOf(key);
            if (current.isEmpty() || !condition.allows(current.getAsLong(), expiry)) {
                return Reply.ZERO;
            }
            keys.expire(key, expiry);
            return Reply.ONE;
        };
    }

    private static Mutation persist(Args args) {
        Bytes key = args.bytesAt(1);
        return (keys, at) -> {
            if (keys.expiryOf(key).orElse(NEVER) == NEVER) {
                return Reply.ZERO;
            }
            keys.expire(key, NEVER);
            return Reply.ONE;
        };
    }

    private static Query remaining(Args args, boolean inSeconds, boolean isAbsolute) {
        Bytes key = args.bytesAt(1);
        return keys -> {
            var expiry = keys.expiryOf(key);
            if (expiry.isEmpty()) {
                return NO_KEY;
            }
            if (expiry.getAsLong() == NEVER) {
                return NO_EXPIRY;
            }
            long unixMillis = ExpiryOption.unixMillis(expiry.getAsLong(), keys);
            long millis = isAbsolute ? unixMillis : Math.max(0, unixMillis - (keys.nowMillis() - keys.aheadMillis()));
            // Round to the nearest second as Redis does, without an addition that could overflow.
            return new Reply.Int(inSeconds ? millis / MILLIS + (millis % MILLIS >= MILLIS / 2 ? 1 : 0) : millis);
        };
    }
}
