// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.dispatch;

import io.meridian.control.alarm.TaskLoop;
import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.entry.TimeAccounts;
import io.meridian.router.Router;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.InternalBatch;
import io.meridian.router.route.InternalProposer;
import io.meridian.time.NodeClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Sends the writes of many databases to one group's leader, in a few batches at a time. It retries nothing. */
final class GroupOutbox {
    /**
     * Limit (dispatcher): Writes in flight | One per database; {BATCHES_MAX} batches of up to {DATABASES_MAX} databases
     * per group | They wait; lease renewals go first
     */
    private static final int BATCHES_MAX = 4;

    private static final int DATABASES_MAX = 32;

    /** A batch that has reached this size takes no further database, so that a full disk still admits it. */
    private static final int BATCH_BYTES = CommandBatch.BYTES_MAX.standard() / 2;

    /** Short enough to try another leader before a lease ends. The local replica fails a lost batch by itself. */
    private static final long REMOTE_ANSWER_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long LOCAL_ANSWER_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A large batch gets one second more for each megabyte. */
    private static final long ANSWER_NANOS_PER_BYTE = 1_000;

    /** How long a refusal for lack of disk space is assumed to hold. */
    private static final long DISK_FULL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final NodeClock clock;
    private final Router router;
    private final GroupRoute route;
    private final TaskLoop loop;
    private final TimeAccounts accounts;
    private final Runnable flushSoon;

    private final ArrayDeque<Source> waiting = new ArrayDeque<>();
    private final Set<Batch> inFlight = new LinkedHashSet<>();

    /** Each is an origin in the group's deduplication table, so they are reused. */
    private final ArrayDeque<InternalProposer> idleProposers = new ArrayDeque<>();

    private long diskFullUntilNanos;

    /** A database that has something to write. */
    interface Source {
        /** Builds its writes at the last moment; empty if it no longer has any. */
        Optional<Writes> nextWrites();
    }

    /** One database's part of a batch. Exactly one of the two results follows, on the loop. */
    interface Writes {
        int database();

        List<Args> lines();

        /** Receives one reply per line. */
        void applied(List<Reply> replies);

        void failed(CommandBatch.Outcome outcome, String reason);
    }

    GroupOutbox(Router router, GroupRoute route, TaskLoop loop) {
        this.clock = router.clock();
        this.diskFullUntilNanos = clock.nanos();
        this.router = router;
        this.route = route;
        this.loop = loop;
        this.accounts = router.quotas().timeBudgets().accountsOf(route::localReplica);
        this.flushSoon = loop.coalescing(this::flush);
    }

    GroupRoute route() {
        return route;
    }

    /** The local replica, if it leads the group and writes go to it. */
    Optional<Replica> localLeader() {
        return Optional.ofNullable(route.localReplica())
                .filter(replica -> replica.isLeader() && route.servesLocally())
                .filter(_ -> route.leader().orElse("").equals(router.self()));
    }

    /** Whether the group has just refused writes, and so takes only those that count as removals. */
    boolean isDiskFull() {
        return clock.nanos() - diskFullUntilNanos < 0;
    }

    /** @param isUrgent whether it goes ahead of those that are waiting */
    void add(Source source, boolean isUrgent) {
        if (isUrgent) {
            waiting.addFirst(source);
        } else {
            waiting.addLast(source);
        }
        flushSoon.run();
    }

    private void flush() {
        while (inFlight.size() < BATCHES_MAX && !waiting.isEmpty()) {
            List<Writes> parts = takeParts();
            if (!parts.isEmpty()) {
                Batch batch = new Batch(parts, idleProposers.isEmpty() ? router.newProposer() : idleProposers.pop());
                inFlight.add(batch);
                batch.proposer.send(batch, batch::fill);
            }
        }
    }

    private List<Writes> takeParts() {
        List<Writes> parts = new ArrayList<>();
        long bytes = 0;
        while (parts.size() < DATABASES_MAX && bytes < BATCH_BYTES && !waiting.isEmpty()) {
            Writes next = waiting.remove().nextWrites().orElse(null);
            if (next != null) {
                parts.add(next);
                bytes += next.lines().stream().mapToLong(Args::byteCount).sum();
            }
        }
        return parts;
    }

    /** Gives up on the batches that have not been answered in time. */
    void timeOutOverdue() {
        for (Batch batch : List.copyOf(inFlight)) {
            long limitNanos = batch.node().equals(router.self()) ? LOCAL_ANSWER_NANOS : REMOTE_ANSWER_NANOS;
            if (clock.nanos() - batch.sentNanos > limitNanos + batch.bytes * ANSWER_NANOS_PER_BYTE) {
                // Its proposer is not reused: a leader that holds this batch back would hold back the next one too.
                inFlight.remove(batch);
                batch.failParts(CommandBatch.Outcome.UNKNOWN, "its leader does not answer");
                flushSoon.run();
            }
        }
    }

    boolean isIdle() {
        return waiting.isEmpty() && inFlight.isEmpty();
    }

    private final class Batch extends InternalBatch {
        final List<Writes> parts;
        final InternalProposer proposer;
        final long sentNanos = clock.nanos();
        long bytes;

        Batch(List<Writes> parts, InternalProposer proposer) {
            super(route);
            this.parts = parts;
            this.proposer = proposer;
        }

        void fill(CommandBatch batch) {
            batch.accounts(accounts);
            for (Writes part : parts) {
                for (Args line : part.lines()) {
                    batch.write(
                            part.database(), 0, router.commands().require(line).spec(), line);
                }
            }
            bytes = batch.bytes().length();
        }

        @Override
        public void applied(Reply[] replies, long incarnation, long index, boolean isDuplicate) {
            end(() -> {
                int from = 0;
                for (Writes part : parts) {
                    int until = from + part.lines().size();
                    part.applied(Arrays.asList(replies).subList(from, until));
                    from = until;
                }
            });
        }

        @Override
        public void onFailure(String reason) {
            end(() -> {
                if (outcome() == CommandBatch.Outcome.TAKES_NO_WRITES) {
                    diskFullUntilNanos = clock.nanos() + DISK_FULL_NANOS;
                }
                failParts(outcome(), reason);
            });
        }

        void failParts(CommandBatch.Outcome outcome, String reason) {
            parts.forEach(part -> part.failed(outcome, reason));
        }

        private void end(Runnable report) {
            loop.execute(() -> {
                if (inFlight.remove(this)) {
                    idleProposers.push(proposer);
                    flushSoon.run();
                    report.run();
                }
            });
        }
    }
}
