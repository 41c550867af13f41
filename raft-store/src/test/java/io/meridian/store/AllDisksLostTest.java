// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.proto.Epoch;
import io.meridian.store.membership.Members;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** All voters come back empty and can reach a learner; in {@link LostDiskTest} they bootstrap without reaching it. */
@Tag("long")
final class AllDisksLostTest {
    private static final List<String> VOTERS = List.of("a", "b", "c");

    @TempDir
    Path directory;

    /** Otherwise the learner, which has the last copy, would have to stop. */
    @Test
    void votersBootstrapAgainOnlyOnceNoLearnerHasACopy() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, VOTERS, List.of("far"))) {
            LostDiskTest.startWithCopy(cluster);
            VOTERS.forEach(cluster::stop);
            startEmpty(cluster);

            VOTERS.forEach(voter -> LostDiskTest.awaitLockedOut(cluster.replica(voter)));

            assertThat(cluster.replica("a").status().degradation().orElseThrow())
                    .contains("far", "admin failover");
            assertThat(TestClient.read(cluster.replica("far"), "GET k")).isEqualTo(Reply.Bulk.of("v"));
            cluster.stop("far");
            LostDiskTest.deleteAll(cluster.groupDirectoryOf("far"));
            cluster.start("far");
            assertThat(new TestClient().run(cluster, "GET k").replies()).containsExactly(Reply.NIL);
        }
    }

    /** The other two are a majority, and find no copy. */
    @Test
    void oneVoterThatKnowsOfACopyBlocksTheBootstrap() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, VOTERS, List.of("far"))) {
            LostDiskTest.startWithCopy(cluster);
            VOTERS.forEach(cluster::stop);
            cluster.delay((from, to) -> to.equals("far") && !from.equals("c") ? TimeUnit.MINUTES.toNanos(1) : 0);
            startEmpty(cluster);
            Replica a = cluster.replica("a");
            Replica b = cluster.replica("b");

            LostDiskTest.awaitLockedOut(cluster.replica("c"));
            Await.until(
                    "the two have asked to be remembered",
                    () -> a.bootstrapState().remembering().contains("b")
                            && b.bootstrapState().remembering().contains("a"));

            assertThat(List.of(a, b)).noneMatch(voter -> voter.bootstrapState().mayParticipate());
            assertThat(a.status().degradation().orElseThrow())
                    .contains("/readyz")
                    .endsWith(": c");
        }
    }

    @Test
    void aCopyThatIsOnlyInTheLogCounts() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, VOTERS, List.of("far"))) {
            leaveCopyInLog(cluster);

            startEmpty(cluster);

            VOTERS.forEach(voter -> LostDiskTest.awaitLockedOut(cluster.replica(voter)));
        }
    }

    @Test
    void aLearnerThatHasNotOpenedItsFilesIsWaitedForAtALaterVersionToo() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, VOTERS, List.of("far"))) {
            LostDiskTest.startWithCopy(cluster);
            cluster.stop("far");
            VOTERS.forEach(cluster::stop);
            cluster.nextVersion();
            try (StoreCluster.Opened _ = cluster.open("far")) {
                startEmpty(cluster);

                Replica a = cluster.replica("a");
                Await.until(
                        "the voters have met, and the learner has answered",
                        () -> a.status().degradation().orElse("").contains("have opened"));

                // There is no event to wait for: they would bootstrap within a second.
                Thread.sleep(2_000);

                assertThat(a.status().degradation().orElseThrow())
                        .contains("have opened")
                        .endsWith(": far");
            }
        }
    }

    @Test
    @Timeout(120)
    void aCopyThatIsOnlyInTheLogCountsWhileRaftRestarts() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, VOTERS, List.of("far"))) {
            leaveCopyInLog(cluster);
            Members far = cluster.replica("far").members();

            cluster.want(VOTERS, Epoch.newBuilder().setNumber(1).setSource("a").build());

            // Without a pause: the restart takes only milliseconds.
            while (!far.hasDiverged() && !Thread.currentThread().isInterrupted()) {
                assertThat(far.hasEntries()).isTrue();
            }
        }
    }

    /** A learner that starts while there is no leader applies nothing. */
    private static void leaveCopyInLog(StoreCluster cluster) throws Exception {
        for (String voter : VOTERS) {
            cluster.start(voter);
        }
        long index = new TestClient().run(cluster, "SET k v").index();
        cluster.start("far");
        Await.until("it is on the learner's disk", () -> cluster.replica("far").isOnDisk(index));
        cluster.stop("far");
        VOTERS.forEach(cluster::stop);
        cluster.start("far");
    }

    private static void startEmpty(StoreCluster cluster) throws Exception {
        for (String voter : VOTERS) {
            LostDiskTest.deleteAll(cluster.directoryOf(voter));
            cluster.start(voter);
        }
    }
}
