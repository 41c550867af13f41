// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.Task;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.list.ListValue;
import io.meridian.engine.value.ValueType;
import io.meridian.engine.value.ValueTypes;
import io.meridian.store.TestClient.Result;
import io.meridian.store.raft.Applier;
import io.meridian.store.raft.StandaloneApplier;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An entry that cannot be applied, or a snapshot that cannot be loaded, stops the replica permanently and reports why.
 */
final class ApplierFailureTest {
    @TempDir
    Path directory;

    @Test
    void aDamagedEntryStopsTheReplicaAndIsNotSkippedAfterARestart() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of())) {
            cluster.startAll();
            TestClient client = new TestClient();
            client.run(cluster, "SET k v");
            Replica replica = cluster.leader();

            replica.raft().apply(new Task(ByteBuffer.wrap(new byte[] {1, 2, 3, 4, 5, 6, 7}), _ -> {}));

            Await.until("it has stopped", () -> replica.status().problem().isPresent() && !replica.isLeader());
            assertThat(replica.status().problem().orElseThrow()).contains("could not be applied");
            assertThat(replica.isServing()).isFalse();
            assertThat(replica.stoppedError())
                    .hasValue(new Reply.Failure("CLUSTERDOWN the replica of group here/0 on this node has stopped"));
            assertThat(TestClient.read(replica, "GET k"))
                    .isEqualTo(replica.stoppedError().orElseThrow());
            assertThat(TestClient.get(client.send(replica, "SET k w"))).isInstanceOf(Result.Failed.class);
            assertThatThrownBy(() -> TestClient.get(TestClient.readLinearizable(replica, "GET k")))
                    .isInstanceOf(TestClient.ReadFailed.class);

            cluster.stop("a");
            Replica again = cluster.start("a").replica();
            Await.until(
                    "it stops at the same entry", () -> again.status().problem().isPresent());
            assertThat(again.isServing()).isFalse();
        }
    }

    /** The file is intact, so this is a bug. Unless the replica reports it, it appears to be loading forever. */
    @Test
    @Tag("long")
    void aSnapshotWhoseLoadThrowsStopsTheReplica() throws Exception {
        ValueType faulty = new ValueType(ListValue.TYPE.tag(), "list", _ -> {
            throw new StackOverflowError();
        });
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of("far"))) {
            cluster.startAll();
            cluster.stop("far");
            LostDiskTest.deleteAll(cluster.directoryOf("far"));
            new TestClient().run(cluster, "RPUSH list element");
            cluster.compactLog();
            cluster.version(
                    "far",
                    new CommandTable(
                            AllCommands.TABLE.commands(),
                            FeatureLevels.KNOWN,
                            new ValueTypes(List.of(faulty)),
                            AllCommands.PARTS));

            Replica far = cluster.start("far").replica();

            Await.until("it has stopped", () -> far.status().problem().isPresent());
            assertThat(far.status().problem().orElseThrow()).contains("could not be loaded", "StackOverflowError");
            assertThat(far.stoppedError()).isPresent();
        }
    }

    /** Reads can arrive between the failure and the notification of all listeners. */
    @Test
    void noReadSeesThePartialEffectsOfAFailedEntry() throws IOException {
        StandaloneApplier alone = new StandaloneApplier(directory);
        List<Reply> refusals = new ArrayList<>();
        alone.applier.listen(new Applier.Listener() {
            @Override
            public void onElected(long term) {}

            @Override
            public void onSteppedDown(String reason) {}

            @Override
            public void onFollowing(String leader) {}

            @Override
            public void failed(String reason) {
                refusals.add(alone.state.answer(0, 0, _ -> Reply.OK, _ -> {}));
            }
        });
        EntryWriter entry = new EntryWriter();
        entry.begin(System.currentTimeMillis(), 1);
        entry.add(new Section.Genesis(1, 2));
        entry.add(new TestClient().batch("SET half v"));
        entry.add(new Section.FeatureLevel(FeatureLevels.KNOWN.highest() + 1, "99.1.0"));

        alone.applier.onApply(new OneEntry(entry.finish()));

        assertThat(refusals).singleElement().isInstanceOf(Reply.Failure.class);
    }

    /** The parts of JRaft's entry iterator that the applier uses. */
    private static final class OneEntry implements Iterator {
        private final Bytes entry;
        private boolean isTaken;

        OneEntry(Bytes entry) {
            this.entry = entry;
        }

        @Override
        public boolean hasNext() {
            return !isTaken;
        }

        @Override
        public ByteBuffer next() {
            isTaken = true;
            return getData();
        }

        @Override
        public ByteBuffer getData() {
            return ByteBuffer.wrap(entry.toArray());
        }

        @Override
        public long getIndex() {
            return 1;
        }

        @Override
        public long getTerm() {
            return 1;
        }

        @Override
        public @Nullable Closure done() {
            return null;
        }

        @Override
        public void setAutoCommitPerLog(boolean status) {}

        @Override
        public boolean commit() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void commitAndSnapshotSync(Closure done) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void setErrorAndRollback(long entries, Status status) {
            isTaken = true;
        }
    }
}
