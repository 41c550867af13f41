// SPDX-License-Identifier: Apache-2.0
package io.meridian.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServerProcessTest {
    @Test
    void awaitsOnlyWholeLinesAndEndsOnASignal() throws Exception {
        try (ServerProcess cat = ServerProcess.start(List.of("/bin/sh", "-c", "printf 'port '; exec cat"), Map.of())) {
            Await.until("half a line", () -> cat.log().equals("port "));
            assertThatThrownBy(() -> {
                        Thread.currentThread().interrupt(); // ends the wait after one look
                        cat.awaitLine(line -> line.startsWith("port"));
                    })
                    .hasMessageStartingWith("interrupted");
            assertThat(Thread.interrupted()).isTrue();

            cat.type("7");
            assertThat(cat.awaitLine(line -> line.startsWith("port"))).isEqualTo("port 7");

            cat.signal("TERM");
            assertThat(cat.awaitExit()).isEqualTo(143);
        }
    }

    @Test
    void anEarlyExitIsReportedWithTheLog(@TempDir Path folder) throws Exception {
        List<String> command = List.of("/bin/sh", "-c", "cat; printf broken; exit 2");
        try (ServerProcess server = ServerProcess.start("shell", command, Map.of(), folder)) {
            assertThatThrownBy(() -> server.awaitLine("ready"::equals)).hasMessageContainingAll("exited", "broken");
            assertThatThrownBy(server::requireAlive)
                    .isInstanceOf(ServerExitedException.class)
                    .hasMessage("shell exited with status 2:\nbroken");
            assertThat(folder.resolve("shell.log")).hasContent("broken");
        }
    }
}
