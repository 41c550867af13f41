// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.read;

import io.meridian.store.common.ReplicaCounters;
import io.meridian.store.common.StoreContext;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.propose.Batcher;
import io.meridian.store.raft.ApplyProgress;
import io.meridian.store.raft.Freshness;
import io.meridian.store.raft.RaftMember;
import io.meridian.store.state.AppliedState;

/** The parts of a replica from which its read indexes are found. */
public record ReadParts(
        StoreContext context,
        ReplicaFolder folder,
        AppliedState state,
        RaftMember raft,
        Batcher batcher,
        ApplyProgress progress,
        Freshness freshness,
        ReplicaCounters counters) {}
