// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.document;

import io.meridian.graphql.document.InvalidRequestException.Code;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The values that one request gives to a compiled operation: its variables, and the strings of its template. */
public final class Inputs {
    private final List<String> strings;
    private final Map<String, @Nullable Object> variables = new HashMap<>();

    /** Checks the variables against their definitions, and applies the defaults. */
    public Inputs(Operation operation, Map<String, @Nullable Object> given, List<String> strings) {
        this.strings = strings;
        for (Operation.Variable variable : operation.variables()) {
            Expression defaultValue = variable.defaultValue();
            Object value = given.containsKey(variable.name()) || defaultValue == null
                    ? given.get(variable.name())
                    : evaluate(defaultValue);
            check(variable, value);
            variables.put(variable.name(), value);
        }
    }

    private static void check(Operation.Variable variable, @Nullable Object value) {
        try {
            if (variable.isList() && value instanceof List<?> elements) {
                for (Object element : elements) {
                    var _ = variable.type().text(element);
                }
            } else if (value != null || variable.isRequired()) {
                var _ = variable.type().text(value);
            }
        } catch (IllegalArgumentException invalid) {
            throw new InvalidRequestException(
                    Code.BAD_USER_INPUT, "variable $" + variable.name() + ": " + invalid.getMessage());
        }
    }

    /** Returns a String, Long, Double, Boolean, List or null. */
    public @Nullable Object evaluate(Expression expression) {
        return switch (expression) {
            case Expression.Constant constant -> constant.value();
            case Expression.Variable variable -> variables.get(variable.name());
            case Expression.Placeholder placeholder -> strings.get(placeholder.index());
            case Expression.ListOf list -> {
                List<@Nullable Object> values = new ArrayList<>(list.elements().size());
                list.elements().forEach(element -> values.add(evaluate(element)));
                yield values;
            }
        };
    }

    /**
     * Drops the skipped fields, and merges those with the same key, at all levels (GraphQL specification, §6.3.2).
     * Validation has ensured that such fields have the same name and arguments.
     */
    public List<Selection> collect(List<Selection> selections) {
        Map<String, Selection> byKey = LinkedHashMap.newLinkedHashMap(selections.size());
        Map<String, List<Selection>> children = new HashMap<>();
        for (Selection selection : selections) {
            if (isIncluded(selection)) {
                byKey.putIfAbsent(selection.key(), selection);
                if (!selection.children().isEmpty()) {
                    children.computeIfAbsent(selection.key(), _ -> new ArrayList<>())
                            .addAll(selection.children());
                }
            }
        }
        List<Selection> collected = new ArrayList<>(byKey.size());
        for (Selection first : byKey.values()) {
            List<Selection> merged = children.get(first.key());
            collected.add(merged == null ? first : first.withChildren(collect(merged)));
        }
        return collected;
    }

    private boolean isIncluded(Selection selection) {
        for (Selection.Condition condition : selection.conditions()) {
            if (!(evaluate(condition.expression()) instanceof Boolean value)) {
                throw new InvalidRequestException(Code.BAD_USER_INPUT, "the condition of @skip or @include is null");
            }
            if (value != condition.wanted()) {
                return false;
            }
        }
        return true;
    }
}
