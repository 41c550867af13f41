// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import io.meridian.server.cli.AdminClient.Parameter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code meridian admin database ...}. */
@Command(
        name = "database",
        description = "Lists configured and managed databases, or adopts a configured one.",
        mixinStandardHelpOptions = true,
        subcommands = {AdoptionCommands.Show.class, AdoptionCommands.Adopt.class})
final class AdoptionCommands implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create(); // replaced by picocli

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing: list, adopt");
    }

    @Command(
            name = "list",
            description = "Lists all databases of all owners, with their ids and states.",
            mixinStandardHelpOptions = true)
    static final class Show extends OperationCommand {
        @Override
        String path() {
            return "list-databases";
        }
    }

    @Command(
            name = "adopt",
            description = "Turns a configured database into a managed one, with its data, settings and tokens.",
            mixinStandardHelpOptions = true,
            footer = {
                "",
                "Clients keep working. Afterwards the database's entry in the configuration files no longer applies. "
                        + "This cannot be undone. Exits with 69 if the cluster refuses."
            })
    static final class Adopt extends OperationCommand.Mutating {
        @Parameters(index = "0", paramLabel = "DATABASE", description = "The database's name.")
        private String name = "";

        @Option(
                names = "--owner",
                required = true,
                paramLabel = "OWNER",
                description = "The account or team that will own it.")
        private String owner = "";

        @Override
        String path() {
            return "adopt-database";
        }

        @Override
        List<Parameter> parameters() {
            return List.of(new Parameter("name", name), new Parameter("owner", owner));
        }
    }
}
