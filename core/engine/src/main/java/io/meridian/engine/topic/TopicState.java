// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.EntryContext;
import io.meridian.engine.Errors;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.model.PartitionKey;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.engine.topic.model.TopicSummary;
import io.meridian.engine.topic.model.TopicTotals;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** One database's topics, for the duration of one operation. */
public final class TopicState {
    /** The key in {@link Segment#TABLE} of the segment that compaction is writing. No topic has the number 0. */
    public static final Key STAGED_SEGMENT = Segment.STAGED;

    /** A database is short of disk once less than this fraction of its quota is left. */
    private static final int SHORT_DISK_DIVISOR = 10;

    private final HiddenKeyspace keys;
    private final GroupTopics group;
    private final TopicLimits limits;
    private final List<TopicExtension> extensions;
    private final Tables tables;

    /** Effects outside the tables. They cannot be undone, so they wait until the operation has succeeded. */
    private final List<Runnable> effects = new ArrayList<>();

    /** Not in a table, so that it outlasts the refusal of a part of the operation. */
    private boolean isShortOfDisk;

    private boolean hasChangedTotals;
    private boolean hidesFeeds;

    public TopicState(HiddenKeyspace keys, TopicLimits limits, List<TopicExtension> extensions) {
        this.keys = keys;
        this.group = keys.part(GroupTopics.class);
        this.limits = limits;
        this.extensions = extensions;
        this.tables = new Tables(keys);
    }

    /** Runs a write completely or not at all. */
    public <R> R apply(TopicOperation<R> operation) {
        R result = atomically(() -> {
            R done = operation.run(this);
            if (isShortOfDisk) {
                extensions.forEach(extension -> extension.onShortOfDisk(this));
            }
            if (hasChangedTotals) {
                long diskBytes = usedDiskBytes();
                effects.add(() -> group.meterDisk(keys.database(), diskBytes, nowMillis()));
            }
            return done;
        });
        effects.forEach(Runnable::run);
        effects.clear();
        return result;
    }

    /** Runs a part of a write. If that fails, only its own changes are undone, so that the caller can go on. */
    public <R> R atomically(Supplier<R> part) {
        int savepoint = tables.savepoint();
        int effectCount = effects.size();
        try {
            return part.get();
        } catch (RuntimeException failed) {
            tables.rollBackTo(savepoint);
            effects.subList(effectCount, effects.size()).clear();
            throw failed;
        }
    }

    /** Like {@link #atomically}, but turns a {@link TopicError} into a result. */
    public <R> R attempt(Supplier<R> part, Function<TopicError.Refusal, R> refused) {
        try {
            return atomically(part);
        } catch (CommandException failed) {
            return refused.apply(TopicError.Refusal.of(failed.reply()).orElseThrow(() -> failed));
        }
    }

    public Tables tables() {
        return tables;
    }

    public TopicLimits limits() {
        return limits;
    }

    /** The cluster's agreed wall clock. */
    public long nowMillis() {
        return keys.nowMillis();
    }

    /** Whether another group has some of the database's keys. */
    public boolean isSplit() {
        return keys.isSplit();
    }

    public int featureLevel() {
        return keys.featureLevel();
    }

    /** Makes a read see no topic that has or had a change feed. */
    public void hideFeeds() {
        hidesFeeds = true;
    }

    public Topics topics() {
        return new Topics(this, hidesFeeds);
    }

    /** Throws if the topic has no such partition. */
    public PartitionLog log(Topic topic, int partition) {
        if (partition < 0 || partition >= topic.partitions()) {
            throw TopicError.UNKNOWN_TOPIC_OR_PARTITION.because(
                    "topic " + topic.name() + " has no partition " + partition);
        }
        return new PartitionLog(this, topic, partition);
    }

    public Producers producers() {
        return new Producers(this);
    }

    public MaintenanceSchedule maintenanceSchedule() {
        return new MaintenanceSchedule(this);
    }

    public List<TopicExtension> extensions() {
        return extensions;
    }

    public TopicTotals totals() {
        return tables.find(TopicSummary.TOTALS, Key.ROOT)
                .orElse(TopicTotals.NONE)
                .withEpochAtLeast(group.leaderEpochs().floorOf(keys.database()));
    }

    /**
     * Starts a new leader epoch, by which consumers notice that offsets may be used again. Does nothing in a database
     * that has never had a topic.
     */
    public void raiseEpoch() {
        if (tables.find(TopicSummary.TOTALS, Key.ROOT).isPresent()) {
            keys.requireMutation();
            long wallSecond = Math.floorDiv(nowMillis(), 1_000);
            changeTotals(totals -> totals.withEpochAtLeast(group.leaderEpochs().next(totals.epoch(), wallSecond)));
        }
    }

    public void changeTotals(UnaryOperator<TopicTotals> change) {
        tables.put(TopicSummary.TOTALS, Key.ROOT, change.apply(totals()));
        hasChangedTotals = true;
    }

    /** A number that is higher than all earlier ones of this database. */
    public long nextNumber() {
        changeTotals(TopicTotals::withNextNumber);
        return totals().lastNumber();
    }

    /** A non-negative value for an id with this number, which no other history of the database repeats. */
    public long nonceOf(long number) {
        return EntryContext.mix(keys.seed() + number) >>> 1;
    }

    /** Makes the leader run the maintenance at this time, or earlier. */
    public void maintainBy(long millis) {
        // A time in the past would look like a jump of the clock.
        if (Math.max(millis, nowMillis())
                < tables.find(TopicSummary.MAINTENANCE, Key.ROOT).orElse(Long.MAX_VALUE)) {
            tables.put(TopicSummary.MAINTENANCE, Key.ROOT, Math.max(millis, nowMillis()));
        }
    }

    /** Adds a batch to a segment's file, and returns the longer segment, which the caller must store. */
    public Segment write(Segment segment, BatchHeader header, Bytes records) {
        effects.add(() -> group.append(keys, segment, header, records));
        changeTotals(totals -> totals.plusSegments(segment.length() == 0 ? 1 : 0, header.totalBytes()));
        return segment.with(header);
    }

    /** Counts a batch as usage, unless the operation is undone. */
    void meterProduced(BatchHeader header) {
        effects.add(() -> group.meterProduced(keys, header));
    }

    /** Deletes the row of a segment that has had a {@link #write}, and with it the file. */
    public void delete(Key key, Segment segment) {
        tables.remove(Segment.TABLE, key);
        changeTotals(totals -> totals.plusSegments(-1, -segment.length()));
    }

    /** Wakes the consumers that wait for a topic. */
    public void notifyChange(Topic topic) {
        effects.add(() -> group.effects().topicChanged(keys.database(), topic.number()));
    }

    /** Wakes those consumers, and the Redis clients that read one of its partitions as a stream. */
    void notifyChange(Topic topic, int partition) {
        notifyChange(topic);
        effects.add(() ->
                group.effects().partitionChanged(keys.database(), new PartitionKey(topic.name(), partition).bytes()));
    }

    /** Whether the database has reached its memory limit. Only a write can tell. */
    public boolean isFull() {
        return keys.isFull();
    }

    /** Whether the database is so far over that limit that even existing clients must not add rows. */
    public boolean isOverdrawn() {
        return keys.isOverdrawn();
    }

    /** How much the rows can grow before the database is overdrawn, if it evicts all the keys that it may. */
    public long headroomBytes() {
        return keys.headroomBytes();
    }

    /** Refuses a new producer only in an overdrawn database, because every restart of an application makes one. */
    public void requireHeadroom() {
        if (keys.isOverdrawn()) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
    }

    /** Whether the leader refuses writes for lack of disk space. Only a write can tell. */
    public boolean isDiskFull() {
        return keys.isDiskFull();
    }

    /** Refuses new rows in a full database. */
    public void requireMemory() {
        if (keys.isFull()) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
    }

    /** What counts against the disk quota. Compaction's copy does not, or freeing space would cost records. */
    public long usedDiskBytes() {
        return totals().diskBytes()
                - tables.find(Segment.TABLE, STAGED_SEGMENT)
                        .map(Segment::length)
                        .orElse(0L);
    }

    /** Whether the database is short of disk with this many more bytes. */
    public boolean isNearQuota(long bytes) {
        long quota = limits.diskBytes();
        return quota != 0 && totals().diskBytes() + bytes > quota - quota / SHORT_DISK_DIVISOR;
    }

    /** Refuses records beyond the database's disk quota. */
    public void requireDisk(long bytes) {
        if (!isNearQuota(bytes)) {
            return;
        }
        long quota = limits.diskBytes();
        isShortOfDisk = true;
        long used = usedDiskBytes();
        if (used + bytes > quota) {
            throw TopicError.POLICY_VIOLATION.because("the topics use " + used
                    + " bytes of the database's disk quota of " + quota + "; delete records or lower a retention");
        }
    }
}
