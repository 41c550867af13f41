// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import io.meridian.engine.Bytes;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.entry.AppliedWaiters;
import io.meridian.engine.family.AllCommands;
import io.meridian.store.common.ReplicaCounters;
import io.meridian.store.common.StoreEnvironment;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.StoreException;
import io.meridian.store.memory.WalkBudget;
import io.meridian.store.segment.NodeSegments;
import io.meridian.store.segment.TestOwner;
import io.meridian.store.sleep.ReplicaSleep;
import io.meridian.store.sleep.SleepFileSource;
import io.meridian.store.sleep.SleepScheduler;
import io.meridian.store.snapshot.SnapshotFiles;
import io.meridian.store.state.AppliedState;
import io.meridian.store.state.EffectListeners;
import io.meridian.store.time.GroupClock;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** An applier without Raft, for tests that play JRaft's part. Snapshots are written on the test's thread. */
public final class StandaloneApplier {
    public final ReplicaCounters counters = new ReplicaCounters();
    public final AppliedState state = new AppliedState(
            "here/0",
            AllCommands.TABLE,
            new GroupClock(NodeClock.ofSystem()),
            new WalkBudget(() -> 0),
            NodeClock.ofSystem(),
            StoreEnvironment.SYSTEM_RANDOM);
    public final Applier applier;

    /** @param disk a folder on the disk that receives the snapshots */
    public StandaloneApplier(Path disk) throws IOException {
        this(disk, Runnable::run);
    }

    /** Writes snapshots on the given executor instead. */
    public StandaloneApplier(Path disk, Executor background) throws IOException {
        applier = new Applier(
                "here/0",
                AllCommands.TABLE,
                state,
                counters,
                new SnapshotFiles(
                        "here/0",
                        background,
                        new DiskSpace(disk, 0),
                        counters,
                        _ -> true,
                        sleep(disk),
                        new NodeSegments(NodeClock.ofSystem(), background)
                                .newFolder(disk.resolve("topics"), new TestOwner()),
                        NodeClock.ofSystem()),
                new AppliedWaiters(),
                new EffectListeners(),
                NodeClock.ofSystem());
    }

    private ReplicaSleep sleep(Path disk) throws IOException {
        SleepFileSource none = new SleepFileSource() {
            @Override
            public List<String> nodes() {
                return List.of();
            }

            @Override
            public boolean fetch(String node, SleepingKeys stub, Consumer<Bytes> out) {
                return false;
            }
        };
        SleepScheduler node = new SleepScheduler(
                "a",
                AllCommands.TABLE.values(),
                new DiskSpace(disk, 0),
                () -> Long.MAX_VALUE,
                () -> Long.MAX_VALUE,
                NodeClock.ofSystem(),
                new Random(1));
        try {
            ReplicaFolder folder =
                    ReplicaFolder.open(Files.createTempDirectory(disk, "replica"), "test", "a", "here/0", List.of("a"));
            return new ReplicaSleep("here/0", folder, state, node, none);
        } catch (StoreException unusable) {
            throw new IOException(unusable);
        }
    }
}
