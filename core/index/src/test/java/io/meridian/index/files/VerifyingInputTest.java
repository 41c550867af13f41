// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.IndexOutput;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VerifyingInputTest {
    private static final int BLOCK = VerifyingDirectory.BLOCK_BYTES;

    @TempDir
    Path folder;

    private final ByteBuffer content = ByteBuffer.allocate(20 * BLOCK).order(ByteOrder.LITTLE_ENDIAN);
    private VerifyingDirectory directory;
    private IndexInput input;

    @BeforeEach
    void write() throws IOException {
        for (int i = 0; i < content.limit(); i++) {
            content.put(i, (byte) (i * 31 % 251));
        }
        directory = new VerifyingDirectory(folder);
        try (IndexOutput out = directory.createOutput("f", IOContext.DEFAULT)) {
            out.writeBytes(content.array(), content.limit());
            CodecUtil.writeFooter(out);
        }
        input = directory.openInput("f", IOContext.DEFAULT);
    }

    @AfterEach
    void close() throws IOException {
        input.close();
        directory.close();
    }

    @Test
    void everyReadWorksAtEveryOffsetAroundTheEndOfABlock() throws IOException {
        int start = 3;
        IndexInput slice = input.slice("outer", 1, 5L * BLOCK).slice("inner", start - 1, 4L * BLOCK);
        for (int at = BLOCK - 16; at < BLOCK + 16; at++) {
            slice.seek(at - start);
            assertThat(slice.clone().readByte()).isEqualTo(content.get(at));
            assertThat(slice.clone().readShort()).isEqualTo(content.getShort(at));
            assertThat(slice.clone().readInt()).isEqualTo(content.getInt(at));
            assertThat(slice.clone().readLong()).isEqualTo(content.getLong(at));
            byte[] bytes = new byte[2 * BLOCK];
            slice.clone().readBytes(bytes, 0, bytes.length);
            assertThat(bytes).isEqualTo(Arrays.copyOfRange(content.array(), at, at + bytes.length));
            int[] ints = new int[BLOCK / 2];
            float[] floats = new float[ints.length];
            slice.clone().readInts(ints, 0, ints.length);
            slice.readFloats(floats, 0, floats.length);
            assertThat(slice.getFilePointer()).isEqualTo(at - start + 2L * BLOCK);
            for (int i = 0; i < ints.length; i++) {
                assertThat(ints[i]).isEqualTo(content.getInt(at + 4 * i));
                assertThat(Float.compare(floats[i], content.getFloat(at + 4 * i)))
                        .isZero();
            }
        }
    }

    @Test
    void aSliceEndsAtItsLength() throws IOException {
        IndexInput slice = input.slice("short", 10, 6);
        assertThat(slice.readInt()).isEqualTo(content.getInt(10));
        assertThatThrownBy(slice::readInt).isInstanceOf(EOFException.class);
        assertThat(directory.isDamaged()).isFalse();
    }

    @Test
    void aChangedBlockFailsEveryReadAndTheNextOpen() throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(folder.resolve("f").toFile(), "rw")) {
            file.seek(BLOCK);
            file.write(content.get(BLOCK) ^ 1);
        }
        assertThat(input.readByte()).isEqualTo(content.get(0));
        for (int attempt = 0; attempt < 2; attempt++) {
            input.seek(2L * BLOCK - 1);
            assertThatThrownBy(input::readByte).isInstanceOf(CorruptIndexException.class);
        }
        assertThat(directory.isDamaged()).isTrue();
        assertThatThrownBy(() -> directory.openInput("f", IOContext.DEFAULT)).isInstanceOf(CorruptIndexException.class);
    }

    /** Compiled code learns of a fault in mapped memory later than the interpreter does. */
    @Test
    void aTruncatedFileFailsTheReadThatMeetsItAlsoInCompiledCode() throws IOException {
        for (int read = 0; read < 300_000; read++) {
            input.seek(read % 2 * 16L * BLOCK);
            var _ = input.readByte();
        }
        try (RandomAccessFile file = new RandomAccessFile(folder.resolve("f").toFile(), "rw")) {
            file.setLength(0);
        }
        for (int read = 0; read < 100; read++) {
            input.seek(0);
            assertThatThrownBy(input::readByte).isInstanceOf(CorruptIndexException.class);
        }
    }
}
