// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.server.demo.DemoCluster;
import io.meridian.server.demo.DemoSettings;
import io.meridian.server.demo.WideArea;
import io.meridian.server.testing.Await;
import io.meridian.server.testing.Program;
import io.meridian.store.Replica;
import java.io.IOException;
import java.net.InetSocketAddress;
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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the snippets from the documentation in a shell, against a demo with realistic delays between regions. */
final class DocSnippetsIT {
    private static final List<String> REGIONS = List.of("us-east", "eu-west", "ap-south");
    private static final Path ROOT = Path.of("..");
    private static final Pattern SHELL =
            Pattern.compile("```sh\\n((?:(?!```).)*)```\\n(?:```\\n((?:(?!```).)*)```\\n)?", Pattern.DOTALL);
    private static final Pattern PORT = Pattern.compile("\\b(63[789]9|80[89]0|8100|9092|91[01]2)\\b");
    private static final Pattern PAUSE = Pattern.compile("\\bsleep [0-9.]+;?");
    private static final Pattern WAIT_TIMEOUT =
            Pattern.compile("\\b(MERIDIAN SYNC \\S+|WAIT(?:AOF [01])? [0-9]+) [0-9]+");

    private static final Map<String, Integer> PORTS = new HashMap<>();

    @TempDir
    private static Path folder;

    private static @Nullable DemoCluster demo;

    @BeforeAll
    static void start() throws Exception {
        // curl prints a progress meter when its output is not a terminal.
        Files.writeString(folder.resolve(".curlrc"), "silent\nshow-error\n");
        DemoCluster cluster = DemoCluster.start(new DemoSettings(REGIONS, 3, 0, 0, WideArea.REALISTIC), folder);
        demo = cluster;
        assertThat(cluster.awaitServing(60)).isTrue();
        for (int i = 0; i < REGIONS.size(); i++) {
            DemoCluster.Member first = cluster.in(REGIONS.get(i)).getFirst();
            PORTS.put("" + (6379 + 10 * i), port(first.resp()));
            PORTS.put("" + (8080 + 10 * i), port(first.rest()));
            PORTS.put("" + (9092 + 10 * i), port(first.kafka()));
        }
    }

    private static int port(InetSocketAddress address) {
        return address.getPort();
    }

    @AfterAll
    static void stop() {
        if (demo != null) {
            demo.close();
        }
    }

    @Test
    void consistencyPageShowsTheActualOutput() throws IOException {
        int compared = 0;
        for (MatchResult block : blocks("docs/consistency.md")) {
            String output = shell(block.group(1));
            String page = block.group(2);
            if (page != null) {
                compared++;
                // A slow shell may read too late to see the old city.
                assertThat(normalize(output))
                        .as(block.group(1))
                        .isIn(normalize(page), normalize(page.replace("\nLisbon\nPorto\n", "\nPorto\nPorto\n")));
            }
        }
        assertThat(compared).isGreaterThanOrEqualTo(5);
    }

    @Test
    void theShellSnippetsWork() throws IOException {
        List<String> lines = new ArrayList<>();
        List<MatchResult> blocks = new ArrayList<>(blocks("README.md"));
        blocks.addAll(blocks("docs/clients.md"));
        for (MatchResult block : blocks) {
            if (!block.group(1).contains("bin/meridian")) {
                lines.addAll(block.group(1).lines().toList());
            }
        }
        assertThat(lines).hasSizeGreaterThan(8);
        for (String line : lines) {
            String output = shell(line);
            assertThat(output).as(line).doesNotContainIgnoringCase("err");
            Matcher documented = Pattern.compile("# (\\{.*})$").matcher(line);
            if (documented.find()) {
                assertThat(output).as(line).isEqualTo(documented.group(1));
            }
            if (line.contains("GET city")) {
                assertThat(output).as(line).isEqualTo("Lisbon\n");
            }
            if (line.contains("# in ap-south: hello")) {
                assertThat(output).as(line).startsWith("hello\nagain\n");
            }
        }
    }

    @Test
    void thePythonSnippetWorks() throws IOException {
        Program python = Program.requirePython("redis", "apt install python3-redis");
        Matcher block = Pattern.compile("```python\\n((?:(?!```).)*)```", Pattern.DOTALL)
                .matcher(page("docs/clients.md"));
        assertThat(block.find()).isTrue();

        Program.Result result = python.run(Map.of(), "", "-c", withDemoPorts(block.group(1)));

        assertThat(result.output()).isEqualTo("Ada\n");
        assertThat(result.status()).isZero();
    }

    private static List<MatchResult> blocks(String name) throws IOException {
        return SHELL.matcher(page(name)).results().toList();
    }

    private static String page(String name) throws IOException {
        return Files.readString(ROOT.resolve(name));
    }

    /** Replaces the default ports with those of this demo. */
    private static String withDemoPorts(String text) {
        return PORT.matcher(text).replaceAll(defaultPort -> String.valueOf(PORTS.get(defaultPort.group())));
    }

    /**
     * Runs the lines and returns their output, independently of the machine's speed.
     *
     * <p>Each sleep lasts until the preceding writes have reached every node, and each waiting command gets a timeout
     * of one minute.
     */
    private static String shell(String lines) {
        String[] parts = PAUSE.split(WAIT_TIMEOUT.matcher(lines).replaceAll("$1 60000"), -1);
        StringBuilder output = new StringBuilder(bash(parts[0]));
        for (int i = 1; i < parts.length; i++) {
            awaitWritesEverywhere();
            output.append(bash(parts[i]));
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

    private static String bash(String lines) {
        Program.require("redis-cli", "apt install redis-tools");
        Program.require("kcat", "apt install kcat");
        Program.require("curl", "apt install curl");
        Program.Result result = Program.require("bash", "it is everywhere")
                .run(Map.of("CURL_HOME", folder.toString()), "", "-c", withDemoPorts(lines));
        assertThat(result.status()).as(lines + result.output()).isZero();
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
