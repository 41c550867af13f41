// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Copies that share chunks; the tests of sorted sets and streams cover the rest. */
final class SortedEntriesTest {
    private record Version(SortedEntries entries, List<byte[]> model) {}

    @Test
    void copiesAndTheirOriginalsChangeIndependently() {
        long seed = Long.getLong("seed", System.nanoTime());
        System.out.println("-Dseed=" + seed);
        Random random = new Random(seed);
        byte[][] first = Stream.generate(() -> new byte[1]).limit(10_000).toArray(byte[][]::new);
        List<Version> versions = new ArrayList<>();
        versions.add(new Version(new SortedEntries(first), new ArrayList<>(List.of(first))));

        for (int step = 0; step < 2000; step++) {
            Version version = versions.get(random.nextInt(versions.size()));
            if (step % 100 == 0) {
                versions.add(new Version(version.entries.copy(), new ArrayList<>(version.model)));
            }
            change(version, random);
        }

        for (Version version : versions) {
            List<byte[]> visited = new ArrayList<>();
            version.entries.visit(0, true, visited::add);
            // Arrays are equal only to themselves.
            assertThat(visited.equals(version.model)).isTrue();
        }
    }

    private static void change(Version version, Random random) {
        int at = random.nextInt(version.model.size());
        int count = 1 + random.nextInt(random.nextBoolean() ? 3 : 400);
        switch (random.nextInt(3)) {
            case 0 -> {
                version.model.set(at, new byte[1]);
                version.entries.replace(at, version.model.get(at));
            }
            case 1 -> {
                for (int i = 0; i < count; i++) {
                    version.model.add(at, new byte[1]);
                    version.entries.insert(at, version.model.get(at));
                }
            }
            default -> {
                int to = Math.min(at + count, version.model.size() - 1);
                version.model.subList(at, to).clear();
                version.entries.remove(at, to);
            }
        }
    }
}
