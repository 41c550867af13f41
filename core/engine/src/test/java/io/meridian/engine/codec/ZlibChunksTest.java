// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Test;

/** The engine's own decoder reads what zlib writes, and rejects everything else cleanly. */
class ZlibChunksTest {
    private final long seed = Long.getLong("seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final ZlibChunks.Expander expander = new ZlibChunks.Expander();

    /** Skewed bytes, which get long codes, between matches of all lengths and distances. */
    private byte[] content(int length) {
        byte[] bytes = new byte[length];
        int spread = 1 << random.nextInt(9);
        int at = 0;
        while (at < length) {
            if (at > 0 && random.nextInt(40) == 0) {
                int distance = 1 + random.nextInt(Math.min(at, 1 << random.nextInt(16)));
                for (int left = Math.min(length - at, random.nextInt(300)); left > 0; left--, at++) {
                    bytes[at] = bytes[at - distance];
                }
            } else {
                bytes[at++] = (byte) (random.nextGaussian() * spread);
            }
        }
        return bytes;
    }

    private static byte[] deflated(byte[] content, int level) {
        byte[] out = new byte[2 * content.length + 64];
        try (Deflater deflater = new Deflater(level)) {
            deflater.setInput(content);
            deflater.finish();
            return Arrays.copyOf(out, deflater.deflate(out));
        }
    }

    @Test
    void everyLevelOfZlibIsRead() {
        for (int round = 0; round < 200; round++) {
            byte[] content = content(round < 10 ? ZlibChunks.CHUNK_BYTES_MAX : random.nextInt(1 << random.nextInt(15)));

            Bytes expanded = expander.expand(Bytes.of(deflated(content, round % 10)));

            assertThat(expanded.equals(Bytes.of(content))).as("-Dseed=" + seed).isTrue();
        }
    }

    @Test
    void aDamagedChunkCausesNoOtherException() {
        for (int round = 0; round < 5_000; round++) {
            byte[] content = content(random.nextInt(600));
            byte[] chunk = deflated(content, round % 3);
            int at = random.nextInt(chunk.length);
            chunk[at] = (byte) (chunk[at] ^ (1 << random.nextInt(8)));
            try {
                // The checksum is weak for short content, so it may be different content.
                assertThat(expander.expand(Bytes.of(chunk)).length()).isLessThanOrEqualTo(ZlibChunks.CHUNK_BYTES_MAX);
            } catch (CorruptBytesException rejected) {
                assertThat(rejected).as("-Dseed=" + seed).hasMessageContaining("malformed");
            }
        }
    }

    @Test
    void aChunkOfAnyOtherLengthIsRejected() {
        for (int level = 0; level < 2; level++) {
            byte[] chunk = deflated(content(500), level);
            for (int length = 0; length < chunk.length + 10; length++) {
                if (length != chunk.length) {
                    assertRejected(Arrays.copyOf(chunk, length));
                }
            }
            assertRejected(deflated(new byte[ZlibChunks.CHUNK_BYTES_MAX + 1], level));
        }
    }

    /** Whether zlib accepts a match beyond the declared window depends on how it was built (INFLATE_STRICT). */
    @Test
    void aChunkThatDeclaresASmallerWindowIsRejected() {
        byte[] chunk = deflated(content(20_000), 6);
        chunk[0] = 0x08;
        chunk[1] = 0x1D;

        assertRejected(chunk);
    }

    private void assertRejected(byte[] chunk) {
        assertThatThrownBy(() -> expander.expand(Bytes.of(chunk)), "-Dseed=" + seed)
                .isInstanceOf(CorruptBytesException.class);
    }
}
