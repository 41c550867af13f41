// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.fuzz;

import io.meridian.engine.Bytes;
import io.meridian.engine.testing.Allocated;
import io.meridian.engine.testing.differential.Draw;
import io.meridian.engine.testing.differential.Families;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;

/**
 * A program that stretches the targets' seeds, and prints the inputs whose work grows faster than their length without
 * reaching a limit. It needs the {@link StepAgent}.
 *
 * <p>Work is the counted steps plus the allocated bytes, which also show the work of the classes that count no steps.
 */
final class Growth {
    static final String FAULT = "FAULT ";

    /** The length that is added to each input. It is doubled further only while the work is suspect. */
    private static final int BYTES = 16 << 10;

    private static final int BYTES_MAX = 1 << 20;

    private static final int SEEDS_PER_PICK = 4;
    private static final int GENERATED_BYTES_MAX = 200;

    /** Less work than this, beyond that of the seed, is harmless however it has grown. */
    private static final long HARMLESS_WORK = 10_000_000;

    /** About a second. Work that grows too fast must end in a refusal before it reaches this. */
    private static final long WORK_MAX = 1_000_000_000;

    private Growth() {}

    /** The arguments are the random seed, the rounds, and the targets. Each round stretches a quarter of the seeds. */
    public static void main(String[] arguments) {
        Random random = new Random(Long.parseLong(arguments[0]));
        int rounds = Integer.parseInt(arguments[1]);
        checkCounting();
        for (String name : List.of(arguments).subList(2, arguments.length)) {
            try (CommandTarget target = new CommandTarget(Corpus.named(name))) {
                List<byte[]> seeds = new ArrayList<>(target.seeds());
                if (name.equals("keys")) {
                    seeds.addAll(generated(Math.ceilDiv(rounds, SEEDS_PER_PICK), random));
                }
                for (byte[] seed : seeds) {
                    int picks = (rounds + random.nextInt(SEEDS_PER_PICK)) / SEEDS_PER_PICK;
                    if (picks > 0) {
                        check(target, Commands.of(seed), stretchesOf(seed, picks, random));
                    }
                }
                for (String line : Corpus.named(name).section("stretches")) {
                    Stretch found = Stretch.of(line);
                    check(target, found.times(1), List.of(found));
                }
            }
        }
    }

    /** The JDK's lower-casing is quadratic in two ways, one for each kind of count. */
    private static void checkCounting() {
        for (Bytes letter : Stretch.QUADRATIC_IN_THE_JDK) {
            IntToLongFunction work = count -> workOf(() -> {
                var _ = letter.toString().repeat(count).toLowerCase(Locale.ROOT);
            });
            var _ = work.applyAsLong(2);
            if (!isSuspect(work.applyAsLong(250), work.applyAsLong(500), work.applyAsLong(1000))) {
                throw new AssertionError("the work of lower-casing " + letter + " is not counted");
            }
        }
    }

    /** Commands of the differential tests, which cover the options of all families. */
    private static List<byte[]> generated(int each, Random random) {
        Draw draw = new Draw(random.nextLong());
        return Stream.concat(Families.ALL.stream(), Families.NEWER.stream())
                .flatMap(family -> Stream.generate(() -> family.next(draw)).limit(each))
                .filter(line -> line.size() > 2 && Oracle.commandOf(line).isPresent())
                .map(line -> new Commands(List.of(line)).toInput())
                .filter(input -> input.length < GENERATED_BYTES_MAX)
                .toList();
    }

    private static List<Stretch> stretchesOf(byte[] seed, int each, Random random) {
        List<Stretch> stretches = new ArrayList<>();
        for (int i = 0; i < each; i++) {
            for (Bytes letter : Stretch.QUADRATIC_IN_THE_JDK) {
                Stretch.inAWord(seed, letter, random).ifPresent(stretches::add);
            }
            stretches.add(Stretch.random(seed, random));
            stretches.add(Stretch.random(seed, random));
        }
        return stretches.stream().distinct().toList();
    }

    private static void check(CommandTarget target, Commands seed, List<Stretch> stretches) {
        // The first run loads classes.
        var _ = workOf(target, seed);
        long harmless = workOf(target, seed) + HARMLESS_WORK;
        for (Stretch stretch : stretches) {
            try {
                faultOf(target, stretch, harmless)
                        .ifPresent(fault -> System.out.println(FAULT + stretch + ": " + fault));
                if (!stretch.isText()) {
                    // Only long inputs reach the encodings of large values.
                    var _ = target.run(stretch.times(BYTES / stretch.bytesEach()), true);
                }
            } catch (RuntimeException | AssertionError | VirtualMachineError fault) {
                List<StackTraceElement> stack = List.of(fault.getStackTrace());
                System.out.println(
                        FAULT + stretch + ": " + fault + " at " + stack.subList(0, Math.min(8, stack.size())));
            }
        }
    }

    /** Syntax is also tried at short lengths, because a limit refuses most long inputs at once. */
    private static Optional<String> faultOf(CommandTarget target, Stretch stretch, long harmless) {
        int most = BYTES / stretch.bytesEach();
        for (int start : stretch.isText() ? List.of(most) : List.of(24, 96, most)) {
            long whole = workOf(target, stretch.times(start));
            if (whole <= harmless) {
                continue;
            }
            long quarter = workOf(target, stretch.times(start / 4));
            long half = workOf(target, stretch.times(start / 2));
            for (int count = start; isSuspect(quarter, half, whole); count *= 2) {
                if (whole > WORK_MAX || count * stretch.bytesEach() > BYTES_MAX) {
                    return Optional.of("%d, %d and %d repetitions take %,d, %,d and %,d units of work"
                            .formatted(count / 4, count / 2, count, quarter, half, whole));
                }
                quarter = half;
                half = whole;
                whole = workOf(target, stretch.times(2 * count));
            }
        }
        return Optional.empty();
    }

    /** A doubling adds twice as much as the one before if the work is linear, and four times if it is quadratic. */
    private static boolean isSuspect(long quarter, long half, long whole) {
        return whole > half && whole - half > 3 * (half - quarter);
    }

    private static long workOf(CommandTarget target, Commands commands) {
        return workOf(() -> {
            var _ = target.run(commands, false);
        });
    }

    private static long workOf(Runnable action) {
        long[] steps = new long[1];
        long allocated = Allocated.during(() -> steps[0] = Steps.during(WORK_MAX, action));
        return steps[0] + allocated;
    }
}
