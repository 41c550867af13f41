// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.propose;

import io.meridian.router.budget.TimeBudgets;
import io.meridian.router.common.Backpressure;
import io.meridian.router.common.Loop;
import io.meridian.router.common.NodeContext;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.Peers;
import io.meridian.router.route.RegionWait;
import io.meridian.router.stats.Counters;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The proposal buffers of one event loop, one per group, created on first use. Confined to that loop. */
public final class ProposalBuffers {
    private final NodeContext context;
    private final Loop loop;
    private final Peers peers;
    private final RegionWait regionWait;
    private final BlockedClients blockedClients;
    private final Counters counters;
    private final TimeBudgets timeBudgets;

    /** Indexed by route ordinal. */
    private @Nullable ProposalBuffer[] buffers = new @Nullable ProposalBuffer[0];

    public ProposalBuffers(
            NodeContext context,
            Loop loop,
            Peers peers,
            RegionWait regionWait,
            BlockedClients blockedClients,
            Counters counters,
            TimeBudgets timeBudgets) {
        this.context = context;
        this.loop = loop;
        this.peers = peers;
        this.regionWait = regionWait;
        this.blockedClients = blockedClients;
        this.counters = counters;
        this.timeBudgets = timeBudgets;
    }

    public ProposalBuffer of(GroupRoute route) {
        if (route.ordinal() >= buffers.length) {
            buffers = Arrays.copyOf(buffers, route.ordinal() + 1);
        }
        ProposalBuffer buffer = buffers[route.ordinal()];
        if (buffer == null) {
            buffer = new ProposalBuffer(context, loop, route, peers, regionWait, blockedClients, counters, timeBudgets);
            buffers[route.ordinal()] = buffer;
        }
        return buffer;
    }

    /** Drops the buffer of a group that was removed, which would keep the group's replica in memory. */
    public void remove(GroupRoute route) {
        if (route.ordinal() < buffers.length) {
            buffers[route.ordinal()] = null;
        }
    }

    /** Removes a closed session from those that wait for buffer space. */
    public void forget(Backpressure backpressure) {
        for (ProposalBuffer buffer : buffers) {
            if (buffer != null) {
                buffer.budget().forget(backpressure);
                buffer.readBudget().forget(backpressure);
            }
        }
    }

    /** Notifies a group's buffer that the leader may have changed. */
    public void leaderChanged(GroupRoute route) {
        ProposalBuffer buffer = route.ordinal() < buffers.length ? buffers[route.ordinal()] : null;
        if (buffer != null) {
            buffer.leaderChanged();
        }
    }
}
