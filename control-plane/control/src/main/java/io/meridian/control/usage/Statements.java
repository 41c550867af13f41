// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import io.meridian.control.catalog.FormerOwners;
import io.meridian.control.catalog.ManagedDatabases;
import io.meridian.control.common.ControlException;
import io.meridian.control.records.RecordStore;
import io.meridian.control.usage.Statement.Line;
import io.meridian.control.usage.Statement.Subject;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.FinalUsageRecord;
import java.time.YearMonth;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Computes monthly statements. One is either complete or not returned at all. Thread-safe; its methods block, and throw
 * {@link ControlException}.
 */
public final class Statements {
    private final RecordStore store;
    private final ManagedDatabases databases;
    private final Catalog catalog;
    private final UsageReader reader;
    private final FinalUsages finals;
    private final Optional<Prices> prices;

    public Statements(
            RecordStore store,
            ManagedDatabases databases,
            Catalog catalog,
            UsageReader reader,
            FinalUsages finals,
            Optional<Prices> prices) {
        this.store = store;
        this.databases = databases;
        this.catalog = catalog;
        this.reader = reader;
        this.finals = finals;
        this.prices = prices;
    }

    /** The statement for the owners that match. Configured databases have the empty owner. */
    public Statement of(YearMonth month, Predicate<String> isWanted) {
        long today = reader.today();
        Months.requireKept(month, today);
        store.sync();
        Map<Integer, DatabaseRecord> records = new HashMap<>();
        Stream.concat(databases.listConfigured().stream(), databases.records().all())
                .filter(record -> record.getState() != DatabaseRecord.State.CREATING)
                .filter(record -> FormerOwners.everyOwner(record).anyMatch(isWanted))
                .forEach(record -> records.put(record.getId(), record));

        Map<Integer, List<Line>> lines = new HashMap<>();
        Map<Integer, ControlException> unread = new HashMap<>();
        reader.readAll(
                records.values().stream().map(this::parse).toList(),
                Months.firstDay(month),
                Months.lastDay(month),
                (database, usage) -> {
                    DatabaseRecord record = Objects.requireNonNull(records.get(database.id()));
                    if (usage.state() == DatabaseUsage.State.COMPLETE) {
                        lines.put(database.id(), linesOf(record, usage, month));
                    } else if (usage.state() == DatabaseUsage.State.DISPUTED
                            || record.getState() == DatabaseRecord.State.ACTIVE) {
                        // The remaining case is a withdrawn creation, which has neither usage nor a final record.
                        unread.put(database.id(), UsageReader.incomplete(database, usage.state()));
                    }
                });

        // Last, and after another sync: a final record is written before its database is dropped.
        store.sync();
        FinalUsages.Saved saved = finals.saved();
        saved.byDatabase().forEach((id, record) -> {
            lines.put(id, linesOf(record, Subject.DELETED, month));
            unread.remove(id);
        });
        if (!unread.isEmpty()) {
            throw unread.values().iterator().next();
        }
        return new Statement(
                month,
                today > Months.lastDay(month),
                prices,
                Stream.concat(
                                lines.values().stream(),
                                saved.merged().stream().map(record -> linesOf(record, Subject.MERGED, month)))
                        .flatMap(List::stream)
                        .filter(line -> isWanted.test(line.owner()))
                        .sorted(Comparator.comparing(Line::owner)
                                .thenComparing(Line::label)
                                .thenComparing(Line::uuid))
                        .toList());
    }

    private Database parse(DatabaseRecord record) {
        return catalog.find(record.getId()).orElseGet(() -> Database.of(record));
    }

    private static List<Line> linesOf(DatabaseRecord record, DatabaseUsage usage, YearMonth month) {
        Subject own = record.getState() == DatabaseRecord.State.DELETING ? Subject.DELETED : Subject.ACTIVE;
        return usage.byOwner(record, month).entrySet().stream()
                .map(share -> new Line(
                        share.getKey(),
                        record.getUuid(),
                        FormerOwners.labelFor(record, share.getKey()),
                        share.getKey().equals(record.getOwner()) ? own : Subject.TRANSFERRED,
                        share.getValue(),
                        false))
                .toList();
    }

    private static List<Line> linesOf(FinalUsageRecord record, Subject subject, YearMonth month) {
        return record.getSharesList().stream()
                .filter(share -> share.getMonth().equals(month.toString()))
                .map(share -> new Line(
                        share.getOwner(),
                        record.getUuid(),
                        share.getLabel(),
                        subject,
                        FinalUsages.totalsOf(share),
                        record.getIsIncomplete()))
                .toList();
    }
}
