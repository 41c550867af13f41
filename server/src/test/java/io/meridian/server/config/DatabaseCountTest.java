// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DatabaseCountTest {
    @Test
    void fileMayHaveNoDatabaseOrTenThousand() throws ConfigException {
        StringBuilder yaml =
                new StringBuilder("cluster: c\nnode: a\ndata: d\nregions: {us: {nodes: {a: '127.0.0.1:7000'}}}\n");
        assertThat(ConfigLoader.parse("node.yaml", yaml.toString(), Path.of(""), Map.of())
                        .config()
                        .databases()
                        .all())
                .isEmpty();

        yaml.append("databases:\n");
        for (int i = 0; i < 10_000; i++) {
            yaml.append("  db-%d: {home: us, users: {default: {token: token-%d}}}\n".formatted(i, i));
        }
        assertThat(ConfigLoader.parse("node.yaml", yaml.toString(), Path.of(""), Map.of())
                        .config()
                        .databases()
                        .all())
                .hasSize(10_000)
                .allMatch(database -> database.name().equals("db-" + database.id()));
    }
}
