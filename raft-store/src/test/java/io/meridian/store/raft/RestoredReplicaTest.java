// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.apply.GroupState;
import io.meridian.engine.family.AllCommands;
import io.meridian.store.common.Membership;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.StoreException;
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
        return GroupState.initialized(AllCommands.TABLE, 7, 1);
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
