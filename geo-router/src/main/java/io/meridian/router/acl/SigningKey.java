// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.acl;

import java.nio.charset.StandardCharsets;

/**
 * The key with which a user signs REST requests.
 *
 * @param id {@code database/user}, the signature's keyid
 * @param secret 64 hexadecimal digits; the HMAC key is this text, not the bytes that it spells
 */
public record SigningKey(String id, String secret) {
    /** The HMAC-SHA256 of a message under this key. */
    public byte[] sign(byte[] message) {
        return Hmac.sha256(secret.getBytes(StandardCharsets.US_ASCII), message);
    }

    @Override
    public String toString() {
        return "SigningKey[" + id + "]";
    }
}
