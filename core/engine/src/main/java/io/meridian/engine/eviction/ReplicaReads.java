// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.eviction;

import io.meridian.engine.EntryContext;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The reads that this replica will report to its leader for eviction, and those that other replicas reported to it.
 *
 * <p>A read is one long, which identifies its key by a 32-bit hash that is the same on every replica:
 *
 * <pre>
 * read = database:u16 number:u8 frequency:u8 hash:u32
 * </pre>
 *
 * <p>In a report, a long with the number 255 is no read. Its hash holds the bits of the following reads' database ids
 * above the lowest 16, which are 0 at first.
 *
 * <p>Eviction is approximate, so this is too: a read that races with {@link #takeOwn} may be lost or reported twice.
 * Thread-safe, and does not take the group's lock.
 */
public final class ReplicaReads {
    /**
     * Limit (storage): Reads that a replica reports to its leader for LRU and LFU | {REPORT_MAX} per second | A uniform
     * sample is reported
     */
    public static final int REPORT_MAX = 1 << 15;

    /** The maximum number of queued reports; further ones are dropped. */
    private static final int RECEIVED_MAX = 32;

    private static final int HIGH_BITS_NUMBER = 0xFF;
    private static final long[] NONE = {};

    // Allocated on the first read, because most groups have no database that evicts. Each read is followed by the high
    // bits of its database id.
    private final AtomicReference<AtomicLongArray> own = new AtomicReference<>(new AtomicLongArray(0));
    private final AtomicInteger recorded = new AtomicInteger();
    private final Queue<long[]> received = new ArrayBlockingQueue<>(RECEIVED_MAX);

    /** Receives reported reads. */
    public interface Visitor {
        /** Receives one read, with the key's LFU counter on the reporting replica before the read incremented it. */
        void visit(int database, int number, int hash, int frequency);
    }

    /** Records a read at this replica. */
    public void record(int database, int number, int hash, int frequency) {
        long read = (long) database << 48 | (long) number << 40 | (long) frequency << 32 | Integer.toUnsignedLong(hash);
        long seen = Integer.toUnsignedLong(recorded.getAndIncrement());
        // Reservoir sampling.
        long position = seen < REPORT_MAX ? seen : Long.remainderUnsigned(EntryContext.mix(read + seen), seen + 1);
        if (position < REPORT_MAX) {
            AtomicLongArray reads = own.get();
            if (reads.length() == 0) {
                var _ = own.compareAndSet(reads, new AtomicLongArray(2 * REPORT_MAX));
            }
            own.get().setRelease(2 * (int) position, read);
            own.get().setRelease(2 * (int) position + 1, database >>> Short.SIZE);
        }
    }

    /** The reads recorded since the last call. */
    public long[] takeOwn() {
        AtomicLongArray reads = own.get();
        int count = (int) Math.min(Integer.toUnsignedLong(recorded.getAndSet(0)), reads.length() / 2);
        long[] taken = count == 0 ? NONE : new long[Math.min(2 * count, REPORT_MAX)];
        int length = 0;
        long highBits = 0;
        for (int i = 0; i < count && length < taken.length; i++) {
            if (reads.getAcquire(2 * i + 1) != highBits) {
                highBits = reads.getAcquire(2 * i + 1);
                taken[length++] = (long) HIGH_BITS_NUMBER << 40 | highBits;
            }
            if (length < taken.length) {
                taken[length++] = reads.getAcquire(2 * i);
            }
        }
        return length == taken.length ? taken : Arrays.copyOf(taken, length);
    }

    /** Queues a report that {@link #takeOwn} returned on another replica. */
    public void receive(long[] report) {
        var _ = received.offer(report);
    }

    public boolean hasReceived() {
        return !received.isEmpty();
    }

    /** Visits the reads of the oldest queued report, if any, and drops the report. */
    public void takeReceived(Visitor visitor) {
        long[] report = received.poll();
        int highBits = 0;
        for (long read : report == null ? NONE : report) {
            int number = (int) (read >>> 40) & 0xFF;
            if (number == HIGH_BITS_NUMBER) {
                highBits = (int) read << Short.SIZE;
            } else {
                visitor.visit(highBits | (int) (read >>> 48), number, (int) read, (int) (read >>> 32) & 0xFF);
            }
        }
    }
}
