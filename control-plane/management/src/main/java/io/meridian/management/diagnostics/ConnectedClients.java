// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.diagnostics;

import io.meridian.management.json.Doc;
import io.meridian.router.diagnostics.ClientLine;
import io.meridian.router.diagnostics.DatabaseInspector.Answers;
import java.util.Comparator;
import java.util.List;

/** The clients of all nodes. */
public record ConnectedClients(
        @Doc("Oldest first.") List<ConnectedClient> clients,

        @Doc("The matching clients, which may be more than are listed.")
        long total,

        @Doc("The nodes that answered.") List<String> nodes,
        List<String> missingNodes) {
    /** One connection. */
    public record ConnectedClient(
            String node,
            @Doc("Unique in the cluster, and below 2^53.") long id,
            String address,
            String name,
            String user,
            String library,
            String libraryVersion,
            long ageSeconds,
            long idleSeconds,
            @Doc("Empty before its first command.") String lastCommand,
            @Doc("As in CLIENT LIST.") String flags,
            @Doc("The selected numbered database.") long db,
            @Doc("Channels, patterns and shard channels.") long subscriptions,
            @Doc("Buffered commands and replies.") long memoryBytes,
            @Doc("The RESP version.") long protocol,
            String consistency) {
        private static ConnectedClient of(String node, ClientLine line) {
            return new ConnectedClient(
                    node,
                    line.number("id"),
                    line.text("addr"),
                    line.text("name"),
                    line.text("user"),
                    line.text("lib-name"),
                    line.text("lib-ver"),
                    line.number("age"),
                    line.number("idle"),
                    line.text("cmd").equals("NULL") ? "" : line.text("cmd"),
                    line.text("flags"),
                    line.number("db"),
                    line.number("sub") + line.number("psub") + line.number("ssub"),
                    line.number("tot-mem"),
                    line.number("resp"),
                    line.text("level"));
        }
    }

    static ConnectedClients of(Answers answers, int limit) {
        return new ConnectedClients(
                answers.byNode().entrySet().stream()
                        .flatMap(reply -> reply.getValue().getClientsList().stream()
                                .map(line -> ConnectedClient.of(reply.getKey(), ClientLine.parse(line))))
                        .sorted(Comparator.comparingLong(ConnectedClient::id))
                        .limit(limit)
                        .toList(),
                answers.total(),
                List.copyOf(answers.byNode().keySet()),
                answers.missingNodes());
    }
}
