// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.compaction;

import io.meridian.control.common.ControlException;
import io.meridian.control.common.GroupCalls;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.FailureKind;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Reservation;
import io.meridian.engine.budget.Use;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentReader;
import io.meridian.engine.segment.SegmentReader.Range;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.compaction.CompactionJob;
import io.meridian.engine.topic.compaction.CompactionOperations.AbandonCompaction;
import io.meridian.engine.topic.compaction.CompactionOperations.BeginCompaction;
import io.meridian.engine.topic.compaction.CompactionOperations.IsCompactionDue;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.kafka.leader.LeaderServices;
import io.meridian.kafka.leader.Leadership;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs the compaction of the databases that this node leads, a few at a time and in turns. One per node, whether or not
 * it has a Kafka port. It has no thread while nothing is due. Thread-safe.
 *
 * <p>Limit (compaction): Work, per node | {kafka.compaction-bytes-per-second} | Runs sleep
 */
public final class Compactor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);

    /**
     * Limit (compaction): Runs | {THREADS} per node, one per database | Databases wait, and so do the partitions of one
     *
     * <p>Platform threads, because decompressing and hashing would occupy the carriers of the clients' requests.
     */
    private static final int THREADS = 2;

    private static final long KEEP_ALIVE_SECONDS = 10;

    /**
     * Limit (compaction): Turn of a run while other databases wait | {TURN_BYTES} of work to map keys, and as much to
     * clean, plus the segments in progress | The pass continues in a later run
     */
    private static final long TURN_BYTES = 512L << 20;

    /**
     * Limit (compaction): Key map of a run | 1/{KEY_MAP_HEAP_DIVISOR} of the heap and {KEY_MAP_BYTES_MAX}, rounded down
     * to a power of two of slots: at most about 96 MiB, for about 3.1 million keys; half as much again while it grows |
     * The pass ends at the first key that does not fit
     */
    private static final long KEY_MAP_HEAP_DIVISOR = 32;

    private static final long KEY_MAP_BYTES_MAX = 128L << 20;

    /** How long a run waits for its database's time budget before it gives up its key map. */
    private static final int BUSY_ATTEMPTS_MAX = 50;

    private static final long BUSY_PAUSE_MILLIS = 100;

    private final LeaderServices leaders;
    private final SegmentReader segments;
    private final RateLimit rate;
    private final Copies copies;
    private final NodeBudget budget;
    private final int keysMax;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            KEEP_ALIVE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("topic-compaction-", 0).factory(),
            new ThreadPoolExecutor.DiscardPolicy());

    /** The databases that are waiting or running. It bounds the executor's queue. */
    private final Set<Integer> busy = ConcurrentHashMap.newKeySet();

    private final LongAdder runs = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private final LongAdder freedBytes = new LongAdder();

    /**
     * The work since the node started.
     *
     * @param dueDatabases those that are being compacted or wait for their turn
     */
    public record Stats(long runs, long failures, long freedBytes, int dueDatabases) {}

    /** Limits the bytes per second of all runs of a node together. */
    public interface RateLimit {
        /** Counts bytes, and blocks until the rate allows for them. */
        void pass(long bytes) throws IOException;
    }

    /** The copies of segments outside a group's home region. */
    public interface Copies {
        /** Blocks until each region has the segments that this node's state names; throws if one does not get them. */
        void await(String group, int database) throws IOException;
    }

    /** A compactor that waits for no other region. */
    public Compactor(LeaderServices leaders, SegmentReader segments, RateLimit rate, NodeBudget budget) {
        this(leaders, segments, rate, (_, _) -> {}, budget);
    }

    public Compactor(LeaderServices leaders, SegmentReader segments, RateLimit rate, Copies copies, NodeBudget budget) {
        this.budget = budget;
        this.copies = copies;
        this.leaders = leaders;
        this.segments = segments;
        this.rate = rate;
        this.keysMax = KeyMap.keysIn(Math.min(budget.heapBytes() / KEY_MAP_HEAP_DIVISOR, KEY_MAP_BYTES_MAX));
        threads.allowCoreThreadTimeOut(true);
    }

    /** Queues a database if this node leads it and a partition is due. Blocks for one read, and throws as that does. */
    public void check(int database) {
        boolean isDue = !busy.contains(database)
                && leaders.leadershipOf(database)
                        .filter(leadership -> leadership.run(new IsCompactionDue()))
                        .isPresent();
        if (isDue && busy.add(database)) {
            threads.execute(() -> takeTurn(database));
        }
    }

    public Stats stats() {
        return new Stats(runs.sum(), failures.sum(), freedBytes.sum(), busy.size());
    }

    private void takeTurn(int database) {
        boolean hasMore = false;
        try {
            hasMore = leaders.leadershipOf(database).filter(this::runOnce).isPresent();
        } catch (CommandException | ControlException failed) {
            LOG.debug("the compaction of database {} waits for its next maintenance: {}", database, failed.toString());
        } finally {
            if (hasMore) {
                threads.execute(() -> takeTurn(database));
            } else {
                busy.remove(database);
            }
        }
    }

    /** Returns whether the database has more to do. */
    private boolean runOnce(Leadership leadership) {
        CompactionJob job = leadership.run(new BeginCompaction()).orElse(null);
        if (job == null) {
            return false;
        }
        String partition = job.topic().name() + "-" + job.partition() + " of database " + leadership.database();
        try (Reservation memory = budget.reserve(Use.COMPACTION, leadership.database())) {
            Cleaner cleaner = new Cleaner(new Context(leadership), job, new KeyMap(keysMax, memory));
            boolean hasMore = cleaner.run();
            runs.increment();
            freedBytes.add(Math.max(0, cleaner.freedBytes()));
            LOG.debug("the compaction of {} has freed {} bytes", partition, cleaner.freedBytes());
            return hasMore;
        } catch (IOException | RuntimeException failed) {
            if (threads.isShutdown() || !leadership.isCurrent()) {
                return false; // The next leader continues the pass.
            }
            if (!isCancelled(failed)) {
                failures.increment();
            }
            LOG.atLevel(isCancelled(failed) ? Level.DEBUG : Level.WARN)
                    .log("the compaction of {} has failed, and will be repeated: {}", partition, failed.toString());
            return leadership.run(new AbandonCompaction(job.token()));
        }
    }

    /** Whether the topic has been deleted, reconfigured or restored. */
    private static boolean isCancelled(Exception failure) {
        return failure instanceof CommandException refused
                && TopicError.Refusal.of(refused.reply())
                        .map(TopicError.Refusal::error)
                        .filter(error -> error == TopicError.PRODUCER_FENCED || error == TopicError.UNKNOWN_TOPIC_ID)
                        .isPresent();
    }

    private final class Context implements RunContext {
        private final Leadership leadership;

        Context(Leadership leadership) {
            this.leadership = leadership;
        }

        @Override
        public <R> R run(TopicOperation<R> operation) {
            for (int attempt = 1; ; attempt++) {
                try {
                    return leadership.run(operation);
                } catch (CommandException refused) {
                    if (refused.reply().kind() != FailureKind.BUSY || attempt == BUSY_ATTEMPTS_MAX) {
                        throw refused;
                    }
                    GroupCalls.pause(BUSY_PAUSE_MILLIS, leadership.clock());
                }
            }
        }

        @Override
        public Bytes read(Segment segment, Range range) throws IOException {
            if (!leadership.isCurrent()) {
                throw new IOException("this node no longer leads the database");
            }
            return segments.read(
                    new SegmentReader.Location(leadership.raftGroup(), leadership.database(), segment), range);
        }

        @Override
        public void awaitCopies() throws IOException {
            // Waiting would make the database refuse records.
            if (!leadership.isShortOfQuota()) {
                copies.await(leadership.raftGroup(), leadership.database());
            }
        }

        @Override
        public void throttle(long bytes) throws IOException {
            rate.pass(bytes);
        }

        @Override
        public boolean shouldYield(long bytes) {
            return bytes >= TURN_BYTES && !threads.getQueue().isEmpty();
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
