// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.engine.Bytes;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * How much of a lost log survives in other groups, because a move copied a database's keys there. Immutable.
 *
 * @param indexByPrefix the last entry whose writes survive; 0 for none. A key uses its longest matching prefix; the
 *     empty prefix also covers the main group's data other than keys
 */
public record CopiedKeys(Map<Bytes, Long> indexByPrefix) {
    public static final CopiedKeys NONE = new CopiedKeys(Map.of());

    public CopiedKeys {
        Map<Bytes, Long> all = new TreeMap<>(indexByPrefix);
        all.putIfAbsent(Bytes.EMPTY, 0L);
        indexByPrefix = all.values().stream().allMatch(index -> index == 0) ? Map.of() : Map.copyOf(all);
    }

    /** The last entry whose writes to a key survive; 0 for none. */
    public long indexOf(Bytes key) {
        return indexByPrefix.entrySet().stream()
                .filter(entry -> entry.getKey().length() <= key.length()
                        && key.slice(0, entry.getKey().length()).equals(entry.getKey()))
                .max(Comparator.comparingInt(entry -> entry.getKey().length()))
                .map(Map.Entry::getValue)
                .orElse(0L);
    }

    /** The last entry whose writes survive for all keys; 0 for none. */
    long indexOfAll() {
        return indexByPrefix.values().stream().min(Long::compare).orElse(0L);
    }

    /** The last entry whose writes survive for some keys; 0 for none. */
    long indexOfAny() {
        return indexByPrefix.values().stream().max(Long::compare).orElse(0L);
    }

    /** Encodes as {@code hex:index,hex:index}. */
    String encoded() {
        return indexByPrefix.entrySet().stream()
                .map(entry -> HexFormat.of().formatHex(entry.getKey().toArray()) + ":" + entry.getValue())
                .sorted()
                .collect(Collectors.joining(","));
    }

    static CopiedKeys decoded(String text) {
        Map<Bytes, Long> indexes = new TreeMap<>();
        for (String entry : MovesFile.split(text)) {
            int colon = entry.indexOf(':');
            indexes.put(Bytes.of(HexFormat.of().parseHex(entry, 0, colon)), Long.parseLong(entry.substring(colon + 1)));
        }
        return new CopiedKeys(indexes);
    }
}
