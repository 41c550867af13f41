// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.placement;

import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.Topology;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.LayoutRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Counts the databases of each group, in any state, without visiting those that have never moved. Thread-safe. */
public final class GroupLoads {
    /** More than a cluster can have. */
    private static final int DATABASES_MAX = 1 << 20;

    private final Supplier<Topology> topology;
    private final ToIntFunction<GroupId> pressure;
    // All of these are guarded by the monitor.
    private final Map<Integer, String> firstGroups = new HashMap<>();
    private final Map<String, Integer> countByFirstGroup = new HashMap<>();
    // What the layouts of one topology add to those counts, or take away.
    private final Map<String, Integer> corrections = new HashMap<>();
    private @Nullable Topology corrected;

    /** @param pressure how full or busy a group and its nodes are, from 0 to 100 */
    public GroupLoads(
            Catalog catalog, DatabaseRecords records, Supplier<Topology> topology, ToIntFunction<GroupId> pressure) {
        this.pressure = pressure;
        this.topology = topology;
        Set<Integer> configured = new HashSet<>();
        for (Database database : catalog.configured()) {
            // It counts even once it is deleted: a node does not start if a database of its file has no group.
            configured.add(database.id());
            put(database.id(), database.placement().group().toString());
        }
        records.onChange(
                ids -> ids.stream().filter(id -> !configured.contains(id)).forEach(id -> read(id, records)));
        records.all()
                .map(DatabaseRecord::getId)
                .filter(id -> !configured.contains(id))
                .forEach(id -> read(id, records));
    }

    private synchronized void read(int id, DatabaseRecords records) {
        put(id, records.find(id).map(DatabaseRecord::getFirstGroup).orElse(null));
    }

    private synchronized void put(int id, @Nullable String group) {
        String before = group == null ? firstGroups.remove(id) : firstGroups.put(id, group);
        if (Objects.equals(before, group)) {
            return;
        }
        if (before != null) {
            countByFirstGroup.computeIfPresent(before, (_, count) -> count == 1 ? null : count - 1);
        }
        if (group != null) {
            countByFirstGroup.merge(group, 1, Integer::sum);
        }
        if (corrected != null && corrected.movedDatabases().contains(id)) {
            corrected = null;
        }
    }

    /** The lowest is best for another database: the least pressure, and then the fewest databases. */
    int rankOf(GroupId group) {
        return pressure.applyAsInt(group) * DATABASES_MAX + of(group);
    }

    /** The number of databases that have keys in a group, according to this node's records and topology. */
    synchronized int of(GroupId group) {
        Topology now = topology.get();
        if (corrected == null || corrected.version() != now.version()) {
            corrections.clear();
            for (LayoutRecord stored : now.record().getLayoutsList()) {
                String first = firstGroups.get(stored.getDatabase());
                if (first != null) {
                    corrections.merge(first, -1, Integer::sum);
                    Topology.layoutOf(stored.getLayout())
                            .groups()
                            .forEach(name -> corrections.merge(name, 1, Integer::sum));
                }
            }
            corrected = now;
        }
        return countByFirstGroup.getOrDefault(group.toString(), 0) + corrections.getOrDefault(group.toString(), 0);
    }
}
