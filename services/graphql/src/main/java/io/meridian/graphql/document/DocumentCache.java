// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.document;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The most recently used compiled documents. Thread-safe.
 *
 * <p>Each database has its own entries, so that response times reveal nothing about another's documents, and its own
 * limit, so that it cannot displace them. Caffeine has no limit for a subset of its keys, and a cache for each database
 * would have no common one.
 */
public final class DocumentCache {
    // Upper estimates of the heap that an entry takes.
    private static final int ENTRY_BYTES = 512;
    private static final int CHAR_BYTES = 32;
    private static final int SELECTION_BYTES = 256;

    private final long bytesMax;
    private final long databaseBytesMax;
    // Least recently used first, like the entries of each database.
    private final SequencedMap<Integer, Entries> databases = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<Key, CompletableFuture<Optional<CompiledDocument>>> loading = new HashMap<>();
    private long bytes;

    private record Key(int database, String text) {}

    private record Entry(Optional<CompiledDocument> document, long bytes) {}

    private static final class Entries {
        final SequencedMap<String, Entry> byText = new LinkedHashMap<>(4, 0.75f, true);
        long bytes;
    }

    public DocumentCache(long bytesMax, long databaseBytesMax) {
        this.bytesMax = bytesMax;
        this.databaseBytesMax = databaseBytesMax;
    }

    /**
     * Returns the result for a text, and loads it if necessary. Concurrent misses share one load.
     *
     * @param loader must not block. An empty result is kept like any other; a failure is not
     */
    public CompletableFuture<Optional<CompiledDocument>> get(
            int database, String text, Supplier<CompletableFuture<Optional<CompiledDocument>>> loader) {
        // A string keeps its hash, so a long text is not hashed under the lock.
        var _ = text.hashCode();
        synchronized (this) {
            Entries entries = databases.get(database);
            Entry entry = entries == null ? null : entries.byText.get(text);
            return entry == null
                    ? load(new Key(database, text), loader)
                    : CompletableFuture.completedFuture(entry.document());
        }
    }

    private CompletableFuture<Optional<CompiledDocument>> load(
            Key key, Supplier<CompletableFuture<Optional<CompiledDocument>>> loader) {
        CompletableFuture<Optional<CompiledDocument>> running = loading.get(key);
        if (running != null) {
            return running;
        }
        CompletableFuture<Optional<CompiledDocument>> loaded = loader.get();
        CompletableFuture<Optional<CompiledDocument>> stored = loaded.whenComplete((document, failure) -> {
            synchronized (this) {
                var _ = loading.remove(key);
                if (failure == null) {
                    put(key, document);
                }
            }
        });
        if (!stored.isDone()) {
            var _ = loading.put(key, stored);
        }
        return stored;
    }

    private void put(Key key, Optional<CompiledDocument> document) {
        long size = ENTRY_BYTES
                + (long) CHAR_BYTES * key.text().length()
                + (long) SELECTION_BYTES
                        * document.map(CompiledDocument::selections).orElse(0);
        if (size > databaseBytesMax) {
            return;
        }
        Entries entries = databases.computeIfAbsent(key.database(), _ -> new Entries());
        entries.byText.put(key.text(), new Entry(document, size));
        entries.bytes += size;
        bytes += size;
        while (entries.bytes > databaseBytesMax) {
            long freed = entries.byText.pollFirstEntry().getValue().bytes();
            entries.bytes -= freed;
            bytes -= freed;
        }
        while (bytes > bytesMax) {
            bytes -= databases.pollFirstEntry().getValue().bytes;
        }
    }
}
