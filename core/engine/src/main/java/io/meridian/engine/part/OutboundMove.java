// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import java.util.Map;
import java.util.TreeMap;

/** A move as the parts of its source group see it. It lasts for all rounds, and is not replicated. */
public final class OutboundMove {
    private final PartContext group;
    private final int database;
    private final Layout from;
    private final Layout to;
    private final String target;
    private final long groupEpoch;
    private final int initialLevel;
    private final Map<Integer, Object> sent = new TreeMap<>();
    private long lastRoundMillis = Long.MIN_VALUE;

    public OutboundMove(PartContext group, int database, Layout from, Layout to, String target) {
        this.group = group;
        this.database = database;
        this.from = from;
        this.to = to;
        this.target = target;
        this.groupEpoch = group.leaderEpochs().groupEpoch();
        this.initialLevel = group.featureLevel();
    }

    public int database() {
        return database;
    }

    /** The group's feature level when the copy started. */
    public int initialLevel() {
        return initialLevel;
    }

    /** Whether the target is to serve a key. */
    public boolean moves(Bytes key) {
        return to.groupOf(key).equals(target);
    }

    /** Whether the target is to become the main group. */
    public boolean movesMain() {
        return !from.main().equals(to.main());
    }

    /** Whether the target already serves some of the database's keys. */
    public boolean isTargetServing() {
        return from.has(target);
    }

    /** Whether the source is giving away its last keys. */
    public boolean emptiesSource() {
        return !from.groups().stream().allMatch(to::has);
    }

    public boolean isSourceMain() {
        KeyOwnership own = group.ownerships().partial(database);
        return own == null || own.group().equals(from.main());
    }

    /** Whether the source has stopped serving the keys, so that this round is the last. */
    public boolean hasLeft() {
        return group.ownerships().isAt(database, KeyOwnership.Stage.LEFT);
    }

    /** Whether the target can read the items of a feature level. */
    public boolean allows(int level) {
        // The mover compares the groups' feature levels when the copy starts, and again once the keys were released.
        return initialLevel >= level || (level <= FeatureLevels.LEVEL_3 && hasLeft());
    }

    /** The number of the group's last failover when the copy started. */
    long groupEpoch() {
        return groupEpoch;
    }

    /** Records what is being sent under a tag; returns false if that equals what was last sent under it. */
    boolean markSent(int tag, Object state) {
        return !state.equals(sent.put(tag, state));
    }

    boolean hasSent(int tag) {
        return sent.containsKey(tag);
    }

    /** The group time up to which the previous round included changes. */
    long lastRoundMillis() {
        return lastRoundMillis;
    }

    void endRound(long epochMillis) {
        lastRoundMillis = epochMillis;
    }
}
