// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.measure;

import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.load.Result;
import io.meridian.bench.machine.Compilers;
import io.meridian.bench.machine.Machine;
import io.meridian.bench.machine.NoisyMachineException;
import io.meridian.bench.machine.QuietRule;
import io.meridian.bench.machine.Reading;
import io.meridian.bench.machine.Usage;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Measures figures and stores their samples. */
public final class Recorder {
    private static final int SLICES_MAX = 24;
    private static final int STALLED_SLICES_MAX = Plan.SLICES_MIN - 1;
    private static final double SPEEDUP_MIN = 1.02;
    /** A hypervisor steals time in bursts, which can outlast many short measurements. */
    static final int TRIES = 30;

    private static final int ROUNDS_MIN = 3;
    /** An unmeasured run before each turn, because a system is slow right after being idle. */
    private static final Duration LEAD_IN = Duration.ofMillis(500);

    private final Set<FigureKey> wanted;
    private final QuietRule quiet;
    private final PrintWriter progress;
    private final Map<FigureKey, List<Sample>> samples = new LinkedHashMap<>();
    private final Map<FigureKey, Failure> failures = new LinkedHashMap<>();
    private double disturbance;
    private boolean isDisturbed;

    /** One run of a load. */
    interface Run {
        Result run() throws IOException, InterruptedException;
    }

    /** A measurement that can be repeated. */
    public interface Measurement<T> {
        T run() throws IOException, InterruptedException;
    }

    /** The result of a measurement, and the CPU usage while it ran. */
    public record Measured<T>(T result, Usage usage) {}

    /** @param progress receives each sample as soon as it is measured */
    public Recorder(Set<FigureKey> wanted, QuietRule quiet, PrintWriter progress) {
        this.wanted = Set.copyOf(wanted);
        this.quiet = quiet;
        this.progress = progress;
    }

    public boolean wants(FigureKey key) {
        return wanted.contains(key);
    }

    /**
     * Warms up and measures one figure, if the plan requires it; a failure is recorded rather than thrown.
     *
     * @param servers the processes whose CPU time counts as server time
     */
    public void measure(FigureKey key, Collection<Long> servers, Plan plan, Trial trial) throws InterruptedException {
        if (!wants(key)) {
            return;
        }
        try {
            warmUp(trial, key.load(), servers, plan);
            add(key, sample(key.load(), servers, trial, () -> trial.measure(plan.time())));
        } catch (IOException | IllegalStateException e) {
            fail(key, e);
        }
    }

    /** Warms up the servers for a load. */
    public static void warmUp(Trial trial, Load load, Collection<Long> servers, Plan plan)
            throws IOException, InterruptedException {
        warmUp(trial, plan.slice(load), new Compilers(servers, plan.compilingMax())::wereBusy);
    }

    /**
     * Runs a load for as long as it speeds up or the JIT compiler is busy. A JVM can compile for over a minute and then
     * run twice as fast, while the rate stays flat for many slices in between.
     *
     * @param wasCompiling whether the compiler was busy during the slice that just ended
     */
    static void warmUp(Trial trial, Duration slice, BooleanSupplier wasCompiling)
            throws IOException, InterruptedException {
        double fastest = 0;
        int stalledSlices = 0;
        boolean isCompiling = false;
        for (int slices = 0; isCompiling || (stalledSlices < STALLED_SLICES_MAX && slices < SLICES_MAX); slices++) {
            trial.prepare();
            double now = trial.run(slice).perSecond();
            isCompiling = wasCompiling.getAsBoolean();
            if (now > fastest * SPEEDUP_MIN) {
                fastest = now;
                stalledSlices = 0;
            } else {
                stalledSlices++;
            }
        }
    }

    /**
     * Runs a load once, repeating it if other processes disturbed it; throws NoisyMachineException if that persists.
     *
     * @param run how to run the trial
     */
    Sample sample(Load load, Collection<Long> servers, Trial trial, Run run) throws IOException, InterruptedException {
        for (int tries = 1; ; tries++) {
            trial.prepare();
            Reading before = Machine.read(servers);
            Result result = run.run();
            Usage usage = before.until(Machine.read(servers));
            if (accepts(usage, tries)) {
                return new Sample(
                        load.figure(result),
                        OptionalDouble.of(usage.serverMicrosPerRequest(result.requests())),
                        Optional.of(usage),
                        percentiles(result),
                        trial.setting());
            }
        }
    }

    public void announceWarmUp(FigureKey key) {
        progress.printf("    %s: warming up%n", key);
        progress.flush();
    }

    /** Takes one sample of a warm load that alternates with others. */
    public Sample turn(Load load, Collection<Long> servers, Trial trial, Duration time)
            throws IOException, InterruptedException {
        trial.prepare();
        var _ = trial.run(LEAD_IN);
        return sample(load, servers, trial, () -> trial.run(time));
    }

    /** Runs a measurement until other processes do not disturb it; throws NoisyMachineException if that persists. */
    public <T> Measured<T> undisturbed(Collection<Long> servers, Measurement<T> measurement)
            throws IOException, InterruptedException {
        for (int tries = 1; ; tries++) {
            Reading before = Machine.read(servers);
            T result = measurement.run();
            Usage usage = before.until(Machine.read(servers));
            if (accepts(usage, tries)) {
                return new Measured<>(result, usage);
            }
        }
    }

    private static String percentiles(Result result) {
        return Double.isNaN(result.p50Millis())
                ? ""
                : String.format(Locale.ROOT, "p50 %.2f ms, p99 %.2f ms", result.p50Millis(), result.p99Millis());
    }

    /** Whether a measurement with this CPU usage counts; if not, it must be repeated. */
    public boolean accepts(Usage usage, int tries) {
        if (quiet.accepts(usage) || quiet.isForced()) {
            disturbance = Math.max(disturbance, usage.disturbance());
            isDisturbed |= !quiet.accepts(usage);
            return true;
        }
        if (tries == TRIES) {
            throw new NoisyMachineException(usage, quiet.coresMax());
        }
        progress.printf(Locale.ROOT, "    other processes used %.2f cores; retrying%n", usage.disturbance());
        progress.flush();
        return false;
    }

    /** Stores a sample, if the plan requires its figure. */
    public void add(FigureKey key, Sample sample) {
        if (!wants(key)) {
            return;
        }
        samples.computeIfAbsent(key, _ -> new ArrayList<>()).add(sample);
        progress.printf(
                Locale.ROOT,
                "    %s: %s%s%s%n",
                key,
                key.load().unit().text(sample.value())
                        + (sample.setting().isEmpty() ? "" : " with " + sample.setting()),
                sample.note().isEmpty() ? "" : " (" + sample.note() + ")",
                sample.usage()
                        .map(usage -> String.format(
                                Locale.ROOT,
                                "; cores: servers %.2f, load %.2f, others %.2f",
                                usage.servers(),
                                usage.load(),
                                usage.disturbance()))
                        .orElse(""));
        progress.flush();
    }

    /** Records that a figure could not be measured; samples from other rounds are kept. */
    public void fail(FigureKey key, Exception cause) {
        String message = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        for (Throwable nested = cause.getCause(); nested != null; nested = nested.getCause()) {
            message += ": " + (nested.getMessage() == null ? nested.toString() : nested.getMessage());
        }
        failures.merge(key, new Failure(1, message), (old, last) -> new Failure(old.times() + 1, last.message()));
        progress.printf("    %s: FAILED: %s%n", key, message);
        progress.flush();
    }

    /** The number of samples and failures recorded for a figure. */
    public int attempts(FigureKey key) {
        Failure failure = failures.get(key);
        return samples.getOrDefault(key, List.of()).size() + (failure == null ? 0 : failure.times());
    }

    public Map<FigureKey, Figure> figures() {
        Map<FigureKey, Figure> figures = new LinkedHashMap<>();
        samples.forEach((key, measured) -> figures.put(key, new Figure(measured)));
        return figures;
    }

    public Map<FigureKey, Failure> failures() {
        return Map.copyOf(failures);
    }

    /** The number of rounds in which every wanted figure was measured; a large load needs only one sample. */
    int completeRounds() {
        return wanted.stream()
                .filter(key -> !key.load().isLarge() || !samples.containsKey(key))
                .mapToInt(key -> samples.getOrDefault(key, List.of()).size())
                .min()
                .orElse(Integer.MAX_VALUE);
    }

    /** The peak CPU use of other processes during a measurement that counts, in cores. */
    public double disturbance() {
        return disturbance;
    }

    /** Whether {@code --force} kept a disturbed sample. */
    boolean isDisturbed() {
        return isDisturbed;
    }

    /** The warning for an invalid measurement; empty if the measurement is valid. */
    public String validity(int rounds) {
        List<String> reasons = new ArrayList<>();
        if (isDisturbed()) {
            reasons.add("other processes used the machine");
        }
        // An interleaved round has several samples of each figure, so the sample count alone is not enough.
        int failed = failures().values().stream().mapToInt(Failure::times).max().orElse(0);
        int complete = Math.min(Math.max(0, rounds - failed), completeRounds());
        if (complete < rounds) {
            reasons.add("only %d of %d rounds measured every figure".formatted(complete, rounds));
        } else if (complete < ROUNDS_MIN) {
            reasons.add("too few rounds");
        }
        return reasons.isEmpty() ? "" : "**Not valid as a measurement**: " + String.join("; ", reasons) + ". ";
    }
}
