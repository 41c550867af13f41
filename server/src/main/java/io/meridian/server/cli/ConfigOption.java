// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import io.meridian.management.region.RegionSettings;
import io.meridian.metadata.HostPort;
import io.meridian.server.config.ConfigException;
import io.meridian.server.config.ConfigLoader;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.config.NodeHosts;
import io.meridian.server.config.TlsSettings;
import io.meridian.server.node.ExitCode;
import io.meridian.server.node.Node;
import io.meridian.server.node.StartException;
import io.meridian.server.tls.Certificates;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code --config} option, which also loads the file. */
public final class ConfigOption {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "${env:MERIDIAN_CONFIG}",
            description = "The configuration file; see docs/reference/settings.md. MERIDIAN_* variables override its "
                    + "settings. Defaults to MERIDIAN_CONFIG.")
    private @Nullable Path file;

    // Set by picocli. Without picocli, the file is always given.
    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec spec;

    /** Creates the option for a command that bypasses picocli. */
    public static ConfigOption of(Path file) {
        ConfigOption option = new ConfigOption();
        option.file = file;
        return option;
    }

    /** Loads the configuration; the exception's message lists every problem, one per line. */
    public ConfigLoader.Loaded load() throws StartException {
        return read(ConfigLoader::load);
    }

    /** Loads only the nodes' host names; fails like {@link #load}. */
    public NodeHosts hosts() throws StartException {
        return read(ConfigLoader::hosts);
    }

    @FunctionalInterface
    private interface Reader<T> {
        T read(Path file, Map<String, String> environment) throws ConfigException;
    }

    private <T> T read(Reader<T> reader) throws StartException {
        try {
            return reader.read(file(), System.getenv());
        } catch (ConfigException e) {
            throw refusal(e);
        }
    }

    /** The failure to start with an invalid configuration; its message lists every problem, one per line. */
    public static StartException refusal(ConfigException invalid) {
        StringBuilder message = new StringBuilder("the configuration is invalid:");
        invalid.problems()
                .forEach(problem ->
                        message.append(System.lineSeparator()).append("  ").append(problem));
        return new StartException(ExitCode.CONFIG, message.toString(), invalid);
    }

    /** Rejects unusable certificates; for missing ones, names the command that creates them. */
    public void checkCertificates(NodeConfig config) throws StartException {
        try {
            var _ = Node.certificates(config);
        } catch (StartException refused) {
            Path made = certificatesFolder();
            boolean isUnmade = config.tls()
                    .map(TlsSettings::certificate)
                    .filter(certificate -> Files.notExists(certificate) && made.equals(certificate.getParent()))
                    .isPresent();
            if (!isUnmade) {
                throw refused;
            }
            String advice = "'bin/meridian certs --config " + file() + "' creates them for all nodes";
            // The folder may hold only this machine's certificate, while the shared configuration file names another
            // node.
            String otherNode = Files.isDirectory(made)
                    ? "; if this machine is not node " + config.node() + ", set MERIDIAN_NODE to its name"
                    : "";
            throw new StartException(refused.exitCode(), refused.getMessage() + otherNode + "; " + advice, refused);
        }
    }

    /** The warnings that need the time, or the content of the certificates. */
    public static List<String> furtherWarnings(NodeConfig config) throws StartException {
        List<String> warnings = new ArrayList<>();
        config.join()
                .bootstrapDeadline()
                .filter(deadline -> deadline.isBefore(Certificates.realTime()) && Files.notExists(config.data()))
                .ifPresent(deadline ->
                        warnings.add("'bootstrap.deadline' was " + deadline + ", and there is no " + config.data()
                                + ": this node would wait for a running cluster. For a first start, set a later time"));
        if (config.tls().flatMap(TlsSettings::ofClientPorts).isPresent()) {
            Certificates certificates = Node.certificates(config).orElseThrow();
            RegionSettings.Urls urls = config.management()
                    .api()
                    .regions()
                    .urlsByRegion()
                    .getOrDefault(
                            config.region().name(),
                            config.management().api().regions().urls());
            Stream.concat(
                            Stream.of(urls.redis(), urls.rest())
                                    .flatMap(Optional::stream)
                                    .map(URI::getHost),
                            Stream.concat(
                                            config.respAddress(config.node()).stream(),
                                            Stream.ofNullable(
                                                    config.kafka().addresses().get(config.node())))
                                    .map(HostPort::host))
                    .distinct()
                    .filter(host -> !certificates.showsClients(host))
                    .forEach(host -> warnings.add("clients are directed to " + host
                            + ", which 'tls.client-ports.certificate' does not name: "
                            + "change it under 'management.regions', and under the region's 'resp' and 'kafka'"));
        }
        return warnings;
    }

    /** The default output folder for certificates. */
    public Path certificatesFolder() {
        return file().toAbsolutePath().resolveSibling("certs");
    }

    /** Whether a file was given, by the option or by the environment. */
    boolean isGiven() {
        return file != null;
    }

    public Path file() {
        if (file == null) {
            // Checked here, so that picocli reports a misspelled option first.
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), "Missing required option: '--config=FILE'");
        }
        return file;
    }
}
