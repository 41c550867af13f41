// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.common.ControlConfig;
import io.meridian.engine.Bytes;
import io.meridian.engine.EntryContext;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.database.MetadataDocument;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.database.RecordTable;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.Topology;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.TopologyRecord;
import io.meridian.store.backup.Recovery;
import io.meridian.store.backup.UnusableException;
import io.meridian.store.files.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The records and the topology of a recovered metadata group. The records include teams and API keys, which no other
 * group has a copy of.
 *
 * @param topology empty if it never changed
 */
record SavedCatalog(List<RecordTable.Entry> records, Optional<Topology> topology) {
    /** Tells which incarnation of a group a restore would use. */
    @FunctionalInterface
    interface Incarnations {
        Optional<Recovery.Chosen> of(String group) throws IOException;
    }

    /** Call it before the state is reset for the restore, which drops the topology. */
    static SavedCatalog of(GroupState state) {
        MetadataDocument document = state.metadata();
        try {
            return new SavedCatalog(
                    recordsOf(state),
                    document.version() == 0
                            ? Optional.empty()
                            : Optional.of(new Topology(
                                    TopologyRecord.parseFrom(document.bytes().toArray()))));
        } catch (InvalidProtocolBufferException damaged) {
            throw new IllegalStateException("the topology in the backup is unreadable", damaged);
        }
    }

    static List<RecordTable.Entry> recordsOf(GroupState state) {
        return state.view(OpenDatabases.SYSTEM_ID, 0, 0, 0).records().frozen().entries().stream()
                .filter(entry -> entry.value() != null)
                .toList();
    }

    /** The groups of the active managed databases, each with one of its databases. */
    private Map<String, DatabaseRecord> groupsInUse() {
        Map<String, DatabaseRecord> groups = new TreeMap<>();
        for (RecordTable.Entry entry : records) {
            if (DatabaseRecords.isKeyOfRecord(entry.key().toString())) {
                DatabaseRecord record = ManagedContents.parse(Objects.requireNonNull(entry.value()));
                Database database = Database.of(record);
                if (record.getState() == DatabaseRecord.State.ACTIVE) {
                    topology.map(known -> known.layoutOf(database))
                            .orElseGet(database::firstLayout)
                            .groups()
                            .forEach(group -> groups.putIfAbsent(group, record));
                }
            }
        }
        return groups;
    }

    /** Throws if a managed database is in a group without a backup: the restored cluster would find it empty. */
    void requireBackups(Incarnations saved) throws IOException {
        for (Map.Entry<String, DatabaseRecord> used : groupsInUse().entrySet()) {
            Group group = topology.flatMap(known -> known.findGroup(GroupId.parse(used.getKey())))
                    .orElse(null);
            // A backup of an earlier group with that name has other databases.
            long since = group == null ? 0 : group.lineage().getSince();
            Optional<Recovery.Chosen> chosen = saved.of(used.getKey());
            if (since > 0 && chosen.filter(found -> found.since() >= since).isEmpty()) {
                throw new UnusableException("database '" + used.getValue().getName() + "' is in group " + used.getKey()
                        + ", which has no usable backup at that time: choose another --time, or restore the other groups"
                        + " one by one with --group");
            }
        }
    }

    /**
     * Throws if the new cluster certainly has no place for some managed databases. A node knows only its own region's
     * former name, so each other region with a new name may stand for any missing one.
     *
     * @param savedRegions the regions that have backups
     * @param savedRegion the name of this node's region among them
     */
    void requireRegions(ControlConfig config, Set<String> savedRegions, String savedRegion) throws StoreException {
        Set<String> others = config.topology().regions().stream()
                .map(region -> region.id().name())
                .filter(name -> !name.equals(config.region().name()))
                .collect(Collectors.toSet());
        Map<String, String> missing = new TreeMap<>();
        groupsInUse().forEach((group, record) -> {
            String region = GroupId.parse(group).home().name();
            if (!region.equals(savedRegion) && !others.contains(region)) {
                missing.putIfAbsent(region, "database '" + record.getName() + "' is in group " + group);
            }
        });
        if (missing.size()
                > others.stream().filter(name -> !savedRegions.contains(name)).count()) {
            throw new StoreException(String.join(", and ", missing.values())
                    + ", but the configuration lacks the region " + String.join(" and ", missing.keySet())
                    + ": add it, or restore groups one by one with --group");
        }
        GroupId metadata = config.topology().metadataGroup().id();
        if (!records.isEmpty()
                && !metadata.home().equals(config.region())
                && !savedRegions.contains(metadata.home().name())
                && others.size() >= savedRegions.size()) {
            throw new StoreException(
                    "the new region " + metadata.home() + " would have the metadata group, and so lack the"
                            + " teams and API keys: leave it out, and add it after the restore with 'admin add-region'");
        }
    }

    /** Replaces the records of a recovered state, which becomes the new cluster's metadata group. */
    void copyRecordsTo(GroupState state) throws StoreException {
        List<RecordTable.Step> steps = new ArrayList<>();
        for (RecordTable.Entry old : recordsOf(state)) {
            steps.add(new RecordTable.Step(RecordTable.Action.DELETE, old.key(), RecordTable.ANY, Bytes.EMPTY));
        }
        for (RecordTable.Entry entry : records) {
            steps.add(new RecordTable.Step(
                    RecordTable.Action.PUT, entry.key(), RecordTable.ANY, Objects.requireNonNull(entry.value())));
        }
        if (steps.isEmpty()) {
            return;
        }
        if (state.featureLevel() < FeatureLevels.LEVEL_3) {
            throw new StoreException(
                    "it becomes the metadata group, but its feature level is too low for the records of"
                            + " managed databases: choose a later --time");
        }
        EntryContext at = new EntryContext(state.appliedIndex(), state.epochMillis(), 0);
        var _ = state.keyspace(OpenDatabases.SYSTEM_ID, 0, at).databaseSteps().changeRecords(steps, true);
    }
}
