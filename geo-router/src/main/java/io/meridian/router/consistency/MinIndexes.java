// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.consistency;

import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Topology;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.token.SessionToken;
import io.meridian.router.token.SessionTokens;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A session's minimum index per group: it must never see an older state. Confined to the event loop. */
public final class MinIndexes {
    private static final SessionToken NONE = new SessionToken(List.of());

    private final Supplier<List<GroupRoute>> routes;
    private final Supplier<Topology> topology;
    private final UnaryOperator<SessionToken> completion;
    private final SessionTokens tokens;
    // The ordinals of the routes that the session has used, usually one. The node may have had thousands, because
    // groups come and go. The next three arrays have the same order.
    private int[] ordinals = {};
    private long[] indexes = {};
    // The incarnation of each index. 0 means unknown, and such an index applies to any incarnation.
    private long[] incarnations = {};
    // The tenure of the local replica on which the session saw the index, or 0. That replica will never show less, even
    // in the middle of applying that entry.
    private int[] seenOnTenure = {};
    // The entries of adopted tokens whose epochs this node did not know; nearly always empty.
    private SessionToken ahead = NONE;
    // The last claim that names such an epoch. It is returned unchanged: an edge would take any addition for proof of
    // the whole token, and pass a forged epoch on to other clients.
    private SessionToken claimAhead = NONE;
    // The cached text of the session token, valid until an index changes.
    private String text = "";
    private boolean isTextStale = true;
    // The indexes without those that claims have raised; null while there is no claim.
    private @Nullable MinIndexes proven;

    /**
     * @param routes supplies the current routes
     * @param completion adds to a token what no route shows
     */
    MinIndexes(
            Supplier<List<GroupRoute>> routes,
            Supplier<Topology> topology,
            UnaryOperator<SessionToken> completion,
            SessionTokens tokens) {
        this.completion = completion;
        this.routes = routes;
        this.topology = topology;
        this.tokens = tokens;
    }

    /**
     * The index that the local replica must have applied before the session reads from it. 0 if there is none, if it
     * belongs to another incarnation, or if the session learned it only from this same replica.
     */
    public long forLocalRead(GroupRoute route) {
        int slot = slot(route);
        return seenOnTenure[slot] == route.tenure() ? 0 : forAnyReplica(route);
    }

    /** A route's array index; -1 if the session has not used it. */
    private int find(GroupRoute route) {
        for (int slot = 0; slot < ordinals.length; slot++) {
            if (ordinals[slot] == route.ordinal()) {
                return slot;
            }
        }
        return -1;
    }

    /** A route's array index. The arrays grow at the route's first use. */
    private int slot(GroupRoute route) {
        int slot = find(route);
        if (slot < 0) {
            slot = ordinals.length;
            ordinals = Arrays.copyOf(ordinals, slot + 1);
            ordinals[slot] = route.ordinal();
            indexes = Arrays.copyOf(indexes, slot + 1);
            incarnations = Arrays.copyOf(incarnations, slot + 1);
            seenOnTenure = Arrays.copyOf(seenOnTenure, slot + 1);
        }
        return slot;
    }

    /**
     * The index at which any replica has applied everything that the session has seen. 0 if there is none, or if it
     * belongs to another incarnation.
     */
    public long forAnyReplica(GroupRoute route) {
        return route.view().minIndexOf(incarnation(route), index(route));
    }

    /** The highest index that the session has seen, regardless of its incarnation. */
    public long index(GroupRoute route) {
        int slot = slot(route);
        return indexes[slot];
    }

    public long incarnation(GroupRoute route) {
        int slot = slot(route);
        return incarnations[slot];
    }

    /** Raises the minimum index to the state just read from the local replica. */
    public void recordLocalRead(GroupRoute route, long incarnation, long index) {
        if (proven != null) {
            proven.recordLocalRead(route, incarnation, index);
        }
        int slot = slot(route);
        // An index that the session already knows may be that of its own write. The local replica may have applied only
        // part of that entry, without the write.
        boolean isNew = index > indexes[slot] || isOtherIncarnation(slot, incarnation);
        int before = seenOnTenure[slot];
        advance(slot, incarnation, index);
        seenOnTenure[slot] = isNew ? route.tenure() : before;
    }

    /** Raises the minimum index to one that a replica reported. It replaces an index of another incarnation. */
    public void raise(GroupRoute route, long incarnation, long index) {
        if (proven != null) {
            proven.raise(route, incarnation, index);
        }
        advance(slot(route), incarnation, index);
    }

    private void advance(int slot, long incarnation, long index) {
        if (index >= indexes[slot] || isOtherIncarnation(slot, incarnation)) {
            seenOnTenure[slot] = 0;
        }
        if (isOtherIncarnation(slot, incarnation)) {
            incarnations[slot] = incarnation;
            indexes[slot] = index;
            isTextStale = true;
            return;
        }
        if (incarnations[slot] == 0 && incarnation != 0) {
            incarnations[slot] = incarnation;
            isTextStale = true;
        }
        if (index > indexes[slot]) {
            indexes[slot] = index;
            isTextStale = true;
        }
    }

    private boolean isOtherIncarnation(int slot, long incarnation) {
        return incarnations[slot] != incarnation && incarnations[slot] != 0 && incarnation != 0;
    }

    /** Raises the indexes to those of a token, ignoring any whose incarnation differs from the one known here. */
    void raise(SessionToken token) {
        if (proven != null) {
            proven.raise(token);
        }
        advance(token);
    }

    /**
     * Raises the indexes to those of an untrusted token. They apply until {@link #forgetClaims}, and {@link #proven}
     * excludes them.
     */
    void claim(SessionToken token) {
        if (proven == null) {
            MinIndexes before = new MinIndexes(routes, topology, completion, tokens);
            before.copyFrom(this);
            proven = before;
        }
        advance(token);
        if (!ahead.seen().isEmpty()
                && token.seen().stream()
                        .anyMatch(seen -> routes.get().stream().anyMatch(route -> hasMissed(route, seen)))) {
            claimAhead = token;
            isTextStale = true;
        }
    }

    private void advance(SessionToken token) {
        for (SessionToken.Seen seen : token.seen()) {
            for (GroupRoute route : routes.get()) {
                if (route.name().equals(seen.group()) && isCurrentIncarnation(route, seen.incarnation())) {
                    advance(slot(route), seen.incarnation(), seen.index());
                    if (hasMissed(route, seen)) {
                        ahead = ahead.with(new SessionToken(List.of(seen)));
                        isTextStale = true;
                    }
                }
            }
        }
    }

    /** Whether an entry names a failover that this node has yet to learn of, rather than one that was abandoned. */
    private boolean hasMissed(GroupRoute route, SessionToken.Seen seen) {
        return seen.group().equals(route.name())
                && seen.epoch() > route.epoch()
                && !topology.get()
                        .isOfAbandonedEpoch(
                                new Layout.Fence(seen.group(), seen.incarnation(), seen.index(), seen.epoch()));
    }

    private Optional<SessionToken.Seen> aheadIn(GroupRoute route) {
        return ahead.seen().stream().filter(seen -> hasMissed(route, seen)).findFirst();
    }

    /**
     * A group whose failover the session has seen and this node has not; null if there is none. What this node reaches
     * of that group may be the abandoned history, whose indexes are not comparable with the session's.
     */
    @Nullable
    GroupRoute missedFailover() {
        return ahead.seen().isEmpty()
                ? null
                : routes.get().stream()
                        .filter(route -> aheadIn(route).isPresent())
                        .findFirst()
                        .orElse(null);
    }

    /** Drops the claims, and keeps the indexes from replicas and from trusted tokens. */
    void forgetClaims() {
        if (proven != null) {
            copyFrom(proven);
            proven = null;
        }
    }

    private void copyFrom(MinIndexes other) {
        isTextStale = true;
        ahead = other.ahead;
        claimAhead = other.claimAhead;
        // Never modified in place.
        ordinals = other.ordinals;
        if (indexes.length != other.indexes.length) {
            indexes = other.indexes.clone();
            incarnations = other.incarnations.clone();
            seenOnTenure = other.seenOnTenure.clone();
            return;
        }
        System.arraycopy(other.indexes, 0, indexes, 0, indexes.length);
        System.arraycopy(other.incarnations, 0, incarnations, 0, incarnations.length);
        System.arraycopy(other.seenOnTenure, 0, seenOnTenure, 0, seenOnTenure.length);
    }

    private boolean isCurrentIncarnation(GroupRoute route, long incarnation) {
        // If the replica knows no incarnation yet, use the one from the leader's answer.
        long own = route.view().incarnation();
        long known = own == 0 ? incarnation(route) : own;
        return known == incarnation || known == 0 || incarnation == 0;
    }

    /** The session token as text. */
    public String text() {
        if (isTextStale) {
            isTextStale = false;
            text = tokens.write(claimAhead.seen().isEmpty() ? token() : claimAhead);
        }
        return text;
    }

    /** The session token without claims. */
    SessionToken proven() {
        return proven == null ? token() : proven.token();
    }

    private SessionToken token() {
        List<SessionToken.Seen> seen = new ArrayList<>();
        for (GroupRoute route : routes.get()) {
            if (find(route) >= 0 && index(route) > 0) {
                SessionToken.Seen own =
                        new SessionToken.Seen(route.name(), incarnation(route), index(route), route.epoch());
                seen.add(ahead.seen().isEmpty() ? own : aheadIn(route).orElse(own));
            }
        }
        return completion.apply(new SessionToken(seen));
    }

    void clear() {
        isTextStale = true;
        proven = null;
        ahead = NONE;
        claimAhead = NONE;
        ordinals = new int[0];
        indexes = new long[0];
        incarnations = new long[0];
        seenOnTenure = new int[0];
    }
}
