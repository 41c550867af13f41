// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.edge;

import io.meridian.bench.client.Target;
import io.meridian.bench.geo.SimulatedWan;
import io.meridian.bench.load.RespLoad;
import io.meridian.bench.load.RespLoad.KeyOrder;
import io.meridian.bench.load.RespLoad.Verb;
import io.meridian.bench.load.StopCondition;
import io.meridian.bench.machine.Machine;
import io.meridian.bench.system.EdgeServer;
import io.meridian.bench.system.MeridianRegion;
import io.meridian.bench.table.Results;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Starts three voters, and a replica and an edge in a distant region, and runs the selected trials. */
record Stages(Setup setup, MeridianRegion region, EdgeServer edge, Results results) {
    private static final int MEBIBYTE = 1 << 20;
    private static final int LARGE_VALUE_BYTES = 4096;
    private static final int CONNECTIONS = 50;

    static void run(Setup setup, Set<Part> parts, Results results) throws IOException, InterruptedException {
        results.announce("starting three voters, a replica and an edge");
        try (SimulatedWan wan = new SimulatedWan();
                MeridianRegion region = MeridianRegion.startWithLearner(
                        SimulatedWan.SECOND,
                        wan,
                        setup.workspace().launcher(),
                        setup.workspace().folder(),
                        setup.workspace().javaOpts());
                EdgeServer edge = new EdgeServer(
                        origin(region, wan),
                        setup.cacheMebibytes(),
                        setup.workspace().launcher(),
                        setup.workspace().folder(),
                        setup.workspace().javaOpts())) {
            edge.awaitReady();
            Stages stages = new Stages(setup, region, edge, results);
            for (Part part : parts.stream().sorted().toList()) {
                stages.measure(part);
            }
            region.requireAlive();
            if (setup.workspace().isProfiled()) {
                edge.stop();
                region.stop();
            }
        }
    }

    /** A follower, which learns of a commit later than the leader does. */
    private static Target origin(MeridianRegion region, SimulatedWan wan) throws InterruptedException {
        Target follower = region.follower().target();
        int proxy = wan.portTo(SimulatedWan.SECOND, MeridianRegion.HOME, follower.port());
        return new Target(proxy, follower.user(), follower.token());
    }

    private void measure(Part part) throws IOException, InterruptedException {
        results.announce(part.toString());
        switch (part) {
            case HITS -> measureHits();
            case INVALIDATION -> measureInvalidation();
            case ZIPF -> measureHitRate();
            case MEMORY -> results.measure(Column.EDGE, this::memory);
        }
    }

    private List<Contender> contenders() {
        MeridianRegion.Node replica = region.learner();
        return List.of(
                new Contender(Column.EDGE, edge.target(), edge.restPort(), edge.pid()),
                new Contender(Column.REPLICA, replica.target(), replica.restPort(), replica.pid()));
    }

    private void measureHits() throws IOException, InterruptedException {
        RespLoad.fill(region.leader().target(), CONNECTIONS, setup.keys(), HitTrials.VALUE_BYTES);
        region.awaitAll();
        HitTrials trials = new HitTrials(setup, edge);
        for (Contender system : contenders()) {
            results.announce("warming up the " + system.column());
            trials.warmUp(system);
        }
        for (int round = 0; round < setup.rounds(); round++) {
            for (HitTrials.Load load : HitTrials.Load.values()) {
                for (Contender system :
                        round % 2 == 0 ? contenders() : contenders().reversed()) {
                    trials.fillCache(system, load);
                    results.measure(system.column(), () -> trials.measure(system, load));
                }
            }
        }
    }

    private void measureInvalidation() throws IOException, InterruptedException {
        for (Contender system : contenders()) {
            InvalidationTrial trial = new InvalidationTrial(region.leader().target(), system.target());
            if (setup.warmUp().isPositive()) {
                trial.warmUp();
            }
            results.measure(system.column(), () -> trial.run(setup.writes()));
        }
    }

    private void measureHitRate() throws IOException, InterruptedException {
        ZipfTrial trial = new ZipfTrial(region.leader().target(), edge, setup.keys());
        var _ = trial.run(setup.zipf().dividedBy(2));
        // Both columns come from one run, so they share its verdict on the machine's noise.
        results.measure(Column.TTL_CACHE, () -> {
            results.measure(Column.EDGE, () -> trial.run(setup.zipf()));
            return trial.figuresOfTtlCache();
        });
    }

    /** Reads half as much again as the cache holds, so that it is full and evicts. No garbage collection is forced. */
    private Map<Figure, Double> memory() throws IOException, InterruptedException {
        long keys = 3L * setup.cacheMebibytes() * MEBIBYTE / 2 / LARGE_VALUE_BYTES;
        RespLoad.fill(region.leader().target(), CONNECTIONS, keys, LARGE_VALUE_BYTES);
        region.awaitAll();
        var _ = RespLoad.run(
                edge.target(),
                new RespLoad.Shape(
                        List.of(Verb.GET),
                        CONNECTIONS,
                        HitTrials.PIPELINE,
                        LARGE_VALUE_BYTES,
                        keys,
                        KeyOrder.SEQUENTIAL),
                StopCondition.sent(keys));
        double resident = (double) Machine.residentBytes(edge.pid()) / MEBIBYTE;
        double cache = (double) edge.cacheBytes() / MEBIBYTE;
        if (cache < setup.cacheMebibytes() / 2.0) {
            throw new IOException("the cache holds only %.0f of %d MiB".formatted(cache, setup.cacheMebibytes()));
        }
        return Map.of(Figure.RESIDENT, resident, Figure.RESIDENT_BEYOND_CACHE, resident - cache);
    }
}
