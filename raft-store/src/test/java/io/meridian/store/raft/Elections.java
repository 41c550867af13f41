// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Spares a test cluster the election timeouts that its start and its close would wait for. The timeout itself can then
 * be long enough for a leader to survive a busy machine.
 */
public final class Elections implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(50);

    private volatile boolean isClosed;

    private Elections(Runnable step) {
        var _ = Thread.ofPlatform().daemon().name("test-elections").start(() -> {
            while (!isClosed) {
                step.run();
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        });
    }

    /** Until closed, the first voter of each group without a leader campaigns, if it is on one of these nodes. */
    public static Elections campaignEarly(Collection<String> nodes) {
        return new Elections(() -> replicasOn(nodes).forEach(Elections::campaignIfFirstVoter));
    }

    /**
     * Until closed, a leader on one of these nodes steps down as soon as it starts a transfer. When a whole cluster
     * closes, the transferee never answers.
     */
    public static Elections abandonTransfers(Collection<String> nodes) {
        List<NonBlockingNode> replicas = replicasOn(nodes);
        return new Elections(() -> replicas.stream()
                .filter(replica -> replica.getNodeState() == State.STATE_TRANSFERRING)
                .forEach(Elections::stepDown));
    }

    private static List<NonBlockingNode> replicasOn(Collection<String> nodes) {
        return NodeManager.getInstance().getAllNodes().stream()
                .filter(NonBlockingNode.class::isInstance)
                .map(NonBlockingNode.class::cast)
                .filter(replica -> nodes.contains(replica.getServerId().getIp()))
                .toList();
    }

    private static void campaignIfFirstVoter(NonBlockingNode replica) {
        try {
            Configuration voters = replica.getCurrentConf();
            if (replica.getNodeState() == State.STATE_FOLLOWER && voters != null && !voters.isEmpty()) {
                PeerId first = Collections.min(voters.getPeers(), Comparator.comparing(PeerId::getIp));
                if (first.equals(replica.getServerId())) {
                    replica.campaignNow();
                }
            }
        } catch (IllegalStateException _) {
            // The replica is writing to its disk or has closed. The next round tries again.
        }
    }

    private static void stepDown(NodeImpl replica) {
        try {
            Method term = NodeImpl.class.getDeclaredMethod("getCurrentTerm");
            Method stepDown = NodeImpl.class.getDeclaredMethod("increaseTermTo", long.class, Status.class);
            term.setAccessible(true);
            stepDown.setAccessible(true);
            stepDown.invoke(replica, term.invoke(replica), new Status(-1, "the cluster is closing"));
        } catch (ReflectiveOperationException changed) {
            throw new IllegalStateException("this version of JRaft steps down differently", changed);
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
