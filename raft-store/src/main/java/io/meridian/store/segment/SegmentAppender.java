// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.SegmentAppend;
import io.meridian.store.files.DiskWrite;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the batches of applied entries to their files, without a sync: the log has them until the next snapshot.
 * Applier thread only, except where noted.
 *
 * <p>A small entry can yield large records, and the leader knows only whether a majority has space. Batches that would
 * take the space of the node's other work are therefore skipped, and count as missing, unless the group needs them.
 */
public final class SegmentAppender {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentAppender.class);

    private static final long LOG_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final int BUFFER_BYTES = 256 << 10;
    /**
     * Limit (segments): Wait of a read for the applier to write what it has seen | {WAIT_SECONDS} | The bytes count as
     * missing
     */
    private static final long WAIT_SECONDS = 5;

    private final SegmentFiles files;
    private final SegmentOwner owner;
    private final NodeClock clock;
    private final DiskWrite inProgress;
    private final AtomicInteger waiters = new AtomicInteger();

    /** Odd from the start of an entry until its batches are written. */
    private volatile long phase;

    private final AtomicLong skips = new AtomicLong();
    private volatile boolean isUsed;
    private volatile boolean isShortOfSpace;
    private volatile @Nullable IOException retriedFailure;

    // Allocated at the first write, because most groups have no topics.
    private @Nullable ByteBuffer buffer;
    private long loggedNanos;

    SegmentAppender(SegmentFiles files, SegmentOwner owner, NodeClock clock) {
        this.files = files;
        this.owner = owner;
        this.clock = clock;
        this.loggedNanos = clock.nanos() - LOG_NANOS;

        this.inProgress = new DiskWrite(clock);
    }

    /** Call it before an entry changes the state, and {@link #endEntry} afterwards, whatever happens. */
    public void beginEntry() {
        phase = phase | 1;
    }

    public void endEntry() {
        phase = (phase | 1) + 1;
        if (waiters.get() > 0) {
            synchronized (this) {
                notifyAll();
            }
        }
    }

    /**
     * Writes or skips an entry's batches. A voter retries a failed write for as long as it runs: if it went on without
     * the batches, so might all voters, and the next snapshot would discard the last copy with the log.
     */
    public void write(List<SegmentAppend> appends) throws IOException {
        if (appends.isEmpty()) {
            return;
        }
        isUsed = true;
        Map<SegmentName, List<SegmentAppend>> byFile = new LinkedHashMap<>();
        for (SegmentAppend append : appends) {
            SegmentName name =
                    new SegmentName(append.database(), append.before().id());
            byFile.computeIfAbsent(name, _ -> new ArrayList<>()).add(append);
        }
        for (Map.Entry<SegmentName, List<SegmentAppend>> entry : byFile.entrySet()) {
            SegmentFile file = files.acquireOrAdd(entry.getKey());
            try {
                writeRuns(file, entry.getValue());
            } finally {
                file.release();
            }
        }
    }

    /** The batches of a file are consecutive, except around the holes of a restored backup. */
    private void writeRuns(SegmentFile file, List<SegmentAppend> appends) throws IOException {
        int from = 0;
        for (int next = 1; next <= appends.size(); next++) {
            SegmentAppend last = appends.get(next - 1);
            long end = last.before().length() + last.header().totalBytes();
            if (next == appends.size() || appends.get(next).before().length() > end) {
                writeWithRetries(file, appends.subList(from, next));
                from = next;
            }
        }
    }

    public static long bytesOf(List<SegmentAppend> appends) {
        long bytes = 0;
        for (SegmentAppend append : appends) {
            bytes += append.header().totalBytes();
        }
        return bytes;
    }

    private void writeWithRetries(SegmentFile file, List<SegmentAppend> appends) throws IOException {
        IOException failure = tryWrite(file, appends);
        if (failure == null) {
            return;
        }
        retriedFailure = failure;
        while (failure != null && owner.awaitRetry(failure)) {
            failure = tryWrite(file, appends);
        }
        retriedFailure = null;
        owner.retriesEnded(failure == null);
        if (failure != null) {
            throw failure;
        }
    }

    /** Returns why the batches were neither written nor skipped; null if they were. */
    private @Nullable IOException tryWrite(SegmentFile file, List<SegmentAppend> appends) {
        try {
            // Set before the others are asked, so that two voters never wait for each other.
            isShortOfSpace = !owner.hasSpareSpaceFor(bytesOf(appends));
            if (isShortOfSpace && !isRewrite(file, appends) && (!owner.isVoter() || owner.doOthersHaveEntry())) {
                skip(file, "the disk is short of space");
                return null;
            }
            inProgress.begin();
            try {
                requireSpace(file, appends);
                writeTo(file, appends);
            } finally {
                inProgress.end();
            }
            return null;
        } catch (IOException failed) {
            if (!owner.isVoter()) {
                skip(file, failed.toString());
                return null;
            }
            return new IOException(
                    files.disk().path(file.fileName()) + " cannot be written: " + failed.getMessage(), failed);
        }
    }

    /** Whether a replay finds the batches in the file, so that they take no space. A skipped range is a hole. */
    private boolean isRewrite(SegmentFile file, List<SegmentAppend> appends) throws IOException {
        SegmentAppend last = appends.getLast();
        if (last.before().length() + last.header().totalBytes() > file.size()) {
            return false;
        }
        byte[] found = new byte[last.header().bytes().length()];
        files.disk().read(file.fileName(), last.before().length(), found, found.length);
        return Bytes.of(found).equals(last.header().bytes());
    }

    /** How often batches were skipped. */
    long skips() {
        return skips.get();
    }

    private void skip(SegmentFile file, String reason) {
        skips.incrementAndGet();
        files.changed();
        if (clock.nanos() - loggedNanos >= LOG_NANOS) {
            loggedNanos = clock.nanos();
            LOG.warn(
                    "records are not written to {}: {}. They are read from other nodes, and fetched later",
                    files.disk().path(file.fileName()),
                    reason);
        }
    }

    /** Leaves the last space to Raft: a node that cannot record a vote does not start, and so cannot free any. */
    private void requireSpace(SegmentFile file, List<SegmentAppend> appends) throws IOException {
        long bytes = bytesOf(appends);
        // A replay overwrites what the file already has.
        long growth = Math.min(bytes, appends.getFirst().before().length() + bytes - file.size());
        if (isShortOfSpace && growth > 0 && !owner.hasSpaceFor(growth)) {
            throw new IOException("too little space is left on the disk");
        }
    }

    /** Writes consecutive batches with as few system calls as the buffer allows. */
    private void writeTo(SegmentFile file, List<SegmentAppend> appends) throws IOException {
        if (buffer == null) {
            buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
        }
        ByteBuffer pending = buffer.clear();
        List<Checkpoint> starts = new ArrayList<>(appends.size());
        long position = appends.getFirst().before().length();
        for (SegmentAppend append : appends) {
            if (append.before().length() != position + pending.position()) {
                throw new IllegalStateException("the batches for " + file.fileName() + " are not consecutive");
            }
            starts.add(Checkpoint.endOf(append.before()));
            position = put(file, position, pending, append.header().bytes());
            position = put(file, position, pending, append.records());
        }
        files.disk().write(file.fileName(), position, pending.flip());
        if (starts.getFirst().position() == 0) {
            file.firstHash(Checkpoint.START.after(appends.getFirst().header()).hash());
        }
        file.appended(new Extent(
                starts.getFirst(), starts.getLast().after(appends.getLast().header())));
        file.index(starts);
    }

    /** Adds bytes to a buffer that belongs at a position of the file, and returns where it belongs afterwards. */
    private long put(SegmentFile file, long position, ByteBuffer pending, Bytes bytes) throws IOException {
        long at = position;
        for (int done = 0; done < bytes.length(); ) {
            if (!pending.hasRemaining()) {
                files.disk().write(file.fileName(), at, pending.flip());
                at += pending.clear().capacity();
            }
            int count = Math.min(pending.remaining(), bytes.length() - done);
            pending.put(bytes.array(), bytes.offset() + done, count);
            done += count;
        }
        return at;
    }

    /**
     * Waits, for a few seconds at most, until the files have what the caller has seen in the state. Any other thread,
     * without the group's lock.
     */
    void awaitEntry() throws InterruptedIOException {
        long seen = phase;
        if (seen % 2 == 0) {
            return;
        }
        long deadline = clock.nanos() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
        waiters.incrementAndGet();
        try {
            synchronized (this) {
                while (phase == seen && deadline - clock.nanos() > 0) {
                    TimeUnit.NANOSECONDS.timedWait(this, deadline - clock.nanos());
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a segment to be written");
        } finally {
            waiters.decrementAndGet();
        }
    }

    /**
     * Whether the replica has space for records, and has dealt with those of the entries that the caller has seen. It
     * waits only for a write that is going well. Any other thread.
     */
    public boolean keepsUp() throws InterruptedIOException {
        long seen = phase;
        if (isShortOfSpace || retriedFailure != null) {
            return false;
        }
        awaitEntry();
        return seen % 2 == 0 || phase != seen;
    }

    /** Whether any entry has had batches since the replica started. Any thread. */
    public boolean isUsed() {
        return isUsed;
    }

    /** The failure of the write that is being retried, if there is one. Any thread. */
    Optional<IOException> retriedFailure() {
        return Optional.ofNullable(retriedFailure);
    }

    /** Whether a write is in progress or is being retried. Any thread. */
    boolean isWriting() {
        return retriedFailure != null || writingNanos() > 0;
    }

    /** The age of the write in progress; 0 if there is none. Any thread. */
    public long writingNanos() {
        return inProgress.nanos();
    }
}
