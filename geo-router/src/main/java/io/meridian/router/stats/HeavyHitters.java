// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import io.meridian.engine.Bytes;
import io.meridian.engine.command.HotKeys.Share;
import io.meridian.engine.command.HotKeys.Usage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the keys with the largest totals, in bounded memory.
 *
 * <p>When the table is full, the median is subtracted from every count and half of the keys are dropped. A heavy key
 * survives, with an underestimated total (Misra and Gries, "Finding repeated elements", 1982). Not thread-safe.
 */
public final class HeavyHitters {
    /**
     * Limit (diagnostics): {@code HOTKEYS}: tracked keys | Two tables of {KEYS_MAX} keys of up to {KEY_BYTES_MAX}, and
     * 1/{HEAP_DIVISOR} of the heap each, per database | The least used are dropped
     */
    private static final int KEYS_MAX = 4_096;

    private static final int KEY_BYTES_MAX = 4_096;

    private static final int HEAP_DIVISOR = 512;

    private final long bytesMax = Runtime.getRuntime().maxMemory() / HEAP_DIVISOR;
    private final int keysMax;
    private final int keyBytesMax;
    private final Map<Bytes, Long> shares = new HashMap<>();
    private long keyBytes;
    private long total;
    private long attributed;

    HeavyHitters() {
        this(KEYS_MAX, KEY_BYTES_MAX);
    }

    /** @param keyBytesMax longer keys are ignored */
    public HeavyHitters(int keysMax, int keyBytesMax) {
        this.keysMax = keysMax;
        this.keyBytesMax = keyBytesMax;
    }

    /** Adds a command's cost to the overall total. */
    public void add(long amount) {
        total += amount;
    }

    /** Attributes a command's cost to one of its keys. The key is copied. */
    public void add(Bytes key, long amount) {
        attributed += amount;
        if (amount <= 0 || key.length() > keyBytesMax) {
            return;
        }
        if (shares.computeIfPresent(key, (_, share) -> share + amount) == null) {
            if (shares.size() == keysMax || keyBytes > bytesMax) {
                evictLowerHalf();
            }
            shares.put(key.copy(), amount);
            keyBytes += key.length();
        }
    }

    private void evictLowerHalf() {
        long median = shares.values().stream()
                .sorted()
                .skip(shares.size() / 2)
                .findFirst()
                .orElseThrow();
        shares.replaceAll((_, share) -> share - median);
        shares.values().removeIf(share -> share <= 0);
        keyBytes = shares.keySet().stream().mapToLong(Bytes::length).sum();
    }

    public Usage usage(int count) {
        List<Share> heaviest = shares.entrySet().stream()
                .map(entry -> new Share(entry.getKey(), entry.getValue()))
                .sorted(Comparator.comparingLong(Share::amount).reversed().thenComparing(Share::key))
                .limit(count)
                .toList();
        return new Usage(total, attributed, heaviest);
    }
}
