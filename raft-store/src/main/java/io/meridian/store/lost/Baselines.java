// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.store.files.IdentityFile;
import io.meridian.store.files.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a folder's old replica says about the barriers among its writes. Folders of all versions get it afterwards.
 *
 * @param flushing the writes whose scripts ran a barrier, such as FLUSHALL; numbered from 0 across the folder
 */
record Baselines(Map<Integer, Baseline> byDatabase, BitSet flushing) {
    static final String NAME = "baselines";
    private static final String FLUSHING = "flushing";

    /** Empty for a folder that has not been checked, or only by an earlier version. */
    static Optional<Baselines> read(Path folder) throws IOException {
        IdentityFile file = new IdentityFile(folder, NAME);
        if (!file.exists()) {
            return Optional.empty();
        }
        try {
            Map<String, String> values = file.read();
            Map<Integer, Baseline> all = new TreeMap<>();
            values.forEach((name, text) -> {
                if (!name.equals(FLUSHING)) {
                    long[] fields = Arrays.stream(text.split(" "))
                            .mapToLong(Long::parseLong)
                            .toArray();
                    all.put(
                            Integer.parseInt(name),
                            new Baseline(fields[0], fields[1], fields[2], fields[3], fields[4], fields[5]));
                }
            });
            return Optional.of(new Baselines(all, Refusals.decoded(values.getOrDefault(FLUSHING, ""))));
        } catch (StoreException damaged) {
            throw new IOException(damaged.getMessage(), damaged);
        }
    }

    void write(Path folder) throws IOException {
        Map<String, String> values = new TreeMap<>(Map.of(FLUSHING, Refusals.encoded(flushing)));
        byDatabase.forEach((database, one) -> values.put(
                database.toString(),
                one.incarnation() + " " + one.restoreId() + " " + one.tokenGeneration() + " "
                        + one.writesBeforeRestore() + " " + one.importId() + " " + one.firstWriteMillis()));
        new IdentityFile(folder, NAME).write(values);
    }

    /** For how many databases the old state was known. */
    long known() {
        return byDatabase.values().stream()
                .filter(one -> one.incarnation() != 0)
                .count();
    }
}
