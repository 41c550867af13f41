// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.Threshold;
import io.meridian.engine.cold.ColdRecord;
import io.meridian.engine.cold.ColdValueException;
import io.meridian.engine.cold.ValueVersion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Some values of one table on their way into a file, from memory or from another file.
 *
 * <p>It begins under the group's shared lock, is written without the lock, and finishes under the exclusive lock. A key
 * that changes meanwhile stays as it is, and its record is garbage.
 */
public final class Spill {
    /** About the most that one spill takes, which bounds how long it holds the lock. */
    public static final Threshold BYTES_MAX = new Threshold("spill bytes", 512 << 10, 2 << 10);

    private static final int SAMPLES_PER_VICTIM = 4;
    private static final int VISITED_KEYS_MAX = 1 << 15;

    private final ColdValues cold;
    private final ColdValues.Table table;
    private final Set<Object> unchanged;
    // The slots to write with their encoded values, and those whose values must be read first.
    private final List<Object> slots = new ArrayList<>();
    private final List<Bytes> encoded = new ArrayList<>();
    private final List<Object> stubs = new ArrayList<>();
    private List<ColdRecord> records = List.of();

    Spill(ColdValues cold, ColdValues.Table table, Set<Object> unchanged, List<Object> chosen) {
        this.cold = cold;
        this.table = table;
        this.unchanged = unchanged;
        unchanged.clear();
        for (Object slot : chosen) {
            if (Slot.isCold(slot)) {
                stubs.add(slot);
            } else {
                slots.add(slot);
                encoded.add(Slot.encoded(slot));
            }
            if (slot instanceof KeyEntry) {
                unchanged.add(slot);
            }
        }
    }

    /** The longest idle of the next eligible values in hash order, which are a random sample. It may find none. */
    static List<Object> leastRecentlyUsed(NumberedKeys keys, long bytes) {
        record Candidate(Object slot, int idleSeconds) {}
        List<Candidate> sample = new ArrayList<>();
        long leftBytes = (long) SAMPLES_PER_VICTIM * Math.clamp(bytes, 1, BYTES_MAX.get());
        KeyTable.Cursor cursor = keys.table.cursorFrom(keys.spillTag);
        keys.spillTag = 0;
        for (int visited = 0; cursor.advance(); visited++) {
            if (leftBytes <= 0 || visited == VISITED_KEYS_MAX) {
                keys.spillTag = Integer.toUnsignedLong(cursor.tag());
                break;
            }
            // No eligible value fits into a slab.
            Object slot = cursor.object();
            if (slot != null && !Slot.isCold(slot) && Slot.eligibleBytes(slot) > 0) {
                sample.add(new Candidate(slot, keys.stamps.idleSeconds(cursor.accessStamp())));
                // A sample of one large value would offer no choice.
                leftBytes -= Math.min(Slot.eligibleBytes(slot), BYTES_MAX.get());
            }
        }
        return sample.stream()
                .sorted(Comparator.comparingInt(Candidate::idleSeconds).reversed())
                .limit(Math.ceilDiv(sample.size(), SAMPLES_PER_VICTIM))
                .map(Candidate::slot)
                .toList();
    }

    /**
     * Writes the values; needs no lock.
     *
     * @return the cold values that were unreadable, and so stay where they are
     */
    public List<ValueVersion> write() throws IOException {
        List<ValueVersion> unreadable = new ArrayList<>();
        for (Object slot : stubs) {
            Optional<Bytes> value = read(slot);
            if (value.isPresent()) {
                encoded.add(value.get());
                slots.add(slot);
            } else {
                unreadable.add(versionOf(slot));
            }
        }
        if (!slots.isEmpty()) {
            records = cold.storage().append(encoded);
            assert records.size() == slots.size() : "each value has one record";
        }
        return unreadable;
    }

    private Optional<Bytes> read(Object slot) {
        if (Slot.isLost(slot)) {
            return Optional.empty();
        }
        ColdRecord record = Slot.stub(slot).record();
        try {
            return Optional.of(cold.storage().read(record));
        } catch (ColdValueException _) {
            return cold.storage().mayFetchMore() ? cold.storage().fetchCopy(versionOf(slot), record) : Optional.empty();
        }
    }

    private ValueVersion versionOf(Object slot) {
        return Slot.valueVersion(table.owner().idOrStagingId(), table.number(), slot);
    }

    /** Whether {@link #finish} has nothing to do. */
    public boolean isEmpty() {
        return slots.isEmpty();
    }

    /** Replaces the unchanged values with stubs, and returns how many it replaced. Needs the exclusive lock. */
    public int finish() {
        int replaced = 0;
        for (int i = 0; i < records.size() && cold.maySwapIn(table); i++) {
            Object slot = slots.get(i);
            // Arrays are equal by content, including the version, and entries by identity.
            if (Objects.deepEquals(slot, table.keys().find(Slot.key(slot)))
                    && (slot instanceof byte[] || unchanged.contains(slot))) {
                table.keys().swap(slot, Slot.cooled(slot, records.get(i)));
                replaced++;
            }
        }
        unchanged.clear();
        return replaced;
    }
}
