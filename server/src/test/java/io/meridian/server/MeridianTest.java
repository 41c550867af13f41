// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.control.operation.Operation;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.control.operation.Operators;
import io.meridian.control.operation.Outcome;
import io.meridian.metadata.AccessToken;
import io.meridian.metadata.HostPort;
import io.meridian.server.admin.AdminServer;
import io.meridian.server.admin.Health;
import io.meridian.server.demo.DemoFolder;
import io.meridian.server.demo.DemoSettings;
import io.meridian.server.demo.WideArea;
import io.meridian.server.node.ExitCode;
import io.meridian.testkit.Configs;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class MeridianTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path folder;

    private Path file = Path.of("");

    @BeforeEach
    void writeAConfiguration() throws IOException {
        file = Files.writeString(folder.resolve("node.yaml"), Configs.singleNode("us-1", folder.resolve("data")));
    }

    @Test
    void validConfigurationIsConfirmed() {
        assertThat(run("config", "check", "--config", file.toString())).isZero();
        assertThat(out.toString())
                .startsWith(file + " is valid: node us-1 of region us in cluster demo, the only node");
        assertThat(folder.resolve("data")).doesNotExist();
    }

    @Test
    void invalidConfigurationIsReportedLineByLine() throws IOException {
        Files.writeString(file, "cluster: demo\nnode: 5_\nlimit: {}\n");

        assertThat(run("config", "check", "--config", file.toString())).isEqualTo(ExitCode.CONFIG);
        assertThat(err.toString().lines())
                .hasSize(3)
                .satisfies(lines -> assertThat(lines.getFirst()).isEqualTo("meridian: the configuration is invalid:"))
                .anySatisfy(line -> assertThat(line).startsWith("  " + file + ":2:7: 'node': expected a name"))
                .anySatisfy(line -> assertThat(line).startsWith("  " + file + ":3:1: unknown setting 'limit'"));
    }

    @Test
    void warningsDoNotFailTheCheck() throws IOException {
        Files.writeString(file, Files.readString(file).replace("7400\"}", "7400\", us-2: \"127.0.0.1:7401\"}"));

        assertThat(run("config", "check", "--config", file.toString())).isZero();
        assertThat(err.toString()).startsWith("warning: " + file + ":6:3: 'regions.us' has 2 voters");
    }

    @Test
    void missingCertificateErrorNamesTheCommandThatCreatesIt() throws IOException {
        String alone = Files.readString(file);
        Files.writeString(file, alone + "tls: {folder: certs}\n");
        String missing = "meridian: tls: there is no file " + folder.resolve("certs/us-1.pem");

        assertThat(run("config", "check", "--config", file.toString())).isEqualTo(ExitCode.CONFIG);
        assertThat(run("server", "--dry-run", "--config", file.toString())).isEqualTo(ExitCode.CONFIG);
        String message = missing + "; 'bin/meridian certs --config " + file + "' creates them for all nodes";
        assertThat(err.toString().lines()).containsExactly(message, message);
        assertThat(run("certs", "--config", file.toString())).isZero();
        assertThat(run("config", "check", "--config", file.toString())).isZero();

        Files.delete(folder.resolve("certs/us-1.pem"));
        assertThat(run("config", "check", "--config", file.toString())).isEqualTo(ExitCode.CONFIG);
        assertThat(err.toString()).contains("if this machine is not node us-1, set MERIDIAN_NODE to its name");

        // No hint here: the certs command would write to a different folder.
        Files.writeString(file, alone + "tls: {folder: others}\n");
        err.getBuffer().setLength(0);
        assertThat(run("config", "check", "--config", file.toString())).isEqualTo(ExitCode.CONFIG);
        assertThat(err.toString()).endsWith("/others/us-1.pem\n");
    }

    @Test
    void renewalKeepsTheMostRecentlyGivenHosts() throws Exception {
        assertThat(run("certs", "--config", file.toString(), "--host", "one.example.com"))
                .isZero();

        assertThat(run("certs", "--config", file.toString())).isZero();
        assertThat(certifiedHosts()).contains("one.example.com");

        assertThat(run("certs", "--config", file.toString(), "--host", "two.example.com"))
                .isZero();
        assertThat(certifiedHosts()).contains("two.example.com").doesNotContain("one.example.com");
    }

    @Test
    void certsAsksForTheFolderSettingOnlyIfTheFileLacksIt() throws IOException {
        assertThat(run("certs", "--config", file.toString())).isZero();
        assertThat(out.toString()).contains("Add this to the configuration", "folder: certs");

        Files.writeString(file, Files.readString(file) + "tls: {folder: ./certs}\n");
        out.getBuffer().setLength(0);
        assertThat(run("certs", "--config", file.toString())).isZero();
        assertThat(out.toString()).doesNotContain("Add this");

        assertThat(run("certs", "--config", file.toString(), "--out", folder + "/others"))
                .isZero();
        assertThat(out.toString()).contains("Add this to the configuration");
    }

    @Test
    void outputDistinguishesRenewedFromNewCertificates() {
        assertThat(run("certs", "--config", file.toString())).isZero();
        assertThat(out.toString()).contains("us-1 has a new certificate").doesNotContain("renewed");

        assertThat(run("certs", "--config", file.toString())).isZero();
        assertThat(out.toString()).contains("us-1 has a renewed certificate", "The old certificates stay valid");
    }

    @Test
    void restoreReportsWhichOfItsTwoClusterNamesIsWrong() throws IOException {
        Path saved = Files.createDirectories(folder.resolve("saved"));
        Files.writeString(file, Files.readString(file) + "backup: {folder: " + saved + "}\n");
        assertThat(refusedRestore())
                .contains("--from-cluster", "none of cluster 'demo'")
                .doesNotContain("set 'cluster'");

        Files.createFile(Files.createDirectories(saved.resolve("demo/us/0/0123456789abcdef/log"))
                .resolve("piece"));
        assertThat(refusedRestore()).contains("set 'cluster'", "--from-cluster");
        assertThat(refusedRestore("--from-cluster=old"))
                .contains("'demo' has already run", "set 'cluster'")
                .doesNotContain("--from-cluster");
    }

    private String refusedRestore(String... options) {
        err.getBuffer().setLength(0);
        Stream<String> command = Stream.of("admin", "restore", "--config", file.toString());
        assertThat(run(Stream.concat(command, Stream.of(options)).toArray(String[]::new)))
                .isEqualTo(ExitCode.UNAVAILABLE);
        return err.toString();
    }

    private String certifiedHosts() throws IOException, CertificateException {
        try (InputStream pem = Files.newInputStream(folder.resolve("certs/us-1.pem"))) {
            X509Certificate read =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
            return read.getSubjectAlternativeNames().toString();
        }
    }

    @Test
    void serverAlsoRefusesAnInvalidConfiguration() throws IOException {
        Files.writeString(file, "");

        assertThat(run("server", "--config", file.toString())).isEqualTo(ExitCode.CONFIG);
        assertThat(run("server", "--config", folder.resolve("none").toString())).isEqualTo(ExitCode.CONFIG);
        assertThat(err.toString()).contains("none: cannot be read: there is no such file");
    }

    @Test
    void fastStartPathReportsAnInvalidConfigurationIdentically() throws IOException {
        Files.writeString(file, "limit: {}\n");
        StringWriter output = new StringWriter();

        ServerCommand usual =
                ServerCommand.fastPath("server", "--config", file.toString()).orElseThrow();

        assertThat(Meridian.run(usual, new PrintWriter(output, true))).isEqualTo(ExitCode.CONFIG);
        assertThat(run("server", "--config", file.toString())).isEqualTo(ExitCode.CONFIG);
        assertThat(output.toString()).contains("unknown setting 'limit'").isEqualTo(err.toString());
    }

    @Test
    void otherArgumentsAreLeftToTheFullParser() {
        assertThat(ServerCommand.fastPath("server")).isEmpty();
        assertThat(ServerCommand.fastPath("server", "--config", "--help")).isEmpty();
        assertThat(ServerCommand.fastPath("server", "--config", file.toString(), "--dry-run"))
                .isEmpty();
        assertThat(ServerCommand.fastPath("certs", "--config", file.toString())).isEmpty();
    }

    /** The launcher uses a dry run to check the arguments before an AOT training run. */
    @Test
    void dryRunReportsErrorsAndStartsNothing() throws IOException {
        assertThat(run("server", "--dry-run", "--config", file.toString())).isZero();
        assertThat(run("demo", "--dry-run", "--resp-port", "0", "--rest-port", "0"))
                .isZero();
        assertThat(out.toString() + err).isEmpty();
        assertThat(folder.resolve("data")).doesNotExist();

        Files.writeString(file, "");
        assertThat(run("server", "--dry-run", "--config", file.toString())).isEqualTo(ExitCode.CONFIG);
        assertThat(run("demo", "--dry-run", "--regions", "US")).isEqualTo(CommandLine.ExitCode.USAGE);
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(run("demo", "--dry-run", "--resp-port", "" + taken.getLocalPort(), "--rest-port", "0"))
                    .isEqualTo(ExitCode.UNAVAILABLE);
        }
        assertThat(err.toString())
                .contains("the configuration is invalid", "'US' is not a name", "(listen.resp of us-east-1): ");
    }

    @Test
    void dryRunReportsADemoFolderInUse() throws Exception {
        String[] line = {"demo", "--dry-run", "--data", folder.toString(), "--resp-port", "0", "--rest-port", "0"};
        DemoSettings one = new DemoSettings(List.of("us-east"), 1, 0, 0, WideArea.NONE);

        try (DemoFolder taken = DemoFolder.acquire(folder, one)) {
            assertThat(taken).isNotNull();
            assertThat(run(line)).isEqualTo(ExitCode.UNAVAILABLE);
            assertThat(err.toString()).contains("is in use by another demo");
        }

        assertThat(run(line)).isZero();
        line[3] = folder.resolve("none").toString();
        assertThat(run(line)).isZero();
        assertThat(folder.resolve("none")).doesNotExist();
    }

    @Test
    void operationIsPolledUntilItIsDone() throws Exception {
        Deque<Outcome> outcomes = new ArrayDeque<>(List.of(
                Outcome.inProgress("half"),
                Outcome.inProgress("half"),
                Outcome.done("us-2 votes"),
                Outcome.done("us-2 votes"),
                Outcome.refused("too few")));
        OperationRegistry operations =
                new OperationRegistry(new Operators(Optional.empty(), List.of()), NodeClock.ofSystem());
        operations.add("replace-node", Operation.Role.OPERATE, _ -> outcomes.remove());
        String[] line = {"admin", "replace-node", "us-2", "--config", file.toString(), "--admin", ""};
        try (AdminServer node = AdminServer.start(new HostPort("127.0.0.1", 0), new Health(), () -> "", operations)) {
            line[6] = "http://" + node.address();
            assertThat(run(line)).isZero();
            assertThat(out.toString().lines()).containsExactly("us-2 votes");
            assertThat(run(line)).isZero();
            assertThat(out.toString()).endsWith("nothing was replaced: node us-2 was already a voter\n");

            assertThat(run(line)).isEqualTo(ExitCode.UNAVAILABLE);
            assertThat(err.toString().lines()).containsExactly("half", "meridian: too few");
        }
        err.getBuffer().setLength(0);
        assertThat(run(line)).isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(err.toString())
                .isEqualTo("meridian: no node responds at " + line[6] + ": specify its admin port with --admin\n");
    }

    @Test
    void verifyPrintsOnlyItsOutcomeAndExitsAccordingly() throws Exception {
        Deque<Outcome.State> states = new ArrayDeque<>(
                List.of(Outcome.State.UNDER_WAY, Outcome.State.FAILED, Outcome.State.INCOMPLETE, Outcome.State.DONE));
        List<String> runs = new CopyOnWriteArrayList<>();
        OperationRegistry operations =
                new OperationRegistry(new Operators(Optional.empty(), List.of()), NodeClock.ofSystem());
        operations.add("verify", Operation.Role.OPERATE, request -> {
            runs.add(request.required("run"));
            return new Outcome(states.remove(), "so far");
        });
        try (AdminServer node = AdminServer.start(new HostPort("127.0.0.1", 0), new Health(), () -> "", operations)) {
            String address = "" + node.address();

            assertThat(run("admin", "verify", "--json", "--admin", address)).isEqualTo(ExitCode.DATA);
            assertThat(run("admin", "verify", "--admin", address)).isEqualTo(ExitCode.UNAVAILABLE);
            assertThat(run("admin", "verify", "--admin", address)).isZero();

            assertThat(out.toString().lines())
                    .containsExactly("{\"state\":\"failed\",\"message\":\"so far\"}", "so far", "so far");
            assertThat(err.toString().lines()).containsExactly("{\"state\":\"under-way\",\"message\":\"so far\"}");
            assertThat(runs.get(0)).isEqualTo(runs.get(1)).isNotEqualTo(runs.get(2));
        }
    }

    @Test
    void operationNeedsAConfigurationOnlyForThePeerSecret() throws Exception {

        for (String secret : List.of("", "5ec4e7")) {
            OperationRegistry operations = new OperationRegistry(
                    new Operators(secret.isEmpty() ? Optional.empty() : Optional.of(AccessToken.of(secret)), List.of()),
                    NodeClock.ofSystem());
            operations.add("hand-over", Operation.Role.OPERATE, _ -> Outcome.done("another node leads"));
            try (AdminServer node =
                    AdminServer.start(new HostPort("127.0.0.1", 0), new Health(), () -> "", operations)) {
                for (String address : List.of("" + node.address(), "http://" + node.address() + "/")) {
                    assertThat(run("admin", "hand-over", "--admin", address))
                            .isEqualTo(secret.isEmpty() ? ExitCode.OK : ExitCode.UNAVAILABLE);
                }
            }
        }
        assertThat(out.toString().lines()).containsExactly("another node leads", "another node leads");
        assertThat(err.toString()).contains("or the node's configuration with --config");
        assertThat(refused("admin", "hand-over")).first().asString().contains("--config=FILE", "--admin=HOST:PORT");
        assertThat(refused("admin", "hand-over", "--admin", "9500"))
                .first()
                .asString()
                .contains("'9500' is not an address");
    }

    @Test
    void versionMatchesTheBuild() {
        assertThat(run("version")).isZero();
        assertThat(out.toString())
                .matches(
                        "(?s)Meridian [0-9]+\\.[0-9]+\\.[0-9]+\\S* commit ([0-9a-f]{12,}(-dirty)?|unknown) \\(Java 25.*\\)\\R");
    }

    @Test
    void wrongCommandLinesAreRefusedBriefly() {
        assertThat(refused("server", "--config"))
                .isEqualTo(List.of(
                        "meridian: Missing required parameter for option '--config' (FILE)",
                        "More: meridian server --help"));
        assertThat(refused("server", "--confg", "x"))
                .isEqualTo(List.of(
                        "meridian: Unknown options: '--confg', 'x'",
                        "Possible solutions: --config",
                        "More: meridian server --help"));
        assertThat(refused("demo", "--regions", "US"))
                .hasSize(2)
                .satisfies(lines -> assertThat(lines.getFirst()).startsWith("meridian: 'US' is not a name"))
                .endsWith("More: meridian demo --help");
        assertThat(refused("config"))
                .isEqualTo(List.of("meridian: a command is missing: check", "More: meridian config --help"));
        assertThat(refused("config", "check"))
                .isEqualTo(List.of(
                        "meridian: Missing required option: '--config=FILE'", "More: meridian config check --help"));
    }

    @Test
    void missingOrUnknownCommandListsTheCommands() {
        List<String> missing = refused();
        List<String> unknown = refused("nonsense");

        assertThat(missing).startsWith("meridian: a command is missing", "Commands:");
        assertThat(unknown).startsWith("meridian: there is no command 'nonsense'", "Commands:");
        assertThat(unknown.subList(1, unknown.size()))
                .isEqualTo(missing.subList(1, missing.size()))
                .anyMatch(line -> line.startsWith("  server "))
                .noneMatch(line -> line.startsWith("  rehearse "))
                .endsWith("More: meridian --help");
    }

    @Test
    void helpIsACommandToo() {
        assertThat(run("help")).isZero();
        assertThat(out.toString()).startsWith("Usage: meridian [");
        out.getBuffer().setLength(0);
        assertThat(run("help", "server")).isZero();
        assertThat(out.toString())
                .startsWith("Usage: meridian server ")
                .contains(
                        "does not match the data\ndirectory, and with 69 if an address or the data directory is in use.\n");
    }

    private List<String> refused(String... arguments) {
        err.getBuffer().setLength(0);
        assertThat(run(arguments)).isEqualTo(CommandLine.ExitCode.USAGE);
        return err.toString().lines().toList();
    }

    private int run(String... arguments) {
        CommandLine line = Meridian.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return line.execute(arguments);
    }
}
