// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

import io.meridian.engine.Args;
import io.meridian.engine.Numbers;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Redis key specification: where some keys are among a command's arguments, and what the command does with them.
 *
 * <p>It consists of a start position (begin_search) and a range from there (find_keys). A command has one for each set
 * of keys that it treats the same way.
 *
 * @param exact finds the keys when another argument could mislead {@code begin} and {@code find}; otherwise null
 * @param varying computes the flags of a concrete command when they depend on options; otherwise null
 */
public record KeySpec(
        Begin begin,
        Find find,
        Set<KeyFlag> flags,
        @Nullable Finder exact,
        @Nullable Varying varying) {
    /** No keys: PING, DBSIZE. */
    public static final List<KeySpec> NONE = List.of();

    private static final Set<KeyFlag> READ = Set.of(KeyFlag.RO, KeyFlag.ACCESS);

    /** Whether COMMAND INFO's first key, last key and step cannot describe these keys. */
    public boolean isMovable() {
        return !(begin instanceof Index && find instanceof Range) || flags.contains(KeyFlag.INCOMPLETE);
    }

    /** Where the search for keys starts. */
    public sealed interface Begin {}

    /** At a fixed index; the command name is index 0. */
    public record Index(int at) implements Begin {}

    /**
     * After a case-insensitive keyword, searched from an index; a negative index counts from the end and searches
     * backwards.
     */
    public record Keyword(String word, int from) implements Begin {}

    /** How to find the keys from the start position. */
    public sealed interface Find {}

    /**
     * Every step-th argument up to a last one.
     *
     * @param last relative to the start position; relative to the end of the arguments if negative
     * @param limit if above 1, only this fraction of the remaining arguments are keys: 2 means the first half, as
     *     in XREAD
     */
    public record Range(int last, int step, int limit) implements Find {}

    /** A key count followed by the keys; both indexes are relative to the start position. */
    public record Counted(int countAt, int firstKey, int step) implements Find {}

    /** Keys that only the command's own parser can find; like Redis, COMMAND INFO reports "unknown" (SORT). */
    public record Unknown(Finder finder) implements Begin, Find {}

    /** Calls {@code keyAt} with the index of each key of a command. */
    @FunctionalInterface
    public interface Finder {
        void forEach(Args args, IntConsumer keyAt);
    }

    /** Computes the key flags from a command's options. The command may be malformed. */
    @FunctionalInterface
    public interface Varying {
        Set<KeyFlag> flagsOf(Args args);
    }

    public KeySpec {
        // Flags are reported in Redis' order.
        EnumSet<KeyFlag> ordered = EnumSet.noneOf(KeyFlag.class);
        ordered.addAll(flags);
        flags = Collections.unmodifiableSet(ordered);
    }

    /** A single key. Here and in the other factories, no flags means RO and ACCESS. */
    public static List<KeySpec> key(int at, KeyFlag... flags) {
        return keys(at, at, 1, flags);
    }

    /** Keys by first index, last index and step, as in COMMAND INFO; a negative last index counts from the end. */
    public static List<KeySpec> keys(int first, int last, int step, KeyFlag... flags) {
        return of(new Index(first), new Range(last < 0 ? last : last - first, step, 0), flags);
    }

    /** Combines specs for keys that the command treats differently, as RENAME does. */
    public static List<KeySpec> and(List<KeySpec> some, List<KeySpec> others) {
        return Stream.concat(some.stream(), others.stream()).toList();
    }

    /** A key count at an index, followed by the keys: LMPOP, EVAL, ZUNION. */
    public static List<KeySpec> counted(int countAt, KeyFlag... flags) {
        return of(new Index(countAt), new Counted(0, 1, 1), flags);
    }

    /** A key count at an index, followed by key-value pairs: MSETEX. */
    public static List<KeySpec> countedPairs(int countAt, KeyFlag... flags) {
        return of(new Index(countAt), new Counted(0, 1, 2), flags);
    }

    /** Keys after a keyword: STREAMS in XREAD, STORE in SORT. */
    public static List<KeySpec> afterKeyword(String word, int from, Range range, KeyFlag... flags) {
        return of(new Keyword(word, from), range, flags);
    }

    /** Keys that only a custom finder can locate. */
    public static List<KeySpec> unknown(Finder finder, KeyFlag... flags) {
        Unknown place = new Unknown(finder);
        return of(place, place, flags);
    }

    private static List<KeySpec> of(Begin begin, Find find, KeyFlag... flags) {
        Set<KeyFlag> all = flags.length == 0 ? READ : Set.copyOf(Arrays.asList(flags));
        return List.of(new KeySpec(begin, find, all, null, null));
    }

    /** A copy with an exact finder, for commands where only parsing shows which argument is the keyword. */
    public KeySpec withFinder(Finder finder) {
        return new KeySpec(begin, find, flags, finder, varying);
    }

    /** A single key whose flags depend on the options (db.c, setGetKeys and bitfieldGetKeys). */
    public static List<KeySpec> varyingKey(int at, Varying varying, KeyFlag... flags) {
        KeySpec key = key(at, flags).getFirst();
        return List.of(new KeySpec(key.begin, key.find, key.flags, null, varying));
    }

    /** The unordered flags for this concrete command, as used by COMMAND GETKEYSANDFLAGS and ACL checks. */
    public Set<KeyFlag> flagsOf(Args args) {
        return varying == null ? flags : varying.flagsOf(args);
    }

    /** Whether the command needs read permission on these keys. */
    boolean areReadBy(Args args) {
        return flagsOf(args).contains(KeyFlag.ACCESS);
    }

    /** Whether the command needs write permission on these keys. */
    boolean areWrittenBy(Args args) {
        Set<KeyFlag> done = flagsOf(args);
        return done.contains(KeyFlag.INSERT) || done.contains(KeyFlag.DELETE) || done.contains(KeyFlag.UPDATE);
    }

    /** Calls the action with the index of each key; does nothing if the arguments are too few or malformed. */
    public void forEach(Args args, IntConsumer keyAt) {
        if (exact != null) {
            exact.forEach(args, keyAt);
            return;
        }
        int first = first(args);
        if (first <= 0 || first >= args.count()) {
            return;
        }
        switch (find) {
            case Unknown unknown -> unknown.finder.forEach(args, keyAt);
            case Range range -> {
                int last = range.last >= 0
                        ? first + range.last
                        : range.limit > 1
                                ? first + (args.count() - first) / range.limit + range.last
                                : args.count() + range.last;
                forEach(args, first, last, range.step, keyAt);
            }
            case Counted counted -> {
                int countAt = first + counted.countAt;
                long count = countAt < args.count()
                        ? Numbers.asLong(args.bytesAt(countAt)).orElse(0)
                        : 0;
                // Checked before multiplying, because the client can send any number.
                if (count > 0 && count <= args.count()) {
                    int from = first + counted.firstKey;
                    forEach(args, from, from + ((int) count - 1) * counted.step, counted.step, keyAt);
                }
            }
        }
    }

    private static void forEach(Args args, int first, int last, int step, IntConsumer keyAt) {
        if (last < args.count()) {
            for (int i = first; i <= last; i += step) {
                keyAt.accept(i);
            }
        }
    }

    /** The start index, or 0 if there is none. */
    private int first(Args args) {
        return switch (begin) {
            case Index index -> index.at;
            case Keyword keyword -> {
                boolean isBackwards = keyword.from < 0;
                int at = isBackwards ? args.count() + keyword.from : keyword.from;
                while (at > 0 && at < args.count() && !args.isWord(at, keyword.word)) {
                    at += isBackwards ? -1 : 1;
                }
                yield at > 0 && at < args.count() ? at + 1 : 0;
            }
            // Just after the command name; the finder does its own search.
            case Unknown _ -> 1;
        };
    }
}
