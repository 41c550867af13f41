// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import io.meridian.server.config.ConfigException;
import io.meridian.server.config.ConfigLoader;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.config.NodeHosts;
import io.meridian.server.config.TlsSettings;
import io.meridian.server.node.ExitCode;
import io.meridian.server.node.Node;
import io.meridian.server.node.StartException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The option {@code --config}, which also reads the file that it names. */
public final class ConfigOption {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "${env:MERIDIAN_CONFIG}",
            description = "The configuration file; docs/configuration.md tells what may be in it."
                    + " MERIDIAN_* variables override it, and MERIDIAN_CONFIG names it when this option does not.")
    private @Nullable Path file;

    // Set by picocli, without which the file is never missing.
    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec spec;

    /** The option with this file, for a command that is made without picocli. */
    public static ConfigOption of(Path file) {
        ConfigOption option = new ConfigOption();
        option.file = file;
        return option;
    }

    /** Loads the configuration; the exception's message tells every problem, one a line. */
    public ConfigLoader.Loaded load() throws StartException {
        return read(ConfigLoader::load);
    }

    /** Reads where the nodes are, in the same way. */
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
            StringBuilder message = new StringBuilder("the configuration is refused:");
            e.problems()
                    .forEach(problem ->
                            message.append(System.lineSeparator()).append("  ").append(problem));
            throw new StartException(ExitCode.CONFIG, message.toString(), e);
        }
    }

    /** Refuses certificates that a node could not use; of those that are not made yet it says what makes them. */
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
            String advice = "'bin/meridian certs --config " + file() + "' makes those of all nodes";
            // A machine that was given its own node's files has the folder, and the common file names another node.
            String otherNode = Files.isDirectory(made)
                    ? "; if this machine is not node " + config.node() + ", MERIDIAN_NODE says which it is"
                    : "";
            throw new StartException(refused.exitCode(), refused.getMessage() + otherNode + "; " + advice, refused);
        }
    }

    /** Where certificates are made unless another folder is chosen. */
    public Path certificatesFolder() {
        return file().toAbsolutePath().resolveSibling("certs");
    }

    /** Whether a file is named, here or by the environment. */
    boolean isGiven() {
        return file != null;
    }

    public Path file() {
        if (file == null) {
            // Checked here, after picocli has complained of a misspelt option.
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), "Missing required option: '--config=FILE'");
        }
        return file;
    }
}
