// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.DailyCounts;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.Event;
import io.meridian.engine.queue.model.Progress;
import io.meridian.engine.queue.model.WorkflowLink;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Hands messages to a dispatcher, and takes them back if it stops renewing its lease. From level 4 it holds those of
 * FIFO queues under a second, shorter lease, which has a holder id of its own.
 */
final class Leases {
    /**
     * After this many lease expiries in a row, the next one makes the message a dead letter: it may be what crashes the
     * node.
     */
    private static final int INTERRUPTIONS_MAX = 10;

    /** The bounds on how long a message with callbacks is postponed while the database is far over its memory limit. */
    private static final long OVERDRAWN_MILLIS_MIN = 10_000;

    private static final long OVERDRAWN_MILLIS_MAX = 600_000;

    /** How many claims of an expired lease one operation takes back. */
    private static final int EXPIRIES_MAX = 500;

    /** Holder ids are random, so the one that differs in this bit belongs to no other dispatcher. */
    private static final long FIFO_HOLDER_BIT = 1L << 62;

    private static final long POSTPONED_MILLIS = 1_000;

    /** How many lanes one operation passes over because their next bodies do not fit. */
    private static final int SKIPS_MAX = 256;

    private final QueueState queue;
    private final Tables tables;
    private final long holder;

    /** The holder itself before level 4. */
    private final long fifoHolder;

    /** @param sequence that of the holder's latest {@link Sync} */
    record Lease(long sequence, long untilMillis) {}

    /** @param neededBytes see {@link Sync.Result#neededBytes} */
    record Claimed(List<Claim> claims, long neededBytes) {}

    Leases(QueueState queue, long holder) {
        this.queue = queue;
        this.tables = queue.tables();
        this.holder = holder;
        this.fifoHolder = queue.isAtLevel4() ? holder ^ FIFO_HOLDER_BIT : holder;
    }

    boolean isOwn(long id) {
        return id == holder || id == fifoHolder;
    }

    boolean hasSeen(long sequence) {
        return Stream.of(holder, fifoHolder)
                .flatMap(id -> find(id).stream())
                .anyMatch(lease -> lease.sequence >= sequence);
    }

    private Optional<Lease> find(long id) {
        return tables.find(QueueTables.LEASES, Key.of(id));
    }

    /** Extends each lease, or removes it if it covers no claim. */
    void renew(long sequence) {
        renew(holder, sequence, Sync.LEASE_MILLIS);
        if (fifoHolder != holder) {
            renew(fifoHolder, sequence, Sync.FIFO_LEASE_MILLIS);
        }
    }

    private void renew(long id, long sequence, long millis) {
        boolean isNeeded = tables.first(QueueTables.CLAIMS, Key.of(id)).isPresent();
        long untilMillis = isNeeded ? queue.nowMillis() + millis : 0;
        queue.alarms()
                .move(
                        Alarm.of(Alarm.Kind.LEASE, id),
                        find(id).map(Lease::untilMillis).orElse(0L),
                        untilMillis);
        if (isNeeded) {
            tables.put(QueueTables.LEASES, Key.of(id), new Lease(sequence, untilMillis));
        } else {
            tables.remove(QueueTables.LEASES, Key.of(id));
        }
    }

    /**
     * Claims ready messages in the order of their lanes' turns. A postponed or dropped message counts towards {@code
     * claimsMax}. A lane whose next body does not fit keeps its turn, and only messages whose bodies are not charged
     * overtake it.
     */
    Claimed claim(int claimsMax, long bytesMax) {
        List<Claim> claims = new ArrayList<>();
        long bytesLeft = bytesMax;
        long neededBytes = 0;
        int skips = 0;
        Key from = Key.ROOT;
        for (int i = 0;
                i - skips < claimsMax && skips < SKIPS_MAX && queue.lanes().hasClaimable();
                i++) {
            Tables.Row<String> turn = queue.lanes().turnFrom(from).orElse(null);
            if (turn == null) {
                break;
            }
            StoredMessage stored = queue.lanes().firstOf(turn.value());
            if (mayGrowDatabase(stored) && queue.isOverdrawn()) {
                // A millisecond per message, or a large backlog would keep the group busy with postponing it.
                postpone(stored, Math.clamp(queue.totals().unfinished, OVERDRAWN_MILLIS_MIN, OVERDRAWN_MILLIS_MAX));
                queue.extensions().forEach(extension -> extension.onPostponedForMemory(queue, stored));
                continue;
            }
            if (!isAdmitted(stored)) {
                continue;
            }
            long bytes = Delivery.chargedBytesOf(queue, stored);
            if (bytes > bytesLeft) {
                neededBytes = skips == 0 ? bytes : neededBytes;
                bytesLeft = 0;
                skips++;
                from = turn.key().next();
                continue;
            }
            bytesLeft -= bytes;
            claims.add(start(stored));
        }
        return new Claimed(claims, neededBytes);
    }

    /** A run's failure callback stores only an excerpt, and the run cannot be removed before it has been sent. */
    private static boolean mayGrowDatabase(StoredMessage stored) {
        return stored.spec().hasFollowUp()
                && stored.spec()
                        .workflow()
                        .filter(link -> link.role() == WorkflowLink.Role.FAILURE_CALLBACK)
                        .isEmpty();
    }

    /** Takes a message out of its lane if an extension does not want it sent now. */
    private boolean isAdmitted(StoredMessage stored) {
        for (QueueExtension extension : queue.extensions()) {
            switch (extension.admit(queue, stored)) {
                case SEND -> {
                    continue;
                }
                case POSTPONE -> postpone(stored, POSTPONED_MILLIS);
                case DROP -> queue.messages().cancel(stored);
            }
            return false;
        }
        return true;
    }

    private void postpone(StoredMessage stored, long waitMillis) {
        queue.lanes().remove(stored);
        queue.messages().schedule(stored.with(stored.progress().withDue(queue.nowMillis() + waitMillis)));
    }

    private Claim start(StoredMessage stored) {
        queue.lanes().start(stored);
        Claim claim = new Claim(stored.message().number(), queue.nonceOf(queue.nextNumber()));
        long id = stored.spec().queue().isEmpty() ? holder : fifoHolder;
        tables.put(QueueTables.CLAIMS, Key.of(id).then(claim.message()), claim);
        queue.totals().count(new DailyCounts(0, 1, 0, 0, 0, 0));
        StoredMessage active = stored.with(stored.progress().active(claim.token(), id));
        queue.messages().save(queue.messages().logged(active, Event.State.ACTIVE));
        return claim;
    }

    /**
     * Finds the claims that the holder has never heard of, and returns their messages to their lanes.
     *
     * @return those of its claims that it must abort
     */
    List<Claim> reconcile(List<Claim> held) {
        Set<Claim> known = new HashSet<>(held);
        Stream.concat(claims(holder), fifoHolder == holder ? Stream.empty() : claims(fifoHolder))
                .filter(claim -> !known.contains(claim))
                .forEach(claim -> new Settlement(queue).settle(Attempt.returned(claim, 0)));
        return held.stream()
                .filter(claim -> queue.messages()
                        .claimed(claim)
                        .filter(stored -> !stored.progress().isCancelRequested())
                        .isEmpty())
                .toList();
    }

    /**
     * Takes back the holder's messages, whose alarm has been removed. They are sent again without using a retry.
     *
     * @param graceMillis see {@link Sync#graceMillis}
     * @return whether all are back; otherwise the lease expires again in a moment
     */
    boolean expire(long graceMillis) {
        if (graceMillis > 0) {
            extend(graceMillis);
            return false;
        }
        for (Claim claim : claims(holder).limit(EXPIRIES_MAX).toList()) {
            if (!interrupt(claim)) {
                // The message has failed, and its callbacks have copied its body, which may be huge. Stop for now.
                break;
            }
        }
        if (claims(holder).findAny().isEmpty()) {
            tables.remove(QueueTables.LEASES, Key.of(holder));
            return true;
        }
        extend(1);
        return false;
    }

    /** Shortens a lease that was renewed while the clock was ahead. */
    void correct() {
        long untilMillis = find(holder).orElseThrow().untilMillis;
        if (untilMillis > queue.nowMillis() + Sync.LEASE_MILLIS) {
            queue.alarms().move(Alarm.of(Alarm.Kind.LEASE, holder), untilMillis, 0);
            extend(Sync.LEASE_MILLIS);
        }
    }

    private void extend(long millis) {
        Lease longer = new Lease(find(holder).orElseThrow().sequence, queue.nowMillis() + millis);
        tables.put(QueueTables.LEASES, Key.of(holder), longer);
        queue.alarms().move(Alarm.of(Alarm.Kind.LEASE, holder), 0, longer.untilMillis);
    }

    /** Ends a claim whose result is lost; returns false if that has made its message fail. */
    private boolean interrupt(Claim claim) {
        StoredMessage stored = queue.messages().get(claim.message());
        Progress progress = stored.progress();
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

    private Stream<Claim> claims(long id) {
        return tables.rows(QueueTables.CLAIMS, Key.of(id)).map(Tables.Row::value);
    }
}
