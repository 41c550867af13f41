// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.document;

import graphql.language.Argument;
import graphql.language.ArrayValue;
import graphql.language.Directive;
import graphql.language.Field;
import graphql.language.FragmentDefinition;
import graphql.language.FragmentSpread;
import graphql.language.InlineFragment;
import graphql.language.ListType;
import graphql.language.NonNullType;
import graphql.language.OperationDefinition;
import graphql.language.SelectionSet;
import graphql.language.StringValue;
import graphql.language.Type;
import graphql.language.Value;
import graphql.language.VariableDefinition;
import graphql.language.VariableReference;
import graphql.schema.idl.TypeUtil;
import io.meridian.graphql.document.InvalidRequestException.Code;
import io.meridian.graphql.schema.InputType;
import io.meridian.graphql.schema.Literals;
import io.meridian.graphql.schema.SchemaBuilder;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the operations of one valid document from graphql-java's syntax tree. The schema has no interfaces or
 * unions, so the type condition of a valid fragment always holds.
 */
final class OperationCompiler {
    private final Map<String, FragmentDefinition> fragments;
    private final boolean hasPlaceholders;
    // All uses of a fragment share its arguments, which may be long lists.
    private final IdentityHashMap<Field, Map<String, Expression>> arguments = new IdentityHashMap<>();

    OperationCompiler(Map<String, FragmentDefinition> fragments, boolean hasPlaceholders) {
        this.fragments = fragments;
        this.hasPlaceholders = hasPlaceholders;
    }

    Operation compile(OperationDefinition operation) {
        return new Operation(
                Objects.requireNonNullElse(operation.getName(), ""),
                Operation.Kind.valueOf(operation.getOperation().name()),
                operation.hasDirective(SchemaBuilder.TRANSACTION),
                operation.hasDirective(SchemaBuilder.BASE64),
                operation.getVariableDefinitions().stream().map(this::variable).toList(),
                selections(operation.getSelectionSet()));
    }

    private Operation.Variable variable(VariableDefinition definition) {
        Type<?> declared = definition.getType();
        Type<?> nullable = declared instanceof NonNullType required ? required.getType() : declared;
        String typeName = String.valueOf(TypeUtil.unwrapAll(declared).getName());
        Value<?> defaultValue = definition.getDefaultValue();
        return new Operation.Variable(
                definition.getName(),
                InputType.named(typeName)
                        .orElseThrow(() -> new InvalidRequestException(
                                Code.GRAPHQL_VALIDATION_FAILED, "no argument has the type " + typeName)),
                nullable instanceof ListType,
                declared instanceof NonNullType,
                defaultValue == null ? null : expression(defaultValue));
    }

    private List<Selection> selections(@Nullable SelectionSet set) {
        if (set == null) {
            return List.of();
        }
        List<Selection> all = new ArrayList<>();
        expand(set, List.of(), all);
        return List.copyOf(all);
    }

    private void expand(SelectionSet set, List<Selection.Condition> outer, List<Selection> into) {
        for (Object selection : set.getSelections()) {
            switch (selection) {
                case Field field ->
                    into.add(new Selection(
                            field.getResultKey(),
                            field.getName(),
                            arguments.computeIfAbsent(field, this::argumentsOf),
                            conditions(outer, field.getDirectives()),
                            selections(field.getSelectionSet())));
                case InlineFragment inline ->
                    expand(inline.getSelectionSet(), conditions(outer, inline.getDirectives()), into);
                case FragmentSpread spread ->
                    expand(
                            Objects.requireNonNull(fragments.get(spread.getName()))
                                    .getSelectionSet(),
                            conditions(outer, spread.getDirectives()),
                            into);
                default -> throw new IllegalStateException("unknown selection " + selection.getClass());
            }
        }
    }

    private Map<String, Expression> argumentsOf(Field field) {
        return field.getArguments().stream()
                .collect(Collectors.toUnmodifiableMap(Argument::getName, argument -> expression(argument.getValue())));
    }

    private List<Selection.Condition> conditions(List<Selection.Condition> outer, List<Directive> directives) {
        if (directives.isEmpty()) {
            return outer;
        }
        Stream<Selection.Condition> own = directives.stream()
                .filter(directive -> List.of("skip", "include").contains(directive.getName()))
                .map(directive -> new Selection.Condition(
                        expression(directive.getArguments().getFirst().getValue()),
                        directive.getName().equals("include")));
        return Stream.concat(outer.stream(), own).toList();
    }

    private Expression expression(Value<?> value) {
        return switch (value) {
            case VariableReference variable -> new Expression.Variable(variable.getName());
            case StringValue index
            when hasPlaceholders ->
                new Expression.Placeholder(Integer.parseInt(Objects.requireNonNull(index.getValue())));
            case ArrayValue array -> {
                List<Expression> elements = new ArrayList<>();
                for (Value<?> element : array.getValues()) {
                    elements.add(expression(element));
                }
                yield new Expression.ListOf(List.copyOf(elements));
            }
            default -> new Expression.Constant(Literals.scalar(value));
        };
    }
}
