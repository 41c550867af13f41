// SPDX-License-Identifier: Apache-2.0
package io.meridian.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.Ports;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs a single-node cluster and its admin commands from an unpacked Debian package, on the packaged runtime. */
final class PackagedNode {
    static final String TOKEN = "smoke-test-token";

    private final Path launcher;
    private final Map<String, String> environment;
    private final Path config;

    /** @param settings YAML to append to the node's configuration */
    PackagedNode(Path root, Path folder, String settings) throws IOException {
        this.launcher = root.resolve("usr/bin/meridian");
        this.environment =
                Map.of("JAVA_HOME", root.resolve("usr/lib/meridian/runtime").toString(), "JAVA25_HOME", "");
        this.config = Files.writeString(
                folder.resolve("node.yaml"), """
                cluster: smoke
                node: n1
                data: "%s"
                peer-secret: smoke-test-peer-secret
                regions: {here: {nodes: {n1: "127.0.0.1:%d"}}}
                databases: {default: {id: 0, home: here, users: {default: {token: %s}}}}
                """.formatted(folder.resolve("data"), Ports.next(), TOKEN) + settings);
    }

    RunningNode start() throws IOException {
        return RunningNode.start(command("server", "--config", config), environment, "");
    }

    /** Runs a command that must succeed, and returns its output. */
    String run(Object... args) throws IOException, InterruptedException {
        Program.Result result = Program.run(command(args), environment);
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }

    String runWithConfig(Object... args) throws IOException, InterruptedException {
        return run(Stream.concat(Stream.of(args), Stream.of("--config", config)).toArray());
    }

    private List<String> command(Object... args) {
        return Stream.concat(Stream.of(launcher), Stream.of(args))
                .map(Object::toString)
                .toList();
    }
}
