// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.stage;

import io.meridian.bench.client.Target;
import io.meridian.bench.compare.plan.Build;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.system.MeridianRegion;
import io.meridian.bench.system.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A running system whose tail latency is measured while it saves snapshots. */
interface TailSystem extends AutoCloseable {
    /** The JVM option that limits the heap of Meridian's nodes. */
    String HEAP_LIMIT = "-Xmx6g";

    Target writeTarget() throws InterruptedException;

    Target readTarget() throws InterruptedException;

    List<Long> pids();

    /** Returns once all writes have reached all processes. */
    default void awaitWrites() throws IOException, InterruptedException {}

    /** Starts a snapshot, unless the system saves one per measurement window by itself. */
    default void startSnapshot() throws IOException {}

    /** The number of snapshots that each process has completed. */
    List<Long> snapshotsSaved() throws IOException;

    /** Runs after all measurements. */
    default void finish() throws InterruptedException {}

    @Override
    void close();

    /** Starts a system with its data in the given folder. */
    interface Opener {
        TailSystem open(Path folder) throws IOException, InterruptedException;
    }

    /**
     * Starts three voters. No command makes a node save a snapshot, so their snapshot interval is the length of the
     * window: wherever the window begins, it covers every phase of a snapshot on each of them.
     */
    static TailSystem start(Plan plan, Build build, Path folder) throws IOException, InterruptedException {
        MeridianRegion region = MeridianRegion.startWithSettings(
                3,
                "raft.snapshot-interval: " + plan.large().window().toSeconds() + "s\n",
                build.launcher(),
                folder,
                (HEAP_LIMIT + " " + plan.javaOpts()).strip());
        return new TailSystem() {
            @Override
            public Target writeTarget() throws InterruptedException {
                return region.leader().target();
            }

            @Override
            public Target readTarget() throws InterruptedException {
                return writeTarget().withConsistency("eventual");
            }

            @Override
            public List<Long> pids() {
                return region.pids();
            }

            @Override
            public void awaitWrites() throws IOException, InterruptedException {
                region.awaitAll();
            }

            @Override
            public List<Long> snapshotsSaved() throws IOException {
                region.requireAlive();
                List<Long> counts = new ArrayList<>();
                for (MeridianRegion.Node node : region.voters()) {
                    counts.add(region.snapshotsSaved(node));
                }
                return counts;
            }

            @Override
            public void finish() throws InterruptedException {
                if (!plan.javaOpts().isEmpty()) {
                    region.stop();
                }
            }

            @Override
            public void close() {
                region.close();
            }
        };
    }

    static TailSystem of(RedisServer redis) {
        return new TailSystem() {
            @Override
            public Target writeTarget() {
                return redis.target();
            }

            @Override
            public Target readTarget() {
                return redis.target();
            }

            @Override
            public List<Long> pids() {
                return List.of(redis.pid());
            }

            @Override
            public void startSnapshot() throws IOException {
                redis.startSnapshot();
            }

            @Override
            public List<Long> snapshotsSaved() throws IOException {
                return List.of(redis.snapshotsSaved());
            }

            @Override
            public void close() {
                redis.close();
            }
        };
    }
}
