// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.records;

import io.meridian.control.common.BackgroundThread;
import io.meridian.control.common.ControlException;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.common.GroupCalls;
import io.meridian.engine.ByteReader;
import io.meridian.engine.FailureKind;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.Threshold;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.database.RecordTable;
import io.meridian.engine.entry.GroupView;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.family.catalog.CatalogCommands;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.InternalProposer;
import io.meridian.rpc.Backoff;
import io.meridian.time.NodeClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node's {@link RecordCache} up to date. The local replica of the metadata group, or the replica feed, reports
 * each change, and the follower then fetches what follows its revision. Thread-safe.
 */
final class RecordFollower implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RecordFollower.class);

    private static final Threshold PAGE_BYTES = new Threshold("record page bytes", 256 << 10, 256);

    /** A replica that is staler than this may be cut off, and so the leader is polled instead. */
    private static final long STALE_MILLIS = 5_000;

    /**
     * Limit (catalog): Fetches that unknown tokens cause | One at a time, at least {REFRESH_NANOS} apart | Logins share
     * the next one
     */
    private static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The changes of this long share one fetch while the nearest replica replays what the copy already has. */
    private static final Duration CATCH_UP_DELAY = Duration.ofMillis(100);

    /** After this many quick retries of a failed fetch, only the tick retries. */
    private static final int QUICK_RETRIES = 5;

    private static final Backoff BACKOFF = Backoff.exponential(Duration.ofMillis(25), Duration.ofMillis(400));

    private final NodeClock clock;
    private final GroupCalls groups;
    private final RecordCache cache;
    private final BackgroundThread thread = new BackgroundThread("records");
    private final Runnable followSoon = thread.coalesced(this::follow, Duration.ZERO);
    private final Runnable followLater = thread.coalesced(this::follow, CATCH_UP_DELAY);
    private final RecordSaver saver;
    private final LostRecords lost;

    // These are guarded by the monitor.
    private @Nullable GroupView watched;
    private Runnable unwatch = () -> {};
    private @Nullable CompletableFuture<Boolean> nextSync;
    private long lastSyncNanos;
    private boolean isClosed;

    // These two are used only by the thread.
    private long pageBytes = PAGE_BYTES.get();
    private int failures;

    private volatile boolean isBehind = true;
    private volatile boolean hasFetched;
    private volatile boolean isAheadOfReplica;

    /** @param directory where the copy is saved */
    RecordFollower(GroupCalls groups, RecordCache cache, LostRecords lost, Path directory) {
        this.clock = groups.clock();
        this.lastSyncNanos = clock.nanos() - REFRESH_NANOS;
        this.lost = lost;
        this.groups = groups;
        this.cache = cache;
        this.saver = new RecordSaver(cache, directory);
    }

    /** Follows the route to the metadata group, and retries a failed fetch. Does not block. */
    synchronized void tick() {
        GroupRoute route = route().orElse(null);
        if (route == null || isClosed) {
            return;
        }
        GroupView view = route.view();
        if (!view.equals(watched)) {
            unwatch.run();
            watched = view;
            int number = view instanceof Replica ? AclUsers.NUMBER : 0;
            unwatch = view.whenChanged(OpenDatabases.SYSTEM_ID, number, RecordTable.CHANGED, this::changed);
            isBehind = true;
        }
        if (mayHaveRecords()
                && (isBehind || isCutOff(view) || !Timeline.of(route).equals(cache.timeline()))) {
            followSoon.run();
        }
    }

    private void changed() {
        (isAheadOfReplica ? followLater : followSoon).run();
    }

    private Optional<GroupRoute> route() {
        return groups.route(groups.metadataGroup());
    }

    /** Nodes of earlier versions are not asked, because they do not know the query. */
    boolean mayHaveRecords() {
        return cache.revision() > 0 || groups.hasLevel(groups.metadataGroup());
    }

    private static boolean isCutOff(GroupView view) {
        return !view.isLive() || view.stalenessMillis() > STALE_MILLIS;
    }

    /** Whether the node can fetch records that it has not fetched since it started. */
    boolean isLoading() {
        if (hasFetched
                || !mayHaveRecords()
                || route().filter(route -> route.view().isLive()).isEmpty()) {
            return false;
        }
        followSoon.run();
        return true;
    }

    /**
     * Fetches all changes that were committed before this call. Concurrent calls share one attempt.
     *
     * @param isPaced whether to keep a pause after the previous attempt
     * @return fails with a {@link ControlException}
     */
    synchronized CompletableFuture<Boolean> sync(boolean isPaced) {
        CompletableFuture<Boolean> shared = nextSync;
        if (shared == null) {
            shared = new CompletableFuture<>();
            nextSync = shared;
            long delayNanos = isPaced ? Math.max(0, lastSyncNanos + REFRESH_NANOS - clock.nanos()) : 0;
            if (!thread.schedule(this::runSync, delayNanos)) {
                failNextSync();
            }
        }
        return shared;
    }

    private synchronized @Nullable CompletableFuture<Boolean> takeNextSync() {
        CompletableFuture<Boolean> taken = nextSync;
        nextSync = null;
        lastSyncNanos = clock.nanos();
        return taken;
    }

    private void failNextSync() {
        CompletableFuture<Boolean> waiting = takeNextSync();
        if (waiting != null) {
            waiting.completeExceptionally(Kind.UNAVAILABLE.error("the node is stopping"));
        }
    }

    private void runSync() {
        CompletableFuture<Boolean> waiting = takeNextSync();
        if (waiting == null) {
            return;
        }
        try {
            if (mayHaveRecords() || !isHeldBelowLevel()) {
                fetch(true);
            }
            waiting.complete(true);
        } catch (RuntimeException failed) {
            waiting.completeExceptionally(failed);
        }
    }

    private boolean isHeldBelowLevel() {
        return route().map(GroupRoute::localReplica)
                .filter(own -> own.isServing()
                        && !own.nodesBelowLevel(FeatureLevels.LEVEL_3).isEmpty())
                .isPresent();
    }

    private void follow() {
        isBehind = true;
        if (!mayHaveRecords()) {
            return;
        }
        try {
            fetchNearestOrNewest();
            isBehind = false;
            failures = 0;
        } catch (ControlException failed) {
            LOG.debug("cannot fetch the records yet: {}", failed.getMessage());
            if (failures < QUICK_RETRIES) {
                var _ = thread.schedule(followSoon, BACKOFF.delayNanos(failures++, 0));
            }
        }
    }

    private void fetchNearestOrNewest() {
        GroupView view = route().map(GroupRoute::view).orElse(null);
        if (view == null || view.isLive()) {
            fetch(false);
        }
        if (view != null && isCutOff(view)) {
            // Second, because it fails while the group has no leader, and the replica may have something new even then.
            fetch(true);
        }
    }

    /** @param isNewest whether to ask the leader, rather than the nearest replica */
    private void fetch(boolean isNewest) {
        Timeline timeline = cache.timeline();
        long from = cache.revision();
        Fetched first = fetchPage(from, isNewest);
        if (!isNewest) {
            isAheadOfReplica = first.timeline().equals(timeline) && first.page().revision() < from;
        }
        boolean continues = first.timeline().equals(timeline)
                && first.page().compactedRevision() <= from
                && (!isNewest || first.page().revision() >= from);
        RecordCache.Update update;
        if (continues) {
            update = fetchRest(first, from, false, isNewest);
        } else {
            // A lagging replica must not replace the copy, because that would undo changes that the group still has.
            boolean needsLeader = isNewest || (from > 0 && !first.timeline().equals(timeline));
            Fetched start = from == 0 ? first : fetchPage(0, needsLeader);
            update = fetchRest(start, start.page().revision(), true, needsLeader);
        }
        if (update.timeline().incarnation() == timeline.incarnation()
                && update.timeline().epoch() != timeline.epoch()) {
            lost.save(cache.complete(), update);
        }
        if (update.isComplete() || !update.entries().isEmpty()) {
            cache.apply(update);
            saver.add(update);
        }
        hasFetched = true;
    }

    /**
     * Collects all pages, so that a change of several records is never applied in part.
     *
     * @param knownRevision deletions after this revision must not be missed
     */
    private RecordCache.Update fetchRest(Fetched first, long knownRevision, boolean isComplete, boolean isNewest) {
        RecordTable.Page page = first.page();
        List<RecordTable.Entry> entries = new ArrayList<>(page.entries());
        while (page.hasMore()) {
            Fetched next = fetchPage(entries.getLast().revision(), isNewest);
            if (!next.timeline().equals(first.timeline())
                    || next.page().revision() < page.revision()
                    || next.page().compactedRevision() > knownRevision) {
                throw Kind.UNAVAILABLE.error("the records changed too much while they were fetched");
            }
            page = next.page();
            entries.addAll(page.entries());
        }
        return new RecordCache.Update(first.timeline(), page.revision(), isComplete, entries);
    }

    private record Fetched(Timeline timeline, RecordTable.Page page) {}

    private Fetched fetchPage(long after, boolean isNewest) {
        while (true) {
            InternalProposer.Result result = groups.readOnce(
                    groups.metadataGroup(),
                    OpenDatabases.SYSTEM_ID,
                    CatalogCommands.changesLine(after, pageBytes),
                    isNewest);
            boolean isTooLarge =
                    result.reply() instanceof Reply.Failure failure && failure.kind() == FailureKind.REPLY_TOO_LARGE;
            if (!isTooLarge || pageBytes == 0) {
                RecordTable.Page page = RecordTable.Page.readFrom(new ByteReader(GroupCalls.bulkOf(result)));
                return new Fetched(Timeline.of(result.entry()), page);
            }
            // The other node has a low limits.reply-bytes.
            pageBytes /= 2;
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            unwatch.run();
        }
        thread.close();
        failNextSync();
        saver.close();
    }
}
