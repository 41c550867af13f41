// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.stage;

import io.meridian.bench.client.Target;
import io.meridian.bench.compare.measure.BenchmarkTrial;
import io.meridian.bench.compare.measure.Fastest;
import io.meridian.bench.compare.measure.Replay;
import io.meridian.bench.compare.measure.Trial;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.compare.workload.ServerSetup;
import io.meridian.bench.compare.workload.Workload;
import io.meridian.bench.load.Framing;
import io.meridian.bench.load.RespLoad;
import io.meridian.bench.load.Result;
import io.meridian.bench.load.SyncedWrites;
import io.meridian.bench.system.RedisReplicaSet;
import io.meridian.bench.system.RedisTls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Redis or Valkey under the loads that use RESP.
 *
 * <p>One server is started for each alternative option list. Each load is measured with its fastest combination of
 * server and generator thread count.
 */
final class RedisStage extends LoadStage {
    /** The loads that Redis also supports. */
    private static final List<Load> LOADS = Arrays.stream(Load.values())
            .filter(load ->
                    load.request().filter(request -> !request.isLinearizable()).isPresent()
                            || load.application()
                                    .filter(each -> each.framing() == Framing.RESP)
                                    .isPresent())
            .toList();

    private final RedisPeer redis;
    private final ServerSetup setup;

    RedisStage(Plan plan, RedisPeer redis, ServerSetup setup) {
        super(plan);
        this.setup = setup;
        this.redis = redis;
    }

    /**
     * A trial that resumes its server only while it runs: after a load, Valkey's I/O threads keep busy-polling on a
     * core each.
     */
    private record PausingTrial(RedisReplicaSet server, List<String> options, Trial trial) implements Trial {
        @Override
        public String setting() {
            return options.isEmpty()
                    ? trial.setting()
                    : trial.setting() + ", " + String.join(" ", options).replace("--", "");
        }

        @Override
        public void prepare() throws IOException, InterruptedException {
            server.resume();
            try {
                trial.prepare();
            } finally {
                server.pause();
            }
        }

        @Override
        public Result run(Duration time) throws IOException, InterruptedException {
            server.resume();
            try {
                return trial.run(time);
            } finally {
                server.pause();
            }
        }

        @Override
        public Result measure(Duration time) throws IOException, InterruptedException {
            server.resume();
            try {
                return trial.measure(time);
            } finally {
                server.pause();
            }
        }
    }

    @Override
    public String name() {
        String replication = (redis.replicas() == 0 ? "" : "-replicated") + (redis.waitsForAof() ? "-waitaof" : "");
        return setup.stageName(redis.folder(redis.appendFsync() + replication));
    }

    @Override
    public Set<FigureKey> offers() {
        return LOADS.stream()
                .filter(load -> load.setup() == setup && (load.isReplayed() || !redis.waitsForAof()))
                .map(load -> load.of(redis.peer()))
                .collect(Collectors.toSet());
    }

    @Override
    Running start(Path folder) throws IOException, InterruptedException {
        Map<String, String> environment = setup.disk().prepare(folder);
        Servers running = new Servers(new ArrayList<>(), redis, plan);
        try {
            for (List<String> choice : redis.options()) {
                Server server = start(folder.resolve("server-" + running.servers.size()), choice, environment);
                running.servers.add(server);
                setup.disk().verify(folder, server.target, server.processes.pids());
                RespLoad.fill(server.target, Workload.CLIENTS, Workload.KEYS, Workload.VALUE_BYTES);
                server.processes.pause();
            }
            return running;
        } catch (IOException | InterruptedException | RuntimeException e) {
            running.close();
            throw e;
        }
    }

    private Server start(Path folder, List<String> choice, Map<String, String> environment)
            throws IOException, InterruptedException {
        List<String> options = new ArrayList<>(choice);
        options.addAll(setup.redisOptions());
        if (!plan.wanted().contains(Load.GET_TLS.of(redis.peer()))) {
            RedisReplicaSet processes = redis.startWithReplicas(folder, options, environment);
            return new Server(processes, processes.target(), choice);
        }
        RedisTls tls = RedisTls.create(folder);
        options.addAll(tls.options());
        RedisReplicaSet processes = redis.startWithReplicas(folder, options, environment);
        return new Server(processes, processes.target().withTlsPort(tls.port()), choice);
    }

    /** A primary and its replicas, started with one of the alternative option lists. */
    private record Server(RedisReplicaSet processes, Target target, List<String> options) {}

    private record Servers(List<Server> servers, RedisPeer redis, Plan plan) implements Running {
        @Override
        public List<Long> pids() {
            return servers.stream()
                    .flatMap(server -> server.processes.pids().stream())
                    .toList();
        }

        @Override
        public Trial of(FigureKey key) {
            List<Trial> candidates = new ArrayList<>();
            for (Server server : servers) {
                for (Trial trial : trials(key.load(), server.target)) {
                    candidates.add(new PausingTrial(server.processes, server.options, trial));
                }
            }
            return new Fastest(candidates);
        }

        private List<? extends Trial> trials(Load load, Target target) {
            return load.isReplayed()
                    ? List.of(new Replay(
                                    load,
                                    target,
                                    client -> redis.waitsForAof() ? new SyncedWrites(client, target) : client)
                            .at(List.of(target)))
                    : BenchmarkTrial.candidates(target, load.redisRequest().orElseThrow(), plan, load.isOverTls());
        }

        @Override
        public void close() {
            servers.forEach(server -> server.processes.close());
        }
    }
}
