// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.graphql.document.Expression;
import io.meridian.graphql.document.Inputs;
import io.meridian.graphql.document.InvalidRequestException;
import io.meridian.graphql.document.InvalidRequestException.Code;
import io.meridian.graphql.document.Operation;
import io.meridian.graphql.document.Selection;
import io.meridian.graphql.schema.CommandField;
import io.meridian.graphql.schema.Fields;
import io.meridian.graphql.schema.InputType;
import io.meridian.graphql.schema.Part;
import io.meridian.rest.message.RestErrors;
import io.meridian.rest.message.RestLimits;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds and checks the commands of one request's fields. */
final class CommandLines {
    private static final int REPLACEMENT = 0xFFFD;

    private final CommandTable table;
    private final Operation operation;
    private final Inputs inputs;
    private final long bytesMax;
    private final List<Bytes> words = new ArrayList<>();
    private long bytes;
    private int count;

    /** @param bytesMax for the arguments of all commands together */
    CommandLines(CommandTable table, Operation operation, Inputs inputs, long bytesMax) {
        this.table = table;
        this.operation = operation;
        this.inputs = inputs;
        this.bytesMax = bytesMax;
    }

    /** Throws {@link InvalidRequestException} if an argument is invalid, or the request has too many. */
    Args of(CommandField field, Selection selection) {
        words.clear();
        for (Part part : field.parts()) {
            switch (part) {
                case Part.Word word -> add(Bytes.of(word.text()));
                case Part.Argument argument -> {
                    Expression given = selection.arguments().get(argument.name());
                    try {
                        add(argument, given == null ? null : inputs.evaluate(given));
                    } catch (IllegalArgumentException wrong) {
                        throw invalid(selection, "argument " + argument.name() + ": " + wrong.getMessage());
                    }
                }
            }
        }
        if (words.isEmpty()) {
            throw invalid(selection, RestErrors.EMPTY_COMMAND);
        }
        Args line = Args.of(words);
        try {
            check(field, selection, line);
        } catch (CommandException refused) {
            throw invalid(selection, refused.reply().line());
        }
        return line;
    }

    private void check(CommandField field, Selection selection, Args line) {
        Command command = table.require(line);
        if (!field.isGeneric()) {
            // Not for any command: the parsers of some need what the router attaches later.
            var _ = command.parser().parse(line);
        } else if (command.spec().has(Flag.NEEDS_CONNECTION)) {
            throw invalid(selection, RestErrors.notAllowedInRest(line.textAt(0)));
        } else if (operation.kind() == Operation.Kind.QUERY && !Fields.isQuery(command)) {
            throw invalid(selection, command.spec().name() + " is not a read; send it in a mutation");
        }
    }

    private void add(Part.Argument argument, @Nullable Object value) {
        if (value == null && argument.isRequired()) {
            throw new IllegalArgumentException("must not be null");
        }
        // GraphQL takes a single value for a list of one.
        List<?> values =
                value == null ? List.of() : argument.isList() && value instanceof List<?> list ? list : List.of(value);
        if (argument.isCounted()) {
            add(Bytes.of(Integer.toString(values.size())));
        }
        if (!values.isEmpty() && !argument.keyword().isEmpty()) {
            add(Bytes.of(argument.keyword()));
        }
        for (Object element : values) {
            String text = argument.type().text(element);
            add(operation.isBase64() && argument.type() == InputType.BYTES ? decoded(text) : utf8(text));
        }
    }

    private void add(Bytes word) {
        // Even an empty argument takes memory.
        bytes += word.length() + 1;
        if (bytes > bytesMax) {
            throw InvalidRequestException.tooMany("bytes of arguments, counting each use of a variable", bytesMax);
        }
        if (++count > RestLimits.ARGS_MAX) {
            throw InvalidRequestException.tooMany("arguments", RestLimits.ARGS_MAX);
        }
        words.add(word);
    }

    private static Bytes decoded(String text) {
        try {
            return Bytes.of(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException("expected base64, because the operation has @base64", malformed);
        }
    }

    /** As in the REST API, an unpaired surrogate becomes U+FFFD; the JDK would make it a question mark. */
    private static Bytes utf8(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                StringBuilder valid = new StringBuilder(text.length());
                text.codePoints()
                        .forEach(point -> valid.appendCodePoint(
                                Character.getType(point) == Character.SURROGATE ? REPLACEMENT : point));
                return Bytes.of(valid.toString());
            }
        }
        return Bytes.of(text);
    }

    private static InvalidRequestException invalid(Selection selection, String reason) {
        return new InvalidRequestException(Code.BAD_USER_INPUT, "field '" + selection.key() + "': " + reason);
    }
}
