// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import com.google.protobuf.ByteString;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordStore;

/**
 * Makes counting an owner's databases, teams or keys part of a transaction. The record store detects conflicts only on
 * single records, so every addition also writes {@code owner/OWNER}, and every count reads it.
 */
public final class OwnerVersions {
    private static final String PREFIX = "owner/";
    private static final ByteString VALUE = ByteString.copyFromUtf8("1");

    private final RecordStore store;

    public OwnerVersions(RecordStore store) {
        this.store = store;
    }

    /** Declares that the batch gives something to an owner. Such batches do not conflict with each other. */
    public static void add(RecordBatch batch, String owner) {
        batch.put(PREFIX + owner, VALUE);
    }

    /**
     * Makes the batch fail unless what it counts after this call is all that the owner has. Blocks. Call it before
     * {@link #add}, because a batch does not check a record that it has already written.
     */
    public void freeze(RecordBatch batch, String owner) {
        var _ = batch.get(PREFIX + owner);
        // The node's copy may be in the middle of the update that wrote the version.
        store.sync();
    }

    public static void delete(RecordBatch batch, String owner) {
        batch.delete(PREFIX + owner);
    }
}
