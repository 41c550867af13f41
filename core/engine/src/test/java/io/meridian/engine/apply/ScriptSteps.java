// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.testing.Batches;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/**
 * Prints the time per counted script step for each function and operator, each in its own loop. This is a program, not
 * a test, because times differ between machines.
 *
 * <p>An operation that takes over ten times as long as the plain loop, which is printed first, is undercharged: a
 * script full of it stalls its group that much longer. An argument selects the loops that contain it: {@code java -cp
 * core/engine/target/classes:core/lua/target/classes:core/engine/target/test-classes
 * io.meridian.engine.apply.ScriptSteps [filter]}.
 */
public final class ScriptSteps {
    private static final long MIN_NANOS = 10_000_000;
    private static final int ROUNDS = 4;

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final Entries ENTRIES = new Entries();
    private static final GroupState STATE = GroupState.initialized(AllCommands.TABLE, 42, 1);
    private static long sequence;

    private ScriptSteps() {}

    public static void main(String[] args) throws IOException {
        List<String> loops = loops(args.length == 0 ? "" : args[0]);
        // Warm-up: compiles the interpreter for all kinds of work, as on a server.
        loops.forEach(ScriptSteps::measured);
        double plain = measured(loops.getFirst()).nanosOfStep();
        System.out.println("times a plain loop  ns a step  steps a pass  loop");
        for (String loop : loops) {
            Run run = measured(loop);
            double nanos = run.nanosOfStep();
            System.out.printf(
                    "%18.1f %10.1f %13.1f  %s%n", nanos / plain, nanos, (double) run.steps / run.iterations, loop);
        }
    }

    /** The plain loop, and all loops that match the filter. */
    private static List<String> loops(String filter) throws IOException {
        try (InputStream file = Objects.requireNonNull(ScriptSteps.class.getResourceAsStream("/script-steps.txt"))) {
            List<String> all = new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .toList();
            return all.stream()
                    .filter(loop -> loop.equals(all.getFirst()) || loop.contains(filter))
                    .toList();
        }
    }

    private record Run(int iterations, long nanos, long steps, boolean hasEnded) {
        double nanosOfStep() {
            return (double) nanos / steps;
        }
    }

    /** The best time for many iterations of a loop, excluding its setup. */
    private static Run measured(String loop) {
        Run before = run(loop, 0);
        Run best = run(loop, 1);
        Run more = best;
        while (more.nanos < MIN_NANOS && !more.hasEnded) {
            best = more;
            more = run(loop, more.iterations * 4);
        }
        best = more.hasEnded ? best : more;
        for (int round = 1; round < ROUNDS; round++) {
            Run again = run(loop, best.iterations);
            best = again.nanos < best.nanos ? again : best;
        }
        return new Run(best.iterations, best.nanos - before.nanos, best.steps - before.steps, best.hasEnded);
    }

    private static Run run(String loop, int iterations) {
        int bar = loop.indexOf(" | ");
        String script = loop.substring(0, Math.max(bar, 0)) + " for n = 1, " + iterations + " do "
                + loop.substring(bar < 0 ? 0 : bar + 3) + " end";
        CommandBatch batch = new CommandBatch(Entries.ORIGIN, ++sequence);
        Batches.write(batch, 0, 0, Args.of("EVAL", script, "0"));
        Bytes entry = ENTRIES.entry(1, batch);
        // Thread CPU time, because other processes may be using the machine.
        long start = THREADS.getCurrentThreadCpuTime();
        Reply reply = Entries.apply(STATE, entry).getFirst();
        long nanos = THREADS.getCurrentThreadCpuTime() - start;
        return new Run(iterations, nanos, STATE.keys().scriptWork().steps(), reply instanceof Reply.Failure);
    }
}
