// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.admin;

import io.meridian.kafka.api.KafkaApi;
import java.util.List;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Answers the requests about features that Meridian does not have: a list is empty, and a change is refused with the
 * error that Kafka gives when the feature is off or the user may not alter the cluster. Tools expect those errors,
 * whereas a request that is not offered makes many of them fail.
 */
public final class AbsentFeatureApis {
    private static final String NO_ACLS = "Kafka's ACLs are not used; grant rights to topics with ACL SETUSER";
    private static final String NO_PLACEMENT =
            "the database's Raft group decides the replicas and leaders of partitions";
    private static final String OPERATOR_ONLY =
            "the operator manages nodes, Raft groups and feature levels with meridian admin";
    private static final String NO_TOKENS = "delegation tokens are not used; create a user with ACL SETUSER";

    public static final List<KafkaApi> ALL = List.of(
            refused(ApiKeys.DESCRIBE_ACLS, 1, 3, Errors.SECURITY_DISABLED, NO_ACLS),
            refused(ApiKeys.CREATE_ACLS, 1, 3, Errors.SECURITY_DISABLED, NO_ACLS),
            refused(ApiKeys.DELETE_ACLS, 1, 3, Errors.SECURITY_DISABLED, NO_ACLS),
            KafkaApi.of(
                            ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                            0,
                            0,
                            ApiMessage.class,
                            (_, _) -> new ListPartitionReassignmentsResponseData().setErrorMessage(null))
                    .withNote("Always empty."),
            forbidden(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, 0, 1, NO_PLACEMENT),
            forbidden(ApiKeys.ELECT_LEADERS, 0, 2, NO_PLACEMENT),
            KafkaApi.of(
                            ApiKeys.DESCRIBE_CLIENT_QUOTAS,
                            0,
                            1,
                            ApiMessage.class,
                            (_, _) -> new DescribeClientQuotasResponseData().setEntries(List.of()))
                    .withNote("Always empty."),
            forbidden(ApiKeys.ALTER_REPLICA_LOG_DIRS, 1, 2, NO_PLACEMENT),
            forbidden(ApiKeys.DESCRIBE_QUORUM, 0, 2, OPERATOR_ONLY),
            forbidden(ApiKeys.ADD_RAFT_VOTER, 0, 1, OPERATOR_ONLY),
            forbidden(ApiKeys.REMOVE_RAFT_VOTER, 0, 0, OPERATOR_ONLY),
            forbidden(ApiKeys.UNREGISTER_BROKER, 0, 0, OPERATOR_ONLY),
            forbidden(ApiKeys.UNREGISTER_CONTROLLER, 0, 0, OPERATOR_ONLY),
            forbidden(ApiKeys.UPDATE_FEATURES, 0, 2, OPERATOR_ONLY),
            refused(ApiKeys.CREATE_DELEGATION_TOKEN, 1, 3, Errors.DELEGATION_TOKEN_AUTH_DISABLED, NO_TOKENS),
            refused(ApiKeys.RENEW_DELEGATION_TOKEN, 1, 2, Errors.DELEGATION_TOKEN_AUTH_DISABLED, NO_TOKENS),
            refused(ApiKeys.EXPIRE_DELEGATION_TOKEN, 1, 2, Errors.DELEGATION_TOKEN_AUTH_DISABLED, NO_TOKENS),
            refused(ApiKeys.DESCRIBE_DELEGATION_TOKEN, 1, 3, Errors.DELEGATION_TOKEN_AUTH_DISABLED, NO_TOKENS),
            forbidden(ApiKeys.ALTER_CLIENT_QUOTAS, 0, 1, "quotas belong to the database, and its operator sets them"),
            forbidden(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, 0, 0, "list users with ACL LIST"),
            forbidden(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, 0, 0, "set passwords with ACL SETUSER"));

    private AbsentFeatureApis() {}

    private static KafkaApi forbidden(ApiKeys key, int minVersion, int maxVersion, String reason) {
        return refused(key, minVersion, maxVersion, Errors.CLUSTER_AUTHORIZATION_FAILED, reason);
    }

    private static KafkaApi refused(ApiKeys key, int minVersion, int maxVersion, Errors error, String reason) {
        KafkaApi.Handler refuse = _ -> {
            throw error.exception(reason);
        };
        return new KafkaApi(key, minVersion, maxVersion, refuse, "Refused with `" + error + "`: " + reason + ".");
    }
}
