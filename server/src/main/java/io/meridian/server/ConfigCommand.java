// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import io.meridian.server.cli.ConfigOption;
import io.meridian.server.config.ConfigLoader;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.config.schema.Problem;
import io.meridian.server.node.ExitCode;
import io.meridian.server.node.StartException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code meridian config ...}. */
@Command(
        name = "config",
        description = "Validates configuration files.",
        mixinStandardHelpOptions = true,
        subcommands = ConfigCommand.Check.class)
final class ConfigCommand implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create(); // replaced by picocli

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing: check");
    }

    /** {@code meridian config check}. */
    @Command(
            name = "check",
            description = "Checks whether a node would start with this configuration, without starting it.",
            mixinStandardHelpOptions = true)
    static final class Check implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create(); // replaced by picocli

        @Mixin
        private ConfigOption option = new ConfigOption();

        @Override
        public Integer call() throws StartException {
            ConfigLoader.Loaded loaded = option.load();
            for (Problem warning : loaded.warnings()) {
                spec.commandLine().getErr().println("warning: " + warning);
            }
            NodeConfig config = loaded.config();
            option.checkCertificates(config);
            List<String> further = ConfigOption.furtherWarnings(config);
            further.forEach(warning -> spec.commandLine().getErr().println("warning: " + warning));
            PrintWriter out = spec.commandLine().getOut();
            int nodes = config.topology().nodes().size();
            int regions = config.topology().regions().size();
            out.println(option.file() + " is valid: node " + config.node() + " of region " + config.region()
                    + " in cluster " + config.cluster() + ", "
                    + (nodes == 1
                            ? "the only node"
                            : "one of " + nodes + " nodes in " + regions + (regions == 1 ? " region" : " regions")));
            if (!loaded.warnings().isEmpty() || !further.isEmpty()) {
                out.println("a node would start, but read the warnings above: "
                        + (loaded.warnings().size() + further.size()));
            }
            return ExitCode.OK;
        }
    }
}
