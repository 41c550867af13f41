// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.records;

import com.google.protobuf.ByteString;
import io.meridian.engine.Bytes;
import io.meridian.engine.database.RecordTable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's copy of all records, in memory. One thread at a time changes it; reads take no lock. */
public final class RecordCache {
    private static final Logger LOG = LoggerFactory.getLogger(RecordCache.class);

    private final ConcurrentNavigableMap<String, StoredRecord> records = new ConcurrentSkipListMap<>();
    // Guarded by the monitor.
    private final List<Consumer<List<RecordStore.Change>>> listeners = new ArrayList<>();
    private volatile Timeline timeline = Timeline.NONE;
    // These two change only after the listeners have run.
    private volatile Timeline publishedTimeline = Timeline.NONE;
    private volatile long revision;
    private volatile CompletableFuture<Boolean> nextUpdate = new CompletableFuture<>();

    /**
     * Changes that bring a copy up to a revision.
     *
     * @param isComplete whether the entries replace all records
     */
    record Update(Timeline timeline, long revision, boolean isComplete, List<RecordTable.Entry> entries) {}

    RecordCache() {}

    /** Loads the copy that the node has in its data directory, if any. Needs no other component of the node. */
    public static RecordCache load(Path directory) {
        RecordCache cache = new RecordCache();
        try (RecordFile file = new RecordFile(directory)) {
            file.read().ifPresent(cache::apply);
        }
        return cache;
    }

    public Optional<StoredRecord> get(String key) {
        return Optional.ofNullable(records.get(key));
    }

    /** See {@link RecordStore#stream}. */
    public Stream<StoredRecord> withPrefix(String prefix) {
        return records.tailMap(prefix).values().stream()
                .takeWhile(record -> record.key().startsWith(prefix));
    }

    Timeline timeline() {
        return timeline;
    }

    /** The timeline of the last update that all listeners have seen. */
    Timeline publishedTimeline() {
        return publishedTimeline;
    }

    long revision() {
        return revision;
    }

    /** Completes after the next update. */
    CompletableFuture<Boolean> nextUpdate() {
        return nextUpdate;
    }

    /** See {@link RecordStore#onChange}. */
    public synchronized void onChange(Consumer<List<RecordStore.Change>> listener) {
        listeners.add(listener);
        listener.accept(records.values().stream()
                .map(record -> new RecordStore.Change(record.key(), Optional.empty(), Optional.of(record)))
                .toList());
    }

    synchronized void apply(Update update) {
        Map<String, Optional<StoredRecord>> latest = new LinkedHashMap<>();
        for (RecordTable.Entry entry : update.entries()) {
            String key = entry.key().toString();
            latest.put(
                    key,
                    Optional.ofNullable(entry.value())
                            .map(value -> new StoredRecord(
                                    key,
                                    entry.revision(),
                                    ByteString.copyFrom(value.array(), value.offset(), value.length()))));
        }
        if (update.isComplete()) {
            records.keySet().forEach(key -> latest.putIfAbsent(key, Optional.empty()));
        }
        List<RecordStore.Change> changes = new ArrayList<>();
        latest.forEach((key, after) -> {
            Optional<StoredRecord> before =
                    Optional.ofNullable(after.isPresent() ? records.put(key, after.get()) : records.remove(key));
            if (!before.equals(after)) {
                changes.add(new RecordStore.Change(key, before, after));
            }
        });
        timeline = update.timeline();
        listeners.forEach(listener -> notify(listener, changes));
        publishedTimeline = update.timeline();
        revision = update.revision();
        CompletableFuture<Boolean> waiting = nextUpdate;
        nextUpdate = new CompletableFuture<>();
        waiting.complete(true);
    }

    private static void notify(Consumer<List<RecordStore.Change>> listener, List<RecordStore.Change> changes) {
        try {
            listener.accept(changes);
        } catch (RuntimeException failed) {
            LOG.error("a listener for changed records failed", failed);
        }
    }

    /** The whole copy as one update. */
    synchronized Update complete() {
        List<RecordTable.Entry> entries = records.values().stream()
                .map(record -> new RecordTable.Entry(
                        Bytes.of(record.key()),
                        record.revision(),
                        Bytes.of(record.value().toByteArray())))
                .toList();
        return new Update(timeline, revision, true, entries);
    }
}
