// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.stage;

import static io.meridian.bench.compare.workload.Peer.ETCD;

import io.meridian.bench.compare.measure.Fastest;
import io.meridian.bench.compare.measure.LabelledTrial;
import io.meridian.bench.compare.measure.Trial;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.compare.workload.Workload;
import io.meridian.bench.load.EtcdLoad;
import io.meridian.bench.load.Result;
import io.meridian.bench.load.SequentialWriter;
import io.meridian.bench.load.StopCondition;
import io.meridian.bench.system.EtcdCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * A three-member etcd cluster, with all requests sent to the leader.
 *
 * <p>Each load tries several connection counts during warm-up and is measured with the fastest.
 */
final class EtcdStage extends LoadStage {
    private static final List<Integer> CHANNELS = List.of(1, 5, 25);

    EtcdStage(Plan plan) {
        super(plan);
    }

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public Set<FigureKey> offers() {
        return Set.of(Load.SET.of(ETCD), Load.SET_ALONE.of(ETCD), Load.GET_LINEARIZABLE.of(ETCD));
    }

    /** Generates load on etcd until the stop condition is met. */
    private interface Clients {
        Result run(EtcdLoad load, StopCondition until) throws IOException, InterruptedException;
    }

    @Override
    Running start(Path folder) throws IOException, InterruptedException {
        EtcdCluster etcd = EtcdCluster.start(folder);
        // Write keys for the ranges to find; etcd's time for a range does not depend on the key count.
        try (EtcdLoad load = load(etcd, 5)) {
            var _ = load.put(Workload.CLIENTS, StopCondition.after(plan.warmUp()));
            return new Members(etcd);
        } catch (IOException | InterruptedException | RuntimeException e) {
            etcd.close();
            throw e;
        }
    }

    private record Members(EtcdCluster etcd) implements Running {
        @Override
        public List<Long> pids() {
            return etcd.pids();
        }

        @Override
        public Trial of(FigureKey key) {
            Load wanted = key.load();
            return switch (wanted) {
                case SET -> best((load, until) -> load.put(Workload.CLIENTS, until));
                case SET_ALONE ->
                    withConnections(1, (load, until) -> SequentialWriter.run(load.blockingPut(), Workload.KEYS, until));
                case GET_LINEARIZABLE -> best((load, until) -> load.range(Workload.CLIENTS, until));
                default -> throw new IllegalArgumentException(wanted.title() + " is not supported on etcd");
            };
        }

        private Trial best(Clients clients) {
            return new Fastest(CHANNELS.stream()
                    .map(channels -> withConnections(channels, clients))
                    .toList());
        }

        private Trial withConnections(int channels, Clients clients) {
            return new LabelledTrial(channels + (channels == 1 ? " connection" : " connections"), time -> {
                try (EtcdLoad load = load(etcd, channels)) {
                    return clients.run(load, StopCondition.after(time));
                }
            });
        }

        @Override
        public void close() {
            etcd.close();
        }
    }

    private static EtcdLoad load(EtcdCluster etcd, int channels) {
        return new EtcdLoad(etcd.leaderPort(), channels, Workload.VALUE_BYTES, Workload.KEYS);
    }
}
