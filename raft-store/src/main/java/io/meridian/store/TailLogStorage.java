// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.meridian.store.files.DiskWrite;
import io.meridian.store.files.FileTrouble;
import io.meridian.store.log.LogRecord;
import io.meridian.store.log.SegmentLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link SegmentLog} as JRaft's log, with its last entries kept in memory.
 *
 * <p>JRaft asks for the term of the last entries with each heartbeat and each read index, on both ends, and drops an
 * entry from memory as soon as it is applied: without this it reads the whole entry back from the disk each time, 64
 * MiB if need be.
 */
class TailLogStorage implements LogStorage {
    private static final Logger LOG = LoggerFactory.getLogger(TailLogStorage.class);
    private static final int ENTRIES_MAX = 64;
    /** The most bytes kept, not counting the very last entry. */
    private static final long BYTES_MAX = 2 << 20;

    // Entry i is at i modulo the length; all from first to last are there. Guarded by the monitor of the array.
    private final @Nullable LogEntry[] tail = new @Nullable LogEntry[ENTRIES_MAX];
    private long first = 1;
    private long last;
    private long bytes;
    // The last entry read from the disk: after a restart that is where the log ends. Guarded as well.
    private @Nullable LogEntry lastRead;
    private long changes;

    private final DiskWrite writing = new DiskWrite();
    // The last entry that is synced; its term is 0 from a cut until the next entry.
    private volatile LogId durable = new LogId();
    // The index where the log ends; for the thread that writes it.
    private long end;

    private final Path folder;
    // Null until it is opened.
    private volatile @Nullable SegmentLog log;

    private interface Change {
        void of(SegmentLog log) throws IOException;
    }

    TailLogStorage(Path folder) {
        this.folder = folder;
    }

    /** The last index that was written and synced since the log was opened; 0 for none. */
    long durableIndex() {
        return durable.getIndex();
    }

    /**
     * The same, unless the entries up to there are about to be cut off, or it is not known; then 0. JRaft replaces
     * entries in its memory first, and may apply the new ones while the disk still has the old.
     *
     * @param termAt the term that JRaft has for an index by now
     */
    long lastingIndex(LongUnaryOperator termAt) {
        LogId synced = durable;
        return synced.getTerm() != 0 && termAt.applyAsLong(synced.getIndex()) == synced.getTerm()
                ? synced.getIndex()
                : 0;
    }

    /** The write that changes the log. */
    DiskWrite writing() {
        return writing;
    }

    @Override
    public boolean init(LogStorageOptions options) {
        try {
            EarlierLog.takeOver(folder);
            log = SegmentLog.open(folder, record -> {
                LogEntry entry = LogEntries.entryOf(record);
                if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
                    options.getConfigurationManager().add(LogEntries.membersOf(entry));
                }
            });
        } catch (IOException unusable) {
            failed("its log cannot be opened: " + FileTrouble.text(unusable));
            return false;
        }
        end = getLastLogIndex();
        return true;
    }

    @Override
    public void shutdown() {
        SegmentLog open = log;
        if (open != null) {
            try {
                open.close();
            } catch (IOException failed) {
                LOG.warn("the log in {} was not closed properly: {}", folder, FileTrouble.text(failed));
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

    /** 0 for an empty log, wherever it is to begin: JRaft learns that from the snapshot. */
    @Override
    public long getLastLogIndex() {
        long lastIndex = log().lastIndex();
        return lastIndex < log().firstIndex() ? 0 : lastIndex;
    }

    // JRaft has deprecated it, but still asks for it.
    @SuppressWarnings("deprecation")
    @Override
    public long getTerm(long index) {
        LogEntry entry = getEntry(index);
        return entry == null ? 0 : entry.getId().getTerm();
    }

    /** Called, on any thread, with why the log could not be read or written; JRaft then stops the replica. */
    void failed(String reason) {
        LOG.error("the replica in {}: {}", folder.getParent(), reason);
    }

    /** Called when entries came in the place of others that were not cut off, from this index on; none is written. */
    void refused(long index) {}

    @Override
    public @Nullable LogEntry getEntry(long index) {
        long changesBefore;
        synchronized (tail) {
            if (index >= first && index <= last) {
                return tail[(int) (index % ENTRIES_MAX)];
            }
            LogEntry known = lastRead;
            if (known != null && known.getId().getIndex() == index) {
                return known;
            }
            changesBefore = changes;
        }
        LogEntry read = read(index);
        synchronized (tail) {
            // If the log has changed, the entry may have been cut off meanwhile, and replaced.
            if (changes == changesBefore) {
                lastRead = read;
            }
        }
        return read;
    }

    /** Reads an entry from the disk; null where the log does not have it, or it is damaged. */
    @Nullable
    LogEntry read(long index) {
        try {
            return log().read(index).map(LogEntries::entryOf).orElse(null);
        } catch (IOException unreadable) {
            failed("its log cannot be read: " + FileTrouble.text(unreadable));
            return null;
        }
    }

    @Override
    public boolean appendEntry(LogEntry entry) {
        return appendEntries(List.of(entry)) == 1;
    }

    /** Refuses entries below the log's end: JRaft never cuts off applied ones, and would write others over them. */
    @Override
    public int appendEntries(List<LogEntry> entries) {
        if (!entries.isEmpty() && entries.getFirst().getId().getIndex() <= end) {
            refused(entries.getFirst().getId().getIndex());
            return 0;
        }
        List<LogRecord> records = new ArrayList<>(entries.size());
        for (LogEntry entry : entries) {
            records.add(LogEntries.recordOf(entry));
        }
        if (!change(files -> files.append(records))) {
            return 0;
        }
        keep(entries);
        return entries.size();
    }

    private boolean change(Change change) {
        writing.begin();
        try {
            change.of(log());
            return true;
        } catch (IOException unwritable) {
            failed("its log cannot be written: " + FileTrouble.text(unwritable));
            return false;
        } finally {
            writing.end();
        }
    }

    private void keep(List<LogEntry> entries) {
        if (!entries.isEmpty()) {
            durable = entries.getLast().getId();
            end = durable.getIndex();
        }
        synchronized (tail) {
            changed();
            for (LogEntry entry : entries) {
                long index = entry.getId().getIndex();
                if (index != last + 1) {
                    forgetAll(index);
                }
                if (last - first + 1 == ENTRIES_MAX) {
                    forgetFirst();
                }
                last = index;
                tail[(int) (index % ENTRIES_MAX)] = entry;
                bytes += sizeOf(entry);
                while (first < last && bytes - sizeOf(entry) > BYTES_MAX) {
                    forgetFirst();
                }
            }
        }
    }

    /** Forgets entries from here on: before the log changes, for current readers, and after it, for earlier ones. */
    private void forgetFrom(long next) {
        end = next - 1;
        if (end < durable.getIndex()) {
            durable = new LogId(end, 0);
        }
        synchronized (tail) {
            changed();
            forgetAll(next);
        }
    }

    private void changed() {
        changes++;
        lastRead = null;
    }

    private void forgetFirst() {
        int place = (int) (first++ % ENTRIES_MAX);
        LogEntry entry = tail[place];
        tail[place] = null;
        bytes -= entry == null ? 0 : sizeOf(entry);
    }

    private void forgetAll(long next) {
        while (first <= last) {
            forgetFirst();
        }
        first = next;
        last = next - 1;
        bytes = 0;
    }

    private static long sizeOf(LogEntry entry) {
        return entry.getData() == null ? 0 : entry.getData().remaining();
    }

    @Override
    public boolean truncatePrefix(long firstIndexKept) {
        return change(files -> files.cutBefore(firstIndexKept));
    }

    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        return cut(lastIndexKept + 1, files -> files.cutAfter(lastIndexKept));
    }

    /** Drops all entries, after a snapshot that the log does not agree with. */
    @Override
    public boolean reset(long nextLogIndex) {
        return cut(nextLogIndex, files -> files.reset(nextLogIndex));
    }

    private boolean cut(long next, Change change) {
        forgetFrom(next);
        boolean isDone = change(change);
        forgetFrom(next);
        return isDone;
    }
}
