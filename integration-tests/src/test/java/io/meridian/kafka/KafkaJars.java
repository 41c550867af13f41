// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import io.meridian.testkit.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs Kafka's own programs, each in a JVM of its own. */
public record KafkaJars(String classPath) {
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    /** The broker and all tools. Skips the test if they have not been fetched. */
    public static KafkaJars requireFetched() {
        return new KafkaJars(Program.requireFetched("kafka", "kafka-4/libs").path() + "/*");
    }

    /** MirrorMaker 2. Skips the test if it has not been fetched. */
    public static KafkaJars requireMirrorMaker() {
        return new KafkaJars(
                Program.requireFetched("mirror-maker", "mirror-maker/libs").path() + "/*");
    }

    public Program.Result run(String mainClass, String input, String... arguments) {
        return new Program(JAVA)
                .run(Map.of(), input, argumentsOf(mainClass, arguments).toArray(String[]::new));
    }

    public List<String> command(String mainClass, String... arguments) {
        return Stream.concat(Stream.of(JAVA.toString()), argumentsOf(mainClass, arguments))
                .toList();
    }

    private Stream<String> argumentsOf(String mainClass, String... arguments) {
        return Stream.concat(
                Stream.of("-Xmx1g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classPath, mainClass),
                Stream.of(arguments));
    }
}
