// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.rehearsal;

import io.meridian.chaos.check.Verdict;
import io.meridian.testkit.Await;
import io.meridian.testkit.Ports;
import io.meridian.testkit.Program;
import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the programs on an installed cluster, operates it meanwhile, and at last restores it from its backup. */
public final class Rehearsal {
    /** The least time for which a fault lasts: twice the target for pauses, so that a miss shows. */
    private static final Duration STATE_DURATION = Duration.ofSeconds(10);

    private static final int ACKS_PER_WAIT = 10;

    private static final Duration LOAD_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL_PAUSE = Duration.ofMillis(250);
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(10);
    private static final Duration SOAK_FAULT_INTERVAL = Duration.ofMinutes(1);
    /** Longer than a restore and its checks, and shorter than the 24 minutes of a PHP session. */
    private static final Duration EXPIRY_HORIZON = Duration.ofMinutes(15);

    /** The last step, which follows the programs' work. */
    private static final String RESTORE = "restore";

    /** What happens to the cluster while the programs work, in this order. */
    private enum Step {
        KILL_LEADER,
        CUT_LEADER,
        CUT_FOLLOWER,
        ROLLING_RESTART,
        FOURTH_NODE;

        String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * What to run.
     *
     * @param archive the release archive; if empty, this source tree's distribution is packed
     * @param only names of programs and steps; of a kind that has no name here, all run
     * @param scale the share of the full amount of data
     * @param soak how long the programs continue after the faults; zero for no soak test
     */
    public record Settings(Optional<Path> archive, List<String> only, double scale, Duration soak, long seed) {
        private List<String> chosen(Collection<String> all) {
            List<String> named = all.stream().filter(only::contains).toList();
            return named.isEmpty() ? List.copyOf(all) : named;
        }
    }

    /** The verdicts, and a table of the pauses. */
    public record Result(Map<String, Verdict> verdicts, String pauses) {}

    private final Settings settings;
    private final Path folder;
    private final Consumer<String> log;
    private final InstalledCluster cluster;
    private final Random random;
    private final List<Application> programs = new ArrayList<>();
    private final Map<String, Verdict> verdicts = new LinkedHashMap<>();
    private final Pauses pauses = new Pauses();

    private Rehearsal(Settings settings, Path folder, Consumer<String> log, InstalledCluster cluster) {
        this.settings = settings;
        this.folder = folder;
        this.log = log;
        this.cluster = cluster;
        this.random = new Random(settings.seed());
    }

    /** The names of all programs and steps. */
    public static List<String> names() throws IOException {
        return Stream.concat(Application.scripts().keySet().stream(), labels().stream())
                .toList();
    }

    private static List<String> labels() {
        return Stream.concat(Stream.of(Step.values()).map(Step::label), Stream.of(RESTORE))
                .toList();
    }

    /** Leaves the logs in the folder. The data stays there only if a check has failed. */
    public static Result run(Settings settings, Path folder, Consumer<String> log)
            throws IOException, InterruptedException {
        SortedMap<String, Path> scripts = Application.scripts();
        scripts.keySet().retainAll(settings.chosen(scripts.keySet()));
        int firstPort = Ports.first(scripts.size());
        Path archive = settings.archive().isPresent() ? settings.archive().get().toAbsolutePath() : pack(folder);
        InstalledCluster cluster = new InstalledCluster(
                archive, folder, "127.0.0.1:%d-%d".formatted(firstPort, firstPort + scripts.size() - 1));
        if (settings.archive().isEmpty()) {
            Files.delete(archive);
        }
        Rehearsal rehearsal = new Rehearsal(settings, folder, log, cluster);
        try (cluster) {
            rehearsal.perform(scripts, firstPort);
        } catch (IOException | RuntimeException | AssertionError failed) {
            // The verdicts and pauses so far help to find the cause.
            rehearsal.verdicts.put("the run", new Verdict.Broken(failed.toString()));
        }
        rehearsal.verdicts.put("logs", Verdict.of(cluster.loggedErrors(), "no node has logged an error"));
        if (rehearsal.verdicts.values().stream().noneMatch(Verdict::isBroken)) {
            cluster.deleteBulk();
        }
        return new Result(rehearsal.verdicts, rehearsal.pauses.table());
    }

    private static Path pack(Path folder) throws IOException {
        Program.runIn(folder, SourceTree.ROOT.resolve("build/pack").toString(), "release.tar.gz");
        return folder.resolve("release.tar.gz");
    }

    private void perform(SortedMap<String, Path> scripts, int firstPort) throws IOException, InterruptedException {
        log.accept("starting three nodes and HAProxy");
        cluster.start();
        try (Balancer balancer = cluster.startBalancer()) {
            startPrograms(scripts, firstPort);
            awaitProgress();
            endStep("healthy");
            List<String> steps = settings.chosen(labels());
            for (Step step : Step.values()) {
                if (steps.contains(step.label())) {
                    operate(step, balancer);
                    endStep(step.label());
                }
            }
            if (settings.soak().isPositive()) {
                soak();
            }
            finishPrograms();
            if (steps.contains(RESTORE)) {
                restore();
            }
            cluster.requireAlive();
        } finally {
            for (Application program : programs) {
                program.close();
            }
        }
    }

    private void startPrograms(SortedMap<String, Path> scripts, int firstPort) throws IOException {
        Files.createFile(folder.resolve("crashes"));
        Map<String, Map<String, String>> databases = Parallel.map(scripts.keySet(), cluster::createDatabase);
        log.accept("starting " + String.join(", ", scripts.keySet()));
        for (Map.Entry<String, Path> script : scripts.entrySet()) {
            String name = script.getKey();
            Map<String, String> environment = new HashMap<>(Objects.requireNonNull(databases.get(name)));
            environment.putAll(Map.of(
                    "SSL_CERT_FILE",
                    cluster.authority().toString(),
                    "NODE_EXTRA_CA_CERTS",
                    cluster.authority().toString(),
                    "RESP_PORTS",
                    ports("RESP"),
                    "ADMIN_PORTS",
                    ports("ADMIN"),
                    "MERIDIAN",
                    cluster.launcher().toString(),
                    "NODE_CONFIG",
                    cluster.firstConfig().toString()));
            environment.putAll(Map.of(
                    "PORT", Integer.toString(firstPort + programs.size()),
                    "SCALE", Double.toString(settings.scale()),
                    "SEED", Integer.toString(random.nextInt(1_000_000)),
                    "STOP_FILE", folder.resolve("stop").toString(),
                    "CRASHES", folder.resolve("crashes").toString(),
                    "LEDGER", folder.resolve(name + ".ledger").toString()));
            programs.add(new Application(name, script.getValue(), environment, folder));
        }
        awaitProgress(1, LOAD_TIMEOUT);
        endStep("loading");
    }

    private String ports(String listener) {
        return InstalledCluster.FIRST_NODES.stream()
                .map(node -> Integer.toString(cluster.address(node, listener).port()))
                .collect(Collectors.joining(","));
    }

    private void operate(Step step, Balancer balancer) throws IOException, InterruptedException {
        switch (step) {
            case KILL_LEADER -> killLeader();
            case CUT_LEADER -> cutOff(cluster.leader());
            case CUT_FOLLOWER -> {
                List<String> followers = new ArrayList<>(cluster.running());
                followers.remove(cluster.leader());
                cutOff(anyOf(followers));
            }
            case ROLLING_RESTART -> {
                for (String node : cluster.running()) {
                    cluster.awaitMayRestart(node);
                    log.accept("restarting " + node);
                    cluster.stop(node);
                    cluster.start(List.of(node));
                }
            }
            case FOURTH_NODE -> {
                log.accept("adding " + InstalledCluster.JOINING_NODE);
                cluster.join();
                balancer.add(InstalledCluster.JOINING_NODE, InstalledCluster.FIRST_NODES.getLast());
                cluster.awaitRebalancing().lines().forEach(line -> log.accept("    " + line));
            }
        }
        cluster.running().forEach(cluster::awaitMayRestart);
        awaitProgress();
    }

    private void killLeader() throws IOException, InterruptedException {
        String leader = cluster.leader();
        log.accept("killing the leader " + leader);
        Instant start = Instant.now();
        cluster.kill(leader);
        awaitProgress();
        recordCrash(start);
        log.accept("starting " + leader);
        cluster.start(List.of(leader));
    }

    private void cutOff(String node) throws IOException, InterruptedException {
        log.accept("cutting off " + node);
        Instant start = Instant.now();
        cluster.cutOff(node);
        awaitProgress();
        log.accept("reconnecting " + node);
        cluster.reconnect(node);
        cluster.awaitReady(node);
        recordCrash(start);
    }

    private String anyOf(List<String> nodes) {
        return nodes.get(random.nextInt(nodes.size()));
    }

    private void recordCrash(Instant start) throws IOException {
        Files.writeString(
                folder.resolve("crashes"),
                start.toEpochMilli() + " " + Instant.now().toEpochMilli() + "\n",
                StandardOpenOption.APPEND);
    }

    /** Its only fault is a cut, because a restart would hide a leak. */
    private void soak() throws IOException, InterruptedException {
        log.accept("soaking for " + settings.soak().toSeconds() + " s");
        Resources resources = new Resources(cluster, folder.resolve("resources.csv"));
        Instant end = Instant.now().plus(settings.soak());
        Instant nextFault = Instant.now().plus(SOAK_FAULT_INTERVAL);
        while (Instant.now().isBefore(end)) {
            requireAlive();
            resources.sample();
            if (Instant.now().isAfter(nextFault)) {
                cutOff(anyOf(cluster.running()));
                endStep("soaking");
                nextFault = Instant.now().plus(SOAK_FAULT_INTERVAL);
            }
            Thread.sleep(SAMPLE_INTERVAL);
        }
        verdicts.putAll(resources.judge());
        awaitProgress();
        endStep("soaking");
    }

    private void finishPrograms() throws IOException, InterruptedException {
        log.accept("stopping the programs");
        Files.createFile(folder.resolve("stop"));
        for (Application program : programs) {
            program.awaitExit();
        }
        check("");
    }

    private void check(String prefix) throws IOException {
        log.accept("checking");
        cluster.stopRebalancing();
        Parallel.map(programs, Application::check)
                .forEach((program, verdict) -> verdicts.put(prefix + program.name(), verdict));
        long equal = cluster.runAdmin("verify")
                .lines()
                .filter(line -> line.contains(" equal "))
                .count();
        verdicts.put(
                prefix + "replicas",
                equal >= InstalledCluster.FIRST_NODES.size()
                        ? new Verdict.Holds(equal + " are equal to the others of their group")
                        : new Verdict.Broken("only " + equal + " were compared"));
    }

    private void restore() throws IOException {
        log.accept("reading all keys, and making a backup");
        Instant horizon = Instant.now().plus(EXPIRY_HORIZON);
        Map<Application, Contents> before = contents(horizon);
        var _ = cluster.runAdmin("backup");
        log.accept("restoring it into a new cluster");
        cluster.restore();
        log.accept("reading all keys");
        Map<Application, Contents> after = contents(horizon);
        List<String> differences = before.keySet().stream()
                .filter(program -> !Objects.equals(before.get(program), after.get(program)))
                .map(program -> program.name() + " had " + before.get(program) + ", and has " + after.get(program))
                .toList();
        long keys = before.values().stream().mapToLong(Contents::keys).sum();
        verdicts.put("restored keys", Verdict.of(differences, keys + " have the same values and expiry times"));
        check("restored ");
    }

    private Map<Application, Contents> contents(Instant horizon) throws IOException {
        return Parallel.map(programs, program -> {
            URI url = URI.create(Objects.requireNonNull(program.environment().get("REDIS_URL")));
            return Contents.read(url, cluster.admin().tls(), horizon);
        });
    }

    /** Lets the programs work in the cluster's present state, and requires that they all can. */
    private void awaitProgress() throws InterruptedException {
        Thread.sleep(STATE_DURATION);
        awaitProgress(ACKS_PER_WAIT, PROGRESS_TIMEOUT);
    }

    private void awaitProgress(int acks, Duration timeout) {
        programs.forEach(program -> program.progress().mark());
        List<Application> waiting = new ArrayList<>(programs);
        if (!Await.holdsWithin(timeout, POLL_PAUSE, () -> {
            requireAlive();
            waiting.removeIf(program -> program.progress().hasAdvanced(acks));
            return waiting.isEmpty();
        })) {
            endStep("stalled");
            throw new IllegalStateException("these programs have made too little progress in %d s: %s"
                    .formatted(
                            timeout.toSeconds(),
                            waiting.stream().map(Application::name).toList()));
        }
    }

    private void requireAlive() {
        cluster.requireAlive();
        programs.forEach(Application::requireAlive);
    }

    private void endStep(String step) {
        log.accept("end of the step " + step);
        for (Application program : programs) {
            Progress progress = program.progress();
            progress.takePauseMillis().forEach((role, millis) -> pauses.add(program.name() + " " + role, step, millis));
            progress.takeErrors()
                    .forEach((error, count) ->
                            log.accept("    %s saw %d of: %.200s".formatted(program.name(), count, error)));
        }
    }
}
