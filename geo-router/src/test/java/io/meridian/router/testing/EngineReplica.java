// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.testing;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.EntryContext;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.apply.EntryCursor;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.ItemTimer;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.entry.Section;
import io.meridian.engine.entry.Visibility;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.notify.Effects.Name;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.testing.Batches;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;

/**
 * A group's only replica, without a log. It applies each batch as one entry, on its applier's thread.
 *
 * <p>A test can hold back proposals and take the leader away. Safe for any thread.
 */
public final class EngineReplica implements Replica, AutoCloseable {
    /** The default incarnation. */
    public static final long INCARNATION = 7;

    private volatile Visibility visibility = new NoVisibility();

    private static final long OWN_ORIGIN = 1L << 40;

    private final AtomicLong ownBatches = new AtomicLong();
    private final String group;
    private final String node;
    private final GroupState state;
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private final EntryWriter entries = new EntryWriter();
    private final ExecutorService applier;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private final List<Runnable> held = new ArrayList<>();
    private volatile boolean holding;
    private volatile boolean isMemoryFull;
    private volatile Optional<Reply> answerAhead = Optional.empty();
    private volatile boolean leading = true;
    private volatile Optional<String> leader = Optional.empty();
    private volatile boolean serving = true;
    private volatile Optional<String> degradation = Optional.empty();
    private volatile long applied;
    private volatile boolean isSynced = true;
    private volatile long visible;
    private volatile String noWrites = "";
    private volatile long incarnation = INCARNATION;
    private volatile long epoch;
    private volatile long nanosSinceOtherWrite = Long.MAX_VALUE;
    private volatile int groupLevel = FeatureLevels.KNOWN.highest();
    private volatile List<String> awaited = List.of();
    private volatile long stalenessMillis;
    private volatile long silenceMillis;
    private volatile long laterStalenessMillis = -1;
    private volatile long clockAheadMillis;
    private volatile Map<Integer, KeyOwnership> ownerships = Map.of();

    private final KeyWatches watches;
    private final List<Consumer<List<Effects.Effect>>> effectListeners = new CopyOnWriteArrayList<>();
    private final List<Runnable> missedListeners = new CopyOnWriteArrayList<>();

    private record Waiter(long index, long timeoutMillis, Consumer<Boolean> action) {}

    /**
     * Creates a replica with its own applier thread.
     *
     * @param group the group's name, such as {@code "us/0"}
     * @param node the replica's node, which is the initial leader
     */
    public EngineReplica(String group, String node) {
        this(group, node, AllCommands.TABLE);
    }

    /** Creates a replica with another version's command table. */
    public EngineReplica(String group, String node, CommandTable commands) {
        this(
                group,
                node,
                commands,
                Executors.newSingleThreadExecutor(
                        Thread.ofPlatform().daemon().name("applier").factory()));
    }

    /** Creates a replica that applies on a single-threaded executor, and shuts it down on close. */
    public EngineReplica(String group, String node, ExecutorService applier) {
        this(group, node, AllCommands.TABLE, applier);
    }

    private EngineReplica(String group, String node, CommandTable commands, ExecutorService applier) {
        this.state = GroupState.initialized(commands, 1, INCARNATION, FeatureLevels.KNOWN.highest());
        this.watches = new KeyWatches(state.effects());
        this.group = group;
        this.node = node;
        this.applier = applier;
    }

    /** Holds back all batches until {@link #release}. */
    public void hold() {
        holding = true;
    }

    /** Holds back the next single-write batch but answers it, like a leader that is ahead of this replica. */
    public void holdAndAnswer(Reply reply) {
        answerAhead = Optional.of(reply);
        hold();
    }

    /** Sets whether entries are built as by a leader whose memory is full. */
    public void memoryIsFull(boolean isFull) {
        isMemoryFull = isFull;
    }

    /** The number of held batches. Call it on the applier's thread. */
    public int held() {
        return held.size();
    }

    /** Applies the held batches in order, and stops holding. */
    public void release() {
        applier.execute(() -> {
            holding = false;
            List<Runnable> all = List.copyOf(held);
            held.clear();
            all.forEach(Runnable::run);
        });
    }

    /** Makes this replica the leader, or leaves the group without one. */
    public void lead(boolean leads) {
        leading = leads;
        leader = Optional.empty();
        listeners.forEach(Runnable::run);
    }

    /** Rejects batches with writes for this reason. An empty reason accepts them again. */
    public void rejectWrites(String reason) {
        noWrites = reason;
    }

    /** Makes this replica a follower of another node. */
    public void follow(String other) {
        leading = false;
        leader = Optional.of(other);
        listeners.forEach(Runnable::run);
    }

    /** Opens a created database, without an entry, so that the group accepts its writes. */
    public void open(int database) {
        lock.writeLock().lock();
        try {
            state.keyspace(OpenDatabases.SYSTEM_ID, 0, new EntryContext(0, 0, 0))
                    .databaseSteps()
                    .open(
                            database,
                            new DatabaseCopy(
                                    Bytes.of("uuid-" + database), 1, 0, Long.MAX_VALUE, 0, List.of(), Bytes.EMPTY));
        } finally {
            lock.writeLock().unlock();
        }
    }

    @Override
    public Map<Integer, AclUsers> changedUsers() {
        lock.writeLock().lock();
        try {
            return state.users();
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** The number of key watches. */
    public int watching() {
        return watches.size();
    }

    /** Reports a gap in the effects, as after a snapshot install. */
    public void reportGap() {
        watches.reportGap();
        missedListeners.forEach(Runnable::run);
    }

    /** Applies one more entry, which publishes to the channel "news" of database 0. */
    public void applyOne() {
        CommandBatch batch = new CommandBatch(OWN_ORIGIN, ownBatches.incrementAndGet());
        Batches.write(batch, 0, 0, Args.of("PUBLISH", "news", "hello"));
        submit(batch, new CommandBatch.Completion() {
            @Override
            public void applied(Reply[] replies, long ofIncarnation, long index, boolean isDuplicate) {}

            @Override
            public void failed(CommandBatch.Outcome outcome, String reason) {
                throw new AssertionError(reason);
            }
        });
    }

    public void epoch(long to) {
        epoch = to;
    }

    @Override
    public long epoch() {
        return epoch;
    }

    /** Sets the reported key ownership of database 0. */
    public void setOwnership(KeyOwnership ownership) {
        ownerships = Map.of(0, ownership);
    }

    @Override
    public Map<Integer, KeyOwnership> ownerships() {
        return ownerships;
    }

    /** The number of waits for an index. */
    public int waiting() {
        return waiters.size();
    }

    /** Times out all waits whose timeout is at most this long. */
    public void timeOutWaits(long millis) {
        for (Waiter waiter : List.copyOf(waiters)) {
            if (waiter.timeoutMillis() <= millis) {
                waiters.remove(waiter);
                waiter.action().accept(false);
            }
        }
    }

    /** Sets the reported incarnation; 0 for unknown. */
    public void incarnation(long to) {
        incarnation = to;
    }

    /** Sets the reported staleness. */
    public void staleness(long millis) {
        stalenessMillis = millis;
        silenceMillis = millis;
    }

    /** Sets the staleness that applies once the next read has the lock, as if it had waited long for it. */
    public void stalenessAfterWait(long millis) {
        laterStalenessMillis = millis;
    }

    /** Sets whether the replica answers reads. */
    public void serve(boolean serves) {
        serving = serves;
    }

    /** Marks the replica as degraded for this reason. */
    public void degrade(String reason) {
        degradation = Optional.of(reason);
    }

    @Override
    public Optional<String> degradation() {
        return degradation;
    }

    @Override
    public boolean isLive() {
        return serving && degradation.isEmpty();
    }

    @Override
    public void close() {
        applier.shutdownNow();
    }

    @Override
    public String group() {
        return group;
    }

    /** Sets the reported time since another database last wrote. */
    public void otherWroteAgo(long nanos) {
        nanosSinceOtherWrite = nanos;
    }

    @Override
    public long nanosSinceOtherWrite(int database) {
        return nanosSinceOtherWrite;
    }

    @Override
    public boolean isLeader() {
        return leading;
    }

    @Override
    public boolean isServing() {
        return serving;
    }

    @Override
    public Optional<String> leader() {
        return leading ? Optional.of(node) : leader;
    }

    /** Sets the feature level, and the nodes that hold it back. */
    public void level(int to, List<String> awaitedNodes) {
        groupLevel = to;
        awaited = awaitedNodes;
    }

    @Override
    public int featureLevel() {
        return groupLevel;
    }

    @Override
    public List<String> nodesBelowLevel(int level) {
        return awaited;
    }

    @Override
    public long incarnation() {
        return incarnation;
    }

    /** Sets whether the applied entries are synced to disk. */
    public void synced(boolean is) {
        isSynced = is;
    }

    @Override
    public boolean isOnDisk(long index) {
        return isSynced && index <= appliedIndex();
    }

    @Override
    public long appliedIndex() {
        return applied;
    }

    /** Makes the next index visible, as if its entry were partly applied. */
    public void startEntry() {
        visible = applied + 1;
    }

    @Override
    public long visibleIndex() {
        return Math.max(visible, applied);
    }

    @Override
    public long stalenessMillis() {
        return stalenessMillis;
    }

    @Override
    public long leaderSilenceMillis() {
        return silenceMillis;
    }

    /** Makes the staleness unknown, although the leader is still heard from. */
    public void becomeStale() {
        stalenessMillis = Long.MAX_VALUE;
    }

    /** Sets how far the clock of reads is ahead of the clock of entries. */
    public void clockAhead(long millis) {
        clockAheadMillis = millis;
    }

    @Override
    public Reply read(int database, int number, Query query) {
        if (!serving) {
            return new Reply.Failure("LOADING the replica has not caught up yet");
        }
        lock.readLock().lock();
        try {
            if (laterStalenessMillis >= 0) {
                staleness(laterStalenessMillis);
                laterStalenessMillis = -1;
            }
            return query.on(state.view(
                    database, number, System.currentTimeMillis() + clockAheadMillis, EntryContext.mix(applied)));
        } finally {
            lock.readLock().unlock();
        }
    }

    @Override
    public Runnable whenApplied(long index, long timeoutMillis, Consumer<Boolean> action) {
        Waiter waiter = new Waiter(index, timeoutMillis, action);
        if (index <= applied) {
            action.accept(true);
        } else {
            applier.execute(() -> {
                if (index <= applied) {
                    action.accept(true);
                } else {
                    waiters.add(waiter);
                }
            });
        }
        return () -> applier.execute(() -> waiters.remove(waiter));
    }

    @Override
    public void onEffects(Consumer<List<Effects.Effect>> listener, Runnable missed, Effects.Interest interest) {
        effectListeners.add(listener);
        missedListeners.add(missed);
        state.effects().interest(interest);
    }

    @Override
    public Runnable whenChanged(int database, int number, Bytes key, Runnable action) {
        return watches.add(new Name(database, number, key), action);
    }

    public void visibility(Visibility to) {
        visibility = to;
    }

    @Override
    public Visibility visibility() {
        return visibility;
    }

    @Override
    public void readLinearizable(int database, int number, Query query, Executor reader, ReadCompletion completion) {
        applier.execute(() -> {
            if (leading) {
                reader.execute(() -> completion.done(read(database, number, query), readPosition(0, applied, 0)));
            } else {
                completion.failed("no leader");
            }
        });
    }

    @Override
    public void submit(CommandBatch batch, CommandBatch.Completion completion) {
        applier.execute(() -> {
            if (!leading) {
                completion.failed(CommandBatch.Outcome.NOT_APPLIED, "not the leader");
            } else if (!noWrites.isEmpty() && batch.writes() > 0) {
                completion.failed(CommandBatch.Outcome.TAKES_NO_WRITES, noWrites);
            } else if (holding) {
                held.add(() -> apply(batch, completion));
                Optional<Reply> ahead = answerAhead;
                answerAhead = Optional.empty();
                ahead.ifPresent(reply -> completion.applied(new Reply[] {reply}, incarnation(), applied + 1, false));
            } else {
                apply(batch, completion);
            }
        });
    }

    @Override
    public void onLeaderChange(Runnable listener) {
        listeners.add(listener);
    }

    private void apply(CommandBatch batch, CommandBatch.Completion completion) {
        if (batch.writes() == 0) {
            completion.applied(reads(batch), incarnation(), applied, false);
        } else {
            entry(batch, completion);
        }
        for (Waiter waiter : List.copyOf(waiters)) {
            if (waiter.index() <= applied) {
                waiters.remove(waiter);
                waiter.action().accept(true);
            }
        }
    }

    private void entry(CommandBatch batch, CommandBatch.Completion completion) {
        EntryCursor cursor;
        Reply[] replies;
        ItemTimer timer;
        lock.writeLock().lock();
        try {
            long index = applied + 1;
            entries.begin(System.currentTimeMillis(), EntryContext.mix(index));
            boolean isFull = isMemoryFull;
            if (isFull) {
                entries.add(new Section.Budget(0));
                entries.addRefused(batch, AllCommands.TABLE, _ -> true);
            } else {
                entries.add(batch);
            }
            cursor = state.open(index, entries.finish());
            if (isFull) {
                var _ = cursor.applyNext(null);
            }
            timer = new ItemTimer(System::nanoTime, batch);
            replies = cursor.applyNext(batch, timer);
            applied = index;
        } finally {
            lock.writeLock().unlock();
        }
        Effects.Taken effects = state.effects().take();
        watches.changed(effects);
        if (!effects.enqueue().isEmpty()) {
            effectListeners.forEach(listener -> listener.accept(effects.enqueue()));
        }
        completion.timed(timer.times());
        completion.charged(timer.charge());
        completion.applied(replies, incarnation(), applied, cursor.isDuplicate());
    }

    private Reply[] reads(CommandBatch batch) {
        return batch.items().stream()
                .map(item -> read(item.database(), item.number(), java.util.Objects.requireNonNull(item.query())))
                .toArray(Reply[]::new);
    }
}
