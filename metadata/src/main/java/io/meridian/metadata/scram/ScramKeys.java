// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata.scram;

import com.google.protobuf.ByteString;
import io.meridian.engine.Bytes;
import java.io.ByteArrayOutputStream;
import java.security.MessageDigest;
import java.util.Optional;

/**
 * What a server keeps of one password to verify SCRAM logins. The keys alone do not let anybody log in.
 *
 * @param encoded StoredKey and ServerKey for each {@link Scram} mechanism in order; later ones may be missing
 */
public record ScramKeys(Bytes encoded) {
    /** For a password of which only the digest is known. */
    public static final ScramKeys NONE = new ScramKeys(Bytes.EMPTY);

    /**
     * HMAC replaces a key that is longer than this by its SHA-256. The digest of such a password, which ACL GETUSER and
     * backups reveal, would therefore pass for the password itself.
     */
    private static final int SHA_256_PASSWORD_BYTES_MAX = 64;

    /** Derives the keys, which takes several milliseconds: do not call it on an event loop. */
    public static ScramKeys of(Bytes password) {
        ByteArrayOutputStream keys = new ByteArrayOutputStream();
        for (Scram scram : Scram.values()) {
            if (password.isEmpty() || (scram == Scram.SHA_256 && password.length() > SHA_256_PASSWORD_BYTES_MAX)) {
                break;
            }
            byte[] salted = scram.saltedPassword(password.toArray());
            keys.writeBytes(scram.hash(scram.hmac(salted, Bytes.of("Client Key").toArray())));
            keys.writeBytes(scram.hmac(salted, Bytes.of("Server Key").toArray()));
        }
        return new ScramKeys(Bytes.of(keys.toByteArray()));
    }

    public static ScramKeys from(ByteString stored) {
        return new ScramKeys(Bytes.of(stored.toByteArray()));
    }

    /** The form for a database's record. */
    public ByteString stored() {
        return ByteString.copyFrom(encoded.toArray());
    }

    /** The ServerSignature if the ClientProof was made with this password, and otherwise empty. */
    public Optional<byte[]> verify(Scram scram, byte[] authMessage, byte[] proof) {
        int size = scram.keyBytes();
        int start = scram == Scram.SHA_512 ? 0 : 2 * Scram.SHA_512.keyBytes();
        if (proof.length != size || encoded.length() < start + 2 * size) {
            return Optional.empty();
        }
        byte[] storedKey = encoded.slice(start, start + size).toArray();
        byte[] clientKey = scram.hmac(storedKey, authMessage);
        Scram.xorInto(clientKey, proof);
        return MessageDigest.isEqual(scram.hash(clientKey), storedKey)
                ? Optional.of(
                        scram.hmac(encoded.slice(start + size, start + 2 * size).toArray(), authMessage))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return "ScramKeys[hidden]";
    }
}
