// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.stage;

import io.meridian.bench.application.Application;
import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.bench.compare.measure.ApplicationTrial;
import io.meridian.bench.compare.measure.BenchmarkTrial;
import io.meridian.bench.compare.measure.Fastest;
import io.meridian.bench.compare.measure.LabelledTrial;
import io.meridian.bench.compare.measure.Recorder;
import io.meridian.bench.compare.measure.Trial;
import io.meridian.bench.compare.plan.Build;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.workload.Load;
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
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Creates the trials for one Meridian region; all load goes to the leader's node. */
final class RegionTrials {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private interface Factory {
        Trial on(MeridianRegion.Node leader, Path folder, Plan plan);
    }

    /** The trial factories, in the order in which the loads run. */
    private static final Map<Load, Factory> FACTORIES = factories();

    private final MeridianRegion.Node leader;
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
        this.servers = region.pids();
        this.folder = folder;
        this.plan = plan;
        RespLoad.fill(leader.target(), Workload.CLIENTS, Workload.KEYS, Workload.VALUE_BYTES);
    }

    private static Map<Load, Factory> factories() {
        Map<Load, Factory> factories = new EnumMap<>(Load.class);
        for (Load load : Load.values()) {
            load.request()
                    .ifPresent(request -> factories.put(
                            load,
                            (leader, _, plan) -> new Fastest(BenchmarkTrial.candidates(
                                    request.at(leader.target()), request, plan, load.isOverTls()))));
            load.application()
                    .ifPresent(application -> factories.put(load, (leader, _, _) -> replay(application, leader)));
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

    /** All loads that run on a region with this setup, in order. */
    static List<Load> loads(ServerSetup setup) {
        return FACTORIES.keySet().stream().filter(load -> load.setup() == setup).toList();
    }

    /** Starts a region for the plan's loads with this setup; leaves no process running on failure. */
    static MeridianRegion startRegion(Plan plan, Build build, ServerSetup setup, Path folder)
            throws IOException, InterruptedException {
        MeridianRegion region = MeridianRegion.start(
                build.launcher(),
                folder,
                plan.javaOpts(),
                setup.disk().prepare(folder),
                setup.settings(),
                setup == ServerSetup.DEFAULT && plan.needsCertificates());
        try {
            setup.disk().verify(folder, region.leader().target(), region.pids());
            return region;
        } catch (IOException | InterruptedException | RuntimeException e) {
            region.close();
            throw e;
        }
    }

    /** Returns the trial for a load. Before the first data type load, warms up the code that those loads share. */
    Trial of(Load load) throws IOException, InterruptedException {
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

    private static Trial replay(Application application, MeridianRegion.Node leader) {
        Target loaded = application.framing() == Framing.HTTP ? Target.open(leader.restPort()) : leader.target();
        return new ApplicationTrial(application, leader.target(), loaded);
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
