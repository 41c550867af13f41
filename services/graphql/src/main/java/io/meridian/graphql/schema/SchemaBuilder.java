// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.schema;

import static graphql.introspection.Introspection.DirectiveLocation.MUTATION;
import static graphql.introspection.Introspection.DirectiveLocation.QUERY;
import static graphql.introspection.Introspection.DirectiveLocation.SUBSCRIPTION;
import static graphql.schema.GraphQLList.list;
import static graphql.schema.GraphQLNonNull.nonNull;

import graphql.GraphQLContext;
import graphql.Scalars;
import graphql.execution.CoercedVariables;
import graphql.language.Value;
import graphql.schema.Coercing;
import graphql.schema.CoercingParseLiteralException;
import graphql.schema.CoercingParseValueException;
import graphql.schema.GraphQLArgument;
import graphql.schema.GraphQLDirective;
import graphql.schema.GraphQLFieldDefinition;
import graphql.schema.GraphQLInputType;
import graphql.schema.GraphQLObjectType;
import graphql.schema.GraphQLOutputType;
import graphql.schema.GraphQLScalarType;
import graphql.schema.GraphQLSchema;
import io.meridian.engine.Args;
import io.meridian.engine.command.CommandTable;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds graphql-java's schema from {@link Fields}. It serves validation and introspection, and so has no data
 * fetchers.
 */
public final class SchemaBuilder {
    public static final String TRANSACTION = "transaction";
    public static final String BASE64 = "base64";

    private static final GraphQLScalarType INT64 = scalar(
            InputType.INT64.typeName(),
            InputType.INT64,
            "A signed 64-bit integer. A result is a number up to 2^53 - 1, and a string of digits beyond that, where"
                    + " JavaScript would round it. An argument may be either.");
    private static final GraphQLScalarType SCORE = scalar(
            InputType.SCORE.typeName(), InputType.SCORE, "A double: a number, or the string \"inf\" or \"-inf\".");
    private static final GraphQLScalarType SCORE_BOUND = scalar(
            InputType.SCORE_BOUND.typeName(),
            InputType.SCORE_BOUND,
            "One end of a range of scores: a Score, or a string such as \"(1.5\", which excludes that score.");
    private static final GraphQLScalarType REPLY = scalar(
            "Reply", InputType.TEXT, "Any reply, as in the REST API: a string, an Int64, null, or a list of replies.");

    private final Map<String, GraphQLObjectType> objects = new HashMap<>();

    private SchemaBuilder() {}

    public static GraphQLSchema build(CommandTable commands) {
        return new SchemaBuilder().schema(commands);
    }

    private GraphQLSchema schema(CommandTable commands) {
        var query = GraphQLObjectType.newObject().name("Query");
        var mutation = GraphQLObjectType.newObject().name("Mutation");
        var subscription = GraphQLObjectType.newObject().name("Subscription");
        query.field(field(Fields.GENERIC, "Runs any command that only reads, given as its name and arguments."));
        mutation.field(field(Fields.GENERIC, "Runs any command, given as its name and arguments."));
        for (CommandField field : Fields.TYPED) {
            Args line = Args.of(field.syntax().split(" ", -1));
            (Fields.isQuery(commands.find(line).orElseThrow()) ? query : mutation).field(field(field, field.syntax()));
        }
        Fields.SUBSCRIPTIONS.forEach(field -> subscription.field(field(field, field.syntax())));
        return GraphQLSchema.newSchema()
                .query(query)
                .mutation(mutation)
                .subscription(subscription)
                .additionalDirective(GraphQLDirective.newDirective()
                        .name(TRANSACTION)
                        .description("Runs the operation's fields as one transaction, like MULTI and EXEC.")
                        .validLocations(QUERY, MUTATION)
                        .build())
                .additionalDirective(GraphQLDirective.newDirective()
                        .name(BASE64)
                        .description("Keys, values, members and channels are base64, in arguments and in results.")
                        .validLocations(QUERY, MUTATION, SUBSCRIPTION)
                        .build())
                .build();
    }

    /** A root field is nullable, so that its error does not discard the results of the others. */
    private GraphQLFieldDefinition field(CommandField field, String description) {
        var definition = GraphQLFieldDefinition.newFieldDefinition()
                .name(field.name())
                .description(description)
                .type(output(field.result()));
        for (Part.Argument argument : field.arguments()) {
            GraphQLInputType type = argument.isList() ? list(nonNull(input(argument.type()))) : input(argument.type());
            definition.argument(GraphQLArgument.newArgument()
                    .name(argument.name())
                    .type(argument.isRequired() ? nonNull(type) : type));
        }
        return definition.build();
    }

    private static GraphQLInputType input(InputType type) {
        return switch (type) {
            case TEXT, BYTES -> Scalars.GraphQLString;
            case BOOLEAN -> Scalars.GraphQLBoolean;
            case INT -> Scalars.GraphQLInt;
            case INT64 -> INT64;
            case SCORE -> SCORE;
            case SCORE_BOUND -> SCORE_BOUND;
        };
    }

    private GraphQLOutputType output(OutputType type) {
        return switch (type) {
            case OutputType.Scalar scalar ->
                switch (scalar) {
                    case TEXT, BYTES -> Scalars.GraphQLString;
                    case BOOLEAN -> Scalars.GraphQLBoolean;
                    case INT -> Scalars.GraphQLInt;
                    case INT64 -> INT64;
                    case SCORE -> SCORE;
                    case REPLY -> REPLY;
                };
            case OutputType.ListOf(OutputType element, boolean hasNulls) ->
                list(hasNulls ? output(element) : nonNull(output(element)));
            case OutputType.Struct struct -> object(struct);
        };
    }

    private GraphQLObjectType object(OutputType.Struct struct) {
        GraphQLObjectType known = objects.get(struct.name());
        if (known != null) {
            return known;
        }
        var builder = GraphQLObjectType.newObject().name(struct.name()).description(struct.description());
        for (OutputType.Property property : struct.properties()) {
            builder.field(GraphQLFieldDefinition.newFieldDefinition()
                    .name(property.name())
                    .type(nonNull(output(property.type()))));
        }
        GraphQLObjectType built = builder.build();
        objects.put(struct.name(), built);
        return built;
    }

    private static GraphQLScalarType scalar(String name, InputType accepted, String description) {
        return GraphQLScalarType.newScalar()
                .name(name)
                .description(description)
                .coercing(new InputCoercing(accepted))
                .build();
    }

    /** Checks literals and variables. graphql-java never serializes a result of these scalars. */
    private record InputCoercing(InputType type) implements Coercing<String, String> {
        @Override
        public String parseValue(Object value, GraphQLContext context, Locale locale) {
            try {
                return type.text(value);
            } catch (IllegalArgumentException invalid) {
                throw new CoercingParseValueException(invalid.getMessage(), invalid);
            }
        }

        @Override
        public @Nullable String parseLiteral(
                Value<?> literal, CoercedVariables variables, GraphQLContext context, Locale locale) {
            try {
                return type.text(Literals.scalar(literal));
            } catch (IllegalArgumentException invalid) {
                throw new CoercingParseLiteralException(invalid.getMessage(), invalid);
            }
        }
    }
}
