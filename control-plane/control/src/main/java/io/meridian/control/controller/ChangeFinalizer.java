// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.metadata.ChangeCompletion;
import io.meridian.metadata.Topology;
import io.meridian.metadata.VoteBalancer;

/** Completes topology changes once the nodes have carried them out. Runs on the metadata group's leader. */
record ChangeFinalizer(MetadataLoader loader) {
    /** Whether {@link #tick} may have anything to do. Does not block. */
    boolean hasWork() {
        Topology now = loader.topology();
        return now.isChanging() || hasRetainedReplicas(now) || mayRestoreVoters(now);
    }

    /** Call periodically; blocks for a few seconds at most. */
    void tick() {
        completeChange();
        releaseReplicas();
        restoreVoters();
    }

    /** Promotes nodes that were down during a switchover or failover, once they have caught up. */
    private void restoreVoters() {
        if (mayRestoreVoters(loader.topology())) {
            // A refusal, as when a group has no leader, is retried on the next tick.
            var _ = new TopologyChanges(loader)
                    .make(
                            new TopologyChanges.ChangeRequest(ChangeKind.RESTORE_VOTERS.of(), "", false, false),
                            (edit, replicaReports) -> {
                                edit.restoreVoters((node, group) ->
                                        replicaReports.mayVote(node) && replicaReports.hasCaughtUp(node, group));
                                edit.awaitNoNodes();
                            });
        }
    }

    private boolean mayRestoreVoters(Topology now) {
        if (now.isChanging() || now.record().getGroupsList().stream().allMatch(group -> group.getWantedVoters() == 0)) {
            return false;
        }
        VoteBalancer votes = new VoteBalancer(now);
        // Avoids collecting replica reports while the nodes are down, which may be for a long time.
        return now.groups().stream()
                .flatMap(group -> votes.missingIn(group).stream())
                .anyMatch(loader::isReachable);
    }

    /** Completes the change in progress once all nodes have applied it. */
    private void completeChange() {
        if (loader.topology().isChanging()) {
            ReplicaReports replicaReports = loader.collectReports(false);
            if (replicaReports.topology().isChanging()
                    && replicaReports.awaited().isEmpty()) {
                propose(ChangeCompletion.completed(
                        replicaReports.topology(), replicaReports::isSettled, replicaReports::hasCaughtUp));
            }
        }
    }

    /** Drops replicas that a change retained because another node was down. */
    private void releaseReplicas() {
        if (hasRetainedReplicas(loader.topology())) {
            ReplicaReports replicaReports = loader.collectReports(false);
            if (hasRetainedReplicas(replicaReports.topology())) {
                ChangeCompletion.released(
                                replicaReports.topology(), replicaReports::isSettled, replicaReports::hasCaughtUp)
                        .ifPresent(this::propose);
            }
        }
    }

    private static boolean hasRetainedReplicas(Topology now) {
        return !now.isChanging()
                && now.record().getGroupsList().stream().anyMatch(group -> group.getOutgoingCount() > 0);
    }

    private void propose(Topology next) {
        var _ = loader.proposeLocally(next.record()).join();
    }
}
