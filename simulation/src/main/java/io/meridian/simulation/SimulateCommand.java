// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation;

import io.meridian.simulation.campaign.Campaign;
import io.meridian.simulation.campaign.Failure;
import io.meridian.simulation.campaign.Mutant;
import io.meridian.simulation.campaign.MutantHunt;
import io.meridian.simulation.campaign.ReachReport;
import io.meridian.simulation.campaign.Worker;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.disk.Disks;
import io.meridian.simulation.patch.UnknownJdkException;
import io.meridian.simulation.plan.Plan;
import io.meridian.simulation.plan.RandomPlans;
import io.meridian.simulation.scenario.Report;
import io.meridian.simulation.step.Steps;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code meridian simulate}. */
@Command(
        name = "meridian simulate",
        description =
                "Runs whole clusters in virtual time, with random operations and faults, and checks their invariants.",
        sortOptions = false,
        footer = {
            "",
            "Exits with 1 if an invariant is violated, with 3 if a campaign has missed a mutant or its reach,"
                    + " and with 2 if it cannot run."
        })
public final class SimulateCommand implements Callable<Integer> {
    private static final int VIOLATED = 1;
    private static final int MISSED = 3;

    @Spec
    private CommandSpec spec = CommandSpec.create(); // replaced by picocli

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Runs the plan of this seed, or begins a campaign with it.")
    private @Nullable Long seed;

    @Option(
            names = "--plan",
            paramLabel = "FILE",
            description = "Runs a saved plan; with --seed, on another schedule; in a campaign, on many.")
    private @Nullable Path planFile;

    @Option(names = "--minutes", paramLabel = "N", description = "Runs a campaign for this long.")
    private @Nullable Double minutes;

    @Option(names = "--scenarios", paramLabel = "N", description = "Runs a campaign of this many scenarios.")
    private @Nullable Integer scenarios;

    @Option(
            names = "--workers",
            paramLabel = "N",
            description = "How many JVMs a campaign uses (default: one per core).")
    private int workers = Runtime.getRuntime().availableProcessors();

    @Option(
            names = "--failures",
            paramLabel = "N",
            description = "Ends a campaign after this many failures (default: ${DEFAULT-VALUE}).")
    private int failuresMax = 1;

    @Option(
            names = "--shrink",
            negatable = true,
            description = "Whether to shrink a plan that fails (default: only a campaign's first).")
    private @Nullable Boolean shrinks;

    @Option(
            names = "--mutant",
            paramLabel = "NAME",
            description = "Puts an old bug from simulation/mutants back, or several, separated by commas.")
    private @Nullable String mutant;

    @Option(
            names = "--detect",
            paramLabel = "NAME",
            description = "With --scenarios: finds the first one that detects each of these mutants, separated by"
                    + " commas, or each of 'all'.")
    private @Nullable String hunted;

    @Option(
            names = "--reach",
            description =
                    "Measures which branches a campaign takes, and requires the shares in simulation/reach.properties.")
    private boolean measuresReach;

    @Option(
            names = "--out",
            paramLabel = "FOLDER",
            description = "Where to keep plans and timelines (default: ${DEFAULT-VALUE}).")
    private Path out = root().resolve("simulation/target/runs");

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    boolean showsHelp;

    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return new CommandLine(new SimulateCommand()).setExecutionExceptionHandler((failed, line, _) -> {
            if (!(failed instanceof IOException
                    || failed instanceof IllegalArgumentException
                    || failed instanceof UnknownJdkException)) {
                throw failed;
            }
            line.getErr().println("meridian simulate: " + failed.getMessage());
            return CommandLine.ExitCode.USAGE;
        });
    }

    private static Path root() {
        return Path.of(System.getProperty("meridian.root", ""));
    }

    private void print(String text) {
        spec.commandLine().getOut().println(text);
        spec.commandLine().getOut().flush();
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        boolean isCampaign = minutes != null || scenarios != null;
        if (!isCampaign && planFile == null && seed == null) {
            throw new ParameterException(
                    spec.commandLine(),
                    "give --seed or --plan for one scenario, or --minutes or --scenarios for a campaign");
        }
        if (workers < 1
                || failuresMax < 1
                || (scenarios != null && scenarios < 1)
                || (minutes != null && !(minutes > 0))) {
            throw new ParameterException(
                    spec.commandLine(), "--minutes, --scenarios, --workers and --failures must be positive");
        }
        if ((hunted != null && (scenarios == null || minutes != null || mutant != null))
                || (measuresReach && (!isCampaign || hunted != null || mutant != null))) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--detect needs --scenarios, --reach needs a campaign, and both exclude each other, and --mutant");
        }
        Worker.Build build = Worker.Build.current(root().resolve("simulation/target/jdk"));
        if (hunted != null) {
            return hunt(mutantsNamed(hunted), Objects.requireNonNull(scenarios), build.optimized());
        }
        return isCampaign ? runCampaign(build.optimized()) : runOne(plan(), build);
    }

    private Plan plan() {
        if (planFile == null) {
            return RandomPlans.of(Objects.requireNonNull(seed));
        }
        try {
            Plan saved = Plan.parse(Files.readString(planFile));
            return seed == null ? saved : saved.withSeed(seed);
        } catch (IOException | IllegalArgumentException unusable) {
            String reason = unusable instanceof NoSuchFileException ? "there is no such file" : unusable.getMessage();
            throw new IllegalArgumentException("cannot use the plan " + planFile + ": " + reason, unusable);
        }
    }

    private static List<Mutant> mutantsNamed(String names) throws IOException {
        Path folder = root().resolve("simulation/mutants");
        List<String> known = Mutant.namesIn(folder);
        List<Mutant> chosen = new ArrayList<>();
        for (String name : names.equals("all") ? known : List.of(names.split(",", -1))) {
            if (!known.contains(name)) {
                throw new IllegalArgumentException("there is no mutant '" + name + "': expected one of " + known);
            }
            chosen.add(Mutant.read(folder, name));
        }
        return chosen;
    }

    private Map<String, Path> mutatedClasses(Worker.Build build) throws IOException {
        return mutant == null
                ? Map.of()
                : mutantsNamed(mutant).stream()
                        .reduce(Mutant::and)
                        .orElseThrow()
                        .compile(
                                build,
                                root(),
                                root().resolve("simulation/target/mutants").resolve(mutant));
    }

    private int runOne(Plan plan, Worker.Build build) throws IOException {
        Map<String, Path> classes = mutatedClasses(build);
        print("running a plan of " + plan.steps().size() + " steps, with seed " + plan.seed());
        try (Worker worker = new Worker(build).mutate(classes)) {
            Report report = worker.run(plan, true);
            print(String.format(
                    Locale.ROOT,
                    "%.1f simulated seconds, %d thread switches, %d acknowledged writes, hash %016x",
                    report.simulatedSeconds(),
                    report.steps(),
                    report.acknowledgedWrites(),
                    report.hash()));
            report.timeline().stream()
                    .filter(line -> line.endsWith(Steps.MISSED))
                    .forEach(this::print);
            if (!report.hasPassed()) {
                explain(new Failure(plan, report), Boolean.TRUE.equals(shrinks), worker);
                return VIOLATED;
            }
            Path folder = Files.createDirectories(folderOf(plan));
            Files.writeString(folder.resolve("plan.json"), plan.text());
            Files.write(folder.resolve("timeline.txt"), report.timeline());
            print("passed; the pairs that overlapped: " + (report.overlaps().isEmpty() ? "none" : report.overlaps())
                    + "\nThe plan and the timeline are in " + folder);
            return CommandLine.ExitCode.OK;
        }
    }

    private LongFunction<Plan> plans() {
        return planFile == null ? RandomPlans::of : plan()::withSeed;
    }

    private long firstSeed() {
        return seed != null ? seed : ThreadLocalRandom.current().nextLong(1_000_000_000_000L);
    }

    private int hunt(List<Mutant> mutants, int count, Worker.Build build) throws IOException, InterruptedException {
        long first = firstSeed();
        List<Plan> plans =
                LongStream.range(first, first + count).mapToObj(plans()).toList();
        print("looking for " + mutants.size() + " mutants from seed " + first + "; each detection is saved in " + out);
        MutantHunt hunt = new MutantHunt(
                mutants,
                build,
                root(),
                root().resolve("simulation/target/hunt-"
                        + ProcessHandle.current().pid()),
                this::print);
        List<Worker> pool =
                Stream.generate(() -> new Worker(build)).limit(workers).toList();
        try {
            Map<String, MutantHunt.Detection> found = hunt.run(plans, pool, this::save);
            for (Mutant each : mutants) {
                print("%-28s %s"
                        .formatted(
                                each.name(),
                                Optional.ofNullable(found.get(each.name()))
                                        .map(detection -> "scenario " + detection.scenario() + ", "
                                                + detection.failure().report().violated())
                                        .orElse("survives")));
            }
            print(found.size() + " of " + mutants.size() + " mutants were detected within " + count + " scenarios");
            return !hunt.failures().isEmpty()
                    ? VIOLATED
                    : found.size() < mutants.size() ? MISSED : CommandLine.ExitCode.OK;
        } finally {
            pool.forEach(Worker::close);
        }
    }

    private int runCampaign(Worker.Build plain) throws IOException, InterruptedException {
        LongFunction<Plan> plans = plans();
        Map<String, Path> classes = mutatedClasses(plain);
        long first = firstSeed();
        Path reach = out.resolve("reach-" + first);
        if (measuresReach) {
            Disks.delete(reach);
        }
        Worker.Build build = measuresReach ? plain.measuringReach(Files.createDirectories(reach)) : plain;
        print("running a campaign from seed " + first + " on " + workers + " workers; each failure is saved at once in "
                + out);
        Campaign campaign = new Campaign(
                new Campaign.Settings(
                        first,
                        scenarios != null ? scenarios : Integer.MAX_VALUE,
                        minutes != null ? Duration.ofMillis((long) (minutes * 60_000)) : Duration.ofDays(365),
                        failuresMax,
                        plans),
                this::print,
                this::save);
        List<Worker> pool = Stream.generate(() -> new Worker(build).mutate(classes))
                .limit(workers)
                .toList();
        try {
            List<Failure> failures = campaign.run(pool);
            if (planFile == null) {
                print("scenarios in which both were in effect at once:\n"
                        + campaign.coverage().table());
            }
            for (Failure failure : failures) {
                explain(failure, shrinks != null ? shrinks : failure.equals(failures.getFirst()), pool.getFirst());
            }
            int reached =
                    measuresReach ? judge(new ReachReport(reach, build.classPath()), reach) : CommandLine.ExitCode.OK;
            if (failures.isEmpty()) {
                print("no invariant was violated" + (planFile == null ? "; " + campaign.coverage() : ""));
            }
            return failures.isEmpty() ? reached : VIOLATED;
        } finally {
            pool.forEach(Worker::close);
        }
    }

    private int judge(ReachReport report, Path folder) throws IOException {
        report.percentages()
                .forEach((module, percent) ->
                        print(String.format(Locale.ROOT, "%s: %.1f %% of the branches", module, percent)));
        print("the others are listed in " + Files.write(folder.resolve("missed.txt"), report.missedBranches()));
        List<String> shortfalls = report.shortfalls(root().resolve("simulation/reach.properties"));
        shortfalls.forEach(this::print);
        return shortfalls.isEmpty() ? CommandLine.ExitCode.OK : MISSED;
    }

    /** Saves a failure at once, because the campaign or the shrinking may be interrupted. */
    private String save(Failure failure) {
        return save(Objects.requireNonNullElse(mutant, ""), failure);
    }

    private String save(String mutants, Failure failure) {
        try {
            return failure.save(folderOf(mutants, failure.plan()), replayOptions(mutants));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static String replayOptions(String mutants) {
        return mutants.isEmpty() ? "" : " --mutant " + mutants;
    }

    private void explain(Failure failure, boolean shrink, Worker worker) throws IOException {
        Path folder = folderOf(failure.plan());
        String explanation = save(failure);
        if (shrink && failure.report().violated() != Invariant.SIMULATOR) {
            print("shrinking the plan in " + folder);
            explanation = failure.shrink(worker, this::print)
                    .save(folder.resolve("shrunk"), replayOptions(Objects.requireNonNullElse(mutant, "")));
        }
        print("\n" + explanation);
    }

    private Path folderOf(Plan plan) {
        return folderOf(Objects.requireNonNullElse(mutant, ""), plan);
    }

    private Path folderOf(String mutants, Plan plan) {
        return out.resolve((mutants.isEmpty() ? "" : mutants + "-") + plan.seed());
    }
}
