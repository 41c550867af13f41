// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata.scram;

import com.google.protobuf.ByteString;
import io.meridian.engine.Bytes;
import java.io.ByteArrayOutputStream;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Optional;

/**
 * What a server keeps of one password to verify SCRAM logins. The keys alone do not let anybody log in.
 *
 * <p>A login has one salt, but its name may stand for several passwords. So each password also has keys for the common
 * {@link Scram#SALT}, which is used if they have no other in common. Version 0.3.0 reads only those.
 *
 * @param encoded the keys for the common salt, and optionally the user's salt and the keys for that. Each set has
 *     StoredKey and ServerKey for each {@link Scram} mechanism in order; later ones may be missing
 */
public record ScramKeys(Bytes encoded) {
    /** For a password of which only the digest is known. */
    public static final ScramKeys NONE = new ScramKeys(Bytes.EMPTY);

    /**
     * HMAC replaces a key that is longer than this by its SHA-256. The digest of such a password, which ACL GETUSER and
     * backups reveal, would therefore pass for the password itself.
     */
    private static final int SHA_256_PASSWORD_BYTES_MAX = 64;

    public static final int SALT_BYTES = 16;

    private static final SecureRandom RANDOM = new SecureRandom();

    public static Bytes newSalt() {
        byte[] salt = new byte[SALT_BYTES];
        RANDOM.nextBytes(salt);
        return Bytes.of(salt);
    }

    /** Derives the keys with a new salt. */
    public static ScramKeys of(Bytes password) {
        return of(password, newSalt());
    }

    /** Derives the keys, which takes several milliseconds: do not call it on an event loop. */
    public static ScramKeys of(Bytes password, Bytes salt) {
        if (password.isEmpty()) {
            return NONE;
        }
        ByteArrayOutputStream keys = new ByteArrayOutputStream();
        keys.writeBytes(derive(password, Scram.SALT));
        keys.writeBytes(salt.toArray());
        keys.writeBytes(derive(password, salt));
        return new ScramKeys(Bytes.of(keys.toByteArray()));
    }

    private static byte[] derive(Bytes password, Bytes salt) {
        ByteArrayOutputStream keys = new ByteArrayOutputStream();
        for (Scram scram : Scram.values()) {
            if (scram == Scram.SHA_256 && password.length() > SHA_256_PASSWORD_BYTES_MAX) {
                break;
            }
            byte[] salted = scram.saltedPassword(password.toArray(), salt);
            keys.writeBytes(scram.hash(scram.hmac(salted, Bytes.of("Client Key").toArray())));
            keys.writeBytes(scram.hmac(salted, Bytes.of("Server Key").toArray()));
        }
        return keys.toByteArray();
    }

    /** The user's own salt; empty for keys from version 0.3.0. */
    public Optional<Bytes> salt() {
        return setBytes() == encoded.length()
                ? Optional.empty()
                : Optional.of(encoded.slice(setBytes(), setBytes() + SALT_BYTES));
    }

    /** The length of the keys for one salt. It is a multiple of 32, so a remainder is the salt between two sets. */
    private int setBytes() {
        return encoded.length() % Scram.SHA_256.keyBytes() == 0
                ? encoded.length()
                : (encoded.length() - SALT_BYTES) / 2;
    }

    public static ScramKeys from(ByteString stored) {
        return new ScramKeys(Bytes.of(stored.toByteArray()));
    }

    /** The form for a database's record. */
    public ByteString stored() {
        return ByteString.copyFrom(encoded.toArray());
    }

    /** The ServerSignature if the ClientProof was made with this password, and otherwise empty. */
    public Optional<byte[]> verify(Scram scram, Bytes salt, byte[] authMessage, byte[] proof) {
        Bytes keys = salt().equals(Optional.of(salt))
                ? encoded.slice(setBytes() + SALT_BYTES, encoded.length())
                : encoded.slice(0, setBytes());
        int size = scram.keyBytes();
        int start = scram == Scram.SHA_512 ? 0 : 2 * Scram.SHA_512.keyBytes();
        if (proof.length != size || keys.length() < start + 2 * size) {
            return Optional.empty();
        }
        byte[] storedKey = keys.slice(start, start + size).toArray();
        byte[] clientKey = scram.hmac(storedKey, authMessage);
        Scram.xorInto(clientKey, proof);
        return MessageDigest.isEqual(scram.hash(clientKey), storedKey)
                ? Optional.of(
                        scram.hmac(keys.slice(start + size, start + 2 * size).toArray(), authMessage))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return "ScramKeys[hidden]";
    }
}
