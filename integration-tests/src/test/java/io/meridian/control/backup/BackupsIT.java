// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.server.config.ConfigLoader;
import io.meridian.server.node.Node;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.store.common.Membership;
import io.meridian.testkit.Await;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests backup diagnostics and metrics. Node us-1 backs up to a folder, and eu-1 through a symbolic link. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class BackupsIT {
    private Path folder;
    private LocalCluster cluster;
    private Node remote;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        Files.createDirectory(folder.resolve("saved"));
        Files.createSymbolicLink(folder.resolve("link"), Files.createDirectory(folder.resolve("elsewhere")));
        ClusterPlan plan = new ClusterPlan(List.of("us", "eu"), 1, 0, "backup: {folder: saved}\n");
        cluster = LocalCluster.start(plan, folder, List.of("us-1"));
        String configuration = cluster.configuration("eu-1").replace("folder: saved", "folder: link");
        remote = Node.start(
                ConfigLoader.parse("eu-1", configuration, folder, Map.of()).config());
        Await.until("both nodes are serving", () -> remote.isServing() && cluster.isServing("us-1"));
    }

    @AfterAll
    void stop() {
        remote.close();
        cluster.close();
    }

    @Test
    void doctorDetectsWhetherNodesShareABackupFolderRegardlessOfItsPath() throws Exception {
        try (Operator operator = new Operator(cluster)) {
            Await.until(
                    "the doctor reports two different folders",
                    () -> operator.post("us-1", "doctor").body().contains("link on eu-1; "));

            Path link = Files.createSymbolicLink(folder.resolve("next"), folder.resolve("saved"));
            Files.move(link, folder.resolve("link"), StandardCopyOption.ATOMIC_MOVE);

            Await.until("the doctor sees one shared folder", () -> {
                String answer = operator.post("us-1", "doctor").body();
                return answer.contains("2 of 2 nodes responded") && !answer.contains("backup");
            });
        }
    }

    @Test
    @Tag("long")
    void groupRecreatedBetweenTwoPollsKeepsItsMetrics() throws Exception {
        Store store = remote.serving().store();
        Replica again = store.start(withoutLeader("again/0"));
        Await.until("the group has metrics", () -> hasMetrics("again/0"));

        Replica other;
        // The polling thread blocks on this lock when it registers the other group's metrics.
        synchronized (remote.meters()) {
            other = store.start(withoutLeader("other/0"));
            Await.until("the polling thread is blocked", BackupsIT::isWatchWaitingForThisThread);
            remote.meters().removeGroup("again/0");
            store.drop(again);
            again = store.start(withoutLeader("again/0"));
            assertThat(hasMetrics("again/0")).isFalse();
        }

        Await.until("the recreated group has metrics", () -> hasMetrics("again/0"));
        store.drop(again);
        store.drop(other);
    }

    private static Membership withoutLeader(String group) {
        return new Membership(group, List.of("us-1"), List.of("eu-1"));
    }

    private boolean hasMetrics(String group) {
        return remote.meters()
                .scrape()
                .contains("meridian_backup_succeeded_timestamp_seconds{group=\"" + group + "\"}");
    }

    private static boolean isWatchWaitingForThisThread() {
        long self = Thread.currentThread().threadId();
        return Stream.of(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 0))
                .anyMatch(thread -> thread.getThreadName().equals("backup-watch") && thread.getLockOwnerId() == self);
    }
}
