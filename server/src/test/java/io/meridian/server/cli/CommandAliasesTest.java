// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.control.operation.Operation;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.control.operation.Operators;
import io.meridian.control.operation.Outcome;
import io.meridian.metadata.HostPort;
import io.meridian.server.admin.AdminServer;
import io.meridian.server.admin.Health;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Renamed commands and options are still accepted under their earlier names. */
final class CommandAliasesTest {
    private static String run(String line) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        new CommandLine(new AdminCommand()).setOut(writer).setErr(writer).execute(line.split(" "));
        return output.toString().strip();
    }

    @Test
    void bothNamesCallThePathThatEveryReleaseKnows() throws IOException {
        OperationRegistry operations =
                new OperationRegistry(new Operators(Optional.empty(), List.of()), NodeClock.ofSystem());
        for (String path : List.of("hand-over", "switch-over", "fail-over", "replay-lost")) {
            operations.add(
                    path, Operation.Role.ADMIN, request -> Outcome.done(path + (request.has("watched") ? " all" : "")));
        }
        try (AdminServer node = AdminServer.start(new HostPort("127.0.0.1", 0), new Health(), () -> "", operations)) {
            String admin = " --admin " + node.address();
            String failover = " --from us --to eu --accept-loss" + admin;

            assertThat(run("transfer-leader" + admin)).isEqualTo("hand-over");
            assertThat(run("hand-over" + admin)).isEqualTo("hand-over");
            assertThat(run("switchover --from us --to eu" + admin)).isEqualTo("switch-over");
            assertThat(run("switch-over --from us --to eu" + admin)).isEqualTo("switch-over");
            assertThat(run("failover" + failover)).isEqualTo("fail-over");
            assertThat(run("fail-over" + failover)).isEqualTo("fail-over");
            assertThat(run("replay-lost" + admin)).isEqualTo("replay-lost");
            assertThat(run("replay-lost --include-watched" + admin)).isEqualTo("replay-lost all");
            assertThat(run("replay-lost --watched" + admin)).isEqualTo("replay-lost all");
        }
    }

    @Test
    void bothImportOptionsAreRefusedForALiveSource() throws IOException {
        try (ServerSocket unused = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String url = "redis://127.0.0.1:" + unused.getLocalPort();
            for (String option : List.of("--skip-invalid", "--leave-out")) {
                assertThat(run("import " + url + " --into " + url + " " + option))
                        .startsWith("--merge and --skip-invalid");
            }
        }
    }

    @Test
    void helpShowsTheConventionalNameFirst() {
        assertThat(run("--help"))
                .contains("transfer-leader, hand-over", "switchover, switch-over", "failover, fail-over");
        assertThat(run("hand-over --help")).startsWith("Usage: admin transfer-leader");
        assertThat(run("import --help")).contains("[--skip-invalid]").doesNotContain("[--leave-out]");
    }
}
