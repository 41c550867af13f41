// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.capacity;

import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import java.util.List;
import java.util.Optional;

/** One operation of the rebalancer. */
public sealed interface Step {
    String description();

    String reason();

    /** What it moves. The rebalancer leaves each alone for a while afterwards. */
    List<String> subjects();

    /** Adds and removes replicas until each group has as many as its regions allow. */
    record FitReplicas() implements Step {
        @Override
        public String description() {
            return "give each group as many replicas as its regions allow";
        }

        @Override
        public String reason() {
            return "a group has more or fewer: see 'admin replicas'";
        }

        @Override
        public List<String> subjects() {
            return List.of();
        }
    }

    /** Gives a replica, with its vote, to another node of its region. */
    record MoveReplica(GroupId group, NodeId from, NodeId to, String reason) implements Step {
        @Override
        public String description() {
            return "move the replica of group " + group + " from " + from + " to " + to;
        }

        @Override
        public List<String> subjects() {
            return List.of(group + " on " + from, group + " on " + to);
        }
    }

    /**
     * Moves a database to a group like its own.
     *
     * @param added present if that group must be added first. It may then get another name
     */
    record MoveDatabase(int id, String name, GroupId source, GroupId target, Optional<NewGroup> added, String reason)
            implements Step {
        @Override
        public String description() {
            return added.map(group -> "add group " + target + " on " + group.voters() + ", and ")
                            .orElse("") + "move database " + name + " from " + source + " to " + target;
        }

        @Override
        public List<String> subjects() {
            return List.of(name);
        }
    }

    /** The members of a group that is to be added. */
    record NewGroup(List<NodeId> voters, List<NodeId> learners) {}
}
