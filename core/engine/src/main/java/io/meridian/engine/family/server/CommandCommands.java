// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.server;

import static io.meridian.engine.command.Family.SERVER;
import static io.meridian.engine.command.Flag.LOADING;
import static io.meridian.engine.command.Flag.STALE;
import static io.meridian.engine.command.Flag.UNORDERED;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Glob;
import io.meridian.engine.Recomputed;
import io.meridian.engine.Reply;
import io.meridian.engine.command.AclCategory;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Exchange;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Help;
import io.meridian.engine.command.KeyFlag;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.command.Session;
import io.meridian.engine.command.Spec;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The COMMAND subcommands, which describe commands and extract their keys. */
public final class CommandCommands {
    public static final List<Command> ALL = Stream.of(
                    SERVER.local("COMMAND", -1, "2.8.13", _ -> CommandCommands::all, LOADING, STALE, UNORDERED),
                    SERVER.local("COMMAND|COUNT", 2, "2.8.13", _ -> CommandCommands::count, LOADING, STALE),
                    SERVER.local("COMMAND|INFO", -2, "2.8.13", CommandCommands::info, LOADING, STALE),
                    SERVER.local("COMMAND|DOCS", -2, "7.0.0", CommandCommands::docs, LOADING, STALE, UNORDERED),
                    SERVER.local("COMMAND|LIST", -2, "7.0.0", CommandCommands::list, LOADING, STALE),
                    SERVER.local("COMMAND|GETKEYS", -3, "2.8.13", args -> keys(args, false), LOADING, STALE),
                    SERVER.local("COMMAND|GETKEYSANDFLAGS", -3, "7.0.0", args -> keys(args, true), LOADING, STALE),
                    SERVER.local("COMMAND|HELP", 2, "5.0.0", _ -> _ -> help(), LOADING, STALE))
            .map(row -> row.categories(AclCategory.CONNECTION))
            .toList();

    private static final Reply.Failure UNKNOWN = new Reply.Failure("ERR Invalid command specified");
    private static final Reply.Failure NO_KEYS = new Reply.Failure("ERR The command has no key arguments");
    private static final Reply.Failure BAD_ARITY =
            new Reply.Failure("ERR Invalid number of arguments specified for command");
    private static final Reply.Failure BAD_ARGS = new Reply.Failure("ERR Invalid arguments specified for command");

    private CommandCommands() {}

    private static Reply all(Session session) {
        CommandTable table = session.host().commands();
        return new Reply.Array(table.commands().stream()
                .filter(command -> !command.spec().isSubcommand())
                .map(command -> CommandReplies.info(command, table))
                .toList());
    }

    private static Reply count(Session session) {
        return Reply.Int.of(session.host().commands().commands().stream()
                .filter(command -> !command.spec().isSubcommand())
                .count());
    }

    private static Exchange info(Args args) {
        List<String> names = names(args, 2);
        return session -> {
            if (names.isEmpty()) {
                return all(session);
            }
            CommandTable table = session.host().commands();
            return new Reply.Array(names.stream()
                    .map(name -> table.named(name)
                            .map(command -> CommandReplies.info(command, table))
                            .orElse(Reply.NIL))
                    .toList());
        };
    }

    private static Exchange docs(Args args) {
        List<String> names = names(args, 2);
        return session -> {
            CommandTable table = session.host().commands();
            List<Command> wanted = names.isEmpty()
                    ? table.commands().stream()
                            .filter(command -> !command.spec().isSubcommand())
                            .toList()
                    : names.stream().flatMap(name -> table.named(name).stream()).toList();
            return CommandReplies.docs(wanted, table);
        };
    }

    private static List<String> names(Args args, int from) {
        return IntStream.range(from, args.count()).mapToObj(args::textAt).toList();
    }

    private static Exchange list(Args args) {
        Predicate<Spec> wanted = args.count() == 2 ? _ -> true : filter(args);
        return session -> new Reply.Array(session.host().commands().commands().stream()
                .map(Command::spec)
                .filter(wanted)
                .<Reply>map(spec -> Reply.Bulk.of(spec.name().toLowerCase(Locale.ROOT)))
                .toList());
    }

    private static Predicate<Spec> filter(Args args) {
        if (args.count() != 5 || !args.isWord(2, "FILTERBY")) {
            throw Errors.syntax();
        }
        if (args.isWord(3, "MODULE")) {
            return _ -> false;
        }
        if (args.isWord(3, "ACLCAT")) {
            Optional<AclCategory> category = AclCategory.named(args.textAt(4));
            return spec -> category.isPresent() && AclCategory.of(spec).contains(category.get());
        }
        if (args.isWord(3, "PATTERN")) {
            Recomputed<Glob> pattern = Glob.ofArgument(args.bytesAt(4).copy(), true);
            return spec -> pattern.get().matches(Bytes.of(spec.name()));
        }
        throw Errors.syntax();
    }

    private static Exchange keys(Args args, boolean withFlags) {
        List<Bytes> arguments =
                IntStream.range(2, args.count()).mapToObj(args::bytesAt).toList();
        Args line = Args.of(arguments);
        return session -> {
            Command command = session.host().commands().find(line).orElseThrow(() -> new CommandException(UNKNOWN));
            Spec spec = command.spec();
            if (spec.keys().isEmpty()) {
                return NO_KEYS;
            }
            if (!spec.accepts(line.count())) {
                return BAD_ARITY;
            }
            List<Reply> found = new ArrayList<>();
            for (KeySpec keys : spec.keys()) {
                Reply flags = flagsOf(keys, line);
                keys.forEach(line, at -> {
                    Reply key = new Reply.Bulk(line.bytesAt(at));
                    found.add(withFlags ? new Reply.Array(List.of(key, flags)) : key);
                });
            }
            return found.isEmpty() && !spec.has(Flag.NO_MANDATORY_KEYS) ? BAD_ARGS : new Reply.Array(found);
        };
    }

    private static Reply flagsOf(KeySpec keys, Args line) {
        Set<KeyFlag> flags = EnumSet.noneOf(KeyFlag.class);
        flags.addAll(keys.flagsOf(line));
        // This flag describes a key spec, not a key that was found.
        flags.remove(KeyFlag.INCOMPLETE);
        return CommandReplies.keyFlags(flags);
    }

    private static Reply help() {
        return Help.of(
                "COMMAND",
                "(no subcommand)",
                "    Like INFO, for all commands.",
                "COUNT",
                "    Return the number of commands.",
                "DOCS [<command> ...]",
                "    Return the summary, version, group and arguments of the given commands (default: all).",
                "GETKEYS <command> [<arg> ...]",
                "    Extract the keys from a complete command.",
                "GETKEYSANDFLAGS <command> [<arg> ...]",
                "    Like GETKEYS, with each key's access flags.",
                "INFO [<command> ...]",
                "    Return the arity, flags, key specs and ACL categories of the given commands " + "(default: all).",
                "LIST [FILTERBY (MODULE <module>|ACLCAT <category>|PATTERN <glob>)]",
                "    List the names of commands and subcommands.");
    }
}
