// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import io.meridian.proto.SeedingRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster's initial groups, and the initial group of each database. It stays in the topology permanently, so that all
 * nodes choose the same group even for a database that is added later (ADR 0060).
 *
 * @param groups each region's initial number of three-voter groups; an unlisted region has one group in which all
 *     its nodes vote
 * @param named the explicitly configured group by database id; kept only if the id alone would select another
 */
public record Seeding(Map<RegionId, Integer> groups, Map<Integer, GroupId> named) {
    /** One group per region. */
    public static final Seeding PLAIN = new Seeding(Map.of(), Map.of());

    /**
     * Limit (peers): Groups named after one region | {GROUPS_MAX} | The configuration, or {@code admin add-group}, is
     * refused
     *
     * <p>Each costs every node threads, files and heartbeats.
     */
    public static final int GROUPS_MAX = 64;

    public Seeding(Map<RegionId, Integer> groups, Map<Integer, GroupId> named) {
        if (groups.values().stream().anyMatch(count -> count < 1 || count > GROUPS_MAX)) {
            throw new IllegalArgumentException("a region has from 1 to " + GROUPS_MAX + " groups: " + groups);
        }
        this.groups = Map.copyOf(groups);
        this.named = named.entrySet().stream()
                .filter(one ->
                        !one.getValue().equals(byId(groups, one.getValue().home(), one.getKey())))
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    static Seeding of(SeedingRecord record) {
        Map<RegionId, Integer> groups = new HashMap<>();
        record.getGroupsMap().forEach((region, count) -> groups.put(new RegionId(region), count));
        Map<Integer, GroupId> named = new HashMap<>();
        record.getNamedMap().forEach((database, group) -> named.put(database, GroupId.parse(group)));
        return new Seeding(groups, named);
    }

    SeedingRecord record() {
        SeedingRecord.Builder record = SeedingRecord.newBuilder();
        groups.forEach((region, count) -> record.putGroups(region.name(), count));
        named.forEach((database, group) -> record.putNamed(database, group.toString()));
        return record.build();
    }

    /** The initial group of the database with this home region and id. */
    public GroupId firstGroup(RegionId home, int database) {
        GroupId group = named.get(database);
        return group != null && group.home().equals(home) ? group : byId(groups, home, database);
    }

    private static GroupId byId(Map<RegionId, Integer> groups, RegionId home, int database) {
        return new GroupId(home, database % groups.getOrDefault(home, 1));
    }

    /** The initial voters of each of a region's groups, by group number. */
    List<List<NodeId>> voters(Region region) {
        List<NodeId> nodes = region.nodes().stream().map(NodeAddress::id).toList();
        Integer count = groups.get(region.id());
        if (count == null) {
            return List.of(nodes);
        }
        // Sort by name, because the order in a node's configuration file must not matter.
        List<NodeId> ring = nodes.stream().sorted().toList();
        int votersPerGroup = Math.min(VoteBalancer.DEFAULT_VOTERS, ring.size());
        return IntStream.range(0, count)
                .mapToObj(group -> IntStream.range(group * votersPerGroup, (group + 1) * votersPerGroup)
                        .mapToObj(position -> ring.get(position % ring.size()))
                        .toList())
                .toList();
    }

    /** The content as strings, for a digest; empty for {@link #PLAIN}. */
    Stream<String> digestInput() {
        return Stream.concat(
                groups.entrySet().stream().map(one -> one.getKey() + "*" + one.getValue()),
                named.entrySet().stream().map(one -> one.getKey() + "@" + one.getValue()));
    }
}
