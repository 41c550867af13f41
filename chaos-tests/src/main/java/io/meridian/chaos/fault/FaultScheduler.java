// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import io.meridian.chaos.cluster.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Injects faults, several at a time, and heals them.
 *
 * <p>The seed decides which faults are injected and when; the cluster decides which node has which role. First every
 * fault is injected once: a leader kill, then the multi-step faults, then the rest in seeded order, deferring any that
 * is not possible yet. After that, faults are drawn at random. The remaining voters can always elect a leader; learners
 * do not count.
 */
public final class FaultScheduler {
    private static final long RECHECK_NANOS = Duration.ofMillis(200).toNanos();

    /** How much longer than planned a run waits for the awaited faults. */
    private static final Duration OVERTIME = Duration.ofMinutes(4);

    private final Cluster cluster;
    private final Roles roles;
    private final Settings settings;
    private final Random random;
    private final Consumer<String> log;
    private final List<Fault> recurring;
    private final Queue<Undo> undos = new PriorityQueue<>(Comparator.comparingLong(Undo::atNanos));
    private final List<Injection> injected = Collections.synchronizedList(new ArrayList<>());
    private final List<String> recoveryFailures = Collections.synchronizedList(new ArrayList<>());
    /** The faults of the first pass that have not been injected yet. */
    private final List<Fault> required;

    private boolean isWaiting;
    // Seeds the next fault's victim and duration. The number of draws depends on the cluster's state, so using the
    // schedule's generator would shift all later draws.
    private long contextSeed;

    /**
     * The seed and rate of the schedule.
     *
     * @param gapMin the minimum time between two faults
     * @param gapMax the maximum time between two faults
     */
    public record Settings(long seed, Duration gapMin, Duration gapMax) {
        public static Settings standard(long seed) {
            return new Settings(seed, Duration.ofSeconds(1), Duration.ofSeconds(4));
        }
    }

    private record Undo(long atNanos, ActiveFault activeFault) {}

    public FaultScheduler(Cluster cluster, Roles roles, List<Fault> faults, Settings settings, Consumer<String> log) {
        this.cluster = cluster;
        this.roles = roles;
        this.recurring = faults.stream().filter(fault -> !fault.isOnce()).toList();
        this.settings = settings;
        this.random = new Random(settings.seed());
        this.log = log;
        this.required = new ArrayList<>(faults);
        Collections.shuffle(required, random);
        required.sort(Comparator.comparing((Fault fault) -> !fault.name().equals(FaultTable.FIRST.name()))
                .thenComparing(fault -> !fault.isOnce()));
    }

    /** Injects faults for the duration or until the latch opens, then heals everything. Blocks. */
    public void run(Duration duration, CountDownLatch stop) throws InterruptedException {
        run(duration, List.of(), stop);
    }

    /** Also continues, for a few minutes at most, until each awaited fault has been injected once. */
    public void run(Duration duration, List<Fault> awaited, CountDownLatch stop) throws InterruptedException {
        long planned = System.nanoTime() + duration.toNanos();
        long next = System.nanoTime() + gap().toNanos();
        try {
            while (true) {
                long deadline = planned + (Collections.disjoint(required, awaited) ? 0 : OVERTIME.toNanos());
                if (System.nanoTime() >= deadline) {
                    return;
                }
                Undo undo = undos.peek();
                long wake = Math.min(Math.min(next, deadline), undo == null ? deadline : undo.atNanos());
                if (stop.await(Math.max(0, wake - System.nanoTime()), TimeUnit.NANOSECONDS)) {
                    return;
                }
                healDue(System.nanoTime());
                if (System.nanoTime() >= next) {
                    Duration pause = injectNext();
                    next = System.nanoTime() + pause.toNanos();
                }
            }
        } finally {
            healAll();
        }
    }

    /** The faults injected so far, in order. */
    public List<Injection> injected() {
        return List.copyOf(injected);
    }

    /** Describes each fault from which the cluster did not recover. */
    public List<String> recoveryFailures() {
        return List.copyOf(recoveryFailures);
    }

    /** Injects the next fault, and returns the delay until the one after it. */
    private Duration injectNext() {
        FaultContext context = new FaultContext(
                cluster, roles.query(), undos.stream().map(Undo::activeFault).toList(), new Random(contextSeed));
        if (required.isEmpty()) {
            if (recurring.isEmpty()) {
                return gap();
            }
            Fault drawn = recurring.get(random.nextInt(recurring.size()));
            if (!tryInject(drawn, context)) {
                log.accept("skipping %s: no node can be spared now".formatted(drawn.name()));
            }
            return gap();
        }
        for (Fault each : required) {
            if (tryInject(each, context)) {
                required.remove(each);
                isWaiting = false;
                return gap();
            }
        }
        if (!isWaiting) {
            log.accept("waiting until a node can be spared for %s"
                    .formatted(required.stream().map(Fault::name).toList()));
            isWaiting = true;
        }
        // Otherwise a fault that draws its target would retry the same one forever.
        contextSeed = new Random(contextSeed).nextLong();
        return settings.gapMin().dividedBy(4);
    }

    private boolean tryInject(Fault fault, FaultContext context) {
        return fault.inject(context)
                .map(activeFault -> {
                    log.accept("%s: %s for %d ms"
                            .formatted(
                                    fault.name(),
                                    activeFault.victims(),
                                    activeFault.duration().toMillis()));
                    injected.add(new Injection(
                            fault.name(),
                            activeFault.victims(),
                            fault.isOutage() ? activeFault.duration() : Duration.ZERO));
                    return undos.add(
                            new Undo(System.nanoTime() + activeFault.duration().toNanos(), activeFault));
                })
                .orElse(false);
    }

    private void healDue(long now) {
        for (Undo undo = undos.peek(); undo != null && undo.atNanos() <= now; undo = undos.peek()) {
            undos.remove();
            if (undo.activeFault().isReady().getAsBoolean()) {
                heal(undo.activeFault());
            } else {
                undos.add(new Undo(now + RECHECK_NANOS, undo.activeFault()));
            }
        }
    }

    /** Waits for recoveries last: they cannot finish while their node is partitioned or its peers are down. */
    private void healAll() {
        List<ActiveFault> recovering = new ArrayList<>();
        for (Undo undo = undos.poll(); undo != null; undo = undos.poll()) {
            if (undo.activeFault().isReady().getAsBoolean()) {
                heal(undo.activeFault());
            } else {
                recovering.add(undo.activeFault());
            }
        }
        if (!recovering.isEmpty()) {
            log.accept("waiting for the recovery of "
                    + recovering.stream().map(ActiveFault::victims).toList());
        }
        recovering.forEach(this::heal);
    }

    private void heal(ActiveFault activeFault) {
        try {
            activeFault.heal().run();
            log.accept("healed: " + activeFault.victims());
        } catch (RecoveryException broken) {
            log.accept("NOT healed: " + broken.getMessage());
            recoveryFailures.add(broken.getMessage());
        }
    }

    /** Draws the delay until the next fault, and the seed for that fault's own draws. */
    private Duration gap() {
        contextSeed = random.nextLong();
        return Duration.ofMillis(
                random.nextLong(settings.gapMin().toMillis(), settings.gapMax().toMillis() + 1));
    }
}
