// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.inspect;

import static io.meridian.engine.family.queue.TestQueue.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.queue.Publish;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.inspect.Filter.Field;
import io.meridian.engine.queue.inspect.MessageOperations.CancelMessages;
import io.meridian.engine.queue.inspect.MessageOperations.ExpediteMessage;
import io.meridian.engine.queue.inspect.MessageOperations.ReadMessage;
import io.meridian.engine.queue.model.FlowControl;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Origin;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.model.Redacted;
import io.meridian.engine.queue.model.Target;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SearchTest {
    private final TestQueue queue = new TestQueue();
    private int reads;

    private Slice read(Filter filter, Cursor cursor, int count) {
        reads++;
        return queue.run(new SearchMessages(filter, cursor, count, Long.MAX_VALUE, Integer.MAX_VALUE));
    }

    private List<Match> readAll(Filter filter, Cursor start, int count) {
        List<Match> matches = new ArrayList<>();
        reads = 0;
        for (Optional<Cursor> rest = Optional.of(start); rest.isPresent(); ) {
            Slice slice = read(filter, rest.get(), count);
            matches.addAll(slice.matches());
            rest = slice.rest();
        }
        return matches;
    }

    /** The bodies of all matches, which must be the same in both orders. */
    private List<String> find(Listing listing, Filter filter, int count) {
        List<Match> latestFirst = readAll(filter, Cursor.start(listing, false), count);
        List<Match> matches = readAll(filter, Cursor.start(listing, true), count);
        assertThat(latestFirst.reversed()).isEqualTo(matches);
        return bodiesOf(matches);
    }

    private static List<String> bodiesOf(List<Match> matches) {
        return matches.stream()
                .map(match -> match.stored().spec().body().toString())
                .toList();
    }

    private static Filter where(Field field, String... values) {
        return Filter.ALL.and(field, List.of(values));
    }

    private Receipt fail(String body, int status) {
        MessageSpec spec = spec(body);
        Receipt receipt = queue.publish(spec.withTarget(spec.target().withRetries(0, "")));
        queue.respond(queue.claim().getFirst(), status);
        return receipt;
    }

    private void publishMany(int count) {
        for (int half = 0; half < 2; half++) {
            var _ = queue.run(new Publish(Collections.nCopies(count / 2, Publication.of(spec("other")))));
        }
    }

    @Test
    void eachFieldSelectsItsMessages() {
        queue.publish(spec("plain"));
        queue.publish(MessageSpec.of(Target.of("https://Api.example.com:8443/a/b?c=/d"), Bytes.of("rich"))
                .withOrigin(new Origin("192.0.2.1", "group", "", "schedule", 0))
                .withQueue("queue")
                .withLabels(List.of("x", "y"))
                .withFlowControl(Optional.of(new FlowControl("key", 1, 0, 0))));
        queue.publish(MessageSpec.of(Target.of("https://example.com?x"), Bytes.of("root")));

        for (Filter filter : List.of(
                where(Field.URL, "https://Api.example.com:8443/a/b?c=/d"),
                where(Field.HOST, "api.example.com"),
                where(Field.HOST, "api.example.com:8443"),
                where(Field.PATH, "/a/b"),
                where(Field.GROUP, "group"),
                where(Field.QUEUE, "queue"),
                where(Field.SCHEDULE, "schedule"),
                where(Field.LABEL, "none", "y"),
                where(Field.FLOW_CONTROL_KEY, "key"),
                where(Field.CALLER_IP, "192.0.2.1"))) {
            assertThat(find(Listing.MESSAGES, filter, 1)).as("%s", filter).containsExactly("rich");
            assertThat(find(Listing.EVENTS, filter.and(Field.PATH, List.of("/hook")), 1))
                    .isEmpty();
        }
        assertThat(find(Listing.MESSAGES, where(Field.PATH, "/"), 1)).containsExactly("root");
        assertThat(find(Listing.MESSAGES, where(Field.MESSAGE_ID), 1)).isEmpty();
    }

    @Test
    void sparseFilterTakesSeveralBoundedReadsWhileIdsAndTimesTakeOne() {
        publishMany(1_500);
        queue.redis.pass(1);
        long millis = queue.redis.nowMillis();
        Receipt wanted = queue.publish(spec("wanted").withLabels(List.of("rare")));
        queue.redis.pass(1);
        publishMany(1_500);

        for (Listing listing : List.of(Listing.MESSAGES, Listing.EVENTS)) {
            assertThat(find(listing, where(Field.LABEL, "rare"), 10)).containsExactly("wanted");
            assertThat(reads).isEqualTo(4);
            assertThat(find(listing, where(Field.MESSAGE_ID, wanted.messageId(), "msg_unknown"), 10))
                    .containsExactly("wanted");
            assertThat(reads).isOne();
            assertThat(find(listing, Filter.ALL.between(millis, millis), 10)).containsExactly("wanted");
            assertThat(reads).isOne();
        }
    }

    @Test
    void idsOfManyMessagesAreFoundInTheLogInBoundedReads() {
        publishMany(1_300);
        List<String> ids = readAll(Filter.ALL, Cursor.start(Listing.MESSAGES, true), 1_000).stream()
                .skip(1)
                .map(match -> match.message().id())
                .toList();

        assertThat(find(Listing.EVENTS, Filter.ALL.and(Field.MESSAGE_ID, ids), 1_000))
                .hasSize(1_299);
    }

    @Test
    void searchCoversOnlyWhatExistedWhenItBegan() {
        fail("a", 500);
        fail("b", 500);
        Cursor letters = read(Filter.ALL, Cursor.start(Listing.DEAD_LETTERS, true), 1)
                .rest()
                .orElseThrow();
        Cursor events =
                read(Filter.ALL, Cursor.start(Listing.EVENTS, true), 4).rest().orElseThrow();
        fail("c", 500);

        assertThat(bodiesOf(readAll(Filter.ALL, letters, 1))).containsExactly("b");
        assertThat(bodiesOf(readAll(Filter.ALL, events, 1))).containsExactly("b", "b", "b", "b");
    }

    @Test
    void deadLettersAreFoundByIdStatusAndTime() {
        fail("a", 500);
        queue.redis.pass(1);
        Receipt second = fail("b", 404);
        long millis = queue.redis.nowMillis();
        queue.redis.pass(1);
        fail("c", 500);
        String id = queue.run(new ReadMessage(second.messageId(), 0))
                .flatMap(Match::letter)
                .orElseThrow()
                .id();

        for (Filter filter : List.of(
                where(Field.DEAD_LETTER_ID, id, id, "1-1", "nonsense"),
                where(Field.MESSAGE_ID, second.messageId()),
                where(Field.RESPONSE_STATUS, "404"),
                Filter.ALL.between(millis, millis))) {
            assertThat(find(Listing.DEAD_LETTERS, filter, 1)).as("%s", filter).containsExactly("b");
        }
        assertThat(find(Listing.EVENTS, where(Field.STATE, "FAILED"), 2)).containsExactly("a", "b", "c");
        assertThat(find(Listing.MESSAGES, Filter.ALL, 1)).isEmpty();
    }

    @Test
    void sliceEndsAtItsByteLimit() {
        for (int i = 0; i < 3; i++) {
            queue.publish(spec("x".repeat(1_000)));
        }
        Cursor start = Cursor.start(Listing.MESSAGES, true);
        Slice whole = queue.run(new SearchMessages(Filter.ALL, start, 10, 1_500, Integer.MAX_VALUE));

        assertThat(whole.matches()).hasSize(2);
        assertThat(whole.isFull()).isTrue();
        assertThat(bodiesOf(queue.run(new SearchMessages(Filter.ALL, start, 10, 1_500, 2))
                        .matches()))
                .containsExactly("xx", "xx", "xx");
    }

    @Test
    void redactedBodyIsNeverShortenedToAPrefix() {
        Receipt receipt = queue.publish(spec("secret").withRedacted(Redacted.BODY));

        assertThat(bodiesOf(queue.run(new ReadMessage(receipt.messageId(), 1)).stream()
                        .toList()))
                .containsExactly("");
    }

    @Test
    void cancelEndsAMessageInEachStage() {
        Receipt active = queue.publish(spec("active").withQueue("q"));
        Delivery delivery = queue.claim().getFirst();
        Receipt queued = queue.publish(spec("queued").withQueue("q"));
        Receipt ready = queue.publish(spec("ready"));
        Receipt delayed = queue.publish(new Publication(spec("delayed"), 1_000, 0, Optional.empty()));
        assertThat(find(Listing.MESSAGES, where(Field.STAGE, "QUEUED", "DELAYED"), 9))
                .containsExactly("queued", "delayed");
        List<String> ids = Stream.of(active, queued, ready, delayed, ready)
                .map(Receipt::messageId)
                .toList();

        assertThat(queue.run(new CancelMessages(ids))).isEqualTo(4);
        assertThat(queue.run(new CancelMessages(ids))).isZero();
        queue.respond(delivery, 500);
        queue.redis.pass(1_000);
        assertThat(queue.claim()).isEmpty();
        assertThat(queue.run(new ReadOverview()).totals().unfinished()).isZero();
        assertThat(queue.run(new ReadOverview()).days().getFirst().counts().canceled())
                .isEqualTo(4);
        assertThat(queue.state().fifoQueues().find("q").orElseThrow().lag()).isZero();
    }

    @Test
    void onlyAWaitingMessageCanBeExpedited() {
        String id = queue.publish(new Publication(spec("a"), 60_000, 0, Optional.empty()))
                .messageId();
        var _ = queue.run(new ExpediteMessage(id));
        Delivery first = queue.claim().getFirst();
        assertThatThrownBy(() -> queue.run(new ExpediteMessage(id))).hasMessageStartingWith("NOTFOUND");
        queue.respond(first, 500);
        var _ = queue.run(new ExpediteMessage(id));

        assertThat(queue.claim().getFirst().retried()).isOne();
    }
}
