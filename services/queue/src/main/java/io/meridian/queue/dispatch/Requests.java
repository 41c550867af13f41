// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.dispatch;

import io.meridian.control.alarm.TaskLoop;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.Header;
import io.meridian.queue.send.PendingAttempt;
import io.meridian.time.NodeClock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** One database's claims on this node, from the start of each request until its attempt has been reported. */
final class Requests {
    /** About what an attempt takes in the log besides the response. */
    private static final long ATTEMPT_BYTES = 48;

    /** While another database waits for its bytes, a body gets this long, plus the time that it takes at this rate. */
    private static final long SLOW_BODY_MILLIS = 5_000;

    private static final long SLOW_BYTES_PER_MILLI = 4 << 10;

    private final NodeClock clock;
    private final TaskLoop loop;
    private final Capacity.Share share;
    private final DispatchStats stats;
    private final Runnable onRelease;

    private final Map<Claim, Running> running = new LinkedHashMap<>();

    /** Oldest first. An attempt stays here until the group is known to have it, however long that takes. */
    private final Map<Claim, Finished> finished = new LinkedHashMap<>();

    private boolean isDiscarded;

    private static final class Running {
        final PendingAttempt pending;
        /** How much of the body a callback's message may copy. */
        final long copiedBytes;

        final LeaseTimer lease;
        final long startNanos;

        /** The body's bytes in the database's share, until the body has been written. */
        long chargedBytes;

        Running(Delivery delivery, LeaseTimer lease, PendingAttempt pending, long startNanos) {
            this.startNanos = startNanos;
            this.pending = pending;
            this.lease = lease;
            this.copiedBytes = delivery.message().spec().hasFollowUp() ? delivery.bodyBytes() : 0;
            this.chargedBytes = delivery.chargedBytes();
        }
    }

    /**
     * @param bytes its size in the log, and that of the body which a callback's message copies
     * @param release frees the response in the sender's budget
     */
    private record Finished(Attempt attempt, long bytes, Runnable release) {}

    /** @param onRelease runs when a request has ended, or has freed its bytes */
    Requests(TaskLoop loop, Capacity.Share share, DispatchStats stats, Runnable onRelease, NodeClock clock) {
        this.clock = clock;
        this.loop = loop;
        this.share = share;
        this.stats = stats;
        this.onRelease = onRelease;
    }

    /** Follows a request that has just been started. */
    void add(Delivery delivery, LeaseTimer lease, PendingAttempt pending) {
        Running request = new Running(delivery, lease, pending, clock.nanos());
        running.put(delivery.claim(), request);
        share.acquire(1, request.chargedBytes);
        stats.inFlight.incrementAndGet();
        var _ = pending.attempt().thenAcceptAsync(attempt -> ended(request, attempt), loop);
        if (request.chargedBytes > 0) {
            var _ = pending.bodyDropped().thenRunAsync(() -> bodyDropped(request), loop);
        }
    }

    private void bodyDropped(Running request) {
        share.release(0, request.chargedBytes);
        request.chargedBytes = 0;
        onRelease.run();
    }

    private void ended(Running request, Attempt attempt) {
        running.remove(attempt.claim());
        share.release(1, request.chargedBytes);
        request.chargedBytes = 0;
        stats.inFlight.decrementAndGet();
        stats.duration().add(clock.nanos() - request.startNanos);
        finish(attempt, request.copiedBytes, request.pending::release);
        onRelease.run();
    }

    /** Adds the result of a claim for which no request was started. */
    void addUnsent(Attempt attempt) {
        finish(attempt, 0, () -> {});
    }

    private void finish(Attempt attempt, long copiedBytes, Runnable release) {
        stats.count(attempt.outcome());
        if (isDiscarded) {
            release.run();
        } else {
            finished.put(attempt.claim(), new Finished(attempt, bytesOf(attempt.response()) + copiedBytes, release));
        }
    }

    private static long bytesOf(DestinationResponse response) {
        long bytes = ATTEMPT_BYTES + response.body().length() + response.error().length();
        for (Header header : response.headers()) {
            bytes += header.name().length() + header.value().length();
        }
        return bytes;
    }

    boolean hasRunning() {
        return !running.isEmpty();
    }

    boolean hasRunning(LeaseTimer lease) {
        return running.values().stream().anyMatch(request -> request.lease.equals(lease));
    }

    boolean isEmpty() {
        return running.isEmpty() && finished.isEmpty();
    }

    /** Whether there is an attempt of at most this size to report. */
    boolean hasReport(long attemptBytesMax) {
        for (Finished next : finished.values()) {
            if (next.bytes <= attemptBytesMax) {
                return true;
            }
        }
        return false;
    }

    /**
     * The oldest attempts that fit {@code bytesMax} together, or a single larger one. Attempts above
     * {@code attemptBytesMax} are skipped.
     */
    List<Attempt> nextReport(long bytesMax, long attemptBytesMax) {
        List<Attempt> attempts = new ArrayList<>();
        long bytes = 0;
        for (Finished next : finished.values()) {
            if (next.bytes > attemptBytesMax) {
                continue;
            }
            bytes += next.bytes;
            if (bytes > bytesMax && !attempts.isEmpty()) {
                break;
            }
            attempts.add(next.attempt);
        }
        return attempts;
    }

    /** All claims besides those of a report. */
    List<Claim> heldBesides(List<Attempt> report) {
        Map<Claim, Finished> unreported = new LinkedHashMap<>(finished);
        report.forEach(attempt -> unreported.remove(attempt.claim()));
        List<Claim> held = new ArrayList<>(running.keySet());
        held.addAll(unreported.keySet());
        return held;
    }

    /** Forgets the attempts that the group has applied. */
    void reported(List<Attempt> attempts) {
        for (Attempt attempt : attempts) {
            Finished done = finished.remove(attempt.claim());
            if (done != null) {
                done.release.run();
            }
        }
    }

    /** Aborts a request if it is still running. Its attempt is then reported like any other. */
    void abort(Claim claim) {
        Running request = running.get(claim);
        if (request != null) {
            request.pending.abort();
        }
    }

    /** Keeps a receiver that reads slowly from holding the node's bytes until its timeout. */
    void failSlowBodiesIfInTheWay() {
        if (!share.isInTheWay()) {
            return;
        }
        for (Running request : running.values()) {
            long millis = TimeUnit.NANOSECONDS.toMillis(clock.nanos() - request.startNanos);
            if (request.chargedBytes > 0 && millis > SLOW_BODY_MILLIS + request.chargedBytes / SLOW_BYTES_PER_MILLI) {
                request.pending.failUnlessWritten(
                        "the receiver read the request too slowly while the node was short of memory");
            }
        }
    }

    void abort(LeaseTimer lease) {
        running.values().stream()
                .filter(request -> request.lease.equals(lease))
                .forEach(request -> request.pending.abort());
    }

    void abortAll() {
        running.values().forEach(request -> request.pending.abort());
    }

    /** Aborts all requests, and reports nothing from now on. */
    void discard() {
        isDiscarded = true;
        abortAll();
        finished.values().forEach(done -> done.release.run());
        finished.clear();
    }
}
