// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All voters come back empty, and reach a learner; in {@link LostDiskTest} they begin without having reached it. */
final class AllDisksLostTest {
    private static final List<String> VOTERS = List.of("a", "b", "c");

    @TempDir
    Path directory;

    /** Else the learner, which has the last copy, would have to stop. */
    @Test
    void theyBeginAnewOnlyOnceNoLearnerHasACopy() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, VOTERS, List.of("far"))) {
            LostDiskTest.startWithCopy(cluster);
            VOTERS.forEach(cluster::stop);
            for (String voter : VOTERS) {
                LostDiskTest.deleteAll(cluster.directoryOf(voter));
                cluster.start(voter);
            }

            VOTERS.forEach(voter -> LostDiskTest.awaitLockedOut(cluster.replica(voter)));

            assertThat(cluster.replica("a").status().hindrance().orElseThrow()).contains("far", "fail-over");
            assertThat(TestClient.read(cluster.replica("far"), "GET k")).isEqualTo(Reply.Bulk.of("v"));
            cluster.stop("far");
            LostDiskTest.deleteAll(cluster.groupDirectoryOf("far"));
            cluster.start("far");
            assertThat(new TestClient().run(cluster, "GET k").replies()).containsExactly(Reply.NIL);
        }
    }
}
