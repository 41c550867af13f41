// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.acl;

import static io.meridian.engine.command.Family.MERIDIAN;
import static io.meridian.engine.command.Family.SERVER;
import static io.meridian.engine.command.Flag.ADMIN;
import static io.meridian.engine.command.Flag.AUDITED;
import static io.meridian.engine.command.Flag.HIDES_READ_WRITE;
import static io.meridian.engine.command.Flag.LOADING;
import static io.meridian.engine.command.Flag.NEEDS_CONFIGURED_USERS;
import static io.meridian.engine.command.Flag.NOSCRIPT;
import static io.meridian.engine.command.Flag.REMOVES;
import static io.meridian.engine.command.Flag.SECRETS;
import static io.meridian.engine.command.Flag.STALE;
import static io.meridian.engine.command.KeySpec.NONE;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUser;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.acl.Selector;
import io.meridian.engine.command.AclCategory;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Exchange;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Denial;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Help;
import io.meridian.engine.command.Permissions;
import io.meridian.engine.command.Replay;
import io.meridian.engine.keyspace.Keyspace;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The ACL commands. Users are replicated with their database, and a change takes effect on each node when that node
 * applies it.
 */
public final class AclCommands {
    private static final Flag[] USERS = {ADMIN, NOSCRIPT, LOADING, STALE, HIDES_READ_WRITE, NEEDS_CONFIGURED_USERS};
    private static final Flag[] REMOVED_USERS = {
        ADMIN, NOSCRIPT, LOADING, STALE, HIDES_READ_WRITE, NEEDS_CONFIGURED_USERS, REMOVES, AUDITED
    };
    private static final Flag[] SECRET_USERS = {
        ADMIN, NOSCRIPT, LOADING, STALE, HIDES_READ_WRITE, NEEDS_CONFIGURED_USERS, SECRETS, AUDITED
    };
    private static final Flag[] ANY_USER = {NOSCRIPT, LOADING, STALE};
    private static final Flag[] SECRET = {NOSCRIPT, LOADING, STALE, SECRETS};
    private static final Flag[] ADMINS = {ADMIN, NOSCRIPT, LOADING, STALE};

    private static final Reply.Failure BAD_NAME =
            new Reply.Failure("ERR Usernames can't contain spaces or null characters");
    private static final Reply.Failure NOT_DEFAULT = new Reply.Failure("ERR The 'default' user cannot be removed");
    private static final Reply.Failure BAD_BITS = new Reply.Failure("ERR ACL GENPASS argument must be the number of"
            + " bits for the output password, a positive number up to 4096");

    private static final int BITS = 256;
    private static final int BITS_MAX = 4096;
    private static final int BITS_PER_DIGIT = 4;
    private static final int LOG_COUNT = 10;

    private AclCommands() {}

    /**
     * The command table rows.
     *
     * @param table the complete table, for resolving the command names in rules
     * @param isRedisCommand whether a name is a Redis command that Meridian lacks; rules may name those too
     */
    public static List<Command> of(Supplier<CommandTable> table, Predicate<String> isRedisCommand) {
        return List.of(
                SERVER.container("ACL", "6.0.0"),
                SERVER.write("ACL|SETUSER", -3, NONE, "6.0.0", new SetUser(table, isRedisCommand), SECRET_USERS)
                        .onReplay(Replay.MANUAL),
                SERVER.write("ACL|DELUSER", -3, NONE, "6.0.0", AclCommands::delete, REMOVED_USERS)
                        .onReplay(Replay.REPLAYED),
                SERVER.read("ACL|GETUSER", 3, NONE, "6.0.0", AclCommands::get, USERS),
                SERVER.read("ACL|LIST", 2, NONE, "6.0.0", AclCommands::list, USERS),
                SERVER.read("ACL|USERS", 2, NONE, "6.0.0", AclCommands::names, USERS),
                SERVER.read("ACL|DRYRUN", -4, NONE, "7.0.0", args -> dryRun(args, table), USERS),
                SERVER.local("ACL|CAT", -2, "6.0.0", AclCommands::categories, ANY_USER),
                SERVER.local("ACL|GENPASS", -2, "6.0.0", AclCommands::password, ANY_USER),
                SERVER.local(
                        "ACL|WHOAMI",
                        2,
                        "6.0.0",
                        _ -> session -> Reply.Bulk.of(session.login().user()),
                        ANY_USER),
                SERVER.local("ACL|LOG", -2, "6.0.0", AclCommands::log, ADMINS),
                // No-ops: every change is on a majority of disks before it is acknowledged.
                SERVER.local("ACL|SAVE", 2, "6.0.0", _ -> _ -> Reply.OK, ADMINS),
                SERVER.local("ACL|LOAD", 2, "6.0.0", _ -> _ -> Reply.OK, ADMINS),
                MERIDIAN.local("ACL|RESTTOKEN", 4, "0.1.0", AclCommands::restToken, SECRET),
                MERIDIAN.local("ACL|GENTOKEN", -3, "0.1.0", AclCommands::token, SECRET),
                SERVER.local("ACL|HELP", 2, "6.0.0", _ -> _ -> help(), LOADING, STALE));
    }

    /**
     * ACL SETUSER. Only the receiving node validates command names; replicas, which may run another version, store the
     * rules as given.
     */
    private record SetUser(Supplier<CommandTable> table, Predicate<String> isRedisCommand)
            implements Command.Parser<Command.Action> {
        @Override
        public Command.Action parse(Args args) {
            for (Bytes rule : AclUser.joined(args.bytesFrom(3))) {
                AclUser.checkSyntax(rule);
                boolean isSelector = !rule.isEmpty() && rule.at(0) == '(';
                for (Bytes word : isSelector ? AclUser.splitRules(rule.slice(1, rule.length() - 1)) : List.of(rule)) {
                    String text = word.toString();
                    if ((text.startsWith("+") || text.startsWith("-")) && !isKnown(text.substring(1))) {
                        checkFirstArgument(rule, text);
                        args.requireLevel(FeatureLevels.LEVEL_2);
                    } else if (word.isWord(AclUser.LEVEL + "REGION")) {
                        args.requireLevel(FeatureLevels.LEVEL_5);
                    }
                }
            }
            return parseAgain(args);
        }

        /** Rejects a rule that names no known command, unless it has the form +command|first-arg. */
        private void checkFirstArgument(Bytes rule, String word) {
            int bar = word.lastIndexOf('|');
            Optional<Command> command =
                    word.startsWith("+") && bar > 0 ? table.get().named(word.substring(1, bar)) : Optional.empty();
            if (command.isPresent() && command.get().spec().isSubcommand()) {
                throw AclUser.refused(rule, "Allowing first-arg of a subcommand is not supported");
            }
            if (command.isPresent() && bar == word.length() - 1) {
                throw AclUser.refused(rule, "Syntax error");
            }
            if (Permissions.commandOfFirstArgument(word, table.get()).isEmpty()) {
                throw AclUser.refused(rule, "Unknown command or category name in ACL");
            }
        }

        private boolean isKnown(String name) {
            return name.startsWith("@")
                    ? name.equalsIgnoreCase("@all")
                            || AclCategory.named(name.substring(1)).isPresent()
                    : table.get().named(name).isPresent() || isRedisCommand.test(Casing.upper(name));
        }

        @Override
        public Command.Action parseAgain(Args args) {
            Bytes name = args.bytesAt(2);
            if (AclUser.isInvalidName(name)) {
                throw new CommandException(BAD_NAME);
            }
            List<Bytes> rules = args.bytesFrom(3);
            Map<Bytes, AclUser> configured = AclUsers.configuredIn(args.attached());
            Map<String, Bytes> scramKeys = AclUsers.scramKeysIn(args.attached());
            if (!scramKeys.isEmpty()) {
                args.requireLevel(FeatureLevels.LEVEL_3);
            }
            return (Command.Revocation) (keys, at) -> {
                AclUser before = keys.users().find(name, configured).orElseGet(() -> AclUser.NEW.createdAt(at.index()));
                keys.usersToChange().put(name, before.with(rules).withScramKeys(scramKeys), configured);
                raiseVersion(keys);
                return Reply.OK;
            };
        }
    }

    private static Command.Revocation delete(Args args) {
        List<Bytes> names = args.bytesFrom(2);
        if (names.contains(AclUsers.DEFAULT)) {
            throw new CommandException(NOT_DEFAULT);
        }
        Map<Bytes, AclUser> configured = AclUsers.configuredIn(args.attached());
        return (keys, _) -> {
            int removed = 0;
            for (Bytes name : names) {
                removed += keys.usersToChange().remove(name, configured) ? 1 : 0;
            }
            raiseVersion(keys);
            return Reply.Int.of(removed);
        };
    }

    private static void raiseVersion(Keyspace keys) {
        if (keys.featureLevel() >= FeatureLevels.LEVEL_4) {
            keys.usersToChange().raiseVersion();
        }
    }

    private static Query get(Args args) {
        Bytes name = args.bytesAt(2);
        Map<Bytes, AclUser> configured = AclUsers.configuredIn(args.attached());
        return keys ->
                keys.users().find(name, configured).map(AclCommands::describe).orElse(Reply.NIL);
    }

    private static Reply describe(AclUser user) {
        List<Reply> pairs = new ArrayList<>();
        pairs.add(Reply.Bulk.of("flags"));
        pairs.add(new Reply.Members(
                user.flags().stream().<Reply>map(Reply.Bulk::of).toList()));
        pairs.add(Reply.Bulk.of("passwords"));
        pairs.add(new Reply.Array(
                user.passwords().stream().<Reply>map(Reply.Bulk::of).toList()));
        pairs.addAll(describe(user.selectors().getFirst()));
        pairs.add(Reply.Bulk.of("selectors"));
        pairs.add(new Reply.Array(user.selectors().stream()
                .skip(1)
                .<Reply>map(selector -> new Reply.Pairs(describe(selector)))
                .toList()));
        return new Reply.Pairs(pairs);
    }

    private static List<Reply> describe(Selector selector) {
        return List.of(
                Reply.Bulk.of("commands"),
                Reply.Bulk.of(selector.commands().text()),
                Reply.Bulk.of("keys"),
                Reply.Bulk.of(selector.keys().text()),
                Reply.Bulk.of("channels"),
                Reply.Bulk.of(selector.channels().text()));
    }

    private static Query list(Args args) {
        Map<Bytes, AclUser> configured = AclUsers.configuredIn(args.attached());
        return keys -> new Reply.Array(keys.users().all(configured).entrySet().stream()
                .<Reply>map(user -> Reply.Bulk.of(
                        "user " + user.getKey() + " " + user.getValue().text()))
                .toList());
    }

    private static Query names(Args args) {
        Map<Bytes, AclUser> configured = AclUsers.configuredIn(args.attached());
        return keys -> new Reply.Array(keys.users().all(configured).keySet().stream()
                .<Reply>map(Reply.Bulk::new)
                .toList());
    }

    private static Query dryRun(Args args, Supplier<CommandTable> table) {
        Bytes name = args.bytesAt(2);
        Args line = Args.of(args.bytesFrom(3));
        Map<Bytes, AclUser> configured = AclUsers.configuredIn(args.attached());
        return keys -> {
            AclUser user = keys.users()
                    .find(name, configured)
                    .orElseThrow(() -> new CommandException(Errors.quoting("ERR User '", name, "' not found")));
            Command command = table.get()
                    .find(line)
                    // Inside a transaction every replica computes this reply, and older versions must agree.
                    .filter(known -> known.spec().groupLevel() <= keys.featureLevel())
                    .orElseThrow(() ->
                            new CommandException(Errors.quoting("ERR Command '", line.bytesAt(0), "' not found")));
            if (!command.spec().accepts(line.count(), keys.featureLevel())) {
                throw new CommandException(Errors.wrongArity(command.spec().name()));
            }
            return table.get()
                    .permissionsOf(user.rights(name).encoded())
                    .atLevel(keys.featureLevel())
                    .denial(command.spec(), line)
                    .map(Denial::detail)
                    .<Reply>map(Reply.Bulk::of)
                    .orElse(Reply.OK);
        };
    }

    private static Exchange categories(Args args) {
        if (args.count() > 3) {
            throw Errors.subcommandSyntax(args);
        }
        if (args.count() == 2) {
            List<Reply> all = new ArrayList<>();
            for (AclCategory category : AclCategory.values()) {
                all.add(Reply.Bulk.of(category.text().substring(1)));
            }
            return _ -> new Reply.Array(all);
        }
        AclCategory category = AclCategory.named(args.textAt(2))
                .orElseThrow(
                        () -> new CommandException(Errors.quoting("ERR Unknown category '", args.bytesAt(2), "'")));
        return session -> new Reply.Array(session.host().commands().commands().stream()
                .map(Command::spec)
                .filter(spec -> !spec.isContainer() || spec.accepts(1))
                .filter(spec -> AclCategory.of(spec).contains(category))
                .<Reply>map(spec -> Reply.Bulk.of(spec.name().toLowerCase(Locale.ROOT)))
                .toList());
    }

    private static Exchange password(Args args) {
        if (args.count() > 3) {
            throw Errors.subcommandSyntax(args);
        }
        long bits = args.count() == 3 ? args.longAt(2) : BITS;
        if (bits <= 0 || bits > BITS_MAX) {
            throw new CommandException(BAD_BITS);
        }
        int digits = (int) (bits + BITS_PER_DIGIT - 1) / BITS_PER_DIGIT;
        return session -> Reply.Bulk.of(HexFormat.of()
                .formatHex(session.host().random((digits + 1) / 2))
                .substring(0, digits));
    }

    /** ACL GENTOKEN: a random password, or one derived deterministically from a user name and a password. */
    private static Exchange token(Args args) {
        if (args.count() > 4) {
            throw Errors.subcommandSyntax(args);
        }
        if (args.count() == 4) {
            String token =
                    AclUser.digestOf(Errors.quoting(Errors.quoting("", args.bytesAt(2), " "), args.bytesAt(3), ""));
            return _ -> Reply.Bulk.of(token);
        }
        return session -> Reply.Bulk.of(HexFormat.of().formatHex(session.host().random(BITS / Byte.SIZE)));
    }

    private static Exchange log(Args args) {
        if (args.count() > 3) {
            throw Errors.subcommandSyntax(args);
        }
        if (args.count() == 3 && args.isWord(2, "RESET")) {
            return session -> {
                session.login().resetAclLog();
                return Reply.OK;
            };
        }
        long count = args.count() == 3 ? args.longAt(2) : LOG_COUNT;
        return session -> session.login().aclLog((int) Math.max(0, Math.min(count, Integer.MAX_VALUE)));
    }

    private static Exchange restToken(Args args) {
        Bytes user = args.bytesAt(2).copy();
        Bytes password = args.bytesAt(3).copy();
        return session -> session.login()
                .restToken(user, password)
                .<Reply>map(Reply.Bulk::of)
                .orElseThrow(() -> new CommandException(
                        Errors.quoting("ERR Wrong password or user \"", user, "\" does not exist")));
    }

    private static Reply help() {
        return Help.of(
                "ACL",
                "CAT [<category>]",
                "    List the ACL categories, or the commands in one category.",
                "DELUSER <username> [<username> ...]",
                "    Delete users and close their connections.",
                "DRYRUN <username> <command> [<arg> ...]",
                "    Check whether a user may run a command, without running it.",
                "GENPASS [<bits>]",
                "    Generate a random password of the given number of bits (default 256).",
                "GENTOKEN <username> [<password>]",
                "    Generate a strong password for a user: random, or derived from a weaker one.",
                "GETUSER <username>",
                "    Show a user's flags, password hashes and permissions.",
                "LIST",
                "    List all users as ACL rules.",
                "LOAD",
                "    No effect: users are replicated, and there is no ACL file.",
                "LOG [<count> | RESET]",
                "    Show or clear this node's log of denied requests.",
                "RESTTOKEN <username> <password>",
                "    Return a user's token for the REST API.",
                "SAVE",
                "    No effect: every user change is on disk before it is acknowledged.",
                "SETUSER <username> <rule> [<rule> ...]",
                "    Create or modify a user.",
                "SIGNINGKEY <username> <password>",
                "    Return the id and the secret of a user's key for signed REST requests.",
                "USERS",
                "    List all user names.",
                "WHOAMI",
                "    Return this connection's user name.");
    }
}
