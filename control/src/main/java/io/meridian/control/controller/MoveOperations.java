// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import com.google.protobuf.ByteString;
import io.meridian.control.common.ControlConfig;
import io.meridian.control.operation.Operation;
import io.meridian.control.operation.OperationRegistry;
import io.meridian.control.operation.Outcome;
import io.meridian.control.operation.Table;
import io.meridian.engine.Bytes;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.proto.Change;
import io.meridian.proto.MoveRecord;
import io.meridian.router.route.Layouts;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The operations that list databases and move them or their prefixes; see docs/moves.md. */
public final class MoveOperations {
    private static final int PAUSE_MILLIS_DEFAULT = 1_000;
    private static final int PAUSE_MILLIS_MIN = 100;
    private static final int PAUSE_MILLIS_MAX = 60_000;
    private static final int PREFIX_BYTES_MAX = 256;

    private final ControlConfig config;
    private final MetadataLoader loader;
    private final Store store;
    private final Layouts layouts;
    private final TopologyChanges changes;

    public MoveOperations(ControlConfig config, MetadataLoader loader, Store store, Layouts layouts) {
        this.config = config;
        this.loader = loader;
        this.store = store;
        this.layouts = layouts;
        this.changes = new TopologyChanges(loader);
    }

    public void addTo(OperationRegistry operations) {
        operations.add("databases", Operation.Role.READ, request -> request.has("replicas") ? showReplicas() : show());
        operations.add("move-database", Operation.Role.ADMIN, request -> move(request, ""));
        operations.add("place-prefix", Operation.Role.ADMIN, this::placePrefix);
        operations.add("cancel-move", Operation.Role.ADMIN, this::cancel);
    }

    private Outcome show() {
        Topology now = loader.topology();
        return Outcome.done(now.move()
                        .map(move -> "in progress: " + move.getDescription())
                        .orElse(""))
                .with(table(now, config.databases().all()));
    }

    /** Lists each database's keys in the local replicas, including keys that are moving in or out. */
    private Outcome showReplicas() {
        Table table = new Table("database", "group", "generation", "stage", "keys", "serves");
        List<Replica> replicas = store.replicas().stream()
                .sorted(Comparator.comparing(Replica::group))
                .toList();
        for (Database database : config.databases().all()) {
            Layout first = Layout.first(database.placement().group().toString());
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
        return Outcome.done("").with(table);
    }

    /** A group's prefixes, each followed by a star; a lone star denotes the keys without a placed prefix. */
    private static List<String> patternsOf(String group, Layout layout) {
        return Stream.concat(Stream.of(Bytes.EMPTY), layout.prefixes().stream().map(Layout.Prefix::start))
                .filter(start -> layout.groupOf(start).equals(group))
                .map(start -> start + "*")
                .sorted()
                .toList();
    }

    private Table table(Topology now, List<Database> databases) {
        Table table = new Table("database", "prefix", "group", "home");
        for (Database database : databases) {
            Layout layout = layoutOf(database, now);
            table.add(database.name(), Table.NONE, layout.main(), homeOf(layout.main(), now));
            layout.prefixes().stream()
                    .sorted(Comparator.comparing(Layout.Prefix::start))
                    .forEach(prefix -> table.add(
                            database.name(), prefix.start().toString(), prefix.group(), homeOf(prefix.group(), now)));
        }
        return table;
    }

    /** The groups know of moves that the topology does not: those from before a restore. */
    private Layout layoutOf(Database database, Topology now) {
        Layout kept = now.layoutOf(database);
        Layout followed = layouts.now(database.id());
        return followed.generation() > kept.generation() ? followed : kept;
    }

    private static String homeOf(String group, Topology now) {
        return now.findGroup(GroupId.parse(group))
                .map(known -> known.home().name())
                .orElse(Table.NONE);
    }

    private Outcome placePrefix(Operation.Request request) {
        String prefix = request.required("prefix");
        if (prefix.isEmpty() || Bytes.of(prefix).length() > PREFIX_BYTES_MAX) {
            throw new IllegalArgumentException("a prefix must have 1 to " + PREFIX_BYTES_MAX + " bytes");
        }
        if (prefix.endsWith("*")) {
            throw new IllegalArgumentException("a prefix is not a pattern: omit the '*'");
        }
        return move(request, prefix);
    }

    /** @param prefix empty for the keys without a placed prefix */
    private Outcome move(Operation.Request request, String prefix) {
        Database database = database(config.databases().newCatalog(), request.required("name"));
        String to = request.required("to");
        int pauseMillis = pauseMillis(request);
        ChangeKey key = prefix.isEmpty()
                ? ChangeKind.MOVE_DATABASE.of(database.name(), to)
                : ChangeKind.MOVE_PREFIX.of(prefix, database.name(), to);
        StringBuilder plan = new StringBuilder();
        Outcome outcome = changes.make(TopologyOperations.changeRequest(request, key), (edit, replicaReports) -> {
            Topology now = replicaReports.topology();
            Optional<MoveRecord> inProgress = now.move();
            if (inProgress.isPresent()) {
                Change change = now.record().getChange();
                if (key.matches(change)
                        && inProgress.get().getDescription().equals(change.getDescription())
                        && !request.isDryRun()) {
                    return;
                }
                throw new RefusedException("another operation is in progress: "
                        + inProgress.get().getDescription() + ". Wait for it, or see 'admin cancel-move'");
            }
            Layout from = layoutOf(database, now);
            String source = from.groupOf(Bytes.of(prefix));
            String target = targetOf(to, source, from, replicaReports);
            if (!target.equals(source)) {
                Layout next = from.moved(Bytes.of(prefix), target);
                if (next.prefixes().size() > Layout.PREFIXES_MAX) {
                    throw new RefusedException(
                            "a database may have " + Layout.PREFIXES_MAX + " placed prefixes at most");
                }
                plan.append(planOf(database, source, target, prefix.isEmpty() && !from.isSplit(), replicaReports));
                edit.move(MoveRecord.newBuilder()
                        .setDatabase(database.id())
                        .setSource(source)
                        .setTarget(target)
                        .setFrom(ByteString.copyFrom(from.encoded()))
                        .setTo(ByteString.copyFrom(next.encoded()))
                        .setPauseMillis(pauseMillis)
                        .setDescription(key.description())
                        .build());
            }
        });
        if (request.isDryRun() && outcome.state() == Outcome.State.DONE) {
            return Outcome.done(outcome.message() + plan);
        }
        return withDetails(outcome, List.of(database));
    }

    private String planOf(
            Database database, String source, String target, boolean isEntireDatabase, ReplicaReports replicaReports) {
        Group left = replicaReports.topology().group(GroupId.parse(source));
        Optional<Long> own =
                store.replica(source).map(replica -> replica.moveSource().memoryBytes(database.id()));
        List<NodeId> lacking = replicaReports.topology().group(GroupId.parse(target)).voters().stream()
                .filter(voter -> !left.isOn(voter))
                .toList();
        return "\n" + (isEntireDatabase && own.isPresent() ? "" : "up to ")
                + own.orElseGet(() -> replicaReports.memoryBytes(left))
                + " bytes would be copied from group " + source + " to " + target
                + "; each node needs that much free memory during the move"
                + (lacking.isEmpty()
                        ? ""
                        : ", and " + lacking + " another " + replicaReports.memoryBytes(left)
                                + " bytes for a replica of " + source);
    }

    private static int pauseMillis(Operation.Request request) {
        int millis = request.optional("pause-ms").map(Integer::parseInt).orElse(PAUSE_MILLIS_DEFAULT);
        if (millis < PAUSE_MILLIS_MIN || millis > PAUSE_MILLIS_MAX) {
            throw new IllegalArgumentException(
                    "'pause-ms' must be from " + PAUSE_MILLIS_MIN + " to " + PAUSE_MILLIS_MAX);
        }
        return millis;
    }

    /** Looks up a database by name; throws IllegalArgumentException if there is none. */
    public static Database database(Catalog catalog, String name) {
        return catalog.find(name)
                .orElseThrow(() -> new IllegalArgumentException("the cluster has no database " + name + "; it has: "
                        + catalog.databases().stream().map(Database::name).collect(Collectors.joining(", "))));
    }

    /**
     * Resolves a group or region name to a target group. Within a region it prefers the group that already has the
     * keys, then one with other keys of the database (so that one command can use both), then the one with the least
     * data.
     */
    private static String targetOf(String named, String source, Layout from, ReplicaReports replicaReports)
            throws RefusedException {
        return replicaReports.topology().groups().stream()
                .filter(group -> group.id().toString().equals(named)
                        || group.home().name().equals(named))
                .min(Comparator.<Group, Boolean>comparing(
                                group -> !group.id().toString().equals(source))
                        .thenComparing(group -> !from.has(group.id().toString()))
                        .thenComparingLong(replicaReports::memoryBytes))
                .map(group -> group.id().toString())
                .orElseThrow(() -> new RefusedException("there is no group named " + named
                        + ", and no group has its home there: see 'admin topology'"));
    }

    private Outcome cancel(Operation.Request request) {
        ChangeKey key = ChangeKind.CANCEL_MOVE.of();
        TopologyChanges.ChangeRequest changeRequest =
                new TopologyChanges.ChangeRequest(key, request.optional("run").orElse(""), request.isDryRun(), true);
        return withDetails(
                changes.make(
                        changeRequest,
                        (edit, replicaReports) -> replicaReports
                                .topology()
                                .move()
                                .ifPresent(move -> edit.move(move.toBuilder()
                                        .setIsCancelled(true)
                                        .setDescription(key.description())
                                        .build()))),
                config.databases().all());
    }

    /** Adds the mover's progress to an outcome, or the databases' final locations once the move is done. */
    private Outcome withDetails(Outcome outcome, List<Database> databases) {
        Topology now = loader.topology();
        if (outcome.state() != Outcome.State.UNDER_WAY) {
            return outcome.table().isPresent() ? outcome.with(table(now, databases)) : outcome;
        }
        return now.move()
                .flatMap(loader.moves()::progressOf)
                .map(progress ->
                        Outcome.inProgress(progress.getText()).withProgress(progress.getDone(), progress.getTotal()))
                .orElse(outcome);
    }
}
