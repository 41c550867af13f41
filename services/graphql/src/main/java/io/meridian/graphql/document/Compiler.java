// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.document;

import graphql.ExecutionInput;
import graphql.ExecutionResult;
import graphql.GraphQL;
import graphql.ParseAndValidate;
import graphql.execution.ResultNodesInfo;
import graphql.execution.preparsed.PreparsedDocumentEntry;
import graphql.language.AstTransformer;
import graphql.language.Document;
import graphql.language.Field;
import graphql.language.FragmentDefinition;
import graphql.language.Node;
import graphql.language.NodeVisitorStub;
import graphql.language.OperationDefinition;
import graphql.language.TypeName;
import graphql.parser.InvalidSyntaxException;
import graphql.parser.Parser;
import graphql.parser.ParserEnvironment;
import graphql.parser.ParserOptions;
import graphql.parser.exceptions.ParseCancelledException;
import graphql.parser.exceptions.ParseCancelledTooDeepException;
import graphql.schema.GraphQLSchema;
import graphql.util.TraversalControl;
import graphql.util.TraverserContext;
import graphql.util.TreeTransformerUtil;
import graphql.validation.GoodFaithIntrospectionExceeded;
import graphql.validation.ValidationError;
import io.meridian.engine.command.CommandTable;
import io.meridian.graphql.document.InvalidRequestException.Code;
import io.meridian.graphql.schema.InputType;
import io.meridian.graphql.schema.SchemaBuilder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Parses and validates documents, and answers introspection, with graphql-java. Thread-safe. Its construction and all
 * its methods are too slow for an event loop.
 */
public final class Compiler {
    /**
     * Limit (graphql): Result of introspection | {INTROSPECTION_VALUES_MAX} values | 400; nothing runs
     *
     * <p>GraphiQL's query has less than a third of this.
     */
    private static final int INTROSPECTION_VALUES_MAX = 30_000;

    /** Enough for the deepest document within {@link DocumentLimits}, and too little to overflow the stack. */
    private static final int GRAMMAR_DEPTH_MAX = 200;

    private static final ParserOptions OPTIONS = ParserOptions.newParserOptions()
            .maxCharacters(DocumentLimits.CHARS_MAX)
            .maxTokens(DocumentLimits.TOKENS_MAX)
            .maxRuleDepth(GRAMMAR_DEPTH_MAX)
            .captureLineComments(false)
            .build();

    private static final String FLOAT = "Float";

    private final GraphQLSchema schema;

    public Compiler(CommandTable commands) {
        this.schema = SchemaBuilder.build(commands);
    }

    /** Throws {@link InvalidRequestException} if the document is invalid or exceeds a limit. */
    public CompiledDocument compile(Template template) {
        Document document = parse(template.text());
        Map<String, FragmentDefinition> fragments = new LinkedHashMap<>();
        for (FragmentDefinition fragment : document.getDefinitionsOfType(FragmentDefinition.class)) {
            // The limits must see the same fragments as validation does.
            if (fragments.put(fragment.getName(), fragment) != null) {
                throw new InvalidRequestException(
                        Code.GRAPHQL_VALIDATION_FAILED, "there are several fragments named " + fragment.getName());
            }
        }
        int selections = DocumentLimits.check(document, fragments);
        if (template.text().contains(FLOAT)) {
            document = withFloatAsScore(document);
        }
        validate(document);
        OperationCompiler operations =
                new OperationCompiler(fragments, !template.strings().isEmpty());
        return new CompiledDocument(
                document.getDefinitionsOfType(OperationDefinition.class).stream()
                        .map(operations::compile)
                        .toList(),
                selections);
    }

    /** Clients declare the variable for a score as a Float, which the schema lacks because it has no infinity. */
    private static Document withFloatAsScore(Document document) {
        return (Document) new AstTransformer().transform(document, new NodeVisitorStub() {
            @Override
            @SuppressWarnings("rawtypes") // As graphql-java declares it.
            public TraversalControl visitTypeName(TypeName type, TraverserContext<Node> context) {
                return FLOAT.equals(type.getName())
                        ? TreeTransformerUtil.changeNode(context, new TypeName(InputType.SCORE.typeName()))
                        : TraversalControl.CONTINUE;
            }
        });
    }

    private void refuseMutationsInQueries(Document document) {
        for (OperationDefinition operation : document.getDefinitionsOfType(OperationDefinition.class)) {
            if (operation.getOperation() != OperationDefinition.Operation.QUERY) {
                continue;
            }
            for (Field field : operation.getSelectionSet().getSelectionsOfType(Field.class)) {
                if (schema.getQueryType().getField(field.getName()) == null
                        && Objects.requireNonNull(schema.getMutationType()).getField(field.getName()) != null) {
                    throw new InvalidRequestException(
                            Code.GRAPHQL_VALIDATION_FAILED, field.getName() + " is not a query; send it in a mutation");
                }
            }
        }
    }

    private void validate(Document document) {
        List<ValidationError> errors;
        try {
            errors = ParseAndValidate.validate(schema, document, Locale.ENGLISH);
        } catch (GoodFaithIntrospectionExceeded _) {
            throw new InvalidRequestException(
                    Code.LIMIT_EXCEEDED,
                    "the introspection is too large or repetitive. Limit: 500 fields, 20 levels, and one each of"
                            + " __schema, __type, fields, inputFields, interfaces and possibleTypes");
        }
        if (!errors.isEmpty()) {
            refuseMutationsInQueries(document);
            throw InvalidRequestException.of(Code.GRAPHQL_VALIDATION_FAILED, errors);
        }
    }

    private static Document parse(String text) {
        NumberLimit.check(text);
        try {
            return Parser.parse(ParserEnvironment.newParserEnvironment()
                    .document(text)
                    .parserOptions(OPTIONS)
                    .locale(Locale.ENGLISH)
                    .build());
        } catch (ParseCancelledException tooLong) {
            throw String.valueOf(tooLong.getMessage()).contains("whitespace")
                    ? InvalidRequestException.tooMany("whitespace tokens", OPTIONS.getMaxWhitespaceTokens())
                    : InvalidRequestException.tooMany("tokens in the document", DocumentLimits.TOKENS_MAX);
        } catch (ParseCancelledTooDeepException _) {
            throw new InvalidRequestException(
                    Code.LIMIT_EXCEEDED,
                    "the document is nested too deeply. Limit: " + GRAMMAR_DEPTH_MAX + " grammar rules");
        } catch (InvalidSyntaxException invalid) {
            throw InvalidRequestException.of(Code.GRAPHQL_PARSE_FAILED, List.of(invalid.toInvalidSyntaxError()));
        }
    }

    /**
     * Answers the introspection fields of a query that {@link #compile} has accepted.
     *
     * @return the values by response key; null for the other fields, which do not run here
     */
    public Map<String, @Nullable Object> introspect(
            String text, Operation operation, Map<String, @Nullable Object> variables) {
        PreparsedDocumentEntry valid = new PreparsedDocumentEntry(parse(text));
        ExecutionInput input = ExecutionInput.newExecutionInput(text)
                .operationName(operation.name().isEmpty() ? null : operation.name())
                .variables(variables)
                .locale(Locale.ENGLISH)
                .graphQLContext(Map.of(ResultNodesInfo.MAX_RESULT_NODES, INTROSPECTION_VALUES_MAX))
                .build();
        ExecutionResult result = GraphQL.newGraphQL(schema)
                .preparsedDocumentProvider((_, _) -> CompletableFuture.completedFuture(valid))
                .build()
                .execute(input);
        ResultNodesInfo values = input.getGraphQLContext().get(ResultNodesInfo.RESULT_NODES_INFO);
        if (values != null && values.isMaxResultNodesExceeded()) {
            throw InvalidRequestException.tooMany("values in the result of introspection", INTROSPECTION_VALUES_MAX);
        }
        if (!result.getErrors().isEmpty()) {
            throw InvalidRequestException.of(Code.BAD_USER_INPUT, result.getErrors());
        }
        return Objects.requireNonNull(result.getData());
    }
}
