// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.keyspace.Effects;
import io.meridian.engine.keyspace.Residence;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The port to one group's replica on this node, for those who hand it bundles and queries.
 *
 * <p>Safe for any thread; only {@link #read} blocks, for a moment, and {@link #letWritesPass}.
 */
public interface Replica {
    /** The group's name: {@code "eu/0"}. */
    String group();

    /** Whether it takes writes: it leads, and has applied all entries of earlier terms. */
    boolean isLeader();

    /** Whether it can answer reads: it has once caught up since it was opened, and has not stopped. */
    boolean isServing();

    /**
     * The reason why the replica takes no part in its group although nothing is broken, as "is new here, and so on";
     * empty where there is none. Not to be asked with each request.
     */
    default Optional<String> hindrance() {
        return Optional.empty();
    }

    /**
     * Whether it serves, and goes on applying what its group writes: not when its disk has had too little space for
     * that for some seconds. It then still answers reads, with ever older data, but a client that waits for a change
     * here waits in vain; {@link #onEffects} tells when that begins. Costs no more than {@link #isServing}.
     *
     * <p>What stands for another node's replica never serves, and is live while it is told of changes.
     */
    default boolean isLive() {
        return isServing();
    }

    /**
     * The error for a client that wants to hear of changes, where this replica applies no more entries, or none until
     * an operator has helped; empty while the replica is live, and while it still loads what it has.
     */
    default Optional<Reply.Failure> stoppage() {
        return isLive()
                ? Optional.empty()
                : hindrance().map(own -> new Reply.Failure("ERR nothing is applied here: this node " + own));
    }

    /** The node that leads the group now, as far as this replica knows. */
    Optional<String> leader();

    /**
     * The group's incarnation. It changes when the group's history is reset: a floor of another one counts as none. 0
     * before the group's first entry.
     */
    long incarnation();

    /**
     * The number of the epoch that the replica's log is of: a fail-over begins another, whose entries reuse indexes.
     */
    default long epoch() {
        return 0;
    }

    /** The level that the group is at: it runs no command, and no option, that needs a higher one. */
    int groupLevel();

    /** What the group holds of the databases that have moved, by their ids, as far as it is applied here. */
    default Map<Integer, Residence> residences() {
        return Collections.emptyMap();
    }

    /** The nodes that keep the group below a level, each with why; empty when it will soon be there. */
    List<String> awaited(int level);

    /** The highest index whose entry is applied wholly. */
    long appliedIndex();

    /** The highest index whose effects the listeners have been told: the applied one, a moment later. */
    default long toldIndex() {
        return appliedIndex();
    }

    /**
     * Whether an index is applied here, and would be again after a loss of power: a replica may apply an entry before
     * its log has synced it. May look at the disk.
     */
    default boolean isOnDisk(long index) {
        return index <= appliedIndex();
    }

    /** The highest index any of whose effects a read may have seen: at least the applied index. */
    long visibleIndex();

    /**
     * The index to be applied here before a session with this floor reads: 0 when the floor is of another incarnation.
     *
     * <p>Incarnation 0 means "unknown", on either side; then the index counts as it is.
     *
     * @param incarnation the one that the floor was seen at
     */
    default long floorOf(long incarnation, long index) {
        return isOf(incarnation) ? index : 0;
    }

    /** Whether the group had the same incarnation; also where one of the two is unknown, which is 0. */
    default boolean isOf(long incarnation) {
        long own = incarnation();
        return own == incarnation || own == 0 || incarnation == 0;
    }

    /** How old what this replica shows may be; {@link Long#MAX_VALUE} when it does not know. */
    long stalenessMillis();

    /**
     * How long ago the group's leader was surely there, whether or not this replica shows what it has; {@link
     * Long#MAX_VALUE} when it was not heard of.
     */
    default long leaderSilenceMillis() {
        return stalenessMillis();
    }

    /**
     * Runs a query on the calling thread, under the group's shared lock.
     *
     * @throws io.meridian.engine.CommandException when the query refuses; a replica that is not serving answers an
     * error reply
     */
    Reply read(int database, int number, Query query);

    /**
     * Describes the state that a read here, which has just run, was shown.
     *
     * @param appliedBefore the applied index from before the read
     * @param stalenessMillis from within the read: before it the state may have been younger, and after it the replica
     *     may be fresher than what was read
     */
    default Shown shown(long appliedBefore, long stalenessMillis) {
        long index = visibleIndex();
        return new Shown(incarnation(), index, appliedBefore >= index, stalenessMillis);
    }

    /**
     * Waits while an entry waits for readers to end: to be called before a {@link #read} that takes long, on a thread
     * for such.
     */
    default void letWritesPass() {}

    /**
     * Tells the action once whether the index was applied in time: true at once on this thread, or later on the
     * applier's, so it must not take long; false on any. By true, the entry's effects have been told, which {@link
     * #appliedIndex} does not promise. After a fail-over the index may be that of a lost entry: the caller must check
     * the epoch.
     *
     * @param timeoutMillis from 0 on; false comes a moment later than that, so a caller that must be exact has a timer
     *     too
     * @return forgets the action: to be called when nobody waits for it any more
     */
    Runnable whenApplied(long index, long timeoutMillis, Consumer<Boolean> action);

    /**
     * Hands the first listener what is published and what changes, entry after entry; the other one is told when some
     * of it was or will be missed: the replica has stopped, has got a copy in the place of entries, or is no longer
     * live. On the applier's thread, the other one on any, so both must be short.
     *
     * @param interest the changes that the listener is told of
     */
    void onEffects(Consumer<List<Effects.Effect>> listener, Runnable missed, Effects.Interest interest);

    /**
     * Calls the action after each entry from now on that has put, changed or removed the key, or may have. It runs on
     * the applier's thread, so it must be short.
     *
     * @param key its array must not change
     * @return forgets the action
     */
    Runnable whenChanged(int database, int number, Bytes key, Runnable action);

    /**
     * Runs a query on the newest committed state, on voters of the home region only.
     *
     * @param reader runs the query and then the completion; a failure may come on any thread. For a
     *     {@linkplain Query#isShort short} query it may first be given the task that asks the voters
     */
    void readLinearizable(int database, int number, Query query, Executor reader, ReadCompletion completion);

    /** Proposes a bundle as the leader; fails it when this is not the leader. Answers on any thread. */
    void submit(Bundle bundle, Bundle.Completion completion);

    /** Calls the listener, on any thread, when the leader or this replica's knowledge of it changed. */
    void onLeaderChange(Runnable listener);

    /**
     * The state that a read was shown.
     *
     * @param incarnation the group's, where it was read
     * @param index the visible index: nothing later was seen
     * @param isWhole whether all of that index's entry was seen; else a read elsewhere may have been shown more of it
     * @param stalenessMillis how old it may have been; {@link Long#MAX_VALUE} when that was not known
     */
    record Shown(long incarnation, long index, boolean isWhole, long stalenessMillis) {}

    /** Told what becomes of a linearizable read. */
    interface ReadCompletion {
        void done(Reply reply, Shown shown);

        /** Called before {@code failed} when another node was asked and knows a leader. */
        default void leaderIs(String node) {}

        /** Called when nothing was read; the read may be tried again. */
        void failed(String reason);
    }
}
