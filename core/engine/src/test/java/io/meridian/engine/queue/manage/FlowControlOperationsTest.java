// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.manage;

import static io.meridian.engine.family.queue.TestQueue.bodies;
import static io.meridian.engine.family.queue.TestQueue.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.queue.manage.FlowControlOperations.FlowControlPage;
import io.meridian.engine.queue.manage.FlowControlOperations.ListFlowControls;
import io.meridian.engine.queue.manage.FlowControlOperations.PinFlowControl;
import io.meridian.engine.queue.manage.FlowControlOperations.ReadFlowControl;
import io.meridian.engine.queue.manage.FlowControlOperations.ResetFlowControlRate;
import io.meridian.engine.queue.manage.FlowControlOperations.SetFlowControlPaused;
import io.meridian.engine.queue.manage.FlowControlOperations.UnpinFlowControl;
import io.meridian.engine.queue.model.FlowControl;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FlowControlOperationsTest {
    private final TestQueue queue = new TestQueue();

    private void publish(String body, String key, int parallelism, int rate) {
        queue.publish(spec(body).withFlowControl(Optional.of(new FlowControl(key, parallelism, rate, 60_000))));
    }

    @Test
    void pausedKeyHoldsItsRetriesAndDoesNotExpire() {
        publish("a", "key", 1, 0);
        queue.respond(queue.claim().getFirst(), 500);
        queue.run(new SetFlowControlPaused("key", true));
        queue.redis.pass(TimeUnit.DAYS.toMillis(3));
        assertThat(queue.claim()).isEmpty();
        assertThat(queue.run(new ReadFlowControl("key")).waiting()).isOne();

        queue.run(new SetFlowControlPaused("key", false));
        assertThat(bodies(queue.claim())).containsExactly("a");
    }

    @Test
    void pinnedLimitIgnoresMessagesUntilItIsUnpinned() {
        publish("a", "key", 1, 10);
        queue.run(new PinFlowControl("key", 2, 0, 0));
        publish("b", "key", 5, 20);
        publish("c", "key", 5, 20);
        assertThat(bodies(queue.claim())).containsExactly("a", "b");

        assertThat(queue.run(new UnpinFlowControl("key", true, false)).limits())
                .isEqualTo(new FlowControl("key", 2, 20, 60_000));
        publish("d", "key", 5, 20);
        assertThat(bodies(queue.claim())).containsExactly("c", "d");
    }

    @Test
    void resetBeginsANewWindow() {
        List.of("a", "b", "c").forEach(body -> publish(body, "key", 0, 1));
        queue.respond(queue.claim().getFirst(), 200);
        queue.redis.pass(10_000);
        queue.run(new ResetFlowControlRate("key"));
        queue.respond(queue.claim().getFirst(), 200);

        queue.redis.pass(59_999);
        assertThat(queue.claim()).isEmpty();
        assertThat(queue.run(new ReadFlowControl("key")).window().count()).isOne();
        queue.redis.pass(1);
        assertThat(queue.run(new ReadFlowControl("key")).window().count()).isZero();
        assertThat(bodies(queue.claim())).containsExactly("c");
    }

    @Test
    void searchReadsABoundedNumberOfKeysAndNoHosts() {
        queue.publish(spec("to a host"));
        IntStream.range(1_000, 2_100).forEach(i -> publish("a", "k" + i, 1, 0));

        FlowControlPage first = queue.run(new ListFlowControls("", "2099"));
        assertThat(first.lanes()).isEmpty();
        FlowControlPage second = queue.run(new ListFlowControls(first.next(), ""));
        assertThat(second.lanes())
                .hasSize(100)
                .first()
                .extracting(lane -> lane.limits().key())
                .isEqualTo("k2000");
        assertThat(second.next()).isEmpty();
    }
}
