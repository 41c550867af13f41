// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
final class JitWarmUpTest {

    @ParameterizedTest
    @ValueSource(strings = {"-XX:TieredStopAtLevel=4", "-XX:TieredStopAtLevel=1"})
    void anIdleJvmIsWarmBeforeTheTimeout(String compilers) {
        assertThat(stateWithin(Duration.ofSeconds(50), compilers)).isEqualTo("warm");
    }

    @Test
    @Tag("long")
    void aJvmIsColdWhileItsCompilerIsBusy() {
        assertThat(stateWithin(
                        Duration.ofSeconds(8), "-XX:+UnlockDiagnosticVMOptions", "-XX:RepeatCompilation=1000000"))
                .isEqualTo("cold");
    }

    @Test
    @Tag("long")
    void aJvmIsColdUntilItsNodeIsReady() {
        assertThat(stateWithin(Duration.ofSeconds(8), "-Dwaiting=true")).isEqualTo("cold");
    }

    private static String stateWithin(Duration time, String... options) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(options));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Probe.class.getName(), time.toString()));
        return Program.run(command, Map.of())
                .output()
                .lines()
                .filter(line -> line.matches("warm|cold"))
                .findFirst()
                .orElseThrow();
    }

    /** Gives the compiler some work, and prints the JVM's state. */
    static final class Probe {
        public static void main(String[] args) throws InterruptedException {
            JitWarmUp.markCold();
            JitWarmUp.watch(() -> !Boolean.getBoolean("waiting"));
            System.out.println(IntStream.range(0, 1_000_000)
                    .mapToObj(Integer::toString)
                    .mapToInt(String::length)
                    .sum());
            System.out.println(Await.holdsWithin(Duration.parse(args[0]), JitWarmUp::isOver) ? "warm" : "cold");
        }
    }
}
