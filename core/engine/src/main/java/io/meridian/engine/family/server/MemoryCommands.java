// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.server;

import static io.meridian.engine.command.Family.SERVER;
import static io.meridian.engine.command.Flag.LOADING;
import static io.meridian.engine.command.Flag.STALE;
import static io.meridian.engine.command.KeyFlag.RO;
import static io.meridian.engine.command.KeySpec.key;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.Response;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.DatabaseCounts;
import io.meridian.engine.command.Help;
import io.meridian.engine.command.Session;
import io.meridian.engine.option.ArgReader;
import java.util.List;
import java.util.OptionalLong;

/** The MEMORY subcommands: memory usage of keys and of the node. */
public final class MemoryCommands {
    public static final List<Command> ALL = List.of(
            SERVER.container("MEMORY", "4.0.0"),
            SERVER.read("MEMORY|USAGE", -3, key(2, RO), "4.0.0", MemoryCommands::usage),
            SERVER.local("MEMORY|STATS", 2, "4.0.0", _ -> MemoryCommands::stats),
            SERVER.local("MEMORY|DOCTOR", 2, "4.0.0", _ -> MemoryCommands::advice),
            SERVER.local("MEMORY|MALLOC-STATS", 2, "4.0.0", _ -> MemoryCommands::allocatorStats),
            // A no-op: the JVM releases memory on its own, and one client must not force a collection on all others.
            SERVER.local("MEMORY|PURGE", 2, "4.0.0", _ -> _ -> Reply.OK),
            SERVER.local("MEMORY|HELP", 2, "4.0.0", _ -> _ -> help(), LOADING, STALE));

    private MemoryCommands() {}

    /** MEMORY USAGE. SAMPLES is validated but unused, because the keyspace tracks each key's size. */
    private static Query usage(Args args) {
        Bytes key = args.bytesAt(2);
        ArgReader options = new ArgReader(args, 3);
        while (options.hasNext()) {
            if (!options.take("SAMPLES", 1) || options.nextLong() < 0) {
                throw Errors.syntax();
            }
        }
        return keys -> {
            OptionalLong bytes = keys.memoryOf(key);
            return bytes.isPresent() ? Reply.Int.of(bytes.getAsLong()) : Reply.NIL;
        };
    }

    private static Response stats(Session session) {
        return session.withCounts(counts ->
                counts.map(known -> session.host().memoryStats(session, known)).orElse(DatabaseCounts.UNKNOWN));
    }

    private static Response advice(Session session) {
        return session.withCounts(counts -> counts.map(
                        known -> text(session.host().memoryAdvice(session, known)))
                .orElse(DatabaseCounts.UNKNOWN));
    }

    private static Reply allocatorStats(Session session) {
        return text(session.host().allocatorStats(session));
    }

    private static Reply text(String lines) {
        return new Reply.Verbatim("txt", Bytes.of(lines));
    }

    private static Reply help() {
        return Help.of(
                "MEMORY",
                "DOCTOR",
                "    Report memory problems on this node, with advice.",
                "MALLOC-STATS",
                "    Return the JVM's memory statistics.",
                "PURGE",
                "    No effect: the JVM releases memory on its own.",
                "STATS",
                "    Return a breakdown of this node's memory usage.",
                "USAGE <key> [SAMPLES <count>]",
                "    Return the approximate size of a key and its value, in bytes.");
    }
}
