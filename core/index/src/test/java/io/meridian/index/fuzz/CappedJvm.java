// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.fuzz;

import io.meridian.testkit.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A process with the tests' class path, a small heap, and the stacks of a node. */
final class CappedJvm {
    private CappedJvm() {}

    /** @param arguments further JVM options, the main class, and its arguments */
    static Program.Result run(Path scratch, Duration timeout, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Xmx512m",
                "-Xss4m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:ReservedCodeCacheSize=240m",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Djava.io.tmpdir=" + scratch,
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(arguments);
        return Program.run(Program.builder(command, Map.of()).directory(scratch.toFile()), timeout);
    }
}
