// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.leader;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import io.meridian.store.StoreCluster;
import io.meridian.store.common.ReplicaCounters;
import io.meridian.store.common.StoreTuning;
import io.meridian.store.propose.AdmissionQueueTest;
import io.meridian.store.propose.Batcher;
import io.meridian.store.propose.Linger;
import io.meridian.store.propose.Proposal;
import io.meridian.store.propose.Proposal.PendingBatch;
import io.meridian.store.transport.PeerTransport;
import io.meridian.time.NodeClock;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A voter that looks healthy but never manages to take over. */
@Timeout(60)
final class PreferredLeaderTest {
    private static final int ELECTION_MILLIS = 100;

    private final StoreTuning tuning =
            StoreTuning.of(2_000, StoreCluster.cadence(128L << 20)).withElectionTimeoutMillis(ELECTION_MILLIS);
    private final List<Long> tries = new CopyOnWriteArrayList<>();
    private final List<Object> asked = new CopyOnWriteArrayList<>();
    private final Batcher batcher = new Batcher(
            tuning,
            new ReplicaCounters(),
            new NoLog(),
            AdmissionQueueTest.of(tuning),
            new Linger(0),
            NodeClock.ofSystem());

    /** A log without writes. */
    private static final class NoLog implements Batcher.Log {
        @Override
        public boolean isDiskBehind() {
            return false;
        }

        @Override
        public boolean mustEvictFor(PendingBatch first) {
            return false;
        }

        @Override
        public void propose(Proposal proposal, long term) {
            throw new AssertionError("nothing is proposed");
        }

        @Override
        public boolean tryPropose(Proposal proposal, long term) {
            throw new AssertionError("nothing is proposed");
        }

        @Override
        public void inBackground(Runnable work) {
            work.run();
        }

        @Override
        public void runReads(List<PendingBatch> batches) {
            assertThat(batches).isEmpty();
        }

        @Override
        public void applied(Proposal proposal, boolean isLast) {}

        @Override
        public void schedule(long nanos, Runnable action) {}
    }

    /** During a transfer JRaft makes this node step down, and lead again if the other does not take over. */
    private Node node() {
        return (Node) Proxy.newProxyInstance(
                Node.class.getClassLoader(),
                new Class<?>[] {Node.class},
                (node, method, args) -> switch (method.getName()) {
                    case "getNodeState" -> State.STATE_TRANSFERRING;
                    case "transferLeadershipTo" -> {
                        tries.add(System.nanoTime());
                        asked.add(args[0]);
                        batcher.stopLeading("leadership is handed over");
                        yield Status.OK();
                    }
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    @Test
    @Tag("long")
    void theTransferIsRetriedWithExponentialBackoff() {
        LeaderTransfer transfer = new LeaderTransfer(
                "here/0",
                "a",
                tuning,
                batcher,
                this::node,
                () -> "",
                () -> Optional.of(new TransfereeSelector.Transferee("b", "which is preferred", false)),
                Optional::empty,
                PeerTransport::peerId,
                _ -> batcher.isLeading(),
                NodeClock.ofSystem());
        int awayTicks = 0;
        batcher.lead(1, null);
        while (tries.size() < 3) {
            transfer.tick();
            if (batcher.isLeading()) {
                awayTicks = 0;
            } else if (++awayTicks == 15) {
                batcher.lead(1, null);
            }
            LockSupport.parkNanos(10_000_000);
        }

        // The first backoff is 20 election timeouts.
        long pauseMillis = TimeUnit.NANOSECONDS.toMillis(tries.get(2) - tries.get(1));
        assertThat(pauseMillis).isGreaterThan(30 * ELECTION_MILLIS);
    }

    /** No transfer is due, and node c would be the best transferee. */
    private LeaderTransfer withBest(Supplier<String> leader) {
        return new LeaderTransfer(
                "here/0",
                "a",
                tuning,
                batcher,
                this::node,
                leader,
                Optional::empty,
                () -> Optional.of("c"),
                PeerTransport::peerId,
                _ -> true,
                NodeClock.ofSystem());
    }

    /** JRaft would choose any voter that has the log, even one with a full disk. */
    @Test
    void withoutANamedTransfereeTheBestVoterIsChosen() {
        LeaderTransfer transfer = withBest(() -> "");
        batcher.lead(1, null);
        transfer.tick();

        var _ = transfer.transferTo(Optional.empty(), Duration.ofMillis(1));

        assertThat(asked).containsExactly(PeerTransport.peerId("c"));
    }

    /** By then that voter may be down or far behind. */
    @Test
    void theBestTransfereeIsForgottenOnceAnotherNodeLeads() {
        AtomicReference<String> leader = new AtomicReference<>("a");
        LeaderTransfer transfer = withBest(leader::get);
        batcher.lead(1, null);
        transfer.tick();
        leader.set("b");
        transfer.tick();
        leader.set("a");

        var _ = transfer.transferTo(Optional.empty(), Duration.ofMillis(1));

        assertThat(asked).containsExactly(PeerId.ANY_PEER);
    }
}
