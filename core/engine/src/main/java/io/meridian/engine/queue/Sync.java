// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.Threshold;
import io.meridian.engine.command.Replay;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.DueTick;
import java.util.List;
import java.util.Optional;

/**
 * Everything that a dispatcher asks of a queue, in one log entry: it reports attempts, renews its lease, has the due
 * alarms handled, and claims messages. A dispatcher has one at a time in flight per database.
 *
 * @param holder identifies the dispatcher, and is new each time that its node starts
 * @param sequence higher than in the holder's earlier operations; a late one is ignored
 * @param held the holder's claims other than those of the attempts; sent every few seconds and after a timeout, so that
 *     the messages of lost claims are returned
 * @param claimsMax 0 for a dispatcher that has no capacity, or no longer leads the group
 * @param handlesAlarms false for a dispatcher that no longer leads the group
 * @param bytesMax the limit on the claimed bodies, each counted by {@link Delivery#chargedBytes}
 * @param graceMillis how much longer other holders' expired leases last. After an election the group may have been
 *     without a leader for a while, so a surviving holder needs time to report
 */
@Replay.As(Replay.IGNORED)
public record Sync(
        long holder,
        long sequence,
        List<Attempt> attempts,
        Optional<List<Claim>> held,
        int claimsMax,
        boolean handlesAlarms,
        long bytesMax,
        long graceMillis)
        implements QueueOperation.Write<Sync.Result> {
    /** How long a holder's claims last after its latest operation. */
    public static final long LEASE_MILLIS = 15_000;

    /** The same for messages of FIFO queues from level 4. It is shorter, because each holds up its whole queue. */
    public static final long FIFO_LEASE_MILLIS = 5_000;

    /**
     * Limit (dispatcher): Write of the dispatcher | {ClaimBatchSize.REQUESTS_MAX} claims, {ALARMS_MAX} alarms (and
     * {ClockJumps.VISITS_MAX} more after the clock has gone back), {TICKS_MAX} schedule ticks, {Lease.EXPIRIES_MAX}
     * claims of an expired lease, and {DatabaseDispatch.REPORT_BYTES} of results or a single larger one | The next
     * write continues
     */
    private static final Threshold ALARMS_MAX = new Threshold("queue alarms per write", 1_000, 2);

    private static final int TICKS_MAX = 100;

    /**
     * What the dispatcher must do.
     *
     * @param claims the messages to send; see {@link Delivery#of}
     * @param revoked those of the held claims to abort and report as returned: they have expired or were canceled
     * @param neededBytes the size of the next message if it exceeded what was left of {@code bytesMax}; otherwise 0
     * @param expiredLeases how many leases of other holders were found to have expired
     */
    public record Result(
            List<Claim> claims, List<Claim> revoked, List<DueTick> ticks, long neededBytes, int expiredLeases) {}

    /** An operation that claims messages of any size, and grants no grace. */
    public Sync(
            long holder,
            long sequence,
            List<Attempt> attempts,
            Optional<List<Claim>> held,
            int claimsMax,
            boolean handlesAlarms) {
        this(holder, sequence, attempts, held, claimsMax, handlesAlarms, Long.MAX_VALUE, 0);
    }

    @Override
    public Result run(QueueState queue) {
        Leases leases = new Leases(queue, holder);
        attempts.forEach(new Settlement(queue)::settle);
        if (leases.hasSeen(sequence)) {
            return new Result(List.of(), List.of(), List.of(), 0, 0);
        }
        List<Claim> revoked = held.map(leases::reconcile).orElse(List.of());
        int expiredLeases = handlesAlarms ? handleAlarms(queue, leases) : 0;
        queue.retention().trim();
        Leases.Claimed claimed = leases.claim(claimsMax, bytesMax);
        leases.renew(sequence);
        return new Result(claimed.claims(), revoked, queue.dueTicks(), claimed.neededBytes(), expiredLeases);
    }

    /** Returns how many leases have expired. */
    private int handleAlarms(QueueState queue, Leases own) {
        int expiredLeases = 0;
        for (int i = 0; i < ALARMS_MAX.get() && queue.dueTicks().size() < TICKS_MAX; i++) {
            Alarm alarm = queue.alarms().takeDue(queue.nowMillis()).orElse(null);
            if (alarm == null) {
                break;
            }
            switch (alarm.kind()) {
                case MESSAGE -> queue.messages().schedule(queue.messages().get(alarm.number()));
                case LEASE -> {
                    // This holder is evidently alive, and renews its lease afterwards.
                    if (!own.isOwn(alarm.number()) && Lease.of(queue, alarm).expire(graceMillis)) {
                        expiredLeases++;
                    }
                }
                case LANE -> queue.lanes().onAlarm(alarm.name());
                case FIFO_DELETION -> queue.fifoQueues().cancelBacklog(alarm, 1);
                case DEDUPLICATION -> queue.publisher().expire(alarm.name());
                case CLOCK_CORRECTION -> new ClockJumps(queue).continueCorrection();
                case RETENTION -> queue.totals().retentionAlarmMillis = 0;
                default -> queue.extensions().forEach(extension -> extension.onAlarm(queue, alarm));
            }
        }
        return expiredLeases;
    }
}
