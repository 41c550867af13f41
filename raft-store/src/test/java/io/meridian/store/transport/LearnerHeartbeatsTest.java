// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import io.meridian.testkit.Await;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** The learner answers every heartbeat immediately. */
final class LearnerHeartbeatsTest {
    private static final long FOREVER_MILLIS = 3_600_000;

    private final List<Object> outcomes = new CopyOnWriteArrayList<>();
    private final LearnerHeartbeats heartbeats = new LearnerHeartbeats(this::answer, Runnable::run);
    private volatile boolean agrees = true;
    private volatile boolean isConnected = true;

    private void answer(AppendEntriesRequest heartbeat, InvokeCallback callback, long timeoutMillis)
            throws RemotingException {
        if (!isConnected) {
            throw new RemotingException("no stream");
        }
        callback.complete(
                AppendEntriesResponse.newBuilder().setTerm(1).setSuccess(agrees).build(), null);
    }

    @Test
    void aHeartbeatWithNothingNewIsDelayed() throws Exception {
        beat(7, 7, FOREVER_MILLIS);
        long began = System.nanoTime();

        beat(7, 7, 100);

        Await.until("it is answered", () -> outcomes.size() == 2);
        assertThat(System.nanoTime() - began).isGreaterThanOrEqualTo(80_000_000);
    }

    @Test
    void noHeartbeatIsDelayedIfItHasFeedOrTheLearnerLags() throws Exception {
        long[][] lastAndCommitted = {{7, 7}, {8, 7}, {8, 7}, {8, 8}, {8, 9}, {8, 9}, {9, 9}};

        for (long[] indexes : lastAndCommitted) {
            beat(indexes[0], indexes[1], FOREVER_MILLIS);
        }

        assertThat(outcomes).hasSize(lastAndCommitted.length);
    }

    @Test
    void noHeartbeatIsDelayedAfterOneThatTheLearnerRejected() throws Exception {
        agrees = false;

        beat(7, 7, FOREVER_MILLIS);
        beat(7, 7, FOREVER_MILLIS);

        assertThat(outcomes).hasSize(2);
    }

    @Test
    void entriesReleaseADelayedHeartbeatAndNoneIsDelayedUntilTheyAreAcknowledged() throws Exception {
        beat(7, 7, FOREVER_MILLIS);
        beat(7, 7, FOREVER_MILLIS);
        assertThat(outcomes).hasSize(1);

        heartbeats.sent(RelayPackerTest.request("x", 1, 1, 8, 1));
        beat(7, 7, FOREVER_MILLIS);

        assertThat(outcomes).hasSize(3);
    }

    @Test
    void aDelayedHeartbeatThatCannotBeSentFailsAndTheNextIsNotDelayed() throws Exception {
        beat(7, 7, FOREVER_MILLIS);
        isConnected = false;
        beat(7, 7, 1);
        Await.until("it has failed", () -> outcomes.getLast() instanceof RemotingException);
        isConnected = true;

        beat(7, 7, FOREVER_MILLIS);

        assertThat(outcomes).hasSize(3);
    }

    private void beat(long lastIndex, long committedIndex, long timeoutMillis) throws RemotingException {
        AppendEntriesRequest heartbeat = RelayPackerTest.request("x", 1, 1, lastIndex + 1, 0).toBuilder()
                .clearData()
                .setCommittedIndex(committedIndex)
                .build();
        heartbeats.send(heartbeat, (reply, error) -> outcomes.add(error == null ? reply : error), timeoutMillis);
    }
}
