// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the statements in the folder {@code specification}, whose {@code README.txt} describes their syntax. */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RestSpecificationTest {
    private static final List<String> TABLES =
            List.of("1-requests", "2-answers", "3-commands", "4-service", "5-clients", "6-pitfalls", "7-meridian");
    private static final int STATEMENTS_MIN = 400;
    private static final Pattern COMMENT = Pattern.compile("(?m)^(#.*)?\n");
    private static final Pattern STATEMENT = Pattern.compile("(?m)^- ");
    private static final Pattern STEP = Pattern.compile("\n(?! )");

    private final Path root = SourceTree.ROOT;
    private final List<Path> tests = tests();
    private final RestFixture rest = RestFixture.start();

    RestSpecificationTest() throws IOException {}

    @AfterAll
    void stop() {
        rest.close();
    }

    static List<Arguments> statements() throws IOException {
        List<Arguments> statements = new ArrayList<>();
        for (String name : TABLES) {
            try (InputStream file = Objects.requireNonNull(
                    RestSpecificationTest.class.getResourceAsStream("specification/" + name + ".txt"))) {
                // One character per byte, as HttpPeer expects.
                String table = new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
                STATEMENT
                        .splitAsStream(COMMENT.matcher(table).replaceAll(""))
                        .filter(statement -> !statement.isEmpty())
                        .forEach(statement -> statements.add(Arguments.of((Object[]) statement.split("\n", 2))));
            }
        }
        assertThat(statements).hasSizeGreaterThan(STATEMENTS_MIN);
        return statements;
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("statements")
    void statementHolds(String statement, String steps) throws IOException {
        assertThat(steps).as(statement).isNotBlank();
        try (Conversation conversation = new Conversation(rest)) {
            for (String step : STEP.splitAsStream(steps).toList()) {
                List<String> lines = step.lines().map(String::strip).toList();
                String[] first = lines.getFirst().split(" ", 2);
                assertThat(first).as(step).hasSize(2);
                List<String> below = lines.subList(1, lines.size());
                String all = (first[1] + " " + String.join(" ", below)).strip();
                switch (first[0]) {
                    case "TEST" -> assertTestExists(all);
                    case "DIFFERS" ->
                        assertThat(root.resolve(all.split(": ", 2)[0])).isRegularFile();
                    case "OUTSIDE", "LACKS" -> assertThat(all).as("the reason").endsWith(".");
                    case "KNOWN" -> conversation.assertKnown(List.of(all.split(" ")));
                    case "UNKNOWN" -> conversation.assertUnknown(List.of(all.split(" ")));
                    case "EVENT" -> conversation.expectEvent(all);
                    case "SEND" -> conversation.sendRaw(first[1], below);
                    default -> conversation.request(first[0], first[1], below);
                }
            }
        }
    }

    /** Searches the source files, because most of these tests are in modules that this one cannot load. */
    private void assertTestExists(String name) throws IOException {
        String[] parts = name.split("\\.", 2);
        // A test method is neither private nor static.
        String method = "\n    void " + parts[1] + "(";
        boolean isThere = false;
        for (Path test : tests) {
            isThere |=
                    test.endsWith(parts[0] + ".java") && Files.readString(test).contains(method);
        }
        assertThat(isThere).as("there is a test %s", name).isTrue();
    }

    private static List<Path> tests() throws IOException {
        List<Path> tests = new ArrayList<>();
        for (Path module : SourceTree.modules()) {
            Path sources = module.resolve("src/test/java");
            if (Files.isDirectory(sources)) {
                try (Stream<Path> files = Files.walk(sources)) {
                    files.forEach(tests::add);
                }
            }
        }
        return tests;
    }
}
