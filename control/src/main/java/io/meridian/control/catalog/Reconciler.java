// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import com.google.protobuf.ByteString;
import io.meridian.control.common.LeaderTasks;
import io.meridian.control.doctor.Finding;
import io.meridian.engine.entry.GroupView;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Topology;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.DatabaseRecord.State;
import io.meridian.rpc.Backoff;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * On the metadata group's leader, finishes or undoes interrupted changes, and compares the records with the groups'
 * copies after each election, failover, restore and topology change. Has a thread only while it works. Thread-safe.
 */
public final class Reconciler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);

    /** Holds the last history of the metadata group in which all groups' copies were taken into account. */
    static final String RECONCILED = "catalog/reconciled";

    /** How long the node that changed a record has to finish its own work. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final Backoff BACKOFF = Backoff.exponential(Duration.ofMillis(500), Duration.ofSeconds(8));

    /** The doctor reports a database after this many failed attempts. */
    private static final int REPORTED_FAILURES = 4;

    private static final int FINDINGS_MAX = 10;

    private final Store replicas;
    private final GroupCalls groups;
    private final RecordStore store;
    private final DatabaseRecords records;
    private final GroupCopies copies;
    private final Repairs repairs;
    private final LeaderTasks tasks = new LeaderTasks();

    // By database id; at most one for each database. Empty unless this node leads.
    private final Map<Integer, Suspect> suspects = new ConcurrentHashMap<>();
    // What was true when each group was last compared. Empty unless this node leads.
    private final Map<String, Comparison> compared = new ConcurrentHashMap<>();
    private volatile boolean isLeading;
    private volatile boolean isMarkerDue;
    private volatile long nextDueNanos = System.nanoTime();

    /**
     * A database whose record and copies may disagree.
     *
     * @param holders see {@link Repairs#settle}
     * @param problem why the last attempt failed
     */
    private record Suspect(Set<String> holders, long dueNanos, int failures, String problem) {}

    private record Comparison(long topologyVersion, History ofRecords, History ofGroup) {}

    public Reconciler(Store replicas, GroupCalls groups, RecordStore store, ManagedDatabases databases) {
        this.replicas = replicas;
        this.groups = groups;
        this.store = store;
        this.records = databases.records();
        this.copies = new GroupCopies(groups);
        this.repairs = databases.repairs();
        records.onChange(ids -> {
            if (isLeading) {
                ids.forEach(id -> suspect(id, Set.of(), GRACE_NANOS));
            }
        });
    }

    private void suspect(int id, Set<String> holders, long delayNanos) {
        long dueNanos = System.nanoTime() + delayNanos;
        suspects.compute(id, (_, old) -> {
            Set<String> all = new TreeSet<>(holders);
            all.addAll(old == null ? Set.of() : old.holders());
            return new Suspect(all, dueNanos, old == null ? 0 : old.failures(), old == null ? "" : old.problem());
        });
        runBy(dueNanos);
    }

    private synchronized void runBy(long dueNanos) {
        if (dueNanos - nextDueNanos < 0) {
            nextDueNanos = dueNanos;
        }
    }

    /** Starts pending work, if this node leads. Call about once a second; does not block. */
    public void tick() {
        String metadata = groups.metadataGroup();
        Replica own = replicas.replica(metadata).orElse(null);
        isLeading = own != null && own.isLeader() && groups.hasLevel(metadata);
        if (own == null || !isLeading) {
            suspects.clear();
            compared.clear();
        } else if (isMarkerDue
                || !uncompared().isEmpty()
                || (!suspects.isEmpty() && System.nanoTime() - nextDueNanos >= 0)) {
            tasks.runWhileLeader("catalog", own, this::run);
        }
    }

    private List<String> uncompared() {
        Topology topology = groups.topology();
        return groups.views().stream()
                .map(GroupView::group)
                .filter(group -> groups.route(group)
                        // A group below the level has no copies, and one without a state may still be loading.
                        .filter(route -> groups.hasLevel(group) || !route.view().hasState())
                        .filter(route -> !new Comparison(topology.version(), store.history(), History.of(route))
                                .equals(compared.get(group)))
                        .isPresent())
                .toList();
    }

    private void run(LeaderTasks.Tenure tenure) {
        try {
            store.sync();
            Map<String, CatalogException> down = new HashMap<>();
            for (String group : uncompared()) {
                compare(group, down);
            }
            compared.keySet().removeIf(group -> !groups.exists(group));
            settleDue(tenure, down);
            if (isMarkerDue && tenure.isHeld() && uncompared().isEmpty()) {
                markReconciled();
            }
        } catch (CatalogException failed) {
            LOG.debug("the records cannot be reconciled yet: {}", failed.getMessage());
        }
    }

    /** Finds the databases about which a group disagrees with the records. */
    private void compare(String group, Map<String, CatalogException> down) {
        if (!groups.hasLevel(group)) {
            return;
        }
        long version = groups.topology().version();
        History history = store.history();
        GroupCopies.Listed listed;
        try {
            listed = copies.list(group);
        } catch (CatalogException failed) {
            down.put(group, failed);
            return;
        }
        Map<Integer, Integer> hashes = listed.databases().recordHashes();
        BitSet dropped = listed.databases().dropped();
        IntConsumer held = id -> suspect(id, Set.of(group), 0);
        hashes.forEach((id, hash) -> {
            if (records.known(id).filter(known -> known.hash() == hash).isEmpty()) {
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
        suspectMissing(group, hashes.keySet());
        compared.put(group, new Comparison(version, history, listed.history()));
        isMarkerDue = true;
    }

    /** Finds the databases that a group should have opened, or that no group has. */
    private void suspectMissing(String group, Set<Integer> open) {
        List<GroupView> views = groups.views();
        boolean reportsHomeless = group.equals(groups.metadataGroup());
        for (DatabaseRecords.Known known : records.known()) {
            int id = known.record().getId();
            if (open.contains(id) || suspects.containsKey(id)) {
                continue;
            }
            Layout layout = groups.layoutOf(known.database(), views);
            if (known.record().getState() != State.ACTIVE || (reportsHomeless && !groups.exists(layout.main()))) {
                suspect(id, Set.of(), GRACE_NANOS);
            } else if (layout.has(group)) {
                suspect(id, Set.of(), 0);
            }
        }
    }

    private void settleDue(LeaderTasks.Tenure tenure, Map<String, CatalogException> down) {
        long startNanos = System.nanoTime();
        synchronized (this) {
            nextDueNanos = startNanos + GRACE_NANOS;
        }
        for (Map.Entry<Integer, Suspect> entry : List.copyOf(suspects.entrySet())) {
            Suspect suspect = entry.getValue();
            if (suspect.dueNanos() - startNanos > 0 || !tenure.isHeld()) {
                runBy(suspect.dueNanos());
            } else {
                settle(entry.getKey(), suspect, down);
            }
        }
    }

    private void settle(int id, Suspect suspect, Map<String, CatalogException> down) {
        try {
            repairs.settle(id, suspect.holders(), down);
            // A change in the meantime has replaced the entry, and is checked on its own.
            suspects.remove(id, suspect);
        } catch (RuntimeException failed) {
            String problem = failed instanceof CatalogException known ? known.getMessage() : failed.toString();
            if (!(failed instanceof CatalogException) && !problem.equals(suspect.problem())) {
                LOG.error("database {} cannot be reconciled, and will be tried again", id, failed);
            }
            long dueNanos = System.nanoTime() + BACKOFF.delayNanos(suspect.failures(), 0);
            suspects.replace(id, suspect, new Suspect(suspect.holders(), dueNanos, suspect.failures() + 1, problem));
            runBy(dueNanos);
        }
    }

    /** Tells the nodes that the records are complete again; see {@link CatalogFollower}. */
    private void markReconciled() {
        History history = store.history();
        ByteString marker = history.encoded();
        boolean isNeeded = history.epoch() != 0 || store.get(RECONCILED).isPresent() || records.size() > 0;
        if (isNeeded && !store.get(RECONCILED).map(StoredRecord::value).equals(Optional.of(marker))) {
            store.change(batch -> batch.put(RECONCILED, marker));
        }
        isMarkerDue = false;
    }

    /** Some of the databases whose creation, change or deletion keeps failing, for the doctor. */
    public List<Finding> findings() {
        return suspects.entrySet().stream()
                .filter(entry -> entry.getValue().failures() >= REPORTED_FAILURES)
                .limit(FINDINGS_MAX)
                .map(entry -> new Finding(
                        Finding.Severity.WARNING,
                        "database-unfinished",
                        "a change of database "
                                + records.find(entry.getKey())
                                        .map(DatabaseRecord::getName)
                                        .orElse("with id " + entry.getKey())
                                + " has not reached its groups: "
                                + entry.getValue().problem(),
                        "The cluster keeps trying, and finishes once that problem is fixed."))
                .toList();
    }

    @Override
    public void close() {
        isLeading = false;
        tasks.close();
    }
}
