// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench;

import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Checks for external programs that a test requires. */
public final class Needs {
    private Needs() {}

    /** Skips the test if the program is missing, or fails it when {@code CI=true}. */
    public static void program(String name) {
        boolean isInstalled = Arrays.stream(
                        System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, name)));
        require(isInstalled, name + " is not on the path");
    }

    /** The same for a folder that {@code build/fetch} makes. */
    public static void folder(Path folder) {
        require(Files.isDirectory(folder), folder + " has not been fetched");
    }

    private static void require(boolean isPresent, String otherwise) {
        if (!isPresent) {
            String message = "LEFT OUT: tests of bench: " + otherwise;
            if ("true".equals(System.getenv("CI"))) {
                fail(message);
            }
            System.err.println(message);
            abort(message);
        }
    }
}
