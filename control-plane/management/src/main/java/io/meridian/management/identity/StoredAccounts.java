// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import com.google.protobuf.ByteString;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordStore;
import io.meridian.engine.Casing;
import io.meridian.metadata.AccessToken;
import io.meridian.proto.AccountRecord;
import java.util.Optional;
import java.util.stream.Stream;

/** The accounts that were created at run time, stored as {@code account/NAME}. Reads never block. */
public final class StoredAccounts {
    /** Limit (management): Accounts that are not in the configuration | {ACCOUNTS_MAX} | 409 */
    public static final int ACCOUNTS_MAX = 10_000;

    private static final String PREFIX = "account/";
    private static final int LABEL_CHARS_MAX = 24;
    private static final int DIGEST_CHARS = 16;

    private final RecordStore store;

    StoredAccounts(RecordStore store) {
        this.store = store;
    }

    /**
     * A name such as {@code ada_3f9c2a7b1e04d5c8}. No configured account can have it, because of the underscore.
     *
     * @param identity makes it unique
     */
    public static String nameFor(String email, String identity) {
        String label = Casing.lower(email).replaceFirst("@.*", "").replaceAll("[^a-z0-9]", "");
        return (label.isEmpty() ? "user" : label.substring(0, Math.min(label.length(), LABEL_CHARS_MAX))) + "_"
                + AccessToken.of(identity).sha256().substring(0, DIGEST_CHARS);
    }

    public Optional<AccountRecord> find(String name) {
        return store.get(PREFIX + name).map(stored -> parse(stored.value()));
    }

    public Stream<AccountRecord> all() {
        return store.stream(PREFIX).map(stored -> parse(stored.value()));
    }

    /** Concurrent additions may exceed the limit by their number. */
    public boolean isFull() {
        return store.stream(PREFIX).count() >= ACCOUNTS_MAX;
    }

    /** Reads an account in a transaction, which then fails if the account changes. */
    public static Optional<AccountRecord> read(RecordBatch batch, String name) {
        return batch.get(PREFIX + name).map(StoredAccounts::parse);
    }

    public static void write(RecordBatch batch, AccountRecord account) {
        batch.put(PREFIX + account.getName(), account.toByteString());
    }

    public static void delete(RecordBatch batch, String name) {
        batch.delete(PREFIX + name);
    }

    private static AccountRecord parse(ByteString value) {
        return Stored.parse(AccountRecord.parser(), value);
    }
}
