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
import io.meridian.engine.queue.workflow.model.Ending;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Runs in a database that is at the limit of its memory or of its daily messages. */
class RunQuotasTest {
    private static final String LARGE = "x".repeat(100_000);

    private final TestRuns runs = new TestRuns();
    private final TestQueue queue = runs.queue;

    private void overdraw() {
        queue.redis.precedeWrites(new Section.Budget(0), new Section.Overdrawn(0));
    }

    /** Lets the queue grow by this much before its database is overdrawn. */
    private void leaveHeadroom(long bytes) {
        long used = queue.redis.state().databases().hiddenBytes(0);
        queue.redis.precedeWrites(new Section.HiddenLimit(0, used + bytes));
    }

    private void passWithoutDeliveries(int minutes) {
        for (int i = 0; i < minutes; i++) {
            queue.redis.pass(TimeUnit.MINUTES.toMillis(1));
            assertThat(runs.drain()).isEmpty();
        }
    }

    private void assertFailsAfterAnHour(String... ids) {
        assertThat(runs.drain()).isEmpty();
        passWithoutDeliveries(59);
        assertThat(ids).allSatisfy(id -> assertThat(runs.view(id).ending()).isEmpty());

        passWithoutDeliveries(3);
        assertThat(ids).allSatisfy(id -> {
            assertThat(runs.view(id).ending().map(Ending::outcome)).contains(Ending.Outcome.FAILED);
            assertThat(runs.view(id).failure().orElseThrow().response().error()).contains("waited an hour for memory");
        });
    }

    private static void assertLacksHeadroom(ThrowingCallable write) {
        assertThatThrownBy(write).hasMessageStartingWith("OOM").hasMessageContaining("25 % above its memory limit");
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
    void stepThatWouldOverdrawIsRefusedUntilItsRunFails() {
        Delivery first = runs.begin("a");
        leaveHeadroom(150_000);
        runs.result("a", 1, LARGE);
        runs.succeed(first);
        Delivery second = runs.next();

        assertLacksHeadroom(() -> runs.result("a", 2, LARGE));

        queue.respond(second, 500);
        assertThat(runs.view("a").entries()).isEqualTo(2);
        assertThat(runs.view("a").failure()).isPresent();
    }

    @Test
    void batchOfSmallStepsThatWouldOverdrawIsRefused() {
        var _ = runs.begin("a");
        leaveHeadroom(50_000);

        assertLacksHeadroom(() -> runs.plan("a", 1, 500));
        runs.plan("a", 1, 2);
    }

    @Test
    void payloadThatWouldOverdrawIsRefused() {
        queue.respond(runs.begin("dead", options(LARGE)), 500);
        leaveHeadroom(50_000);

        assertLacksHeadroom(() -> runs.trigger("a", options(LARGE)));
        assertLacksHeadroom(() -> runs.retry("dead", false));
        assertThat(runs.begin("a")).isNotNull();
    }

    @Test
    void resultThatWouldOverdrawIsRefused() {
        var _ = runs.begin("a");
        leaveHeadroom(50_000);

        assertLacksHeadroom(() -> runs.finish("a", LARGE));
        leaveHeadroom(0);
        assertThat(runs.finish("a", "small")).isTrue();
    }

    @Test
    void eventThatWouldOverdrawIsRefused() {
        var _ = runs.begin("a");
        runs.await("a", 1, "event", 60_000);
        leaveHeadroom(50_000);
        Bytes large = Bytes.of(LARGE);

        assertLacksHeadroom(() -> queue.run(new EventOperations.NotifyWaiters("event", large, 0)));
        assertLacksHeadroom(() -> queue.run(new EventOperations.NotifyRun("a", "event", large)));
        assertLacksHeadroom(() -> queue.run(new EventOperations.NotifyRun("a", "later", large)));
        assertThat(queue.run(new EventOperations.ListWaiters("event"))).hasSize(1);
    }

    @Test
    void responseToACallThatWouldOverdrawFailsTheAttempt() {
        Delivery first = runs.begin("a");
        runs.call("a", 1, 0);
        runs.succeed(first);
        Delivery call = runs.next();
        // Enough for the body, but not for its base64.
        leaveHeadroom(125_000);

        queue.respond(call, new DestinationResponse(200, List.of(), Bytes.of(LARGE), ""));

        assertThat(runs.next().body().get().length()).isLessThan(DestinationResponse.EXCERPT_BYTES);
    }

    @Test
    void responseThatFailsARunIsCutIfItWouldOverdraw() {
        Delivery first = runs.begin("a");
        leaveHeadroom(50_000);

        queue.respond(first, new DestinationResponse(500, List.of(), Bytes.of(LARGE), ""));

        assertThat(runs.view("a").failure().orElseThrow().response().body().length())
                .isEqualTo(DestinationResponse.EXCERPT_BYTES);
    }

    @Test
    void parentFailsWhenItsChildsResultHasWaitedAnHour() {
        Delivery child = invoke("parent", "child");
        leaveHeadroom(150_000);
        runs.finish("child", LARGE);
        runs.succeed(child);

        assertFailsAfterAnHour("parent");

        freeMemory();
        String resumed = runs.retry("parent", true);
        queue.redis.pass(60_001);
        Delivery withResult = runs.next();
        assertThat(TestRuns.listOf(withResult).getLast()).contains(LARGE);
        runs.finish(resumed, "");
        runs.succeed(withResult);
        runs.assertExpiresCompletely();
    }

    @Test
    void runFailsWhenItsDeliveryHasWaitedAnHourAndCanBeResumed() {
        runs.trigger("a", options(""));
        overdraw();

        assertFailsAfterAnHour("a");

        freeMemory();
        String resumed = runs.retry("a", true);
        Delivery delivery = runs.next();
        runs.finish(resumed, "");
        runs.succeed(delivery);
        runs.assertExpiresCompletely();
    }

    @Test
    void runsFailWhenTheirTimeoutsHaveWaitedAnHour() {
        for (String id : List.of("a", "b")) {
            Delivery first = runs.begin(id);
            runs.await(id, 1, "event", 1_000);
            runs.succeed(first);
        }
        overdraw();
        queue.redis.pass(1_000);

        assertFailsAfterAnHour("a", "b");
        runs.assertExpiresCompletely();
    }

    @Test
    void deliveryRestartsTheHour() {
        runs.trigger("a", options(""));
        overdraw();
        passWithoutDeliveries(50);
        freeMemory();
        Delivery first = runs.next();
        runs.result("a", 1, "");
        overdraw();
        runs.succeed(first);

        assertFailsAfterAnHour("a");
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
