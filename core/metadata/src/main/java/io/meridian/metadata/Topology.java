// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import com.google.protobuf.ByteString;
import io.meridian.engine.Bytes;
import io.meridian.engine.SipHash;
import io.meridian.engine.placement.Layout;
import io.meridian.proto.Epoch;
import io.meridian.proto.GroupRecord;
import io.meridian.proto.LayoutRecord;
import io.meridian.proto.Lineage;
import io.meridian.proto.MoveRecord;
import io.meridian.proto.NodeRecord;
import io.meridian.proto.TopologyRecord;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All regions, nodes and groups of a cluster.
 *
 * <p>Immutable. In the initial topology, built from the configuration, each region has the groups that {@link Seeding}
 * specifies. {@link TopologyEdit} creates later versions. Every node has a replica of every group that
 * {@linkplain Group#covers covers} its region, unless the region has a {@linkplain #replicasMax replica limit}.
 */
public final class Topology {
    private final TopologyRecord record;
    private final SequencedMap<NodeId, NodeAddress> nodes = new LinkedHashMap<>();
    private final SequencedMap<GroupId, Group> groups = new LinkedHashMap<>();
    private final Map<String, RegionId> regionByName = new HashMap<>();
    private final Map<GroupId, NodeId> leaders = new HashMap<>();
    // By database id. Built on first use, because edits create many topologies that never need it.
    private volatile @Nullable Map<Integer, ByteString> layouts;

    /** Creates an initial topology with one group per region. */
    public Topology(String cluster, List<Region> regions) {
        this(cluster, regions, Seeding.PLAIN);
    }

    /**
     * Creates an initial topology. Throws IllegalArgumentException if there is no region, or if a region, node or peer
     * address occurs twice.
     */
    public Topology(String cluster, List<Region> regions, Seeding seeding) {
        this(seed(cluster, regions, seeding));
        requireUnique("region", regions.stream().map(Region::id));
        requireUnique("peer address", nodes.values().stream().map(NodeAddress::peer));
    }

    /** Wraps a stored topology; throws IllegalArgumentException if it is invalid. */
    public Topology(TopologyRecord record) {
        this.record = record;
        requireUnique("node", record.getNodesList().stream().map(NodeRecord::getName));
        for (NodeRecord node : record.getNodesList()) {
            NodeId id = new NodeId(node.getName());
            nodes.put(id, new NodeAddress(id, new RegionId(node.getRegion()), HostPort.parse(node.getPeer())));
            regionByName.put(node.getName(), node(id).region());
        }
        for (GroupRecord group : record.getGroupsList()) {
            List<NodeId> voters =
                    group.getVotersList().stream().map(NodeId::new).toList();
            if (voters.isEmpty() || !nodes.keySet().containsAll(voters)) {
                throw new IllegalArgumentException("group " + group.getId() + " cannot have the voters " + voters);
            }
            GroupId id = GroupId.parse(group.getId());
            Set<String> named = namedLearnersOf(group);
            Set<RegionId> regions =
                    group.getRegionsList().stream().map(RegionId::new).collect(Collectors.toSet());
            // A group bootstraps only after it has asked its learners for copies, which takes long if one is down.
            boolean isStarting =
                    group.getTenancy().getIsOnDemand() && !group.getLineage().getHasBegun();
            List<NodeId> learners = nodes.values().stream()
                    .filter(_ -> !isStarting)
                    .filter(node -> named.contains(node.id().name())
                            || (replicasMax(node.region()).isEmpty()
                                    && (regions.isEmpty() || regions.contains(node.region()))))
                    .map(NodeAddress::id)
                    .filter(node -> !voters.contains(node))
                    .toList();
            groups.put(
                    id,
                    new Group(
                            id,
                            new RegionId(group.getHome()),
                            voters,
                            learners,
                            group.getLineage(),
                            regions,
                            group.getTenancy(),
                            group.getSurvivesRegion()));
            voters.stream()
                    .filter(voter -> voter.name().equals(group.getLeader()))
                    .forEach(leader -> leaders.put(id, leader));
        }
        if (groups.isEmpty()) {
            throw new IllegalArgumentException("a topology has at least one region");
        }
    }

    /** The non-voters that have a replica of a group even outside its regions, or despite a replica limit. */
    private Set<String> namedLearnersOf(GroupRecord group) {
        Set<String> named = new HashSet<>(group.getLearnersList());
        named.addAll(group.getOutgoingList());
        named.add(group.getLineage().getEpoch().getSource());
        if (record.getMove().getSource().equals(group.getId())
                && !record.getMove().getIsPushed()) {
            // Whichever voter leads the target group reads the keys from its own replica of the source group.
            record.getGroupsList().stream()
                    .filter(target -> target.getId().equals(record.getMove().getTarget()))
                    .forEach(target -> named.addAll(target.getVotersList()));
        }
        return named;
    }

    /** A group's chosen learners in those regions where a node is about to lose its replica. */
    public List<NodeId> successorsIn(Group group) {
        return record.getGroupsList().stream()
                .filter(stored -> stored.getId().equals(group.id().toString()))
                .flatMap(stored -> stored.getLearnersList().stream()
                        .filter(learner -> stored.getOutgoingList().stream()
                                .map(this::regionOf)
                                .anyMatch(regionOf(learner)::equals)))
                .map(NodeId::new)
                .toList();
    }

    /** The nodes whose replicas of a group are only kept until a change is complete. */
    public List<NodeId> departingFrom(Group group) {
        List<String> outgoing = record.getGroupsList().stream()
                .filter(stored -> stored.getId().equals(group.id().toString()))
                .flatMap(stored -> stored.getOutgoingList().stream())
                .toList();
        return group.nodes().stream()
                .filter(node -> isLeaving(node) || outgoing.contains(node.name()))
                .toList();
    }

    /**
     * The number of a region's nodes that have a replica of each group, unless more of them vote; empty for all nodes.
     */
    public OptionalInt replicasMax(RegionId region) {
        int max = record.getReplicasOrDefault(region.name(), 0);
        return max == 0 ? OptionalInt.empty() : OptionalInt.of(max);
    }

    private static TopologyRecord seed(String cluster, List<Region> regions, Seeding seeding) {
        TopologyRecord.Builder seed = TopologyRecord.newBuilder().setCluster(Names.require(cluster));
        for (Region region : regions) {
            region.nodes().forEach(node -> seed.addNodes(recordOf(node)));
            List<List<NodeId>> voters = seeding.voters(region);
            for (int number = 0; number < voters.size(); number++) {
                seed.addGroups(newGroup(new GroupId(region.id(), number), voters.get(number), 0));
            }
        }
        LeaderBalancer.balance(seed);
        if (!seeding.equals(Seeding.PLAIN)) {
            seed.setSeeding(seeding.record());
        }
        String names = Stream.concat(
                        seed.getNodesList().stream().map(node -> node.getRegion() + "/" + node.getName()),
                        seeding.digestInput())
                .sorted()
                .collect(Collectors.joining(","));
        return seed.setDigest(SipHash.seeded(0).hash(Bytes.of(names))).build();
    }

    /** A node in its stored form. */
    public static NodeRecord recordOf(NodeAddress node) {
        return NodeRecord.newBuilder()
                .setName(node.id().name())
                .setRegion(node.region().name())
                .setPeer(node.peer().toString())
                .build();
    }

    /** The record of a new group that this version of the topology creates. */
    static GroupRecord newGroup(GroupId id, List<NodeId> voters, long version) {
        List<String> names = voters.stream().map(NodeId::name).toList();
        return GroupRecord.newBuilder()
                .setId(id.toString())
                .setHome(id.home().name())
                .addAllVoters(names)
                .setLineage(Lineage.newBuilder().addAllInitialVoters(names).setSince(version))
                .build();
    }

    private static void requireUnique(String what, Stream<?> all) {
        Set<Object> seen = new HashSet<>();
        all.forEach(one -> {
            if (!seen.add(one)) {
                throw new IllegalArgumentException(what + " " + one + " occurs twice");
            }
        });
    }

    public TopologyRecord record() {
        return record;
    }

    public String cluster() {
        return record.getCluster();
    }

    /** 0 for the initial topology. Of two topologies, the one with the higher version wins. */
    public long version() {
        return record.getVersion();
    }

    /** A digest of the initial regions, nodes and {@link #seeding}. It does not depend on addresses or order. */
    public long digest() {
        return record.getDigest();
    }

    /** The cluster's initial groups, and the initial group of each database. */
    public Seeding seeding() {
        return Seeding.of(record.getSeeding());
    }

    /** A group's preferred leader, chosen to balance leaders; empty if its home region has no other group. */
    public Optional<NodeId> leaderOf(GroupId group) {
        return Optional.ofNullable(leaders.get(group));
    }

    /** Whether several groups are named after a region, so that its nodes share the votes among them. */
    public boolean hasSeveralGroups(RegionId region) {
        return groups.values().stream()
                        .filter(group -> group.id().home().equals(region) && !keepsSpread(group))
                        .count()
                > 1;
    }

    /** Whether the last requested change is still in progress. */
    public boolean isChanging() {
        return record.getChange().getIsUnderWay();
    }

    /** The groups that the last change failed over. */
    public List<Group> failedOverGroups() {
        // An epoch's number is the topology version that started it.
        return groups.values().stream()
                .filter(group -> group.lineage().getEpoch().getNumber()
                        == record.getChange().getSince())
                .toList();
    }

    /** The metadata group, which stores the topology: the first of the initial groups by name. */
    public Group metadataGroup() {
        return groups.values().stream()
                .filter(group -> group.lineage().getSince() == 0)
                .min(Comparator.comparing(Group::id))
                .orElseThrow();
    }

    /** The version at which the metadata group was last failed over; 0 if it never was. */
    public long metadataEpoch() {
        return metadataGroup().lineage().getEpoch().getNumber();
    }

    /** A copy with the configured peer addresses, except for nodes whose address an operator has set. */
    public Topology withAddressesOf(Topology configured) {
        TopologyRecord.Builder changed = record.toBuilder();
        for (NodeRecord.Builder node : changed.getNodesBuilderList()) {
            if (!node.getIsAdded()) {
                configured
                        .findNode(new NodeId(node.getName()))
                        .ifPresent(known -> node.setPeer(known.peer().toString()));
            }
        }
        return new Topology(changed.build());
    }

    /** Which groups hold a database's keys, as of the last finished move. */
    public Layout layoutOf(Database database) {
        ByteString stored = layouts().get(database.id());
        return stored == null ? database.firstLayout() : layoutOf(stored);
    }

    /** The ids of the databases that have a layout in this topology. */
    public Set<Integer> movedDatabases() {
        return layouts().keySet();
    }

    private Map<Integer, ByteString> layouts() {
        Map<Integer, ByteString> known = layouts;
        if (known == null) {
            Map<Integer, ByteString> all = new HashMap<>();
            record.getLayoutsList().forEach(stored -> all.putIfAbsent(stored.getDatabase(), stored.getLayout()));
            known = Collections.unmodifiableMap(all);
            layouts = known;
        }
        return known;
    }

    /** Whether a group has a voter outside its home region. */
    public boolean spansRegions(Group group) {
        return group.voters().stream().anyMatch(voter -> !node(voter).region().equals(group.home()));
    }

    /** Whether {@link VoterSpread} has chosen a group's voters, so that it also chooses their replacements. */
    public boolean keepsSpread(Group group) {
        return group.survivesRegion() && spansRegions(group);
    }

    /** The regions of this topology that a group covers, sorted. */
    public SortedSet<RegionId> regionsOf(Group group) {
        return regionByName.values().stream().filter(group::covers).collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * The part of a fence that survives in its group's current epoch. If a failover lost the fence's entry, this is the
     * last entry that it kept, because the log may not reach the old index again for a long time.
     */
    public Layout.Fence surviving(Layout.Fence fence) {
        Epoch epoch = epochOf(fence).orElse(Epoch.getDefaultInstance());
        if (epoch.getNumber() <= fence.epoch() || epoch.getTermsCount() == 0) {
            return fence;
        }
        long index = Math.min(
                lastKeptUpTo(fence).orElse(fence.index()), epoch.getTerms(0).getIndex());
        return new Layout.Fence(fence.group(), fence.incarnation(), index, epoch.getNumber());
    }

    /**
     * The last index, at most the entry's own, up to which the group's current log matches the log that had the entry.
     * Empty if the entry belongs to an abandoned failover, or to an epoch that is no longer recorded.
     */
    public OptionalLong lastKeptUpTo(Layout.Fence entry) {
        Epoch epoch = epochOf(entry).orElse(null);
        if (epoch == null) {
            return OptionalLong.empty();
        }
        return epoch.getNumber() == entry.epoch()
                ? OptionalLong.of(entry.index())
                : epoch.getEarlierList().stream()
                        .filter(end -> end.getNumber() == entry.epoch())
                        .mapToLong(end -> Math.min(end.getIndex(), entry.index()))
                        .findFirst();
    }

    /** Whether a group's current log may lack an entry. */
    public boolean mayHaveLost(Layout.Fence entry) {
        return lastKeptUpTo(entry).orElse(-1) < entry.index();
    }

    private Optional<Epoch> epochOf(Layout.Fence fence) {
        return findGroup(GroupId.parse(fence.group()))
                .map(group -> group.lineage().getEpoch());
    }

    /**
     * Whether a layout comes from a <em>missed move</em>: a failover has lost one of its fences, and the survivors did
     * not know of it. They may have kept serving the keys, so nobody follows it unless a later version records it (ADR
     * 0065).
     */
    public boolean isMissedMove(int database, Layout layout) {
        List<Layout.Fence> lost = layout.fences().stream().filter(this::isLost).toList();
        if (lost.isEmpty()) {
            return false;
        }
        Layout known = recordedLayout(database).orElse(null);
        if (known == null) {
            return true;
        }
        boolean isRival = layout.generation() > known.generation()
                || (layout.generation() == known.generation() && !layout.hasSamePlacement(known));
        // A later move inherits the fences of the layout from which it starts.
        return isRival && !lost.stream().allMatch(fence -> hasReached(known, fence));
    }

    /** A database's last layout that the topology has, also as the start of a move; empty if there is none. */
    public Optional<Layout> recordedLayout(int database) {
        // After a restore, a move starts from a later layout than the stored one.
        return Stream.concat(
                        move().filter(move -> move.getDatabase() == database).map(MoveRecord::getFrom).stream(),
                        Stream.ofNullable(layouts().get(database)))
                .map(Topology::layoutOf)
                .max(Comparator.comparingLong(Layout::generation));
    }

    private boolean isLost(Layout.Fence fence) {
        return epochOf(fence)
                        .filter(epoch -> epoch.getHasRecordedMoves() && epoch.getNumber() > fence.epoch())
                        .isPresent()
                && mayHaveLost(fence);
    }

    private static boolean hasReached(Layout layout, Layout.Fence fence) {
        return layout.fences().stream()
                .anyMatch(own -> own.group().equals(fence.group())
                        && own.epoch() == fence.epoch()
                        && own.index() >= fence.index());
    }

    /**
     * Whether the move in progress may end with this layout. It may not if the switch precedes a failover of one of its
     * groups, which may have lost the switch.
     */
    public boolean mayEndMoveWith(Layout result) {
        return result.generation() <= layoutOf(record.getMove().getFrom()).generation() || !mayHaveLostSwitchTo(result);
    }

    /** Whether the source or target of the move that produced a layout has failed over since the switch. */
    public boolean mayHaveLostSwitchTo(Layout layout) {
        // A move appends the fence of its source, and then that of its target.
        return layout.fences().reversed().stream()
                .limit(2)
                .anyMatch(fence -> !surviving(fence).equals(fence));
    }

    /**
     * Whether a fence belongs to an abandoned failover: this topology is later than the fence's epoch, and does not
     * contain it.
     */
    public boolean isOfAbandonedEpoch(Layout.Fence fence) {
        // An epoch's number is the first topology version that contains it.
        return version() > fence.epoch()
                && findGroup(GroupId.parse(fence.group()))
                        .filter(group -> group.lineage().getEpoch().getNumber() >= fence.epoch())
                        .isEmpty();
    }

    /** Decodes a stored layout; throws CorruptBytesException for invalid bytes. */
    public static Layout layoutOf(ByteString stored) {
        return Layout.decoded(Bytes.of(stored.toByteArray()));
    }

    /** A database's layout in its stored form. */
    public static LayoutRecord recordOf(int database, Layout layout) {
        return LayoutRecord.newBuilder()
                .setDatabase(database)
                .setLayout(ByteString.copyFrom(layout.encoded()))
                .build();
    }

    /** Whether the rebalancer is on. */
    public boolean isRebalancing() {
        return record.getRebalancing().getIsOn();
    }

    /** The group whose leader carries out a move. */
    public static String moverOf(MoveRecord move) {
        return move.getIsPushed() ? move.getSource() : move.getTarget();
    }

    /** The move in progress. */
    public Optional<MoveRecord> move() {
        return Optional.of(record.getMove()).filter(_ -> record.hasMove());
    }

    /**
     * Whether a group must not serve a database, because it was failed over during the move in progress, and may have
     * lost its half of the switch. The mover then ends or restarts the move. An operator may cancel it instead.
     */
    public boolean holdsSource(int database, String group) {
        MoveRecord move = record.getMove();
        return record.hasMove()
                && move.getDatabase() == database
                && !move.getIsCancelled()
                && move.getSource().equals(group)
                && findGroup(GroupId.parse(group))
                        .map(source -> source.lineage().getEpoch())
                        .filter(epoch -> epoch.getHasRecordedMoves() && epoch.getNumber() > move.getSince())
                        .isPresent();
    }

    /** Whether a group is the source or the target of the move in progress. */
    public boolean isInMove(GroupId group) {
        String name = group.toString();
        return move().filter(move ->
                        move.getTarget().equals(name) || move.getSource().equals(name))
                .isPresent();
    }

    /** Whether a node will be removed when the change in progress completes. */
    public boolean isLeaving(NodeId node) {
        return record.getNodesList().stream()
                .anyMatch(one -> one.getIsLeaving() && one.getName().equals(node.name()));
    }

    /** Whether an operator has chosen that a node gets no further replica. */
    boolean isPinned(NodeId node) {
        return record.getNodesList().stream()
                .anyMatch(one -> one.getIsPinned() && one.getName().equals(node.name()));
    }

    /** The regions, in the order of their first nodes. */
    public List<Region> regions() {
        return nodes.values().stream()
                .map(NodeAddress::region)
                .distinct()
                .map(region -> new Region(region, nodesOf(region)))
                .toList();
    }

    /** The region of the node with this name, if it exists. */
    public Optional<RegionId> regionOf(String node) {
        return Optional.ofNullable(regionByName.get(node));
    }

    /** Empty for a region that is not in this topology. */
    public List<NodeAddress> nodesOf(RegionId region) {
        return nodes.values().stream()
                .filter(node -> node.region().equals(region))
                .toList();
    }

    public Optional<Group> findGroup(GroupId id) {
        return Optional.ofNullable(groups.get(id));
    }

    public List<NodeAddress> nodes() {
        return List.copyOf(nodes.values());
    }

    public List<Group> groups() {
        return List.copyOf(groups.values());
    }

    /** The groups that have a replica on the node: voter or learner. */
    public List<Group> groupsOn(NodeId node) {
        return groups.values().stream().filter(group -> group.isOn(node)).toList();
    }

    public Optional<NodeAddress> findNode(NodeId id) {
        return Optional.ofNullable(nodes.get(id));
    }

    /** Throws NoSuchElementException for a node that is not in this topology. */
    public NodeAddress node(NodeId id) {
        return findNode(id).orElseThrow(() -> missing("node " + id));
    }

    /** Throws NoSuchElementException for a group that is not in this topology. */
    public Group group(GroupId id) {
        Group group = groups.get(id);
        if (group == null) {
            throw missing("group " + id);
        }
        return group;
    }

    private NoSuchElementException missing(String what) {
        return new NoSuchElementException(what + " is not in the topology of cluster " + cluster());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Topology topology && record.equals(topology.record);
    }

    @Override
    public int hashCode() {
        return record.hashCode();
    }

    @Override
    public String toString() {
        return "Topology[cluster=" + cluster() + ", regions=" + regions() + "]";
    }
}
