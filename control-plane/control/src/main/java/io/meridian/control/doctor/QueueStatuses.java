// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.queue.QueuePart;
import io.meridian.engine.usage.QueueUsage;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.store.Store;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the status of all queues of a local replica, without waking a database. */
public final class QueueStatuses {
    private QueueStatuses() {}

    /** Names the queues that a restore has left paused, in the groups that this node leads. */
    public static List<Finding> findings(Store store, Catalog catalog) {
        List<Finding> findings = new ArrayList<>();
        store.replicas().stream()
                .filter(Replica::isLeader)
                .forEach(replica -> of(replica).orElse(Map.of()).forEach((id, status) -> {
                    if (status.pause() == QueueUsage.Pause.RESTORED) {
                        catalog.find(id)
                                .ifPresent(database ->
                                        findings.add(paused(database, status).inGroup(replica.group())));
                    }
                }));
        return findings;
    }

    private static Finding paused(Database database, QueueUsage.Status status) {
        return new Finding(
                Finding.Severity.WARNING,
                "queue-paused",
                "the queue of database %s has been paused since a restore; waiting messages: %d"
                        .formatted(database.name(), status.backlog()),
                "Its owner cancels the messages that were delivered after the backup, and then sends POST /v2/meridian/resume. "
                        + "POST /v2/meridian/pause keeps it paused, and ends this warning.");
    }

    /** By database; empty if the replica is not serving. It waits for the group's shared lock. */
    private static Optional<Map<Integer, QueueUsage.Status>> of(Replica replica) {
        Map<Integer, QueueUsage.Status> all = new LinkedHashMap<>();
        return Reply.OK.equals(replica.read(OpenDatabases.SYSTEM_ID, 0, collector(all)))
                ? Optional.of(all)
                : Optional.empty();
    }

    /** Like {@link #of}, but also empty if an entry holds the lock for more than a moment. */
    public static Optional<Map<Integer, QueueUsage.Status>> ifUnlocked(Replica replica) {
        Map<Integer, QueueUsage.Status> all = new LinkedHashMap<>();
        return Reply.OK.equals(replica.tryRead(OpenDatabases.SYSTEM_ID, 0, collector(all)))
                ? Optional.of(all)
                : Optional.empty();
    }

    private static Command.Query collector(Map<Integer, QueueUsage.Status> all) {
        Command.Query query = keys -> {
            keys.part(QueuePart.class).forEachServed((usage, database) -> all.put(database, usage.status()));
            return Reply.OK;
        };
        return query.answering();
    }
}
