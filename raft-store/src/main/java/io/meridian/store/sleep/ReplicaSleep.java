// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.sleep;

import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.SleepFile;
import io.meridian.engine.cold.ColdValueException;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.keyspace.Residency;
import io.meridian.engine.keyspace.Residency.Candidate;
import io.meridian.engine.keyspace.Residency.Departure;
import io.meridian.store.common.Callbacks;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.spill.ReplicaColdValues;
import io.meridian.store.state.AppliedState;
import io.meridian.store.state.StateMemory;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts one replica's databases to sleep and wakes them. Thread-safe.
 *
 * <p>The disk is used without the group's lock, which is taken only to swap keys and stub. Methods that block must be
 * called without any group's lock.
 */
public final class ReplicaSleep implements Residency.Host {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaSleep.class);

    /** Keys that a move has brought, and that nobody uses, sleep after this long. */
    private static final long UNUSED_MILLIS = 5_000;

    /** A database that has just woken stays this long, so that the commands that wait for it can run. */
    private static final long WOKEN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** For this long after a wake, keys that expired during the sleep may still be there. */
    private static final long EXPIRING_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * A database that wakes soon after it slept is not written again at more than this rate, unless memory is short.
     * Its owner chooses the idle time, and could otherwise have all replicas rewrite it every few seconds.
     */
    private static final long REWRITE_BYTES_PER_MILLI = 256;

    /** How much the replica grows between two checks of the node's memory. */
    private static final long CHECK_BYTES = 64 << 10;

    private final String group;

    private final AppliedState state;
    private final SleepScheduler node;
    private final DiskSpace disk;
    private final NodeClock clock;
    private final SleepFolder folder;
    private final SleepRepair repair;
    private final DiskStall stall;
    private final ReplicaColdValues cold;
    private final Map<Integer, Wake> wakes = new ConcurrentHashMap<>();
    private final Map<Integer, Long> wokenNanos = new ConcurrentHashMap<>();
    private final Map<Integer, Expiring> expiring = new ConcurrentHashMap<>();

    /** Until when, by {@link SleepScheduler#millis}, a database that has slept lately does not sleep for being idle. */
    private final Map<Integer, Long> holdOffs = new ConcurrentHashMap<>();

    private final Set<Integer> queuedIdle = ConcurrentHashMap.newKeySet();
    private final AtomicLong unsavedBytes = new AtomicLong();
    private volatile boolean isClosed;
    private volatile BooleanSupplier fetchesSnapshot = () -> false;
    // Guarded by the monitor.
    private int reviewPosition;
    // Applier thread only.
    private long checkedBytes;

    /** Why a database is put to sleep; the more urgent, the more of the disk's reserve its file may take. */
    enum Urgency {
        LOW,
        MEMORY_FULL,
        ENTRY_WAITS
    }

    /** A wake that one thread performs and others wait for. Its result is the error for clients, or null. */
    private record Wake(AtomicBoolean isClaimed, CompletableFuture<Reply.@Nullable Failure> result) {}

    /** A database that has woken lately, and has keys with an expiry. */
    private record Expiring(long firstExpiry, long wokenNanos) {}

    public ReplicaSleep(
            String group, ReplicaFolder replicaFolder, AppliedState state, SleepScheduler node, SleepFileSource peers) {
        this.group = group;
        this.state = state;
        this.node = node;
        this.disk = node.disk;
        this.clock = node.clock;
        this.folder = new SleepFolder(
                replicaFolder.sleeping(), database -> state.residency().fileOf(database), clock);
        this.repair = new SleepRepair(group, replicaFolder, this, node, peers);
        this.stall = new DiskStall(group, disk, clock);
        this.cold = new ReplicaColdValues(
                group, replicaFolder.cold(), state, node.cold(), this::afterEntry, unsavedBytes::addAndGet);
    }

    /** Joins the node's scheduler, and starts to serve the state. */
    public void open() {
        cold.open();
        var _ = state.change(held -> {
            held.residency().host(this);
            return held;
        });
        state.wakeWith(this::wakeForEntry);
        node.add(this);
    }

    public void close() {
        isClosed = true;
        node.remove(this);
        cold.close();
    }

    /**
     * Sets what the applier tries while an entry needs a file that no peer has.
     *
     * @param fetcher returns true once it has a state that makes the entry unnecessary
     */
    public void fallBackOn(BooleanSupplier fetcher) {
        fetchesSnapshot = fetcher;
    }

    /**
     * Sets how the applier gives up the leadership while it waits for disk space.
     *
     * @param action returns whether the replica led
     */
    public void resignWith(BooleanSupplier action) {
        stall.resignWith(action);
    }

    DiskStall stall() {
        return stall;
    }

    /**
     * Has a closed replica skip its remaining entries, and returns whether it is closed. Its databases can no longer
     * sleep, so those entries could overflow the heap. The next start applies them.
     */
    boolean stopApplyingIfClosed() {
        boolean isClosedNow = isClosed;
        if (isClosedNow) {
            var _ = state.stop("the node is closing");
        }
        return isClosedNow;
    }

    /** Whether the replica is closed, paused or has failed. */
    public boolean isStopped() {
        return isClosed || state.failure() != null || state.isPaused();
    }

    public SleepFolder folder() {
        return folder;
    }

    public ReplicaColdValues cold() {
        return cold;
    }

    public SleepRepair repair() {
        return repair;
    }

    StateMemory memory() {
        return state.memory();
    }

    /** A database's stub; null unless it is asleep. Never blocks. */
    public @Nullable SleepingKeys stubOf(int database) {
        return state.residency().stubOf(database);
    }

    /** The earliest expiry in the file of a database that is asleep or has just woken; otherwise Long.MAX_VALUE. */
    long firstExpiryInSleep(int database) {
        SleepingKeys stub = stubOf(database);
        if (stub != null) {
            return stub.firstExpiry();
        }
        Expiring woken = expiring.get(database);
        return woken == null ? Long.MAX_VALUE : woken.firstExpiry;
    }

    /** Whether a database has keys in memory. */
    public boolean isResident(int database) {
        return state.read(held -> stubOf(database) == null && held.memoryBytes(database) > 0);
    }

    /** How much more than the node's free memory a database may take once its keys are replaced by this many bytes. */
    public long bytesFreedByReplacing(int database, long newBytes) {
        long own = state.read(
                held -> stubOf(database) == null && !held.coldValues().mustStayAwake(database)
                        ? held.memoryBytes(database) - held.coldValues().offloadableBytes(database)
                        : 0L);
        long pinned = maySleepWith(database, own) ? 0 : own;
        return node.canWrite()
                ? pinned + node.countedBytesFreedBy(this, database, maySleepWith(database, newBytes))
                : own;
    }

    private boolean maySleepWith(int database, long bytes) {
        return bytes >= Residency.SLEEP_BYTES_MIN.get() && bytes <= sleepBytesMax(database);
    }

    /** The stubs of all sleeping databases, in ascending order of id. */
    public List<SleepingKeys> sleepers() {
        return state.read(held -> held.residency().sleepers());
    }

    /** The bytes that have gone to sleep, or were dropped while asleep. A snapshot subtracts those that it covers. */
    public AtomicLong unsavedBytes() {
        return unsavedBytes;
    }

    @Override
    public long sleepBytesMax(int database) {
        return node.ruleOf(database).bytesMax();
    }

    @Override
    public void released(SleepingKeys file, boolean isDropped) {
        folder.release(file, !isDropped);
        if (isDropped) {
            unsavedBytes.addAndGet(file.bytes());
        }
    }

    @Override
    public void expectWrite(int database) {
        var _ = wake(database);
    }

    /** Advances the clock, and examines the next few databases for idleness. Call it on every tick. */
    public void tick() {
        wokenNanos.values().removeIf(nanos -> clock.nanos() - nanos > WOKEN_NANOS);
        expiring.values().removeIf(woken -> clock.nanos() - woken.wokenNanos > EXPIRING_NANOS);
        long now = node.millis();
        holdOffs.values().removeIf(until -> until <= now);
        state.inspectSoon(this::review);
        cold.tick();
    }

    private synchronized void review(GroupState held) {
        long now = node.millis();
        held.useClock().millis(now);
        reviewPosition = held.databases().forEachInSlice(reviewPosition, database -> {
            Candidate candidate = held.residency().review(database);
            if (candidate != null
                    && isIdle(candidate, now)
                    && !holdOffs.containsKey(database)
                    && queuedIdle.add(database)) {
                node.writer.execute(() -> {
                    Callbacks.run(() -> sleepIfUnusedSince(candidate));
                    queuedIdle.remove(database);
                });
            }
        });
        state.memory().publishSleepable(held);
        if (held.residency().sleepingCount() > 0) {
            node.warmUp(held.commands());
        }
    }

    private boolean isIdle(Candidate candidate, long nowMillis) {
        long idleMillis = node.ruleOf(candidate.database()).idleMillis();
        return nowMillis - candidate.usedMillis()
                >= (candidate.isUnused() ? Math.min(idleMillis, UNUSED_MILLIS) : idleMillis);
    }

    /** Deletes unused files, and retries repairs. It blocks on the disk. Single-threaded. */
    public void diskTick() {
        folder.deleteUnused(disk.isShort());
        repair.tick();
    }

    void forEachCandidate(Consumer<Candidate> action) {
        if (memory().sleepableBytes() > 0 && !isStopped()) {
            state.inspect(held -> held.residency().forEachCandidate(action));
        }
    }

    /**
     * Puts a database to sleep now, whatever its rule says; blocks meanwhile.
     *
     * @return why it stays awake; empty if it is asleep
     */
    public Optional<String> sleep(int database) {
        return sleep(database, null, Urgency.LOW);
    }

    void sleepIfUnusedSince(Candidate candidate) {
        if (sleep(candidate.database(), candidate, Urgency.LOW).isEmpty()) {
            holdOff(candidate.database(), candidate.bytes());
        }
    }

    private void holdOff(int database, long bytes) {
        holdOffs.put(database, node.millis() + bytes / REWRITE_BYTES_PER_MILLI);
    }

    /** Returns whether the database is asleep now. */
    boolean sleepForRoom(int database, Urgency urgency) {
        Long since = wokenNanos.get(database);
        if (since != null) {
            clock.park(WOKEN_NANOS - (clock.nanos() - since));
        }
        return sleep(database, null, urgency).isEmpty();
    }

    /**
     * @param idle the database as it was found idle, if it must not have been used since
     * @param urgency how much of the disk the file may take
     */
    private Optional<String> sleep(int database, @Nullable Candidate idle, Urgency urgency) {
        if (isStopped()) {
            return Optional.of("the replica has stopped");
        }
        try (var _ = folder.hold(database)) {
            Departure departure = state.read(
                            held -> Optional.ofNullable(held.residency().beginSleep(database)))
                    .orElse(null);
            if (departure == null) {
                return stubOf(database) != null
                        ? Optional.empty()
                        : Optional.of(
                                "it has no keys here, is in use, is too large, has lost values, or its group is below feature level 3");
            }
            if (idle != null && !departure.canLeaveIfIdleSince(idle.usedMillis())) {
                return Optional.of("it is in use");
            }
            SleepingKeys stub = fileFor(database, departure, urgency).orElse(null);
            if (stub != null
                    && state.change(held -> (idle == null || departure.canLeaveIfIdleSince(idle.usedMillis()))
                            && held.residency().finishSleep(departure, stub))) {
                node.sleeps.increment();
                unsavedBytes.addAndGet(stub.bytes());
                LOG.debug("group {}: database {} is asleep, with {} bytes", group, database, stub.bytes());
                return Optional.empty();
            }
            if (stub != null) {
                folder.release(stub, false);
            }
            return stubOf(database) != null ? Optional.empty() : Optional.of("its keys are being changed or moved");
        } catch (IOException failed) {
            if (node.recordFailedWrite()) {
                LOG.warn("group {}: database {} stays in memory: {}", group, database, failed.toString());
            }
            return Optional.of("its file cannot be written: " + failed.getMessage());
        }
    }

    /** An intact file with the database's keys, written unless there is one; empty if they change meanwhile. */
    private Optional<SleepingKeys> fileFor(int database, Departure departure, Urgency urgency) throws IOException {
        SleepingKeys known = departure.file();
        // The keys in memory may be the last good copy.
        if (known != null && folder.problemWith(known).isEmpty()) {
            return Optional.of(known);
        }
        requireSpace(departure.bytes(), urgency);
        try {
            return folder.write(
                    database,
                    out -> SleepFile.write(departure, step -> !isClosed && state.read(_ -> step.getAsBoolean()), out));
        } catch (ColdValueException _) {
            // A compaction has moved a cold value meanwhile, or will find it damaged.
            return Optional.empty();
        }
    }

    private void requireSpace(long bytes, Urgency urgency) throws IOException {
        boolean hasSpace = switch (urgency) {
            case LOW -> disk.hasSpaceToReceive(bytes, false);
            case MEMORY_FULL -> disk.hasSpaceForSnapshot(bytes);
            case ENTRY_WAITS -> disk.hasSpaceAsLastResort(bytes);
        };
        if (!hasSpace) {
            throw new IOException("too little space is left on the disk");
        }
    }

    /** Writes the file of a resident database that may hold these keys, and leaves the database awake. */
    void writeCopy(SleepingKeys wanted) throws IOException {
        Optional<Departure> departure =
                state.read(held -> Optional.ofNullable(held.residency().beginSleep(wanted.database())));
        if (departure.isPresent()
                && SleepFileClient.standForSameKeys(departure.get().stub(wanted.digest()), wanted)) {
            fileFor(wanted.database(), departure.get(), Urgency.LOW).ifPresent(file -> folder.release(file, true));
        }
    }

    /**
     * Puts a database of a snapshot that is being loaded to sleep, if it may sleep and the node has no room for it. The
     * caller must hold all files.
     */
    public void sleepIfNoRoom(GroupState loading, int database) {
        long bytes = loading.memoryBytes(database);
        // The state that is being replaced still counts, so both fit meanwhile.
        if (bytes < Residency.SLEEP_BYTES_MIN.get()
                || bytes > sleepBytesMax(database)
                || !node.exceedsLimit(loading.residentBytes() + bytes)) {
            return;
        }
        try {
            boolean fitsHeap = node.fitsHeap(loading.residentBytes() + bytes);
            requireSpace(bytes, fitsHeap ? Urgency.MEMORY_FULL : Urgency.ENTRY_WAITS);
            Departure departure = loading.residency().beginSleep(database);
            if (departure != null) {
                folder.write(database, out -> SleepFile.write(departure, BooleanSupplier::getAsBoolean, out))
                        .filter(stub -> loading.residency().finishSleep(departure, stub))
                        .ifPresent(_ -> unsavedBytes.addAndGet(bytes));
            }
        } catch (IOException | ColdValueException failed) {
            LOG.warn("group {}: database {} stays in memory: {}", group, database, failed.toString());
        }
    }

    /** Blocks while the node is over its memory limit and databases can sleep. Call it after each entry. */
    public void afterEntry() {
        long bytes = memory().residentBytes();
        if (bytes - checkedBytes < CHECK_BYTES) {
            checkedBytes = Math.min(checkedBytes, bytes);
            return;
        }
        // The node no longer counts a closed replica's bytes.
        if (memory().freeableBytes() > 0 && node.exceedsLimit(bytes) && stopApplyingIfClosed()) {
            return;
        }
        node.makeRoom(this);
        checkedBytes = memory().residentBytes();
    }

    @Override
    public void prepareLoad(int database, long partsBytes, long bytes) {
        // A walk retains only the parts. If they are under a quarter of the value, the heap has room for both.
        state.walks().awaitEndBeforeLoading(database, Math.min(partsBytes + bytes, 4 * partsBytes));
        if (node.reserve(bytes, false, this)) {
            node.release(bytes);
        }
    }

    /** Wakes a database in the background. The result is the error for clients if it stays asleep, otherwise null. */
    public CompletableFuture<Reply.@Nullable Failure> wake(int database) {
        if (stubOf(database) == null) {
            return CompletableFuture.completedFuture(null);
        }
        if (state.residency().isBeingReplaced(database)) {
            return CompletableFuture.completedFuture(Errors.DATABASE_RESTORING);
        }
        Wake fresh = new Wake(new AtomicBoolean(), new CompletableFuture<>());
        Wake running = wakes.putIfAbsent(database, fresh);
        if (running == null) {
            node.wakers.execute(() -> perform(database, fresh, false));
        }
        return (running == null ? fresh : running).result;
    }

    /** Whether a wake has been requested and has not ended. */
    public boolean isAnyWaking() {
        return !wakes.isEmpty();
    }

    /** Wakes a database that the current entry needs, on the applier's thread unless another is already at it. */
    private void wakeForEntry(int database) {
        long startedNanos = clock.nanos();
        while (stubOf(database) != null) {
            Wake wake = wakes.computeIfAbsent(database, _ -> new Wake(new AtomicBoolean(), new CompletableFuture<>()));
            boolean isOwn = !wake.isClaimed.get();
            perform(database, wake, true);
            Reply.Failure failure = wake.result.join();
            if (failure != null
                    && isOwn
                    && (fetchesSnapshot.getAsBoolean() || !repair.awaitRetry(database, startedNanos))) {
                throw new WakeException(failure);
            }
        }
    }

    private void perform(int database, Wake wake, boolean isRequired) {
        if (!wake.isClaimed.compareAndSet(false, true)) {
            return;
        }
        Reply.Failure failure = null;
        try {
            wakeNow(database, isRequired);
        } catch (WakeException refused) {
            failure = refused.reply();
        } catch (RuntimeException | Error broken) { // The commands that wait must get an answer.
            LOG.error("group {}: database {} could not be woken", group, database, broken);
            failure = Reply.Failure.internalError(broken);
        }
        wakes.remove(database, wake);
        wake.result.complete(failure);
    }

    private void wakeNow(int database, boolean isRequired) {
        long startedNanos = clock.nanos();
        // A snapshot install may replace the stub meanwhile.
        for (SleepingKeys stub = stubOf(database); stub != null; stub = stubOf(database)) {
            repair.requireNotGivenUp(stub);
            node.noteWake(this, database);
            long bytes = stub.bytes();
            if (!node.reserve(bytes, isRequired, this)) {
                throw new WakeException(FailureKind.OOM.failure("the database is asleep, and node " + node.self
                        + " has no memory for its " + bytes + " bytes"));
            }
            try {
                Residency.Loaded loaded = load(stub);
                if (state.change(held -> finishWake(held, loaded))) {
                    node.wakeMicros().add((clock.nanos() - startedNanos) / 1_000);
                    return;
                }
            } catch (WakeException failed) {
                if (stub.equals(stubOf(database))) {
                    throw failed;
                }
            } finally {
                node.release(bytes);
            }
        }
    }

    private boolean finishWake(GroupState held, Residency.Loaded loaded) {
        held.useClock().millis(node.millis());
        wokenNanos.put(loaded.stub().database(), clock.nanos());
        if (holdOffs.containsKey(loaded.stub().database())) {
            holdOff(loaded.stub().database(), loaded.stub().bytes());
        }
        if (loaded.stub().firstExpiry() != Long.MAX_VALUE) {
            expiring.put(loaded.stub().database(), new Expiring(loaded.stub().firstExpiry(), clock.nanos()));
        }
        return held.residency().finishWake(loaded);
    }

    /** Reads a database's keys, from a peer's copy if the file is unusable; throws {@link WakeException}. */
    @Override
    public Residency.Loaded load(SleepingKeys stub) {
        try {
            return read(stub);
        } catch (IOException | CorruptBytesException unusable) {
            repair.replace(stub, SleepFolder.describe(unusable));
        }
        try {
            return read(stub);
        } catch (IOException | CorruptBytesException unusable) {
            throw repair.giveUp(stub, SleepFolder.describe(unusable));
        }
    }

    private Residency.Loaded read(SleepingKeys stub) throws IOException {
        try (InputStream in = folder.open(stub)) {
            return SleepFile.read(in, stub, state.residency(), node.types, node.decoders);
        }
    }
}
