// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.server.testing.Program;
import io.meridian.server.testing.Program.Result;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code bin/meridian test}, which {@code build/dev} implements, in a built tree with stubs for the tools it runs. */
final class TestCommandTest {
    private final Map<String, String> environment = new HashMap<>();

    @TempDir
    private Path folder;

    private Path tree = Path.of("");

    @BeforeEach
    void makeTree() throws IOException {
        tree = folder.resolve("tree");
        for (String script : List.of("bin/meridian", "build/dev")) {
            executable(tree.resolve(script), Files.readString(Path.of("..", script)));
        }
        executable(tree.resolve("build/fetch"), "#!/bin/sh\n");
        executable(tree.resolve("build/console"), "#!/bin/sh\necho \"console $*\"\n");
        Files.createFile(tree.resolve("pom.xml"));
        Path distribution = Files.createDirectories(tree.resolve("server/target/meridian"));
        Files.setLastModifiedTime(
                Files.createFile(distribution.resolve("built")),
                FileTime.from(Instant.now().plusSeconds(3600)));
        executable(folder.resolve("jdk/bin/java"), "#!/bin/sh\n");
        Files.writeString(folder.resolve("jdk/release"), "JAVA_VERSION=\"25.0.3\"\n");
        // The stubs also keep the tests from installing anything on this machine.
        for (String program : List.of("apt-get", "systemctl", "npm", "shellcheck")) {
            executable(folder.resolve("programs/" + program), "#!/bin/sh\n");
        }
        executable(folder.resolve("programs/mvn"), "#!/bin/sh\necho \"mvn $*\"\n");
        environment.put("PATH", folder.resolve("programs") + File.pathSeparator + System.getenv("PATH"));
        environment.put("JAVA_HOME", folder.resolve("jdk").toString());
        environment.put("MERIDIAN_HOME", "");
    }

    @Test
    void firstArgumentSelectsTheSuite() throws IOException {
        Program launcher = new Program(tree.resolve("bin/meridian"));

        assertThat(launcher.run(environment, "", "test").output()).contains(" -ntp verify\nmeridian: finished after");
        assertThat(launcher.run(environment, "", "test", "full", "-o").output())
                .contains(" -ntp verify -o\nmeridian: finished after");
        assertThat(launcher.run(environment, "", "test", "-Dseed=7").output())
                .contains(" -ntp verify -Dseed=7\nmeridian: finished after");
        assertThat(launcher.run(environment, "", "test").output())
                .contains(" -pl !chaos-tests -Dsuite=short ", " -pl chaos-tests -Dsuite=short ");
        assertThat(launcher.run(environment, "", "test", "fast", "-o").output())
                .endsWith(" -Dsuite=short -ntp test -o\n");
        assertThat(tree.resolve("target/lint.log")).content().contains(" -ntp -N verify\n", " -P lint test-compile\n");
        assertThat(launcher.run(environment, "", "test", "chaos", "-Dseed=7").output())
                .contains(" -pl chaos-tests ", " -Dit.test=ChaosIT,DrillsIT,LivingClusterIT,UpgradeIT ")
                .endsWith(" -Dseed=7\n");
        assertThat(launcher.run(environment, "", "test").output())
                .containsPattern("Java tests +\\d+ s")
                .containsPattern("lint Java +\\d+ s");

        Result wrong = launcher.run(environment, "", "test", "choas");
        assertThat(wrong.status()).isEqualTo(1);
        assertThat(wrong.output())
                .startsWith("meridian: unknown test suite 'choas'")
                .hasLineCount(1);
    }

    @Test
    void theLongSuiteCompilesOnceAndRunsTheNamedParts() throws IOException {
        mavenFailsIn("none");

        Result result = testLong("kafka", "store", "-o");

        assertThat(result.status()).as(result.output()).isZero();
        assertThat(partsRun(result)).containsExactly("kafka", "store");
        assertThat(result.output())
                .containsOnlyOnce(" test-compile -o\n")
                .contains(" -Dsuite=long ", " failsafe:verify -o\n")
                .containsPattern("store +passed in 0 min \\d\\d s\n +61 s  a.SlowIT\n");
        Result wrong = testLong("stor");
        assertThat(wrong.status()).isEqualTo(1);
        assertThat(wrong.output()).startsWith("meridian: unknown part 'stor' of the long suite: expected store, ");
    }

    @Test
    void aFailedPartFailsTheLongSuiteAfterTheOthersHaveRun() throws IOException {
        mavenFailsIn("store");
        executable(tree.resolve("build/console"), "#!/bin/sh\n[ \"$*\" != 'e2e long' ]\n");

        Result result = testLong();

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.output())
                .containsPattern("core +passed")
                .endsWith("meridian: these parts have failed: store console\n");
    }

    @Test
    void theHelpTheManualAndTheNightlyRunHaveEveryPart() throws IOException {
        List<String> parts = partsRun(testLong());

        assertThat(Path.of("../.github/workflows/tests.yml"))
                .content()
                .contains(parts.stream().collect(Collectors.joining("\", \"", "'[\"", "\"]'")));
        for (String part : parts) {
            assertThat(testLong("--help").output()).contains("\n  " + part + " ");
            assertThat(Path.of("../CONTRIBUTING.md")).content().contains("| `" + part + "` |");
        }
    }

    @Test
    void everyLongOrScaledTestIsInExactlyOnePart() throws IOException {
        List<List<String>> selections = Pattern.compile(" -Dtest=(\\S+) -Dit.test=(\\S+) ")
                .matcher(testLong().output())
                .results()
                .map(found -> List.of((found.group(1) + "," + found.group(2)).split(",")))
                .toList();

        assertThat(longTestClasses())
                .hasSizeGreaterThan(100)
                .allSatisfy(name -> assertThat(selections)
                        .as("the parts with %s", name)
                        .filteredOn(patterns -> matches(patterns, "", name) && !matches(patterns, "!", name))
                        .hasSize(1));
    }

    /** In Maven's patterns, two stars and a slash match any number of folders, including none. */
    private static boolean matches(List<String> patterns, String prefix, String name) {
        return patterns.stream()
                .anyMatch(pattern ->
                        (prefix + name).matches(pattern.replace("*", "[^/]*").replace("[^/]*[^/]*/", "(.*/)?")));
    }

    /** Returns names such as io/meridian/store/FullDiskTest. */
    private static List<String> longTestClasses() throws IOException {
        Pattern tag = Pattern.compile("@Tag\\(\"(long|scaled)\"\\)");
        List<String> names = new ArrayList<>();
        try (Stream<Path> modules = Files.list(Path.of(".."))) {
            for (Path sources : modules.map(module -> module.resolve("src/test/java"))
                    .filter(Files::isDirectory)
                    .toList()) {
                try (Stream<Path> files = Files.walk(sources)) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        if (tag.matcher(Files.readString(file)).find()) {
                            names.add(sources.relativize(file).toString().replace(".java", ""));
                        }
                    }
                }
            }
        }
        return names;
    }

    /** Like Maven with --fail-never, the stub always exits with 0. */
    private void mavenFailsIn(String part) throws IOException {
        executable(folder.resolve("programs/mvn"), """
                #!/bin/sh
                echo "mvn $*"
                echo '[INFO] Tests run: 2, Failures: 0, Errors: 0, Skipped: 0, Time elapsed: 61.25 s -- in a.SlowIT'
                case "$*" in *'-Dlong.part=%s '*) echo '[INFO] BUILD FAILURE' ;; *) echo '[INFO] BUILD SUCCESS' ;; esac
                """.formatted(part));
    }

    private Result testLong(String... arguments) {
        return new Program(tree.resolve("bin/meridian"))
                .run(
                        environment,
                        "",
                        Stream.concat(Stream.of("test", "long"), Stream.of(arguments))
                                .toArray(String[]::new));
    }

    private static List<String> partsRun(Result result) {
        return Pattern.compile("running the part (\\S+) ")
                .matcher(result.output())
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"fast", "full"})
    void shellCheckFindingFailsTheTests(String suite) throws IOException {
        executable(folder.resolve("programs/shellcheck"), "#!/bin/sh\necho \"shellcheck $*\"; exit 1\n");

        Result result = new Program(tree.resolve("bin/meridian")).run(environment, "", "test", suite);

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.output())
                .endsWith("shellcheck bin/meridian build/dev build/console\nmeridian: ShellCheck found problems\n");
    }

    @ParameterizedTest
    @CsvSource({"fast, lint", "fast, unit", "full, unit", "full, e2e short"})
    void failureInTheConsoleFailsTheTests(String suite, String step) throws IOException {
        executable(
                tree.resolve("build/console"), "#!/bin/sh\n[ \"$*\" != '" + step + "' ] || { echo broken; exit 1; }\n");

        Result result = new Program(tree.resolve("bin/meridian")).run(environment, "", "test", suite);

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.output()).contains("broken\n");
    }

    @Test
    void javaScriptFindingFailsTheTests() throws IOException {
        Files.createDirectories(tree.resolve("server/src/test/js/node_modules/eslint"));
        executable(folder.resolve("programs/npm"), "#!/bin/sh\necho \"npm $*\"; exit 1\n");

        Result result = new Program(tree.resolve("bin/meridian")).run(environment, "", "test", "fast");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.output()).contains("[ERROR] npm run --silent lint\n");
    }

    /** The format check, Error Prone and the tests are separate Maven runs, two of them in the background. */
    @ParameterizedTest
    @ValueSource(strings = {"-N verify", "-P lint", "-pl !chaos-tests", "-pl chaos-tests"})
    void failureOfAnyMavenRunFailsTheTests(String arguments) throws IOException {
        executable(
                folder.resolve("programs/mvn"),
                "#!/bin/sh\ncase \"$*\" in *'" + arguments + "'*) echo '[ERROR] broken'; exit 1 ;; esac\n");

        Result result = new Program(tree.resolve("bin/meridian")).run(environment, "", "test");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.output()).contains("[ERROR] broken\n");
    }

    @Test
    void missingReferenceRedisFailsOnlyInCi() throws IOException {
        executable(tree.resolve("build/fetch"), "#!/bin/sh\nexit 1\n");
        Program launcher = new Program(tree.resolve("bin/meridian"));

        environment.put("CI", "");
        assertThat(launcher.run(environment, "", "test").output())
                .contains("meridian: skipping the tests that compare with Redis\n")
                .contains(" -ntp verify\nmeridian: finished after");
        environment.put("CI", "true");
        assertThat(launcher.run(environment, "", "test").output())
                .endsWith("meridian: skipping the tests that compare with Redis\n");
    }

    @Test
    void onlyTheFastCiRunMaySkipTests() throws IOException {
        executable(tree.resolve("bin/meridian"), "#!/bin/sh\necho \"CI=$CI $*\"\n");
        executable(tree.resolve(".ci/run"), Files.readString(Path.of("..", ".ci", "run")));
        Program ci = new Program(tree.resolve(".ci/run"));

        assertThat(ci.run(Map.of("CI", ""), "").output()).isEqualTo("CI=true test\n");
        assertThat(ci.run(Map.of("CI", ""), "", "full").output()).isEqualTo("CI=true test full\n");
        assertThat(ci.run(Map.of("CI", ""), "", "chaos").output()).isEqualTo("CI=true test chaos\n");
        assertThat(ci.run(Map.of("CI", "false"), "").output()).isEqualTo("CI=false test\n");
        assertThat(ci.run(Map.of("CI", ""), "", "fast").output()).isEqualTo("CI= test fast\n");
    }

    private static void executable(Path file, String script) throws IOException {
        Files.createDirectories(file.resolveSibling("."));
        assertThat(Files.writeString(file, script).toFile().setExecutable(true)).isTrue();
    }
}
