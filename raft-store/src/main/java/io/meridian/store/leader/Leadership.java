// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.leader;

import com.alipay.sofa.jraft.entity.PeerId;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.entry.Section;
import io.meridian.store.common.Callbacks;
import io.meridian.store.common.StoreContext;
import io.meridian.store.propose.Batcher;
import io.meridian.store.raft.Applier;
import io.meridian.store.raft.ApplyProgress;
import io.meridian.store.raft.Freshness;
import io.meridian.store.raft.RaftMember;
import io.meridian.store.raft.RaftSettings;
import io.meridian.store.read.ReadIndexes;
import io.meridian.store.state.AppliedState;
import io.meridian.store.time.GroupClock;
import io.meridian.store.time.Timekeeper;
import io.meridian.time.NodeClock;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the group's leader as one replica knows it, and handles this replica's election and step-down.
 *
 * <p>An elected replica starts leading only once {@link Timekeeper} has established the group time. Thread-safe.
 */
public final class Leadership implements Applier.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);
    private static final long FIRST_ENTRY_MILLIS = 2;

    private final StoreContext context;
    private final String group;
    private final AppliedState state;
    private final RaftMember raft;
    private final Batcher batcher;
    private final ReadIndexes readIndexes;
    private final Freshness freshness;
    private final ApplyProgress progress;
    private final LongSupplier epoch;
    private final Timekeeper timekeeper;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile String leader = "";

    public Leadership(
            StoreContext context,
            GroupClock clock,
            AppliedState state,
            RaftMember raft,
            Batcher batcher,
            ReadIndexes readIndexes,
            Freshness freshness,
            ApplyProgress progress,
            LongSupplier epoch) {
        this.context = context;
        this.group = raft.configuration().desired().group();
        this.state = state;
        this.raft = raft;
        this.batcher = batcher;
        this.readIndexes = readIndexes;
        this.freshness = freshness;
        this.progress = progress;
        this.epoch = epoch;
        this.timekeeper = new Timekeeper(
                context.clock(),
                clock,
                raft.configuration().desired().nodes().size(),
                raft.configuration().voters().size());
    }

    /** The leader's node; empty if unknown. */
    public String leader() {
        return leader;
    }

    /**
     * The elected node; empty if unknown. {@link #leader} learns of it only after all pending entries are applied,
     * which can take many seconds after a restart; the elected node would see no clock but its own meanwhile.
     */
    public String elected() {
        if (!raft.isStarted() || state.failure() != null) {
            return leader;
        }
        try {
            PeerId elected = raft.get().getLeaderId();
            return elected == null ? "" : RaftSettings.nodeOf(elected);
        } catch (IllegalStateException noAnswer) {
            return leader;
        }
    }

    /** Calls the listener, on any thread, whenever the known leader changes. */
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    private void setLeader(String now) {
        if (!leader.equals(now)) {
            leader = now;
            listeners.forEach(Callbacks::run);
        }
    }

    /** Checks the wall clocks of the group's nodes if this node leads. */
    public void checkClocks() {
        if (timekeeper.leads()) {
            List<String> nodes = raft.configuration().desired().nodes();
            timekeeper.members(nodes.size(), raft.configuration().voters().size());
            NodeClock.Reading at = context.clock().read();
            timekeeper.checkClocks(context.wallClocks().of(nodes, timekeeper.sinceMicros(), at), at.micros());
        }
    }

    /** Checks the wall clocks ahead of the next tick if this node was elected and is waiting for the group time. */
    public void checkClocksIfWaiting() {
        if (timekeeper.isWaiting()) {
            checkClocks();
        }
    }

    /** Receives the group time from another replica that kept it while this node was down. */
    public void onPeerTime(long micros, long wallMicros) {
        timekeeper.onPeerTime(micros, wallMicros);
    }

    /** Stops admitting batches. Queued ones fail as not applied, with this reason. */
    public void stop(String reason) {
        timekeeper.stop();
        batcher.stopLeading(reason);
    }

    @Override
    public void onElected(long term) {
        if (state.failure() != null) {
            return; // the replica is being shut down
        }
        timekeeper.lead(state.lastMillis(), state.aheadMillis(), () -> startLeading(term));
        checkClocks();
    }

    private void startLeading(long term) {
        LOG.info("node {} leads group {} in term {}", context.node(), group, term);
        batcher.lead(term, firstSection());
        setLeader(context.node());
        readIndexes.confirm();
        // JRaft's own first entry of the term never reaches the applier, and reads may be waiting for it.
        try {
            var _ = context.timers().schedule(progress::refreshRaftIndex, FIRST_ENTRY_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closing) {
            LOG.debug("group {}: elected while the store is closing", group);
        }
    }

    /** What must be applied before any write; null if there is nothing. */
    private @Nullable Section firstSection() {
        if (state.incarnation() == 0) {
            RandomGenerator random = context.random();
            return new Section.Genesis(random.nextLong(), random.nextLong(1, Long.MAX_VALUE));
        }
        long number = epoch.getAsLong();
        boolean isUnrecorded =
                state.groupLevel() >= FeatureLevels.LEVEL_3 && state.readCounters(GroupState::epoch) != number;
        return isUnrecorded ? new Section.Epoch(number) : null;
    }

    @Override
    public void onSteppedDown(String reason) {
        LOG.info("node {} no longer leads group {}: {}", context.node(), group, reason);
        freshness.forgetConfirmation();
        stop("the leader stepped down");
        setLeader("");
    }

    @Override
    public void onFollowing(String node) {
        setLeader(node);
    }

    @Override
    public void failed(String reason) {
        stop("the replica has stopped");
        setLeader("");
        // On a new thread, because Raft waits for the applier, which may be the caller.
        Thread.ofPlatform().daemon().name("meridian-store-stop").start(() -> Callbacks.run(raft::beginShutdown));
    }
}
