// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.chaos.Privileges;
import io.meridian.chaos.Redis;
import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.cluster.Builds.Build;
import io.meridian.testkit.Await;
import io.meridian.testkit.Prerequisites;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessClusterIT {
    private static final String NODE = "us-east-1";

    @TempDir
    Path folder;

    @BeforeEach
    void needs() {
        Program.require("redis-server", "apt install redis-server");
        Program.require("setsid", "apt install util-linux");
    }

    @Test
    void killedNodeRestartsWithItsData() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(ClusterLayout.of(1, 1), Redis.launcher(), folder)) {
            cluster.start();
            Redis.awaitAnswer(cluster, NODE);
            try (RespConnection connection = Redis.open(cluster, NODE, Duration.ofSeconds(5))) {
                connection.require("SET", "k", "v");
            }
            ProcessHandle killed = cluster.process(NODE);

            cluster.kill(NODE);

            assertThat(killed.isAlive()).isFalse();
            assertThat(cluster.state(NODE)).isEqualTo(Cluster.State.DOWN);
            assertThat(Redis.answers(cluster, NODE)).isFalse();
            Redis.awaitAnswer(cluster, "eu-west-1");

            cluster.start(NODE);
            Redis.awaitAnswer(cluster, NODE);
            try (RespConnection connection = Redis.open(cluster, NODE, Duration.ofSeconds(5))) {
                assertThat(connection.require("GET", "k")).isEqualTo("v");
            }
            assertThat(cluster.unexpectedExits()).isEmpty();
        }
    }

    @Test
    void installedBuildIsUsedFromTheNextStart() throws Exception {
        Path launcher = Redis.launcher();
        Path next = Files.createDirectories(folder.resolve("next/bin")).resolve("meridian");
        Files.writeString(next, "#!/bin/sh\necho \"refused: $*\"\nexit 3\n");
        assertThat(next.toFile().setExecutable(true)).isTrue();
        Map<Build, Path> distributions =
                Map.of(Build.THIS, launcher.resolveSibling("..").normalize(), Build.NEXT, folder.resolve("next"));
        Path run = folder.resolve("run");
        try (ProcessCluster cluster = new ProcessCluster(ClusterLayout.of(1, 0), launcher, distributions, run)) {
            Builds builds = cluster.infrastructure().builds().orElseThrow();
            cluster.start();
            Redis.awaitAnswer(cluster, NODE);
            builds.install(NODE, Build.NEXT);
            assertThat(Redis.answers(cluster, NODE)).isTrue();
            assertThat(cluster.awaitExit(NODE, Duration.ofMillis(1))).isEmpty();
            Cluster.Exit order = cluster.run(NODE, Duration.ofSeconds(20), "admin", "order");
            assertThat(order.status()).isEqualTo(3);
            assertThat(order.output())
                    .startsWith("refused: admin order --config ")
                    .endsWith("us-east-1.yaml");

            cluster.kill(NODE);
            cluster.start(NODE);

            assertThat(cluster.awaitExit(NODE, Duration.ofSeconds(20)))
                    .hasValueSatisfying(ended -> assertThat(ended.output()).endsWith("us-east-1.yaml"));
            assertThat(cluster.state(NODE)).isEqualTo(Cluster.State.DOWN);
            assertThat(cluster.unexpectedExits()).isEmpty();
            builds.install(NODE, Build.THIS);
            cluster.start(NODE);
            Redis.awaitAnswer(cluster, NODE);
        }
    }

    @Test
    void pausedNodeIsSilentUntilItIsResumed() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(ClusterLayout.of(1, 0), Redis.launcher(), folder)) {
            cluster.start();
            Redis.awaitAnswer(cluster, NODE);

            cluster.pause(NODE);
            assertThat(Redis.answers(cluster, NODE)).isFalse();
            assertThat(cluster.process(NODE).isAlive()).isTrue();
            assertThatThrownBy(() -> cluster.pause(NODE)).hasMessageContaining("PAUSED");

            cluster.resume(NODE);
            Redis.awaitAnswer(cluster, NODE);

            cluster.pause(NODE);
            cluster.kill(NODE);
            assertThat(cluster.state(NODE)).isEqualTo(Cluster.State.DOWN);
        }
    }

    /** The launcher and the JVM have child processes, which may exit between being listed and being stopped. */
    @Test
    void nodeWithShortLivedChildrenCanBePaused() throws Exception {
        Path launcher = folder.resolve("meridian");
        Files.writeString(launcher, "#!/bin/sh\nwhile :; do true | true | true; /bin/true; done\n");
        assertThat(launcher.toFile().setExecutable(true)).isTrue();

        try (ProcessCluster cluster = new ProcessCluster(ClusterLayout.of(1, 0), launcher, folder)) {
            cluster.start();
            for (int i = 0; i < 100; i++) {
                cluster.pause(NODE);
                cluster.resume(NODE);
            }

            assertThat(cluster.unexpectedExits()).isEmpty();
        }
    }

    @Test
    void clockJumpsAndIsCorrected() throws Exception {
        Path launcher = folder.resolve("meridian");
        Path output = folder.resolve("said");
        Files.writeString(
                launcher,
                "#!/bin/sh\nwhile :; do date +%s >" + output + ".new; mv " + output + ".new " + output + "; done\n");
        assertThat(launcher.toFile().setExecutable(true)).isTrue();

        try (ProcessCluster cluster = new ProcessCluster(ClusterLayout.of(1, 0), launcher, folder)) {
            Clocks clocks = Prerequisites.found(
                    cluster.infrastructure().clocks(), "wrong clocks: libfaketime is not installed");
            cluster.start();
            Await.until("a clock is right", () -> isAbout(output, Duration.ZERO));

            clocks.set(NODE, Duration.ofHours(-1));
            Await.until("it is behind", () -> isAbout(output, Duration.ofHours(-1)));
            assertThat(clocks.areCorrect()).isFalse();

            clocks.correct(NODE);
            Await.until("it is right again", () -> isAbout(output, Duration.ZERO));
            assertThat(clocks.areCorrect()).isTrue();
        }
    }

    private static boolean isMounted(Path folder) {
        try {
            Path mounts = Path.of("/proc/mounts");
            return Files.exists(mounts) && Files.readString(mounts).contains(folder.toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isAbout(Path output, Duration offset) {
        try {
            long seconds = Files.exists(output)
                    ? Long.parseLong(Files.readString(output).strip())
                    : 0;
            return Math.abs(seconds - Instant.now().plus(offset).getEpochSecond()) < 60;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void diskIsFilledAndFreed() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(ClusterLayout.of(1, 0), Redis.launcher(), folder)) {
            Disks disks = Privileges.disks(cluster.infrastructure().disks());
            Path file = disks.path(NODE).resolve("file");
            Files.write(file, new byte[1 << 20]);

            disks.fill(NODE, 0);
            assertThatThrownBy(() -> Files.write(disks.path(NODE).resolve("more"), new byte[1 << 20]))
                    .hasMessageContaining("No space left");

            disks.restoreSize(NODE);
            Files.write(disks.path(NODE).resolve("more"), new byte[1 << 20]);
            assertThat(file).hasSize(1 << 20);
        }
        assertThat(folder.resolve("disks").resolve(NODE)).isEmptyDirectory();
    }

    @Test
    void unexpectedExitIsReportedWithTheLog() throws Exception {
        Path launcher = folder.resolve("meridian");
        Files.writeString(launcher, "#!/bin/sh\necho cannot bind\nexit 7\n");
        assertThat(launcher.toFile().setExecutable(true)).isTrue();

        try (ProcessCluster cluster = new ProcessCluster(ClusterLayout.of(1, 0), launcher, folder)) {
            cluster.start();

            Await.until("the end is noticed", () -> !cluster.unexpectedExits().isEmpty());
            assertThat(cluster.unexpectedExits())
                    .singleElement()
                    .asString()
                    .contains("us-east-1 exited unexpectedly with status 7", "cannot bind");
        }
    }

    @Test
    void closeKillsEveryNodeIncludingPausedOnes() throws Exception {
        ProcessCluster cluster = new ProcessCluster(ClusterLayout.of(3, 0), Redis.launcher(), folder);
        cluster.start();
        List<ProcessHandle> processes =
                cluster.layout().nodes().stream().map(cluster::process).toList();
        Redis.awaitAnswer(cluster, NODE);
        cluster.pause("us-east-2");

        cluster.close();

        assertThat(processes).noneMatch(ProcessHandle::isAlive);
    }

    @Test
    void nodesDoNotOutliveAHarnessThatWasKilled() throws Exception {
        Process harness = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        DoomedHarness.class.getName(),
                        folder.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        List<ProcessHandle> nodes;
        try (var lines = harness.inputReader()) {
            nodes = Arrays.stream(lines.readLine().split(" "))
                    .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                    .toList();
            assertThat(nodes).hasSize(2);
        } finally {
            harness.destroyForcibly();
        }

        Await.until("the nodes are gone", () -> nodes.stream().noneMatch(ProcessHandle::isAlive));
        Await.until("their disks are unmounted", () -> !isMounted(folder));
    }

    @Test
    void everyNodeGetsItsOwnConfiguration() throws IOException {
        ClusterLayout layout = ClusterLayout.of(3, 2);
        try (ProcessCluster cluster = new ProcessCluster(layout, Path.of("none"), folder);
                Stream<Path> files = Files.list(folder)) {
            assertThat(files.filter(file -> file.toString().endsWith(".yaml"))).hasSize(5);
            String yaml = Files.readString(folder.resolve("eu-west-2.yaml"));
            assertThat(yaml)
                    .contains("node: eu-west-2\n", "home: us-east\n", "token: \"chaos-token\"")
                    .contains("resp: \"" + cluster.resp("eu-west-2") + '"');
            assertThat(layout.nodes().stream().map(cluster::resp).distinct()).hasSize(5);
        }
    }
}
