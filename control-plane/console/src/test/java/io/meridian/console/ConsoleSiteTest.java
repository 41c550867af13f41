// SPDX-License-Identifier: Apache-2.0
package io.meridian.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.http.ErrorFormat;
import io.meridian.http.HttpListener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Serves a small site on a real listener. Requests are written by hand, so that no client normalizes their paths. */
final class ConsoleSiteTest {
    private static final Map<String, String> FILES = Map.of(
            "index.html", "the page",
            "assets/app-1a.js", "the script",
            "assets/app-1a.js.gz", "compressed",
            "assets/app-2b.css", "the styles",
            "icon.svg", "the icon");

    @TempDir
    private Path folder;

    private Path site = Path.of("");

    @BeforeEach
    void writeSite() throws IOException {
        site = folder.resolve("io/meridian/console/site");
        Files.createDirectories(site.resolve("assets"));
        for (Map.Entry<String, String> file : FILES.entrySet()) {
            Files.writeString(site.resolve(file.getKey()), file.getValue());
        }
        Files.write(site.resolve(".files"), FILES.keySet());
        Files.writeString(site.resolveSibling("other.txt"), "not part of the site");
    }

    @ParameterizedTest
    @CsvSource({
        "/console/,                  text/html,       no-store, the page",
        "/console/index.html?x=1,    text/html,       no-store, the page",
        "/console/icon.svg,          image/svg+xml,   no-store, the icon",
        "/console/assets/app-1a.js,  text/javascript, 'public, max-age=31536000, immutable', the script",
        "/console/assets/app-2b.css, text/css,        'public, max-age=31536000, immutable', the styles",
    })
    void filesHaveTheirTypeCachingAndSecurityHeaders(String path, String type, String caching, String body)
            throws IOException {
        assertThat(send("GET " + path))
                .startsWith("HTTP/1.1 200 ")
                .contains("\ncontent-type: " + type, "\ncache-control: " + caching + "\n")
                .containsOnlyOnce("cache-control")
                .contains("\ncontent-security-policy: default-src 'self'; frame-ancestors 'none'; base-uri 'none'; "
                        + "form-action 'self'; object-src 'none'\n")
                .contains("\nx-content-type-options: nosniff\n", "\nreferrer-policy: no-referrer\n")
                .endsWith("\n\n" + body);
    }

    @ParameterizedTest
    @CsvSource({
        "gzip, true",
        "'br, GZIP ; q=0.5, zstd', true",
        "gzip;q=1.0, true",
        "gzip;q=0, false",
        "'gzip;q=0.000, br', false",
        "identity, false"
    })
    void compressedCopyGoesToClientsThatAcceptIt(String accepted, boolean isCompressed) throws IOException {
        String response = send("GET /console/assets/app-1a.js", "Accept-Encoding: " + accepted);

        assertThat(response)
                .contains("\ncontent-type: text/javascript", "\nvary: Accept-Encoding\n")
                .endsWith(isCompressed ? "compressed" : "the script");
        assertThat(response.contains("\ncontent-encoding: gzip\n")).isEqualTo(isCompressed);
    }

    @Test
    void fileWithoutACompressedCopyIsSentAsItIs() throws IOException {
        assertThat(send("GET /console/icon.svg", "Accept-Encoding: gzip"))
                .doesNotContain("content-encoding")
                .endsWith("the icon");
    }

    @Test
    void headGetsTheLengthAndOtherMethodsAreRefused() throws IOException {
        assertThat(send("HEAD /console/")).contains("\ncontent-length: 8\n").endsWith("\n\n");
        assertThat(send("DELETE /console/")).startsWith("HTTP/1.1 405 ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/console"})
    void redirectKeepsAProxysSubPath(String path) throws IOException {
        String response = send("GET " + path);

        assertThat(response).startsWith("HTTP/1.1 302 ");
        String location = response.replaceFirst("(?s).*\nlocation: ([^\n]*).*", "$1");
        assertThat(URI.create("https://example.com/db" + path).resolve(location))
                .hasToString("https://example.com/db/console/");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "../other.txt",
                "%2e%2e/other.txt",
                "assets/../../other.txt",
                "assets",
                "assets/",
                "assets/app-old.js",
                "assets/app-1a.js.gz",
                ".files",
                "%"
            })
    void onlyListedFilesAreServed(String name) throws IOException {
        assertThat(send("GET /console/" + name)).startsWith("HTTP/1.1 404 ").contains("\ncache-control: no-store\n");
    }

    @Test
    void theManualHasItsOwnPolicyOrSaysHowToGetIt() throws IOException {
        assertThat(send("GET /console/manual/docs/index.html"))
                .startsWith("HTTP/1.1 404 ")
                .contains("build/manual");

        Files.writeString(Files.createDirectory(site.resolve("manual")).resolve("index.html"), "the manual");
        Files.writeString(site.resolve(".files"), "index.html\nmanual/index.html\n");

        assertThat(send("GET /console/manual/"))
                .containsOnlyOnce("content-security-policy")
                .contains("'unsafe-inline'", "frame-ancestors 'none'")
                .endsWith("\n\nthe manual");
        assertThat(send("GET /console/")).doesNotContain("unsafe-inline");
    }

    @Test
    void buildWithoutTheSiteSaysHowToGetIt() throws IOException {
        Files.delete(site.resolve(".files"));

        assertThat(send("GET /console/"))
                .startsWith("HTTP/1.1 404 ")
                .contains("\ncontent-type: text/html", "install npm", "run build/console");
    }

    private String send(String request, String... headers) throws IOException {
        HttpListener.Options options =
                new HttpListener.Options("test", 4, Duration.ofMinutes(1), ErrorFormat.TEXT, _ -> {});
        try (URLClassLoader resources =
                        new URLClassLoader(new URL[] {folder.toUri().toURL()}, null);
                HttpListener listener =
                        HttpListener.start("127.0.0.1", 0, new ConsoleSite(resources).routes(), options);
                Socket socket = new Socket(
                        InetAddress.getLoopbackAddress(), listener.address().getPort())) {
            StringBuilder head = new StringBuilder(request + " HTTP/1.1\r\nHost: test\r\nConnection: close\r\n");
            for (String header : headers) {
                head.append(header).append("\r\n");
            }
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write((head + "\r\n").getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8).replace("\r\n", "\n");
        }
    }
}
