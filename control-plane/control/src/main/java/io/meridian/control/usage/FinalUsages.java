// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.catalog.FormerOwners;
import io.meridian.control.common.ControlException;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordStore;
import io.meridian.control.records.StoredRecord;
import io.meridian.engine.database.DayTable;
import io.meridian.engine.queue.model.DailyCounts;
import io.meridian.metadata.Database;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.FinalUsageRecord;
import io.meridian.proto.QueueUsed;
import io.meridian.proto.TopicsUsed;
import io.meridian.proto.UsageShare;
import io.meridian.router.route.FeedWire;
import java.math.BigInteger;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the usage of deleted databases in the {@link RecordStore}, for as long as groups would have kept it.
 * Thread-safe.
 *
 * <pre>
 * usage/final/ID             the FinalUsageRecord of one database
 * usage/merged/MONTH/OWNER   the sum of those that were merged to bound their number
 * </pre>
 */
public final class FinalUsages {
    private static final Logger LOG = LoggerFactory.getLogger(FinalUsages.class);

    /**
     * Limit (diagnostics): Usage: records of deleted databases | {RECORDS_MAX}, for {Months.EARLIER_KEPT + 1} calendar
     * months | The oldest are merged by owner and month
     */
    public static final int RECORDS_MAX = 10_000;

    private static final String PREFIX = "usage/";
    private static final String FINAL = PREFIX + "final/";
    private static final String MERGED = PREFIX + "merged/";

    /** How many records one batch removes. Each may add to a few merged ones. */
    private static final int BATCH_RECORDS = 64;

    private final RecordStore store;
    private final DatabaseRecords databases;
    private final UsageReader reader;
    private final ActivityRecorder activity;
    private final int recordsMax;
    // The store's own copy could be read in the middle of a merge. Guarded by its monitor.
    private final NavigableMap<String, StoredRecord> records = new TreeMap<>();
    private int finalCount;
    // The first kept month at the time when this node last found no expired record.
    private volatile @Nullable YearMonth tidyMonth;

    /**
     * All records at one instant.
     *
     * @param byDatabase by id
     */
    record Saved(Map<Integer, FinalUsageRecord> byDatabase, List<FinalUsageRecord> merged) {}

    public FinalUsages(
            RecordStore store,
            DatabaseRecords databases,
            UsageReader reader,
            ActivityRecorder activity,
            int recordsMax) {
        this.store = store;
        this.databases = databases;
        this.reader = reader;
        this.activity = activity;
        this.recordsMax = recordsMax;
        store.onChange(this::changed);
    }

    private void changed(List<RecordStore.Change> changes) {
        synchronized (records) {
            for (RecordStore.Change change : changes) {
                if (change.key().startsWith(PREFIX)) {
                    int before = records.size();
                    records.compute(change.key(), (_, _) -> change.after().orElse(null));
                    finalCount += change.key().startsWith(FINAL) ? records.size() - before : 0;
                }
            }
        }
    }

    private List<StoredRecord> all() {
        synchronized (records) {
            return List.copyOf(records.values());
        }
    }

    /** The records in this node's copy; does not block. */
    Saved saved() {
        Saved saved = new Saved(new HashMap<>(), new ArrayList<>());
        for (StoredRecord record : all()) {
            if (record.key().startsWith(FINAL)) {
                saved.byDatabase().put(idOf(record), decode(record.value()));
            } else {
                saved.merged().add(decode(record.value()));
            }
        }
        return saved;
    }

    private static int idOf(StoredRecord record) {
        return Integer.parseInt(record.key().substring(FINAL.length()));
    }

    /** Saves the usage of a database that is about to be dropped; a {@link ManagedDatabases.DropHook}. Blocks. */
    public void save(DatabaseRecord record) {
        String key = FINAL + record.getId();
        if (store.get(key).isPresent()) {
            return;
        }
        long today = reader.today();
        DatabaseUsage usage = reader.readAsIs(Database.of(record), Months.firstDay(Months.firstKept(today)), today);
        if (usage.state() == DatabaseUsage.State.CLOSED
                && databases.find(record.getId()).isEmpty()) {
            // Another node has saved it, and has completed the deletion.
            return;
        }
        // Nodes stop reporting when the deletion starts, so the last minute would otherwise be free.
        ByteString encoded = recordOf(
                        record,
                        usage.withUnreported(
                                activity.askAll(record.getId(), 0, 0).replies(), today),
                        today)
                .toByteString();
        store.change(batch -> {
            if (batch.get(key).isEmpty()) {
                batch.put(key, encoded);
                batch.markAsRelease();
            }
        });
        try {
            tidy(Months.firstKept(today));
        } catch (ControlException failed) {
            LOG.debug("the next deletion will remove old usage records: {}", failed.getMessage());
        }
    }

    private FinalUsageRecord recordOf(DatabaseRecord record, DatabaseUsage usage, long today) {
        // Refusing an incomplete reading would keep a database with a broken layout from ever being deleted.
        FinalUsageRecord.Builder saved = FinalUsageRecord.newBuilder()
                .setUuid(record.getUuid())
                .setName(record.getName())
                .setDeletedMillis(reader.nowMillis())
                .setIsIncomplete(usage.state() != DatabaseUsage.State.COMPLETE);
        for (YearMonth month = Months.firstKept(today);
                !month.isAfter(Months.ofDay(today));
                month = month.plusMonths(1)) {
            for (Map.Entry<String, UsageTotals> share :
                    usage.byOwner(record, month).entrySet()) {
                saved.addShares(withTotals(
                        UsageShare.newBuilder()
                                .setOwner(share.getKey())
                                .setMonth(month.toString())
                                .setLabel(FormerOwners.labelFor(record, share.getKey())),
                        share.getValue()));
            }
        }
        return saved.build();
    }

    static UsageShare withTotals(UsageShare.Builder share, UsageTotals totals) {
        DailyCounts queue = totals.queue();
        TopicCounts topics = totals.topics();
        totals.regionSurvival().ifPresent(part -> share.setRegionSurvival(withTotals(UsageShare.newBuilder(), part)));
        return share.setTraffic(FeedWire.record(totals.traffic()))
                .setQueue(QueueUsed.newBuilder()
                        .setPublished(queue.published())
                        .setAttempts(queue.attempts())
                        .setDelivered(queue.delivered())
                        .setFailed(queue.failed())
                        .setCanceled(queue.canceled())
                        .setBytes(queue.bytes()))
                .setTopics(TopicsUsed.newBuilder()
                        .setProducedRecords(topics.producedRecords())
                        .setProducedBytes(topics.producedBytes())
                        .setDiskByteSeconds(
                                ByteString.copyFrom(topics.diskByteSeconds().toByteArray())))
                .setByteSeconds(ByteString.copyFrom(totals.byteSeconds().toByteArray()))
                .build();
    }

    static UsageTotals totalsOf(UsageShare share) {
        QueueUsed queue = share.getQueue();
        TopicsUsed topics = share.getTopics();
        return new UsageTotals(
                FeedWire.amounts(share.getTraffic()),
                new BigInteger(share.getByteSeconds().toByteArray()),
                new DailyCounts(
                        queue.getPublished(),
                        queue.getAttempts(),
                        queue.getDelivered(),
                        queue.getFailed(),
                        queue.getCanceled(),
                        queue.getBytes()),
                new TopicCounts(
                        topics.getProducedRecords(),
                        topics.getProducedBytes(),
                        new BigInteger(1, topics.getDiskByteSeconds().toByteArray())),
                share.hasRegionSurvival() ? Optional.of(totalsOf(share.getRegionSurvival())) : Optional.empty());
    }

    /** Removes one batch of expired records, and merges one batch if there are too many. */
    private void tidy(YearMonth firstKept) {
        if (!firstKept.equals(tidyMonth)) {
            List<StoredRecord> expired = all().stream()
                    .filter(record -> decode(record.value()).getSharesList().stream()
                            .allMatch(share -> YearMonth.parse(share.getMonth()).isBefore(firstKept)))
                    .filter(this::isSettled)
                    .limit(RecordBatch.KEYS_MAX)
                    .toList();
            if (expired.isEmpty()) {
                tidyMonth = firstKept;
            } else {
                store.change(batch -> expired.forEach(record -> batch.delete(record.key())));
            }
        }
        if (isFull()) {
            List<StoredRecord> oldest = all().stream()
                    .filter(record -> record.key().startsWith(FINAL) && isSettled(record))
                    .sorted(Comparator.comparingLong(StoredRecord::revision))
                    .limit(Math.min(BATCH_RECORDS, recordsMax))
                    .toList();
            store.change(batch -> merge(oldest, batch));
        }
    }

    private boolean isFull() {
        synchronized (records) {
            return finalCount > recordsMax;
        }
    }

    /** Whether the hook can no longer write this record again. */
    private boolean isSettled(StoredRecord record) {
        return !record.key().startsWith(FINAL) || databases.find(idOf(record)).isEmpty();
    }

    private static void merge(List<StoredRecord> singles, RecordBatch batch) {
        int keys = 0;
        for (StoredRecord single : singles) {
            FinalUsageRecord record =
                    batch.get(single.key()).map(FinalUsages::decode).orElse(null);
            keys += 1 + (record == null ? 0 : record.getSharesCount());
            if (record != null) {
                record.getSharesList().forEach(share -> add(share, record.getIsIncomplete(), batch));
                batch.delete(single.key());
            }
            // A database has at most one share for each day.
            if (keys + 1 + DayTable.DAYS_MAX > RecordBatch.KEYS_MAX) {
                break;
            }
        }
        batch.markAsRelease();
    }

    private static void add(UsageShare share, boolean isIncomplete, RecordBatch batch) {
        String key = MERGED + share.getMonth() + "/" + share.getOwner();
        FinalUsageRecord before = batch.get(key).map(FinalUsages::decode).orElse(FinalUsageRecord.getDefaultInstance());
        UsageTotals sum =
                before.getSharesList().stream().map(FinalUsages::totalsOf).reduce(totalsOf(share), UsageTotals::plus);
        batch.put(
                key,
                FinalUsageRecord.newBuilder()
                        .addShares(withTotals(share.toBuilder().clearLabel(), sum))
                        .setIsIncomplete(isIncomplete || before.getIsIncomplete())
                        .build()
                        .toByteString());
    }

    private static FinalUsageRecord decode(ByteString stored) {
        try {
            return FinalUsageRecord.parseFrom(stored);
        } catch (InvalidProtocolBufferException damaged) {
            throw new IllegalStateException("a deleted database's usage is unreadable", damaged);
        }
    }
}
