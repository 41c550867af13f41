// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench;

import io.meridian.bench.client.Target;
import io.meridian.bench.system.Folders;
import io.meridian.bench.system.RedisServer;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A redis-server shared by all tests of a class; register it as an extension in a static field. */
public final class RunningRedis implements BeforeAllCallback, AfterAllCallback {
    private @Nullable Path folder;
    private @Nullable RedisServer server;

    /** The server's address; valid only while tests run. */
    public Target target() {
        return Objects.requireNonNull(server).target();
    }

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        Program.require("redis-server", "apt install redis-server");
        Program.require("redis-benchmark", "apt install redis-tools");
        folder = Files.createTempDirectory("redis-");
        server = RedisServer.start("redis-server", List.of(), "everysec", folder);
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (server != null) {
            server.close();
        }
        if (folder != null) {
            Folders.delete(folder);
        }
    }
}
