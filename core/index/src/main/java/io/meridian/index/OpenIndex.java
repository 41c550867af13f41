// SPDX-License-Identifier: Apache-2.0
package io.meridian.index;

import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.Threshold;
import io.meridian.engine.budget.Use;
import io.meridian.engine.cold.ColdValueException;
import io.meridian.engine.cold.ValueVersion;
import io.meridian.engine.index.IndexCatalog;
import io.meridian.engine.index.IndexHost;
import io.meridian.engine.index.IndexRequest;
import io.meridian.index.files.IndexCopies;
import io.meridian.index.files.IndexFiles;
import io.meridian.index.files.IndexingMemory;
import io.meridian.index.search.IndexModel;
import io.meridian.index.search.QueryBudget;
import io.meridian.index.search.Snapshot;
import io.meridian.index.source.DocumentSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.MultiReader;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.store.AlreadyClosedException;
import org.apache.lucene.util.automaton.TooComplexToDeterminizeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one index up to date, in turns on the node's indexer threads, and gives queries its snapshots.
 *
 * <p>A state is published only after a complete slice, so a query sees the keys as they were at one moment.
 */
final class OpenIndex {
    private static final Logger LOG = LoggerFactory.getLogger(OpenIndex.class);

    /** After this time an index lets the others have a turn. */
    private static final Threshold TURN_NANOS = new Threshold("index turn nanos", 200_000_000, 100_000);

    private static final Threshold COMMIT_MILLIS = new Threshold("index commit millis", 5_000, 500);

    /**
     * Limit (search): Backlog of an index | What it indexes in a second, from {BACKLOG_MIN} to {BACKLOG_MAX} documents,
     * and {BACKLOG_MIN} while the node's memory budget is used up | The database's writes to this node wait
     */
    private static final Threshold BACKLOG_MAX = new Threshold("index backlog documents", 8_192, 16);

    private static final int BACKLOG_MIN = 500;

    /** The names of a full backlog take about this much. */
    private static final int BACKLOG_BYTES = 2 << 20;

    /** An index that lacks a document is scanned again for a query after this time, plus twice that of its scan. */
    private static final long RESCAN_NANOS = 5_000_000_000L;

    /** A smaller slice says little about the rate of indexing. */
    private static final int MEASURED_STEPS_MIN = 100;

    /** What parsing a command makes of each argument: a few objects, and copies of its text. */
    private static final int ARGUMENT_BYTES = 128;

    private static final int LINE_COPIES = 2;

    /**
     * The heap of an open segment, and of each of its fields; a tag field with its column was measured at 550 bytes.
     */
    private static final int SEGMENT_BYTES = 8 << 10;

    private static final int SEGMENT_FIELD_BYTES = 700;

    /** Each KiB of an open file has a checksum of four bytes. */
    private static final int FILE_BYTES_PER_HEAP_BYTE = 256;

    private static final Reply.Failure NO_MEMORY =
            FailureKind.TRYAGAIN.failure("the index is waiting for memory to index a large document");

    private static final Reply.Failure UNPUBLISHED = FailureKind.TRYAGAIN.failure(
            "the index is catching up with the keys: it is opening its files or indexing the last changes");

    private static final Reply.Failure NO_SPACE =
            FailureKind.TRYAGAIN.failure("the index cannot be updated, because the node's disk is almost full");

    /**
     * Limit (search): Disk space of a database's open indexes | {IndexParts.QUOTA_BYTES_MIN}, plus {QUOTA_FACTOR} times
     * the size of its keys | The files of an index that needs more are deleted, and its queries fail
     */
    private static final int QUOTA_FACTOR = 16;

    private static final Reply.Failure OVER_QUOTA =
            new Reply.Failure("ERR the database's indexes exceed their disk quota: drop some that cover the same keys");

    private static final Reply.Failure TOO_MANY =
            FailureKind.BUSY.failure("too many queries are waiting for the index");

    private final IndexId id;
    private final IndexedReplica replica;
    private final IndexNode node;
    private final Owner owner;
    private final IndexModel model;
    private final DocumentSource source;
    private final IndexingMemory memory;
    private final WaitingQueries waiting = new WaitingQueries();
    private volatile @Nullable IndexFiles files;
    // Whether the files have been published in a consistent state.
    private volatile boolean isPublished;
    private volatile long usedNanos;
    private volatile @Nullable End wantedEnd;
    private volatile boolean isCopying;
    // Whether the last turn found no memory for a document. The next tick tries again.
    private volatile boolean lacksMemory;
    private volatile long readerBytes;
    private final long openedNanos;
    private volatile long rescanNanos;
    // The slice that waits for a copy, or that is being applied over several turns.
    private DocumentSource.@Nullable Slice slice;
    private boolean isApplying;
    private long sliceNanos;
    private long sliceSteps;
    private volatile long backlogMax = BACKLOG_MAX.get();
    private volatile long committedBytes;
    private long quotaBytes;
    private long committedNanos;
    // Guarded by the monitor.
    private boolean isScheduled;
    private boolean needsTurn;
    private boolean isClosed;

    /** What happens to the files of an index that closes. */
    enum End {
        KEEP,
        ERASE
    }

    /** The node's list of indexes. */
    interface Owner {
        /** The size of a database's index files, as of their last commits. */
        long bytesOf(int database);

        IndexingMemory memoryOf(int database, Runnable wakeUp);

        void setBehind(IndexId id, boolean isBehind);

        /** Starts to close indexes if all together hold too much; returns whether any of them is still open. */
        boolean makesRoom();

        /** Called once the index no longer uses its folder. */
        void closed(IndexId id, End end, boolean hasFailed);
    }

    OpenIndex(IndexId id, IndexedReplica replica, IndexNode node, Owner owner) {
        this.id = id;
        this.replica = replica;
        this.node = node;
        this.owner = owner;
        this.memory = owner.memoryOf(id.database(), this::onBacklog);
        this.model = node.models().of(id.definition());
        this.source = model.source(
                new DocumentSource.Context(this::onBacklog, memory::require, node.budget(), id.database()));
        this.openedNanos = node.nanoTime().getAsLong();
        this.committedNanos = openedNanos;
        this.usedNanos = openedNanos;
    }

    boolean follows(IndexedReplica other) {
        return replica.equals(other);
    }

    /** When it was opened or last queried. */
    long usedNanos() {
        return usedNanos;
    }

    long committedBytes() {
        return committedBytes;
    }

    /** The heap of its open segments. */
    long readerBytes() {
        return readerBytes;
    }

    boolean isClosing() {
        return wantedEnd != null;
    }

    int backlog() {
        return source.backlog();
    }

    boolean isMerging() {
        IndexFiles open = files;
        return open != null && open.isMerging();
    }

    /** See {@link IndexHost#prepare}. */
    void prepare(IndexRequest request, Consumer<Supplier<IndexHost.Answer>> ready) {
        usedNanos = node.nanoTime().getAsLong();
        Optional<DocumentSource.Prerequisite> prerequisite = source.prerequisiteOf(request);
        if (prerequisite.isEmpty() && source.isCurrent(request)) {
            ready.accept(() -> search(request, true));
            return;
        }
        WaitingQueries.Waiter waiter = WaitingQueries.Waiter.of(request, prerequisite, ready, node);
        if (request.patience() == IndexRequest.Wait.OPTIONAL && (!isPublished || source.progress() < 1)) {
            ready.accept(() -> search(request, false));
            var _ = schedule();
        } else if (!waiting.add(waiter)) {
            fail(waiter, TOO_MANY);
        } else if (!schedule()) {
            failAll(Errors.KEYS_MOVING);
        }
    }

    /** Ends the waits that have lasted too long, and looks for changes. */
    void tick() {
        long nowNanos = node.nanoTime().getAsLong();
        for (WaitingQueries.Waiter late : waiting.removeIf(waiter -> nowNanos - waiter.deadlineNanos() > 0)) {
            if (late.request().patience() == IndexRequest.Wait.BRIEFLY) {
                late.ready().accept(() -> search(late.request(), false));
            } else if (lacksMemory) {
                fail(late, NO_MEMORY);
            } else if (late.prerequisite().isPresent() && source.progress() == 1) {
                fail(
                        late,
                        FailureKind.TRYAGAIN.failure(late.prerequisite().get().obstacle()));
            } else if (source.progress() == 1 && source.backlog() == 0) {
                // The source does not count the slice that it has handed over.
                fail(late, UNPUBLISHED);
            } else {
                fail(
                        late,
                        FailureKind.TRYAGAIN.failure(
                                "the index is catching up with the keys: %d %% scanned, %d changes wait"
                                        .formatted((int) (source.progress() * 100), source.backlog())));
            }
        }
        var _ = schedule();
    }

    /** Closes it at its next turn. */
    void closeSoon(End end) {
        wantedEnd = end;
        var _ = schedule();
    }

    private void onBacklog() {
        if (!isCopying && isBehind()) {
            owner.setBehind(id, true);
        }
        var _ = schedule();
    }

    private boolean isBehind() {
        int backlog = source.backlog();
        return backlog > backlogMax
                || (backlog > BACKLOG_MIN && !node.budget().hasRoom(Use.CHANGED_KEYS, id.database(), BACKLOG_BYTES));
    }

    /** Asks for a turn that starts after this call; returns false if the index is closed. */
    private boolean schedule() {
        synchronized (this) {
            needsTurn = true;
            if (isClosed || isScheduled) {
                return !isClosed;
            }
            isScheduled = true;
        }
        node.indexers().of(id.database()).execute(this::turn);
        return true;
    }

    private void turn() {
        synchronized (this) {
            // A turn that only finishes an earlier slice does not serve what has asked for one since.
            needsTurn &= isApplying;
        }
        boolean hasMore = false;
        // Every turn ends with an empty write buffer.
        try (var _ = memory.holdBuffer()) {
            hasMore = !isCopying && catchUp();
        } catch (ColdValueException unreadable) {
            // The index follows one cold stream, which is damaged, or has been moved by a compaction.
            LOG.info("an index of database {} could not read a cold value: {}", id.database(), unreadable.getMessage());
            close(
                    End.KEEP,
                    true,
                    unreadable.value().map(ValueVersion::unreadable).orElse(Errors.VALUE_UNREADABLE));
        } catch (IOException | RuntimeException | OutOfMemoryError failed) {
            LOG.error("an index of database {} has failed, and will be opened again", id.database(), failed);
            if (isDamaged()) {
                close(End.ERASE, false, Errors.KEYS_MOVING);
            } else {
                close(End.KEEP, true, FailureKind.TRYAGAIN.failure("the index has failed on this node; see its log"));
            }
        }
        if (!lacksMemory) {
            memory.yieldToOthers();
        }
        synchronized (this) {
            isScheduled = false;
            hasMore = lacksMemory ? isClosing() : hasMore || needsTurn;
        }
        if (hasMore) {
            var _ = schedule();
        }
    }

    /** Returns whether work remains. */
    private boolean catchUp() throws IOException {
        if (files == null && !isClosing() && owner.makesRoom()) {
            // The turns that close the others are queued before this index's next one.
            return true;
        }
        long startNanos = 0;
        for (boolean isFirst = true; ; isFirst = false) {
            DocumentSource.Slice current = slice != null ? slice : take();
            if (current == null || startsCopy(current)) {
                return false;
            }
            IndexFiles open = open();
            // Not before, so that every turn makes progress.
            startNanos = isFirst ? node.nanoTime().getAsLong() : startNanos;
            if (!isApplying) {
                open.begin(current);
                sliceNanos = node.nanoTime().getAsLong();
                sliceSteps = 0;
            }
            slice = current;
            isApplying = true;
            boolean isWithinQuota = owner.bytesOf(id.database()) <= quotaBytes;
            boolean mayGrow = isWithinQuota && node.hasDiskSpace().test(0);
            IndexFiles.Step step = IndexFiles.Step.MORE;
            while (step == IndexFiles.Step.MORE) {
                if (node.nanoTime().getAsLong() - startNanos > TURN_NANOS.get()) {
                    return yieldTurn(open);
                }
                step = open.step(mayGrow);
                lacksMemory = step == IndexFiles.Step.WAITING;
                if (lacksMemory) {
                    return yieldTurn(open);
                }
                sliceSteps++;
            }
            if (step == IndexFiles.Step.BLOCKED) {
                close(isWithinQuota ? End.KEEP : End.ERASE, true, isWithinQuota ? NO_SPACE : OVER_QUOTA);
                return false;
            }
            measure();
            slice = null;
            isApplying = false;
            if (current.isComplete()) {
                publish(open);
                return false;
            }
        }
    }

    /** Returns whether work remains. */
    private boolean yieldTurn(IndexFiles open) throws IOException {
        End end = wantedEnd;
        if (end != null) {
            end(end == End.ERASE, Errors.KEYS_MOVING);
            return false;
        }
        measure();
        owner.setBehind(id, isBehind());
        open.flush();
        commitIfDue(open);
        return true;
    }

    /** Adapts the allowed backlog to the rate of the current slice, which includes its waits for a turn. */
    private void measure() {
        double seconds = (node.nanoTime().getAsLong() - sliceNanos) / 1e9;
        if (sliceSteps >= MEASURED_STEPS_MIN || seconds > 1) {
            int max = BACKLOG_MAX.get();
            backlogMax = Math.clamp((long) (sliceSteps / seconds), Math.min(BACKLOG_MIN, max), max);
        }
    }

    private void publish(IndexFiles open) throws IOException {
        open.publish();
        if (!isPublished) {
            long nowNanos = node.nanoTime().getAsLong();
            rescanNanos = nowNanos + RESCAN_NANOS + 2 * (nowNanos - openedNanos);
        }
        isPublished = true;
        source.published();
        IndexReader reader = open.acquire();
        try {
            count(reader);
            // Merges need the other half.
            source.inspect(reader, owner.bytesOf(id.database()) <= quotaBytes / 2);
        } finally {
            reader.decRef();
        }
        waiting.removeCovered().forEach(this::release);
        commitIfDue(open);
    }

    private void count(IndexReader reader) {
        long bytes = committedBytes / FILE_BYTES_PER_HEAP_BYTE;
        for (LeafReaderContext leaf : reader.leaves()) {
            bytes += SEGMENT_BYTES
                    + (long) SEGMENT_FIELD_BYTES * leaf.reader().getFieldInfos().size();
        }
        if (bytes != readerBytes) {
            node.budget().acquire(Use.INDEXES, id.database(), bytes - readerBytes);
            readerBytes = bytes;
            var _ = owner.makesRoom();
        }
    }

    /** Lets a query run for which the index is current, unless it has to wait for something else. */
    private void release(WaitingQueries.Waiter waiter) {
        try {
            Optional<IndexRequest> ready = waiter.request().nowMillis() >= source.validUntilMillis()
                    ? Optional.empty()
                    : waiter.prerequisite()
                            .map(DocumentSource.Prerequisite::poll)
                            .orElse(Optional.of(waiter.request()));
            if (ready.isPresent()) {
                waiter.ready().accept(() -> search(ready.get(), true));
            } else if (!waiting.add(waiter)) {
                fail(waiter, TOO_MANY);
            }
        } catch (CommandException refused) {
            fail(waiter, refused.reply());
        }
    }

    /** Asks other nodes for the graphs of a large index that has no files here. No turn runs meanwhile. */
    private boolean startsCopy(DocumentSource.Slice first) throws IOException {
        Path folder = id.folderIn(node.root());
        if (files != null
                || slice != null
                || first.isComplete()
                || model.vectorFields().stream().allMatch(field -> field.links() == 0)
                || IndexCopies.hasCommit(folder)) {
            return false;
        }
        slice = first;
        id.create(folder);
        isCopying = true;
        node.copiers().of(id.database()).execute(() -> copy(folder));
        return true;
    }

    private void copy(Path folder) {
        try {
            BooleanSupplier mayContinue =
                    () -> wantedEnd == null && node.hasDiskSpace().test(0);
            new IndexCopies(node.root(), node.peers(), node.nanoTime(), mayContinue)
                    .fetch(folder.getFileName().toString());
        } catch (IOException | RuntimeException failed) {
            LOG.warn("could not copy the index in {}, which will be built here: {}", folder, failed.toString());
        } finally {
            isCopying = false;
            var _ = schedule();
        }
    }

    /** Takes the next slice, or else closes the index. */
    private DocumentSource.@Nullable Slice take() throws IOException {
        End end = wantedEnd;
        AtomicReference<DocumentSource.Slice> taken = new AtomicReference<>();
        Reply outcome = Errors.KEYS_MOVING;
        if (end == null) {
            waiting.cover();
            outcome = replica.read(id.database(), id.number(), keys -> {
                if (!IndexCatalog.exists(keys, id.definition())) {
                    return Reply.NIL;
                }
                IndexCatalog.requireOneHome(keys, id.definition());
                quotaBytes = node.quotaBytesMin() + QUOTA_FACTOR * keys.databaseBytes();
                taken.set(source.take(keys));
                return Reply.OK;
            });
        }
        if (outcome.equals(Reply.OK)) {
            owner.setBehind(id, isBehind());
            return taken.get();
        }
        end(end == End.ERASE || outcome.equals(Reply.NIL), outcome);
        return null;
    }

    private void end(boolean isDropped, Reply reason) throws IOException {
        IndexFiles open = files;
        if (open != null && !isDropped) {
            open.commit();
        }
        close(isDropped ? End.ERASE : End.KEEP, false, isDropped ? Errors.KEYS_MOVING : reason);
    }

    private IndexFiles open() throws IOException {
        IndexFiles open = files;
        if (open == null) {
            Path folder = id.folderIn(node.root());
            try {
                open = open(folder);
            } catch (IOException | RuntimeException unreadable) {
                LOG.warn("the index in {} is unreadable, and will be built again: {}", folder, unreadable.toString());
                IndexId.erase(folder);
                open = open(folder);
            }
            files = open;
            IndexReader reader = open.acquire();
            count(reader);
            reader.decRef();
        }
        return open;
    }

    private IndexFiles open(Path folder) throws IOException {
        id.create(folder);
        return new IndexFiles(
                folder,
                model.vectorFields(),
                new IndexFiles.MergeThreads(
                        node.smallMerges().of(id.database()),
                        node.largeMerges().of(id.database()),
                        node.hasDiskSpace()),
                memory,
                node.wallMillis());
    }

    private void commitIfDue(IndexFiles open) throws IOException {
        long nowNanos = node.nanoTime().getAsLong();
        if (nowNanos - committedNanos > COMMIT_MILLIS.get() * 1_000_000L) {
            committedNanos = nowNanos;
            open.mergeIfDue();
            open.commit();
            committedBytes = open.bytes();
        }
    }

    private void close(End end, boolean hasFailed, Reply forWaiting) {
        synchronized (this) {
            isClosed = true;
            isPublished = false;
        }
        source.close();
        lacksMemory = false;
        IndexFiles open = files;
        if (open != null) {
            open.close();
        }
        node.budget().release(Use.INDEXES, id.database(), readerBytes);
        readerBytes = 0;
        owner.setBehind(id, false);
        owner.closed(id, end, hasFailed);
        failAll(forWaiting);
    }

    private void failAll(Reply error) {
        waiting.removeIf(_ -> true).forEach(waiter -> fail(waiter, error));
    }

    private void fail(WaitingQueries.Waiter waiter, Reply error) {
        boolean isOptional = waiter.request().patience() == IndexRequest.Wait.OPTIONAL;
        waiter.ready().accept(() -> isOptional ? search(waiter.request(), false) : new IndexHost.Answer(error, 0));
    }

    private IndexHost.Answer search(IndexRequest request, boolean isCurrent) {
        IndexFiles open = files;
        assert !isCurrent || open != null : "an index without files counts as current";
        Snapshot.Status status = new Snapshot.Status(
                isCurrent, source.progress(), source.backlog(), open == null ? () -> 0 : open::bytes);
        try (QueryBudget budget = node.startQuery(id.database())) {
            budget.charge(LINE_COPIES * request.line().heapBytes()
                    + (long) ARGUMENT_BYTES * request.line().count());
            // A search that was queued as current must not run on anything else.
            IndexReader reader = (isCurrent || isPublished) && open != null ? open.acquire() : new MultiReader();
            try {
                Snapshot snapshot = new Snapshot(reader, request.nowMillis(), status, budget);
                boolean needsAll = request.patience() == IndexRequest.Wait.UNTIL_TIMEOUT
                        || request.patience() == IndexRequest.Wait.LONG;
                Optional<Reply.Failure> missing = needsAll ? snapshot.missingDocument() : Optional.empty();
                Reply reply = missing.isPresent() ? rescanIfDue(missing.get()) : model.answer(request, snapshot);
                return new IndexHost.Answer(reply, Math.max(snapshot.hiddenExpiry(), source.hiddenExpiry()));
            } finally {
                reader.decRef();
            }
        } catch (CommandException refused) {
            return new IndexHost.Answer(refused.reply(), 0);
        } catch (IndexSearcher.TooManyClauses | TooComplexToDeterminizeException _) {
            return new IndexHost.Answer(new Reply.Failure("ERR the query is too complex"), 0);
        } catch (AlreadyClosedException _) {
            return new IndexHost.Answer(Errors.KEYS_MOVING, 0);
        } catch (IOException | UncheckedIOException unreadable) {
            return rebuild(unreadable);
        } catch (RuntimeException failed) {
            if (!isDamaged()) {
                throw failed;
            }
            return rebuild(failed);
        }
    }

    /** A missing document's value may have been repaired, or the heap freed. The router repeats the query. */
    private Reply rescanIfDue(Reply.Failure otherwise) {
        if (node.nanoTime().getAsLong() - rescanNanos < 0) {
            return otherwise;
        }
        closeSoon(End.KEEP);
        return Errors.KEYS_MOVING;
    }

    private boolean isDamaged() {
        IndexFiles open = files;
        return open != null && open.isDamaged();
    }

    /** Has the files deleted. The router repeats the query, which opens the index again and waits for its scan. */
    private IndexHost.Answer rebuild(Exception unreadable) {
        LOG.error("an index of database {} is unreadable, and will be built again", id.database(), unreadable);
        closeSoon(End.ERASE);
        return new IndexHost.Answer(Errors.KEYS_MOVING, 0);
    }
}
