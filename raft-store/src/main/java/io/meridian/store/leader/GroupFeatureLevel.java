// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.leader;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.entry.Section;
import io.meridian.store.peer.NodeFeatureLevels;
import io.meridian.store.propose.Batcher;
import io.meridian.store.raft.RaftConfiguration;
import io.meridian.store.state.AppliedState;
import io.meridian.store.transport.PeerTransport;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The feature level of one group: which commands it accepts, and which nodes hold it back.
 *
 * <p>While this node leads, it raises the level to the highest that all nodes of the cluster, which must be connected,
 * allow. A replica that returns with an older version meanwhile stops at the entry that raises the level. It stays down
 * until the right version is started, but no data is lost.
 */
public final class GroupFeatureLevel {
    private final FeatureLevels known;
    private final RaftConfiguration configuration;
    private final PeerTransport transport;
    private final AppliedState state;
    private final Batcher batcher;

    public GroupFeatureLevel(
            FeatureLevels known,
            RaftConfiguration configuration,
            PeerTransport transport,
            AppliedState state,
            Batcher batcher) {
        this.known = known;
        this.configuration = configuration;
        this.transport = transport;
        this.state = state;
        this.batcher = batcher;
    }

    /** The group's feature level, as of the last entry applied here. */
    public int current() {
        return state.groupLevel();
    }

    /**
     * The nodes that keep the group below a level that this version knows, each with the reason; empty if the level
     * will soon be reached.
     */
    public List<String> awaited(int level) {
        List<String> awaited = new ArrayList<>();
        for (String node : nodes()) {
            NodeFeatureLevels levels = transport.levelsOf(node);
            if (levels.known() == 0) {
                awaited.add(node + " (not connected)");
            } else if (levels.known() < level) {
                awaited.add(node + " (runs an earlier version than " + known.versionOf(level) + ")");
            } else if (levels.allowed() < level) {
                awaited.add(node + " (its settings hold the level)");
            }
        }
        return awaited;
    }

    /** Includes nodes without a replica, because a node refuses peers below the level of any of its groups. */
    private Set<String> nodes() {
        Set<String> nodes = new LinkedHashSet<>(configuration.desired().nodes());
        nodes.addAll(new TreeSet<>(transport.regions().nodes()));
        return nodes;
    }

    /** Raises the group's level if this node leads and all nodes support the higher level. */
    public void tick() {
        if (batcher.isLeading() && current() < known.highest()) {
            int common = known.highest();
            for (String node : nodes()) {
                common = Math.min(common, transport.levelsOf(node).allowed());
            }
            // Another group had this level already, so nodes that are down now cannot return with a lower one.
            common = Math.max(
                    common,
                    Math.min(known.highest(), configuration.desired().lineage().getInitialLevel()));
            if (common > current()) {
                batcher.add(new Section.FeatureLevel(common, known.versionOf(common)), null);
            }
        }
    }
}
