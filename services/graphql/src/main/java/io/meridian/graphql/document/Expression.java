// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.document;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A value in a compiled document. {@link Inputs} evaluates it for one request. */
public sealed interface Expression {
    record Constant(@Nullable Object value) implements Expression {}

    record Variable(String name) implements Expression {}

    /** One of the strings of a {@link Template}. */
    record Placeholder(int index) implements Expression {}

    record ListOf(List<Expression> elements) implements Expression {}
}
