// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.acl;

import io.meridian.metadata.AccessToken;
import io.meridian.metadata.Database;
import io.meridian.metadata.User;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Derives users' signing keys from their password digests and a secret that only the nodes' configurations have.
 *
 * <p>A digest alone, as ACL GETUSER, logs and backups reveal it, therefore signs nothing, and a key is revoked with its
 * password. Safe for any thread.
 */
public final class SigningKeys {
    private final byte[] root;

    /** Creates the keys of one cluster. A restored copy with another name has other keys, even with the same secret. */
    public SigningKeys(AccessToken secret, String cluster) {
        this.root = Hmac.sha256(utf8(secret.sha256()), utf8("meridian signing keys 1 " + cluster));
    }

    /** The key that belongs to a user's token. */
    public SigningKey of(Database database, User user) {
        return of(database.id(), database.name(), user.name(), user.token().sha256());
    }

    /** Clients store the result, so this derivation must never change. */
    SigningKey of(int databaseId, String database, String user, String digest) {
        byte[] key = Hmac.sha256(root, utf8(databaseId + " " + digest + " " + user));
        return new SigningKey(database + "/" + user, HexFormat.of().formatHex(key));
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
