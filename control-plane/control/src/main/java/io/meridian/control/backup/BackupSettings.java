// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import io.meridian.store.backup.BackupPolicy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The storage location, schedule and encryption of backups.
 *
 * @param drillInterval the time between two restore drills; zero if there are none
 */
public record BackupSettings(Location location, BackupPolicy policy, Encryption encryption, Duration drillInterval) {
    /** The first key encrypts, and all decrypt. Without any, backups are not encrypted. */
    public record Encryption(List<BackupKey> keys, boolean acceptsUnencrypted) {
        public static final Encryption NONE = new Encryption(List.of(), true);
    }

    /** A storage location for backups. */
    public sealed interface Location {}

    /** A local folder or a mounted volume. */
    public record Folder(Path path) implements Location {}

    /**
     * An S3 bucket.
     *
     * @param endpoint empty for AWS
     * @param key empty to use the AWS SDK's default credential chain
     * @param prefix prepended to every object key; empty, or ending in a slash
     */
    public record Bucket(
            String name,
            Optional<URI> endpoint,
            String region,
            Optional<Key> key,
            String prefix,
            AddressingStyle addressing)
            implements Location {
        /** A bucket without a prefix, with the default addressing style. */
        public Bucket(String name, Optional<URI> endpoint, String region, Optional<Key> key) {
            this(name, endpoint, region, key, "", AddressingStyle.AUTO);
        }

        /** Whether requests name the bucket in the path rather than in the host name. */
        public boolean isPathStyle() {
            return addressing == AddressingStyle.AUTO ? endpoint.isPresent() : addressing == AddressingStyle.PATH;
        }
    }

    /** The values of {@code addressing_style} in the AWS CLI. */
    public enum AddressingStyle {
        AUTO,
        PATH,
        VIRTUAL
    }

    /** An S3 access key; {@code toString} omits the secret. */
    public record Key(String id, String secret) {
        @Override
        public String toString() {
            return id;
        }
    }
}
