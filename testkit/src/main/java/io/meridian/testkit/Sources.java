// SPDX-License-Identifier: Apache-2.0
package io.meridian.testkit;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the product's Java sources, for what reflection does not show: Javadoc, and literals in method bodies. */
public final class Sources {
    /** A Javadoc comment; its group is the text between the delimiters. */
    public static final String JAVADOC = "/\\*\\*((?:[^*]++|\\*(?!/))*+)\\*/";

    private static final Pattern MODULE = Pattern.compile("<module>(.*?)</module>");

    private Sources() {}

    /** The main sources of the modules that make up a node, in a fixed order. */
    public static List<Path> ofProduct() {
        List<String> modules = MODULE.matcher(read(SourceTree.ROOT.resolve("pom.xml")))
                .results()
                .map(module -> module.group(1))
                .toList();
        return modules.subList(modules.indexOf("testkit") + 1, modules.indexOf("server") + 1).stream()
                .flatMap(module -> javaFilesIn(SourceTree.ROOT.resolve(module).resolve("src/main/java")).stream())
                .toList();
    }

    private static List<Path> javaFilesIn(Path folder) {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(".java"))
                    .sorted()
                    .toList();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    public static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The source file that declares a class of the product. */
    public static String of(Class<?> type) {
        String path = type.getNestHost().getName().replace('.', '/') + ".java";
        return read(Index.FILES.stream()
                .filter(file -> file.endsWith(path))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no source has " + type)));
    }

    /** A type's Javadoc, as Markdown. */
    public static String javadoc(Class<?> type) {
        return javadocBefore(type, "(?:class|record|enum|interface) " + type.getSimpleName());
    }

    /** An enum constant's Javadoc, as Markdown. */
    public static String javadoc(Enum<?> constant) {
        return javadoc(constant.getDeclaringClass(), constant.name());
    }

    /** The Javadoc of an enum constant or of a constant number or string, as Markdown. */
    public static String javadoc(Class<?> type, String constant) {
        return javadocBefore(type, "(?:int |String )?" + constant);
    }

    private static String javadocBefore(Class<?> type, String declaration) {
        Matcher found = Pattern.compile(JAVADOC + "\\s*(?:(?:public|static|final) )*" + declaration + "\\b")
                .matcher(of(type));
        if (!found.find()) {
            throw new AssertionError("the reference needs a Javadoc on " + declaration + " in " + type);
        }
        return markdown(found.group(1));
    }

    /** Converts the text of a Javadoc comment, up to its first block tag. Each paragraph becomes one line. */
    public static String markdown(String javadoc) {
        return javadoc.lines()
                .map(line -> line.replaceFirst("^\\s*\\*", "").strip())
                .takeWhile(line -> !line.startsWith("@"))
                .filter(line -> !line.isEmpty())
                .collect(joining(" "))
                .replaceAll("\\{@code ((?:[^{}]|\\{[^{}]*})*)}", "`$1`")
                .replaceAll("</?b>", "**")
                .replace(" <p>", "\n\n");
    }

    /** Lists the files once, and only if they are needed. */
    private static final class Index {
        static final List<Path> FILES = ofProduct();
    }
}
