// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import io.meridian.server.cli.ConfigOption;
import io.meridian.server.config.NodeHosts;
import io.meridian.server.node.ExitCode;
import io.meridian.server.node.StartException;
import io.meridian.server.setup.SetupFolder;
import io.meridian.server.tls.CertificateAuthority;
import io.meridian.store.files.FileErrors;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code meridian certs}. */
@Command(
        name = "certs",
        description = "Creates a CA, and a certificate signed by it for each node of a cluster.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "An existing CA is reused, so nodes can be added and certificates renewed before they "
                    + "expire after a year. Nodes load new certificates without a restart."
        })
final class CertsCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec = CommandSpec.create(); // replaced by picocli

    @Mixin
    private ConfigOption option = new ConfigOption();

    @Option(
            names = "--out",
            paramLabel = "FOLDER",
            description = "Output folder (default: the folder 'certs' next to the configuration)")
    private @Nullable Path chosen;

    @Option(
            names = "--host",
            paramLabel = "NAME",
            split = ",",
            description = "Additional names or addresses at which clients reach the nodes (default: those given "
                    + "last time)")
    private List<String> hosts = List.of();

    @Override
    public Integer call() throws StartException {
        Optional<SetupFolder> setup = SetupFolder.containing(option.file());
        if (setup.isPresent() && chosen == null) {
            return renew(setup.get());
        }
        NodeHosts nodes = option.hosts();
        Path folder = chosen != null ? chosen.toAbsolutePath() : option.certificatesFolder();
        PrintWriter out = spec.commandLine().getOut();
        boolean hadAuthority = Files.exists(CertificateAuthority.certificateIn(folder));
        boolean isAnyRenewed = false;
        try {
            CertificateAuthority authority = CertificateAuthority.in(folder, nodes.cluster());
            List<String> common = authority.commonHosts(hosts);
            for (Map.Entry<String, Set<String>> node : nodes.ofNodes().entrySet()) {
                Set<String> names = withLocalNames(node.getValue(), common);
                boolean isRenewed = hadAuthority && Files.exists(folder.resolve(node.getKey() + ".pem"));
                isAnyRenewed |= isRenewed;
                authority.issue(node.getKey(), names);
                out.println("Node " + node.getKey() + " has a " + (isRenewed ? "renewed" : "new") + " certificate for "
                        + String.join(", ", names));
            }
        } catch (IOException failed) {
            throw new StartException(ExitCode.IO, FileErrors.text(failed), failed);
        }
        boolean isConfigured = nodes.tlsFolder()
                .map(configured ->
                        option.certificatesFolder().resolveSibling(configured).normalize())
                .filter(folder.normalize()::equals)
                .isPresent();
        if (isConfigured) {
            out.println("The certificates are in " + folder + ", the configuration's tls.folder.");
        } else {
            out.println("The certificates are in " + folder + ". Add this to the configuration of all nodes:");
            out.println("tls:");
            out.println("  folder: " + (chosen != null ? folder : folder.getFileName()));
        }
        out.println("The machine of node NAME needs NAME.pem, NAME-key.pem and authority.pem in that folder. The "
                + "subfolder 'authority' holds the CA's private key: do not copy it to the nodes.");
        if (isAnyRenewed) {
            out.println("The old certificates stay valid until they expire: a node needs its renewed one only by "
                    + "then, or for a name that the old one lacks.");
        }
        return ExitCode.OK;
    }

    private int renew(SetupFolder setup) throws StartException {
        try {
            spec.commandLine()
                    .getOut()
                    .println("Renewed the certificates of " + String.join(", ", setup.renewCertificates(hosts)) + " in "
                            + setup.root() + ". Copy the folder 'certs' of each node to its machine.");
            return ExitCode.OK;
        } catch (IOException failed) {
            throw new StartException(ExitCode.IO, FileErrors.text(failed), failed);
        } catch (IllegalArgumentException invalid) {
            throw new StartException(ExitCode.CONFIG, String.valueOf(invalid.getMessage()), invalid);
        }
    }

    private static Set<String> withLocalNames(Set<String> configured, List<String> common) {
        Set<String> all = new LinkedHashSet<>(configured);
        all.addAll(common);
        // Lets clients on the node's own machine connect, as in a local trial.
        all.add("localhost");
        all.add("127.0.0.1");
        return all;
    }
}
