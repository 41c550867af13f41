// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.cluster;

import io.meridian.chaos.network.Way;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Which nodes are in which region, and which region is the home of the data.
 *
 * @param regions the nodes of each region, in order
 * @param home the region whose nodes are voters; all others are learners
 * @param token the password of the user {@code default}
 * @param homeGroups how many groups the home region has; each other region has one
 */
public record ClusterLayout(Map<String, List<String>> regions, String home, String token, int homeGroups) {
    public ClusterLayout {
        Map<String, List<String>> copy = new LinkedHashMap<>();
        regions.forEach((region, nodes) -> copy.put(region, List.copyOf(nodes)));
        regions = copy;
        if (!regions.containsKey(home)) {
            throw new IllegalArgumentException("the home region " + home + " is not one of " + regions.keySet());
        }
    }

    /** A layout with one group in each region. */
    public ClusterLayout(Map<String, List<String>> regions, String home, String token) {
        this(regions, home, token, 1);
    }

    /** A layout with voters in us-east, and learners in eu-west. */
    public static ClusterLayout of(int voters, int learners) {
        Map<String, List<String>> regions = new LinkedHashMap<>();
        regions.put("us-east", names("us-east", voters));
        if (learners > 0) {
            regions.put("eu-west", names("eu-west", learners));
        }
        return new ClusterLayout(regions, "us-east", "chaos-token");
    }

    /** The same with one more region, of one node. Its name comes last, so that its group does not keep the catalog. */
    public ClusterLayout withThirdRegion() {
        Map<String, List<String>> more = new LinkedHashMap<>(regions);
        more.put("us-west", names("us-west", 1));
        return new ClusterLayout(more, home, token, homeGroups);
    }

    /** The same with two groups in the home region. */
    public ClusterLayout withSecondGroup() {
        return new ClusterLayout(regions, home, token, 2);
    }

    public int groupsOf(String region) {
        return region.equals(home) ? homeGroups : 1;
    }

    /** The names of all groups. */
    public List<String> groups() {
        return regions.keySet().stream()
                .flatMap(region -> IntStream.range(0, groupsOf(region)).mapToObj(number -> region + "/" + number))
                .toList();
    }

    private static List<String> names(String region, int count) {
        return IntStream.rangeClosed(1, count).mapToObj(i -> region + "-" + i).toList();
    }

    /** All nodes, the first region's first. */
    public List<String> nodes() {
        return regions.values().stream().flatMap(Collection::stream).toList();
    }

    public List<String> voters() {
        return nodesOf(home);
    }

    public List<String> learners() {
        List<String> learners = new ArrayList<>(nodes());
        learners.removeAll(voters());
        return learners;
    }

    /** The group that has the data at first; it keeps its name wherever its voters are. */
    public String group() {
        return home + "/0";
    }

    /** All nodes but these. */
    public List<String> without(Collection<String> some) {
        return nodes().stream().filter(node -> !some.contains(node)).toList();
    }

    /** The ways that lead from one region to another. */
    public List<Way> farWays() {
        return regions.values().stream()
                .flatMap(nodes -> Way.between(nodes, without(nodes)).stream())
                .distinct()
                .toList();
    }

    public List<String> nodesOf(String region) {
        return regions.getOrDefault(region, List.of());
    }

    /** The region of a node. */
    public String regionOf(String node) {
        return regions.entrySet().stream()
                .filter(region -> region.getValue().contains(node))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no node " + node + " in " + regions));
    }

    /** How many voters may be gone while a quorum is left. */
    public int minority() {
        return (voters().size() - 1) / 2;
    }
}
