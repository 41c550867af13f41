// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.option.NodeOptions;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.AllCommands;
import io.meridian.store.common.Membership;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.RestoredState;
import io.meridian.store.files.StoreException;
import io.meridian.store.logstorage.StorageCallbacks;
import io.meridian.time.NodeClock;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RestoredReplicaTest {
    @TempDir
    private Path store;

    private ReplicaFolder open() throws StoreException {
        return ReplicaFolder.open(
                store.resolve("groups").resolve(Membership.raftNameOf("us/0")), "shop", "a", "us/0", List.of("a"));
    }

    private static GroupState state() {
        EntryWriter entry = new EntryWriter();
        entry.begin(1_000, 7);
        entry.add(new Section.Genesis(7, 1));
        GroupState state = new GroupState(AllCommands.TABLE);
        var _ = state.open(1, entry.finish()).applyNext(null);
        return state;
    }

    @Test
    void anInterruptedFirstStartKeepsTheRestoredState() throws Exception {
        RestoredReplica replica = new RestoredReplica(store, "us/0");
        replica.finish(replica.write(state(), _ -> InputStream.nullInputStream(), _ -> false), AllCommands.TABLE);
        ReplicaFolder folder = open();
        RaftStorage storage = new RaftStorage(
                new StorageCallbacks() {}, folder, new DiskSpace(store, 0), () -> true, NodeClock.ofSystem());
        NodeOptions options = new NodeOptions();
        options.setInitialConf(new Configuration());
        RestoredState restored = new RestoredState(folder.directory());
        long index = restored.index();
        // Makes the installation fail after it has taken the keyspace.
        Path unreadable = Files.createSymbolicLink(
                restored.file().resolveSibling("db-1-" + "0".repeat(32)), store.resolve("absent"));
        assertThatThrownBy(() -> RestoredReplica.adopt(folder, true, storage, options))
                .hasMessageContaining("cannot be used");
        Files.delete(unreadable);

        RestoredReplica.adopt(folder, true, storage, options);

        assertThat(folder.newestSnapshot()).isEqualTo(index);
        assertThat(restored.exists()).isFalse();
    }

    @Test
    void aRestoreThatFailsVerificationStartsNoReplica() throws Exception {
        RestoredReplica replica = new RestoredReplica(store, "us/0");
        RestoredReplica.Written written = replica.write(state(), _ -> InputStream.nullInputStream(), _ -> false);
        byte[] bytes = Files.readAllBytes(written.file());
        bytes[bytes.length / 2] ^= 1;
        Files.write(written.file(), bytes);

        assertThatThrownBy(() -> replica.finish(written, AllCommands.TABLE))
                .hasMessageContaining("differs from what was written");
        assertThatThrownBy(this::open).hasMessageContaining("was interrupted");
    }

    @Test
    void anInterruptedRestoreMayBeRepeatedAndAFinishedOneIsNotOverwritten() throws Exception {
        RestoredReplica replica = new RestoredReplica(store, "us/0");
        var _ = replica.write(state(), _ -> InputStream.nullInputStream(), _ -> false);

        RestoredReplica.Written written = replica.write(state(), _ -> InputStream.nullInputStream(), _ -> false);
        replica.finish(written, AllCommands.TABLE);

        assertThatThrownBy(() -> replica.write(state(), _ -> InputStream.nullInputStream(), _ -> false))
                .hasMessageContaining("overwrites nothing");
        assertThat(open().initialState()).endsWith(written.digest());
    }
}
