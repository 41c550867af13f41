// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Glob;
import io.meridian.engine.acl.KeyRules;
import io.meridian.engine.acl.Rights;
import io.meridian.engine.acl.Selector;
import io.meridian.engine.command.Denial.Reason;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A user's ACL rights, compiled for one command table. Immutable and thread-safe. */
public final class Permissions {
    /** Permissions that forbid nothing. */
    public static final Permissions ALL = new Permissions("", List.of(), true);

    /** The user of a created database's read-only token, which anybody may have. */
    public static final String PUBLIC_USER = "default_ro";

    private final String user;
    private final List<CompiledSelector> selectors;
    private final boolean allowsEverything;

    /**
     * A selector with its command names resolved and its patterns compiled.
     *
     * @param firstArguments the allowed first arguments, in lower case, by the id of a command that is not allowed
     *     in general
     */
    private record CompiledSelector(
            BitSet commands,
            Map<Integer, Set<String>> firstArguments,
            boolean allKeys,
            List<Keys> keys,
            boolean allChannels,
            List<Bytes> names,
            List<Glob> globs,
            boolean mayScan) {
        boolean allowsCommand(Spec spec, Args args) {
            if (commands.get(spec.id())) {
                return true;
            }
            Set<String> allowed = firstArguments.get(spec.id());
            return allowed != null && args.count() > 1 && allowed.contains(Casing.lower(args.textAt(1)));
        }

        CompiledSelector withoutFirstArguments() {
            return new CompiledSelector(commands, Map.of(), allKeys, keys, allChannels, names, globs, mayScan);
        }

        CompiledSelector limitedTo(BitSet allowed, List<Spec> granted) {
            BitSet kept = (BitSet) commands.clone();
            kept.and(allowed);
            granted.forEach(command -> kept.set(command.id()));
            Map<Integer, Set<String>> keptArguments = new TreeMap<>(firstArguments);
            keptArguments.keySet().removeIf(id -> !allowed.get(id));
            return new CompiledSelector(kept, keptArguments, allKeys, keys, allChannels, names, globs, mayScan);
        }

        boolean readsAll() {
            return allKeys || keys.stream().anyMatch(one -> one.isRead && one.isAll);
        }

        /**
         * The queue belongs to the whole database, and no key pattern describes it. A user who is confined to some keys
         * must neither see other users' jobs nor make the server send requests.
         */
        boolean allowsQueue(Spec spec) {
            return readsAll()
                    && (allKeys || !spec.has(Flag.WRITE) || keys.stream().anyMatch(one -> one.isWritten && one.isAll));
        }
    }

    private record Keys(Glob glob, boolean isRead, boolean isWritten, boolean isAll) {}

    private Permissions(String user, List<CompiledSelector> selectors, boolean allowsEverything) {
        this.user = user;
        this.selectors = selectors;
        this.allowsEverything = allowsEverything;
    }

    static Permissions of(Rights rights, CommandTable table) {
        return rights.allowsEverything()
                ? ALL
                : new Permissions(
                        rights.user(),
                        rights.selectors().stream()
                                .map(selector -> compile(selector, table))
                                .toList(),
                        false);
    }

    private static CompiledSelector compile(Selector selector, CommandTable table) {
        BitSet commands = new BitSet(table.commands().size());
        if (selector.commands().isAll()) {
            commands.set(0, table.commands().size());
        }
        Map<Integer, Set<String>> firstArguments = new TreeMap<>();
        for (String rule : selector.commands().rules()) {
            String name = rule.substring(1);
            commandOfFirstArgument(rule, table)
                    .ifPresent(command -> firstArguments
                            .computeIfAbsent(command.id(), _ -> new TreeSet<>())
                            .add(rule.substring(rule.indexOf('|') + 1)));
            for (Command command : table.commands()) {
                if (matches(name, command.spec())) {
                    commands.set(command.spec().id(), rule.charAt(0) == '+');
                    firstArguments.remove(command.spec().id());
                }
            }
        }
        boolean mayScan = allowsNamed(commands, table, "SCAN");
        // A change feed shows the names and the values of keys, so it is only for users who could copy them anyway.
        if (!mayScan || !allowsNamed(commands, table, "DUMP")) {
            table.named("TOPIC.FEED|ADD")
                    .ifPresent(add -> commands.clear(add.spec().id()));
        }
        List<Keys> keys = new ArrayList<>();
        for (KeyRules.Pattern pattern : selector.keys().patterns()) {
            boolean isAll = pattern.glob().equals(Bytes.of("*"));
            keys.add(new Keys(Glob.of(pattern.glob()), pattern.isRead(), pattern.isWritten(), isAll));
        }
        return new CompiledSelector(
                commands,
                firstArguments,
                selector.keys().isAll(),
                keys,
                selector.channels().isAll(),
                selector.channels().patterns(),
                selector.channels().patterns().stream().map(Glob::of).toList(),
                mayScan);
    }

    private static boolean allowsNamed(BitSet commands, CommandTable table, String name) {
        return table.named(name)
                .filter(command -> commands.get(command.spec().id()))
                .isPresent();
    }

    /** The command in a first-argument rule such as {@code +select|1}; empty for other rules. */
    public static Optional<Spec> commandOfFirstArgument(String rule, CommandTable table) {
        int bar = rule.indexOf('|');
        return !rule.startsWith("+") || bar < 0 || bar != rule.lastIndexOf('|')
                ? Optional.empty()
                : table.named(rule.substring(1, bar)).map(Command::spec).filter(spec -> !spec.isContainer());
    }

    /** These permissions at a feature level: level 1 ignores first-argument rules. */
    public Permissions atLevel(int groupLevel) {
        return groupLevel >= FeatureLevels.LEVEL_2 || allowsEverything
                ? this
                : new Permissions(
                        user,
                        selectors.stream()
                                .map(CompiledSelector::withoutFirstArguments)
                                .toList(),
                        false);
    }

    /**
     * These permissions without the commands that a ceiling lacks, and with some further commands.
     *
     * @param ceiling has one selector, which allows all keys and channels and has no first-argument rules
     */
    public Permissions limitedTo(Permissions ceiling, List<Spec> granted) {
        BitSet allowed = ceiling.selectors.getFirst().commands();
        List<CompiledSelector> limited = (allowsEverything ? ceiling : this)
                .selectors.stream()
                        .map(selector -> selector.limitedTo(allowed, granted))
                        .toList();
        return new Permissions(ceiling.user, limited, false);
    }

    /** These permissions without the selectors that do not allow a command, and so grant it no key. */
    public Permissions forCommand(Spec spec, Args args) {
        return allowsEverything
                ? this
                : new Permissions(
                        user,
                        selectors.stream()
                                .filter(selector -> selector.allowsCommand(spec, args))
                                .toList(),
                        false);
    }

    /** Whether a rule names the command, its container or one of its categories. */
    private static boolean matches(String name, Spec spec) {
        if (name.startsWith("@")) {
            return AclCategory.named(name.substring(1))
                    .filter(AclCategory.of(spec)::contains)
                    .isPresent();
        }
        String own = spec.name();
        return own.equalsIgnoreCase(name)
                || (own.length() > name.length()
                        && own.charAt(name.length()) == '|'
                        && own.regionMatches(true, 0, name, 0, name.length()));
    }

    /** Whether this is the database's {@link #PUBLIC_USER}, and its owner has not let it list keys with SCAN. */
    public boolean hideKeyNamesIn(int database) {
        return DatabaseIds.isCreated(database)
                && user.equals(PUBLIC_USER)
                && selectors.stream().noneMatch(CompiledSelector::mayScan);
    }

    /** Whether everything is allowed, so that checks can be skipped. */
    public boolean allowsEverything() {
        return allowsEverything;
    }

    /** Why the user may not run this command; empty if it is allowed. */
    public Optional<Denial> denial(Spec spec, Args args) {
        if (allowsEverything) {
            return Optional.empty();
        }
        Denial last = null;
        for (CompiledSelector selector : selectors) {
            Denial denial = denial(selector, spec, args);
            if (denial == null) {
                return Optional.empty();
            }
            if (last == null || denial.reason().compareTo(last.reason()) >= 0) {
                last = denial;
            }
        }
        return Optional.ofNullable(last);
    }

    private @Nullable Denial denial(CompiledSelector selector, Spec spec, Args args) {
        if (!spec.has(Flag.NO_AUTH) && !selector.allowsCommand(spec, args)) {
            return denied(Reason.COMMAND, Bytes.of(spec.name().toLowerCase(Locale.ROOT)));
        }
        if (spec.family() == Family.QUEUE && !selector.allowsQueue(spec)) {
            return denied(Reason.KEY, Bytes.of("*"));
        }
        if (spec.has(Flag.READS_ALL_KEYS)
                && (!selector.readsAll() || (user.equals(PUBLIC_USER) && !selector.mayScan))) {
            return denied(Reason.KEY, Bytes.of("*"));
        }
        if (!selector.allKeys) {
            Bytes key = spec.family() == Family.TOPIC
                    ? deniedTopicKey(selector, spec, args)
                    : deniedKey(selector, spec, args);
            if (key != null) {
                return denied(Reason.KEY, key);
            }
        }
        if (!selector.allChannels) {
            Bytes channel = deniedChannel(selector, spec, args);
            if (channel != null) {
                return denied(Reason.CHANNEL, channel);
            }
        }
        return selector.readsAll() ? null : deniedOption(spec, args);
    }

    private Denial denied(Reason reason, Bytes what) {
        return new Denial(reason, user, what.copy());
    }

    /**
     * A command that writes to a topic names it first, and needs write access to the key {@code topic:<name>}. The
     * subcommands, which manage change feeds, need read access to all keys too.
     */
    private static @Nullable Bytes deniedTopicKey(CompiledSelector selector, Spec spec, Args args) {
        if (spec.isSubcommand() && spec.has(Flag.USES_HIDDEN_KEYS) && !selector.readsAll()) {
            return Bytes.of("*");
        }
        if (!spec.has(Flag.WRITE)) {
            return null;
        }
        Bytes key = Bytes.of("topic:" + args.textAt(spec.isSubcommand() ? 2 : 1));
        return allows(selector, key, false, true) ? null : key;
    }

    private static @Nullable Bytes deniedKey(CompiledSelector selector, Spec spec, Args args) {
        List<Bytes> denied = new ArrayList<>(1);
        for (KeySpec keys : spec.keys()) {
            if (keys.flags().contains(KeyFlag.NOT_KEY)) {
                continue;
            }
            boolean mustRead = keys.areReadBy(args);
            boolean mustWrite = keys.areWrittenBy(args);
            keys.forEach(args, at -> {
                if (denied.isEmpty() && !allows(selector, args.bytesAt(at), mustRead, mustWrite)) {
                    denied.add(args.bytesAt(at));
                }
            });
        }
        return denied.isEmpty() ? null : denied.getFirst();
    }

    /**
     * Whether a selector allows this access to a key. A command that only checks for existence needs either permission.
     */
    private static boolean allows(CompiledSelector selector, Bytes key, boolean reads, boolean writes) {
        for (Keys keys : selector.keys) {
            if ((!reads || keys.isRead) && (!writes || keys.isWritten) && (keys.isAll || keys.glob.matches(key))) {
                return true;
            }
        }
        return false;
    }

    /** Whether the user may read, and if asked also write, a key. */
    public boolean allowsKey(Bytes key, boolean writes) {
        return allowsEverything
                || selectors.stream().anyMatch(selector -> selector.allKeys || allows(selector, key, true, writes));
    }

    /** Whether the user may read, and if asked also write, every key that starts with a prefix. */
    public boolean allowsPrefix(Bytes prefix, boolean writes) {
        // An index without a prefix lists all keys of its type.
        if (prefix.isEmpty() && user.equals(PUBLIC_USER) && selectors.stream().noneMatch(CompiledSelector::mayScan)) {
            return false;
        }
        return allowsEverything
                || selectors.stream()
                        .anyMatch(selector -> selector.allKeys
                                || selector.keys.stream()
                                        .anyMatch(keys -> keys.isRead
                                                && (keys.isWritten || !writes)
                                                && (keys.isAll || keys.glob.matchesAllWith(prefix))));
    }

    private static @Nullable Bytes deniedChannel(CompiledSelector selector, Spec spec, Args args) {
        for (int i = 1; i <= spec.channels(args); i++) {
            Bytes channel = args.bytesAt(i);
            if (!maySubscribe(selector, channel, spec.has(Flag.NAMES_PATTERNS))) {
                return channel;
            }
        }
        return null;
    }

    /** Whether the user may subscribe to a channel or pattern. A pattern must match an allowed pattern literally. */
    public boolean maySubscribe(Bytes name, boolean isPattern) {
        return allowsEverything || selectors.stream().anyMatch(selector -> maySubscribe(selector, name, isPattern));
    }

    private static boolean maySubscribe(CompiledSelector selector, Bytes name, boolean isPattern) {
        return selector.allChannels
                || (isPattern
                        ? selector.names.contains(name)
                        : selector.globs.stream().anyMatch(glob -> glob.matches(name)));
    }

    private @Nullable Denial deniedOption(Spec spec, Args args) {
        return optionThatReadsAll(spec, args)
                .map(option -> denied(Reason.OPTION, Bytes.of(option)))
                .orElse(null);
    }

    /** The option, if any, that makes a command read keys that no argument names. */
    public static Optional<String> optionThatReadsAll(Spec spec, Args args) {
        if (spec.has(Flag.FOLLOWS_PATTERNS)) {
            ArgReader words = new ArgReader(args, 2);
            while (words.hasNext()) {
                if (words.take("GET", 1)) {
                    return Optional.of("GET");
                } else if (words.take("BY", 1)) {
                    if (words.next().toString().contains("*")) {
                        return Optional.of("BY");
                    }
                } else {
                    // The argument after STORE is a key, even if it looks like an option.
                    var _ = words.take("STORE");
                    words.skip(1);
                }
            }
        }
        return Optional.empty();
    }
}
