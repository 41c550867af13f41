// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.engine.Bytes;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.database.RestoreLock;
import io.meridian.engine.entry.EntryReader;
import io.meridian.engine.entry.Section;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.KeyOwnership.Stage;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Topology;
import io.meridian.server.node.Node;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Configuration;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.cluster.Signals;
import io.meridian.simulation.cluster.Timeline;
import io.meridian.simulation.disk.Disk;
import io.meridian.simulation.hooks.Hooks;
import io.meridian.simulation.patch.Fallback;
import io.meridian.simulation.patch.Probe;
import io.meridian.simulation.plan.Action;
import io.meridian.simulation.plan.Plan;
import io.meridian.simulation.plan.Trigger;
import io.meridian.simulation.runtime.Scheduler;
import io.meridian.store.read.ReadParts;
import io.meridian.store.state.AppliedState;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Checks each entry that a replica applies, and fires the triggers. It runs on the replica's own thread. */
public final class ReplicaWatch implements Hooks.Observer {
    /** One key of each part that can move. */
    private static final List<Bytes> KEYS =
            List.of(Bytes.of("key"), Bytes.of(Database.PREFIX), Bytes.of(Database.OTHER_PREFIX));

    /** The default pause, two seconds, and a few round trips. */
    private static final Duration SWITCH_MAX = Duration.ofMillis(4_200);

    /**
     * Stands for the checksum of an inherited entry, or of an amended one, which was first applied without its
     * amendment.
     */
    private static final long INCOMPARABLE = -1;

    private final Cluster cluster;
    private final Scheduler scheduler;
    private final Timeline timeline;
    private final History history;
    private final Signals signals;
    private final DurabilityWatch durability;
    private final MemberWatch members;
    private final ReadWatch reads;
    private final ExpiryWatch expiry;
    private final TimeWatch time;
    private final FailingCalls calls = new FailingCalls();

    private final Fallbacks fallbacks;
    private final boolean comparesDigests;
    // By the epoch of a position.
    private final Map<Position, ReferenceReplica> references = new HashMap<>();

    private final Map<Position, Applied> entries = new HashMap<>();
    // By node and group.
    private final Map<String, LastApplied> lastApplied = new HashMap<>();
    private final Map<Lineage, Newest> newest = new LinkedHashMap<>();
    private final Map<Generation, Layout> placements = new HashMap<>();
    // The incarnations that nodes without their volumes have bootstrapped.
    private final Set<Long> rivals = new HashSet<>();
    private final Map<Integer, Bytes> uuids = new HashMap<>();
    private final Set<Integer> deletedDatabases = new HashSet<>();
    private final Map<String, String> leaders = new HashMap<>();

    // The entry with which a group has taken on a layout.
    private final Map<Opening, DurabilityWatch.Entry> openings = new HashMap<>();
    // The latest layout generation that any replica in a region has had.
    private final Map<Copy, Long> generations = new HashMap<>();

    // By database: when its source stopped serving, if its target has yet to begin.
    private final Map<Integer, Long> unservedSinceNanos = new HashMap<>();
    // The threads whose current entry completes a database's restore.
    private final Set<Thread> restoring = new HashSet<>();

    /** The JRaft nodes whose last configuration as leader was a joint one. */
    private final Set<Object> changingVoters = new HashSet<>();

    private final List<Long> moveStepsNanos = new ArrayList<>();
    private Optional<String> lastSource = Optional.empty();
    private Optional<Long> lastArrivalNanos = Optional.empty();
    private boolean allowsLongSwitches;
    private boolean isInReference;
    private int repairedChunks;
    private long repairsStalledUntilNanos;

    private record Generation(int clusterRestores, int database, long number) {}

    private record Copy(String region, String group, int database) {}

    private record Opening(String group, int database, long generation) {}

    private record Lineage(int clusterRestores, String group, long incarnation) {}

    private record Position(Lineage lineage, long epoch, long index) {
        Position ofEpoch() {
            return new Position(lineage, epoch, 0);
        }
    }

    /** @param previousIndex of the entry that the replica applied before it; 0 if it began with a snapshot */
    private record Applied(String node, long checksum, long previousIndex, Summary after) {}

    /** What can be compared of a state at each entry, because it costs less than a digest. */
    private record Summary(long keys, long millis, int featureLevel) {
        Summary(GroupState state) {
            this(state.size(), state.epochMillis(), state.featureLevel());
        }
    }

    private record LastApplied(WeakReference<GroupState> state, long index) {}

    /** The state of the group's most advanced replica. */
    private record Newest(long epoch, long index, Map<Integer, KeyOwnership> ownerships, Object metadata) {}

    public ReplicaWatch(
            Plan plan,
            Cluster cluster,
            History history,
            Signals signals,
            DurabilityWatch durability,
            MemberWatch members) {
        this.members = members;
        this.fallbacks = new Fallbacks(cluster);
        this.reads = new ReadWatch(cluster, history, durability);
        this.expiry = new ExpiryWatch(cluster.scheduler(), history.activities());
        this.time = new TimeWatch(cluster, history);
        // A digest would find the damage before the node does.
        this.comparesDigests = !plan.has(Action.DAMAGED_COLD_FILE) && !plan.has(Action.LOST_VALUE);
        this.durability = durability;
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
        this.timeline = cluster.timeline();
        this.history = history;
        this.signals = signals;
    }

    /** Reads a field of the product, whatever its visibility. */
    private static Object valueOf(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException renamed) {
            throw new IllegalStateException(
                    "the simulator needs the field " + name + " of " + owner.getClass(), renamed);
        }
    }

    /** The node that was last elected in a group. */
    public Optional<String> leaderOf(String group) {
        return Optional.ofNullable(leaders.get(group));
    }

    /** Whether each group has begun the epoch that a topology gives it. */
    public boolean haveBegunEpochs(Topology topology) {
        return topology.groups().stream()
                .allMatch(group -> newest.entrySet().stream()
                        .anyMatch(known -> known.getKey().clusterRestores() == history.clusterRestores()
                                && known.getKey().group().equals(group.id().toString())
                                && known.getValue().epoch()
                                        >= group.lineage().getEpoch().getNumber()));
    }

    /** Whether a new group has the name of an earlier one, so that a name and an index are no position. */
    public boolean hasReusedName() {
        return newest.keySet().stream().map(Lineage::group).distinct().count() < newest.size();
    }

    /** The node at which a group last gave keys away. */
    public Optional<String> lastSource() {
        return lastSource;
    }

    /** When a group last began to receive keys. */
    public Optional<Long> lastArrivalNanos() {
        return lastArrivalNanos;
    }

    /** The times at which a group has entered another stage of a move. */
    public List<Long> moveStepsNanos() {
        return List.copyOf(moveStepsNanos);
    }

    /** Call it before a fault that may hinder a mover or its groups. */
    public void allowLongSwitches() {
        allowsLongSwitches = true;
    }

    /** Stops each thread that is about to fetch a part of a segment, until this time has passed. */
    public void stallRepairs(Duration time) {
        repairsStalledUntilNanos = Math.max(repairsStalledUntilNanos, scheduler.nowNanos() + time.toNanos());
    }

    public FailingCalls calls() {
        return calls;
    }

    /** How often a node has been about to fetch a part of a segment. */
    public int repairedChunks() {
        return repairedChunks;
    }

    public Fallbacks fallbacks() {
        return fallbacks;
    }

    @Override
    public @Nullable Object fallback(String name, Object target) {
        return isInReference || scheduler.currentProcess().equals(scheduler.harness())
                ? target
                : fallbacks.answer(Fallback.valueOf(name), target);
    }

    @Override
    public void returned(String probe, Object target, Object[] arguments) {
        if (isInReference) {
            return;
        }
        Probe observed = Probe.valueOf(probe);
        if (observed == Probe.CALL_BEGINS) {
            calls.mayThrow(Kind.UNAVAILABLE.error("the simulator refuses this call"));
        } else if (observed == Probe.PROPOSAL_BEGINS || observed == Probe.PROPOSAL_RETURNS) {
            calls.mayThrow(new TimeoutException("the simulator times out this call"));
        }
        String node = scheduler.currentProcess().name();
        try {
            Optional<Machine> empty = cluster.machines().stream()
                    .filter(machine -> machine.lacksVolume() && machine.name().equals(node))
                    .findFirst();
            if (empty.isPresent()) {
                if (target instanceof AppliedState replica) {
                    appliedWithoutVolume(empty.get(), (GroupState) valueOf(replica, "state"));
                }
                return;
            }
            switch (observed) {
                case ENTRY_BEGINS -> reads.begins(((AppliedState) target).incarnation(), (Bytes) arguments[1]);
                case ENTRY_APPLIED -> applied(node, (AppliedState) target, (Long) arguments[0], (Bytes) arguments[1]);
                case STATE_REPLACED -> {
                    restoring.remove(Thread.currentThread());
                    noteCopies(node, ((AppliedState) target).ownerships());
                }
                case RESTORE_ADVANCED -> {
                    RestoreLock lock = (RestoreLock) arguments[1];
                    if (lock.stage() == RestoreLock.Stage.RESTORED) {
                        restoring.add(Thread.currentThread());
                    } else if (lock.stage() == RestoreLock.Stage.LOCKED && lock.commands() > 0) {
                        signals.fire(Trigger.PARTLY_LOADED);
                    }
                }
                case CHUNK_BUFFERED -> signals.fire(Trigger.PARTLY_LOADED);
                case REPAIRING -> {
                    repairedChunks++;
                    scheduler.delay(Math.max(0, repairsStalledUntilNanos - scheduler.nowNanos()));
                    if (cluster.tuning().isRarely("slow repairs", 2)) {
                        scheduler.sleep(400);
                    }
                }
                case DATABASE_OPENED -> {
                    ((OpenDatabases) target).forEach(this::requireOwnId);
                    signals.fire(Trigger.DATABASE_OPENED);
                }
                case CALL_BEGINS, PROPOSAL_BEGINS, PROPOSAL_RETURNS -> {}
                case PROPOSED -> signals.fire(Trigger.PROPOSED);
                case RECOVERED -> recovered((io.meridian.store.backup.Recovery.Recovered) target);
                case CONFIGURED -> {
                    String raftGroup = ((NodeImpl) target).getGroupId();
                    List<String> voters = ((com.alipay.sofa.jraft.conf.Configuration) arguments[0])
                            .getPeers().stream().map(PeerId::getIp).toList();
                    durability.configured(Disk.groupOf(Path.of(raftGroup)), voters);
                    cluster.disks().unobserved(() -> members.configured(raftGroup, voters, durability));
                    boolean isJoint = arguments[1] != null;
                    if (isJoint ? changingVoters.add(target) : changingVoters.remove(target)) {
                        signals.fire(Trigger.VOTERS_CHANGING);
                    }
                }
                case LEADER_ROUND_BEGINS ->
                    reads.leaderRoundBegins(node, ((ReadParts) valueOf(target, "parts")).state(), arguments[0]);
                case REGION_ROUND_BEGINS ->
                    reads.regionRoundBegins(node, ((ReadParts) valueOf(target, "parts")).state(), arguments[0]);
                case ROUND_CONFIRMED ->
                    reads.confirmed(target, (Long) valueOf(arguments[0], "acknowledged"), (Long)
                            valueOf(arguments[0], "committed"));
                case ELECTED -> {
                    expiry.elected((String) valueOf(target, "group"));
                    leaders.put((String) valueOf(target, "group"), node);
                    members.elected(node, ((AppliedState) valueOf(target, "state")).incarnation(), (Long) arguments[0]);
                    signals.fire(Trigger.ELECTED);
                }
                case LOG_FROZEN -> {
                    // The fault LAGGING_LOG freezes logs too.
                    if (history.hasFailover()) {
                        signals.fire(Trigger.LOG_FROZEN);
                    }
                }
                case SNAPSHOT_BEGUN -> signals.fire(Trigger.SNAPSHOT_BEGUN);
                case SNAPSHOT_REQUESTED -> signals.fire(Trigger.SNAPSHOT_REQUESTED);
            }
        } catch (RuntimeException failed) {
            // The node must not see it.
            scheduler.fail(failed);
        }
    }

    private void appliedWithoutVolume(Machine machine, GroupState state) {
        if (!state.isInitialized() || !machine.disk().isUnmounted()) {
            return;
        }
        if (!machine.mayBootstrapAgain()
                || newest.keySet().stream().anyMatch(known -> known.incarnation() == state.incarnation())) {
            throw Invariant.INCARNATIONS.violated(
                    machine + " has no volume, and applies an entry of the incarnation " + state.incarnation());
        }
        rivals.add(state.incarnation());
        machine.markRival();
    }

    private void applied(String node, AppliedState replica, long index, Bytes entry) {
        String group = (String) valueOf(replica, "group");
        GroupState state = (GroupState) valueOf(replica, "state");
        if (rivals.contains(state.incarnation())) {
            throw Invariant.INCARNATIONS.violated(node + " applies an entry of the second incarnation of " + group);
        }
        Lineage lineage = new Lineage(history.clusterRestores(), group, state.incarnation());
        LastApplied last = lastApplied.put(node + " " + group, new LastApplied(new WeakReference<>(state), index));
        CRC32C checksum = new CRC32C();
        checksum.update(entry.array(), entry.offset(), entry.length());
        Position position = new Position(lineage, state.epoch(), index);
        boolean isAmended = isAmended(entry);
        if (restoring.remove(Thread.currentThread()) && !entries.containsKey(position)) {
            history.databaseRestored();
            signals.fire(Trigger.RESTORE_SWAPPED);
        }
        if (state.isInitialized() && !isAmended && !entries.containsKey(position)) {
            DurabilityWatch.Entry committed = durability.committed(group, index, entry, state);
            state.ownerships()
                    .forEach((database, ownership) -> openings.putIfAbsent(
                            new Opening(group, database, ownership.layout().generation()), committed));
            requireAllowedLevel(group, state.featureLevel());
        }
        if (state.isInitialized()) {
            reads.applied(node, state);
            if (leaderOf(group).equals(Optional.of(node))) {
                expiry.applied(group, state);
                if (!entries.containsKey(position)) {
                    time.applied(group, state);
                }
            }
            boolean isInherited = isInherited(node, group, state);
            if (isInherited && !entries.containsKey(position)) {
                references.remove(position.ofEpoch());
            } else if (!isInherited && comparesDigests && state.incarnation() != 0) {
                compareWithReference(node, position, entry, state);
            }
            compare(
                    position,
                    new Applied(
                            node,
                            isAmended || isInherited ? INCOMPARABLE : checksum.getValue(),
                            !isInherited && last != null && last.state().refersTo(state) ? last.index() : 0,
                            new Summary(state)));
        }

        noteCopies(node, state.ownerships());
        Newest before = newest.getOrDefault(lineage, new Newest(0, 0, Map.of(), state.metadata()));
        if (state.epoch() > before.epoch() || (state.epoch() == before.epoch() && index > before.index())) {
            Newest now = new Newest(state.epoch(), index, state.ownerships(), state.metadata());
            newest.put(lineage, now);
            advanced(node, group, before, now);
        }
    }

    /** Whether a new epoch applies an entry of an earlier one. The lost voters may have overwritten it instead. */
    private boolean isInherited(String node, String group, GroupState state) {
        return history.hasFailover()
                && cluster.machine(node)
                        .node()
                        .filter(Node::isServing)
                        .flatMap(running -> running.serving().store().replica(group))
                        .filter(replica -> replica.epoch() <= state.epoch())
                        .isEmpty();
    }

    private void compareWithReference(String node, Position position, Bytes entry, GroupState state) {
        ReferenceReplica reference = references.get(position.ofEpoch());
        boolean isNew = !entries.containsKey(position);
        isInReference = true;
        cluster.disks()
                .unobserved(() -> scheduler.atomically(() -> {
                    if (reference != null) {
                        if (isNew) {
                            reference.apply(position.index(), entry);
                        }
                        reference.compare(node, position.index(), state);
                    } else if (isNew) {
                        ReferenceReplica.copyOf(
                                        position.lineage().group(),
                                        state,
                                        cluster.backupTarget().folder().resolveSibling("reference"))
                                .ifPresent(copy -> references.put(position.ofEpoch(), copy));
                    }
                }));
        isInReference = false;
    }

    private void requireOwnId(DatabaseCopy copy, int id) {
        Bytes first = uuids.computeIfAbsent(id, _ -> copy.uuid().copy());
        if (!first.equals(copy.uuid()) && history.failovers() + history.clusterRestores() <= 1) {
            throw Invariant.REVOCATIONS.violated("two databases have the id " + id);
        }
    }

    private void requireAllowedLevel(String group, int level) {
        if (level > Configuration.CAPPED_LEVEL) {
            for (Machine machine : cluster.initialMachines()) {
                if (cluster.configuration().isCapped(machine) && cluster.isMember(machine)) {
                    throw Invariant.FEATURE_LEVELS.violated(
                            "group " + group + " has level " + level + ", which " + machine + " does not allow");
                }
            }
        }
    }

    /** Compares a state that was read from a backup and its archive with that of the replicas. */
    private void recovered(io.meridian.store.backup.Recovery.Recovered found) {
        GroupState state = found.state();
        newest.keySet().stream()
                .filter(lineage -> lineage.incarnation() == state.incarnation())
                .flatMap(lineage -> Stream.ofNullable(entries.get(new Position(lineage, state.epoch(), found.index()))))
                .filter(applied -> !applied.after().equals(new Summary(state)))
                .findFirst()
                .ifPresent(applied -> {
                    throw Invariant.RESTORES.violated("backup %s yields %s at index %d, but a replica had %s"
                            .formatted(found.backup().id(), new Summary(state), found.index(), applied));
                });
    }

    private void noteCopies(String node, Map<Integer, KeyOwnership> ownerships) {
        ownerships.forEach((database, ownership) -> {
            generations.merge(
                    new Copy(cluster.machine(node).region(), ownership.group(), database),
                    ownership.layout().generation(),
                    Math::max);
            if (!history.hasFailover()) {
                requireOnePlacement(database, ownership.layout());
            }
        });
    }

    private void requireOnePlacement(int database, Layout layout) {
        Layout first = placements.putIfAbsent(
                new Generation(history.clusterRestores(), database, layout.generation()), layout);
        // A database's first group may differ in a restored cluster.
        if (first != null && layout.generation() > 0 && !first.hasSamePlacement(layout)) {
            throw Invariant.ONE_PLACEMENT.violated(
                    "database " + database + " has " + describe(first) + ", and " + describe(layout));
        }
    }

    private static boolean isAmended(Bytes entry) {
        return EntryReader.open(entry).sections().stream().anyMatch(Section.Unreadable.class::isInstance);
    }

    private void compare(Position position, Applied applied) {
        Applied first = entries.putIfAbsent(position, applied);
        if (first != null
                && (((first.checksum() != applied.checksum() || !first.after().equals(applied.after()))
                                && Math.min(first.checksum(), applied.checksum()) != INCOMPARABLE)
                        || (first.previousIndex() != applied.previousIndex()
                                && Math.min(first.previousIndex(), applied.previousIndex()) > 0))) {
            throw Invariant.SAME_ENTRIES.violated("at " + position + ": " + first + ", but " + applied);
        }
    }

    private void advanced(String node, String group, Newest before, Newest now) {
        if (now.epoch() > before.epoch()) {
            timeline.add("group " + group + " begins epoch " + now.epoch() + " at index " + now.index());
            history.addBreak();
            signals.fire(Trigger.EPOCH_BEGUN);
        }
        if (!now.metadata().equals(before.metadata())) {
            signals.fire(Trigger.TOPOLOGY_CHANGED);
        }
        before.ownerships().keySet().stream()
                .filter(database -> !now.ownerships().containsKey(database))
                .forEach(deletedDatabases::add);
        now.ownerships().forEach((database, ownership) -> {
            // A restore must not leave two owners even for a moment, because clients could write to both.
            if (before.index() == 0 && !history.hasFailover()) {
                requireOneOwner(database, ownershipsOf(database, _ -> true));
            }
            KeyOwnership earlier = before.ownerships().getOrDefault(database, ownership);
            if (earlier.stage() != ownership.stage() || !earlier.next().equals(ownership.next())) {
                timeline.add("group %s at index %d: database %d is %s, with %s"
                        .formatted(group, now.index(), database, ownership.stage(), describe(ownership.next())));
                moveStepsNanos.add(scheduler.nowNanos());
                durability.moved();
                if (ownership.stage() == Stage.LEFT) {
                    lastSource = Optional.of(node);
                } else if (ownership.stage() == Stage.ARRIVING) {
                    lastArrivalNanos = Optional.of(scheduler.nowNanos());
                }
                triggerOf(earlier, ownership).ifPresent(trigger -> signals.fire(trigger));
                if (history.isUnbroken() && !deletedDatabases.contains(database)) {
                    checkMove(database, earlier, ownership);
                }
            }
        });
    }

    private static String describe(Layout layout) {
        return "layout " + layout.generation() + " in " + layout.main()
                + layout.prefixes().stream()
                        .map(prefix -> " and '" + prefix.start() + "' in " + prefix.group())
                        .collect(Collectors.joining());
    }

    private static Optional<Trigger> triggerOf(KeyOwnership earlier, KeyOwnership now) {
        return switch (now.stage()) {
            case ARRIVING -> Optional.of(Trigger.KEYS_ARRIVING);
            case LEFT -> Optional.of(Trigger.SOURCE_LEFT);
            case SETTLED -> Optional.of(Trigger.TARGET_SERVING).filter(_ -> earlier.stage() == Stage.ARRIVING);
            case SWEEPING -> Optional.of(Trigger.SWEEPING).filter(_ -> earlier.stage() == Stage.LEFT);
        };
    }

    /** After a failover or a restore, the groups may disagree for a while. Then only the end is checked. */
    private void checkMove(int database, KeyOwnership earlier, KeyOwnership now) {
        List<KeyOwnership> all = ownershipsOf(database, _ -> true);
        requireOneOwner(database, all);
        requireShortSwitch(database, now, all);
        if (now.stage() == Stage.SWEEPING
                && earlier.stage() == Stage.LEFT
                && !earlier.isMain()
                && earlier.layout().main().equals(now.group())
                && history.breaksNanos().isEmpty()) {
            cluster.disks()
                    .unobserved(() -> durability.beforeSweep(
                            database, now.group(), earlier.next().main()));
        }
        for (Bytes key : KEYS) {
            if (holds(earlier, key) && !holds(now, key) && earlier.stage() == Stage.LEFT) {
                requireInAllRegions(
                        database,
                        now,
                        earlier.next().groupOf(key),
                        earlier.next().generation());
            }
            if (holds(earlier, key) && all.stream().noneMatch(ownership -> holds(ownership, key))) {
                throw Invariant.LAST_COPY.violated("group %s deletes the keys like '%s' of database %d: %s"
                        .formatted(now.group(), key, database, all));
            }
        }
    }

    private void requireShortSwitch(int database, KeyOwnership changed, List<KeyOwnership> all) {
        if (KEYS.stream().allMatch(key -> all.stream().anyMatch(ownership -> ownership.serves(key)))) {
            Long since = unservedSinceNanos.remove(database);
            Duration took = Duration.ofNanos(since == null ? 0 : scheduler.nowNanos() - since);
            if (!allowsLongSwitches && took.compareTo(SWITCH_MAX) > 0) {
                throw Invariant.SHORT_SWITCH.violated(
                        "no group served database " + database + " for " + took.toMillis() + " ms");
            }
        } else if (changed.stage() == Stage.LEFT) {
            unservedSinceNanos.putIfAbsent(database, scheduler.nowNanos());
        }
    }

    /** A failover to a region that has deleted the old copy must find the new one there. */
    private void requireInAllRegions(int database, KeyOwnership source, String target, long generation) {
        for (String region : cluster.regionsOf(target)) {
            DurabilityWatch.Entry opening = openings.get(new Opening(target, database, generation));
            if (cluster.regionsOf(source.group()).contains(region)
                    && (generations.getOrDefault(new Copy(region, target, database), 0L) < generation
                            || (opening != null && !durability.isSyncedIn(region, opening)))) {
                throw Invariant.LAST_COPY.violated(
                        "group %s deletes keys of database %d, but region %s has not synced their copy in %s"
                                .formatted(source.group(), database, region, target));
            }
        }
    }

    private static boolean holds(KeyOwnership ownership, Bytes key) {
        return ownership.layout().groupOf(key).equals(ownership.group());
    }

    private List<KeyOwnership> ownershipsOf(int database, Predicate<String> isGroup) {
        return newest.entrySet().stream()
                .filter(group -> group.getKey().clusterRestores() == history.clusterRestores()
                        && isGroup.test(group.getKey().group()))
                .flatMap(
                        group -> Stream.ofNullable(group.getValue().ownerships().get(database)))
                .toList();
    }

    private static void requireOneOwner(int database, List<KeyOwnership> all) {
        for (Bytes key : KEYS) {
            List<KeyOwnership> owners =
                    all.stream().filter(ownership -> ownership.serves(key)).toList();
            if (owners.size() > 1) {
                throw Invariant.ONE_OWNER.violated(
                        "the keys like '%s' of database %d are served by %s".formatted(key, database, owners));
            }
        }
    }

    /** Checks a cluster that has recovered, and has these groups. */
    public void requireOneOwner(Set<String> groups) {
        newest.values().stream()
                .flatMap(group -> group.ownerships().keySet().stream())
                .distinct()
                .forEach(database -> requireOneOwner(database, ownershipsOf(database, groups::contains)));
    }
}
