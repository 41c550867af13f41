// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.rest;

import io.meridian.engine.Args;
import io.meridian.engine.topic.ReadTopics;
import io.meridian.engine.topic.model.Topic;
import io.meridian.http.HttpException;
import io.meridian.http.Request;
import io.meridian.kafka.admin.TopicAdmin;
import io.meridian.kafka.api.KafkaNode;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.api.TopicSession.Confirmed;
import io.meridian.kafka.cluster.TopicLookup;
import io.meridian.kafka.fetch.FetchMemory;
import io.meridian.kafka.fetch.MemoryReservation;
import io.meridian.kafka.session.CommandChannel;
import io.meridian.kafka.session.RoutedTopicSession;
import io.meridian.metadata.Consistency;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.common.Access;
import io.meridian.router.common.ReplySink;
import io.meridian.router.service.RequestSession;
import io.meridian.time.NodeClock;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** One authenticated request. Confined to its thread, except for {@link #endWaits}. */
final class RestCall {
    /** A fetch reserves for its stored and its decoded records. The JSON, and its copy, take about as much again. */
    private static final int COPIES = 2;

    private static final long MEMORY_WAIT_MILLIS_MAX = 2_000;

    private final KafkaNode node;
    private final Request request;
    private final RequestSession routerSession;
    private final RoutedTopicSession session;
    private final MemoryReservation memory;
    private final CountDownLatch waitsEnded = new CountDownLatch(1);

    RestCall(KafkaNode node, Request request, RequestSession routerSession, SharedBudget budget) {
        this.node = node;
        this.request = request;
        this.routerSession = routerSession;
        this.memory = new MemoryReservation(
                budget,
                routerSession.access().databaseId(),
                MEMORY_WAIT_MILLIS_MAX,
                this::mayWait,
                node.router().clock());
        this.session = new RoutedTopicSession(node, new CommandChannel() {
            @Override
            public Access access() {
                return routerSession.access();
            }

            @Override
            public void execute(Args line, Consistency level, ReplySink sink) {
                routerSession.execute(line, level, sink);
            }
        });
    }

    /** The node's clock. */
    NodeClock clock() {
        return node.router().clock();
    }

    Request request() {
        return request;
    }

    /** It takes one operation at a time. */
    TopicSession session() {
        return session;
    }

    int database() {
        return routerSession.access().databaseId();
    }

    /** See {@link RequestSession#delivery}. */
    CompletionStage<Boolean> delivery() {
        return routerSession.delivery();
    }

    /** See {@link RequestSession#watchForReset}. */
    CompletionStage<Boolean> watchForReset() {
        return routerSession.watchForReset();
    }

    TopicAdmin admin() {
        return new TopicAdmin(session, node.router().counters().audit(), routerSession.auditAddress());
    }

    TopicLookup lookup() {
        return new TopicLookup(session);
    }

    RecordEncoding encoding() {
        return RecordEncoding.of(request.headers());
    }

    JsonInput body() {
        return JsonInput.parse(request.body());
    }

    /** A decoded parameter of the query. */
    Optional<String> query(String name) {
        try {
            return RestLogin.parameter(request.rawQuery(), name).map(QueryStringDecoder::decodeComponent);
        } catch (IllegalArgumentException _) {
            throw HttpException.badRequest("the parameter '" + name + "' has a malformed escape");
        }
    }

    /** Returns topics by name. Throws unless all exist, and the user has a right to each. */
    Map<String, Topic> requireTopics(Stream<String> names, Predicate<String> isAllowed) {
        List<Topic.Ref> wanted = names.distinct().map(Topic.Ref::of).toList();
        for (Topic.Ref topic : wanted) {
            if (!Topic.isValidName(topic.name())) {
                throw Topic.invalidName();
            }
            if (!isAllowed.test(topic.name())) {
                throw Errors.TOPIC_AUTHORIZATION_FAILED.exception(
                        "the user may not do this with topic " + topic.name());
            }
        }
        Confirmed<ReadTopics.Result> found = lookup().find(wanted);
        Map<String, Topic> topics =
                found.result().topics().stream().collect(Collectors.toMap(Topic::name, topic -> topic));
        for (Topic.Ref topic : wanted) {
            if (!topics.containsKey(topic.name())) {
                throw found.confirmationError()
                        .<RuntimeException>map(ApiError::exception)
                        .orElseGet(topic::unknown);
            }
        }
        return topics;
    }

    /** The same for partitions. */
    void requirePartitions(List<TopicPartition> partitions, Predicate<String> isAllowed) {
        Map<String, Topic> topics = requireTopics(partitions.stream().map(TopicPartition::topic), isAllowed);
        if (partitions.stream()
                .anyMatch(each -> each.partition()
                        >= Objects.requireNonNull(topics.get(each.topic())).partitions())) {
            // Only the latest state can say that a topic has not grown.
            session.readLinearizable(ReadTopics.named(List.copyOf(topics.keySet())))
                    .topics()
                    .forEach(topic -> topics.put(topic.name(), topic));
        }
        for (TopicPartition each : partitions) {
            if (each.partition()
                    >= Objects.requireNonNull(topics.get(each.topic())).partitions()) {
                throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception(
                        "topic " + each.topic() + " has no partition " + each.partition());
            }
        }
    }

    /** See {@link FetchMemory}. It grants all that is wanted, or throws. */
    int reserve(int wantedBytes) {
        if (!memory.tryReserveAll((long) wantedBytes * COPIES)) {
            throw noMemory();
        }
        return wantedBytes;
    }

    /** Reserves for one decoded record, its JSON and the copy of that, or throws. */
    void reserveRecord(int bytes) {
        if (!memory.tryAdd(2L * COPIES * bytes)) {
            throw noMemory();
        }
    }

    private static HttpException noMemory() {
        return new HttpException(
                HttpResponseStatus.TOO_MANY_REQUESTS,
                "too many responses with records are being prepared on this node");
    }

    /** Replaces the reservation by one for bytes that are already in memory. */
    void holdMemory(long bytes) {
        var _ = memory.resize(bytes);
    }

    /** Ends the current and all later waits, because the client is gone or the node is stopping. */
    void endWaits() {
        waitsEnded.countDown();
        session.endWaits();
    }

    boolean mayWait() {
        return waitsEnded.getCount() > 0;
    }

    void pause(long millis) {
        try {
            var _ = waitsEnded.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            endWaits();
        }
    }
}
