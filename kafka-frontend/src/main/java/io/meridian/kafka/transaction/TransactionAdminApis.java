// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.transaction;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.meridian.engine.topic.model.PartitionKey;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.Transaction;
import io.meridian.engine.topic.transaction.TransactionQueries.DescribeProducers;
import io.meridian.engine.topic.transaction.TransactionQueries.DescribeTransactions;
import io.meridian.engine.topic.transaction.TransactionQueries.Described;
import io.meridian.engine.topic.transaction.TransactionQueries.ListTransactions;
import io.meridian.engine.topic.transaction.TransactionQueries.Listed;
import io.meridian.engine.topic.transaction.TransactionQueries.PartitionProducers;
import io.meridian.kafka.api.KafkaApi;
import io.meridian.kafka.api.KafkaCall;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.api.KafkaNode;
import io.meridian.kafka.api.RegexLimit;
import io.meridian.kafka.api.TopicRights;
import io.meridian.kafka.cluster.Brokers;
import io.meridian.time.NodeClock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The requests with which administrators inspect transactions and producers. */
public final class TransactionAdminApis {
    /** The names of Kafka's states, including those that no transaction has here. */
    private static final Set<String> STATES = Set.of(
            "Empty",
            "Ongoing",
            "PrepareCommit",
            "PrepareAbort",
            "CompleteCommit",
            "CompleteAbort",
            "Dead",
            "PrepareEpochFence");

    /** A request may name as many ids as a database may have. */
    private static final int IDS_MAX = 50_000;

    /**
     * Limit (kafka-transactions): Regular expression of a ListTransactions | {RegexLimit.REGEX_SIZE_MAX} characters, as
     * for a group; {MATCHING_NANOS_MAX} of matching | {@code INVALID_REGULAR_EXPRESSION}; {@code POLICY_VIOLATION}
     */
    private static final long MATCHING_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private static final int NONE = -1;

    private TransactionAdminApis() {}

    public static List<KafkaApi> of(KafkaNode node) {
        return List.of(
                KafkaApi.of(
                                ApiKeys.LIST_TRANSACTIONS,
                                0,
                                2,
                                ListTransactionsRequestData.class,
                                (call, request) -> list(node, call, request))
                        .withNote("Only the broker that FindCoordinator names lists anything."),
                KafkaApi.of(
                                ApiKeys.DESCRIBE_TRANSACTIONS,
                                0,
                                0,
                                DescribeTransactionsRequestData.class,
                                TransactionAdminApis::describe)
                        .withNote("Only an open transaction has a start time."),
                KafkaApi.of(
                                ApiKeys.DESCRIBE_PRODUCERS,
                                0,
                                0,
                                DescribeProducersRequestData.class,
                                TransactionAdminApis::describeProducers)
                        .withNote("The coordinator epoch is -1."));
    }

    private static ListTransactionsResponseData list(
            KafkaNode node, KafkaCall call, ListTransactionsRequestData request) {
        ListTransactionsResponseData response = new ListTransactionsResponseData()
                .setUnknownStateFilters(request.stateFilters().stream()
                        .filter(state -> !STATES.contains(state))
                        .toList());
        Predicate<String> isWanted =
                idFilter(request.transactionalIdPattern(), node.router().clock());
        // Every broker reads them, so that during an election clients retry instead of finding none.
        List<Listed> all = call.session().readLinearizable(new ListTransactions());
        if (!Brokers.isCoordinator(node, call)) {
            return response;
        }
        Set<String> states = Set.copyOf(request.stateFilters());
        Set<Long> producers = Set.copyOf(request.producerIdFilters());
        TopicRights rights = call.session().rights();
        long nowMillis = node.router().clock().wallMillis();
        for (Listed listed : all) {
            Transaction transaction = listed.transaction();
            if ((states.isEmpty() || states.contains(stateOf(transaction)))
                    && (producers.isEmpty() || producers.contains(transaction.producerId()))
                    && (request.durationFilter() < 0
                            || (transaction.isOpen()
                                    && nowMillis - startMillisOf(transaction) > request.durationFilter()))
                    && rights.mayTransact(listed.transactionalId())
                    && isWanted.test(listed.transactionalId())) {
                response.transactionStates()
                        .add(new ListTransactionsResponseData.TransactionState()
                                .setTransactionalId(listed.transactionalId())
                                .setProducerId(transaction.producerId())
                                .setTransactionState(stateOf(transaction)));
            }
        }
        return response;
    }

    private static Predicate<String> idFilter(@Nullable String regex, NodeClock clock) {
        if (regex == null || regex.isEmpty()) {
            return _ -> true;
        }
        if (RegexLimit.isTooLarge(regex)) {
            throw Errors.INVALID_REGULAR_EXPRESSION.exception();
        }
        Pattern pattern;
        try {
            pattern = Pattern.compile(regex);
        } catch (PatternSyntaxException invalid) {
            throw Errors.INVALID_REGULAR_EXPRESSION.exception(invalid.getMessage());
        }
        long[] spentNanos = {0};
        return id -> {
            if (spentNanos[0] > MATCHING_NANOS_MAX) {
                throw Errors.POLICY_VIOLATION.exception("matching takes too long; use a simpler regular expression");
            }
            long start = clock.nanos();
            boolean matches = pattern.matches(id);
            spentNanos[0] += clock.nanos() - start;
            return matches;
        };
    }

    private static String stateOf(Transaction transaction) {
        return switch (transaction.status()) {
            case EMPTY -> "Empty";
            case OPEN -> "Ongoing";
            case COMMITTED -> "CompleteCommit";
            case ABORTED -> "CompleteAbort";
        };
    }

    private static long startMillisOf(Transaction transaction) {
        return transaction.isOpen()
                ? transaction.dueMillis() - transaction.owner().timeoutMillis()
                : NONE;
    }

    private static DescribeTransactionsResponseData describe(KafkaCall call, DescribeTransactionsRequestData request) {
        if (request.transactionalIds().size() > IDS_MAX) {
            throw Errors.INVALID_REQUEST.exception(
                    "too many transactional ids in the request; the limit is " + IDS_MAX);
        }
        TopicRights rights = call.session().rights();
        List<String> ids = request.transactionalIds().stream().distinct().toList();
        Map<String, Described> found = new HashMap<>();
        call.session()
                .readLinearizable(new DescribeTransactions(ids.stream()
                        .filter(id -> id.length() <= TransactionApis.ID_LENGTH_MAX && rights.mayTransact(id))
                        .toList()))
                .forEach(each -> found.put(each.transactionalId(), each));
        return new DescribeTransactionsResponseData()
                .setTransactionStates(ids.stream()
                        .map(id -> stateOf(id, found.get(id), rights))
                        .toList());
    }

    private static TransactionState stateOf(String id, @Nullable Described found, TopicRights rights) {
        TransactionState state = new TransactionState().setTransactionalId(id);
        if (found == null) {
            Errors error = rights.mayTransact(id)
                    ? Errors.TRANSACTIONAL_ID_NOT_FOUND
                    : Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
            return state.setErrorCode(error.code());
        }
        for (PartitionKey key : found.partitions()) {
            if (rights.mayDescribe(key.topic())) {
                // Ignored if the topic is listed already.
                state.topics().add(new TopicData().setTopic(key.topic()));
                state.topics().find(key.topic()).partitions().add(key.partition());
            }
        }
        Transaction transaction = found.transaction();
        return state.setTransactionState(stateOf(transaction))
                .setTransactionTimeoutMs(transaction.owner().timeoutMillis())
                .setTransactionStartTimeMs(startMillisOf(transaction))
                .setProducerId(transaction.producerId())
                .setProducerEpoch((short) transaction.owner().producer().epoch());
    }

    private static DescribeProducersResponseData describeProducers(
            KafkaCall call, DescribeProducersRequestData request) {
        call.session()
                .policy()
                .checkRequestSize(request.topics().stream()
                        .mapToInt(topic -> topic.partitionIndexes().size())
                        .sum());
        TopicRights rights = call.session().rights();
        DescribeProducersResponseData response = new DescribeProducersResponseData();
        // A partition that is named twice is answered once, so that the response is no larger than the producers.
        Map<PartitionKey, PartitionResponse> wanted = new HashMap<>();
        for (DescribeProducersRequestData.TopicRequest topic : request.topics()) {
            TopicResponse partitions = new TopicResponse().setName(topic.name());
            for (int index : topic.partitionIndexes()) {
                PartitionResponse partition = new PartitionResponse().setPartitionIndex(index);
                if (!Topic.isValidName(topic.name())) {
                    partitions.partitions().add(partition.setErrorCode(Errors.INVALID_TOPIC_EXCEPTION.code()));
                } else if (!rights.mayConsume(topic.name())) {
                    partitions.partitions().add(partition.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
                } else if (wanted.putIfAbsent(new PartitionKey(topic.name(), index), partition) == null) {
                    partitions.partitions().add(partition);
                }
            }
            response.topics().add(partitions);
        }
        List<PartitionKey> keys = List.copyOf(wanted.keySet());
        var found = call.session().readLinearizable(new DescribeProducers(keys)).iterator();
        keys.stream().map(wanted::get).forEachOrdered(partition -> fill(partition, found.next()));
        return response;
    }

    private static void fill(PartitionResponse partition, PartitionProducers found) {
        partition
                .setErrorCode(KafkaErrors.of(found.error()).code())
                .setActiveProducers(found.producers().stream()
                        .map(producer -> new ProducerState()
                                .setProducerId(producer.producerId())
                                .setProducerEpoch(producer.epoch())
                                .setLastSequence(producer.last().lastSequence())
                                .setLastTimestamp(producer.last().maxTimestamp())
                                .setCoordinatorEpoch(NONE)
                                .setCurrentTxnStartOffset(producer.openOffset()))
                        .toList());
    }
}
