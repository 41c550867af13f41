// SPDX-License-Identifier: Apache-2.0
package io.meridian.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.meridian.testkit.Await;
import io.meridian.testkit.Ports;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the package from {@code build-deb}, unpacked into a folder. Nothing is installed on this machine. */
@Tag("long")
class DebianPackageIT {
    private static final String UNIT = "usr/lib/systemd/system/meridian.service";

    @TempDir
    private static Path folder;

    private static Path root() {
        return folder.resolve("root");
    }

    @BeforeAll
    static void build() throws Exception {
        String dpkg = Program.require("dpkg-deb", "apt install dpkg").path().toString();
        // Without a distribution the script would build one, concurrently with the build that runs this test.
        var _ = Tools.launcher();
        String packageFile = Tools.output("./build-deb", folder).strip().lines().reduce("", (_, last) -> last);
        var _ = Tools.output(dpkg, "--raw-extract", packageFile, root());
    }

    @Test
    void packageDeclaresItsVersionDependenciesAndConfigurationFile() throws Exception {
        String version = Tools.tree(Files.readString(Path.of(Chart.FOLDER, "Chart.yaml")))
                .path("appVersion")
                .asText();

        assertThat(root().resolve("DEBIAN/control"))
                .content()
                .contains("Package: meridian\n", "Version: " + version.replace('-', '~') + "\n")
                .containsPattern("libc6 \\(>= 2\\.[0-9]+\\)");
        assertThat(root().resolve("DEBIAN/conffiles")).hasContent("/etc/meridian/node.yaml");
        for (String script : List.of("postinst", "prerm", "postrm")) {
            assertThat(Tools.output("sh", "-n", root().resolve("DEBIAN").resolve(script)))
                    .isEmpty();
        }
    }

    @Test
    void systemdAcceptsTheUnitAndRatesItHardened() throws Exception {
        String analyze =
                Program.require("systemd-analyze", "apt install systemd").path().toString();
        Path unit = Files.writeString(
                folder.resolve("meridian.service"), unit().replace("=/usr/bin/", "=" + root() + "/usr/bin/"));

        assertThat(Tools.output(analyze, "verify", "--man=no", unit)).doesNotContain("meridian");
        // The scale goes up to 100; a unit without any hardening scores 96.
        assertThat(Tools.output(analyze, "security", "--offline=true", "--threshold=20", unit))
                .contains("exposure");
    }

    @Test
    void unitCommandRunsANodeOnThePackagedRuntimeAndExitsAsExpected() throws Exception {
        configure();
        List<String> command = Arrays.stream(setting("ExecStart").split(" ", -1))
                .map(word -> word.startsWith("/") ? root() + word : word)
                .toList();
        Map<String, String> environment = Map.of(
                "JAVA_HOME", "",
                "JAVA25_HOME", "",
                // In this mode the JVM fails unless it can use the packaged AOT cache, which needs a heap below 32 GiB.
                "MERIDIAN_JAVA_OPTS", "-XX:AOTMode=on -Xmx1g",
                "MERIDIAN_DATA", folder.resolve("data").toString(),
                "MERIDIAN_LISTEN_CONSOLE", "127.0.0.1:0",
                "MERIDIAN_LISTEN_PEER", "127.0.0.1:0");

        try (RunningNode node = RunningNode.start(command, environment, "")) {
            node.awaitReady();

            assertThat(node.daemon().program()).startsWith(root());
            assertThat(root().resolve("usr/lib/meridian/meridian.aot")).isNotEmptyFile();
            assertThat(node.command(secret("token"), "/incr/visits")).isEqualTo("{\"result\":1}");
            assertThat(node.post("none", "/export?dry-run")).isEqualTo(401);
            assertThat(node.post(secret("peer-secret"), "/export?dry-run")).isEqualTo(200);
            assertThat(node.metrics()).contains("process_cpu_usage");
            assertThat(node.daemon().log()).doesNotContain("configuration:");
            assertThat(node.daemon().terminate()).hasToString(setting("SuccessExitStatus"));
        }
        assertThat(root().resolve("etc/meridian/node.yaml"))
                .content()
                .contains("data: /var/lib/" + setting("StateDirectory") + "\n");
    }

    /** The container image has the same runtime: {@code staging.sh} builds it for both. */
    @Test
    void tlsImportExportAndTracesWorkOnThePackagedRuntime(@TempDir Path work) throws Exception {
        List<String> traces = new CopyOnWriteArrayList<>();
        HttpServer collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/v1/traces", exchange -> {
            traces.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.ISO_8859_1));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        collector.start();
        PackagedNode packaged = new PackagedNode(
                root(), work, """
                tls: {folder: certs}
                traces: {endpoint: "http://127.0.0.1:%d/v1/traces", one-in: 1}
                """.formatted(collector.getAddress().getPort()));
        packaged.runWithConfig("certs");
        try (RunningNode node = packaged.start()) {
            node.awaitReady();
            Path dump = work.resolve("dump.rdb");
            assertThat(node.command(PackagedNode.TOKEN, "/set/key/value")).contains("OK");
            packaged.runWithConfig("admin", "export", dump, "--database", "default", "--admin", node.admin());
            assertThat(node.command(PackagedNode.TOKEN, "/del/key")).isEqualTo("{\"result\":1}");

            String url = "rediss://:" + PackagedNode.TOKEN + "@"
                    + node.daemon().awaitInLog("has started: .*, RESP \\D*([0-9.]+:[0-9]+)");
            packaged.run("admin", "import", dump, "--into", url, "--cacert", work.resolve("certs/authority.pem"));

            assertThat(node.command(PackagedNode.TOKEN, "/get/key")).isEqualTo("{\"result\":\"value\"}");
            Await.slowlyUntil(
                    () -> "a span has arrived: " + node.daemon().log(),
                    () -> traces.stream().anyMatch(spans -> spans.contains("service.name")));
        } finally {
            collector.stop(0);
        }
    }

    @Test
    void backupsInS3WorkOnThePackagedRuntime(@TempDir Path work) throws Exception {
        String address = "127.0.0.1:" + Ports.next();
        Files.createDirectories(work.resolve("s3/backups"));
        List<String> rclone = List.of(
                Tools.rclone().toString(),
                "serve",
                "s3",
                "--config=",
                "--addr=" + address,
                "--auth-key=key,secret",
                work.resolve("s3").toString());
        PackagedNode packaged = new PackagedNode(root(), work, """
                backup: {s3: {bucket: backups, endpoint: "http://%s", access-key: key, secret-key: secret}}
                """.formatted(address));
        try (Daemon s3 = new Daemon(rclone, Map.of());
                RunningNode node = packaged.start()) {
            var _ = s3.awaitInLog("(Starting s3 server)");
            node.awaitReady();
            assertThat(node.command(PackagedNode.TOKEN, "/set/key/value")).contains("OK");

            packaged.runWithConfig("admin", "backup", "--admin", node.admin());

            assertThat(packaged.runWithConfig("admin", "check-backup")).contains("here/0");
        }
    }

    /** Runs {@code postinst} as on first installation, but inside the folder and without the steps that need root. */
    private static void configure() throws Exception {
        String script = Files.readString(root().resolve("DEBIAN/postinst"))
                .replaceAll(" /(etc|var|run)/", " " + root() + "/$1/")
                .replaceAll(" -[og] meridian", "")
                .replaceAll("adduser|dpkg-statoverride", "true");
        var _ = Tools.output("sh", "-c", script, "postinst", "configure");
    }

    private static String secret(String name) throws IOException {
        Path file = root().resolve("etc/meridian").resolve(name);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-r-----");
        return Files.readString(file);
    }

    private static String unit() throws IOException {
        return Files.readString(root().resolve(UNIT));
    }

    private static String setting(String name) throws IOException {
        return Pattern.compile("(?m)^" + name + "=(.*)")
                .matcher(unit())
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }
}
