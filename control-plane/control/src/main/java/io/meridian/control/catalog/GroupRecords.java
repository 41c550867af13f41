// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import io.meridian.control.common.ControlException;
import io.meridian.control.common.GroupCalls;
import io.meridian.control.records.Timeline;
import io.meridian.engine.Args;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.family.catalog.CatalogCommands;
import io.meridian.engine.family.catalog.DatabaseListing;
import io.meridian.engine.family.catalog.DatabaseStatus;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Database;
import io.meridian.proto.DatabaseRecord;
import io.meridian.router.route.InternalProposer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads, updates and drops the copies that groups have of databases' records. Thread-safe; its methods block. */
public final class GroupRecords {
    /** A group whose leader has been silent for this long is not asked for a listing. */
    private static final long SILENT_MILLIS = 10_000;

    private final GroupCalls groups;

    /**
     * The answers of a database's groups to one command.
     *
     * @param entries the log entry of each answer
     * @param failures the groups that did not answer
     */
    record Responses(
            Map<String, DatabaseStatus> statuses,
            Map<String, Layout.Fence> entries,
            Map<String, ControlException> failures) {
        boolean isComplete() {
            return failures.isEmpty();
        }

        /** Whether a group has a copy of this database, or did not answer its opening and may yet apply it. */
        boolean mayHaveOpened(String uuid) {
            return copies().values().stream().anyMatch(copy -> copy.getUuid().equals(uuid))
                    || failures.values().stream().anyMatch(failed -> failed.kind() == ControlException.Kind.UNKNOWN);
        }

        boolean isDropped() {
            return statuses.values().stream().anyMatch(DatabaseStatus::isDropped);
        }

        /** The record that each group has, if it has one. */
        Map<String, DatabaseRecord> copies() {
            Map<String, DatabaseRecord> copies = new TreeMap<>();
            statuses.forEach((group, status) -> Optional.ofNullable(status.copy())
                    .ifPresent(copy -> copies.put(group, RecordRules.recordOf(copy))));
            return copies;
        }

        /** Whether a group's copy is the one that the database started with, and not one that a move has brought. */
        boolean isFirstGroup(String group) {
            KeyOwnership ownership = Objects.requireNonNull(statuses.get(group)).ownership();
            return ownership == null
                    || (ownership.layout().generation() == 0
                            && ownership.layout().has(group));
        }

        /** Why some groups did not answer. */
        String reason() {
            return failures.values().stream().map(ControlException::getMessage).collect(Collectors.joining("; "));
        }
    }

    /** The managed databases of one group, in one timeline of it. */
    record Listed(Timeline timeline, DatabaseListing databases) {}

    public GroupRecords(GroupCalls groups) {
        this.groups = groups;
    }

    /** The groups that serve a database, as far as this node knows. */
    List<String> servingGroups(DatabaseRecord record) {
        return groups.layoutOf(Database.of(record)).groups();
    }

    /** The groups that this node knows to take or to have taken part in a move of a database. */
    Set<String> groupsInMoves(int id) {
        Set<String> found = new TreeSet<>();
        groups.views().stream()
                .filter(view -> view.ownerships().containsKey(id))
                .forEach(view -> found.add(view.group()));
        groups.topology().move().filter(move -> move.getDatabase() == id).ifPresent(move -> {
            found.add(move.getSource());
            found.add(move.getTarget());
        });
        return found;
    }

    /**
     * Asks groups for their copies, and also the groups to which those have passed keys.
     *
     * @param down the groups that are not asked, because they have just failed; this method adds to them
     */
    Responses inspect(int id, Collection<String> first, Map<String, ControlException> down) {
        Args line = CatalogCommands.statusLine(id);
        return walk(first, down, group -> groups.read(group, OpenDatabases.SYSTEM_ID, line), GroupRecords::successors);
    }

    /** Opens a database or updates its copy, in these groups and those to which they have passed keys. */
    Responses open(DatabaseRecord record, Collection<String> first, Map<String, ControlException> down) {
        Args line = record.getRevision() > RecordRules.FIRST_ACTIVE_REVISION
                ? CatalogCommands.updateLine(record.getId(), RecordRules.copyOf(record))
                : CatalogCommands.openLine(record.getId(), RecordRules.copyOf(record));
        return walk(first, down, group -> write(group, line), GroupRecords::successors);
    }

    /** Drops a database in these groups, and in all that took part in their moves and so may retain old keys. */
    Responses drop(int id, Collection<String> first, Map<String, ControlException> down) {
        Args line = CatalogCommands.dropLine(id);
        return walk(first, down, group -> write(group, line), GroupRecords::relatives);
    }

    /** Drops a database in those of these groups in which no client has used it. */
    Responses dropIfUnused(int id, Collection<String> holders) {
        Args line = CatalogCommands.dropIfUnusedLine(id);
        return walk(holders, new HashMap<>(), group -> write(group, line), GroupRecords::successors);
    }

    private InternalProposer.Result write(String group, Args line) {
        groups.requireLevel(group);
        return groups.write(group, OpenDatabases.SYSTEM_ID, line);
    }

    private static Stream<String> successors(KeyOwnership ownership) {
        return ownership.next().groups().stream();
    }

    private static Stream<String> relatives(KeyOwnership ownership) {
        return Stream.of(ownership.layout(), ownership.next())
                .flatMap(layout -> Stream.concat(
                        layout.groups().stream(), layout.fences().stream().map(Layout.Fence::group)));
    }

    private Responses walk(
            Collection<String> first,
            Map<String, ControlException> down,
            Function<String, InternalProposer.Result> call,
            Function<KeyOwnership, Stream<String>> next) {
        Responses responses = new Responses(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
        Set<String> seen = new HashSet<>();
        Queue<String> left = new ArrayDeque<>(first);
        for (String group = left.poll(); group != null; group = left.poll()) {
            if (!seen.add(group) || !groups.exists(group)) {
                continue;
            }
            ControlException known = down.get(group);
            if (known != null) {
                responses.failures().put(group, known);
                continue;
            }
            try {
                InternalProposer.Result answer = call.apply(group);
                DatabaseStatus status = DatabaseStatus.decoded(GroupCalls.bulkOf(answer));
                responses.entries().put(group, answer.entry());
                responses.statuses().put(group, status);
                Stream.ofNullable(status.ownership()).flatMap(next).forEach(left::add);
            } catch (ControlException failed) {
                responses.failures().put(group, failed);
                down.put(group, failed);
            }
        }
        return responses;
    }

    /**
     * Lists the open and dropped databases of groups, all at once.
     *
     * @param down receives the groups that do not answer, which the result lacks
     */
    Map<String, Listed> list(Collection<String> names, Map<String, ControlException> down) {
        Map<String, Future<Listed>> calls = new TreeMap<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            names.forEach(group -> calls.put(group, threads.submit(() -> list(group))));
        }
        if (Thread.currentThread().isInterrupted()) {
            throw ControlException.interrupted(ControlException.Kind.UNAVAILABLE);
        }
        Map<String, Listed> listed = new TreeMap<>();
        calls.forEach((group, call) -> {
            if (call.state() == Future.State.SUCCESS) {
                listed.put(group, call.resultNow());
            } else if (call.exceptionNow() instanceof ControlException failed) {
                down.put(group, failed);
            } else {
                throw new IllegalStateException("group " + group + " cannot be listed", call.exceptionNow());
            }
        });
        return listed;
    }

    /** Whether a group lists an open database, or does not answer. */
    public boolean mayHaveOpenDatabases(String group) {
        try {
            return !list(group).databases().recordHashes().isEmpty();
        } catch (ControlException _) {
            return true;
        }
    }

    private Listed list(String group) {
        if (groups.route(group)
                .filter(route -> route.view().leaderSilenceMillis() > SILENT_MILLIS)
                .isPresent()) {
            throw ControlException.Kind.UNAVAILABLE.error("the leader of group " + group + " is silent");
        }
        DatabaseListing listing = new DatabaseListing();
        InternalProposer.Result page = groups.read(group, OpenDatabases.SYSTEM_ID, listing.nextLine());
        Timeline timeline = Timeline.of(page.entry());
        while (listing.add(GroupCalls.bulkOf(page))) {
            page = groups.read(group, OpenDatabases.SYSTEM_ID, listing.nextLine());
        }
        return new Listed(timeline, listing);
    }
}
