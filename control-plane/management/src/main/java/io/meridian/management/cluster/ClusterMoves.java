// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.cluster;

import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.controller.ChangeProgress;
import io.meridian.control.placement.Locations;
import io.meridian.management.json.Doc;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.metadata.Survival;
import io.meridian.proto.Change;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.MoveProgress;
import io.meridian.proto.MoveRecord;
import io.meridian.proto.PlacementRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The moves and changes that are running or waiting. */
record ClusterMoves(
        @Doc("The move in progress.") @Nullable RunningMove move,

        @Doc("The topology change in progress, unless it is that move.") @Nullable
        RunningChange change,

        @Doc("The last topology change, once it has ended.") @Nullable
        EndedChange last,

        @Doc("Up to 100 databases that have not reached their placement, oldest first.")
        List<PendingPlacement> placements,

        @Doc("How many such databases there are.") int placementsTotal,

        @Doc("The nodes that did not answer. None is asked while nothing is in progress.")
        List<String> missingNodes) {
    private static final int PLACEMENTS_MAX = 100;

    record RunningMove(
            String description,

            @Doc("The database's fixed name; empty if it has been deleted.")
            String database,

            @Doc("The group that the keys leave.") String source,
            String target,

            @Doc("Whether the cluster began it, for a placement or to rebalance, rather than an operator.")
            boolean automatic,

            boolean cancelled,

            @Doc("What it is doing; empty if no responding node is carrying it out.")
            String step,

            long done,
            @Doc("0 while the amount of work is unknown.") long total) {}

    record RunningChange(
            String description,
            @Doc("What it still waits for.") List<String> awaited,
            long done,
            long total) {}

    record EndedChange(
            String description,
            @Doc("Why it failed; empty if it succeeded.") String failure) {}

    record PendingPlacement(
            String databaseId,
            @Doc("The database's fixed name.") String database,
            @Doc("The name that its owner chose.") String label,

            @Doc("queued, waiting for capacity, moving or changing regions.")
            String state,

            DatabasePlacement from,
            DatabasePlacement to) {}

    record DatabasePlacement(String home, List<String> readRegions, boolean dedicated, String survive) {}

    static ClusterMoves of(
            ChangeProgress.Progress progress, Catalog catalog, DatabaseRecords records, Locations locations) {
        Change change = progress.topology().record().getChange();
        Optional<MoveRecord> move = progress.topology().move();
        boolean isMove = move.map(MoveRecord::getDescription).equals(Optional.of(change.getDescription()));
        List<DatabaseRecord> pending = records.all()
                .filter(record -> record.getState() == DatabaseRecord.State.ACTIVE
                        && record.getRelocation() != DatabaseRecord.Relocation.NONE)
                .sorted(Comparator.comparingLong(DatabaseRecord::getCreatedMillis))
                .toList();
        return new ClusterMoves(
                move.map(one -> moveOf(one, progress, catalog)).orElse(null),
                change.getIsUnderWay() && !isMove ? changeOf(change, progress) : null,
                change.getIsUnderWay() || change.getDescription().isEmpty()
                        ? null
                        : new EndedChange(change.getDescription(), change.getFailure()),
                pending.stream()
                        .limit(PLACEMENTS_MAX)
                        .map(record -> placementOf(record, locations.of(record)))
                        .toList(),
                pending.size(),
                progress.unresponsive());
    }

    private static RunningMove moveOf(MoveRecord move, ChangeProgress.Progress progress, Catalog catalog) {
        MoveProgress step = progress.move().orElse(MoveProgress.getDefaultInstance());
        return new RunningMove(
                move.getDescription(),
                catalog.find(move.getDatabase()).map(Database::name).orElse(""),
                move.getSource(),
                move.getTarget(),
                move.getIsAutomatic(),
                move.getIsCancelled(),
                step.getText(),
                step.getDone(),
                step.getTotal());
    }

    /** The last step records the change as complete. */
    private static RunningChange changeOf(Change change, ChangeProgress.Progress progress) {
        return new RunningChange(
                change.getDescription(),
                progress.awaited(),
                Math.max(0, progress.steps() - progress.awaited().size()),
                progress.steps() + 1L);
    }

    private static PendingPlacement placementOf(DatabaseRecord record, Locations.Location now) {
        PlacementRecord wanted = record.getPlacement();
        String home = record.getRelocation() == DatabaseRecord.Relocation.NEW_HOME ? wanted.getHome() : now.home();
        List<String> readRegions = Stream.concat(Stream.of(wanted.getHome()), wanted.getReadRegionsList().stream())
                .filter(region -> !region.equals(home))
                .sorted()
                .toList();
        return new PendingPlacement(
                record.getUuid(),
                record.getName(),
                record.getLabel(),
                now.modifyingState().isEmpty() ? "queued" : now.modifyingState(),
                new DatabasePlacement(
                        now.home(),
                        now.readRegions(),
                        now.isDedicated(),
                        Survival.of(now.survivesRegion()).word()),
                new DatabasePlacement(
                        home,
                        readRegions,
                        wanted.getDedicated(),
                        Survival.of(wanted.getSurvivesRegion()).word()));
    }
}
