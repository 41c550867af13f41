// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.dispatch;

import io.meridian.control.alarm.AlarmWatch;
import io.meridian.engine.Args;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.family.queue.QueueCommands;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.SigningKeyOperations;
import io.meridian.engine.queue.Sync;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.DueTick;
import io.meridian.engine.queue.model.SigningKeys;
import io.meridian.metadata.Database;
import io.meridian.queue.common.QueuePolicy;
import io.meridian.queue.schedule.Ticks;
import io.meridian.rpc.Backoff;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when one database needs a {@link Sync}, and acts on its result. It exists only while the database is due or
 * has claims on this node, and has one Sync at a time in flight.
 *
 * <p>It claims only while this node leads the database's main group. Otherwise it goes on renewing and reporting to
 * whichever node does, so that neither a new leader nor a move causes a duplicate.
 */
final class DatabaseDispatch implements GroupOutbox.Source {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseDispatch.class);

    /** The limit on the size of the attempts in one Sync, and the lower limit on a full disk. */
    private static final long REPORT_BYTES = 1 << 20;

    private static final long DISK_FULL_REPORT_BYTES = CommandBatch.BYTES_MAX.standard() / 4;

    /** How often the alarms of a database are handled while it can claim nothing for lack of capacity. */
    private static final long STARVED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long RECONCILE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The least delay after which a claim with a rate limit counts as stale. */
    private static final long STALE_MILLIS_MIN = 500;

    private static final Backoff WITH_CLAIMS = Backoff.exponential(Duration.ofMillis(20), Duration.ofMillis(500));
    private static final Backoff WITHOUT_CLAIMS = Backoff.exponential(Duration.ofMillis(20), Duration.ofSeconds(10));

    /** After this many failures in a row, which outlast any election, the reason is logged. */
    private static final int FAILURES_UNTIL_WARNING = 16;

    private final NodeClock clock;
    private final DispatchContext node;
    private final ClaimBatchSize batchSize;
    private final Requests requests;
    private final LeaseTimer ordinaryLease;
    private final LeaseTimer fifoLease;
    private final List<LeaseTimer> leases;
    private final Runnable advance = this::advance;

    private Database database;
    private GroupOutbox outbox;
    private List<DueTick> ticks = List.of();

    private boolean isDue;
    private long dueSinceNanos;
    private long alarmsHandledNanos;

    /**
     * Starts overdue, so that the first Sync returns any claims that a delayed earlier one made. A holder never expires
     * its own lease.
     */
    private long reconciledNanos;

    /** Whether a Sync may have claimed messages of which the dispatcher has not heard. */
    private boolean isInDoubt;

    /** Whether it is waiting for a wake, for its outbox, for the result, or for the end of a backoff. */
    private boolean isBusy;

    /** Whether a Sync is in flight, whose result the alarms may not show yet. */
    private boolean isSyncing;

    private boolean isClaiming;
    private int failures;
    private boolean hadStaleClaims;
    private boolean isClosed;

    DatabaseDispatch(DispatchContext node, Database database, GroupOutbox outbox) {
        this.clock = node.clock;
        this.fifoLease = new LeaseTimer(Sync.FIFO_LEASE_MILLIS, 1_000, 500, clock);
        this.ordinaryLease = new LeaseTimer(Sync.LEASE_MILLIS, 5_000, 1_000, clock);
        this.leases = List.of(ordinaryLease, fifoLease);
        this.reconciledNanos = clock.nanos() - RECONCILE_NANOS;
        this.alarmsHandledNanos = clock.nanos() - STARVED_NANOS;
        this.node = node;
        this.database = database;
        this.outbox = outbox;
        Capacity.Share share = node.capacity.newShare();
        this.batchSize = new ClaimBatchSize(share);
        this.requests = new Requests(
                node.loop,
                share,
                node.stats,
                () -> {
                    node.offerRequest();
                    advance();
                },
                clock);
    }

    /** Takes the database's new settings. */
    void update(Database changed) {
        database = changed;
    }

    /** Records that an alarm is due in a group that this node leads. */
    void onDue(GroupOutbox group, long overdueMillis) {
        if (isSyncing) {
            return;
        }
        if (!isDue) {
            isDue = true;
            dueSinceNanos = clock.nanos() - TimeUnit.MILLISECONDS.toNanos(overdueMillis);
        }
        if (!isBusy) {
            outbox = group;
            advance();
        }
    }

    /** Call it a few times a second. It keeps the lease, and resumes what has waited for time or capacity. */
    void check() {
        for (LeaseTimer lease : leases) {
            if (requests.hasRunning(lease) && lease.abandonIfEnding()) {
                LOG.warn("database {}: aborting deliveries, because their lease cannot be renewed", database.name());
                node.stats.abandonedLeases.incrementAndGet();
                requests.abort(lease);
            }
        }
        requests.failSlowBodiesIfInTheWay();
        advance();
    }

    private void advance() {
        if (isBusy || isClosed) {
            return;
        }
        Replica leader = outbox.localLeader().orElse(null);
        isDue &= leader != null && node.mayClaim;
        batchSize.awaitBytes(isDue && mayClaim());
        if (!mustReport() && !wantsAlarms()) {
            if (isDue && !requests.hasRunning() && !batchSize.hasRequest()) {
                node.awaitRequest(advance);
            }
            return;
        }
        isBusy = true;
        if (leader == null || !leader.sleepers().isAsleep(database.id())) {
            outbox.add(this, isRenewalDue());
            return;
        }
        // A batch that needs a sleeping database would wait for it, and with it the batch's other databases.
        node.wakes.wake(leader, database.id(), failure -> {
            if (failure == null) {
                outbox.add(this, true);
            } else {
                retryLater(failure.line());
            }
        });
    }

    private boolean isRenewalDue() {
        return isInDoubt
                || (!requests.isEmpty() && mustReconcile())
                || leases.stream().anyMatch(lease -> lease.mustRenew() && requests.hasRunning(lease));
    }

    /** Whether it is time to list the held claims, which also reveals those that have been canceled. */
    private boolean mustReconcile() {
        return isInDoubt || clock.nanos() - reconciledNanos >= RECONCILE_NANOS;
    }

    private boolean mustReport() {
        return isRenewalDue() || requests.hasReport(attemptBytesMax()) || (!ticks.isEmpty() && !outbox.isDiskFull());
    }

    private long attemptBytesMax() {
        return outbox.isDiskFull() ? DISK_FULL_REPORT_BYTES : Long.MAX_VALUE;
    }

    private boolean wantsAlarms() {
        return isDue && mayClaim() && (batchSize.hasCapacity() || clock.nanos() - alarmsHandledNanos >= STARVED_NANOS);
    }

    /** A database that has used up its share of the group's time waits as its clients do. */
    private boolean mayClaim() {
        return node.mayClaim
                && !outbox.isDiskFull()
                && outbox.localLeader().isPresent()
                && node.router.quotas().timeBudgets().waitNanos(database.id()) <= 0;
    }

    @Override
    public Optional<GroupOutbox.Writes> nextWrites() {
        if (isClosed || (!mustReport() && !wantsAlarms())) {
            isBusy = false;
            return Optional.empty();
        }
        isSyncing = true;
        node.stats.syncs.incrementAndGet();
        return Optional.of(new Round());
    }

    private void retryLater(String reason) {
        if (++failures == FAILURES_UNTIL_WARNING) {
            LOG.warn("database {}: its messages are waiting: {}", database.name(), reason);
        }
        batchSize.awaitBytes(false);
        Backoff backoff = requests.isEmpty() ? WITHOUT_CLAIMS : WITH_CLAIMS;
        var _ = node.loop.schedule(backoff.delayNanos(failures - 1, 0), () -> {
            node.outboxOf(database).ifPresent(main -> outbox = main);
            resume();
        });
    }

    private void resume() {
        isBusy = false;
        node.watchOf(outbox).ifPresent(AlarmWatch::refresh);
        advance();
    }

    /** Whether a request is running, or may be about to start. */
    boolean isDelivering() {
        return requests.hasRunning() || isClaiming;
    }

    /** Whether the group has, or may have, claims in this dispatcher's name, or waits for its ticks. */
    boolean hasObligations() {
        return isSyncing || isInDoubt || !requests.isEmpty() || !ticks.isEmpty();
    }

    /** Whether it has nothing to do, and may be forgotten. */
    boolean isIdle() {
        return isClosed || (!isBusy && !isDue && !hasObligations());
    }

    long overdueNanos() {
        return isDue ? clock.nanos() - dueSinceNanos : 0;
    }

    /** Aborts the running requests, and returns their messages. */
    void abortAll() {
        requests.abortAll();
    }

    /** Stops for good, because the database is gone. */
    void close() {
        isClosed = true;
        batchSize.awaitBytes(false);
        requests.discard();
    }

    /** One Sync, and the operations that precede it in its batch. */
    private final class Round implements GroupOutbox.Writes {
        private final long startNanos = clock.nanos();
        private final List<Args> lines = new ArrayList<>();
        private final QueuePolicy policy = node.policies.apply(database);
        private final boolean hasTicks = !ticks.isEmpty() && !outbox.isDiskFull();
        private final ClaimBatchSize.Grant grant;
        private final Sync sync;

        Round() {
            boolean mayClaim = mayClaim();
            this.grant = mayClaim ? batchSize.reserve() : ClaimBatchSize.Grant.NONE;
            isClaiming = grant.requests() > 0;
            if (isClaiming && !node.databasesWithKeys.contains(database.id())) {
                add(new SigningKeyOperations.InitSigningKeys(policy.initialKeys()));
            }
            if (hasTicks) {
                // Ticks use no commands, so the throttle would not limit what they cost.
                add(
                        node.router.quotas().isThrottled(database.id())
                                ? Ticks.postponing(ticks, "the database has used up its monthly budget")
                                : Ticks.operationFor(ticks));
            }
            List<Attempt> report = requests.nextReport(Math.min(REPORT_BYTES, attemptBytesMax()), attemptBytesMax());
            this.sync = new Sync(
                    node.holder,
                    node.nextSequence(),
                    report,
                    mustReconcile() ? Optional.of(requests.heldBesides(report)) : Optional.empty(),
                    grant.requests(),
                    mayClaim,
                    grant.bytes(),
                    node.graceMillis(outbox));
            add(sync);
        }

        private void add(QueueOperation<?> operation) {
            lines.add(QueueCommands.lineOf(operation, policy.limits()));
        }

        @Override
        public int database() {
            return database.id();
        }

        @Override
        public List<Args> lines() {
            return lines;
        }

        @Override
        public void failed(CommandBatch.Outcome outcome, String reason) {
            fail(outcome == CommandBatch.Outcome.UNKNOWN, reason);
        }

        private void fail(boolean mayBeApplied, String reason) {
            node.stats.failedSyncs.incrementAndGet();
            isInDoubt |= mayBeApplied && isClaiming;
            end();
            retryLater(reason);
        }

        private void end() {
            batchSize.release(grant);
            isSyncing = false;
            isClaiming = false;
        }

        @Override
        public void applied(List<Reply> replies) {
            if (replies.getLast() instanceof Reply.Failure failure) {
                if (failure.equals(Errors.DATABASE_DELETED)) {
                    close();
                }
                fail(failure.kind().mayBeApplied(), failure.line());
                return;
            }
            Sync.Result result = QueueCommands.resultOf(sync, replies.getLast());
            accept(result);
            Replica replica = outbox.route().localReplica();
            if (result.claims().isEmpty() || replica == null) {
                start(result.claims(), Optional.empty());
                return;
            }
            int id = database.id();
            var _ = replica.readSoon(
                    id,
                    () -> ClaimedMessages.read(replica, id, result.claims()),
                    node.loop,
                    messages -> start(result.claims(), messages));
        }

        private void accept(Sync.Result result) {
            requests.reported(sync.attempts());
            leases.forEach(lease -> lease.renewed(startNanos));
            if (sync.held().isPresent()) {
                reconciledNanos = startNanos;
                isInDoubt = false;
            }
            result.revoked().forEach(requests::abort);
            node.stats.expiredLeases.addAndGet(result.expiredLeases());
            // Ticks that are dropped here, or whose operation has failed, are handed out again.
            if (hasTicks || !result.ticks().isEmpty()) {
                ticks = result.ticks();
            }
            if (isClaiming) {
                // The next scan of the alarms tells whether there is more.
                isDue = result.neededBytes() > 0;
                batchSize.adapt(grant, result);
            }
            if (sync.handlesAlarms()) {
                alarmsHandledNanos = clock.nanos();
            }
            if (!result.claims().isEmpty()) {
                dueSinceNanos = alarmsHandledNanos;
            }
        }

        private void start(List<Claim> claims, Optional<ClaimedMessages> read) {
            end();
            SigningKeys keys = read.flatMap(ClaimedMessages::keys).orElse(null);
            if (keys != null && node.maySend && !isClosed && !ordinaryLease.isEnding()) {
                node.databasesWithKeys.add(database.id());
                send(read.orElseThrow(), keys);
            } else if (!claims.isEmpty()) {
                node.databasesWithKeys.remove(database.id());
                claims.forEach(claim -> requests.addUnsent(Attempt.returned(claim, 0)));
                retryLater("its claimed messages cannot be read");
                return;
            }
            failures = 0;
            resume();
        }

        private void send(ClaimedMessages messages, SigningKeys keys) {
            // Never return stale claims twice in a row, or a group that is always slow would deliver nothing.
            long ageMillis = hadStaleClaims ? 0 : TimeUnit.NANOSECONDS.toMillis(clock.nanos() - startNanos);
            hadStaleClaims = false;
            messages.unsendable().forEach(requests::addUnsent);
            for (ClaimedMessages.Sendable next : messages.sendable()) {
                Delivery delivery = next.delivery();
                LeaseTimer lease = next.hasFifoLease() ? fifoLease : ordinaryLease;
                if (isStale(delivery, ageMillis)) {
                    hadStaleClaims = true;
                    requests.addUnsent(Attempt.returned(delivery.claim(), 0));
                } else if (lease.isEnding()) {
                    requests.addUnsent(Attempt.returned(delivery.claim(), 0));
                } else {
                    node.stats.lateness().add(TimeUnit.MILLISECONDS.toNanos(next.lateMillis()));
                    requests.add(delivery, lease, node.sender.send(database.name(), delivery, keys, policy));
                }
            }
        }

        /** Whether the request would arrive together with those of a later rate window, and so exceed the rate. */
        private static boolean isStale(Delivery delivery, long ageMillis) {
            return delivery.message()
                    .spec()
                    .flowControl()
                    .filter(flow -> flow.rate() > 0 && ageMillis > Math.max(STALE_MILLIS_MIN, flow.periodMillis() / 2))
                    .isPresent();
        }
    }
}
