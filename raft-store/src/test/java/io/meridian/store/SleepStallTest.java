// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.store.files.SmallDisk;
import io.meridian.store.files.StoreException;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica whose log needs more memory than its node has, while the disk has no space to put databases to sleep. */
@Tag("long")
final class SleepStallTest {
    private static final int DATABASES = 4;
    private static final int KEYS = 3_000;

    @TempDir
    Path directory;

    /** Fills the databases, and restarts node a with a heap for only one of them. */
    private static Store restartAndStall(SleepingCluster cluster, SmallDisk disk) throws IOException, StoreException {
        for (int from = 0; from < DATABASES * KEYS; from += 200) {
            cluster.fill(1 + from / KEYS, from, from + 200);
        }
        cluster.awaitCaughtUp();
        cluster.nodes.stop("a");
        cluster.nodes.tuning(cluster.nodes.tuning().withFreeBytesMin(128 * SmallDisk.MIB));
        cluster.nodes.setUp(store -> {
            store.sleep().rules(_ -> cluster.rule);
            store.walkMemory().heapBytes(6 * SmallDisk.MIB);
        });
        disk.fill(17 * SmallDisk.MIB);
        Store store = cluster.nodes.start("a").store();
        Await.until("the replay waits", () -> store.sleep().stallReason().isPresent());
        return store;
    }

    @Test
    void itStopsWithoutApplyingTheRestAndContinuesByItselfAfterAStartWithNoSpaceAtAll() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 400);
                SleepingCluster cluster = SleepingCluster.of(disk.folder(), "a")) {
            Replica stopped =
                    restartAndStall(cluster, disk).replicas().iterator().next();
            cluster.nodes.stop("a");
            assertThat(stopped.state().memoryBytes()).isLessThan(6 * SmallDisk.MIB);

            disk.fill(0);
            Store store = cluster.nodes.start("a").store();
            assertThat(cluster.nodes.replica("a").degradation().orElseThrow()).contains("no disk space");
            try (FileChannel filler =
                    FileChannel.open(disk.folder().resolve("of-another-program"), StandardOpenOption.WRITE)) {
                filler.truncate(filler.size() - 17 * SmallDisk.MIB);
            }
            Await.until("the replay waits", () -> store.sleep().stallReason().isPresent());
            assertThat(store.sleep().stallReason().orElseThrow()).contains("MiB");
            disk.free();

            assertThat(cluster.run(1, "INCR n")).containsExactly(Reply.ONE);
            assertThat(store.sleep().stallReason()).isEmpty();
            for (int database = 2; database <= DATABASES; database++) {
                assertThat(store.keyCount(database)).isEqualTo(KEYS);
            }
        }
    }

    @Test
    void itEntersAFailoversEpochMeanwhileAndLosesNothing() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 400);
                SleepingCluster cluster = SleepingCluster.of(disk.folder(), "a")) {
            Store store = restartAndStall(cluster, disk);
            Replica stalled = cluster.nodes.replica("a");

            cluster.nodes.want(List.of("a"), SegmentPressureTest.epochFrom("a", stalled));

            Await.until("it enters the epoch", () -> stalled.epoch() == 1);
            disk.free();
            assertThat(cluster.run(1, "INCR n")).containsExactly(Reply.ONE);
            for (int database = 2; database <= DATABASES; database++) {
                assertThat(store.keyCount(database)).isEqualTo(KEYS);
            }
        }
    }

    @Test
    void itGivesUpItsLeadership() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("a"), 400);
                SleepingCluster cluster = SleepingCluster.of(directory, "a", "b", "c")) {
            cluster.nodes.lead("b");
            Store store = restartAndStall(cluster, disk);

            Await.until(
                    "node a is elected",
                    () -> cluster.nodes.leader().transferLeadership(Optional.of("a"), Duration.ofSeconds(2)));

            assertThat(cluster.run(0, "INCR n")).containsExactly(Reply.ONE);
            assertThat(store.sleep().stallReason()).isPresent();
            disk.free();
            cluster.nodes.awaitEqualDigests();
        }
    }
}
