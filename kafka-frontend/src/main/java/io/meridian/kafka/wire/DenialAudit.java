// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.wire;

import io.meridian.router.audit.Audit;
import io.meridian.router.audit.AuditEvent;
import io.meridian.router.common.Access;
import io.meridian.router.listener.ClientPort;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Writes the requests that a user had no right to make to the audit log, as the router does for denied commands. */
final class DenialAudit {
    private static final Map<Errors, String> REASONS = Map.of(
            Errors.TOPIC_AUTHORIZATION_FAILED, "no right to the topic",
            Errors.GROUP_AUTHORIZATION_FAILED, "no right to the group",
            Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, "no right to the transactional id");

    /** TopicAdmin records these itself, with the topic's name. */
    private static final Set<ApiKeys> ADMINISTRATION = Set.of(
            ApiKeys.CREATE_TOPICS,
            ApiKeys.CREATE_PARTITIONS,
            ApiKeys.ALTER_CONFIGS,
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            ApiKeys.DELETE_TOPICS,
            ApiKeys.DELETE_RECORDS);

    private DenialAudit() {}

    /** @param errors the error codes in the response */
    static void record(Audit log, Access access, InetSocketAddress client, ApiKeys request, Set<Errors> errors) {
        for (Errors error : errors) {
            String reason = REASONS.get(error);
            if (reason != null && !ADMINISTRATION.contains(request)) {
                log.record(new AuditEvent(
                        AuditEvent.Kind.COMMAND,
                        access.user(),
                        access.database(),
                        ClientPort.text(client),
                        request.name,
                        AuditEvent.Result.DENIED,
                        reason));
            }
        }
    }
}
