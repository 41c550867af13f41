// SPDX-License-Identifier: Apache-2.0
package io.meridian.state;

import static io.meridian.cluster.StateKind.CHANGE_FEEDS;
import static io.meridian.cluster.StateKind.IDEMPOTENCY_KEYS;
import static io.meridian.cluster.StateKind.MESSAGES;
import static io.meridian.cluster.StateKind.NONCES;
import static io.meridian.cluster.StateKind.QUEUE_RUNNING;
import static io.meridian.cluster.StateKind.QUEUE_USAGE;
import static io.meridian.cluster.StateKind.REQUEST_USAGE;
import static io.meridian.cluster.StateKind.SCRIPTS;
import static io.meridian.cluster.StateKind.SETTINGS;
import static io.meridian.cluster.StateKind.SIGNING_KEYS;
import static io.meridian.cluster.StateKind.TOPICS;
import static io.meridian.cluster.StateKind.TOPIC_USAGE;
import static io.meridian.cluster.StateKind.USERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.StateKind;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.command.CommandTable;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Which mechanism copies which kind of state. {@link EveryStateIT} checks this table, and the manual shows it. */
final class StateTable {
    enum Mechanism {
        LOG_AND_RESTART("Restart", "A node restarts, and applies its log."),
        SNAPSHOT_AND_RESTART("Snapshot", "A node restarts from a snapshot."),
        SNAPSHOT_TRANSFER("New replica", "A node that has lost its disk installs a snapshot from another."),
        SLEEP("Sleep", "The database [sleeps](../concepts/isolation.md), and wakes again."),
        DATABASE_BACKUP("Database restore", "A [backup of one database](../guides/databases.md) is restored."),
        EXPORT("Export", "The database is [exported](../guides/import.md) to an RDB file, which another imports."),
        GROUP_BACKUP(
                "Cluster restore",
                "The [backups of the groups](../operations/backup.md) are restored into a new cluster."),
        MOVE("Move", "The database [moves](../operations/moves.md) to a group in another region."),
        FAILOVER("Failover", "Its region is [lost](../runbooks.md), after all writes have reached another one.");

        private final String title;
        private final String description;

        Mechanism(String title, String description) {
            this.title = title;
            this.description = description;
        }
    }

    private record Omission(Mechanism mechanism, Set<StateKind> kinds, String reason) {}

    /** The kinds of state that a mechanism deliberately does not copy. */
    private static final List<Omission> OMISSIONS = List.of(
            new Omission(
                    Mechanism.GROUP_BACKUP,
                    Set.of(QUEUE_RUNNING),
                    "The queue is paused, so that a rehearsal calls no receiver."),
            new Omission(
                    Mechanism.DATABASE_BACKUP,
                    Set.of(QUEUE_RUNNING),
                    "The queue is paused, because its messages may have been sent since the backup."),
            new Omission(
                    Mechanism.DATABASE_BACKUP,
                    Set.of(USERS, SIGNING_KEYS),
                    "The database keeps its own, so that a restore undoes no revocation."),
            new Omission(Mechanism.DATABASE_BACKUP, Set.of(SCRIPTS), "Scripts are a cache, which clients refill."),
            new Omission(
                    Mechanism.DATABASE_BACKUP,
                    Set.of(SETTINGS, IDEMPOTENCY_KEYS, NONCES, REQUEST_USAGE, QUEUE_USAGE, TOPIC_USAGE),
                    "The restored database keeps its own."),
            new Omission(Mechanism.EXPORT, Set.of(SCRIPTS, USERS), "Redis does not save them in an RDB file either."),
            new Omission(
                    Mechanism.EXPORT,
                    Set.of(StateKind.SEARCH_INDEXES),
                    "The file has the documents and the indexes that are keys, but not those of `FT.*`, nor aliases."),
            new Omission(Mechanism.EXPORT, EnumSet.range(MESSAGES, SIGNING_KEYS), "An RDB file cannot hold a queue."),
            new Omission(Mechanism.EXPORT, EnumSet.range(TOPICS, CHANGE_FEEDS), "An RDB file cannot hold topics."),
            new Omission(
                    Mechanism.EXPORT,
                    Set.of(SETTINGS, IDEMPOTENCY_KEYS, NONCES, REQUEST_USAGE, QUEUE_USAGE, TOPIC_USAGE),
                    "The importing database keeps its own."));

    /**
     * The parts that have no reply to compare before and after, and why. The engine's {@code EveryPartTest} compares
     * their bytes instead.
     */
    private static final Map<String, String> BOOKKEEPING = new TreeMap<>(Map.of(
            "storage history",
            "It grows with time, and moves with a group's last keys of the database.",
            "cluster metadata",
            "It belongs to the cluster.",
            "import progress",
            "It only lets an interrupted import resume, and moves with the database.",
            "key ownership",
            "It says what one group serves, so each move changes it.",
            "subscriber counts",
            "The nodes report them again.",
            "cluster records",
            "They belong to the cluster.",
            "restore lock",
            "It is held only during a restore.",
            "dropped ids",
            "They belong to the group.",
            "regional quorums",
            "They belong to the group. A restored group starts without any.",
            "leader epochs",
            "They belong to the group, and rise with each failover and restore."));

    private StateTable() {}

    /** Empty if the kind must survive. */
    static List<String> reasonsToOmit(StateKind kind, Mechanism mechanism) {
        return OMISSIONS.stream()
                .filter(row -> row.mechanism() == mechanism && row.kinds().contains(kind))
                .map(Omission::reason)
                .toList();
    }

    /** Fails for a part that no {@link StateKind} fills, and for a name that no part has. */
    static void assertCoversEveryPart(CommandTable commands) {
        List<String> known = Stream.concat(
                        Stream.of(StateKind.values()).map(StateKind::part), BOOKKEEPING.keySet().stream())
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
        assertThat(new GroupState(commands).parts().all())
                .extracting(part -> part.spec().name())
                .as("the registered parts: add a StateKind that fills each new one")
                .containsExactlyInAnyOrderElementsOf(known);
    }

    static String page() {
        StringBuilder page = new StringBuilder("""
                # What survives: the full table

                <!-- Generated from StateKind and StateTable by StateTableTest. Rewrite it with -Ddocs.update. -->

                `EveryStateIT` fills a database with these kinds of state, passes it through each mechanism, and checks each cell of
                this table. A number refers to a [reason](#why-some-state-is-left-out). [What survives](../concepts/what-survives.md)
                explains what the events mean for an application.

                | State |""");
        List<Mechanism> mechanisms = List.of(Mechanism.values());
        mechanisms.forEach(mechanism -> page.append(' ').append(mechanism.title).append(" |"));
        page.append("\n|---|").append("---|".repeat(mechanisms.size())).append('\n');
        List<String> reasons = OMISSIONS.stream().map(Omission::reason).toList();
        for (StateKind kind : StateKind.values()) {
            page.append("| ").append(kind.title()).append(" |");
            for (Mechanism mechanism : mechanisms) {
                List<String> own = reasonsToOmit(kind, mechanism);
                page.append(own.isEmpty() ? " yes |" : " **no** (%d) |".formatted(reasons.indexOf(own.getFirst()) + 1));
            }
            page.append('\n');
        }
        page.append("\n## The mechanisms\n\n| Column | What happens |\n|---|---|\n");
        mechanisms.forEach(mechanism -> page.append("| %s | %s |\n".formatted(mechanism.title, mechanism.description)));
        page.append("\n## Why some state is left out\n\n");
        for (int i = 0; i < reasons.size(); i++) {
            page.append("%d. %s\n".formatted(i + 1, reasons.get(i)));
        }
        page.append("\n## Internal state\n\n| State | Why it has no row above |\n|---|---|\n");
        BOOKKEEPING.forEach((part, reason) -> page.append("| The %s | %s |\n".formatted(part, reason)));
        return page.toString();
    }
}
