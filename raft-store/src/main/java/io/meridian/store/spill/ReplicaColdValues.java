// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.spill;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Threshold;
import io.meridian.engine.cold.ColdRecord;
import io.meridian.engine.cold.ColdStorage;
import io.meridian.engine.cold.ColdValueException;
import io.meridian.engine.cold.ValueVersion;
import io.meridian.engine.keyspace.Spill;
import io.meridian.engine.value.Value;
import io.meridian.engine.value.ValueTypes;
import io.meridian.proto.ValueAnswer;
import io.meridian.proto.ValueRequest;
import io.meridian.store.cold.ColdFile;
import io.meridian.store.cold.ColdFolder;
import io.meridian.store.cold.CompactionRoom;
import io.meridian.store.cold.Spiller;
import io.meridian.store.cold.UnreadableValues;
import io.meridian.store.common.Callbacks;
import io.meridian.store.files.FileErrors;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.state.AppliedState;
import io.meridian.store.state.StateMemory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The storage of one running replica's cold values, and its background work. Thread-safe. */
public final class ReplicaColdValues implements ColdStorage {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaColdValues.class);

    private static final int LOGGED_KEYS_MAX = 20;

    /** One query leaves the other readers to other clients. */
    private static final int READERS_PER_QUERY = 4;

    private static final long MAINTENANCE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long RECOVERY_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    /** A compaction fetches values from peers for about this long, because an applier may wait for it. */
    private static final long FETCH_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Files are scrubbed at 4 MB a second, and each at most once a minute. */
    private static final long SCRUB_NANOS_PER_BYTE = 250;

    private static final Threshold SCRUB_ROUND_MILLIS = new Threshold("cold scrub pause millis", 60_000, 1_000);

    private final String group;
    private final AppliedState state;
    private final SpillScheduler node;
    private final ColdFolder folder;
    private final Path snapshots;
    private final Spiller spiller;
    private final UnreadableWrites writes;
    private final Runnable makeRoom;
    private final LongConsumer onDeleted;
    // Held while a snapshot is loaded, whose files the state does not refer to yet, and while files are deleted.
    private final ReentrantLock loading = new ReentrantLock();
    private final AtomicBoolean isMaintaining = new AtomicBoolean();
    private final AtomicBoolean hasFetched = new AtomicBoolean();
    private volatile @Nullable Peers peers;
    private volatile boolean isClosed;
    private volatile UnreadableValues unreadable = UnreadableValues.NONE;
    private volatile UnreadableValues lost = UnreadableValues.NONE;
    private volatile long nextMaintenanceNanos;
    private volatile long nextRecoveryNanos;
    private volatile long recoveryPauseNanos = RECOVERY_NANOS;
    // Used by the maintenance only.
    private final Queue<Long> unscrubbed = new ArrayDeque<>();
    private long nextScrubNanos;
    private long fetchingSinceNanos;

    /** The group's other replicas. */
    public interface Peers {
        List<String> nodes();

        /** Blocks for a second at most; empty if the node does not send that version. */
        Optional<Bytes> fetch(String node, ValueVersion value);

        /** Answers a peer's request with this replica's {@link Offer}. */
        CompletableFuture<ValueAnswer> serve(ValueRequest request, ReplicaColdValues own);

        /** Replaces this replica's snapshot soon. It links a damaged file, which a restart or a peer would need. */
        void renewSnapshot();
    }

    /** Keeps all files until the same thread closes it. */
    public interface Hold extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * @param makeRoom blocks the applier while the node is over its memory limit
     * @param onDeleted receives the bytes that the next snapshot would free
     */
    public ReplicaColdValues(
            String group,
            Path directory,
            AppliedState state,
            SpillScheduler node,
            Runnable makeRoom,
            LongConsumer onDeleted) {
        this.group = group;
        this.state = state;
        this.node = node;
        this.snapshots = directory.resolveSibling("snapshot");
        this.folder = new ColdFolder(
                directory,
                node.random::nextLong,
                () -> Optional.of(newestSnapshot())
                        .filter(index -> index > 0)
                        .map(index -> ReplicaFolder.snapshotIn(snapshots, index)));
        this.spiller = new Spiller(state, folder);
        this.writes = new UnreadableWrites(group, directory.resolveSibling("replay"), state, node, folder);
        this.makeRoom = makeRoom;
        this.onDeleted = onDeleted;
        this.nextMaintenanceNanos = node.clock.nanos();
        this.nextRecoveryNanos = nextMaintenanceNanos;
        this.nextScrubNanos = nextMaintenanceNanos;
        this.fetchingSinceNanos = nextMaintenanceNanos - RECOVERY_NANOS;
    }

    /** Deletes the files of an earlier run, and starts to serve the state. */
    public void open() {
        try {
            writes.copies().open();
            folder.open();
        } catch (IOException | UncheckedIOException failed) {
            LOG.warn("group {}: old cold files cannot be deleted: {}", group, failed.toString());
        }
        var _ = state.change(held -> {
            held.coldValues().storage(this);
            return held;
        });
        node.replicas.add(this);
    }

    /** Returns once no file is being written or deleted, because another replica may open the folder next. */
    public void close() {
        try (var _ = hold()) {
            synchronized (this) {
                isClosed = true;
            }
        }
        node.replicas.remove(this);
    }

    /** Call it before Raft starts. */
    public void repairFrom(Peers others) {
        peers = others;
    }

    @Override
    public boolean mayFetchMore() {
        if (node.clock.nanos() - fetchingSinceNanos >= RECOVERY_NANOS) {
            fetchingSinceNanos = node.clock.nanos();
        }
        return node.clock.nanos() - fetchingSinceNanos <= FETCH_NANOS;
    }

    @Override
    public Optional<Bytes> fetchCopy(ValueVersion value, ColdRecord record) {
        Predicate<Bytes> isIntact =
                bytes -> bytes.length() == record.length() && ColdFile.checksumOf(bytes) == record.checksum();
        Optional<Bytes> own = writes.findForReplay(value).filter(isIntact);
        Peers others = peers;
        if (own.isPresent() || others == null) {
            return own;
        }
        Optional<Bytes> copy = others.nodes().stream()
                .flatMap(peer -> others.fetch(peer, value).stream())
                .filter(isIntact)
                .findFirst();
        copy.ifPresent(_ -> hasFetched.set(true));
        return copy;
    }

    /**
     * This replica's answer to a peer that asks for a value.
     *
     * @param isDamaged whether it has that version, and could not read it even after a restart
     */
    public record Offer(Optional<Bytes> value, boolean isDamaged) {}

    /** Answers a peer's {@link Peers#fetch}, on another thread. */
    public CompletableFuture<ValueAnswer> serve(ValueRequest request) {
        return Objects.requireNonNull(peers).serve(request, this);
    }

    /** Looks for a value on another thread. */
    public CompletableFuture<Offer> serve(ValueVersion value) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return new Offer(state.read(held -> held.coldValues().encoded(value)), false);
                    } catch (ColdValueException _) {
                        return new Offer(Optional.empty(), writes.isDamaged(value));
                    }
                },
                node.queryReaders);
    }

    /** See {@link SpillScheduler#describe}. */
    public String describe(ValueVersion value) {
        return node.describe(value);
    }

    public UnreadableWrites writes() {
        return writes;
    }

    @Override
    public void usedByEntry(ValueVersion version, Value value) {
        onDeleted.accept(writes.keepForReplay(version, value));
    }

    @Override
    public Decision recordUnreadable(int item, ValueVersion value, ColdRecord record) {
        return writes.record(item, value, record);
    }

    @Override
    public boolean isSuspect(long file) {
        return folder.isSuspect(file);
    }

    /** 0 if there is none. */
    private long newestSnapshot() {
        return Objects.requireNonNullElse(ReplicaFolder.snapshotsIn(snapshots).floor(Long.MAX_VALUE), 0L);
    }

    boolean isStopped() {
        return isClosed || state.failure() != null;
    }

    public ColdFolder folder() {
        return folder;
    }

    public Hold hold() {
        loading.lock();
        return loading::unlock;
    }

    StateMemory memory() {
        return state.memory();
    }

    /** The values that are damaged here, and those that the log has declared lost. */
    Stream<UnreadableValues> unreadable() {
        return Stream.of(unreadable, lost);
    }

    boolean spill(long bytes) throws IOException {
        return spiller.spill(bytes);
    }

    /** Makes values of a database cold that would otherwise have to sleep, as far as the disk allows. Blocks. */
    public void spillWhile(int database, BooleanSupplier isNeeded) {
        try {
            boolean hasSpilled = true;
            while (hasSpilled && !isStopped() && canSpill() && isNeeded.getAsBoolean()) {
                hasSpilled = spiller.spill(database, Spill.BYTES_MAX.get());
            }
        } catch (IOException failed) {
            LOG.debug("group {}: the values of database {} stay in memory: {}", group, database, failed.toString());
        }
    }

    /** Makes values of any size and database cold, from feature level 4; for fault injection. Blocks. */
    public void force(BooleanSupplier isChosen) {
        try {
            if (!isStopped() && state.groupLevel() >= FeatureLevels.LEVEL_4) {
                spiller.force(isChosen);
            }
        } catch (IOException failed) {
            LOG.debug("group {}: no value was forced cold: {}", group, failed.toString());
        }
    }

    @Override
    public ValueTypes types() {
        return node.types;
    }

    @Override
    public Bytes read(ColdRecord record) {
        node.reads.increment();
        return folder.read(record);
    }

    @Override
    public synchronized List<ColdRecord> append(List<Bytes> values) throws IOException {
        if (isClosed) {
            throw new IOException("the replica is closed");
        }
        long bytes = values.stream().mapToLong(Bytes::length).sum();
        try {
            if (!node.disk.hasSpaceAsLastResort(bytes)) {
                throw new IOException("too little space is left on the disk");
            }
            List<ColdRecord> records = folder.append(values);
            node.writtenBytes.add(bytes);
            return records;
        } catch (IOException failed) {
            node.recordFailure(failed);
            throw failed;
        }
    }

    @Override
    public boolean isEnabled(int database) {
        return node.isEnabled(database);
    }

    @Override
    public boolean canSpill() {
        return node.canSpill();
    }

    @Override
    public boolean maySleepWith(long eligibleBytes) {
        return eligibleBytes == 0 || node.maySleepWith(eligibleBytes);
    }

    @Override
    public @Nullable Value cached(ColdRecord record) {
        return node.cache.get(record);
    }

    @Override
    public Value shared(ColdRecord record) {
        Value value = cached(record);
        if (value == null) {
            value = decode(record);
            node.cache.put(record, value);
        }
        return value;
    }

    @Override
    public Value take(ColdRecord record) {
        Value value = node.cache.take(record);
        return value == null ? decode(record) : value;
    }

    @Override
    public void loadSoon(List<ColdRecord> records, Runnable then) {
        Queue<ColdRecord> left = new ConcurrentLinkedQueue<>(records);
        var _ = startReaders(left, _ -> {}, node.queryReaders, Math.min(READERS_PER_QUERY, records.size()))
                .whenComplete((_, _) -> then.run());
    }

    @Override
    public void prepareWrites(Map<ColdRecord, ValueVersion> records) {
        makeRoom.run();
        Queue<ColdRecord> left = new ConcurrentLinkedQueue<>(records.keySet());
        Queue<ColdRecord> failed = new ConcurrentLinkedQueue<>();
        CompletableFuture<Void> others = startReaders(
                left, failed::add, node.entryReaders, Math.min(SpillScheduler.READERS, records.size() - 1));
        cacheAll(left, failed::add);
        others.join();
        // Under their locks, replicas that all need a copy for this entry could not answer each other.
        for (ColdRecord record : failed) {
            Optional<Bytes> copy = fetchCopy(Objects.requireNonNull(records.get(record)), record);
            if (copy.isEmpty()) {
                // The entry will probably fail at this value, and each further attempt may wait for every peer.
                return;
            }
            node.cache.put(record, types().read(new ByteReader(copy.get())));
        }
    }

    private CompletableFuture<Void> startReaders(
            Queue<ColdRecord> left, Consumer<ColdRecord> onUnreadable, Executor threads, int count) {
        List<CompletableFuture<?>> readers = new ArrayList<>();
        try {
            while (readers.size() < count && !left.isEmpty()) {
                readers.add(CompletableFuture.runAsync(() -> cacheAll(left, onUnreadable), threads));
            }
        } catch (RejectedExecutionException _) {
            LOG.debug("group {}: too many reads of cold values are waiting", group);
        }
        return CompletableFuture.allOf(readers.toArray(CompletableFuture<?>[]::new));
    }

    private void cacheAll(Queue<ColdRecord> left, Consumer<ColdRecord> onUnreadable) {
        for (ColdRecord record = left.poll(); record != null; record = left.poll()) {
            try {
                var _ = shared(record);
            } catch (ColdValueException failed) {
                // The command reads the value again under the lock, where a failure counts.
                LOG.debug("group {}: {}", group, failed.getMessage());
                // If the file is gone, a compaction has moved the value, which is intact.
                if (folder.has(record.file())) {
                    onUnreadable.accept(record);
                }
            }
        }
    }

    @Override
    public boolean makeRoomFor(long loadingBytes) {
        var _ = node.makeRoom(loadingBytes, false);
        return node.memory.freeBytes() >= loadingBytes || (!canSpill() && fitsHeap(loadingBytes));
    }

    @Override
    public boolean fitsHeap(long loadingBytes) {
        return node.memory.fitsHeap(loadingBytes);
    }

    /** Starts the background work if it is due. Call it on every tick. */
    public void tick() {
        if ((!folder.isEmpty() || !writes.copies().isEmpty() || lost.count() > 0 || memory().coldBytes() > 0)
                && !isStopped()
                && node.clock.nanos() - nextMaintenanceNanos >= 0
                && isMaintaining.compareAndSet(false, true)) {
            node.compactor.execute(() -> {
                long startedNanos = node.clock.nanos();
                Callbacks.run(this::maintain);
                // A compaction visits every key, so it rests for as long as it has run.
                nextMaintenanceNanos =
                        node.clock.nanos() + Math.max(MAINTENANCE_NANOS, node.clock.nanos() - startedNanos);
                isMaintaining.set(false);
            });
        }
    }

    private void maintain() {
        try {
            deleteUnused();
            scrub();
            UnreadableValues found = spiller.compact(
                    new CompactionRoom(
                            node.disk.roomToCompact(0),
                            node.disk.roomToCompact(state.memoryBytes()),
                            node.disk.isLow()),
                    () -> !isStopped() && node.disk.roomToCompact(0) > 0);
            if (found.count() > unreadable.count()) {
                LOG.error(
                        "group {}: {} cold values cannot be read, and no peer has supplied them yet: {}. "
                                + "A restart repairs those that went cold since the last snapshot",
                        group,
                        found.count(),
                        found.first().stream()
                                .limit(LOGGED_KEYS_MAX)
                                .map(node::describe)
                                .collect(Collectors.joining(", ")));
            }
            deleteUnused();
            if (!folder.hasSuspect() && hasFetched.getAndSet(false)) {
                LOG.warn("group {}: damaged cold values were replaced with a peer's copies", group);
            }
            Peers others = peers;
            if (others != null && folder.pollSnapshotDamage()) {
                others.renewSnapshot();
            }
            // A compaction that lacks disk space, or skips a table in use, finds nothing.
            if (found.count() > 0 || !folder.hasSuspect()) {
                unreadable = found;
            }
            if (unreadable.count() == 0) {
                recoveryPauseNanos = RECOVERY_NANOS;
            }
            writes.giveUpIfNeeded(unreadable.first());
            if (state.read(held -> held.coldValues().lostCount()) != lost.count()) {
                lost = spiller.findLost(() -> !isStopped());
            }
        } catch (IOException failed) {
            LOG.warn("group {}: its cold files cannot be compacted: {}", group, FileErrors.text(failed));
        }
    }

    private void deleteUnused() throws IOException {
        if (loading.tryLock()) {
            try {
                if (!isStopped()) {
                    onDeleted.accept(spiller.deleteUnused());
                    writes.releaseCopies(newestSnapshot());
                }
            } finally {
                loading.unlock();
            }
        }
    }

    private void scrub() {
        if (node.clock.nanos() - nextScrubNanos < 0) {
            return;
        }
        Long next = unscrubbed.poll();
        if (next == null) {
            unscrubbed.addAll(folder.ids());
        }
        nextScrubNanos = node.clock.nanos()
                + (next == null
                        ? TimeUnit.MILLISECONDS.toNanos(SCRUB_ROUND_MILLIS.get())
                        : SCRUB_NANOS_PER_BYTE * folder.scrub(next));
    }

    /** Whether values are unreadable, and the applier should now ask the peers for a snapshot. */
    public boolean isRecoveryDue() {
        return unreadable.count() > 0 && node.clock.nanos() - nextRecoveryNanos >= 0;
    }

    /** Records an attempt. Each stalls the applier, so the pauses between them grow. */
    public void recoveryEnded(boolean hasSucceeded) {
        if (hasSucceeded) {
            unreadable = UnreadableValues.NONE;
        }
        long pauseNanos = recoveryPauseNanos;
        nextRecoveryNanos = node.clock.nanos() + pauseNanos;
        recoveryPauseNanos = Math.min(RECOVERY_NANOS_MAX, 2 * pauseNanos);
    }
}
