// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.Program;
import io.meridian.testkit.Program.Result;
import io.meridian.testkit.SourceTree;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the launcher finds and builds its source tree, with stubs for the programs that it runs. */
final class LauncherBuildTest {
    private static final Pattern MODULE = Pattern.compile("<module>(.*)</module>");

    @TempDir
    private Path folder;

    private Path launcher = Path.of("");

    @BeforeEach
    void makeTree() throws IOException {
        launcher = program("tree/bin/meridian", Files.readString(SourceTree.ROOT.resolve("bin/meridian")));
        program("tree/build/dev", Files.readString(SourceTree.ROOT.resolve("build/dev")));
        program("tree/build/manual", "#!/bin/sh\n");
        Files.copy(SourceTree.ROOT.resolve("bin/jvm.args"), launcher.resolveSibling("jvm.args"));
        program("jdk/bin/java", "#!/bin/sh\necho \"started with $*\"\n");
        Files.writeString(folder.resolve("jdk/release"), "JAVA_VERSION=\"25.0.3\"\n");
    }

    @Test
    void launcherFindsItsTreeThroughALinkToItselfOrAParentFolder() throws IOException {
        Path lib = Files.createDirectory(folder.resolve("tree/lib"));
        Path links = Files.createDirectory(folder.resolve("links"));
        Files.createSymbolicLink(links.resolve("meridian"), Path.of("bin", "meridian"));
        Files.createSymbolicLink(links.resolve("bin"), Path.of("..", "tree", "bin"));
        Files.createSymbolicLink(links.resolve("home"), folder.resolve("tree"));

        for (String link : new String[] {"meridian", "bin/meridian", "home/bin/meridian"}) {
            assertThat(start(links.resolve(link), "version").output())
                    .as(link)
                    .startsWith("started with ")
                    .contains(" @" + launcher.toRealPath().resolveSibling("jvm.args") + " ")
                    .contains(" -Djava.library.path=" + lib.toRealPath().resolveSibling("native") + " ");
        }
    }

    /** The AOT cache is valid for one order of the jars. */
    @Test
    void classPathIsSortedByteWise() throws IOException {
        Path lib = Files.createDirectory(folder.resolve("tree/lib")).toRealPath();
        for (String name : List.of("b.jar", "a-b.jar", "Z.jar", "a b.jar", "notes.txt")) {
            Files.createFile(lib.resolve(name));
        }
        program("jdk/bin/java", "#!/bin/sh\necho \"$CLASSPATH\"\n");

        assertThat(start(launcher, "version").output().strip().replace(lib + "/", ""))
                .isEqualTo("Z.jar:a b.jar:a-b.jar:b.jar");
    }

    @Test
    void missingArgumentFileIsReported() throws IOException {
        Files.createDirectory(folder.resolve("tree/lib"));
        Path flags = launcher.toRealPath().resolveSibling("jvm.args");
        Files.delete(flags);

        Result result = start(launcher, "version");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.output()).startsWith("meridian: cannot read " + flags).hasLineCount(1);
    }

    @Test
    void changeInAnyNodeModuleTriggersABuild() throws IOException {
        program("programs/mvn", "#!/bin/sh\n");
        Files.createFile(folder.resolve("tree/pom.xml"));
        Files.createDirectories(folder.resolve("tree/server/target/meridian/lib"));
        Path built = Files.createFile(folder.resolve("tree/server/target/meridian/built"));
        // Far apart, because file timestamps may be coarse.
        FileTime later = FileTime.from(Instant.now().plusSeconds(3600));
        FileTime latest = FileTime.from(Instant.now().plusSeconds(7200));
        String poms = Files.readString(SourceTree.ROOT.resolve("pom.xml"));
        String server = "<module>server</module>";
        List<String> modules = MODULE.matcher(poms.substring(0, poms.indexOf(server) + server.length()))
                .results()
                .map(module -> module.group(1))
                .toList();
        assertThat(modules).hasSizeGreaterThan(5);

        for (String module : modules) {
            Files.setLastModifiedTime(built, later);
            assertThat(start(launcher, "version").output()).startsWith("started with ");
            Path source = folder.resolve("tree/" + module + "/src/main/New.java");
            Files.createDirectories(source.resolveSibling("."));
            Files.setLastModifiedTime(Files.createFile(source), latest);

            assertThat(start(launcher, "version").output()).as(module).startsWith("meridian: building server ");
            Files.delete(source);
        }
    }

    @Test
    void progressIsReportedForTheLockTheBuildAndTheTrainingRun() throws IOException {
        Files.createFile(folder.resolve("tree/pom.xml"));
        Files.createDirectories(folder.resolve("tree/server/target/meridian/lib"));
        Path pauses = Files.createFile(folder.resolve("pauses"));
        // Another launcher holds the lock until this one blocks on it.
        program("programs/flock", "#!/bin/sh\n[ \"$1\" != -n ]\n");
        program("programs/sleep", "#!/bin/sh\necho >>" + pauses + "\nexec /bin/sleep 0.1\n");
        // Waits for one full progress interval.
        String wait = "now() { wc -l <" + pauses + "; }; end=$(($(now) + 2)); until [ $(now) -ge $end ]; do"
                + " /bin/sleep 0.1; done\n";
        program("programs/mvn", "#!/bin/sh\n" + wait + "mkdir -p core/engine/target\n" + wait);
        program(
                "jdk/bin/java",
                "#!/bin/sh\ncase \" $* \" in *\" rehearse \"*) " + wait.strip()
                        + " ;; esac\necho \"started with $*\"\n");

        Result result = start(launcher, "demo");

        assertThat(result.status()).as(result.output()).isZero();
        assertThat(result.output())
                .startsWith("meridian: waiting for another launcher ")
                .containsPattern("\nmeridian: building server .*\nmeridian: still building server\n")
                .contains("\nmeridian: still building server (module engine)\n")
                .containsPattern("\nmeridian: building the AOT cache .*\nmeridian: still building the AOT cache\n")
                .containsPattern("\nstarted with .* demo\n$");
    }

    private Result start(Path program, String command) {
        String path = folder.resolve("programs") + File.pathSeparator + System.getenv("PATH");
        Map<String, String> environment = Map.of(
                "JAVA_HOME",
                folder.resolve("jdk").toString(),
                "MERIDIAN_HOME",
                "",
                "MERIDIAN_JAVA_OPTS",
                "",
                "PATH",
                path);
        return new Program(program).run(environment, "", command);
    }

    private Path program(String name, String script) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.resolveSibling("."));
        assertThat(Files.writeString(file, script).toFile().setExecutable(true)).isTrue();
        return file;
    }
}
