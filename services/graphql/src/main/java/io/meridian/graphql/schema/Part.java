// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.schema;

/** A part of a field's command line. */
public sealed interface Part {
    /** A command's name, or a fixed option. */
    record Word(String text) implements Part {}

    /**
     * A GraphQL argument. If an optional one is null or omitted, it adds nothing but its count.
     *
     * @param keyword precedes the value, unless it is empty
     * @param isCounted whether the number of elements precedes them
     */
    record Argument(String name, InputType type, boolean isList, boolean isRequired, String keyword, boolean isCounted)
            implements Part {
        static Argument of(String name, InputType type) {
            return new Argument(name, type, false, true, "", false);
        }

        static Argument listOf(String name, InputType type) {
            return new Argument(name, type, true, true, "", false);
        }

        Argument optional() {
            return optionalAfter("");
        }

        Argument optionalAfter(String word) {
            return new Argument(name, type, isList, false, word, isCounted);
        }

        Argument counted() {
            return new Argument(name, type, isList, isRequired, keyword, true);
        }
    }
}
