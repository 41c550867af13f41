// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import static org.assertj.core.api.Assertions.assertThatIOException;

import io.meridian.control.controller.Discovery;
import io.meridian.server.config.ConfigLoader;
import io.meridian.server.config.NodeConfig;
import io.meridian.testkit.Configs;
import io.meridian.time.NodeClock;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServingTest {
    @TempDir
    private Path folder;

    /**
     * A replica may become leader immediately, and peers must then be able to reach it.
     *
     * <p>The replica here cannot be opened, so getting the port's error shows that the port is bound first.
     */
    @Test
    void thePeerPortIsOpenBeforeAnyReplicaIsStarted() throws Exception {
        Path data = folder.resolve("data");
        Files.createDirectories(data.resolve("store/groups/g-us_002f0/log"));
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = "peer: \"127.0.0.1:" + taken.getLocalPort();
            String yaml = Configs.singleNode("us-1", data).replace("peer: \"127.0.0.1:0", port);
            NodeConfig config =
                    ConfigLoader.parse("node.yaml", yaml, folder, Map.of()).config();
            SharedResources shared = SharedResources.of(config, NodeClock.ofSystem());
            try {
                assertThatIOException()
                        .isThrownBy(() -> Serving.start(
                                        config,
                                        new Discovery.Found(config.topology(), false),
                                        Optional.empty(),
                                        shared,
                                        Observability.none(NodeClock.ofSystem()))
                                .close())
                        .withMessageContaining("(listen.peer)");
            } finally {
                shared.peerThreads().close();
                shared.loops().close();
            }
        }
    }
}
