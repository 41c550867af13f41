// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.acl;

import io.meridian.engine.Bytes;
import io.meridian.metadata.AccessToken;
import io.meridian.metadata.scram.ScramKeys;
import java.util.Optional;

/** Derives the SCRAM salts that the cluster does not store: those of configured users, and of unknown names. */
public final class ScramSalts {
    private final byte[] key;

    /**
     * @param tokenKey makes all nodes agree; without it the salts are random. The peer secret would not do: anybody can
     *     ask for a salt, and could then guess a short secret offline
     */
    public ScramSalts(Optional<AccessToken> tokenKey) {
        this.key = tokenKey.map(secret -> Bytes.of(secret.sha256()))
                .orElseGet(ScramKeys::newSalt)
                .toArray();
    }

    public Bytes of(String login) {
        return Bytes.of(Hmac.sha256(
                        key, Bytes.of("meridian scram salt 1 " + login).toArray()))
                .slice(0, ScramKeys.SALT_BYTES);
    }
}
