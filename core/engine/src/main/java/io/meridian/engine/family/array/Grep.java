// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.array;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Glob;
import io.meridian.engine.Reply;
import io.meridian.engine.collection.Substring;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** ARGREP: finds the elements of a range that pass any or all of some tests. */
final class Grep implements Query {
    /** Limit (commands): Predicates of one {@code ARGREP}, as in Redis | {PREDICATES_MAX} | The command is refused */
    static final int PREDICATES_MAX = 250;

    private static final List<String> KINDS = List.of("EXACT", "MATCH", "GLOB", "RE");

    private final Bytes key;
    // Empty for "+", the array's last index.
    private final OptionalLong start;
    private final OptionalLong end;
    private final List<Condition> conditions = new ArrayList<>();
    private boolean needsAll;
    private boolean ignoresCase;
    private boolean withValues;
    private long limit = Long.MAX_VALUE;

    private record Condition(String kind, Bytes text) {}

    private Grep(Args args) {
        this.key = args.bytesAt(1);
        this.start = bound(args.bytesAt(2));
        this.end = bound(args.bytesAt(3));
    }

    static Query parse(Args args) {
        Grep grep = new Grep(args);
        ArgReader reader = new ArgReader(args, 4);
        while (reader.hasNext()) {
            grep.readOption(reader);
        }
        if (grep.conditions.isEmpty()) {
            throw Errors.syntax();
        }
        return grep;
    }

    private static OptionalLong bound(Bytes text) {
        return text.isWord("+") ? OptionalLong.empty() : OptionalLong.of(text.isWord("-") ? 0 : IndexRange.index(text));
    }

    private void readOption(ArgReader reader) {
        if (reader.take("AND")) {
            needsAll = true;
        } else if (reader.take("OR")) {
            needsAll = false;
        } else if (reader.take("NOCASE")) {
            ignoresCase = true;
        } else if (reader.take("WITHVALUES")) {
            withValues = true;
        } else if (reader.take("LIMIT", 1)) {
            limit = ArrayReads.limit(reader);
        } else {
            Bytes word = reader.next();
            String kind = KINDS.stream().filter(word::isWord).findFirst().orElseThrow(Errors::syntax);
            conditions.add(new Condition(kind, reader.next()));
            if (conditions.size() > PREDICATES_MAX) {
                throw new CommandException("ERR too many predicates, maximum is " + PREDICATES_MAX);
            }
        }
    }

    @Override
    public Reply on(KeyspaceView keys) {
        List<Predicate<Bytes>> tests =
                conditions.stream().map(condition -> compile(condition, keys)).toList();
        ArrayValue array = ArrayReads.arrayAt(keys, key);
        long last = array.length() - 1;
        List<Reply> found = new ArrayList<>();
        array.visit(new IndexRange(start.orElse(last), end.orElse(last)), (index, element) -> {
            if (passes(tests, element)) {
                found.add(withValues ? ArrayReads.pair(index, element) : IndexRange.reply(index));
                Reply.checkItems(found.size() * (withValues ? 2L : 1L));
                keys.expectMemory(Reply.ITEM_BYTES * (withValues ? 2L : 1L));
            }
            return found.size() < limit;
        });
        return new Reply.Array(found);
    }

    private boolean passes(List<Predicate<Bytes>> tests, Bytes element) {
        for (Predicate<Bytes> test : tests) {
            if (test.test(element) != needsAll) {
                return !needsAll;
            }
        }
        return needsAll;
    }

    /** The test charges its work before it does it. */
    private Predicate<Bytes> compile(Condition condition, KeyspaceView keys) {
        Bytes text = condition.text;
        keys.chargeWork(1 + text.length() / Long.BYTES);
        if (condition.kind.equals("RE")) {
            return PosixPattern.compile(text, ignoresCase, keys);
        }
        if (condition.kind.equals("GLOB")) {
            Glob glob = ignoresCase ? Glob.ignoringCase(text) : Glob.of(text);
            keys.expectMemory(glob.memoryBytes());
            return element -> {
                keys.chargeWork(1 + glob.workUnits(element));
                return glob.matches(element);
            };
        }
        keys.expectMemory((1L + Integer.BYTES) * text.length());
        Substring substring = new Substring(text, ignoresCase);
        boolean isExact = condition.kind.equals("EXACT");
        return element -> {
            boolean mayMatch = !isExact || element.length() == text.length();
            keys.chargeWork(1 + (mayMatch ? element.length() / 16 : 0));
            return mayMatch && substring.isIn(element);
        };
    }
}
