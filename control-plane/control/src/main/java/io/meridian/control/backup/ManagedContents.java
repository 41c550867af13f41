// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.metadata.ConfiguredDatabases;
import io.meridian.metadata.Database;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.Survival;
import io.meridian.metadata.Topology;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.RestoredGroup;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What a recovered group holds of managed databases, which no configuration file describes.
 *
 * @param records the group's copies of their records, by id
 * @param dropped the ids of those that it has deleted
 */
record ManagedContents(Map<Integer, DatabaseRecord> records, BitSet dropped, Map<Integer, KeyOwnership> ownerships) {
    static ManagedContents of(GroupState state) {
        OpenDatabases open = state.view(OpenDatabases.SYSTEM_ID, 0, 0, 0).databases();
        Map<Integer, DatabaseRecord> records = new TreeMap<>();
        open.forEach((copy, id) -> records.put(id, parse(copy.record())));
        return new ManagedContents(records, open.dropped(), state.ownerships());
    }

    static DatabaseRecord parse(Bytes stored) {
        try {
            return DatabaseRecord.parser().parseFrom(stored.array(), stored.offset(), stored.length());
        } catch (InvalidProtocolBufferException damaged) {
            throw new IllegalStateException("a database's record is unreadable", damaged);
        }
    }

    boolean isManaged(int id) {
        return DatabaseIds.isCreated(id) || records.containsKey(id);
    }

    /** The databases that the restored group serves, unless another group knows of a later move. */
    List<DatabaseRecord> served() {
        return records.values().stream()
                .filter(record -> {
                    KeyOwnership ownership = ownerships.get(record.getId());
                    return ownership == null || ownership.layout().has(ownership.group());
                })
                .toList();
    }

    /** The configured databases that have moved into the restored group. */
    List<Database> movedIn(ConfiguredDatabases configured) {
        return ownerships.entrySet().stream()
                .filter(own -> !isManaged(own.getKey())
                        && !dropped.get(own.getKey())
                        && own.getValue().layout().has(own.getValue().group()))
                .flatMap(own -> configured.find(own.getKey()).stream())
                .toList();
    }

    /**
     * Describes the group that these databases need. Their records have its regions, unless a change was pending.
     *
     * @param rename gives a region's name in the new cluster
     */
    RestoredGroup.Builder describe(GroupId id, UnaryOperator<String> rename, ConfiguredDatabases configured) {
        List<DatabaseRecord> served = served();
        List<DatabaseRecord> placed = served.stream()
                .filter(record -> record.getRelocation() == DatabaseRecord.Relocation.NONE)
                .toList();
        RestoredGroup.Builder group = RestoredGroup.newBuilder().setId(id.toString());
        (placed.isEmpty() ? served : placed)
                .stream()
                        .map(DatabaseRecord::getPlacement)
                        .flatMap(placement ->
                                Stream.concat(Stream.of(placement.getHome()), placement.getReadRegionsList().stream()))
                        .map(rename)
                        .distinct()
                        .sorted()
                        .forEach(group::addRegions);
        List<Database> movedIn = movedIn(configured);
        List<Database> all = Stream.concat(served.stream().map(Database::of), movedIn.stream())
                .toList();
        // Any database that asks for something else is moved out later.
        group.setSurvivesRegion(all.stream()
                .allMatch(database -> database.placement().survival().equals(Optional.of(Survival.REGION))));
        if (!movedIn.isEmpty()) {
            group.clearRegions();
        } else if (served.size() == 1
                && placed.size() == 1
                && placed.getFirst().getPlacement().getDedicated()) {
            group.setDedicatedTo(placed.getFirst().getUuid());
        }
        for (Database database : all) {
            KeyOwnership ownership = ownerships.get(database.id());
            if (ownership != null && ownership.layout().generation() > 0) {
                group.addLayouts(Topology.recordOf(database.id(), ownership.layout()));
            }
        }
        return group;
    }
}
