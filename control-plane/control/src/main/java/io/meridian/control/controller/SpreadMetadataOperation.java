// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.control.operation.Operation;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.control.operation.Outcome;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.Topology;
import io.meridian.metadata.UnknownName;
import io.meridian.metadata.VoterSpread;
import java.util.List;
import java.util.function.Supplier;

/**
 * {@code admin spread-metadata}: sets the metadata group's goal, and then reports how far the cluster has come.
 *
 * @param remaining the databases that have yet to leave the metadata group
 */
public record SpreadMetadataOperation(
        MetadataLoader loader, OnDemandGroups groups, Supplier<List<Database>> remaining) {
    public void addTo(OperationRegistry operations) {
        operations.add(
                "spread-metadata",
                Operation.Role.ADMIN,
                request -> request.has("off") ? turnOff(request) : turnOn(request));
    }

    private Outcome turnOff(Operation.Request request) {
        return new TopologyChanges(loader)
                .make(
                        TopologyOperations.changeRequest(request, ChangeKind.UNSPREAD_METADATA.of()),
                        (edit, _) -> edit.keepMetadataSpread(false));
    }

    private Outcome turnOn(Operation.Request request) {
        Topology now = loader.topology();
        Group metadata = now.metadataGroup();
        if (metadata.survivesRegion() && now.regions().size() >= VoterSpread.REGIONS && !request.isDryRun()) {
            return progress(now);
        }
        Outcome asked = new TopologyChanges(loader)
                .make(TopologyOperations.changeRequest(request, ChangeKind.SPREAD_METADATA.of()), (edit, reports) -> {
                    groups.requireSurvivable(
                            "the cluster", reports.topology().regions().size());
                    edit.keepMetadataSpread(true);
                });
        if (asked.state() != Outcome.State.DONE) {
            return asked;
        }
        return request.isDryRun()
                ? Outcome.done(asked.message() + "\nany databases of group " + metadata.id()
                        + " first move to another group in " + metadata.home() + ", one at a time")
                : progress(loader.topology());
    }

    private Outcome progress(Topology now) {
        Group metadata = now.metadataGroup();
        if (!metadata.survivesRegion()) {
            return Outcome.refused("another operator has turned this off");
        }
        if (now.isChanging()) {
            return Outcome.inProgress("in progress: " + now.record().getChange().getDescription());
        }
        List<Database> left = remaining.get();
        if (!left.isEmpty()) {
            return Outcome.inProgress(
                    "waiting to move these databases, see 'admin doctor': " + UnknownName.firstNames(left));
        }
        return VoterSpread.isSpread(metadata, now)
                ? Outcome.done("the metadata group " + metadata.id() + " survives a region, with the voters "
                        + metadata.voters())
                : Outcome.inProgress("waiting for up-to-date nodes in three regions");
    }
}
