// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.dispatch;

import io.meridian.engine.entry.Replica;
import io.meridian.engine.family.queue.QueueCommands;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.QueueTables;
import io.meridian.engine.queue.SigningKeyOperations;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.SigningKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the local replica has for the claims of one {@code Sync}.
 *
 * @param keys empty if the database has none
 * @param unsendable the results of the claims that have nothing to send
 */
record ClaimedMessages(Optional<SigningKeys> keys, List<Sendable> sendable, List<Attempt> unsendable) {
    private static final Logger LOG = LoggerFactory.getLogger(ClaimedMessages.class);
    private static final long UNREADABLE_RETRY_MILLIS = TimeUnit.MINUTES.toMillis(1);

    /**
     * @param lateMillis how long ago the message was due
     * @param hasFifoLease whether its claim is under the shorter lease
     */
    record Sendable(Delivery delivery, long lateMillis, boolean hasFifoLease) {}

    /** Reads under the group's lock; empty if the database cannot be read, as when it has just moved. */
    static Optional<ClaimedMessages> read(Replica replica, int database, List<Claim> claims) {
        return replica.tryCompute(database, keys -> of(QueueCommands.stateOf(keys), claims));
    }

    private static ClaimedMessages of(QueueState queue, List<Claim> claims) {
        List<Sendable> sendable = new ArrayList<>(claims.size());
        List<Attempt> unsendable = new ArrayList<>();
        for (Claim claim : claims) {
            try {
                Delivery.of(queue, claim)
                        .ifPresentOrElse(
                                delivery -> sendable.add(sendableOf(queue, delivery)),
                                () -> unsendable.add(Attempt.returned(claim, 0)));
            } catch (RuntimeException bug) {
                // This uses a retry, so that the message ends as a dead letter and is not claimed forever.
                LOG.error("message {} of a queue cannot be read", claim.message(), bug);
                DestinationResponse error =
                        DestinationResponse.ofError("the request could not be built, because of an internal error");
                unsendable.add(new Attempt(claim, Attempt.Outcome.RETRYABLE, UNREADABLE_RETRY_MILLIS, error));
            }
        }
        return new ClaimedMessages(new SigningKeyOperations.ReadSigningKeys().run(queue), sendable, unsendable);
    }

    private static Sendable sendableOf(QueueState queue, Delivery delivery) {
        boolean isFifo = !delivery.message().spec().queue().isEmpty();
        return new Sendable(delivery, lateMillis(queue, delivery.claim()), isFifo && queue.isAtLevel4());
    }

    private static long lateMillis(QueueState queue, Claim claim) {
        return queue.nowMillis()
                - queue.tables()
                        .get(QueueTables.PROGRESS, Key.of(claim.message()))
                        .dueMillis();
    }
}
