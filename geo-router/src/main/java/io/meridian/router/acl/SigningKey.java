// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.acl;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The key with which a user signs REST requests.
 *
 * @param id {@code database/user}, the signature's keyid
 * @param secret 64 hexadecimal digits; the HMAC key is this text, not the bytes that it spells
 */
public record SigningKey(String id, String secret) {
    private static final String ALGORITHM = "HmacSHA256";

    /** The HMAC-SHA256 of a message under this key. */
    public byte[] sign(byte[] message) {
        return hmac(secret.getBytes(StandardCharsets.US_ASCII), message);
    }

    static byte[] hmac(byte[] key, byte[] message) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key, ALGORITHM));
            return mac.doFinal(message);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every JDK provides HMAC-SHA256", impossible);
        }
    }

    @Override
    public String toString() {
        return "SigningKey[" + id + "]";
    }
}
