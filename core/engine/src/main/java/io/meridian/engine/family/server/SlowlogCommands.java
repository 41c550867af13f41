// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.server;

import static io.meridian.engine.command.Family.SERVER;
import static io.meridian.engine.command.Flag.ADMIN;
import static io.meridian.engine.command.Flag.AUDITED;
import static io.meridian.engine.command.Flag.LOADING;
import static io.meridian.engine.command.Flag.NEEDS_CONNECTION;
import static io.meridian.engine.command.Flag.NOSCRIPT;
import static io.meridian.engine.command.Flag.STALE;

import io.meridian.engine.Args;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Exchange;
import io.meridian.engine.command.CommandDiagnostics.SlowCommand;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Help;
import io.meridian.engine.command.Session;
import java.util.List;

/** MONITOR and SLOWLOG. */
public final class SlowlogCommands {
    private static final Flag[] LOG = {ADMIN, LOADING, STALE};

    public static final List<Command> ALL = List.of(
            SERVER.local(
                    "MONITOR",
                    1,
                    "1.0.0",
                    _ -> session -> session.diagnostics().monitor(),
                    NEEDS_CONNECTION,
                    ADMIN,
                    AUDITED,
                    NOSCRIPT,
                    LOADING,
                    STALE),
            SERVER.container("SLOWLOG", "2.2.12"),
            SERVER.local("SLOWLOG|GET", -2, "2.2.12", SlowlogCommands::get, LOG),
            SERVER.local("SLOWLOG|LEN", 2, "2.2.12", _ -> SlowlogCommands::length, LOG),
            SERVER.local("SLOWLOG|RESET", 2, "2.2.12", _ -> SlowlogCommands::reset, ADMIN, LOADING, STALE, AUDITED),
            SERVER.local("SLOWLOG|HELP", 2, "6.2.0", _ -> _ -> help(), LOADING, STALE));

    private static final int DEFAULT_COUNT = 10;
    private static final Reply.Failure BAD_COUNT = new Reply.Failure("ERR count should be greater than or equal to -1");

    private SlowlogCommands() {}

    private static Exchange get(Args args) {
        if (args.count() > 3) {
            throw Errors.subcommandSyntax(args);
        }
        long count = args.count() == 3 ? args.longAt(2, BAD_COUNT) : DEFAULT_COUNT;
        if (count < -1) {
            throw new CommandException(BAD_COUNT);
        }
        return session -> new Reply.Array(session.diagnostics().slowCommands().stream()
                .limit(count == -1 ? Long.MAX_VALUE : count)
                .map(SlowlogCommands::entry)
                .toList());
    }

    private static Reply entry(SlowCommand slow) {
        return new Reply.Array(List.of(
                Reply.Int.of(slow.id()),
                Reply.Int.of(slow.epochSeconds()),
                Reply.Int.of(slow.micros()),
                new Reply.Array(slow.args().stream().<Reply>map(Reply.Bulk::new).toList()),
                Reply.Bulk.of(slow.address()),
                Reply.Bulk.of(slow.clientName())));
    }

    private static Reply length(Session session) {
        return Reply.Int.of(session.diagnostics().slowCommands().size());
    }

    private static Reply reset(Session session) {
        session.diagnostics().resetSlowLog();
        return Reply.OK;
    }

    private static Reply help() {
        return Help.of(
                "SLOWLOG",
                "GET [<count>]",
                "    Return the newest slow commands (default 10, -1 for all). Each has an ID, a " + "Unix time,",
                "    a duration in microseconds, the arguments, and the client's address and name.",
                "LEN",
                "    Return the number of entries in the slow log.",
                "RESET",
                "    Clear the slow log.");
    }
}
