// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.index.document.StoredVectors;
import io.meridian.index.document.VectorField;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import org.apache.lucene.codecs.lucene95.HasIndexSlice;
import org.apache.lucene.document.Document;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.SerialMergeScheduler;
import org.apache.lucene.util.IOUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VectorsInputTest {
    private static final VectorField FIELD = new VectorField("v", 256, VectorField.Metric.L2, 16, 100);
    private static final int COUNT = 100;
    private static final int DAMAGED = 70;

    @TempDir
    Path folder;

    private VerifyingDirectory directory;
    private IndexWriter writer;
    private DirectoryReader reader;

    @BeforeEach
    void write() throws IOException {
        directory = new VerifyingDirectory(folder);
        writer = new IndexWriter(
                directory,
                new IndexWriterConfig()
                        .setMergeScheduler(new SerialMergeScheduler())
                        .setCommitOnClose(false));
        for (int i = 0; i < COUNT; i++) {
            add(i);
        }
        reader = DirectoryReader.open(writer);
    }

    @AfterEach
    void close() throws IOException {
        IOUtils.close(reader, writer, directory);
    }

    private void add(int number) throws IOException {
        Document document = new Document();
        FIELD.add(document, vector(number));
        writer.addDocument(document);
    }

    private static float[] vector(int number) {
        float[] vector = new float[FIELD.dimensions()];
        Arrays.fill(vector, number + 0.1f);
        return vector;
    }

    private FloatVectorValues values() throws IOException {
        return reader.leaves().getFirst().reader().getFloatVectorValues(FIELD.name());
    }

    /** A failing disk changes a file's content, but not its time. */
    private void damage(int secondsLater) throws IOException {
        Path path = folder.resolve("_0.cfs");
        FileTime before = Files.getLastModifiedTime(path);
        byte[] number = ByteBuffer.allocate(Float.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putFloat(vector(DAMAGED)[0])
                .array();
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(Files.readString(path, ISO_8859_1).indexOf(new String(number, ISO_8859_1)));
            file.write(number[0] ^ 1);
        }
        Files.setLastModifiedTime(path, FileTime.from(before.toInstant().plusSeconds(secondsLater)));
    }

    /** It fails if Lucene renames the slice, which would make searches several times slower. */
    @Test
    void luceneScoresVectorsStraightFromTheMapping() throws IOException {
        FloatVectorValues values = values().copy();
        VectorsInput input = (VectorsInput) ((HasIndexSlice) values).getSlice();

        assertThat(values.vectorValue(3)).isEqualTo(vector(3));
        assertThat(new StoredVectors(FIELD).read(values, 4)).isEqualTo(vector(4));
        assertThat(input.segmentSliceOrNull(0, input.length()))
                .extracting(all -> all.getAtIndex(ValueLayout.JAVA_FLOAT_UNALIGNED, 5L * FIELD.dimensions()))
                .isEqualTo(vector(5)[0]);
    }

    @Test
    void aDamagedVectorGivesNoDistance() throws IOException {
        FloatVectorValues values = values();
        damage(0);

        assertThatThrownBy(() -> new StoredVectors(FIELD).read(values, DAMAGED))
                .isInstanceOf(CorruptIndexException.class);
    }

    @Test
    void aWriteToTheFileFailsTheNextSearch() throws IOException {
        damage(1);

        assertThatThrownBy(this::values).isInstanceOf(CorruptIndexException.class);
    }

    @Test
    void searchesFindDamageInAVectorThatNoneReturns() throws IOException {
        damage(0);

        assertThatThrownBy(() -> {
                    for (int search = 0; search < COUNT; search++) {
                        var _ = values();
                    }
                })
                .isInstanceOf(CorruptIndexException.class);
    }

    @Test
    void aMergeDoesNotCopyADamagedVector() throws IOException {
        add(COUNT);
        writer.flush();
        damage(0);

        assertThatThrownBy(() -> writer.forceMerge(1)).isInstanceOf(IOException.class);
        assertThat(directory.isDamaged()).isTrue();
    }
}
