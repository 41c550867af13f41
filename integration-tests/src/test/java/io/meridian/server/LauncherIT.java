// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.server.info.Version;
import io.meridian.testkit.Configs;
import io.meridian.testkit.ServerProcess;
import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the launcher of the distribution that this build produced. */
final class LauncherIT {
    private static final Path LAUNCHER = SourceTree.LAUNCHER;
    private static final Pattern RESP = Pattern.compile(" RESP [^ ]*:([0-9]+),");
    private static final int TERMINATED = 143;

    @TempDir
    private Path folder;

    @Test
    void launcherFindsAJdkAndStartsTheProgram() throws Exception {
        assertThat(run(LAUNCHER, Map.of("JAVA_HOME", "/nonexistent"), "version"))
                .startsWith("Meridian " + Version.text())
                .hasLineCount(1);
    }

    @Test
    void missingJdkIsReportedWithSearchedLocationsAndAdvice() throws Exception {
        // This machine has a JDK in one of the usual locations, so require a version that does not exist.
        String script = Files.readString(LAUNCHER);
        assertThat(script).contains("\nREQUIRED_JAVA=25\n");
        Path other = Files.writeString(
                Files.createDirectory(folder.resolve("bin")).resolve("meridian"),
                script.replace("\nREQUIRED_JAVA=25\n", "\nREQUIRED_JAVA=4711\n"));
        assertThat(other.toFile().setExecutable(true)).isTrue();

        Result result = execute(other, Map.of("JAVA_HOME", "/nonexistent"), "version");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.output())
                .startsWith("meridian: no JDK 4711 found in JAVA_HOME (/nonexistent)")
                .contains("Install one: ", "Or set JAVA_HOME");
    }

    @Test
    void launcherWorksThroughSymbolicLinks() throws Exception {
        Path link = Files.createSymbolicLink(folder.resolve("linked"), LAUNCHER);
        Path second = Files.createSymbolicLink(folder.resolve("twice"), Path.of("linked"));

        assertThat(link).isSymbolicLink();
        assertThat(run(second, Map.of(), "version")).startsWith("Meridian ");
    }

    @Test
    void userJvmOptionsOverrideTheDefaults() throws Exception {
        assertThat(run(LAUNCHER, Map.of("MERIDIAN_JAVA_OPTS", "-Xmx77m -XX:+PrintFlagsFinal"), "version"))
                .containsPattern("MaxHeapSize +:?= 8[0-9]{7} ")
                .containsPattern("UseCompactObjectHeaders +:?= true")
                .contains("Meridian ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-XX:NewRatio=2", "-XX:-UseG1GC -XX:+UseParallelGC"})
    void youngGenerationFollowsTheUsersCollectorOptions(String options) throws Exception {
        Map<String, String> environment = Map.of("MERIDIAN_JAVA_OPTS", options + " -Xmx1g -XX:+PrintFlagsFinal");

        assertThat(run(LAUNCHER, environment, "server", "--help")).containsPattern(" MaxNewSize +:?= 3[0-9]{8} ");
    }

    /** The JVM silently ignores a compile command whose method does not exist. */
    @Test
    void methodsExcludedFromInliningExist() throws Exception {
        List<MatchResult> named = Pattern.compile("=dontinline,(.+)::(.+)")
                .matcher(Files.readString(LAUNCHER.resolveSibling("jvm.args")))
                .results()
                .toList();

        assertThat(named).isNotEmpty();
        for (MatchResult method : named) {
            assertThat(Class.forName(method.group(1)).getDeclaredMethods())
                    .extracting(Method::getName)
                    .contains(method.group(2));
        }
    }

    @Test
    @Tag("long")
    void aotCacheFromATrainingRunServesLaterStarts() throws Exception {
        Path cache = folder.resolve("meridian.aot");
        String data = folder.resolve("rehearsal").toString();

        run(LAUNCHER, recording(cache), "rehearse", "--data", data, "--seconds", "1");

        // In this mode the JVM fails without a usable cache. A cache built for a small heap does not fit a large one.
        Map<String, String> strict = Map.of("MERIDIAN_JAVA_OPTS", "-XX:AOTMode=on -XX:AOTCache=" + cache + " -Xmx512m");
        assertThat(run(LAUNCHER, strict, "version")).startsWith("Meridian ");
        Path config =
                Files.writeString(folder.resolve("node.yaml"), Configs.singleNode("us-1", folder.resolve("data")));
        try (ServerProcess server =
                ServerProcess.start(List.of(LAUNCHER.toString(), "server", "--config", config.toString()), strict)) {
            assertThat(server.awaitLine(line -> line.contains(" has started"))).isNotEmpty();
        }
    }

    private static Map<String, String> recording(Path cache) {
        return Map.of(
                "MERIDIAN_JAVA_OPTS",
                "-XX:+UnlockDiagnosticVMOptions -XX:-AOTRecordTraining -XX:AOTCacheOutput=" + cache);
    }

    @Test
    @Tag("long")
    void nodeReportsTheBuildVersionAndReceivesTheLaunchersSignals() throws Exception {
        Path config =
                Files.writeString(folder.resolve("node.yaml"), Configs.singleNode("us-1", folder.resolve("data")));

        try (ServerProcess server =
                ServerProcess.start(List.of(LAUNCHER.toString(), "server", "--config", config.toString()), Map.of())) {
            Matcher resp = RESP.matcher(server.awaitLine(line -> line.contains(" has started")));
            assertThat(resp.find()).isTrue();
            assertThat(info(Integer.parseInt(resp.group(1)))).contains("meridian_version:" + Version.text());
            server.terminate();

            assertThat(server.awaitExit()).isEqualTo(TERMINATED);
            assertThat(server.log()).endsWith("stopped").doesNotContain("WARNING");
        }
    }

    @Test
    @Tag("long")
    void normalStartDoesNotLoadTheCommandLineParser() throws Exception {
        Path loaded = folder.resolve("classes.log");
        Path config =
                Files.writeString(folder.resolve("node.yaml"), Configs.singleNode("us-1", folder.resolve("data")));

        try (ServerProcess server = ServerProcess.start(
                List.of(LAUNCHER.toString(), "server", "--config", config.toString()),
                Map.of("MERIDIAN_JAVA_OPTS", "-Xlog:class+load:file=" + loaded))) {
            assertThat(server.awaitLine(line -> line.contains(" has started"))).isNotEmpty();
        }

        assertThat(Files.readString(loaded))
                .contains(ServerCommand.class.getName())
                .doesNotContain(" picocli.CommandLine$Model$CommandSpec ");
    }

    /** A killed node would leave such files behind. */
    @Test
    @Tag("long")
    void nodeWritesNothingToTheTemporaryDirectory() throws Exception {
        Path temporary = Files.createDirectory(folder.resolve("temporary"));
        Path config =
                Files.writeString(folder.resolve("node.yaml"), Configs.singleNode("us-1", folder.resolve("data")));

        try (ServerProcess server = ServerProcess.start(
                List.of(LAUNCHER.toString(), "server", "--config", config.toString()),
                Map.of("MERIDIAN_JAVA_OPTS", "-Djava.io.tmpdir=" + temporary))) {
            assertThat(server.awaitLine(line -> line.contains(" has started"))).isNotEmpty();
        }

        assertThat(temporary).isEmptyDirectory();
    }

    private static String info(int port) {
        try (Client client = Client.open(
                "node",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                3,
                "default",
                "a-very-secret-token")) {
            return client.run("INFO server");
        }
    }

    private static String run(Path launcher, Map<String, String> environment, String... arguments)
            throws IOException, InterruptedException {
        Result result = execute(launcher, environment, arguments);
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }

    private record Result(int status, String output) {}

    private static Result execute(Path launcher, Map<String, String> environment, String... arguments)
            throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(launcher.toString()).redirectErrorStream(true);
        builder.command().addAll(List.of(arguments));
        builder.environment().keySet().removeIf(name -> name.startsWith("MERIDIAN_"));
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return new Result(process.exitValue(), output);
    }
}
