// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import io.meridian.server.cli.AdminClient.Parameter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code meridian admin upgrade}. */
@Command(
        name = "upgrade",
        description = "Shows versions and feature levels, whether a rollback is possible, and which nodes may be "
                + "restarted now.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Changes nothing. Exits with 65 if --may-restart fails, and with 69 if some nodes do not " + "respond."
        })
final class UpgradeCommand extends OperationCommand {
    @Option(names = "--groups", description = "Shows one row per group instead of per node.")
    private boolean byGroup;

    @Option(
            names = "--may-restart",
            paramLabel = "NODE",
            description = "Only checks whether every group keeps a majority without this node, and fails if not.")
    private @Nullable String node;

    @Override
    List<Parameter> parameters() {
        if (node == null) {
            return byGroup ? List.of(new Parameter("groups", "")) : List.of();
        }
        if (byGroup) {
            throw new ParameterException(spec().commandLine(), "give --groups or --may-restart, not both");
        }
        return List.of(new Parameter("may-restart", node));
    }
}
