// SPDX-License-Identifier: Apache-2.0
package io.meridian.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.server.Meridian;
import io.meridian.server.demo.DemoCluster;
import io.meridian.server.demo.DemoEdge;
import io.meridian.server.demo.DemoSettings;
import io.meridian.server.demo.WideArea;
import io.meridian.store.Replica;
import io.meridian.testkit.Await;
import io.meridian.testkit.Ports;
import io.meridian.testkit.Program;
import io.meridian.testkit.SourceTree;
import io.meridian.testkit.Suite;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the manual's examples against one demo, with an edge node and realistic delays between regions.
 *
 * <p>In the start page and in each guide, every {@link Example} that states its output is run, and the first one must
 * state it. Examples use the demo's default ports, and port 3000 for a receiver; these are replaced with free ones.
 * The pages share the demo and a working folder, so they must not depend on each other's keys or files.
 */
@Tag("scaled")
final class DocSnippetsIT {
    /** The demo's nine nodes take half a core even when idle, mostly to talk to each other. */
    private static final int NODES_PER_REGION = Suite.scaled(1, 3);

    private static final List<String> REGIONS = List.of("us-east", "eu-west", "ap-south");
    private static final Pattern PORT = Pattern.compile("\\b[0-9]{4}\\b");
    private static final Pattern EDGE_PORTS = Pattern.compile("RESP [0-9.]+:([0-9]+), REST http://[0-9.]+:([0-9]+)");
    private static final Pattern PAUSE = Pattern.compile("\\bsleep [0-9.]+;?");
    private static final Pattern WAIT_TIMEOUT =
            Pattern.compile("\\b(MERIDIAN SYNC \\S+|WAIT(?:AOF [01])? [0-9]+) [0-9]+");

    private static final Map<String, Integer> PORTS = new HashMap<>();

    @TempDir
    private static Path folder;

    private static @Nullable DemoCluster demo;
    private static @Nullable DemoEdge edge;

    @BeforeAll
    static void start() throws Exception {
        // curl prints a progress meter when its output is not a terminal.
        Files.writeString(folder.resolve(".curlrc"), "silent\nshow-error\n");
        DemoCluster cluster =
                DemoCluster.start(new DemoSettings(REGIONS, NODES_PER_REGION, 0, 0, WideArea.REALISTIC), folder);
        demo = cluster;
        assertThat(cluster.awaitServing(60)).isTrue();
        for (int i = 0; i < REGIONS.size(); i++) {
            DemoCluster.Member first = cluster.in(REGIONS.get(i)).getFirst();
            PORTS.put("" + (6379 + 10 * i), port(first.resp()));
            // In the short suite, a region's only node stands for its second one too.
            PORTS.put(
                    "" + (6380 + 10 * i),
                    port(cluster.in(REGIONS.get(i)).get(1 % NODES_PER_REGION).resp()));
            PORTS.put("" + (8080 + 10 * i), port(first.rest()));
            PORTS.put("" + (9092 + 10 * i), port(first.kafka()));
        }
        PORTS.put("8000", URI.create(cluster.members().getFirst().consoleUrl()).getPort());
        PORTS.put("3000", Ports.next());
        startEdge(cluster);
        writeLauncher();
    }

    private static int port(InetSocketAddress address) {
        return address.getPort();
    }

    private static void startEdge(DemoCluster cluster) throws Exception {
        edge = DemoEdge.start(cluster);
        StringWriter printed = new StringWriter();
        edge.describe(new PrintWriter(printed));
        MatchResult ports =
                EDGE_PORTS.matcher(printed.toString()).results().findFirst().orElseThrow();
        PORTS.put("6409", Integer.valueOf(ports.group(1)));
        PORTS.put("8110", Integer.valueOf(ports.group(2)));
    }

    /** Writes a {@code bin/meridian} that runs the classes under test, because the source tree's would build. */
    private static void writeLauncher() throws IOException {
        Path launcher = Files.createDirectory(folder.resolve("bin")).resolve("meridian");
        Files.writeString(
                launcher,
                "#!/bin/sh\nexec '%s/bin/java' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '%s' %s \"$@\"\n"
                        .formatted(
                                System.getProperty("java.home"),
                                System.getProperty("java.class.path"),
                                Meridian.class.getName()));
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
    }

    @AfterAll
    static void stop() {
        if (edge != null) {
            edge.close();
        }
        if (demo != null) {
            demo.close();
        }
    }

    static List<String> guides() throws IOException {
        try (Stream<Path> files = Files.list(SourceTree.ROOT.resolve("docs/guides"))) {
            Stream<String> guides = files.map(file -> "docs/guides/" + file.getFileName())
                    .filter(page -> page.endsWith(".md"))
                    .sorted();
            return Stream.concat(Stream.of("docs/start.md"), guides).toList();
        }
    }

    @ParameterizedTest
    @MethodSource("guides")
    void aGuideStartsWithAnExampleAndShowsTheActualOutput(String page) throws IOException {
        List<Example> examples = Example.in(page);

        assertThat(examples).as("the examples of " + page).isNotEmpty();
        assertThat(examples.getFirst().output())
                .as("the output block behind the first example of " + page)
                .isNotNull();
        for (Example example : examples) {
            if (example.output() != null) {
                String actual = run(example);
                assertThat(example.states(actual))
                        .as("%s:%n%s%nstates:%n%s%nbut prints:%n%s", page, example.code(), example.output(), actual)
                        .isTrue();
            }
        }
    }

    @Test
    void anEllipsisStandsOnlyForWhatItLeavesOut() {
        Example example = new Example("sh", "", "id (…)\n…\nOK\n");

        assertThat(List.of("id (7)\nOK", "id ()\nmore\nlines\nOK\r\n")).allMatch(example::states);
        assertThat(List.of("", "id (7\n)\nOK", "id 7\nOK", "id (7)\nNOT OK", "id (7)\nOK\nERR"))
                .noneMatch(example::states);
    }

    @Test
    void consistencyPageShowsTheActualOutput() throws IOException {
        int compared = 0;
        for (Example example : Example.in("docs/concepts/consistency.md")) {
            String output = run(example);
            String page = example.output();
            if (page != null) {
                compared++;
                // A slow shell may read too late to see the old city.
                assertThat(normalize(output))
                        .as(example.code())
                        .isIn(normalize(page), normalize(page.replace("\nLisbon\nPorto\n", "\nPorto\nPorto\n")));
            }
        }
        assertThat(compared).isGreaterThanOrEqualTo(5);
    }

    /** The README states a line's output in its comment. Blocks that start a cluster have their own tests. */
    @Test
    void theLinesOfTheReadmeWork() throws IOException {
        List<String> lines = Example.in("README.md").stream()
                .filter(example ->
                        example.language().equals("sh") && !example.code().contains("meridian "))
                .flatMap(example -> example.code().lines())
                .toList();
        assertThat(lines).isNotEmpty();
        for (String line : lines) {
            String output = shell(line);
            assertThat(output).as(line).doesNotContainIgnoringCase("err");
            Matcher documented = Pattern.compile("# (\\{.*})$").matcher(line);
            if (documented.find()) {
                assertThat(output).as(line).isEqualTo(documented.group(1));
            }
        }
    }

    /** Runs an example, which must succeed, and returns its standard output and error. */
    private static String run(Example example) {
        return switch (example.language()) {
            case "js" -> {
                // Node.js looks for the packages of its standard input in the working folder.
                String node = Program.requireNode().path().toString();
                yield bash(Path.of("src/test/js"), node + " --input-type=module", example.code());
            }
            case "python" -> {
                Program python = Program.requirePython("redis", "apt install python3-redis");
                yield bash(folder, python.path().toString(), example.code());
            }
            default -> shell(example.code());
        };
    }

    /** Replaces the default ports with those of this demo. */
    private static String withDemoPorts(String text) {
        return PORT.matcher(text)
                .replaceAll(number ->
                        PORTS.containsKey(number.group()) ? String.valueOf(PORTS.get(number.group())) : number.group());
    }

    /**
     * Runs the lines and returns their output, independently of the machine's speed.
     *
     * <p>Each sleep lasts until the preceding writes have reached every node, and each waiting command gets a timeout
     * of one minute.
     */
    private static String shell(String lines) {
        Program.require("redis-cli", "apt install redis-tools");
        Program.require("kcat", "apt install kcat");
        Program.require("curl", "apt install curl");
        if (lines.contains("redis-server")) {
            Program.require("redis-server", "apt install redis-server");
        }
        String[] parts = PAUSE.split(WAIT_TIMEOUT.matcher(lines).replaceAll("$1 60000"), -1);
        StringBuilder output = new StringBuilder(bash(folder, parts[0], ""));
        for (int i = 1; i < parts.length; i++) {
            awaitWritesEverywhere();
            output.append(bash(folder, parts[i], ""));
        }
        return output.toString();
    }

    private static void awaitWritesEverywhere() {
        String group = REGIONS.getFirst() + "/0";
        List<Replica> replicas = new ArrayList<>();
        for (DemoCluster.Member member : Objects.requireNonNull(demo).members()) {
            replicas.add(member.node().serving().store().replica(group).orElseThrow());
        }
        long written = replicas.stream()
                .mapToLong(replica -> replica.status().committedIndex())
                .max()
                .orElseThrow();
        for (Replica replica : replicas) {
            Await.until("all nodes have applied the writes", () -> replica.appliedIndex() >= written);
        }
    }

    /** Runs a script in a folder, with this standard input. */
    private static String bash(Path directory, String script, String input) {
        Map<String, String> environment =
                Map.of("CURL_HOME", folder.toString(), "MERIDIAN_API_URL", withDemoPorts("http://127.0.0.1:8000"));
        String prelude = "cd '" + directory + "' || exit\n";
        Program.Result result = Program.require("bash", "it is everywhere")
                .run(environment, withDemoPorts(input), "-c", prelude + withDemoPorts(script));
        assertThat(result.status())
                .as("%s%s%n%s", script, input, result.output())
                .isZero();
        return result.output();
    }

    /** Masks the values that differ between runs: log indexes, staleness, tokens and the leader's name. */
    private static String normalize(String output) {
        return output.replace("\r", "")
                .replaceAll("(?m)^(index|staleness-ms)\\n-?[0-9]+$", "$1\n#")
                .replaceAll("upstash-sync-token: .*", "upstash-sync-token: #")
                .replaceAll("us-east-[123]", "us-east-#")
                .strip();
    }
}
