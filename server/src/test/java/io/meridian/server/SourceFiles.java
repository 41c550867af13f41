// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import static io.meridian.testkit.SourceTree.ROOT;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** The files of the source tree, without what builds, editors and nodes leave in it. */
final class SourceFiles {
    private static final Set<String> SKIPPED_FOLDERS =
            Set.of("target", "node_modules", ".git", ".idea", ".vscode", "data");
    private static final List<Path> ALL = below(ROOT.toFile()).toList();

    private SourceFiles() {}

    static List<Path> endingWith(String suffix) {
        return ALL.stream().filter(file -> file.toString().endsWith(suffix)).toList();
    }

    private static Stream<Path> below(File folder) {
        return Stream.of(Objects.requireNonNull(folder.listFiles()))
                .filter(file -> !SKIPPED_FOLDERS.contains(file.getName()))
                .flatMap(file -> file.isDirectory() ? below(file) : Stream.of(file.toPath()));
    }
}
