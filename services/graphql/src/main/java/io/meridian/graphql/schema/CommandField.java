// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.schema;

import java.util.List;
import java.util.stream.Collectors;

/** A root field, which runs one command. */
public record CommandField(String name, OutputType result, List<Part> parts) {
    /** Whether the client names the command. */
    public boolean isGeneric() {
        return parts.getFirst() instanceof Part.Argument;
    }

    public List<Part.Argument> arguments() {
        return parts.stream()
                .filter(Part.Argument.class::isInstance)
                .map(Part.Argument.class::cast)
                .toList();
    }

    /** The command line in the notation of Redis' reference: {@code SCAN cursor [MATCH match]}. */
    String syntax() {
        return parts.stream().map(CommandField::syntax).collect(Collectors.joining(" "));
    }

    private static String syntax(Part part) {
        return switch (part) {
            case Part.Word word -> word.text();
            case Part.Argument argument -> {
                String text = (argument.keyword() + " " + argument.name()).strip() + (argument.isList() ? "..." : "");
                yield (argument.isCounted() ? "numkeys " : "") + (argument.isRequired() ? text : "[" + text + "]");
            }
        };
    }
}
