// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.keyspace.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The interface for submitting batches and queries to one group's replica on this node.
 *
 * <p>Thread-safe. Only {@link #read} and {@link #yieldToWrites} wait for the group's lock, which a script may hold for
 * seconds, so event loops and other shared threads must not call them.
 */
public interface Replica extends GroupView {
    /** Whether the replica accepts writes: it is the leader, and has applied all entries of earlier terms. */
    boolean isLeader();

    /** Whether the replica has caught up at least once since it was opened, and has not stopped. */
    boolean isServing();

    /**
     * Whether the replica can answer reads: it is serving, or it found no leader at startup and serves the data on its
     * disk.
     */
    default boolean isReadable() {
        return isServing();
    }

    /**
     * An estimate to report when {@link #stalenessMillis} is unknown. It depends on clocks, so no guarantee may rely on
     * it.
     */
    default long estimatedStalenessMillis() {
        return Long.MAX_VALUE;
    }

    /**
     * Whether the replica is readable and keeps applying entries. It stops applying after a few seconds of low disk
     * space, and then answers reads with increasingly stale data. As cheap as {@link #isServing}.
     */
    @Override
    default boolean isLive() {
        return isServing();
    }

    @Override
    default boolean hasState() {
        return isReadable() || isLive();
    }

    /** The epoch of the replica's log. A failover starts a new epoch, whose entries reuse indexes. */
    default long epoch() {
        return 0;
    }

    /**
     * The nodes that keep the group below a feature level, each with the reason; empty if the level will be reached
     * soon.
     */
    List<String> nodesBelowLevel(int level);

    /** The highest index whose effects have been delivered to listeners; it trails the applied index slightly. */
    default long deliveredIndex() {
        return appliedIndex();
    }

    /**
     * Whether an index is applied here and would survive a power loss; a replica may apply an entry before its log is
     * synced. May access the disk.
     */
    default boolean isOnDisk(long index) {
        return index <= appliedIndex();
    }

    /** Whether it has all records of a database's topics; a replica skips those that it has no space for. */
    default boolean hasRecords(int database) {
        return true;
    }

    /**
     * Runs a query on the calling thread, under the group's shared lock.
     *
     * @throws io.meridian.engine.CommandException if the query is rejected; a replica that is not serving returns
     *     an error reply instead
     */
    Reply read(int database, int number, Query query);

    /** Like {@link #read}, but returns null if an entry holds the group's lock for more than a brief moment. */
    default @Nullable Reply tryRead(int database, int number, Query query) {
        return read(database, number, query);
    }

    /** Like {@link #tryRead}, for a query whose result is not a reply; empty if the database cannot be read now. */
    default <T> Optional<T> tryCompute(int database, Function<KeyspaceView, T> reader) {
        AtomicReference<T> result = new AtomicReference<>();
        Command.Query query = keys -> {
            result.set(reader.apply(keys));
            return Reply.OK;
        };
        var _ = tryRead(database, 0, query.answering());
        return Optional.ofNullable(result.get());
    }

    /**
     * Runs short reads under the group's shared lock without blocking: inline if the lock is free, otherwise later on
     * another thread.
     *
     * @param reads must not block; a nested {@link #read} never waits
     * @param back runs {@code then} if the reads were deferred; otherwise it runs on this thread
     * @param then receives the result after the lock is released
     * @return whether everything ran inline
     */
    default <T> boolean readSoon(Supplier<T> reads, Executor back, Consumer<T> then) {
        then.accept(reads.get());
        return true;
    }

    /** The same for {@link #tryRead}s of a single database, which need not wait for another database's script. */
    default <T> boolean readSoon(int database, Supplier<T> reads, Executor back, Consumer<T> then) {
        return readSoon(reads, back, then);
    }

    /** The same for reads without a result. */
    default void readSoon(Runnable reads) {
        Supplier<Boolean> all = () -> {
            reads.run();
            return true;
        };
        var _ = readSoon(all, Runnable::run, _ -> {});
    }

    /** A database's user changes as of the last applied entry; empty while the replica is not serving. Never blocks. */
    default Optional<AclUsers> users(int database) {
        List<AclUsers> found = new ArrayList<>(1);
        Query query = keys -> {
            found.add(keys.users().copy());
            return Reply.OK;
        };
        var _ = read(database, 0, query.answering());
        return found.stream().findFirst();
    }

    /**
     * Runs a query that reads only sizes and other counters, never keys; does nothing while the replica is not serving.
     *
     * <p>If an entry holds the lock for long, the query runs without it, and may see values from the middle of a
     * command.
     */
    default void readCounters(int database, Query query) {
        var _ = read(database, 0, query.answering());
    }

    /** The databases that are asleep on this replica. */
    default Sleepers sleepers() {
        return Sleepers.NONE;
    }

    /** The time since a write to any other database was applied here; {@link Long#MAX_VALUE} if there was none. */
    default long nanosSinceOtherWrite(int database) {
        return Long.MAX_VALUE;
    }

    /**
     * The highest index whose effects a {@link #read} of this database may have seen. An entry that is being applied
     * counts only once it has touched the database, so that sessions need not wait for a neighbour's script.
     */
    default long visibleIndex(int database) {
        return visibleIndex();
    }

    /**
     * Describes the state that a just-finished local read observed.
     *
     * @param appliedBefore the applied index before the read
     * @param stalenessMillis measured during the read: an earlier or later measurement could understate the age of
     *     the data
     */
    default ReadPosition readPosition(int database, long appliedBefore, long stalenessMillis) {
        long index = visibleIndex(database);
        return new ReadPosition(incarnation(), index, appliedBefore >= index, stalenessMillis);
    }

    /**
     * Waits while an entry is waiting for readers to finish. Call it before a long {@link #read}, on a thread for long
     * reads.
     */
    default void yieldToWrites() {}

    /**
     * Runs a query on the latest committed state; only on voters in the home region.
     *
     * @param reader runs the query and then the completion; a failure may be reported on any thread. For a
     *     {@linkplain Query#isShort short} query it may first be given the task that contacts the voters
     */
    void readLinearizable(int database, int number, Query query, Executor reader, ReadCompletion completion);

    /** Finds read indexes, and makes writes visible in a region. */
    Visibility visibility();

    /** Proposes a batch, or fails it if this replica is not the leader. The completion runs on any thread. */
    void submit(CommandBatch batch, CommandBatch.Completion completion);

    /**
     * The state that a read observed.
     *
     * @param incarnation the group's incarnation on the replica that served the read
     * @param index the visible index; the read saw nothing later
     * @param isComplete whether the read saw all of that entry; if not, a read elsewhere may have seen more of it
     * @param stalenessMillis an upper bound on the data's age; {@link Long#MAX_VALUE} if unknown
     */
    record ReadPosition(long incarnation, long index, boolean isComplete, long stalenessMillis) {}

    /** Receives the outcome of a linearizable read. */
    interface ReadCompletion {
        void done(Reply reply, ReadPosition position);

        /** Called before {@code done} if another node reported the read's run time, as it does for slow ones. */
        default void timed(long nanos) {}

        /** Called before {@code failed} if another node reported a leader. */
        default void leaderHint(String node) {}

        /** Called if nothing was read; the read may be retried. */
        void failed(String reason);
    }
}
