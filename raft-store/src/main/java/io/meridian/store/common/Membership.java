// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.common;

import io.meridian.proto.Epoch;
import io.meridian.proto.Lineage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The nodes that should have replicas of a group. The group's log records the actual members; its leader reconciles the
 * two.
 *
 * <p>This mirrors the topology's {@code Group} with plain names, because this module knows nothing of regions.
 *
 * @param group its name, such as {@code "eu-west/0"}
 * @param voters at least one
 * @param learners nodes other than the voters
 * @param version the topology version that defines these members
 * @param departing the members that lose their replicas once the leader reports the change as complete
 */
public record Membership(
        String group,
        List<String> voters,
        List<String> learners,
        long version,
        Lineage lineage,
        List<String> departing) {
    public Membership {
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
        departing = List.copyOf(departing);
        Set<String> all = new HashSet<>(voters);
        all.addAll(learners);
        if (group.isBlank() || voters.isEmpty() || all.size() != voters.size() + learners.size()) {
            throw new IllegalArgumentException("a group needs a name, a voter, and each node once: " + group + " on "
                    + voters + " and " + learners);
        }
    }

    /** Members of which none departs. */
    public Membership(String group, List<String> voters, List<String> learners, long version, Lineage lineage) {
        this(group, voters, learners, version, lineage, List.of());
    }

    /** The initial members of a group in a new cluster. */
    public Membership(String group, List<String> voters, List<String> learners) {
        this(
                group,
                voters,
                learners,
                0,
                Lineage.newBuilder().addAllInitialVoters(voters).build());
    }

    /** All nodes, voters first. */
    public List<String> nodes() {
        return Stream.concat(voters.stream(), learners.stream()).toList();
    }

    /** All nodes but one, voters first. */
    public List<String> peersOf(String self) {
        return nodes().stream().filter(node -> !node.equals(self)).toList();
    }

    public boolean includes(String node) {
        return voters.contains(node) || learners.contains(node);
    }

    /** The group's initial voters; only these ever vote with directory id 0. */
    public List<String> initialVoters() {
        return lineage.getInitialVotersList();
    }

    public Epoch epoch() {
        return lineage.getEpoch();
    }

    /** The group's name in Raft and on disk, which distinguishes it from an earlier group of the same name. */
    public String raftName() {
        return raftNameOf(lineage.getSince() == 0 ? group : group + "@" + lineage.getSince());
    }

    /**
     * Encodes a group name for JRaft, one to one: letters, digits and dashes stay, and other characters are escaped.
     */
    public static String raftNameOf(String group) {
        StringBuilder name = new StringBuilder("g-");
        for (int i = 0; i < group.length(); i++) {
            char c = group.charAt(i);
            boolean plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-';
            if (plain) {
                name.append(c);
            } else {
                name.append('_').append(Integer.toHexString(0x10000 | c).substring(1));
            }
        }
        return name.toString();
    }
}
