// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.control.migration.Exports;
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
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests how the export command handles status messages between the chunks of a file. */
final class ExportCommandTest {
    private final StringWriter output = new StringWriter();

    @TempDir
    private Path folder;

    @Test
    void aMessageIsShownAndNeverBecomesPartOfTheFile() throws IOException {
        int status = export(
                Outcome.inProgress("node n is starting"),
                Outcome.inProgress(chunk("one,")),
                // This message is also valid Base64.
                Outcome.inProgress("wait"),
                Outcome.inProgress(chunk("two")),
                Outcome.done(chunk("REDIS0009")));

        assertThat(status).as(output.toString()).isZero();
        assertThat(output.toString()).contains("node n is starting");
        assertThat(Files.readString(folder.resolve("out.rdb"), StandardCharsets.ISO_8859_1))
                .startsWith("REDIS0009one,two");
    }

    @Test
    void exportThatEndsWithoutAHeaderLeavesNoFile() throws IOException {
        assertThat(export(Outcome.inProgress(chunk("one")), Outcome.done("done")))
                .isNotZero();
        assertThat(folder).isEmptyDirectory();
    }

    private static String chunk(String bytes) {
        return "base64:" + Base64.getEncoder().encodeToString(bytes.getBytes(StandardCharsets.US_ASCII));
    }

    private int export(Outcome... outcomes) throws IOException {
        Queue<Outcome> remaining = new ConcurrentLinkedQueue<>(List.of(outcomes));
        OperationRegistry operations =
                new OperationRegistry(new Operators(Optional.empty(), List.of()), NodeClock.ofSystem());
        operations.add(Exports.CHUNK, Operation.Role.ADMIN, _ -> remaining.remove());
        operations.add("export", Operation.Role.ADMIN, _ -> Outcome.done("exported"));
        try (AdminServer node = AdminServer.start(new HostPort("127.0.0.1", 0), new Health(), () -> "", operations)) {
            return new CommandLine(new ExportCommand())
                    .setOut(new PrintWriter(output))
                    .setErr(new PrintWriter(output))
                    .execute(folder.resolve("out.rdb").toString(), "--admin=http://" + node.address());
        }
    }
}
