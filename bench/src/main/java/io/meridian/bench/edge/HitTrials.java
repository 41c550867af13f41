// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.edge;

import io.meridian.bench.client.Target;
import io.meridian.bench.load.Payloads;
import io.meridian.bench.load.RespLoad;
import io.meridian.bench.load.RespLoad.KeyOrder;
import io.meridian.bench.load.RespLoad.Verb;
import io.meridian.bench.load.Result;
import io.meridian.bench.load.StopCondition;
import io.meridian.bench.load.Workers;
import io.meridian.bench.load.Wrk;
import io.meridian.bench.machine.Compilers;
import io.meridian.bench.system.EdgeServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** GETs of keys that nobody writes, at each protocol's default level. At the edge they must be hits. */
record HitTrials(Setup setup, EdgeServer edge) {
    static final int VALUE_BYTES = 100;
    static final int PIPELINE = 16;

    private static final int CONNECTIONS = 50;

    /** Each miss takes a round trip to the origin, so the connections limit how fast the cache fills. */
    private static final int FILL_CONNECTIONS = 200;

    private static final Duration SLICE = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final double HIT_SHARE_MIN = 0.999;

    enum Load {
        ONE_CLIENT,
        MANY_CLIENTS,
        PIPELINES,
        REST
    }

    /** Repeats all loads while the system's JIT compilers are busy. */
    void warmUp(Contender system) throws IOException, InterruptedException {
        if (setup.warmUp().isPositive()) {
            Compilers compilers = new Compilers(List.of(system.pid()), setup.warmUp());
            do {
                for (Load load : Load.values()) {
                    fillCache(system, load);
                    var _ = run(system, load, SLICE);
                }
            } while (compilers.wereBusy());
        }
    }

    /** Makes the edge cache every key of this load. RESP and REST have separate entries. */
    void fillCache(Contender system, Load load) throws IOException, InterruptedException {
        if (system.column() != Column.EDGE) {
            return;
        }
        if (load != Load.REST) {
            var _ = RespLoad.run(
                    system.target(), gets(FILL_CONNECTIONS, 1, KeyOrder.SEQUENTIAL), StopCondition.sent(setup.keys()));
            return;
        }
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            Workers.run(
                    FILL_CONNECTIONS, setup.keys(), key -> client.send(get(system, key), BodyHandlers.discarding()));
        }
    }

    private static HttpRequest get(Contender system, int key) {
        return HttpRequest.newBuilder(
                        URI.create("http://%s:%d/get/%s".formatted(Target.HOST, system.restPort(), Payloads.key(key))))
                .timeout(TIMEOUT)
                .header("Authorization", "Bearer " + system.target().token())
                .build();
    }

    Map<Figure, Double> measure(Contender system, Load load) throws IOException, InterruptedException {
        long hitsBefore = edge.hits();
        Result result = run(system, load, setup.turn());
        long hits = edge.hits() - hitsBefore;
        if (system.column() == Column.EDGE && hits < HIT_SHARE_MIN * result.requests()) {
            throw new IOException("only %d of %d reads were hits".formatted(hits, result.requests()));
        }
        return switch (load) {
            case ONE_CLIENT ->
                Map.of(Figure.GET_P50, result.p50Millis() * 1e3, Figure.GET_P99, result.p99Millis() * 1e3);
            case MANY_CLIENTS -> Map.of(Figure.GET_RATE, result.perSecond());
            case PIPELINES -> Map.of(Figure.GET_PIPELINED_RATE, result.perSecond());
            case REST -> Map.of(Figure.REST_RATE, result.perSecond());
        };
    }

    private Result run(Contender system, Load load, Duration time) throws IOException, InterruptedException {
        return switch (load) {
            case ONE_CLIENT -> resp(system, 1, 1, time);
            case MANY_CLIENTS -> resp(system, CONNECTIONS, 1, time);
            case PIPELINES -> resp(system, CONNECTIONS, PIPELINE, time);
            case REST -> rest(system, time);
        };
    }

    private Result resp(Contender system, int connections, int pipeline, Duration time) throws IOException {
        return RespLoad.run(system.target(), gets(connections, pipeline, KeyOrder.RANDOM), StopCondition.after(time));
    }

    private RespLoad.Shape gets(int connections, int pipeline, KeyOrder order) {
        return new RespLoad.Shape(List.of(Verb.GET), connections, pipeline, VALUE_BYTES, setup.keys(), order);
    }

    private Result rest(Contender system, Duration time) throws IOException, InterruptedException {
        Wrk.Shape shape = new Wrk.Shape(Wrk.Form.SINGLE, CONNECTIONS, setup.keys(), 1);
        return Wrk.run(
                system.restPort(),
                system.target().token(),
                shape,
                time,
                setup.workspace().folder());
    }
}
