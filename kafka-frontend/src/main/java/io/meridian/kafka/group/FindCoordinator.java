// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group;

import io.meridian.kafka.api.KafkaApi;
import io.meridian.kafka.api.KafkaCall;
import io.meridian.kafka.api.KafkaNode;
import io.meridian.kafka.api.TopicRights;
import io.meridian.kafka.cluster.Broker;
import io.meridian.kafka.cluster.Brokers;
import java.util.function.Function;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;

/** Names a node of the client's region as the coordinator of any group or transactional id. Every node can be one. */
public final class FindCoordinator {
    private FindCoordinator() {}

    public static KafkaApi api(KafkaNode node) {
        return KafkaApi.of(
                        ApiKeys.FIND_COORDINATOR,
                        0,
                        4,
                        FindCoordinatorRequestData.class,
                        (call, request) -> find(node, call, request))
                .withNote("Names a node of the client's region, which forwards to the Raft leader.");
    }

    private static ApiMessage find(KafkaNode node, KafkaCall call, FindCoordinatorRequestData request) {
        Broker broker =
                Brokers.of(node, call).coordinator(call.session().access().databaseId());
        Function<Errors, Node> coordinator =
                error -> error == Errors.NONE ? new Node(broker.id(), broker.host(), broker.port()) : Node.noNode();
        TopicRights rights = call.session().rights();
        if (call.version() < FindCoordinatorRequest.MIN_BATCHED_VERSION) {
            Errors error = errorFor(rights, request.keyType(), request.key());
            return FindCoordinatorResponse.prepareOldResponse(error, coordinator.apply(error))
                    .data();
        }
        GroupAdministration.requireFewGroups(request.coordinatorKeys().size());
        FindCoordinatorResponseData response = new FindCoordinatorResponseData();
        for (String key : request.coordinatorKeys()) {
            Errors error = errorFor(rights, request.keyType(), key);
            response.coordinators()
                    .add(FindCoordinatorResponse.prepareCoordinatorResponse(error, key, coordinator.apply(error)));
        }
        return response;
    }

    private static Errors errorFor(TopicRights rights, byte type, String key) {
        if (type == CoordinatorType.GROUP.id()) {
            return rights.mayUseGroup(key) ? Errors.NONE : Errors.GROUP_AUTHORIZATION_FAILED;
        }
        if (type == CoordinatorType.TRANSACTION.id()) {
            return rights.mayTransact(key) ? Errors.NONE : Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
        }
        return Errors.INVALID_REQUEST;
    }
}
