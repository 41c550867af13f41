// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import io.meridian.chaos.check.Placement;
import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.cluster.ProcessCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Moves the workload's database between groups, places and unplaces key prefixes, and cancels some of the moves.
 *
 * <p>Every operation must finish. Under faults the cluster may abort a move, but the keys must always be where its
 * responses say.
 */
public final class DatabaseMoves implements AdminWorkload {
    /**
     * All keys of one workload command share the same longest prefix from this list. The publishers' counter is left
     * out: a script publishes in the group of its keys, and messages are ordered only within a group.
     */
    private static final List<String> PREFIXES =
            List.of("register:", "counter:", "list:", "list:1", "queue:", "lock:", "limit:", "ending:", "still:1");

    private static final int MOVES_PER_CANCEL = 4;
    private static final int CANCEL_MILLIS_MAX = 600;

    /** After a short pause the next move meets the previous one's leftovers; after a long one they have been swept. */
    private static final int PAUSE_MILLIS_MAX = 1_500;

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final ProcessCluster cluster;
    private final Operator operator;
    private final PlacementProbe placementProbe;
    // Allows one move at a time, either this class's own or a {@link MoveFault}'s. Also guards {@code random}.
    private final Semaphore moveLock = new Semaphore(1, true);
    private final Semaphore targetedMoveLock = new Semaphore(1);
    private final Random random;
    private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();
    private volatile Consumer<String> log = _ -> {};
    private volatile Placement placement;
    private volatile boolean isStopped;
    private @Nullable BackgroundTask work;

    /**
     * A possible move.
     *
     * @param prefix empty for all keys outside placed prefixes
     * @param generation the placement's generation before the move
     */
    record Move(String prefix, String source, String target, long generation) {
        String request() {
            return (prefix.isEmpty() ? "move-database?" : "place-prefix?prefix=" + prefix + "&") + "name=default&to="
                    + target;
        }
    }

    public DatabaseMoves(ProcessCluster cluster, long seed) {
        this.cluster = cluster;
        this.operator = new Operator(cluster, this::log);
        this.placementProbe = new PlacementProbe(cluster, operator);
        this.random = new Random(seed);
        this.placement = Placement.in(cluster.layout().group());
    }

    @Override
    public List<Fault> faults(List<Fault> standard) {
        List<Fault> all = new ArrayList<>(standard);
        for (MoveFault.Victim aim : MoveFault.Victim.values()) {
            Stream.of(MoveFault.Action.values()).forEach(means -> all.add(new MoveFault(this, aim, means)));
        }
        return all;
    }

    @Override
    public String name() {
        return "moves";
    }

    @Override
    public Roles roles() {
        return Roles.ofBothRegions(cluster);
    }

    @Override
    public void start(Consumer<String> output) {
        log = output;
        placementProbe.writeStaticKeys();
        work = BackgroundTask.start("operator", () -> {
            while (!isStopped) {
                withMoveLock(() -> {
                    runMove(draw(_ -> true).orElseThrow(), random.nextInt(MOVES_PER_CANCEL) == 0);
                    LockSupport.parkNanos(
                            Duration.ofMillis(random.nextInt(PAUSE_MILLIS_MAX)).toNanos());
                });
            }
        });
    }

    /** Requires that one move completed under faults, and that one more completes now. */
    @Override
    public Verdict finish() {
        isStopped = true;
        long movesUnderFaults = placement.generation();
        try {
            Objects.requireNonNull(work).await();
            long before = placement.generation();
            BackgroundTask.until(
                    TIMEOUT,
                    () -> {
                        withMoveLock(() -> runMove(draw(_ -> true).orElseThrow(), false));
                        return placement.generation() > before;
                    },
                    () -> "a move completes after all faults");
        } catch (RecoveryException broken) {
            return new Verdict.Broken(broken.getMessage() + "; before that: " + counts);
        }
        return movesUnderFaults == 0
                ? new Verdict.Broken("no move completed under faults: " + counts)
                : new Verdict.Holds("all operations finished: " + counts);
    }

    @Override
    public Map<String, Verdict> checkAtRest() {
        return Map.of("placement", placementProbe.check(placement));
    }

    PlacementProbe placementProbe() {
        return placementProbe;
    }

    /**
     * Starts a move with the group as its source or target, once the current move has finished. If no such move is
     * possible, another move prepares one. Returns empty while an earlier targeted move is running.
     *
     * @param side selects the source or the target of a move
     * @param observer runs concurrently with the move, and can poll whether it has finished
     */
    Optional<BackgroundTask> startTargetedMove(
            String group, Function<Move, String> side, MoveFault.MoveObserver observer) {
        if (!targetedMoveLock.tryAcquire()) {
            return Optional.empty();
        }
        return Optional.of(BackgroundTask.start("ambush", () -> {
            try {
                withMoveLock(() -> {
                    Predicate<Move> matches = move -> side.apply(move).equals(group);
                    if (draw(matches).isEmpty()) {
                        runMove(
                                draw(move -> move.source().equals(group)
                                                || move.target().equals(group))
                                        .orElseThrow(),
                                false);
                    }
                    draw(matches).ifPresent(move -> {
                        BackgroundTask task = BackgroundTask.start("order", () -> runMove(move, false));
                        try {
                            observer.during(move, task::isDone);
                        } finally {
                            task.await();
                        }
                    });
                });
            } finally {
                targetedMoveLock.release();
            }
        }));
    }

    private void withMoveLock(Runnable action) {
        moveLock.acquireUninterruptibly();
        try {
            action.run();
        } finally {
            moveLock.release();
        }
    }

    /** Draws a matching move: half of the time of the database, otherwise of a prefix, half of which are moved back. */
    private Optional<Move> draw(Predicate<Move> matches) {
        Placement now = placement;
        List<Move> possible = shuffled(Stream.concat(Stream.of(""), PREFIXES.stream())
                .flatMap(prefix -> cluster.layout().groups().stream()
                        .map(target -> new Move(prefix, now.groupOf(prefix), target, now.generation())))
                .filter(move -> !move.source().equals(move.target()))
                .filter(matches)
                .toList());
        Predicate<Move> preferred = random.nextBoolean()
                ? move -> move.prefix().isEmpty()
                : random.nextBoolean()
                        ? this::isMoveBack
                        : move -> !move.prefix().isEmpty();
        return Stream.concat(possible.stream().filter(preferred), possible.stream())
                .findFirst();
    }

    private boolean isMoveBack(Move move) {
        return placement.moved(move.prefix(), move.target()).groups().size()
                < placement.groups().size();
    }

    private void runMove(Move move, boolean cancels) {
        AtomicReference<Operator.@Nullable Response> cancel = new AtomicReference<>();
        Operator.Response response =
                operator.execute(move.request(), shuffled(cluster.layout().nodes()), () -> {
                    if (cancels) {
                        LockSupport.parkNanos(Duration.ofMillis(random.nextInt(CANCEL_MILLIS_MAX))
                                .toNanos());
                        cancel.set(operator.execute(
                                "cancel-move", shuffled(cluster.layout().nodes())));
                    }
                });
        Operator.Response last = response.isSuperseded() ? cancel.get() : response;
        if (last == null) {
            throw new RecoveryException(move + " was superseded, but nobody cancelled it");
        }
        // A cancellation that fails came too late: the move has completed.
        if (response.isSuperseded() ? last.isAborted() : response.isDone()) {
            count(
                    move.prefix().isEmpty()
                            ? "database moved"
                            : isMoveBack(move) ? "prefix moved back" : "prefix placed");
            placement = placement.moved(move.prefix(), move.target());
        } else {
            count(response.isSuperseded() ? "cancelled" : "aborted");
        }
        if (!last.rows().isEmpty() && !PlacementProbe.groupsIn(last).equals(placement.groups())) {
            throw new RecoveryException("%s finished with '%s', but the keys are in %s, not %s"
                    .formatted(move, last.message(), PlacementProbe.groupsIn(last), placement.groups()));
        }
    }

    /** Counts an event for the report. */
    void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    void log(String text) {
        log.accept(text);
    }

    private <T> List<T> shuffled(List<T> some) {
        List<T> copy = new ArrayList<>(some);
        Collections.shuffle(copy, random);
        return copy;
    }
}
