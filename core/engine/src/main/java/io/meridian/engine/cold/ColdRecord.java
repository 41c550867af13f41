// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.cold;

/**
 * Where a cold value is. The bytes there are the output of {@code ValueTypes.write}, and never change.
 *
 * @param file an id that no other file has, on any replica
 * @param checksum the CRC-32C of the bytes
 */
public record ColdRecord(long file, int offset, int length, int checksum) {
    /**
     * Stands for a value that the log has declared lost. Unlike other records it is replicated state. Its length makes
     * the live bytes of its file the number of such values.
     */
    public static final ColdRecord LOST = new ColdRecord(0, 0, 1, 0);

    /** Stands for a value that a backup could not read. Entries after the backup may still have read it. */
    public static final ColdRecord OMITTED = new ColdRecord(0, 1, 1, 0);
}
