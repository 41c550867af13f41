// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.document;

import java.util.List;
import java.util.Map;

/**
 * A field in a compiled document, where fragments are already expanded.
 *
 * @param key its name in the response: the alias, or else the field's name
 * @param conditions from its own {@code @skip} and {@code @include}, and those of the fragments around it
 */
public record Selection(
        String key,
        String name,
        Map<String, Expression> arguments,
        List<Condition> conditions,
        List<Selection> children) {
    public static final String TYPENAME = "__typename";

    /** The field is selected only if the expression has the wanted value. */
    public record Condition(Expression expression, boolean wanted) {}

    public boolean isIntrospection() {
        return name.equals("__schema") || name.equals("__type");
    }

    Selection withChildren(List<Selection> others) {
        return new Selection(key, name, arguments, conditions, others);
    }
}
