// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import com.google.protobuf.ByteString;
import io.meridian.control.common.Attempts;
import io.meridian.control.common.ControlException;
import io.meridian.control.common.GroupCalls;
import io.meridian.control.common.LeaderTasks;
import io.meridian.control.common.RetryPolicy;
import io.meridian.control.doctor.Finding;
import io.meridian.control.records.RecordStore;
import io.meridian.control.records.StoredRecord;
import io.meridian.control.records.Timeline;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.entry.GroupView;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Topology;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.DatabaseRecord.State;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * On the metadata group's leader, finishes or undoes interrupted changes, and compares the records with the groups'
 * copies after each election, failover, restore and topology change. Has a thread only while it works. Thread-safe.
 */
public final class Reconciler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);

    /** Holds the last timeline of the metadata group in which all groups and regions were taken into account. */
    static final String RECONCILED = "catalog/reconciled";

    /** How long the node that changed a record has to finish its own work. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final RetryPolicy RETRIES = RetryPolicy.exponential(Duration.ofMillis(500), Duration.ofSeconds(8))
            .reportedAfter(4);

    /** Checking more changes than this one by one takes more round trips than comparing the groups. */
    private static final int SINGLE_CHECKS_MAX = 32;

    /**
     * A node that has missed a failover of the metadata group may drop or update a group's copy at any later time. So
     * the comparison is repeated: often until just after all regions have returned, and rarely from then on.
     */
    private static final long REPEAT_OFTEN_NANOS = TimeUnit.SECONDS.toNanos(20);

    private static final long REPEAT_RARELY_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final int FINDINGS_MAX = 10;

    private final NodeClock clock;
    private final Store replicas;
    private final GroupCalls groups;
    private final RecordStore store;
    private final DatabaseRecords records;
    private final GroupRecords copies;
    private final Repairs repairs;
    private final LeaderTasks tasks;

    // By database id; at most one for each database. Empty unless this node leads.
    private final Map<Integer, PendingCheck> pending = new ConcurrentHashMap<>();
    // When each recently changed record is due to be checked, by database id. Empty unless this node leads.
    private final Map<Integer, Long> changed = new ConcurrentHashMap<>();
    // What was true when each group was last compared. Empty unless this node leads.
    private final Map<String, Comparison> compared = new ConcurrentHashMap<>();
    private volatile boolean isLeading;
    private volatile boolean isMarkerDue;
    private volatile boolean isRepeatDue;
    // Used only by tick: when the comparison was last repeated, and when the marker was last seen to be outdated.
    private long repeatedNanos;
    private long unmarkedNanos;
    private volatile Predicate<Topology> haveAllReturned = _ -> true;

    /**
     * A database whose record and copies may disagree.
     *
     * @param holders see {@link Repairs#settle}
     * @param attempts its error is empty if the doctor need not know
     */
    private record PendingCheck(Set<String> holders, Attempts attempts) {}

    /** @param moves a group may take over a database without its copy, and without a change of the topology */
    private record Comparison(long topologyVersion, Timeline ofRecords, Timeline ofGroup, Set<MoveStage> moves) {}

    private record MoveStage(int database, long generation, KeyOwnership.Stage stage) {
        static Set<MoveStage> allIn(GroupView group) {
            return group.ownerships().entrySet().stream()
                    .map(one -> new MoveStage(
                            one.getKey(),
                            one.getValue().layout().generation(),
                            one.getValue().stage()))
                    .collect(Collectors.toSet());
        }
    }

    public Reconciler(Store replicas, GroupCalls groups, RecordStore store, ManagedDatabases databases) {
        this.clock = replicas.clock();
        this.repeatedNanos = clock.nanos();
        this.unmarkedNanos = repeatedNanos;
        this.tasks = new LeaderTasks(clock);
        this.replicas = replicas;
        this.groups = groups;
        this.store = store;
        this.records = databases.records();
        this.copies = new GroupRecords(groups);
        this.repairs = databases.repairs();
        records.onChange(ids -> {
            if (isLeading) {
                ids.forEach(id -> changed.put(id, clock.nanos() + GRACE_NANOS));
            }
        });
    }

    /** Sets the test of whether a topology has all groups that a failover may have forgotten. It may block. */
    public void awaitReturns(Predicate<Topology> test) {
        haveAllReturned = test;
    }

    private void schedule(int id, Set<String> holders, long delayNanos) {
        pending.merge(id, new PendingCheck(holders, new Attempts(RETRIES, clock, delayNanos)), (old, _) -> {
            Set<String> all = new TreeSet<>(holders);
            all.addAll(old.holders());
            // Never postponed, because comparisons may follow each other closely.
            old.attempts().expedite(delayNanos);
            return new PendingCheck(all, old.attempts());
        });
    }

    private boolean isDue(long nanos) {
        return clock.nanos() - nanos >= 0;
    }

    /** Starts pending work, if this node leads. Call about once a second; does not block. */
    public void tick() {
        String metadata = groups.metadataGroup();
        Replica own = replicas.replica(metadata).orElse(null);
        isLeading = own != null && own.isLeader() && groups.hasLevel(metadata);
        if (groups.topology().metadataEpoch() != 0) {
            repeatIfDue();
        }
        if (own == null || !isLeading) {
            pending.clear();
            changed.clear();
            compared.clear();
        } else if (isMarkerDue
                || isRepeatDue
                || !uncompared().isEmpty()
                || changed.values().stream().anyMatch(this::isDue)
                || pending.values().stream().anyMatch(check -> check.attempts().isDue())) {
            tasks.runWhileLeader("catalog", own, this::run);
        }
    }

    private void repeatIfDue() {
        if (!isMarked(store.timeline())) {
            unmarkedNanos = clock.nanos();
        }
        boolean isSettled = repeatedNanos - unmarkedNanos > REPEAT_OFTEN_NANOS;
        if (isDue(repeatedNanos + (isSettled ? REPEAT_RARELY_NANOS : REPEAT_OFTEN_NANOS))) {
            repeatedNanos = clock.nanos();
            isRepeatDue = true;
        }
    }

    private boolean isMarked(Timeline timeline) {
        return store.get(RECONCILED).map(StoredRecord::value).equals(Optional.of(timeline.encoded()));
    }

    private List<String> uncompared() {
        Topology topology = groups.topology();
        return groups.views().stream()
                .map(GroupView::group)
                .filter(group -> groups.route(group)
                        // A group below the level has no copies, and one without a state may still be loading.
                        .filter(route -> groups.hasLevel(group) || !route.view().hasState())
                        .filter(route -> !new Comparison(
                                        topology.version(),
                                        store.timeline(),
                                        Timeline.of(route),
                                        MoveStage.allIn(route.view()))
                                .equals(compared.get(group)))
                        .isPresent())
                .toList();
    }

    private void run(LeaderTasks.Tenure tenure) {
        try {
            store.sync();
            if (isRepeatDue) {
                // Not in tick, or a slow run would never find all groups compared at its end.
                isRepeatDue = false;
                compared.clear();
            }
            takeDueChanges();
            Map<String, ControlException> down = new HashMap<>();
            long version = groups.topology().version();
            Timeline timeline = store.timeline();
            Map<String, Set<MoveStage>> moves =
                    groups.views().stream().collect(Collectors.toMap(GroupView::group, MoveStage::allIn));
            copies.list(uncompared().stream().filter(groups::hasLevel).toList(), down)
                    .forEach((group, listed) -> {
                        compare(group, listed);
                        compared.put(
                                group,
                                new Comparison(
                                        version, timeline, listed.timeline(), moves.getOrDefault(group, Set.of())));
                        isMarkerDue = true;
                    });
            compared.keySet().removeIf(group -> !groups.exists(group));
            settleDue(tenure, down);
            // The topology is read first, so that a group that it has just adopted counts as not compared.
            Topology topology = groups.topology();
            if (isMarkerDue && tenure.isHeld() && uncompared().isEmpty() && !lacksRecords()) {
                markReconciled(topology);
            }
        } catch (ControlException failed) {
            LOG.debug("the records cannot be reconciled yet: {}", failed.getMessage());
        }
    }

    /** Finds the databases about which a group disagrees with the records. */
    private void compare(String group, GroupRecords.Listed listed) {
        Map<Integer, Integer> hashes = listed.databases().recordHashes();
        BitSet dropped = listed.databases().dropped();
        // A deletion that is under way gets a grace period, so that its hooks do not run twice at once.
        IntConsumer held =
                id -> schedule(id, Set.of(group), records.isDeleted(id) && !records.isGone(id) ? GRACE_NANOS : 0);
        Set<String> existing = groups.topology().groups().stream()
                .map(known -> known.id().toString())
                .collect(Collectors.toSet());
        hashes.forEach((id, hash) -> {
            if (records.known(id)
                    .filter(known -> known.hash() == hash
                            && existing.contains(
                                    groups.layoutOf(known.database()).main()))
                    .isEmpty()) {
                held.accept(id);
            }
        });
        dropped.stream().filter(id -> !records.isGone(id)).forEach(held);
        // A group can have keys without a copy: those of a configured database, or of a move that has only begun.
        records.goneAdoptedIds().filter(id -> !dropped.get(id)).forEach(held);
        groups.route(group)
                .ifPresent(route -> route.view().ownerships().keySet().stream()
                        .filter(records::isGone)
                        .forEach(held::accept));
        checkMissing(group, hashes.keySet(), existing);
    }

    /** Finds the databases that a group should have opened, or that no group has. */
    private void checkMissing(String group, Set<Integer> open, Set<String> existing) {
        boolean reportsOrphans = group.equals(groups.metadataGroup());
        for (DatabaseRecords.Known known : records.known()) {
            int id = known.record().getId();
            if (open.contains(id) || pending.containsKey(id)) {
                continue;
            }
            Layout layout = groups.layoutOf(known.database());
            if (known.record().getState() != State.ACTIVE || (reportsOrphans && !existing.contains(layout.main()))) {
                schedule(id, Set.of(), GRACE_NANOS);
            } else if (layout.has(group)) {
                schedule(id, Set.of(), 0);
            }
        }
    }

    /** Schedules a check of each change whose grace period has ended, or one comparison if they are many. */
    private void takeDueChanges() {
        List<Map.Entry<Integer, Long>> due = changed.entrySet().stream()
                .filter(change -> isDue(change.getValue()))
                .map(change -> Map.entry(change.getKey(), change.getValue()))
                .toList();
        boolean areMany = due.size() > SINGLE_CHECKS_MAX;
        if (areMany) {
            compared.clear();
        }
        for (Map.Entry<Integer, Long> change : due) {
            int id = change.getKey();
            boolean isUnfinished = records.find(id)
                    .filter(record -> record.getState() != State.ACTIVE)
                    .isPresent();
            if (changed.remove(id, change.getValue()) && (isUnfinished || !areMany)) {
                schedule(id, Set.of(), 0);
            }
        }
    }

    private void settleDue(LeaderTasks.Tenure tenure, Map<String, ControlException> down) {
        new TreeMap<>(pending).forEach((id, check) -> {
            if (check.attempts().isDue() && tenure.isHeld()) {
                settle(id, check, down);
            }
        });
    }

    private void settle(int id, PendingCheck check, Map<String, ControlException> down) {
        try {
            repairs.settle(id, check.holders(), down);
            pending.remove(id);
        } catch (RuntimeException failed) {
            String problem = failed instanceof ControlException known ? known.getMessage() : failed.toString();
            if (!(failed instanceof ControlException)
                    && !problem.equals(check.attempts().error())) {
                LOG.error("database {} cannot be reconciled, and will be tried again", id, failed);
            }
            if (check.holders().isEmpty() && isOnlyUnconfirmed(id, down.keySet())) {
                problem = "";
            }
            check.attempts().fail(problem);
        }
    }

    /** Whether some groups of a database do not answer, but all are known to have received its current record. */
    private boolean isOnlyUnconfirmed(int id, Set<String> silent) {
        DatabaseRecord record = records.find(id).orElse(null);
        if (record == null || record.getState() != State.ACTIVE) {
            return false;
        }
        List<String> serving = copies.servingGroups(record);
        // A database becomes active only after its group has opened it.
        boolean isUnchanged = record.getRevision() == RecordRules.FIRST_ACTIVE_REVISION;
        return serving.stream().anyMatch(silent::contains)
                && serving.stream()
                        .allMatch(group -> (isUnchanged && silent.contains(group)) || hasLocalCopy(group, record));
    }

    private boolean hasLocalCopy(String group, DatabaseRecord record) {
        Command.Query query = keys -> {
            DatabaseCopy copy = keys.databases().find(record.getId());
            return copy != null && RecordRules.recordOf(copy).equals(record) ? Reply.OK : Reply.NIL;
        };
        return replicas.replica(group)
                .filter(replica -> Reply.OK.equals(replica.read(OpenDatabases.SYSTEM_ID, 0, query.answering())))
                .isPresent();
    }

    /** Whether a group has a database whose record has yet to be rebuilt. */
    private boolean lacksRecords() {
        return pending.keySet().stream().anyMatch(id -> records.find(id).isEmpty() && !records.isGone(id));
    }

    /** Tells the nodes that the records are complete again; see {@link CatalogFollower}. */
    private void markReconciled(Topology topology) {
        Timeline timeline = store.timeline();
        ByteString marker = timeline.encoded();
        boolean isNeeded = timeline.epoch() != 0 || store.get(RECONCILED).isPresent() || records.size() > 0;
        if (isNeeded && !isMarked(timeline)) {
            if (!haveAllReturned.test(topology)) {
                return;
            }
            store.change(batch -> batch.put(RECONCILED, marker));
        }
        isMarkerDue = false;
    }

    /** Some of the databases whose creation, change or deletion keeps failing, for the doctor. */
    public List<Finding> findings() {
        return pending.entrySet().stream()
                .filter(entry -> entry.getValue().attempts().keepsFailing()
                        && !entry.getValue().attempts().error().isEmpty())
                .limit(FINDINGS_MAX)
                .map(entry -> new Finding(
                        Finding.Severity.WARNING,
                        "database-unfinished",
                        "a change of database "
                                + records.find(entry.getKey())
                                        .map(DatabaseRecord::getName)
                                        .orElse("with id " + entry.getKey())
                                + " is not confirmed by its groups: "
                                + entry.getValue().attempts().error(),
                        "The cluster keeps trying, and finishes once that problem is fixed."))
                .toList();
    }

    @Override
    public void close() {
        isLeading = false;
        tasks.close();
    }
}
