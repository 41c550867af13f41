// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.store.files.IdentityFile;
import io.meridian.store.files.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The writes of a folder that a replay may have applied without recording them as replayed. Not thread-safe. */
public final class InFlightWrites {
    private final IdentityFile file;
    private final Map<Integer, Batch> byDatabase = new TreeMap<>();

    /**
     * One database's writes in flight.
     *
     * @param sentMillis none of them was sent before this time
     * @param positions 1-based, among the database's writes
     */
    public record Batch(long sentMillis, Set<Long> positions) {
        public Batch {
            positions = Set.copyOf(positions);
        }
    }

    InFlightWrites(Path folder) throws IOException {
        this.file = new IdentityFile(folder, "in-flight");
        try {
            if (file.exists()) {
                file.read().forEach((database, text) -> byDatabase.put(Integer.parseInt(database), parse(text)));
            }
        } catch (StoreException damaged) {
            throw new IOException(damaged.getMessage(), damaged);
        }
    }

    private static Batch parse(String text) {
        List<Long> numbers = Arrays.stream(text.split(" ")).map(Long::valueOf).toList();
        return new Batch(numbers.getFirst(), Set.copyOf(numbers.subList(1, numbers.size())));
    }

    public Batch of(int database) {
        return byDatabase.getOrDefault(database, new Batch(0, Set.of()));
    }

    /** Replaces a database's positions durably. Their time changes only if there were none. */
    public void save(int database, Set<Long> positions, long nowMillis) throws IOException {
        if (positions.isEmpty()) {
            byDatabase.remove(database);
        } else {
            byDatabase.merge(
                    database, new Batch(nowMillis, positions), (old, _) -> new Batch(old.sentMillis(), positions));
        }
        Map<String, String> values = new TreeMap<>();
        byDatabase.forEach((id, batch) -> values.put(
                id.toString(),
                batch.positions().stream()
                        .sorted()
                        .map(String::valueOf)
                        .collect(Collectors.joining(" ", batch.sentMillis() + " ", ""))));
        file.write(values);
    }
}
