// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.docs.Relation;
import io.meridian.bench.docs.Samples;
import io.meridian.bench.system.MeridianRegion.Node;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Creates databases one at a time at a follower, and uses each at once on the other follower. */
final class CreateTrial {
    private static final int SAMPLES_PER_SECOND = 50;
    private static final double CREATE_MILLIS_MAX = 100;
    private static final double USABLE_MILLIS_MAX = 2_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Samples created = new Samples();
    private final Samples usable = new Samples();

    private CreateTrial() {}

    /** Each database is deleted again, so that the cluster keeps its size. */
    static CreateTrial run(TenantCluster cluster, Duration time) throws IOException, InterruptedException {
        Node leader = cluster.region().leader();
        List<Node> followers = cluster.region().voters().stream()
                .filter(node -> !node.equals(leader))
                .toList();
        CreateTrial trial = new CreateTrial();
        for (int i = 0; i < SAMPLES_PER_SECOND * time.toSeconds(); i++) {
            long started = System.nanoTime();
            Tenant tenant = cluster.api().create(followers.getFirst());
            trial.created.add(Samples.millisSince(started));
            Await.retry("a new database to answer on another node", TIMEOUT, () -> {
                try (RespClient client = tenant.connect(followers.getLast())) {
                    return client.call("SET", "key", "value").isPresent();
                }
            });
            trial.usable.add(Samples.millisSince(started));
            cluster.api().delete(followers.getFirst(), tenant);
        }
        return trial;
    }

    List<Row> rows(int databases, CreateTrial baseline) {
        return List.of(
                row("create, p50", databases, created, baseline.created, 50).expect(Relation.BELOW, CREATE_MILLIS_MAX),
                row("create, p99", databases, created, baseline.created, 99),
                row("create until another node accepts a write, p50", databases, usable, baseline.usable, 50),
                row("create until another node accepts a write, p99", databases, usable, baseline.usable, 99)
                        .expect(Relation.BELOW, USABLE_MILLIS_MAX));
    }

    private static Row row(String title, int databases, Samples own, Samples baseline, int percent) {
        return Row.of(title, databases, own.percentile(percent), "ms")
                .beside(Setup.BASELINE_NAME, baseline.percentile(percent));
    }
}
