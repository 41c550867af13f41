// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import io.meridian.control.catalog.AdoptOperation;
import io.meridian.server.cli.AdminClient.Parameter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code meridian admin adopt-database}. */
@Command(
        name = "adopt-database",
        description = "Turns a configured database into a managed one, with its data, settings and tokens.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Clients keep working. Afterwards the database's entry in the configuration files no longer applies. "
                    + "This cannot be undone. Exits with 69 if the cluster refuses."
        })
final class AdoptCommand extends OperationCommand.Mutating {
    @Parameters(index = "0", paramLabel = "DATABASE", description = "The database's name.")
    private String name = "";

    @Option(
            names = "--owner",
            required = true,
            paramLabel = "OWNER",
            description = "An account's name or e-mail address, or team:ID.")
    private String owner = "";

    @Option(
            names = "--" + AdoptOperation.UNKNOWN_OWNER,
            description = "Accepts an owner that the node does not know, such as an account of other nodes.")
    private boolean allowsUnknownOwner;

    @Override
    String path() {
        return "adopt-database";
    }

    @Override
    List<Parameter> parameters() {
        List<Parameter> parameters =
                new ArrayList<>(List.of(new Parameter("name", name), new Parameter("owner", owner)));
        if (allowsUnknownOwner) {
            parameters.add(new Parameter(AdoptOperation.UNKNOWN_OWNER, ""));
        }
        return parameters;
    }
}
