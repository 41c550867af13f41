// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.control.placement.Locations;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.PlacementRecord;
import java.util.stream.Stream;

/** Reconciles where a database is with where its owner has asked it to be. */
final class Placements {
    private Placements() {}

    /**
     * The placement that the API shows, and that changes start from. While a change is pending, that is its target, so
     * that a client reads back what it has set. Otherwise it is where the database is, even after a failover.
     */
    static PlacementRecord promised(DatabaseRecord record, Locations.Location actual) {
        PlacementRecord asked = record.getPlacement();
        String home = record.getRelocation() == DatabaseRecord.Relocation.NEW_HOME ? asked.getHome() : actual.home();
        Stream<String> regions = record.getRelocation() == DatabaseRecord.Relocation.NONE
                ? actual.readRegions().stream()
                : Stream.concat(Stream.of(asked.getHome()), asked.getReadRegionsList().stream());
        return PlacementRecord.newBuilder()
                .setHome(home)
                .setSurvivesRegion(asked.getSurvivesRegion())
                .addAllReadRegions(
                        regions.filter(region -> !region.equals(home)).sorted().toList())
                .setDedicated(
                        record.getRelocation() == DatabaseRecord.Relocation.NONE
                                ? actual.isDedicated()
                                : asked.getDedicated())
                .build();
    }
}
