// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.codec.Codec;
import io.meridian.engine.codec.RecordTypes;
import io.meridian.engine.command.Replay;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.topic.TopicOperation;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Pins the declarations from which {@link Codec} derives the formats of one subject's operations, results and rows. */
public abstract class StoredFormatContract {
    private static final String RULE = """
            The stored formats have changed. Logs, snapshots and backups hold records by position, enums by \
            ordinal, operations by simple name and tables by tag. So only append: never remove, reorder or retype a \
            component or a constant, rename an operation, or reuse a tag. Write anything new only from a new feature \
            level. If the change keeps these rules, run this test with -Dgolden.update.""";

    /** The records and enums that have been mentioned, but not described yet. */
    private final Queue<Class<?>> mentioned = new ArrayDeque<>();

    private final RecordTypes operations;
    private final String goldenFile;
    private final List<String> packages;

    /** @param packages those in and below which the subject's tables are declared */
    protected StoredFormatContract(RecordTypes operations, String goldenFile, String... packages) {
        this.operations = operations;
        this.goldenFile = goldenFile;
        this.packages = List.of(packages);
    }

    @Test
    void theDeclarationsAreThoseOfTheGoldenFile() throws Exception {
        List<String> lines = new ArrayList<>();
        tables().forEach(table -> lines.add("table " + table.tag() + ": " + nameOf(table.type())));
        operations.all().stream()
                .sorted(Comparator.comparing(Class::getSimpleName))
                .forEach(operation -> lines.add(
                        "operation " + nameOf(operation) + ": " + nameOf(RecordTypes.resultTypeOf(operation))));
        Map<String, String> types = new TreeMap<>();
        while (!mentioned.isEmpty()) {
            Class<?> type = mentioned.remove();
            types.computeIfAbsent(type.getName(), _ -> declarationOf(type));
        }
        lines.addAll(types.values().stream().sorted().toList());

        try {
            Golden.assertSameText(goldenFile, String.join("\n", lines) + "\n");
        } catch (AssertionError changed) {
            throw new AssertionError(RULE + changed.getMessage(), changed);
        }
    }

    @Test
    void noTwoTablesShareATag() throws Exception {
        assertThat(tables()).extracting(Table::tag).isNotEmpty().doesNotHaveDuplicates();
    }

    @Test
    void everyOperationAndResultHasACodec() {
        assertThat(operations.all()).isNotEmpty().allSatisfy(operation -> {
            assertThat(Codec.ofType(operation)).isNotNull();
            assertThat(Codec.ofType(RecordTypes.resultTypeOf(operation))).isNotNull();
        });
    }

    @Test
    void everyOperationThatWritesDeclaresItsReplay() {
        assertThat(operations.all())
                .filteredOn(operation -> !QueueOperation.Read.class.isAssignableFrom(operation)
                        && !TopicOperation.Read.class.isAssignableFrom(operation)
                        && !operation.isAnnotationPresent(Replay.As.class))
                .as("operations without @Replay.As")
                .isEmpty();
    }

    private String declarationOf(Class<?> type) {
        if (type.isEnum()) {
            return "enum " + shortNameOf(type) + " " + Arrays.toString(type.getEnumConstants());
        }
        return Arrays.stream(type.getRecordComponents())
                .map(component -> nameOf(component.getGenericType()) + " " + component.getName())
                .collect(Collectors.joining(", ", "record " + shortNameOf(type) + "(", ")"));
    }

    private String nameOf(Type type) {
        if (type instanceof ParameterizedType generic) {
            return nameOf(generic.getRawType()) + "<" + nameOf(generic.getActualTypeArguments()[0]) + ">";
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isRecord() || plain.isEnum()) {
            mentioned.add(plain);
        }
        return shortNameOf(plain);
    }

    private static String shortNameOf(Class<?> type) {
        return type.getName().substring(type.getName().lastIndexOf('.') + 1).replace('$', '.');
    }

    /** The tables in the static fields of the subject's classes, by tag. */
    protected final List<Table<?>> tables() throws IOException, URISyntaxException, ReflectiveOperationException {
        Path classes = Path.of(
                Table.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        List<Table<?>> tables = new ArrayList<>();
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".class")).toList()) {
                String name = classes.relativize(file)
                        .toString()
                        .replace(".class", "")
                        .replace(classes.getFileSystem().getSeparator(), ".");
                if (packages.stream().noneMatch(root -> name.startsWith(root + "."))) {
                    continue;
                }
                for (Field field : Class.forName(name).getDeclaredFields()) {
                    if (field.getType() == Table.class && Modifier.isStatic(field.getModifiers())) {
                        field.setAccessible(true);
                        tables.add((Table<?>) field.get(null));
                    }
                }
            }
        }
        tables.sort(Comparator.comparingInt(Table::tag));
        return tables;
    }
}
