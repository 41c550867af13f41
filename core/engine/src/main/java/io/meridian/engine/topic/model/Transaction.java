// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.model;

import io.meridian.engine.ordered.Table;
import java.util.Optional;

/**
 * The owner of a transactional id, and the state of its latest transaction.
 *
 * @param number identifies the transaction within the database while it is open or {@link #hasTimedOut}, else 0
 * @param dueMillis when the transaction times out if it is open, and otherwise when the id expires
 * @param bytes what the partitions and offsets of an open transaction count as
 */
public record Transaction(Owner owner, Status status, long number, long dueMillis, int bytes) {
    /** By transactional id. */
    public static final Table<Transaction> TABLE = Table.of(150, Transaction.class);

    /** A transaction ends in one log entry, so it has none of Kafka's intermediate states. */
    public enum Status {
        EMPTY,
        OPEN,
        COMMITTED,
        ABORTED
    }

    /**
     * The only producer that may use a transactional id.
     *
     * @param previous what it had before it bumped its own epoch or timed out. With that, it may ask for the new one
     * @param leaderEpoch of the database, when the producer got its epoch
     */
    public record Owner(ProducerEpoch producer, Optional<ProducerEpoch> previous, int leaderEpoch, int timeoutMillis) {}

    public boolean isOpen() {
        return status == Status.OPEN;
    }

    /** Whether a timeout has aborted it, and its producer has neither aborted it too nor asked for the new epoch. */
    public boolean hasTimedOut() {
        return status == Status.ABORTED && number != 0;
    }

    public long producerId() {
        return owner.producer.producerId();
    }
}
