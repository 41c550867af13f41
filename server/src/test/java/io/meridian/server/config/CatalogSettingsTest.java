// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CatalogSettingsTest {
    private static final String KEY = "0123456789abcdef0123456789abcdef";

    @TempDir
    private Path folder;

    private CatalogSettings load(String management) throws ConfigException {
        String yaml = """
                cluster: c
                node: n
                data: data
                regions: {us: {nodes: {n: "127.0.0.1:7000"}}}
                databases: {default: {home: us, users: {default: {token: a-very-secret-token}}}}
                management: {%s}
                """.formatted(management);
        return ConfigLoader.parse("n.yaml", yaml, folder, Map.of()).config().catalog();
    }

    @Test
    void theKeyMayBeInAFile() throws ConfigException, IOException {
        Files.writeString(folder.resolve("key"), KEY + "\n");

        assertThat(load("token-key-file: key")).isEqualTo(load("token-key: " + KEY));
        assertThat(load("token-key-file: key").tokenKey()).isPresent();
        assertThat(load("databases-max: 5"))
                .isEqualTo(new CatalogSettings(Optional.empty(), 5, Duration.ofMinutes(15)));
        assertThatThrownBy(() -> load("token-key-file: key, token-key: " + KEY)).hasMessageContaining("conflicts");
        assertThatThrownBy(() -> load("token-key-file: missing")).hasMessageContaining("cannot be read");
    }

    @Test
    void aWeakKeyIsRefusedWithoutBeingShown() throws IOException {
        String weak = KEY.substring(1);
        Files.writeString(folder.resolve("key"), weak);

        for (String setting : List.of("token-key: " + weak, "token-key-file: key")) {
            assertThatThrownBy(() -> load(setting))
                    .hasMessageContaining("32 characters")
                    .hasMessageNotContaining(weak);
        }
    }
}
