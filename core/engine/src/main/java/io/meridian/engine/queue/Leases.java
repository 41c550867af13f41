// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.DailyCounts;
import io.meridian.engine.queue.model.Event;
import io.meridian.engine.queue.model.Progress;
import io.meridian.engine.queue.model.WorkflowLink;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Hands messages to one dispatcher, under its leases. From level 4 those of FIFO queues have a shorter one. */
final class Leases {
    /** The bounds on how long a message with callbacks is postponed while the database is far over its memory limit. */
    private static final long OVERDRAWN_MILLIS_MIN = 10_000;

    private static final long OVERDRAWN_MILLIS_MAX = 600_000;

    /** Holder ids are random, so the one that differs in this bit belongs to no other dispatcher. */
    private static final long FIFO_ID_BIT = 1L << 62;

    private static final long POSTPONED_MILLIS = 1_000;

    /** How many lanes one operation passes over because their next bodies do not fit. */
    private static final int SKIPS_MAX = 256;

    private final QueueState queue;
    private final Lease ordinary;
    private final Lease fifo;
    private final List<Lease> all;

    /** @param neededBytes see {@link Sync.Result#neededBytes} */
    record Claimed(List<Claim> claims, long neededBytes) {}

    Leases(QueueState queue, long holder) {
        this.queue = queue;
        this.ordinary = new Lease(queue, holder, Sync.LEASE_MILLIS);
        this.fifo = queue.isAtLevel4() ? new Lease(queue, holder ^ FIFO_ID_BIT, Sync.FIFO_LEASE_MILLIS) : ordinary;
        this.all = queue.isAtLevel4() ? List.of(ordinary, fifo) : List.of(ordinary);
    }

    boolean isOwn(long id) {
        return all.stream().anyMatch(lease -> lease.id() == id);
    }

    boolean hasSeen(long sequence) {
        return all.stream().anyMatch(lease -> lease.hasSeen(sequence));
    }

    void renew(long sequence) {
        all.forEach(lease -> lease.renew(sequence));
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
        assert stored.progress().stage() == Progress.Stage.READY : "a message that is not ready is claimed";
        queue.lanes().start(stored);
        Claim claim = new Claim(stored.message().number(), queue.nonceOf(queue.nextNumber()));
        Lease lease = stored.spec().queue().isEmpty() ? ordinary : fifo;
        lease.add(claim);
        queue.totals().count(new DailyCounts(0, 1, 0, 0, 0, 0));
        StoredMessage active = stored.with(stored.progress().active(claim.token(), lease.id()));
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
        all.stream()
                .flatMap(Lease::claims)
                .filter(claim -> !known.contains(claim))
                .forEach(claim -> new Settlement(queue).settle(Attempt.returned(claim, 0)));
        return held.stream()
                .filter(claim -> queue.messages()
                        .claimed(claim)
                        .filter(stored -> !stored.progress().isCancelRequested())
                        .isEmpty())
                .toList();
    }
}
