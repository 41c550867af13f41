// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.cluster;

import io.meridian.engine.CommandException;
import io.meridian.kafka.api.KafkaApi;
import io.meridian.kafka.api.KafkaCall;
import io.meridian.kafka.api.KafkaNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** The requests with which clients discover brokers and topics. To them each database is a cluster. */
public final class ClusterApis {
    private static final byte BROKER_ENDPOINTS = 1;
    private static final byte CONTROLLER_ENDPOINTS = 2;

    private final KafkaNode node;

    private ClusterApis(KafkaNode node) {
        this.node = node;
    }

    public static List<KafkaApi> of(KafkaNode node) {
        ClusterApis apis = new ClusterApis(node);
        return List.of(
                KafkaApi.of(ApiKeys.METADATA, 0, 12, MetadataRequestData.class, apis::metadata)
                        .withNote("Lists the live nodes of the client's region. The partitions' leaders only direct "
                                + "connections: any node serves any partition. A region that is cut off from home answers "
                                + "`LEADER_NOT_AVAILABLE` for topics that it does not have."),
                KafkaApi.of(ApiKeys.DESCRIBE_CLUSTER, 0, 2, DescribeClusterRequestData.class, apis::describeCluster));
    }

    private MetadataResponseData metadata(KafkaCall call, MetadataRequestData request) {
        Brokers brokers = Brokers.of(node, call);
        int database = call.session().access().databaseId();
        MetadataResponseData response = new MetadataResponseData()
                .setClusterId(clusterIdOf(database))
                .setControllerId(brokers.coordinator(database).id());
        for (Broker broker : brokers.all()) {
            response.brokers()
                    .add(new MetadataResponseBroker()
                            .setNodeId(broker.id())
                            .setHost(broker.host())
                            .setPort(broker.port())
                            .setRack(node.router().region()));
        }
        if (request.includeClusterAuthorizedOperations()) {
            response.setClusterAuthorizedOperations(AuthorizedOperations.CLUSTER);
        }
        try {
            response.topics().addAll(new TopicMetadata(node, call, request, brokers).describe());
        } catch (CommandException _) {
            // The list of all topics has no field for an error, and an empty list would say that none exists.
            call.disconnect();
        }
        return response;
    }

    private DescribeClusterResponseData describeCluster(KafkaCall call, DescribeClusterRequestData request) {
        if (request.endpointType() != BROKER_ENDPOINTS) {
            Errors error = request.endpointType() == CONTROLLER_ENDPOINTS
                    ? Errors.MISMATCHED_ENDPOINT_TYPE
                    : Errors.UNSUPPORTED_ENDPOINT_TYPE;
            return new DescribeClusterResponseData()
                    .setErrorCode(error.code())
                    .setErrorMessage("there are only brokers; use bootstrap.servers");
        }
        Brokers brokers = Brokers.of(node, call);
        int database = call.session().access().databaseId();
        DescribeClusterResponseData response = new DescribeClusterResponseData()
                .setClusterId(clusterIdOf(database))
                .setControllerId(brokers.coordinator(database).id());
        for (Broker broker : brokers.all()) {
            response.brokers()
                    .add(new DescribeClusterBroker()
                            .setBrokerId(broker.id())
                            .setHost(broker.host())
                            .setPort(broker.port())
                            .setRack(node.router().region()));
        }
        if (request.includeClusterAuthorizedOperations()) {
            response.setClusterAuthorizedOperations(AuthorizedOperations.CLUSTER);
        }
        return response;
    }

    /** The same in all regions. A database's id is never reused. */
    private String clusterIdOf(int database) {
        String name = node.topology().get().cluster() + "/" + database;
        UUID id = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
        return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits()).toString();
    }
}
