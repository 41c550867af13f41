// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.path;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.family.json.document.Json;
import io.meridian.engine.family.json.document.JsonValue;
import io.meridian.engine.family.json.document.LargeArray;
import io.meridian.engine.family.json.document.LargeObject;
import io.meridian.engine.family.json.document.PackedJson;
import io.meridian.engine.keyspace.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates paths against one document, for one command.
 *
 * <p>A short path can traverse a document many times over ({@code $..*..*..*}), so steps are counted and limited. The
 * count depends only on the path and the document, so all replicas reject the same commands.
 */
public final class Selection {
    /**
     * The maximum nesting of steps, somewhat more than the maximum document depth. Filters can restart at the root and
     * could otherwise overflow the stack. This many steps use at most 560 KiB, including the filter's own evaluation.
     */
    private static final int NESTED_MAX = 160;

    /** For slices with a larger stride, elements are looked up individually instead of scanned. */
    private static final int SCANNED_STRIDE_MAX = 16;

    /** Hashing or comparing this many bytes of a name or pattern costs one step. */
    public static final int BYTES_PER_NAME_STEP = 16;

    private static final Reply.Failure TOO_NESTED =
            Reply.Failure.limit("ERR the path takes more than 160 steps inside of each other");

    private static final Reply.Failure UNSUPPORTED_PATTERN = Reply.Failure.limit(
            "ERR the filter's regular expression is invalid, too large, or uses unsupported syntax such as Unicode properties");

    private final Json root;
    private final StepCounter steps;
    private int nested;
    // The most recently used regular expression, and its text.
    private Bytes patternText = Bytes.EMPTY;
    private @Nullable TextPattern pattern;

    public Selection(KeyspaceView keys, JsonValue document) {
        this(document, new StepCounter(keys));
    }

    /** Creates a selection on another document that shares the command's step counter. */
    public Selection(JsonValue document, StepCounter steps) {
        this.root = document.root();
        this.steps = steps;
    }

    /**
     * Counts the path evaluation steps of one command, and charges them to the keyspace view, which may abort the
     * command.
     */
    public static final class StepCounter {
        /** The maximum steps per command: a few hundred milliseconds, or a second on a busy machine. */
        private static final long MAX = 10_000_000;

        /** Serializing this many bytes costs one step. */
        private static final int REPLY_BYTES_PER_STEP = 16;

        /** Steps are charged in batches, because charging each would cost as much as the step itself. */
        private static final int CHARGE_BATCH = 128;

        private final LongConsumer work;
        private final LongConsumer memory;
        private final int featureLevel;
        private long charged;
        private long uncharged;

        public StepCounter(KeyspaceView keys) {
            this(keys::chargeWork, keys::expectParsed, keys.featureLevel());
        }

        /** @param work is charged the steps */
        public StepCounter(LongConsumer work, int featureLevel) {
            this(work, _ -> {}, featureLevel);
        }

        private StepCounter(LongConsumer work, LongConsumer memory, int featureLevel) {
            this.memory = memory;
            this.featureLevel = featureLevel;
            this.work = work;
        }

        public void add(long more) {
            uncharged += more;
            if (uncharged >= CHARGE_BATCH) {
                charge();
            }
        }

        private void charge() {
            work.accept(uncharged);
            charged += uncharged;
            uncharged = 0;
            if (charged > MAX) {
                throw new CommandException(Errors.TOO_MANY_JSON_STEPS);
            }
        }

        /** Charges for the time to serialize a value. The reply's size is limited separately. */
        void chargeReply(Json value) {
            work.accept(value.bytes() / REPLY_BYTES_PER_STEP);
        }
    }

    /** A value's location: its position among its parent's children. */
    public record Location(@Nullable Location parent, int position) {
        static final Location ROOT = new Location(null, 0);

        /** The number of enclosing arrays and objects. */
        public int depth() {
            int depth = 0;
            for (Location at = this; at.parent != null; at = at.parent) {
                depth++;
            }
            return depth;
        }
    }

    /** A value that a path matches. */
    public record Match(Json value, Location location) {
        // The measured cost, in steps, of changing one number among others.
        private static final int CHANGE_STEPS = 25;
        private static final int BYTES_PER_STEP = 64;
        // Inserting or removing one element may shift all chunks of a large array.
        private static final int CHUNKS_PER_STEP = 32;
        // A long string is copied several times.
        private static final int TEXT_BYTES_PER_STEP = 8;

        /** The approximate steps to change the value in place. */
        long changeSteps() {
            return (long) CHANGE_STEPS + location.depth();
        }

        /**
         * The approximate steps to rewrite this value: packed data is copied, and each member is looked up. A path can
         * match one value many times ({@code $[0,0,0]}), so the total copied may far exceed the document's size.
         */
        public long copySteps() {
            return switch (value) {
                case LargeObject _ -> 0;
                case LargeArray large -> large.chunks() / CHUNKS_PER_STEP;
                case PackedJson packed
                when packed.isContainer() ->
                    packed.bytes() / BYTES_PER_STEP + (packed.isObject() ? packed.size() * 2L : 0);
                case PackedJson packed -> packed.bytes() / TEXT_BYTES_PER_STEP;
            };
        }
    }

    /** Receives a match, with its location if locations are tracked, and returns whether to continue. */
    @FunctionalInterface
    private interface MatchVisitor {
        boolean visit(Json value, @Nullable Location location);
    }

    Json root() {
        return root;
    }

    /** All values that a path matches, in document order, except that ancestors come before their descendants. */
    public List<Json> values(JsonPath path) {
        List<Json> values = new ArrayList<>();
        new Walk(path.parsed().get(steps.memory), (value, _) -> {
                    Reply.checkItems(values.size() + 1);
                    return values.add(value);
                })
                .from(root, null, 0);
        return values;
    }

    /** The first value that a path matches; null if there is none. */
    public @Nullable Json first(JsonPath path) {
        @Nullable Json[] first = {null};
        new Walk(path.parsed().get(steps.memory), (value, _) -> {
                    first[0] = value;
                    return false;
                })
                .from(root, null, 0);
        return first[0];
    }

    /** All values that a path matches, with the locations needed to change them. */
    public List<Match> matches(JsonPath path) {
        List<Match> matches = new ArrayList<>();
        new Walk(path.parsed().get(steps.memory), (value, location) -> {
                    Match match = new Match(value, java.util.Objects.requireNonNull(location));
                    Reply.checkItems(matches.size() + 1);
                    count(match.changeSteps());
                    return matches.add(match);
                })
                .from(root, Location.ROOT, 0);
        return matches;
    }

    /** The single value that the steps match; null if they match none or several. */
    @Nullable
    Json only(Json from, List<JsonPath.Step> steps) {
        @Nullable Json[] only = {null};
        boolean[] isAmbiguous = {false};
        new Walk(steps, (value, _) -> {
                    isAmbiguous[0] = only[0] != null;
                    only[0] = value;
                    return !isAmbiguous[0];
                })
                .from(from, null, 0);
        return isAmbiguous[0] ? null : only[0];
    }

    /** Whether a regular expression matches anywhere in a text. Below feature level 4, an invalid one never matches. */
    boolean matchesRegex(Bytes patternText, Bytes text) {
        TextPattern current = pattern;
        count(patternText.length() / BYTES_PER_NAME_STEP);
        if (current == null || !patternText.equals(this.patternText)) {
            boolean isStrict = steps.featureLevel >= FeatureLevels.LEVEL_4;
            current = isStrict ? TextPattern.strict(patternText) : TextPattern.of(patternText);
            count(patternText.length() + current.partsAdded());
            if (isStrict && !current.isValid()) {
                throw new CommandException(UNSUPPORTED_PATTERN);
            }
            this.patternText = patternText;
            this.pattern = current;
        }
        count(current.steps(text));
        return current.matches(text);
    }

    /** Looks up an object member, and charges for the lookup. */
    Json.@Nullable Member member(Json value, Bytes name) {
        // A packed object is scanned linearly; a large one hashes the whole name.
        count(1 + (value instanceof PackedJson ? value.size() / 8 : 0) + name.length() / BYTES_PER_NAME_STEP);
        return value.member(name);
    }

    public void count(long more) {
        steps.add(more);
    }

    /** See {@link StepCounter#chargeReply}. */
    public void chargeReply(Json value) {
        steps.chargeReply(value);
    }

    /** The evaluation of one path. */
    private final class Walk {
        private final List<JsonPath.Step> path;
        private final MatchVisitor visitor;
        private boolean isDone;

        Walk(List<JsonPath.Step> path, MatchVisitor visitor) {
            this.path = path;
            this.visitor = visitor;
        }

        /** Continues from a value with the step at an index. */
        void from(Json start, @Nullable Location startLocation, int first) {
            int outer = nested;
            Json value = start;
            Location location = startLocation;
            // Most steps are a single name. Handling those in a loop saves two calls each.
            for (int index = first; enter(value, location, index); index++) {
                if (!(path.get(index) instanceof JsonPath.Names(List<Bytes> names) && names.size() == 1)) {
                    follow(value, location, index);
                    break;
                }
                Json.Member member = member(value, names.getFirst());
                if (member == null) {
                    break;
                }
                value = member.value();
                location = childLocation(location, member.position());
            }
            nested = outer;
        }

        /**
         * Visits a value, and returns whether to take another step from it. At the end of the path the value is emitted
         * instead.
         */
        private boolean enter(Json value, @Nullable Location location, int index) {
            count(1);
            if (isDone) {
                return false;
            }
            if (index == path.size()) {
                isDone = !visitor.visit(value, location);
                return false;
            }
            if (++nested > NESTED_MAX) {
                throw new CommandException(TOO_NESTED);
            }
            return true;
        }

        private void follow(Json value, @Nullable Location location, int index) {
            switch (path.get(index)) {
                case JsonPath.Names(List<Bytes> names) -> {
                    for (Bytes name : names) {
                        Json.Member member = member(value, name);
                        if (member != null) {
                            from(member.value(), childLocation(location, member.position()), index + 1);
                        }
                    }
                }
                case JsonPath.Indexes(List<Long> indexes) -> elements(value, location, index, indexes);
                case JsonPath.Slice slice -> slice(value, location, index, slice);
                case JsonPath.Children() -> children(value, location, index + 1);
                case JsonPath.Descent() -> {
                    from(value, location, index + 1);
                    children(value, location, index);
                }
                case JsonPath.Matching(Filter filter) -> {
                    if (value.kind() == Json.Kind.ARRAY || value.kind() == Json.Kind.OBJECT) {
                        value.forEach(0, (position, child) -> {
                            count(1);
                            if (filter.test(Selection.this, child)) {
                                from(child, childLocation(location, position), index + 1);
                            }
                            return !isDone;
                        });
                    } else if (filter.test(Selection.this, value)) {
                        from(value, location, index + 1);
                    }
                }
            }
        }

        private void children(Json value, @Nullable Location location, int index) {
            value.forEach(0, (position, child) -> {
                from(child, childLocation(location, position), index);
                return !isDone;
            });
        }

        private void elements(Json value, @Nullable Location location, int index, List<Long> indexes) {
            if (value.kind() != Json.Kind.ARRAY) {
                return;
            }
            for (long requested : indexes) {
                int position = Positions.boundary(requested, value.size());
                if (position < value.size()) {
                    // Packed children are scanned up to the position.
                    count(Math.min(position, PackedJson.BYTES_MAX / 4) / 8);
                    from(value.at(position), childLocation(location, position), index + 1);
                }
            }
        }

        private void slice(Json value, @Nullable Location location, int index, JsonPath.Slice slice) {
            if (value.kind() != Json.Kind.ARRAY) {
                return;
            }
            int from = Positions.boundary(slice.from(), value.size());
            int to = Positions.boundary(slice.to(), value.size());
            if (from >= to) {
                return;
            }
            count((to - from) / 8);
            if (value instanceof LargeArray && slice.stride() > SCANNED_STRIDE_MAX) {
                long stride = Math.min(slice.stride(), to);
                for (long position = from; position < to && !isDone; position += stride) {
                    from(value.at((int) position), childLocation(location, (int) position), index + 1);
                }
                return;
            }
            value.forEach(from, (position, child) -> {
                if (position < to && (position - from) % slice.stride() == 0) {
                    from(child, childLocation(location, position), index + 1);
                }
                return position < to && !isDone;
            });
        }

        private static @Nullable Location childLocation(@Nullable Location location, int position) {
            return location == null ? null : new Location(location, position);
        }
    }
}
