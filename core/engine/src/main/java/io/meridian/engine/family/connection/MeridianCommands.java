// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.connection;

import static io.meridian.engine.command.Family.MERIDIAN;
import static io.meridian.engine.command.Flag.ADMIN;
import static io.meridian.engine.command.Flag.DIAGNOSTIC;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.Flag.FROM_NODES;
import static io.meridian.engine.command.Flag.LOADING;
import static io.meridian.engine.command.Flag.NEEDS_CONNECTION;
import static io.meridian.engine.command.Flag.NOSCRIPT;
import static io.meridian.engine.command.Flag.NO_MULTI;
import static io.meridian.engine.command.Flag.RUNS_IN_MULTI;
import static io.meridian.engine.command.Flag.STALE;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.Response;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Exchange;
import io.meridian.engine.command.DatabaseCounts;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Help;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.command.Replay;
import io.meridian.engine.command.Session;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.Timeout;
import java.util.ArrayList;
import java.util.List;

/** Meridian's own commands: read consistency, session tokens, digests and usage statistics. */
public final class MeridianCommands {
    // A Meridian version, because no Redis version has these commands.
    private static final String SINCE = "0.1.0";

    private static final Flag[] IMMEDIATE = {NEEDS_CONNECTION, NOSCRIPT, STALE, FAST};
    private static final Flag[] MAY_WAIT = {NEEDS_CONNECTION, NOSCRIPT, NO_MULTI};
    private static final Flag[] DIGEST = {NEEDS_CONNECTION, ADMIN, NOSCRIPT, NO_MULTI, DIAGNOSTIC};
    private static final Flag[] USERS = {NEEDS_CONNECTION, ADMIN, NOSCRIPT, NO_MULTI};
    private static final Flag[] IDEMPOTENT = {NEEDS_CONNECTION, ADMIN, NOSCRIPT, RUNS_IN_MULTI};
    private static final Flag[] INTERNAL = {FROM_NODES, ADMIN, NOSCRIPT, NO_MULTI, STALE};

    public static final List<Command> ALL = List.of(
            MERIDIAN.container("MERIDIAN", SINCE, NEEDS_CONNECTION),
            MERIDIAN.local("MERIDIAN|CONSISTENCY", -2, SINCE, MeridianCommands::consistency, IMMEDIATE),
            MERIDIAN.local("MERIDIAN|TOKEN", 2, SINCE, _ -> MeridianCommands::token, IMMEDIATE),
            MERIDIAN.local("MERIDIAN|SYNC", -3, SINCE, MeridianCommands::sync, MAY_WAIT),
            MERIDIAN.local("MERIDIAN|LAST", 2, SINCE, _ -> MeridianCommands::last, IMMEDIATE),
            MERIDIAN.local("MERIDIAN|IDEMPOTENT", 4, "0.2.0", MeridianCommands::idempotent, IDEMPOTENT)
                    .atLevel(2),
            MERIDIAN.local("MERIDIAN|DIGEST", 2, SINCE, _ -> MeridianCommands::digest, DIGEST),
            MERIDIAN.read("MERIDIAN|USERS", 2, KeySpec.NONE, SINCE, _ -> MeridianCommands::users, USERS),
            MERIDIAN.write("MERIDIAN|REFUSE", 3, KeySpec.NONE, "0.3.0", MeridianCommands::refuse, INTERNAL)
                    .onReplay(Replay.IGNORED)
                    .atLevel(FeatureLevels.LEVEL_3),
            UsageCommands.USAGE,
            UsageCommands.USED,
            UsageCommands.USAGE_OF,
            MERIDIAN.read(
                            "MERIDIAN|COUNTS",
                            2,
                            KeySpec.NONE,
                            "0.4.0",
                            _ -> keys -> DatabaseCounts.of(keys).toReply(),
                            INTERNAL)
                    .atLevel(FeatureLevels.LEVEL_4),
            MERIDIAN.local("MERIDIAN|HELP", 2, SINCE, _ -> _ -> help(), NEEDS_CONNECTION, LOADING, STALE));

    private MeridianCommands() {}

    /** MERIDIAN REFUSE error. See {@code CommandBatch.refusing}. */
    private static Command.Mutation refuse(Args args) {
        Reply failure = new Reply.Failure(args.bytesAt(2).copy());
        return (_, _) -> failure;
    }

    private static Response digest(Session session) {
        return session.host().digests(session.client().databaseId());
    }

    private static Reply token(Session session) {
        return session.consistencyControl().token();
    }

    /** The database's ACL users, for nodes whose own replica cannot provide them yet. */
    private static Reply users(KeyspaceView keys) {
        return new Reply.Bulk(keys.users().encoded());
    }

    private static Reply last(Session session) {
        return session.consistencyControl().last();
    }

    private static Exchange idempotent(Args args) {
        Bytes key = args.bytesAt(2).copy();
        long content = args.longAt(3);
        return session -> session.transactions().idempotent(key, content);
    }

    private static Exchange consistency(Args args) {
        List<Bytes> arguments = new ArrayList<>();
        for (int i = 2; i < args.count(); i++) {
            arguments.add(args.bytesAt(i));
        }
        return session -> session.consistencyControl().consistency(arguments);
    }

    private static Exchange sync(Args args) {
        if (args.count() > 4) {
            throw new CommandException(Errors.wrongArity("MERIDIAN|SYNC"));
        }
        Bytes token = args.bytesAt(2).copy();
        long timeoutMillis = args.count() == 4 ? Timeout.millisAt(args, 3) : 0;
        return session -> session.consistencyControl().sync(token, timeoutMillis);
    }

    private static Reply help() {
        return Help.of(
                "MERIDIAN",
                "CONSISTENCY [<level>]",
                "    Get or set this connection's read consistency: eventual, session, region, bounded <ms> "
                        + "or linearizable.",
                "TOKEN",
                "    Return a session token that covers this connection's writes and reads so far.",
                "SYNC <token> [<timeout-ms>]",
                "    Adopt a session token, and wait until this node has caught up with it.",
                "LAST",
                "    Describe the last read: region, node, consistency level, index, staleness and " + "group.",
                "DIGEST",
                "    For each group on this node, return its applied index and the digest of this " + "database.",
                "IDEMPOTENT <key> <hash>",
                "    After MULTI: give the transaction an Idempotency-Key. Used in lost-write files.",
                "IMPORT-BEGIN <id> EMPTY|FLUSH|MERGE",
                "    Start an import. 'meridian admin import' sends this subcommand and the next two.",
                "IMPORT <id> <before> <lines>",
                "    Apply the import's next commands, if exactly <before> commands have been " + "applied.",
                "IMPORT-END <id>",
                "    Finish the import. Expired keys are deleted again from then on.",
                "USAGE [<days>]",
                "    Return this database's daily usage on all nodes, newest day first.",
                "USERS",
                "    Return this database's ACL changes in the encoding that nodes exchange.");
    }
}
