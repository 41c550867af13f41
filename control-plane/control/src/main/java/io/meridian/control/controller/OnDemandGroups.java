// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.control.common.GroupCalls;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.entry.GroupView;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.GroupSpec;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.OnDemandEdits;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.metadata.UnknownName;
import io.meridian.metadata.VoteBalancer;
import io.meridian.metadata.VoterSpread;
import io.meridian.proto.RestoredGroup;
import io.meridian.router.Router;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds or adds the group for a managed database, on any node (ADR 0080). Thread-safe; its methods may block.
 *
 * <p>Of two proposals for the same topology version only the first takes effect. The loser then finds the winner's
 * group, so concurrent requests add no duplicates. Only its voters' regions and the metadata group must be up.
 *
 * <p>Limit (peers): Groups added on demand | {placement.groups-max} | A create or a change of read regions that needs
 * another is refused
 */
public final class OnDemandGroups {
    public static final String NEEDS_LEVEL_4 = "surviving a region needs feature level 4: see 'admin upgrade'";

    private static final Logger LOG = LoggerFactory.getLogger(OnDemandGroups.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    /** How long a node may take to qualify as a voter, as long as a majority of its region has responded. */
    private static final Duration QUICK_RESPONSE = Duration.ofMillis(700);

    private static final Duration SLOW_RESPONSE = Duration.ofSeconds(3);
    private static final long POLL_MILLIS = 30;

    private final NodeClock clock;
    private final MetadataLoader loader;
    private final Router router;
    private final int groupsMax;
    // One request per home region takes a step at a time; the others would only propose the same version.
    private final Map<RegionId, ReentrantLock> steps = new ConcurrentHashMap<>();

    /** @param groupsMax the highest number of groups that may have been added on demand */
    public OnDemandGroups(MetadataLoader loader, Router router, int groupsMax) {
        this.clock = router.clock();
        this.loader = loader;
        this.router = router;
        this.groupsMax = groupsMax;
    }

    /**
     * Returns the least loaded group of a kind, after adding one if there is none. It asks no other node if one exists.
     *
     * @throws RefusedException if no such group can be added
     * @throws TimeoutException if too few nodes are up to add it now
     */
    public GroupId obtain(GroupSpec spec, ToIntFunction<GroupId> load)
            throws RefusedException, TimeoutException, InterruptedException {
        long deadline = clock.nanos() + TIMEOUT.toNanos();
        while (true) {
            Topology now = loader.topology();
            for (RegionId region : spec.regions()) {
                if (now.nodesOf(region).isEmpty()) {
                    throw new RefusedException(UnknownName.region(region, now));
                }
            }
            Optional<Group> found = now.groups().stream()
                    .filter(group -> !group.isStarting() && spec.matches(group, now))
                    .min(Comparator.<Group, Boolean>comparing(group -> !isUsable(group))
                            .thenComparingInt(group -> load.applyAsInt(group.id())));
            // This node may take a moment to open its route to a group that is new.
            if (found.isPresent()
                    && (isUsable(found.get()) || !isStartingUp(found.get()))
                    && (!spec.survivesRegion() || hasSpreadVoters(found.get()))) {
                return found.get().id();
            }
            if (clock.nanos() - deadline >= 0) {
                throw new TimeoutException("a Raft group in region " + spec.home() + " was not ready within "
                        + TIMEOUT.toSeconds() + " s");
            }
            if (found.isEmpty()) {
                stepInTurn(spec, deadline);
            }
            clock.sleep(POLL_MILLIS); // no event signals that a group has bootstrapped on other nodes
        }
    }

    /**
     * Whether a group's log has voters in three regions by now. Asks its leader.
     *
     * @throws TimeoutException if not even the topology has them, as after a failover
     */
    public boolean hasSpreadVoters(Group group) throws TimeoutException, InterruptedException {
        if (!VoterSpread.isSpread(group, loader.topology())) {
            throw new TimeoutException("group " + group.id() + " is waiting for voters in three regions");
        }
        return loader.collectReports(
                        leaderOf(group.id()).map(NodeId::new).stream().toList(), SLOW_RESPONSE)
                .isSettled(group);
    }

    /** An entry that a group's leader has just committed. Its incarnation is not set. */
    public Layout.Fence recentEntry(Group group) throws TimeoutException, InterruptedException {
        // Asking all voters leaves them a round trip in which to apply it.
        ReplicaReports reports = loader.collectReports(group.voters(), SLOW_RESPONSE);
        return reports.leaderOf(group)
                .flatMap(leader -> reports.of(leader, group))
                .map(report -> new Layout.Fence(report.getGroup(), 0, report.getCommittedIndex(), report.getEpoch()))
                .orElseThrow(() -> new TimeoutException("group " + group.id() + " has no leader"));
    }

    /** Whether all nodes understand groups that survive a region. Does not block. */
    public boolean supportsSurvival() {
        return hasLevel4();
    }

    /** Whether all nodes support feature level 4. Does not block. */
    public boolean hasLevel4() {
        return metadataLevel() >= FeatureLevels.LEVEL_4;
    }

    /** Refuses a group in this many regions that is to survive one, unless that is possible. Does not block. */
    public void requireSurvivable(String whose, int regions) throws RefusedException {
        if (regions < VoterSpread.REGIONS) {
            throw new RefusedException(VoterSpread.tooFewRegions(whose, regions));
        }
        if (!supportsSurvival()) {
            throw new RefusedException(NEEDS_LEVEL_4);
        }
    }

    private boolean isUsable(Group group) {
        return router.views().stream()
                .anyMatch(view -> view.group().equals(group.id().toString())
                        && view.leader().isPresent()
                        && GroupCalls.hasLevel(view));
    }

    /** Whether a group that is not usable here is worth waiting for. */
    private boolean isStartingUp(Group group) {
        return group.tenancy().getIsOnDemand() && group.voters().stream().anyMatch(loader::isReachable);
    }

    /** Whether a group of this kind exists, or may be added. Does not block. */
    public boolean hasRoomFor(GroupSpec spec, Topology now) {
        return now.groups().stream().anyMatch(group -> spec.matches(group, now))
                || OnDemandEdits.hasRoom(now, groupsMax);
    }

    /** The error for a request that {@link #hasRoomFor} refuses. */
    public String limitReached() {
        return OnDemandEdits.limitReached(groupsMax);
    }

    /**
     * Returns a topology that has every version that the metadata group committed before a revision of its records. It
     * asks no other node if the local replica has applied that revision.
     */
    public Topology topologyAfter(long revision) throws TimeoutException, InterruptedException {
        Command.Query hasRevision = keys -> keys.records().revision() >= revision ? Reply.OK : Reply.NIL;
        long deadline = clock.nanos() + SLOW_RESPONSE.toNanos();
        do {
            boolean isLocal = loader.metadataReplica()
                    .filter(own -> own.epoch() == own.membership().epoch().getNumber())
                    .filter(own -> Reply.OK.equals(own.read(OpenDatabases.SYSTEM_ID, 0, hasRevision.answering())))
                    .isPresent();
            if (isLocal) {
                loader.learnFromLog();
                return loader.topology();
            }
            Optional<String> leader =
                    router.leaderOf(loader.topology().metadataGroup().id().toString());
            if (leader.isPresent() && loader.learnFromLeader(new NodeId(leader.get()))) {
                return loader.topology();
            }
            clock.sleep(POLL_MILLIS); // no event signals the end of an election
        } while (clock.nanos() - deadline < 0);
        throw new TimeoutException("the metadata group has no leader");
    }

    private void stepInTurn(GroupSpec spec, long deadline)
            throws RefusedException, TimeoutException, InterruptedException {
        ReentrantLock lock = steps.computeIfAbsent(spec.home(), _ -> new ReentrantLock(true));
        if (lock.tryLock(deadline - clock.nanos(), TimeUnit.NANOSECONDS)) {
            try {
                step(spec);
            } finally {
                lock.unlock();
            }
        }
    }

    /** Advances a starting group of this kind, or adds one. Does nothing if the topology changes meanwhile. */
    private void step(GroupSpec spec) throws RefusedException, TimeoutException, InterruptedException {
        Topology now = loader.topology();
        for (Group group : now.groups()) {
            // A group that lost a voter before it had bootstrapped may never start; another one takes its place.
            if (spec.matches(group, now) && (!group.isStarting() || advance(group))) {
                return;
            }
        }
        if (!GroupRemovals.supportsManagedDatabases(now, router)) {
            throw new RefusedException("groups with read regions need feature level 3: see 'admin upgrade'");
        }
        if (spec.survivesRegion()) {
            requireSurvivable("the database", spec.regions().size());
        }
        List<NodeId> candidates = now.nodes().stream()
                .filter(node -> spec.survivesRegion()
                        ? spec.regions().contains(node.region())
                        : spec.home().equals(node.region()))
                .map(NodeAddress::id)
                .toList();
        ReplicaReports reports = loader.collectReports(candidates, QUICK_RESPONSE);
        if (!hasVoters(spec, candidates, reports)) {
            reports = loader.collectReports(candidates, SLOW_RESPONSE);
        }
        if (reports.topology().version() != now.version()) {
            return;
        }
        if (!hasVoters(spec, candidates, reports)) {
            throw new TimeoutException("this needs a new Raft group in region " + spec.home()
                    + (spec.survivesRegion()
                            ? " and two others, and these nodes are not up: "
                                    + candidates.stream()
                                            .filter(Predicate.not(reports::mayVote))
                                            .toList() + ". Meanwhile a database can survive only a node"
                            : ", and too few of that region's nodes are up"));
        }
        propose(OnDemandEdits.added(
                now, spec, metadataLevel(), groupsMax, reservedNames(reports), nodesIn(reports), this::leaderOf));
    }

    /** Adds another group of an existing kind on the given nodes, and waits until it has a leader. */
    public GroupId addLike(Topology planned, Group like, List<NodeId> voters, List<NodeId> learners)
            throws RefusedException, TimeoutException, InterruptedException {
        Topology next = OnDemandEdits.addedLike(
                planned,
                like,
                voters,
                learners,
                metadataLevel(),
                reservedNames(loader.collectReports(false)),
                this::leaderOf);
        Group added = next.groups().getLast();
        propose(next);
        long deadline = clock.nanos() + TIMEOUT.toNanos();
        while (clock.nanos() - deadline < 0) {
            Group group = loader.topology()
                    .findGroup(added.id())
                    .filter(found -> found.voters().equals(voters)
                            && found.regions().equals(added.regions())
                            && found.survivesRegion() == added.survivesRegion())
                    .orElseThrow(() -> new RefusedException("another change came first"));
            if (group.isStarting()) {
                var _ = advance(group);
            } else if (isUsable(group)) {
                return group.id();
            }
            clock.sleep(POLL_MILLIS); // no event signals that a group has bootstrapped on other nodes
        }
        throw new TimeoutException("group " + added.id() + " was not ready within " + TIMEOUT.toSeconds() + " s");
    }

    private Set<GroupId> reservedNames(ReplicaReports reports) {
        Set<GroupId> reserved = new HashSet<>(reports.reservedNames());
        reserved.addAll(loader.reservedNames());
        // After a restore, a database may be in a group that has no backup. It must not turn up empty in a new one.
        router.catalog().databases().stream()
                .flatMap(database -> router.layouts().now(database).groups().stream())
                .map(GroupId::parse)
                .forEach(reserved::add);
        return reserved;
    }

    private VoterSpread nodesIn(ReplicaReports reports) {
        return new VoterSpread(reports::mayVote, loader.roundTrips());
    }

    private int metadataLevel() {
        String metadataGroup = loader.topology().metadataGroup().id().toString();
        return router.views().stream()
                .filter(view -> view.group().equals(metadataGroup))
                .mapToInt(GroupView::featureLevel)
                .reduce(FeatureLevels.LEVEL_3, Math::max);
    }

    private Optional<String> leaderOf(GroupId group) {
        return router.leaderOf(group.toString());
    }

    /** Adds the groups that this node has restored, as far as most nodes of its region have the same states. */
    public void addRestored() throws InterruptedException {
        for (RestoredGroup group : loader.waitingGroups().missingFrom(loader.topology())) {
            GroupId id = GroupId.parse(group.getId());
            if (!GroupRemovals.supportsManagedDatabases(loader.topology(), router)) {
                return;
            }
            List<NodeId> candidates = loader.topology().nodesOf(id.home()).stream()
                    .map(NodeAddress::id)
                    .toList();
            ReplicaReports reports = loader.collectReports(candidates, SLOW_RESPONSE);
            // Unlike mayVote, this accepts a node whose other groups are still waiting for their regions.
            Predicate<NodeId> hasState = node -> reports.restored().getOrDefault(node, List.of()).stream()
                    .anyMatch(other -> other.getId().equals(group.getId())
                            && other.getDigest().equals(group.getDigest()));
            try {
                if (reports.topology().findGroup(id).isEmpty() && makeRoomForRestored(id.home(), reports)) {
                    propose(OnDemandEdits.restored(
                            reports.topology(), group, hasState, node -> usedBytes(node, reports), this::leaderOf));
                }
            } catch (RefusedException tooFew) {
                LOG.debug("the restored group {} cannot be added yet: {}", id, tooFew.getMessage());
            }
        }
    }

    private long usedBytes(NodeId node, ReplicaReports reports) {
        return reports.topology().groupsOn(node).stream()
                .mapToLong(group -> Math.max(
                        reports.memoryBytes(group), loader.waitingGroups().memoryBytesOf(group.id())))
                .sum();
    }

    /**
     * A new cluster's initial groups are on every node. Unless one node can hold the restored groups too, this first
     * reduces them to their regions' replica limits.
     *
     * @return whether restored groups may be added now
     */
    private boolean makeRoomForRestored(RegionId region, ReplicaReports reports) throws RefusedException {
        Topology now = reports.topology();
        if (!now.isRebalancing() || now.nodesOf(region).size() <= VoteBalancer.DEFAULT_VOTERS) {
            return true;
        }
        // The size of a group that is still loading is unknown.
        if (now.groups().stream()
                .anyMatch(group -> group.home().equals(region) && !group.isStarting() && !reports.isLed(group.id()))) {
            return false;
        }
        long bytes = usedBytes(loader.self(), reports)
                + loader.waitingGroups().missingFrom(now).stream()
                        .mapToLong(RestoredGroup::getMemoryBytes)
                        .sum();
        if (!now.record().containsReplicas(region.name()) && bytes > loader.memoryBytesMax()) {
            new AutomaticChanges(loader, router).fitReplicas(now, Set.of());
            return false;
        }
        return !AutomaticChanges.isMovingReplicas(now);
    }

    private boolean hasVoters(GroupSpec spec, List<NodeId> candidates, ReplicaReports reports) {
        if (spec.survivesRegion()) {
            return nodesIn(reports).choose(reports.topology(), spec).isPresent();
        }
        return candidates.stream().filter(reports::mayVote).count()
                > Math.min(VoteBalancer.DEFAULT_VOTERS, candidates.size()) / 2;
    }

    /**
     * Records that a starting group has bootstrapped, if it has. That must wait for all of its voters: one that
     * learned of it earlier would be treated as having lost its disk.
     *
     * @return whether all of its voters respond
     */
    public boolean advance(Group group) throws InterruptedException {
        ReplicaReports reports = loader.collectReports(group.voters(), SLOW_RESPONSE);
        Topology now = reports.topology();
        if (now.findGroup(group.id()).filter(group::equals).isPresent()
                && reports.leaderOf(group).isPresent()
                && group.voters().stream().allMatch(voter -> reports.votes(voter, group))) {
            propose(OnDemandEdits.begun(now, group.id()));
        }
        return group.voters().stream().allMatch(reports::responds);
    }

    /** Lets databases enter a closed group again. */
    public void reopen(GroupId id) {
        Topology now = loader.topology();
        if (now.findGroup(id).filter(group -> group.tenancy().getIsClosed()).isPresent()) {
            propose(OnDemandEdits.closed(now, List.of(id), false));
        }
    }

    /** Removes the layouts of deleted databases from the topology. */
    public void forget(Set<Integer> databases) {
        propose(OnDemandEdits.withoutLayouts(loader.topology(), databases));
    }

    /** The topology shows whether the version was committed. */
    private void propose(Topology next) {
        router.leaderOf(next.metadataGroup().id().toString())
                .ifPresent(leader -> loader.send(new NodeId(leader), next));
    }
}
