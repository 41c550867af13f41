// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.DueTick;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Everything that a dispatcher asks of a queue, in one log entry: it reports attempts, renews its lease, has the due
 * alarms handled, and claims messages. A dispatcher has one at a time in flight per database.
 *
 * @param holder identifies the dispatcher, and is new each time that its node starts
 * @param sequence higher than in the holder's earlier operations; a late one is ignored
 * @param held all claims that the holder is still working on, besides the attempts; given now and then, and after an
 *     unknown outcome
 * @param claimsMax 0 for a dispatcher that has no capacity, or no longer leads the group
 * @param handlesAlarms false for a dispatcher that no longer leads the group
 */
public record Sync(
        long holder,
        long sequence,
        List<Attempt> attempts,
        Optional<List<Claim>> held,
        int claimsMax,
        boolean handlesAlarms)
        implements QueueOperation.Write<Sync.Result> {
    /** How long a holder's claims last after its latest operation. */
    public static final long LEASE_MILLIS = 15_000;

    private static final int ALARMS_MAX = 1_000;
    private static final int TICKS_MAX = 100;

    /**
     * What the dispatcher must do.
     *
     * @param claims the messages to send; see {@link Delivery#of}
     * @param revoked those of the held claims to abort and report as returned: they have expired or were canceled
     */
    public record Result(List<Claim> claims, List<Claim> revoked, List<DueTick> ticks) {}

    @Override
    public Result run(QueueState queue) {
        Leases leases = new Leases(queue, holder);
        attempts.forEach(new Settlement(queue)::settle);
        if (leases.hasSeen(sequence)) {
            return new Result(List.of(), List.of(), List.of());
        }
        List<Claim> revoked = held.map(leases::reconcile).orElse(List.of());
        if (handlesAlarms) {
            handleAlarms(queue);
        }
        queue.retention().trim();
        List<Claim> claims = new ArrayList<>();
        for (int i = 0; i < claimsMax && queue.lanes().hasClaimable(); i++) {
            leases.claimNext().ifPresent(claims::add);
        }
        leases.renew(sequence);
        return new Result(claims, revoked, queue.dueTicks());
    }

    private void handleAlarms(QueueState queue) {
        for (int i = 0; i < ALARMS_MAX && queue.dueTicks().size() < TICKS_MAX; i++) {
            Timers.Alarm alarm = queue.timers().takeDue(queue.nowMillis()).orElse(null);
            if (alarm == null) {
                return;
            }
            switch (alarm.kind()) {
                case MESSAGE -> queue.messages().schedule(queue.messages().get(alarm.number()));
                case LEASE -> {
                    // This holder is evidently alive, and renews its lease below.
                    if (alarm.number() != holder) {
                        new Leases(queue, alarm.number()).expire();
                    }
                }
                case LANE -> queue.lanes().onAlarm(alarm.name());
                case FIFO_DELETION -> queue.fifoQueues().cancelLine(alarm, 1);
                case DEDUPLICATION -> queue.publisher().expire(alarm.name());
                case RETENTION -> queue.totals().retentionAlarmMillis = 0;
                default -> queue.extensions().forEach(extension -> extension.onAlarm(queue, alarm));
            }
        }
    }
}
