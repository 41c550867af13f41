// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import io.meridian.server.cli.AdminClient.Parameter;
import io.meridian.server.node.ExitCode;
import io.meridian.server.node.StartException;
import java.io.Console;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The {@code meridian admin} commands that show and change the cluster's membership. */
final class TopologyCommands {
    static final String FOOTER =
            "Exits when done; if interrupted, the change continues in the cluster. Exits with 69 if "
                    + "the cluster refuses.";

    private TopologyCommands() {}

    /** A topology change; only one runs at a time. */
    abstract static class Change extends OperationCommand.Mutating {
        @Option(names = "--supersede", description = "Replaces a change in progress that cannot finish.")
        private boolean supersedes;

        abstract void addTo(List<Parameter> parameters);

        @Override
        List<Parameter> parameters() {
            List<Parameter> all = new ArrayList<>(
                    List.of(new Parameter("run", UUID.randomUUID().toString())));
            if (supersedes) {
                all.add(new Parameter("supersede", ""));
            }
            addTo(all);
            return all;
        }
    }

    /** A change that concerns one node. */
    abstract static class NodeChange extends Change {
        @Parameters(paramLabel = "NAME", description = "The node's name.")
        private String name = "";

        @Override
        void addTo(List<Parameter> parameters) {
            parameters.add(new Parameter("name", name));
        }
    }

    /** A promotion or demotion. */
    abstract static class VoterChange extends NodeChange {
        @Option(names = "--group", paramLabel = "GROUP", description = "Only in this group, such as us-east/0.")
        private @Nullable String group;

        @Override
        void addTo(List<Parameter> parameters) {
            super.addTo(parameters);
            if (group != null) {
                parameters.add(new Parameter("group", group));
            }
        }
    }

    /** A change of the home region of groups. */
    abstract static class HomeChange extends Change {
        @ArgGroup(multiplicity = "1")
        private GroupSelection which = new GroupSelection();

        @Option(names = "--to", required = true, paramLabel = "REGION", description = "The new home region.")
        private String to = "";

        private static final class GroupSelection {
            @Option(names = "--from", paramLabel = "REGION", description = "All groups whose home is this region.")
            private @Nullable String from;

            @Option(names = "--group", paramLabel = "GROUP", description = "One group, such as us-east/0.")
            private String group = "";
        }

        @Override
        void addTo(List<Parameter> parameters) {
            parameters.add(
                    which.from != null ? new Parameter("from", which.from) : new Parameter("group", which.group));
            parameters.add(new Parameter("to", to));
        }
    }

    @Command(
            name = "topology",
            description = "Lists the nodes, the groups in which each votes and leads, and any change in progress.",
            mixinStandardHelpOptions = true)
    static final class Show extends OperationCommand {}

    @Command(
            name = "add-node",
            description = "Adds a node to a region, or changes a node's address.",
            mixinStandardHelpOptions = true,
            footer = {"", FOOTER})
    static final class AddNode extends NodeChange {
        @Option(names = "--region", required = true, paramLabel = "REGION", description = "The node's region.")
        private String region = "";

        @Option(
                names = "--peer",
                required = true,
                paramLabel = "HOST:PORT",
                description = "The address at which other nodes reach it.")
        private String peer = "";

        @Option(names = "--voter", description = "Also promotes it once it has caught up.")
        private boolean isVoter;

        @Override
        void addTo(List<Parameter> parameters) {
            super.addTo(parameters);
            parameters.add(new Parameter("region", region));
            parameters.add(new Parameter("peer", peer));
            if (isVoter) {
                parameters.add(new Parameter("voter", ""));
            }
        }
    }

    @Command(
            name = "remove-node",
            description = "Removes a node, whether it is running or dead. Stop it afterwards.",
            mixinStandardHelpOptions = true,
            footer = {"", FOOTER})
    static final class RemoveNode extends NodeChange {}

    @Command(
            name = "promote",
            description = "Makes a node a voter of the groups whose home is its region, or of its share of "
                    + "them if there are several.",
            mixinStandardHelpOptions = true,
            footer = {"", FOOTER})
    static final class Promote extends VoterChange {}

    @Command(
            name = "demote",
            description = "Makes a node a learner of all groups.",
            mixinStandardHelpOptions = true,
            footer = {"", FOOTER})
    static final class Demote extends VoterChange {}

    @Command(
            name = "set-voters",
            description = "Sets a group's voters. With one in each of three regions, the loss of any one "
                    + "region loses no data.",
            mixinStandardHelpOptions = true,
            footer = {"", FOOTER})
    static final class SetVoters extends Change {
        @Parameters(index = "0", paramLabel = "GROUP", description = "The group, such as us-east/0.")
        private String group = "";

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "NODE",
                description = "Its voters; at least one must be in its home region.")
        private List<String> voters = new ArrayList<>();

        @Override
        void addTo(List<Parameter> parameters) {
            parameters.add(new Parameter("group", group));
            voters.forEach(voter -> parameters.add(new Parameter("voter", voter)));
        }
    }

    @Command(
            name = "add-region",
            description = "Adds a region with its nodes, and a group whose voters are the first three of them.",
            mixinStandardHelpOptions = true,
            footer = {"", FOOTER})
    static final class AddRegion extends Change {
        @Parameters(index = "0", paramLabel = "REGION", description = "The region's name.")
        private String name = "";

        @Parameters(
                index = "1..*",
                paramLabel = "NODE=HOST:PORT",
                description = "Its nodes, each as NODE=HOST:PORT, unless they have already joined.")
        private List<String> nodes = new ArrayList<>();

        @Override
        void addTo(List<Parameter> parameters) {
            parameters.add(new Parameter("name", name));
            nodes.forEach(node -> parameters.add(new Parameter("node", node)));
        }
    }

    @Command(
            name = "remove-region",
            description = "Removes all nodes of a region that is home to no database. Stop them afterwards.",
            mixinStandardHelpOptions = true,
            footer = {"", FOOTER})
    static final class RemoveRegion extends Change {
        @Parameters(paramLabel = "REGION", description = "The region's name.")
        private String name = "";

        @Override
        void addTo(List<Parameter> parameters) {
            parameters.add(new Parameter("name", name));
        }
    }

    @Command(
            name = "switchover",
            aliases = "switch-over",
            description = "Moves the home of groups to another region, online and without data loss.",
            mixinStandardHelpOptions = true,
            footer = {"", FOOTER})
    static final class Switchover extends HomeChange {
        @Override
        String path() {
            return "switch-over";
        }
    }

    @Command(
            name = "failover",
            aliases = "fail-over",
            description = "Makes another region the home of groups that have lost their voters. Shows what may be "
                    + "lost, and asks for confirmation.",
            mixinStandardHelpOptions = true,
            footer = {"", FOOTER})
    static final class Failover extends HomeChange {
        @Option(
                names = "--accept-loss",
                description = "Accepts the loss that --dry-run describes, which skips the confirmation.")
        private boolean acceptsLoss;

        @Override
        void addTo(List<Parameter> parameters) {
            super.addTo(parameters);
            if (acceptsLoss && !isDryRun()) {
                parameters.add(new Parameter("accept-loss", ""));
            }
        }

        @Override
        String path() {
            return "fail-over";
        }

        @Override
        public Integer call() throws StartException, InterruptedException {
            try (AdminClient port = port()) {
                if (isDryRun() || !acceptsLoss) {
                    int status = execute(port, parameters(), true);
                    if (isDryRun() || status != ExitCode.OK) {
                        return status;
                    }
                    requireConfirmation();
                    acceptsLoss = true;
                }
                return execute(port, parameters(), false);
            }
        }

        private void requireConfirmation() throws StartException {
            Console console = Optional.ofNullable(System.console())
                    .filter(Console::isTerminal)
                    .orElseThrow(() -> new ParameterException(
                            spec().commandLine(),
                            "there is no terminal to ask for confirmation: add --accept-loss to " + "continue"));
            if (!"yes".equals(console.readLine("Continue and accept this loss? Type yes: "))) {
                throw new StartException(ExitCode.UNAVAILABLE, "nothing was changed");
            }
        }
    }
}
