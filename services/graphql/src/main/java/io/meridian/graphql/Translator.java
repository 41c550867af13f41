// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.engine.Args;
import io.meridian.engine.command.CommandTable;
import io.meridian.graphql.document.CompiledDocument;
import io.meridian.graphql.document.Compiler;
import io.meridian.graphql.document.Inputs;
import io.meridian.graphql.document.InvalidRequestException;
import io.meridian.graphql.document.InvalidRequestException.Code;
import io.meridian.graphql.document.Operation;
import io.meridian.graphql.document.Selection;
import io.meridian.graphql.document.Template;
import io.meridian.graphql.response.Envelope;
import io.meridian.graphql.response.OperationEncoder;
import io.meridian.graphql.response.RootField;
import io.meridian.graphql.response.SubscriptionFeed;
import io.meridian.graphql.schema.CommandField;
import io.meridian.graphql.schema.Fields;
import io.meridian.rest.dialect.Translation;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Translates one request to commands. Its methods throw {@link InvalidRequestException} if the request is invalid.
 *
 * @param strings those of its document's {@link Template}
 * @param argumentBytesMax for the arguments of all its commands together
 */
record Translator(
        CommandTable table, GraphqlRequest request, List<String> strings, Envelope envelope, long argumentBytesMax) {
    /** How often aliases may repeat a property of one object, each time with a copy of its value. */
    private static final int COPIES_MAX = 2;

    private static final int INTROSPECTION_CHARS_MAX = 1024 * 1024;

    /** Loaded by the first introspection. */
    private static final class Json {
        static final ObjectMapper MAPPER = new ObjectMapper();
    }

    /** Uses the compiled template, which has no introspection. Fast enough for an event loop. */
    Translation translateCached(CompiledDocument document) {
        Operation operation = operationOf(document);
        Inputs inputs = new Inputs(operation, request.variables(), strings);
        return translate(operation, inputs, inputs.collect(operation.selections()), Map.of());
    }

    /** Compiles the document as it was sent, so that errors have the right positions, and answers its introspection. */
    Translation compileAndTranslate(Compiler compiler) {
        Operation operation = operationOf(compiler.compile(Template.verbatim(request.query())));
        Inputs inputs = new Inputs(operation, request.variables(), List.of());
        List<Selection> selected = inputs.collect(operation.selections());
        Map<String, String> introspected = new HashMap<>();
        if (selected.stream().anyMatch(Selection::isIntrospection)) {
            Map<String, @Nullable Object> values = compiler.introspect(request.query(), operation, request.variables());
            selected.stream()
                    .filter(Selection::isIntrospection)
                    .forEach(selection -> introspected.put(selection.key(), json(values.get(selection.key()))));
        }
        if (introspected.values().stream().mapToLong(String::length).sum() > INTROSPECTION_CHARS_MAX) {
            throw InvalidRequestException.tooMany("characters in the result of introspection", INTROSPECTION_CHARS_MAX);
        }
        return translate(operation, inputs, selected, introspected);
    }

    private Operation operationOf(CompiledDocument document) {
        Operation operation = document.operation(request.operationName());
        // Browsers, proxies and crawlers send and repeat a GET unasked.
        if (request.isGet() && operation.kind() == Operation.Kind.MUTATION) {
            throw new InvalidRequestException(Code.METHOD_NOT_ALLOWED, "send a mutation with POST");
        }
        return operation;
    }

    private static String json(@Nullable Object value) {
        try {
            return Json.MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private Translation translate(
            Operation operation, Inputs inputs, List<Selection> selected, Map<String, String> introspected) {
        CommandLines lines = new CommandLines(table, operation, inputs, argumentBytesMax);
        List<RootField> fields = new ArrayList<>(selected.size());
        List<Args> commands = new ArrayList<>(selected.size());
        for (Selection selection : selected) {
            String known = selection.name().equals(Selection.TYPENAME)
                    ? '"' + operation.kind().typeName() + '"'
                    : introspected.get(selection.key());
            if (known != null) {
                fields.add(new RootField.Known(selection.key(), known));
            } else {
                CommandField field = Fields.named(selection.name());
                checkCopies(selection.children());
                commands.add(lines.of(field, selection));
                fields.add(new RootField.Replied(selection.key(), field.result(), selection.children()));
            }
        }
        if (operation.kind() != Operation.Kind.SUBSCRIPTION) {
            OperationEncoder encoder = new OperationEncoder(fields, operation.isBase64(), envelope);
            return new Translation.Commands(commands, operation.isTransaction(), encoder);
        }
        if (fields.size() == 1 && fields.getFirst() instanceof RootField.Replied field) {
            return new Translation.Events(new SubscriptionFeed(commands.getFirst(), field, operation.isBase64()));
        }
        throw new InvalidRequestException(
                Code.GRAPHQL_VALIDATION_FAILED, "a subscription must select exactly one field");
    }

    private static void checkCopies(List<Selection> properties) {
        if (properties.isEmpty()) {
            return;
        }
        Map<String, Integer> copies = new HashMap<>();
        for (Selection property : properties) {
            if (copies.merge(property.name(), 1, Integer::sum) > COPIES_MAX) {
                throw InvalidRequestException.tooMany(
                        "selections of '" + property.name() + "' in one object", COPIES_MAX);
            }
            checkCopies(property.children());
        }
    }
}
