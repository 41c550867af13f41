// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.transaction;

import io.meridian.engine.CommandException;
import io.meridian.engine.topic.model.PartitionKey;
import io.meridian.engine.topic.model.ProducerEpoch;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.engine.topic.model.Transaction.Owner;
import io.meridian.engine.topic.transaction.TransactionOperations.InitTransactions;
import io.meridian.engine.topic.transaction.TransactionQueries.DescribeProducers;
import io.meridian.engine.topic.transaction.TransactionQueries.ListTransactions;
import io.meridian.engine.topic.transaction.TransactionQueries.Listed;
import io.meridian.engine.topic.transaction.TransactionQueries.PartitionProducers;
import io.meridian.kafka.api.KafkaApi;
import io.meridian.kafka.api.KafkaCall;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.api.TopicSession;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Serves WriteTxnMarkers, with which an administrator aborts a producer's transaction in one partition. The whole
 * transaction is aborted and its producer is fenced, because it could otherwise commit the rest.
 */
public final class AbortMarkers {
    public static final KafkaApi API = KafkaApi.of(
                    ApiKeys.WRITE_TXN_MARKERS, 1, 1, WriteTxnMarkersRequestData.class, AbortMarkers::write)
            .withNote("Aborts the transaction in all its partitions, and fences its producer. Needs the rights "
                    + "to consume the topic and to use the transactional id.");

    private AbortMarkers() {}

    private static ApiMessage write(KafkaCall call, WriteTxnMarkersRequestData request) {
        if (request.markers().isEmpty()) {
            return new WriteTxnMarkersResponseData();
        }
        WritableTxnMarker marker = request.markers().getFirst();
        if (request.markers().size() > 1
                || marker.transactionResult()
                || marker.topics().size() != 1
                || marker.topics().getFirst().partitionIndexes().size() != 1) {
            throw Errors.CLUSTER_AUTHORIZATION_FAILED.exception("a client may only abort, and name one partition");
        }
        var topic = marker.topics().getFirst();
        abort(
                call.session(),
                new ProducerEpoch(marker.producerId(), marker.producerEpoch()),
                new PartitionKey(topic.name(), topic.partitionIndexes().getFirst()));
        var result = new WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult()
                .setName(topic.name())
                .setPartitions(List.of(new WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult()
                        .setPartitionIndex(topic.partitionIndexes().getFirst())));
        return new WriteTxnMarkersResponseData()
                .setMarkers(List.of(new WriteTxnMarkersResponseData.WritableTxnMarkerResult()
                        .setProducerId(marker.producerId())
                        .setTopics(List.of(result))));
    }

    /** Does nothing if the producer has no uncommitted records in the partition. */
    private static void abort(TopicSession session, ProducerEpoch producer, PartitionKey partition) {
        if (!Topic.isValidName(partition.topic()) || !session.rights().mayConsume(partition.topic())) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception();
        }
        PartitionProducers found = session.readLinearizable(new DescribeProducers(List.of(partition)))
                .getFirst();
        if (found.error() != TopicError.NONE) {
            throw KafkaErrors.of(found.error()).exception();
        }
        if (found.producers().stream()
                .anyMatch(each -> each.producerId() == producer.producerId() && each.openOffset() >= 0)) {
            session.read(new ListTransactions()).stream()
                    .filter(each ->
                            each.transaction().isOpen() && each.transaction().producerId() == producer.producerId())
                    .findFirst()
                    .ifPresent(open -> fence(session, open, producer));
        }
    }

    private static void fence(TopicSession session, Listed open, ProducerEpoch producer) {
        if (!session.rights().mayTransact(open.transactionalId())) {
            throw Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.exception();
        }
        Owner owner = open.transaction().owner();
        if (!owner.producer().equals(producer)) {
            throw Errors.INVALID_PRODUCER_EPOCH.exception();
        }
        try {
            var _ = session.write(
                    new InitTransactions(open.transactionalId(), owner.timeoutMillis(), Optional.of(producer)));
        } catch (CommandException refused) {
            throw KafkaErrors.of(refused).is(Errors.PRODUCER_FENCED)
                    ? Errors.INVALID_PRODUCER_EPOCH.exception()
                    : refused;
        }
    }
}
