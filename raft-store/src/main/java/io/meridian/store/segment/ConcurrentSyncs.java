// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Syncs many files on the caller's thread and on a few more, which exist only meanwhile. */
final class ConcurrentSyncs {
    /** Fewer files are not worth starting a thread for. */
    private static final int FILES_PER_THREAD = 4;

    interface Sync {
        void run(SegmentFile file) throws IOException;
    }

    private ConcurrentSyncs() {}

    /** Returns, or throws the first failure, only when no sync is running any more. */
    static void forEach(List<SegmentFile> files, int threadsMax, Sync sync) throws IOException {
        Queue<SegmentFile> waiting = new ConcurrentLinkedQueue<>(files);
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        Runnable worker = () -> {
            try {
                for (SegmentFile file = waiting.poll(); file != null; file = waiting.poll()) {
                    sync.run(file);
                }
            } catch (IOException | RuntimeException | Error failed) { // No file may pass for synced.
                waiting.clear();
                failure.compareAndSet(null, failed);
            }
        };
        try (ExecutorService helpers = Executors.newThreadPerTaskExecutor(
                Thread.ofPlatform().daemon().name("meridian-segment-sync").factory())) {
            for (int i = 1; i < Math.min(threadsMax, files.size() / FILES_PER_THREAD); i++) {
                helpers.execute(worker);
            }
            worker.run();
        }
        Throwable failed = failure.get();
        if (failed != null) {
            throw failed instanceof IOException known ? known : new IOException(failed);
        }
    }
}
