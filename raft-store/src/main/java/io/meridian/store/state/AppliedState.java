// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.state;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.apply.DatabaseCursor;
import io.meridian.engine.apply.EntryCursor;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.ItemTimer;
import io.meridian.engine.apply.SnapshotCursor;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Reservation;
import io.meridian.engine.budget.Use;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Section;
import io.meridian.engine.keyspace.ColdValues;
import io.meridian.engine.keyspace.KeysSnapshot;
import io.meridian.engine.keyspace.NumberedView;
import io.meridian.engine.keyspace.Residency;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.notify.Effects.Name;
import io.meridian.engine.part.RegionQuorum;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.query.ReadContext;
import io.meridian.engine.script.ScriptBudget;
import io.meridian.engine.segment.SegmentAppend;
import io.meridian.store.cold.LockedState;
import io.meridian.store.lock.GroupLock;
import io.meridian.store.lock.RecentWriters;
import io.meridian.store.memory.EntryMemory;
import io.meridian.store.memory.GroupWalks;
import io.meridian.store.memory.WalkBudget;
import io.meridian.store.propose.Proposal.PendingBatch;
import io.meridian.store.time.GroupClock;
import io.meridian.time.NodeClock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The applied state of a group on this replica, with the lock that the applier and readers share.
 *
 * <p>Readers are let in between two commands of a log entry once the applier has held the lock for a millisecond, and
 * during a command while it only reads a huge value. Members are thread-safe unless their comment says that they need
 * the lock.
 */
public final class AppliedState implements LockedState {
    /**
     * Limit (entries): Large replies that a leader holds until their entry is applied | 1/{REPLY_SPARE_DIVISOR} of the
     * spare heap, at least 1/{REPLY_HEAP_DIVISOR} of the heap, and what the entry frees; plus two replies for each
     * database | A write gets {@code UNKNOWN applied, but …}, and a read {@code BUSY}
     */
    private static final int REPLY_SPARE_DIVISOR = 3;

    private static final int REPLY_HEAP_DIVISOR = 32;

    private static final String INSTALLING_SNAPSHOT = "the node's replica is installing a snapshot";

    private final String group;
    private final RandomGenerator random;
    private final CommandTable commands;
    private final GroupClock clock;
    private final GroupLock lock = new GroupLock();
    private final RecentWriters writers = new RecentWriters();
    private final WalkBudget heap;
    private final GroupWalks walks;
    private final EntryLock entryLock;
    private final EntryMemory entryMemory;
    private final ReadBatches reads;
    private final ReadContext readContext = new QueryContext();
    private final LongSupplier nanoTime;
    private final StateMemory memory = new StateMemory();
    private final ClockOffsetHistory agreedClock = new ClockOffsetHistory();

    // Replaced, under the exclusive lock, when a snapshot is loaded.
    private volatile GroupState state;
    private volatile long appliedIndex;
    private volatile long visibleIndex;
    private volatile long incarnation;

    private volatile long lastMillis;
    private volatile Map<Integer, AclUsers> users = Map.of();
    private final Removals removals = new Removals();
    private volatile Map<Integer, KeyOwnership> ownerships = Map.of();
    private volatile Map<String, RegionQuorum> regionQuorums = Map.of();
    private volatile int groupLevel = FeatureLevels.BASE;
    private volatile @Nullable String failure;
    // True after the old state is released and until the new one is loaded. Written under the exclusive lock.
    private volatile boolean isLoading;
    private volatile boolean isPaused;
    // The highest index that was applied before the state was dropped for a pause.
    private volatile long unloadedIndex;
    // Whether an entry failed halfway; its partial effects must never be read. Guarded by the lock.
    private boolean isPartlyApplied;

    public AppliedState(
            String group,
            CommandTable commands,
            GroupClock clock,
            WalkBudget walkMemory,
            NodeClock nodeClock,
            RandomGenerator random) {
        this.heap = walkMemory;
        this.walks = new GroupWalks(lock, walkMemory, nodeClock::nanos);
        this.nanoTime = nodeClock::nanos;
        this.entryMemory = new EntryMemory(walkMemory);
        this.entryLock = new EntryLock(lock, walks, entryMemory, writers, nanoTime, this::beforeYield);
        this.reads = new ReadBatches(nanoTime, random);
        this.group = group;
        this.commands = commands;
        this.clock = clock;
        this.state = new GroupState(commands);
        this.random = random;
    }

    public long appliedIndex() {
        return appliedIndex;
    }

    public long visibleIndex() {
        return visibleIndex;
    }

    /**
     * See {@code Replica.visibleIndex(int)}. The order of the three reads matters, because entries follow each other.
     */
    public long visibleIndex(int database) {
        long visible = visibleIndex;
        return entryLock.hasTouched(database) ? visible : appliedIndex;
    }

    /** The group's incarnation; 0 before its first entry. */
    public long incarnation() {
        return incarnation;
    }

    /** How far group time is ahead of the agreed wall clock, according to the last entry that recorded the offset. */
    public long aheadMillis() {
        return agreedClock.aheadMillis();
    }

    /** The offset of group time from the agreed wall clock as of an applied index. */
    public long aheadMillisAt(long index) {
        return agreedClock.aheadMillisAt(index);
    }

    /** The heap bytes of the resident keys and values. */
    public long memoryBytes() {
        return memory.residentBytes();
    }

    public StateMemory memory() {
        return memory;
    }

    /** Which databases are asleep. Only its methods that need no lock may be used. */
    public Residency residency() {
        return state.residency();
    }

    /** Sets how the applier wakes a database while it has released the lock. Call it before Raft starts. */
    public void wakeWith(IntConsumer waker) {
        entryLock.waker = waker;
    }

    @Override
    public <T> T change(Function<GroupState, T> action) {
        long stamp = lock.lockExclusively();
        try {
            long before = state.residentBytes();
            T result = action.apply(state);
            memory.publish(state);
            walks.resized(before, state.residentBytes());
            return result;
        } finally {
            lock.unlockExclusive(stamp);
        }
    }

    public Removals removals() {
        return removals;
    }

    public Map<Integer, KeyOwnership> ownerships() {
        return ownerships;
    }

    /** The regions' quorums by region name, as of the applied index or later. */
    public Map<String, RegionQuorum> regionQuorums() {
        return regionQuorums;
    }

    /** The group's feature level, as of the last entry applied here. */
    public int groupLevel() {
        return groupLevel;
    }

    /** Why the replica has stopped; null while it is running. */
    public @Nullable String failure() {
        return failure;
    }

    /**
     * Stops the replica, so that nothing more is applied. Returns false, and changes nothing, if it was already
     * stopped.
     */
    public synchronized boolean stop(String reason) {
        if (failure != null) {
            return false;
        }
        failure = reason;
        return true;
    }

    /** The group time of the last applied entry. */
    public long lastMillis() {
        return lastMillis;
    }

    /** Runs a reader under the shared lock. The reader must neither keep the state nor change its replicated parts. */
    @Override
    public <T> T read(Function<GroupState, T> reader) {
        long stamp = lock.lockShared();
        try {
            return reader.apply(state);
        } finally {
            lock.unlockShared(stamp);
        }
    }

    /** Like {@link #read}, for threads that must not block: returns empty if an entry holds the lock for long. */
    public <T> Optional<T> tryRead(Function<GroupState, T> reader) {
        long stamp = lock.tryLockShared();
        if (stamp == 0) {
            return Optional.empty();
        }
        try {
            return Optional.of(reader.apply(state));
        } finally {
            lock.unlockShared(stamp);
        }
    }

    /** Like {@link #read}, but defers the read to another thread if an entry holds the lock for long. */
    public <T> void readSoon(Function<GroupState, T> reader, Consumer<T> then) {
        var _ = lock.readSoon(() -> reader.apply(state), Runnable::run, then);
    }

    /** Like {@link #readSoon}, for a reader without a result. */
    public void inspectSoon(Consumer<GroupState> reader) {
        readSoon(
                group -> {
                    reader.accept(group);
                    return group;
                },
                _ -> {});
    }

    /** For readers of counters only: runs without the lock if an entry holds it for long. */
    public <T> T readCounters(Function<GroupState, T> reader) {
        return tryRead(reader).orElseGet(() -> reader.apply(state));
    }

    /** See {@code Replica.readCounters}. */
    public void readCounters(int database, Query query) {
        if (tryRead(group -> query.answer(group.view(database, 0, readContext))).isEmpty()) {
            var unlocked = state.view(database, 0, readContext);
            unlocked.requireShort(); // refuses to visit keys
            var _ = query.answer(unlocked);
        }
    }

    /** A database's modified ACL users, as of the last applied entry. */
    public AclUsers users(int database) {
        return users.getOrDefault(database, AclUsers.NONE);
    }

    /** The modified ACL users of all databases that have any, by id. */
    public Map<Integer, AclUsers> users() {
        return users;
    }

    public GroupLock lock() {
        return lock;
    }

    public GroupWalks walks() {
        return walks;
    }

    public RecentWriters writers() {
        return writers;
    }

    /** Like {@link #read}, for a reader without a result. */
    public void inspect(Consumer<GroupState> reader) {
        var _ = read(group -> {
            reader.accept(group);
            return group;
        });
    }

    /**
     * Whether the state is unreadable because it was dropped to free memory and has not yet regained its earlier index.
     */
    public boolean isLoading() {
        return isLoading || isPaused || appliedIndex < unloadedIndex;
    }

    /** Whether applying is paused; see {@link io.meridian.store.memory.MemoryPauses}. */
    public boolean isPaused() {
        return isPaused;
    }

    public void setPaused(boolean whether) {
        isPaused = whether;
    }

    /**
     * Drops the state of a paused replica whose Raft node has stopped. Returns the highest index that it ever applied.
     */
    public long unload() {
        release();
        unloadedIndex = Math.max(unloadedIndex, appliedIndex);
        appliedIndex = 0;
        visibleIndex = 0;
        isLoading = false;
        return unloadedIndex;
    }

    /** A view for a query that runs outside any entry; throws while {@link #isLoading}. Needs the lock. */
    private NumberedView view(int database, int number, Query query) {
        // An entry whose index the read will not report must not confirm an expiry either.
        long entryMillis = entryLock.hasTouched(database) ? state.epochMillis() : lastMillis;
        NumberedView view = requireReadable(state).view(database, number, readContext, entryMillis);
        // A write that extends a key's TTL may have arrived in time and be waiting for the lock. A view that reads the
        // clock late checks for such a write at that point, so it settles no expiry wrongly; but an eventual read would
        // hide the key. A query that may hold the lock for long therefore fixes its time now.
        if (!query.isShort()) {
            var _ = view.nowMillis();
        } else if (lock.isWriterWaiting() || DatabaseIds.isCreated(database)) {
            // Short reads overtake a waiting entry, so a flood of the slowest ones would starve it. A created
            // database is also charged for its long reads, but not for short ones.
            view.lowerWorkLimit();
        }
        return view;
    }

    /** Like {@link #view}, but as of a given time, and only log entries settle expiry; see {@link GroupState}. */
    public NumberedView strictView(GroupState state, int database, int number, long millis) {
        return requireReadable(state).strictView(database, number, millis, random.nextLong());
    }

    /**
     * Runs a query on the current state; returns an error reply if there is no consistent state to read.
     *
     * @param onLookups receives the view afterwards, to count the keys that the query looked up
     */
    public Reply answer(int database, int number, Query query, Consumer<NumberedView> onLookups) {
        try (LongReadLock held = new LongReadLock(lock, database, nanoTime)) {
            return answer(database, number, query, onLookups, held);
        }
    }

    /** Like {@link #answer}; returns null if an entry holds the lock for long. */
    public @Nullable Reply tryAnswer(int database, int number, Query query, Consumer<NumberedView> onLookups) {
        long stamp = lock.tryLockShared(database);
        if (stamp == 0) {
            return null;
        }
        try {
            return answer(database, number, query, onLookups, null);
        } finally {
            lock.unlockShared(stamp);
        }
    }

    private Reply answer(
            int database, int number, Query query, Consumer<NumberedView> onLookups, @Nullable LongReadLock held) {
        NumberedView view;
        try {
            view = view(database, number, query);
        } catch (CommandException unavailable) {
            return unavailable.reply();
        }
        if (held != null) {
            GroupState read = state;
            held.allowPauses(view, () -> read.equals(state) && !isLoading() && !isPartlyApplied);
        }
        try {
            Reply reply = query.on(view);
            return view.sawSleeper() ? Errors.ASLEEP : reply;
        } catch (CommandException refused) {
            if (view.sawSleeper()) {
                return Errors.ASLEEP;
            }
            throw refused;
        } finally {
            onLookups.accept(view);
        }
    }

    private GroupState requireReadable(GroupState state) {
        if (isLoading()) {
            throw new CommandException(FailureKind.LOADING.failure(
                    "the replica of group " + group + " on this node is installing a snapshot"));
        }
        if (isPartlyApplied) {
            throw new CommandException(stopped());
        }
        return state;
    }

    /** The error reply for clients of a stopped replica. */
    public Reply.Failure stopped() {
        return FailureKind.CLUSTERDOWN.failure("the replica of group " + group + " on this node has stopped");
    }

    /**
     * Applies one log entry. Applier thread only. Once this has thrown, nothing more may be applied.
     *
     * @param batches the batches that the entry was built from, which receive the replies; empty for another
     *     leader's entry
     * @return the entry's effects that clients of this node may be waiting for
     */
    public Effects.Taken apply(long index, Bytes entry, List<PendingBatch> batches) {
        int next = 0;
        entryLock.beginEntry();
        visibleIndex = index;
        boolean isComplete = false;
        walks.awaitBudget();
        long replyBytesMax = batches.isEmpty() ? 0 : replyBytesMax();
        entryLock.lock();
        try (Reservation readMemory = reserveForReads()) {
            walks.beginEntry(entry.length());
            state.readers(entryLock);
            EntryCursor sections = state.open(index, entry);
            assert index > appliedIndex : "an entry that the loaded snapshot covers is applied";
            assert !isLoading : "an entry is applied to a dropped state";
            int levelBefore = state.featureLevel();
            sections.holdRepliesUpTo(replyBytesMax);
            sections.piggybackedScripts().drawMemoryFrom(readMemory);
            clock.advanceTo(sections.epochMillis());
            while (sections.hasNext()) {
                entryLock.beforeSection(sections.peek());
                PendingBatch waiting = null;
                if (!batches.isEmpty() && sections.peek() instanceof Section.Writes) {
                    next = reads.answerNext(state, batches, next, sections);
                    waiting = batches.get(next++);
                    assert isSectionOf(waiting.batch, sections.peek()) : "a batch would get another one's replies";
                }
                if (waiting == null) {
                    sections.applyNext(null);
                } else {
                    ItemTimer timer = new ItemTimer(entryLock::busyNanos, waiting.batch);
                    waiting.replies = sections.applyNext(waiting.batch, timer);
                    assert waiting.replies.length == waiting.batch.size() : "each command has one reply";
                    explainRefusals(waiting.batch, waiting.replies);
                    waiting.times = timer.times();
                    waiting.debts = timer.charge();
                    waiting.incarnation = state.incarnation();
                    waiting.index = index;
                    waiting.isRepetition = sections.isDuplicate();
                }
                if (sections.hasNext()) {
                    // Readers are not let in after the last section: they would see the whole entry before its index is
                    // published.
                    entryLock.admitWaiting();
                }
            }
            next = reads.answerNext(state, batches, next, sections);
            assert next == batches.size() : "a batch of the proposal is not in its entry";
            assert state.appliedIndex() == index && !state.isInsideEntry() : "the entry is incomplete";
            assert state.featureLevel() >= levelBefore : "the feature level goes back";
            countOldValues();
            publishApplied(index);
            Effects.Taken effects = state.effects().take();
            isComplete = true;
            return effects;
        } finally {
            isPartlyApplied = !isComplete;
            entryLock.unlock();
        }
    }

    private static boolean isSectionOf(CommandBatch batch, Section section) {
        return section instanceof Section.Writes writes
                && writes.origin() == batch.origin()
                && writes.sequence() == batch.sequence();
    }

    /** For the reads that are sent with writes. Only this replica runs them, so they may be refused. */
    private Reservation reserveForReads() {
        return heap.requests().reserve(Use.SCRIPTS, NodeBudget.NO_DATABASE);
    }

    /** The node's share of the heap. */
    public long heapBytes() {
        return heap.heapBytes();
    }

    private long replyBytesMax() {
        return Math.max(heap.heapBytes() / REPLY_HEAP_DIVISOR, heap.spareBytes() / REPLY_SPARE_DIVISOR);
    }

    /** Names the disk in the OOM errors of databases whose values would otherwise go cold. Needs the lock. */
    private void explainRefusals(CommandBatch batch, Reply[] replies) {
        ColdValues cold = state.coldValues();
        if (cold.spillableBytes() > 0 && !cold.storage().canSpill()) {
            for (int i = 0; i < replies.length; i++) {
                if (replies[i].equals(Errors.OUT_OF_MEMORY)
                        && cold.isEnabled(batch.items().get(i).database())) {
                    replies[i] = Errors.NO_DISK_FOR_VALUES;
                }
            }
        }
    }

    /** Returns, once, what the last entry has added to segments. Applier thread only; needs no lock. */
    public List<SegmentAppend> takeAppends() {
        return state.effects().takeAppends();
    }

    /** Lets other groups have the last entry's working memory. Applier thread only, once its appends are written. */
    public void releaseEntryMemory() {
        entryMemory.endEntry();
    }

    private void beforeYield() {
        memory.publish(state);
        countOldValues();
    }

    /** Updates the memory accounting of the running walk. Needs the exclusive lock. */
    private void countOldValues() {
        if (walks.isRunning()) {
            memory.publish(state);
            walks.applied(state.residentBytes());
        }
    }

    /** Publishes the state's index and statistics to other threads. Needs the exclusive lock. */
    private void publishApplied(long index) {
        agreedClock.record(index, state.aheadMillis());
        users = state.users();
        ownerships = state.ownerships(); // before the index, so that whoever sees that also sees the moves up to it
        regionQuorums = state.regionQuorums(); // likewise
        lastMillis = state.epochMillis();
        incarnation = state.incarnation(); // also before the index
        appliedIndex = index;
        memory.publish(state);
        removals.update(state);
        groupLevel = state.featureLevel();
    }

    /**
     * Runs a read-only batch now and stores the replies in it. Returns false if the replica has stopped, or is in the
     * middle of an entry that no proposal waits for: only an index identifies what the reads saw, so that entry must be
     * applied completely.
     *
     * <p>The reads evaluate expiry as of 250 ms ago. All nodes agree which keys had expired by then, and the session
     * may read from any of them next. Reads that have waited longer use their arrival time, because a later entry may
     * extend a key's TTL and not be applied yet.
     *
     * @param raftAppliedIndex also counts entries without commands, as session tokens do
     * @param scripts accumulates the work of the scripts run here
     */
    public boolean answerNow(PendingBatch waiting, long raftAppliedIndex, ScriptBudget scripts) {
        long stamp = lock.lockShared();
        try (Reservation readMemory = reserveForReads()) {
            scripts.drawMemoryFrom(readMemory);
            if (failure != null
                    || isPartlyApplied
                    || visibleIndex > appliedIndex
                    || ReadBatches.needsSleeper(state, waiting)) {
                return false;
            }
            long nowMillis = clock.millis();
            long agoMillis = Math.max(GroupState.EXPIRY_GRACE_MILLIS / 2, waiting.waitedMillis(nanoTime.getAsLong()));
            reads.answer(state, waiting, Math.max(visibleIndex, raftAppliedIndex), nowMillis - agoMillis, scripts);
            return true;
        } finally {
            lock.unlockShared(stamp);
        }
    }

    /** Supplies the time and the random seed of queries that run outside an entry. */
    private final class QueryContext implements ReadContext {
        @Override
        public long nowMillis() {
            return clock.millis();
        }

        @Override
        public long settlingMillis() {
            boolean isEntryDue = lock.isWriterWaiting() || visibleIndex > appliedIndex;
            return isEntryDue ? Long.MAX_VALUE : GroupState.EXPIRY_GRACE_MILLIS;
        }

        @Override
        public long seed() {
            return random.nextLong();
        }
    }

    /** Starts a snapshot of the current state; empty in the middle of an entry, or while another walk is open. */
    public Optional<SnapshotCursor> beginSnapshot() {
        return beginWalk(GroupState::beginSnapshot, SnapshotCursor::keys, false);
    }

    /** Starts a walk over one database; empty in the middle of an entry, or while another walk is open. */
    public Optional<DatabaseCursor> beginWalk(int database) {
        return beginWalk(group -> group.beginWalk(database), DatabaseCursor::keys, true);
    }

    /** Starts a walk and accounts for the old values that it retains; empty if none can start now. */
    <C> Optional<C> beginWalk(Function<GroupState, C> begin, Function<C, KeysSnapshot> keys, boolean isPacedByClient) {
        long stamp = lock.lockExclusively();
        try {
            if (isLoading() || !state.canBeginSnapshot() || walks.isRunning()) {
                return Optional.empty();
            }
            C cursor = begin.apply(state);
            walks.begin(keys.apply(cursor), state.residentBytes(), isPacedByClient);
            return Optional.of(cursor);
        } finally {
            lock.unlockExclusive(stamp);
        }
    }

    /** Closes a snapshot's cursor, whether or not the snapshot is complete. */
    public void close(SnapshotCursor cursor) {
        walks.end(cursor.keys(), cursor::close);
    }

    /** Makes {@link #apply} report changes to these keys from now on. The set is live and may change later. */
    public void watch(Set<Name> names) {
        inspect(group -> group.effects().watch(names));
    }

    /** Makes {@link #apply} report the changes that match this interest from now on. */
    public void interest(Effects.Interest interest) {
        inspect(group -> group.effects().interest(interest));
    }

    /** Replaces the state with one loaded from a snapshot. */
    public void replace(GroupState loaded, long index) {
        assert loaded.appliedIndex() <= index : "a snapshot holds entries beyond its index";
        walks.cancel(INSTALLING_SNAPSHOT);
        long stamp = lock.lockExclusively();
        try {
            loaded.replace(state);
            state = loaded;
            isLoading = false;
            visibleIndex = index;
            publishApplied(index);
            // Discards the effects: listeners get a single notification that they have missed some.
            var _ = state.effects().take();
        } finally {
            lock.unlockExclusive(stamp);
        }
    }

    /**
     * Drops the state until {@link #replace}. A heap too small for two states would crash the process, again after
     * every restart.
     */
    public void release() {
        walks.cancel(INSTALLING_SNAPSHOT);
        long stamp = lock.lockExclusively();
        try {
            GroupState none = new GroupState(commands);
            none.replace(state);
            state = none;
            memory.publish(none); // otherwise it would stay counted if the load fails
            isLoading = true;
            isPartlyApplied = false;
        } finally {
            lock.unlockExclusive(stamp);
        }
    }
}
