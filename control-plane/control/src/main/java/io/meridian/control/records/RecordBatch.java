// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.records;

import com.google.protobuf.ByteString;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.database.RecordTable;
import io.meridian.engine.family.catalog.CatalogCommands;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * An optimistic transaction on the {@link RecordStore}: its writes are applied together, and only if no record that it
 * has read has changed since. Not thread-safe.
 */
public final class RecordBatch {
    public static final int KEY_BYTES_MAX = 1_024;
    public static final int VALUE_BYTES_MAX = 128 << 10;
    /**
     * Limit (catalog): Change of records | {KEYS_MAX} keys and {BYTES_MAX}; {KEY_BYTES_MAX} per key and
     * {VALUE_BYTES_MAX} per value | Refused
     */
    public static final int KEYS_MAX = 1_024;

    private static final int BYTES_MAX = 1 << 20;

    private final Function<String, Optional<StoredRecord>> store;
    private final Map<String, Optional<StoredRecord>> reads = new LinkedHashMap<>();
    // An empty value is a deletion.
    private final Map<String, Optional<ByteString>> writes = new LinkedHashMap<>();
    private boolean isRelease;
    private boolean revokesAccess;

    RecordBatch(Function<String, Optional<StoredRecord>> store) {
        this.store = store;
    }

    /** Reads a record, as this batch has changed it so far. The batch then fails if anyone else changes it. */
    public Optional<ByteString> get(String key) {
        Optional<ByteString> written = writes.get(key);
        return written != null ? written : reads.computeIfAbsent(key, store).map(StoredRecord::value);
    }

    public void put(String key, ByteString value) {
        if (value.size() > VALUE_BYTES_MAX) {
            throw Kind.INVALID.error("a record may have " + VALUE_BYTES_MAX + " bytes at most");
        }
        writes.put(key, Optional.of(value));
    }

    public void delete(String key) {
        writes.put(key, Optional.empty());
    }

    /** Declares that the batch is needed to delete something, so that it is applied even if space is short. */
    public void markAsRelease() {
        isRelease = true;
    }

    /**
     * Declares that the batch revokes someone's access. Its commit then succeeds only once it would survive the loss of
     * any one region, and otherwise reports an unknown outcome. See also {@link RecordStore#revoke}.
     */
    public void markAsRevocation() {
        revokesAccess = true;
    }

    /**
     * Declares that the batch grants access. It is confirmed like a revocation, because a record that a failover has
     * lost looks like a revoked one, and so cannot be recovered from a returning node.
     */
    public void markAsGrant() {
        markAsRevocation();
    }

    boolean isRevocation() {
        return revokesAccess;
    }

    boolean isEmpty() {
        return writes.isEmpty();
    }

    Args toLine() {
        Set<String> keys = new LinkedHashSet<>(writes.keySet());
        keys.addAll(reads.keySet());
        Args line = CatalogCommands.writeLine(
                keys.stream().map(this::stepOf).toList(),
                isRelease || writes.values().stream().allMatch(Optional::isEmpty));
        if (keys.size() > KEYS_MAX || line.byteCount() > BYTES_MAX) {
            throw Kind.INVALID.error("one change may cover " + KEYS_MAX + " records and 1 MiB at most");
        }
        return line;
    }

    private RecordTable.Step stepOf(String key) {
        Bytes encoded = Bytes.of(key);
        // An unpaired surrogate would come back as another key.
        if (encoded.length() > KEY_BYTES_MAX || !encoded.toString().equals(key)) {
            throw Kind.INVALID.error("a record's key must be valid text of at most " + KEY_BYTES_MAX + " bytes");
        }
        Optional<StoredRecord> read = reads.get(key);
        long expected = read == null
                ? RecordTable.ANY
                : read.map(StoredRecord::revision).orElse(RecordTable.ABSENT);
        Optional<ByteString> written = writes.get(key);
        if (written == null || written.isEmpty()) {
            RecordTable.Action action = written == null ? RecordTable.Action.CHECK : RecordTable.Action.DELETE;
            return new RecordTable.Step(action, encoded, expected, Bytes.EMPTY);
        }
        return new RecordTable.Step(
                RecordTable.Action.PUT,
                encoded,
                expected,
                Bytes.of(written.get().toByteArray()));
    }
}
