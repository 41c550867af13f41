// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.records;

import io.meridian.control.common.BackgroundThread;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the updates of a node's copy to its {@link RecordFile} in the background, so that a slow or hung disk delays
 * no revocation. Thread-safe.
 */
final class RecordSaver implements AutoCloseable {
    /**
     * Limit (catalog): Updates that wait for the node's file of records | {PENDING_MAX} | The file is rewritten once
     * instead
     */
    private static final int PENDING_MAX = 256;

    private final RecordCache cache;
    // Guarded by itself.
    private final RecordFile file;
    private final BackgroundThread thread = new BackgroundThread("record-file");
    private final Runnable writeSoon = thread.coalesced(this::write, Duration.ZERO);
    private final Runnable syncSoon = thread.coalesced(this::sync, Duration.ofSeconds(1));

    // Guarded by the monitor.
    private final List<RecordCache.Update> pending = new ArrayList<>();

    RecordSaver(RecordCache cache, Path directory) {
        this.cache = cache;
        this.file = new RecordFile(directory);
    }

    /** Saves an update that the copy has just applied. Does not block. */
    synchronized void add(RecordCache.Update update) {
        if (update.isComplete() || pending.size() >= PENDING_MAX) {
            pending.clear();
            // The file takes the entries of a complete update from the copy.
            pending.add(new RecordCache.Update(update.timeline(), update.revision(), true, List.of()));
        } else {
            pending.add(update);
        }
        writeSoon.run();
    }

    private synchronized List<RecordCache.Update> takePending() {
        List<RecordCache.Update> taken = List.copyOf(pending);
        pending.clear();
        return taken;
    }

    private void write() {
        synchronized (file) {
            takePending().forEach(update -> file.write(update, cache));
        }
        syncSoon.run();
    }

    private void sync() {
        synchronized (file) {
            file.sync(cache);
            if (file.needsSync()) {
                syncSoon.run();
            }
        }
    }

    @Override
    public void close() {
        thread.drain();
        write();
        sync();
        synchronized (file) {
            file.close();
        }
    }
}
