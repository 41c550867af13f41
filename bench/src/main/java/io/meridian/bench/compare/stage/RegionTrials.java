// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.stage;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.bench.compare.measure.BenchmarkTrial;
import io.meridian.bench.compare.measure.Fastest;
import io.meridian.bench.compare.measure.LabelledTrial;
import io.meridian.bench.compare.measure.Recorder;
import io.meridian.bench.compare.measure.Replay;
import io.meridian.bench.compare.measure.Trial;
import io.meridian.bench.compare.plan.Build;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.workload.Clients;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.compare.workload.Peer;
import io.meridian.bench.compare.workload.ServerSetup;
import io.meridian.bench.compare.workload.Workload;
import io.meridian.bench.load.BlockedPop;
import io.meridian.bench.load.Framing;
import io.meridian.bench.load.Payloads;
import io.meridian.bench.load.RespLoad;
import io.meridian.bench.load.RespLoad.KeyOrder;
import io.meridian.bench.load.RespLoad.Verb;
import io.meridian.bench.load.Result;
import io.meridian.bench.load.SequentialWriter;
import io.meridian.bench.load.StopCondition;
import io.meridian.bench.load.Wrk;
import io.meridian.bench.system.MeridianRegion;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Creates the trials for one Meridian region. */
final class RegionTrials {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The reads over REST stay {@code eventual}, like the loads that they are compared with. */
    private static final String REGION_LEVEL =
            "databases.default.consistency.resp: region\ndatabases.default.consistency.rest: eventual\n";

    private interface Factory {
        Trial on(MeridianRegion.Node leader, Path folder, Plan plan);
    }

    /** The trial factories of the loads that are not replayed; those go to the leader. */
    private static final Map<Load, Factory> FACTORIES = factories();

    private final MeridianRegion.Node leader;
    private final List<MeridianRegion.Node> voters;
    private final Map<Load, Replay> replays = new EnumMap<>(Load.class);
    private final List<Long> servers;
    private final Path folder;
    private final Plan plan;
    private boolean isWarm;

    /**
     * Writes the keys that the loads need.
     *
     * @param folder for the load generators' files
     */
    RegionTrials(MeridianRegion region, Path folder, Plan plan) throws IOException, InterruptedException {
        this.leader = region.leader();
        this.voters = region.voters();
        this.servers = region.pids();
        this.folder = folder;
        this.plan = plan;
        RespLoad.fill(leader.target(), Workload.CLIENTS, Workload.KEYS, Workload.VALUE_BYTES);
    }

    private static Map<Load, Factory> factories() {
        Map<Load, Factory> factories = new EnumMap<>(Load.class);
        for (Load load : Load.values()) {
            load.request()
                    .filter(_ -> !load.isReplayed())
                    .ifPresent(request -> factories.put(
                            load,
                            (leader, _, plan) -> new Fastest(BenchmarkTrial.candidates(
                                    request.at(leader.target()), request, plan, load.isOverTls()))));
        }
        factories.put(Load.SET_PIPELINED_OWN, (leader, _, _) -> pipeline(leader, List.of(Verb.SET)));
        factories.put(Load.MIXED_PIPELINED, (leader, _, _) -> pipeline(leader, List.of(Verb.SET, Verb.GET)));
        factories.put(Load.SET_ALONE, (leader, _, _) -> time -> singleClient(leader.target(), time));
        factories.put(Load.BLPOP, (leader, _, _) -> time -> BlockedPop.run(leader.target(), StopCondition.after(time)));
        factories.put(Load.REST_GET, rest(Wrk.Form.SINGLE));
        factories.put(Load.REST_GET_PIPELINED, rest(Wrk.Form.PIPELINE));
        factories.put(Load.REST_GET_TEN, rest(Wrk.Form.PIPELINE_OF_TEN));
        factories.put(Load.GRAPHQL, rest(Wrk.Form.GRAPHQL));
        factories.put(Load.GRAPHQL_LITERALS, rest(Wrk.Form.GRAPHQL_LITERALS));
        factories.put(Load.REST_GET_TLS, rest(Wrk.Form.TLS));
        return factories;
    }

    /** All figures of a build that are measured on a region with this setup, in order. */
    static List<FigureKey> figures(ServerSetup setup, Peer build) {
        return Stream.of(Load.values())
                .filter(load -> load.setup() == setup && (load.isReplayed() || FACTORIES.containsKey(load)))
                .flatMap(load -> load.isReplayed()
                        ? Stream.of(Clients.values()).map(load.of(build)::with)
                        : Stream.of(load.of(build)))
                .toList();
    }

    /** Starts a region for the plan's loads with this setup; leaves no process running on failure. */
    static MeridianRegion startRegion(Plan plan, Build build, ServerSetup setup, Path folder)
            throws IOException, InterruptedException {
        MeridianRegion region = MeridianRegion.start(
                build.launcher(),
                folder,
                plan.javaOpts(),
                setup.disk().prepare(folder),
                setup.settings() + (hasRegionLevel(build, folder) ? REGION_LEVEL : ""),
                setup == ServerSetup.DEFAULT && plan.needsCertificates());
        try {
            setup.disk().verify(folder, region.leader().target(), region.pids());
            return region;
        } catch (IOException | InterruptedException | RuntimeException e) {
            region.close();
            throw e;
        }
    }

    /** Whether a build accepts the level {@code region}; an earlier one that does not keeps its own defaults. */
    private static boolean hasRegionLevel(Build build, Path folder) throws IOException {
        if (build.peer() != Peer.EARLIER) {
            return true;
        }
        Path file = Files.createDirectories(folder).resolve("region-level.yaml");
        Files.writeString(file, """
            cluster: bench
            node: only
            data: %s
            regions.home.nodes.only: "127.0.0.1:7000"
            databases.default.home: home
            databases.default.users.default.token: token-of-the-benchmark
            """.formatted(folder) + REGION_LEVEL);
        List<String> check = List.of(build.launcher().toString(), "server", "--dry-run", "--config", file.toString());
        return Program.run(check, Map.of()).status() == 0;
    }

    /** Returns the trial for one of the {@link #figures}. */
    Trial of(Load load, Clients clients) throws IOException, InterruptedException {
        return load.isReplayed() ? replay(load, clients) : of(load);
    }

    /** Before the first data type load, warms up the code that those loads share. */
    private Trial of(Load load) throws IOException, InterruptedException {
        if (load.isDataTypeCommand() && !isWarm) {
            isWarm = true;
            Recorder.warmUp(of(Load.SET_PIPELINED), Load.SET_PIPELINED, servers, plan);
            Recorder.warmUp(of(Load.GET_PIPELINED), Load.GET_PIPELINED, servers, plan);
        }
        Factory factory = FACTORIES.get(load);
        if (factory == null) {
            throw new IllegalArgumentException(load.title() + " is not supported on a region");
        }
        return factory.on(leader, folder, plan);
    }

    private Trial replay(Load load, Clients clients) {
        Replay replay = replays.computeIfAbsent(load, _ -> new Replay(load, leader.target(), client -> client));
        return replay.at(voters.stream()
                .filter(node -> clients == Clients.ALL_NODES || node.equals(leader) == (clients == Clients.LEADER))
                .map(node -> replay.framing() == Framing.HTTP
                        ? Target.open(node.restPort())
                        : load.request()
                                .map(request -> request.at(node.target()))
                                .orElse(node.target()))
                .toList());
    }

    private static Trial pipeline(MeridianRegion.Node leader, List<Verb> verbs) {
        RespLoad.Shape shape = new RespLoad.Shape(
                verbs, Workload.CLIENTS, Workload.PIPELINE, Workload.VALUE_BYTES, Workload.KEYS, KeyOrder.RANDOM);
        return time -> RespLoad.run(leader.target(), shape, StopCondition.after(time));
    }

    private static Result singleClient(Target target, Duration time) throws IOException {
        String value = Payloads.value(Workload.VALUE_BYTES);
        try (RespClient client = RespClient.open(target, TIMEOUT)) {
            return SequentialWriter.run(
                    key -> client.call("SET", Payloads.key(key), value), Workload.KEYS, StopCondition.after(time));
        }
    }

    private static Factory rest(Wrk.Form form) {
        return (leader, folder, plan) -> new Fastest(plan.threads().stream()
                .map(threads -> {
                    Wrk.Shape shape = new Wrk.Shape(form, Workload.CLIENTS, Workload.KEYS, threads);
                    return new LabelledTrial(
                            LabelledTrial.threads(threads),
                            time -> Wrk.run(leader.restPort(), leader.target().token(), shape, time, folder));
                })
                .toList());
    }
}
