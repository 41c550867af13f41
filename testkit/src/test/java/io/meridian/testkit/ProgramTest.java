// SPDX-License-Identifier: Apache-2.0
package io.meridian.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class ProgramTest {
    @Test
    void passesInputAndVariablesAndCombinesTheOutput() {
        Program.Result result =
                new Program(Path.of("/bin/sh")).run(Map.of("WORD", "two"), "one ", "-c", "cat; echo $WORD >&2; exit 3");

        assertThat(result).isEqualTo(new Program.Result(3, "one two\n"));
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aTimeoutAlsoKillsAChildThatHoldsTheOutput() {
        ProcessBuilder shell = Program.builder(List.of("/bin/sh", "-c", "sleep 100; echo late"), Map.of());

        assertThat(Program.run(shell, Duration.ofMillis(500))).isEqualTo(new Program.Result(137, ""));
    }

    @Test
    void runInThrowsIoExceptionForAFailedOrMissingProgram() {
        assertThatThrownBy(() -> Program.runIn(Path.of("/"), "/bin/sh", "-c", "pwd; exit 1"))
                .isInstanceOf(IOException.class)
                .hasMessageEndingWith("failed: /");
        assertThatThrownBy(() -> Program.runIn(Path.of("/"), "/nonexistent")).isInstanceOf(IOException.class);
    }
}
