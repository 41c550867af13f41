// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.records;

import io.meridian.control.common.ControlException;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.common.GroupCalls;
import io.meridian.engine.Args;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.family.catalog.CatalogCommands;
import io.meridian.engine.placement.Layout;
import io.meridian.proto.Epoch;
import io.meridian.router.route.InternalProposer;
import io.meridian.rpc.Backoff;
import io.meridian.time.NodeClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Small records by key, replicated in the metadata group and copied to every node (ADR 0076). Backups of that group
 * include them.
 *
 * <p>Reads use the node's copy: they never block, and work while the group has no leader. The other methods block, and
 * throw {@link ControlException}. Thread-safe.
 */
public final class RecordStore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RecordStore.class);

    /** The longest wait for one attempt to reach the leader, which may queue behind another. */
    private static final long SYNC_MILLIS = 3_000;

    /** How long a commit waits for the nearest replica, before it asks the leader for its own change. */
    private static final long NEAREST_MILLIS = 50;

    private static final Backoff CONFLICT_BACKOFF = Backoff.exponential(Duration.ofMillis(1), Duration.ofMillis(64));

    private final NodeClock clock;
    private final GroupCalls groups;
    private final RecordCache cache;
    private final RecordFollower follower;
    private final LostRecords lost;

    /** A change of one record: {@code before} is empty if it was added, and {@code after} if it was deleted. */
    public record Change(String key, Optional<StoredRecord> before, Optional<StoredRecord> after) {}

    /**
     * The first {@link #tick} starts to follow the group.
     *
     * @param cache the copy that was loaded from this data directory
     */
    public RecordStore(GroupCalls groups, RecordCache cache, Path directory) {
        this.clock = groups.clock();
        this.groups = groups;
        this.cache = cache;
        this.lost = new LostRecords(groups, directory);
        this.follower = new RecordFollower(groups, cache, lost, directory);
    }

    /** The node's clock. */
    public NodeClock clock() {
        return clock;
    }

    public LostRecords lost() {
        return lost;
    }

    /** Whether this node has records that a failover has lost, or has yet to find out. */
    public boolean mayHaveLost() {
        return (cache.revision() > 0
                        && cache.timeline().epoch() != groups.metadataEpoch().getNumber())
                || !lost.isEmpty();
    }

    /** Call about once a second, and after each topology change. Does not block. */
    public void tick() {
        follower.tick();
    }

    public Optional<StoredRecord> get(String key) {
        return cache.get(key);
    }

    /** The records whose keys start with a prefix, in order of key. */
    public List<StoredRecord> list(String prefix) {
        return stream(prefix).toList();
    }

    /** Like {@link #list}, without copying; it may or may not show changes that are applied meanwhile. */
    public Stream<StoredRecord> stream(String prefix) {
        return cache.withPrefix(prefix);
    }

    /**
     * Registers a listener, and passes it all current records as additions. It is then called after each update of the
     * copy, one update at a time, and must not block. It may miss intermediate values. A failover or a restore can
     * bring back earlier ones.
     */
    public void onChange(Consumer<List<Change>> listener) {
        cache.onChange(listener);
    }

    /** Whether the node is about to fetch the changes that it has missed while it was down. */
    public boolean isLoading() {
        return follower.isLoading();
    }

    /** The revision of the last change that the copy has. */
    public long revision() {
        return cache.revision();
    }

    /**
     * Whether the metadata group has resumed after a failover, and the copy is still from before it. It may then lack
     * revocations that were acknowledged, so it must not be used to let anyone in.
     */
    public boolean predatesFailover() {
        Epoch epoch = groups.metadataEpoch();
        return epoch.getNumber() != 0
                && epoch.getSource().isEmpty()
                && cache.publishedTimeline().epoch() != epoch.getNumber()
                && follower.mayHaveRecords();
    }

    /** Whether the copy is older than the operator allows for letting anyone in. */
    public boolean isTooStale() {
        return groups.isMetadataTooStale();
    }

    public Timeline timeline() {
        return cache.timeline();
    }

    /**
     * Waits until the copy and its listeners have every change that was committed before this call. Throws if the
     * metadata group has no leader within the request timeout.
     */
    public void sync() {
        long deadlineNanos = groups.deadlineNanos();
        while (true) {
            try {
                syncOnce();
                return;
            } catch (ControlException failed) {
                if (clock.nanos() - deadlineNanos >= 0) {
                    throw failed;
                }
                GroupCalls.pause(GroupCalls.RETRY_MILLIS, clock);
            }
        }
    }

    /** Like {@link #sync} with one attempt, for readers that prefer a possibly stale copy to an error. */
    public boolean trySync() {
        try {
            syncOnce();
            return true;
        } catch (ControlException failed) {
            LOG.debug("using the local copy of the records: {}", failed.getMessage());
            return false;
        }
    }

    private void syncOnce() {
        try {
            var _ = follower.sync(false).get(SYNC_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof ControlException refused) {
                throw Kind.UNAVAILABLE.error(refused.getMessage());
            }
            throw new IllegalStateException("the records cannot be fetched", failed);
        } catch (TimeoutException _) {
            throw Kind.UNAVAILABLE.error("the metadata group " + groups.metadataGroup() + " does not answer");
        } catch (InterruptedException _) {
            throw ControlException.interrupted(Kind.UNAVAILABLE);
        }
    }

    /** Like {@link #trySync} without blocking, and at a bounded rate, for requests that anyone can cause. */
    public CompletableFuture<Boolean> refresh() {
        return follower.sync(true)
                .handle((_, failure) -> failure == null)
                .completeOnTimeout(false, SYNC_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Starts a transaction on the node's copy, for {@link #commit}. */
    public RecordBatch newBatch() {
        return new RecordBatch(cache::get);
    }

    /**
     * Applies a batch atomically, and waits for the node's copy to show it. Returns false, and changes nothing, if a
     * record that the batch has read has changed.
     */
    public boolean commit(RecordBatch batch) {
        return batch.isEmpty() || write(batch).isPresent();
    }

    /** Returns the batch's log entry; empty after a conflict. */
    private Optional<Layout.Fence> write(RecordBatch batch) {
        Args line = batch.toLine();
        String group = groups.metadataGroup();
        groups.requireLevel(group);
        InternalProposer.Result result = groups.write(group, OpenDatabases.SYSTEM_ID, line);
        if (result.reply() instanceof Reply.Nil) {
            return Optional.empty();
        }
        if (!(result.reply() instanceof Reply.Int(long revision))) {
            throw result.reply() instanceof Reply.Failure failure && failure.kind() == FailureKind.OOM
                    ? Kind.CONFLICT.error(failure.detail() + ": delete databases, teams or API keys first")
                    : GroupCalls.errorOf(result);
        }
        if (!awaitNearest(Timeline.of(result.entry()), revision)) {
            var _ = trySync();
        }
        if (batch.isRevocation()) {
            Revocation revocation = new Revocation(groups, result.entry());
            revocation.awaitReachable();
            revocation.confirm();
        }
        return Optional.of(result.entry());
    }

    /**
     * Runs a request that revokes something. If it finds nothing to revoke, an earlier attempt may have done so with an
     * unknown outcome, so its error stands only once all records are safe from the loss of a region. The caller has
     * just synced.
     *
     * @param isNotFound whether the request's error says that there is nothing to revoke
     */
    public void revoke(Runnable request, Predicate<RuntimeException> isNotFound) {
        Timeline seen = cache.timeline();
        try {
            request.run();
        } catch (RuntimeException failed) {
            if (isNotFound.test(failed) && cache.revision() > 0) {
                confirm(seen);
            }
            throw failed;
        }
    }

    /**
     * Waits until every change that the copy has shown in this timeline is safe from the loss of a region, and
     * otherwise reports an unknown outcome.
     */
    public void confirm(Timeline seen) {
        new Revocation(groups, latestEntry(seen)).confirm();
    }

    /** An entry at or after every change that the copy has shown in this timeline. */
    private Layout.Fence latestEntry(Timeline seen) {
        InternalProposer.Result read;
        try {
            read = groups.read(
                    groups.metadataGroup(), OpenDatabases.SYSTEM_ID, CatalogCommands.changesLine(cache.revision(), 0));
        } catch (ControlException failed) {
            throw Kind.UNKNOWN.error(
                    "the change is in effect, but cannot be confirmed: repeat the request; " + failed.getMessage());
        }
        if (!Timeline.of(read.entry()).equals(seen)) {
            throw Revocation.overtaken();
        }
        return read.entry();
    }

    private boolean awaitNearest(Timeline timeline, long revision) {
        long deadlineNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(NEAREST_MILLIS);
        try {
            while (true) {
                CompletableFuture<Boolean> next = cache.nextUpdate();
                if (cache.timeline().equals(timeline) && cache.revision() >= revision) {
                    return true;
                }
                var _ = next.get(deadlineNanos - clock.nanos(), TimeUnit.NANOSECONDS);
            }
        } catch (TimeoutException | ExecutionException _) {
            return false;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Runs a transaction on the latest records and commits it. After a conflict it runs again, until the request
     * timeout. The transaction may throw to give up.
     */
    public void change(Consumer<RecordBatch> transaction) {
        var _ = compute(batch -> {
            transaction.accept(batch);
            return true;
        });
    }

    /** Like {@link #change}; returns the result of the run that was committed. */
    public <T> T compute(Function<RecordBatch, T> transaction) {
        sync();
        return computeAfterSync(transaction);
    }

    /** Like {@link #compute}, for a caller that has just synced or committed. */
    public <T> T computeAfterSync(Function<RecordBatch, T> transaction) {
        return run(transaction).result();
    }

    /** A transaction's result, and its revocation, which the caller has yet to confirm. */
    public record Revoked<T>(T result, Revocation revocation) {}

    /**
     * Like {@link #computeAfterSync}, for a revocation with further steps that must not wait for other regions. If the
     * transaction writes nothing, the revocation is that of an earlier attempt.
     */
    public <T> Revoked<T> beginRevocation(Function<RecordBatch, T> transaction) {
        Timeline seen = cache.timeline();
        Committed<T> committed = run(transaction);
        Revocation revocation = new Revocation(groups, committed.entry().orElseGet(() -> latestEntry(seen)));
        revocation.awaitReachable();
        return new Revoked<>(committed.result(), revocation);
    }

    /** @param entry empty if the transaction wrote nothing */
    private record Committed<T>(T result, Optional<Layout.Fence> entry) {}

    private <T> Committed<T> run(Function<RecordBatch, T> transaction) {
        long deadlineNanos = groups.deadlineNanos();
        for (int conflicts = 0; ; conflicts++) {
            RecordBatch batch = newBatch();
            T result = transaction.apply(batch);
            Optional<Layout.Fence> entry = batch.isEmpty() ? Optional.empty() : write(batch);
            if (batch.isEmpty() || entry.isPresent()) {
                return new Committed<>(result, entry);
            }
            if (clock.nanos() - deadlineNanos >= 0) {
                throw Kind.UNAVAILABLE.error("too many other requests are changing the same record");
            }
            GroupCalls.pause(
                    TimeUnit.NANOSECONDS.toMillis(CONFLICT_BACKOFF
                            .withJitter(ThreadLocalRandom.current())
                            .delayNanos(conflicts, 0)),
                    clock);
            sync();
        }
    }

    @Override
    public void close() {
        follower.close();
    }
}
