// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.value.UndoLog;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A stream's idempotent producers (Redis' IDMP), which ensure that an entry sent twice is added once.
 *
 * <p>An entry is tracked for a set time after the timestamp in its ID, as long as it is among its producer's newest.
 * Expired entries are ignored, and are removed lazily when entries are added. Inactive producers are found through an
 * index on their newest entry.
 */
final class Producers {
    static final int SECONDS_MAX = 86_400;
    static final int ENTRIES_MAX = 10_000;
    private static final int SECONDS = 100;
    private static final int ENTRIES = 100;
    private static final long COUNT_WORK_UNITS = 4;
    private static final int OBJECT_BYTES = 48 + 48 + 16 + 48;

    private int seconds = SECONDS;
    private int entriesMax = ENTRIES;
    private long added;
    private long duplicates;
    private final TreeMap<Bytes, Producer> byName = new TreeMap<>();
    private final TreeSet<Producer> byNewest =
            new TreeSet<>(Comparator.comparing(Producer::newest).thenComparing(producer -> producer.name));
    private long bytes = OBJECT_BYTES;
    // The log of a checkpoint that covers only the producers that have been used since.
    private @Nullable UndoLog producersLog;

    /** How long an entry is tracked. */
    int seconds() {
        return seconds;
    }

    /** The maximum number of tracked entries per producer. */
    int entriesMax() {
        return entriesMax;
    }

    /** The number of entries ever added idempotently. */
    long added() {
        return added;
    }

    /** The number of duplicates that were not added. */
    long duplicates() {
        return duplicates;
    }

    /** All producers by name, including those whose entries have expired. */
    Collection<Producer> all() {
        return byName.values();
    }

    /** Whether deduplication was ever used or configured. */
    boolean isUsed() {
        return added != 0 || duplicates != 0 || seconds != SECONDS || entriesMax != ENTRIES;
    }

    /** The work units that {@link #size} and {@link #entries} cost. */
    long workUnitsToCount() {
        return byNewest.size() * COUNT_WORK_UNITS;
    }

    /** The number of producers with tracked entries. */
    long size(long nowMillis) {
        return byNewest.stream()
                .filter(producer -> isTracked(producer.newest(), nowMillis))
                .count();
    }

    /** The number of tracked entries. */
    long entries(long nowMillis) {
        return byNewest.stream()
                .mapToLong(producer -> producer.size() - producer.addedUpTo(cutoffMillis(nowMillis)))
                .sum();
    }

    private long cutoffMillis(long nowMillis) {
        return Math.max(0, nowMillis - seconds * 1000L);
    }

    private boolean isTracked(StreamId id, long nowMillis) {
        return Long.compareUnsigned(id.millis(), cutoffMillis(nowMillis)) > 0;
    }

    /** Sets the retention. If it differs from the current one, clears all entries and returns true. */
    boolean configure(int newSeconds, int newEntriesMax) {
        if (newSeconds == seconds && newEntriesMax == entriesMax) {
            return false;
        }
        checkpointAllProducers();
        seconds = newSeconds;
        entriesMax = newEntriesMax;
        byName.clear();
        byNewest.clear();
        bytes = OBJECT_BYTES;
        return true;
    }

    /**
     * The stream ID of a producer's entry with this idempotent ID.
     *
     * @param nowMillis Unix time, as in stream IDs
     */
    Optional<StreamId> find(Bytes producer, Bytes idempotentId, long nowMillis) {
        return Optional.ofNullable(byName.get(producer))
                .flatMap(known -> known.find(idempotentId))
                .filter(id -> isTracked(id, nowMillis));
    }

    /** Sets the {@link #added} and {@link #duplicates} counters of a restored stream. */
    void setCounters(long newAdded, long newDuplicates) {
        added = newAdded;
        duplicates = newDuplicates;
    }

    /** Counts a duplicate. */
    void countDuplicate() {
        duplicates++;
    }

    /** Tracks an entry whose idempotent ID is unknown to {@link #find}. */
    void add(Bytes name, Bytes idempotentId, StreamId id, long nowMillis) {
        removeExpired(nowMillis);
        Producer producer = byName.get(name);
        if (producer == null) {
            checkpointAllProducers();
            producer = new Producer(name.copy());
            byName.put(producer.name, producer);
            bytes += producer.ownBytes();
        } else {
            if (producersLog != null) {
                producer.checkpoint(producersLog);
            }
            byNewest.remove(producer);
            untrack(producer, producer.addedUpTo(cutoffMillis(nowMillis)));
        }
        track(producer, id, idempotentId);
        untrack(producer, Math.max(0, producer.size() - entriesMax));
        byNewest.add(producer);
        added++;
    }

    private void track(Producer producer, StreamId id, Bytes idempotentId) {
        producer.add(id, idempotentId);
        bytes += Producer.entryBytes(idempotentId.length());
    }

    private void untrack(Producer producer, int count) {
        bytes -= producer.removeOldest(count);
    }

    /**
     * Removes the producers whose entries have all expired. The cost is amortized, because each is removed only once.
     */
    private void removeExpired(long nowMillis) {
        while (!byNewest.isEmpty() && !isTracked(byNewest.first().newest(), nowMillis)) {
            checkpointAllProducers();
            Producer producer = byNewest.removeFirst();
            byName.remove(producer.name);
            untrack(producer, producer.size());
            bytes -= producer.ownBytes();
        }
    }

    /** See {@link io.meridian.engine.value.Value#checkpoint}. */
    void checkpoint(UndoLog log) {
        Producers old = new Producers();
        old.copyCountersOf(this);
        // This runs after the producers have been restored, whose entries decide their order.
        log.add(() -> {
            copyCountersOf(old);
            byNewest.clear();
            byNewest.addAll(byName.values());
        });
        producersLog = log;
        log.onEnd(() -> producersLog = null);
    }

    /** Call before a producer is added or removed. */
    private void checkpointAllProducers() {
        UndoLog log = producersLog;
        if (log != null) {
            producersLog = null;
            Map<Bytes, Producer> old = new TreeMap<>(byName);
            log.add(() -> {
                byName.clear();
                byName.putAll(old);
            });
            old.values().forEach(producer -> producer.checkpoint(log));
        }
    }

    private void copyCountersOf(Producers other) {
        seconds = other.seconds;
        entriesMax = other.entriesMax;
        added = other.added;
        duplicates = other.duplicates;
        bytes = other.bytes;
    }

    Producers copy() {
        Producers copy = new Producers();
        copy.copyCountersOf(this);
        byName.forEach((name, producer) -> {
            Producer copied = producer.copy();
            copy.byName.put(name, copied);
            copy.byNewest.add(copied);
        });
        return copy;
    }

    long memoryBytes() {
        return bytes;
    }

    /**
     * <pre>
     * producers = seconds:varint entriesMax:varint added:varint repeated:varint count:varint producer*        by name
     * producer  = name:bytes entries:varint (id ownId:bytes)*                                                 by id
     * </pre>
     */
    void writeTo(ByteWriter out) {
        out.varint(seconds);
        out.varint(entriesMax);
        out.varint(added);
        out.varint(duplicates);
        out.varint(byName.size());
        byName.forEach((name, producer) -> {
            out.bytes(name);
            out.varint(producer.size());
            producer.forEach((id, idempotentId) -> {
                StreamValue.write(out, id);
                out.bytes(idempotentId);
            });
        });
    }

    static Producers readFrom(ByteReader in) {
        Producers producers = new Producers();
        long seconds = in.varint();
        long entriesMax = in.varint();
        if (seconds < 1 || seconds > SECONDS_MAX || entriesMax < 1 || entriesMax > ENTRIES_MAX) {
            throw StreamValue.corrupt();
        }
        producers.seconds = (int) seconds;
        producers.entriesMax = (int) entriesMax;
        producers.added = in.varint();
        producers.duplicates = in.varint();
        for (int left = in.count(); left > 0; left--) {
            Producer producer = new Producer(in.bytes().copy());
            if (!producers.byName.isEmpty() && producers.byName.lastKey().compareTo(producer.name) >= 0) {
                throw StreamValue.corrupt();
            }
            producers.byName.put(producer.name, producer);
            producers.bytes += producer.ownBytes();
            producers.readEntries(producer, in);
            producers.byNewest.add(producer);
        }
        return producers;
    }

    private void readEntries(Producer producer, ByteReader in) {
        int entries = in.count();
        if (entries < 1 || entries > entriesMax) {
            throw StreamValue.corrupt();
        }
        StreamId last = StreamId.ZERO;
        for (int i = 0; i < entries; i++) {
            StreamId id = StreamValue.readId(in);
            Bytes idempotentId = in.bytes();
            if (last.isAfter(id) || producer.find(idempotentId).isPresent()) {
                throw StreamValue.corrupt();
            }
            track(producer, id, idempotentId);
            last = id;
        }
    }
}
