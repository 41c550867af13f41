// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.schema;

import graphql.language.BooleanValue;
import graphql.language.FloatValue;
import graphql.language.IntValue;
import graphql.language.StringValue;
import graphql.language.Value;
import org.jspecify.annotations.Nullable;

/** Converts a document's literals to the values that JSON variables have, so that one coercion serves both. */
public final class Literals {
    private Literals() {}

    /** Returns a String, Long, Double or Boolean; null for any other literal. */
    public static @Nullable Object scalar(Value<?> literal) {
        return switch (literal) {
            case StringValue string -> string.getValue();
            case IntValue integer
            when integer.getValue().bitLength() < Long.SIZE ->
                integer.getValue().longValue();
            case IntValue huge -> huge.getValue().doubleValue();
            case FloatValue real -> real.getValue().doubleValue();
            case BooleanValue truth -> truth.isValue();
            default -> null;
        };
    }
}
