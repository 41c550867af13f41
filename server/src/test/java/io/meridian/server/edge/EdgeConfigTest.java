// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.router.listener.Proxies;
import io.meridian.server.config.ConfigException;
import io.meridian.server.config.schema.Values;
import io.meridian.server.node.StartException;
import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EdgeConfigTest {
    private static final Path PAGE = SourceTree.ROOT.resolve("docs/guides/edge.md");

    @TempDir
    private Path folder;

    private EdgeConfig load(String yaml, Map<String, String> environment, Values.RawValue... options)
            throws IOException, ConfigException {
        Path file = Files.writeString(folder.resolve("edge.yaml"), yaml);
        return EdgeConfig.load(Optional.of(file), environment, List.of(options));
    }

    @Test
    void optionsOverrideTheEnvironmentWhichOverridesTheFile() throws Exception {
        EdgeConfig config = load(
                "origins: redis://a\nname: file\nmax-stale: 1s\ncache-size: 1MiB",
                Map.of("MERIDIAN_MAX_STALE", "2s", "MERIDIAN_CACHE_SIZE", "2MiB"),
                new Values.RawValue(EdgeSchema.CACHE_SIZE, "3MiB", "option --cache-size"));

        assertThat(config.settings().name()).isEqualTo("file");
        assertThat(config.settings().maxStale()).isEqualTo(Duration.ofSeconds(2));
        assertThat(config.settings().cacheBytes()).isEqualTo(3 << 20);
    }

    @Test
    void originsKeepTheirOrderAndDefaultToThePortOfRedis() throws Exception {
        EdgeConfig config = load("origins: rediss://b:1/, REDIS://[::1],redis://[::1]:6379 redis://a:2", Map.of());

        assertThat(config.settings().origins())
                .map(Object::toString)
                .containsExactly("rediss://b:1", "redis://[::1]:6379", "redis://a:2");
    }

    @Test
    void settingsWithSeveralValuesTakeLists() throws Exception {
        String origins = "origins:\n  - redis://b:1\n  - redis://[::1]:2\n";

        assertThat(load(origins, Map.of()).settings().origins())
                .map(Object::toString)
                .containsExactly("redis://b:1", "redis://[::1]:2");
        assertThatThrownBy(() -> load(origins + "name: [a, b]", Map.of())).hasMessageContaining("not a list");
        assertThatThrownBy(() -> load("origins: [[redis://a]]", Map.of())).hasMessageContaining("'origins': expected");
        assertThatThrownBy(() -> load("origins: [redis://a, ~]", Map.of())).hasMessageContaining("has no value");
        assertThatThrownBy(() -> load("origins: []", Map.of())).hasMessageContaining("not an empty list");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "redis://default:s3cret@a",
                "http://a",
                "a:6379",
                "redis://a:0",
                "redis://a:65536",
                "redis://a/1",
                "','"
            })
    void invalidOriginIsRefusedWithoutBeingShown(String origin) {
        assertThatThrownBy(() -> load("origins: " + origin, Map.of()))
                .hasMessageContaining("edge.yaml:1:10: 'origins': expected 1 to 16 URLs like redis://HOST:PORT")
                .hasMessageNotContaining("s3cret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            max-stal: 5s                | unknown setting 'max-stal'; did you mean 'max-stale'?
            max-stale: 16m              | 'max-stale': expected a duration from 0s to 900s
            data: /var/lib/meridian     | unknown setting 'data'
            name: São Paulo             | 'name': expected 1 to 64 printable ASCII characters
            tls.certificate: edge.pem   | 'tls.key' is missing
            tls.clients: required       | 'tls.certificate' is missing
            origin-ca-file: ca.pem      | 'origin-ca-file' has no effect
            proxies.resp: proxy-protocol | 'proxies.resp' needs 'proxies.trusted'
            proxies.trusted: 10.0.0.0/8 | 'proxies.trusted' has no effect
            """)
    void mistakeIsNamed(String line, String message) {
        assertThatThrownBy(() -> load("origins: redis://a\n" + line, Map.of())).hasMessageContaining(message);
    }

    @Test
    void missingOriginNamesItsOption() {
        assertThatThrownBy(() -> EdgeConfig.load(Optional.empty(), Map.of(), List.of()))
                .hasMessageContainingAll("the command line: 'origins' is missing", "--origin");
    }

    @Test
    void cacheThatDoesNotFitTheHeapIsRefused() throws Exception {
        EdgeConfig config = load("origins: redis://a\ncache-size: 1TiB", Map.of());

        assertThatThrownBy(() -> EdgeServer.check(config))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("lower --cache-size");
    }

    @Test
    void thePagesExampleIsAccepted() throws Exception {
        String example = Files.readString(PAGE).split("```yaml\n", -1)[1].split("```", -1)[0];

        EdgeConfig config = load(example, Map.of());

        assertThat(config.originAuthorities()).hasValue(folder.resolve("authority.pem"));
        assertThat(config.tls().orElseThrow().key()).isEqualTo(folder.resolve("edge-key.pem"));
        assertThat(config.respProxies().mode()).isEqualTo(Proxies.Mode.PROXY_PROTOCOL);
    }
}
