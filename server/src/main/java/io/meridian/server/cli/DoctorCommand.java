// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import io.meridian.server.cli.AdminClient.Parameter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code meridian admin doctor}. */
@Command(
        name = "doctor",
        description = "Runs diagnostics on all nodes, and reports problems and how to fix them.",
        mixinStandardHelpOptions = true,
        footer = {"", "Changes nothing. Exits with 65 if it finds anything worse than a note."})
final class DoctorCommand extends OperationCommand {
    @Option(names = "--databases", description = "Lists what each database would survive now, instead of problems.")
    private boolean listsDatabases;

    @Override
    List<Parameter> parameters() {
        return listsDatabases ? List.of(new Parameter("databases", "")) : List.of();
    }
}
