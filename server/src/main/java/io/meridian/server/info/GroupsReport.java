// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.info;

import io.meridian.engine.Reply;
import io.meridian.engine.Response;
import io.meridian.store.NodeAgreedClock;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.store.common.ReplicaStatus;
import io.meridian.store.state.NoDigestException;
import io.meridian.store.state.ReplicaDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Reports to clients on the local replicas, ordered by group name. */
final class GroupsReport {
    /** How long MERIDIAN DIGEST waits for busy replicas. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Store store;
    // One digest at a time: each may scan all keys on this node.
    private final ThreadPoolExecutor digesting =
            new ThreadPoolExecutor(1, 1, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), GroupsReport::digestThread);

    GroupsReport(Store store) {
        this.store = store;
        digesting.allowCoreThreadTimeOut(true);
    }

    private static Thread digestThread(Runnable task) {
        return Thread.ofPlatform().daemon().name("meridian-digest").unstarted(task);
    }

    /** The sum of the applied indexes of all local replicas. */
    long appliedEntries() {
        return store.replicas().stream().mapToLong(Replica::appliedIndex).sum();
    }

    private List<Replica> replicas(Predicate<String> isShown) {
        return store.replicas().stream()
                .filter(replica -> isShown.test(replica.group()))
                .sorted(Comparator.comparing(Replica::group))
                .toList();
    }

    /** The agreed wall clock, from which clients compute deadlines such as for EXPIREAT. */
    long agreedClockMicros() {
        return NodeAgreedClock.micros(store);
    }

    /** One status line per replica, for INFO's Meridian section. */
    List<String> lines(Predicate<String> isShown) {
        List<String> lines = new ArrayList<>();
        for (Replica replica : replicas(isShown)) {
            lines.add("group" + lines.size() + ":" + line(replica.status()));
        }
        return lines;
    }

    /** Uses the format of Redis' multi-value fields (db0, slave0), so that client libraries can parse it. */
    private static String line(ReplicaStatus replica) {
        return "name=" + replica.group()
                + ",role=" + replica.role()
                + ",applied=" + replica.appliedIndex()
                + ",commit=" + replica.committedIndex()
                + ",leader=" + replica.leader().orElse("")
                + ",staleness_ms=" + replica.reportedStalenessMillis().orElse(-1)
                + ",wall_clock_ahead_ms=" + replica.wallAheadMillis()
                + ",level=" + replica.level();
    }

    /** MERIDIAN DIGEST for one database or for all; see {@code Host.digests}. */
    Response digests(OptionalInt database, Predicate<String> isShown) {
        // The deadline starts now, not when the task runs; otherwise the waits of queued callers would add up.
        long deadlineNanos = store.clock().nanos() + TIMEOUT.toNanos();
        return new Response.Later(CompletableFuture.supplyAsync(
                () -> new Reply.Array(replicas(isShown).stream()
                        .map(replica -> digest(replica, database, deadlineNanos))
                        .toList()),
                digesting));
    }

    private Reply digest(Replica replica, OptionalInt database, long deadlineNanos) {
        try {
            Duration left = Duration.ofNanos(deadlineNanos - store.clock().nanos());
            ReplicaDigest digest =
                    database.isPresent() ? replica.digest(database.getAsInt(), left) : replica.digest(left);
            return new Reply.Array(List.of(
                    Reply.Bulk.of(replica.group()),
                    new Reply.Int(digest.index()),
                    Reply.Bulk.of(digest.value().toString())));
        } catch (NoDigestException notTaken) {
            return new Reply.Array(List.of(
                    Reply.Bulk.of(replica.group()),
                    new Reply.Int(replica.appliedIndex()),
                    new Reply.Failure("ERR no digest, " + notTaken.getMessage())));
        }
    }
}
