// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import io.meridian.chaos.cluster.Folders;
import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/**
 * Builds a simulated next version to upgrade to.
 *
 * <p>The class {@code NextVersion} in the engine's tests defines the next version's commands. Its table replaces the
 * current one wherever a node uses it, so the nodes really run a different build.
 */
final class NextVersion {
    private static final String CLASS = "NextVersion";
    private static final String THIS_TABLE = "AllCommands.TABLE";
    private static final List<String> MODULES = List.of("server", "control");

    private NextVersion() {}

    /**
     * Creates the next version's distribution.
     *
     * @param distribution the distribution built from the source tree
     * @param folder the destination, which must be empty or missing
     */
    static void build(Path distribution, Path folder) throws IOException {
        for (String part : List.of("bin", "lib", "native")) {
            copy(distribution.resolve(part), folder.resolve(part));
        }
        Path lib = folder.resolve("lib");
        Path work = Files.createTempDirectory("next-version");
        try {
            Path classes = Files.createDirectory(work.resolve("classes"));
            compile(sources(Files.createDirectory(work.resolve("sources"))), lib, classes);
            // Each jar gets all patched classes, so that their order on the class path does not matter.
            for (String module : MODULES) {
                Path jar = files(lib, file -> file.getFileName().toString().startsWith("meridian-" + module + "-"))
                        .getFirst();
                try (FileSystem archive = FileSystems.newFileSystem(jar)) {
                    copy(classes, archive.getPath("/"));
                }
            }
        } finally {
            Folders.delete(work);
        }
    }

    /** Returns the sources to compile: the class with the new commands, and patched copies of the table's users. */
    static List<Path> sources(Path changed) throws IOException {
        Path next = files(SourceTree.module("engine").resolve("src/test/java"), file -> file.endsWith(CLASS + ".java"))
                .getFirst();
        String nextTable = Files.readAllLines(next).stream()
                        .filter(line -> line.startsWith("package "))
                        .findFirst()
                        .orElseThrow()
                        .replaceAll("package |;", "")
                + "." + CLASS + ".TABLE";
        List<Path> sources = new ArrayList<>(List.of(next));
        List<Path> users = new ArrayList<>();
        for (String module : MODULES) {
            users.addAll(files(
                    SourceTree.module(module).resolve("src/main/java"),
                    file -> file.toString().endsWith(".java")));
        }
        for (Path source : users) {
            String text = Files.readString(source);
            if (text.contains(THIS_TABLE)) {
                sources.add(
                        Files.writeString(changed.resolve(source.getFileName()), text.replace(THIS_TABLE, nextTable)));
            }
        }
        if (sources.size() == 1) {
            throw new IOException(
                    "no class refers to " + THIS_TABLE + ": the next version would be identical to this one");
        }
        return sources;
    }

    private static void compile(List<Path> sources, Path lib, Path classes) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter diagnostics = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            List<String> options = List.of("-proc:none", "-nowarn", "-d", classes.toString());
            files.setLocationFromPaths(StandardLocation.CLASS_PATH, files(lib, _ -> true));
            if (!compiler.getTask(diagnostics, files, null, options, null, files.getJavaFileObjectsFromPaths(sources))
                    .call()) {
                throw new IOException("the next version does not compile: " + diagnostics);
            }
        }
    }

    private static List<Path> files(Path folder, Predicate<Path> filter) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).filter(filter).toList();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Path file : files(from, _ -> true)) {
            Path copy = to.resolve(from.relativize(file).toString());
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
        }
    }
}
