// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.store.files.IdentityFile;
import io.meridian.store.files.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks which writes of a folder have been replayed. Not thread-safe.
 *
 * <p>Writes are numbered from 1 for each {@link LostFolder#counterOf}. All writes up to a number count as replayed,
 * except skipped ones, which become due if a move's copy is lost later.
 */
public final class ReplayProgress {
    private final IdentityFile countsFile;
    private final Map<String, Long> counts = new TreeMap<>();
    private final Marks skipped;
    private final Marks failed;

    /** A set of writes, and its file. */
    private static final class Marks {
        private final IdentityFile file;
        private final Map<String, BitSet> byCounter = new TreeMap<>();
        private boolean hasChanged;

        Marks(IdentityFile file) throws IOException, StoreException {
            this.file = file;
            if (file.exists()) {
                file.read().forEach((name, bits) -> byCounter.put(name, Refusals.decoded(bits)));
            }
        }

        boolean has(String counter, long number) {
            BitSet bits = byCounter.get(counter);
            return bits != null && bits.get(Math.toIntExact(number));
        }

        void set(String counter, long number, boolean isMarked) {
            if (has(counter, number) != isMarked) {
                byCounter.computeIfAbsent(counter, _ -> new BitSet()).set(Math.toIntExact(number), isMarked);
                hasChanged = true;
            }
        }

        void save() throws IOException {
            if (hasChanged) {
                Map<String, String> values = new TreeMap<>();
                byCounter.forEach((name, bits) -> values.put(name, Refusals.encoded(bits)));
                file.write(values);
                hasChanged = false;
            }
        }
    }

    ReplayProgress(Path folder) throws IOException {
        this.countsFile = new IdentityFile(folder, "replayed");
        try {
            if (countsFile.exists()) {
                countsFile.read().forEach((name, count) -> counts.put(name, Long.parseLong(count)));
            }
            this.skipped = new Marks(new IdentityFile(folder, "skipped"));
            this.failed = new Marks(new IdentityFile(folder, "failed"));
        } catch (StoreException damaged) {
            throw new IOException(damaged.getMessage(), damaged);
        }
    }

    public boolean isReplayed(String counter, long number) {
        return number <= counts.getOrDefault(counter, 0L) && !skipped.has(counter, number);
    }

    /** Whether a write was replayed and got an error, so that the folder may have its only copy. */
    public boolean hasFailed(String counter, long number) {
        return isReplayed(counter, number) && failed.has(counter, number);
    }

    /** Records a write that has nothing to replay now. */
    public void recordSkipped(String counter, long number) {
        if (!isReplayed(counter, number)) {
            skipped.set(counter, number, true);
        }
    }

    /** Records a write as replayed, along with all earlier ones that were not skipped. */
    public void recordReplayed(String counter, long number) {
        counts.merge(counter, number, Math::max);
        skipped.set(counter, number, false);
    }

    /** The same, and records whether the write got an error. */
    public void recordReplayed(String counter, long number, boolean hasFailed) {
        recordReplayed(counter, number);
        failed.set(counter, number, hasFailed);
    }

    /** Persists the progress. */
    public void save() throws IOException {
        // Written first, so that no count passes a failed or skipped write that is not recorded.
        failed.save();
        skipped.save();
        Map<String, String> values = new TreeMap<>();
        counts.forEach((name, count) -> values.put(name, Long.toString(count)));
        countsFile.write(values);
    }
}
