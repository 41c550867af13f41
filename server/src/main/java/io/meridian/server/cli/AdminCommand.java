// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import io.meridian.server.cli.AdminClient.Parameter;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code meridian admin ...}. */
@Command(
        name = "admin",
        description = "Inspects or changes a running cluster.",
        mixinStandardHelpOptions = true,
        subcommands = {
            TopologyCommands.Show.class, //
            TopologyCommands.AddNode.class,
            TopologyCommands.RemoveNode.class,
            TopologyCommands.Promote.class,
            TopologyCommands.Demote.class,
            TopologyCommands.SetVoters.class,
            TopologyCommands.AddRegion.class,
            TopologyCommands.RemoveRegion.class,
            GroupCommands.Add.class,
            GroupCommands.Remove.class,
            GroupCommands.Balance.class,
            GroupCommands.Rebalance.class,
            GroupCommands.SpreadMetadata.class,
            GroupCommands.Show.class,
            GroupCommands.Limit.class,
            TopologyCommands.Switchover.class,
            TopologyCommands.Failover.class,
            ReplayCommand.class,
            AdoptCommand.class,
            MoveCommands.Show.class,
            MoveCommands.MoveDatabase.class,
            MoveCommands.PlacePrefix.class,
            MoveCommands.Cancel.class,
            MoveCommands.DiscardOldKeys.class,
            MoveCommands.RecoverKeys.class,
            AdminCommand.ReplaceNode.class,
            AdminCommand.TransferLeader.class,
            AdminCommand.Verify.class,
            AdminCommand.Sleep.class,
            AdminCommand.Sleeping.class,
            BackupCommands.Make.class,
            BackupCommands.Show.class,
            BackupCommands.Check.class,
            BackupCommands.Restore.class,
            DoctorCommand.class,
            UpgradeCommand.class,
            ExportCommand.class,
            ImportCommand.class,
        })
public final class AdminCommand implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create(); // replaced by picocli

    AdminCommand() {}

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "a command is missing: "
                        + spec.subcommands().values().stream()
                                .map(CommandLine::getCommandName)
                                .distinct()
                                .collect(Collectors.joining(", ")));
    }

    /** {@code meridian admin replace-node}. */
    @Command(
            name = "replace-node",
            description = "Makes a node whose disk was lost a voter again. Start it first, with an empty data "
                    + "directory.",
            mixinStandardHelpOptions = true,
            footer = {
                "",
                "Prints progress, and exits once the node votes. If interrupted, the replacement "
                        + "continues in the cluster. Exits with 69 if the cluster refuses or no node responds."
            })
    static final class ReplaceNode extends OperationCommand.Mutating {
        @Parameters(paramLabel = "NAME", description = "The node's name.")
        private String name = "";

        @Override
        List<Parameter> parameters() {
            return List.of(new Parameter("name", name));
        }

        @Override
        Optional<String> noOpMessage() {
            return Optional.of("nothing was replaced: node " + name + " was already a voter");
        }
    }

    /** {@code meridian admin transfer-leader}. */
    @Command(
            name = "transfer-leader",
            aliases = "hand-over",
            description = "Transfers leadership of all groups away from a node, for example before maintenance.",
            mixinStandardHelpOptions = true,
            footer = {
                "",
                "Writes pause briefly. A graceful shutdown does this automatically. Exits with 69 if "
                        + "no other node could take over."
            })
    static final class TransferLeader extends OperationCommand.Mutating {
        @Override
        String path() {
            return "hand-over";
        }
    }

    /** {@code meridian admin sleep}. */
    @Command(
            name = "sleep",
            description = "Moves a database from a node's memory to its disk, until the next command needs it.",
            mixinStandardHelpOptions = true,
            footer = {"", "Concerns only the node that is asked. Exits with 69 if a database stays awake."})
    static final class Sleep extends OperationCommand.Mutating {
        @Parameters(paramLabel = "NAME", arity = "0..1", description = "The database's name.")
        private @Nullable String name;

        @Option(names = "--all", description = "All databases, including those that never sleep by themselves.")
        private boolean isAll;

        @Override
        List<Parameter> parameters() {
            if (isAll == (name != null)) {
                throw new ParameterException(spec().commandLine(), "give either a database's name or --all");
            }
            return List.of(name == null ? new Parameter("all", "") : new Parameter("name", name));
        }
    }

    /** {@code meridian admin sleeping}. */
    @Command(
            name = "sleeping",
            description = "Shows the databases that are asleep on a node.",
            mixinStandardHelpOptions = true)
    static final class Sleeping extends OperationCommand {}

    /** {@code meridian admin verify}. */
    @Command(
            name = "verify",
            description = "Compares the data of all replicas of each group at the same index, online.",
            mixinStandardHelpOptions = true,
            footer = {"", "Exits with 65 if replicas differ, and with 69 if some could not be compared."})
    static final class Verify extends OperationCommand {
        @Option(names = "--group", paramLabel = "GROUP", description = "Only this group, such as us-east/0.")
        private @Nullable String group;

        @Override
        List<Parameter> parameters() {
            Parameter run = new Parameter("run", UUID.randomUUID().toString());
            return group == null ? List.of(run) : List.of(run, new Parameter("group", group));
        }
    }
}
