// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.operation.Operation;
import io.meridian.control.operation.Outcome;
import io.meridian.control.operation.Table;
import io.meridian.engine.Bytes;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.Topology;
import io.meridian.router.route.Layouts;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The {@code databases} operation: where databases are, or what the local replicas hold of them. */
record LocationListing(
        Catalog catalog, DatabaseRecords records, Layouts layouts, Store store, Supplier<Topology> topology)
        implements Operation {
    /** How many created databases are listed unless all are requested. */
    private static final int CREATED_MAX = 100;

    @Override
    public Outcome execute(Request request) {
        Topology now = topology.get();
        List<Database> all = request.optional("name")
                .map(name -> List.of(MoveOperations.database(catalog, name)))
                .orElseGet(this::all);
        int shown = request.has("all")
                ? all.size()
                : Math.min(all.size(), catalog.configured().size() + CREATED_MAX);
        List<String> lines = new ArrayList<>();
        if (!request.has("replicas")) {
            now.move().ifPresent(move -> lines.add("in progress: " + move.getDescription()));
        }
        if (shown < all.size()) {
            lines.add((all.size() - shown) + " more databases are not shown: name one, or add --all");
        }
        List<Database> databases = all.subList(0, shown);
        return Outcome.done(String.join("\n", lines))
                .with(request.has("replicas") ? replicasOf(databases) : locationsOf(databases, now));
    }

    /** Includes the databases that clients cannot use, because they are being created or deleted. */
    private List<Database> all() {
        Stream<Database> unserved = records.all()
                .filter(record -> catalog.find(record.getId()).isEmpty())
                .map(Database::of);
        return Stream.concat(catalog.databases().stream(), unserved).toList();
    }

    /** Lists each database's keys in the local replicas, including keys that are moving in or out. */
    private Table replicasOf(List<Database> databases) {
        Table table = new Table("database", "group", "generation", "stage", "keys", "serves");
        List<Replica> replicas = store.replicas().stream()
                .sorted(Comparator.comparing(Replica::group))
                .toList();
        for (Database database : databases) {
            Layout first = database.firstLayout();
            for (Replica replica : replicas) {
                String group = replica.group();
                KeyOwnership known = replica.ownerships().get(database.id());
                long keys = replica.moveSource().size(database.id());
                if (known != null || keys > 0 || first.has(group)) {
                    table.add(
                            database.name(),
                            group,
                            known == null ? 0 : known.layout().generation(),
                            (known == null ? KeyOwnership.Stage.SETTLED : known.stage())
                                    .name()
                                    .toLowerCase(Locale.ROOT),
                            keys,
                            patternsOf(group, known == null ? first : known.next()));
                }
            }
        }
        return table;
    }

    /** A group's prefixes, each followed by a star; a lone star denotes the keys without a placed prefix. */
    private static List<String> patternsOf(String group, Layout layout) {
        return Stream.concat(Stream.of(Bytes.EMPTY), layout.prefixes().stream().map(Layout.Prefix::start))
                .filter(start -> layout.groupOf(start).equals(group))
                .map(start -> start + "*")
                .sorted()
                .toList();
    }

    /**
     * One row per database and placed prefix. It has the regions only if they differ between groups, and the state,
     * owner and label only if one of the databases is managed.
     */
    Table locationsOf(List<Database> databases, Topology now) {
        boolean showsRegions = now.groups().stream().anyMatch(Group::isRestricted);
        boolean showsRecords = databases.stream().anyMatch(Database::isManaged);
        List<String> columns = new ArrayList<>(List.of("database", "prefix", "group", "home"));
        if (showsRegions) {
            columns.add("regions");
        }
        if (showsRecords) {
            columns.addAll(List.of("state", "owner", "label"));
        }
        Table table = new Table(columns.toArray(String[]::new));
        for (Database database : databases) {
            Layout layout = layouts.newestRouted(database, now);
            Map<Bytes, String> groups = new TreeMap<>(Map.of(Bytes.EMPTY, layout.main()));
            layout.prefixes().forEach(prefix -> groups.put(prefix.start(), prefix.group()));
            groups.forEach((prefix, name) -> {
                Optional<Group> group = now.findGroup(GroupId.parse(name));
                String home = group.map(known -> known.home().name()).orElse(Table.NONE);
                List<Object> cells = new ArrayList<>(List.of(database.name(), prefix.toString(), name, home));
                if (showsRegions) {
                    cells.add(group.<Object>map(now::regionsOf).orElse(Table.NONE));
                }
                if (showsRecords) {
                    cells.addAll(recordCells(database));
                }
                table.add(cells.toArray());
            });
        }
        return table;
    }

    private static List<String> recordCells(Database database) {
        return database.record()
                .map(record -> List.of(
                        record.getState().name().toLowerCase(Locale.ROOT), record.getOwner(), record.getLabel()))
                .orElse(List.of("active", Table.NONE, Table.NONE));
    }
}
