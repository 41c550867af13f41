// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import io.meridian.control.backup.BackupSettings.Encryption;
import io.meridian.control.backup.BackupSettings.Location;
import io.meridian.engine.FeatureLevels;
import io.meridian.store.Store;
import io.meridian.store.backup.FolderTarget;
import io.meridian.store.backup.Target;

/** Opens the configured backup target. */
public final class Targets {
    public static final String NOT_CONFIGURED =
            "no backup storage is configured: set 'backup.folder' or 'backup.s3.bucket'";

    private Targets() {}

    /** Opens it for a running node. Does not contact the target, so a node can start while it is unreachable. */
    public static Target open(BackupSettings settings, Store store) {
        // No group reaches level 4 while a node runs a version that cannot read compressed files.
        return new EncodedTarget(
                open(settings.location()),
                settings.encryption(),
                () -> store.replicas().stream().anyMatch(replica -> replica.featureLevel() >= FeatureLevels.LEVEL_4));
    }

    /** Opens it for a program that only reads. */
    public static Target openToRead(Location location, Encryption encryption) {
        return new EncodedTarget(open(location), encryption, () -> false);
    }

    private static Target open(Location location) {
        return switch (location) {
            case BackupSettings.Folder folder -> new FolderTarget(folder.path());
            case BackupSettings.Bucket bucket -> new S3Target(bucket);
        };
    }
}
