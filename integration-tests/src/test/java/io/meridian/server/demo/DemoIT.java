// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.console.ConsoleSite;
import io.meridian.queue.Receiver;
import io.meridian.server.CommandLines;
import io.meridian.server.node.ExitCode;
import io.meridian.testkit.Await;
import io.meridian.testkit.Ports;
import io.meridian.testkit.Program;
import io.meridian.testkit.ServerProcess;
import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Runs the demo through its command line. */
final class DemoIT {
    private static final String LAUNCHER = SourceTree.LAUNCHER.toString();
    /** 128 plus the number of SIGINT. */
    private static final int INTERRUPTED = 130;

    private static final String TWO_TIMES = " +[0-9.]+ ms +[0-9.]+ ms";

    private final StringWriter output = new StringWriter();

    @TempDir
    private Path folder;

    /** Uses the distribution's launcher, because the promised minute is measured from launch to process exit. */
    @Test
    @Tag("long")
    void checkWritesReadsKillsALeaderAndPassesWithinAMinute() throws Exception {
        try (ServerProcess check = ServerProcess.start(List.of(LAUNCHER, "demo", "--check"), Map.of())) {
            int status = check.awaitExit();

            assertThat(status).as(check.log()).isZero();
            assertThat(check.log())
                    .containsPattern("Serving after [0-9.]+ s\\.")
                    .containsPattern("\n  write from home, us-east" + TWO_TIMES)
                    .containsPattern("\n  remote write, eu-west" + TWO_TIMES)
                    .containsPattern("\n  remote write, ap-south" + TWO_TIMES)
                    .containsPattern("\n  local read, session, eu-west" + TWO_TIMES)
                    .containsPattern("\n  local read, session, ap-south" + TWO_TIMES)
                    .containsPattern("\n  local read, region, ap-south" + TWO_TIMES)
                    .containsPattern("\n  remote read, linearizable, eu-west" + TWO_TIMES)
                    .containsPattern("\n  remote read, linearizable, ap-south" + TWO_TIMES)
                    .containsPattern(
                            "Levels: [0-9]+ reads in eu-west and ap-south right after writes in us-east; session,"
                                    + " region and linearizable reads saw every write")
                    .containsPattern("\n  [1-9][0-9]* of the 48 session tokens presented there were ahead")
                    .containsPattern(
                            "Failover: killed the leader us-east-[123] with [0-9]+ clients writing; for [0-9.]+ s no"
                                    + " write")
                    .containsPattern(
                            "[1-9][0-9]* writes acknowledged, .* each acknowledged write is present exactly once")
                    .containsPattern("\nOutage: killed ap-south, .*\n  [1-9].* is present exactly once")
                    .contains("\n  Without ap-south, creating a database in us-east and writing to it took ")
                    .containsPattern("Digests: [0-9]+ nodes hold identical data in 3 groups")
                    .endsWith("All guarantees held.")
                    .doesNotContain("WRONG");
        }
    }

    @Test
    @Tag("long")
    void singleNodeCheckSkipsTheMultiNodeSteps() throws Exception {
        List<String> line = List.of(LAUNCHER, "demo", "--check", "--regions=a", "--nodes-per-region=1");
        try (ServerProcess check = ServerProcess.start(line, Map.of())) {
            assertThat(check.awaitExit()).as(check.log()).isZero();
            assertThat(check.log())
                    .contains(
                            "Starting 1 region of 1 node in this process",
                            "\nLevels: skipped, ",
                            "\nOutage: skipped, ",
                            "\nFailover: skipped, ",
                            "\nDigests: skipped, ")
                    .endsWith("All guarantees held.")
                    .doesNotContain("0 of the 0", " in  ");
        }
    }

    @Test
    @Tag("long")
    void signalStopsTheCheckEarly() throws Exception {
        List<String> command =
                List.of(LAUNCHER, "demo", "--check", "--regions=us-east,eu-west", "--nodes-per-region=1");
        try (ServerProcess check = ServerProcess.start(command, Map.of())) {
            check.awaitLine(line -> line.contains("Latencies"));
            check.terminate();

            assertThat(check.awaitExit()).as(check.log()).isEqualTo(143);
            assertThat(check.log()).endsWith("Stopped before the end.");
        }
    }

    /** Runs the README's first command, with a folder name that needs quoting in both the shell and YAML. */
    @Test
    @Tag("long")
    void printedCommandsWorkAndTheFolderKeepsTheData() throws Exception {
        Path kept = folder.resolve("it's # odd: {a}");
        // Two regions of one node each. The second region's ports are 10 above the first's.
        int resp = Ports.first(12);
        int rest = resp + 1;
        List<String> options = List.of(
                "--regions=us,eu",
                "--nodes-per-region=1",
                "--wan=none",
                "--resp-port=" + resp,
                "--rest-port=" + rest,
                "--kafka-port=0",
                "--console-port=" + (resp + 2),
                "--data=" + kept);
        String environment = "";

        try (ServerProcess demo = start(options)) {
            String console = "http://127.0.0.1:" + (resp + 2) + "/console/";
            boolean hasConsole = ConsoleSite.bundled().isBuilt();
            String last = hasConsole ? console + "#token=demo-operator-token" : "and start Meridian again.";
            demo.awaitLine(line -> line.endsWith(last));
            assertThat(paste("curl -sL --compressed http://127.0.0.1:" + (resp + 2)))
                    .contains(hasConsole ? "<script type=\"module\"" : "run build/console");
            // The demo outlives its input.
            demo.closeInput();
            String page = demo.log();
            assertThat(page).contains("\n" + row("us", resp, rest, "leader, learns eu", "demo-token"));
            assertThat(page).contains("\n" + row("eu", resp + 10, rest + 10, "leader, learns us", "demo-token-1"));
            assertThat(page)
                    .containsPattern("\nKeys and values may use [1-9][0-9]* MiB, .* MERIDIAN_JAVA_OPTS=-Xmx")
                    .containsPattern("SET greeting hello +OK +in ")
                    .containsPattern("GET greeting, region +(before|hello) +in ")
                    .containsPattern("GET greeting, session +hello +in ")
                    .containsPattern("GET greeting, linearizable +hello +in ");
            List<String> pasted = page.lines()
                    .dropWhile(line -> !line.equals("To paste into another shell:"))
                    .skip(1)
                    .takeWhile(line -> !line.isEmpty())
                    .toList();
            assertThat(pasted).hasSizeGreaterThanOrEqualTo(5);
            for (String line : pasted) {
                Pattern wanted = Pattern.compile(expected(line));
                if (line.contains("sleep ")) {
                    // On a busy machine, replication may take longer than the line's sleep.
                    Await.until(line, () -> wanted.matcher(paste(line)).find());
                } else {
                    assertThat(paste(line)).as(line).containsPattern(wanted);
                }
            }
            publishAsPrinted(page);
            String create = "bin/meridian database create shop --url http://127.0.0.1:" + (resp + 2);
            assertThat(page).contains("with the account demo and the key demo-key", "\n  " + create + "\n");
            environment = paste(create.replace("bin/meridian", LAUNCHER) + " 2>/dev/null");
            assertThat(paste(environment + "redis-cli --no-auth-warning -u $REDIS_URL SET city Porto"))
                    .isEqualTo("OK\n");
            assertThat(run(
                            "admin",
                            "databases",
                            "--config",
                            kept.resolve("eu-1.yaml").toString()))
                    .isZero();
            assertThat(paste("curl -s -H 'Authorization: Bearer demo-operator-token' http://127.0.0.1:" + (resp + 2)
                            + "/v2/account"))
                    .contains("\"operator\":true");
            assertThat(run("database", "statement", "--url", "http://127.0.0.1:" + (resp + 2)))
                    .isZero();
            assertThat(output.toString()).contains("shop-", "COST USD");
            assertThat(run(concat("demo", options))).isEqualTo(ExitCode.UNAVAILABLE);
            assertThat(output.toString()).contains("is in use by another demo");

            demo.signal("INT");

            assertThat(demo.awaitExit()).as(demo.log()).isEqualTo(INTERRUPTED);
            assertThat(demo.log()).endsWith("stopping\nThe data, configurations and the log are in " + kept);
        }
        assertThat(run("demo", "--data", kept.toString(), "--resp-port=0", "--rest-port=0", "--regions=us"))
                .isEqualTo(ExitCode.CONFIG);
        assertThat(output.toString()).contains("holds a demo of --regions us,eu --nodes-per-region 1, not of ");
        try (ServerProcess demo = start(options)) {
            demo.awaitLine(line -> line.equals("Ctrl-C stops it."));

            assertThat(paste("redis-cli -p " + (resp + 10) + " GET city")).isEqualTo("Lisbon\n");
            String read = environment
                    + "curl -s -H \"Authorization: Bearer $UPSTASH_REDIS_REST_TOKEN\" $UPSTASH_REDIS_REST_URL/get/city";
            Await.until("the created database is back", () -> paste(read).equals("{\"result\":\"Porto\"}"));

            killAndStartTheFirstNode(demo, resp);
        }
    }

    @Test
    @Tag("long")
    void printedDatabaseSurvivesItsRegion() throws Exception {
        try (ServerProcess demo =
                start(List.of("--nodes-per-region=1", "--resp-port=0", "--rest-port=0", "--data=" + folder))) {
            String create = demo.awaitLine(line -> line.contains("--region ap-south --survive region"));
            String write = paste(create.replace("bin/meridian", LAUNCHER + " 2>/dev/null") + "; set | grep ^UPSTASH_")
                    + demo.awaitLine(line -> line.endsWith("INCR visits"));
            assertThat(paste(write)).isEqualTo("1\n");

            demo.type("kill ap-south");
            demo.awaitLine(line -> line.startsWith("Killed ap-south."));

            Await.until(
                    "writes succeed",
                    () -> paste(write.replace("INCR visits", "SET probe x")).equals("OK\n"));
            assertThat(paste(write)).isEqualTo("2\n");
            demo.type("start ap-south");
            demo.awaitLine(line -> line.startsWith("Started ap-south-1: "));
        }
    }

    /** Runs the printed line with the test's own receiver, and checks the printed variables. */
    private static void publishAsPrinted(String page) {
        String publish = page.lines()
                .filter(line -> line.contains("/v1/publish/"))
                .findFirst()
                .orElseThrow();
        try (Receiver receiver = Receiver.start()) {
            assertThat(paste(publish.replace("http://127.0.0.1:3000", receiver.url(""))))
                    .contains("\"messageId\":\"msg_");
            assertThat(receiver.await(1).getFirst().body()).isEqualTo("Hello");
        }
        String exports = page.lines()
                .filter(line -> line.startsWith("  export QSTASH_"))
                .collect(Collectors.joining("\n", "", "\n"));
        assertThat(paste(exports + "curl -s -H \"Authorization: Bearer $QSTASH_TOKEN\" $QSTASH_URL/v2/keys"))
                .isEqualTo(
                        paste(
                                exports
                                        + "printf '{\"current\":\"%s\",\"next\":\"%s\"}' $QSTASH_CURRENT_SIGNING_KEY $QSTASH_NEXT_SIGNING_KEY"));
    }

    private static void killAndStartTheFirstNode(ServerProcess demo, int resp) throws Exception {
        String other = demo.awaitLine(line -> line.startsWith("  eu-1 http://")).substring("  eu-1 ".length());
        String probe = "curl -s -o /dev/null -w '%{http_code}' -H 'Authorization: Bearer demo-operator-token' ";
        assertThat(demo.log()).contains("To try a failure, type 'kill eu-1'");
        assertThat(paste("curl -s -H 'Authorization: Bearer demo-operator-token' " + other + "/v2/cluster/doctor"))
                .contains("findings")
                .doesNotContain("may-bootstrap");
        for (String line : List.of("stop", "kill mars-1", "start us-1", "kill us-1", "kill us-1")) {
            demo.type(line);
        }
        demo.awaitLine(line -> line.equals("Cannot kill us-1: it is not running."));

        assertThat(demo.log())
                .contains(
                        "\nType 'kill NODE|REGION' or 'start NODE|REGION'.",
                        "\nCannot kill mars-1: the nodes are us-1, eu-1; the regions are us, eu.\n",
                        "\nCannot start us-1: it is already running.\n",
                        "\nKilled us-1.");
        assertThat(paste("redis-cli -p " + resp + " PING || true")).contains("Connection refused");
        assertThat(paste(probe + other + "/v2/account")).isEqualTo("200");

        demo.type("start us-1");
        demo.awaitLine(line -> line.startsWith("Started us-1: RESP 127.0.0.1:" + resp));

        assertThat(paste(probe + "http://127.0.0.1:" + (resp + 2) + "/v2/account"))
                .isEqualTo("200");
        Await.until(
                "the node has its data",
                () -> paste("redis-cli -p " + resp + " GET city").equals("Lisbon\n"));
    }

    /** Starts the demo with the default SIGINT handler, which a test run in the background would otherwise not have. */
    private static ServerProcess start(List<String> options) throws IOException {
        Program perl = Program.require("perl", "apt install perl-base");
        List<String> command =
                new ArrayList<>(List.of(perl.path().toString(), "-e", "$SIG{INT} = 'DEFAULT'; exec @ARGV", LAUNCHER));
        command.addAll(List.of(concat("demo", options)));
        // In so short a run, the optimizing compiler would only take CPU time.
        return ServerProcess.start(command, Map.of("MERIDIAN_JAVA_OPTS", "-XX:TieredStopAtLevel=1"));
    }

    private static String[] concat(String command, List<String> options) {
        return Stream.concat(Stream.of(command), options.stream()).toArray(String[]::new);
    }

    private static String row(String region, int resp, int rest, String role, String token) {
        return String.format(
                Locale.ROOT,
                "%-12s %-10s %-16s %-22s %-34s %s\n",
                region + "-1",
                region,
                "127.0.0.1:" + resp,
                "http://127.0.0.1:" + rest,
                role,
                token);
    }

    private static String paste(String line) {
        Program.require("redis-cli", "apt install redis-tools");
        Program.require("curl", "apt install curl");
        Program.Result result = new Program(Path.of("/bin/sh")).run(Map.of(), "", "-c", line);
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }

    /** Returns a pattern for the output of a command that the demo prints for pasting. */
    private static String expected(String line) {
        if (line.contains("redis-cli") && line.endsWith("SET city Lisbon")) {
            return "^OK\n$";
        }
        if (line.contains("redis-cli") && line.endsWith("GET city")) {
            return "^Lisbon\n$";
        }
        if (line.endsWith("MERIDIAN HELP")) {
            return "^MERIDIAN <subcommand>";
        }
        if (line.endsWith("/get/city")) {
            return Pattern.quote("{\"result\":\"Lisbon\"}");
        }
        if (line.endsWith("/metrics")) {
            return "\nmeridian_node\\{";
        }
        throw new AssertionError("no expected output is defined for: " + line);
    }

    @ParameterizedTest
    @CsvSource({
        "--regions,    'eu,eu', 'at least one region, and no duplicates'",
        "--regions,    US,      'is not a name of 1 to 63 lower-case letters'",
        "--resp-port,  70000,   'no RESP ports from 70000 to 70022'",
        "--resp-port,  -1,      'no RESP ports from -1 to 21'",
        "--rest-port,  65530,   'no REST ports from 65530 to 65552'",
        "--wan,        x,       'is neither'",
    })
    void wrongOptionsAreRefused(String option, String value, String message) {
        assertThat(run("demo", "--data", folder.resolve("unused").toString(), option, value))
                .isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(output.toString()).contains(message).doesNotContain("internal error");
        assertThat(folder.resolve("unused")).doesNotExist();
    }

    @Test
    void portInUseIsReportedBrieflyAndLeavesNoFiles() throws Exception {
        Set<String> before = temporaryFolders();
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(runSingleNode("--resp-port", "" + taken.getLocalPort())).isEqualTo(ExitCode.UNAVAILABLE);
        }
        assertThat(temporaryFolders()).isSubsetOf(before);
        assertThat(output.toString())
                .startsWith("meridian: cannot listen on")
                .contains("in use; --resp-port selects other ports")
                .endsWith("More: meridian demo --help\n")
                .hasLineCount(2);
    }

    @Test
    void failedStartKeepsTheRequestedFolderAndNamesItsLog() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(runSingleNode("--data", folder.toString(), "--resp-port", "" + taken.getLocalPort()))
                    .isEqualTo(ExitCode.UNAVAILABLE);
        }
        assertThat(output.toString())
                .contains("cannot listen on", "The data, configurations and the log are in " + folder);
        assertThat(folder.resolve("demo.log")).isRegularFile();
    }

    @Test
    void folderThatCannotBeCreatedIsReportedInOneLine() throws Exception {
        Path file = Files.createFile(folder.resolve("file"));

        assertThat(runSingleNode("--data", file.toString())).isEqualTo(ExitCode.IO);
        assertThat(output.toString())
                .startsWith("meridian: cannot create the data folder: ")
                .hasLineCount(1);
    }

    private static Set<String> temporaryFolders() throws IOException {
        try (Stream<Path> files = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.startsWith("meridian-demo-"))
                    .collect(Collectors.toSet());
        }
    }

    private int runSingleNode(String... args) {
        return run(Stream.concat(
                        Stream.of("demo", "--regions", "eu", "--nodes-per-region", "1", "--rest-port", "0"),
                        Stream.of(args))
                .toArray(String[]::new));
    }

    private int run(String... args) {
        CommandLine line = CommandLines.create();
        line.setOut(new PrintWriter(output, true));
        line.setErr(new PrintWriter(output, true));
        return line.execute(args);
    }
}
