// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.CommandException;
import io.meridian.engine.EntryContext;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.model.DueTick;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.usage.QueueUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** One database's queue, for the duration of one operation. */
public final class QueueState {
    private final HiddenKeyspace keys;
    private final QueuePart group;
    private final QueueUsage usageBefore;
    private final List<QueueExtension> extensions;
    private final Tables tables;
    private final long nowMillis;
    private final QueueAlarms alarms;
    private final List<DueTick> dueTicks = new ArrayList<>();
    private final List<Publication.Result> published = new ArrayList<>();
    private Totals totals;
    private boolean waivesSharedQuotas;

    public QueueState(HiddenKeyspace keys, List<QueueExtension> extensions) {
        this.keys = keys;
        this.group = keys.part(QueuePart.class);
        this.extensions = extensions;
        this.tables = new Tables(keys);
        this.nowMillis = keys.nowMillis();
        this.usageBefore = group.usage(keys.database());
        this.totals = new Totals(tables, nowMillis, usageBefore);
        this.alarms = new QueueAlarms(tables);
    }

    /**
     * Runs a write completely or not at all.
     *
     * @param limits replace the stored ones
     */
    public <R> R apply(QueueOperation<R> operation, Optional<QueueLimits> limits) {
        try {
            // A stored copy of the database's own quota would outlast a change of its plan.
            limits.ifPresent(given ->
                    totals.limits = group.ownMessagesPerDay(keys.database()) > 0 ? given.withMessagesPerDay(0) : given);
            new ClockJumps(this).detect();
            boolean wasPaused = totals.isPaused;
            R result = operation.run(this);
            if (wasPaused && !totals.isPaused) {
                extensions.forEach(extension -> extension.onResumed(this));
            }
            boolean isClaimable = lanes().hasClaimable();
            if (isClaimable != totals.isClaimable) {
                totals.isClaimable = isClaimable;
                alarms.setClaimable(isClaimable);
            }
            retention().setAlarm();
            extensions.forEach(extension -> extension.afterWrite(this));
            totals.save();
            setUsage(totals.usage());
            group.published().addAll(published);
            return result;
        } catch (RuntimeException failed) {
            tables.rollBack();
            throw failed;
        }
    }

    /** Undoes a write that has succeeded. */
    public void rollBack() {
        tables.rollBack();
        setUsage(usageBefore);
    }

    private void setUsage(QueueUsage usage) {
        keys.requireMutation();
        group.put(keys.database(), usage);
    }

    /** Runs a part of a write. If that is refused, only its own changes are undone, so that the caller can go on. */
    public <R> R atomically(Supplier<R> part) {
        totals.save();
        QueueUsage usage = totals.usage();
        totals = new Totals(tables, nowMillis, usage);
        int savepoint = tables.savepoint();
        try {
            return part.get();
        } catch (CommandException refused) {
            tables.rollBackTo(savepoint);
            totals = new Totals(tables, nowMillis, usage);
            throw refused;
        }
    }

    void recordPublished(Publication.Result result) {
        published.add(result);
    }

    /** What the earlier commands of this write's transaction have published, including those of its scripts. */
    public List<Publication.Result> publishedEarlier() {
        keys.requireMutation();
        return group.published();
    }

    public long nowMillis() {
        return nowMillis;
    }

    /** Whether the group applies the rules of feature level 4. */
    public boolean isAtLevel4() {
        return keys.featureLevel() >= FeatureLevels.LEVEL_4;
    }

    public Tables tables() {
        return tables;
    }

    public Totals totals() {
        return totals;
    }

    public QueueLimits limits() {
        return totals.limits;
    }

    /** Lifts the quotas that other messages use up, for a message that has passed them earlier in its transaction. */
    public void waiveSharedQuotas() {
        waivesSharedQuotas = true;
    }

    int fifoQueuesMax() {
        return waivesSharedQuotas ? Integer.MAX_VALUE : totals.limits.queues();
    }

    /** The daily quota that applies; 0 for no limit. */
    long messagesPerDay() {
        if (waivesSharedQuotas) {
            return 0;
        }
        long own = group.ownMessagesPerDay(keys.database());
        return own > 0 ? own : totals.limits.messagesPerDay();
    }

    public QueueAlarms alarms() {
        return alarms;
    }

    public Publisher publisher() {
        return new Publisher(this);
    }

    public Messages messages() {
        return new Messages(this);
    }

    public FifoQueues fifoQueues() {
        return new FifoQueues(this);
    }

    public Lanes lanes() {
        return new Lanes(this);
    }

    public DeadLetters deadLetters() {
        return new DeadLetters(this);
    }

    Retention retention() {
        return new Retention(this);
    }

    List<QueueExtension> extensions() {
        return extensions;
    }

    /** The ticks that the running {@link Sync} hands to the dispatcher. */
    public List<DueTick> dueTicks() {
        return dueTicks;
    }

    /** A number that is higher than all earlier ones of this database. */
    public long nextNumber() {
        return ++totals.lastNumber;
    }

    /** An unpredictable value for an id with this number. It is not fit for a secret. */
    public long nonceOf(long number) {
        return EntryContext.mix(keys.seed() + number);
    }

    public boolean isFull() {
        return keys.isFull();
    }

    /** See {@link HiddenKeyspace#isOverdrawn}. */
    public boolean isOverdrawn() {
        return keys.isOverdrawn();
    }

    /** See {@link HiddenKeyspace#headroomBytes}. */
    public long headroomBytes() {
        return keys.headroomBytes();
    }

    /** The memory that the queue's rows take. */
    public long memoryBytes() {
        return keys.memoryBytes(QueuePart.class);
    }

    /** Refuses new work in a full database. */
    public void requireMemory() {
        if (keys.isFull()) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
    }

    /** See {@link HiddenKeyspace#reserve}. */
    public void reserve(long bytes) {
        keys.reserve(bytes);
    }
}
