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
 * An operator who moves the workload's database between groups, places prefixes of its keys and takes them back, and
 * cancels some of these moves.
 *
 * <p>Each order must end. Under faults the cluster may give one up; but the keys must be where its answers say.
 */
public final class DatabaseMoves implements Changes {
    /**
     * All keys of one command of the workload have the same longest one of these. The publishers' counter is not among
     * them: a script publishes in the group of its keys, and only the messages of one group have an order.
     */
    private static final List<String> PREFIXES =
            List.of("register:", "counter:", "list:", "list:1", "queue:", "lock:", "limit:", "ending:", "still:1");

    private static final int MOVES_PER_CANCEL = 4;
    private static final int CANCEL_MILLIS_MAX = 600;

    /** After a short pause the next move finds what the last has left; after a long one that is swept away. */
    private static final int PAUSE_MILLIS_MAX = 1_500;

    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final ProcessCluster cluster;
    private final Operator operator;
    private final Holdings holdings;
    // One move at a time: this operator's own, or that of an ambush. It guards the generator too.
    private final Semaphore turn = new Semaphore(1, true);
    private final Semaphore ambush = new Semaphore(1);
    private final Random random;
    private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();
    private volatile Consumer<String> log = _ -> {};
    private volatile Placement placement;
    private volatile boolean isOver;
    private @Nullable Repair work;

    /**
     * A move that is possible.
     *
     * @param prefix empty for all keys without a placed one
     * @param generation of the placement before it
     */
    record Move(String prefix, String source, String target, long generation) {
        String order() {
            return (prefix.isEmpty() ? "move-database?" : "place-prefix?prefix=" + prefix + "&") + "name=default&to="
                    + target;
        }
    }

    public DatabaseMoves(ProcessCluster cluster, long seed) {
        this.cluster = cluster;
        this.operator = new Operator(cluster, this::say);
        this.holdings = new Holdings(cluster, operator);
        this.random = new Random(seed);
        this.placement = Placement.in(cluster.layout().group());
    }

    @Override
    public List<Fault> faults(List<Fault> usual) {
        List<Fault> all = new ArrayList<>(usual);
        for (Ambush.Aim aim : Ambush.Aim.values()) {
            Stream.of(Ambush.Means.values()).forEach(means -> all.add(new Ambush(this, aim, means)));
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
    public void start(Consumer<String> to) {
        log = to;
        holdings.fill();
        work = Repair.begin("operator", () -> {
            while (!isOver) {
                inTurn(() -> {
                    make(draw(_ -> true).orElseThrow(), random.nextInt(MOVES_PER_CANCEL) == 0);
                    LockSupport.parkNanos(
                            Duration.ofMillis(random.nextInt(PAUSE_MILLIS_MAX)).toNanos());
                });
            }
        });
    }

    /** Demands a move that was done while faults struck, and one more now. */
    @Override
    public Verdict finish() {
        isOver = true;
        long underFaults = placement.generation();
        try {
            Objects.requireNonNull(work).await();
            long before = placement.generation();
            Repair.until(
                    PATIENCE,
                    () -> {
                        inTurn(() -> make(draw(_ -> true).orElseThrow(), false));
                        return placement.generation() > before;
                    },
                    () -> "a move is done after all faults");
        } catch (NotHealed broken) {
            return new Verdict.Broken(broken.getMessage() + "; before that: " + counts);
        }
        return underFaults == 0
                ? new Verdict.Broken("no move was done while faults struck: " + counts)
                : new Verdict.Holds("every order has ended: " + counts);
    }

    @Override
    public Map<String, Verdict> checkAtRest() {
        return Map.of("placement", holdings.check(placement));
    }

    Holdings holdings() {
        return holdings;
    }

    /**
     * Begins a move of which a group is the source, or the target, as soon as the one under way has ended; first
     * another one, where the group has no keys to give, or none to take. Empty while an earlier ambush lasts.
     *
     * @param side gives the source or the target of a move
     * @param beside is begun with the move, and is told when its order has ended
     */
    Optional<Repair> ambush(String group, Function<Move, String> side, Ambush.Watch beside) {
        if (!ambush.tryAcquire()) {
            return Optional.empty();
        }
        return Optional.of(Repair.begin("ambush", () -> {
            try {
                inTurn(() -> {
                    Predicate<Move> fits = move -> side.apply(move).equals(group);
                    if (draw(fits).isEmpty()) {
                        make(
                                draw(move -> move.source().equals(group)
                                                || move.target().equals(group))
                                        .orElseThrow(),
                                false);
                    }
                    draw(fits).ifPresent(move -> {
                        Repair ordered = Repair.begin("order", () -> make(move, false));
                        try {
                            beside.during(move, ordered::isDone);
                        } finally {
                            ordered.await();
                        }
                    });
                });
            } finally {
                ambush.release();
            }
        }));
    }

    private void inTurn(Runnable action) {
        turn.acquireUninterruptibly();
        try {
            action.run();
        } finally {
            turn.release();
        }
    }

    /** One of the moves that fit: as often of the database as of a prefix, and then as often back as to anywhere. */
    private Optional<Move> draw(Predicate<Move> fits) {
        Placement now = placement;
        List<Move> possible = shuffled(Stream.concat(Stream.of(""), PREFIXES.stream())
                .flatMap(prefix -> cluster.layout().groups().stream()
                        .map(target -> new Move(prefix, now.groupOf(prefix), target, now.generation())))
                .filter(move -> !move.source().equals(move.target()))
                .filter(fits)
                .toList());
        Predicate<Move> preferred = random.nextBoolean()
                ? move -> move.prefix().isEmpty()
                : random.nextBoolean()
                        ? this::takesBack
                        : move -> !move.prefix().isEmpty();
        return Stream.concat(possible.stream().filter(preferred), possible.stream())
                .findFirst();
    }

    private boolean takesBack(Move move) {
        return placement.moved(move.prefix(), move.target()).groups().size()
                < placement.groups().size();
    }

    private void make(Move move, boolean cancels) {
        AtomicReference<Operator.@Nullable Said> cancel = new AtomicReference<>();
        Operator.Said said =
                operator.carryOut(move.order(), shuffled(cluster.layout().nodes()), () -> {
                    if (cancels) {
                        LockSupport.parkNanos(Duration.ofMillis(random.nextInt(CANCEL_MILLIS_MAX))
                                .toNanos());
                        cancel.set(operator.carryOut(
                                "cancel-move", shuffled(cluster.layout().nodes())));
                    }
                });
        Operator.Said last = said.isSuperseded() ? cancel.get() : said;
        if (last == null) {
            throw new NotHealed(move + " is superseded, and nobody has cancelled it");
        }
        // A cancellation that is given up has come too late.
        if (said.isSuperseded() ? last.isGivenUp() : said.isDone()) {
            count(move.prefix().isEmpty() ? "database moved" : takesBack(move) ? "prefix taken back" : "prefix placed");
            placement = placement.moved(move.prefix(), move.target());
        } else {
            count(said.isSuperseded() ? "cancelled" : "given up");
        }
        if (!last.rows().isEmpty() && !Holdings.groupsIn(last).equals(placement.groups())) {
            throw new NotHealed("%s has ended with '%s', and the keys are in %s, not %s"
                    .formatted(move, last.message(), Holdings.groupsIn(last), placement.groups()));
        }
    }

    /** Counts something for the report. */
    void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    void say(String text) {
        log.accept(text);
    }

    private <T> List<T> shuffled(List<T> some) {
        List<T> copy = new ArrayList<>(some);
        Collections.shuffle(copy, random);
        return copy;
    }
}
