// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare;

import io.meridian.bench.load.RespLoad;
import io.meridian.bench.load.Result;
import io.meridian.bench.system.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Redis or Valkey under the loads of redis-benchmark.
 *
 * <p>Where there is a choice of options, a server is started with each, and for each load the fastest counts.
 */
final class RedisStage extends LoadStage {
    /** The loads of redis-benchmark on Meridian that Redis has commands for, too. */
    private static final List<Load> LOADS = Arrays.stream(Load.values())
            .filter(load ->
                    load.request().filter(request -> !request.isLinearizable()).isPresent())
            .toList();

    private final RedisPeer redis;

    RedisStage(Plan plan, RedisPeer redis) {
        super(plan);
        this.redis = redis;
    }

    /**
     * A load on a server that runs for it alone: after a load, Valkey's I/O threads go on to look for work, on a core
     * each.
     */
    private record Alone(RedisServer server, Trial trial) implements Trial {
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
        return redis.folder(redis.appendFsync());
    }

    @Override
    public Set<FigureKey> offers() {
        return LOADS.stream().map(load -> load.of(redis.peer())).collect(Collectors.toSet());
    }

    @Override
    Running start(Path folder) throws IOException, InterruptedException {
        List<RedisServer> servers = new ArrayList<>();
        try {
            for (List<String> choice : redis.options()) {
                RedisServer server = redis.start(folder.resolve("server-" + servers.size()), choice);
                servers.add(server);
                RespLoad.fill(server.target(), Plan.CLIENTS, Plan.KEYS, Plan.VALUE_BYTES);
                server.pause();
            }
            return new Servers(servers, plan);
        } catch (IOException | InterruptedException | RuntimeException e) {
            servers.forEach(RedisServer::close);
            throw e;
        }
    }

    private record Servers(List<RedisServer> servers, Plan plan) implements Running {
        @Override
        public List<Long> pids() {
            return servers.stream().map(RedisServer::pid).toList();
        }

        @Override
        public Trial of(Load load) {
            Request request = load.requestOfRedis().orElseThrow();
            return new Fastest(servers.stream()
                    .<Trial>map(server -> new Alone(server, new BenchmarkTrial(server.target(), request, plan)))
                    .toList());
        }

        @Override
        public void close() {
            servers.forEach(RedisServer::close);
        }
    }
}
