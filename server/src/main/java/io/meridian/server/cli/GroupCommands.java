// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import io.meridian.server.cli.AdminClient.Parameter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code meridian admin} commands that add and remove groups and balance their voters and replicas. */
final class GroupCommands {
    private GroupCommands() {}

    @Command(
            name = "add-group",
            description = "Adds an empty group to a region.",
            mixinStandardHelpOptions = true,
            footer = {"", TopologyCommands.FOOTER})
    static final class Add extends TopologyCommands.Change {
        @Parameters(paramLabel = "REGION", description = "Its home region.")
        private String region = "";

        @Option(
                names = "--voters",
                paramLabel = "NODE",
                split = ",",
                description = "Its voters (default: the three nodes of the region that vote in the fewest groups).")
        private List<String> voters = new ArrayList<>();

        @Override
        void addTo(List<Parameter> parameters) {
            parameters.add(new Parameter("region", region));
            voters.forEach(voter -> parameters.add(new Parameter("voter", voter)));
        }
    }

    @Command(
            name = "remove-group",
            description = "Removes a group that has no databases or keys and is not the metadata group.",
            mixinStandardHelpOptions = true,
            footer = {"", TopologyCommands.FOOTER})
    static final class Remove extends TopologyCommands.Change {
        @Parameters(paramLabel = "GROUP", description = "The group, such as us-east/1.")
        private String group = "";

        @Override
        void addTo(List<Parameter> parameters) {
            parameters.add(new Parameter("group", group));
        }
    }

    @Command(
            name = "balance",
            description = "Spreads voters, and limited replicas, evenly over the nodes of each region, " + "online.",
            mixinStandardHelpOptions = true,
            footer = {
                "",
                "Makes one change at a time. If interrupted, the cluster completes the current "
                        + "change; run it again for the rest. Exits with 69 if the cluster refuses."
            })
    static final class Balance extends TopologyCommands.Change {
        @Parameters(arity = "0..1", paramLabel = "REGION", description = "Only in this region.")
        private @Nullable String region;

        @Override
        void addTo(List<Parameter> parameters) {
            if (region != null) {
                parameters.add(new Parameter("region", region));
            }
        }
    }

    @Command(
            name = "rebalance",
            description =
                    "Turns on the rebalancer, which spreads groups and databases over the nodes and replaces lost "
                            + "ones. With --dry-run, shows the nodes' utilization, the plan and its reasons.",
            mixinStandardHelpOptions = true)
    static final class Rebalance extends OperationCommand.Mutating {
        @Option(names = "--off", description = "Turns it off instead. A step in progress continues.")
        private boolean isOff;

        @Option(
                names = "--pin",
                paramLabel = "NAME",
                description =
                        "Only pins something: a database stays in its group, a group keeps its voters, and a node "
                                + "gets no further replica and is not replaced.")
        private List<String> pinned = new ArrayList<>();

        @Option(names = "--unpin", paramLabel = "NAME", description = "Only removes a pin.")
        private List<String> unpinned = new ArrayList<>();

        @Override
        List<Parameter> parameters() {
            List<Parameter> parameters = new ArrayList<>();
            if (isOff) {
                parameters.add(new Parameter("off", ""));
            }
            pinned.forEach(name -> parameters.add(new Parameter("pin", name)));
            unpinned.forEach(name -> parameters.add(new Parameter("unpin", name)));
            return parameters;
        }
    }

    @Command(
            name = "spread-metadata",
            description = "Makes the control plane survive a region, online: moves the databases out of the metadata "
                    + "group, and keeps its voters in three regions.",
            mixinStandardHelpOptions = true,
            footer = {"", TopologyCommands.FOOTER})
    static final class SpreadMetadata extends TopologyCommands.Change {
        @Option(names = "--off", description = "Stops that. The voters stay until you change them with set-voters.")
        private boolean isOff;

        @Override
        void addTo(List<Parameter> parameters) {
            if (isOff) {
                parameters.add(new Parameter("off", ""));
            }
        }
    }

    @Command(
            name = "replicas",
            description = "Shows which nodes have a replica of each group.",
            mixinStandardHelpOptions = true)
    static final class Show extends OperationCommand {}

    @Command(
            name = "limit-replicas",
            description = "Limits how many nodes of a region hold each group, so that adding nodes adds "
                    + "memory and write capacity.",
            mixinStandardHelpOptions = true,
            footer = {"", "The other nodes still serve all databases, by forwarding. " + TopologyCommands.FOOTER})
    static final class Limit extends TopologyCommands.Change {
        @Parameters(index = "0", paramLabel = "REGION", description = "The region to limit.")
        private String region = "";

        @Parameters(
                index = "1",
                paramLabel = "COUNT",
                description = "Replicas per group, voters included, such as 3; or 'all'.")
        private String count = "";

        @Override
        void addTo(List<Parameter> parameters) {
            parameters.add(new Parameter("region", region));
            parameters.add(new Parameter("count", count));
        }
    }
}
