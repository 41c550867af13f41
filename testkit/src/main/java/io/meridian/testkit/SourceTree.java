// SPDX-License-Identifier: Apache-2.0
package io.meridian.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The source tree, and what a build leaves in it.
 *
 * <p>It is the one that contains the folder in the property {@code meridian.root}, or else the working directory.
 */
public final class SourceTree {
    public static final Path ROOT = findRoot();
    public static final Path DISTRIBUTION = ROOT.resolve("server/target/meridian");

    /** The launcher of the built distribution, which never starts a build. */
    public static final Path LAUNCHER = DISTRIBUTION.resolve("bin/meridian");

    private static final Pattern MODULE = Pattern.compile("<module>(.+?)</module>");

    private SourceTree() {}

    /** Returns the folders of all modules, at whatever depth, in the order of the root pom. */
    public static List<Path> modules() {
        try {
            return MODULE.matcher(Files.readString(ROOT.resolve("pom.xml")))
                    .results()
                    .map(module -> ROOT.resolve(module.group(1)))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the module whose folder has this name. */
    public static Path module(String name) {
        return modules().stream()
                .filter(module -> module.endsWith(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no module " + name));
    }

    private static Path findRoot() {
        Path path = Path.of(System.getProperty("meridian.root", ""))
                .toAbsolutePath()
                .normalize();
        while (!Files.exists(path.resolve("build/dev"))) {
            path = Objects.requireNonNull(path.getParent(), "not in a source tree");
        }
        return path;
    }
}
