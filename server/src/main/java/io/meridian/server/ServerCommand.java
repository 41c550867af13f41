// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import io.meridian.engine.family.AllCommands;
import io.meridian.server.cli.ConfigOption;
import io.meridian.server.config.ConfigLoader;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.config.schema.Problem;
import io.meridian.server.info.Version;
import io.meridian.server.jvm.G1Trimmer;
import io.meridian.server.jvm.JitWarmUp;
import io.meridian.server.log.Logs;
import io.meridian.server.node.ExitCode;
import io.meridian.server.node.Node;
import io.meridian.server.node.StartException;
import java.io.File;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code meridian server}: runs one node until a signal stops it. */
@Command(
        name = "server",
        description = "Runs one node until SIGTERM or SIGINT.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Exits with 78 if the configuration is invalid or does not match the data directory, and "
                    + "with 69 if an address or the data directory is in use."
        })
final class ServerCommand implements Callable<Integer> {
    private static final Logger LOG = LoggerFactory.getLogger(ServerCommand.class);

    @Mixin
    private ConfigOption option = new ConfigOption();

    @Option(names = "--dry-run", hidden = true, description = "Only validate the configuration")
    private boolean dryRun;

    /**
     * The fast path for {@code server --config FILE}, which services and containers use; empty for any other arguments,
     * or if the file does not exist.
     *
     * <p>It bypasses picocli, whose class files are too old for the JVM's AOT cache and would be loaded and verified at
     * each start.
     */
    static Optional<ServerCommand> fastPath(String... args) {
        boolean isFastPath = args.length == 3
                && args[0].equals("server")
                && args[1].equals("--config")
                && new File(args[2]).isFile();
        if (!isFastPath) {
            return Optional.empty();
        }
        ServerCommand command = new ServerCommand();
        command.option = ConfigOption.of(Path.of(args[2]));
        return Optional.of(command);
    }

    @Override
    public Integer call() throws StartException, InterruptedException {
        shortenDnsCaching();
        ConfigLoader.Loaded loaded = option.load();
        NodeConfig config = loaded.config();
        if (dryRun) {
            option.checkCertificates(config);
            return ExitCode.OK;
        }
        // Building the command table takes a tenth of the start-up time, and it is not needed until the admin port is
        // open.
        Thread.ofPlatform().daemon().name("node").start(() -> AllCommands.TABLE.commands());
        Logs.configure(config.logging(), config.node().name());
        for (Problem warning : loaded.warnings()) {
            LOG.warn("configuration: {}", warning);
        }
        JitWarmUp.markCold();
        String file = option.file().toAbsolutePath().toString();
        Node node = Node.start(
                config, Optional.empty(), List.of(Meridian.class.getName(), "admin", "check-backup", "--config", file));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(node), "stop"));
        G1Trimmer.install(node::dataBytes);
        LOG.info(
                "node {} of region {} in cluster {} has started: version {}, {}",
                config.node(),
                config.region(),
                config.cluster(),
                Version.text(),
                node.endpoints());
        JitWarmUp.watch(() -> node.health().ready().isHealthy());
        new CountDownLatch(1).await(); // the shutdown hook does the rest
        return ExitCode.OK;
    }

    /**
     * Must precede any DNS lookup. A restarted pod has a new address, and the JVM would cache the old one for 30 s on
     * top of the name server's TTL.
     */
    static void shortenDnsCaching() {
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }

    private static void stop(Node node) {
        LOG.info("stopping");
        node.close();
        Logs.flush();
        LOG.info("stopped");
    }
}
