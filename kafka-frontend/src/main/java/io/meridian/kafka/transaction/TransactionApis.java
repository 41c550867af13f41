// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.transaction;

import io.meridian.engine.CommandException;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.model.ProducerEpoch;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.transaction.TransactionOperations.AddPartitionsToTransaction;
import io.meridian.engine.topic.transaction.TransactionOperations.BeginTransaction;
import io.meridian.engine.topic.transaction.TransactionOperations.EndTransaction;
import io.meridian.engine.topic.transaction.TransactionOperations.InitTransactions;
import io.meridian.engine.topic.transaction.TransactionOperations.NewProducerId;
import io.meridian.engine.topic.transaction.TransactionOperations.ReadTransactionNumber;
import io.meridian.engine.topic.transaction.TransactionOperations.TopicPartitions;
import io.meridian.kafka.api.KafkaApi;
import io.meridian.kafka.api.KafkaCall;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.api.TopicRights;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * InitProducerId and the requests of a transaction, in the versions before KIP-890.
 *
 * <p>Limit (kafka-transactions): {@code transaction.timeout.ms} | {kafka.transaction-timeout-max} |
 * {@code INVALID_TRANSACTION_TIMEOUT}
 */
public final class TransactionApis {
    public static final List<KafkaApi> ALL = List.of(
            KafkaApi.of(ApiKeys.INIT_PRODUCER_ID, 0, 4, InitProducerIdRequestData.class, TransactionApis::init)
                    .withNote("The timeout may be up to `kafka.transaction-timeout-max`. Fencing a producer with an "
                            + "open transaction raises the epoch by 1, not by 2."),
            KafkaApi.of(
                    ApiKeys.ADD_PARTITIONS_TO_TXN,
                    0,
                    3,
                    AddPartitionsToTxnRequestData.class,
                    TransactionApis::addPartitions),
            KafkaApi.of(
                    ApiKeys.ADD_OFFSETS_TO_TXN, 0, 3, AddOffsetsToTxnRequestData.class, TransactionApis::addOffsets),
            KafkaApi.of(ApiKeys.END_TXN, 0, 3, EndTxnRequestData.class, TransactionApis::end)
                    .withNote("Writes markers only in the partitions where the transaction has records."));

    /** Limit (kafka-transactions): Transactional id | {ID_LENGTH_MAX} characters | {@code INVALID_REQUEST} */
    static final int ID_LENGTH_MAX = 1_024;
    /** Limit (kafka-transactions): Partitions in one AddPartitionsToTxn | {PARTITIONS_MAX} | {@code INVALID_REQUEST} */
    private static final int PARTITIONS_MAX = 10_000;

    private static final int NONE = -1;

    private TransactionApis() {}

    private static InitProducerIdResponseData init(KafkaCall call, InitProducerIdRequestData request) {
        String id = request.transactionalId();
        if (id != null) {
            requireId(call, id);
            int timeoutMax = call.session().policy().transactionMillisMax();
            if (request.transactionTimeoutMs() > timeoutMax) {
                throw Errors.INVALID_TRANSACTION_TIMEOUT.exception(
                        "transaction.timeout.ms must be at most " + timeoutMax);
            }
        }
        if ((request.producerId() == NONE) != (request.producerEpoch() == NONE)) {
            throw Errors.INVALID_REQUEST.exception("the producer id and the epoch must both be set, or neither");
        }
        Optional<ProducerEpoch> current = request.producerId() == NONE
                ? Optional.empty()
                : Optional.of(new ProducerEpoch(request.producerId(), request.producerEpoch()));
        ProducerEpoch producer = id == null
                ? new ProducerEpoch(newProducerId(call), 0)
                : write(call, new InitTransactions(id, request.transactionTimeoutMs(), current));
        return new InitProducerIdResponseData()
                .setProducerId(producer.producerId())
                .setProducerEpoch((short) producer.epoch());
    }

    /** A user that cannot produce must not write to the log or use memory. Its id is as random, but not recorded. */
    private static long newProducerId(KafkaCall call) {
        return call.session().rights().isProducer()
                ? write(call, new NewProducerId())
                : ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);
    }

    private static AddPartitionsToTxnResponseData addPartitions(KafkaCall call, AddPartitionsToTxnRequestData request) {
        String id = request.v3AndBelowTransactionalId();
        requireId(call, id);
        List<TopicPartitions> topics = request.v3AndBelowTopics().stream()
                .filter(topic -> !topic.partitions().isEmpty())
                .map(topic -> new TopicPartitions(topic.name(), topic.partitions()))
                .toList();
        if (topics.stream().mapToInt(topic -> topic.partitions().size()).sum() > PARTITIONS_MAX) {
            throw Errors.INVALID_REQUEST.exception(
                    "too many partitions in the request; the limit is " + PARTITIONS_MAX);
        }
        List<Errors> errors = check(call.session().rights(), topics);
        if (errors.stream().allMatch(Errors.OPERATION_NOT_ATTEMPTED::equals)) {
            var producer = new ProducerEpoch(request.v3AndBelowProducerId(), request.v3AndBelowProducerEpoch());
            errors = write(call, new AddPartitionsToTransaction(id, producer, topics)).stream()
                    .map(KafkaErrors::of)
                    .toList();
        }
        return responseOf(topics, errors.iterator());
    }

    /** The error of each partition, if the request goes no further. */
    private static List<Errors> check(TopicRights rights, List<TopicPartitions> topics) {
        List<Errors> errors = new ArrayList<>();
        for (TopicPartitions some : topics) {
            Errors error = Errors.OPERATION_NOT_ATTEMPTED;
            if (!rights.mayProduce(some.topic())) {
                error = Errors.TOPIC_AUTHORIZATION_FAILED;
            } else if (!Topic.isValidName(some.topic())) {
                error = Errors.UNKNOWN_TOPIC_OR_PARTITION;
            }
            errors.addAll(Collections.nCopies(some.partitions().size(), error));
        }
        return errors;
    }

    private static AddPartitionsToTxnResponseData responseOf(List<TopicPartitions> topics, Iterator<Errors> errors) {
        AddPartitionsToTxnResponseData response = new AddPartitionsToTxnResponseData();
        for (TopicPartitions some : topics) {
            AddPartitionsToTxnTopicResult result = new AddPartitionsToTxnTopicResult().setName(some.topic());
            for (int partition : some.partitions()) {
                result.resultsByPartition()
                        .add(new AddPartitionsToTxnPartitionResult()
                                .setPartitionIndex(partition)
                                .setPartitionErrorCode(errors.next().code()));
            }
            response.resultsByTopicV3AndBelow().add(result);
        }
        return response;
    }

    /** Kafka adds the group's partition of {@code __consumer_offsets}. Here it only has to start the transaction. */
    private static AddOffsetsToTxnResponseData addOffsets(KafkaCall call, AddOffsetsToTxnRequestData request) {
        requireId(call, request.transactionalId());
        if (!call.session().rights().mayUseGroup(request.groupId())) {
            throw Errors.GROUP_AUTHORIZATION_FAILED.exception();
        }
        ProducerEpoch producer = new ProducerEpoch(request.producerId(), request.producerEpoch());
        var _ = write(call, new BeginTransaction(request.transactionalId(), producer));
        return new AddOffsetsToTxnResponseData();
    }

    private static EndTxnResponseData end(KafkaCall call, EndTxnRequestData request) {
        requireId(call, request.transactionalId());
        ProducerEpoch producer = new ProducerEpoch(request.producerId(), request.producerEpoch());
        call.session().exemptReads();
        // The number is stale only on a new connection to a lagging replica, and then the producer retries.
        long number = call.session().read(new ReadTransactionNumber(request.transactionalId()));
        var _ = write(call, new EndTransaction(request.transactionalId(), producer, number, request.committed()));
        return new EndTxnResponseData();
    }

    private static void requireId(KafkaCall call, String id) {
        if (!call.session().rights().mayTransact(id)) {
            throw Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.exception();
        }
        if (id.isEmpty() || id.length() > ID_LENGTH_MAX) {
            throw Errors.INVALID_REQUEST.exception(
                    "the transactional id must have 1 to " + ID_LENGTH_MAX + " characters");
        }
    }

    /** Runs an operation. Versions from before PRODUCER_FENCED get the error that it has replaced. */
    private static <R> R write(KafkaCall call, TopicOperation<R> operation) {
        try {
            return call.session().write(operation);
        } catch (CommandException refused) {
            int firstWithFenced = call.request().apiKey() == ApiKeys.INIT_PRODUCER_ID ? 4 : 2;
            if (call.version() < firstWithFenced && KafkaErrors.of(refused).is(Errors.PRODUCER_FENCED)) {
                throw Errors.INVALID_PRODUCER_EPOCH.exception();
            }
            throw refused;
        }
    }
}
