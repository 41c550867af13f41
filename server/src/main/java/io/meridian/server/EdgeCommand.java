// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import io.meridian.metadata.HostPort;
import io.meridian.router.listener.ClientPort;
import io.meridian.server.cli.ConfigOption;
import io.meridian.server.config.ConfigException;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.Values;
import io.meridian.server.edge.EdgeConfig;
import io.meridian.server.edge.EdgeSchema;
import io.meridian.server.edge.EdgeServer;
import io.meridian.server.jvm.SerialTrimmer;
import io.meridian.server.log.Logs;
import io.meridian.server.node.ExitCode;
import io.meridian.server.node.StartException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code meridian edge}: runs one edge node until a signal stops it. */
@Command(
        name = "edge",
        description = "Runs an edge node: a cache in front of a cluster, for RESP and REST.",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        footer = {"", "Exits with 78 if the configuration is invalid, and with 69 if an address is in use."})
final class EdgeCommand implements Callable<Integer> {
    private static final Logger LOG = LoggerFactory.getLogger(EdgeCommand.class);

    @Spec
    private CommandSpec spec = CommandSpec.create(); // replaced by picocli

    @Option(
            names = "--origin",
            paramLabel = "URL",
            description = "A node's RESP port, as redis://HOST:PORT or rediss://HOST:PORT. Repeat it for failover, "
                    + "in order of preference")
    private List<String> origins = new ArrayList<>();

    @Option(
            names = "--origin-ca",
            paramLabel = "FILE",
            description = "The CAs that sign the origins' certificates (default: the JDK's trust store)")
    private @Nullable Path originAuthorities;

    @Option(names = "--resp-port", paramLabel = "PORT", description = "For RESP (default: 6379; 0: any free port)")
    private @Nullable Integer respPort;

    @Option(names = "--rest-port", paramLabel = "PORT", description = "For REST (default: 8080)")
    private @Nullable Integer restPort;

    @Option(
            names = "--admin-port",
            paramLabel = "PORT",
            description = "For /metrics, /livez and /readyz, on 127.0.0.1 (default: 9400)")
    private @Nullable Integer adminPort;

    @Option(names = "--bind", paramLabel = "ADDRESS", description = "For RESP and REST (default: 0.0.0.0)")
    private @Nullable String bind;

    @Option(names = "--name", paramLabel = "NAME", description = "Shown to operators (default: the host name)")
    private @Nullable String name;

    @Option(names = "--cache-size", paramLabel = "SIZE", description = "The cache's memory limit (default: 256MiB)")
    private @Nullable String cacheSize;

    @Option(
            names = "--max-stale",
            paramLabel = "DURATION",
            description = "The upper limit on a request's max-age while no origin answers (default: 900s)")
    private @Nullable String maxStale;

    @Option(names = "--tls-certificate", paramLabel = "FILE", description = "Offers TLS to clients")
    private @Nullable Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "The certificate's private key")
    private @Nullable Path key;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "${env:MERIDIAN_CONFIG}",
            description =
                    "A configuration file; see docs/guides/edge.md. MERIDIAN_* variables override it, and options "
                            + "override both. Defaults to MERIDIAN_CONFIG")
    private @Nullable Path file;

    @Option(names = "--check", description = "Only validate the configuration")
    private boolean check;

    @Override
    public Integer call() throws StartException, InterruptedException {
        ServerCommand.shortenDnsCaching();
        EdgeConfig config = config();
        PrintWriter out = spec.commandLine().getOut();
        if (check) {
            EdgeServer.check(config);
            out.println("the configuration is valid: an edge of "
                    + config.settings().origins());
            return ExitCode.OK;
        }
        Logs.configure(config.logging(), config.settings().name());
        SerialTrimmer.install();
        EdgeServer server = EdgeServer.start(config);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server), "stop"));
        out.println("edge ready: resp=" + ClientPort.text(server.node().respAddress())
                + " rest=" + ClientPort.text(server.node().restAddress())
                + " admin=" + ClientPort.text(server.adminAddress()));
        out.flush();
        new CountDownLatch(1).await(); // the shutdown hook does the rest
        return ExitCode.OK;
    }

    private static void stop(EdgeServer server) {
        LOG.info("stopping");
        server.close();
        Logs.flush();
        LOG.info("stopped");
    }

    private EdgeConfig config() throws StartException {
        List<Values.RawValue> options = new ArrayList<>();
        add(options, "--origin", EdgeSchema.ORIGINS, origins.isEmpty() ? null : String.join(",", origins));
        add(options, "--origin-ca", EdgeSchema.ORIGIN_CA_FILE, absolute(originAuthorities));
        add(options, "--name", EdgeSchema.NAME, name);
        add(options, "--cache-size", EdgeSchema.CACHE_SIZE, cacheSize);
        add(options, "--max-stale", EdgeSchema.MAX_STALE, maxStale);
        add(options, "--tls-certificate", EdgeSchema.TLS_CERTIFICATE, absolute(certificate));
        add(options, "--tls-key", EdgeSchema.TLS_KEY, absolute(key));
        try {
            EdgeConfig config = EdgeConfig.load(Optional.ofNullable(file), System.getenv(), options);
            return config.listeningOn(new EdgeConfig.Addresses(
                    override(config.listen().resp(), bind, respPort),
                    override(config.listen().rest(), bind, restPort),
                    override(config.listen().admin(), null, adminPort)));
        } catch (ConfigException invalid) {
            throw ConfigOption.refusal(invalid);
        }
    }

    private static void add(List<Values.RawValue> options, String option, Setting<?> setting, @Nullable String text) {
        if (text != null) {
            options.add(new Values.RawValue(setting, text, "option " + option));
        }
    }

    /** A path on the command line is relative to the working directory, not to the configuration file. */
    private static @Nullable String absolute(@Nullable Path path) {
        return path == null ? null : path.toAbsolutePath().toString();
    }

    private HostPort override(HostPort configured, @Nullable String host, @Nullable Integer port) {
        try {
            return new HostPort(
                    Objects.requireNonNullElse(host, configured.host()),
                    Objects.requireNonNullElse(port, configured.port()));
        } catch (IllegalArgumentException invalid) {
            throw new ParameterException(spec.commandLine(), String.valueOf(invalid.getMessage()), invalid);
        }
    }
}
