// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.route;

import io.meridian.engine.entry.CommandBatch;
import java.util.List;

/** Sends a batch of the node's own writes to a group's presumed leader, once. Subclasses receive the answer. */
public abstract class InternalBatch extends LeaderRequest implements Peers.ForwardCompletion {
    private final GroupRoute route;
    private final long epoch;
    private volatile CommandBatch.Outcome outcome = CommandBatch.Outcome.UNKNOWN;

    public InternalBatch(GroupRoute route) {
        super(route.leader().orElse(""));
        this.route = route;
        this.epoch = route.epoch();
    }

    /** The only epoch of the group in which the batch can be applied. */
    final long epoch() {
        return epoch;
    }

    /**
     * Sends the batch.
     *
     * @param attempt higher than any earlier attempt of the batch's origin, which must not be waiting for an
     *     earlier batch
     */
    public final void send(Peers peers, CommandBatch batch, int attempt) {
        batch.attempt(attempt);
        batch.epoch(epoch);
        batch.ackedBelow(batch.sequence());
        if (node().isEmpty()) {
            failed(CommandBatch.Outcome.NOT_APPLIED, "it has no leader");
        } else if (node().equals(route.self())) {
            route.submit(batch, this);
        } else {
            peers.submit(node(), route.name(), batch, List.of(), this);
        }
    }

    @Override
    public final void failed(CommandBatch.Outcome outcome, String reason) {
        this.outcome = outcome;
        // A node whose disk is full is still the leader.
        if (outcome != CommandBatch.Outcome.TAKES_NO_WRITES) {
            var _ = reportFailure(route);
        }
        onFailure(reason);
    }

    /** How the batch has failed; unknown until it has. */
    public final CommandBatch.Outcome outcome() {
        return outcome;
    }

    /** Called if the batch was not applied, or may not have been. The route already knows whom to ask next. */
    public abstract void onFailure(String reason);
}
