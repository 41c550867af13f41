// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.store.backup.FolderTarget;
import io.meridian.store.backup.GroupFiles;
import io.meridian.store.backup.Target;
import io.meridian.store.backup.UnusableException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EncodedTargetTest {
    private static final String OLD = "0123456789abcdef".repeat(4);
    private static final String NEW = "fedcba9876543210".repeat(4);
    private static final Bytes CONTENT = Bytes.of("a user's secret. ".repeat(1_000));

    @TempDir
    private Path folder;

    private Target target(boolean mayCompress, boolean acceptsUnencrypted, String... keys) {
        List<BackupKey> parsed = keys.length == 0 ? List.of() : BackupKey.parseAll(String.join("\n", keys));
        return new EncodedTarget(
                new FolderTarget(folder), new BackupSettings.Encryption(parsed, acceptsUnencrypted), () -> mayCompress);
    }

    private GroupFiles files(String... keys) {
        return new GroupFiles(target(true, true, keys), "shop", "us/0");
    }

    private Path path(String name) {
        return folder.resolve("shop/us/0").resolve(name);
    }

    private static String idOf(String key) {
        return BackupKey.parseAll(key).getFirst().toString();
    }

    @Test
    void filesAreCompressedOnlyOnceEveryNodeCanReadThat() throws IOException {
        new GroupFiles(target(false, true), "shop", "us/0").put("early", CONTENT);
        files().put("late", CONTENT);

        assertThat(new GroupFiles(new FolderTarget(folder), "shop", "us/0").get("early"))
                .isEqualTo(CONTENT);
        assertThat(Files.size(path("late"))).isLessThan(200);
        assertThat(List.of(files(NEW).get("early"), files(NEW).get("late"))).containsOnly(CONTENT);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4_000, 4_096, 1 << 20})
    void aKeyEncryptsWhateverTheLevel(int length) throws IOException {
        byte[] content = new byte[length];
        new SplittableRandom(length).nextBytes(content);
        Target target = target(false, false, NEW);

        target.put("file", content);

        assertThat(target.get("file")).isEqualTo(content);
        assertThatThrownBy(() -> target(true, true).get("file")).hasMessageContainingAll(idOf(NEW), "is not set");
    }

    @Test
    void theFirstKeyEncryptsAndAllDecrypt() throws IOException {
        files(OLD).put("old", CONTENT);
        files(NEW, OLD).put("new", CONTENT);

        assertThat(List.of(files(NEW, OLD).get("old"), files(NEW).get("new"))).containsOnly(CONTENT);
        assertThat(Files.readString(path("new"), StandardCharsets.ISO_8859_1)).doesNotContain("secret");
        assertThat(target(true, true, NEW, OLD).hasCurrentKey("shop/us/0/old")).isFalse();
        assertThat(target(true, true, NEW, OLD).hasCurrentKey("shop/us/0/new")).isTrue();
        assertThatThrownBy(() -> files(NEW).get("old"))
                .isInstanceOfSatisfying(
                        UnusableException.class,
                        failure -> assertThat(failure.lacksKey()).isTrue())
                .hasMessageContainingAll("shop/us/0/old is encrypted with key " + idOf(OLD), "has only " + idOf(NEW));
    }

    @Test
    void everyChangeOfAnEncryptedFileIsNamedAsDamage() throws IOException {
        GroupFiles files = files(NEW);
        files.put("file", CONTENT);
        byte[] intact = Files.readAllBytes(path("file"));
        List<byte[]> changed = new ArrayList<>();
        changed.add(Arrays.copyOf(intact, intact.length + 1));
        for (int i = 0; i < intact.length; i++) {
            changed.add(Arrays.copyOf(intact, i));
            changed.add(intact.clone());
            changed.getLast()[i] ^= 1;
        }

        for (byte[] bytes : changed) {
            Files.write(path("file"), bytes);
            assertThatThrownBy(() -> files.get("file"))
                    .isInstanceOf(UnusableException.class)
                    .hasMessageContaining("file is damaged");
        }
        Files.write(folder.resolve("renamed"), intact);
        assertThatThrownBy(() -> target(true, true, NEW).get("renamed")).hasMessageContaining("renamed is damaged");
    }

    @Test
    void unencryptedFilesCanBeRefused() throws IOException {
        new GroupFiles(target(false, true), "shop", "us/0").put("plain", CONTENT);
        Files.write(folder.resolve("emptied"), new byte[0]);
        assertThatThrownBy(() -> target(true, false, NEW).get("emptied")).hasMessageContaining("is damaged");
        target(true, true).put("compressed", new byte[100]);

        for (String name : List.of("shop/us/0/plain", "compressed")) {
            assertThatThrownBy(() -> target(true, false, NEW).get(name))
                    .hasMessageContaining("backup.accept-unencrypted");
        }
    }

    @Test
    void aKeyFileMayHaveCommentsAndItsErrorsQuoteNoKey() {
        assertThat(BackupKey.parseAll("# 2027\r\n" + NEW.toUpperCase(Locale.ROOT) + " # current\r\n\r\n" + OLD))
                .map(BackupKey::toString)
                .containsExactly(idOf(NEW), idOf(OLD));
        assertThatThrownBy(() -> BackupKey.parseAll(NEW + "\n" + OLD + "0"))
                .hasMessage("line 2 is not a key of 64 hexadecimal digits");
        assertThatThrownBy(() -> BackupKey.parseAll("# none")).hasMessage("it has no key");
    }
}
