// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.placement;

import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.catalog.GroupRecords;
import io.meridian.control.common.GroupCalls;
import io.meridian.control.controller.GroupRemovals;
import io.meridian.control.records.RecordStore;
import io.meridian.metadata.Database;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.proto.DatabaseRecord.State;
import io.meridian.router.Router;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Tells which databases need a group, from the latest records and from the group itself. Thread-safe. */
public record CatalogCensus(Router router, RecordStore store, DatabaseRecords records, GroupCalls groups)
        implements GroupRemovals.DatabaseSource {
    @Override
    public List<Database> current() throws RefusedException {
        if (!store.trySync() && groups.hasLevel(groups.metadataGroup())) {
            throw new RefusedException("the metadata group " + groups.metadataGroup()
                    + " does not answer, so this node may not know all databases");
        }
        Map<Integer, Database> all = new LinkedHashMap<>();
        router.catalog().configured().forEach(database -> all.put(database.id(), database));
        records.all()
                .filter(record -> record.getState() != State.DELETING)
                .forEach(record -> all.putIfAbsent(record.getId(), Database.of(record)));
        return List.copyOf(all.values());
    }

    @Override
    public boolean mayHaveOpenDatabases(GroupId group) {
        return groups.hasLevel(group.toString()) && new GroupRecords(groups).mayHaveOpenDatabases(group.toString());
    }
}
