// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.placement;

import io.meridian.control.common.Attempts;
import io.meridian.control.common.RetryPolicy;
import io.meridian.control.controller.AutomaticChanges;
import io.meridian.control.controller.MetadataLoader;
import io.meridian.control.controller.OnDemandGroups;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.metadata.VoterSpread;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Spreads the voters of the groups that are to survive a region and do not: a new metadata group, and those that were
 * restored, were failed over, or have lost a region (ADR 0098). Thread-safe, but {@link #step} is for one thread at a
 * time.
 */
final class SpreadKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(SpreadKeeper.class);

    /** Each attempt asks all nodes. */
    private static final RetryPolicy RETRIES = RetryPolicy.exponential(Duration.ofSeconds(1), Duration.ofSeconds(10));

    private final MetadataLoader loader;
    private final Relocations relocations;
    private final Locations locations;
    private final OnDemandGroups groups;
    private final AutomaticChanges changes;
    private final Map<GroupId, Attempts> attempts = new ConcurrentHashMap<>();

    SpreadKeeper(
            MetadataLoader loader, Relocations relocations, PlacementController.Parts parts, AutomaticChanges changes) {
        this.loader = loader;
        this.relocations = relocations;
        this.locations = parts.locations();
        this.groups = parts.groups();
        this.changes = changes;
    }

    boolean hasWork() {
        return firstDue().isPresent();
    }

    private Optional<GroupId> firstDue() {
        Topology now = loader.topology();
        if (Relocations.isBusy(now) || !groups.supportsSurvival()) {
            return Optional.empty();
        }
        List<GroupId> improvable = now.groups().stream()
                .filter(group -> VoterSpread.ofAnyNodes().improve(group, now).isPresent())
                .filter(group ->
                        !group.isOnlyForMetadata() || inMetadataGroup(now).isEmpty())
                .map(Group::id)
                .toList();
        attempts.keySet().retainAll(improvable);
        return improvable.stream().filter(id -> attemptsOf(id).isDue()).findFirst();
    }

    private Attempts attemptsOf(GroupId id) {
        return attempts.computeIfAbsent(id, _ -> new Attempts(RETRIES, loader.clock()));
    }

    /** The databases that have yet to leave the metadata group. */
    List<Database> inMetadataGroup(Topology now) {
        return relocations.waiting().stream()
                .filter(database -> locations.groupsOf(database, now).stream().anyMatch(Group::isOnlyForMetadata))
                .toList();
    }

    /** Starts one change, if any is due. */
    void step() {
        firstDue().ifPresent(id -> {
            try {
                changes.spread(id);
            } catch (RefusedException refused) {
                String problem = String.valueOf(refused.getMessage());
                if (!problem.equals(attemptsOf(id).error())) {
                    LOG.info("the voters of group {} cannot be spread yet: {}", id, problem);
                }
                attemptsOf(id).fail(problem);
            }
        });
    }
}
