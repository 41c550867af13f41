// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.EntryContext;
import io.meridian.engine.eviction.AccessStamps;
import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.engine.eviction.Victims;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the keys to evict from a database: the worst of a random sample, ranked by the eviction policy.
 *
 * <p>Keys are stored in hash order, so the keys after a random point are a random sample, and their access stamps are
 * adjacent in an array. One key in five is evicted, like Redis' default {@code maxmemory-samples}.
 */
final class EvictionSample {
    /** How many keys are sampled per victim. */
    private static final int SAMPLES_PER_VICTIM = 5;

    private static final int KEYS_MIN = 64;

    /** How many low bits of a sort key hold the position in the sample; the sample must fit into them. */
    private static final int POSITION_BITS = 16;

    private static final long RANK_MAX = (1L << (Long.SIZE - 1 - POSITION_BITS)) - 1;

    /** The maximum number of victims per call, so that their sample fits. */
    static final int VICTIMS_MAX = (1 << POSITION_BITS) / SAMPLES_PER_VICTIM / 2;

    /** The limit on the total length of the victims' names; a single name may exceed it. */
    private static final long NAMES_BYTES_MAX = 256 << 10;

    /** A sampled key without its slot, which may be a copy of the value. */
    private record Candidate(Bytes key, long bytes) {}

    private final @Nullable NumberedKeys[] numbered;
    private final EvictionPolicy policy;
    private final List<Set<Bytes>> chosen = new ArrayList<>();
    private int chosenCount;
    private long chosenBytes;
    private long namesBytes;
    private long random;

    // The sample: each key's slot, numbered database, and rank combined with position. The lowest rank is evicted
    // first.
    private Candidate[] candidates = new Candidate[KEYS_MIN];
    private int[] numbers = new int[KEYS_MIN];
    private long[] order = new long[KEYS_MIN];
    private int count;

    private EvictionSample(@Nullable NumberedKeys[] numbered, EvictionPolicy policy, long random) {
        this.numbered = numbered;
        this.policy = policy;
        this.random = random;
        for (int i = 0; i < numbered.length; i++) {
            chosen.add(new LinkedHashSet<>());
        }
    }

    /**
     * Chooses up to {@code keysMax} keys that together free {@code bytes}, if there are enough.
     *
     * @param numbered the database's numbered databases
     * @param random a fresh random number for each call
     */
    static Victims choose(
            @Nullable NumberedKeys[] numbered, EvictionPolicy policy, long bytes, int keysMax, long random) {
        // Hidden keys are never evicted.
        return new EvictionSample(Arrays.copyOf(numbered, NumberedKeys.NUMBERS), policy, random)
                .choose(bytes, Math.min(keysMax, VICTIMS_MAX));
    }

    private Victims choose(long bytes, int keysMax) {
        long eligible = 0;
        long size = 0;
        long held = 0;
        for (NumberedKeys keys : numbered) {
            if (keys != null) {
                eligible += eligible(keys);
                size += keys.table.size();
                held += keys.memoryBytes();
            }
        }
        if (eligible == 0 || !policy.evicts()) {
            return Victims.NONE;
        }
        long wanted = 1 + bytes / Math.max(1, held / size);
        int before = -1;
        // Stop after a round that finds nothing new: this holds a lock, and the rest can be evicted later.
        while (chosenBytes < bytes
                && chosenCount > before
                && chosenCount < keysMax
                && chosenCount < eligible
                && hasRoomForNames()) {
            before = chosenCount;
            // Repeat, because the keys chosen so far may have been smaller than average.
            int victims = (int) Math.min(keysMax - chosenCount, wanted);
            long sampled = Math.min(eligible, Math.max(KEYS_MIN, (long) SAMPLES_PER_VICTIM * victims));
            sample(sampled, eligible);
            int share = sampled == eligible ? keysMax : chosenCount + (int) sampled / SAMPLES_PER_VICTIM;
            take(bytes, Math.min(keysMax, share));
            wanted = 2L * victims;
        }
        assert chosenCount <= keysMax && chosenCount <= eligible : "too many victims";
        return victims(chosenCount == eligible);
    }

    private boolean hasRoomForNames() {
        return namesBytes < NAMES_BYTES_MAX;
    }

    private long eligible(NumberedKeys keys) {
        return policy.isVolatile() ? keys.expiries.size() : keys.table.size();
    }

    private void sample(long wanted, long eligible) {
        count = 0;
        for (int number = 0; number < numbered.length; number++) {
            NumberedKeys keys = numbered[number];
            long size = keys == null ? 0 : eligible(keys);
            if (keys != null && size > 0) {
                int share = (int) Math.min(size, 1 + wanted * size / eligible);
                random = EntryContext.mix(random + 1);
                if (!policy.isVolatile()) {
                    walk(keys, number, share);
                } else if (policy.criterion == EvictionPolicy.Criterion.EXPIRY) {
                    int of = number;
                    // The soonest-expiring keys are the same in each round, so fetch enough to get past those already
                    // chosen.
                    int first = (int)
                            Math.min(size, (long) share + chosen.get(number).size());
                    keys.expiries.first(first, slot -> add(of, slot, Math.min(RANK_MAX, Slot.expiry(slot))));
                } else {
                    int of = number;
                    keys.expiries.sample(share, random, slot -> add(of, slot, rankOf(keys, slot)));
                }
            }
        }
        Arrays.sort(order, 0, count);
    }

    private void walk(NumberedKeys keys, int number, int share) {
        KeyTable.Cursor walk = keys.table.cursorFrom(random >>> Integer.SIZE);
        for (int left = share; left > 0; left--) {
            if (!walk.advance()) {
                walk = keys.table.cursorFrom(0);
                walk.advance();
            }
            add(number, walk.slot(), rankOf(keys, walk.accessStamp()));
        }
    }

    private long rankOf(NumberedKeys keys, Object slot) {
        Bytes key = Slot.key(slot);
        return rankOf(keys, keys.table.accessStampOf(keys.table.tagOf(key), key));
    }

    private long rankOf(NumberedKeys keys, short use) {
        return switch (policy.criterion) {
            case IDLE_TIME -> -keys.stamps.idleSeconds(use);
            // At equal frequency, evict the least recently used key first.
            case FREQUENCY -> (long) keys.stamps.frequency(use) * AccessStamps.IDLE_MAX - keys.stamps.idleSeconds(use);
            case RANDOM -> EntryContext.mix(random + count) >>> (POSITION_BITS + 1);
            case NOTHING, EXPIRY -> 0;
        };
    }

    private void add(int number, Object slot, long rank) {
        assert !policy.isVolatile() || Slot.expiry(slot) != KeyspaceView.NEVER : "a persistent key may be evicted";
        if (count == candidates.length) {
            candidates = Arrays.copyOf(candidates, 2 * count);
            numbers = Arrays.copyOf(numbers, 2 * count);
            order = Arrays.copyOf(order, 2 * count);
        }
        candidates[count] = new Candidate(Slot.compact(Slot.key(slot)), Slot.memoryBytes(slot));
        numbers[count] = number;
        order[count] = rank << POSITION_BITS | count;
        count++;
    }

    private void take(long bytes, int countMax) {
        for (int i = 0; i < count && chosenBytes < bytes && chosenCount < countMax && hasRoomForNames(); i++) {
            int position = (int) order[i] & ((1 << POSITION_BITS) - 1);
            Bytes key = candidates[position].key();
            if (chosen.get(numbers[position]).add(key)) {
                chosenCount++;
                chosenBytes += candidates[position].bytes();
                namesBytes += key.length();
            }
        }
    }

    private Victims victims(boolean isExhaustive) {
        List<Victims.Numbered> keys = new ArrayList<>();
        for (int number = 0; number < chosen.size(); number++) {
            if (!chosen.get(number).isEmpty()) {
                keys.add(new Victims.Numbered(number, List.copyOf(chosen.get(number))));
            }
        }
        return new Victims(keys, chosenBytes, isExhaustive);
    }
}
