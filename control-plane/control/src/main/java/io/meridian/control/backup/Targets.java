// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import io.meridian.store.backup.FolderTarget;
import io.meridian.store.backup.Target;

/** Opens the configured backup target. */
public final class Targets {
    public static final String NOT_CONFIGURED =
            "no backup storage is configured: set 'backup.folder' or 'backup.s3.bucket'";

    private Targets() {}

    /** Does not contact the target, so a node can start while it is unreachable. */
    public static Target open(BackupSettings.Location location) {
        return switch (location) {
            case BackupSettings.Folder folder -> new FolderTarget(folder.path());
            case BackupSettings.Bucket bucket -> new S3Target(bucket);
        };
    }
}
