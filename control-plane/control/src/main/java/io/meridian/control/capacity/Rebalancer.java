// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.capacity;

import io.meridian.control.common.Attempts;
import io.meridian.control.common.LeaderTasks;
import io.meridian.control.common.RetryPolicy;
import io.meridian.control.common.SharedRun;
import io.meridian.control.controller.AutomaticChanges;
import io.meridian.control.controller.MetadataLoader;
import io.meridian.control.controller.OnDemandGroups;
import io.meridian.control.operation.Operation;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.engine.Bytes;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.metadata.pin.Pins;
import io.meridian.proto.CapacitySummary;
import io.meridian.proto.Change;
import io.meridian.router.Router;
import io.meridian.store.Store;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Surveys the cluster from the metadata group's leader, and starts the first step of each plan. It stores no plan, so a
 * new leader simply continues. Thread-safe.
 */
public final class Rebalancer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Rebalancer.class);

    /** The pause after a step, in which old keys are deleted, and operators' and owners' changes get their turn. */
    private static final Duration PAUSE = Duration.ofMillis(1_500);

    /**
     * What a step has moved, or failed to move, rests for this many intervals, and twice as long after each further
     * one.
     */
    private static final int REST_INTERVALS = 6;

    private static final int REST_INTERVALS_MAX = 360;
    private static final int RESTING_MAX = 4_096;
    private static final int PREVIEW_STEPS_MAX = 100;

    private final MetadataLoader loader;
    private final Store store;
    private final Router router;
    private final OnDemandGroups groups;
    private final Capacities capacities;
    private final CapacitySettings settings;
    private final NodeClock clock;
    private final AutomaticChanges changes;
    private final LeaderTasks tasks;
    private final RetryPolicy rests;
    private final SharedRun<Preview> preview = new SharedRun<>(this::computePreview);
    private final LongAdder steps = new LongAdder();
    private volatile long dueNanos;
    // The change that the last step began, until it has ended.
    private volatile @Nullable Change started;

    // The rest belongs to the task.
    private final SequencedMap<String, Attempts> resting = new LinkedHashMap<>();
    private String failure = "";

    /**
     * The plan as if the rebalancer were on.
     *
     * @param inProgress the change that must end first
     * @param failure why the last step failed
     * @param pinned names the databases, groups and nodes that it leaves alone
     */
    public record Preview(
            boolean isOn,
            RebalancePlan plan,
            Optional<String> inProgress,
            Optional<String> failure,
            List<String> pinned) {}

    public Rebalancer(
            MetadataLoader loader,
            Store store,
            Router router,
            OnDemandGroups groups,
            Capacities capacities,
            CapacitySettings settings) {
        this.loader = loader;
        this.store = store;
        this.router = router;
        this.groups = groups;
        this.capacities = capacities;
        this.settings = settings;
        this.clock = router.clock();
        this.changes = new AutomaticChanges(loader, router);
        this.tasks = new LeaderTasks(clock);
        this.rests = RetryPolicy.exponential(
                settings.interval().multipliedBy(REST_INTERVALS),
                settings.interval().multipliedBy(REST_INTERVALS_MAX));
        this.dueNanos = clock.nanos() + settings.interval().toNanos();
        LoadMeter meter = new LoadMeter(store, router, settings.interval());
        loader.reportLoadWith(summary -> {
            capacities.receive(summary);
            return meter.measure();
        });
    }

    /** Call about once a second; does not block. */
    public void tick() {
        Topology now = loader.topology();
        if ((clock.nanos() - dueNanos >= 0 || (started != null && !now.isChanging())) && groups.hasLevel4()) {
            store.replica(now.metadataGroup().id().toString())
                    .ifPresent(replica -> tasks.runWhileLeader("rebalancer", replica, _ -> run()));
        }
    }

    private void run() throws InterruptedException {
        dueNanos = clock.nanos() + settings.interval().toNanos();
        Change last = started;
        if (last != null && !loader.topology().isChanging()) {
            started = null;
            Change ended = loader.topology().record().getChange();
            report(ended.getDescription(), ended.getSince() == last.getSince() ? ended.getFailure() : "");
            clock.sleep(PAUSE); // lets others go first
        }
        ClusterLoad load = survey(capacities.summary());
        capacities.record(load, failure);
        Topology now = load.topology();
        boolean isIdle = !now.isChanging() && now.move().isEmpty();
        if (now.isRebalancing() && (isIdle || AutomaticChanges.isMovingReplicas(now))) {
            RebalancePlan plan = Planner.plan(load, settings, step -> isIdle && hasRested(step), 1);
            // Only a node that the change waits for is a reason to supersede it.
            if (!plan.steps().isEmpty()
                    && (isIdle
                            || now.record().getChange().getAwaitedList().stream()
                                    .anyMatch(node ->
                                            load.of(new NodeId(node)).down().isPositive()))) {
                start(plan.steps().getFirst(), now);
            }
        }
    }

    private ClusterLoad survey(CapacitySummary last) {
        return new SurveyReader(loader.survey(last), router, settings).read(capacities::downTimeOf);
    }

    private boolean hasRested(Step step) {
        return step.subjects().stream().map(resting::get).allMatch(rest -> rest == null || rest.isDue());
    }

    private void start(Step step, Topology planned) throws InterruptedException {
        for (String subject : step.subjects()) {
            resting.computeIfAbsent(subject, _ -> new Attempts(rests, clock)).fail("");
            if (resting.size() > RESTING_MAX) {
                resting.pollFirstEntry();
            }
        }
        try {
            switch (step) {
                case Step.FitReplicas _ -> changes.fitReplicas(planned, settings.leaders());
                case Step.MoveReplica move -> changes.moveReplica(planned, move.group(), move.from(), move.to());
                case Step.MoveDatabase move -> moveDatabase(move, planned);
            }
            LOG.info("the rebalancer begins to {}, because {}", step.description(), step.reason());
            steps.increment();
            started = loader.topology().record().getChange();
        } catch (RefusedException | TimeoutException refused) {
            report(step.description(), String.valueOf(refused.getMessage()));
        }
    }

    private void moveDatabase(Step.MoveDatabase move, Topology planned)
            throws RefusedException, TimeoutException, InterruptedException {
        Database database =
                router.catalog().find(move.id()).orElseThrow(() -> new RefusedException("it has been deleted"));
        Group source = planned.group(move.source());
        Step.NewGroup added = move.added().orElse(null);
        GroupId target =
                added == null ? move.target() : groups.addLike(planned, source, added.voters(), added.learners());
        changes.move(
                database,
                Bytes.EMPTY,
                source,
                target,
                now -> added == null
                        ? now.version() == planned.version()
                        : now.record().getChange().equals(planned.record().getChange())
                                && now.record()
                                        .getRebalancing()
                                        .equals(planned.record().getRebalancing()));
    }

    /** @param problem empty if the step has succeeded */
    private void report(String step, String problem) {
        String text = problem.isEmpty() ? "" : "could not " + step + ": " + problem;
        if (!text.isEmpty() && !text.equals(failure)) {
            LOG.warn("the rebalancer {}", text);
        }
        failure = text;
    }

    /** Surveys the cluster from this node. Blocks for a few seconds at most; concurrent callers share one survey. */
    public Preview preview() {
        return preview.get();
    }

    private Preview computePreview() {
        ClusterLoad load = survey(CapacitySummary.getDefaultInstance());
        Topology now = load.topology();
        Pins pins = new Pins(now);
        pins.turn(true);
        Stream<String> databases = Stream.concat(
                        pins.databases().stream()
                                .flatMap(id -> router.catalog().find(id).stream())
                                .map(Database::name),
                        settings.placedDatabases().stream().sorted())
                .distinct();
        return new Preview(
                now.isRebalancing(),
                groups.hasLevel4()
                        ? Planner.plan(load.with(pins.topology()), settings, _ -> true, PREVIEW_STEPS_MAX)
                        : new RebalancePlan(List.of(), true, Optional.of(RebalanceOperation.NEEDS_LEVEL_4), List.of()),
                Optional.of(now.record().getChange())
                        .filter(Change::getIsUnderWay)
                        .map(Change::getDescription),
                Optional.of(capacities.summary().getFailure()).filter(text -> !text.isEmpty()),
                Stream.of(
                                databases.map(name -> "database " + name),
                                pins.groups().stream().map(id -> "group " + id),
                                pins.nodes().stream().map(id -> "node " + id))
                        .flatMap(names -> names)
                        .toList());
    }

    /** How many steps this node has started. */
    public long steps() {
        return steps.sum();
    }

    public void addTo(OperationRegistry operations) {
        operations.add(
                "rebalance",
                Operation.Role.ADMIN,
                new RebalanceOperation(this, loader, changes, groups, router.catalog())::run);
    }

    @Override
    public void close() {
        tasks.close();
    }
}
