// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.survival;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.bench.geo.SimulatedWan;
import io.meridian.bench.system.MeridianRegion;
import io.meridian.bench.system.MeridianRegion.Node;
import io.meridian.bench.table.Results;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** Takes the home region away while its clients write to both databases, and observes them from the second region. */
final class OutageTrial {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int WRITES_BEFORE = 100;

    private OutageTrial() {}

    static void run(MeridianRegion cluster, Runnable fault, Figure lost, Figure resumed, Results results)
            throws IOException, InterruptedException {
        Node observer = cluster.nodesOf(SimulatedWan.SECOND).getFirst();
        Target survivor = Column.REGION.at(observer);
        // Once all nodes have a new write, none still takes itself for the leader after an earlier fault.
        cluster.awaitAll(survivor);
        for (Column column : Column.values()) {
            cluster.awaitAll(column.atLeader(cluster));
        }
        try (RecordedWrites spread = writeAtHome(cluster, Column.REGION);
                RecordedWrites local = writeAtHome(cluster, Column.NODE);
                RespClient client = RespClient.open(survivor, TIMEOUT)) {
            spread.await(WRITES_BEFORE);
            local.await(WRITES_BEFORE);
            results.measure(Column.REGION, () -> {
                long started = System.nanoTime();
                fault.run();
                Await.retry(
                        "a write without the home region",
                        TIMEOUT,
                        () -> client.call("SET", "probe", "x").isPresent());
                double seconds = (System.nanoTime() - started) / 1e9;
                return Map.of(resumed, seconds, lost, spread.missingAt(survivor.withConsistency("linearizable")));
            });
            results.measure(
                    Column.NODE,
                    () -> Map.of(lost, local.missingAt(Column.NODE.at(observer).withConsistency("eventual"))));
        }
    }

    private static RecordedWrites writeAtHome(MeridianRegion cluster, Column column) {
        return new RecordedWrites(cluster.voters().stream().map(column::at).toList());
    }
}
