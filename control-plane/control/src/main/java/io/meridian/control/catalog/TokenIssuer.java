// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseIds;
import io.meridian.metadata.AccessToken;
import io.meridian.metadata.DatabaseToken;
import io.meridian.metadata.User;
import io.meridian.metadata.scram.ScramKeys;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.DatabaseRecordOrBuilder;
import io.meridian.proto.UserRecord;
import io.meridian.router.acl.Hmac;
import io.meridian.time.NodeClock;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/**
 * Makes the tokens of managed databases. With a key they are derived from the record, so that any node with that key
 * can show them again; without one they are random. Records hold only their digests and SCRAM keys. Thread-safe.
 */
final class TokenIssuer {
    private final NodeClock clock;
    private final Optional<AccessToken> key;
    private final SecureRandom random = new SecureRandom();

    /** @param key the digest of the configured key, which serves as the HMAC key */
    TokenIssuer(Optional<AccessToken> key, NodeClock clock) {
        this.clock = clock;
        this.key = key;
    }

    /** Gives all of a record's users new tokens, and returns them. */
    DatabaseTokens issue(DatabaseRecord.Builder record) {
        // A plain counter would repeat a generation, and so its tokens, after a failover has lost a rotation.
        record.setTokenGeneration(Math.max(record.getTokenGeneration() + 1, clock.wallMillis()));
        Map<String, String> tokens = new HashMap<>();
        // A database's name alone logs in with any of these tokens, so they share a salt. A rotation keeps it, because
        // a node that lags names the salt before it learns of the new tokens.
        Bytes salt = record.getUsersList().stream()
                .flatMap(user -> ScramKeys.from(user.getScramKeys()).salt().stream())
                .findFirst()
                .orElseGet(ScramKeys::newSalt);
        for (UserRecord.Builder user : record.getUsersBuilderList()) {
            String token = derive(record, user.getName()).orElseGet(() -> randomToken(record.getId()));
            user.setTokenSha256(AccessToken.of(token).sha256());
            if (!user.getName().equals(User.QUEUE_READER) || !DatabaseIds.isCreated(record.getId())) {
                user.setScramKeys(ScramKeys.of(Bytes.of(token), salt).stored());
            }
            tokens.put(user.getName(), token);
        }
        return new DatabaseTokens(tokens);
    }

    /** The tokens that this node can derive again: none that are random, configured, or made with another key. */
    DatabaseTokens recover(DatabaseRecord record) {
        Map<String, String> tokens = new HashMap<>();
        for (UserRecord user : record.getUsersList()) {
            derive(record, user.getName())
                    .filter(token -> AccessToken.of(token).sha256().equals(user.getTokenSha256()))
                    .ifPresent(token -> tokens.put(user.getName(), token));
        }
        return new DatabaseTokens(tokens);
    }

    private Optional<String> derive(DatabaseRecordOrBuilder record, String user) {
        String message = String.join(
                "\n",
                "meridian database token",
                record.getUuid(),
                Integer.toString(record.getId()),
                user,
                Long.toString(record.getTokenGeneration()));
        return key.map(secret -> DatabaseToken.of(
                record.getId(),
                Hmac.sha256(HexFormat.of().parseHex(secret.sha256()), message.getBytes(StandardCharsets.UTF_8))));
    }

    private String randomToken(int id) {
        byte[] secret = new byte[DatabaseToken.SECRET_BYTES];
        random.nextBytes(secret);
        return DatabaseToken.of(id, secret);
    }
}
