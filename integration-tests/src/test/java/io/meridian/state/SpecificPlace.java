// SPDX-License-Identifier: Apache-2.0
package io.meridian.state;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.apply.GroupState;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.part.DatabasePart;
import io.meridian.engine.part.Parts;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The places that cannot iterate over the parts, because each part needs code of its own there, or none. A new part
 * must say what happens to it in each place that concerns it, so that no omission is an oversight.
 */
enum SpecificPlace {
    OLD_STATE(
            "the export of old state into a folder of lost writes (OldState, in MissedSwitch and IncompleteFolders)",
            Parts::all,
            Map.ofEntries(
                    entry(
                            "scripts",
                            "The RDB file has the functions. Cached scripts are left out: clients refill them."),
                    entry("queue", "Its messages are listed. Its other rows and its usage are left out."),
                    entry("topics", "Their records are listed. Their other rows and their usage are left out."),
                    entry("search indexes", "Left out: an index is derived from the keys, and can be created again."),
                    entry("users", "Left out: the export is for recovering data."),
                    entry("settings", "Left out: they are a copy of the database's record."),
                    entry("idempotency keys", "Left out: they are not data, and expire."),
                    entry("nonces", "Left out: they are not data, and expire."),
                    entry("request usage", "Left out: nothing can add it to the surviving usage."),
                    entry("storage history", "Left out: nothing can add it to the surviving history."),
                    entry("cluster metadata", "Left out: it belongs to no database."),
                    entry("cluster records", "Left out: LostRecords keeps them."),
                    entry("import progress", Reasons.BOOKKEEPING),
                    entry("key ownership", Reasons.BOOKKEEPING),
                    entry("subscriber counts", Reasons.BOOKKEEPING),
                    entry("restore lock", Reasons.BOOKKEEPING),
                    entry("dropped ids", Reasons.BOOKKEEPING),
                    entry("regional quorums", Reasons.BOOKKEEPING),
                    entry("leader epochs", Reasons.BOOKKEEPING))),
    LOST_OPERATIONS(
            "the replay of lost writes, which drops internal commands that have no substitute (LostWrite)",
            Parts::withTables,
            Map.of(
                    "queue",
                    "LostOperations chooses the operations that are replayed.",
                    "topics",
                    "LostTopicOperations chooses the operations that are replayed.",
                    "search indexes",
                    "It has no internal commands.")),
    RESTORE_QUOTAS(
            "the check that a backup fits a database's quotas (RestoreAttempt.verify)",
            Parts::withTables,
            Map.of(
                    "queue",
                    "Only the memory limit is checked, which includes its rows.",
                    "topics",
                    "Partitions and disk space are checked, and that a change feed has all keys in one group.",
                    "search indexes",
                    "Only the memory limit is checked. An index whose keys have several homes refuses queries.")),
    RESTORE_REPORT(
            "the report of what a restore replaces (RestoreAttempt.checkBeforeFirstChange)",
            Parts::withTables,
            Map.of(
                    "queue",
                    "The undelivered messages are counted.",
                    "topics",
                    "The topics are counted.",
                    "search indexes",
                    "Not reported: they are replaced with their keys.")),
    FILES(
            "the files that rows refer to, which backups and replicas must copy (DatabaseCursor.segments, ReplicaSegments)",
            Parts::withTables,
            Map.of(
                    "queue",
                    "It has none.",
                    "topics",
                    "Their segments are copied.",
                    "search indexes",
                    "Each replica derives its own."));

    private static final class Reasons {
        static final String BOOKKEEPING = "Left out: it describes only the old copy.";
    }

    private final String description;

    // The functions are method references, and the maps are unmodifiable.
    @SuppressWarnings("ImmutableEnumChecker")
    private final Function<Parts, List<? extends DatabasePart>> concerned;

    // As above.
    @SuppressWarnings("ImmutableEnumChecker")
    private final Map<String, String> outcomes;

    /** @param outcomes what happens there, by the name of the part */
    SpecificPlace(
            String description, Function<Parts, List<? extends DatabasePart>> concerned, Map<String, String> outcomes) {
        this.description = description;
        this.concerned = concerned;
        this.outcomes = outcomes;
    }

    /** Fails for a part that has not said what happens to it here, and for a name that no part has. */
    void assertCoversEveryPart(CommandTable commands) {
        assertThat(concerned.apply(new GroupState(commands).parts()))
                .extracting(part -> part.spec().name())
                .as("handle each new part in %s, or leave it out, and say which in SpecificPlace.%s", description, this)
                .containsExactlyInAnyOrderElementsOf(outcomes.keySet());
    }
}
