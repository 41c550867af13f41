// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.value.HeapBytes;
import io.meridian.engine.value.SortedEntries;
import io.meridian.engine.value.UndoLog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A consumer group: its position in the stream, its consumers, and its pending entries list (PEL). */
final class ConsumerGroup {
    /** The overhead of a name as a map key. */
    static final int NAME_BYTES = 40 + 24;

    private static final int OBJECT_BYTES = 32 + 24 + 48 + 24;
    private static final int CONSUMER_BYTES = 40 + NAME_BYTES;

    /** A new consumer name is charged this multiple of its length, because it stays until it is deleted explicitly. */
    private static final int NAME_WEIGHT = 64;

    // When removing more than 1/MANY_PART of the pending entries, rebuilding the indexes is cheaper than removing them
    // one by one.
    private static final int MANY_PART = 16;

    /** The last delivered ID. */
    StreamId lastId;
    /** The entries-read counter: the entries added up to {@link #lastId}, or {@link StreamValue#UNKNOWN}. */
    long entriesRead;

    private final TreeMap<Bytes, Consumer> consumers = new TreeMap<>();
    // The consumers by number; null for a free number.
    private final List<@Nullable Consumer> numbered = new ArrayList<>();
    private SortedEntries pending;
    // The pending entries by delivery time, oldest first.
    private SortedEntries byTime;
    private long nameBytes;
    // The size that {@link #memoryDelta} last counted.
    private long countedBytes;
    // The log of a checkpoint that covers only the consumers that have been used since.
    private @Nullable UndoLog consumersLog;

    ConsumerGroup(StreamId lastId, long entriesRead) {
        this(lastId, entriesRead, new SortedEntries(new byte[0][]), new SortedEntries(new byte[0][]));
    }

    private ConsumerGroup(StreamId lastId, long entriesRead, SortedEntries pending, SortedEntries byTime) {
        this.lastId = lastId;
        this.entriesRead = entriesRead;
        this.pending = pending;
        this.byTime = byTime;
    }

    /** The consumers, sorted by name. */
    Collection<Consumer> consumers() {
        return consumers.values();
    }

    Optional<Consumer> consumer(Bytes name) {
        return Optional.ofNullable(consumers.get(name)).map(this::checkpointed);
    }

    /**
     * If the consumer is new, reserves its memory and emits its keyspace notification. Rejects a long name if memory is
     * full.
     */
    void reserveIfNew(Keyspace keys, Bytes stream, Bytes name) {
        if (!consumers.containsKey(name)) {
            keys.checkNotOverdrawn();
            keys.reserve((long) NAME_WEIGHT * name.length());
            keys.notifyEvent(stream, KeyEvent.XGROUP_CREATECONSUMER);
        }
    }

    /** Returns the consumer with this name, creating it with a copy of the name if necessary. */
    Consumer consumer(Bytes name, long nowMillis) {
        Consumer known = consumers.get(name);
        if (known != null) {
            return checkpointed(known);
        }
        checkpointAllConsumers();
        int number = numbered.size();
        if (number > consumers.size()) {
            number = numbered.indexOf(null); // reuse a deleted consumer's number
        } else {
            numbered.add(null);
        }
        Consumer created = new Consumer(name.copy(), number, nowMillis);
        consumers.put(created.name, created);
        numbered.set(number, created);
        nameBytes += HeapBytes.array(name.length());
        return created;
    }

    /** Deletes a consumer and its pending entries. */
    void remove(Consumer consumer) {
        checkpointAllConsumers();
        if (consumer.pending.size() > pending.size() / MANY_PART) {
            pending = without(consumer, pending);
            byTime = without(consumer, byTime);
        } else {
            consumer.pending.visit(0, true, entry -> {
                removeAt(pending, rank(pending, entry));
                removeAt(byTime, rankByTime(entry));
                return true;
            });
        }
        consumers.remove(consumer.name);
        numbered.set(consumer.number, null);
        nameBytes -= HeapBytes.array(consumer.name.length());
    }

    private static SortedEntries without(Consumer consumer, SortedEntries order) {
        List<byte[]> others = new ArrayList<>(order.size() - consumer.pending.size());
        order.visit(0, true, entry -> {
            if (PendingEntry.consumer(entry) != consumer.number) {
                others.add(entry);
            }
            return true;
        });
        return new SortedEntries(others.toArray(new byte[0][]));
    }

    /** The number of pending entries. */
    int pending() {
        return pending.size();
    }

    /** The name of a pending entry's consumer; empty if it has none. */
    Bytes ownerOf(byte[] entry) {
        return PendingEntry.isUnowned(entry) ? Bytes.EMPTY : owner(entry).name;
    }

    private Consumer owner(byte[] entry) {
        Consumer owner = numbered.get(PendingEntry.consumer(entry));
        if (owner == null) {
            throw new IllegalStateException("no consumer owns " + PendingEntry.id(entry));
        }
        return checkpointed(owner);
    }

    /** The pending entry at a rank below {@link #pending()}. */
    byte[] at(int rank) {
        return pending.at(rank);
    }

    /** The number of pending entries before an ID. */
    int countBefore(StreamId id) {
        return rank(pending, PendingEntry.of(id, 0, 0, 0));
    }

    /** The pending entry with this ID; null if there is none. */
    byte @Nullable [] find(StreamId id) {
        byte[] sought = PendingEntry.of(id, 0, 0, 0);
        int rank = rank(pending, sought);
        byte[] found = rank < pending.size() ? pending.at(rank) : null;
        return found != null && PendingEntry.hasIdOf(found, sought) ? found : null;
    }

    /**
     * Visits the pending entries of the group or of one consumer, starting at an ID, until the visitor returns false.
     */
    void visit(StreamId from, Optional<Consumer> only, Predicate<byte[]> visitor) {
        SortedEntries order = only.map(consumer -> consumer.pending).orElse(pending);
        order.visit(rank(order, PendingEntry.of(from, 0, 0, 0)), true, visitor);
    }

    /** Visits the unowned pending entries, then the others by delivery time. The visitor must not modify the group. */
    void visitOldest(Predicate<byte[]> visitor) {
        byTime.visit(0, true, visitor);
    }

    /** The number of unowned pending entries. */
    int free() {
        return byTime.countWhile(PendingEntry::isUnowned);
    }

    private static int rank(SortedEntries order, byte[] entry) {
        // Most entries are appended.
        boolean isLast = order.size() == 0 || PendingEntry.isBefore(order.at(order.size() - 1), entry);
        return isLast ? order.size() : order.countWhile(other -> PendingEntry.isBefore(other, entry));
    }

    private int rankByTime(byte[] entry) {
        boolean isLast = byTime.size() == 0 || PendingEntry.isOlder(byTime.at(byTime.size() - 1), entry);
        return isLast ? byTime.size() : byTime.countWhile(other -> PendingEntry.isOlder(other, entry));
    }

    private static void removeAt(SortedEntries order, int rank) {
        order.remove(rank, rank + 1);
    }

    /** Advances the last delivered ID to this entry, and updates the entries-read counter if it can be known. */
    void markDelivered(StreamId id, StreamValue stream) {
        boolean isCounted = entriesRead != StreamValue.UNKNOWN
                && stream.size() > 0
                && !stream.firstId().isAfter(lastId)
                && !stream.hasTombstonesAfter(lastId);
        entriesRead = isCounted ? entriesRead + 1 : stream.addedUpTo(id);
        lastId = id;
    }

    /** Assigns a pending entry to a consumer, replacing any current owner. */
    void assign(StreamId id, Consumer to, long millis, long deliveryCount) {
        // A negative time would mark the entry as unowned.
        put(PendingEntry.of(id, Math.max(0, millis), deliveryCount, to.number));
    }

    /**
     * Releases an entry from its owner, so that any consumer can claim it immediately. It is ordered after earlier
     * released entries and before all owned ones.
     */
    void free(StreamId id, long deliveryCount) {
        var _ = removePending(id);
        int free = free();
        long position = free == 0 ? PendingEntry.FIRST_RELEASED : PendingEntry.millis(byTime.at(free - 1)) + 1;
        put(PendingEntry.of(id, position, deliveryCount, PendingEntry.NO_CONSUMER));
    }

    private void put(byte[] entry) {
        int rank = rank(pending, entry);
        byte[] old = rank < pending.size() ? pending.at(rank) : null;
        if (old == null || !PendingEntry.hasIdOf(old, entry)) {
            pending.insert(rank, entry);
            putToOwner(entry);
        } else {
            pending.replace(rank, entry);
            removeAt(byTime, rankByTime(old));
            if (PendingEntry.consumer(old) == PendingEntry.consumer(entry)) {
                SortedEntries owned = owner(entry).pending;
                owned.replace(rank(owned, entry), entry);
            } else {
                takeFromOwner(old);
                putToOwner(entry);
            }
        }
        byTime.insert(rankByTime(entry), entry);
    }

    private void putToOwner(byte[] entry) {
        if (!PendingEntry.isUnowned(entry)) {
            SortedEntries owned = owner(entry).pending;
            owned.insert(rank(owned, entry), entry);
        }
    }

    private void takeFromOwner(byte[] entry) {
        if (!PendingEntry.isUnowned(entry)) {
            SortedEntries owned = owner(entry).pending;
            removeAt(owned, rank(owned, entry));
        }
    }

    /** Removes a pending entry, and returns whether it existed. */
    boolean removePending(StreamId id) {
        byte[] entry = find(id);
        if (entry == null) {
            return false;
        }
        takeFromOwner(entry);
        removeAt(pending, rank(pending, entry));
        removeAt(byTime, rankByTime(entry));
        return true;
    }

    /** See {@link io.meridian.engine.value.Value#shiftTimes}. */
    void shiftTimes(long millis) {
        for (Consumer consumer : consumers.values()) {
            consumer.seenMillis += millis;
            consumer.activeMillis += consumer.activeMillis == Consumer.NEVER ? 0 : millis;
            consumer.pending.copy().visit(0, true, entry -> {
                assign(
                        PendingEntry.id(entry),
                        consumer,
                        PendingEntry.millis(entry) + millis,
                        PendingEntry.deliveryCount(entry));
                return true;
            });
        }
    }

    /** See {@link io.meridian.engine.value.Value#checkpoint}. */
    void checkpoint(UndoLog log) {
        StreamId oldLastId = lastId;
        long oldEntriesRead = entriesRead;
        SortedEntries oldPending = pending;
        SortedEntries oldByTime = byTime;
        long oldNameBytes = nameBytes;
        long oldCountedBytes = countedBytes;
        log.add(() -> {
            lastId = oldLastId;
            entriesRead = oldEntriesRead;
            pending = oldPending;
            byTime = oldByTime;
            nameBytes = oldNameBytes;
            countedBytes = oldCountedBytes;
        });
        var _ = pending.checkpoint(log);
        var _ = byTime.checkpoint(log);
        consumersLog = log;
        log.onEnd(() -> consumersLog = null);
    }

    private Consumer checkpointed(Consumer consumer) {
        if (consumersLog != null) {
            consumer.checkpoint(consumersLog);
        }
        return consumer;
    }

    /** Call before a consumer is added or removed. */
    private void checkpointAllConsumers() {
        UndoLog log = consumersLog;
        if (log != null) {
            consumersLog = null;
            Map<Bytes, Consumer> oldConsumers = new TreeMap<>(consumers);
            List<@Nullable Consumer> oldNumbered = new ArrayList<>(numbered);
            log.add(() -> {
                consumers.clear();
                consumers.putAll(oldConsumers);
                numbered.clear();
                numbered.addAll(oldNumbered);
            });
            oldConsumers.values().forEach(consumer -> consumer.checkpoint(log));
        }
    }

    ConsumerGroup copy() {
        ConsumerGroup copy = new ConsumerGroup(lastId, entriesRead, pending.copy(), byTime.copy());
        copy.nameBytes = nameBytes;
        copy.countedBytes = countedBytes;
        for (Consumer consumer : numbered) {
            Consumer copied = consumer == null ? null : consumer.copy();
            copy.numbered.add(copied);
            if (copied != null) {
                copy.consumers.put(copied.name, copied);
            }
        }
        return copy;
    }

    /** The change in this group's memory usage since the previous call. */
    long memoryDelta() {
        long before = countedBytes;
        countedBytes = memoryBytes();
        return countedBytes - before;
    }

    long memoryBytes() {
        // Each pending entry is in three indexes.
        return OBJECT_BYTES
                + nameBytes
                + (long) consumers.size() * CONSUMER_BYTES
                + (consumers.size() + 1) * SortedEntries.memoryBytes(0)
                + SortedEntries.memoryBytes(3L * pending.size())
                + (long) pending.size() * PendingEntry.BYTES;
    }

    /**
     * <pre>
     * group    = lastId:id read:i64 consumers:varint consumer* pending:varint pending*
     * consumer = name:bytes seenMillis:i64 activeMillis:i64         by name
     * pending  = id consumer:varint millis:i64 times:varint         by id; consumer 1 is the first, 0 is none
     * </pre>
     */
    void writeTo(ByteWriter out) {
        StreamValue.write(out, lastId);
        out.i64(entriesRead);
        out.varint(consumers.size());
        int[] indexes = new int[numbered.size()];
        int position = 0;
        for (Consumer consumer : consumers.values()) {
            indexes[consumer.number] = position++;
            out.bytes(consumer.name);
            out.i64(consumer.seenMillis);
            out.i64(consumer.activeMillis);
        }
        out.varint(pending.size());
        pending.visit(0, true, entry -> {
            StreamValue.write(out, PendingEntry.id(entry));
            out.varint(PendingEntry.isUnowned(entry) ? 0 : indexes[PendingEntry.consumer(entry)] + 1);
            out.i64(PendingEntry.millis(entry));
            out.varint(PendingEntry.deliveryCount(entry));
            return true;
        });
    }

    static ConsumerGroup readFrom(ByteReader in) {
        ConsumerGroup group = new ConsumerGroup(StreamValue.readId(in), in.i64());
        int count = in.count();
        for (int i = 0; i < count; i++) {
            Bytes name = in.bytes();
            Consumer consumer = group.consumer(name, in.i64());
            consumer.activeMillis = in.i64();
            if (consumer.number != i
                    || !consumer.equals(group.consumers.lastEntry().getValue())) {
                throw StreamValue.corrupt();
            }
        }
        int entries = in.count();
        for (int i = 0; i < entries; i++) {
            StreamId id = StreamValue.readId(in);
            long owner = in.varint();
            long millis = in.i64();
            if (owner < 0 || owner > count || (owner == 0) != (millis < 0)) {
                throw StreamValue.corrupt();
            }
            group.put(PendingEntry.of(id, millis, in.varint(), (int) owner - 1));
            if (group.pending.size() != i + 1
                    || !PendingEntry.id(group.pending.at(i)).equals(id)) {
                throw StreamValue.corrupt();
            }
        }
        return group;
    }
}
