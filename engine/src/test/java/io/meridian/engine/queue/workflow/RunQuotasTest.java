// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import static io.meridian.engine.queue.workflow.TestRuns.listOf;
import static io.meridian.engine.queue.workflow.TestRuns.options;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Runs in a database that is at the limit of its memory or of its daily messages. */
class RunQuotasTest {
    private static final String LARGE = "x".repeat(100_000);

    private final TestRuns runs = new TestRuns();
    private final TestQueue queue = runs.queue;

    private void overdraw() {
        queue.redis.precedeWrites(new Section.Budget(0), new Section.Overdrawn(0));
    }

    private void freeMemory() {
        queue.redis.precedeWrites();
        queue.redis.pass(120_000);
    }

    /** Returns the child's delivery. */
    private Delivery invoke(String parent, String child) {
        Delivery first = runs.begin(parent);
        runs.invoke(parent, 1, child);
        runs.succeed(first);
        return runs.next();
    }

    @Test
    void overdrawnDatabaseAcceptsOnlyASmallResult() {
        var _ = runs.begin("a");
        overdraw();

        assertThatThrownBy(() -> runs.finish("a", LARGE)).hasMessageStartingWith("OOM");
        assertThat(runs.finish("a", "small")).isTrue();
    }

    @Test
    void largeResultOfAChildWaitsForMemoryUnlessItsParentEnds() {
        List<Delivery> children = List.of(invoke("parent", "child"), invoke("canceled", "orphan"));
        runs.finish("child", LARGE);
        runs.finish("orphan", LARGE);
        overdraw();
        children.forEach(runs::succeed);
        assertThat(runs.drain()).isEmpty();
        assertThat(runs.view("parent").entries()).isOne();

        runs.cancel("canceled");
        queue.redis.pass(120_000);
        assertThat(runs.drain()).isEmpty();
        assertThat(queue.run(new RunQueries.ReadRun("orphan"))).isEmpty();

        freeMemory();
        Delivery last = runs.next();
        assertThat(listOf(last).getLast()).contains(LARGE);
        runs.finish("parent", "");
        runs.succeed(last);
        runs.assertExpiresCompletely();
    }

    @Test
    void largeResponseToACallFailsInAnOverdrawnDatabase() {
        Delivery first = runs.begin("a");
        runs.call("a", 1, 0);
        runs.succeed(first);
        Delivery call = runs.next();
        overdraw();

        queue.respond(call, new DestinationResponse(200, List.of(), Bytes.of(LARGE), ""));

        freeMemory();
        String report = runs.next().body().get().toString();
        assertThat(report.length()).isLessThan(DestinationResponse.EXCERPT_BYTES);
        assertThat(report).contains("\"status\":0");
    }

    @Test
    void headersOfARunAreSentWithEachMessageButStoredWithNone() {
        Header header = new Header("X-Large", "x".repeat(30_000));
        MessageSpec plain = options("");
        Delivery first = runs.begin("a", plain.withTarget(plain.target().withHeaders(List.of(header))));
        runs.plan("a", 1, 2);
        List<Delivery> sent = new ArrayList<>(runs.drain());
        runs.call("a", 1, 0);
        queue.respond(runs.next(), 200);
        sent.addAll(List.of(first, runs.next()));

        assertThat(sent).hasSize(4).allSatisfy(delivery -> {
            assertThat(delivery.headers().contains(header)).isTrue();
            assertThat(delivery.message().spec().target().headers().contains(header))
                    .isFalse();
        });
    }

    /** A run whose every message takes 4 KB, with 40 parallel steps that have been delivered. */
    private List<Delivery> planWithLongUrl(String id) {
        Target target = Target.of(TestRuns.URL + "x".repeat(4_000)).withRetries(0, "");
        Delivery first = runs.begin(id, options("").withTarget(target));
        runs.plan(id, 1, 40);
        runs.succeed(first);
        return runs.drain();
    }

    private void awaitInAllSteps(String id) {
        List<Delivery> plans = planWithLongUrl(id);
        for (int step = 1; step <= plans.size(); step++) {
            runs.await(id, step, "event", 60_000);
        }
        plans.forEach(runs::succeed);
    }

    @Test
    void stepsReserveWhatTheyCopyFromTheirRunUnlessThatIsSmall() {
        var _ = planWithLongUrl("long");
        var _ = runs.begin("short");
        queue.redis.precedeWrites(new Section.Budget(0));

        assertThatThrownBy(() -> runs.plan("long", 41, 40)).hasMessageStartingWith("OOM");
        runs.plan("long", 41, 2);
        runs.plan("short", 1, 500);
    }

    @Test
    void resumingReservesItsMessages() {
        queue.respond(planWithLongUrl("a").getFirst(), 500);
        queue.redis.precedeWrites(new Section.Budget(1_000));

        assertThatThrownBy(() -> runs.retry("a", true)).hasMessageStartingWith("OOM");
    }

    @Test
    void notifyingReservesTheCopiesOfItsData() {
        var _ = runs.begin("a");
        runs.plan("a", 1, 20);
        for (int step = 1; step <= 20; step++) {
            runs.await("a", step, "event", 60_000);
        }
        queue.redis.precedeWrites(new Section.Budget(0));

        assertThatThrownBy(() -> queue.run(new EventOperations.NotifyWaiters("event", Bytes.of(LARGE), 0)))
                .hasMessageStartingWith("OOM");
        assertThat(queue.run(new EventOperations.NotifyWaiters("event", Bytes.of("small"), 0))
                        .recipients())
                .hasSize(20);
    }

    @Test
    void timeoutsWaitForMemory() {
        awaitInAllSteps("a");
        overdraw();
        queue.redis.pass(60_000);
        assertThat(runs.drain()).isEmpty();
        assertThat(runs.view("a").entries()).isEqualTo(41);

        queue.redis.precedeWrites(new Section.Budget(0));
        queue.redis.pass(10_000);
        var _ = runs.drain();
        assertThat(runs.view("a").entries()).isBetween(42, 80);

        freeMemory();
        var _ = runs.drain();
        assertThat(runs.view("a").entries()).isEqualTo(81);
    }

    @Test
    void largeHeadersOfACallsResponseFailItInAnOverdrawnDatabase() {
        Delivery first = runs.begin("a");
        runs.call("a", 1, 0);
        runs.succeed(first);
        Delivery call = runs.next();
        overdraw();

        queue.respond(
                call,
                new DestinationResponse(200, List.of(new Header("X-Large", "x".repeat(30_000))), Bytes.EMPTY, ""));

        freeMemory();
        assertThat(runs.next().body().get().toString()).contains("\"status\":0").doesNotContain("X-Large");
    }

    @Test
    void runThatFailsInAnOverdrawnDatabaseKeepsAMarkedExcerpt() {
        Callback callback = new Callback(Target.of("https://example.com/failed"), 0);
        Delivery first = runs.begin("a", options("").withCallbacks(Optional.empty(), Optional.of(callback)));
        overdraw();

        queue.respond(first, new DestinationResponse(500, List.of(), Bytes.of("x".repeat(30_000)), ""));

        assertThat(runs.next().body().get().toString()).hasSizeLessThan(5_000).contains("\"bodyTruncated\":true");
    }

    @Test
    void deletedDeadRunIsFreedInAnOverdrawnDatabase() {
        Callback callback = new Callback(Target.of("https://example.com/failed"), 0);
        Delivery first = runs.begin("a", options(LARGE).withCallbacks(Optional.empty(), Optional.of(callback)));
        overdraw();
        queue.respond(first, 500);
        var _ = queue.run(new DeadRunOperations.DeleteDeadRuns(List.of(runs.deadLetterOf("a"))));

        queue.respond(runs.next(), 200);

        runs.assertExpiresCompletely();
    }

    @Test
    void runsThatHaveBegunContinueUpToTwiceTheDailyQuota() {
        queue.limits = queue.limits.withMessagesPerDay(2);
        var _ = runs.begin("a");
        runs.plan("a", 1, 1);
        assertThatThrownBy(() -> runs.trigger("b", options(""))).hasMessageStartingWith("THROTTLED");

        runs.plan("a", 2, 1);
        runs.invoke("a", 1, "child");

        assertThatThrownBy(() -> runs.invoke("a", 2, "other")).hasMessageStartingWith("THROTTLED");
        assertThatThrownBy(() -> runs.call("a", 2, 0)).hasMessageStartingWith("THROTTLED");
    }
}
