// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.router.Router;
import io.meridian.router.RouterSession;
import io.meridian.router.Routers;
import io.meridian.router.common.Frontend;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.ManualTime;
import io.meridian.router.testing.SilentConnection;
import io.meridian.router.testing.SingleNode;
import io.meridian.router.testing.Topologies;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A subscriber's database has moved from us/0 to eu/0, and the local replica of us/0 is one entry short of the fence.
 */
final class MovedSubscribersTest {
    private static final long REQUEST_MILLIS = 600;

    private final ManualTime time = new ManualTime();
    private final EngineReplica source = new EngineReplica("us/0", "here", time.loop());
    private final EngineReplica target = new EngineReplica("eu/0", "here", time.loop());
    private final Router router = Routers.of(
            new Router.Settings("here", REQUEST_MILLIS, 50, 1024, 1 << 20, NodeBudget.ofHeap(1 << 28)),
            Topologies.of("us here", "eu there"),
            Map.of("us/0", source, "eu/0", target),
            SingleNode.noPeers(),
            time,
            new AtomicLong(1)::getAndIncrement,
            SingleNode.credentials(Optional.of("main")));
    private boolean isDisconnected;

    @BeforeEach
    void subscribeAndMove() {
        RouterSession session = router.loopContext(time.loop()).open(Frontend.RESP, new SilentConnection() {
            @Override
            public void kill() {
                isDisconnected = true;
            }
        });
        assertThat(session.execute(Args.of("SUBSCRIBE", "other"), _ -> {})).isTrue();
        time.settle();
        Layout layout = Layout.first("us/0")
                .moved(Bytes.EMPTY, "eu/0")
                .with(new Layout.Fence("us/0", EngineReplica.INCARNATION, source.appliedIndex() + 1, 0))
                .with(new Layout.Fence("eu/0", EngineReplica.INCARNATION, target.appliedIndex(), 0));
        target.setOwnership(new KeyOwnership("eu/0", layout, layout, KeyOwnership.Stage.SETTLED, 1, 0));
        tick();
        tick();
        assertThat(router.layouts().now(0)).isEqualTo(layout);
        assertThat(isDisconnected).isFalse();
    }

    @Test
    void gapAfterTheFenceDoesNotAffectTheSubscriber() {
        source.applyOne();
        tick();
        tick();

        source.reportGap();
        time.settle();

        assertThat(isDisconnected).isFalse();
    }

    /** As in a snapshot install, the replica publishes its index first, and reports the gap afterwards. */
    @Test
    void gapThatIncludesTheFenceDisconnectsTheSubscriber() {
        source.applyOne();
        tick();

        source.reportGap();
        time.settle();

        assertThat(isDisconnected).isTrue();
    }

    @Test
    void timeoutWaitingForTheFenceDisconnectsTheSubscriber() {
        target.applyOne();
        time.settle();
        assertThat(isDisconnected).isFalse();

        source.timeOutWaits(REQUEST_MILLIS);
        time.settle();

        assertThat(isDisconnected).isTrue();
    }

    private void tick() {
        time.settle();
        router.tick();
        time.settle();
    }
}
