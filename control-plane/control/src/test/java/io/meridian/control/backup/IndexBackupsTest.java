// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.store.backup.FolderTarget;
import io.meridian.store.backup.Target;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class IndexBackupsTest {
    @TempDir
    private Path folder;

    private IndexBackups backups() throws IOException {
        Target saved = new FolderTarget(Files.createDirectories(folder.resolve("saved")));
        return new IndexBackups(saved, "test", "us/0");
    }

    private Path file(String name, int bytes, int seed) throws IOException {
        byte[] content = new byte[bytes];
        new Random(seed).nextBytes(content);
        Path file = folder.resolve("node").resolve(name);
        Files.createDirectories(file.getParent());
        return Files.write(file, content);
    }

    private List<Path> filesIn(String name) throws IOException {
        try (Stream<Path> all = Files.walk(folder.resolve(name))) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }

    @Test
    void aFileIsUploadedOnceAndDeletedWithItsLastUse() throws IOException {
        Path large = file("1-a/_0.cfs", 9 << 20, 1);
        backups().save(Stream.of(List.of(large, file("1-a/segments_1", 9, 2)), List.of(file("2-b/segments_1", 9, 3))));
        Path part = filesIn("saved").getFirst();
        Files.setLastModifiedTime(part, FileTime.fromMillis(0));

        // Another replica has other content under the same name.
        Path commit = file("1-a/segments_1", 9, 4);
        backups().save(Stream.of(List.of(large, commit)));
        backups().restore(folder.resolve("new"));

        assertThat(Files.getLastModifiedTime(part).toMillis()).isZero();
        assertThat(filesIn("saved")).hasSize(4);
        assertThat(filesIn("new")).hasSize(2);
        assertThat(Files.mismatch(folder.resolve("new/1-a/_0.cfs"), large)).isNegative();
        assertThat(Files.mismatch(folder.resolve("new/1-a/segments_1"), commit)).isNegative();
        backups().save(Stream.empty());
        assertThat(filesIn("saved")).isEmpty();
    }

    @Test
    void aMergeKeepsTheEarlierCopyAndADamagedIndexIsLeftOut() throws IOException {
        List<Path> first = List.of(file("1-a/_0.cfs", 99, 1), file("1-a/segments_1", 9, 2));
        Path second = file("2-b/segments_1", 9, 3);
        backups().save(Stream.of(first, List.of(second)));
        backups().save(Stream.of(first, List.of(second.resolveSibling("merged-away"))));
        Files.writeString(filesIn("saved").get(2), "damaged");

        backups().restore(folder.resolve("new"));

        assertThat(filesIn("new")).containsExactly(folder.resolve("new/2-b/segments_1"));
        assertThat(backups().check()).singleElement().asString().contains("1-a", "is damaged");
    }

    @ParameterizedTest
    @ValueSource(ints = {16, 99, (8 << 20) + 5})
    void aFileThatWasDamagedBeforeItsUploadIsFoundByItsFooter(int bytes) throws IOException {
        Path file = file("1-a/_0.cfs", bytes, 1);
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file)).putInt(bytes - 16, 0xC02893E8);
        CRC32 sum = new CRC32();
        sum.update(content.array(), 0, bytes - 8);
        Files.write(file, content.putLong(bytes - 8, sum.getValue()).array());
        backups().save(Stream.of(List.of(file)));
        assertThat(backups().check()).isEmpty();

        backups().save(Stream.empty());
        content.array()[bytes - 9] ^= 1;
        backups().save(Stream.of(List.of(Files.write(file, content.array()))));
        backups().restore(folder.resolve("new"));

        assertThat(backups().check()).singleElement().asString().contains("_0.cfs was damaged before");
        assertThat(filesIn("new")).isEmpty();
    }
}
