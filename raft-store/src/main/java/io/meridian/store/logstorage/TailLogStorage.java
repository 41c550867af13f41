// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.logstorage;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.meridian.store.files.DiskWrite;
import io.meridian.store.files.FileErrors;
import io.meridian.store.log.LogRecord;
import io.meridian.store.log.SegmentLog;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** JRaft's log storage: a {@link SegmentLog} behind a {@link LogTail} cache. One thread writes; any may read. */
public final class TailLogStorage implements LogStorage {
    private static final Logger LOG = LoggerFactory.getLogger(TailLogStorage.class);

    /**
     * Placeholder of term 0 for an entry before the start of the log. JRaft checks that it has an entry, releases its
     * lock, and only then reads it. If the log were compacted in between, it would treat null as corruption and stop.
     */
    static final LogEntry COMPACTED = new LogEntry(EntryType.ENTRY_TYPE_NO_OP);

    private final Path folder;
    private final NodeClock nodeClock;
    private final StorageCallbacks callbacks;
    private final LogTail tail = new LogTail();
    private final LongFunction<@Nullable LogEntry> disk = this::read;
    private final DiskWrite writing;
    // The last synced entry. Its term is 0 from a truncation until the next append.
    private volatile LogId durable = new LogId();
    // The last entry when the log was opened. Its term is 0 if there was none, or once it has been truncated.
    private volatile LogId opened = new LogId();
    // The log's last index. Writer thread only.
    private long end;
    // Null until the log is opened.
    private volatile @Nullable SegmentLog log;
    // True once the log is closed or has failed; it is never changed afterwards.
    private volatile boolean isClosed;

    private interface Change {
        void of(SegmentLog log) throws IOException;
    }

    public TailLogStorage(Path folder, StorageCallbacks callbacks, NodeClock nodeClock) {
        this.folder = folder;
        this.callbacks = callbacks;
        this.nodeClock = nodeClock;

        this.writing = new DiskWrite(nodeClock);
    }

    /** The last index written and synced since the log was opened; 0 if there is none. */
    public long durableIndex() {
        return durable.getIndex();
    }

    /**
     * Like {@link #durableIndex}, but 0 if those entries are about to be truncated, or if that is unknown. JRaft
     * replaces entries in memory first, and may apply the new ones while the disk still has the old.
     *
     * @param termAt JRaft's current term for an index
     */
    public long stableIndex(LongUnaryOperator termAt) {
        return stableIndex(durable, termAt);
    }

    /** Like {@link #stableIndex}, but also counts the entries present at open, since opening syncs them. */
    public long syncedIndex(LongUnaryOperator termAt) {
        return Math.max(stableIndex(durable, termAt), stableIndex(opened, termAt));
    }

    private static long stableIndex(LogId synced, LongUnaryOperator termAt) {
        return synced.getTerm() != 0 && termAt.applyAsLong(synced.getIndex()) == synced.getTerm()
                ? synced.getIndex()
                : 0;
    }

    /** See {@link SegmentLog#bytesAfter}. */
    public long bytesAfter(long index) {
        return log().bytesAfter(index);
    }

    /** The log write in progress. */
    public DiskWrite writing() {
        return writing;
    }

    @Override
    public boolean init(LogStorageOptions options) {
        try {
            log = SegmentLog.open(folder, callbacks::awaitRetry, record -> {
                LogEntry entry = LogEntryCodec.entryOf(record);
                if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
                    options.getConfigurationManager().add(LogEntryCodec.membersOf(entry));
                }
            });
            if (log.brokenUpTo() > 0) {
                callbacks.brokenUpTo(log.brokenUpTo());
            }
        } catch (IOException unusable) {
            isClosed = true;
            callbacks.openFailed("its log cannot be opened: " + FileErrors.text(unusable));
            return false;
        }
        end = getLastLogIndex();
        LogEntry last = end == 0 ? null : read(end);
        opened = last == null ? new LogId() : last.getId();
        return callbacks.isComplete(end);
    }

    @Override
    public void shutdown() {
        boolean isIntact = !isClosed;
        isClosed = true;
        SegmentLog open = log;
        if (open != null) {
            try (open) {
                if (isIntact) {
                    open.seal();
                }
            } catch (IOException failed) {
                LOG.warn("the log in {} was not closed properly: {}", folder, FileErrors.text(failed));
            }
        }
    }

    private SegmentLog log() {
        return Objects.requireNonNull(log, "the log is not open");
    }

    @Override
    public long getFirstLogIndex() {
        return log().firstIndex();
    }

    /** Returns 0 for an empty log, wherever it starts: JRaft learns that from the snapshot. */
    @Override
    public long getLastLogIndex() {
        long lastIndex = log().lastIndex();
        return lastIndex < log().firstIndex() ? 0 : lastIndex;
    }

    // JRaft has deprecated this method but still calls it.
    @SuppressWarnings("deprecation")
    @Override
    public long getTerm(long index) {
        LogEntry entry = getEntry(index);
        return entry == null ? 0 : entry.getId().getTerm();
    }

    /**
     * JRaft treats an unreadable entry as one of another term and truncates the log there, so no change is allowed from
     * now on. Calls that it still makes on a closed log fail silently.
     */
    private void failed(String reason) {
        if (!isClosed) {
            isClosed = true;
            callbacks.logFailed(reason);
        }
    }

    @Override
    public @Nullable LogEntry getEntry(long index) {
        LogEntry entry = tail.get(index, disk);
        return entry == null && index < getFirstLogIndex() ? COMPACTED : entry;
    }

    private @Nullable LogEntry read(long index) {
        try {
            return log().read(index).map(LogEntryCodec::entryOf).orElse(null);
        } catch (IOException unreadable) {
            failed("its log cannot be read: " + FileErrors.text(unreadable));
            return null;
        }
    }

    @Override
    public boolean appendEntry(LogEntry entry) {
        return appendEntries(List.of(entry)) == 1;
    }

    /** Rejects entries below the log's end: JRaft never truncates applied entries, and would overwrite them instead. */
    @Override
    public int appendEntries(List<LogEntry> entries) {
        if (!entries.isEmpty() && entries.getFirst().getId().getIndex() <= end) {
            callbacks.contradicted(entries.getFirst().getId().getIndex());
            return 0;
        }
        List<LogRecord> records = new ArrayList<>(entries.size());
        for (LogEntry entry : entries) {
            records.add(LogEntryCodec.recordOf(entry));
        }
        long startedNanos = nodeClock.nanos();
        if (!change(files -> files.append(records))) {
            return 0;
        }
        callbacks.synced(nodeClock.nanos() - startedNanos);
        if (!entries.isEmpty()) {
            assert entries.getFirst().getId().getTerm()
                            <= entries.getLast().getId().getTerm()
                    : "terms go back";
            durable = entries.getLast().getId();
            end = durable.getIndex();
            tail.add(entries);
        }
        return entries.size();
    }

    /** Changes an entry's data, in memory and on disk; see {@link SegmentLog#amend}. Any thread. */
    public void amend(LogEntry entry, ByteBuffer data) throws IOException {
        entry.setData(data);
        log().amend(entry.getId().getIndex(), data);
        tail.resetTo(0);
    }

    private boolean change(Change change) {
        if (isClosed) {
            return false;
        }
        writing.begin();
        try {
            change.of(log());
            return true;
        } catch (IOException unwritable) {
            failed("its log cannot be written: " + FileErrors.text(unwritable) + FileErrors.RESTART);
            return false;
        } finally {
            writing.end();
        }
    }

    /**
     * Invalidates cached entries from this index on. Called before the log changes for current readers, and after it
     * for earlier ones.
     */
    private void invalidateFrom(long next) {
        end = next - 1;
        if (end < durable.getIndex()) {
            durable = new LogId(end, 0);
        }
        if (end < opened.getIndex()) {
            opened = new LogId();
        }
        tail.resetTo(next);
    }

    @Override
    public boolean truncatePrefix(long firstIndexKept) {
        return change(files -> files.compactBefore(firstIndexKept));
    }

    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        return truncate(lastIndexKept + 1, files -> files.truncateAfter(lastIndexKept));
    }

    /** Drops all entries, after a snapshot that conflicts with the log. */
    @Override
    public boolean reset(long nextLogIndex) {
        return truncate(nextLogIndex, files -> files.reset(nextLogIndex));
    }

    private boolean truncate(long next, Change change) {
        invalidateFrom(next);
        boolean isDone = change(change);
        invalidateFrom(next);
        return isDone;
    }
}
