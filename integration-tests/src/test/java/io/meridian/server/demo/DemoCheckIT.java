// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.server.node.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DemoCheckIT {
    @Test
    void aSlowStartIsReportedAndAnOutageIsNoViolation(@TempDir Path folder) throws Exception {
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output);
        DemoSettings settings = new DemoSettings(List.of("us", "eu"), 1, 1, 0, 0, 0, 0, WideArea.NONE);
        try (DemoProgress progress = new DemoProgress(out, Duration.ofMillis(10));
                DemoCluster cluster =
                        DemoCluster.start(settings, folder, starting -> progress.step(starting::status))) {
            assertThat(cluster.awaitServing(60)).isTrue();
            DemoInput input = new DemoInput(cluster, out);
            assertThat(input.execute("kill us")).isEqualTo("Killed us. 'start us' brings it back.");

            int status = new DemoCheck(cluster, out, progress, new CountDownLatch(1)).run();

            assertThat(status).as(output.toString()).isEqualTo(ExitCode.UNAVAILABLE);
            assertThat(output.toString())
                    .containsPattern("Still [01] of 2 nodes run, ")
                    .contains("The check could not finish: no node of us runs.", "No guarantee was violated")
                    .doesNotContain("WRONG");
            assertThat(input.execute("kill us-1")).endsWith("it is not running.");
            assertThat(input.execute("start us")).startsWith("Started us-1: ");
            assertThat(input.execute("start us")).endsWith("it is already running.");
        }
    }
}
