// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.connection;

import static io.meridian.engine.command.Family.TRANSACTIONS;
import static io.meridian.engine.command.Flag.ALLOW_BUSY;
import static io.meridian.engine.command.Flag.ENDS_TRANSACTION;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.Flag.FRAMES_TRANSACTION;
import static io.meridian.engine.command.Flag.LOADING;
import static io.meridian.engine.command.Flag.NEEDS_CONNECTION;
import static io.meridian.engine.command.Flag.NOSCRIPT;
import static io.meridian.engine.command.Flag.RUNS_IN_MULTI;
import static io.meridian.engine.command.Flag.SKIP_SLOWLOG;
import static io.meridian.engine.command.Flag.STALE;
import static io.meridian.engine.command.Flag.UNORDERED;
import static io.meridian.engine.command.Flag.WATCHES;
import static io.meridian.engine.command.KeyFlag.RO;
import static io.meridian.engine.command.KeySpec.keys;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.Response;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Exchange;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Session;
import java.util.ArrayList;
import java.util.List;

/** The transaction commands. The session queues the commands, and the group applies them in one log entry. */
public final class TransactionCommands {
    private static final Flag[] UNWATCH = {NEEDS_CONNECTION, NOSCRIPT, LOADING, STALE, FAST, ALLOW_BUSY};
    private static final Flag[] MULTI_OR_DISCARD = {
        NEEDS_CONNECTION, NOSCRIPT, LOADING, STALE, FAST, ALLOW_BUSY, RUNS_IN_MULTI, UNORDERED, FRAMES_TRANSACTION
    };
    private static final Flag[] WATCH = {
        NEEDS_CONNECTION, NOSCRIPT, LOADING, STALE, FAST, ALLOW_BUSY, RUNS_IN_MULTI, WATCHES
    };
    private static final Flag[] EXEC = {
        NEEDS_CONNECTION, NOSCRIPT, LOADING, STALE, SKIP_SLOWLOG, RUNS_IN_MULTI, ENDS_TRANSACTION
    };

    public static final List<Command> ALL = List.of(
            TRANSACTIONS.local("MULTI", 1, "1.2.0", _ -> TransactionCommands::multi, MULTI_OR_DISCARD),
            TRANSACTIONS.local("EXEC", 1, "1.2.0", _ -> TransactionCommands::exec, EXEC),
            TRANSACTIONS.local("DISCARD", 1, "2.0.0", _ -> TransactionCommands::discard, MULTI_OR_DISCARD),
            TRANSACTIONS.local("WATCH", -2, keys(1, -1, 1, RO), "2.2.0", TransactionCommands::watch, WATCH),
            TRANSACTIONS.local("UNWATCH", 1, "2.2.0", _ -> TransactionCommands::unwatch, UNWATCH));

    private TransactionCommands() {}

    private static Reply multi(Session session) {
        return session.transactions().begin();
    }

    private static Response exec(Session session) {
        return session.transactions().exec();
    }

    private static Reply discard(Session session) {
        return session.transactions().discard();
    }

    private static Reply unwatch(Session session) {
        return session.transactions().unwatch();
    }

    private static Exchange watch(Args args) {
        List<Bytes> keys = new ArrayList<>(args.count() - 1);
        for (int i = 1; i < args.count(); i++) {
            // Copied because watched keys outlive the command's buffer.
            keys.add(args.bytesAt(i).copy());
        }
        return session -> session.transactions().watch(keys);
    }
}
