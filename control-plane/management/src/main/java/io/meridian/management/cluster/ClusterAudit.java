// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.cluster;

import io.meridian.control.doctor.NodeAnswers;
import io.meridian.management.json.Doc;
import io.meridian.proto.AuditLine;
import io.meridian.proto.AuditLines;
import java.util.Comparator;
import java.util.List;

/** The latest lines of all nodes' audit logs. */
record ClusterAudit(
        @Doc("Newest first, by the clocks of their nodes.") List<NodeAuditLine> lines,

        @Doc("The nodes whose lines are missing, because they did not answer.")
        List<String> missingNodes) {

    record NodeAuditLine(
            @Doc("Unix time.") long timeMillis,
            String node,
            @Doc("order, command or login.") String kind,

            @Doc("The user, account or operator; empty if unknown.")
            String who,

            String database,
            @Doc("The client's address.") String from,
            String what,

            @Doc("begun, done, refused, failed, incomplete, unknown or denied.")
            String result,

            String reason,

            @Doc("How many suppressed events the line stands for; 0 for a single event.")
            long more) {}

    static ClusterAudit of(NodeAnswers<AuditLines> answers, int limit) {
        return new ClusterAudit(
                answers.replies().values().stream()
                        .flatMap(reply -> reply.getLinesList().stream())
                        .sorted(Comparator.comparingLong(AuditLine::getEpochMillis)
                                .reversed())
                        .limit(limit)
                        .map(line -> new NodeAuditLine(
                                line.getEpochMillis(),
                                line.getNode(),
                                line.getKind(),
                                line.getWho(),
                                line.getDatabase(),
                                line.getFrom(),
                                line.getWhat(),
                                line.getResult(),
                                line.getReason(),
                                line.getMore()))
                        .toList(),
                List.copyOf(answers.unresponsive().keySet()));
    }
}
