// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.admin.AdminOperations.DeleteRecords;
import io.meridian.store.backup.Backup;
import io.meridian.store.backup.BackupPolicy;
import io.meridian.store.backup.FolderTarget;
import io.meridian.store.backup.GroupBackups;
import io.meridian.store.backup.GroupFiles;
import io.meridian.store.backup.ProgressListener;
import io.meridian.store.backup.RecoveredSegments;
import io.meridian.store.backup.RecoveredSleepers.Scratch;
import io.meridian.store.backup.Recovery;
import io.meridian.store.backup.RestorePoint;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of a real replica whose segment files are damaged or deleted. */
@Tag("long")
final class ReplicaBackupTest {
    private static final BackupPolicy POLICY =
            new BackupPolicy(Duration.ofDays(1), Duration.ofSeconds(10), Duration.ofDays(2));

    @TempDir
    Path directory;

    private TopicCluster withThreeSegments() throws Exception {
        TopicCluster cluster = new TopicCluster(directory.resolve("nodes"), List.of("a"), List.of("b"));
        cluster.produce("record", 0, 5);
        cluster.awaitMissing("a");
        cluster.awaitMissing("b");
        return cluster;
    }

    private GroupFiles files() throws IOException {
        Path target = Files.createDirectories(directory.resolve("target"));
        return new GroupFiles(new FolderTarget(target), "shop", StoreCluster.GROUP);
    }

    private Backup backUp(TopicCluster cluster, ProgressListener listener) throws IOException {
        return new GroupBackups(files(), POLICY, Map.of(), List::of)
                .backUp(cluster.nodes.leader().source(), listener);
    }

    private static Map<Path, byte[]> contents(TopicCluster cluster) throws IOException {
        Map<Path, byte[]> byName = new HashMap<>();
        for (Segment segment : cluster.segments()) {
            Path file = cluster.file("a", segment);
            byName.put(file.getFileName(), Files.readAllBytes(file));
        }
        assertThat(byName).hasSize(3);
        return byName;
    }

    private void assertRestores(Backup backup, Map<Path, byte[]> expected) throws IOException {
        Path restored = directory.resolve("restored");
        try (Recovery.Recovered recovered = Recovery.recover(
                files(),
                RestorePoint.ofBackup(backup.id()),
                AllCommands.TABLE,
                ProgressListener.NONE,
                _ -> false,
                Scratch.in(directory))) {
            recovered
                    .segments()
                    .writeTo(restored, RecoveredSegments.neededBy(recovered.state()), ProgressListener.NONE);
        }
        expected.forEach((name, content) -> assertThat(restored.resolve(name)).hasBinaryContent(content));
    }

    private static void damage(Path file) throws IOException {
        damage(file, (int) Files.size(file) - 100);
    }

    private static void damage(Path file, int position) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[position] ^= 1;
        Files.write(file, content);
    }

    @Test
    void segmentsThatAreDeletedDuringABackupAreStillInIt() throws Exception {
        try (TopicCluster cluster = withThreeSegments()) {
            List<Segment> deleted = cluster.segments().subList(0, 2);
            Map<Path, byte[]> expected = contents(cluster);

            Backup backup = backUp(cluster, (step, _, _) -> {
                if (step.equals("comparing segments")) {
                    // By the time that the learner deletes the second file, the leader would have deleted the first.
                    for (Segment segment : deleted) {
                        cluster.run(new DeleteRecords(TopicCluster.TOPIC, 0, segment.endOffset()));
                        Await.until("the learner deletes the file", () -> !Files.exists(cluster.file("b", segment)));
                    }
                }
            });

            assertRestores(backup, expected);
            Await.until("the leader deletes the file", () -> !Files.exists(cluster.file("a", deleted.getFirst())));
        }
    }

    @Test
    void damagedRecordsComeFromAnotherNode() throws Exception {
        try (TopicCluster cluster = withThreeSegments()) {
            Map<Path, byte[]> expected = contents(cluster);
            damage(cluster.file("a", cluster.segments().get(1)));

            assertRestores(backUp(cluster, ProgressListener.NONE), expected);
        }
    }

    @Test
    void aBackupLeavesOutOnlyTheBatchesThatNoNodeHas() throws Exception {
        try (TopicCluster cluster = withThreeSegments()) {
            Await.until("the level is raised", () -> cluster.nodes.leader().featureLevel() >= FeatureLevels.LEVEL_4);
            Map<Path, byte[]> expected = contents(cluster);
            Path losesFirst = cluster.file("a", cluster.segments().get(0)).getFileName();
            Path losesLast = cluster.file("a", cluster.segments().get(1)).getFileName();
            for (String node : List.of("a", "b")) {
                damage(cluster.file(node, cluster.segments().get(0)), 100);
                damage(cluster.file(node, cluster.segments().get(1)));
            }
            byte[] first = Objects.requireNonNull(expected.get(losesFirst));
            Arrays.fill(first, 0, first.length / 2, (byte) 0);
            expected.computeIfPresent(losesLast, (_, content) -> Arrays.copyOf(content, content.length / 2));

            Backup backup = backUp(cluster, ProgressListener.NONE);

            assertThat(backup.lostSegments().describe())
                    .contains("offsets 0 to 0 of database 0", "offsets 3 to 3 of database 0");
            assertRestores(backup, expected);
        }
    }
}
