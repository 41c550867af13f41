// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import com.google.protobuf.ByteString;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordIndex;
import io.meridian.control.records.RecordStore;
import io.meridian.metadata.AccessToken;
import io.meridian.proto.ApiKeyRecord;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The API keys that were created at run time, stored as {@code api-key/SHA256}. Reads never block.
 *
 * <p>Limit (management): API keys of an account or a team | {management.per-owner.api-keys} | 409
 */
public final class ApiKeys {
    private static final String PREFIX = "api-key/";

    /** Lets secret scanners, and a node that does not know a key yet, recognize it. */
    private static final String KEY_PREFIX = "mak_";

    private static final Pattern KEY = Pattern.compile(KEY_PREFIX + "[A-Za-z0-9_-]{43}");

    private final RecordStore store;
    private final RecordIndex<ApiKeyRecord> byOwner;

    public ApiKeys(RecordStore store) {
        this.store = store;
        this.byOwner = new RecordIndex<>(store, PREFIX, ApiKeys::parse, key -> List.of(ownerOf(key)));
    }

    static boolean isKey(String secret) {
        return KEY.matcher(secret).matches();
    }

    public String newKey() {
        return KEY_PREFIX + Secrets.random();
    }

    Optional<ApiKeyRecord> find(AccessToken key) {
        return store.get(PREFIX + key.sha256()).map(stored -> parse(stored.value()));
    }

    public Stream<ApiKeyRecord> all() {
        return byOwner.all();
    }

    public Stream<ApiKeyRecord> ownedBy(String owner) {
        return byOwner.of(owner);
    }

    /** The owner whose databases a key opens. */
    public static String ownerOf(ApiKeyRecord key) {
        return key.getTeam().isEmpty() ? key.getAccount() : Owners.ofTeam(key.getTeam());
    }

    public static void write(RecordBatch batch, ApiKeyRecord key) {
        batch.put(PREFIX + key.getKeySha256(), key.toByteString());
    }

    public static void revoke(RecordBatch batch, ApiKeyRecord key) {
        batch.delete(PREFIX + key.getKeySha256());
        batch.markAsRevocation();
        // A full disk must not keep a leaked key valid.
        batch.markAsRelease();
    }

    private static ApiKeyRecord parse(ByteString value) {
        return Stored.parse(ApiKeyRecord.parser(), value);
    }
}
