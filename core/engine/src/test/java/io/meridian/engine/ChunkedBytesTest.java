// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Data that is written in chunks reads back as one stream. */
class ChunkedBytesTest {
    private static final Bytes LONG = Bytes.of("0123456789".repeat(20));

    @Test
    void chunksRespectTheLimitAndAddUpToTheWhole() {
        ByteWriter whole = new ByteWriter(16);
        write(whole);

        for (int limit = 16; limit < 300; limit++) {
            int most = limit;
            List<Bytes> pieces = new ArrayList<>();
            ByteWriter writer = ByteWriter.chunked(limit, full -> {
                assertThat(full.array()).hasSizeLessThanOrEqualTo(most);
                pieces.add(Bytes.of(full.toArray()));
                full.clear();
            });
            write(writer);
            pieces.add(writer.toBytes());

            ByteWriter joined = new ByteWriter(16);
            pieces.forEach(piece -> joined.raw(piece.array(), piece.offset(), piece.length()));
            assertThat(joined.toBytes()).as("limit %d", limit).isEqualTo(whole.toBytes());
        }
    }

    @Test
    void chunksAreReadAtEverySplitPoint() {
        ByteWriter written = new ByteWriter(16);
        write(written);
        Bytes whole = written.toBytes();

        for (int length = 1; length <= whole.length(); length++) {
            ByteReader reader = inChunksOf(length, whole);
            assertThat(reader.u8()).isEqualTo(200);
            assertThat(reader.bytes()).isEqualTo(LONG);
            Bytes kept = reader.bytes();
            assertThat(reader.varint()).isEqualTo(Long.MAX_VALUE);
            assertThat(reader.i32()).isEqualTo(-5);
            assertThat(reader.isAtEnd()).isFalse();
            assertThat(reader.i64()).isEqualTo(Long.MIN_VALUE + 3);
            assertThat(reader.bytes()).isEqualTo(Bytes.EMPTY);
            assertThat(reader.isAtEnd()).isTrue();
            assertThat(kept).isEqualTo(Bytes.of("short"));
            assertThatThrownBy(reader::i32).isInstanceOf(CorruptBytesException.class);
        }
    }

    private static void write(ByteWriter out) {
        out.u8(200);
        out.bytes(LONG);
        out.bytes(Bytes.of("short"));
        out.varint(Long.MAX_VALUE);
        out.i32(-5);
        out.i64(Long.MIN_VALUE + 3);
        out.bytes(Bytes.EMPTY);
    }

    private static ByteReader inChunksOf(int length, Bytes whole) {
        List<Bytes> pieces = new ArrayList<>();
        for (int at = 0; at < whole.length(); at += length) {
            pieces.add(whole.slice(at, Math.min(whole.length(), at + length)));
        }
        Iterator<Bytes> left = pieces.iterator();
        return new ByteReader(left.next(), () -> left.hasNext() ? left.next() : null);
    }
}
