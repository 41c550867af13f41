// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.diagnostics;

import io.meridian.management.json.Doc;
import io.meridian.proto.ObservedCommand;
import io.meridian.router.diagnostics.DatabaseInspector.Answers;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The slow logs of all nodes. */
public record SlowCommands(
        @Doc("Newest first.") List<SlowCommand> commands,

        @Doc("The entries that the nodes have, which may be more than are listed.")
        long total,

        List<SlowLogNode> nodes,
        @Doc("The nodes that did not answer.") List<String> missingNodes) {
    /** One entry. */
    public record SlowCommand(
            @Doc("The node that received it.") String node,
            @Doc("Unique on its node, until that restarts.") long id,
            @Doc("The Unix time in seconds.") long time,
            long durationMicros,

            @Doc("In base64, starting with the name. Shortened as in SLOWLOG GET.")
            List<String> arguments,

            String address,
            String clientName) {
        private static SlowCommand of(String node, ObservedCommand command) {
            return new SlowCommand(
                    node,
                    command.getId(),
                    TimeUnit.MICROSECONDS.toSeconds(command.getEpochMicros()),
                    command.getDurationMicros(),
                    Base64Text.of(command.getArgsList()),
                    command.getAddress(),
                    command.getClientName());
        }
    }

    /** A node that answered. */
    public record SlowLogNode(
            String node,

            @Doc("Commands that take this long are logged; negative if none is.")
            long thresholdMicros) {}

    static SlowCommands of(Answers answers, int limit) {
        return new SlowCommands(
                answers.byNode().entrySet().stream()
                        .flatMap(reply -> reply.getValue().getCommandsList().stream()
                                .map(command -> SlowCommand.of(reply.getKey(), command)))
                        // The sort is stable, so each node's entries of one second stay newest first.
                        .sorted(Comparator.comparingLong(SlowCommand::time).reversed())
                        .limit(limit)
                        .toList(),
                answers.total(),
                answers.byNode().entrySet().stream()
                        .map(reply ->
                                new SlowLogNode(reply.getKey(), reply.getValue().getThresholdMicros()))
                        .toList(),
                answers.missingNodes());
    }
}
