// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import io.meridian.server.cli.AdminClient.Parameter;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code meridian admin} commands that list and move databases. */
final class MoveCommands {
    private static final String FOOTER =
            "Clients keep working, and pause briefly at the switch. Exits when done; if interrupted, "
                    + "the move continues in the cluster. Exits with 69 if the cluster refuses or aborts the "
                    + "move.";

    private MoveCommands() {}

    /** A move of keys of one database. */
    abstract static class Move extends TopologyCommands.Change {
        @Parameters(index = "0", paramLabel = "DATABASE", description = "The database's name.")
        private String name = "";

        @Option(
                names = "--to",
                required = true,
                paramLabel = "REGION|GROUP",
                description = "The destination, such as eu-west or eu-west/1.")
        private String to = "";

        @Option(
                names = "--pause-ms",
                paramLabel = "MS",
                description = "Aborts if clients would have to wait longer than this at the switch (default: 1000).")
        private @Nullable Integer pauseMillis;

        @Override
        void addTo(List<Parameter> parameters) {
            parameters.add(new Parameter("name", name));
            parameters.add(new Parameter("to", to));
            if (pauseMillis != null) {
                parameters.add(new Parameter("pause-ms", pauseMillis.toString()));
            }
        }
    }

    @Command(
            name = "databases",
            description = "Lists the databases and their placed prefixes, each with its group, home and owner.",
            mixinStandardHelpOptions = true)
    static final class Show extends OperationCommand {
        @Option(
                names = "--replicas",
                description = "Instead, shows how many keys the node's replicas hold, and which they serve.")
        private boolean ofReplicas;

        @Option(names = "--all", description = "Lists all databases, not only the first 100 created ones.")
        private boolean listsAll;

        @Parameters(arity = "0..1", paramLabel = "DATABASE", description = "Lists only this database.")
        private String name = "";

        @Override
        List<Parameter> parameters() {
            List<Parameter> parameters = new ArrayList<>();
            if (ofReplicas) {
                parameters.add(new Parameter("replicas", ""));
            }
            if (listsAll) {
                parameters.add(new Parameter("all", ""));
            }
            if (!name.isEmpty()) {
                parameters.add(new Parameter("name", name));
            }
            return parameters;
        }
    }

    @Command(
            name = "move-database",
            description = "Moves a database to another group or region; its placed prefixes stay.",
            mixinStandardHelpOptions = true,
            footer = {"", FOOTER})
    static final class MoveDatabase extends Move {}

    @Command(
            name = "place-prefix",
            description = "Moves the keys that start with a prefix to another group or region.",
            mixinStandardHelpOptions = true,
            footer = {"", FOOTER})
    static final class PlacePrefix extends Move {
        @Parameters(index = "1", paramLabel = "PREFIX", description = "The key prefix, such as user:eu:")
        private String prefix = "";

        @Override
        void addTo(List<Parameter> parameters) {
            super.addTo(parameters);
            parameters.add(new Parameter("prefix", prefix));
        }
    }

    /** A command on one database that may lose data. */
    abstract static class Lossy extends OperationCommand.Mutating {
        @Parameters(index = "0", paramLabel = "DATABASE", description = "The database's name.")
        private String name = "";

        @Option(
                names = "--accept-loss",
                description = "Accepts the loss that --dry-run describes. Required unless --dry-run is given.")
        private boolean acceptsLoss;

        @Override
        List<Parameter> parameters() {
            Parameter database = new Parameter("name", name);
            return acceptsLoss ? List.of(database, new Parameter("accept-loss", "")) : List.of(database);
        }
    }

    @Command(
            name = "discard-old-keys",
            description = "Deletes the old copy of moved keys, although a region does not have the new one yet.",
            mixinStandardHelpOptions = true)
    static final class DiscardOldKeys extends Lossy {}

    @Command(
            name = "recover-keys",
            description = "Recovers keys that no group serves, from the copy that a move left behind. If there is no "
                    + "copy, the database continues without them.",
            mixinStandardHelpOptions = true)
    static final class RecoverKeys extends Lossy {}

    @Command(
            name = "cancel-move",
            description = "Cancels the move in progress: the keys stay where they are.",
            mixinStandardHelpOptions = true)
    static final class Cancel extends OperationCommand.Mutating {
        @Override
        List<Parameter> parameters() {
            return List.of(new Parameter("run", UUID.randomUUID().toString()));
        }
    }
}
