// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.Threshold;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.Progress;
import java.util.Optional;
import java.util.stream.Stream;

/** Covers a dispatcher's claims, which are taken back if it is not renewed within its duration. */
record Lease(QueueState queue, long id, long durationMillis) {
    /**
     * After this many lease expiries in a row, the next one makes the message a dead letter: it may be what crashes the
     * node.
     */
    private static final int INTERRUPTIONS_MAX = 10;

    /** How many claims of an expired lease one operation takes back. */
    private static final Threshold EXPIRIES_MAX = new Threshold("expired claims per write", 500, 1);

    /**
     * The row of a lease that covers a claim.
     *
     * @param sequence that of the holder's latest {@link Sync}
     * @param durationMillis 0 for {@link Sync#LEASE_MILLIS}, which is the only duration before level 4
     */
    record Stored(long sequence, long untilMillis, long durationMillis) {}

    /** The stored lease that an alarm belongs to. */
    static Lease of(QueueState queue, Alarm alarm) {
        long millis = queue.tables().get(QueueTables.LEASES, Key.of(alarm.number())).durationMillis;
        return new Lease(queue, alarm.number(), millis == 0 ? Sync.LEASE_MILLIS : millis);
    }

    boolean hasSeen(long sequence) {
        return find().filter(stored -> stored.sequence >= sequence).isPresent();
    }

    void add(Claim claim) {
        queue.tables().put(QueueTables.CLAIMS, Key.of(id).then(claim.message()), claim);
    }

    Stream<Claim> claims() {
        return queue.tables().rows(QueueTables.CLAIMS, Key.of(id)).map(Tables.Row::value);
    }

    /** Extends the lease, or removes it if it covers no claim. */
    void renew(long sequence) {
        boolean isNeeded = queue.tables().first(QueueTables.CLAIMS, Key.of(id)).isPresent();
        long untilMillis = isNeeded ? queue.nowMillis() + durationMillis : 0;
        moveAlarm(find().map(Stored::untilMillis).orElse(0L), untilMillis);
        if (isNeeded) {
            save(sequence, untilMillis);
        } else {
            queue.tables().remove(QueueTables.LEASES, Key.of(id));
        }
    }

    /**
     * Takes back the messages of a lease whose alarm has been removed. They are sent again without using a retry.
     *
     * @param graceMillis see {@link Sync#graceMillis}
     * @return whether all are back; otherwise the lease expires again in a moment
     */
    boolean expire(long graceMillis) {
        if (graceMillis > 0) {
            extend(graceMillis);
            return false;
        }
        for (Claim claim : claims().limit(EXPIRIES_MAX.get()).toList()) {
            if (!interrupt(claim)) {
                // The message has failed, and its callbacks have copied its body, which may be huge. Stop for now.
                break;
            }
        }
        if (claims().findAny().isEmpty()) {
            queue.tables().remove(QueueTables.LEASES, Key.of(id));
            return true;
        }
        extend(1);
        return false;
    }

    /** Shortens a lease that was renewed while the clock was ahead. */
    void correct() {
        long untilMillis = find().orElseThrow().untilMillis;
        if (untilMillis > queue.nowMillis() + durationMillis) {
            moveAlarm(untilMillis, 0);
            extend(durationMillis);
        }
    }

    private void extend(long millis) {
        save(find().orElseThrow().sequence, queue.nowMillis() + millis);
        moveAlarm(0, queue.nowMillis() + millis);
    }

    /** Ends a claim whose result is lost; returns false if that has made its message fail. */
    private boolean interrupt(Claim claim) {
        StoredMessage stored = queue.messages().get(claim.message());
        Progress progress = stored.progress();
        assert progress.stage() == Progress.Stage.ACTIVE : "a lease covers a message that is not active";
        assert progress.holder() == id && progress.claimToken() == claim.token() : "a lease covers another claim";
        int interruptions = progress.interruptions() + 1;
        queue.messages()
                .save(stored.with(progress.withAttempts(progress.dueMillis(), progress.retried(), interruptions)));
        boolean isReturned = interruptions <= INTERRUPTIONS_MAX;
        DestinationResponse lost = DestinationResponse.ofError(
                "the sending node failed " + interruptions + " times before it could report a result");
        new Settlement(queue)
                .settle(isReturned ? Attempt.returned(claim, 0) : new Attempt(claim, Attempt.Outcome.FATAL, 0, lost));
        return isReturned;
    }

    private Optional<Stored> find() {
        return queue.tables().find(QueueTables.LEASES, Key.of(id));
    }

    private void save(long sequence, long untilMillis) {
        long millis = durationMillis == Sync.LEASE_MILLIS ? 0 : durationMillis;
        queue.tables().put(QueueTables.LEASES, Key.of(id), new Stored(sequence, untilMillis, millis));
    }

    private void moveAlarm(long fromMillis, long toMillis) {
        queue.alarms().move(Alarm.of(Alarm.Kind.LEASE, id), fromMillis, toMillis);
    }
}
