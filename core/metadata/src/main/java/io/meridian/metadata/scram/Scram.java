// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata.scram;

import io.meridian.engine.Bytes;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The SCRAM mechanisms and their functions (RFC 5802, section 3). */
public enum Scram {
    SHA_512("SHA-512", "HmacSHA512", 64),
    SHA_256("SHA-256", "HmacSHA256", 32);

    /** The minimum that Kafka's clients accept. Stored keys depend on it, so it must not change. */
    public static final int ITERATIONS = 4096;

    /** The only salt of version 0.3.0. Every password has keys for it; see {@link ScramKeys}. */
    public static final Bytes SALT = Bytes.of("meridian scram 1");

    private final String hash;
    private final String hmac;
    private final int keyBytes;

    Scram(String hash, String hmac, int keyBytes) {
        this.hash = hash;
        this.hmac = hmac;
        this.keyBytes = keyBytes;
    }

    /** The mechanism's name in SASL. */
    public String mechanism() {
        return "SCRAM-" + hash;
    }

    int keyBytes() {
        return keyBytes;
    }

    /** The RFC's Hi, which is PBKDF2 with one block of output. It takes a few milliseconds. */
    byte[] saltedPassword(byte[] password, Bytes salt) {
        Mac mac = macOf(password);
        mac.update(salt.toArray());
        byte[] block = mac.doFinal(new byte[] {0, 0, 0, 1});
        byte[] salted = block.clone();
        for (int i = 1; i < ITERATIONS; i++) {
            block = mac.doFinal(block);
            xorInto(salted, block);
        }
        return salted;
    }

    static void xorInto(byte[] target, byte[] other) {
        for (int i = 0; i < target.length; i++) {
            target[i] ^= other[i];
        }
    }

    byte[] hmac(byte[] key, byte[] message) {
        return macOf(key).doFinal(message);
    }

    byte[] hash(byte[] message) {
        try {
            return MessageDigest.getInstance(hash).digest(message);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every JDK provides " + hash, impossible);
        }
    }

    private Mac macOf(byte[] key) {
        try {
            Mac mac = Mac.getInstance(hmac);
            mac.init(new SecretKeySpec(key, hmac));
            return mac;
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every JDK provides " + hmac, impossible);
        }
    }
}
