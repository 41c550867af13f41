// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.EnsureTopic;
import io.meridian.engine.topic.ReadPartitions;
import io.meridian.engine.topic.model.Topic;
import io.meridian.kafka.api.KafkaApi;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.fetch.BatchFetcher;
import io.meridian.kafka.fetch.FetchOptions;
import io.meridian.kafka.fetch.FetchPosition;
import io.meridian.kafka.wire.RequestCounts;
import io.meridian.router.common.RouterErrors;
import io.meridian.testkit.Await;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/** What the port promises its handlers: the session, the order of responses, errors and bounded memory. */
class HandlersIT {
    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private final String topic = KafkaFixture.unique("handlers");

    private HandlerPort open(KafkaApi... apis) {
        return HandlerPort.open(kafka.cluster(), KafkaFixture.NODE, 60_000, apis);
    }

    private <T> CompletableFuture<T> inSession(Function<TopicSession, T> action) {
        return HandlerPort.inSession(kafka.cluster(), KafkaFixture.NODE, action);
    }

    static Append appendTo(String topic) {
        long now = System.currentTimeMillis();
        Bytes batch =
                new BatchBuilder(now).add(null, Bytes.of("value"), List.of()).build();
        return new Append(List.of(new Append.Batch(topic, 0, batch, true, now)));
    }

    static ReadPartitions startOf(String topic) {
        return new ReadPartitions(List.of(new ReadPartitions.Position(Topic.Ref.of(topic), 0, 0)));
    }

    @Test
    void submittedWritesAreAppliedInOrderAndSeenByTheNextRead() {
        inSession(session -> {
                    var _ = session.write(new EnsureTopic(topic, 1));
                    var appends = IntStream.range(0, 200)
                            .mapToObj(_ -> session.submit(appendTo(topic)))
                            .toList();
                    assertThat(session.read(startOf(topic)).getFirst().endOffset())
                            .isEqualTo(200);
                    assertThat(session.readLinearizable(startOf(topic))
                                    .getFirst()
                                    .endOffset())
                            .isEqualTo(200);
                    for (int i = 0; i < appends.size(); i++) {
                        assertThat(appends.get(i).join().getFirst().baseOffset())
                                .isEqualTo(i);
                    }
                    return true;
                })
                .join();
    }

    @Test
    void aWatchWakesOnlyForItsOwnTopic() {
        inSession(session -> {
                    long number = session.write(new EnsureTopic(topic, 1)).number();
                    var _ = session.write(new EnsureTopic(topic + "-other", 1));
                    try (TopicSession.Watch watch = session.watch(List.of(number))) {
                        var _ = session.write(appendTo(topic + "-other"));
                        assertThat(watch.await(20)).isFalse();
                        var _ = inSession(other -> other.write(appendTo(topic)));
                        assertThat(watch.await(60_000)).isTrue();
                    }
                    return true;
                })
                .join();
    }

    @Test
    void aRepeatedFetchWaitsAfterASingleQuery() {
        AtomicInteger queries = new AtomicInteger();
        List<FetchPosition> start = List.of(FetchPosition.of(topic, 0, 0));
        inSession(session -> {
                    var _ = session.write(new EnsureTopic(topic, 1));
                    TopicSession counting = (TopicSession) Proxy.newProxyInstance(
                            getClass().getClassLoader(), new Class<?>[] {TopicSession.class}, (_, method, args) -> {
                                if (method.getName().startsWith("read")) {
                                    queries.incrementAndGet();
                                }
                                return method.invoke(session, args);
                            });
                    BatchFetcher fetcher = new BatchFetcher(counting, bytes -> bytes);
                    // The first fetch must reach its wait, which a slow machine may not do in a short time.
                    for (int waitMillis = 20; session.lastWatched().isEmpty(); waitMillis *= 2) {
                        var _ = fetcher.fetch(start, new FetchOptions(waitMillis, 1, 1, false));
                    }
                    queries.set(0);
                    assertThat(fetcher.fetch(start, new FetchOptions(50, 1, 1, false))
                                    .getFirst()
                                    .batches()
                                    .isEmpty())
                            .isTrue();
                    assertThat(queries).hasValue(1);
                    return true;
                })
                .join();
    }

    @Test
    void aWatchEndsWhenItsClientCloses() {
        CompletableFuture<Boolean> woken = new CompletableFuture<>();
        try (HandlerPort port = open(HandlerPort.heartbeat(call -> {
            try (TopicSession.Watch watch = call.session().watch(List.of(Long.MAX_VALUE))) {
                woken.complete(watch.await(600_000));
            }
            return CompletableFuture.completedFuture(new HeartbeatResponseData());
        }))) {
            try (RawKafka raw = port.connect()) {
                var _ = raw.send(new HeartbeatRequestData(), 4);
            }
            assertThat(woken).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(false);
        }
    }

    @Test
    void responsesKeepTheOrderOfRequestsThatCompleteInReverse() {
        CompletableFuture<HeartbeatResponseData> slow = new CompletableFuture<>();
        AtomicInteger started = new AtomicInteger();
        try (HandlerPort port = open(HandlerPort.heartbeat(_ -> started.incrementAndGet() == 1
                        ? slow
                        : CompletableFuture.failedFuture(new CommandException(RouterErrors.LOOKUP_PENDING))));
                RawKafka raw = port.connect()) {
            List<RequestHeader> sent = IntStream.range(0, 3)
                    .mapToObj(_ -> raw.send(new HeartbeatRequestData(), 4))
                    .toList();
            Await.until("all have started", () -> started.get() == 3);
            slow.complete(new HeartbeatResponseData());
            assertThat(sent.stream()
                            .map(each -> Errors.forCode(raw.receive(each, HeartbeatResponseData.class)
                                    .errorCode())))
                    .containsExactly(Errors.NONE, Errors.COORDINATOR_NOT_AVAILABLE, Errors.COORDINATOR_NOT_AVAILABLE);
            assertThat(port.server().counts().responses())
                    .containsEntry(new RequestCounts.Outcome("Heartbeat", "COORDINATOR_NOT_AVAILABLE"), 2L);
        }
    }

    @Test
    void requestsWithoutResponsesAllRunAlthoughTheirClientHasClosed() {
        AtomicInteger started = new AtomicInteger();
        try (HandlerPort port = open(HandlerPort.heartbeat(call -> {
            started.incrementAndGet();
            call.omitResponse();
            return CompletableFuture.completedFuture(new HeartbeatResponseData());
        }))) {
            try (RawKafka raw = port.connect()) {
                IntStream.range(0, 200)
                        .forEach(_ -> raw.send(new HeartbeatRequestData().setGroupId("g".repeat(9_000)), 4));
            }
            Await.until(() -> "all have run: " + started, () -> started.get() == 200);
        }
    }

    @Test
    void aRequestWithTooManyElementsIsNotHandled() {
        MetadataRequestData request = new MetadataRequestData();
        IntStream.range(0, 600_000).forEach(_ -> request.topics().add(new MetadataRequestData.MetadataRequestTopic()));
        try (HandlerPort port = open(KafkaApi.of(
                        ApiKeys.METADATA, 0, 12, MetadataRequestData.class, (_, _) -> new MetadataResponseData()));
                RawKafka raw = port.connect()) {
            var _ = raw.send(request, 1);
            assertThat(raw.isClosedByBroker()).isTrue();
            Await.until("the budget is free", () -> port.server().heldBytes() == 0);
        }
    }

    @Test
    void aClientThatDoesNotReadHoldsOneLargeResponse() {
        AtomicInteger started = new AtomicInteger();
        byte[] large = new byte[HandlerPort.BUDGET_BYTES / 2];
        try (HandlerPort port = open(KafkaApi.of(ApiKeys.SYNC_GROUP, 0, 5, SyncGroupRequestData.class, (_, _) -> {
            started.incrementAndGet();
            return new SyncGroupResponseData().setAssignment(large);
        }))) {
            try (RawKafka raw = port.connect()) {
                List<RequestHeader> sent = IntStream.range(0, 6)
                        .mapToObj(_ -> raw.send(new SyncGroupRequestData(), 3))
                        .toList();
                Await.until("a response is waiting", () -> port.server().heldBytes() > 0);
                for (int i = 0; i < 4; i++) {
                    // The socket's buffers may take one more.
                    assertThat(started.get()).isLessThanOrEqualTo(i + 2);
                    assertThat(raw.receive(sent.get(i), SyncGroupResponseData.class)
                                    .assignment())
                            .hasSameSizeAs(large);
                }
            }
            Await.until("the budget is free", () -> port.server().heldBytes() == 0);
        }
    }

    @Test
    void anIdleConnectionIsClosed() {
        try (HandlerPort port = HandlerPort.open(kafka.cluster(), KafkaFixture.NODE, 50);
                RawKafka raw = port.connect()) {
            assertThat(raw.isClosedByBroker()).isTrue();
        }
    }

    @Test
    @Tag("long")
    void aSlowReaderGetsItsResponseAndOneThatStopsIsClosed() throws Exception {
        int size = HandlerPort.BUDGET_BYTES / 2;
        KafkaApi large = KafkaApi.of(
                ApiKeys.SYNC_GROUP,
                0,
                5,
                SyncGroupRequestData.class,
                (_, _) -> new SyncGroupResponseData().setAssignment(new byte[size]));
        try (HandlerPort port = open(large);
                HandlerPort other = open(large);
                RawKafka slow = port.connect();
                RawKafka stopped = other.connect()) {
            var _ = slow.send(new SyncGroupRequestData(), 3);
            var _ = stopped.send(new SyncGroupRequestData(), 3);

            // 40 KB/s for 35 s. The socket's buffers hold much more than that.
            int read = 0;
            for (int i = 0; i < 70; i++) {
                read += slow.receiveBytes(20_000).length;
                Thread.sleep(500);
            }

            assertThat(read + slow.receiveBytes(size - read).length).isEqualTo(size);
            Await.until("the unread response is dropped", () -> other.server().heldBytes() == 0);
            assertThat(stopped.receiveBytes(size).length).isLessThan(size);
        }
    }

    @Test
    void anOversizedRequestIsLoggedWithTheLimit() {
        Logger logger = (Logger) LoggerFactory.getLogger("io.meridian.kafka.wire.KafkaConnection");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try (HandlerPort port = HandlerPort.open(kafka.cluster(), KafkaFixture.NODE, 60_000);
                RawKafka raw = port.connect()) {
            raw.sendBytes(new byte[] {1, 0, 0, 0});

            assertThat(raw.isClosedByBroker()).isTrue();
            assertThat(log.list)
                    .singleElement()
                    .asString()
                    .contains(
                            "client 127.0.0.1: a request has 16777216 bytes, and the limit is 10485760",
                            "limits.request-bytes");
        } finally {
            logger.detachAppender(log);
        }
    }
}
