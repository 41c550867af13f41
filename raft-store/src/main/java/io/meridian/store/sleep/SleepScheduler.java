// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.sleep;

import io.meridian.engine.Threshold;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.keyspace.Residency.Candidate;
import io.meridian.engine.value.ValueTypes;
import io.meridian.store.common.Callbacks;
import io.meridian.store.common.DaemonThreads;
import io.meridian.store.common.Histogram;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.sleep.ReplicaSleep.Urgency;
import io.meridian.store.spill.SpillScheduler;
import io.meridian.store.state.StateMemory;
import io.meridian.time.NodeClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the resident databases of all groups of a node within its memory limit, by putting the least recently used ones
 * to sleep. It also has the threads, rules and statistics that the replicas share. Thread-safe.
 */
public final class SleepScheduler {
    /** Above the first share of the limit, databases sleep in the background until the second is reached. */
    private static final int SHORT_PERCENT = 90;

    private static final int RELIEVED_PERCENT = 80;

    /** Until the limit itself is reached, only a database that has been idle this long sleeps early. */
    private static final Threshold IDLE_MILLIS_MIN = new Threshold("idle millis before early sleep", 5_000, 500);

    /** Caches leave the limit divided by this free beside the databases in use, because eviction lags behind writes. */
    private static final int MARGIN_DIVISOR = 16;

    /**
     * Limit (memory): Resident keys of databases that can [sleep](../concepts/isolation.md#sleeping-databases) |
     * {@code limits.maxmemory}; {HEAP_PERCENT_MAX} % of the heap for a wake when nothing else can sleep | The least
     * recently used databases sleep; {@code OOM}
     */
    private static final int HEAP_PERCENT_MAX = 80;

    /** The heap that a database takes apart from its keys, asleep or not: its record, routes and statistics. */
    private static final long DATABASE_BYTES = 10 << 10;

    /** Those bytes and the resident keys together may take the limit, or this share of the heap if that is more. */
    private static final int SHARED_HEAP_PERCENT = 60;

    /** After a file could not be written, no database counts as able to sleep for this long. */
    private static final long FAILED_MILLIS = 5_000;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int CORES = Runtime.getRuntime().availableProcessors();

    /** Writes the files of idle databases. */
    final Executor writer = threads("meridian-sleep", 1);

    /** Reads files. There are several, so that a large database does not delay small ones. */
    final Executor wakers = threads("meridian-wake", Math.max(4, CORES));

    final Executor decoders = threads("meridian-wake-decode", CORES);

    /** Fetches good copies of damaged files in the background. */
    final Executor repairer = threads("meridian-sleep-repair", 1);

    /** Sends files to peers. It never waits for a peer itself. */
    final Executor sender = threads("meridian-sleep-send", 1);

    final String self;
    final ValueTypes types;
    final DiskSpace disk;
    final NodeClock clock;

    final LongAdder sleeps = new LongAdder();
    final LongAdder repairs = new LongAdder();
    private final SpillScheduler cold;
    private final Histogram wakeMicros = new Histogram();

    private final LongSupplier limitBytes;
    private final LongSupplier heapBytes;

    private final long openedNanos;
    private final List<ReplicaSleep> replicas = new CopyOnWriteArrayList<>();
    private final ReentrantLock makingRoom = new ReentrantLock(true);
    private final AtomicBoolean isRelieving = new AtomicBoolean();
    private final AtomicBoolean hasWarmedUp = new AtomicBoolean();
    // The bytes of the databases that are being loaded.
    private final AtomicLong reservedBytes = new AtomicLong();
    private volatile IntFunction<SleepRule> rules = _ -> SleepRule.NEVER;
    private volatile IntSupplier databaseCount = () -> 0;
    private volatile long failedMillis = -FAILED_MILLIS;
    private volatile long nextReliefMillis;

    // The databases that were put to sleep for room although they were in use.
    private final Map<Part, Victim> displaced = new ConcurrentHashMap<>();
    // The same for those that have then woken again at once, until they are idle. Their values go cold instead.
    private final Set<Part> thrashing = ConcurrentHashMap.newKeySet();
    // The bytes of the displaced and of the resident ones in use, as of the last second; 0 while memory is ample.
    private volatile long inUseBytes;

    private record Victim(ReplicaSleep replica, Candidate database) {}

    private record Part(ReplicaSleep replica, int database) {}

    /**
     * @param self the node's name
     * @param limitBytes {@code limits.maxmemory}
     * @param heapBytes the node's share of the heap
     */
    public SleepScheduler(
            String self,
            ValueTypes types,
            DiskSpace disk,
            LongSupplier limitBytes,
            LongSupplier heapBytes,
            NodeClock clock,
            RandomGenerator random) {
        this.self = self;
        this.types = types;
        this.disk = disk;
        this.limitBytes = limitBytes;
        this.heapBytes = heapBytes;
        this.clock = clock;
        this.openedNanos = clock.nanos();
        this.cold = new SpillScheduler(new NodeMemory(), types, disk, clock, random);
    }

    private final class NodeMemory implements SpillScheduler.Memory {
        @Override
        public long limitBytes() {
            return limit();
        }

        @Override
        public long freeBytes() {
            return limit() - residentBytes() - reservedBytes.get();
        }

        @Override
        public boolean fitsHeap(long bytes) {
            return SleepScheduler.this.fitsHeap(bytes);
        }
    }

    /** The other way to make room, which comes before a database in use has to sleep. */
    public SpillScheduler cold() {
        return cold;
    }

    /** Idle threads exit, so they need no shutdown. Each queue has at most one task for each database or peer. */
    private static Executor threads(String name, int count) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                count, count, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), DaemonThreads.named(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /**
     * Sets the rules by database id; until then nothing sleeps. They are consulted again and again, under a group's
     * lock, so they must be fast and may change.
     */
    public void rules(IntFunction<SleepRule> byDatabase) {
        rules = byDatabase;
    }

    /** Sets the source of the number of databases, each of which leaves less memory for resident keys. */
    public void databaseCount(IntSupplier count) {
        databaseCount = count;
    }

    SleepRule ruleOf(int database) {
        return rules.apply(database);
    }

    /** The clock by which databases count as idle. */
    long millis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanos() - openedNanos);
    }

    /** Warms up the decoder in the background, once. Call it repeatedly while a database is asleep. */
    void warmUp(CommandTable commands) {
        if (!hasWarmedUp.get() && hasWarmedUp.compareAndSet(false, true)) {
            wakers.execute(() -> Callbacks.run(() -> DecoderWarmUp.run(commands, decoders)));
        }
    }

    void add(ReplicaSleep replica) {
        replicas.add(replica);
    }

    void remove(ReplicaSleep replica) {
        replicas.remove(replica);
    }

    private long sum(ToLongFunction<StateMemory> figure) {
        long sum = 0;
        for (ReplicaSleep replica : replicas) {
            sum += figure.applyAsLong(replica.memory());
        }
        return sum;
    }

    /** The heap bytes of all replicas' keys and values. */
    public long residentBytes() {
        return sum(StateMemory::residentBytes);
    }

    /** The heap bytes that the sleeping databases would take. */
    public long sleepingBytes() {
        return sum(StateMemory::sleepingBytes);
    }

    /** The number of sleeping databases; one that is split counts in each of its groups. */
    public long sleepingCount() {
        return sum(StateMemory::sleepingCount);
    }

    /** The number of sleeping databases whose files are known to be unusable. */
    public long damagedCount() {
        return replicas.stream()
                .mapToLong(replica -> replica.repair().damagedCount())
                .sum();
    }

    /** How often a database has been put to sleep. */
    public long sleeps() {
        return sleeps.sum();
    }

    /** How many damaged files have been replaced. */
    public long repairs() {
        return repairs.sum();
    }

    /** The duration of each wake. */
    public Histogram wakeMicros() {
        return wakeMicros;
    }

    /**
     * The resident bytes that do not count against the limit, because they go cold or sleep when the memory is needed.
     * The largest database in use does count, so that no database outgrows the memory that it can get. The keys that
     * restores have staged take its place, as they will once they are swapped in.
     */
    public long reclaimableBytes() {
        return cold.reclaimableBytes() + reclaimableBySleep();
    }

    private long reclaimableBySleep() {
        long sleepable = sum(StateMemory::sleepableBytes);
        if (sleepable == 0 || !canWrite()) {
            return 0;
        }
        long counted = Math.max(0, largestSleepableBytes() - sum(StateMemory::stagedBytes));
        return Math.max(0, sleepable - counted);
    }

    /**
     * What a database gains when its keys are replaced, because only the largest database that may sleep counts against
     * the limit. If it may sleep afterwards, it takes that one's place; otherwise the largest other one counts.
     */
    long countedBytesFreedBy(ReplicaSleep replica, int database, boolean maySleep) {
        long other = maySleep
                ? 0
                : leastRecentlyUsed().stream()
                        .filter(victim -> !victim.replica.equals(replica) || victim.database.database() != database)
                        .mapToLong(victim -> victim.database.bytes())
                        .max()
                        .orElse(0);
        return Math.max(0, largestSleepableBytes() - other);
    }

    private long largestSleepableBytes() {
        long largest = 0;
        for (ReplicaSleep replica : replicas) {
            largest = Math.max(largest, replica.memory().largestSleepableBytes());
        }
        return largest;
    }

    /** The bytes that caches should leave free, so that the databases in use stay in memory together. */
    public long headroomBytes() {
        long inUse = inUseBytes;
        return inUse == 0 || !canWrite() ? 0 : Math.max(0, inUse - largestSleepableBytes()) + limit() / MARGIN_DIVISOR;
    }

    boolean canWrite() {
        return millis() - failedMillis >= FAILED_MILLIS;
    }

    /** Records that a database stays awake because its file could not be written; returns whether to log it. */
    boolean recordFailedWrite() {
        boolean isFirst = millis() - failedMillis >= 12 * FAILED_MILLIS || failedMillis < 0;
        failedMillis = millis();
        return isFirst;
    }

    private long limit() {
        long configured = limitBytes.getAsLong();
        long limit = Math.min(configured, heapLimit());
        long shared = Math.max(configured, heapBytes.getAsLong() / 100 * SHARED_HEAP_PERCENT);
        return Math.clamp(shared - DATABASE_BYTES * databaseCount.getAsInt(), limit / 4, limit);
    }

    private long heapLimit() {
        return heapBytes.getAsLong() / 100 * HEAP_PERCENT_MAX;
    }

    /** Whether the resident databases, those that are waking and this many more bytes exceed the limit. */
    boolean exceedsLimit(long bytes) {
        return residentBytes() + reservedBytes.get() + bytes > limit();
    }

    /** Starts putting databases to sleep if memory is getting short. Call it on every tick. */
    public void tick() {
        cold.tick();
        if ((isShort() || inUseBytes > 0 || !displaced.isEmpty())
                && millis() >= nextReliefMillis
                && isRelieving.compareAndSet(false, true)) {
            writer.execute(() -> {
                Callbacks.run(this::relieve);
                nextReliefMillis = millis() + IDLE_MILLIS_MIN.get() / 5;
                isRelieving.set(false);
            });
        }
    }

    private boolean isShort() {
        return residentBytes() > limit() / 100 * SHORT_PERCENT && sum(StateMemory::sleepableBytes) > 0;
    }

    private boolean isInUse(Victim victim) {
        return millis() - victim.database.usedMillis() < IDLE_MILLIS_MIN.get();
    }

    /** Records that a database is about to wake. */
    void noteWake(ReplicaSleep replica, int database) {
        Part part = new Part(replica, database);
        if (displaced.containsKey(part)) {
            thrashing.add(part);
        }
    }

    private void measureUse(List<Victim> resident) {
        Set<Part> inUse = resident.stream()
                .filter(this::isInUse)
                .map(victim -> new Part(victim.replica, victim.database.database()))
                .collect(Collectors.toSet());
        thrashing.removeIf(part -> !inUse.contains(part) && !displaced.containsKey(part));
        displaced
                .values()
                .removeIf(victim -> !isInUse(victim) || victim.replica.stubOf(victim.database.database()) == null);
        inUseBytes = displaced.isEmpty() && residentBytes() < limit() / 2
                ? 0
                : Stream.concat(resident.stream().filter(this::isInUse), displaced.values().stream())
                        .mapToLong(victim -> victim.database.bytes())
                        .sum();
    }

    private void relieve() {
        List<Victim> victims = leastRecentlyUsed();
        measureUse(victims);
        if (!isShort()) {
            return;
        }
        for (Victim victim : victims) {
            if (residentBytes() <= limit() / 100 * RELIEVED_PERCENT || isInUse(victim)) {
                return;
            }
            victim.replica.sleepIfUnusedSince(victim.database);
        }
    }

    private List<Victim> leastRecentlyUsed() {
        List<Victim> all = new ArrayList<>();
        for (ReplicaSleep replica : replicas) {
            replica.forEachCandidate(database -> all.add(new Victim(replica, database)));
        }
        all.sort(Comparator.comparingLong(victim -> victim.database.usedMillis()));
        return all;
    }

    /**
     * Blocks a replica's applier until the resident databases are within the limit, or none is left that can sleep. It
     * must hold no group's lock.
     */
    void makeRoom(ReplicaSleep replica) {
        if (exceedsLimit(0) && sum(StateMemory::freeableBytes) > 0) {
            var _ = reserve(0, true, replica);
        }
    }

    /**
     * Makes room for a database that is about to be loaded; {@link #release} must follow if this returns true. The
     * caller must hold no group's lock.
     *
     * @param isRequired whether a committed entry needs it, and the caller is the replica's applier. It then waits
     *     while the heap has no room and the disk none either, and is refused only if the replica is stopped
     */
    boolean reserve(long bytes, boolean isRequired, ReplicaSleep replica) {
        if (!isRequired) {
            // If it cannot fit, no other database is put to sleep for it.
            return sum(StateMemory::pinnedBytes) + bytes <= heapLimit() && awaitRoom(bytes, false, replica);
        }
        try {
            return awaitRoom(bytes, true, replica);
        } finally {
            replica.stall().end(!replica.isStopped());
        }
    }

    private boolean awaitRoom(long bytes, boolean isRequired, ReplicaSleep replica) {
        while (true) {
            boolean lacksDisk = false;
            makingRoom.lock();
            try {
                boolean hasFailed = sleepUntilRoomFor(bytes, Urgency.MEMORY_FULL);
                if (isRequired && hasFailed && !fitsHeap(bytes)) {
                    hasFailed = sleepUntilRoomFor(bytes, Urgency.ENTRY_WAITS);
                    lacksDisk = hasFailed && !(canWrite() && cold.canSpill());
                }
                boolean fits = !exceedsLimit(bytes);
                boolean fitsHeap = fitsHeap(bytes);
                boolean isAlone = reservedBytes.get() == 0;

                // Checked after the figures were read, because those leave out a closed replica.
                if (isRequired && replica.stopApplyingIfClosed()) {
                    return false;
                }
                if (fits || (fitsHeap && (isAlone || isRequired))) {
                    reservedBytes.addAndGet(bytes);
                    return true;
                }
                if (replica.isStopped() && !fitsHeap) {
                    return false;
                }
                if ((isAlone && !(isRequired && hasFailed)) || replica.isStopped()) {
                    reservedBytes.addAndGet(isRequired ? bytes : 0);
                    return isRequired;
                }
            } finally {
                makingRoom.unlock();
            }
            if (lacksDisk) {
                replica.stall().record(bytesToWriteFor(bytes));
            }
            // Another wake may end, and its database can then sleep; or the disk may get space.
            clock.park(canWrite() && !lacksDisk ? PAUSE_NANOS : 50 * PAUSE_NANOS);
        }
    }

    /** Whether the resident databases, those that are waking and this many more bytes leave enough of the heap free. */
    boolean fitsHeap(long bytes) {
        return residentBytes() + reservedBytes.get() + bytes <= heapLimit();
    }

    /** The size of the databases that must sleep before this many more bytes fit in the heap. */
    private long bytesToWriteFor(long bytes) {
        long freed = 0;
        for (Victim victim : leastRecentlyUsed()) {
            if (fitsHeap(bytes - freed)) {
                break;
            }
            freed += victim.database.bytes();
        }
        return freed;
    }

    /** Why a replica has stopped applying its log; empty if none has. */
    public Optional<String> stallReason() {
        return replicas.stream()
                .flatMap(replica -> replica.stall().reason().stream())
                .findFirst();
    }

    void release(long bytes) {
        reservedBytes.addAndGet(-bytes);
    }

    /** Returns whether a database or a value stayed in memory although it may leave. */
    private boolean sleepUntilRoomFor(long bytes, Urgency urgency) {
        boolean hasFailed = !cold.makeRoom(bytes, urgency == Urgency.ENTRY_WAITS);
        if (!exceedsLimit(bytes)) {
            return false;
        }
        List<Victim> victims = leastRecentlyUsed();
        victims.stream()
                .filter(victim -> thrashing.contains(new Part(victim.replica, victim.database.database())))
                .forEach(victim ->
                        victim.replica.cold().spillWhile(victim.database.database(), () -> exceedsLimit(bytes)));
        if (bytes == 0 && !victims.isEmpty() && largestSleepableBytes() > 0 && sum(StateMemory::stagedBytes) == 0) {
            // The database in use would wake again at once. It counts against the limit, so it cannot grow further.
            victims.removeLast();
        }

        for (Victim victim : victims) {
            // The last of the disk is used only for as much room as the entry needs.
            if (urgency == Urgency.ENTRY_WAITS ? fitsHeap(bytes) : !exceedsLimit(bytes)) {
                return false;
            }
            int database = victim.database.database();
            if (!victim.replica.sleepForRoom(database, urgency)) {
                hasFailed = true;
            } else if (isInUse(victim)) {
                displaced.put(new Part(victim.replica, database), victim);
            }
        }
        return hasFailed;
    }
}
