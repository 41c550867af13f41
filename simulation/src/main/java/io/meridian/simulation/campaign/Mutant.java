// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.campaign;

import io.meridian.simulation.disk.Disks;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/**
 * An old bug, as replacements in the product's sources. Its file has a description, and then blocks like this:
 *
 * <pre>
 * --- path/of/Source.java
 * -the lines as they are
 * +the lines with the bug
 * </pre>
 *
 * <p>The old lines must occur once in the source. Differences in white space do not count.
 */
public record Mutant(String name, String description, List<Edit> edits) {
    private static final String SUFFIX = ".mutant";
    private static final String BLOCK = "--- ";

    public record Edit(String source, String before, String after) {}

    /** The names of the mutants in a folder. */
    public static List<String> namesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(SUFFIX))
                    .map(name -> name.substring(0, name.length() - SUFFIX.length()))
                    .sorted()
                    .toList();
        }
    }

    public static Mutant read(Path folder, String name) throws IOException {
        String[] blocks = Files.readString(folder.resolve(name + SUFFIX)).split("(?m)^" + BLOCK, -1);
        List<Edit> edits = Stream.of(blocks)
                .skip(1)
                .map(block -> new Edit(
                        block.lines().findFirst().orElse("").strip(), linesOf(block, "-"), linesOf(block, "+")))
                .toList();
        return new Mutant(name, blocks[0].strip(), edits);
    }

    /** Both bugs at once. It does not fit the sources if they change the same lines. */
    public Mutant and(Mutant other) {
        return new Mutant(
                name + "," + other.name,
                description + "\n" + other.description,
                Stream.concat(edits.stream(), other.edits.stream()).toList());
    }

    private static String linesOf(String block, String mark) {
        return block.lines()
                .skip(1)
                .filter(line -> line.startsWith(mark))
                .map(line -> line.substring(1))
                .collect(Collectors.joining("\n"));
    }

    /** The changed sources by their paths; throws IllegalArgumentException if an edit no longer fits. */
    public Map<String, String> applyTo(Path root) throws IOException {
        Map<String, String> sources = new LinkedHashMap<>();
        for (Edit edit : edits) {
            String text = sources.containsKey(edit.source())
                    ? sources.get(edit.source())
                    : Files.readString(root.resolve(edit.source()));
            Pattern old = Pattern.compile(Stream.of(edit.before().strip().split("\\s+"))
                    .map(Pattern::quote)
                    .collect(Collectors.joining("\\s*")));
            if (old.matcher(text).results().count() != 1) {
                throw new IllegalArgumentException("the mutant %s no longer fits: %s must have this exactly once:%n%s"
                        .formatted(name, edit.source(), edit.before()));
            }
            sources.put(edit.source(), old.matcher(text).replaceFirst(Matcher.quoteReplacement(edit.after())));
        }
        return sources;
    }

    /** Compiles the changed sources into a folder, and returns the class files by the classes' names. */
    public Map<String, Path> compile(Worker.Build original, Path root, Path folder) throws IOException {
        Disks.delete(folder);
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-nowarn", "-g", "-parameters"));
        arguments.addAll(List.of(
                "-cp",
                original.classPathText(),
                "-d",
                Files.createDirectories(folder).toString()));
        for (Map.Entry<String, String> source : applyTo(root).entrySet()) {
            Path file = folder.resolve(Path.of(source.getKey()).getFileName());
            arguments.add(Files.writeString(file, source.getValue()).toString());
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        JavaCompiler compiler =
                Objects.requireNonNull(ToolProvider.getSystemJavaCompiler(), "this JDK has no compiler");
        if (compiler.run(null, errors, errors, arguments.toArray(String[]::new)) != 0) {
            throw new IllegalArgumentException(
                    "the mutant " + name + " does not compile:\n" + errors.toString(Charset.defaultCharset()));
        }
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(".class"))
                    .collect(Collectors.toMap(
                            file -> folder.relativize(file)
                                    .toString()
                                    .replaceFirst("\\.class$", "")
                                    .replace(File.separatorChar, '.'),
                            Path::toAbsolutePath));
        }
    }
}
