// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.cluster;

import com.google.protobuf.ByteString;
import io.meridian.control.records.RecordStore;
import io.meridian.control.records.StoredRecord;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Endpoint;
import io.meridian.management.identity.Permission;
import io.meridian.management.identity.Stored;
import io.meridian.management.json.Doc;
import io.meridian.proto.JoinBundleRecord;
import io.netty.handler.codec.http.HttpMethod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Hands out what a new client or node needs: the certificate of a private CA, and the files that {@code meridian join}
 * fetches. Those are encrypted with a key that only the join token has.
 */
public final class SetupEndpoints {
    /** Limit (management): Unused join tokens | {BUNDLES_MAX}, each for {LIFETIME} | 409 */
    private static final int BUNDLES_MAX = 32;

    private static final Duration LIFETIME = Duration.ofMinutes(15);
    private static final String PREFIX = "join/";

    private final RecordStore store;
    private final Supplier<Optional<String>> privateCa;

    record CaCertificate(
            @Doc("Missing if clients need no CA of the cluster's own.") @Nullable
            String pem) {}

    record JoinBundle(
            @Doc("64 hexadecimal digits, which only the token's holder knows.")
            String id,

            String ciphertext) {}

    record StoredBundle(@Doc("Unix time in seconds.") long expiryTime) {}

    record ClaimBundle(String id) {}

    /** @param privateCa the PEM certificates that clients must be told to trust */
    public SetupEndpoints(RecordStore store, Supplier<Optional<String>> privateCa) {
        this.store = store;
        this.privateCa = privateCa;
    }

    public List<Endpoint> all() {
        return List.of(
                Endpoint.named(
                                "getCaCertificate",
                                "Returns the certificate of the cluster's private CA.",
                                Permission.ANYONE)
                        .at(HttpMethod.GET, "/v2/ca-certificate")
                        .returns(
                                CaCertificate.class,
                                _ -> new CaCertificate(privateCa.get().orElse(null))),
                Endpoint.named("storeJoinBundle", "Stores a new node's files.", Permission.MANAGE_CLUSTER)
                        .at(HttpMethod.POST, "/v2/join-bundle")
                        .takesLargeBody()
                        .returns(JoinBundle.class, StoredBundle.class, (_, body) -> add(body)),
                Endpoint.named("claimJoinBundle", "Returns a new node's files, once.", Permission.ANYONE)
                        .at(HttpMethod.POST, "/v2/join-bundle/claim")
                        .returns(ClaimBundle.class, JoinBundle.class, (_, body) -> claim(body.id())));
    }

    private StoredBundle add(JoinBundle body) {
        String key = keyOf(body.id());
        JoinBundleRecord bundle = JoinBundleRecord.newBuilder()
                .setCiphertext(body.ciphertext())
                .setExpiresMillis(store.clock().wallMillis() + LIFETIME.toMillis())
                .build();
        store.change(batch -> {
            int open = 0;
            for (StoredRecord other : store.list(PREFIX)) {
                if (unexpired(other.value()).isPresent()) {
                    open++;
                } else {
                    batch.delete(other.key());
                }
            }
            if (open >= BUNDLES_MAX) {
                throw ApiErrors.conflict(BUNDLES_MAX + " join tokens are unused: use one, or wait until it expires");
            }
            batch.put(key, bundle.toByteString());
        });
        return new StoredBundle(TimeUnit.MILLISECONDS.toSeconds(bundle.getExpiresMillis()));
    }

    private JoinBundle claim(String id) {
        String key = keyOf(id);
        // Anyone can send this, so it asks the leader only at a bounded rate.
        if (store.get(key).isEmpty() && !store.refresh().join()) {
            throw ApiErrors.unavailable("this node cannot reach the metadata group");
        }
        return store.computeAfterSync(batch -> {
            JoinBundleRecord bundle = batch.get(key)
                    .flatMap(this::unexpired)
                    .orElseThrow(() -> ApiErrors.notFound(
                            "this join token has expired or was used: make another with 'meridian join-token'"));
            batch.delete(key);
            return new JoinBundle(id, bundle.getCiphertext());
        });
    }

    private Optional<JoinBundleRecord> unexpired(ByteString value) {
        return Optional.of(Stored.parse(JoinBundleRecord.parser(), value))
                .filter(bundle -> store.clock().wallMillis() < bundle.getExpiresMillis());
    }

    private static String keyOf(String id) {
        if (!id.matches("[0-9a-f]{64}")) {
            throw ApiErrors.invalid("'id' must have 64 hexadecimal digits");
        }
        return PREFIX + id;
    }
}
