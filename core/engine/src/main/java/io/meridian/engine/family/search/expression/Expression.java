// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.search.expression;

import io.meridian.engine.Bytes;
import java.util.List;

/** A parsed expression. */
public interface Expression {
    /** What an expression is evaluated on. */
    interface Scope {
        /** A property's value; {@link Datum.Null} if it is missing. */
        Datum property(Bytes name);

        /** Counts intermediate values, or releases them if negative. Throws CommandException if they take too much. */
        default void hold(long bytes) {}

        /** The words of the document that the query has matched. */
        default List<Datum> matchedTerms() {
            return List.of();
        }
    }

    /** Throws CommandException for an operand of the wrong type. */
    Datum on(Scope scope);
}
