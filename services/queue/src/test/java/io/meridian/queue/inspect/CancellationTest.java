// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.inspect;

import static io.meridian.engine.family.queue.TestQueue.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.CommandException;
import io.meridian.engine.family.queue.Publish;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.inspect.Filter;
import io.meridian.engine.queue.model.Progress;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.model.SigningKeys;
import io.meridian.http.Request;
import io.meridian.queue.api.QueueCall;
import io.meridian.time.NodeClock;
import java.util.Collections;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

class CancellationTest {
    private final TestQueue queue = new TestQueue();
    private String progress = "";

    /** A call that first tells a fault the number of each operation, from 1. */
    private QueueCall callWith(IntConsumer fault) {
        return new QueueCall() {
            private int operations;

            @Override
            public <R> R run(QueueOperation<R> operation) {
                fault.accept(++operations);
                return queue.run(operation);
            }

            @Override
            public void noteProgress(String done) {
                progress = done;
            }

            @Override
            public void releaseResults() {}

            @Override
            public Request request() {
                throw new UnsupportedOperationException();
            }

            @Override
            public boolean mayWrite() {
                return true;
            }

            @Override
            public NodeClock clock() {
                return NodeClock.ofSystem();
            }

            @Override
            public QueueLimits limits() {
                return queue.limits;
            }

            @Override
            public String callerIp() {
                return "";
            }

            @Override
            public Optional<String> refusalOf(String url) {
                return Optional.empty();
            }

            @Override
            public SigningKeys initialSigningKeys() {
                throw new UnsupportedOperationException();
            }

            @Override
            public long nowMillis() {
                return queue.redis.nowMillis();
            }
        };
    }

    private QueueCall callThatFailsAt(int failing, String error) {
        return callWith(operation -> {
            if (operation == failing) {
                throw new CommandException(error);
            }
        });
    }

    private void publish(int count) {
        var _ = queue.run(new Publish(Collections.nCopies(count, Publication.of(spec("a")))));
    }

    @Test
    void messagesThatArriveMeanwhileAreKept() {
        publish(1_000);
        publish(100);

        assertThat(Cancellation.matching(callWith(operation -> publish(operation == 1 ? 0 : 1)), Filter.ALL))
                .isEqualTo(1_100);
        assertThat(queue.state().totals().current().unfinished()).isPositive();
    }

    @Test
    void failedStepLeavesTheCountOfTheEarlierOnesAndTheOldestMessages() {
        Receipt oldest = queue.publish(spec("oldest"));
        publish(300);

        assertThatThrownBy(() -> Cancellation.matching(callThatFailsAt(3, "CLUSTERDOWN no leader"), Filter.ALL))
                .hasMessage("CLUSTERDOWN no leader");
        assertThat(progress).isEqualTo("250 messages were canceled before this error");
        assertThat(queue.stageOf(oldest)).isEqualTo(Progress.Stage.READY);
    }

    @Test
    void onlyALaterStepWaitsForABusyDatabase() {
        publish(1);

        assertThatThrownBy(() -> Cancellation.matching(callThatFailsAt(1, "BUSY now"), Filter.ALL))
                .hasMessage("BUSY now");
        assertThat(Cancellation.matching(callThatFailsAt(2, "BUSY now"), Filter.ALL))
                .isOne();
    }
}
