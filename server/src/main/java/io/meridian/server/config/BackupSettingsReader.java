// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.control.backup.BackupSettings;
import io.meridian.control.backup.BackupSettings.Bucket;
import io.meridian.control.backup.BackupSettings.Folder;
import io.meridian.control.backup.BackupSettings.Location;
import io.meridian.server.config.schema.Values;
import io.meridian.store.backup.BackupPolicy;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Validates and reads the {@code backup} section of the configuration. */
final class BackupSettingsReader {
    private BackupSettingsReader() {}

    /** Reports each inconsistent setting by name. */
    static void check(Values values, BiConsumer<String, String> report) {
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
                && !values.keysUnder("backup").isEmpty()) {
            report.accept("backup", "does not say where to store backups: expected 'folder', or 's3' with a 'bucket'");
        }
    }

    /** @param base the folder against which a relative path is resolved */
    static Optional<BackupSettings> of(Values values, Path base) {
        BackupPolicy policy = new BackupPolicy(
                values.get(Settings.BACKUP_INTERVAL),
                values.get(Settings.BACKUP_ARCHIVE_INTERVAL),
                values.get(Settings.BACKUP_RETENTION));
        return values.find(Settings.BACKUP_FOLDER)
                .<Location>map(folder -> new Folder(base.resolve(folder)))
                .or(() -> values.find(Settings.BACKUP_BUCKET).map(name -> bucket(name, values)))
                .map(location -> new BackupSettings(location, policy));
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
