// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.path;

import io.meridian.engine.family.json.document.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A JSONPath filter expression. */
sealed interface Filter {
    /**
     * Whether the filter matches a value.
     *
     * @param selection evaluates paths inside the filter, and counts the steps
     */
    boolean test(Selection selection, Json value);

    record AnyOf(List<Filter> filters) implements Filter {
        @Override
        public boolean test(Selection selection, Json value) {
            for (Filter filter : filters) {
                if (filter.test(selection, value)) {
                    return true;
                }
            }
            return false;
        }
    }

    record AllOf(List<Filter> filters) implements Filter {
        @Override
        public boolean test(Selection selection, Json value) {
            for (Filter filter : filters) {
                if (!filter.test(selection, value)) {
                    return false;
                }
            }
            return true;
        }
    }

    record Not(Filter filter) implements Filter {
        @Override
        public boolean test(Selection selection, Json value) {
            return !filter.test(selection, value);
        }
    }

    record Exists(Term term) implements Filter {
        @Override
        public boolean test(Selection selection, Json value) {
            selection.count(1);
            return term.value(selection, value) != null;
        }
    }

    record Compares(Term left, Operator operator, Term right) implements Filter {
        @Override
        public boolean test(Selection selection, Json value) {
            selection.count(1);
            return operator.test(selection, left.value(selection, value), right.value(selection, value));
        }
    }

    /** An operand of a comparison. */
    sealed interface Term {
        /** The operand's value; null if it matches no value or several. */
        @Nullable
        Json value(Selection selection, Json current);
    }

    record Literal(Json value) implements Term {
        @Override
        public Json value(Selection selection, Json current) {
            return value;
        }
    }

    /** A path operand, relative to the tested value ({@code @}) or to the root ({@code $}). */
    record PathTerm(boolean fromRoot, List<JsonPath.Step> steps) implements Term {
        @Override
        public @Nullable Json value(Selection selection, Json current) {
            return selection.only(fromRoot ? selection.root() : current, steps);
        }
    }

    /** A comparison operator. A missing operand is not equal to anything. */
    enum Operator {
        EQUAL("=="),
        NOT_EQUAL("!="),
        AT_LEAST(">="),
        ABOVE(">"),
        AT_MOST("<="),
        BELOW("<"),
        MATCHES("=~");

        private final String symbol;

        Operator(String symbol) {
            this.symbol = symbol;
        }

        String symbol() {
            return symbol;
        }

        boolean test(Selection selection, @Nullable Json left, @Nullable Json right) {
            return switch (this) {
                case EQUAL -> areEqual(selection, left, right);
                case NOT_EQUAL -> !areEqual(selection, left, right);
                case AT_LEAST -> order(selection, left, right) >= 0;
                case ABOVE -> order(selection, left, right) > 0;
                case AT_MOST -> order(selection, right, left) >= 0;
                case BELOW -> order(selection, right, left) > 0;
                case MATCHES -> matches(selection, left, right);
            };
        }

        private static boolean areEqual(Selection selection, @Nullable Json left, @Nullable Json right) {
            return left != null && right != null && Comparison.areEqual(selection, left, right);
        }

        private static boolean matches(Selection selection, @Nullable Json text, @Nullable Json pattern) {
            return text != null
                    && pattern != null
                    && text.kind() == Json.Kind.STRING
                    && pattern.kind() == Json.Kind.STRING
                    && selection.matchesRegex(
                            pattern.scalar().text(), text.scalar().text());
        }

        /**
         * Compares two values. The result is also negative if they have no order, so that every ordering test fails.
         */
        private static int order(Selection selection, @Nullable Json one, @Nullable Json other) {
            return one == null || other == null
                    ? -1
                    : Comparison.order(selection, one, other).orElse(-1);
        }
    }
}
