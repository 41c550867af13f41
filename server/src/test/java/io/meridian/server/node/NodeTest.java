// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.meridian.server.config.ConfigLoader;
import io.meridian.server.config.NodeConfig;
import io.meridian.store.files.IdentityFile;
import io.meridian.testkit.Configs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeTest {
    @TempDir
    private Path folder;

    /** The exit code must point the operator to the configuration rather than to the disk. */
    @Test
    void changedInitialVotersAreAConfigurationError() throws Exception {
        Path data = folder.resolve("data");
        NodeConfig config = ConfigLoader.parse("node.yaml", Configs.singleNode("us-1", data), folder, Map.of())
                .config();
        NodeDirectory.open(config).close();
        Path replica = Files.createDirectories(data.resolve("store/groups/g-us_002f0"));
        new IdentityFile(replica, "replica")
                .write(Map.of("cluster", "demo", "node", "us-1", "group", "us/0", "voters", "us-1, us-2"));

        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> Node.start(config).close())
                .withMessageStartingWith("group us/0 has the voters us-1, us-2, but the configuration has us-1: ")
                .satisfies(e -> assertThat(e.exitCode()).isEqualTo(ExitCode.CONFIG));
    }
}
