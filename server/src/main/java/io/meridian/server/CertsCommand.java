// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import io.meridian.server.cli.ConfigOption;
import io.meridian.server.config.NodeHosts;
import io.meridian.server.node.ExitCode;
import io.meridian.server.node.StartException;
import io.meridian.server.tls.Authority;
import io.meridian.store.files.FileTrouble;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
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
        description = "Makes a certificate for each node of a cluster, and an authority that signs them.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "An authority that is there is used again: so nodes can be added, and certificates renewed before they end"
                    + " after a year. Nodes take on new ones without a restart."
        })
final class CertsCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec = CommandSpec.create(); // picocli puts the real one here

    @Mixin
    private ConfigOption option = new ConfigOption();

    @Option(
            names = "--out",
            paramLabel = "FOLDER",
            description = "Where the files go (default: the folder certs beside the configuration)")
    private @Nullable Path chosen;

    @Option(
            names = "--host",
            paramLabel = "NAME",
            split = ",",
            description = "Names or addresses at which clients reach the nodes, besides those in the configuration"
                    + " (default: those that were last given)")
    private List<String> hosts = List.of();

    @Override
    public Integer call() throws StartException {
        NodeHosts nodes = option.hosts();
        Path folder = chosen != null ? chosen.toAbsolutePath() : option.certificatesFolder();
        PrintWriter out = spec.commandLine().getOut();
        boolean hadAuthority = Files.exists(Authority.certificateIn(folder));
        boolean isAnyRenewed = false;
        try {
            Authority authority = Authority.in(folder, nodes.cluster());
            List<String> common = authority.commonHosts(hosts);
            for (Map.Entry<String, Set<String>> node : nodes.ofNodes().entrySet()) {
                Set<String> names = reached(node.getValue(), common);
                boolean isRenewed = hadAuthority && Files.exists(folder.resolve(node.getKey() + ".pem"));
                isAnyRenewed |= isRenewed;
                authority.certify(node.getKey(), names);
                out.println("Node " + node.getKey() + " has a " + (isRenewed ? "renewed" : "new") + " certificate for "
                        + String.join(", ", names));
            }
        } catch (IOException failed) {
            throw new StartException(ExitCode.IO, FileTrouble.text(failed), failed);
        }
        out.println("The certificates are in " + folder + ", and the configuration of all nodes says:");
        out.println("tls:");
        out.println("  folder: " + (chosen != null ? folder : folder.getFileName()));
        out.println("The machine of node NAME needs NAME.pem, NAME-key.pem and authority.pem in such a folder."
                + " The folder authority below it has the key that signs, and stays with you.");
        if (isAnyRenewed) {
            out.println("The old certificates stay good until they end: a node needs its renewed one only by then,"
                    + " or for a name that the old one lacks.");
        }
        return ExitCode.OK;
    }

    private static Set<String> reached(Set<String> configured, List<String> common) {
        Set<String> all = new LinkedHashSet<>(configured);
        all.addAll(common);
        // The names by which a node is reached from its own machine, as when it is tried out.
        all.add("localhost");
        all.add("127.0.0.1");
        return all;
    }
}
