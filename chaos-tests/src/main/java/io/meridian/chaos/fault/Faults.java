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
 * Lets faults strike, several at a time, and heals them again.
 *
 * <p>The seed decides when faults strike, and which; the cluster decides which node has a role. First each fault
 * strikes once: the death of a leader, then those that take many steps, then the others in an order by the seed; but a
 * possible fault goes before one that is not possible yet. After that they are drawn at random. The voters that are
 * left can always elect a leader; learners are not counted.
 */
public final class Faults {
    private static final long LOOK_AGAIN_NANOS = Duration.ofMillis(200).toNanos();

    /** For how much longer than planned a run waits for faults that must strike. */
    private static final Duration OVERTIME = Duration.ofMinutes(4);

    private final Cluster cluster;
    private final Roles roles;
    private final Settings settings;
    private final Random random;
    private final Consumer<String> log;
    private final List<Fault> repeatable;
    private final Queue<Undo> undos = new PriorityQueue<>(Comparator.comparingLong(Undo::atNanos));
    private final List<Struck> struck = Collections.synchronizedList(new ArrayList<>());
    private final List<String> notHealed = Collections.synchronizedList(new ArrayList<>());
    /** The faults of the first round that are still to strike. */
    private final List<Fault> required;

    private boolean isWaiting;
    // For the victim and the length of the next strike. How much a fault draws depends on the cluster's state: from
    // the schedule's own generator, that would shift all later draws.
    private long sceneSeed;

    /**
     * The pace of the faults, and their seed.
     *
     * @param gapMin shortest time between two faults
     * @param gapMax longest time between two faults
     */
    public record Settings(long seed, Duration gapMin, Duration gapMax) {
        public static Settings usual(long seed) {
            return new Settings(seed, Duration.ofSeconds(1), Duration.ofSeconds(4));
        }
    }

    private record Undo(long atNanos, Harm harm) {}

    /** Takes the faults; none has struck yet. */
    public Faults(Cluster cluster, Roles roles, List<Fault> faults, Settings settings, Consumer<String> log) {
        this.cluster = cluster;
        this.roles = roles;
        this.repeatable = faults.stream().filter(fault -> !fault.isOnce()).toList();
        this.settings = settings;
        this.random = new Random(settings.seed());
        this.log = log;
        this.required = new ArrayList<>(faults);
        Collections.shuffle(required, random);
        required.sort(Comparator.comparing((Fault fault) -> !fault.name().equals(FaultTable.FIRST.name()))
                .thenComparing(fault -> !fault.isOnce()));
    }

    /** Lets faults strike for the duration, or until the latch is open; then heals everything. Blocks. */
    public void run(Duration duration, CountDownLatch stop) throws InterruptedException {
        run(duration, List.of(), stop);
    }

    /** The same, and goes on until each of the awaited faults has struck once, for some minutes at most. */
    public void run(Duration duration, List<Fault> awaited, CountDownLatch stop) throws InterruptedException {
        long planned = System.nanoTime() + duration.toNanos();
        long next = System.nanoTime() + gap().toNanos();
        try {
            while (true) {
                long end = planned + (Collections.disjoint(required, awaited) ? 0 : OVERTIME.toNanos());
                if (System.nanoTime() >= end) {
                    return;
                }
                Undo undo = undos.peek();
                long wake = Math.min(Math.min(next, end), undo == null ? end : undo.atNanos());
                if (stop.await(Math.max(0, wake - System.nanoTime()), TimeUnit.NANOSECONDS)) {
                    return;
                }
                healDue(System.nanoTime());
                if (System.nanoTime() >= next) {
                    Duration pause = strike();
                    next = System.nanoTime() + pause.toNanos();
                }
            }
        } finally {
            healAll();
        }
    }

    /** The faults that have struck so far, in order. */
    public List<Struck> struck() {
        return List.copyOf(struck);
    }

    /** The failures of the cluster, or of its operator, to make something whole again. */
    public List<String> notHealed() {
        return List.copyOf(notHealed);
    }

    /** Lets the fault that is due strike; gives the time until the next. */
    private Duration strike() {
        Scene scene =
                new Scene(cluster, roles.look(), undos.stream().map(Undo::harm).toList(), new Random(sceneSeed));
        if (required.isEmpty()) {
            if (repeatable.isEmpty()) {
                return gap();
            }
            Fault drawn = repeatable.get(random.nextInt(repeatable.size()));
            if (!strikes(drawn, scene)) {
                log.accept("no %s: nobody can be spared now".formatted(drawn.name()));
            }
            return gap();
        }
        for (Fault each : required) {
            if (strikes(each, scene)) {
                required.remove(each);
                isWaiting = false;
                return gap();
            }
        }
        if (!isWaiting) {
            log.accept("waiting until one can be spared for %s"
                    .formatted(required.stream().map(Fault::name).toList()));
            isWaiting = true;
        }
        // Else a fault that draws its target would ask for the same one again and again.
        sceneSeed = new Random(sceneSeed).nextLong();
        return settings.gapMin().dividedBy(4);
    }

    private boolean strikes(Fault fault, Scene scene) {
        return fault.strike(scene)
                .map(harm -> {
                    log.accept("%s: %s for %d ms"
                            .formatted(
                                    fault.name(), harm.whom(), harm.duration().toMillis()));
                    struck.add(new Struck(fault.name(), harm.whom()));
                    return undos.add(
                            new Undo(System.nanoTime() + harm.duration().toNanos(), harm));
                })
                .orElse(false);
    }

    private void healDue(long now) {
        for (Undo undo = undos.peek(); undo != null && undo.atNanos() <= now; undo = undos.peek()) {
            undos.remove();
            if (undo.harm().isReady().getAsBoolean()) {
                heal(undo.harm());
            } else {
                undos.add(new Undo(now + LOOK_AGAIN_NANOS, undo.harm()));
            }
        }
    }

    /** Waits for repairs last: none can end while its node is cut off, or while those that it needs are gone. */
    private void healAll() {
        List<Harm> underRepair = new ArrayList<>();
        for (Undo undo = undos.poll(); undo != null; undo = undos.poll()) {
            if (undo.harm().isReady().getAsBoolean()) {
                heal(undo.harm());
            } else {
                underRepair.add(undo.harm());
            }
        }
        if (!underRepair.isEmpty()) {
            log.accept("waiting for the repair of "
                    + underRepair.stream().map(Harm::whom).toList());
        }
        underRepair.forEach(this::heal);
    }

    private void heal(Harm harm) {
        try {
            harm.heal().run();
            log.accept("healed: " + harm.whom());
        } catch (NotHealed broken) {
            log.accept("NOT healed: " + broken.getMessage());
            notHealed.add(broken.getMessage());
        }
    }

    /** Draws the time until the next strike, and the seed of its scene. */
    private Duration gap() {
        sceneSeed = random.nextLong();
        return Duration.ofMillis(
                random.nextLong(settings.gapMin().toMillis(), settings.gapMax().toMillis() + 1));
    }
}
