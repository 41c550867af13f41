// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.document;

import static org.assertj.core.api.Assertions.assertThat;

import graphql.language.ArrayValue;
import graphql.language.StringValue;
import graphql.parser.InvalidSyntaxException;
import graphql.parser.Parser;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class TemplateTest {
    @Test
    void stringsAndCommentsAreRemoved() {
        assertThat(Template.of("{ f(a: \"x\", b: [\"y\\n\", \"x\"]) # \"z\"\n}"))
                .isEqualTo(new Template("{ f(a: \"0\", b: [\"1\", \"0\"]) \n}", List.of("x", "y\n")));
    }

    @Test
    void theStringsAreThoseThatTheParserReads() {
        long seed = Long.getLong("seed", System.nanoTime());
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        List<String> pieces = List.of("\"", "\"", "\"0\"", "\\", "n", "/", "u00e9", "#", "\n", "\r", " ", "1", "😀");
        int extracted = 0;
        for (int i = 0; i < 2_000; i++) {
            StringBuilder list = new StringBuilder("[\"");
            random.ints(random.nextInt(8), 0, pieces.size()).forEach(piece -> list.append(pieces.get(piece)));
            String text = list.append("\"\n]").toString();
            Template template = Template.of(text);
            if (!template.strings().isEmpty()) {
                extracted++;
                assertThat(stringsOf(template.text())
                                .map(indexes -> indexes.stream()
                                        .map(index -> template.strings().get(Integer.parseInt(index)))
                                        .toList()))
                        .as(text)
                        .isEqualTo(stringsOf(text));
            }
        }
        assertThat(extracted).isPositive();
    }

    /** The strings in a list; empty if its syntax is invalid. */
    private static Optional<List<String>> stringsOf(String list) {
        try {
            return Optional.of(((ArrayValue) Parser.parseValue(list))
                    .getValues().stream()
                            .filter(StringValue.class::isInstance)
                            .map(value -> Objects.requireNonNull(((StringValue) value).getValue()))
                            .toList());
        } catch (InvalidSyntaxException _) {
            return Optional.empty();
        }
    }
}
