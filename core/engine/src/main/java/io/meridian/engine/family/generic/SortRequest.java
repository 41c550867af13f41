// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.generic;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.family.list.ListValue;
import io.meridian.engine.family.set.SetValue;
import io.meridian.engine.family.zset.SortedSetValue;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * A parsed SORT command (sort.c, sortCommandGeneric).
 *
 * <p>Limit (commands): Work caused by a short command ({@code SORT}, patterns, JSON paths, {@code LCS}, {@code BITOP},
 * {@code SUNIONCARD}) | A separate limit for each [command](commands.md) | The command is refused
 */
final class SortRequest {
    /**
     * The maximum number of elements that one command sorts, and of keys that its GETs look up: a few hundred
     * milliseconds.
     */
    private static final int SORTED_MAX = 1 << 18;
    /** The maximum total length of the key names that one command looks up. A long pattern counts once per element. */
    private static final long NAME_BYTES_MAX = 256L << 20;
    /**
     * The maximum total size of the values that BY finds. Many elements may map to one long string, which is then
     * parsed and compared for each.
     */
    private static final long FOUND_BYTES_MAX = 64L << 20;

    /** Parsing this many digits costs one work unit. */
    private static final int FOUND_BYTES_PER_WORK_UNIT = 4;

    private static final Reply.Failure NOT_A_SCORE =
            new Reply.Failure("ERR One or more scores can't be converted into double");
    private static final Reply.Failure TOO_MANY =
            Reply.Failure.limit("ERR more than " + SORTED_MAX + " elements are not sorted at a time");
    private static final Reply.Failure TOO_MANY_GETS =
            Reply.Failure.limit("ERR more than " + SORTED_MAX + " keys are not looked up at a time");
    private static final Reply.Failure TOO_LONG_NAMES =
            Reply.Failure.limit("ERR the names that BY and GET make take more than 256 MiB together");
    private static final Reply.Failure TOO_LONG_TEXTS =
            Reply.Failure.limit("ERR what BY finds takes more than 64 MiB together");

    private final Bytes key;
    private final boolean isInScript;
    private final List<SortPattern> gets = new ArrayList<>();
    private Optional<SortPattern> by = Optional.empty();
    private Optional<Bytes> target = Optional.empty();
    // Whether there is a BY without a star, which keeps the value's own order.
    private boolean isUnsorted;
    private boolean isDescending;
    private boolean isAlphabetic;
    private long offset;
    private long count = -1;

    private SortRequest(Bytes key, boolean isInScript) {
        this.key = key;
        this.isInScript = isInScript;
    }

    static SortRequest parse(Args args, boolean mayStore) {
        SortRequest sorting = new SortRequest(args.bytesAt(1), args.isFromScript());
        ArgReader reader = new ArgReader(args, 2);
        while (reader.hasNext()) {
            sorting.take(reader, mayStore);
        }
        return sorting;
    }

    private void take(ArgReader reader, boolean mayStore) {
        if (reader.take("ASC")) {
            isDescending = false;
        } else if (reader.take("DESC")) {
            isDescending = true;
        } else if (reader.take("ALPHA")) {
            isAlphabetic = true;
        } else if (reader.take("LIMIT", 2)) {
            offset = reader.nextLong();
            count = reader.nextLong();
        } else if (mayStore && reader.take("STORE", 1)) {
            target = Optional.of(reader.next());
        } else if (reader.take("BY", 1)) {
            SortPattern pattern = new SortPattern(reader.next());
            by = Optional.of(pattern);
            isUnsorted |= pattern.isConstant();
        } else if (reader.take("GET", 1)) {
            gets.add(new SortPattern(reader.next()));
        } else {
            throw Errors.syntax();
        }
    }

    /** The destination key of STORE, if given. */
    Optional<Bytes> target() {
        return target;
    }

    /** The number of elements to sort. Rejects the command if the key is not a list, set or sorted set. */
    long size(KeyspaceView keys) {
        return keys.find(key).map(SortRequest::sizeOf).orElse(0L);
    }

    /** Emits the result item by item: the elements, or each GET's result for them, which may be empty. */
    void run(KeyspaceView keys, Consumer<Optional<Bytes>> into) {
        Optional<Value> value = keys.find(key);
        long size = value.map(SortRequest::sizeOf).orElse(0L);
        long from = Math.clamp(offset, 0, size);
        long to = count < 0 ? size : from + Math.min(count, size - from);
        if (size == 0) {
            return;
        }
        List<Bytes> elements = elements(keys, value.get(), size, from, to);
        if (gets.isEmpty()) {
            elements.forEach(element -> into.accept(Optional.of(element)));
            return;
        }
        if ((long) elements.size() * gets.size() > SORTED_MAX) {
            throw new CommandException(TOO_MANY_GETS);
        }
        checkNames(gets, elements);
        for (Bytes element : elements) {
            for (SortPattern get : gets) {
                into.accept(get.find(keys, element, StringValue::bytes));
            }
        }
    }

    private static long sizeOf(Value value) {
        return switch (value) {
            case ListValue list -> list.size();
            case SetValue set -> set.size();
            case SortedSetValue set -> set.size();
            default -> throw Errors.wrongType();
        };
    }

    private List<Bytes> elements(KeyspaceView keys, Value value, long size, long from, long to) {
        if (!isUnsorted) {
            return sorted(keys, value, size, isAlphabetic, by).subList((int) from, (int) to);
        }
        if (value instanceof SetValue) {
            // A set has no defined order that a stored list or a script could rely on, so sort it anyway.
            return target.isPresent() || (isInScript && keys.featureLevel() >= FeatureLevels.LEVEL_2)
                    ? sorted(keys, value, size, true, Optional.empty()).subList((int) from, (int) to)
                    : slice(keys, value, from, to);
        }
        if (!isDescending) {
            return slice(keys, value, from, to);
        }
        List<Bytes> elements = slice(keys, value, size - to, size - from);
        Collections.reverse(elements);
        return elements;
    }

    /** The elements in a half-open range, in the value's own order. */
    private static List<Bytes> slice(KeyspaceView keys, Value value, long from, long to) {
        Reply.checkItems(to - from);
        keys.expectMemory((to - from) * Reply.ITEM_BYTES);
        int wanted = (int) (to - from);
        List<Bytes> elements = new ArrayList<>(wanted);
        if (wanted == 0) {
            return elements;
        }
        // A set cannot seek to a position.
        keys.chargeWork(value instanceof SetValue ? to : wanted);
        switch (value) {
            case ListValue list -> list.forEach(from, to, elements::add);
            case SetValue set -> {
                long[] left = {from};
                set.forEachWhile(member -> --left[0] >= 0 || (elements.add(member) && elements.size() < wanted));
            }
            case SortedSetValue set ->
                set.visit((int) from, true, (member, _) -> elements.add(member) && elements.size() < wanted);
            default -> throw Errors.wrongType();
        }
        return elements;
    }

    /**
     * An element and its sort key.
     *
     * @param text the key for ALPHA; empty, which sorts first, if BY found nothing
     * @param score the key for numeric sorting
     */
    private record Item(Bytes element, Optional<Bytes> text, double score) {
        static int compareTexts(Item one, Item other) {
            if (one.text.isEmpty() || other.text.isEmpty()) {
                return Boolean.compare(one.text.isPresent(), other.text.isPresent());
            }
            return one.text.get().compareTo(other.text.get());
        }

        static int compareScores(Item one, Item other) {
            int order = Double.compare(one.score, other.score);
            return order != 0 ? order : one.element.compareTo(other.element);
        }
    }

    /** All elements, sorted stably with respect to the value's own order. */
    private List<Bytes> sorted(
            KeyspaceView keys, Value value, long size, boolean isAlphabetic, Optional<SortPattern> by) {
        if (size > SORTED_MAX) {
            throw new CommandException(TOO_MANY);
        }
        // Long elements cost extra.
        keys.chargeWork(value.workUnits(size) - size);
        List<Bytes> elements = slice(keys, value, 0, size);
        by.ifPresent(pattern -> checkNames(List.of(pattern), elements));
        List<Item> items = new ArrayList<>(elements.size());
        long foundBytes = 0;
        boolean hasBadScore = false;
        for (Bytes element : elements) {
            Optional<Bytes> sortedBy = Optional.of(element);
            if (by.isPresent()) {
                sortedBy = by.get().find(keys, element, StringValue::peek);
                int length = sortedBy.map(Bytes::length).orElse(0);
                keys.chargeWork(length / FOUND_BYTES_PER_WORK_UNIT);
                foundBytes += length;
                if (foundBytes > FOUND_BYTES_MAX) {
                    throw new CommandException(TOO_LONG_TEXTS);
                }
            }
            if (isAlphabetic) {
                // strcoll stops at a zero byte, but with STORE Redis compares all bytes.
                items.add(new Item(element, target.isPresent() ? sortedBy : sortedBy.map(Bytes::beforeZero), 0));
            } else {
                OptionalDouble score = sortedBy.map(SortRequest::score).orElse(OptionalDouble.of(0));
                hasBadScore |= score.isEmpty();
                items.add(new Item(element, Optional.empty(), score.orElse(0)));
            }
        }
        if (hasBadScore) {
            throw new CommandException(NOT_A_SCORE);
        }
        Comparator<Item> order = isAlphabetic ? Item::compareTexts : Item::compareScores;
        items.sort(isDescending ? order.reversed() : order);
        return items.stream().map(Item::element).toList();
    }

    /** Parses a score. An empty string counts as 0, and -0 is normalized to 0. */
    private static OptionalDouble score(Bytes bytes) {
        Bytes text = bytes.beforeZero();
        if (text.isEmpty()) {
            return OptionalDouble.of(0);
        }
        OptionalLong whole = Numbers.asLong(text);
        if (whole.isPresent()) {
            return OptionalDouble.of((double) whole.getAsLong());
        }
        OptionalDouble number = Numbers.asSaturatedDouble(text);
        return number.isPresent() ? OptionalDouble.of(number.getAsDouble() + 0.0) : number;
    }

    private static void checkNames(List<SortPattern> patterns, List<Bytes> elements) {
        long bytes = 0;
        for (Bytes element : elements) {
            for (SortPattern pattern : patterns) {
                bytes += pattern.nameBytes(element);
            }
        }
        if (bytes > NAME_BYTES_MAX) {
            throw new CommandException(TOO_LONG_NAMES);
        }
    }
}
