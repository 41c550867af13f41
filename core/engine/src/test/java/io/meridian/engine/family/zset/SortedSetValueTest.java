// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.zset;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SortedSetValueTest {
    /** A few members stay a listpack; many fill several chunks, which are then emptied again. */
    @ParameterizedTest
    @CsvSource({"1, 100, 4000", "2, 100, 4000", "3, 5000, 30000", "4, 5000, 30000"})
    void agreesWithASortedList(long seed, int members, int steps) {
        Random random = new Random(seed);
        Map<String, Double> expected = new HashMap<>();
        SortedSetValue set = new SortedSetValue(seed);
        for (int step = 0; step < steps; step++) {
            String member = "m" + random.nextInt(members);
            // The set grows first, and shrinks towards the end.
            if (random.nextInt(steps) > step * 3 / 4) {
                double score = random.nextInt(members / 2) / 4.0;
                assertThat(set.put(Bytes.of(member), score)).isEqualTo(expected.put(member, score) == null);
            } else if (random.nextInt(50) == 0 && set.size() > 0) {
                int from = random.nextInt(set.size());
                int to = Math.min(set.size(), from + random.nextInt(members / 8));
                names(set).subList(from, to).forEach(expected::remove);
                set.removeRanks(from, to);
            } else {
                assertThat(set.remove(Bytes.of(member))).isEqualTo(expected.remove(member) != null);
            }
            if (step % (steps / 40) == 0) {
                check(set, expected);
            }
        }
        check(set, expected);
    }

    private static void check(SortedSetValue set, Map<String, Double> expected) {
        List<String> sorted = expected.keySet().stream()
                .sorted(Comparator.<String, Double>comparing(expected::get).thenComparing(name -> name))
                .toList();
        assertThat(names(set)).isEqualTo(sorted);
        for (int i = 0; i < sorted.size(); i += 1 + sorted.size() / 50) {
            Bytes member = Bytes.of(sorted.get(i));
            assertThat(set.rank(member)).isEqualTo(i);
            assertThat(set.score(member)).isEqualTo(expected.get(sorted.get(i)));
        }
        List<String> backwards = new ArrayList<>();
        set.visit(set.size() - 1, false, (member, _) -> backwards.add(member.toString()));
        assertThat(backwards.reversed()).isEqualTo(sorted);
        SortedSetValue frozen = set.frozen();
        set.put(Bytes.of("later"), 5);
        set.remove(Bytes.of("later"));
        assertThat(names(frozen)).isEqualTo(sorted);
        SortedSetValue read = copyBySnapshot(set);
        assertThat(names(read)).isEqualTo(sorted);
        assertThat(read.encodingName()).isEqualTo(set.encodingName());
        assertThat(read.memoryBytes()).isEqualTo(set.memoryBytes());
        assertThat(scanned(read)).isEqualTo(scanned(set));
    }

    @Test
    void scanVisitsEveryMemberThatExistsThroughoutWhateverItsScore() {
        SortedSetValue set = new SortedSetValue(1);
        for (int i = 0; i < 1_000; i++) {
            set.put(Bytes.of("m" + i), i);
        }
        Set<String> seen = new HashSet<>();
        long cursor = 0;
        int step = 0;
        do {
            cursor = set.scan(cursor, 50, (member, _) -> seen.add(member.toString()));
            for (int i = 0; i < 100; i++) {
                set.put(Bytes.of("m" + (step * 37 + i) % 1_000), -i);
            }
            set.remove(Bytes.of("gone" + step));
            set.put(Bytes.of("gone" + ++step), 7);
        } while (cursor != 0);
        assertThat(seen).filteredOn(name -> name.startsWith("m")).hasSize(1_000);
    }

    @Test
    void corruptBytesAreRejected() {
        SortedSetValue set = new SortedSetValue(1);
        for (int i = 0; i < 200; i++) {
            set.put(Bytes.of("m" + i), i);
        }
        byte[] written = written(set);
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            byte[] damaged = written.clone();
            damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(8));
            try {
                SortedSetValue read =
                        (SortedSetValue) SortedSetValue.TYPE.reader().apply(new ByteReader(Bytes.of(damaged)));
                // The corruption may only have changed a member or a score, without breaking the order.
                assertThat(written(read)).isEqualTo(damaged);
            } catch (CorruptBytesException rejected) {
                assertThat(rejected).hasMessageNotContaining("null");
            }
        }
        assertThatThrownBy(() -> SortedSetValue.TYPE.reader().apply(new ByteReader(Bytes.of(new byte[] {7, 0}))))
                .isInstanceOf(CorruptBytesException.class);
    }

    private static List<String> names(SortedSetValue set) {
        List<String> names = new ArrayList<>();
        set.visit(0, true, (member, _) -> names.add(member.toString()));
        return names;
    }

    private static List<String> scanned(SortedSetValue set) {
        List<String> names = new ArrayList<>();
        var _ = set.scan(0, 1_000_000, (member, _) -> names.add(member.toString()));
        return names;
    }

    private static SortedSetValue copyBySnapshot(SortedSetValue set) {
        return (SortedSetValue) SortedSetValue.TYPE.reader().apply(new ByteReader(Bytes.of(written(set))));
    }

    private static byte[] written(SortedSetValue set) {
        ByteWriter out = new ByteWriter(64);
        set.writeTo(out);
        return out.toArray();
    }
}
