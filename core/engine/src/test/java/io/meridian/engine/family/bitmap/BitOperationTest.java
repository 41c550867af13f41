// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.bitmap;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.testkit.Suite;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class BitOperationTest {
    private static final int[] LENGTHS = {0, 1, 7, 8, 9, 100, 8_191, 8_192, 8_193, 16_384, 20_001};

    @ParameterizedTest
    @EnumSource
    @Tag("scaled")
    void eachResultByteCombinesTheSourceBytesAtItsIndex(BitOperation operation) {
        long seed = new Random().nextLong();
        Random random = new Random(seed);
        for (int round = 0; round < Suite.scaled(40, 300); round++) {
            int count = operation == BitOperation.NOT ? 1 : 2 + random.nextInt(4);
            List<Bytes> sources =
                    IntStream.range(0, count).mapToObj(_ -> source(random)).toList();
            int length = sources.stream().mapToInt(Bytes::length).max().orElseThrow();

            byte[] expected = new byte[length];
            for (int i = 0; i < length; i++) {
                expected[i] = (byte) expected(operation, sources, i);
            }

            assertThat(operation.of(sources, length))
                    .as("seed %d, round %d", seed, round)
                    .isEqualTo(expected);
        }
    }

    private static Bytes source(Random random) {
        int length = LENGTHS[random.nextInt(LENGTHS.length)];
        byte[] array = new byte[length + 10];
        random.nextBytes(array);
        int start = random.nextInt(10);
        return Bytes.of(array).slice(start, start + length);
    }

    private static int expected(BitOperation operation, List<Bytes> sources, int at) {
        int first = byteOf(sources.getFirst(), at);
        int all = first;
        int odd = first;
        int others = 0;
        int repeated = 0;
        for (Bytes other : sources.subList(1, sources.size())) {
            int next = byteOf(other, at);
            all &= next;
            odd ^= next;
            repeated |= (first | others) & next;
            others |= next;
        }
        return switch (operation) {
            case AND -> all;
            case OR -> first | others;
            case XOR -> odd;
            case NOT -> ~first;
            case DIFF -> first & ~others;
            case DIFF1 -> others & ~first;
            case ANDOR -> first & others;
            case ONE -> (first | others) & ~repeated;
        };
    }

    private static int byteOf(Bytes source, int at) {
        return at < source.length() ? source.at(at) : 0;
    }
}
