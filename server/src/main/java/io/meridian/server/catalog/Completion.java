// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.catalog;

import io.meridian.router.topology.Topology;
import io.meridian.router.topology.TopologyEdit;

/** Notes in the catalog what the nodes have carried out; the work of the node that leads the catalog's group. */
record Completion(CatalogKeeper keeper) {
    /** To be called regularly; blocks some seconds at most. */
    void look() {
        endChange();
        releaseReplicas();
    }

    /** Ends the change that is under way once all have followed it. */
    private void endChange() {
        if (keeper.topology().isChanging()) {
            Survey survey = keeper.survey(false);
            if (survey.topology().isChanging() && survey.awaited().isEmpty()) {
                propose(TopologyEdit.completed(survey.topology(), survey::isSettled, survey::hasCaughtUp));
            }
        }
    }

    /** Lets replicas go that a change has kept because another node was away. */
    private void releaseReplicas() {
        if (hasKeptReplicas(keeper.topology())) {
            Survey survey = keeper.survey(false);
            if (hasKeptReplicas(survey.topology())) {
                TopologyEdit.released(survey.topology(), survey::isSettled, survey::hasCaughtUp)
                        .ifPresent(this::propose);
            }
        }
    }

    private static boolean hasKeptReplicas(Topology now) {
        return !now.isChanging()
                && now.record().getGroupsList().stream().anyMatch(group -> group.getOutgoingCount() > 0);
    }

    private void propose(Topology next) {
        var _ = keeper.proposeHere(next.record()).join();
    }
}
