// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordStore;
import io.meridian.control.records.StoredRecord;
import io.meridian.metadata.AccessToken;
import io.meridian.proto.ApiKeyRecord;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The API keys that were created at run time, stored as {@code api-key/SHA256}. Reads never block. */
public final class ApiKeys {
    private static final String PREFIX = "api-key/";

    /** Lets secret scanners, and a node that does not know a key yet, recognize it. */
    private static final String KEY_PREFIX = "mak_";

    private static final int KEY_BYTES = 32;
    private static final Pattern KEY = Pattern.compile(KEY_PREFIX + "[A-Za-z0-9_-]{43}");

    private final RecordStore store;
    private final SecureRandom random = new SecureRandom();

    public ApiKeys(RecordStore store) {
        this.store = store;
    }

    static boolean isKey(String secret) {
        return KEY.matcher(secret).matches();
    }

    public String newKey() {
        byte[] bytes = new byte[KEY_BYTES];
        random.nextBytes(bytes);
        return KEY_PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    Optional<ApiKeyRecord> find(AccessToken key) {
        return store.get(PREFIX + key.sha256()).map(ApiKeys::parse);
    }

    public Stream<ApiKeyRecord> all() {
        return store.stream(PREFIX).map(ApiKeys::parse);
    }

    public Stream<ApiKeyRecord> ownedBy(String owner) {
        return all().filter(key -> ownerOf(key).equals(owner));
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

    private static ApiKeyRecord parse(StoredRecord stored) {
        return Stored.parse(ApiKeyRecord.parser(), stored.value());
    }
}
