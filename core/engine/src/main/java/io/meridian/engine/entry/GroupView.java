// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.placement.KeyOwnership;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What a node knows about one group: its leader, its progress and its changes.
 *
 * <p>It is backed either by the node's own {@link Replica} or by a replica feed from an upstream node (ADR 0063). With
 * a feed, indexes and staleness are the upstream replica's, and listeners run on the feed's thread instead of the
 * applier's. Thread-safe.
 */
public interface GroupView {
    /** The group's name: {@code "eu/0"}. */
    String group();

    /**
     * Why the replica is not participating in its group although nothing is broken, as a phrase that follows "this
     * node"; empty if it is participating. Too costly to call for every request.
     */
    default Optional<String> degradation() {
        return Optional.empty();
    }

    /**
     * Whether the view receives the group's writes, through a local replica or an upstream. If not, clients that wait
     * for changes here are never woken; {@link #onEffects} reports when that starts.
     */
    boolean isLive();

    /** Whether the view knows the group's state, even if stale: it is live, or a replica that still serves reads. */
    default boolean hasState() {
        return isLive();
    }

    /**
     * The error for a client that wants to follow changes while this replica has stopped applying entries, for good or
     * until an operator acts. Empty while the replica is live or still loading.
     */
    default Optional<Reply.Failure> stoppedError() {
        return isLive()
                ? Optional.empty()
                : degradation().map(own -> new Reply.Failure("ERR replication has stopped: this node " + own));
    }

    /** The group's current leader, as far as this node knows. */
    Optional<String> leader();

    /**
     * The group's incarnation; 0 before its first entry. It changes when the group's history is reset, and minimum
     * indexes from another incarnation are ignored.
     */
    long incarnation();

    /** The group's feature level; it runs no command or option that needs a higher one. */
    int featureLevel();

    /** The group's key ownership for each database that has moved, by database id, as applied here. */
    default Map<Integer, KeyOwnership> ownerships() {
        return Collections.emptyMap();
    }

    /**
     * The users that ACL commands have changed, by database id, as far as this view knows them. The map is immutable,
     * and the same object until a user changes.
     */
    default Map<Integer, AclUsers> changedUsers() {
        return Collections.emptyMap();
    }

    /** The highest completely applied index. */
    long appliedIndex();

    /** The highest index whose effects a read may have seen, even in part; at least the applied index. */
    long visibleIndex();

    /**
     * The index that must be applied here before a session with this minimum index may read; 0 if it is from another
     * incarnation.
     *
     * <p>Incarnation 0 on either side means unknown, and the index is then used as is.
     *
     * @param incarnation the incarnation in which the index was observed
     */
    default long minIndexOf(long incarnation, long index) {
        return hasIncarnation(incarnation) ? index : 0;
    }

    /** Whether the group has this incarnation; also true if either one is 0, which means unknown. */
    default boolean hasIncarnation(long incarnation) {
        long own = incarnation();
        return own == incarnation || own == 0 || incarnation == 0;
    }

    /** An upper bound on the age of this replica's data; {@link Long#MAX_VALUE} if unknown. */
    long stalenessMillis();

    /**
     * The time since the leader was last known to be alive, regardless of replication lag; {@link Long#MAX_VALUE} if it
     * was never heard from.
     */
    default long leaderSilenceMillis() {
        return stalenessMillis();
    }

    /**
     * Calls the action once with whether the index was applied in time.
     *
     * <p>True is passed immediately on this thread or later on the applier's, so the action must be short; false may
     * come on any thread. By then the entry's effects have been delivered, which {@link #appliedIndex} does not
     * guarantee. After a failover the index may belong to a lost entry, so the caller must check the epoch.
     *
     * @param timeoutMillis zero or more. False comes slightly late, so a caller that needs precision must use its
     *     own timer
     * @return cancels the action; call it when the result is no longer needed
     */
    Runnable whenApplied(long index, long timeoutMillis, Consumer<Boolean> action);

    /**
     * Registers a listener for each entry's messages and key changes, which runs on the applier's thread.
     *
     * <p>{@code missed} runs on any thread when effects were or will be missed: the replica stopped, installed a
     * snapshot or is no longer live. Both callbacks must be short.
     *
     * @param interest which changes the listener receives
     */
    void onEffects(Consumer<List<Effects.Effect>> listener, Runnable missed, Effects.Interest interest);

    /**
     * Calls the action after each later entry that has or may have set, changed or removed the key.
     *
     * <p>It runs on the applier's thread, so it must be short. A replica first passes appended entries to an
     * {@link Effects.AppendListener}.
     *
     * @param key its array must not change
     * @return cancels the action
     */
    Runnable whenChanged(int database, int number, Bytes key, Runnable action);

    /**
     * Calls the listener, on any thread, when the known leader changes. Only a {@link Replica} supports more than one
     * listener.
     */
    void onLeaderChange(Runnable listener);
}
