// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.meridian.store.common.Membership;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The agreed wall clock on a node whose own clock is a day ahead. */
final class NodeAgreedClockTest {
    private static final Duration ERROR = Duration.ofDays(1);
    /** Its voter never runs, and its name sorts before that of the cluster's group. */
    private static final Membership SILENT = new Membership("away/0", List.of("nobody"), List.of("far"));

    @TempDir
    Path directory;

    @Test
    void aNodeThatHasHeardFromNoGroupUsesItsOwnClock() throws Exception {
        try (StoreCluster cluster = clusterWithAWrongClock();
                StoreCluster.Opened far = cluster.open("far")) {
            assertAhead(far.store(), ERROR);

            far.store().start(SILENT);

            assertAhead(far.store(), ERROR);
        }
    }

    @Test
    void aGroupProvidesTheTimeEvenAfterItsReplicaHasStopped() throws Exception {
        try (StoreCluster cluster = clusterWithAWrongClock()) {
            cluster.startAll();
            StoreCluster.Running far = cluster.running("far");
            far.store().start(SILENT);
            Await.until("it serves", far.replica()::isServing);
            assertAhead(far.store(), Duration.ZERO);

            far.replica().close();

            assertAhead(far.store(), Duration.ZERO);
        }
    }

    private StoreCluster clusterWithAWrongClock() {
        StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of("far"));
        cluster.wallError("far", ERROR);
        return cluster;
    }

    private static void assertAhead(Store store, Duration ahead) {
        assertThat(Instant.EPOCH.plus(NodeAgreedClock.micros(store), ChronoUnit.MICROS))
                .isCloseTo(Instant.now().plus(ahead), within(1, ChronoUnit.HOURS));
    }
}
