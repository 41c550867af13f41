// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import io.meridian.server.cli.AdminPort.Parameter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code meridian admin} that add and remove groups, and spread their votes and replicas. */
final class GroupCommands {
    private GroupCommands() {}

    @Command(
            name = "add-group",
            description = "Adds a group to a region, without databases.",
            mixinStandardHelpOptions = true,
            footer = {"", TopologyCommands.GOES_ON})
    static final class Add extends TopologyCommands.Change {
        @Parameters(paramLabel = "REGION", description = "Its home.")
        private String region = "";

        @Option(
                names = "--voters",
                paramLabel = "NODE",
                split = ",",
                description = "Its voters (default: the three nodes of the region that have the fewest votes).")
        private List<String> voters = new ArrayList<>();

        @Override
        void addTo(List<Parameter> parameters) {
            parameters.add(new Parameter("region", region));
            voters.forEach(voter -> parameters.add(new Parameter("voter", voter)));
        }
    }

    @Command(
            name = "remove-group",
            description = "Removes a group that has neither databases nor keys, nor the catalog.",
            mixinStandardHelpOptions = true,
            footer = {"", TopologyCommands.GOES_ON})
    static final class Remove extends TopologyCommands.Change {
        @Parameters(paramLabel = "GROUP", description = "The group, as us-east/1.")
        private String group = "";

        @Override
        void addTo(List<Parameter> parameters) {
            parameters.add(new Parameter("group", group));
        }
    }

    @Command(
            name = "balance",
            description =
                    "Spreads the votes, and limited replicas, evenly over the nodes of each region, while the groups are used.",
            mixinStandardHelpOptions = true,
            footer = {
                "",
                "Takes one change after the other. When it is interrupted, the cluster completes the one that is under"
                        + " way: give it again for the rest. Ends with 69 when the cluster refuses."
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
            name = "replicas",
            description = "Shows which nodes have a replica of each group.",
            mixinStandardHelpOptions = true)
    static final class Show extends OrderCommand {}

    @Command(
            name = "limit-replicas",
            description =
                    "Keeps each group on only so many nodes of a region, so that more nodes bring more memory and writes.",
            mixinStandardHelpOptions = true,
            footer = {"", "The other nodes go on serving all databases, through those. " + TopologyCommands.GOES_ON})
    static final class Limit extends TopologyCommands.Change {
        @Parameters(index = "0", paramLabel = "REGION", description = "Whose nodes.")
        private String region = "";

        @Parameters(index = "1", paramLabel = "COUNT", description = "How many, voters included, as 3; or 'all'.")
        private String count = "";

        @Override
        void addTo(List<Parameter> parameters) {
            parameters.add(new Parameter("region", region));
            parameters.add(new Parameter("count", count));
        }
    }
}
