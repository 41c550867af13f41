// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.records;

import com.google.protobuf.ByteString;
import io.meridian.control.common.ControlException;
import io.meridian.control.common.GroupCalls;
import io.meridian.engine.Bytes;
import io.meridian.engine.database.RecordTable;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The records that a node's copy had before a failover of the metadata group, and that the group now lacks or has in
 * another version. They stay in a file until their owners have recovered from them what was lost. Thread-safe.
 */
public final class LostRecords {
    private static final String FILE = RecordFile.NAME + ".lost";

    private final GroupCalls groups;
    private final Path directory;
    private final RecordCache saved = new RecordCache();
    private final List<Kind> kinds = new CopyOnWriteArrayList<>();
    private volatile boolean isStarted;

    /** Recovers what one old record has and the current records lack. */
    @FunctionalInterface
    public interface Recovery {
        /**
         * May run on several nodes, and more than once. The record may merely be outdated, so this must not undo a
         * deletion. Throws {@link ControlException} to be called again later.
         */
        void run(String key, ByteString value);
    }

    private record Kind(String prefix, Recovery recovery) {}

    LostRecords(GroupCalls groups, Path directory) {
        this.groups = groups;
        this.directory = directory;
        try (RecordFile file = new RecordFile(directory, FILE)) {
            file.read().ifPresent(saved::apply);
        }
    }

    /** Adds a recovery, which runs after those that were added before. Records without one are discarded. */
    public void onRecovery(String prefix, Recovery recovery) {
        kinds.add(new Kind(prefix, recovery));
    }

    /** Allows recoveries, once all have been added. */
    public void start() {
        isStarted = true;
    }

    public boolean isEmpty() {
        return saved.withPrefix("").findAny().isEmpty();
    }

    /** Saves what a copy loses to a complete update. Blocks on the disk. */
    synchronized void save(RecordCache.Update before, RecordCache.Update after) {
        Map<Bytes, RecordTable.Entry> current = new HashMap<>();
        after.entries().forEach(entry -> current.put(entry.key(), entry));
        List<RecordTable.Entry> lost = before.entries().stream()
                .filter(entry -> !entry.equals(current.get(entry.key())))
                .toList();
        if (!lost.isEmpty()) {
            write(new RecordCache.Update(before.timeline(), before.revision(), false, lost));
        }
    }

    private void write(RecordCache.Update update) {
        saved.apply(update);
        try (RecordFile file = new RecordFile(directory, FILE)) {
            file.write(update, saved);
        }
    }

    /**
     * Runs the recoveries, and then discards the records. Blocks, and throws {@link ControlException}.
     *
     * @param topologyVersion has the groups of these records; nothing happens until the node has applied it
     */
    public void recover(long topologyVersion) {
        if (!isStarted || groups.topology().version() < topologyVersion) {
            return;
        }
        Timeline timeline = saved.timeline();
        for (Kind kind : kinds) {
            saved.withPrefix(kind.prefix()).forEach(record -> kind.recovery().run(record.key(), record.value()));
        }
        discardUnlessAddedTo(timeline);
    }

    private synchronized void discardUnlessAddedTo(Timeline recovered) {
        if (saved.timeline().equals(recovered)) {
            write(new RecordCache.Update(recovered, saved.revision(), true, List.of()));
        }
    }
}
