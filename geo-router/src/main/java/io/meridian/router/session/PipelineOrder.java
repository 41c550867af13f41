// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import io.meridian.engine.Args;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Flag;
import io.meridian.router.consistency.ReadConsistency;
import io.meridian.router.propose.ProposalBuffers;
import io.meridian.router.route.Routing;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a pipelined command may start, based on the session's unanswered commands. Confined to the event loop.
 *
 * <p>{@link Reads} maintains the order among reads that wait for a replica or another node.
 */
public final class PipelineOrder {
    private final ProposalBuffers proposalBuffers;
    private final Routing routing;
    private final ReadConsistency consistency;
    private final Reads reads;
    // The number of commands in a proposal buffer, and how many of them are piggybacked reads.
    private int unacknowledged;
    private int piggybacked;
    // The number of unanswered local commands.
    private int deferred;
    // The sequence of the batch that contains the last write.
    private long lastWriteSequence;
    // Whether the pipeline is suspended: a running command may affect all later ones, or the client is gone.
    private boolean isSuspended;
    private boolean isClosed;
    private boolean isFanningOut;

    /** Runs once no write is in flight; null unless the client was killed with one in flight. */
    private @Nullable Runnable onDrained;

    /** When a command may start. */
    public enum Start {
        NOW,
        /** In the proposal buffer, piggybacked on the write that it must see. */
        WITH_THE_WRITE,
        /** After all earlier commands are answered. */
        LATER
    }

    public PipelineOrder(ProposalBuffers proposalBuffers, Routing routing, ReadConsistency consistency, Reads reads) {
        this.proposalBuffers = proposalBuffers;
        this.routing = routing;
        this.consistency = consistency;
        this.reads = reads;
    }

    /** Whether no command at all is accepted now. */
    public boolean isSuspended() {
        return isSuspended;
    }

    /**
     * Suspends the pipeline until {@link #resume}, because the running command may affect all later ones. Examples are
     * ACL SETUSER, and SELECT in a transaction.
     */
    public void suspend() {
        isSuspended = true;
    }

    public void resume() {
        isSuspended = isClosed;
    }

    /** Suspends the pipeline for good. The client is gone, so nothing would clean up after a new command. */
    public void close() {
        isClosed = true;
        isSuspended = true;
    }

    boolean isClosed() {
        return isClosed;
    }

    public Start startOf(Command command, Args args) {
        return switch (command) {
            case Command.Local local -> nowIf(unanswered() == 0 || local.spec().has(Flag.UNORDERED));
            // Earlier commands must not see this write.
            case Command.Write _ -> nowIf(reads.pending() + deferred == 0);
            // An index cannot be queried inside the write's entry.
            case Command.Read read
            when read.spec().has(Flag.USES_INDEX) || read.spec().has(Flag.SEARCHES_VECTORS) ->
                nowIf(!isWriting() && mayReadAlone());
            case Command.Read _ -> isWriting() ? afterWrite(args) : nowIf(mayReadAlone());
        };
    }

    private static Start nowIf(boolean may) {
        return may ? Start.NOW : Start.LATER;
    }

    private Start afterWrite(Args args) {
        // A read inside a log entry sees the newest state. In a read-only batch it is answered from the memory of a
        // presumed leader, which guarantees only that the session sees its own writes.
        boolean mustShareEntry =
                consistency.level().limitsStaleness() || consistency.level().isRegion();
        return mustShareEntry && !proposalBuffers.of(routing.current()).isOpen(lastWriteSequence, args)
                ? Start.LATER
                : Start.WITH_THE_WRITE;
    }

    private boolean mayReadAlone() {
        if (piggybacked > 0) {
            // Only piggybacked reads are still open. Wait for them: if this read joined them, so would the next, and
            // the session would never read locally again.
            return consistency.level().isEventual();
        }
        // A pending WATCH has not read the versions yet, so EXEC would miss a change between this read and that one.
        return deferred == 0;
    }

    /** Whether a write is in a proposal buffer. */
    public boolean isWriting() {
        return unacknowledged > piggybacked;
    }

    /** The number of accepted commands that are not answered yet. */
    public int unanswered() {
        return unacknowledged + reads.pending() + deferred;
    }

    /** Records that a write was added to the batch with this sequence. */
    void wrote(long sequence) {
        unacknowledged++;
        lastWriteSequence = sequence;
    }

    /** Records that a read was piggybacked on a write. */
    void piggybackedRead() {
        unacknowledged++;
        piggybacked++;
    }

    /** Records that a command in a proposal buffer was answered. */
    void acknowledged(boolean isRead) {
        unacknowledged--;
        piggybacked -= isRead ? 1 : 0;
        notifyIfDrained();
    }

    /** Records the start of a fan-out, and suspends the pipeline until it ends. */
    void startFanOut() {
        isFanningOut = true;
        deferred();
        suspend();
    }

    void endFanOut() {
        isFanningOut = false;
        deferredEnded();
        resume();
        notifyIfDrained();
    }

    /** Runs the action as soon as none of the session's writes is in flight, which may be immediately. */
    public void whenWritesDrained(Runnable action) {
        Runnable earlier = onDrained;
        onDrained = earlier == null
                ? action
                : () -> {
                    earlier.run();
                    action.run();
                };
        notifyIfDrained();
    }

    private void notifyIfDrained() {
        Runnable action = onDrained;
        if (action != null && unacknowledged == 0 && !isFanningOut) {
            onDrained = null;
            action.run();
        }
    }

    /** Whether a command is in flight to a group. */
    public boolean isAnyInFlight() {
        return unacknowledged + reads.pending() > 0 || isFanningOut;
    }

    /** Records that a local command will be answered later. */
    public void deferred() {
        deferred++;
    }

    public void deferredEnded() {
        deferred--;
    }
}
