// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.propose;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CommandBatch.ItemTime;
import io.meridian.engine.entry.Section;
import io.meridian.engine.entry.TimeAccounts;
import io.meridian.store.common.Callbacks;
import io.meridian.store.common.ReplicaCounters;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A log entry that this leader has proposed, with the batches that wait for it. */
public final class Proposal implements Closure {
    private static final Reply[] NO_REPLIES = {};

    /** A command batch and the completion that receives its outcome. */
    public static final class PendingBatch {
        public final CommandBatch batch;
        public final CommandBatch.Completion completion;
        public final long bytes;
        // A copy: the batch's own attempt increases when its origin resends it, possibly before this send completes.
        final int attempt;
        private final long arrivedNanos;
        // Set by the applier before the completion is called.
        public Reply[] replies = NO_REPLIES;
        public long incarnation;
        public long index;
        public boolean isRepetition;
        public List<ItemTime> times = List.of();
        public List<TimeAccounts.Debt> debts = List.of();
        // Null unless the batch is traced.
        private CommandBatch.@Nullable Stages stages;
        // Whether the batch need not wait for eviction entries; set by Evictions.
        public boolean hasMemory;

        public PendingBatch(CommandBatch batch, CommandBatch.Completion completion, long arrivedNanos) {
            this.arrivedNanos = arrivedNanos;
            this.batch = batch;
            this.completion = completion;
            this.attempt = batch.attempt();
            // Adds 64 bytes of overhead per command, so that many small commands are bounded too.
            this.bytes = batch.bytes().length() + 64L * batch.size();
        }

        public boolean isReadOnly() {
            return batch.writes() == 0;
        }

        /** How long the leader has held the batch, rounded up. */
        public long waitedMillis(long nowNanos) {
            return Math.ceilDiv(nowNanos - arrivedNanos, 1_000_000L);
        }

        /** Delivers the replies that the applier has stored here. */
        public void complete(ReplicaCounters counters) {
            Reply[] given = replies;
            // JRaft keeps the proposal while it applies later entries.
            replies = NO_REPLIES;
            counters.commands.add(given.length);
            Callbacks.run(() -> {
                if (!times.isEmpty()) {
                    completion.timed(times);
                }
                if (!debts.isEmpty()) {
                    completion.charged(debts);
                }
                if (stages != null) {
                    completion.staged(stages);
                }
                completion.applied(given, incarnation, index, isRepetition);
            });
        }
    }

    /** The sections that precede the entry's batches. */
    public final List<Section> sections;
    /** The entry's batches, in log order. A read-only batch runs at its position but adds no bytes to the entry. */
    public final List<PendingBatch> batches = new ArrayList<>();
    /** Read-only batches to run after the entry. Guarded by the batcher's lock while the proposal is in flight. */
    final List<PendingBatch> readsBehind = new ArrayList<>();
    /** Actions to run once the entry is applied or has failed. */
    final List<Consumer<Boolean>> callbacks = new ArrayList<>();

    /** For an eviction-only entry, the batch that it frees memory for; otherwise null. */
    public @Nullable PendingBatch evictsFor;

    public long bytes;
    int commands;
    public long proposedNanos;
    /** Whether clients of another node are waiting for the entry to be applied on their node. */
    boolean isAwaitedElsewhere;
    /** See {@link Batcher.Log#isDiskBehind}. */
    boolean mayBeRefused;
    /** Whether the leader refuses writes for lack of disk space. */
    public boolean isDiskFull;

    /** Whether more entries are in flight than the free memory is divided among. */
    public boolean isBehindMany;

    /** The part of its room that the entry takes from the fullest evicting database that it writes to. */
    public volatile double cacheShare;

    // Whether any batch is traced; only then are stage times measured.
    private boolean isTraced;
    private long claimedNanos;

    private final Batcher batcher;
    private final AtomicBoolean claimed = new AtomicBoolean();

    public Proposal(Batcher batcher, List<Section> sections) {
        this.batcher = batcher;
        this.sections = sections;
    }

    /** Whether another batch fits into the entry. The first one always does. */
    boolean hasRoomFor(PendingBatch waiting) {
        return batches.isEmpty()
                || (commands + waiting.batch.size() <= CommandBatch.COMMANDS_MAX.get()
                        && bytes + waiting.bytes <= CommandBatch.BYTES_MAX.get());
    }

    public void add(PendingBatch waiting) {
        batches.add(waiting);
        bytes += waiting.bytes;
        commands += waiting.batch.size();
        isTraced |= waiting.batch.isTraced();
        isAwaitedElsewhere |= waiting.completion.isAwaitedElsewhere();
    }

    /** Claims the proposal. Only the first caller gets true, and it must then complete the batches. */
    public boolean claim() {
        boolean isFirst = claimed.compareAndSet(false, true);
        if (isFirst && isTraced) {
            claimedNanos = batcher.nanos();
        }
        return isFirst;
    }

    /** Completes the entry, which the applier has claimed and applied. */
    public void applied() {
        if (isTraced) {
            long applyNanos = batcher.nanos() - claimedNanos;
            for (PendingBatch waiting : batches) {
                if (waiting.batch.isTraced()) {
                    waiting.stages = new CommandBatch.Stages(
                            proposedNanos - waiting.arrivedNanos, claimedNanos - proposedNanos, applyNanos);
                }
            }
        }
        batcher.applied(this);
    }

    /** Fails the entry, which the applier has claimed but could not apply. */
    public void fail(String reason) {
        batcher.failed(this, CommandBatch.Outcome.UNKNOWN, reason);
    }

    /** JRaft's callback for a failed entry, on one of its threads. The applier completes successful entries. */
    @Override
    public void run(Status status) {
        if (!status.isOk() && claim()) {
            batcher.failed(this, Outcomes.of(status), status.getErrorMsg());
        }
    }

    /** Whether clients of another node are waiting for the entry to be applied on their node. */
    public boolean isAwaitedElsewhere() {
        return isAwaitedElsewhere;
    }
}
