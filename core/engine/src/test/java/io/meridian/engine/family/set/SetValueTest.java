// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.set;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.testkit.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class SetValueTest {
    static LongStream seeds() {
        return Suite.seeds(1, 4);
    }

    /** Integers of all widths, and later other members too. */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("scaled")
    void agreesWithAPlainSet(long seed) {
        Random random = new Random(seed);
        Set<String> expected = new TreeSet<>();
        SetValue set = new SetValue(seed);
        for (int step = 0; step < 6_000; step++) {
            String member = member(random, step);
            if (random.nextInt(5) < 3) {
                assertThat(set.add(Bytes.of(member))).isEqualTo(expected.add(member));
            } else {
                assertThat(set.remove(Bytes.of(member))).isEqualTo(expected.remove(member));
            }
            if (step % 100 == 0) {
                SetValue frozen = set.frozen();
                set.add(Bytes.of("later"));
                set.remove(Bytes.of("later"));
                assertThat(texts(frozen)).hasSameElementsAs(expected).hasSameSizeAs(expected);
                SetValue read = copyBySnapshot(set);
                assertThat(texts(read)).isEqualTo(texts(set));
                assertThat(read.encodingName()).isEqualTo(set.encodingName());
                assertThat(read.memoryBytes()).isEqualTo(set.memoryBytes());
            }
        }
    }

    private static String member(Random random, int step) {
        if (step > 3_000 && random.nextInt(10) == 0) {
            return "m" + random.nextInt(300);
        }
        long number = random.nextInt(300) - 150L;
        return switch (random.nextInt(4)) {
            case 0 -> Long.toString(number * 1_000_003);
            case 1 -> Long.toString(number * 60_000_000_000_000_011L);
            default -> Long.toString(number);
        };
    }

    @Test
    void corruptBytesAreRejected() {
        ByteWriter twice = new ByteWriter(64);
        twice.u8(0);
        twice.i64(1);
        twice.varint(2);
        twice.i64(5);
        twice.i64(5);
        assertThatThrownBy(() -> SetValue.TYPE.reader().apply(new ByteReader(twice.toBytes())))
                .isInstanceOf(CorruptBytesException.class);
        ByteWriter unknown = new ByteWriter(8);
        unknown.u8(9);
        assertThatThrownBy(() -> SetValue.TYPE.reader().apply(new ByteReader(unknown.toBytes())))
                .isInstanceOf(CorruptBytesException.class);
    }

    private static SetValue copyBySnapshot(SetValue set) {
        ByteWriter out = new ByteWriter(64);
        set.writeTo(out);
        return (SetValue) SetValue.TYPE.reader().apply(new ByteReader(out.toBytes()));
    }

    private static List<String> texts(SetValue set) {
        List<String> members = new ArrayList<>();
        set.forEach(member -> members.add(member.toString()));
        return members;
    }
}
