// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.control.backup.BackupKey;
import io.meridian.control.backup.BackupSettings;
import io.meridian.control.backup.BackupSettings.Bucket;
import io.meridian.control.backup.BackupSettings.Folder;
import io.meridian.control.backup.BackupSettings.Location;
import io.meridian.server.config.schema.Values;
import io.meridian.store.backup.BackupPolicy;
import io.meridian.store.files.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Validates and reads the {@code backup} section of the configuration. */
final class BackupSettingsReader {
    private static final int KEY_FILE_BYTES_MAX = 1 << 20;

    private BackupSettingsReader() {}

    /** Reports each inconsistent setting by name. */
    static void check(Values values, BiConsumer<String, String> report) {
        if (!values.get(Settings.BACKUP_ACCEPT_UNENCRYPTED) && !values.has(Settings.BACKUP_KEY_FILE)) {
            report.accept(Settings.BACKUP_ACCEPT_UNENCRYPTED.name(), "is false without a 'backup.key-file'");
        }
        if (values.has(Settings.BACKUP_FOLDER) && values.has(Settings.BACKUP_BUCKET)) {
            report.accept(Settings.BACKUP_BUCKET.name(), "conflicts with 'backup.folder': set only one of them");
        }
        if (values.has(Settings.BACKUP_ACCESS_KEY) != values.has(Settings.BACKUP_SECRET_KEY)) {
            report.accept("backup.s3", "needs both access-key and secret-key, or neither");
        }
        if (!values.has(Settings.BACKUP_BUCKET)
                && !values.keysUnder("backup.s3").isEmpty()) {
            report.accept(Settings.BACKUP_BUCKET.name(), "is missing: the other settings of 'backup.s3' need it");
        } else if (!values.has(Settings.BACKUP_BUCKET)
                && !values.has(Settings.BACKUP_FOLDER)
                // Encryption may be set up before there is a target.
                && !List.of("key-file", "accept-unencrypted").containsAll(values.keysUnder("backup"))) {
            report.accept("backup", "does not say where to store backups: expected 'folder', or 's3' with a 'bucket'");
        }
    }

    /** @param base the folder against which a relative path is resolved */
    static Optional<BackupSettings> of(Values values, Path base, BiConsumer<String, String> report) {
        BackupPolicy policy = new BackupPolicy(
                values.get(Settings.BACKUP_INTERVAL),
                values.get(Settings.BACKUP_ARCHIVE_INTERVAL),
                values.get(Settings.BACKUP_RETENTION));
        BackupSettings.Encryption encryption = new BackupSettings.Encryption(
                values.find(Settings.BACKUP_KEY_FILE)
                        .map(file -> readKeys(base.resolve(file), report))
                        .orElse(List.of()),
                values.get(Settings.BACKUP_ACCEPT_UNENCRYPTED));
        return values.find(Settings.BACKUP_FOLDER)
                .<Location>map(folder -> new Folder(base.resolve(folder)))
                .or(() -> values.find(Settings.BACKUP_BUCKET).map(name -> bucket(name, values)))
                .map(location ->
                        new BackupSettings(location, policy, encryption, values.get(Settings.BACKUP_DRILL_INTERVAL)));
    }

    private static List<BackupKey> readKeys(Path file, BiConsumer<String, String> report) {
        try (InputStream in = Files.newInputStream(file)) {
            return BackupKey.parseAll(new String(in.readNBytes(KEY_FILE_BYTES_MAX), StandardCharsets.UTF_8));
        } catch (IOException failed) {
            report.accept(Settings.BACKUP_KEY_FILE.name(), "cannot be read: " + FileErrors.text(failed));
        } catch (IllegalArgumentException invalid) {
            report.accept(
                    Settings.BACKUP_KEY_FILE.name(),
                    "names " + file + ", but " + invalid.getMessage() + ": 'openssl rand -hex 32' makes one");
        }
        return List.of();
    }

    private static Bucket bucket(String name, Values values) {
        return new Bucket(
                name,
                values.find(Settings.BACKUP_ENDPOINT),
                values.get(Settings.BACKUP_REGION),
                values.find(Settings.BACKUP_ACCESS_KEY)
                        .map(id -> new BackupSettings.Key(id, values.get(Settings.BACKUP_SECRET_KEY))),
                values.find(Settings.BACKUP_PREFIX).orElse(""),
                values.get(Settings.BACKUP_ADDRESSING));
    }
}
