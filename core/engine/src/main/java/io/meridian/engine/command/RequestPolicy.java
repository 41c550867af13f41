// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

import io.meridian.engine.Args;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Numbers;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import java.util.function.IntConsumer;

/**
 * How a command runs in a database whose keys are in several groups, and how the replies are merged.
 *
 * <p>It combines Redis' command tips {@code request_policy} and {@code response_policy}.
 */
public enum RequestPolicy {
    /** Runs on the one group that has all its keys, or on the main group if it has no keys. */
    ONE,
    /** All arguments are keys; each group runs its share, and the replies are merged in key order: MGET. */
    KEYS_IN_ORDER,
    /** Split by key as above, and the integer replies are summed: DEL. */
    KEYS_SUM,
    /** Runs on all groups, and the integer replies are summed: DBSIZE. */
    ALL_SUM,
    /** Runs on all groups, and the arrays are concatenated: KEYS. */
    ALL_JOINED,
    /** Runs on all groups, which return the same reply: FLUSHALL. */
    ALL_SAME,
    /** Runs on all groups, and the arrays are combined by logical AND: SCRIPT EXISTS. */
    ALL_AND,
    /** Runs on all groups, and one non-nil reply is returned: RANDOMKEY. */
    ALL_ANY,
    /** Runs on one group after another, following the cursor: SCAN. */
    SEQUENTIAL,
    /** Not supported. */
    UNSUPPORTED;

    /** Whether the command covers the whole keyspace, and so every group of the database. */
    public boolean coversAllKeys() {
        return this != ONE && this != KEYS_IN_ORDER && this != KEYS_SUM;
    }

    /** Marks a command as sent to every group of a layout; see {@link #isServed}. */
    public static void markSentToAll(Args line, Layout layout) {
        line.attach(Numbers.format(layout.generation()));
    }

    /** The layout generation that {@link #markSentToAll} attached; -1 if the command was sent to one group only. */
    static long generationOf(Args line) {
        return line.attached().isEmpty() ? -1 : Numbers.asLong(line.attached()).orElse(-1);
    }

    /** Calls the action with the index of each key that affects routing; channels do not. */
    public static void forEachKey(Spec spec, Args line, IntConsumer keyAt) {
        for (KeySpec keys : spec.keys()) {
            if (!keys.flags().contains(KeyFlag.NOT_KEY)) {
                keys.forEach(line, keyAt);
            }
        }
    }

    /**
     * Whether a group that owns only part of a database may run a command.
     *
     * <p>A whole-keyspace command must come from a node that knows the current layout; otherwise its reply would
     * silently miss the other groups.
     */
    public static boolean isServed(KeyOwnership partial, Spec spec, Args line) {
        if (!partial.servesAny() || Permissions.optionThatReadsAll(spec, line).isPresent()) {
            return false;
        }
        if (spec.has(Flag.USES_HIDDEN_KEYS)) {
            return partial.isMain();
        }
        if (spec.requestPolicy().coversAllKeys()) {
            return spec.requestPolicy() != UNSUPPORTED
                    && generationOf(line) >= partial.next().generation();
        }
        boolean[] servesAll = {true};
        forEachKey(spec, line, at -> servesAll[0] &= partial.serves(line.bytesAt(at)));
        return servesAll[0];
    }

    /** Wraps the parser of a whole-keyspace read so that its query makes the check of {@link #isServed}. */
    static Command.Parser<Command.Query> checking(Command.Parser<Command.Query> parser) {
        return line -> {
            Command.Query query = parser.parse(line);
            long generation = generationOf(line);
            return keys -> {
                KeyOwnership partial = keys.partialOwnership();
                if (partial != null && generation < partial.next().generation()) {
                    throw new CommandException(Errors.KEYS_MOVING);
                }
                return query.on(keys);
            };
        };
    }
}
