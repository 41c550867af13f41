// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class Xxh3Test {
    /** The test vectors of xxHash (tests/sanity_test_vectors.h), which cover every code path and its boundaries. */
    @ParameterizedTest
    @CsvSource({
        "0, 2d06800538d394c2",
        "1, c44bdff4074eecdb",
        "6, 27b56a84cd2d7325",
        "12, a713daf0dfbb77e7",
        "24, a3fe70bf9d3510eb",
        "48, 397da259ecba1f11",
        "80, bcdefbbb2c47c90a",
        "195, cd94217ee362ec3a",
        "403, cdeb804d65c6dea4",
        "512, 617e49599013cb6b",
        "2048, dd59e2c3a5f038e0",
        "2240, 6e73a90539cf2948",
        "2367, cb37aeb9e5d361ed"
    })
    void matchesTheReferenceVectors(int length, String hash) {
        byte[] bytes = new byte[length + 7];
        long state = 2654435761L;
        for (int i = 0; i < length; i++) {
            bytes[3 + i] = (byte) (state >>> 56);
            state *= 0x9E3779B185EBCA8DL;
        }

        assertThat(Long.toHexString(Xxh3.hash(Bytes.of(bytes, 3, length)))).isEqualTo(hash);
    }

    /** Reference hashes of the bytes i * 31 + 7, at the lengths where the code path changes. */
    @ParameterizedTest
    @CsvSource({
        "3, 15f7093b173d005c",
        "4, dca012f95811b6b9",
        "8, dec6a9a43575982e",
        "9, cbe393399f17ffbd",
        "16, 7e484c18d74895d0",
        "17, 208bde5ee2bed407",
        "32, 3df0ac5255d1446",
        "33, 199a362122d71f46",
        "128, f92b70eaa21a6288",
        "129, f8f76713f2bb60fa",
        "240, ccc7375172c41f03",
        "241, b3b630948ce4a00",
        "1024, 23bc880ebf0d29c6",
        "1025, c09fdfbc398c7d82",
        "1088, a16bad67843c5a45",
        "1089, 822327a86aad957c"
    })
    void matchesAtBoundaryLengths(int length, String hash) {
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            bytes[i] = (byte) (i * 31 + 7);
        }

        assertThat(Long.toHexString(Xxh3.hash(Bytes.of(bytes)))).isEqualTo(hash);
    }
}
